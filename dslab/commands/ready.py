"""Whether this Python can run the notebooks; for people who opened one without the set-up command."""

from __future__ import annotations

import contextlib
import importlib.util
import re
import sys
from collections.abc import Callable
from pathlib import Path

from dslab.common.notebook_host import current_host, current_request, has_extension
from dslab.common.places import ROOT
from dslab.common.terminal import command_line

NEEDED = ("anywidget", "ipywidgets", "matplotlib", "networkx", "numpy")
VERSION = "notebooks/.version"  # the package's version, where notebooks travel without pyproject.toml
_OUR_VERSION = re.compile(rb'^name = "dslab-courseware".*?^version = "([\w.+-]+)"', re.MULTILINE | re.DOTALL)
_WITH_BUTTONS = 'Use "Check my answer" and "Restore this cell" below a cell, and "Hand in" in the toolbar.'
_WITHOUT_BUTTONS = """Run:     Shift+Enter runs a cell. Begin each part with its first code cell, even after a restart.
Check:   Run your answer cell after every change, and then the check below it.
Restore: Run `import dslab; dslab.restore("start-echo")` in a new cell,
         with the name of an exercise or a notebook.
Hand in: Run the progress card's cell, press "Hand in" below the card, and upload the file."""
_WHERE = {
    "jupyter": "You are in Jupyter or another editor, without the course extension.",
    "vscode": "You are in VS Code. Select this kernel in each notebook, and allow the widget script to be downloaded.",
    "colab": 'You are in Colab, which does not keep your progress or files. To keep your answers, choose "Save a copy '
             'in Drive".',
}
_INSTALL = "Close this notebook and run `{lab}` in the course folder to install everything."
_INSTALL_IN = {
    "vscode": "Run `{lab}` once in the course folder, then select its .venv as the kernel.",
    "colab": "Open your lecturer's Colab link and run the notebook's first cell.",
}


def course_around(here: Path) -> Path | None:
    """The course's folder, if `here` is that or lies in its `notebooks`."""
    if (here / "notebooks").is_dir():
        return here
    above = (path for path in (here, *here.parents) if path.name == "notebooks")
    return next((path.parent for path in above if any(path.glob("[0-9][0-9]-*.ipynb"))), None)


def version_in(read: Callable[[str], bytes | None]) -> str:
    """The version of a course whose files `read` gives by their paths; "" if it names none."""
    found = _OUR_VERSION.search(read("pyproject.toml") or b"") or re.match(rb"([\w.+-]+)", read(VERSION) or b"")
    return found[1].decode()[:40] if found else ""


def version_at(folder: Path) -> str:
    """The version of the course in a folder; "" if it names none."""
    return version_in(lambda name: (folder / name).read_bytes() if (folder / name).is_file() else None)


def installed_version() -> str:
    """The version of this package; "" if it is not known."""
    from importlib import metadata

    try:
        return version_at(ROOT) or metadata.version("dslab-courseware")
    except metadata.PackageNotFoundError:
        return ""


def is_newer(version: str, other: str) -> bool:
    """True if both versions are known and the first is the later one."""
    first, second = ([int(number) for number in re.findall(r"\d+", text)] for text in (version, other))
    return bool(second) and first > second


def _upgrade_advice(folder: Path | None = None) -> str:
    """Returns the sentence that asks for a newer package; "" if this one is new enough for the course."""
    with contextlib.suppress(OSError):
        folder = folder or course_around(Path.cwd())
        if folder and folder != ROOT and is_newer(version_at(folder), installed_version()):
            return (
                f"These notebooks need dslab {version_at(folder)}, but this Python has {installed_version()}:"
                " install the newer course, or on a hub ask your lecturer to do so."
            )
    return ""


def warn_if_older(folder: Path | None = None) -> None:
    """Says in one sentence if the notebooks of a course, by default the one around here, need a newer package."""
    if advice := _upgrade_advice(folder):
        print(advice, file=sys.stderr)


def missing() -> list[str]:
    """What the notebooks need and this Python has not."""
    old = [] if sys.version_info >= (3, 11) else ["Python 3.11 or later"]
    return old + [name for name in NEEDED if importlib.util.find_spec(name) is None]


def _host_advice() -> str:
    """Names the host, and says how to work there."""
    if current_host() == "site":
        return f"Python runs in your browser, and your work is stored only in this browser.\n{_WITH_BUTTONS}"
    if has_extension():
        return f"You are in JupyterLab with the course extension.\n{_WITH_BUTTONS}"
    return f"{_WHERE[current_host()]}\n{_WITHOUT_BUTTONS}"


def ready() -> None:
    """Prints whether the notebooks' packages are installed, and how to work on the exercises in this editor."""
    if lacking := missing():
        advice = _INSTALL_IN.get(current_host(), _INSTALL).format(lab=command_line("lab"))
        print(f"Missing: {', '.join(lacking)}. {advice}")
        return
    print(_upgrade_advice() or "Ready: this Python has everything that the notebooks need.")
    if current_request().get("content", {}).get("allow_stdin"):  # a person asks: a build's output names no host
        print(_host_advice())
