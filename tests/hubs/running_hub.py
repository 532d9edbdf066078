"""Sets up a real JupyterHub on loopback by following hosting.md, and works there as a student in Chromium.

The commands, the file names and the policy are read from that page, so a wrong instruction fails here.
"""

import contextlib
import dataclasses
import json
import re
import secrets
import shlex
import shutil
import socket
import subprocess
import sys
import threading
from pathlib import Path

from playwright import sync_api

from dslab.commands.setup.pins import read_pins
from tests.browser.assertions import expect
from tests.browser.conftest import CHROMIUM, FEWER_FRAMES, FLAGS
from tests.browser.test_engines import IS_READY
from tests.browser.test_first_minute import crash_the_leader
from tests.browser.test_hand_in import SCREEN
from tests.hubs.clicks import LAST_PICTURE, PAGE_CONFIG, PATIENCE_MS
from tests.manuals.pages import PAGES, links, spans
from tests.release.releases import release_course
from tests.student_day import FIRST, ROOT, play_steps, read_cells, write_cell
from tests.terminal import STOP_SECONDS, Terminal

PINS = Path(__file__).with_name("running-hub.txt")
PROXY = Path(__file__).with_name("proxy")
MANUAL = PAGES["dslab/docs/hosting.md"].partition("## On a JupyterHub")[2]
USER = "anna"
UNCHANGED = "notebooks/01-introduction.ipynb"
CORRECTED = "notebooks/02-consensus.ipynb"  # by the lecturer, so the installed package does not list it
CHANGED = "notebooks/03-storage.ipynb"  # by somebody else
STRANGE = "notebooks/strange.ipynb"
STRICT_POLICY = "script-src 'self' 'unsafe-inline' 'unsafe-eval'"
NOTICE = ".jp-Notification-Toast-warning"


@dataclasses.dataclass
class Student:
    """A student's browser, and their account on the hub at `address`."""

    page: sync_api.Page
    address: str
    home: Path
    token: str  # of the administrator

    @property
    def server(self):
        return f"{self.address}/user/{USER}"

    def request(self, method, address):
        reply = self.page.request.fetch(
            address, method=method, headers={"Authorization": f"token {self.token}"}, timeout=PATIENCE_MS
        )
        assert reply.ok, f"{method} {address}: {reply.status} {reply.text()}"
        return reply

    def start_server(self):
        api = f"{self.address}/hub/api/users/{USER}/server"
        self.request("POST", api)
        events = self.request("GET", f"{api}/progress").text()  # this stream ends when the start succeeds or fails
        assert '"ready": true' in events, f"The student's server did not start:\n{events}"

    def restart_with_policy(self, policy):
        """Restart the server with a header among the hub's own settings, which the course's settings must keep."""
        self.page.goto("about:blank")
        assert self.request("DELETE", f"{self.address}/hub/api/users/{USER}/server").status == 204
        settings = {"ServerApp": {"tornado_settings": {"headers": {"Content-Security-Policy": policy}}}}
        (self.home / ".jupyter/jupyter_server_config.json").write_text(json.dumps(settings), "utf-8")
        self.start_server()

    def run_first_lab(self):
        self.page.goto(f"{self.server}/lab/tree/course/{FIRST}?reset")
        self.page.wait_for_function(IS_READY)
        self.page.locator(".dslab-saved:visible").first.get_by_role("button", name="Run").click()

    def trusted_notebooks(self):
        """Return those of our four notebooks that the server delivers as trusted."""
        trusted = set()
        for name in (UNCHANGED, CORRECTED, CHANGED, STRANGE):
            cells = self.request("GET", f"{self.server}/api/contents/course/{name}").json()["content"]["cells"]
            if any(cell["metadata"].get("trusted") for cell in cells):
                trusted.add(name)
        return trusted


def manual_step(number):
    return re.search(rf"(?m)^{number}\. (.*(\n   .*)*)", MANUAL)[1]


def install_hub(terminal):
    """Install what the hub has before the course arrives: JupyterHub, its proxy, JupyterLab and pip."""
    terminal.run("uv", "--no-config", "pip", "install", "--python", terminal.python, "--requirement", PINS)
    proxy = shutil.copytree(PROXY, terminal.folder / "proxy")
    Terminal(proxy).run("npm", "ci", "--ignore-scripts")
    Path(terminal.python).with_name("configurable-http-proxy").symlink_to(
        proxy / "node_modules/.bin/configurable-http-proxy"
    )


def follow_manual(terminal, release):
    """Take the administrator's steps 1 and 4. The others concern separate environments, memory and nginx."""
    constraints = terminal.folder / "constraints.txt"
    constraints.write_text("\n".join(read_pins(ROOT / "requirements.txt")), "utf-8")
    variables = terminal.variables | {"PIP_CONSTRAINT": str(constraints)}
    (install,) = (span for span in spans(manual_step(1)) if span.startswith("pip "))
    Terminal(release, variables=variables).run(*shlex.split(install))

    (folder,) = (span for span in spans(manual_step(4)) if span.startswith("etc/"))
    files = [link for link in links(manual_step(4)) if not link.endswith(".md")]
    assert files, "step 4 names no file"
    for file in files:
        shutil.copy(release / "dslab/docs" / file, Path(terminal.python).parents[1] / folder)


