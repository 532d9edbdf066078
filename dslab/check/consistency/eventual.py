"""Eventual consistency: if nobody writes an object any more, all reads return its last value in the end.

Source: W. Vogels, Eventually Consistent, CACM 52(1), 2009; D. Terry et al., Session Guarantees for Weakly Consistent
Replicated Data, PDIS 1994, section 2. This is a liveness property, so no finite history breaks it, unless somebody says
when "the end" is: here, `quiet` after the last write of an object has been answered. An object with a write that was
never answered is never quiet, for that write may still arrive.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Sequence
from typing import Any

from .history import FAILED, LEGAL, OK, VIOLATION, HistoryVerdict, Operation, in_order, told
from .objects import Model, model_of

NAME = "eventual"


def check(operations: Sequence[Operation], model: str = "register", quiet: int | None = None,
          initial: Any = ...) -> HistoryVerdict:
    """Whether all reads of an object that began after its quiet time return its last value.

    Args:
        operations: the history; anything that is no read counts as a write.
        model: the kind of object, a name in objects.MODELS.
        quiet: how long after the answer to the last write, in units of the operations, reads may differ;
            None if there is no limit, and then every history is right.
        initial: what every object holds at the start; as the model says if not given.

    Returns:
        If not: `stuck` is the first read that disagrees, `smallest` that read and the one it disagrees with.

    Raises:
        HistoryError: the model does not know an operation.
    """
    kind = model_of(operations, model, initial)
    if quiet is None:
        return HistoryVerdict(LEGAL, NAME, model, why="no finite history violates it: all reads may still agree later")
    objects = _last_of_each(operations, kind)
    judged = 0
    for key, (writes, reads) in objects.items():
        since = _quiet_since(writes)
        if since is None:
            continue
        late = [i for i in reads if operations[i].invoked > since + (quiet if writes else 0)]
        judged += len(late)
        of = "" if key is None else f" of {told(key)}"
        for i in late:
            first, wrong = operations[late[0]], operations[i]
            if _seen(kind, wrong) != _seen(kind, first):
                why = f"`{wrong}` disagrees with `{first}`, although the last write{of} had already completed"
                return _violation(model, i, (late[0], i), why, judged)
        if late and not _possible(kind, writes, operations[late[0]]):
            why = (f"`{operations[late[0]]}` comes after the last write{of}, but no final write could have left that "
                   "value")
            return _violation(model, late[0], (late[0],), why, judged)
    why = "all reads after the last writes agree" if judged else "no read came after the last writes"
    return HistoryVerdict(LEGAL, NAME, model, why=why, tried={"objects": len(objects), "late reads": judged})


def _last_of_each(operations: Sequence[Operation], model: Model) -> dict[Any, tuple[deque[Operation], list[int]]]:
    """For each object its writes from the first that no later one replaced, and the reads since the last one began."""
    objects: dict[Any, tuple[deque[Operation], list[int]]] = defaultdict(lambda: (deque(), []))
    for i in in_order(operations):
        if (one := operations[i]).status == FAILED:
            continue
        writes, reads = objects[one.key]
        if not _reads(model, one):
            while writes and writes[0].status == OK and (end := writes[0].completed) is not None and end < one.invoked:
                writes.popleft()
            writes.append(one)
            reads.clear()
        elif one.do in model.reads and one.status == OK:
            reads.append(i)
    return objects


def _violation(model: str, stuck: int, part: tuple[int, ...], why: str, judged: int) -> HistoryVerdict:
    return HistoryVerdict(VIOLATION, NAME, model, None, stuck, part, why, {"late reads": judged})


def _reads(model: Model, one: Operation) -> bool:
    return one.do in model.reads or (one.do == "cas" and one.result is False and one.status == OK)


def _quiet_since(writes: Sequence[Operation]) -> int | None:
    """When the last write was answered; None while one is open, -1 if there is none."""
    ends = [one.completed for one in writes if one.status == OK]
    if len(ends) < len(writes) or None in ends:
        return None
    return max((end for end in ends if end is not None), default=-1)


def _seen(model: Model, one: Operation) -> Any:
    """What a read answered; a read of a set answers it in any order."""
    return frozenset(one.result or ()) if model.name == "set" else one.result


def _possible(model: Model, writes: Sequence[Operation], read: Operation) -> bool:
    """Whether one of the last writes can have left what was read; of other objects only agreement counts."""
    if model.name not in ("register", "cas-register"):
        return True
    if not writes:
        return read.result == model.initial
    begun = max(one.invoked for one in writes)            # a write that had ended by then was replaced
    return any(model.shows(read, value) for one in writes if one.completed is None or one.completed >= begun
               for value in model.wrote(one))
