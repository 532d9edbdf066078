"""Histories that a student writes down as text, and what checkers say about them."""

from __future__ import annotations

import re
from collections.abc import Sequence

from dslab.check.consistency.history import OK, UNKNOWN, Operation, check_history
from dslab.sim import DslabError
from dslab.sim.wording import count

from .own_checker import STEPS, Rule, Shortcut, possible_next, search

GUARANTEES = ("linearizable", "sequential", "causal", "pram", "read your writes", "monotonic reads")
_ALLOWS = {"ok": "allows it", "violation": "forbids it"}
_LINE = re.compile(r"(\w+) (write|read)s (\w+) ?= ?(\d+|None)(?: from (\d+) to (\d+|\?))?")


def history_from(text: str) -> list[Operation]:
    """Turns a history written as `text` into a list of `Operation` objects, and returns the list.

    Write one operation per line, such as "c1 writes x=1 from 0 to 5" or "c2 reads x=None". A write that has no reply
    ends with "to ?". An operation without times begins when all earlier replies have arrived.

    Raises:
        DslabError: a line is not such an operation, or there is none.
    """
    history: list[Operation] = []
    for line in filter(None, (" ".join(one.split()) for one in text.splitlines())):
        free = max(((one.completed or one.invoked) + 1 for one in history), default=0)
        history.append(_operation(line, free))
    if not history:
        raise DslabError('the history is empty; add a line such as "c1 writes x=1"')
    return history


def _operation(line: str, free: int) -> Operation:
    found = _LINE.fullmatch(line)
    if not found:
        raise DslabError(f'"{line}" is not an operation; write "c1 writes x=1" or "c2 reads x=1 from 3 to 8"')
    client, do, key, written, since, until = found.groups()
    value = None if written == "None" else int(written)
    start = int(since or free)
    end = None if until == "?" else int(until or free + 1)
    if end is None and do == "read":
        raise DslabError(f'"{line}" has a value but no reply; give it an end time')
    if end is not None and end <= start:
        raise DslabError(f'"{line}" must end after it begins')
    argument, result = (value, None) if do == "write" else (None, value)
    return Operation(client, do, key, argument, result, start, end, UNKNOWN if end is None else OK)


def print_guarantees(history: Sequence[Operation]) -> None:
    """Prints whether each of six consistency models, from linearizability to monotonic reads, allows `history`."""
    for name in GUARANTEES:
        verdict = check_history(history, "register", name).verdict
        print(f"{name.replace('pram', 'PRAM'):18}{_ALLOWS.get(verdict, 'is undecided')}")


def print_search(history: Sequence[Operation], rule: Rule = possible_next,
                 shortcut: Shortcut = lambda *_: False) -> None:
    """Searches for a linearization of `history` with your rules, and prints the result and whether it is correct.

    Args:
        history: a list of operations on one key.
        rule: `rule(operation, remaining)` returns whether `operation` may come next.
        shortcut: `shortcut(operation, before, after)` gets the register's states before and after an operation, and
            returns True if no other operation needs to be tried in its place.

    Raises:
        DslabError: the history has several keys.
    """
    if len({one.key for one in history}) > 1:
        raise DslabError("this checker supports only one key; use x in every line")
    try:
        order, steps = search(history, rule, shortcut)
    except NotImplementedError:
        print("Answer the exercise first, and then run this cell again.")
        return
    if steps > STEPS:
        print(f"The checker gives up after {STEPS:,} steps.")
        return
    told = "no order" if order is None else "an order"
    print(f"The checker finds {told} in {count(steps, 'step')}.")
    for number, one in enumerate(order or (), start=1):
        print(f"  {number}. {one.process} {one.do}s {one.key}={one.argument if one.do == 'write' else one.result}")
    linearizable = check_history(history).verdict == "ok"
    print(f"That is {'correct' if linearizable == (order is not None) else 'WRONG'}: "
          f"the history is {'' if linearizable else 'not '}linearizable.")
