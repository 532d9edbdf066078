"""The verdict on the history of a workload."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from dslab.check.consistency import transactional
from dslab.check.consistency.history import (
    FAILED,
    LEGAL,
    OK,
    UNKNOWN,
    VIOLATION,
    HistoryError,
    HistoryVerdict,
    Operation,
    check_history,
)
from dslab.check.consistency.levels import level_named
from dslab.sim.wording import Coded

from .commands import CALM_MS, NO_ANSWER, NOT_DONE, check_workload, comparable, is_last, request, shortly, value_of
from .converging import Fault, counter_fault, set_fault
from .logs import log_fault, lost, never_polled

Entry = Mapping[str, Any]                   # of `Trace.history`
Consistency = str | Sequence[str] | None
LEAST_ANSWERED = 0.1                        # with a smaller share of answers, a run shows too little to be ok
SILENCE_US = 1_000_000                      # no client gives up sooner
FLUSH = "if the program does print its replies, it probably does not flush its standard output after each line"


def answered(history: Sequence[Entry]) -> int:
    """How many requests got a result. A cas that is refused and a read of a missing key count; other errors don't."""
    return sum(_status(entry) == OK for entry in history)


def too_few(history: Sequence[Entry]) -> str:
    """A sentence if almost no request was answered: who never answers is never wrong."""
    if not history:
        return "no request was made, so there is nothing to judge"
    if (count := answered(history)) >= LEAST_ANSWERED * len(history):
        return ""
    if not count:
        return "no request was answered"
    return f"only {count:,} of {len(history):,} requests were answered, which is too few to judge"


def operations_of(workload: str, history: Sequence[Entry]) -> list[Operation]:
    """Returns the requests as operations, under the names that the program knows."""
    found = [_operation(workload, entry) for entry in history]
    return [replace(op, do="broadcast") if (workload, op.do) == ("broadcast", "add") else op for op in found]


def is_ignored(entry: Entry) -> bool:
    """Whether the client gave up on a request, because not even an error came back."""
    if entry["completed_us"] is None or entry["result"] != NO_ANSWER:
        return False
    return bool(entry["completed_us"] - entry["invoked_us"] >= SILENCE_US)


def flush_hint(history: Sequence[Entry]) -> str:
    """The end of a sentence, if most requests met silence. An error that comes at once shows that output gets out."""
    silent = sum(entry["completed_us"] is None or is_ignored(entry) for entry in history)
    return f"; {FLUSH}" if 2 * silent > len(history) else ""


def judge(workload: str, history: Sequence[Entry], consistency: Consistency = None) -> HistoryVerdict:
    """The verdict on `trace.history`. It is "unknown" if almost nothing was answered, or last reads are missing.

    Args:
        consistency: one model, or several in a list or with commas between. Transactions take an isolation level,
            and are strictly serializable without one. lin-kv takes "sequential". Other workloads have one rule.

    Raises:
        NodeError, HistoryError: there is no such workload, or no such model.
    """
    check_workload(workload)
    wanted = models(workload, consistency)
    found = [_operation(workload, entry) for entry in history]
    verdict = _by_rule(workload, wanted, found, history) if answered(history) else None
    why = too_few(history)
    if verdict is not None and (verdict.verdict == VIOLATION or not why):
        return verdict
    return HistoryVerdict(UNKNOWN, workload, workload, why=why + flush_hint(history))


def _by_rule(workload: str, wanted: list[str], found: list[Operation], history: Sequence[Entry]) -> HistoryVerdict:
    if wanted:
        verdicts = [check_history(found, "cas-register", model) if workload == "lin-kv" else
                    _transactions(found, workload.removeprefix("txn-"), model) for model in wanted]
        return min(verdicts, key=lambda one: (VIOLATION, UNKNOWN, LEGAL).index(one.verdict))
    if workload == "unique-ids":
        return check_history(found, workload, workload)
    if workload == "echo":
        return _echo(found)
    if workload == "kafka":
        return _kafka(found, history)
    return _converging(workload, found, history)


def models(workload: str, consistency: Consistency) -> list[str]:
    """The models by which a workload is judged; none if it has a rule of its own.

    Raises:
        HistoryError: a name is no model, or none for this workload.
    """
    names = [name.strip() for name in (consistency.split(",") if isinstance(consistency, str) else consistency or ())]
    names = [name for name in names if name]
    if workload.startswith("txn"):
        return [level_named(name) for name in names or ["strict-serializable"]]
    if workload != "lin-kv":
        return []
    names = ["linearizable" if name.replace(" ", "-") == "strict-serializable" else name for name in names]
    for name in names:
        if name not in ("linearizable", "sequential"):
            raise HistoryError(f'lin-kv can be judged as "linearizable" or "sequential", not as {name!r}')
    return names or ["linearizable"]


def _status(entry: Entry) -> str:
    if entry["completed_us"] is None or entry["result"] == NO_ANSWER:
        return UNKNOWN
    return FAILED if entry["result"] == NOT_DONE else OK


