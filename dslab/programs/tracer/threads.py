"""Decides which thread of a program runs, and follows their births, deaths and signals."""

from __future__ import annotations

import contextlib
import ctypes
import errno
import os
import signal
import struct
import threading
from collections import deque
from collections.abc import Callable
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

from dslab.sim import NodeError

from .. import limits
from ..disk import Disk
from ..pipes import Pipes, Start
from . import clock, linux
from .clock import EPOCH, LEAD, TICK
from .linux import ALL_THREADS, CALL, CONTINUE, GET_REGISTERS, NUMBER, RESULT, SET_REGISTERS, Process, ptrace
from .processor import pin
from .watcher import Watch

# What the handler of a system call returns: the call's result, None to let Linux carry it out, or WAITS.
WAITS = 1 << 64
Outcome = int | None
EXIT_GROUP = 231
INTERRUPTED = (-errno.EINTR, -512, -513, -514, -516)      # Linux repeats a call that ends with one of the last four
SLACK, LONG_WAIT = 50_000, 100 * TICK                     # ns; Linux, too, ends a wait up to SLACK late
NO_RANDOM_ADDRESSES = 0x40000
IGNORED_BY_DEFAULT = sum(1 << number - 1 for number in (17, 18, 19, 23, 28))      # CHLD, CONT, STOP, URG, WINCH


class Thread:
    """A stopped thread, and what it waits for.

    Attributes:
        deadline: when its wait ends at the latest. condition: ends the wait earlier, once it gives something true.
        outcome: of its system call once the wait is over; a function is called then.
        futex: the address at which it waits, and what that held.
        idle: how often in a row it has looked for something without waiting for it.
        polls: its wait is too short to be a timer.
    """

    def __init__(self, tid: int, process: Process) -> None:
        self.tid, self.process, self.registers = tid, process, linux.Registers()
        self.deadline: int | None = None
        self.condition: Callable[[], Any] | None = None
        self.outcome: Outcome | Callable[[], Outcome] = None
        self.futex: tuple[int, bytes] | None = None
        self.idle, self.polls = 0, False


