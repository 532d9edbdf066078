"""Checks what sentences say about replicas without a leader: quorums, CRDTs and anti-entropy."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.sim import MessageRecord

from .evidence import Claims, changes, got, names_in, number, received, sent, state_after, untrue
from .truth import Truth

# ---- Quorums


def _is(word: str, value: Any) -> bool:
    """A cart with a single item is told by that item."""
    return str(value) == word or (isinstance(value, list | tuple) and list(value) == [word])


def _holds(t: Truth, me: str, name: str, value: str) -> bool:
    copies = [*(t.get(name, "versions") or {}).values()]
    for siblings in (t.get(name, "siblings") or {}).values():
        copies += siblings
    return any(_is(value, held) for _, held in copies)


def _writes_to(t: Truth, target: str, value: str) -> list[MessageRecord]:
    writes = [m for m in t.trace.messages if m.type == "Write" and m.target == target and m.sent_event <= t.event.id]
    return [write for write in writes if _is(value, write.fields["value"])]


def _is_in_transit(t: Truth, message: MessageRecord) -> bool:
    return message.end_event is None or message.end_event > t.event.id


def _was_lost(t: Truth, me: str, value: str, target: str) -> bool:
    return any(write.fate != "delivered" for write in _writes_to(t, target, value))


def _results(t: Truth, value: str, of_writes: bool) -> list[Any]:
    """Returns the finished operations that wrote this value, or those that read it."""
    begun = {(e.node, e.detail["number"]): str(e.detail["command"]) for e in t.trace.events if e.kind == "invoke"}
    ended = [e for e in t.trace.events[: t.event.id] if e.kind == "complete" and e.detail["result"] != "failed"]
    if of_writes:
        return [e for e in ended if begun[e.node, e.detail["number"]].endswith(f"={value}")]
    return [e for e in ended if "=" not in begun[e.node, e.detail["number"]] and str(e.detail["result"]) == value]


def _have_answered(t: Truth, me: str, *types: str) -> set[str]:
    """Returns who has answered the current message's operation, or else any. A coordinator sends itself nothing."""
    operation = got(t).fields.get("operation") if t.event.kind == "deliver" else None
    return {me} | {m.source for m in received(t, me, *types) if operation in (None, m.fields.get("operation"))}


def _have_confirmed(t: Truth, me: str, names: str) -> bool:
    """A replica that has reported the newest version to the read needs no write-back."""
    operation = got(t).fields["operation"]
    reports = [m for m in received(t, me, "Held") if m.fields["operation"] == operation and m.fields["version"]]
    written = [m for m in t.trace.messages if m.type == "Write" and m.fields["operation"] == operation]
    had_it = {report.source for report in reports if report.fields["version"] == written[0].fields["version"]}
    return names_in(t, names) <= had_it | _have_answered(t, me, "Stored")


def _has_acks(t: Truth, me: str, count: str) -> bool:
    return number(count) <= len(_have_answered(t, me, "Stored", "Hinted"))


def _keeps_a_newer_value(t: Truth, me: str, key: str, value: str) -> bool:
    version, held = t.get(me, "versions")[key]
    return str(held) == value and list(version) > got(t).fields["version"]


QUORUM: Claims = {
    r"It does not see (\w+) at (\w+)": lambda t, me, value, name: _holds(t, me, name, value),
    r"^(\w+) stores \w+=(\w+) / Its version": _holds,
    r"ignores the write (\w+)=.* / It keeps (\w+), whose version is higher": _keeps_a_newer_value,
    r"But (\w+) keeps (\w+)": _holds,
    r"see (\w+) at \w+\. That write was lost on its way to (\w+)": _was_lost,
    r"see (\w+) at \w+\. That write is still in transit to (\w+)": lambda t, me, value, target: any(
        _is_in_transit(t, write) for write in _writes_to(t, target, value)
    ),
    r"see (\w+) at \w+\. That is allowed": lambda t, me, value: not _results(t, value, of_writes=True),
    r"see (\w+) at \w+, which an earlier read already returned": lambda t, me, value: bool(
        _results(t, value, of_writes=False)
    ),
    r"(\w+) (?:of \w+ )?replicas? ha\w+ acknowledged it": _has_acks,
    r"It waited for \w+ of \w+ replicas: (.*)": lambda t, me, names: (
        names_in(t, names) <= _have_answered(t, me, "Stored")
    ),
    r"After the write-back, (.*) have confirmed": _have_confirmed,
    r"reads \w+ from replicas ([^/]*)": lambda t, me, names: names_in(t, names) <= _have_answered(t, me, "Held"),
    r"It first asks the replicas for their versions": lambda t, me: not sent(t, "Write"),
    r"so this reply changes nothing": lambda t, me: not sent(t) and not changes(t, "versions"),
    r"(\w+) has now stored the value itself": lambda t, me, home: (
        list(t.get(home, "versions")[got(t).fields["key"]][0]) == got(t).fields["version"]
    ),
}


# ---- CRDTs


def _value_is(t: Truth, me: str, value: str) -> bool:
    """Lists and long texts are shown in other words, so only whole numbers and single words are compared."""
    return str(t.get(me, "value")) == value


CRDT: Claims = {
    r"Its value (?:is now|is still|is|goes from \S+ to) (-?\w+)\.$": _value_is,
    r"The result is (\w+)\.$": _value_is,
    r"learns of \w+ updates?\.|catches up with": lambda t, me: changes(t, "state"),
    r"Its state is the same as before|state does not change": lambda t, me: not changes(t, "state"),
    r"but the merge changes its state": lambda t, me: changes(t, "state"),
    r"It accepts the update": lambda t, me: changes(t, "state") and got(t).source in t.trace.clients,
}


# ---- Anti-entropy


def _were_equal(t: Truth, me: str) -> bool:
    """Whether this store is the one that the partner had when it sent its hash."""
    theirs = state_after(t, got(t).sent_event, got(t).source)["store"]
    return theirs == state_after(t, t.event.id, me)["store"]


def _stores(t: Truth, me: str, key: str, value: str) -> bool:
    store = t.get(me, "store")
    return store is None or str(store[key][1]) == value


def _knew(t: Truth, me: str) -> bool:
    """The answer is a truth value, or one for each rumour of the call."""
    answer = got(t).fields["knew"]
    return all(answer.values()) if isinstance(answer, dict) else bool(answer)


REPAIR: Claims = {
    r"The stores are equal": _were_equal,
    r"The stores differ": lambda t, me: not _were_equal(t, me),
    r"It stores (\w+)=(\w+)": _stores,
    r"Its store does not change": lambda t, me: not changes(t, "store"),
    r"erases (?:a tombstone for )?(\w+).* keeps no record": lambda t, me, key: key not in t.get(me, "store"),
    r"already knew the rumour /": _knew,
    r"did not know the rumour /": lambda t, me: not _knew(t, me),
    r"It does not ask for anything else": lambda t, me: not sent(t),
}


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    return untrue({"quorum": QUORUM, "crdt": CRDT, "anti_entropy": REPAIR}, truth, text)