def _operation(workload: str, entry: Entry) -> Operation:
    body, status = request(workload, entry["command"])[0], _status(entry)
    kind, key = body.pop("type"), body.pop("key", None)
    argument = tuple(body.values()) if kind == "cas" else next(iter(body.values()), None)
    if kind == "txn":
        argument = tuple(map(tuple, body["txn"]))
    invoked, completed = entry.get("invoked", entry["invoked_us"]), entry.get("completed", entry["completed_us"])
    return Operation(entry["client"], "add" if kind == "broadcast" else kind, key, argument,
                     _result(workload, kind, value_of(entry["result"])) if status == OK else None, invoked,
                     None if status == UNKNOWN else completed, status)


def _result(workload: str, kind: str, result: Any) -> Any:
    """A result in which all that the program chose can be compared and looked up."""
    if kind == "txn":
        lists = workload == "txn-list-append"
        return tuple((do, key, _elements(value) if lists and do == "r" else comparable(value))
                     for do, key, value in result)
    if kind == "poll":
        return {key: [(offset, comparable(message)) for offset, message in pairs or ()]
                for key, pairs in result.items()}
    if kind == "read" and workload in ("broadcast", "g-set"):
        return _elements(result)
    return comparable(result) if kind in ("read", "generate") else result


def _elements(values: Sequence[Any] | None) -> tuple[Any, ...]:
    return tuple([value if type(value) is int else comparable(value) for value in values or ()])


def _violation(workload: str, fault: Fault) -> HistoryVerdict:
    why, part = fault
    return HistoryVerdict(VIOLATION, workload, workload, None, max(part), tuple(sorted(set(part))), why)


def _echo(found: Sequence[Operation]) -> HistoryVerdict:
    for i, one in enumerate(found):
        if one.status == OK and one.result != one.argument:
            return _violation("echo", (f"{one.process} sent {shortly(one.argument)} and got back {shortly(one.result)}",
                                       (i,)))
    return HistoryVerdict(LEGAL, "echo", "echo", why="every echo matched what was sent")


def _transactions(found: Sequence[Operation], kind: str, level: str) -> HistoryVerdict:
    """Weak levels forgive a value that nobody wrote, since a record may begin late. Ours begins with an empty store."""
    written = {(key, value) for one in found for do, key, value in one.argument if do != "r"}
    for i, one in enumerate(found):
        for do, key, seen in one.result or ():
            for value in () if do != "r" or seen is None else seen if kind == "list-append" else (seen,):
                if (key, value) not in written:
                    why = f"garbage-read: {one.process} reads {value} of key {key}, which no transaction wrote"
                    return HistoryVerdict(VIOLATION, level, kind, None, i, (i,), Coded(why, "garbage-read", str(value)))
    return transactional.check(found, kind, level)


def _kafka(found: Sequence[Operation], history: Sequence[Entry]) -> HistoryVerdict:
    if fault := log_fault(found):
        return _violation("kafka", fault)
    if unseen := never_polled(found):
        last = [i for i, entry in enumerate(history) if is_last(entry["command"])]
        late = {found[i].invoked for i in _during_calm(history, last)}
        if fault := lost(found, [send for send in unseen if send.invoked not in late], last):
            return _violation("kafka", fault)
        more = f", along with {len(unseen) - 1:,} more" if len(unseen) > 1 else ""
        why = (f"no poll returned the acknowledged message at offset {unseen[0].result} of key {unseen[0].key}, so it "
               f"may be lost{more}")
        return HistoryVerdict(UNKNOWN, "kafka", "kafka", why=why)
    if not any(one.do == "send" and one.status == OK for one in found):
        return HistoryVerdict(UNKNOWN, "kafka", "kafka", why=Coded("no send was acknowledged", "nothing-acknowledged"))
    return HistoryVerdict(LEGAL, "kafka", "kafka", why="every acknowledged message was polled, and no poll skipped one")


def _during_calm(history: Sequence[Entry], last: Sequence[int]) -> list[int]:
    """The requests that began too late to have spread before the last reads."""
    calm_us = history[last[0]]["invoked_us"] - CALM_MS * 1000 if last else math.inf
    return [i for i, entry in enumerate(history) if entry["invoked_us"] > calm_us]


def _converging(workload: str, found: list[Operation], history: Sequence[Entry]) -> HistoryVerdict:
    last = [i for i, entry in enumerate(history) if is_last(entry["command"]) and found[i].do == "read"]
    late = {i for i in _during_calm(history, last) if found[i].do == "add"}
    counts = workload.endswith("counter")
    if fault := (counter_fault if counts else set_fault)(found, last, late):
        return _violation(workload, fault)
    unsure = HistoryVerdict(UNKNOWN, workload, workload)
    if not last:
        return unsure._replace(why=f"the run ended before the final reads, which follow {CALM_MS // 1000} s without "
                                   "faults")
    silent = {one.process for one in found} - {found[i].process for i in last if found[i].status == OK}
    if silent:
        return unsure._replace(why=f"{min(silent)}'s final read did not return a result")
    if not any(one.do == "add" and one.status == OK and i not in late for i, one in enumerate(found)):
        request_type = "broadcast" if workload == "broadcast" else "add"
        return unsure._replace(why=Coded(f"no {request_type} was acknowledged", "nothing-acknowledged"))
    what = "the sum of the adds" if counts else "everything that was acknowledged"
    return HistoryVerdict(LEGAL, workload, workload, why=f"every final read returns {what}")
