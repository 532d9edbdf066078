"""Writes, tries and repairs the link through which an environment's Python finds the course.

The link is a `.pth` file in site-packages. Python skips such a file if it is marked as hidden, and iCloud puts that
mark on all of `.venv`, again and again. Python imports hidden modules all the same, so such an environment also gets
a *forwarder*: a small package `dslab` that replaces itself with the real one. Other environments don't, because
editors would take their completions from it.
"""

from __future__ import annotations

import contextlib
import json
import os
import stat
import subprocess
from pathlib import Path
from typing import NamedTuple

from dslab.commands.setup.installers import command_environment
from dslab.common.outputs import replace_file
from dslab.common.terminal import command_line

LINK_NAME = "_dslab_courseware.pth"
_READABLE = 0o644  # root's sandbox reads as nobody

_FORWARDER_TITLE = "Forwards to the course, since Python has skipped its .pth file."  # identifies one that exists
_FORWARDER = """# {title}

import sys
from importlib.machinery import PathFinder
from importlib.util import module_from_spec

folders = {folders!a}
spec = PathFinder.find_spec(__name__, folders)
if spec is None:
    raise ModuleNotFoundError("The course is no longer in " + folders[0], name=__name__)
sys.path.extend([folder for folder in folders if folder not in sys.path])
sys.modules[__name__] = module_from_spec(spec)
spec.loader.exec_module(sys.modules[__name__])
"""

_TRIAL = """
import json, sys
path, origin, error = list(sys.path), "", ""
try:
    import dslab
    origin = dslab.__file__ or ""
except Exception as raised:
    error = f"{type(raised).__name__}: {raised}"
print("\\n" + json.dumps([path, origin, error]))
"""


class Trial(NamedTuple):
    """What came of `import dslab` outside the course's folder.

    Attributes:
        finds_course: it imported this course, through the link or the forwarder.
        reads_link: the course's folders were on the path before.
        origin: the file that it imported, or "".
        error: why it failed, or "".
    """

    finds_course: bool
    reads_link: bool
    origin: str = ""
    error: str = ""


def linked_folders(root: Path) -> list[str]:
    """Return the folders that belong on Python's path: the course's, and that of the extras' placeholders."""
    return [str(root), str(root / "dslab" / "extras" / "first_import")]


def python_path(root: Path) -> str:
    """Return the value of PYTHONPATH with which a process needs no link."""
    return os.pathsep.join(linked_folders(root))


def link_content(root: Path) -> bytes:
    """Return the `.pth` file. It is ASCII, since older Pythons read it in the locale's encoding."""
    lines = []
    for folder in linked_folders(root):
        if folder.isascii() and folder.isprintable() and not folder.endswith(" "):
            lines.append(folder)  # tools that run no code understand this form too
        else:
            lines.append(f"import sys; {folder!a} in sys.path or sys.path.append({folder!a})")
    return "\n".join(lines).encode("ascii")


def site_packages(venv: Path) -> list[Path]:
    """Return an environment's folder of packages; several if it was made again with another Python."""
    return sorted(venv.glob("Lib/site-packages" if os.name == "nt" else "lib/*/site-packages"))


class Link:
    """The link from the environment `venv`, whose interpreter is `python`, to the course in `root`."""

    def __init__(self, root: Path, venv: Path, python: Path) -> None:
        self.root, self.venv, self.python = root.absolute(), venv.absolute(), python.absolute()

    def try_import(self) -> Trial:
        """Import the package as an editor's kernel would: in another folder, and without PYTHONPATH."""
        try:
            answer = subprocess.run(
                [self.python, "-P", "-c", _TRIAL],
                cwd=self.venv,
                env=command_environment(),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                timeout=60,
            )
            path, origin, error = json.loads(answer.stdout.strip().rpartition(b"\n")[2])
        except (OSError, subprocess.TimeoutExpired, ValueError):
            return Trial(finds_course=False, reads_link=False, error="Python did not respond")
        reads_link = all(any(_same_file(entry, folder) for entry in path) for folder in linked_folders(self.root))
        return Trial(_same_file(origin, self.root / "dslab" / "__init__.py"), reads_link, origin, error)

    def needs_repair(self) -> bool:
        """Whether the course is not found, or is found although the link is damaged."""
        trial = self.try_import()
        is_linked = trial.reads_link or all(map(self._is_intact, site_packages(self.venv)))
        return not (trial.finds_course and is_linked)

    def repair(self) -> bool:
        """Write the link again, and the forwarder if Python skips the link. Return whether that has helped."""
        for site in site_packages(self.venv):
            with contextlib.suppress(OSError):
                if not self._is_intact(site):  # a new file would lose the hidden mark, but only for a moment
                    replace_file(site / LINK_NAME, link_content(self.root), mode=_READABLE)
            with contextlib.suppress(OSError):
                self._write_forwarder(site)
        return not self.needs_repair()

    def explain(self, trial: Trial) -> str:
        """Return the cause of a failed trial or a skipped link, and its cure. Return "" if all is well."""
        if trial.finds_course and trial.reads_link:
            return ""
        lab = f"`{command_line('lab')}`"
        anew = f"Delete the .venv folder and run {lab}."
        sites = site_packages(self.venv)
        if trial.origin and not trial.finds_course:
            return f"Its Python imports another package named dslab, from {Path(trial.origin).parent}. {anew}"
        if trial.reads_link or not sites:
            return f"`import dslab` fails there ({trial.error}). {anew}"
        file = sites[-1] / LINK_NAME
        if _is_hidden(file):
            return (
                f"Python skips the link to the course, {file}, because that file is marked as hidden."
                " iCloud does that in Desktop and Documents."
                f" Move the course to a folder that is not synced, such as your home folder, and run {lab} there."
            )
        if self._is_intact(file.parent):
            return f"Python skips the link to the course, {file}. {anew}"
        damaged = f"The link to the course, {file}, is missing or damaged."
        if not os.access(file.parent, os.W_OK):
            return (
                f"{damaged} Its folder is read-only, so copy the course to one of your own folders and run {lab} there."
            )
        return f"{damaged} Run {lab} to repair it. If the problem persists, delete the .venv folder first."

    def _is_intact(self, site: Path) -> bool:
        try:
            return (site / LINK_NAME).read_bytes() == link_content(self.root)
        except OSError:
            return False

    def _write_forwarder(self, site: Path) -> None:
        """Add the forwarder where it is needed, or renew it. A package that somebody has installed stays."""
        file = site / "dslab" / "__init__.py"
        if file.exists():
            is_wanted = _FORWARDER_TITLE.encode() in file.read_bytes()
        else:
            is_wanted = not self.try_import().reads_link
        if is_wanted:
            file.parent.mkdir(exist_ok=True)
            file.parent.chmod(0o755)
            forwarder = _FORWARDER.format(title=_FORWARDER_TITLE, folders=linked_folders(self.root))
            replace_file(file, forwarder, mode=_READABLE)


def _same_file(first: str, second: str | Path) -> bool:
    try:
        return bool(first) and Path(first).samefile(second)
    except (OSError, ValueError):
        return False


def _is_hidden(file: Path) -> bool:
    """Whether macOS or Windows marks a file as hidden; `site` makes the same test."""
    try:
        status = file.lstat()
    except OSError:
        return False
    flags, attributes = getattr(status, "st_flags", 0), getattr(status, "st_file_attributes", 0)
    return bool(flags & stat.UF_HIDDEN or attributes & stat.FILE_ATTRIBUTE_HIDDEN)
