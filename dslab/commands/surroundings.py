"""What JupyterLab finds around it: folders for its settings, proxies, a browser, the shells of its terminals."""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
from collections.abc import Iterator, MutableMapping
from pathlib import Path

from dslab.commands.setup.environment import ROOT, say
from dslab.commands.setup.link import linked_folders

ENOUGH = 64 * 1024  # bytes; a full disk may still take a small file
BASHRC = Path(__file__).with_name("terminal.bash")


def cannot_write(folder: Path) -> str | None:
    """Why a folder cannot be written, in the system's words; None if it can. Makes it if need be."""
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
            if file.write(bytes(ENOUGH)) < ENOUGH:
                return "No space left on device"
    except OSError as error:
        return error.strerror or str(error)
    return None


@contextlib.contextmanager
def place_for_settings() -> Iterator[None]:
    """Let JupyterLab and its kernels write to a folder that lasts as long as they, if the user's own takes nothing.

    What is in the user's own is still read.

    Raises:
        OSError: no other folder can be written, either.
    """
    from jupyter_core.paths import jupyter_config_dir, jupyter_data_dir, jupyter_runtime_dir

    config, data = jupyter_config_dir(), jupyter_data_dir()
    ipython = os.environ.get("IPYTHONDIR") or Path.home() / ".ipython"
    reasons = [cannot_write(Path(place)) for place in (config, data, jupyter_runtime_dir(), ipython)]
    reason = next(filter(None, reasons), None)
    if reason is None:
        yield
        return
    with tempfile.TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as folder:
        say(f"Your home folder is not writable ({reason}): JupyterLab's settings will be lost when you stop it")
        for name, old in (("JUPYTER_CONFIG_PATH", config), ("JUPYTER_PATH", data)):
            os.environ[name] = os.pathsep.join(filter(None, [os.environ.get(name), old]))
        for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "JUPYTER_RUNTIME_DIR", "IPYTHONDIR", "MPLCONFIGDIR"):
            os.environ[name] = str(Path(folder, name.lower()))
        yield


def spare_proxies(variables: MutableMapping[str, str] = os.environ) -> None:
    """Tell every program started from here that this machine's own servers are reached without a proxy."""
    known = variables.get("no_proxy") or variables.get("NO_PROXY") or ""
    if known.strip() != "*":
        variables["no_proxy"] = variables["NO_PROXY"] = ",".join(filter(None, [known, "127.0.0.1", "localhost"]))


def page_for_browser(port: int) -> Path | None:
    """An empty file for the page that leads a browser to the server; None if Jupyter's usual place will do.

    The page holds the token, so only its owner may read it. Ubuntu's browsers are snaps: they read what the user owns
    below the home folder, apart from hidden folders and `~/snap`, and nothing elsewhere.
    """
    home = Path.home().resolve()
    for folder in (ROOT.resolve(), home) if sys.platform == "linux" else ():
        inside = folder.relative_to(home).parts if folder.is_relative_to(home) else ("snap",)
        if inside[:1] == ("snap",) or any(part.startswith(".") for part in inside) or cannot_write(folder):
            continue
        page = folder / f"open-jupyterlab-{port}.html"
        page.unlink(missing_ok=True)
        os.close(os.open(page, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600))
        return page
    return None


def lead_to_course() -> None:
    """Let kernels and terminals find the course without the link in `.venv`, which iCloud may hide at any moment."""
    folders = [*linked_folders(ROOT), *os.environ.get("PYTHONPATH", "").split(os.pathsep)]
    os.environ["PYTHONPATH"] = os.pathsep.join(dict.fromkeys(filter(None, folders)))


def lead_to_this_python() -> list[str] | None:
    """Make `python` this one in whatever is started from here. Returns the command of a terminal's shell.

    None leaves the choice to Jupyter. A login shell would begin with a PATH of its own, and a `.bashrc` may put
    another Python in front, as conda's does.
    """
    programs = str(Path(sys.executable).parent)
    os.environ["PATH"] = os.pathsep.join([programs, os.environ.get("PATH", os.defpath)])
    if os.name == "nt":
        return None
    os.environ["CONDA_AUTO_ACTIVATE_BASE"] = "false"  # conda's own switch, for shells that are not bash
    os.environ["DSLAB_PROGRAMS"] = programs
    shell = os.environ.get("SHELL") or "/bin/sh"
    return [shell, "--rcfile", str(BASHRC)] if Path(shell).name == "bash" else [shell]
