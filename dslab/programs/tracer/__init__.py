"""Runs an unchanged program in virtual time: one thread at a time, and only when the simulator says so.

A seccomp filter makes Linux stop a thread at each system call that waits, reads a clock or draws random bytes. We are
the thread's tracer (ptrace). We answer the call, or leave the thread stopped until what it waits for has come. When all
threads wait, the step is over, and the simulator learns the earliest deadline. Computing takes no virtual time.

    linux.py        the filter, and a traced process: its memory and its descriptors
    clock.py        the clock inside the program, which it reads without a stop
    threads.py      which thread runs; births, deaths and signals
    waits.py        the system calls that wait
    storage.py      the system calls that open, rename and sync files
    calls.py        the other system calls; the table of all is dslab/common/system_calls.py
    watcher.py      notices a program that does not come back: it loops, blocks, or fills memory or disk
    processor.py    keeps tracer and programs on one processor, which makes a stop cheap

All that comes from a program is untrusted: a bad address gives EFAULT, and `../limits.py` bounds every count. But the
tracer is no sandbox. A program can do what its user can, unless the grader starts it behind a wall.

It needs Linux 5.6 or later on x86-64, and no compiler or privilege. Only the thread that started a program may step it.
Not virtual: the ids of threads and child processes, the times of files, /proc, and the instruction rdrand.
"""

from .calls import Stepped

__all__ = ["Stepped"]
