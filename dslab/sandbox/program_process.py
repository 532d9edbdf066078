"""Runs a student's program, or its compiler, with all that it starts, in the sandbox and within bounds.

    caller    may have threads, and may trace the program
    keeper    a fork of the caller with one thread, as `confinement.start` needs
    warden    the first process of the new namespaces; it counts memory, processes and time, and its end ends all
    program   gives up every right, and executes what the student chose

Each dies with the one above it. The program is not the first process, because Linux spares that one most signals.
The warden still holds the caller's memory. The program can't see it: the warden is not dumpable, and has capabilities.
"""

from __future__ import annotations

import contextlib
import gc
import os
import re
import signal
import socket
import struct
import warnings
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from time import monotonic  # by name: the simulator forbids the module's clocks in a handler
from typing import NamedTuple, NoReturn

from dslab.common.child_processes import die_with_parent
from dslab.common.limits import COMPILER_MEMORY, MB, PROGRAM_MEMORY
from dslab.common.system_calls import O_PATH
from dslab.sandbox import c_library, confinement, landlock, privileges
from dslab.services.confined import MachineError

NAMESPACES = ("user", "pid", "net", "ipc", "mount")
WORK = Path("/tmp/sandbox-disk")  # the memory disk: all that a program can write to
FOLDER = WORK / "program"  # its working folder
_PAUSE = 0.04  # seconds between two looks of the warden
_PRIVATE_BYTES = 4000 * MB  # that one process may map for writing; it is a backstop, since stacks count in full
_STACK_BYTES = (8 << 20, 256 << 20)  # of a first thread, which that backstop omits: as usual, and on request
_SPARE_SECONDS = 120  # for the warden's own work before and after a job that has a time limit
_TOO_SLOW = 3  # the keeper's status after that
_HELD = re.compile(rb"^(?:RssAnon|RssShmem|VmPTE|VmSwap):\s+(\d+) kB", re.MULTILINE)
_DUMPABLE = 4
_NO_EXEC_YET = 0x40  # PF_FORKNOEXEC, among the flags of a process


class Profile(NamedTuple):
    """The system calls of `system_calls.PROFILES` by `name`, and what all processes together may use.

    Args:
        memory_bytes: real memory. Address space is not bounded, because runtimes reserve much of it.
        seconds: on the wall clock; None where the simulator decides when the program runs.
    """

    name: str
    memory_bytes: int
    cpu_seconds: int
    seconds: int | None
    processes: int
    threads: int
    file_bytes: int
    files: int


BUILD = Profile("build", COMPILER_MEMORY, 90, 240, processes=48, threads=256, file_bytes=500 * MB, files=20_000)
RUN = Profile("run", PROGRAM_MEMORY, 60, None, processes=16, threads=256, file_bytes=32 * MB, files=1_000)


class Room(NamedTuple):
    """What a program finds: the trees that it may read and execute, its variables, and the sandbox's layers.

    The folders in `hidden` look empty.
    """

    profile: Profile
    readable: Sequence[Path]
    environment: Mapping[str, str]
    layers: Sequence[str]
    hidden: Sequence[Path] = ()


class Job(NamedTuple):
    """What happens in a room. Only `become` runs behind all walls; the other two are the warden's.

    Args:
        become: executes the program.
        keep: descriptors for `become`.
        prepare: fills the memory disk first.
        finish: gets the program's status, when none of its processes is left.
        private: descriptors for these two, which the program does not get.
    """

    become: Callable[[], None]
    keep: Sequence[int] = ()
    prepare: Callable[[], None] = lambda: None
    finish: Callable[[int], None] = lambda status: None
    private: Sequence[int] = ()


