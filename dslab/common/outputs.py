"""How every command writes: whole or not at all, and never over an input or over somebody's own file.

One file is written with `write_file`. Call `check_file` with the same arguments before long work::

    write_file(picture, svg, inputs=[history], ours=marked(b"<svg", b'class="dslab'))
    write_file(filled, data, inputs=[export, marks], receipt=True)

A folder is written through `Output`, which is opened before anything in it is read::

    with Output(path, "reports", "midterm", inputs=hand_ins) as out:
        out.check(["grades.csv"])
        out.write("grades.csv", text)

Pass `private=True` for keys, model answers and marks. Only its owner can then read a new folder or a new lone file,
whereas one that exists keeps the rights that its owner gave it.

Whatever can't be done raises `OutputError`. Only the standard library is used, and Windows is served too.
"""

from __future__ import annotations

import errno
import hashlib
import json
import os
import secrets
import stat
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from itertools import count
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING, BinaryIO, NamedTuple

from dslab.common.disk_space import why_no_room
from dslab.common.locks import take_lock

if TYPE_CHECKING:  # pip loads this file through the build hook before it turns Python 3.10 away
    from typing import Self

RECORD = ".dslab-output"  # in a folder: a line of JSON on what it belongs to, then one for each file written
_DRAFT = ".dslab-part"
_LARGEST_RECORD = 50_000_000

Place = str | os.PathLike[str]


class OutputError(Exception):
    """An output can't be written; the text is one sentence that names it and says what to do."""


class EditedFileError(OutputError):
    """A file is left as it is, because its receipt shows that somebody has changed it."""


class UnknownFileError(OutputError):
    """A file is left as it is, because nothing shows that dslab wrote it."""


class Record(NamedTuple):
    """What a folder of outputs belongs to.

    Attributes:
        kind, of, key: as `Output` takes them.
        files: by name below the folder, with "/", the digests of what dslab has written under that name.
    """

    kind: str
    of: str
    key: str
    files: dict[str, set[str]]


def marked(*marks: bytes) -> Callable[[Path], bool]:
    """For `ours`: knows a file by these marks, all of which stand in its first or last 64 kB."""
    def has_them(path: Path) -> bool:
        with path.open("rb") as file:
            ends = file.read(65_536)
            file.seek(max(len(ends), path.stat().st_size - 65_536))
            ends += file.read()
        return all(mark in ends for mark in marks)

    return has_them


def is_same(one: Place, other: Place) -> bool:
    """Whether two paths are one file or folder, also through links, and also if it is not there yet."""
    try:
        return Path(one).samefile(other)
    except (OSError, ValueError):
        return os.path.normcase(os.path.realpath(one)) == os.path.normcase(os.path.realpath(other))


def make_folder(path: Path, *, private: bool) -> None:
    """Creates a folder and its parents, unless it exists. Only its owner can enter a new folder that is `private`.

    What is written inside follows the umask, so one `chmod` shares the folder, and a copy for students is readable.
    """
    path.mkdir(0o700 if private else 0o777, parents=True, exist_ok=True)


def check_file(path: Place, *, inputs: Iterable[Place | None] = (), others: Iterable[Place | None] = (),
               ours: Callable[[Path], bool] | None = None, receipt: bool = False) -> None:
    """Refuses a file that may not be written. One that is there is replaced only if it is empty or dslab's own.

    Args:
        inputs: what the command reads; None is passed over.
        others: what else the command writes.
        ours: tells by its content that an earlier run wrote the file, also one of an earlier version; see `marked`.
        receipt: for a file that can carry no mark, such as a platform's table. A hidden file beside it keeps the
            digests of what was written. Once there is one it decides, so a file that was edited is refused too.

    Raises:
        OutputError: it is refused.
    """
    with _explained(path):
        target = Path(os.path.realpath(path))
        if any(is_same(path, one) for one in inputs if one is not None):
            raise OutputError(f"{path}: the command would overwrite its own input; choose another name")
        if any(is_same(path, one) for one in others if one is not None):
            raise OutputError(f"{path}: the command already writes another output to this file; choose another name")
        if target.is_dir() or not target.parent.is_dir():
            why = "it is a folder" if target.is_dir() else "there is no such directory"
            raise OutputError(f"{path} cannot be written ({why}); specify a file in an existing folder")
        if not target.is_file() or not target.stat().st_size:
            return
        for folder in target.parents[:3]:
            if (record := record_of(folder)) and target.relative_to(folder).as_posix() in record.files:
                raise OutputError(f"{path} is part of the {record.kind} in {folder}; choose another name")
        if receipt and _receipt(target).is_file():
            if _digest(target).encode() not in _receipt(target).read_bytes().split():
                raise EditedFileError(f"{path} was changed after dslab wrote it; move it elsewhere, or choose another "
                                      "name")
        elif not (ours and ours(target)):
            raise UnknownFileError(f"{path}: this file already exists and was not written by this command; move it "
                                   "elsewhere, or choose another name")


