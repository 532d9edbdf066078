"""Builds a child's private file tree: read-only mounts, and a memory disk on /tmp."""

import os
import stat
import struct
from collections.abc import Iterable, Sequence
from pathlib import Path

from dslab.sandbox import remedies
from dslab.sandbox.c_library import libc

_DEVICES = (Path("/dev/null"), Path("/dev/urandom"))


def plan_tree(readable: Sequence[Path]) -> tuple[list[str], dict[str, str | None]]:
    """Returns the real paths that hold all that is readable, and the passages to them; see `_resolve`."""
    trees: list[str] = []
    passages: dict[str, str | None] = {}
    for path in sorted({_resolve(str(Path(name).absolute()), passages) for name in [*readable, *_DEVICES]}):
        if not _lies_in(path, trees):
            trees.append(path)
    return trees, {path: target for path, target in passages.items() if not _lies_in(path, trees)}


def _resolve(path: str, passages: dict[str, str | None]) -> str:
    """Returns the real path of an absolute one that exists, and adds to `passages` what leads there.

    That is each link with its target, and with None each folder that ".." leaves. The private file tree needs them
    all, and root's child can't look them up: as nobody, it does not get into a private home.
    """
    real = ""
    for part in path.split("/"):
        if part == "..":
            passages[real] = None
            real = real.rpartition("/")[0]
        elif part not in ("", "."):
            try:
                target = os.readlink(f"{real}/{part}")
            except OSError:
                real = f"{real}/{part}"
            else:
                passages[f"{real}/{part}"] = target
                real = _resolve(target if target.startswith("/") else f"{real}/{target}", passages).rstrip("/")
    return real or "/"


def _lies_in(path: str, trees: Iterable[str]) -> bool:
    return any(path.startswith(f"{tree}/") for tree in trees)


def mount_tmpfs(target: Path | str, options: str) -> None:
    libc("mount", b"tmpfs", os.fsencode(target), b"tmpfs", 0x0E, options.encode())  # nosuid, nodev, noexec


def add_proc() -> None:
    """Into the working folder. Linux allows it only while the machine's own /proc is still in sight."""
    for folder in ("proc", "dev"):
        Path(folder).mkdir()
    Path("dev/fd").symlink_to("/proc/self/fd")
    try:
        libc("mount", b"proc", b"proc", b"proc", 0x0E, None)
    except PermissionError:
        raise PermissionError("Linux refuses to mount a new /proc, which happens when parts of the current one are "
                              f"masked; {remedies.IN_DOCKER} (see {remedies.MANUAL})") from None


def open_trees(paths: Iterable[str]) -> dict[str, int]:
    """Detached read-only copies of the mounts below these paths."""
    libc("mount", None, b"/", None, 0x44000, None)  # MS_REC | MS_PRIVATE: what follows stays in here
    trees = {path: libc("syscall", 428, -100, os.fsencode(path), 0x88001) for path in paths}  # open_tree: clone
    for tree in trees.values():
        read_only = struct.pack("QQQQ", 0x3, 0, 0, 0)  # MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID
        libc("syscall", 442, tree, b"", 0x9000, read_only, 32)  # mount_setattr
    return trees


def _make_folder(path: str) -> None:
    """Makes an absolute path, and the folders above it, below the working folder."""
    if path and not os.access(f".{path}", os.F_OK):
        _make_folder(path.rpartition("/")[0])
        os.mkdir(f".{path}")


def enter_tree(trees: dict[str, int], passages: dict[str, str | None], scratch_bytes: int) -> None:
    """Attach the copies in the memory disk that is the working folder, and make that the root."""
    os.mkdir("tmp")
    mount_tmpfs("tmp", f"mode=700,size={scratch_bytes},nr_inodes=4096")
    for path, tree in trees.items():
        if stat.S_ISDIR(os.fstat(tree).st_mode):
            _make_folder(path)
        else:
            _make_folder(path.rpartition("/")[0])
            os.close(os.open(f".{path}", os.O_CREAT | os.O_WRONLY, 0o666))
        libc("syscall", 429, tree, b"", -100, os.fsencode(f".{path}"), 0x4)  # move_mount
        os.close(tree)
    for path, target in passages.items():
        if target is None:
            _make_folder(path)
        elif not os.path.lexists(f".{path}"):
            _make_folder(path.rpartition("/")[0])
            os.symlink(target, f".{path}")
    libc("syscall", 442, -100, b".", 0, struct.pack("QQQQ", 0x1, 0, 0, 0), 32)
    libc("pivot_root", b".", b".")  # the old root now lies upon the new one
    libc("umount2", b".", 2)  # MNT_DETACH
