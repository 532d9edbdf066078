"""Finds a type of operation that never succeeds. A store that refuses all writes breaks no consistency model.

Source: the `stats` checker of Jepsen, which demands one success for each type of operation.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from .history import OK, Operation
from .transactions import READS

ENOUGH_ATTEMPTS = 5  # fewer may all fail by chance
MAY_ALWAYS_FAIL = "cas"  # every comparison may fail, and a quorum store has no cas at all

Tally = Counter[tuple[str, bool]]  # operations, by their type and by whether they succeeded


def type_of(operation: Operation) -> str:
    """Returns the type of an operation. Transactions that write are a type of their own."""
    if operation.do != "txn" or not isinstance(operation.argument, list | tuple):
        return operation.do
    writes = any(isinstance(step, list | tuple) and step and step[0] not in READS for step in operation.argument)
    return "txn with a write" if writes else "txn"


def tally(operations: Iterable[Operation]) -> Tally:
    """Counts the successes and failures of each type. The tallies of several histories can be added."""
    return Counter((type_of(operation), operation.status == OK) for operation in operations)


def never_succeeded(outcomes: Tally) -> str:
    """Names a type of operation that was attempted often enough and never succeeded. Returns "" if there is none."""
    for (name, _), attempts in sorted(outcomes.items()):
        if attempts >= ENOUGH_ATTEMPTS and name != MAY_ALWAYS_FAIL and not outcomes[name, True]:
            return f"none of the {attempts:,} requests of type {name} succeeded"
    return ""
