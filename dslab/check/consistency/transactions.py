"""Transactions of lists and registers: what each read from outside and left behind, and what is wrong on its face.

Lists only grow, so a read of a list shows the whole history of its object; registers show the last write only.
Names of anomalies are those of Adya as Elle writes them.

Source: A. Adya, B. Liskov, P. O'Neil, Generalized Isolation Level Definitions, ICDE 2000, section 4; P. Alvaro, K.
Kingsbury, Elle: Inferring Isolation Anomalies from Experimental Observations, VLDB 2020, sections 4 and 6.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .history import FAILED, OK, HistoryError, Operation, hashable, told

KINDS = ("list-append", "rw-register")
READS = frozenset({"r", "read", "get"})
WRITES = {"list-append": frozenset({"append"}), "rw-register": frozenset({"w", "write", "put"})}


class Anomaly(NamedTuple):
    """One thing that is wrong: its name, the operations it takes, and a sentence."""

    name: str
    operations: tuple[int, ...]
    why: str


@dataclass
class Transaction:
    """One transaction of a history.

    Attributes:
        index: of the operation.
        parts: (do, key, value) as far as known; of one that was never answered only what it writes.
        reads: key -> what it first read there of others: a tuple for a list, a value for a register (None: nothing
            yet).
        views: every read of what others wrote, (place among its parts, key, value): below read atomic, two of one key
            may differ.
        shown: key -> the lists that it read there, with what it had appended itself.
        writes: key -> what it wrote there, in its order; the last is what it leaves.
        verb: how a write is said, "append" or "w".
    """

    index: int
    operation: Operation
    parts: tuple[tuple[str, Any, Any], ...]
    reads: dict[Any, Any] = field(default_factory=dict)
    writes: dict[Any, list[Any]] = field(default_factory=dict)
    views: list[tuple[int, Any, Any]] = field(default_factory=list)
    shown: dict[Any, list[tuple[Any, ...]]] = field(default_factory=dict)
    verb: str = "w"

    @property
    def status(self) -> str:
        return self.operation.status

    def __str__(self) -> str:
        """As one would say it, such as "c1: r x [1], append x 2"."""
        said = ", ".join(f"{self.verb if do == 'w' else do} {told(key)} {told(value)}" for do, key, value in self.parts)
        return said if self.operation.process is None else f"{told(self.operation.process)}: {said}"


def transactions(operations: Sequence[Operation], kind: str) -> tuple[list[Transaction], list[Anomaly]]:
    """The transactions of a history, and where one of them disagrees with itself.

    Args:
        operations: operations whose `do` is "txn"; parts are [do, key, value], with do "r" and "append" or "w".
        kind: "list-append" or "rw-register".

    Raises:
        HistoryError: there is no such kind, or an operation is no such transaction.
    """
    if kind not in KINDS:
        raise HistoryError(f"there is no transaction type {kind!r}; choose from {', '.join(KINDS)}")
    found: list[Transaction] = []
    anomalies: list[Anomaly] = []
    for index, operation in enumerate(operations):
        transaction = Transaction(index, operation, _parts(operation, kind), verb=min(WRITES[kind], key=len))
        (_follow_lists if kind == "list-append" else _follow_registers)(transaction, anomalies)
        found.append(transaction)
    return found, anomalies


def _parts(operation: Operation, kind: str) -> tuple[tuple[str, Any, Any], ...]:
    where = f"line {operation.line}: " if operation.line else ""
    parts = operation.result if operation.status == OK and operation.result is not None else operation.argument
    if operation.do != "txn" or not isinstance(parts, (tuple, list)):
        raise HistoryError(f"{where}a transaction must be a list of [operation key value] triples, not {operation.do} "
                           f"{told(parts)}")
    result = []
    for part in hashable(parts):
        if not isinstance(part, tuple) or len(part) not in (2, 3) or part[0] not in READS | WRITES[kind]:
            accepted = "r or append" if kind == "list-append" else "r or w"
            raise HistoryError(f"{where}each part of a {kind} transaction must be [{accepted}, key, value], not "
                               f"{told(part)}")
        value = part[2] if len(part) == 3 else None
        if part[0] not in READS:
            result.append(("w", part[1], value))
        elif operation.status == OK:
            result.append(("r", part[1], _list(value, where) if kind == "list-append" else value))
    return tuple(result)


def _list(value: Any, where: str) -> tuple[Any, ...]:
    if value is None:
        return ()
    if not isinstance(value, tuple):
        raise HistoryError(f"{where}a read of a list must return a list or nothing, not {told(value)}")
    return value


def _follow_lists(transaction: Transaction, anomalies: list[Anomaly]) -> None:
    whole: dict[Any, tuple[Any, ...]] = {}                # lists known to their beginning
    mine: dict[Any, tuple[Any, ...]] = {}                 # what was appended since, or before anything was read
    for place, (do, key, value) in enumerate(transaction.parts):
        if do == "w":
            transaction.writes.setdefault(key, []).append(value)
            mine[key] = (*mine.get(key, ()), value)
            continue
        transaction.shown.setdefault(key, []).append(value)
        if set(value) & {v for d, k, v in transaction.parts[place:] if d == "w" and k == key}:
            why = f"`{transaction}` reads an element of {told(key)} before appending that element itself"
            anomalies.append(Anomaly("future-read", (transaction.index,), why))
        own = mine.get(key, ())
        before = value[: len(value) - len(own)]
        if value[len(before) :] != own or (key in whole and before != whole[key]):
            if key in whole or own:
                why = f"`{transaction}` contradicts its own earlier operations on {told(key)}"
                anomalies.append(Anomaly("internal", (transaction.index,), why))
            transaction.views.append((place, key, before if value[len(before) :] == own else value))
            continue
        transaction.views.append((place, key, before))
        if key not in whole:
            transaction.reads[key] = whole[key] = before


def _follow_registers(transaction: Transaction, anomalies: list[Anomaly]) -> None:
    known: dict[Any, Any] = {}
    own: set[Any] = set()                                 # objects of which it knows what it wrote itself
    for place, (do, key, value) in enumerate(transaction.parts):
        if do == "w":
            transaction.writes.setdefault(key, []).append(value)
            own.add(key)
        elif key not in known:
            transaction.reads[key] = value
        elif known[key] != value:
            why = f"`{transaction}` contradicts its own earlier operations on {told(key)}"
            anomalies.append(Anomaly("internal", (transaction.index,), why))
            own.discard(key)
        if do != "w" and key not in own:
            transaction.views.append((place, key, value))
        known[key] = value


class Writers:
    """Who wrote which value of which object.

    Attributes:
        by: (key, value) -> positions in `found` of transactions that wrote it.
    """

    def __init__(self, found: Sequence[Transaction]):
        self.found = found
        self.by: dict[tuple[Any, Any], list[int]] = {}
        self._able: dict[tuple[Any, Any], list[int]] = {}
        self._leave: dict[tuple[Any, Any], list[int]] = {}
        for t, transaction in enumerate(found):
            for key, values in transaction.writes.items():
                for value in dict.fromkeys(values):
                    self.by.setdefault((key, value), []).append(t)

    def able(self, key: Any, value: Any) -> list[int]:
        """Those that may have taken effect."""
        if (able := self._able.get((key, value))) is None:
            able = [t for t in self.by.get((key, value), ()) if self.found[t].status != FAILED]
            if len(able) > 1:
                self._able[key, value] = able
        return able

    def leave(self, key: Any, value: Any) -> list[int]:
        """Those of them that left the value behind as their last of that object."""
        if (leave := self._leave.get((key, value))) is None:
            able = self.able(key, value)
            leave = [t for t in able if self.found[t].writes[key][-1] == value]
            if len(able) > 1:
                self._leave[key, value] = leave
        return leave


def dirty(found: Sequence[Transaction], writers: Writers, kind: str) -> list[Anomaly]:
    """Reads of what was aborted (G1a, dirty-update), of what was overwritten at once (G1b), of what nobody wrote."""
    anomalies = []
    for t, reader in enumerate(found):
        for key, value in dict.fromkeys([(key, value) for _, key, value in reader.views]):
            elements = value if kind == "list-append" else () if value is None else (value,)
            for at, element in enumerate(elements):
                wrote = writers.by.get((key, element), [])
                if not wrote:
                    why = f"`{reader}` reads {told(element)} from {told(key)}, a value that no transaction wrote"
                    anomalies.append(Anomaly("garbage-read", (reader.index,), why))
                elif not writers.able(key, element):
                    aborted = found[wrote[0]]
                    why = (f"`{reader}` reads {told(element)} from {told(key)}, a value written by an aborted "
                           "transaction")
                    anomalies.append(Anomaly("G1a", (aborted.index, reader.index), why))
                    after = [u for later in elements[at + 1 :] for u in writers.able(key, later)]
                    if after:
                        why = (f"`{found[after[0]]}` builds on {told(element)}, a value written by an aborted "
                               "transaction")
                        part = (aborted.index, found[after[0]].index, reader.index)
                        anomalies.append(Anomaly("dirty-update", part, why))
            if not elements or not (able := writers.able(key, elements[-1])):
                continue
            others = [u for u in able[:2] if u != t]
            if not others and kind == "rw-register":
                why = f"`{reader}` reads a value from {told(key)} before writing that value itself"
                anomalies.append(Anomaly("future-read", (reader.index,), why))
            elif others and all(u == t for u in writers.leave(key, elements[-1])):
                why = f"`{reader}` reads the intermediate value {told(elements[-1])} from {told(key)}"
                anomalies.append(Anomaly("G1b", (found[others[0]].index, reader.index), why))
    return anomalies


def lost_updates(found: Sequence[Transaction], writers: Writers, kind: str) -> list[Anomaly]:
    """Two that read the same version of an object and both wrote it; a value written twice is no version."""
    seen: dict[tuple[Any, Any], Transaction] = {}
    anomalies = []
    for one in found:
        for key, value in dict.fromkeys([(key, value) for _, key, value in one.views]):
            if one.status == OK and key in one.writes and (
                kind == "list-append" or len(writers.leave(key, value)) + (value is None) == 1
            ):
                other = seen.setdefault((key, value), one)
                if other is not one:
                    why = f"`{other}` and `{one}` both update the same version of {told(key)}"
                    anomalies.append(Anomaly("lost-update", (other.index, one.index), why))
    return anomalies


def list_orders(found: Sequence[Transaction]) -> tuple[dict[Any, tuple[Any, ...]], list[Anomaly]]:
    """The longest list that was read of each object, and where reads are no beginnings of it or repeat an element."""
    longest: dict[Any, tuple[Transaction, tuple[Any, ...]]] = {}
    anomalies: list[Anomaly] = []
    shown = [(one, key, value) for one in found for key, values in one.shown.items() for value in dict.fromkeys(values)]
    for one, key, value in shown:
        if len(set(value)) < len(value):
            why = f"`{one}` reads an element of {told(key)} twice"
            anomalies.append(Anomaly("duplicate-elements", (one.index,), why))
        if key not in longest or len(value) > len(longest[key][1]):
            longest[key] = one, value
    for one, key, value in shown:
        other, whole = longest[key]
        if whole[: len(value)] != value:
            part = tuple(dict.fromkeys((one.index, other.index)))
            why = f"`{one}` and `{other}` disagree about the order of {told(key)}"
            if one is other:
                why = f"`{one}` reads {told(key)} in two different orders"
            anomalies.append(Anomaly("incompatible-order", part, why))
    places: dict[tuple[Any, Any], list[int]] = {}
    for key, (_, whole) in longest.items():
        for at, value in enumerate(whole):
            places.setdefault((key, value), []).append(at)
    for one in found:
        for key, values in one.writes.items():
            other, whole = longest[key] if key in longest and one.status != FAILED else (one, ())
            mine = {at for value in values if whole for at in places.get((key, value), ())}
            there = [whole[at] for at in sorted(mine)]
            if there != values[: len(there)] and len(set(there)) == len(there):
                why = (f"`{other}` reads the elements that `{one}` appended to {told(key)}, but not in the order they "
                       "were appended")
                anomalies.append(Anomaly("incompatible-order", (one.index, other.index), why))
    return {key: whole for key, (_, whole) in longest.items()}, anomalies
