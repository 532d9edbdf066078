"""Builds a source once for each text and version of its compiler, and gives the command that starts it."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from dslab.common.caches import cache_path

from .recipes import Recipe, recipe
from .source import BuildError, Source

__all__ = ["BuildError", "Built", "Recipe", "Runner", "Source", "build", "folder", "recipe"]

# Executes a compiler's command in a folder, and returns its status and all that it has printed.
Runner = Callable[[Sequence[str], Path], tuple[int, str]]

BUILD_SECONDS, MOST_LINES = 600, 40
KEPT_BUILDS, KEPT_BYTES, IN_USE_SECONDS = 50, 500_000_000, 6 * 3600
_OURS = re.compile(r"[0-9a-f]{20}|draft-\w{8}")
_VERSION = {"go": "version", "rustc": "-V", "cargo": "-V", "javac": "-version", "cc": "--version", "c++": "--version"}
_PACKAGE = {"go": "Go", "rustc": "Rust", "cargo": "Rust", "javac": "a Java Development Kit", "java": "Java",
            "node": "Node.js", "ruby": "Ruby", "cc": "a C compiler", "c++": "a C++ compiler"}


@dataclass(frozen=True, repr=False)
class Built(Sequence[str]):
    """The command that starts a built program. `wall`, a `pipes.Wall`, starts it in the grader's sandbox."""

    command: tuple[str, ...]
    source: Source
    folder: Path
    wall: Any = None
    code: str = ""                                         # the Python that gives it again, for "copy as code"

    @property
    def imports(self) -> str:
        """What `code` needs."""
        return "from dslab.programs import folder" if self.code.startswith("folder(") else ""

    def __getitem__(self, index: Any) -> Any:
        return self.command[index]

    def __len__(self) -> int:
        return len(self.command)

    def __repr__(self) -> str:
        return f"<program {self.source.name}>"


def run_here(command: Sequence[str], place: Path) -> tuple[int, str]:
    """The `Runner` for one's own programs. An interrupt also ends what the compiler has started."""
    with tempfile.TemporaryFile() as said:
        try:
            compiler = subprocess.Popen(command, cwd=place, stdin=subprocess.DEVNULL, stdout=said, stderr=said,
                                        start_new_session=True)
        except OSError as error:
            return 127, f"{command[0]} cannot be started: {error.strerror}"
        try:
            status = compiler.wait(BUILD_SECONDS)
        except subprocess.TimeoutExpired:
            return 1, f"{command[0]} was stopped after {BUILD_SECONDS // 60} minutes."
        finally:
            if compiler.poll() is None:
                os.killpg(compiler.pid, signal.SIGKILL) if hasattr(os, "killpg") else compiler.kill()
                compiler.wait()
        said.seek(0)
        return status, said.read(100_000).decode(errors="replace")


def build(source: Source, home: Path | None = None, run: Runner = run_here) -> Built:
    """Builds a source, unless `home` holds that build already.

    Args:
        home: the folder of all builds. The default is `DSLAB_BUILDS`, or else `programs` in the user's cache.
        run: executes the compiler.

    Raises:
        BuildError: a tool is missing, or the compiler refuses the source.
    """
    how = recipe(source)
    for tool in how.tools:
        if not shutil.which(tool):
            raise BuildError(f"{source.name} needs the command `{tool}`, which was not found. Install "
                             f"{_PACKAGE.get(tool, 'it')} and restart Jupyter, or write the program in Python.")
    identity = source.name, dict(source.files), how, [_version(tool) for tool in how.tools]
    key = hashlib.sha256(repr(identity).encode()).hexdigest()[:20]
    home = Path(home or os.environ.get("DSLAB_BUILDS") or cache_path("programs", key).parent).absolute()
    place = home / key
    try:
        if not place.is_dir():
            _make(source, how, place, run)
            _tidy(home)
        os.utime(place)
    except OSError as error:
        raise BuildError(f"{source.name} cannot be built in {home}: {error.strerror}. Set the environment variable "
                         "DSLAB_BUILDS to use another folder.") from None
    first = how.run[0] if how.run[0] in how.tools else str(place / how.run[0])
    return Built((first, *[_absolute(word, place) for word in how.run[1:]]), source, place)


