"""A command such as "write 3 7" as the body of a request, and the result that an answer gives it."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

from dslab.sim import NodeError, ScheduleError

# Each workload's commands, by example.
EXAMPLES: dict[str, tuple[str, ...]] = {
    "echo": ("echo hello",),
    "unique-ids": ("generate",),
    "broadcast": ("broadcast 1000", "read"),
    "g-set": ("add 1000", "read"),
    "g-counter": ("add 3", "read"),
    "pn-counter": ("add -3", "read"),
    "lin-kv": ("write 3 7", "read 3", "cas 3 7 8"),
    "txn-list-append": ("txn r 3, append 3 1000",),
    "txn-rw-register": ("txn r 3, w 3 1000",),
    "kafka": ("send 3 1000", "poll 3 0", "commit_offsets 3 0", "list_committed_offsets 3"),
}
WORKLOADS = tuple(EXAMPLES)
CONVERGING = ("broadcast", "g-set", "g-counter", "pn-counter", "kafka")      # these end with a calm and last reads
CALM_MS = 10_000
LAST_POLL_TRIES = 10                                       # empty last polls, after which a message counts as lost
LAST = "last read"                                         # a command that starts with "last " comes after the calm
NO_ANSWER, NOT_DONE = "failed", "not done"                 # results: it may have happened; it has not happened
CERTAIN = frozenset({1, 10, 11, 12, 14, 20, 21, 22, 30})   # error codes that say: it has not happened
LARGEST_DELTA = 1_000_000                                  # the counters' judge keeps a bit for each possible sum

_NUMBERS: dict[str, dict[str, tuple[str, ...]]] = {        # the fields of the requests that hold only numbers
    "unique-ids": {"generate": ()},
    "broadcast": {"broadcast": ("message",), "read": ()},
    "g-set": {"add": ("element",), "read": ()},
    "g-counter": {"add": ("delta",), "read": ()},
    "pn-counter": {"add": ("delta",), "read": ()},
    "lin-kv": {"read": ("key",), "write": ("key", "value"), "cas": ("key", "from", "to")},
}
_RESULTS = {"echo": "echo", "generate": "id", "read": "value", "txn": "txn", "send": "offset", "poll": "msgs",
            "list_committed_offsets": "offsets"}
_REFUSALS = {("read", 20): None, ("cas", 20): False, ("cas", 22): False}     # errors that are results of lin-kv


def check_workload(workload: str) -> None:
    """Raises a NodeError if there is no such workload."""
    if workload not in WORKLOADS:
        raise NodeError(f"there is no workload {workload!r}; choose from {', '.join(WORKLOADS)}")


def is_last(command: Any) -> bool:
    """Whether this is one of the reads after the calm."""
    return isinstance(command, str) and command.startswith("last ")


def request(workload: str, command: Any) -> tuple[dict[str, Any], str | None]:
    """The body for a command, and the field of the answer that holds the result.

    A transaction may also be a list such as [["r", 3, None], ["w", 3, 7]].

    Raises:
        ScheduleError: the workload has no such command.
    """
    try:
        text = command if isinstance(command, str) else "txn " + ", ".join(
            " ".join(str(word) for word in part if word is not None) for part in command)
        kind, _, rest = text.strip().removeprefix("last ").partition(" ")
        body = {"type": kind, **_fields(workload, kind, rest)}
    except (KeyError, TypeError, ValueError):
        examples = " or ".join(f'"{example}"' for example in EXAMPLES[workload])
        raise ScheduleError(f"{shortly(command)} is not a valid {workload} command; use a command such as "
                            f"{examples}") from None
    least = 0 if workload == "g-counter" else -LARGEST_DELTA
    if not least <= body.get("delta", 0) <= LARGEST_DELTA:
        raise ScheduleError(f"{workload} can only add numbers from {least:,} to {LARGEST_DELTA:,}, not "
                            f"{body['delta']:,}")
    return body, "messages" if (workload, kind) == ("broadcast", "read") else _RESULTS.get(kind)


def _fields(workload: str, kind: str, rest: str) -> dict[str, Any]:
    words = rest.split()
    if workload == kind == "echo":
        return {"echo": rest}
    if workload.startswith("txn") and kind == "txn":
        change = "append" if workload == "txn-list-append" else "w"
        return {"txn": [_part(change, *part.split()) for part in rest.split(",")]}
    if workload == "kafka" and kind == "send":
        key, message = words
        return {"key": key, "msg": int(message)}
    if workload == "kafka" and kind in ("poll", "commit_offsets"):
        return {"offsets": dict(zip(words[::2], map(int, words[1::2]), strict=True))}
    if workload == "kafka" and kind == "list_committed_offsets":
        return {"keys": words}
    return dict(zip(_NUMBERS[workload][kind], map(int, words), strict=True))


def _part(change: str, do: str, key: str, value: str | None = None) -> list[Any]:
    if do != ("r" if value is None else change):
        raise ValueError(do)
    return [do, int(key), None if value is None else int(value)]


def result_of(workload: str, command: Any, answer: Mapping[str, Any], sender: str) -> Any:
    """What an answer means for the history.

    Raises:
        NodeError: the answer has not the form that the protocol demands.
    """
    asked, field = request(workload, command)
    kind: str = asked["type"]
    code: Any = answer.get("code", 0)                      # Maelstrom's library for Go leaves a 0 out
    if answer.get("type") == "error":
        if is_whole(code):
            refusals = _REFUSALS if workload == "lin-kv" else {}
            return refusals.get((kind, code), NOT_DONE if code in CERTAIN else NO_ANSWER)
        demand = 'an error needs a whole number as its "code"'
    elif answer.get("type") != f"{kind}_ok":
        demand = f'the "type" must be "{kind}_ok" or "error"'
    elif field is None:
        return True
    elif field not in answer:
        demand = f'the field "{field}" is missing'
    elif form := _lacking_form(workload, asked, answer[field]):
        demand = f'"{field}" must be {form}'
    else:
        return f'"{answer[field]}"' if _looks_unanswered(answer[field]) else answer[field]
    raise NodeError(f"{sender} answered {shortly(asked)} with {shortly(answer)}, but {demand}")


def value_of(result: Any) -> Any:
    """The value in an answer. `result_of` puts quotes around a text that could be taken for the lack of a result."""
    return result[1:-1] if _looks_unanswered(result) else result


def _looks_unanswered(value: Any) -> bool:
    return isinstance(value, str) and value.strip('"') in (NO_ANSWER, NOT_DONE)


def _lacking_form(workload: str, asked: Mapping[str, Any], value: Any) -> str | None:
    """The form that a result must have, if it has another."""
    kind = asked["type"]
    if kind == "send" or workload.endswith("counter"):
        return None if is_whole(value) else "a whole number"
    if workload in ("broadcast", "g-set"):
        return None if _is_list(value) else "a list"
    if kind == "list_committed_offsets":
        fits = isinstance(value, Mapping) and all(map(is_whole, value.values()))
        return None if fits else "an object with a whole number for each key"
    if kind == "poll":
        fits = isinstance(value, Mapping) and all(map(_is_log, value.values()))
        return None if fits else "an object with a list of pairs [whole number, message] for each key"
    if kind == "txn":
        lists = workload == "txn-list-append"
        fits = _is_list(value, len(asked["txn"])) and all(
            _completes(part, done, lists) for part, done in zip(asked["txn"], value, strict=True))
        return None if fits else f"the request's list, with {'a list' if lists else 'a value'} or null in each read"
    return None


def _completes(part: list[Any], done: Any, lists: bool) -> bool:
    same = 2 if part[0] == "r" else 3
    return (_is_list(done, 3) and done[0] == part[0] and list(map(comparable, done[1:same])) == part[1:same]
            and (part[0] != "r" or not lists or _is_list(done[2])))


def _is_log(value: Any) -> bool:
    return _is_list(value) and all(_is_list(pair, 2) and is_whole(pair[0]) for pair in value or ())


def _is_list(value: Any, length: int | None = None) -> bool:
    """Null counts as an empty list, because Go writes one so."""
    return (value is None or isinstance(value, (list, tuple))) and length in (None, len(value or ()))


def is_whole(value: Any) -> bool:
    """Whether this is an integer of JSON, which true is not."""
    return type(value) is int


def comparable(value: Any) -> Any:
    """A value of JSON that can be looked up. All but integers and null become their text: true, "1" and 1 differ."""
    return value if value is None or type(value) is int else json.dumps(value, sort_keys=True)


def shortly(value: Any) -> str:
    """A value as JSON, for a sentence."""
    return re.sub(r"(?<=^.{160}).{4,}", "...", json.dumps(value, default=str))
