"""The calls of Git that `update` and `release --course` need."""

from __future__ import annotations

import errno
import os
import signal
import subprocess
from pathlib import Path

from dslab.common.disk_space import why_no_room, why_no_scratch
from dslab.release.files import CourseError

_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
_SECONDS = 900


def git(folder: Path, *arguments: str) -> bytes:
    """The output of a Git command; raises CourseError if it fails."""
    variables = {name: value for name, value in os.environ.items() if name not in _OTHER_REPOSITORY}
    try:
        done = subprocess.run(["git", *arguments], cwd=folder, env=variables, capture_output=True, timeout=_SECONDS)
    except FileNotFoundError:
        reason = "Git is not installed"
    except subprocess.TimeoutExpired:
        reason = f"timed out after {_SECONDS // 60} minutes"
    else:
        if done.returncode == 0:
            return done.stdout
        said = done.stderr.decode(errors="replace").strip()
        if -done.returncode == getattr(signal, "SIGXFSZ", None):
            said = os.strerror(errno.EFBIG)
        if why := why_no_room(said, f"Git's files in {folder}"):
            raise CourseError(why_no_scratch() or why)
        reason = said.partition("\n")[0]
    raise CourseError(f"`git {arguments[0]}` failed ({reason}): fix that, or pass the course as a zip file")


def ask(folder: Path, *arguments: str) -> str | None:
    """Git's answer about a clone; None if it has none, or if the folder itself is no clone."""
    try:
        return git(folder, *arguments).decode(errors="replace").strip() if (folder / ".git").exists() else None
    except CourseError:
        return None


def upstream(folder: Path) -> str | None:
    """The last commit that a clone has fetched of the branch from which it came."""
    return ask(folder, "rev-parse", "--verify", "@{upstream}") or ask(folder, "rev-parse", "--verify", "origin/HEAD")


def last_received(folder: Path) -> str | None:
    """The newest commit of a clone's branch that is not the student's own."""
    theirs = upstream(folder)
    return theirs and ask(folder, "merge-base", "HEAD", theirs)


def fast_forward(folder: Path, commit: str) -> None:
    """Let the branch follow the updated files, so that `git status` shows only the student's work.

    No file is touched. A clone with commits or staged changes of its own is left as it is.
    """
    behind = ask(folder, "merge-base", "--is-ancestor", "HEAD", commit) is not None
    if behind and ask(folder, "diff", "--cached", "--name-only") == "":
        ask(folder, "reset", "--quiet", "--mixed", commit)
