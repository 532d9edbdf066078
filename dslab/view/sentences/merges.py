"""The words for replicated data types: an update at one replica, a state on its way, a merge and what it brings."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene
from ..words import Said, counted, plain_value, say, shorten
from .replicas import separation, values_at
from .teller import SILENT, Facts, Teller, turning


class Merges(Teller):
    """Tells changes of `state`, `value` and `seen` {replica: number of its updates} at nodes that show `crdt`."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.values: dict[int | None, str] = {}         # by event: the value of the replica after it
        self.commands: dict[int | None, str] = {}       # by event: the update that a client has asked for
        self.delivered: set[tuple[int | None, str, str]] = set()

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

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "complete" and event.detail["result"] == "ok":
            return SILENT       # the update itself has been told
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        me, fields, old = event.node, self.scene.nodes[event.node].fields, self.facts.before.get(event.node, {})
        value = self.values[event.id] = _short(fields.get("value"))
        if event.message is None or said is None:
            return None
        record = self.reading.messages[event.message]
        if record.source in self.nodes:
            return self._arrival(record, said, fields, old)
        if fields.get("seen") == old.get("seen"):
            return None
        command = self.commands[event.id] = _short(record.fields.get("command"))
        if fields.get("state") == old.get("state"):
            said = say(f"`{command}` has no effect at {me}",
                       f"Its state is `{shorten(plain_value(old.get('state')), 58)}`.")
            return turning(said, "no effect", command, major=True, why=True, times=1)
        said = say((f"After `{command}`, {me} holds `{value}`", said[0]), said[1])
        return turning(said, "update", event.id, times=4)

    def _arrival(self, record: MessageRecord, said: Said, fields: dict[str, Any], old: dict[str, Any]) -> Said | None:
        """Tells what another replica's state or update has done to the value."""
        me, sender, was, now = record.target, record.source, _short(old.get("value")), _short(fields.get("value"))
        stays = old.get("value") == fields.get("value")
        effect = f"Its value stays `{now}`." if stays else f"Its value goes from `{was}` to `{now}`."
        message = record.sent_event, me, repr(record.fields.get("effect"))
        if message in self.delivered:
            return turning(say(f"{me} gets {sender}'s message twice", effect), "duplicate", stays, major=True, why=True)
        self.delivered.add(message)
        if command := self.commands.get(record.sent_event):
            said = say(f"{me} gets `{command}` from {sender}", effect)
            return turning(said, "applies", command, was, why=True, times=4)
        had, theirs = _counts(old.get("seen")), _counts(record.fields.get("seen"))
        if fields.get("seen") == old.get("seen"):
            return None if stays else turning(said, "merges again", major=True, why=True)
        sent = self.values.get(record.sent_event)
        if theirs and sent and any(count > theirs.get(name, 0) for name, count in had.items()):
            said = say(said[0], (f"It had `{was}` and {sender} had `{sent}`, after concurrent updates.", said[1]))
            return turning(said, "merges", now, major=True, why=True, times=2)
        return turning(said, "catches up", now, times=2)

    def tell_situation(self) -> str | None:
        replicas = {name: self.scene.nodes[name].fields for name in self.nodes if self.scene.is_up(name)}
        if len(replicas) < 2 or not any(fields.get("seen") for fields in replicas.values()):
            return None
        first, *others = replicas.values()
        if any(fields.get("seen") != first.get("seen") for fields in others):
            return f"Some updates have not reached every replica. {separation(self.scene, self.nodes)}".strip()
        values = {name: f"`{_short(fields.get('value'))}`" for name, fields in replicas.items()}
        if all(fields.get("value") == first.get("value") for fields in others):
            return f"The replicated `{_short(first.get('crdt'))}` is {values_at(values)}."
        return f"Despite the same updates, the value is {values_at(values)}." if len({*values.values()}) > 1 else None


def _counts(value: Any) -> dict[str, int]:
    if not isinstance(value, dict):
        return {}
    return {str(name): count for name, count in value.items() if isinstance(count, int)}


def _short(value: Any) -> str:
    return shorten(plain_value(value), 20)
