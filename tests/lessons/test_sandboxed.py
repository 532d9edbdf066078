"""A student's server in the grader: what passes there, what it may do, and that other answers may do no more."""

from __future__ import annotations

import socket
import sys
from contextlib import closing
from pathlib import Path

import psutil
import pytest

sys.path.insert(0, str(Path(__file__).parent))

from servers import MUTANTS, NAME, RIGHT

from dslab import CheckFailed, judge_server
from dslab.grading.student_process.session import Session
from dslab.sandbox import confinement
from dslab.services.student.clients import Clients
from dslab.services.student.launch import launch

pytestmark = [pytest.mark.landing, pytest.mark.slow]

IMPORTS = ["import threading", "from dslab import SharedCounter, split_lines"]
LAYERS = {"full": confinement.LAYERS, "reduced": ("landlock", "seccomp", "no_new_privs", "rlimits"),
          "filter": ("seccomp",)}
TRIES = """
import os, socket

def tried(text):
    try:
        return repr(eval(text))
    except OSError as error:
        return type(error).__name__

def serve(server_socket):
    client, _ = server_socket.accept()
    for line in client.makefile():
        client.sendmsg([tried(line).encode(), b"\\n"])
"""


@pytest.fixture(scope="module")
def session(request):
    """One zygote for each set of layers."""
    if missing := [layer for layer in confinement.probe() if not layer.works]:
        pytest.skip(f"{missing[0].name}: {missing[0].why}")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_GRADING_LAYERS", ",".join(LAYERS[request.param]))
        made = Session()
        yield made
        made.end()
    for name in ("serve", "tried"):
        made.names.pop(name, None)


def behind(*layers):
    return pytest.mark.parametrize("session", layers, indirect=True)


def answered(session, text):
    session.open(imports=IMPORTS)
    session.setup("setup", "\n".join(IMPORTS))
    session.answer("answer", text, names=["serve", "tried"])
    session.check("check")
    return session.names["serve"]


@behind("full", "reduced")
@pytest.mark.parametrize("name", RIGHT)
def test_a_right_server_passes_and_leaves_nothing(session, name):
    serve, me = answered(session, RIGHT[name]), psutil.Process()
    children, files = set(me.children(recursive=True)), me.num_fds()
    judge_server(NAME, serve)
    assert set(me.children(recursive=True)) <= children and me.num_fds() <= files
    assert not session.refused and not session.gone


@behind("full")
@pytest.mark.parametrize(("answer", "words"), [
    (MUTANTS["garbage"].text, r"ValueError: b'hello' is not a request\n.*line \d+ of your answer, `return counter"),
    ("serve = print", "has returned"),
    ("pass", "must be a function"),
    ("def serve(s):\n    print('serve-clients: right.')", "has returned"),
], ids=range(4))
def test_a_wrong_server_is_explained(session, answer, words):
    with pytest.raises(CheckFailed, match=words):
        judge_server(NAME, answered(session, answer), "rude")


@behind("full")
def test_a_timeout_runs_out_here_too(session):
    answer = RIGHT["reference"].replace("with client:", "client.settimeout(60)\n        with client:")
    with pytest.raises(CheckFailed, match="gives up on a silent client"):
        judge_server(NAME, answered(session, answer), "slow")


@behind("full", "reduced", "filter")
def test_a_server_can_only_accept(session):
    """It is aimed at a listener of this test, which must see nothing."""
    # Not at 127.0.0.1, where another test's client may still knock at a port that its stopped server has freed.
    with socket.create_server(("127.0.0.2", 0)) as outside:
        address = outside.getsockname()
        expected = dict.fromkeys([
            f"socket.socket().connect({address})",
            f"socket.socket().sendto(b'x', socket.MSG_FASTOPEN, {address})",
            f"socket.socket().sendmsg([b'x'], [], socket.MSG_FASTOPEN, {address})",
            "socket.socket().bind(('127.0.0.1', 0))",
            "socket.socket().setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 1)",
            "socket.socket(type=socket.SOCK_DGRAM)",
            "socket.socket(socket.AF_UNIX)",
            "socket.socketpair(type=socket.SOCK_DGRAM)",
            "os.fork() or os._exit(0)",
        ], b"PermissionError\n")
        expected["(s := socket.socket()).listen() or s.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)"] = b"0\n"
        server = launch(answered(session, TRIES))
        with closing(Clients(server)) as clients:
            client = clients.connect("test")
            client.send("".join(f"{line}\n" for line in expected).encode())
            found = {line: client.reply() for line in expected}
            server.stop()
        assert found == expected
        outside.setblocking(False)
        with pytest.raises(BlockingIOError):
            outside.accept()


@behind("full")
def test_each_server_has_a_network_of_its_own(session):
    """An address that is taken on the machine, or in another server's network, is free in it."""
    serve = answered(session, TRIES)
    servers = [launch(serve), launch(serve)]
    with socket.create_server(("127.0.0.2", 0)) as outside, servers[0].new_socket() as a, servers[1].new_socket() as b:
        for inside in (a, b):
            inside.bind(outside.getsockname())
            inside.listen()
    for server in servers:
        server.stop()


@behind("full")
def test_other_calls_get_none_of_a_servers_rights(session):
    """Not even in a process that starts while a server of the same hand-in runs."""
    server = launch(answered(session, TRIES))
    session.check("hidden", hidden=True)
    calls = ["accept()", "listen()", "getpeername()", "sendmsg([b'x'])", "setsockopt(1, 2, 1)"]
    found = set(map(session.names["tried"], ["socket.socket()", *(f"socket.socketpair()[0].{one}" for one in calls)]))
    server.stop()
    assert found == {"PermissionError"}
