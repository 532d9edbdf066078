"""A real browser as a visitor of the small web: an installed Chromium, Chrome or Edge, without a window."""

from __future__ import annotations

import atexit
import base64
import hashlib
import json
import os
import secrets
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from typing import Any

from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from dslab import extras
from dslab.common.certificates import Authority
from dslab.common.child_processes import connect_module, start_module
from dslab.common.memory import why_no_room
from dslab.services import confined, idle
from dslab.services.confined import MachineError

from .messages import Reply, Request, location
from .page import MAX_READ, Control
from .proxy import Proxy
from .visitor import Sites, Visitor

# A page loads nothing and goes nowhere by itself, and none comes from a cache: every kind of visitor sends the same.
ADDED_HEADERS = [
    ("content-security-policy", "default-src 'none'; base-uri 'none'; sandbox allow-forms allow-same-origin"),
    ("cache-control", "no-store"),
]
_DROPPED_HEADERS = ("content-security-policy", "refresh")
_PASSWORD_HEADER = "x-dslab-visitor"
_BROWSER_BYTES = 400_000_000  # with its driver and a few tabs
_REPLY_SECONDS = 40
_BLOCK_SECONDS = 70  # then the machine is to blame; later, the grader would count the check as the answer's timeout
_VARIABLES = (
    "PATH", "HOME", "USERPROFILE", "SYSTEMROOT", "SYSTEMDRIVE", "APPDATA", "LOCALAPPDATA", "TMPDIR", "TEMP", "TMP",
    "LD_LIBRARY_PATH", "DSLAB_GRADING_FOLDER", "DSLAB_GRADING_LAYERS",
)  # fmt: skip


class Driver:
    """The process that drives a browser; it ends with this one. Its methods raise MachineError if it fails.

    Args:
        private: whether `dslab.sandbox.browser_supervisor` confines it.

    Attributes:
        tls: has the one key that the browser accepts. No trust store knows it.
        sandboxed: whether the browser's own sandbox is on.
    """

    def __init__(self, path: str, private: bool) -> None:
        self._stack = ExitStack()
        self._keeper: socket.socket | None = None
        identity = Authority().issue("web.test")
        key = identity.key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        path = os.path.realpath(path) if private else path
        try:
            self.tls = identity.server_context()
            self._start(path, private)
        except OSError as error:
            self.close()
            raise MachineError(f"the browser failed: {error}") from None
        self.sandboxed = self.ask("launch", path, base64.b64encode(hashlib.sha256(key).digest()).decode())

    def _start(self, path: str, private: bool) -> None:
        self._errors = self._stack.enter_context(tempfile.TemporaryFile())  # noqa: SIM115
        options: dict[str, Any] = {"env": {name: os.environ[name] for name in _VARIABLES if name in os.environ},
                                   "stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": self._errors}
        if private:
            process, self._keeper = connect_module("dslab.sandbox.browser_supervisor", path, **options)
            self._keeper.settimeout(_REPLY_SECONDS)
        else:
            process = start_module("dslab.services.browser_driver", **options)
        self.process = self._stack.enter_context(process)

    def new_socket(self) -> socket.socket:
        """An unconnected socket in the browser's network."""
        try:
            if self._keeper is None:
                return socket.socket()
            self._keeper.sendall(b"s")
            return socket.socket(fileno=socket.recv_fds(self._keeper, 1, 1)[1][0])
        except (OSError, IndexError):
            raise MachineError("the browser failed: it could not open a socket") from None

    def ask(self, method: str, *arguments: Any) -> Any:
        """Calls a method of `dslab.services.browser_driver.Tabs`. A failure or an interrupt closes the browser."""
        assert self.process.stdin and self.process.stdout
        watchdog = threading.Timer(_REPLY_SECONDS, self.process.kill)
        watchdog.start()
        problem = "it was interrupted"
        try:
            self.process.stdin.write(json.dumps([method, *arguments]).encode() + b"\n")
            self.process.stdin.flush()
            value, problem = json.loads(self.process.stdout.readline())
        except (OSError, ValueError):
            problem = self._last_words() or "it has exited"
        finally:
            if problem:
                self.close()
            watchdog.cancel()
        if problem:
            raise MachineError(f"the browser failed: {problem}")
        return value

    def _last_words(self) -> str:
        if self._errors.closed:
            return ""
        self._errors.seek(0)
        return self._errors.read().decode(errors="replace").strip().rpartition("\n")[2][:200]

    def close(self) -> None:
        """Ends the browser and waits until it is gone."""
        if self._keeper:
            self._keeper.close()
        with suppress(OSError):
            self._stack.close()


