"""The exercises on threads: which systems `judge_threads` searches, and what it asks when one goes wrong."""

from __future__ import annotations

import ast
import linecache
import zlib
from collections.abc import Iterator, Sequence
from typing import Any

from dslab.sim import System
from dslab.sim.threads.marks import definition

from .protocol import Function, lock_users, table, two_eat_together

Trials = Iterator[tuple[str, System, dict[str, str]]]

LOCK = {
    "only_reads_and_writes": "How can a thread use `wants` and `turn` to find out whether it has to wait?",
    "one_at_a_time": "A thread enters the critical section as soon as `enter` returns. What should have kept the "
                     "second one waiting?",
    "right_result": "Only `critical` should change x. Which of your lines changes it too?",
    "all_wait": "Both threads want the lock. Which cell can decide that exactly one of them goes first?",
    "one_waits": "The other thread no longer wants the lock. How can the waiting thread see that?",
    "livelock": "Both threads keep retrying. Which cell can decide that exactly one of them goes first?",
}
LOCK_ALONE = {**LOCK, "one_waits": "Why should a thread wait if the other one does not want the lock?"}
TABLE = {
    "no_deadlock": "Each waiting philosopher holds a lock that another needs. What if two neighbours reached for the "
                   "same fork first?",
    "eats_with_both_forks": 'Is `memory["fed", me] = True` inside the `with` blocks of both forks?',
    "right_result": 'Every philosopher has to eat. Does each one reach `memory["fed", me] = True`?',
    "two_eat_together": "p0 and p2 share no fork. What makes one of them wait for the other?",
}
TABLE_ALONE = {
    **TABLE,
    "no_deadlock": "Which two forks does this philosopher need?",
    "one_waits": "Both forks are free. Why should this philosopher wait for somebody who may never come?",
}


def lock_trials(enter: Function, leave: Function, rounds: Sequence[tuple[int, int]] = ((1, 1), (2, 1))) -> Trials:
    """Yields the trials with which `judge_threads` tests your lock.

    Each trial is a tuple of a description, the system to explore, and the hints to show if the trial fails.

    Each thread is first tested alone, and then both are tested together.

    Args:
        enter, leave: your functions that acquire and release the lock.
        rounds: one pair per trial with both threads, which says how many times t0 and t1 take the lock.
    """
    for pair in [(1, 0), (0, 1), (2, 0), (0, 2), *rounds]:
        wishes = [f"t{me} wants the lock {'once' if count == 1 else 'twice' if count == 2 else f'{count} times'}"
                  if count else f"t{me} does not want the lock" for me, count in enumerate(pair)]
        yield f"{wishes[0]}, and {wishes[1]}.", lock_users(enter, leave, pair), LOCK if all(pair) else LOCK_ALONE


def table_trials(philosopher: Function, seats: Sequence[int] = (3, 4)) -> Trials:
    """Yields the trials with which `judge_threads` tests your `philosopher` function.

    Each trial is a tuple of a description, the system to explore, and the hints to show if the trial fails.

    For each table size in `seats`, every philosopher first eats alone, and then all of them sit at the table.
    """
    for size in seats:
        for me in range(size):
            yield f"p{me} is alone at a table with {size} seats.", table(philosopher, size, [me]), TABLE_ALONE
        system = table(philosopher, size)
        if size >= 4:
            system.eventually += (two_eat_together,)
        yield f"{size} philosophers sit at the table.", system, TABLE


def without_one_write(function: Function) -> Iterator[tuple[str, Function]]:
    """Yields copies of `function`, each of which omits one of its writes to the shared memory.

    Each item is a pair of the omitted assignment, as text, and the function without it.
    """
    tree, lines = definition(function)
    text = "\n" * (min(lines) - 1) + "\n".join(lines.values()) + "\n"
    writes = [node for node in ast.walk(ast.parse(text))
              if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Subscript)]
    for write in sorted(writes, key=lambda node: node.lineno):
        statement = ast.get_source_segment(text, write) or ""
        rows = text.splitlines(keepends=True)
        shorter = "".join(rows[:write.lineno - 1]) + "".join(rows[write.lineno - 1:]).replace(statement, "pass", 1)
        file = f"<{tree.name} {zlib.crc32(shorter.encode())}>"
        linecache.cache[file] = (len(shorter), None, shorter.splitlines(keepends=True), file)
        names: dict[str, Any] = dict(function.__globals__)
        exec(compile(shorter, file, "exec"), names)
        yield statement, names[tree.name]