class Enclosure:
    """One job that has begun. `pid` is the program's, which leads a process group.

    Args:
        scratch: any folder; it stays as it is.

    Raises:
        MachineError: the walls could not be built.
    """

    def __init__(self, job: Job, room: Room, scratch: Path) -> None:
        self._exceeded, self._keeper = "", 0
        self._told, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self._told.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)  # Linux translates the sender's process id
        caller = os.getpid()
        try:
            with theirs:
                # Python warns of a fork beside threads. Where warnings are errors, 3.15 would lose the child's id.
                with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
                    self._keeper = os.fork()
                if self._keeper == 0:
                    _keep(job, room, scratch, theirs, caller)
            said, sender, _, _ = self._told.recvmsg(2000, socket.CMSG_SPACE(12))
            if said != b"ready":
                raise MachineError(f"the sandbox for programs failed: {said.decode(errors='replace') or 'it died'}")
        except BaseException:
            self.close()
            raise
        self.pid: int = struct.unpack("iII", sender[0][2])[0]

    def exceeded(self) -> str:
        """The bound at which the warden has ended the program, as in "used more than 400 MB of memory"; else ""."""
        with contextlib.suppress(OSError):
            self._exceeded += self._told.recv(2000, socket.MSG_DONTWAIT).decode(errors="replace")
        return self._exceeded

    def wait(self) -> None:
        """Waits until the job has ended by itself."""
        if self._keeper:
            if os.waitstatus_to_exitcode(os.waitpid(self._keeper, 0)[1]) == _TOO_SLOW:
                self._exceeded = self.exceeded() or "left files that took too long to read"
            self._keeper = 0

    def close(self) -> None:
        """Ends all its processes. A tracer must have collected those that it traces."""
        if self._keeper:
            os.kill(self._keeper, signal.SIGTERM)
        self.wait()
        self.exceeded()
        self._told.close()


def _keep(job: Job, room: Room, scratch: Path, tell: socket.socket, caller: int) -> NoReturn:
    """The keeper. It ends the warden at SIGTERM, or when even the spare time is over."""
    status = 0
    try:
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        gc.disable()  # the caller's objects would close descriptors that are others by now
        die_with_parent(caller)
        warden = confinement.start(lambda: _ward(job, room, tell), keep=[*job.keep, *job.private, tell.fileno()],
                                   scratch=scratch, readable=room.readable, limits=privileges.Limits(0, 0, 16 * MB, 0),
                                   layers=NAMESPACES, with_proc=True)  # fmt: skip
        os.closerange(0, os.sysconf("SC_OPEN_MAX"))
        signal.setitimer(signal.ITIMER_REAL, room.profile.seconds + _SPARE_SECONDS if room.profile.seconds else 0)
        if (received := signal.sigwait({signal.SIGTERM, signal.SIGCHLD, signal.SIGALRM})) != signal.SIGCHLD:
            status = _TOO_SLOW if received == signal.SIGALRM else 0
            os.kill(warden, signal.SIGKILL)
            signal.signal(signal.SIGALRM, signal.SIG_DFL)  # a tracer that has not collected must not wait for ever
            signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGALRM})
            signal.alarm(10)
        os.waitpid(warden, 0)
    except Exception as error:
        tell.send(str(error).encode(errors="replace")[:1000])
    finally:
        os._exit(status)


def _ward(job: Job, room: Room, tell: socket.socket) -> None:
    """The warden."""
    profile = room.profile
    try:
        c_library.libc("prctl", _DUMPABLE, 0, 0, 0, 0)
        os.umask(0o022)
        _hide(room.hidden)
        WORK.mkdir(exist_ok=True)
        options = f"mode=700,size={profile.file_bytes},nr_inodes={profile.files}"
        c_library.libc("mount", b"tmpfs", bytes(WORK), b"tmpfs", 0x06, options.encode())  # nosuid, nodev
        FOLDER.mkdir()
        os.chdir(FOLDER)
        job.prepare()
        signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGCHLD})
        if (program := os.fork()) == 0:
            _become(job, room, tell)
    except Exception as error:
        tell.send(str(error).encode(errors="replace")[:1000])
        return
    for descriptor in job.keep:
        os.close(descriptor)
    status = _watch(program, profile, tell)
    with contextlib.suppress(ProcessLookupError):
        os.kill(-1, signal.SIGKILL)  # all others of this process namespace
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    space = int(Path("/proc/self/statm").read_text().split()[0]) * os.sysconf("SC_PAGE_SIZE")
    _limit("RLIMIT_AS", space + profile.memory_bytes + profile.file_bytes)
    job.finish(status)


def _hide(folders: Sequence[Path]) -> None:
    """Takes the warden, which has the grader's command line, out of the program's /proc, and covers these folders."""
    c_library.libc("mount", None, b"/proc", None, 0x2E, b"hidepid=ptraceable")  # remount; nosuid, nodev, noexec
    os.open("/proc/1", O_PATH)  # keeps the name in Linux's cache, on which the error for the program depends
    for folder in folders:
        if os.access(folder, os.F_OK):
            c_library.libc("mount", b"tmpfs", bytes(folder), b"tmpfs", 0x0F, b"mode=555,size=4k")  # also read-only


