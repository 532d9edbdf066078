"""Runs a compiler in the sandbox. It works on a copy of the folder, and only plain files come back."""

from __future__ import annotations

import hashlib
import marshal
import os
import shutil
import stat
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing
from itertools import islice
from pathlib import Path
from typing import IO

from dslab.common.caches import cache_path
from dslab.common.limits import MB
from dslab.common.locks import take_lock
from dslab.programs.source import BuildError
from dslab.sandbox.program_process import BUILD, FOLDER, WORK, Enclosure, Job, Room
from dslab.sandbox.toolchains import GO_PACKAGES, installed
from dslab.services.confined import MachineError

MOST_BYTES, MOST_FILES, DEEPEST, LONGEST_PATH = 200 * MB, 5_000, 20, 1_000  # of a folder, before and after its build
MOST_SAID = 100_000  # bytes of a compiler's output
_GO_CACHE = WORK / "go-cache"
_BY_PRODUCTS = ("deps", "build", "incremental", ".fingerprint")  # in Cargo's target/release
_JAVA_OPTIONS = "-XX:-UsePerfData -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAM=2g"
# No downloads, and as few threads on a large machine as on a small one.
_ENVIRONMENT = {
    "GOCACHE": str(_GO_CACHE), "GOFLAGS": "-trimpath -buildvcs=false", "GOPROXY": "off", "GOTOOLCHAIN": "local",
    "CGO_ENABLED": "0", "GOMAXPROCS": "2", "CARGO_NET_OFFLINE": "true", "CARGO_BUILD_JOBS": "2",
    "JAVA_TOOL_OPTIONS": _JAVA_OPTIONS,
}  # fmt: skip


class _ExcessError(BuildError):
    """A folder holds too much to be walked; the text is that of `excess`."""


def run_walled(command: Sequence[str], folder: Path, layers: Sequence[str],
               go_cache: Path | None = None) -> tuple[int, str]:
    """A `Runner` of `dslab.programs.build`: the status and the output. After status 0, `folder` holds the result.

    Args:
        go_cache: compiled packages, which the build can read and not change.

    Raises:
        MachineError: the sandbox failed.
    """
    tools = installed()
    files = [(path, status.st_mode, (folder / path).read_bytes()) for path, status, _ in _files_in(folder)]
    readable = [*tools.readable, *filter(None, [go_cache])]
    room = Room(BUILD, readable, _ENVIRONMENT | {"PATH": tools.path}, layers, tools.hidden)
    words = [str(tools.commands.get(command[0], command[0])), *command[1:]]
    with tempfile.TemporaryFile() as result:
        build = _Build(words, files, go_cache, result)
        job = Job(build.become, (), build.prepare, build.finish, [result.fileno()])
        with closing(Enclosure(job, room, folder)) as enclosure:
            enclosure.wait()
        if exceeded := enclosure.exceeded():
            return 1, f"It was stopped, because it {exceeded}."
        result.seek(0)
        try:
            status, said = marshal.load(result)
            if status == 0:
                _unpack(result, folder)
        except EOFError:
            return 1, "The files it produced cannot be read."
    return status, said.replace(f"Picked up JAVA_TOOL_OPTIONS: {_JAVA_OPTIONS}\n", "").replace(f"{FOLDER}/", "")


class _Build:
    """The three steps of a build inside the sandbox."""

    def __init__(self, words: list[str], files: list[tuple[str, int, bytes]], go_cache: Path | None,
                 result: IO[bytes]) -> None:
        self.words, self.files, self.go_cache, self.result = words, files, go_cache, result

    def prepare(self) -> None:
        for path, mode, data in self.files:
            _write(FOLDER, path, mode, data)
        for file in self.go_cache.glob("*/*") if self.go_cache else ():  # Go writes its own entries beside the links
            (_GO_CACHE / file.parent.name).mkdir(parents=True, exist_ok=True)
            (_GO_CACHE / file.parent.name / file.name).symlink_to(file)
        # Opened now, because the build could put links in their places. The output has a disk of its own.
        self.folder, self.said = os.open(FOLDER, os.O_RDONLY), os.open(WORK.parent / "said", os.O_RDWR | os.O_CREAT)

    def become(self) -> None:
        for stream in (1, 2):
            os.dup2(self.said, stream)
        try:
            os.execvp(self.words[0], self.words)
        except OSError as error:
            os.write(2, f"{self.words[0]} cannot be started: {error.strerror}".encode(errors="replace"))

    def finish(self, status: int) -> None:
        said = os.pread(self.said, MOST_SAID, 0).decode(errors="replace")
        if status == 0 and (much := self._excess()):
            status, said = 1, f"It produced {much}."
        marshal.dump((status, said), self.result)
        for path, about, above in _files_in(".", self.folder) if status == 0 else ():
            with os.fdopen(os.open(Path(path).name, os.O_RDONLY | os.O_NOFOLLOW, dir_fd=above), "rb") as file:
                marshal.dump((path, about.st_mode, file.read()), self.result)
        marshal.dump(None, self.result)
        self.result.flush()

    def _excess(self) -> str:
        try:
            files = islice(_files_in(".", self.folder), MOST_FILES + 1)
            return excess({path: about.st_size for path, about, _ in files})
        except _ExcessError as error:
            return str(error)


