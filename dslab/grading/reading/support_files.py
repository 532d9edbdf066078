"""The files that go with an assignment: those in its list, which students get, and those in `hidden/`."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.check.exercises.modules import find_modules
from dslab.common.public_list import HIDDEN, MARK, files_below, find_listed, list_beside, no_such_files, read_lines
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.reading.named_files import MAX_FILES, is_for_grader

MAX_BYTES = 100_000_000  # of all files together


class Beside(NamedTuple):
    """Files by their places relative to the notebook, those first that students may have too.

    A file of `hidden/` is here twice, with and without that folder, so that a check may name it in either way.

    Attributes:
        given: number of the files that students may have; only hidden checks and solutions use the others.
        key: a fingerprint of everything; "" if there is no file.
        marked: the files that the course's list marks as harmless, so that `copy_for` can pass the marks on.
    """

    files: tuple[tuple[str, bytes], ...] = ()
    given: int = 0
    key: str = ""
    marked: tuple[str, ...] = ()

    @property
    def public(self) -> list[str]:
        """The places of the files that students may have."""
        return [path for path, _ in self.files[: self.given]]

    def for_answers(self, answers: Collection[str]) -> Beside:
        """Returns these files as the instructor's own answers see them: with the hidden ones that they use.

        A hidden module may read any data file. The key differs, so that no hand-in runs among the result.
        """
        secret = dict(self.files[self.given :])
        needed = find_modules(answers, dict(self.files).get).files.keys() & secret.keys()
        data_files = {name for name in secret if not name.endswith(".py")}
        named = {name for name in data_files if any(name in answer for answer in answers)}
        needed |= data_files if needed else named
        if not needed:
            return self
        given = list(self.files[: self.given])
        given += [(name, data) for name, data in secret.items() if name in needed]
        kept = [(name, data) for name, data in secret.items() if name not in needed]
        return Beside((*given, *kept), len(given), " ".join([self.key, *sorted(needed)]))

    def copy_for(self, notebook: str) -> dict[str, bytes]:
        """Returns what must lie beside a copy of the instructor's notebook: the files, their list and `hidden/`."""
        given = dict(self.files[: self.given])
        hidden = {name: data for name, data in self.files[self.given :] if name.startswith(f"{HIDDEN}/")}
        lines = ["# The files that students get with this notebook."]
        lines += [f"{MARK} {name}" if name in self.marked else name for name in given]
        list_name = list_beside(Path(notebook)).name
        list_text = "".join(f"{line}\n" for line in lines)
        return given | hidden | {list_name: list_text.encode()}


NOTHING = Beside()


def listed_beside(path: Path) -> list[str]:
    """Returns the files in the list of the assignment at `path`.

    Raises:
        HandInError: a line names no file, or one in `hidden/`.
    """
    name = list_beside(path).name
    hidden = (path.parent / HIDDEN).resolve()
    try:
        listed = find_listed(path.parent, read_lines(list_beside(path)))
    except (OSError, UnicodeError) as error:
        raise HandInError(f"{name} cannot be read ({error}): save it again as plain text") from None
    if listed.missing:
        raise HandInError(no_such_files(name, listed.missing))
    for file in listed.files:
        if (path.parent / file).resolve().is_relative_to(hidden):
            raise HandInError(f'{name} lists "{file}", but students never get a file of {HIDDEN}/: remove that line')
    return listed.files


def read_files(folder: Path, names: Sequence[str]) -> dict[str, bytes]:
    """Returns the contents of files beside a notebook.

    Raises:
        HandInError: one cannot be read, or they are too large; the text is one sentence.
    """
    files: dict[str, bytes] = {}
    size = 0
    for name in names:
        try:
            size += (folder / name).stat().st_size
            if size > MAX_BYTES or len(files) >= MAX_FILES:
                most = f"the limit is {MAX_FILES} files and {MAX_BYTES / 1e6:.0f} MB in total"
                raise HandInError(f'"{name}" and other files go with the notebook, but {most}: use fewer or smaller '
                                  "files")
            files[name] = (folder / name).read_bytes()
        except OSError as error:
            raise HandInError(f'the file "{name}" beside it cannot be read ({error.strerror})') from None
    return files


def beside_of(folder: Path, given: Iterable[str], *, with_hidden: bool = True) -> Beside:
    """Returns these files of a folder, and those in its `hidden/`. Raises HandInError as `read_files` does."""
    public = list(filter(is_for_grader, given))
    hidden = sorted(filter(is_for_grader, files_below(folder, folder / HIDDEN))) if with_hidden else []
    files = read_files(folder, [*public, *hidden])
    if not files:
        return NOTHING
    for name in hidden:
        files.setdefault(name.removeprefix(f"{HIDDEN}/"), files[name])
    digest = hashlib.sha256(str(len(public)).encode())
    for name, data in files.items():
        digest.update(hashlib.sha256(name.encode("utf-8", "replace")).digest() + hashlib.sha256(data).digest())
    return Beside(tuple(files.items()), len(public), digest.hexdigest())


def read_beside(path: Path) -> Beside:
    """Returns the files that go with the instructor's notebook at `path`. Raises HandInError if one is missing."""
    return beside_of(path.parent, listed_beside(path))


def write_beside(files: Iterable[tuple[str, bytes]], folder: Path) -> None:
    """Writes files below a folder, for everybody to read and nobody to change.

    Raises:
        OSError: it cannot be done.
    """
    folder.mkdir(exist_ok=True)
    folder.chmod(0o755)  # whatever the umask is
    for name, data in files:
        for above in reversed(PurePosixPath(name).parents[:-1]):
            (folder / above).mkdir(exist_ok=True)
            (folder / above).chmod(0o755)
        (folder / name).write_bytes(data)
        (folder / name).chmod(0o444)
