"""Variants of replicated data types: one rule taken out of each.

The docstring of each states the mistake or the belief behind it; `catalogue` is its name among misconceptions. All
of them work while one replica is asked and every message arrives once, in order.
"""

from __future__ import annotations

from . import operations as crdt_operations
from . import protocol as crdt
from .counters import GCounter, Payload, PNCounter
from .sequence import RGA
from .sets import GSet, ORSet, TwoPhaseSet, union

# ---- types


class Added(GCounter):
    """A counter whose merge adds."""

    def merge(self, state, other):
        return {name: state.get(name, 0) + other.get(name, 0) for name in sorted({**state, **other})}


class OneTotal(GCounter):
    """A counter with one slot for all replicas."""

    def inc(self, state, amount, tag):
        return {"total": state.get("total", 0) + amount}


class Stock(PNCounter):
    """A counter that refuses to fall below zero, as far as the replica knows."""

    kind = "bounded-counter"
    operations = ("inc", "dec")
    examples = ("inc 3", "dec 2", "dec 1", "dec 3", "read", "dec 2")

    def dec(self, state, amount, tag):
        return super().dec(state, amount, tag) if amount <= self.value(state) else None


class RemovedOnce(GSet):
    """A set from which elements are taken out."""

    kind = "2p-set"
    operations = ("add", "remove")
    examples = TwoPhaseSet.examples

    def remove(self, state, element, tag):
        return [one for one in state if one != element] if element in state else None


class NoTombstones(ORSet):
    """An OR-set that forgets what was removed."""

    def remove(self, state, element, tag):
        return {**state, "added": {name: tags for name, tags in state["added"].items() if name != element}}


class ByPlace(Payload):
    """A sequence that is a list; merging puts in what the other side has and this one lacks, at its place there."""

    kind = "sequence"
    operations = RGA.operations
    examples = RGA.examples
    argument = RGA.argument

    def initial(self):
        return {"items": [], "deleted": []}

    def insert(self, state, argument, tag):
        (place, element), items = argument, state["items"]
        if not 0 <= place <= len(items):
            return None
        return {**state, "items": [*items[:place], [tag, element], *items[place:]]}

    def delete(self, state, place, tag):
        if not 0 <= place < len(state["items"]):
            return None
        item = state["items"][place]
        return {"items": [one for one in state["items"] if one != item], "deleted": union(state["deleted"], [item])}

    def value(self, state):
        return [element for _, element in state["items"]]

    def merge(self, state, other):
        deleted = union(state["deleted"], other["deleted"])
        items = state["items"][:]
        for place, item in enumerate(other["items"]):
            if item not in items:
                items.insert(place, item)
        return {"items": [item for item in items if item not in deleted], "deleted": deleted}


# ---- replicas


class AddsUp(crdt.Replica):
    """A faulty replica that merges two counters by adding them, instead of taking the maximum of each slot."""

    catalogue = "S16"
    payload = Added()


class SingleTotal(crdt.Replica):
    """A faulty replica that keeps a single total instead of one slot per replica, and merges by taking the larger."""

    catalogue = "S17"
    payload = OneTotal()


class Sells(crdt.Replica):
    """A faulty replica that sells an item whenever it sees one in stock, instead of selling only its own share."""

    catalogue = "S18"
    payload = Stock()


class TakesOut(crdt.Replica):
    """A faulty replica of a set that simply deletes a removed element, instead of remembering the removal."""

    catalogue = "S19"
    payload = RemovedOnce()


class RunsAgain(crdt_operations.Replica):
    """A faulty replica that applies every copy of an update, instead of recognising duplicates by their number."""

    catalogue = "S20"
    payload = crdt_operations.OpCounter()

    def on_update(self, sender, m):
        if m.number <= self.seen.get(m.replica, 0):
            self.take(self.payload.apply(self.state, m.effect))
        else:
            super().on_update(sender, m)


class RunsAtOnce(crdt_operations.Replica):
    """A faulty replica that applies an update on arrival, instead of waiting for the updates that it depends on."""

    catalogue = "S20"

    def may_run(self, m):
        return m.number == self.seen.get(m.replica, 0) + 1
