"""Checks what sentences say that a node has heard and sent: in trees, in rounds, among pings and in slots."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from .evidence import Claims, got, names_in, number, received, sent, state_after, untrue
from .truth import Truth

# ---- Flooding


def _has_heard_all_neighbours(t: Truth, me: str) -> bool:
    return {message.source for message in received(t, me, "Wave", "Echo")} >= set(t.trace.topology[me])


def _tree_size(t: Truth) -> int:
    """Counts the servers that have a parent, and the root, which sent the first wave."""
    root = t.trace.messages[0].source
    return len({root, *(name for name in t.servers if t.get(name, "parent") is not None)})


TREE: Claims = {
    r"The tree contains (?:all )?(\d+)": lambda t, me, size: _tree_size(t) == int(size),
    r"so it does not forward the wave": lambda t, me: not sent(t, "Wave"),
    r"forwards the wave anyway": lambda t, me: bool(sent(t, "Wave")),
    r"It forwards the wave to (n\d.*)": lambda t, me, names: names_in(t, names) == {m.target for m in sent(t, "Wave")},
    r"It has heard from all its neighbours": _has_heard_all_neighbours,
    r"The network is quiet": lambda t, me: all(
        m.end_event is not None and m.end_event <= t.event.id for m in t.trace.messages if m.sent_event <= t.event.id
    ),
}


# ---- The generals and Ben-Or's protocol


def _values(t: Truth, me: str, kind: str, in_round: str) -> Counter[object]:
    """Counts the values that a server has for a round, including the one that it has sent itself."""
    own = [m for m in t.trace.messages if (m.source, m.type) == (me, kind) and m.sent_event <= t.event.id]
    messages = [m for m in (*received(t, me, kind), *own) if m.fields["round"] == int(in_round)]
    return Counter({m.source: m.fields["value"] for m in messages}.values())


def _was_proposed(t: Truth, me: str, next_round: str, value: str) -> bool:
    return int(value) in _values(t, me, "Proposal", str(int(next_round) - 1))


def _has_heard(t: Truth, me: str, value: str, times: str) -> bool:
    return list(t.get(me, "heard").values()).count(value) == {"once": 1, "twice": 2}[times]


ROUNDS: Claims = {
    r"proposes (\d) in round (\d+) / A majority": lambda t, me, value, in_round: (
        2 * _values(t, me, "Report", in_round)[int(value)] > len(t.servers)
    ),
    r"moves to round (\d+) with (\d) / A server proposed": _was_proposed,
    r"so it tossed a coin": lambda t, me: t.get(me, "tossed"),
    r"It has received (attack|retreat) (once|twice)": _has_heard,
    r"and (attack|retreat) (once|twice)": _has_heard,
    r"It has no record of any order": lambda t, me: not t.get(me, "heard"),
    r"hears the value (\w+) from|that \w+ said (\w+)": lambda t, me, direct, relayed: (
        (direct or relayed) in map(str, got(t).fields.values())
    ),
    r"That is a lie: \w+ should have sent (\w+)": lambda t, me, value: (
        got(t).forged["value"] == value != got(t).fields["value"]
    ),
}

PINGS: Claims = {
    r"^\w+ suspects (\w+)": lambda t, me, name: name in t.get(me, "suspects"),
    r"no longer suspects (\w+)|no reason to suspect (\w+)": lambda t, me, *names: set(names).isdisjoint(
        t.get(me, "suspects")
    ),
    r"asks (\w+) helpers": lambda t, me, count: len(sent(t, "PingRequest")) == number(count),
}


# ---- Multi-Paxos


def _majority_accepted(t: Truth, me: str, slot: str) -> bool:
    acceptors = {m.source for m in received(t, me, "Accepted") if m.fields["slot"] == int(slot)}
    return 2 * len(acceptors | {me}) > len(t.servers)


SLOTS: Claims = {
    r"marks .*?slot (\d+).* / Enough servers have accepted": _majority_accepted,
    r"slot (\d+) / It does not execute the command yet": lambda t, me, slot: int(slot) not in t.get(me, "executed"),
    r"slot (\d+) / It executes the command although": lambda t, me, slot: int(slot) in t.get(me, "executed"),
    r"so it skips phase 1": lambda t, me: not sent(t, "Prepare"),
}


# ---- Rings


def _was_unknown(t: Truth, me: str, asked: str) -> bool:
    """Whether a Kademlia server has the name only from the reply, and not from its own buckets."""
    buckets = state_after(t, t.event.id - 1, me).get("buckets", {})
    return all(asked not in bucket for bucket in buckets.values())


RING: Claims = {
    r"asks (\w+) for key \d+ / \w+ suggested it": _was_unknown,
    r"joins the ring with successor (\w+)": lambda t, me, name: t.get(me, "successors")[0] == name,
    r"It joins the ring once \w+ has replied": lambda t, me: not t.get(me, "successors"),
    r"(\w+) now has (\w+) keys?\.": lambda t, me, name, count: len(t.get(name, "keys")) == number(count),
}


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    return untrue({"tree": TREE, "rounds": ROUNDS, "pings": PINGS, "ballots": SLOTS, "hash_ring": RING}, truth, text)
