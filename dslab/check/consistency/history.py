"""Histories: what clients asked, when, and what they were told; and the question whether a model allows that.

Source: M. Herlihy, J. Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12(3), 1990,
section 2: a history is a sequence of invocations and responses; one that is open may have taken effect or not.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from typing import Any, NamedTuple

from dslab.sim import DslabError, Trace
from dslab.sim.collector import uncollected
from dslab.sim.user_warnings import warn_user

ANSWERS = ("read", "get", "dequeue", "drain", "generate")        # operations that are told something
OK, FAILED, UNKNOWN = "ok", "failed", "unknown"                 # of an operation
LEGAL, VIOLATION = "ok", "violation"                            # of a history; or UNKNOWN
SIMPLE = frozenset({type(None), int, float, str})               # the types of values that need no conversion

# Who judges a consistency: its module and its function of (operations, model, **options) -> HistoryVerdict.
CONSISTENCY: dict[str, tuple[str, str]] = {
    "linearizable": ("dslab.check.consistency.linearizable", "check"),
    "sequential": ("dslab.check.consistency.sequential", "check"),
    "causal": ("dslab.check.consistency.causal", "causal"),
    "pram": ("dslab.check.consistency.causal", "pram"),
    "read your writes": ("dslab.check.consistency.causal", "read_your_writes"),
    "monotonic reads": ("dslab.check.consistency.causal", "monotonic_reads"),
    "monotonic writes": ("dslab.check.consistency.causal", "monotonic_writes"),
    "writes follow reads": ("dslab.check.consistency.causal", "writes_follow_reads"),
    "monotonic reads + monotonic writes": ("dslab.check.consistency.causal", "monotonic"),
    "monotonic reads + writes follow reads": ("dslab.check.consistency.causal", "following"),
    "eventual": ("dslab.check.consistency.eventual", "check"),
    "read committed": ("dslab.check.consistency.transactional", "read_committed"),
    "read atomic": ("dslab.check.consistency.transactional", "read_atomic"),
    "snapshot isolation": ("dslab.check.consistency.transactional", "snapshot_isolation"),
    "serializable": ("dslab.check.consistency.transactional", "serializable"),
    "strict serializable": ("dslab.check.consistency.transactional", "strict_serializable"),
    "bank": ("dslab.check.consistency.workloads", "bank"),
    "set": ("dslab.check.consistency.workloads", "set_"),
    "long-fork": ("dslab.check.consistency.workloads", "long_fork"),
    "total-queue": ("dslab.check.consistency.elements", "total_queue"),
    "unique-ids": ("dslab.check.consistency.elements", "unique_ids"),
    "set-full": ("dslab.check.consistency.elements", "set_full"),
}
_BEGINNINGS = "dslab.check.consistency.beginnings"      # asks these judges about registers from a file:
_JUDGES_OF_REGISTERS = (".linearizable", ".sequential", ".causal", ".eventual")


class HistoryError(DslabError):
    """A history that cannot be one, or a question that cannot be asked of it."""


@dataclass(frozen=True, slots=True)
class Operation:
    """One client operation in a history.

    Attributes:
        process: the client that issued it. Each client issues one operation at a time.
        do: the kind of operation: "read", "write", "cas" (compare-and-set), "get", "put", "append", "acquire",
            "release", "add", "remove", "txn" (transaction), "enqueue", or another that the `model` passed to
            `check_history` supports.
        key: the object that it acts on, or None if there is only one. Objects with different keys are independent.
        argument: the value to write, or None for a read. A "cas" takes the pair (expected value, new value), and a
            "txn" takes a list of steps [do, key, value].
        result: the reply. For a "cas", it is True if the register held the expected value, and False otherwise.
        invoked, completed: when the operation began and ended, as integers that increase with real time. `completed` is
            None if the operation has not ended.
        status: "ok" if the operation completed, "failed" if it certainly never took effect, or "unknown" if it may take
            effect at any time after `invoked`, or never.
        line: the operation's line number, if the history was read from a file.

    Example:
        >>> from dslab import Operation, check_history
        >>> write = Operation("c1", "write", "x", argument=1, result=None, invoked=0, completed=10)
        >>> stale = Operation("c2", "read", "x", argument=None, result=None, invoked=20, completed=30)
        >>> check_history([write, stale]).verdict
        'violation'
        >>> check_history([write, stale], consistency="sequential").verdict
        'ok'
    """

    process: Any
    do: str
    key: Any
    argument: Any
    result: Any
    invoked: int
    completed: int | None
    status: str = OK
    line: int | None = None

    def __str__(self) -> str:
        """As one would say it, such as "c1 read x: 1"."""
        what = [str(self.process), self.do]
        if self.key is not None:
            what.append(str(self.key))
        if self.do == "cas" and isinstance(self.argument, tuple) and len(self.argument) == 2:
            what.append(f"{told(self.argument[0])} to {told(self.argument[1])}")
        elif self.do == "txn":
            what.append(told(self.result if self.status == OK else self.argument))
        elif self.argument is not None or self.do in ("write", "put"):
            what.append(told(self.argument))
        if self.status != OK:
            return " ".join(what) + (": not done" if self.status == FAILED else ": never answered")
        if self.do == "cas":
            return " ".join(what) + (": done" if self.result else ": refused")
        return " ".join(what) + (f": {told(self.result)}" if self.do in ANSWERS else "")


class HistoryVerdict(NamedTuple):
    """The result of checking a history against a consistency model. It is true only if its verdict is "ok".

    Attributes:
        verdict: "ok", "violation" or "unknown".
        consistency, model: the consistency model and the kind of object that were checked.
        witness: if the verdict is "ok", the indices of the operations in an order that the model allows. Operations
            that are missing from this order never took effect.
        stuck: after a "violation", the index of an operation that fits into no valid order, although all operations
            that ended before it do.
        smallest: after a "violation", the indices of a minimal set of operations that violates the model, in the order
            of their invocation.
        why: a sentence that explains the verdict. If a register's history was read from a file, further sentences say
            what the checker assumed about it.
        tried: how much was searched, such as {"steps": 120, "keys": 3}.
        details: further results that depend on the consistency model. For transactions, {"anomalies": ["G-single"]}
            names the anomalies found. For causal consistency, {"views": {"c1": [0, 2]}} says that c1 could have seen
            operation 0 and then operation 2.
    """

    verdict: str
    consistency: str = "linearizable"
    model: str = "register"
    witness: tuple[int, ...] | None = None
    stuck: int | None = None
    smallest: tuple[int, ...] = ()
    why: str = ""
    tried: Mapping[str, int] = {}
    details: Mapping[str, Any] = {}

    def __bool__(self) -> bool:
        return self.verdict == LEGAL


def check_history(history: Any, model: str = "register", consistency: str = "linearizable",
                  **options: Any) -> HistoryVerdict:
    """Checks whether a history satisfies a consistency model, and returns a `HistoryVerdict`.

    The result's `verdict` is "ok", "violation" or "unknown", and its `why` explains the verdict.

    If you pass a trace, the checker works out each operation from the text of its command. "x=1" writes 1 to x, "x"
    reads x, and "x:1>2" sets x to 2 if it is 1. "x+=a" appends a to x, and "x|=a" adds a to the set x. "acquire x" and
    "release x" lock and unlock the mutex x. Any other text is taken as a read of the key with that name.

    Args:
        history: a list of `Operation` objects, a `Trace`, or the value of `Trace.history`.
        model: the kind of object, such as "register", "key-value", "mutex", "set", "counter" or "fifo-queue". For a
            history of transactions, pass "list-append" or "rw-register".
        consistency: the consistency model to check, such as "linearizable", "sequential", "causal", "read your writes"
            or "eventual". For transactions, pass an isolation level, such as "snapshot isolation" or "serializable".
        options: further keyword arguments for the checker, such as `initial=0` for each object's initial value. Without
            `initial`, a register starts empty. For a history from a file, the checker also accepts a first value of 0.

    Raises:
        HistoryError: there is no such model or consistency, or the history is malformed.

    Example:
        >>> from dslab import at, check_history, raft, simulate
        >>> schedule = [at(500, "request", command="x=1"), at(600, "crash", node="n1"), at(700, "request", command="x")]
        >>> trace = simulate(raft.cluster(3), seed=1, schedule=schedule, until=3_000)
        >>> trace.history[1]["result"], check_history(trace).verdict
        ('1', 'ok')
    """
    if consistency not in CONSISTENCY:
        raise HistoryError(f"there is no consistency model {consistency!r}; choose from {', '.join(CONSISTENCY)}")
    module, function = CONSISTENCY[consistency]
    judge: Callable[..., HistoryVerdict] = getattr(import_module(module), function)
    with uncollected():
        found = operations(history)
        is_from_file = bool(found) and all(operation.line is not None for operation in found)
        if is_from_file and module.endswith(_JUDGES_OF_REGISTERS) and model.endswith("register"):
            judge = partial(import_module(_BEGINNINGS).judge_registers, judge)
        return judge(found, model, **options)


def operations(history: Any) -> list[Operation]:
    """The operations of a run, in the order in which they were asked.

    Commands are strings: "x" reads, "x=1" writes, "x:1>2" writes 2 if x holds 1 (answers True or False), "x+=b"
    appends, "x|=3" adds to a set, "acquire m" and "release m" are for a mutex. A list such as
    [["r", "x", None], ["w", "y", "2"]] is a transaction; its answer is a list of the same shape with what was read.
    The answer "failed" means that the service gave up: the operation may still take effect.

    Args:
        history: a Trace, what `Trace.history` gives, or Operations (returned as they are).

    Raises:
        HistoryError: a command that is none of these.
    """
    if isinstance(history, Trace):
        history = history.history
    if isinstance(history, str) or not isinstance(history, Iterable):
        raise HistoryError(f"a history is a list of operations or a Trace, but this is {history!r:.60}")
    found, misplaced = [], None
    for number, entry in enumerate(history):
        if isinstance(entry, Operation):
            if entry.status not in (OK, FAILED, UNKNOWN):
                raise HistoryError(f"item {number} of the history has the status {entry.status!r:.40}; choose "
                                   f'"{OK}", "{FAILED}" or "{UNKNOWN}"')
            found.append(entry)
            if entry.argument is not None and entry.result is None and entry.do == "read" and entry.status == OK:
                misplaced = misplaced or entry
        elif isinstance(entry, Mapping) and {"client", "command", "invoked_us"} <= set(entry):
            found.append(operation_of(entry))
        else:
            raise HistoryError(f"item {number} of the history is not an operation: got {str(entry)[:60]!r}; write "
                               "Operation(process, do, key, argument, result, invoked, completed)")
    if misplaced:
        warn_user(f"a read does not take an argument, so `{misplaced}` has read nothing; did you mean argument=None, "
                  f"result={misplaced.argument!r:.40}?")
    return found


def operation_of(entry: Mapping[str, Any]) -> Operation:
    """One entry of `Trace.history` as an Operation; times are those of its events where they are known."""
    do, key, argument = parsed(entry["command"])
    invoked = entry.get("invoked", entry["invoked_us"])
    completed = entry.get("completed", entry.get("completed_us"))
    result = hashable(entry.get("result"))
    status = UNKNOWN if completed is None or result == FAILED else OK
    return Operation(entry["client"], do, key, argument, result if status == OK else None, invoked,
                     completed if status == OK else None, status)


WORDS = re.compile(r"(acquire|release) (\S+)")
SIGNS = re.compile(r"([^=:+|]+)(\+=|\|=|=|:)(.*)", re.DOTALL)


def parsed(command: Any) -> tuple[str, Any, Any]:
    """What a command does, to what, with what."""
    if isinstance(command, (list, tuple)):
        return "txn", None, hashable(command)
    if not isinstance(command, str) or not command:
        raise HistoryError(f'{command!r} is not a command: use a string such as "x=1" or "x"')
    if words := WORDS.fullmatch(command):
        return words[1], words[2], None
    signs = SIGNS.fullmatch(command)
    if signs is None:
        return "read", command, None
    key, sign, rest = signs.groups()
    if sign != ":" and key != key.strip():
        warn_user(f'a command writes to "{key:.40}", which the consistency checker treats as a different key from '
                  f'"{key.strip():.40}"; remove the spaces around the key and the "{sign}"')
    if sign == ":":
        before, arrow, after = rest.partition(">")
        if not arrow:
            raise HistoryError(f"{command!r} is not a command: a compare-and-set is written x:1>2")
        return "cas", key, (before or None, after)
    return {"=": "write", "+=": "append", "|=": "add"}[sign], key, rest


def hashable(value: Any) -> Any:
    """A value that can be compared and looked up: lists become tuples, dicts tuples of pairs."""
    if type(value) in SIMPLE:
        return value
    if isinstance(value, (list, tuple)):
        for item in value:
            if type(item) not in SIMPLE:
                return tuple(map(hashable, value))
        return tuple(value)
    if isinstance(value, Mapping):
        return tuple(sorted([(hashable(k), hashable(v)) for k, v in value.items()], key=repr))
    if isinstance(value, (set, frozenset)):
        return frozenset([hashable(item) for item in value])
    return value


def told(value: Any) -> str:
    """A value in a sentence."""
    if isinstance(value, tuple):
        return "[" + " ".join(map(told, value)) + "]"
    if isinstance(value, frozenset):
        return "{" + " ".join(sorted(map(told, value))) + "}"
    return str(value) if value != "" else '""'


def in_order(found: Iterable[Operation]) -> Sequence[int]:
    """Indices of operations in the order in which they were asked."""
    listed = list(found)
    return sorted(range(len(listed)), key=lambda i: listed[i].invoked)