def excess(sizes: Mapping[str, int]) -> str:
    """What is too much in files of these paths and sizes, as in "more than 200 MB"; "" if nothing is."""
    if any(path.count("/") > DEEPEST or len(os.fsencode(path)) > LONGEST_PATH for path in sizes):
        return f"a path more than {DEEPEST} folders deep or {LONGEST_PATH} bytes long"
    if len(sizes) + len({above for path in sizes for above in Path(path).parents}) > MOST_FILES:
        return f"more than {MOST_FILES:,} files and folders"
    return f"more than {MOST_BYTES // MB} MB" if sum(sizes.values()) > MOST_BYTES else ""


def _files_in(top: Path | str, descriptor: int | None = None) -> Iterator[tuple[str, os.stat_result, int]]:
    """The plain files below a folder: relative path, status, and a descriptor of the folder that holds it.

    Raises:
        _ExcessError: at the first folder whose path is too deep or too long.
    """
    for here, inside, names, above in os.fwalk(top, dir_fd=descriptor):
        place = Path(here).relative_to(top)
        if much := excess({str(place): 0}):
            raise _ExcessError(much)
        if place == Path("target/release"):
            inside[:] = [name for name in inside if name not in _BY_PRODUCTS]
        for name in names:
            if stat.S_ISREG((about := os.stat(name, dir_fd=above, follow_symlinks=False)).st_mode):
                yield str(place / name), about, above


def _write(folder: Path, path: str, mode: int, data: bytes) -> None:
    """For all to read, because the programs of root run as nobody."""
    for above in reversed(Path(path).parents):
        (folder / above).mkdir(exist_ok=True)
        (folder / above).chmod(0o755)
    (folder / path).write_bytes(data)
    (folder / path).chmod(0o755 if mode & stat.S_IXUSR else 0o644)


def _unpack(result: IO[bytes], folder: Path) -> None:
    shutil.rmtree(folder)
    folder.mkdir()
    while entry := marshal.load(result):
        _write(folder, *entry)


def shared_go_cache(layers: Sequence[str], spare: Path) -> Path:
    """Go's most used packages, compiled once for each Go and kept in the user's cache, or else in `spare`.

    Raises:
        MachineError: Go does not work in the sandbox.
    """
    go = installed().commands["go"]
    key = hashlib.sha256(repr((go, go.stat().st_mtime_ns, GO_PACKAGES, _ENVIRONMENT)).encode()).hexdigest()[:16]
    try:
        (home := cache_path(f"go-{key}").parent).mkdir(parents=True, exist_ok=True)
        lock = (home / "go.lock").open("wb")
    except (OSError, RuntimeError):
        home, lock = spare, (spare / "go.lock").open("wb")
    cache, draft = home.resolve() / f"go-{key}", home / "go-draft"
    with lock:
        take_lock(lock.fileno(), wait=True)  # the other workers wait for the first
        if not cache.is_dir():
            shutil.rmtree(draft, ignore_errors=True)
            draft.mkdir()
            packages = [name for name in GO_PACKAGES if (go.resolve().parents[1] / "src" / name).is_dir()]
            status, said = run_walled(["env", f"GOCACHE={FOLDER}", str(go), "build", *packages], draft, layers)
            if status:
                raise MachineError(f"Go does not work in the sandbox: {said[:300]}")
            draft.rename(cache)
    return cache
