"""`python -m dslab update`: bring a newer course, and keep the student's work.

It may be killed at any moment. Every file that will change is first copied to a backup, and the folder's record names
that backup until the last file is in place. The next update takes from there whatever work it finds nowhere else.
"""

from __future__ import annotations

import contextlib
import hashlib
import itertools
import shutil
import sqlite3
import time
from collections.abc import Sequence
from pathlib import Path

from dslab.commands.ready import course_around, is_newer, version_at, version_in, warn_if_older
from dslab.commands.setup.environment import ROOT, Environment
from dslab.commands.trust import LIST, trust_notebooks
from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.locks import take_lock
from dslab.common.terminal import command_line
from dslab.release.fetch import Course, fetch, fetch_origin
from dslab.release.files import (
    BACKUPS,
    RELEASED,
    STATE,
    CourseError,
    Files,
    draft,
    private_folder,
    read,
    remove,
    write,
)
from dslab.release.git import fast_forward, last_received
from dslab.release.given import State, from_json, given_until
from dslab.release.missed import missed_corrections
from dslab.release.plan import Plan, plan_update


def _back_up(folder: Path, plan: Plan) -> Path:
    """Copy the files that will change into a new folder, and return it."""
    backups, day = private_folder(folder / BACKUPS), time.strftime("%Y-%m-%d")
    backup = next(path for number in itertools.count(1) if not (path := backups / f"{day}-{number}").exists())
    backup.mkdir()
    try:
        for name, (old, _) in plan.changes.items():
            if old is not None:
                write(backup / name, old)
    except OSError:  # half a backup would take the last room on a full disk
        shutil.rmtree(backup, ignore_errors=True)
        raise
    return backup


def _apply(folder: Path, plan: Plan) -> None:
    """Write all new files beside their places, so that a full disk changes nothing. Then add, replace and remove."""
    drafts = {}
    with contextlib.ExitStack() as unfinished:
        for name, (_, new) in plan.changes.items():
            if new is not None:
                drafts[name] = unfinished.enter_context(contextlib.ExitStack())
                drafts[name].enter_context(draft((folder / name).resolve(), new))
        for name in sorted(plan.changes, key=lambda name: (name not in drafts, plan.changes[name][0] is not None)):
            if read(folder / name) != plan.changes[name][0]:
                raise CourseError(f"{name} was saved during the update: close it and run the same command again")
            if name in drafts:
                drafts[name].close()  # the draft takes the file's place
            else:
                remove(folder, name)


def _trust(folder: Path, notebooks: Files) -> None:
    """Let JupyterLab show the pictures of these notebooks. If this Python cannot sign them, the next `lab` does."""
    listed = folder / STATE / LIST.name
    earlier = read(listed) if folder == ROOT else None
    lines = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in notebooks.items())
    write(listed, (earlier or b"") + lines.encode())
    with contextlib.suppress(ImportError, OSError, sqlite3.Error):
        trust_notebooks(listed)


def _update(folder: Path, course: Course) -> list[str]:
    ours, theirs = version_at(folder), version_in(course.files.get)
    if is_newer(ours, theirs):
        raise CourseError(f"Nothing was changed, because {theirs} is older than your {ours}: update from a newer "
                          "version")
    state, merged = State.of(folder), last_received(folder)
    missed = missed_corrections(folder, merged, state.received)
    if not state.unfinished:
        state.received |= (from_json(read(folder / RELEASED)) | given_until(folder, merged)) - missed
    given = state.received | state.arriving | course.given | missed
    plan = plan_update(folder, course.files, state, given, missed)
    lines = ["The course is up to date."]
    if plan.changes:
        backup = _back_up(folder, plan)
        State(state.received, given - state.received, [backup.name, *state.unfinished], updated=True).save(folder)
        _apply(folder, plan)
        lines = [f"{name}: " + "\n  ".join(dict.fromkeys(notes)) for name, notes in sorted(plan.notes.items())]
        lines.append(f"The course has been updated. A backup of every file that was replaced or removed is in {backup}")
        lines.append("If a notebook is open, choose File > Reload Notebook from Disk and restart its kernel.")
        if {"requirements.txt", "pyproject.toml"} & plan.changes.keys() and (folder / ".venv").is_dir():
            lab = command_line("lab")
            lines.append(f"The required packages have changed: stop JupyterLab and run `{lab}` again.")
    if plan.changes or state.unfinished:
        _trust(folder, plan.trusted)
    State(given, updated=state.updated or bool(plan.changes)).save(folder)
    if course.commit:
        fast_forward(folder, course.commit)
    return lines


def update(folder: Path, source: str | None) -> list[str]:
    """Update the course in a folder from `source`, or from where it came. Returns the lines for the student.

    Raises:
        CourseError, OSError: it was not done, or not to its end; no work is lost.
    """
    if not (folder / "notebooks").is_dir():
        raise CourseError(f"{folder} has no `notebooks` folder: run the command in the course folder")
    if source and Path(source).resolve() == folder.resolve():
        raise CourseError(f"{source} is the folder that would be updated: pass the location of the newer course")
    course = fetch(source) if source else fetch_origin(folder)
    with (private_folder(folder / STATE) / "lock").open("a") as lock:
        try:
            take_lock(lock.fileno(), wait=False)
        except OSError:
            raise CourseError(f"Another update is running in {folder}: wait for it to finish") from None
        return _update(folder, course)


def main(argv: Sequence[str]) -> int:
    """The command. Returns 0, or raises CourseError."""
    parser = Parser(
        prog="python -m dslab update",
        description="Update your copy of the course, keeping your answers and the cells that you have added. Save "
                    "your notebooks before you run this command. An update contains code that will run on your "
                    "machine, so accept one only from your lecturer.",
    )
    parser.add_argument(
        "source", nargs="?", metavar="FROM", help="a folder, a zip file or a Git URL (default: where your copy came "
                                                  "from)"
    )
    parser.add_argument("--into", type=Path, metavar="FOLDER", help="the copy to update (default: the one you are in)")
    options = parser.parse_args(argv)
    here = Path.cwd()
    inside = Environment().can_be_made() and here.is_relative_to(ROOT)
    folder = (options.into or course_around(here) or (ROOT if inside else here)).resolve()
    try:
        print("\n".join(update(folder, options.source)))
    except OSError as error:
        if why := why_no_room(error, error.filename or folder):
            raise CourseError(f"{why}; none of your work is lost") from None
        raise CourseError(
            f"The update stopped at {error.filename or folder} ({error.strerror or error}), but none of your work is "
            "lost: fix the problem and run the same command again"
        ) from None
    if not (folder / "dslab").is_dir():
        warn_if_older(folder)
    return 0
