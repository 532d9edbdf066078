"""A service that is given by what one command does to the value of one key. Its answers are judged by a search.

The second word of a command is its key, and "read" returns {key: value}. As in the other services, keys are judged
apart. For each, there must be one order of its commands, each between its request and its answer, that explains all
answers. The guarantees differ in where a read may stand in that order:

    true answers    anywhere before its own answer
    nothing lost    a last read also stands after all that was answered before it began
    session         a client's read also stands after all that this client was told before
    fresh reads     every read stands after all that was answered before it began, which is linearizability
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from dslab.check.consistency import history as checked
from dslab.check.consistency.objects import ILLEGAL, Model
from dslab.check.consistency.wing_gong import Search
from dslab.project.briefs import READ, Brief, Operation
from dslab.sim import DslabError

STEPS = 1_000_000  # of one search; the reference design needs a few hundred
HINT_STEPS = 3_000  # of a search that only asks whether an answer is part of a conflict
_EVER = -1  # when a read that may be stale counts as begun

Apply = Callable[[Any, str, str], tuple[Any, Any]]
_Part = list[checked.Operation]  # the operations of one key; `line` is the place of each in the whole history


class UndecidedError(DslabError):
    """A history has too many orders to try them all."""


def _text(value: Any) -> str:
    """Equal for equal values, and tells True from 1."""
    return json.dumps(value, sort_keys=True)


class Keyed(Brief):
    """`apply(value, client, command)` returns the key's next value and the answer. A value is None at first."""

    def __init__(self, apply: Apply) -> None:
        self._apply = apply

    def _applied(self, value: str, client: str, command: str) -> tuple[str, str]:
        """On text, so that a function that changes its argument does no harm."""
        after, answer = self._apply(json.loads(value), client, command)
        return _text(after), _text(answer)

    def run(self, state: dict[str, Any], client: str, command: str) -> Any:
        if command == READ:
            return json.loads(_text({key: value for key, value in state.items() if value is not None}))
        key = command.split()[1]
        state[key], answer = map(json.loads, self._applied(_text(state.get(key)), client, command))
        return answer

    def untrue(self, one: Operation, history: Sequence[Operation]) -> str:
        """Only what is wrong with the form of the answer; `unexplained` finds the rest."""
        if one["command"] != READ:
            return ""
        if not isinstance(one["result"], dict):
            return "is not a dict of keys and values"
        keys = {other["command"].split()[1] for other in history if other["command"] != READ}
        return next((f"contains {key}, which no command mentions" for key in one["result"] if key not in keys), "")

    def unexplained(self, history: Sequence[Operation],
                    is_last: Callable[[Operation], bool]) -> Iterator[tuple[str, Operation, str]]:
        """For each key: the guarantees that break, each with the answer that no order reaches, and why.

        Raises:
            UndecidedError: a search is too long.
        """
        applied, last_reads = cache(self._applied), [is_last(operation) for operation in history]
        for part in _parts(history).values():
            if not self._stuck(part, applied):
                continue
            for name, client in _demands(part):
                if one := self._stuck(_held_to(name, client, part, last_reads), applied):
                    yield name, history[one.line or 0], _why(name, one)
                    if name == "true answers":
                        break

    def objection_to(self, wrong: Operation, guarantee: str, history: Sequence[Operation],
                     is_last: Callable[[Operation], bool]) -> Callable[[set[int]], object]:
        """Returns a test of whether an unexplained answer stays so if only the answers of some events have arrived."""
        applied, last_reads = cache(self._applied), [is_last(operation) for operation in history]
        part, client = next(
            (part, client) for part in _parts(history).values() for name, client in _demands(part)
            if name == guarantee and (stuck := self._stuck(_held_to(name, client, part, last_reads), applied))
            and stuck.completed == wrong["completed"])
        events = frozenset(operation.completed for operation in part if operation.completed is not None)

        @cache
        def has_no_order(kept: frozenset[int]) -> bool:
            end = max(kept)
            rest = [other if other.completed in kept else replace(other, completed=None, result=None) for other in part
                    if other.completed in kept or (other.do != READ and other.invoked < end)]
            search = self._search(_held_to(guarantee, client, rest, last_reads), applied)
            return kept == events or search.run(HINT_STEPS) is False

        return lambda kept: has_no_order(events & kept)

    def _search(self, part: _Part, applied: Callable[[str, str, str], tuple[str, str]]) -> Search:
        """A state is the value, and how many operations with a turn are placed."""
        def step(state: tuple[str, int], one: checked.Operation) -> Any:
            (value, placed), (client, command, turn) = state, one.argument
            after, answer = (value, value) if command == READ else applied(value, client, command)
            fits = turn in (None, placed) and one.result in (None, answer)
            return (after, placed + (turn is not None)) if fits else ILLEGAL

        free = [replace(one, do="in turn") if one.argument[2] is not None else one for one in part]
        return Search(Model(self.name, (_text(None), 0), step, frozenset({READ}), frozenset()), free)

    def _stuck(self, part: _Part, applied: Callable[[str, str, str], tuple[str, str]]) -> checked.Operation | None:
        """None if there is an order."""
        search = self._search(part, applied)
        if search.run(STEPS) is None:
            raise UndecidedError(f"{STEPS:,} steps were not enough to decide whether the answers for {part[0].key} are "
                                 f"right; the service {self.name} must spread its commands over more keys")
        return None if search.legal else part[search.stuck()]


