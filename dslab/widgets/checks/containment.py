"""Protects the kernel from an answer that keeps allocating or that forks. It sets no limit on the kernel's process."""

import gc
import mmap
import os
import sys
import threading
import traceback
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager
from linecache import getline

from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.grading_mode import is_in_grader
from dslab.common.limits import ANSWER_MEMORY, MB
from dslab.common.memory import free_bytes, resident_bytes
from dslab.sim.frames import callers, is_cell, is_own_frame, module_name
from dslab.sim.watchdog import MemoryExceeded, memory_tests, watched
from dslab.widgets.progress.show import NotJudged

RESERVE = 200 * MB  # of the free memory, since an answer keeps allocating until it is stopped
SAMPLE = 4 * MB  # allocated beyond the limit, and traced to find the line

_ended: dict[int, mmap.mmap] = {}  # by a check's thread: a byte that it shares with its forks, and sets at its end


@contextmanager
def contained(name: str) -> Iterator[None]:
    """Surrounds a check of the exercise `name`, and raises `CheckFailed` if it has to be stopped."""
    thread, kernel = threading.get_ident(), os.getpid()
    if is_in_grader() or thread in memory_tests or not (before := resident_bytes(kernel)):
        yield
        return
    free, was_tracing = free_bytes(), tracemalloc.is_tracing()
    limit = min(ANSWER_MEMORY, max(free - RESERVE, free // 2))

    def is_exceeded() -> bool:
        if resident_bytes(kernel) - before <= limit or thread not in memory_tests:
            return False
        tracemalloc.start(16)  # calls deep, since the answer may allocate through a library
        return tracemalloc.get_traced_memory()[0] > SAMPLE

    _ended[thread], memory_tests[thread] = mmap.mmap(-1, 1), is_exceeded
    try:
        with watched(None):
            yield
    except MemoryExceeded as stop:
        failure = _failure(name, limit, _growing_line())
        traceback.clear_frames(stop.__traceback__)  # IPython keeps the last error, and so all that the answer holds
        gc.collect()
        raise failure from None
    finally:
        del memory_tests[thread]
        _ended.pop(thread)[0] = 1
        if not was_tracing:
            tracemalloc.stop()


def _growing_line() -> str:
    """Names the line of a cell that has allocated much of the sample, unless it is the check's own."""
    codes = [frame.f_code for frame in callers(sys._getframe())]
    in_check = {(code.co_filename, line) for code in codes for *_, line in code.co_lines()}
    for sample in tracemalloc.take_snapshot().statistics("traceback"):
        for file, line in ((place.filename, place.lineno) for place in reversed(sample.traceback)):
            if sample.size > SAMPLE / 10 and is_cell(file) and (file, line) not in in_check:
                return f" It was still allocating at line {line}, `{getline(file, line).strip()}`."
    return ""


def _failure(name: str, limit: int, where: str) -> CheckFailed:
    """Blames the answer only if the grader would stop it too."""
    growth = f"took more than {limit // MB} MB of memory"
    if where and limit == ANSWER_MEMORY:
        return wrong_answer(name, f"your answer {growth}, which is the grader's limit.{where}")
    reason = f"The check {growth}, so it was stopped without a verdict.{where}"
    if limit < ANSWER_MEMORY:
        reason += " Too little memory is free: close some programs and other notebooks, and check again."
    return NotJudged(name, reason)


def _after_fork() -> None:
    """Runs in each new process. One that the answer has forked ends when the answer returns or the check ends."""
    if ended := _ended.get(threading.get_ident()):
        stack = list(callers(sys._getframe(1)))
        check = next(up for up in stack if module_name(up).startswith("dslab.") or up.f_code.co_name == "<module>")
        if any(map(is_own_frame, stack[: stack.index(check)])):  # or else the course or the check's cell has forked
            check.f_trace = lambda *_: os._exit(0)  # a copy that went on checking would call the answer and fork again
            sys.settrace(lambda *_: None)
            threading.Thread(target=_exit_when, args=[ended], daemon=True).start()


def _exit_when(ended: mmap.mmap) -> None:
    while not ended[0]:
        threading.Event().wait(0.05)
    os._exit(0)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
