"""`python -m dslab lab`: JupyterLab on the first notebook, in this process: stopping it stops everything."""

from __future__ import annotations

import contextlib
import errno
import ipaddress
import os
import secrets
import socket
import sqlite3
import sys
import webbrowser
from pathlib import Path

from dslab.commands.ready import course_around
from dslab.commands.setup.environment import ROOT, Environment, SetupError, say
from dslab.commands.surroundings import (
    cannot_write,
    lead_to_course,
    lead_to_this_python,
    page_for_browser,
    place_for_settings,
    spare_proxies,
)
from dslab.commands.trust import LIST, trust_notebooks
from dslab.common.contents import read_outline
from dslab.release.files import STATE
from dslab.release.installed import copy_notebooks

FIRST_NOTEBOOK = "00-start-here.ipynb"
FIRST_PORT = 8888
PORTS_TRIED = 100
HOST = "127.0.0.1"


def listening(port: int, ip: str = HOST) -> socket.socket | None:
    """A socket that listens on this port, or None if that cannot be had.

    Raises:
        SetupError: the address is not one of this machine.
    """
    try:
        taken = socket.create_server((ip, port), family=socket.AF_INET6 if ":" in ip else socket.AF_INET)
    except OSError as error:
        if error.errno in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
            raise SetupError(f"{ip} is not an address of this machine: pass --ip 0.0.0.0 to listen on all of its "
                             "addresses") from None
        return None
    taken.setblocking(False)  # as the server's event loop wants it
    return taken


def take_port(wanted: int | None, ip: str = HOST) -> socket.socket | None:
    """The socket to serve on, or None after saying why there is none.

    It listens from here on: whoever starts a server a moment later finds this port in use.
    """
    if wanted is not None:
        taken = listening(wanted, ip)
        if taken is None:
            say(f"Port {wanted} is in use or not allowed: choose another, or leave out --port to get a free one")
        return taken
    for port in range(FIRST_PORT, FIRST_PORT + PORTS_TRIED):
        taken = listening(port, ip)
        if taken is not None:
            if port != FIRST_PORT:
                say(f"Port {FIRST_PORT} is in use: using {port} instead")
            return taken
    say(f"No port from {FIRST_PORT} to {FIRST_PORT + PORTS_TRIED - 1} is free: specify one with --port N")
    return None


def browser_at_hand() -> bool:
    """True if a browser with a window of its own can be opened; one in the terminal would block us."""
    headless = sys.platform.startswith(("linux", "freebsd")) and not any(
        os.environ.get(name) for name in ("DISPLAY", "WAYLAND_DISPLAY", "BROWSER")
    )
    if headless:
        return False
    try:
        webbrowser.get()
    except webbrowser.Error:
        return False
    return True


def prepare_notebooks() -> Path:
    """The folder of the notebooks, with the course's own trusted. An installed package copies them here first."""
    course = ROOT
    if not Environment().can_be_made():
        course = course_around(Path.cwd()) or Path.cwd()
        try:
            copy_notebooks(course)
        except OSError as error:
            raise SetupError(
                f"The notebooks cannot be copied to {course} ({error.strerror}): run the command in another folder"
            ) from None
    with contextlib.suppress(sqlite3.Error):  # no reason not to start
        trust_notebooks(LIST, course)
        trust_notebooks(ROOT / STATE / LIST.name)  # those that `update` wrote
    return course / "notebooks"


def first_notebook(notebooks: Path) -> str:
    """Return the path, within this folder, of the notebook with which its course begins; "" if there is none."""
    places = [*(notebook.place for notebook in read_outline(notebooks)), FIRST_NOTEBOOK]
    return next((place for place in places if (notebooks / place).is_file()), "")


def lab_on_hub() -> int:
    """Prepare the notebooks for the JupyterLab that a hub runs already. Returns the exit status."""
    notebooks = prepare_notebooks()
    print(f"JupyterLab is already running on this hub: open {notebooks / first_notebook(notebooks)} there.")
    return 0


def lab(wanted_port: int | None, browser: bool, ip: str = HOST) -> int:
    """Serve JupyterLab until it is stopped. Returns the exit status.

    Args:
        wanted_port: serve there or not at all; None takes the first free port.
        browser: open the first notebook in the user's browser.
        ip: the address to listen on.
    """
    taken = take_port(wanted_port, ip)
    if taken is None:
        return 2
    try:
        with taken, place_for_settings():
            return serve(taken, browser)
    except OSError as error:
        where = f" {error.filename}" if error.filename else ""
        say(f"JupyterLab cannot start ({error.strerror or error}{where}): fix that and run the command again")
        return 1


def serve(taken: socket.socket, browser: bool) -> int:
    """Serve JupyterLab on a socket that listens already. Returns the exit status."""
    if browser and not browser_at_hand():
        say("Cannot open a browser here: open the URL below yourself")
        browser = False
    spare_proxies()
    if Environment().can_be_made():
        lead_to_course()
    notebooks = prepare_notebooks()
    root = notebooks if notebooks.is_dir() else notebooks.parent
    reason = cannot_write(root)
    if reason:
        say(f"{root} is not writable ({reason}): your changes will be lost when you stop JupyterLab")
    from dslab.commands.server import app_on

    page = f"lab/tree/{first}" if (first := first_notebook(notebooks)) else "lab"
    token = secrets.token_hex(16)
    os.environ["JUPYTER_TOKEN"] = token  # not an argument: every user can read those
    ip, port = taken.getsockname()[:2]
    if not ipaddress.ip_address(ip).is_loopback:
        say("Other machines may be able to reach this server, and nothing is encrypted: anyone with the token can run "
            "code here")
    host = {"0.0.0.0": HOST, "::": "[::1]"}.get(ip, f"[{ip}]" if ":" in ip else ip)
    address = f"http://{host}:{port}/{page}?token={token}"
    settings = [
        f"--ServerApp.root_dir={root}",
        f"--LabApp.default_url=/{page}",
        f"--LabApp.extra_labextensions_path={ROOT / 'dslab' / 'widgets' / 'labextensions'}",
        f"--ServerApp.open_browser={browser}",
        f"--ServerApp.ip={ip}",
        f"--ServerApp.port={port}",
        "--KernelManager.transport_encryption=auto",  # nobody else on this machine can read along
        "--Application.log_level=ERROR",
        # in containers everybody is root; the server asks for the token
        f"--ServerApp.allow_root={getattr(os, 'geteuid', lambda: 1)() == 0}",
    ]
    said = f"JupyterLab is at {address}\nPress Ctrl-C here to stop it."
    opening = page_for_browser(port) if browser else None
    try:
        app_on(taken, said, lead_to_this_python(), opening).launch_instance(argv=settings)
    except SystemExit as end:
        return end.code if isinstance(end.code, int) else 1 if end.code else 0
    finally:
        if opening:
            opening.unlink(missing_ok=True)
    return 0
