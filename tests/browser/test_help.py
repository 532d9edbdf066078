"""The Help menu and the course's relative links work on running servers, which give away nothing else."""

import contextlib
import json
import os
import re
import secrets
import shutil
import socket
import subprocess
import sys
import threading
import zipfile
from urllib.parse import urlsplit

import pytest

from dslab.commands.setup.environment import ANNOUNCEMENTS
from tests.places import ROOT

from .assertions import expect
from .conftest import free_port
from .help_pages import dead_links, walk_through_help

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

LAB = ["-c", "import sys; from dslab.commands.lab import lab; sys.exit(lab(0, False))"]  # 0: any free port
NOT_COPIED = shutil.ignore_patterns("__pycache__", ".ipynb_checkpoints", ".dslab-*", "dslab-*.json")
NOT_SERVED = [
    "dslab/docs/",
    "dslab/docs/private.md",
    "dslab/docs/labs.md.bak",
    "dslab/sim/node.py",
    "dslab/docs/..%2F..%2Fpyproject.toml",
    "notebooks/source/00_start_here.py",
]


def wait_until_listening(server, url):
    """An ordinary JupyterLab prints its address before it listens there."""
    while server.poll() is None:
        with contextlib.suppress(ConnectionError), socket.create_connection(("127.0.0.1", urlsplit(url).port)):
            return
        with contextlib.suppress(subprocess.TimeoutExpired):
            server.wait(0.1)


@contextlib.contextmanager
def running(arguments, folder, home, **variables):
    """Runs a Jupyter server, and yields the base address that it prints and its token."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("JUPYTER", "XDG"))}
    environment |= {"HOME": str(home), **variables}
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen([sys.executable, *arguments], cwd=folder, env=environment, **options) as server:
        try:
            said = []
            for line in server.stdout:
                said.append(line)
                if found := re.search(r"(http://127\.0\.0\.1:\d+\S*?)/lab\S*\?token=(\S+)", line):
                    break
            else:
                pytest.fail("".join(said))
            threading.Thread(target=server.stdout.read, daemon=True).start()  # a full pipe would block the server
            wait_until_listening(server, found[1])
            yield found[1], variables.get("JUPYTER_TOKEN", found[2])
        finally:
            server.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                server.wait(20)
            server.kill()  # after its clean-up, an ordinary JupyterLab may wait forever for a request's thread


def copy_course(folder):
    """Returns a full clone, in which a lecturer's page links to a file that students do not get."""
    for name in ("dslab", "notebooks"):
        shutil.copytree(ROOT / name, folder / name, ignore=NOT_COPIED)
    for name in ("pyproject.toml", "requirements.txt"):
        shutil.copy(ROOT / name, folder)
    (folder / "dslab/docs/private.md").write_text("# The exam", "utf-8")
    with (folder / "dslab/docs/labs.md").open("a", encoding="utf-8") as page:
        page.write("\n[My notes](private.md)\n")
    return folder


def under_lab(folder):
    return running(LAB, copy_course(folder / "course"), folder)


def from_a_wheel(folder):
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    subprocess.run(build, cwd=ROOT, check=True, capture_output=True)
    with zipfile.ZipFile(next(folder.glob("*.whl"))) as wheel:
        wheel.extractall(folder / "packages")
    (folder / "work").mkdir()
    return running(LAB, folder / "work", folder, PYTHONPATH=str(folder / "packages"))


def on_binder(folder):
    """An ordinary JupyterLab in the course folder, below a user's address, with the settings of Binder's image."""
    course = copy_course(folder / "course")
    settings = folder / "settings"
    (settings / "jupyter_server_config.d").mkdir(parents=True)
    shutil.copy(ROOT / "binder/jupyter_server_config.py", settings)
    shutil.copy(ROOT / "dslab/commands/manual_server.json", settings / "jupyter_server_config.d")
    (settings / "labconfig").mkdir()
    page_config = {"dslabBinder": True, "disabledExtensions": {ANNOUNCEMENTS: True}, "buildCheck": False}
    (settings / "labconfig/page_config.json").write_text(json.dumps(page_config), "utf-8")
    arguments = ["-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={free_port()}"]
    arguments += ["--ServerApp.base_url=/user/ada/", "--LanguageServerManager.autodetect=False"]
    arguments += [f"--LabApp.extra_labextensions_path={course / 'dslab/widgets/labextensions'}"]
    return running(arguments, course, folder, JUPYTER_CONFIG_PATH=str(settings), JUPYTER_TOKEN=secrets.token_hex(16))


def saves_the_tabs(response):
    return "/api/workspaces/" in response.url and "dslab-manual:dslab/docs/labs.md" in (
        response.request.post_data or ""
    )


@pytest.mark.parametrize(("start", "notebooks"), [(under_lab, ""), (from_a_wheel, ""), (on_binder, "/notebooks")])
def test_every_link_leads_somewhere_and_only_for_a_user(page, tmp_path, start, notebooks):
    with start(tmp_path) as (url, token):
        manual = f"{url}/dslab-manual"
        anonymous = page.request.get(f"{manual}/dslab/docs/labs.md", max_redirects=0)
        assert anonymous.status == 302 and "/login" in anonymous.headers["location"]

        page.set_viewport_size({"width": 1366, "height": 650})
        page.goto(f"{url}/lab/tree{notebooks}/00-start-here.ipynb?token={token}")
        with page.expect_response(saves_the_tabs, timeout=300_000):
            walk_through_help(page)
        page.reload()
        expect(page.locator(".lm-TabBar-tab", has_text="Using a lab")).to_be_visible()
        assert dead_links(page, f"{url}/files{notebooks}", manual) == []

        as_user = {"Authorization": f"token {token}"}
        statuses = {name: page.request.get(f"{manual}/{name}", headers=as_user).status for name in NOT_SERVED}
        assert statuses == dict.fromkeys(NOT_SERVED, 404)
        assert page.request.put(f"{manual}/dslab/docs/labs.md", headers=as_user, data="mine").status == 405
        page.goto("about:blank")  # or else the page would keep asking the server that is stopping
