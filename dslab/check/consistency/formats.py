"""Formats of recorded histories: each reads a text and gives Operations, with what a failure means there.

Times are the places of events in real time.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Any, NamedTuple

from .edn import LONGEST
from .events import Event, paired
from .history import ANSWERS, FAILED, OK, UNKNOWN, HistoryError, Operation, hashable
from .recording import Recording, by_key, recording


class Format(NamedTuple):
    """How one kind of file is read.

    Attributes:
        module, function: (text) -> list of Operation.
        initial: {model: what an object holds at the start, where it is not what the model says}; `...` leaves that
            open, as if `check_history` were given no `initial`.
        judges: what `transactional.judged` is told that it holds; None: operations on single objects.
    """

    module: str
    function: str
    initial: dict[str, Any] = {}
    judges: str | None = None


FORMATS: dict[str, Format] = {
    "jepsen-etcd": Format("dslab.check.consistency.formats", "jepsen_etcd", {"register": None, "cas-register": None}),
    "porcupine-kv": Format("dslab.check.consistency.formats", "porcupine_kv"),
    "knossos": Format("dslab.check.consistency.formats", "knossos", {
        "register": ..., "cas-register": ..., "multi-register": ...}),
    "dslab": Format("dslab.check.consistency.formats", "own"),
    "elle-append": Format("dslab.check.consistency.transactional_formats", "elle_append", judges="list-append"),
    "elle-register": Format("dslab.check.consistency.transactional_formats", "elle_register", judges="rw-register"),
    "bank": Format("dslab.check.consistency.transactional_formats", "bank", judges="bank"),
    "set": Format("dslab.check.consistency.transactional_formats", "set_workload", judges="set"),
    "long-fork": Format("dslab.check.consistency.transactional_formats", "long_fork", judges="long-fork"),
}

# What is asked of a model where nothing is said: linearizability, but for these.
USUAL: dict[str, str] = {"total-queue": "total-queue", "unique-ids": "unique-ids", "set-full": "set-full"}


def read_history(text: str | Recording, form: str) -> list[Operation]:
    """The operations in a recorded history.

    Args:
        text: what stands in the file; a Recording then has in its notes what was left out.
        form: a name in FORMATS.

    Raises:
        HistoryError: there is no such format, or the text is not of it; says on which line.
    """
    if form not in FORMATS:
        raise HistoryError(f"there is no format {form!r}; choose from {', '.join(FORMATS)}")
    read: Callable[[str | Recording], list[Operation]] = getattr(import_module(FORMATS[form].module),
                                                                 FORMATS[form].function)
    return read(text)


# ---- etcd logs of Jepsen: one register, initially nil


def jepsen_etcd(text: str | Recording) -> list[Operation]:
    """A log of Jepsen's etcd test: a failed cas says that the register did not hold `from`; a failed read nothing.

    What the nemesis does is passed over.
    """
    events = recording(text).events
    for event in events:
        if event.do not in ("read", "write", "cas"):
            raise HistoryError(f"line {event.line}: a client event must be :read, :write or :cas with a value, not "
                               f"{f':{event.do}' if event.do else 'nothing'}")
    found = []
    for question, answer in paired(events):
        refused = answer is not None and answer.type == "fail" and question.do == "cas"
        timed_out = refused and not isinstance(answer.value, list)  # type: ignore[union-attr]
        found.append(operation(question, None if timed_out else answer, refusal=refused))
    return found


# ---- key-value stores, as porcupine writes them: one text per key, initially empty


def porcupine_kv(text: str | Recording) -> list[Operation]:
    """Lines of get, put and append with a key and a text."""
    found = []
    for question, answer in paired(recording(text).events):
        if question.do not in ("get", "put", "append"):
            raise HistoryError(f"line {question.line}: an operation must be 'get', 'put' or 'append', not "
                               f"{question.do!r}")
        if question.key is None:
            raise HistoryError(f"line {question.line}: {question.do} needs a :key")
        asked = question.about(question.key, _text(question.value))
        answered = None if answer is None else answer.about(answer.key, _text(answer.value))
        found.append(operation(asked, answered, key=question.key))
    return found


def _text(value: Any) -> str:
    return "" if value is None else str(value)


# ---- histories of Knossos: cas-register, mutex, multi-register


def knossos(text: str | Recording) -> list[Operation]:
    """Events of single objects: what failed did not happen and says nothing. A read of nil found nothing there.

    Objects are told apart by the field "key", or by values that are pairs [key value].
    """
    read = recording(text)
    found = [operation(question, answer, key=question.key) for question, answer in paired(by_key(read))]
    wrote = {o.argument for o in found if o.do == "write"}
    for o in found:
        other = _other_kind(o.result) if o.do == "read" and o.result not in wrote else None
        if other is not None and other in wrote:
            read.notes.append(f"the read on line {o.line} returns {o.result!r}, but {other!r} was written: a string "
                              "never equals a number, so use the same type for both")
            break
    return found


def _other_kind(value: Any) -> Any:
    """A number as text, and text of digits as a number; else nothing."""
    if isinstance(value, str):
        return int(value) if value.isdecimal() and len(value) <= LONGEST else None
    return str(value) if isinstance(value, int) else None


# ---- what dslab recorded itself


def own(text: str | Recording) -> list[Operation]:
    """`Trace.history` saved as JSON, or a saved trace."""
    found = recording(text).operations
    if found is None:
        raise HistoryError("line 1: this is not a history recorded by dslab: save `trace.history` or a trace as JSON")
    return found


# ---- for all of them

def operation(question: Event, answer: Event | None, *, key: Any = None, refusal: bool = False) -> Operation:
    """A question and its answer as an Operation.

    Args:
        answer: None if there was none. key: of what object.
        refusal: whether "fail" is an answer: a compare-and-set that did not find what it should replace.
    """
    kind = "info" if answer is None else answer.type
    done = kind == "ok" or kind == "fail" and refusal
    status = OK if done else FAILED if kind == "fail" else UNKNOWN
    argument, result = None if question.do in ANSWERS else hashable(question.value), None
    if done and answer is not None and (question.do in ANSWERS or question.do == "txn"):
        result = hashable(answer.value)
    elif done and question.do == "cas":
        result = kind == "ok"
    completed = answer.place if answer is not None and done else None
    return Operation(question.process, question.do, key, argument, result, question.place, completed, status,
                     question.line)
