"""Tells the user's own work from a hand-in, before a command runs it outside the sandbox."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from dslab.contents import OUTLINE, read_outline
from dslab.marks.text import visible
from dslab.places import ROOT


def is_in_own_course(path: Path) -> bool:
    """Whether a file or folder lies beside the notebooks that `lab` opens. A hand-in's copy of them does not count."""
    for course in (ROOT, Path.cwd(), *Path.cwd().parents):
        notebooks = course / "notebooks"
        if os.access(notebooks / OUTLINE, os.R_OK):
            folders = {notebooks, *((notebooks / notebook.place).parent for notebook in read_outline(notebooks))}
            if path.resolve().parent in {folder.resolve() for folder in folders}:
                return True
    return False


def is_confirmed_as_own(path: Path) -> bool:
    """Asks the person at the terminal, if there is one."""
    if not (sys.stdin and sys.stdin.isatty() and sys.stderr.isatty()):
        return False
    risk = f"{visible(str(path))} would run outside the sandbox, where it can read and change all your files."
    print(f"{risk} Is it your own work? [y/N] ", end="", file=sys.stderr, flush=True)
    return sys.stdin.readline().strip().lower() in ("y", "yes")
