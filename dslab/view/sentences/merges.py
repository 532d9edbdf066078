"""The words for replicated data types: an update at one replica, a state on its way, a merge and what it brings."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, counted, plain_value, say, shorten
from .teller import Teller


class Merges(Teller):
    """Tells changes of `state`, `value` and `seen` {replica: number of its updates} at nodes that show `crdt`."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        fields, me = node.fields, node.id
        if "crdt" not in fields:
            return None
        value = _short(fields.get("value"))
        sender = self.facts.sender(event)
        if event.kind == "timer" and "state" not in changed:
            why = self.facts.unreached(me, [record.target for record in self.facts.sent_in.get(event.id, [])])
            return say(f"{me} tells the others what it holds",
                       f"Its value is `{value}`{f', but {why}' if why else ''}.")
        if sender is None or sender not in self.scene.servers:
            if event.kind == "deliver" and "state" in changed:
                why = self.facts.unreached(me, self.scene.servers)
                return say(
                    (f"{me} is updated: `{value}`", f"{me} is updated"),
                    f"{sender} gets its reply at once, although {why}." if why else
                    f"{sender} gets its reply at once. The other replicas hear of the update later.",
                )
            return None
        record = self.reading.messages[event.message] if event.message is not None else None
        sent = record.fields.get("seen") if record is not None else None
        seen, had, theirs = (_counts(item) for item in (fields.get("seen"), old.get("seen"), sent))
        if "state" not in changed and "value" not in changed and "seen" not in changed:
            return say(
                f"{me} learns nothing new from {sender}",
                "Its state is the same as before this message.",
            )
        if record is not None and "effect" in record.fields:
            return say(f"{me} applies an update from {sender}", f"Its value is now `{value}`.")
        new = sum(seen.values()) - sum(had.values())
        alone = [name for name, count in had.items() if count > theirs.get(name, 0)]
        if new <= 0:
            return say(
                (f"{me} merges {sender}'s state: `{value}`", f"{me} merges {sender}'s state"),
                "The message has no new update, but the merge changes its state.",
            )
        updates = counted(new, "update")
        if alone:
            return say(
                (f"{me} merges {sender}'s state: `{value}`", f"{me} merges {sender}'s state"),
                f"Each had updates that the other lacked. {me} learns of {updates}.",
            )
        return say(
            (f"{me} catches up with {sender}: `{value}`", f"{me} catches up with {sender}"),
            f"{sender} had seen {updates} that {me} did not know about.",
        )


def _counts(value: Any) -> dict[str, int]:
    if not isinstance(value, dict):
        return {}
    return {str(name): count for name, count in value.items() if isinstance(count, int)}


def _short(value: Any) -> str:
    return shorten(plain_value(value), 20)
