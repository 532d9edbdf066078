"""The notebooks that a wheel brings, and their copy in the folder where a student works."""

from __future__ import annotations

import os
from pathlib import Path

from dslab.commands.ready import VERSION, installed_version
from dslab.commands.setup.environment import say
from dslab.common.terminal import command_line
from dslab.release.files import PACKAGE, RELEASED, Files, for_students, names_below, write
from dslab.release.given import State, given_in


def installed_notebooks() -> Files:
    """The notebooks and data that the package gives out; a checkout has none there."""
    files = {name: (PACKAGE / name).read_bytes() for name in names_below(PACKAGE, "notebooks")}
    return files and for_students(files, package=False) | {VERSION: f"{installed_version()}\n".encode()}


def copy_notebooks(folder: Path) -> None:
    """Give a folder the installed notebooks that it lacks, unless it gets its course in another way."""
    state, files = State.of(folder), installed_notebooks()
    if not files or (folder / RELEASED).exists() or (folder / "dslab").exists():
        return
    missing = {name: data for name, data in files.items() if not os.path.lexists(folder / name)}
    if missing and not state.updated:  # an update may have removed them on purpose
        state.received |= given_in(missing)
        state.save(folder)
        for name, data in missing.items():
            write(folder / name, data)
        say(f"Copied the course notebooks to {folder / 'notebooks'}, where your work will be saved")
    if not given_in(files) <= state.received:
        say(f"The installed course has different notebooks: run `{command_line('update')}` to get them without losing "
            "your answers")
