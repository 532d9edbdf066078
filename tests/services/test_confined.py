"""HAProxy in the sandbox. The texts go in unprepared, and name only files and listeners that the test has made."""

from __future__ import annotations

import functools
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import psutil
import pytest

from dslab.sandbox import c_library, confinement
from dslab.services import confined
from dslab.services.balancer.configuration import prepared

pytestmark = [pytest.mark.landing, pytest.mark.needs("haproxy"), pytest.mark.timeout(60)]

OURS = "global\n nbthread 1\n maxconn 100\n"
SHOP = 'listen shop\n mode http\n retries 0\n bind "$SHOP"\n'
REPLY = b"HTTP/1.0 200 OK\r\ncontent-length: 0\r\n\r\n"
DEBIAN = """global
 log /dev/log local0
 chroot /var/lib/haproxy
 stats socket /run/haproxy/admin.sock mode 660 level admin
 stats timeout 30s
 user haproxy
 group haproxy
 daemon
 ca-base /etc/ssl/certs
 ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets
defaults
 log global
 option httplog
 errorfile 503 /etc/haproxy/errors/503.http
"""
LAYERS = {
    "full": confinement.LAYERS,
    "nobody": confinement.LAYERS,
    "no-landlock": [name for name in confinement.LAYERS if name != "landlock"],
    "no-namespaces": ("landlock", "seccomp", "no_new_privs", "rlimits"),
}
NOBODY = {"user": 65534, "group": 65534, "extra_groups": []}
everywhere = pytest.mark.parametrize("site", LAYERS, indirect=True)


@functools.cache
def python_of_nobody():
    """The keeper needs only the standard library, so the system's Python will do."""
    environment = {"PYTHONPATH": str(Path(confined.__file__).parents[2])}
    for python in (sys.executable, "/usr/bin/python3"):
        with suppress(OSError, subprocess.CalledProcessError):
            subprocess.run([python, "-PSc", "import dslab.sandbox.haproxy_supervisor"],
                           env=environment, check=True, **NOBODY)
            return python
    return None


@pytest.fixture
def site(request, monkeypatch):
    if missing := [layer for layer in confinement.probe() if not layer.works]:
        pytest.skip(f"{missing[0].name}: {missing[0].why}")
    kind = getattr(request, "param", "full")
    monkeypatch.setenv("DSLAB_GRADING_LAYERS", ",".join(LAYERS[kind]))
    if kind == "nobody":
        monkeypatch.setattr(subprocess, "Popen", functools.partial(subprocess.Popen, **NOBODY))
        monkeypatch.setattr(sys, "executable", python_of_nobody() or pytest.skip("no Python runs as the user nobody"))
    with closing(confined.Site()) as made:
        yield made


def listening(site):
    listener = site.new_socket()
    listener.bind(("127.0.0.1", 0))
    listener.listen()
    return listener


def started(site, text, *, option="-db", port=None, ports=(), lua=""):
    """The process, and the address of its shop. `port` is that of $S1."""
    with listening(site) as shop:
        environment = {"SHOP": "fd@3"} | ({"S1": f"127.0.0.1:{port}"} if port else {})
        process = site.start("haproxy", [option, "-f", "cfg"], files={"cfg": OURS + text, "own.lua": lua},
                             environment=environment, listeners=[shop], ports=ports)
        return process, shop.getsockname()


def asking(site, address):
    client = site.new_socket()
    client.connect(address)
    client.sendall(b"GET / HTTP/1.0\r\n\r\n")
    return client


def until(condition):
    while not condition():
        time.sleep(0.005)  # between two looks; only the condition ends the wait


def said(site, text, option="-c", lua=""):
    process, _ = started(site, text, option=option, lua=lua)
    until(lambda: process.poll() is not None)
    return process.output()


def said_by_lua(site, lua):
    output = said(site, " lua-load own.lua\n" + SHOP, lua=lua)
    if "unknown keyword 'lua-load'" in output:
        pytest.skip("this HAProxy has no Lua")
    return output


def is_gone(process):
    with suppress(psutil.NoSuchProcess):
        return process.status() == psutil.STATUS_ZOMBIE
    return True


@everywhere
def test_it_serves_with_debians_usual_lines(site):
    with listening(site) as server:
        port = server.getsockname()[1]
        _, shop = started(site, prepared(DEBIAN + SHOP + ' server s1 "$S1"'), port=port, ports=[port])
        with asking(site, shop) as client, server.accept()[0] as served:
            assert served.recv(100).startswith(b"GET / ")
            served.sendall(REPLY)
            assert b" 200 " in client.recv(100)


@everywhere
def test_it_reaches_neither_the_machine_nor_another_hand_in(site, request):
    kind = request.node.callspec.params["site"]
    knows_ports = kind != "no-landlock" and c_library.libc("syscall", 444, None, 0, 1) >= 4
    with closing(confined.Site()) as other, ExitStack() as stack:
        outside = [stack.enter_context(one) for one in (socket.create_server(("127.0.0.1", 0)), listening(other))]
        cases = [(one, True) for one in outside if kind != "no-namespaces"]  # even at a port that it was given
        cases += [(one, False) for one in [*outside, stack.enter_context(listening(site))] if knows_ports]
        for listener, given in cases:
            port = listener.getsockname()[1]
            _, shop = started(site, SHOP + ' server s1 "$S1"\n', port=port, ports=[port] * given)
            with asking(site, shop) as client:
                assert b" 503 " in client.recv(100)
            listener.setblocking(False)
            with pytest.raises(BlockingIOError):
                listener.accept()


