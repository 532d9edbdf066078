"""The words for a log with one decree for each slot, as in Multi-Paxos."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import LEADING, NodeScene, changed_state
from ..words import Said, attest, counted, payload, say
from .ballots import named
from .replicas import is_below
from .teller import Teller, turning


class SlotTurns(Teller):
    """Tells what a leader proposes and executes, and what becomes of the proposals of earlier leaders.

    It reads `ballot`, `promises` and `slots` {number: {"ballot", "value", "chosen"}}.
    """

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "slots" in changed and (told := _slot(node, old)):
            return told
        ballot, sender = node.fields.get("ballot"), self.facts.sender(event)
        if "election" not in node.shown_as or ballot is None:
            return None
        if "promises" in changed and node.fields["promises"]:
            headline = f"{node.id} has {counted(len(node.fields['promises']), 'promise')} for {named(ballot)}"
            if sender is None:
                return say(headline, "It has started a new ballot and counts its own promise.")
            values = "values" if self.reading.messages[event.message or 0].fields["accepted"] else "no value"
            return say(headline, f"{sender} reports {values} for the slots in question.")
        if "ballot" in changed and sender:
            return say(f"{node.id} promises {named(ballot)}", "It must now reject all lower ballots.")
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "restart") or event.node not in self.nodes:
            return None
        node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
        if not old.keys() >= {"slots", "ballot", "role"}:
            return None
        if event.kind == "restart":
            does = "has forgotten" if is_below(node.fields["ballot"], old["ballot"]) else "remembers"
            said = say(f"{node.id} restarts", f"It {does} its promise for {named(old['ballot'])}.")
            return turning(said, "fault", major=True, why=True) if old["slots"] else None
        got, has_changed = self.reading.messages[event.message or 0], "slots" in changed_state(event)
        if got.type == "Accept" and is_below(got.fields.get("ballot"), old.get("ballot")):
            what = f"{got.source}'s `{payload(got.fields['value'])}`"
            accepts = has_changed or any(sent.type == "Accepted" for sent in self.facts.sent_in.get(event.id, []))
            does = f"accepts {what} despite its promise" if accepts else f"ignores {what}"
            said = say(
                f"{node.id} {does}",
                f"It promised {named(old['ballot'])}, which is higher than {named(got.fields['ballot'])}.",
            )
            return turning(said, "too late", does, major=True, why=True)
        if said is None or node.role not in LEADING:
            return None
        if old.get("role") not in LEADING:
            departure = _departure(node, old, got)
            if departure and self._sends_what_it_shows(event, node):
                said = attest(said[0], departure)
            else:
                said = said.with_reason(departure or _takeover(node))
            return turning(said, "wins", node.id, node.era, major=True, why=True)
        if has_changed and got.type == "Accepted":
            return _chooses(node, got.fields["slot"])
        if has_changed and got.source in self.scene.clients:
            reason = (
                "It holds promises for all slots, so it skips phase 1 and sends `Accept`."
                if self.scene.reaches_majority(node.id)
                else "It cannot get replies to its `Accept` from a majority at the moment."
            )
            return turning(said.with_reason(reason), "proposes slot", said[0], why=True)
        return None

    def _sends_what_it_shows(self, event: Event, leader: NodeScene) -> bool:
        """Whether a new leader's `Accept` messages carry exactly the proposals in its `slots`."""
        slots, ballot = leader.fields["slots"], leader.fields["ballot"]
        sent = {str(accept.fields["slot"]): accept.fields["value"] for accept in self.facts.sent_by(event, "Accept")}
        return sent == {number: slot["value"] for number, slot in slots.items() if slot["ballot"] == ballot}


