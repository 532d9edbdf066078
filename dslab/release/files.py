"""The files of a course: where they are, which of them students receive, and how they are written safely."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Iterator
from contextlib import AbstractContextManager
from pathlib import Path

from dslab.commands.ready import VERSION, version_in
from dslab.commands.setup.environment import SetupError
from dslab.common.outputs import RECORD, drafted
from dslab.common.places import PACKAGE as PACKAGE
from dslab.common.public_list import HIDDEN

Files = dict[str, bytes]  # by their paths in the course's folder, with forward slashes

SOURCES = "notebooks/source/"
COURSE_FILE = "notebooks/data/course.json"  # written by `build`
RELEASED = ".given.json"  # the fingerprints of a release
COLAB = "colab"  # a release's folder of notebooks for Colab
STATE = ".dslab"
BACKUPS = "before-update"
DRAFT = ".dslab-draft"
_GENERATED = b"<!-- Generated from course.toml. -->"  # in a README that describes the notebooks

_FOR_LAPTOPS = ("dslab", "binder", ".devcontainer", ".readme", "README.md", "pyproject.toml", "requirements.txt")
_FOR_ALL = ("notebooks", "LICENSE", ".gitattributes", ".gitignore", RELEASED)
_LOCAL = {
    STATE, BACKUPS, ".git", ".venv", "venv", ".jupyter", ".ipynb_checkpoints", ".virtual_documents", ".hypothesis",
    ".mypy_cache", ".pytest_cache", ".ruff_cache", ".ds_store", "__macosx", "__pycache__", "node_modules",
    ".dslab-progress", ".dslab-practice", "dslab-ticks.json", "dslab-place.json", "my-programs", RECORD,
    ".dslab-first-answers", ".dslab-kept-answers", ".dslab-review", "dslab-review.json",
}  # fmt: skip


class CourseError(SetupError):
    """A course cannot be released or updated; the text says why, and what to do."""


def is_local(name: str) -> bool:
    """True for paths that belong to one machine and never travel with a course."""
    parts = name.casefold().split("/")
    return not _LOCAL.isdisjoint(parts) or parts[-1].endswith(DRAFT) or parts[-1].startswith("open-jupyterlab-")


def is_notebook(name: str) -> bool:
    """True for the path of a notebook in which a student may work."""
    return name.startswith("notebooks/") and name.endswith(".ipynb") and not name.startswith(SOURCES)


def is_hidden(name: str) -> bool:
    """True for a path in the folder beside a notebook that only the grader reads."""
    return name.casefold().startswith((f"notebooks/{HIDDEN}/", f"notebooks/workshops/{HIDDEN}/"))


def names_below(folder: Path, part: str = "") -> Iterator[str]:
    """The paths of the files in a course's folder, or in one part of it."""

    def fail(error: OSError) -> None:
        if not isinstance(error, FileNotFoundError):
            raise error

    for here, folders, names in os.walk(folder / part, onerror=fail):
        folders[:] = sorted(name for name in folders if not is_local(name))
        paths = (Path(here, name) for name in sorted(names) if not is_local(name))
        yield from (path.relative_to(folder).as_posix() for path in paths if path.is_file())


def parts_for_students(package: bool) -> tuple[str, ...]:
    """The files and folders at the top of a course from which students receive something."""
    return _FOR_ALL + ((*_FOR_LAPTOPS, COLAB) if package else ())


def is_for_students(name: str, package: bool) -> bool:
    """True if students receive this file. With `package` they also get all that `lab` needs to set up."""
    return name.split("/")[0] in parts_for_students(package) and not (name.startswith(SOURCES) or is_hidden(name))


def omitted_in(files: Files) -> set[str]:
    """Return the paths of the notebooks that the course in these files omits. They may still lie among them."""
    try:
        return {f"notebooks/{place}" for place in json.loads(files[COURSE_FILE])["omitted"]}
    except (KeyError, TypeError, ValueError, RecursionError):
        return set()


def for_students(files: Files, package: bool) -> Files:
    """The files that students receive. Notebooks that travel alone say which version of the package they need."""
    omitted = omitted_in(files)
    chosen = {name: data for name, data in files.items() if is_for_students(name, package) and name not in omitted}
    if _GENERATED in files.get("README.md", b""):
        chosen["README.md"] = files["README.md"]
    version = version_in(files.get)
    return chosen | ({VERSION: f"{version}\n".encode()} if version and not package else {})


def read(path: Path) -> bytes | None:
    """The content of a file; None if there is none."""
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return None


def draft(path: Path, data: bytes) -> AbstractContextManager[None]:
    """Write a hidden file beside `path`, which takes its place in one step when the `with` block ends."""
    path.parent.mkdir(parents=True, exist_ok=True)
    return drafted(path, data, path.with_name(f".{path.name}{DRAFT}"))


def write(path: Path, data: bytes) -> None:
    """Write a file so that it is never seen half written."""
    with draft(path, data):
        pass


def remove(folder: Path, name: str) -> None:
    """Remove a file, and the folders that this empties: Python would take them for packages."""
    (folder / name).unlink(missing_ok=True)
    for above in (folder / parent for parent in Path(name).parents[:-1]):
        if above.is_dir() and not above.is_symlink() and all(one.name == "__pycache__" for one in above.iterdir()):
            shutil.rmtree(above / "__pycache__", ignore_errors=True)
            above.rmdir()


def private_folder(path: Path) -> Path:
    """Make a folder that other users cannot read and that Git ignores."""
    path.mkdir(mode=0o700, exist_ok=True)
    if not (path / ".gitignore").exists():
        write(path / ".gitignore", b"*\n")
    return path
