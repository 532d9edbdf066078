"""The words for ballots: who starts one, who promises what, which value may be proposed and when it is chosen."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import LEADING, NodeScene
from ..words import Said, counted, in_words, payload, say, shorten, without_none
from .teller import Teller

FINAL = "From now on, no other value may be chosen."


class Ballots(Teller):
    """Tells changes of `ballot`, `phase`, `promises`, `accepts`, `chosen` (a proposer's), `promised` and
    `accepted_ballot` (an acceptor's) and `slots` {number: {"ballot", "value", "chosen"}}; a ballot is
    [counter, proposer] or a number.
    """

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        fields = node.fields
        if "slots" in changed and (told := self._slot(node, old)):
            return told
        if "phase" in fields and ("ballot" in changed or "phase" in changed):
            return self._proposes(event, node, old)
        if "promises" in changed and fields.get("promises"):
            return self._promised(event, node)
        if "accepts" in changed and isinstance(fields["accepts"], list) and fields["accepts"]:
            return self._accepted(event, node)
        if "accepted_ballot" in changed:
            value = _short(fields.get("accepted_value"))
            accepts, ballot = f"{node.id} accepts `{value}`", fields["accepted_ballot"]
            return say(
                (f"{accepts} under {named(ballot)}", accepts),
                f"It does so although it has promised {named(old['promised'])}."
                if _below(ballot, old.get("promised"))
                else "It remembers no promise for a higher ballot.",
            )
        if "promised" in changed:
            return self._promises(event, node)
        if "chosen" in changed and fields["chosen"] is not None:
            return say(f"{node.id} hears that `{_short(fields['chosen'])}` is chosen", FINAL)
        sender = self.facts.sender(event)
        if "ballot" in changed and "promised" not in fields and fields["ballot"] is not None and sender:
            return say(f"{node.id} promises {named(fields['ballot'])}", "It must now refuse all lower ballots.")
        if not changed and "promised" in fields and (told := self._refuses(event, node)):
            return told
        if "phase" in fields and event.message is not None and self.reading.messages[event.message].type == "Promise":
            return say(f"{node.id} receives a promise from {sender}",
                       "It does not count it: it has it already, or is past that phase.")
        return None

    def _slot(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        slots, before = node.fields["slots"], old["slots"] if isinstance(old.get("slots"), dict) else {}
        if not isinstance(slots, dict) or not all(isinstance(s, dict) and "chosen" in s for s in slots.values()):
            return None
        new = [number for number in slots if slots[number] != before.get(number)]
        if not new:
            return None
        number = max(new, key=lambda n: bool(slots[n]["chosen"]))
        slot, what = slots[number], payload(slots[number].get("value"))
        if slot["chosen"]:
            if node.role in LEADING:
                return say(f"{node.id} marks slot {number} as chosen", f"It has enough answers for `{what}`.")
            return say(f"{node.id} hears that slot {number} is `{what}`", "Slots are executed in order.")
        under = named(slot.get("ballot"))
        if node.role in LEADING:
            return say(f"{node.id} proposes `{what}` for slot {number}", f"It asks the others under {under}.")
        return say(f"{node.id} accepts `{what}` for slot {number}", f"The proposal carries {under}.")

    def _proposes(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, fields, phase = node.id, node.fields, node.fields["phase"]
        under = named(fields.get("ballot"))
        if phase == "prepare":
            wish = fields.get("wish")
            wants = f" Its own value is `{_short(wish)}`." if wish is not None else ""
            if old.get("phase") in ("prepare", "accept"):
                acceptors = [name for name in self.scene.servers if "promised" in self.scene.nodes[name].fields]
                why = self.facts.unreached(me, acceptors)
                return say(f"{me} tries again with {under}", f"Its last ballot did not succeed, and {why}." if why else
                           "Its timer ran out before its last ballot had succeeded.")
            return say(f"{me} starts {under}", (f"It asks the acceptors for promises.{wants}", "It asks for promises."))
        if phase == "accept":
            value = fields.get("value")
            if value == fields.get("wish"):
                reason = "It has counted enough promises, and this is its own value."
            else:
                reason = f"An acceptor reported `{_short(value)}`, so it may be chosen already."
            return say((f"{me} proposes `{_short(value)}` under {under}", f"{me} proposes `{_short(value)}`"), reason)
        if phase == "chosen":
            chosen = _short(fields.get("chosen"))
            if event.message is not None and self.reading.messages[event.message].type == "Accepted":
                return say(f"{me} marks `{chosen}` as chosen", "It has counted enough acceptors that accepted it.")
            return say(f"{me} hears that `{chosen}` is chosen", FINAL)
        return None

    def _promised(self, event: Event, node: NodeScene) -> Said:
        have, sender = len(node.fields["promises"]), self.facts.sender(event)
        record = self.reading.messages[event.message].fields if event.message is not None else {}
        reported = record.get("accepted_value")
        reason = (
            f"{sender} reports that it has accepted `{_short(reported)}` under {named(record['accepted_ballot'])}."
            if record.get("accepted_ballot") is not None
            else f"{sender} reports no accepted value."
        )
        headline = f"{node.id} has {counted(have, 'promise')} for {named(node.fields.get('ballot'))}"
        if sender is None:
            return say(headline, "It has begun a new ballot, and counts its own promise.")
        if isinstance(record.get("accepted"), dict):
            reason = f"{sender} reports {'values' if record['accepted'] else 'no value'} for the slots in question."
        return say(headline, reason)

    def _accepted(self, event: Event, node: NodeScene) -> Said:
        have = len(node.fields["accepts"])
        return say(
            f"{node.id} hears that {self.facts.sender(event)} accepted `{_short(node.fields.get('value'))}`",
            f"So far, it knows of {counted(have, 'acceptor')} for {named(node.fields.get('ballot'))}.",
        )

    def _promises(self, event: Event, node: NodeScene) -> Said:
        fields = node.fields
        if fields.get("accepted_ballot") is not None:
            value = _short(fields["accepted_value"])
            reason = f"It reports `{value}`, which it accepted under {named(fields['accepted_ballot'])}."
        else:
            reason = "It must now refuse all lower ballots. It has no accepted value to report."
        return say(f"{node.id} promises {named(fields['promised'])}", reason)

    def _refuses(self, event: Event, node: NodeScene) -> Said | None:
        if event.message is None or node.fields["promised"] is None:
            return None
        record = self.reading.messages[event.message]
        ballot = record.fields.get("ballot")
        if record.type not in ("Prepare", "Accept") or not _below(ballot, node.fields["promised"]):
            return None
        return say(
            f"{node.id} {'refuses' if event.id in self.facts.sent_in else 'does not answer'} {named(ballot)}",
            f"It has promised {named(node.fields['promised'])}, which is higher.",
        )


def named(ballot: Any) -> str:
    """ "ballot 2.p1" for [2, "p1"], as the course's texts write it."""
    if isinstance(ballot, list) and len(ballot) == 2 and isinstance(ballot[0], int):
        return f"ballot {{term:{ballot[0]}}}.{ballot[1]}"
    if isinstance(ballot, int) and not isinstance(ballot, bool):
        return f"ballot {{term:{ballot}}}"
    return f"ballot `{_short(ballot)}`"


def _below(ballot: Any, promised: Any) -> bool:
    try:
        return bool(ballot < promised)
    except TypeError:
        return False


def _short(value: Any) -> str:
    return shorten(in_words(without_none(value)), 14)