def write_file(path: Place, data: str | bytes, *, inputs: Iterable[Place | None] = (),
               others: Iterable[Place | None] = (), ours: Callable[[Path], bool] | None = None,
               receipt: bool = False, private: bool = False) -> None:
    """Writes one file in one step, if `check_file` allows it or the file has these very bytes. Text becomes UTF-8.

    An edit leaves the marks of `ours` in place. So such a file gets a receipt too, and a version that the receipt does
    not know is kept as NAME.kept. Of two commands that write it at once, the later one's file stays, whole.

    Raises:
        OutputError: it is refused or can't be written; what was there is as it was.
    """
    content = _bytes(data)
    digest = hashlib.sha256(content).hexdigest()
    check_file(path, inputs=inputs, others=others, receipt=receipt,
               ours=lambda file: bool(ours and ours(file)) or _digest(file) == digest)
    with _explained(path):
        if Path(path).exists() and not Path(path).is_file():  # a pipe or a device
            Path(path).write_bytes(content)
            return
        target = Path(os.path.realpath(path))
        with _replacing(target, private=private) as (file, _):
            file.write(content)
            file.flush()
            if ours and not receipt and target.is_file() and target.stat().st_size:
                _keep_unless_receipted(target, digest)
            if receipt or ours:  # first, and with what is there now, so that a kill leaves a file that is known
                known = [_digest(target)] if target.is_file() and not _receipt(target).exists() else []
                with _receipt(target).open("ab") as digests:
                    digests.write("".join(f"\n{one}" for one in (*known, digest)).encode())


def _keep_unless_receipted(path: Path, new_digest: str) -> None:
    present = _digest(path)  # before the receipt is read, which another command extends before it replaces the file
    written = _receipt(path).read_text("ascii", "replace").split() if _receipt(path).is_file() else []
    if present not in (*written, new_digest):
        _keep_and_say(path, has_record=bool(written))


def _keep_and_say(path: Path, has_record: bool) -> None:
    why = "was changed after dslab wrote it" if has_record else "may not have been written by dslab"
    print(f"{path} {why}; that version has been kept as {keep(path).name}", file=sys.stderr)


def replace_file(path: Path, data: str | bytes, *, mode: int | None = None) -> None:
    """Writes a file in one step and asks nothing: for a place that is the caller's own. Raises OSError."""
    with _replacing(path) as (file, draft):
        file.write(_bytes(data))
        if mode is not None:
            draft.chmod(mode)


@contextmanager
def drafted(path: Path, data: bytes, draft: Path) -> Iterator[None]:
    """As `replace_file` in two steps, so that several files can be on the disk before the first is replaced.

    The data is written to `draft`, which replaces `path` if the block ends without an error. The caller names the
    draft, so that the run after a killed one leaves none behind. A new file that begins with `#!` is made executable.
    """
    draft.unlink(missing_ok=True)
    with _replacing(path, tidy=False, draft=draft) as (file, _):
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
        file.close()  # an update may have more drafts than a process may have open files
        if data.startswith(b"#!") and not path.exists():
            draft.chmod(0o755)
        yield


