"""Tells the user's own work from a hand-in, before a command runs it outside the sandbox."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from dslab.common.contents import OUTLINE, read_outline
from dslab.common.places import ROOT
from dslab.marks.text import visible


def _own_courses() -> list[Path]:
    """Returns the course folder that holds the package, and those around the current folder."""
    folders = (ROOT, Path.cwd(), *Path.cwd().parents)
    return [folder.resolve() for folder in folders if os.access(folder / "notebooks" / OUTLINE, os.R_OK)]


def is_in_own_course(path: Path) -> bool:
    """Whether a file or folder lies beside the notebooks that `lab` opens. A hand-in's copy of them does not count."""
    for course in _own_courses():
        notebooks = course / "notebooks"
        folders = {notebooks, *((notebooks / notebook.place).parent for notebook in read_outline(notebooks))}
        if path.resolve().parent in {folder.resolve() for folder in folders}:
            return True
    return False


def is_own_project(folder: Path) -> bool:
    """Whether a project lies where the course starts one: beside the notebooks, or in a terminal's course folder."""
    return is_in_own_course(folder) or folder.resolve().parent in _own_courses()


def is_confirmed_as_own(path: Path) -> bool:
    """Asks the person at the terminal, if there is one."""
    if not (sys.stdin and sys.stdin.isatty() and sys.stderr.isatty()):
        return False
    risk = f"{visible(str(path))} would run outside the sandbox, where it can read and change all your files."
    print(f"{risk} Is it your own work? [y/N] ", end="", file=sys.stderr, flush=True)
    return sys.stdin.readline().strip().lower() in ("y", "yes")
