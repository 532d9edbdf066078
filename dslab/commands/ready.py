"""Whether this Python can run the notebooks; for people who opened one without the set-up command."""

from __future__ import annotations

import contextlib
import importlib.util
import re
import sys
from collections.abc import Callable
from pathlib import Path

from dslab.places import ROOT

NEEDED = ("anywidget", "ipywidgets", "matplotlib", "networkx", "numpy")
VERSION = "notebooks/.version"  # the package's version, where notebooks travel without pyproject.toml
_OUR_VERSION = re.compile(rb'^name = "dslab-courseware".*?^version = "([\w.+-]+)"', re.MULTILINE | re.DOTALL)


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


def ready() -> None:
    """Says in one line whether everything is here, and what to do if not."""
    lacking = missing()
    if lacking:
        print(
            f"Not here: {', '.join(lacking)}. Close this and run `python3 -m dslab lab` in the course's "
            "folder; it installs everything."
        )
    elif advice := _upgrade_advice():
        print(advice)
    else:
        print("Ready: this Python has everything that the notebooks need.")
