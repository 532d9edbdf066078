"""Judges registers that were read from a file, which does not say what they held at first.

A completed read of nil found an empty register. Unless `initial` is given, each register may begin empty or at 0,
because recorded tests do both. The judges know only one initial value, so each register's own is renamed to it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .history import LEGAL, OK, UNKNOWN, VIOLATION, HistoryVerdict, Operation, told
from .objects import READ, model_of

MOST_TRIES = 200  # of other beginnings; only registers that show both nil and 0 need any

Register = tuple[Any, Any]  # an operation's key, and the name within a transaction or None
Judge = Callable[[Sequence[Operation], Any], HistoryVerdict]  # of operations and an initial state
Rename = Callable[[Register, Any], Any]


@dataclass(frozen=True)
class _Named:
    """Stands for a register's first value, or for nil where that is not the first. It prints as the file has it."""

    is_first: bool
    text: str = field(default="", compare=False)

    def __str__(self) -> str:
        return self.text


_FIRST = _Named(is_first=True)


def judge_registers(
    check: Callable[..., HistoryVerdict],
    operations: Sequence[Operation],
    model: str,
    initial: Any = ...,
    **options: Any,
) -> HistoryVerdict:
    """Returns the verdict of `check`, whose `why` also says what was assumed, and whether Knossos would disagree."""

    def judge(renamed: Sequence[Operation], first_state: Any) -> HistoryVerdict:
        return check(renamed, model, initial=first_state, **options)

    model_of(operations, model)  # refuses operations of another shape
    verdict = _judge(operations, model, initial, judge, reads_nil=True)
    why = verdict.why if initial is not ... else f"{verdict.why}. Each register may start empty or at 0"
    may_rest_on_nil = verdict.verdict == VIOLATION and any(map(_has_read_nil, operations))
    if may_rest_on_nil and _judge(operations, model, initial, judge, reads_nil=False).verdict == LEGAL:
        why += ". A read of nil means an empty register; Knossos ignores such reads and would find no violation"
    return verdict._replace(why=why)


def _judge(operations: Sequence[Operation], model: str, initial: Any, judge: Judge, reads_nil: bool) -> HistoryVerdict:
    """Judges with the given beginning, or searches for one. Without `reads_nil`, a read of nil says nothing."""
    expected: dict[Register, set[Any]] = defaultdict(set)
    for operation in operations:
        for register, value in _expectations(operation):
            expected[register].add(value)
    is_multi = model == "multi-register"
    first_state = tuple({name: _FIRST for _, name in expected}.items()) if is_multi else _FIRST

    def judge_from(beginning: Callable[[Register], Any]) -> HistoryVerdict:
        def rename(register: Register, value: Any) -> Any:
            is_first = value == beginning(register)
            return _Named(is_first, told(value)) if is_first or value is None else value

        return judge([_renamed(operation, rename, reads_nil) for operation in operations], first_state)

    if initial is not ...:
        return judge_from(lambda register: dict(initial).get(register[1]) if is_multi else initial)
    return _search(operations, expected, lambda at_zero: judge_from(lambda known: 0 if known in at_zero else None))


def _search(
    operations: Sequence[Operation],
    expected: dict[Register, set[Any]],
    judge_with_zeros: Callable[[frozenset[Register]], HistoryVerdict],
) -> HistoryVerdict:
    """Looks for registers to begin at 0 so that the history is legal; all others begin empty.

    A violation's smallest part fails whatever else happened, so only a register of that part can mend it.
    """
    surely_zero = frozenset(register for register, values in expected.items() if 0 in values and None not in values)
    doubtful = [register for register, values in expected.items() if 0 in values and None in values]
    waiting, seen = [surely_zero], {surely_zero}
    reported: HistoryVerdict | None = None
    for _ in range(MOST_TRIES):
        at_zero = waiting.pop()
        verdict = judge_with_zeros(at_zero)
        if verdict.verdict != VIOLATION:
            return verdict
        blamed = _blamed_registers(operations, verdict)
        others = [at_zero | {register} for register in doubtful if register in blamed]
        if reported is None or not blamed & (at_zero - surely_zero):  # a second choice explains a failure badly
            caveat = ", if the register starts empty; the history also fails if it starts at 0" if others else ""
            reported = verdict._replace(why=verdict.why + caveat)
        waiting += [other for other in others if other not in seen]
        seen.update(others)
        if not waiting:
            return reported
    why = (
        f"still undecided after trying {MOST_TRIES} choices of initial register values; pass `initial` to check_history"
    )
    return HistoryVerdict(UNKNOWN, verdict.consistency, verdict.model, why=why)


def _blamed_registers(operations: Sequence[Operation], violation: HistoryVerdict) -> set[Register]:
    part = [operations[index] for index in violation.smallest] or operations
    if violation.consistency == "linearizable" and violation.stuck is not None:  # it judges each key apart
        part = [operation for operation in part if operation.key == operations[violation.stuck].key]
    return {register for operation in part for register, _ in _expectations(operation)}


def _expectations(operation: Operation) -> Iterator[tuple[Register, Any]]:
    """Yields each register whose content matters to an operation, with a value that would suit it."""
    register = (operation.key, None)
    if operation.do == "read" and operation.status == OK:
        yield register, operation.result
    elif operation.do == "cas" and operation.result is False:  # refused: the other beginning would suit it
        yield register, 0 if operation.argument[0] is None else None
    elif operation.do == "cas":
        yield register, operation.argument[0]
    elif operation.do == "txn" and operation.status == OK:
        yield from (((operation.key, name), value) for do, name, value in operation.result or () if do in READ)


def _has_read_nil(operation: Operation) -> bool:
    return operation.do != "cas" and any(value is None for _, value in _expectations(operation))


def _renamed(operation: Operation, rename: Rename, reads_nil: bool) -> Operation:
    """Returns the operation with its values renamed."""
    if operation.do == "txn":
        return _renamed_transaction(operation, rename, reads_nil)
    register = (operation.key, None)
    if operation.do == "write":
        return _with(operation, "argument", rename(register, operation.argument))
    if operation.do == "cas":
        return _with(operation, "argument", tuple(rename(register, value) for value in operation.argument))
    if operation.status != OK:
        return operation
    if operation.result is None and not reads_nil:
        return replace(operation, status=UNKNOWN, completed=None)
    return _with(operation, "result", rename(register, operation.result))


def _with(operation: Operation, attribute: str, value: Any) -> Operation:
    """Copies an operation only if it changes, since a history may have a million."""
    return operation if value == getattr(operation, attribute) else replace(operation, **{attribute: value})


def _renamed_transaction(operation: Operation, rename: Rename, reads_nil: bool) -> Operation:
    """The model takes None for a read without an answer, so the nils of a question stay as they are."""

    def renamed_parts(parts: Any, with_nil: bool) -> tuple[Any, ...]:
        return tuple(
            (do, name, value if do in READ and value is None and not with_nil else rename((operation.key, name), value))
            for do, name, value in parts
        )

    result = operation.result and renamed_parts(operation.result, with_nil=reads_nil)
    return replace(operation, argument=renamed_parts(operation.argument, with_nil=False), result=result)
