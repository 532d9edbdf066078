"""Forks into new namespaces, and chooses the user that a child runs as."""

import contextlib
import ctypes
import os
import re
import signal
import socket
import stat
from collections.abc import Sequence
from pathlib import Path

from dslab.common.system_calls import ABI, CLONE_NUMBER
from dslab.sandbox import c_library
from dslab.sandbox.c_library import libc

CLONE = {"user": 0x10000000, "pid": 0x20000000, "net": 0x40000000, "ipc": 0x08000000, "mount": 0x00020000}
INSIDE, NOBODY = 1000, 65534


def clone(flags: int) -> int:
    """Fork into new namespaces, in one call, so that the child itself is the first process of its own."""
    if not ABI:
        return os.fork()
    # The C library keeps the thread's id at an address that only the kernel tells; in the child it is another.
    address = ctypes.c_void_p()
    with contextlib.suppress(OSError):
        libc("prctl", 40, ctypes.byref(address), 0, 0, 0)  # PR_GET_TID_ADDRESS
    if address.value and ctypes.c_int.from_address(address.value).value == os.getpid():
        flags |= 0x01200000  # CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID
    ctypes.pythonapi.PyOS_BeforeFork()
    pid = c_library.library.syscall(ctypes.c_long(CLONE_NUMBER[ABI[0]]), ctypes.c_ulong(flags | signal.SIGCHLD),
                                    None, None, address, address)  # fmt: skip
    if pid == 0:
        ctypes.pythonapi.PyOS_AfterFork_Child()
        return 0
    number = ctypes.get_errno()
    ctypes.pythonapi.PyOS_AfterFork_Parent()
    if pid == -1:
        raise OSError(number, f"clone into new namespaces: {os.strerror(number)}")
    return pid


def map_user(pid: int, outside: int) -> None:
    """Make the child's user 1000 the user `outside`: written from here, for only root may choose one."""
    group = os.getegid() if outside == os.geteuid() else outside
    if os.geteuid() != 0:
        write_setting(pid, "setgroups", "deny")
    write_setting(pid, "uid_map", f"{INSIDE} {outside} 1")
    write_setting(pid, "gid_map", f"{INSIDE} {group} 1")


def write_setting(pid: int, name: str, text: str) -> None:
    """Writes one of a process's files in /proc."""
    with open(f"/proc/{pid}/{name}", "wb", buffering=0) as setting:
        setting.write(text.encode("ascii"))


def enter_new_network(with_user: bool) -> None:
    """Moves the calling process, which has one thread, into an empty network. It can still call `start` there.

    Args:
        with_user: also into a user namespace, in which it is who it was. An ordinary user needs that.

    Raises:
        OSError: the machine does not allow it.
    """
    if not with_user:
        libc("unshare", CLONE["net"])
        return
    process, user, group = Path(f"/proc/{os.getpid()}"), os.geteuid(), os.getegid()
    here, there = socket.socketpair()
    if (helper := os.fork()) == 0:  # only a process that stays outside may map two users, as root's children need
        try:
            here.close()
            there.recv(1)
            if user != 0:
                (process / "setgroups").write_text("deny")
            for name, own in (("uid_map", user), ("gid_map", group)):
                (process / name).write_text("".join(f"{n} {n} 1\n" for n in {own, own if user else NOBODY}))
            os._exit(0)
        finally:
            os._exit(1)
    with here, there:
        libc("unshare", CLONE["user"] | CLONE["net"])
    if os.waitpid(helper, 0)[1]:
        raise OSError("the users of a new namespace could not be mapped")


def give_to_nobody(scratch: Path, readable: Sequence[Path]) -> bool:
    """Makes nobody the owner of the scratch, if that user can reach it and all that is readable. Says whether.

    The grader's own temporary folders around the scratch let that user pass. No other folder is changed.
    """
    ours = {above for above in scratch.parents if re.fullmatch(r"dslab-\w{8}", above.name)}
    folders = {above for path in (scratch, *readable) for above in (*path.absolute().parents, *path.resolve().parents)}
    with contextlib.suppress(OSError):  # a container may lack that user, or the right
        if (all(folder.stat().st_mode & stat.S_IXOTH for folder in folders - ours)
                and all(path.stat().st_mode & stat.S_IROTH for path in readable)):
            os.chown(scratch, NOBODY, NOBODY)
            for folder in ours:
                os.chown(folder, -1, NOBODY)
                folder.chmod(folder.stat().st_mode | stat.S_IXGRP)
            return True
    return False


def become_user(number: int) -> None:
    if os.getuid() != number:
        os.setgroups([])
    os.setresgid(number, number, number)
    os.setresuid(number, number, number)
