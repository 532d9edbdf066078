"""Reads a course into memory from a folder, a zip file or Git. All of it is checked before any of it is used."""

from __future__ import annotations

import re
import stat
import tempfile
import zipfile
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from dslab.common.terminal import command_line
from dslab.release.cells import key, parse
from dslab.release.files import RELEASED, CourseError, Files, is_local, is_notebook, names_below
from dslab.release.git import ask, git, upstream
from dslab.release.given import Given, from_json, given_in, given_until
from dslab.release.installed import installed_notebooks

MAX_FILES = 20_000
MAX_BYTES = 200_000_000
MAX_NOTEBOOK = 20_000_000  # parsed JSON takes many times the memory of its file

_ADDRESS = re.compile(r"(?:https?|ssh|git|file)://|(?:\w[\w.-]*@)?\w[\w.-]+:(?!:|//)")
# A part of a path that leaves its folder, or that Windows takes for another name or for a device.
_UNSAFE = re.compile(r"|.*[. ]|.*[\\:].*|.*~\d.*|(?:con|prn|aux|nul|com\d|lpt\d)(?:\..*)?", re.IGNORECASE)
_BOUNDED = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)  # other methods may take any amount of memory


@dataclass(frozen=True)
class Course:
    """The files of a course, the fingerprints of it and its earlier versions, and its commit in the student's clone."""

    files: Files
    given: Given
    commit: str | None = None


class Refused(CourseError):
    """A source of files cannot be used, for this `reason`."""

    def __init__(self, reason: str) -> None:
        super().__init__(f"Nothing was changed, because {reason}: ask your lecturer for the course's zip file or URL")
        self.reason = reason


def is_unsafe(name: str) -> bool:
    """Return whether a path may lead to another file than it seems to, on any system."""
    return len(name) > 240 or not name.isprintable() or any(map(_UNSAFE.fullmatch, name.split("/")))


def _check_listing(listing: Sequence[tuple[str, int]]) -> None:
    """Refuse paths and sizes that no course has."""
    if len(listing) > MAX_FILES or sum(size for _, size in listing) > MAX_BYTES:
        raise Refused(f"its content exceeds the limit of {MAX_FILES:,} files or {MAX_BYTES // 10**6} MB")
    for name, size in listing:
        if is_unsafe(name):
            raise Refused(f"the path {name[:240]!r} is not safe to write")
        if name.endswith((".ipynb", RELEASED)) and size > MAX_NOTEBOOK:
            raise Refused(f"{name} is larger than {MAX_NOTEBOOK // 10**6} MB")
    taken = {str(above) for name, _ in listing for above in PurePosixPath(name.casefold()).parents}
    for name, _ in listing:
        if name.casefold() in taken:
            raise Refused(f"{name} appears twice")
        taken.add(name.casefold())


def _unzipped(archive: zipfile.ZipFile, skip: Callable[[str], bool]) -> Files:
    entries = [entry for entry in archive.infolist() if not entry.is_dir() and not skip(entry.filename)]
    _check_listing([(entry.filename, entry.file_size) for entry in entries])
    files = {}
    for entry in entries:
        if stat.S_ISLNK(entry.external_attr >> 16) or entry.compress_type not in _BOUNDED:
            raise Refused(f"{entry.filename} is a link or uses an unsupported compression method")
        with suppress(UnicodeError):  # macOS writes UTF-8 without saying so
            entry.filename = entry.filename.encode("cp437").decode()
        with archive.open(entry) as file:
            files[entry.filename] = file.read(entry.file_size + 1)  # without a size, all is inflated at once
    return files


def from_zip(path: Path, skip: Callable[[str], bool] = is_local) -> Files:
    """Read a zip's files, without those to `skip` and without a folder around them all. Raises Refused."""
    if path.stat().st_size > MAX_BYTES:
        raise Refused(f"{path.name} is larger than {MAX_BYTES // 10**6} MB")
    try:
        with zipfile.ZipFile(path) as archive:
            files = _unzipped(archive, skip)
    except CourseError:
        raise
    except Exception:  # a damaged zip file raises a dozen kinds
        raise Refused("the file is damaged, encrypted or not a zip file") from None
    while len({name.split("/")[0] for name in files}) == 1 and all("/" in name for name in files):
        if any(map(is_notebook, files)):
            break
        files = {name.partition("/")[2]: data for name, data in files.items()}  # a folder around the course
    return files


def _from_folder(folder: Path) -> Files:
    names = list(names_below(folder)) if (folder / "notebooks").is_dir() else []
    _check_listing([(name, (folder / name).stat().st_size) for name in names])
    for name in names:
        if (folder / name).is_symlink():
            raise Refused(f"{name} is a link")
    return {name: (folder / name).read_bytes() for name in names}


def _from_commit(repository: Path, commit: str) -> Files:
    with tempfile.TemporaryDirectory(prefix="dslab-") as scratch:
        git(repository, "archive", "-1", f"--output={Path(scratch, 'course.zip')}", commit)
        return from_zip(Path(scratch, "course.zip"))


def _course(files: Files, history: Given, commit: str | None = None) -> Course:
    kinds = set()
    for name in filter(is_notebook, files):
        notebook = parse(files[name])
        if notebook is None or key(notebook, "kind") == "instructor":
            raise Refused(f"the new {name} is not a student notebook")
        kinds.add(key(notebook, "kind"))
    if "student" not in kinds:
        raise Refused("the source has no `notebooks` folder containing the course notebooks")
    return Course(files, given_in(files) | from_json(files.get(RELEASED)) | history, commit)


def fetch(source: str) -> Course:
    """The course in a folder or zip file, or at a Git address."""
    path = Path(source)
    if path.is_file():
        return _course(from_zip(path), set())
    if path.is_dir() and not ((path / "HEAD").is_file() and (path / "objects").is_dir()):
        return _course(_from_folder(path), given_until(path, ask(path, "rev-parse", "--verify", "HEAD")))
    if not path.is_dir() and not _ADDRESS.match(source):
        raise CourseError(f"{source} is not a folder, a zip file or a Git URL: check the spelling")
    if not path.is_dir() and source.lower().endswith(".zip"):
        raise CourseError(f"{source} is not a Git URL: download the zip file and pass its path")
    with tempfile.TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as scratch:
        git(Path.cwd(), "clone", "--quiet", "--bare", "--single-branch", "--", source, scratch)
        return _course(_from_commit(Path(scratch), "HEAD"), given_until(Path(scratch), "HEAD"))


def fetch_origin(folder: Path) -> Course:
    """The course as it is now where a folder came from: the origin of a clone, or the installed package."""
    if upstream(folder):
        git(folder, "fetch", "--quiet")
    if commit := upstream(folder):
        return _course(_from_commit(folder, commit), given_until(folder, commit), commit)
    if not (folder / RELEASED).exists() and not (folder / "dslab").exists() and (files := installed_notebooks()):
        return _course(files, set())
    raise CourseError(
        f"{folder} is not a Git clone, so specify where to update from: run `{command_line('update FROM')}`, where "
        "FROM is a folder, a zip file or a Git URL"
    )