@everywhere
def test_it_neither_reads_nor_writes_the_instructors_files(site):
    with tempfile.NamedTemporaryFile() as file:
        path = Path(file.name)
        path.write_text('error("the" .. "solution")\n')
        path.chmod(0o666)
        assert "error opening file" in said(site, SHOP + f" errorfile 503 {path}\n")
        assert "failed to open pattern file" in said(site, SHOP + f" acl a src -f {path}\n")
        assert "thesolution" in said_by_lua(site, path.read_text())
        assert "cannot open" in said(site, f" lua-load {path}\n" + SHOP)
        tries = f'print(not io.open("{path}", "r+"), not io.open("{__file__}"), not io.open("cfg"))'
        assert "true\ttrue\tfalse" in said_by_lua(site, tries)


@everywhere
def test_it_starts_no_process_and_opens_no_socket_of_its_own(site):
    assert "Cannot fork" in said(site, SHOP, "-D")
    with listening(site) as own:
        assert "Operation not permitted" in said(site, SHOP + f" bind 127.0.0.1:{own.getsockname()[1]}\n", "-db")
    assert "Operation not permitted" in said(site, " stats socket unix@own.sock\n" + SHOP, "-db")


def test_memory_output_and_time_are_bounded(site):
    assert "not enough memory" in said_by_lua(site, 'print(select(2, pcall(string.rep, "x", 400000000)) :sub(1, 40))')
    flood = 'for i = 1, 3000 do print(string.rep("x", 1000)) end while true do end'
    process, _ = started(site, " lua-load own.lua\n" + SHOP, option="-c", lua=flood)
    until(lambda: len(process.output()) == confined.MAX_OUTPUT)
    limits = [psutil.Process(process.pid).rlimit(kind)[1] for kind in (psutil.RLIMIT_CPU, psutil.RLIMIT_FSIZE)]
    assert limits == [30, 1_000_000]
    process.stop()
    assert not psutil.pid_exists(process.pid)


@everywhere
def test_it_dies_with_its_keeper_and_that_is_the_machines_fault(site, monkeypatch):
    with tempfile.TemporaryDirectory() as folder:  # a keeper that is killed can't remove its own
        Path(folder).chmod(0o777)
        monkeypatch.setenv("DSLAB_GRADING_FOLDER", folder)
        with closing(confined.Site()) as doomed:
            process, shop = started(doomed, SHOP)
            with asking(doomed, shop) as client:
                assert client.recv(100)
            haproxy = psutil.Process(process.pid)
            haproxy.parent().kill()
            until(lambda: is_gone(haproxy))
            with pytest.raises(confined.MachineError):
                process.poll()


def test_nothing_outlives_a_killed_grader(site, tmp_path):
    program = ("import socket\nfrom dslab.services.confined import Site\nsite = Site()\n"
               "shop = site.new_socket(); shop.bind(('127.0.0.1', 0)); shop.listen()\n"
               f"site.start('haproxy', ['-db', '-f', 'cfg'], files={{'cfg': {OURS + SHOP!r}}},"
               " environment={'SHOP': 'fd@3'}, listeners=[shop])\nprint(flush=True); input()")
    environment = os.environ | {"DSLAB_GRADING_FOLDER": str(tmp_path)}
    with subprocess.Popen([sys.executable, "-c", program], stdin=-1, stdout=-1, env=environment) as grader:
        grader.stdout.readline()
        children = psutil.Process(grader.pid).children(recursive=True)
        grader.kill()
    until(lambda: all(map(is_gone, children)))
    assert len(children) == 2 and list(tmp_path.iterdir()) == []


def test_a_killed_or_broken_or_missing_program_is_the_machines_fault(site, tmp_path, monkeypatch):
    process, _ = started(site, SHOP)
    os.kill(process.pid, signal.SIGKILL)
    with pytest.raises(confined.MachineError, match="killed from outside"):
        until(process.poll)
    (tmp_path / "haproxy").touch(0o755)
    for path, words in [(tmp_path / "haproxy", "could not be executed"), ("none", "not installed")]:
        monkeypatch.setenv("DSLAB_HAPROXY", str(path))
        with pytest.raises(confined.MachineError, match=words):
            said(site, SHOP)


def test_few_sockets_wait_for_the_keeper(site, monkeypatch):
    asked, ask = [], site._ask
    monkeypatch.setattr(site, "_ask", lambda *question: asked.append(question) or ask(*question))
    for _ in range(100):
        listening(site).close()
    assert len(asked) == 2


def test_threads_share_a_site_and_a_long_text_arrives_whole(site):
    with ThreadPoolExecutor(4) as threads:
        outputs = threads.map(lambda n: said(site, "# long\n" * 50_000 + f"word{n}\n"), range(4))
        assert all(f"word{n}" in output for n, output in enumerate(outputs))