class Scheduler(Pipes):
    """One start of one program. Subclasses handle its system calls.

    Attributes:
        ns, offset: its steady clock, and what its wall clock shows more.
        ready: threads that run next. waiting: the others, in the order in which they began to wait.
        watching: those of them whose futex is woken without a stop, with its address and what that held.
        timers: when each of its timers is due, and what happens then.
    """

    calls: dict[int, Callable[..., Outcome]]
    filters: tuple[bytes, ...]

    def __init__(self, start: Start, files: dict[str, str], random: Random) -> None:
        super().__init__(start)
        self.random, self.ns, self.offset, self.blocked = random, EPOCH, 0, 0
        self.polling = 1000 * (limits.POLLING_US if start.ungraded else limits.GRADED_POLLING_US)
        self.threads: dict[int, Thread] = {}
        self.processes: dict[int, Process] = {}
        self.zombies: list[Process] = []
        self.ready: deque[Thread] = deque()
        self.waiting: dict[Thread, None] = {}
        self.watching: dict[Thread, tuple[int, bytes]] = {}
        self.timers: dict[Any, tuple[int, int, Callable[[], None]]] = {}       # due, interval, effect
        self.early: set[int] = set()                      # new threads that stopped before their parents did
        self.copies: set[int] = set()
        self.signalled = False
        self.files: Disk | None = None
        self.before, self.tracer, self.pin = files, threading.get_ident(), pin()
        try:
            self._begin()
        except BaseException:
            self.close()
            raise

    def _begin(self) -> None:
        before = linux.libc.personality(NO_RANDOM_ADDRESSES)          # the child inherits it
        try:
            self.launch(self.before, partial(linux.install_filters, self.filters))
        finally:
            linux.libc.personality(before)
        self.pin.hold(self.pid)
        self.watch = Watch(self.pid, self.processes, self.start.wall is not None)
        if ptrace(linux.SEIZE, self.pid, None, ctypes.c_long(linux.OPTIONS)):
            raise NodeError(f"ptrace: {os.strerror(ctypes.get_errno())}")
        self.processes[self.pid] = Process(self.pid, None, self.copies)
        self.threads[self.pid] = Thread(self.pid, self.processes[self.pid])
        self.release()

    def step(self, now_us: int, offset_us: int = 0) -> int | None:
        if threading.get_ident() != self.tracer:
            raise NodeError("a run with programs must continue in the thread that started it")
        self.ns = EPOCH + now_us * 1000
        if offset_us * 1000 != self.offset:
            self.offset = offset_us * 1000
            for process in self.processes.values():
                process.told = -1
        watch, ready = self.watch, self.ready
        watch.step += 1
        try:
            if watch.step == 1:
                self._run(self.threads[self.pid], resume=False)
                self.take()
            while self.status is None:
                if self.unsent:
                    self.feed()
                due = self._wake()
                if not ready:
                    return None if due is None else (due - EPOCH) // 1000
                while ready and self.status is None:
                    self._run(thread := ready.popleft())
                    if self.watching and not ready:
                        self.notice_wakes(thread)
                self.take()
        except (OSError, OverflowError) as error:
            raise NodeError(watch.complaint or f"the program can no longer be traced: {error}") from None
        finally:
            watch.running = 0
        if watch.complaint:
            raise NodeError(watch.complaint)
        return None

    def _end(self) -> None:
        if hasattr(self, "watch"):
            self.watch.close()
        if self.pid and (self.threads or self.status is None):
            with contextlib.suppress(OSError):
                while True:                               # all its processes are in this group; see Stepped.stay
                    os.killpg(self.pid, signal.SIGKILL)
                    os.waitpid(-self.pid, ALL_THREADS)
        for process in self.processes.values():
            process.close()
        while self.copies:
            os.close(self.copies.pop())
        if self.files:
            self.files.close()
        self.pin.release()

    # ---- running

    def _run(self, thread: Thread, resume: bool = True) -> None:
        """Lets one thread run until it waits or ends. All this runs at each stop, so names are local."""
        process, registers, calls, unpack = thread.process, thread.registers, self.calls, linux.ARGUMENTS.unpack_from
        if process.told != self.ns and process.clock:
            self._tell_time(process)
        self.watch.running, passed = thread.tid, 0
        while True:
            tid = thread.tid
            if resume:
                ptrace(CONTINUE, tid, None, passed)
            who, status = os.waitpid(-self.pid, ALL_THREADS)
            resume, passed = True, 0
            if who != tid:
                status = self._status_for(thread, who, status)
            if status >> 16 != CALL:
                if (passed := self._event(thread, status)) == WAITS:
                    return
            elif process.clock:
                ptrace(GET_REGISTERS, tid, None, registers)
                fourth, fifth, third, second, first, number = unpack(registers)
                try:
                    result = calls[number](self, thread, first, second, third, fourth, fifth)
                except KeyError:                          # the sandbox relies on this: no stopped call passes unseen
                    result = -errno.ENOSYS
                except (OSError, OverflowError) as error:
                    result = _failure(error)
                if result is WAITS:
                    return
                if result is not None:
                    registers[NUMBER], registers[RESULT] = -1, result
                    ptrace(SET_REGISTERS, tid, None, registers)

    def _tell_time(self, process: Process) -> None:
        process.told = self.ns
        try:  # noqa: SIM105 - at each step
            os.pwrite(process.memory, struct.pack("qq", self.ns, self.offset), process.clock)
        except OSError:
            pass                                          # it has unmapped its stack, or has been killed

    def _status_for(self, thread: Thread, who: int, status: int) -> int:
        """Waits until the status is this thread's, and notes those of others on the way."""
        while who != thread.tid:
            if not os.WIFSTOPPED(status):
                if who in self.threads:
                    self._gone(self.threads[who], status)
            elif status >> 16 == linux.EXEC and who == thread.process.pid:        # exec gives it the first thread's id
                self._forget(self.threads[who])
                self.threads[who] = self.threads.pop(thread.tid)
                thread.tid = self.watch.running = who
                break
            else:
                self.early.add(who)
            who, status = os.waitpid(-self.pid, ALL_THREADS)
        return status

    def _event(self, thread: Thread, status: int) -> int:
        """Handles a stop that is no system call. Returns the signal with which the thread goes on, 0, or WAITS."""
        event, process = status >> 16, thread.process
        if not os.WIFSTOPPED(status):
            self._gone(thread, status)
            all_end = os.WIFSIGNALED(status) or thread.registers[NUMBER] == EXIT_GROUP
            if all_end and (first := self.threads.get(process.pid)):  # Linux reports it after all others
                self._gone(first, self._status_for(first, 0, 0))
            return WAITS
        if event == linux.EXEC:
            self._became(thread)
        elif event in (linux.FORK, linux.VFORK, linux.CLONE):
            child = self._born(thread)
            if event == linux.VFORK:
                child.borrows = True
                return self.park(thread, None, None, lambda: not child.borrows)
        elif not event:
            return self._signal(thread, os.WSTOPSIG(status))
        return 0

    def _signal(self, thread: Thread, number: int) -> int:
        registers = thread.registers
        ptrace(GET_REGISTERS, thread.tid, None, registers)
        if number == signal.SIGSTOP:                      # from the watcher: it is blocked, perhaps by a full output
            if self.take() or registers[NUMBER] < 0:
                return 0
            self.blocked += 1
            if self.blocked > limits.BLOCKED_CALLS:
                raise NodeError(f"the program keeps blocking in Linux system call {registers[NUMBER]}, which virtual "
                                "time does not support; run it in real time")
            return self.park(thread, self.ns + (TICK << self.blocked // 4)) if registers[RESULT] in INTERRUPTED else 0
        if number == signal.SIGSEGV and self._counted_cycles(thread):
            return 0
        return number

    def _counted_cycles(self, thread: Thread) -> bool:
        """Carries out rdtsc or rdtscp, if that is what raised the signal. Some runtimes seed their dice with it."""
        registers, process = thread.registers, thread.process
        with contextlib.suppress(OSError):
            if not process.clock:                         # still our Python, in which a profiler reads the clock
                process.attach()
            code = process.read(registers[linux.NEXT_INSTRUCTION], 3)
            if size := 2 if code[:2] == b"\x0f\x31" else 3 if code == b"\x0f\x01\xf9" else 0:
                cycles = self.reading(process) if process.clock else 0
                registers[linux.RDX], registers[RESULT] = divmod(cycles, 1 << 32)
                registers[linux.RCX] *= size == 2
                registers[linux.NEXT_INSTRUCTION] += size
                ptrace(SET_REGISTERS, thread.tid, None, registers)
                return True
        return False

    # ---- births and deaths

    def _born(self, parent: Thread) -> Process:
        message = ctypes.c_long()
        ptrace(linux.EVENT_MESSAGE, parent.tid, None, ctypes.byref(message))
        tid, process = message.value, parent.process
        if not Path(f"/proc/{process.pid}/task/{tid}").exists():
            process = self.processes[tid] = Process(tid, process, self.copies)
            process.attach()
        child = self.threads[tid] = Thread(tid, process)
        self.ready.append(child)
        if tid not in self.early and not os.WIFSTOPPED(status := self._status_for(child, 0, 0)):
            self._gone(child, status)
        self.early.discard(tid)
        most = self.start.threads or limits.THREADS
        if len(self.threads) > most or len(self.processes) > limits.PROCESSES:
            raise NodeError(f"the program has more than {most:,} threads or {limits.PROCESSES} processes; use a single "
                            "thread for many tasks, such as all retries")
        return process

    def _became(self, thread: Thread) -> None:
        """After an exec."""
        process, registers = thread.process, thread.registers
        process.attach()
        process.borrows = False
        if self.files is None:
            self.files = self.watch.disk = Disk(f"/proc/{process.pid}/cwd")
            self.files.sync_all()
        ptrace(GET_REGISTERS, thread.tid, None, registers)
        registers[linux.STACK] = clock.install(process, registers[linux.STACK], self.random.randbytes(16))
        ptrace(SET_REGISTERS, thread.tid, None, registers)
        self._tell_time(process)

    def _forget(self, thread: Thread) -> None:
        self.threads.pop(thread.tid, None)
        self.waiting.pop(thread, None)
        self.watching.pop(thread, None)
        thread.condition = thread.outcome = None
        if thread in self.ready:
            self.ready.remove(thread)

    def _gone(self, thread: Thread, status: int) -> None:
        self._forget(thread)
        process = thread.process
        if thread.tid != process.pid:                     # Linux has cleared a futex for whoever joins this thread
            for other in [one for one in self.waiting if one.futex and one.process is process]:
                with contextlib.suppress(OSError):
                    if other.futex and process.read(other.futex[0], 4) != other.futex[1]:
                        self.unpark(other, 0)
            return
        self.processes.pop(process.pid).close()
        process.borrows, self.signalled = False, True
        if process.pid == self.pid:
            self.status = os.waitstatus_to_exitcode(status)
            return
        self.zombies = [one for one in self.zombies if Path(f"/proc/{one.pid}").exists()] + [process]
        if len(self.zombies) > limits.THREADS:
            raise NodeError(f"the program has more than {limits.THREADS} terminated child processes that it has not "
                            "waited for")

    # ---- waiting

    def now(self, process: Process) -> int:
        """Its steady clock, which its own readings may have moved a little past ours."""
        last = int.from_bytes(os.pread(process.memory, 8, process.clock + clock.LAST), "little")
        return last if self.ns < last < self.ns + 1000 * LEAD else self.ns

    def reading(self, process: Process) -> int:
        """Reads that clock as the program does."""
        now = self.now(process) + clock.READING
        process.put(process.clock + clock.LAST, "q", now)
        return now

    def park(self, thread: Thread, until: int | None, outcome: Outcome | Callable[[], Outcome] = None,
             condition: Callable[[], Any] | None = None) -> int:
        """Leaves a thread stopped until a time, or until the condition holds. Polls and long waits end at a tick."""
        if until is not None:
            thread.polls = until - self.ns < self.polling
            grain = TICK if thread.polls or until - self.ns >= LONG_WAIT else SLACK
            until = (max(until, self.ns) // grain + 1) * grain
        thread.deadline = until
        thread.outcome, thread.condition, thread.idle = outcome, condition, 0
        self.waiting[thread] = None
        return WAITS

    def unpark(self, thread: Thread, outcome: Outcome | Callable[[], Outcome]) -> None:
        del self.waiting[thread]
        self.watching.pop(thread, None)
        if callable(outcome):
            try:
                outcome = outcome()
            except (OSError, OverflowError) as error:
                outcome = _failure(error)
        thread.futex = thread.condition = thread.outcome = None
        if outcome is not None:
            registers = thread.registers
            registers[NUMBER], registers[RESULT] = -1, outcome
            ptrace(SET_REGISTERS, thread.tid, None, registers)
        self.ready.append(thread)

    def notice_wakes(self, last_to_run: Thread) -> None:
        """Makes the watching threads ready whose futex has changed.

        To the program, such a thread was slow to begin its wait, and every user of futexes must allow for that.
        """
        for thread, (at, held) in list(self.watching.items()):
            try:
                if thread is not last_to_run and os.pread(thread.process.memory, 4, at) != held:
                    self.unpark(thread, -errno.EAGAIN)
            except OSError:
                self.unpark(thread, -errno.EFAULT)

    def _wake(self) -> int | None:
        """Makes threads ready whose wait is over, and returns the earliest deadline that remains."""
        now, due = self.ns, self._fire_timers() if self.timers else None
        for thread in list(self.waiting):
            deadline = thread.deadline
            if (deadline is not None and deadline <= now) or (thread.condition is not None and thread.condition()):
                self.unpark(thread, thread.outcome)
            elif deadline is not None and (due is None or deadline < due):
                if thread.polls and self.idle_us and not self.heard:
                    deadline = max(deadline, now + 1000 * self.idle_us)
                due = deadline if due is None else min(due, deadline)
        if self.signalled and not self.ready:
            self._interrupt()
        if len(self.copies) > 2 * limits.DESCRIPTORS:
            raise NodeError(f"the program's processes use more than {2 * limits.DESCRIPTORS} file descriptors")
        return due

    def _fire_timers(self) -> int | None:
        for name, (due, interval, effect) in list(self.timers.items()):
            if due < self.ns:
                if interval:
                    self.timers[name] = due + ((self.ns - due - 1) // interval + 1) * interval, interval, effect
                else:
                    del self.timers[name]
                with contextlib.suppress(OSError):
                    effect()
        return min(((due // (grain := TICK if interval else SLACK) + 1) * grain
                    for due, interval, _ in self.timers.values()), default=None)

    def _interrupt(self) -> None:
        """Ends the wait of the first thread for which a signal is pending. Linux then ends its call as usual."""
        for thread in sorted(self.waiting, key=lambda one: one.tid != one.process.pid):
            with contextlib.suppress(OSError):
                about = linux.status_of(thread.tid)
                own, shared, blocked, ignored, caught = (int(about[name], 16) for name in
                                                         ("SigPnd", "ShdPnd", "SigBlk", "SigIgn", "SigCgt"))
                if self.takes_signal(thread, (own | shared) & ~ignored & (caught | ~IGNORED_BY_DEFAULT), blocked):
                    self.unpark(thread, None)
                    return
        self.signalled = False

    def takes_signal(self, thread: Thread, pending: int, blocked: int) -> bool:
        raise NotImplementedError


def _failure(error: Exception) -> int:
    return -errno.EBADF if getattr(error, "errno", 0) == errno.EBADF else -errno.EFAULT