def _parts(history: Sequence[Operation]) -> dict[str, _Part]:
    """A read belongs to every key. An open command has the result None, and an open read says nothing."""
    parts: dict[str, _Part] = defaultdict(list)
    keys = list(dict.fromkeys(one["command"].split()[1] for one in history if one["command"] != READ))
    for place, one in enumerate(history):
        client, command, result, completed = one["client"], one["command"], one["result"], one["completed"]
        reads = command == READ
        for key in [command.split()[1]] if not reads else () if completed is None else keys:
            answer = None if completed is None else _text(result.get(key) if reads else result)
            parts[key].append(checked.Operation(client, READ if reads else "change", key, (client, command, None),
                                                answer, one["invoked"], completed, line=place))
    return parts


def _demands(part: _Part) -> list[tuple[str, Any]]:
    """The guarantees that need an order each; "session" needs one for each client."""
    sessions = [("session", client) for client in dict.fromkeys(operation.process for operation in part)]
    return [("true answers", None), ("fresh reads", None), *sessions, ("nothing lost", None)]


def _held_to(guarantee: str, client: str, part: _Part, last_reads: Sequence[bool]) -> _Part:
    """Lets each read stand as early as a guarantee allows."""
    if guarantee == "fresh reads":
        return part
    part = [operation if operation.do != READ or (guarantee == "nothing lost" and last_reads[operation.line or 0])
            else replace(operation, invoked=_EVER) for operation in part]
    return _in_turn(part, client) if guarantee == "session" else part


def _why(guarantee: str, stuck: checked.Operation) -> str:
    what = f"shows {stuck.result[:100]} for {stuck.key}" if stuck.do == READ else f"is {stuck.result[:100]}"
    if guarantee == "true answers":
        return f"{what}, but no order of the commands for {stuck.key} explains both this and the other answers"
    if stuck.do != READ:
        return f"{what}, which is inconsistent with the earlier reads of {stuck.key}"
    return f"{what}, which is older than what {stuck.process if guarantee == 'session' else 'a client'} had been told"


def _in_turn(part: _Part, client: str) -> _Part:
    """Numbers a client's answered operations, so that they must be placed in its own order."""
    own = [one.line for one in part if one.process == client and one.completed is not None]
    turns = {line: turn for turn, line in enumerate(own)}
    return [replace(one, argument=(*one.argument[:2], turns[one.line])) if one.line in turns else one for one in part]
