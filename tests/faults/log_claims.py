"""Checks what sentences say about Raft's elections and logs. A general rule must hold in the whole run."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations
from typing import Any, NamedTuple

from .evidence import Claims, changes, got, number, sent, state_after, untrue
from .truth import Truth


class Victory(NamedTuple):
    event: int
    leader: str
    term: int
    snapshot_index: int
    log: dict[int, Any]


class History(NamedTuple):
    """What happens in the whole run.

    Attributes:
        committed: by index, the entry that was committed first.
    """

    victories: list[Victory]
    committed: dict[int, Any]


def _base(t: Truth, name: str) -> int:
    return t.get(name, "snapshot_index") or 0


def _log(t: Truth, name: str) -> dict[int, Any]:
    return dict(enumerate(t.get(name, "log") or (), _base(t, name) + 1))


def _history(t: Truth) -> History:
    if "log history" not in t.memory:
        history = t.memory["log history"] = History([], {})
        then = Truth(t.trace)
        for event in then.follow():
            name = event.node
            if changes(then, "role") and then.get(name, "role") == "leader":
                victory = Victory(event.id, name, then.get(name, "term"), _base(then, name), _log(then, name))
                history.victories.append(victory)
            if changes(then, "commit_index"):
                for index, entry in _log(then, name).items():
                    if index <= then.get(name, "commit_index"):
                        history.committed.setdefault(index, entry)
    return t.memory["log history"]


def _is_sole_winner(t: Truth, me: str, term: str) -> bool:
    return [victory.leader for victory in _history(t).victories if victory.term == int(term)] == [me]


def _later_leaders_keep(t: Truth, me: str) -> bool:
    index = t.get(me, "commit_index")
    later = [v for v in _history(t).victories if v.event > t.event.id or v.term > t.get(me, "term")]
    return all(index <= v.snapshot_index or v.log.get(index) == _log(t, me).get(index) for v in later)


def _holds_the_committed_entries(t: Truth, me: str) -> bool:
    own = [(index, entry) for index, entry in _log(t, me).items() if index <= t.get(me, "commit_index")]
    before = state_after(t, t.event.id - 1, me)["commit_index"]
    return all(_history(t).committed[index] == entry for index, entry in own if index > before)


def _discards_a_committed_entry(t: Truth, me: str) -> bool:
    """Only the entry that was committed first at an index counts, whatever this server believed."""
    before = state_after(t, t.event.id - 1, me)
    had = dict(enumerate(before["log"], (before.get("snapshot_index") or 0) + 1))
    for index, entry in _history(t).committed.items():
        if index in had and _log(t, me).get(index) != entry and had[index]["term"] == entry.term:
            return True
    return False


def _has_value(t: Truth, me: str, key: str, value: str) -> bool:
    store = t.get(me, "store")
    return store is None or str(store.get(key)) == value


def _is_repeated(t: Truth, me: str) -> bool:
    """Whether the last committed entry carries the same request as an earlier one."""
    index = t.get(me, "commit_index")
    entry = _log(t, me)[index]
    earlier = [other for place, other in _history(t).committed.items() if place < index]
    return any((other.client, other.number) == (entry.client, entry.number) for other in earlier)


def _counts_every_server(t: Truth, me: str, total: str) -> bool:
    return number(total) == len(t.members)


def _voters_hold(t: Truth, me: str, index: str, held: str | None, total: str) -> bool:
    """Counts by any configuration of that size, since the servers may disagree about the configuration."""
    entry = _log(t, me).get(int(index))
    holders = {name for name in t.servers if int(index) <= _base(t, name) or _log(t, name).get(int(index)) == entry}
    electorates = [set(found.voters) for name in t.servers if (found := t.get(name, "configuration"))]
    return any((len(holders & voters), len(voters)) == (number(held or total), number(total)) for voters in electorates)


def _recency(t: Truth, name: str) -> tuple[int, int]:
    log = _log(t, name)
    return (log[max(log)].term, max(log)) if log else (0, _base(t, name))


def _appends_on_arrival(t: Truth, me: str, leader: str) -> bool:
    """A leader that is deposed before the request arrives is excused."""
    request = next((m for m in sent(t) if m.target == leader and m.fate == "delivered"), None)
    if request is None or state_after(t, request.end_event, leader)["role"] != "leader":
        return True
    return any(change[0] == "log" for change in t.trace.events[request.end_event].patch)


def _lacked_what_the_snapshot_covers(t: Truth, me: str) -> bool:
    before = state_after(t, t.event.id - 1, me)
    return before["commit_index"] < got(t).fields["last_index"]


def _majorities_overlap(t: Truth, me: str) -> bool:
    """Tries every pair of majorities of the configurations that the servers go by."""
    shown = [found for name in t.servers if (found := t.get(name, "configuration"))]
    electorates = {tuple(found.voters) for found in shown if found.voters and not found.outgoing}
    majorities = [set(group) for voters in electorates for group in combinations(voters, len(voters) // 2 + 1)]
    return all(first & second for first, second in combinations(majorities, 2))


LOG: Claims = {
    r"Any two majorities share a server": _majorities_overlap,
    r"no other candidate may win term (\d+)": _is_sole_winner,
    r"(\w+) has won term (\d+) before": lambda t, me, rival, term: any(
        (v.leader, v.term) == (rival, int(term)) and v.event < t.event.id for v in _history(t).victories
    ),
    r"every later leader must keep it": _later_leaders_keep,
    r"learns that entr.* committed": _holds_the_committed_entries,
    r"treats entr.* as committed": lambda t, me: not _holds_the_committed_entries(t, me),
    r"now applies (?:them, up to )?(\w+)=(\w+)\.": _has_value,
    r"had been committed": _discards_a_committed_entry,
    r"had wrongly been treated": lambda t, me: not _discards_a_committed_entry(t, me),
    r"skips \S+ as a retry": lambda t, me: _is_repeated(t, me),
    r"(?:[Aa]ll|of|of the) (\w+) servers holds? (?:it|entry|the entry)": _counts_every_server,
    r"\d+ of (\d+) servers (?:are still )?running": _counts_every_server,
    r"(?:appends|commits) entr\w+ (?:\d+ \w+ )?(\d+) .*/ (?:All|(\w+) of) (\w+) voters hold": _voters_hold,
    r"(\w+)'s log is more up to date than (\w+)'s": lambda t, me, a, b: _recency(t, a) > _recency(t, b),
    r"(\w+) is leader, so it appends the command": _appends_on_arrival,
    r"They are committed and applied": lambda t, me: _base(t, me) <= t.get(me, "last_applied"),
    r"The log keeps (\w+) entr|Its log has (\w+) entr": lambda t, me, kept, left: (
        number(kept or left) == len(t.get(me, "log"))
    ),
    r"It lacked entries that are no longer in": _lacked_what_the_snapshot_covers,
    r"ignores (\w+)'s snapshot up to entry (\d+)": lambda t, me, sender, index: (
        (got(t).source, got(t).fields["last_index"]) == (sender, int(index))
        and not any(changes(t, name) for name in ("log", "store", "snapshot_index"))
    ),
    r"It has already applied the entries up to (\d+)": lambda t, me, index: t.get(me, "last_applied") == int(index),
    r"so it just returns the saved result": lambda t, me: not changes(t, "log") and not changes(t, "store"),
    r"It lacks the committed entry (\d+)": lambda t, me, index: (
        _log(t, me).get(int(index)) != _history(t).committed[int(index)]
    ),
    r"It only asked and did not increment its term": lambda t, me: not changes(t, "term"),
}


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    if "zab" not in truth.trace.shown_as[truth.servers[0]]:
        yield from untrue({"log": LOG}, truth, text)