def give_course(release, home):
    """Give the student a later release than the installed one, and add two notebooks that are not the course's."""

    def change(path):
        write_cell(path, read_cells(path)[0]["id"], f"# Changed in {path}")

    change(release / CORRECTED)
    release_course(release, home / "course", package=False)
    change(home / "course" / CHANGED)
    change(shutil.copy(home / "course" / UNCHANGED, home / "course" / STRANGE))
    (home / ".jupyter/labconfig").mkdir(parents=True)
    (home / ".jupyter/labconfig/page_config.json").write_text(json.dumps(PAGE_CONFIG), "utf-8")


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def hub_settings(home, secret, path):
    """Return the configuration of a hub that needs no root and no Unix accounts, under a prefix."""
    public, internal, proxy = (f"http://127.0.0.1:{port}" for port in free_ports(3))
    return {
        "JupyterHub": {
            "bind_url": f"{public}/campus/",
            "hub_bind_url": internal,
            "authenticator_class": "dummy",
            "spawner_class": "simple",
            "services": [{"name": "test", "api_token": secret}],
            "load_roles": [{"name": "test", "services": ["test"], "scopes": ["servers", "access:servers"]}],
            "tornado_settings": {"slow_stop_timeout": STOP_SECONDS},
        },
        "ConfigurableHTTPProxy": {"api_url": proxy},
        "DummyAuthenticator": {"allowed_users": [USER], "allow_all": False, "password": secret},
        "SimpleLocalProcessSpawner": {"home_dir_template": str(home)},
        "Spawner": {
            "args": [
                "--allow-root",
                "--LabApp.expose_app_in_browser=True",
                "--LabApp.extension_manager=readonly",  # the usual one asks the package index
                "--LanguageServerManager.autodetect=False",
            ],
            "environment": {"PATH": path},
            "http_timeout": PATIENCE_MS // 1000,
        },
    }


@contextlib.contextmanager
def serving_hub(terminal, settings):
    """Run the hub for the length of the block. After a failure, print the end of its log."""
    (terminal.folder / "hub.json").write_text(json.dumps(settings), "utf-8")
    log = []
    with terminal.running("jupyterhub", "--config=hub.json") as process:
        try:
            while not log or "JupyterHub is now running" not in log[-1]:
                log.append(process.stdout.readline())
                assert log[-1], "The hub did not start"
            threading.Thread(target=log.extend, args=[process.stdout], daemon=True).start()
            yield
        except Exception:
            print(*log[-60:], sep="", file=sys.stderr)
            raise
        finally:
            process.terminate()  # the hub then stops the proxy and the server, which have sessions of their own
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(STOP_SECONDS)


@contextlib.contextmanager
def browser_page():
    """Give a page in Chromium. A picture of its end is kept, for failures."""
    sync_api.expect.set_options(timeout=PATIENCE_MS)
    with sync_api.sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS).new_page(viewport=SCREEN)
        page.set_default_timeout(PATIENCE_MS)
        page.add_init_script(path=FEWER_FRAMES)
        try:
            yield page
        finally:
            page.screenshot(path=LAST_PICTURE)


def try_login(student):
    student.start_server()
    student.page.goto(f"{student.address}/hub/login?next=/campus/hub/home")
    student.page.get_by_label("Username").fill(USER)
    student.page.get_by_label("Password").fill(student.token)
    student.page.keyboard.press("Enter")
    student.page.wait_for_url(f"{student.address}/hub/home")  # in full, because the login page's address ends alike
    return "the student's server starts, and the student logs in"


def try_compression(student):
    reply = student.request("GET", f"{student.server}/api/contents/course/{FIRST}")
    assert reply.headers.get("content-encoding") == "gzip", reply.headers
    return "a notebook arrives compressed"


def try_first_lab(student):
    assert student.trusted_notebooks() == set()
    student.run_first_lab()
    crash_the_leader(student.page.locator(".dslab-lab").first)
    assert student.page.locator(NOTICE).count() == 0
    assert student.trusted_notebooks() == {UNCHANGED}
    return "Run draws the lab, a leader is crashed, and only the course's unchanged notebooks become trusted"


def try_strict_policy(student):
    student.restart_with_policy(STRICT_POLICY)
    student.run_first_lab()
    expect(student.page.locator(NOTICE)).to_contain_text("allow blob: in script-src")
    return "a notice says why the lab is empty"


def try_documented_policy(student):
    (policy,) = (span for span in spans(MANUAL) if span.startswith("script-src "))
    student.restart_with_policy(policy)
    student.run_first_lab()
    crash_the_leader(student.page.locator(".dslab-lab").first)
    assert student.page.locator(NOTICE).count() == 0
    try_compression(student)
    return "the lab works under the manual's policy, and replies are still compressed"


def play_running_hub(terminal):
    """Install a hub in this terminal's empty environment, and take the administrator's and the student's steps."""
    release, home = (terminal.folder.with_name(name) for name in ("release", USER))
    Terminal(ROOT, sys.executable).dslab("release", "--course", release)
    install_hub(terminal)
    follow_manual(terminal, release)
    give_course(release, home)
    secret = secrets.token_hex(16)
    settings = hub_settings(home, secret, terminal.variables["PATH"])
    with serving_hub(terminal, settings), browser_page() as page:
        student = Student(page, settings["JupyterHub"]["bind_url"].rstrip("/"), home, secret)
        play_steps(student, [try_login, try_compression, try_first_lab, try_strict_policy, try_documented_policy])
