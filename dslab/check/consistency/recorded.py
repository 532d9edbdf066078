"""The verdict on a recorded history: by which format it is read, what it can be asked, and what it cannot tell."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from .formats import FORMATS, USUAL
from .history import (
    CONSISTENCY,
    FAILED,
    LEGAL,
    OK,
    UNKNOWN,
    VIOLATION,
    HistoryError,
    HistoryVerdict,
    Operation,
    check_history,
    told,
)
from .levels import LEVELS, level_named
from .objects import MODELS, model_named
from .recording import Recording
from .successes import never_succeeded, tally
from .transactional import judged as judged_transactions
from .transactions import READS, WRITES

KIND = {"list-append": "elle-append", "rw-register": "elle-register"}
PARTS = READS.union(*WRITES.values())


def format_of(found: Recording, model: str) -> str:
    """The format of a history, by what stands there and what it is asked.

    Args:
        model: a name in MODELS, a level of transactions, or a workload.
    """
    if found.operations is not None:
        return "dslab"
    plain = model.strip().lower()
    named = KIND.get(plain, plain)
    if named in FORMATS and named not in MODELS:
        return named
    values = [event.value for event in found.events if isinstance(event.value, list)]
    if plain != "multi-register" and any(map(_parts, values)):
        for value in values:
            for do, last in _parts(value):
                if do == "append" or do in READS and isinstance(last, (list, tuple)):
                    return "elle-append"
        return "elle-register"
    texts = bool(found.events) and all(event.do in ("get", "put", "append") and event.key is not None
                                       for event in found.events)
    return "porcupine-kv" if texts else "knossos"


def _parts(value: Any) -> Sequence[Any]:
    """Returns what each part of a transaction does and its last item, or nothing if the value is no transaction."""
    if not isinstance(value, (list, tuple)) or not value:
        return ()
    if len(value) == 2 and not isinstance(value[0], (list, tuple)):      # [key transaction], of independent keys
        return _parts(value[1])
    parts = []
    for part in value:
        if not isinstance(part, (list, tuple)) or len(part) not in (2, 3) or not isinstance(part[0], str):
            return ()
        do = part[0].lstrip(":")
        if do not in PARTS:
            return ()
        parts.append((do, part[-1]))
    return parts


def judged(found: Recording, operations: Sequence[Operation], form: str, model: str, consistency: str | None = None,
           steps: int | None = None) -> HistoryVerdict:
    """The verdict on what `read_history` gave.

    Args:
        found: where the operations are from. form: the format by which they were read.
        model: the kind of object, or of transactions the level.
        consistency: a name in CONSISTENCY, or a level; None: what is usual.
        steps: most steps of the search; None: as the judge has it.

    Returns:
        "unknown" also where a type of operation never succeeded, or where nobody noted the order that is asked for.

    Raises:
        HistoryError: there is no such model or consistency, or it knows no such operation.
    """
    kind = FORMATS[form].judges or _transactions(operations, model)
    more: dict[str, Any] = {} if steps is None else {"steps": steps}
    if kind is not None:
        verdict = _key_by_key(operations, lambda part: _of_transactions(found, part, kind, consistency or model, more))
    else:
        consistency = consistency or USUAL.get(form) or USUAL.get(model) or "linearizable"
        if consistency not in CONSISTENCY:
            raise HistoryError(f"there is no consistency model {consistency!r}; choose from {', '.join(CONSISTENCY)}")
        if consistency in USUAL.values():                 # which is a rule of its own for one kind of object
            return _answered(check_history(operations, consistency, consistency), operations)
        if model not in MODELS and _is_level(model):
            raise HistoryError(f"{model} applies to transactions, but the file contains none: specify the kind of "
                               "object, such as register")
        initial = FORMATS[form].initial
        name = model_named(model).name
        verdict = check_history(operations, model, consistency,
                                **({"initial": initial[name]} if name in initial else {}), **more)
    return _answered(verdict, operations)


def _key_by_key(operations: Sequence[Operation],
                judge: Callable[[Sequence[Operation]], HistoryVerdict]) -> HistoryVerdict:
    """The worst verdict on the histories of independent keys, each of which is a database of its own."""
    keys: dict[Any, list[int]] = {}
    for i, one in enumerate(operations):
        keys.setdefault(one.key, []).append(i)
    if len(keys) < 2:
        return judge(operations)
    verdicts = {key: judge([operations[i] for i in part]) for key, part in keys.items()}
    key = min(verdicts, key=lambda key: (VIOLATION, UNKNOWN, LEGAL).index(verdicts[key].verdict))
    worst, part = verdicts[key], keys[key]
    if worst.verdict == LEGAL:
        return HistoryVerdict(LEGAL, worst.consistency, worst.model, why=f"it holds for each of the {len(keys):,} keys")
    return worst._replace(why=f"key {told(key)}: {worst.why}", smallest=tuple(part[i] for i in worst.smallest),
                          stuck=None if worst.stuck is None else part[worst.stuck])


def _answered(verdict: HistoryVerdict, operations: Sequence[Operation]) -> HistoryVerdict:
    """The verdict; where nothing was answered, nothing was kept."""
    if verdict.verdict != LEGAL:
        return verdict
    if any(one.status == OK for one in operations):
        why = never_succeeded(tally(operations))
        return (verdict._replace(verdict=UNKNOWN, witness=None, why=f"{why}, so the history is inconclusive")
                if why else verdict)
    failed = sum(one.status == FAILED for one in operations)
    why = (f"no operation succeeded, so there is nothing to judge: {failed:,} failed, {len(operations) - failed:,} "
           "pending")
    return verdict._replace(verdict=UNKNOWN, witness=None,
                            why=why if operations else "there are no client operations left to judge")


def _is_level(name: str) -> bool:
    try:
        return level_named(name) in LEVELS
    except HistoryError:
        return False


def _transactions(operations: Sequence[Operation], model: str) -> str | None:
    """What transactions that dslab recorded hold, if a level is asked of them."""
    if model in MODELS or not _is_level(model) or not operations or any(one.do != "txn" for one in operations):
        return None
    parts = [part for one in operations for part in _parts(one.argument)]
    return "list-append" if any(part[0] == "append" for part in parts) else "rw-register"


def one_after_another(operations: Sequence[Operation]) -> list[Operation]:
    """Operations of which only the answers were recorded, as if each had been asked after the one before."""
    return [replace(one, invoked=2 * i, completed=None if one.completed is None else 2 * i + 1)
            for i, one in enumerate(operations)]


def _of_transactions(found: Recording, operations: Sequence[Operation], kind: str, name: str,
                     more: dict[str, Any]) -> HistoryVerdict:
    """The verdict on transactions; an order that nobody noted is not taken for kept."""
    if kind not in KIND:
        return judged_transactions(operations, kind, name, **more)
    level = level_named("strict-serializable" if name.strip().lower() in (*KIND, *KIND.values()) else name)
    asked = LEVELS[level].order
    if asked is None or found.order == "realtime":
        verdict = judged_transactions(operations, kind, name, **more)
        if asked == "process" and verdict.verdict == LEGAL and any(event.process is None for event in found.events):
            return verdict._replace(verdict=UNKNOWN, witness=None,
                                    why=f"the file does not say which process did what, but {level} depends on the "
                                        "order within each process")
        return verdict
    # the strongest that can be asked: each process's own order where it is known, else none
    weaker = level
    while LEVELS[weaker].order not in (None, found.order):
        weaker = LEVELS[weaker].implies[0]
    if found.order == "process":
        operations = one_after_another(operations)
    verdict = judged_transactions(operations, kind, weaker, **more)._replace(consistency=name)
    if verdict.verdict == VIOLATION or weaker == level:
        return verdict
    missing = "invocations" if found.order == "process" or asked == "realtime" else "processes"
    return verdict._replace(verdict=UNKNOWN, witness=None,
                            why=f"the file has no {missing}, so the order that {level} requires is unknown"
                            + (f"; {weaker} holds" if verdict.verdict == LEGAL else ""))