def keep(path: Path) -> Path:
    """Renames a file to NAME.kept, or NAME.kept-2 if that is taken; returns the new path."""
    places = (path.with_name(f"{path.name}.kept{f'-{number}' * (number > 1)}") for number in count(1))
    return path.rename(next(place for place in places if not os.path.lexists(place)))


def record_of(folder: Path) -> Record | None:
    """The record of a folder of outputs; None for any other folder. It never raises, and takes no lock."""
    try:
        if not (folder / RECORD).is_file():
            return None
        with (folder / RECORD).open("rb") as file:
            head, *lines = file.read(_LARGEST_RECORD).splitlines()
        about = json.loads(head)
        record = Record(str(about["kind"]), str(about["of"]), str(about["key"]), {})
    except (OSError, ValueError, KeyError, TypeError, RecursionError):
        return None
    for line in lines:
        with suppress(ValueError, TypeError, RecursionError):  # a line that a kill has cut short
            name, digest = json.loads(line)
            if _is_inside(name):
                record.files.setdefault(name, set()).add(digest)
    return record


class Output:
    """A folder of outputs, locked until `close` or until the process ends, however it does.

    The folder is made if need be, and may hold other people's files. Each file is recorded before it is put in place,
    so the same command goes on after a kill. If somebody has changed a file since dslab wrote it, their version is
    kept beside the new one as NAME.kept, and a line says so. A folder into which nothing was written is left as it was.

    Args:
        kind: what it holds, in the plural: "reports", "exams", "instructor's notebooks".
        of: what these belong to, such as "midterm". None takes what the folder says.
        key: tells apart two that are called the same, such as two midterms. An empty one fits any.
        inputs: what the command reads. The folder may be none of them, and none of them is replaced.
        earlier: for a folder without a record, which an earlier version may have written. It returns what the
            folder belongs to, as `of`, and the names of dslab's files in it; or None.
        wait: wait for another command that writes there, and do not refuse.
        private: if the folder is new, only its owner can enter it.

    Attributes:
        path: the folder, to read from.
        record: what it belongs to, and its files.

    Raises:
        OutputError: it is an input, another command writes there, it belongs to something else, or it can't be made.
    """

    def __init__(self, path: Place, kind: str, of: str | None = "", *, key: str = "",
                 inputs: Iterable[Place | None] = (),
                 earlier: Callable[[Path], tuple[str, Iterable[str]] | None] | None = None, wait: bool = False,
                 private: bool = False) -> None:
        self.path, self._descriptor = Path(path), -1
        self._inputs = {identity for one in inputs if one is not None and (identity := _identity(Path(one)))}
        if _identity(self.path) in self._inputs:
            raise OutputError(f"{path}: this folder is one of the command's inputs; choose a separate folder for the "
                              f"{kind}")
        with _explained(path):
            self._made = [folder for folder in (self.path, *self.path.parents) if not folder.exists()]
            self._descriptor = _locked(self.path, wait, private)
        _OPEN.add(self)
        try:
            with _explained(path):
                self._claim(Record(kind, of or "", key, {}), of is None, earlier)
        except BaseException:
            self.close()
            raise

    def _claim(self, wanted: Record, any_of: bool,
               earlier: Callable[[Path], tuple[str, Iterable[str]] | None] | None) -> None:
        recorded = found = record_of(self.path)
        for folder in {(self.path / name).parent for name in found.files} if found else ():
            for draft in folder.glob(f".*{_DRAFT}"):  # of a run that was killed
                draft.unlink(missing_ok=True)
        if found and not any((self.path / name).exists() for name in found.files):
            recorded = found = None
        if not found and earlier and (old := earlier(self.path)):
            found = Record(wanted.kind, old[0], "", {})
            for name in old[1]:
                if _is_inside(name) and (self.path / name).is_file():  # somebody may have typed into a table
                    found.files[name] = {"" if name.endswith(".csv") else _digest(self.path / name)}
        if found and (found.kind != wanted.kind or not any_of and found.of != wanted.of):
            held = f"{found.kind} for {found.of}" if found.of else found.kind
            raise OutputError(f"{self.path}: this folder already contains the {held}; choose another folder")
        if found and found.key and wanted.key and found.key != wanted.key:
            raise OutputError(f"{self.path}: this folder already contains the {found.kind} for a different {found.of}; "
                              "choose another folder")
        self.record = found._replace(key=found.key or wanted.key) if found else wanted
        if not recorded:
            os.ftruncate(self._descriptor, 0)
            self._note({"kind": self.record.kind, "of": self.record.of, "key": self.record.key},
                       *([name, *digests] for name, digests in self.record.files.items()), start="")

    def _note(self, *lines: object, start: str = "\n") -> None:
        data = (start + "\n".join(map(json.dumps, lines))).encode()
        while data:
            data = data[os.write(self._descriptor, data):]

    def check(self, names: Iterable[str]) -> None:
        """Refuses now what `write` would refuse later: call it before long work, and before the first file."""
        for name in names:
            path = self.path / name
            if not _is_inside(name):
                raise OutputError(f"{path}: this path is outside {self.path}; choose another name")
            if _identity(path) in self._inputs:
                raise OutputError(f"{path}: the command would overwrite its own input; move the file elsewhere, or "
                                  "choose another folder")
            if name not in self.record.files and os.path.lexists(path):
                raise OutputError(f"{path}: the command would overwrite a file that dslab did not write; move it "
                                  "elsewhere, or choose another folder")

    def renew(self, files: Mapping[str, bytes], *, known: bool = False) -> list[str]:
        """Writes those of the files that differ from what is there, or refuses before the first; returns their names.

        Args:
            known: the caller has recognised an earlier version's output, which has no record. Since somebody may
                have edited it, a file that differs is kept as NAME.kept.
        """
        same = {name for name, data in files.items()
                if (self.path / name).is_file() and (self.path / name).read_bytes() == data}
        taken = {name for name in files if name in same or known and (self.path / name).is_file()}
        self.check(name for name in files if name not in taken or _identity(self.path / name) in self._inputs)
        for name in taken:
            self.remember(name, _digest(self.path / name) if name in same else "")
        return [name for name, data in files.items() if name not in same and self.write(name, data)]

    def remember(self, name: str, digest: str) -> None:
        """Records a digest of a file. A file with a recorded digest is replaced without a copy."""
        if digest not in self.record.files.get(name, ()):
            self._note([name, digest])
            self.record.files.setdefault(name, set()).add(digest)

    def write(self, name: str, data: str | bytes) -> Path:
        """Writes the file `name`, such as "students/ada.html", in one step; returns its path. Text becomes UTF-8."""
        with self.writing(name) as file:
            file.write(_bytes(data))
        return self.path / name

    @contextmanager
    def writing(self, name: str) -> Iterator[BinaryIO]:
        """As `write`, for a file that is made piece by piece, such as a zip. After an exception nothing has changed."""
        self.check([name])
        path = self.path / name
        with _explained(path):
            path.parent.mkdir(parents=True, exist_ok=True)
            with _replacing(path, tidy=False) as (file, draft):
                yield file
                file.flush()
                digest = _digest(draft)
                self._keep_if_changed(name, digest)
                self.remember(name, digest)

    def remove(self, name: str) -> None:
        """Removes a file if dslab wrote it; any other is left alone."""
        if name in self.record.files and _identity(self.path / name) not in self._inputs:
            with _explained(self.path / name):
                self._keep_if_changed(name)
                (self.path / name).unlink(missing_ok=True)

    def _keep_if_changed(self, name: str, new_digest: str = "") -> None:
        path = self.path / name
        if path.is_file() and _digest(path) not in (*self.record.files.get(name, ()), new_digest):
            _keep_and_say(path, has_record=self.record.files.get(name) != {""})

    def close(self) -> None:
        """Lets another command write there."""
        if self not in _OPEN:
            return
        _OPEN.discard(self)
        unused = not ((record := record_of(self.path)) and record.files)
        if unused and sys.platform != "win32":  # while it is locked; Windows removes no file that anybody has open
            with suppress(OSError):
                (self.path / RECORD).unlink()
        os.close(self._descriptor)
        self._descriptor = -1
        with suppress(OSError):
            if unused and sys.platform == "win32":
                (self.path / RECORD).unlink()
            for folder in self._made if unused else ():
                folder.rmdir()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


