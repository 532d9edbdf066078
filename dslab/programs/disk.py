"""A program's folder, and what a power failure leaves of it.

Saved files are a dict from a path to its bytes as Latin-1 text. The path of a subfolder ends with a slash.
The program controls the folder, so nothing here follows a link or opens what is not a regular file.
"""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Container, Iterator
from pathlib import Path
from random import Random
from zlib import crc32

from dslab.sim import NodeError

from .limits import DISK_BYTES, FILES, FOLDER_DEPTH, MIB

TOO_LARGE = f"the program's files exceed {DISK_BYTES // MIB} MiB, including unwritten regions; make them smaller"
SECTOR = 512                      # bytes that a disk overwrites completely or not at all
MOST_STRAYS = 16
Inode = tuple[int, int]           # with its device


def restore(files: dict[str, str]) -> None:
    """Writes saved files into the working folder, which is empty."""
    for name, text in sorted(files.items()):
        if name.endswith("/"):
            Path(name).mkdir()
        else:
            Path(name).write_bytes(text.encode("latin-1"))


def walk(folder: int) -> Iterator[tuple[str, os.stat_result, int]]:
    """Each subfolder and regular file: its path, its status, and a descriptor of the folder that holds it.

    Raises:
        NodeError: there are too many, or they are too large.
    """
    size = 0
    for count, (path, about, parent) in enumerate(_entries(folder, ".", ""), 1):
        size += about.st_size if stat.S_ISREG(about.st_mode) else 0
        if count > FILES or path.count("/") > FOLDER_DEPTH:
            raise NodeError(f"the program has more than {FILES:,} files, or folders nested more than {FOLDER_DEPTH} "
                            "deep")
        if size > DISK_BYTES:
            raise NodeError(TOO_LARGE)
        if stat.S_ISREG(about.st_mode) or stat.S_ISDIR(about.st_mode):
            yield path, about, parent


def _entries(parent: int, name: str, prefix: str) -> Iterator[tuple[str, os.stat_result, int]]:
    with contextlib.suppress(OSError), contextlib.ExitStack() as stack:       # gone, or closed to us
        folder = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
        stack.callback(os.close, folder)
        for entry in stack.enter_context(os.scandir(folder)):
            with contextlib.suppress(FileNotFoundError):
                about = entry.stat(follow_symlinks=False)
                if stat.S_ISDIR(about.st_mode):
                    yield f"{prefix}{entry.name}/", about, folder
                    yield from _entries(folder, entry.name, f"{prefix}{entry.name}/")
                else:
                    yield prefix + entry.name, about, folder


def _read(name: str, parent: int | None = None) -> str | None:
    """What a regular file holds, or None. Only a name without a parent may be a link."""
    with contextlib.suppress(OSError):
        fd = os.open(name, os.O_RDONLY | os.O_NONBLOCK | (0 if parent is None else os.O_NOFOLLOW), dir_fd=parent)
        try:
            if (about := os.fstat(fd)).st_size > DISK_BYTES:
                raise NodeError(TOO_LARGE)
            if stat.S_ISREG(about.st_mode):
                return os.pread(fd, about.st_size, 0).decode("latin-1")
        finally:
            os.close(fd)
    return None


def _inode(about: os.stat_result) -> Inode:
    return about.st_dev, about.st_ino


def _is_removed(fd: int) -> bool:
    """A file of O_TMPFILE has no name either, but may still get one. Linux shows it as # and a number."""
    with contextlib.suppress(OSError):                    # its path was too long to show
        return not os.fstat(fd).st_nlink and not Path(f"/proc/self/fd/{fd}").readlink().name.startswith("#")
    return True


def _bounded(files: dict[str, str]) -> dict[str, str]:
    """A file counts once for each of its names, since each comes back as a copy."""
    if sum(map(len, files.values())) > DISK_BYTES:
        raise NodeError(TOO_LARGE)
    return files


def tear(old: str, new: str, random: Random) -> str:
    """A file on its way from `old` to `new`. An overwrite ends at a sector's edge, and an append at any byte."""
    changed = [at for at in range(0, len(old), SECTOR) if not new.startswith(old[at:at + SECTOR], at)]
    if changed and (len(new) <= len(old) or random.random() < 0.5):
        end = random.choice(changed)
    else:
        end = random.randint(len(old), max(len(old), len(new)))
    return new[:end] + old[end:]