def _limit(name: str, soft: int, hard: int | None = None) -> None:
    """Sets a resource limit of this process, as far as the present hard limit allows."""
    import resource  # Windows has none

    kind, hard = getattr(resource, name), hard or soft
    if (present := resource.getrlimit(kind)[1]) != resource.RLIM_INFINITY:
        hard = min(hard, present)
    resource.setrlimit(kind, (min(soft, hard), hard))


def _become(job: Job, room: Room, tell: socket.socket) -> NoReturn:
    """The program's first process."""
    profile = room.profile
    try:
        try:
            os.setsid()
            signal.pthread_sigmask(signal.SIG_SETMASK, [])
            for number in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores them
                signal.signal(number, signal.SIG_DFL)
            for descriptor in job.private:
                os.close(descriptor)
            os.environ.update(room.environment, HOME=str(WORK), TMPDIR=str(WORK))
            c_library.libc("prctl", _DUMPABLE, 1, 0, 0, 0)  # for the tracer; nothing of the student's runs yet
            limits = privileges.Limits(0, profile.cpu_seconds + 1, profile.file_bytes, 256)
            privileges.set_limits(limits, 0, True, profile.threads)
            _limit("RLIMIT_DATA", _PRIVATE_BYTES)
            _limit("RLIMIT_AS", 2**46)
            _limit("RLIMIT_STACK", *_STACK_BYTES)
            # All of WORK: Landlock refuses to rename a temporary file into a folder that has more rights.
            executables = landlock.Program([*room.readable, WORK], ())
            privileges.give_up_rights(room.layers, WORK, [Path("/proc")], executables, [profile.name])
        except Exception as error:
            tell.send(str(error).encode(errors="replace")[:1000])
        else:
            tell.send(b"ready")
            tell.close()
            job.become()
    finally:
        os._exit(127)


def _watch(program: int, profile: Profile, tell: socket.socket) -> int:
    """Waits until the program ends or passes a bound, and returns its status."""
    begun = monotonic()
    seen: dict[tuple[str, bytes], int] = {}
    while True:
        signal.sigtimedwait({signal.SIGCHLD}, _PAUSE)
        for _ in range(profile.threads):  # orphans too; a bounded number, so that the look below always comes
            pid, status = os.waitpid(-1, os.WNOHANG)
            if pid == program:
                return os.waitstatus_to_exitcode(status)
            if pid == 0:
                break
        if exceeded := _exceeded(profile, monotonic() - begun, program, seen):
            tell.send(exceeded.encode())
            return -signal.SIGKILL


def _exceeded(profile: Profile, seconds: float, program: int, seen: dict[tuple[str, bytes], int]) -> str:
    """The bound that is passed now, or "".

    Args:
        seen: the ticks of each process so far, by id and start. Linux forgets those of a child that nobody waits for.
    """
    processes = [entry for entry in Path("/proc").iterdir() if entry.name.isdigit() and entry.name != "1"]
    if len(processes) > profile.processes:
        return f"started more than {profile.processes} processes"
    memory, ticks, own = 0, 0, os.times()
    for process in processes:
        with contextlib.suppress(OSError):  # it has just ended
            stat = (process / "stat").read_bytes().rpartition(b")")[2].split()
            if process.name != str(program) or not int(stat[6]) & _NO_EXEC_YET:  # else it is the caller's
                memory += _memory(process)
            ticks += sum(map(int, stat[11:15]))
            if used := int(stat[11]) + int(stat[12]):
                seen[process.name, stat[19]] = used
    if memory > profile.memory_bytes:
        return f"used more than {profile.memory_bytes // MB} MB of memory"
    tick = 1 / os.sysconf("SC_CLK_TCK")
    if max(ticks * tick + own.children_user + own.children_system, sum(seen.values()) * tick) > profile.cpu_seconds:
        return f"used more than {profile.cpu_seconds} s of processor time"
    return f"took more than {profile.seconds} s" if profile.seconds and seconds > profile.seconds else ""


def _memory(process: Path) -> int:
    """Its real memory, without the files that it maps. When the first thread has ended, only the others show it."""
    for thread in (process / "task").iterdir():
        with contextlib.suppress(OSError):
            if held := _HELD.findall((thread / "status").read_bytes()):
                return 1024 * sum(map(int, held))
    return 0