_OPEN: set[Output] = set()


def _leave_locks_to_parent() -> None:
    """A forked child that outlives a killed command must not keep its folder locked."""
    while _OPEN:
        with suppress(OSError):
            os.close(_OPEN.pop()._descriptor)


if sys.platform != "win32" and hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_leave_locks_to_parent)


def _locked(folder: Path, wait: bool, private: bool) -> int:
    """The folder's record, open and locked."""
    flags = os.O_RDWR | os.O_CREAT | os.O_APPEND | getattr(os, "O_BINARY", 0) | getattr(os, "O_NOFOLLOW", 0)
    said = False
    while True:
        make_folder(folder, private=private)
        descriptor = os.open(folder / RECORD, flags, 0o666)
        if (free := _lock(descriptor)) and _identity(folder / RECORD) == _identity(descriptor):
            return descriptor
        os.close(descriptor)  # if it was free, its last holder has removed it
        if not free:
            if not wait:
                raise OutputError(f"{folder}: another run is writing to this folder; wait for it to finish, or choose "
                                  "another folder")
            if not said:
                print(f"{folder}: another run is writing to this folder; waiting for it to finish", file=sys.stderr)
            said = True
            time.sleep(0.1)


def _lock(descriptor: int) -> bool:
    """False if somebody else has the lock. A file system that knows no locks is used without one."""
    try:
        if sys.platform == "win32":
            os.lseek(descriptor, 2**30, os.SEEK_SET)  # far behind the end, since a locked byte can't be read
        take_lock(descriptor, wait=False)
    except OSError as error:
        return error.errno in (errno.ENOLCK, errno.ENOSYS, errno.EOPNOTSUPP)
    return True