class Disk:
    """Keeps each file as it was at its last sync, under its present name.

    Attributes:
        changed: a file was synced, or a name may have changed, since the last look at the folder.
        shortest: the least size that a file has had since its last sync.
        strays: descriptors of synced files that have no name in the folder yet. They keep the inodes from other use.
    """

    def __init__(self, path: str | Path) -> None:
        self.folder = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
        self.synced: dict[Inode, str] = {}
        self.shortest: dict[Inode, int] = {}
        self.strays: dict[Inode, int] = {}
        self.files: dict[str, str] = {}
        self.changed = True

    def sync(self, fd: int, own_device: bool) -> None:
        """Saves the file behind one of our descriptors, which may be open for writing only, or a folder's names.

        Args:
            own_device: the program has a device to itself, so no file of another one is opened for it.
        """
        about, link = os.fstat(fd), f"/proc/self/fd/{fd}"
        if own_device and about.st_dev != os.fstat(self.folder).st_dev:
            return
        if stat.S_ISDIR(about.st_mode):
            for _, entry, parent in walk(self.folder):
                is_new = stat.S_ISREG(entry.st_mode) and _inode(entry) not in self.synced
                if is_new and os.path.sameopenfile(parent, fd):
                    self.synced[_inode(entry)], self.changed = "", True
        elif stat.S_ISREG(about.st_mode) and (text := _read(link)) is not None:
            if _inode(about) not in self.synced:
                self.strays[_inode(about)] = os.open(link, os.O_RDONLY)
                if len(self.strays) > MOST_STRAYS:
                    os.close(self.strays.pop(next(iter(self.strays))))
            self._keep(about, text)

    def sync_all(self, inodes: Container[int] | None = None) -> None:
        """Saves the files of the folder: all, or those with these numbers."""
        self.changed = True
        for path, about, parent in walk(self.folder):
            wanted = not path.endswith("/") and (inodes is None or about.st_ino in inodes)
            if wanted and (text := _read(path.rpartition("/")[2], parent)) is not None:
                self._keep(about, text)

    def _keep(self, about: os.stat_result, text: str) -> None:
        self.synced[_inode(about)], self.changed = text, True
        self.shortest.pop(_inode(about), None)
        if len(self.synced) > FILES or sum(map(len, self.synced.values())) > DISK_BYTES:
            self.saved()                                  # forgets what has left the folder
            if sum(map(len, self.synced.values())) > DISK_BYTES:
                raise NodeError(TOO_LARGE)

    def note_sizes(self) -> None:
        """Called after a file may have been truncated."""
        self.shortest = {_inode(about): min(about.st_size, self.shortest.get(_inode(about), about.st_size))
                         for _, about, _ in walk(self.folder)}

    def saved(self) -> dict[str, str]:
        """What a power failure would leave now. The same object as long as nothing has changed."""
        if self.changed:
            found = dict(sorted((path, _inode(about)) for path, about, _ in walk(self.folder)))
            for key in [key for key, fd in self.strays.items() if key in found.values() or _is_removed(fd)]:
                os.close(self.strays.pop(key))
            self.synced = {key: self.synced[key] for key in (*found.values(), *self.strays) if key in self.synced}
            files = {path: "" if path[-1] == "/" else self.synced[key] for path, key in found.items()
                     if key in self.synced or path[-1] == "/"}
            self.files, self.changed = self.files if files == self.files else _bounded(files), False
        return self.files

    def torn(self, seed: int) -> dict[str, str]:
        """As `saved`, but the disk may have begun with the changes since each file's last sync."""
        files = dict(self.saved())
        for path, about, parent in walk(self.folder):
            if path.endswith("/") or (new := _read(path.rpartition("/")[2], parent)) is None:
                continue
            old = files.get(path, "")[:self.shortest.get(_inode(about))]
            if not files.get(path) == old == new:
                random = Random(f"{seed} {path!a} {crc32(new.encode('latin-1'))}")
                kept = random.choices([None, old, tear(old, new, random), new], weights=[1, 2, 4, 1])[0]
                if kept is not None:
                    files[path] = kept
        return _bounded(dict(sorted(files.items())))

    def close(self) -> None:
        while self.strays:
            os.close(self.strays.popitem()[1])
        os.close(self.folder)
