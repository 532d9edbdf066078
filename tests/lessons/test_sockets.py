"""Real connections on this machine give the same bytes in every run."""

import socket
import subprocess
import sys
from itertools import combinations

import pytest

from dslab import DslabError, listen, talk_to
from dslab.lessons.sockets.connections import UNANSWERED, deliver


def test_a_taken_port_is_replaced_and_a_free_one_is_used(capsys):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        with listen(port) as server:
            host, used = server.getsockname()
    with listen(port) as server:
        assert server.getsockname() == ("127.0.0.1", port)
    assert host == "127.0.0.1" and used != port
    assert capsys.readouterr().out == f"Port {port} is taken on this computer, so the server uses port {used}.\n"


@pytest.mark.parametrize("port", ["1234", -1, 65_536, None, True])
def test_what_is_no_port_is_refused(port):
    with pytest.raises(DslabError, match="a port must be a whole number"):
        listen(port)


def test_reads_end_at_the_cuts_and_nowhere_else():
    messages, stream = [b"add 1", b"add 2"], b"add 1add 2"
    assert deliver(messages) == [stream]
    assert deliver(messages, [5, 5]) == messages
    for first, second in combinations(range(1, len(stream)), 2):
        assert deliver(messages, [second, first]) == [stream[:first], stream[first:second], stream[second:]]


def test_it_does_not_matter_how_few_bytes_the_system_hands_over(monkeypatch, capsys):
    """Windows may show only the first of its buffers, however long a program waits for the rest."""
    recv = socket.socket.recv
    monkeypatch.setattr(socket.socket, "recv", lambda end, size, flags=0: recv(end, min(size, 2), flags))
    assert deliver([b"add 1", b"add 2"], [3]) == [b"add", b" 1add 2"]
    talk_to(lambda connection: connection.sendall(connection.recv(1024)), [b"add 100"])
    assert "The server replies b'add 100'" in capsys.readouterr().out


def by_file(connection):
    with connection, connection.makefile("rb") as lines:
        for line in lines:
            if line.endswith(b"\n"):
                connection.sendall(line.upper())


def by_byte(connection):
    line = b""
    while byte := connection.recv(1):
        line += byte
        if byte == b"\n":
            line = line[connection.send(line.upper()):]


@pytest.mark.parametrize("serve", [by_file, by_byte])
def test_a_talk_is_printed_in_order(serve, capsys):
    talk_to(serve, [b"a", b"b\nc\n", b"d"])
    assert capsys.readouterr().out.splitlines() == [
        "The client sends   b'a'", r"The client sends   b'b\nc\n'", r"The server replies b'AB\n'",
        r"The server replies b'C\n'", "The client sends   b'd'", "The client closes the connection."]


@pytest.mark.parametrize(("error", "told"), [
    (NotImplementedError(), UNANSWERED),
    (ValueError("no"), "The client sends   b'a'\nThe server raises ValueError: no")])
def test_a_server_that_raises_does_not_stop_the_notebook(error, told, capsys):
    def serve(connection):
        connection.recv(9)
        raise error

    talk_to(serve, [b"a"])
    assert capsys.readouterr().out == told + "\n"


@pytest.mark.slow
def test_nothing_needs_the_layer_that_only_unix_has():
    program = ("import sys; sys.modules['dslab.live'] = None\n"
               "from dslab import judge_framing, listen, show_reads, talk_to; show_reads([b'add 1'])")
    subprocess.run([sys.executable, "-c", program], check=True, timeout=120)