@contextmanager
def _replacing(path: Path, tidy: bool = True, private: bool = False,
               draft: Path | None = None) -> Iterator[tuple[BinaryIO, Path]]:
    """A draft beside `path`, which takes its place at the end. With `tidy`, drafts left an hour ago are removed."""
    for old in path.parent.glob(f".*{_DRAFT}") if tidy else ():
        with suppress(OSError):
            if old.stat().st_mtime < time.time() - 3600:
                old.unlink()
    draft = draft or path.with_name(f".{secrets.token_hex(8)}{_DRAFT}")
    try:
        with open(draft, "xb", opener=partial(os.open, mode=0o600 if private else 0o666)) as file:
            with suppress(OSError):
                draft.chmod(stat.S_IMODE(path.stat().st_mode) | stat.S_IRUSR | stat.S_IWUSR)
            yield file, draft
        for tries_left in reversed(range(20 if sys.platform == "win32" else 1)):
            try:
                draft.replace(path)
                break
            except PermissionError:  # Windows replaces no file while another program reads it
                if not tries_left:
                    raise
                time.sleep(0.05)
    finally:
        with suppress(OSError):
            draft.unlink()


@contextmanager
def _explained(path: Place) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise OutputError(why_no_room(error, path)
                          or f"{path} cannot be written ({error.strerror or error}); choose another location") from None


def _bytes(data: str | bytes) -> bytes:
    return data.encode("utf-8", "replace") if isinstance(data, str) else data


def _digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def _receipt(path: Path) -> Path:
    return path.with_name(f".{path.name}.dslab")


def _identity(file: Path | int) -> tuple[int, int] | None:
    """The same for all names of one file; None if it is not there."""
    try:
        about = os.fstat(file) if isinstance(file, int) else file.stat()
    except (OSError, ValueError):
        return None
    return about.st_dev, about.st_ino


def _is_inside(name: str) -> bool:
    place = PurePosixPath(name)
    return bool(place.parts) and not Path(name).anchor and ".." not in Path(name).parts and "\0" not in name