def _slot(node: NodeScene, old: dict[str, Any]) -> Said | None:
    slots, before = node.fields["slots"], old["slots"] if isinstance(old.get("slots"), dict) else {}
    if not isinstance(slots, dict) or not all(isinstance(s, dict) and "chosen" in s for s in slots.values()):
        return None
    new = [number for number in slots if slots[number] != before.get(number)]
    if not new or node.role is None:
        return None
    number = max(new, key=lambda n: bool(slots[n]["chosen"]))
    slot, what = slots[number], payload(slots[number].get("value"))
    if slot["chosen"]:
        if node.role in LEADING:
            return say(f"{node.id} marks slot {number} as chosen", f"Enough servers have accepted `{what}`.")
        executed, order = node.state.get("executed"), ""
        if isinstance(executed, list):
            order = "So far, it has not executed any slot out of order."
            if executed != list(range(1, len(executed) + 1)):
                order = "It has executed slots out of order."
        return say(f"{node.id} learns that slot {number} holds `{what}`", order)
    under = named(slot.get("ballot"))
    if node.role in LEADING:
        return say(f"{node.id} proposes `{what}` for slot {number}", f"It asks the others to accept it under {under}.")
    return say(f"{node.id} accepts `{what}` for slot {number}", f"The proposal carries {under}.")


def _departure(leader: NodeScene, old: dict[str, Any], promise: MessageRecord) -> str | None:
    """Names the first slot in which a new leader does not go by the reports, or overwrites a chosen command."""
    if "promises" not in old:
        return None
    reports = [*old["promises"].values(), promise.fields.get("accepted", {})]
    slots = leader.fields["slots"]
    for number in sorted({*slots}.union(*reports), key=int):
        slot, before = slots.get(number, {}), old["slots"].get(number, {})
        is_proposed = slot != before and slot["ballot"] == leader.fields.get("ballot")
        what = f"`{payload(slot['value'])}`" if is_proposed else "nothing"
        held = [report[number] for report in reports if number in report]
        if before.get("chosen"):
            right, why, harmless = f"`{payload(before['value'])}`", "is already chosen", not is_proposed
        elif held:
            right, why, harmless = f"`{payload(max(held, key=lambda pair: pair[0])[1])}`", "was reported", False
        else:
            right, why, harmless = "nothing", "was reported there", is_proposed and payload(slot["value"]) == "no-op"
        if what != right and not harmless:
            return f"It proposes {what} for slot {number}, although {right} {why}."
    return None


def _takeover(leader: NodeScene) -> tuple[str, ...]:
    """Says what a new leader proposes for the slots that earlier leaders have begun."""
    again = {
        number: payload(slot["value"])
        for number, slot in leader.fields["slots"].items()
        if slot["ballot"] == leader.fields.get("ballot")
    }
    kept = [f"`{value}`" for value in again.values() if value != "no-op"]
    gaps = [str(number) for number, value in again.items() if value == "no-op"]
    if kept:
        empty = f"slot{'s' if gaps[1:] else ''} {listed(gaps)}"
        rest = f", and a no-op for empty {empty}" if gaps else ", since it may already be chosen"
        if len(leader.fields["slots"]) < max(map(int, again)):
            rest = ", but leaves an earlier slot empty"
        return f"It proposes {listed(kept)} as reported{rest}.", "It proposes what was reported."
    return ("It has enough promises, and they cover all later slots.",)


def _chooses(leader: NodeScene, number: int) -> Said:
    """Tells that a slot is chosen, and what the leader executes because of that."""
    slots, executed = leader.fields["slots"], leader.state["executed"]
    if number > 1 and number - 1 not in executed:
        does = "executes the command although" if number in executed else "does not execute the command yet, as"
        reason = f"It {does} an earlier slot is still open."
    elif number + 1 in executed and executed[-1] != number:
        reason = f"That closes the gap, so it also executes `{payload(slots[str(number + 1)]['value'])}`."
    else:
        reason = "Enough servers have accepted it."
    headline = f"{leader.id} marks `{payload(slots[str(number)]['value'])}` as chosen for slot {number}"
    return turning(say((headline, f"{leader.id} marks slot {number} as chosen"), reason), "chosen", number, why=True)