class BrowserVisitor(Visitor):
    """A tab with its own cookies. It has its own port at the proxy, which tells who sends a request.

    Other programs can connect to that port too, so each request of the tab carries a password.
    """

    def __init__(self, web: Sites, name: str, driver: Driver, proxy: Proxy, deadline: float) -> None:
        super().__init__(web, name)
        self._driver, self._deadline, self._arrived = driver, deadline, False
        self._password = secrets.token_urlsafe()
        self._port = proxy.listen(driver.new_socket(), web.site_of, self._reply)
        driver.ask("new", self._port, {_PASSWORD_HEADER: self._password})

    def cookies(self, site: str) -> dict[str, str]:
        return self._driver.ask("cookies", self._port, site)

    def set_cookies(self, site: str, cookies: Mapping[str, str]) -> None:
        self._driver.ask("set_cookies", self._port, site, dict(cookies))

    def _reply(self, request: Request) -> Reply:
        if not secrets.compare_digest(request.headers.pop(_PASSWORD_HEADER, "").encode(), self._password.encode()):
            return Reply(403, [], b"")
        if request.headers.get("sec-fetch-dest") != "document":  # such as the site's icon
            return Reply(404, [], b"")
        reply = self._load(request)
        self._arrived = not location(request.url, reply)
        kept = [header for header in reply.headers if header[0] not in _DROPPED_HEADERS]
        return Reply(reply.status, kept + ADDED_HEADERS, reply.body[:MAX_READ])

    def _do(self, step: str, *arguments: str) -> None:
        if confined.required() and time.monotonic() > self._deadline:
            raise MachineError("the machine is too busy to run a browser")
        self._arrived = False
        if not self._driver.ask(step, self._port, *arguments) and not self._arrived:  # an empty page is a page, too
            raise self._stuck()

    def _open(self, address: str) -> None:
        self._do("open", address)

    def _click(self, control: Control) -> None:
        self._do("click", control.text)

    def _fill(self, field: str, value: str) -> None:
        self._do("fill", field, value)


class Browser:
    """The browser during one `with real_browser()`."""

    def __init__(self, driver: Driver, proxy: Proxy) -> None:
        self.driver, self._proxy, self._deadline = driver, proxy, time.monotonic() + _BLOCK_SECONDS

    def visitor(self, web: Sites, name: str) -> Visitor:
        """Like `web.visitor(name)`. Its steps also raise MachineError, if the browser fails."""
        return BrowserVisitor(web, name, self.driver, self._proxy, self._deadline)


_drivers: dict[tuple[str, bool], Driver | None] = {}  # None: it did not start, so a notebook does not wait for it again
_offer, _in_use = ExitStack(), threading.RLock()


@atexit.register
def close_browsers() -> None:
    """Ends the browsers that `real_browser` has kept."""
    _offer.close()
    while _drivers:
        if driver := _drivers.popitem()[1]:
            driver.close()


def why_no_room_for_browser() -> str:
    """Say that memory is too short to start a browser; empty if it is not, if one runs, or while grading."""
    why = "" if any(_drivers.values()) or confined.required() else why_no_room("A real browser", _BROWSER_BYTES)
    if why:
        confined.check_stand_in_allowed("Chromium", why)
    return why


def _driver() -> Driver | None:
    path, grading = confined.find("browser"), confined.required()
    if grading and sys.platform == "win32":
        raise MachineError("grading needs Linux, macOS or WSL 2")
    if path is None or why_no_room_for_browser():
        if grading:
            raise MachineError("Chromium is not installed on the grading machine")
        return None
    if reason := extras.provide("browser"):
        if grading:
            raise MachineError(reason)
        return None
    key = path, grading
    if (kept := _drivers.get(key)) and kept.process.poll() is not None:
        close_browsers()
    if key not in _drivers:
        try:
            _drivers[key] = Driver(path, private=grading)
            confined.after_hand_in.callback(close_browsers)
            idle.offer_to_stop("browser", close_browsers, _in_use, _offer)
        except MachineError:
            if grading:
                raise
            _drivers[key] = None
    return _drivers[key]


@contextmanager
def real_browser() -> Iterator[Browser | None]:
    """A browser for the visitors of this block, or None if none can be driven. DSLAB_BROWSER=none hides it.

    One launch serves a notebook until its kernel ends, and the grader for one hand-in.

    Raises:
        MachineError: in place of None, while grading.
    """
    with _in_use:
        if (driver := _driver()) is None:
            confined.check_stand_in_allowed("Chromium", "Install it and Playwright, and check that it starts")
            yield None
            return
        with closing(Proxy(driver.tls)) as proxy:
            try:
                yield Browser(driver, proxy)
            finally:
                with suppress(MachineError):  # the next block gets a new one
                    driver.ask("close_all")
