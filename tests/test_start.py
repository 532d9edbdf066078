"""`dslab lab` where starting is hard: proxies, browsers that may not read everything, a full home folder."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import re
import shutil
import signal
import socket
import stat
import subprocess
import sys
import threading
import urllib.error
import urllib.request
from pathlib import Path

import psutil
import pytest

ROOT = Path(__file__).resolve().parents[1]
START = "import sys; from dslab.commands.lab import lab; sys.exit(lab(0, {browser}, {ip!r}))"  # 0: any free port
OURS = ("JUPYTER", "IPYTHON", "XDG", "DISPLAY", "WAYLAND", "BROWSER", "no_proxy", "NO_PROXY")
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(os.name == "nt", reason="shells, signals and mounts as Unix has them"),
    pytest.mark.timeout(120),
]


@contextlib.contextmanager
def started(home: Path, *before: str, browser: bool = False, ip: str = "127.0.0.1", **variables: str):
    """A server with this home folder; yields its process, address, token and what it said until it answered.

    Args:
        before: a program that starts the server, with its arguments.
    """
    env = {name: value for name, value in os.environ.items() if not name.startswith(OURS)}
    said = home.with_name("said")
    with said.open("w") as errors:
        process = subprocess.Popen(
            [*before, sys.executable, "-c", START.format(browser=browser, ip=ip)], cwd=ROOT, text=True,
            env={**env, "HOME": str(home), **variables}, stdout=subprocess.PIPE, stderr=errors,
        )
    try:
        line = process.stdout.readline()
        found = re.match(rf"JupyterLab is at (http://{ip}:\d+)/\S+\?token=(\w+)\n", line)
        assert found, line + said.read_text("utf-8")
        yield process, found[1], found[2], said
    finally:
        process.send_signal(signal.SIGINT)
        try:
            process.wait(60)
        finally:
            process.kill()
            process.communicate()


@pytest.fixture
def home(tmp_path) -> Path:
    (tmp_path / "home").mkdir()
    return tmp_path / "home"


@pytest.fixture
def proxy():
    """A proxy that refuses everything; gives its address and the first line of each request."""
    asked: list[bytes] = []
    with socket.create_server(("127.0.0.1", 0)) as listening:
        def serve() -> None:
            with contextlib.suppress(OSError):
                while True:
                    connection, _ = listening.accept()
                    with connection:
                        asked.append(connection.recv(4096).partition(b"\r\n")[0])
                        connection.sendall(b"HTTP/1.1 503 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")

        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        yield f"http://127.0.0.1:{listening.getsockname()[1]}", asked
        listening.shutdown(socket.SHUT_RDWR)
        thread.join()


async def closed(connection) -> None:
    connection.close()
    while await connection.read_message() is not None:
        pass


async def in_terminal(address: str, token: str, command: str, until: str) -> str:
    """What a new terminal of JupyterLab shows after a command, up to some words."""
    from tornado.websocket import websocket_connect

    new = urllib.request.Request(f"{address}/api/terminals?token={token}", data=b"{}")
    name = json.load(DIRECT.open(new, timeout=30))["name"]
    socket_address = f"{address.replace('http', 'ws')}/terminals/websocket/{name}?token={token}"
    connection, shown = await websocket_connect(socket_address), ""
    await connection.write_message(json.dumps(["stdin", command + "\r"]))
    while until not in shown:
        kind, *text = json.loads(await connection.read_message())
        shown += text[0] if kind == "stdout" else ""
    await closed(connection)
    return shown


async def in_kernel(address: str, token: str, code: str) -> str:
    """What a new kernel prints."""
    from tornado.websocket import websocket_connect

    new = urllib.request.Request(f"{address}/api/kernels?token={token}", data=b'{"name": "python3"}')
    kernel = json.load(DIRECT.open(new, timeout=60))["id"]
    connection = await websocket_connect(f"{address.replace('http', 'ws')}/api/kernels/{kernel}/channels?token={token}")
    header = {"msg_id": "1", "msg_type": "execute_request", "session": "1", "version": "5.3"}
    content = {"code": code, "silent": False, "store_history": False, "allow_stdin": False}
    message = {"channel": "shell", "header": header, "parent_header": {}, "metadata": {}, "content": content}
    await connection.write_message(json.dumps(message))
    while True:
        answer = json.loads(await connection.read_message())
        if answer["header"]["msg_type"] in ("stream", "error"):
            await closed(connection)
            return answer["content"].get("text") or answer["content"]["evalue"]


@pytest.mark.landing
@pytest.mark.needs("bash")
def test_the_token_stays_here(home, proxy):
    """With proxies set it says where it is and asks none; neither it nor the browser has the token as an argument.

    A terminal's `python` is the course's, though the user's own settings put another one in front.
    """
    address, asked = proxy
    argument = home / "argument"
    browser = home / "browser"
    browser.write_text(f'#!/bin/sh\necho "$1" > {argument}.new && mv {argument}.new {argument}\n')
    browser.chmod(0o755)
    (home / "python").symlink_to("/bin/false")
    (home / ".bashrc").write_text(f'PATH="{home}:$PATH"\n')
    names = ("http_proxy", "https_proxy", "all_proxy", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY")
    variables = {"BROWSER": f"{browser} %s", "SHELL": shutil.which("bash"), **dict.fromkeys(names, address)}
    with started(home, browser=True, **variables) as (process, url, token, _):
        assert json.load(DIRECT.open(f"{url}/api/status?token={token}", timeout=30))["kernels"] == 0
        while not argument.exists():
            assert process.poll() is None
        page = Path(urllib.request.url2pathname(argument.read_text().strip().removeprefix("file://")))
        assert f"{url}/lab/tree/00-start-here.ipynb?token={token}" in page.read_text("utf-8")
        assert stat.S_IMODE(page.stat().st_mode) == 0o600
        if sys.platform == "linux":  # a browser that is a snap reads only this
            assert not any(part.startswith(".") for part in page.relative_to(home).parts)
        arguments = psutil.Process(process.pid).cmdline()
        for child in psutil.Process(process.pid).children(recursive=True):
            with contextlib.suppress(psutil.NoSuchProcess):  # the browser may have ended
                arguments += child.cmdline()
        assert not any(token in one for one in [*arguments, argument.read_text()])
        # urllib obeys proxies
        ask = f"import dslab, urllib.request as r; print(r.urlopen('{url}/api/status?token={token}').status, 'it said')"
        assert "200 it said" in asyncio.run(in_terminal(url, token, f'python -c "{ask}"', " it said"))
        files = json.load(DIRECT.open(f"{url}/api/contents?token={token}", timeout=30))["content"]
        assert {"00-start-here.ipynb", "data"} <= {file["name"] for file in files} == {
            path.name for path in (ROOT / "notebooks").glob("[!.]*") if path.name != "source"
        }, "solutions are listed, or something else is not"
        lesson = DIRECT.open(f"{url}/api/contents/source/00_start_here.py?token={token}", timeout=30)
        assert json.load(lesson)["writable"]  # authors open it by its path
    assert not page.exists()
    assert asked == []


@pytest.mark.parametrize(("file", "settings"), [
    ("jupyter_server_config.py", "c.ServerApp.token = 'last-term'; c.ServerApp.base_url = '/jupyter/'\n"
                                 "c.ServerApp.certfile = '/gone.pem'; c.ServerApp.notebook_dir = '/'"),
    ("jupyter_server_config.json", '{"IdentityProvider": {"token": ""}, "ServerApp": {"password_required": true}}'),
    ("jupyter_lab_config.py", "c.ServerApp.token = c.NotebookApp.token = ''; c.NotebookApp.base_url = '/old/'\n"
                              "c.LabApp.token = ''; c.FileContentsManager.root_dir = '/'"),
], ids=["server", "json", "lab"])
def test_the_printed_address_holds_under_the_settings_of_an_earlier_course(home, file, settings):
    (home / ".jupyter").mkdir()
    (home / ".jupyter" / file).write_text(settings)
    with started(home) as (_, url, token, _):
        for page in ("lab/tree/00-start-here.ipynb", "api/contents/00-start-here.ipynb"):
            with DIRECT.open(f"{url}/{page}?token={token}", timeout=60) as answer:
                assert "login" not in answer.url
        with pytest.raises(urllib.error.HTTPError, match="403") as refused:
            DIRECT.open(f"{url}/api/contents", timeout=60)
        refused.value.close()


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has every loopback address")
def test_it_listens_on_the_address_that_is_given(home):
    with started(home, ip="127.0.0.2") as (_, url, token, _), DIRECT.open(f"{url}/api/status?token={token}") as answer:
        assert url.startswith("http://127.0.0.2:") and answer.status == 200


def test_ctrl_c_stops_it_in_the_middle_of_requests(home):
    with contextlib.ExitStack() as connections, started(home) as (process, url, token, said):
        assert asyncio.run(in_kernel(url, token, "print(6 * 7)")) == "42\n"
        kernels = psutil.Process(process.pid).children()
        for _ in range(20):
            connection = connections.enter_context(socket.create_connection(("127.0.0.1", int(url.split(":")[2]))))
            connection.sendall(f"GET /api/contents?token={token} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
    assert (process.returncode, said.read_text("utf-8")) == (0, "")
    assert kernels and not any(kernel.is_running() for kernel in kernels)


MOUNT = """
mount -t tmpfs -o size=64k tmpfs "$HOME" || exit 9
if [ {how} = full ]; then cat /dev/zero > "$HOME/all" 2>/dev/null; else mount -o remount,ro "$HOME"; fi
exec "$@"
"""


@pytest.mark.parametrize(("how", "reason"), [("full", "No space left on device"), ("ro", "Read-only file system")])
def test_a_home_folder_that_takes_nothing(home, how, reason):
    """The course starts all the same, says so in one sentence, and runs a kernel."""
    inside = ("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", MOUNT.format(how=how), "sh")
    variables = {**os.environ, "HOME": str(home)}
    if not shutil.which("unshare") or subprocess.run([*inside, "true"], env=variables).returncode:
        pytest.skip("needs the right to mount a file system of one's own")
    with started(home, *inside) as (_, url, token, said):
        assert said.read_text("utf-8") == (
            f"Your home folder is not writable ({reason}): JupyterLab's settings will be lost when you stop it\n"
        )
        assert asyncio.run(in_kernel(url, token, "print(6 * 7)")) == "42\n"
