"""Spells the course's commands for the user's terminal, where `python3` may be missing or too old."""

from __future__ import annotations

import contextlib
import os
import re
import shlex
import shutil
import sys
from pathlib import Path

from dslab.common.notebook_host import current_request
from dslab.common.places import ROOT

_OLDEST_MINOR = 11


def command_line(arguments: str) -> str:
    """Return `python3 -m dslab ARGUMENTS` with a name for Python that works on this machine. Starts no process.

    The command is for the current folder. In a notebook it is for the course's folder, which the advice should say.
    The result differs between machines, so keep it out of the outputs of built notebooks.
    """
    return f"{_python()} -m dslab {arguments}"


def terminal_commands(folder: Path, commands: list[str]) -> list[str]:
    """Return a `cd` to the folder, and the commands with this very Python in place of a leading `python`."""
    commands = [re.sub(r"^python(?= )", lambda _: _quote(sys.executable), line) for line in commands]
    return [f"cd {path_argument(folder)}", *commands]


def path_argument(path: Path) -> str:
    """Return a path as a command's argument that means the same in every folder."""
    return f'"{path.resolve()}"' if sys.platform == "win32" else shlex.quote(str(path.resolve()))


def _python() -> str:
    with contextlib.suppress(OSError):  # the current folder is gone, or a sandbox hides the programs
        folder = Path.cwd().resolve()
        in_course = folder.is_relative_to(ROOT) if current_request() else folder == ROOT
        if in_course and (ROOT / "pyproject.toml").is_file():
            # Here any Python finds the course. That of .venv would not do after the advice to delete .venv.
            base = getattr(sys, "_base_executable", sys.executable)
            return _name_on_path(Path(base)) or _quote(base)
    return _quote(sys.executable or "python3")


def _name_on_path(base: Path) -> str | None:
    """Return the usual name of a Python that is new enough. `base` is this Python, outside its environment."""
    # `lab` and editors put a virtual environment on PATH, which a new terminal does not have.
    folders = [folder for folder in os.get_exec_path() if not os.access(Path(folder).parent / "pyvenv.cfg", os.F_OK)]
    names = ["python3", "python", f"python3.{sys.version_info.minor}"]
    if sys.platform == "win32":
        names = ["py", "python", "python3"]
    for name in names:
        program = shutil.which(name, path=os.pathsep.join(folders))
        if program and (name == "py" or _is_new_enough(Path(program), base)):
            return name
    return None


def _is_new_enough(program: Path, base: Path) -> bool:
    """Judge a Python by its place. To start the placeholder of macOS or Windows would open a window."""
    if program.parent.name in ("shims", "WindowsApps"):  # launchers of pyenv, asdf, mise and Microsoft's store
        home = program.parent.parent if program.parent.name == "shims" else program.parent
        return base.is_relative_to(home)
    version = re.fullmatch(r"python3\.(\d+)", program.resolve().name)
    return int(version[1]) >= _OLDEST_MINOR if version else program.samefile(base)


def _quote(program: str) -> str:
    if sys.platform != "win32":
        return shlex.quote(program)
    # PowerShell takes a line that begins with a quote for a string. Both it and cmd accept quotes inside a path.
    return re.sub(r"[^\w:\\/.-]+", r'"\g<0>"', program)