def folder(path: str | os.PathLike[str]) -> Built:
    """Builds the program whose source code is in the folder `path`, and returns it for use in a cluster or a check.

    The folder itself is not changed. Call this function again after each edit.
    """
    return replace(build(Source.from_folder(path)), code=f"folder({json.dumps(os.fspath(path), ensure_ascii=False)})")


def _version(tool: str) -> tuple[str, int, str]:
    file = os.path.realpath(shutil.which(tool) or tool)
    changed = Path(file).stat().st_mtime_ns
    return file, changed, _asked(tool, file, changed) if tool in _VERSION else ""


@cache
def _asked(tool: str, *_: object) -> str:
    """What a compiler says its version is. Its file may be only a launcher, which an update leaves as it is."""
    return run_here([tool, _VERSION[tool]], Path(Path.cwd().anchor))[1]


def _make(source: Source, how: Recipe, place: Path, run: Runner) -> None:
    """Builds beside `place` and renames, so that nobody sees half a build."""
    place.parent.mkdir(parents=True, exist_ok=True)
    draft = Path(tempfile.mkdtemp(prefix="draft-", dir=place.parent))
    try:
        for path, data in source.files.items():
            (draft / path).parent.mkdir(parents=True, exist_ok=True)
            (draft / path).write_bytes(data)
            (draft / path).chmod(0o755 if data.startswith((b"#!", b"\x7fELF")) else 0o644)
        status, said = run(how.build, draft) if how.build else (0, "")
        if status:
            raise BuildError(f"{source.name} could not be built. {_complaint(how.build[0], status, said, draft)}")
        if how.run[0] not in how.tools and not (draft / how.run[0]).is_file():
            raise BuildError(f"{source.name} is set to run as {how.run[0]}, but the build did not produce that file.")
        try:
            draft.rename(place)
        except OSError:
            if not place.is_dir():                         # or else another kernel was quicker
                raise
    finally:
        shutil.rmtree(draft, ignore_errors=True)


def _complaint(tool: str, status: int, said: str, draft: Path) -> str:
    """The compiler's first lines, without our folder and without the stack of Node.js itself."""
    said = said.replace(f"{draft.resolve()}{os.sep}", "").replace(f"{draft}{os.sep}", "")
    lines = [line[:300] for line in said.rstrip().splitlines()
             if not re.match(r"\s+at .*\bnode:|Node\.js v|# command-line-arguments", line)]
    if not lines:
        return f"{Path(tool).name} exited with status {status} without printing anything."
    more = [f"… and {len(lines) - MOST_LINES} more lines"] * (len(lines) > MOST_LINES)
    return "\n".join([f"{Path(tool).name} reported:", *lines[:MOST_LINES], *more]).rstrip()


def _absolute(word: str, place: Path) -> str:
    """A node works in a folder of its own, so paths, also those of a class path, must be whole."""
    parts = word.split(":")
    with contextlib.suppress(OSError):                     # a long word is no path
        if all(part and (place / part.removesuffix("*")).exists() for part in parts):
            return ":".join(str(place / part) for part in parts)
    return word


def _tidy(home: Path) -> None:
    """Removes the builds that were used longest ago. It spares those that an open notebook may still use."""
    with contextlib.suppress(OSError):                     # another kernel may tidy too
        builds = [(one.stat().st_mtime, one) for one in home.iterdir() if _OURS.fullmatch(one.name)]
        size = 0
        for count, (used, one) in enumerate(sorted(builds, reverse=True), 1):
            size += sum(Path(here, name).lstat().st_size for here, _, names in os.walk(one) for name in names)
            if (count > KEPT_BUILDS or size > KEPT_BYTES) and used < time.time() - IN_USE_SECONDS:
                shutil.rmtree(one, ignore_errors=True)
