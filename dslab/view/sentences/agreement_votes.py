"""Checks a PBFT replica's `slots` against its messages, since a user's replica may keep its votes in another way."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord

from .teller import Facts


class Votes:
    """The messages that the replicas have received."""

    def __init__(self, facts: Facts) -> None:
        self._facts = facts

    @cached_property
    def _arrivals(self) -> dict[tuple[str, str, str], list[MessageRecord]]:
        arrivals = defaultdict(list)
        for event in self._facts.reading.events:
            if got := self._facts.got(event):
                arrivals[got.target, got.type, str(got.fields.get("sequence", ""))].append(got)
        return arrivals

    def received(self, event: Event, me: str, kind: str, number: str = "") -> list[MessageRecord]:
        """Return what a replica has received of one type so far. Give the sequence `number` if the type has one."""
        return [got for got in self._arrivals.get((me, kind, number), ()) if (got.end_event or 0) <= event.id]

    def bear_out(self, event: Event, me: str, number: str) -> bool:
        """Return whether a slot lists exactly the first `Prepare` and `Commit` that each other replica has sent."""
        if not self._facts.is_users(me):
            return True
        fields = self._facts.scene.nodes[me].fields
        slot = fields["slots"][number]
        for phase, kind in (("prepares", "Prepare"), ("commits", "Commit")):
            first: dict[str, Any] = {}
            for got in self.received(event, me, kind, number):
                if got.fields.get("view") == slot.get("view"):
                    first.setdefault(got.source, got.fields.get("digest"))
            primary = fields.get("primary", "")
            if kind == "Prepare" and primary not in slot[phase]:
                first.pop(primary, None)  # its `PrePrepare` is its word
            if first != {name: digest for name, digest in slot[phase].items() if name != me}:
                return False
        return True
