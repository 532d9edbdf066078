"""The words for Byzantine agreement: who gives a number to what, who says the same, and when that is enough."""

from __future__ import annotations

import re
from functools import cached_property
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import LEADING, NodeScene, Scene, changed_state
from ..words import Said, number_word, say, with_pronoun
from .leaders import out_of_reach
from .teller import SILENT, Facts, Teller, TurningPoint, turning

CHANGING = "changing view"
REQUEST_ID = re.compile(r"(?<=`)\w+\.\d+ ")     # the client and number with which a digest begins
STATES = ("empty", "pre-prepared", "prepared", "committed", "executed")


class ViewChanges(Teller):
    """Tells changes of `view` and `role`."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "view" not in node.fields or not ("role" in changed or "view" in changed):
            return None
        me, view, was, now = node.id, f"{{term:{node.term}}}", old.get("role"), node.role
        if now == CHANGING and (was != CHANGING or old.get("view") != node.term):
            late = f"A request has waited too long, so {me} wants a new primary."
            others = "So many replicas want a new view that they cannot all be faulty."
            heard = sum(not self.scene.is_cut(name, me) for name in self.scene.running())
            if 3 * heard <= 2 * len(self.scene.servers):
                late = f"A request has timed out. {me} can hear from {_of(self.scene, heard)}."
            if self.facts.hurried(event):
                late = "Its timer was forced to expire early."
            said = say(f"{me} asks for view {view}", late if event.kind == "timer" else others)
            return turning(said, "asks for view", view, why=was != CHANGING, times=2)
        if was == CHANGING and now != CHANGING:
            if now in LEADING:
                said = say(f"{me} starts view {view}",
                           "Enough replicas asked for the view and reported their prepared requests.")
                return turning(said, "begins view", view, major=True, why=True)
            sender = self.facts.sender(event)
            return say(f"{me} enters view {view}", f"{sender} has shown that a quorum asked for this view.")
        return None


class Agreement(Teller):
    """Tells changes of `slots`: {number: {"digest", "prepares", "commits", "state"}}."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.lied_about: set[str] = set()     # the numbers for which the first primary has sent different requests

    @cached_property
    def _first_treason(self) -> int:
        """The event in which a replica first becomes a traitor; past the run if none does."""
        events = self.reading.events
        return next((event.id for event in events if event.kind == "turn_traitor"), len(events))

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "slots" not in changed:
            return None
        slots, before = _agreement(node.fields.get("slots")), _agreement(old.get("slots"))
        new = [number for number in slots if slots[number] != before.get(number)]
        if not new:
            return self._forgets(node, before, slots) if before and before != slots else None
        # what has come furthest in this event is the news
        number = max(new, key=lambda n: STATES.index(slots[n]["state"]))
        slot, was = slots[number], before.get(number, {"state": "empty", "prepares": {}, "commits": {}})
        if slot["state"] != was["state"] and slot["state"] != "empty":
            return self._advances(node, number, slot)
        return self._hears(event, node, number, slot, was)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if not isinstance(said, TurningPoint) or event.node not in self.nodes:
            return None
        if said.kind == "executes" and {"last_executed", "replies"}.isdisjoint(changed_state(event)):
            return SILENT     # a new view has only confirmed what was executed before
        if said.kind == "executes" and (agreed := self._all_executed(self.scene.nodes[event.node])):
            return turning(agreed, "all execute", agreed, major=True, why=True)
        headline, reason = said.told
        if reason:
            reason = self._cause(event, self.scene.nodes[event.node], said.kind) or reason
        return said.retold(say(*(REQUEST_ID.sub("", text).replace("`null`", "`no-op`") for text in (headline, reason))))

    def _all_executed(self, last: NodeScene) -> Said | None:
        """Sums up a run's first requests, once every correct replica has executed them and knows of no other."""
        slots = last.fields["slots"]
        order = [slots[number]["digest"] for number in sorted(slots, key=int)]
        requests = [REQUEST_ID.sub("", f"`{digest}`") for digest in order if digest != "null"]
        if len(requests) not in (1, 2) or last.state["last_executed"] != len(order):
            return None
        correct = [self.scene.nodes[name] for name in self.nodes if not self.scene.nodes[name].traitor]
        done = {number: (slot["digest"], "executed") for number, slot in slots.items()}
        for node in correct:
            if {number: (slot["digest"], slot["state"]) for number, slot in node.fields["slots"].items()} != done:
                return None
        who = "All replicas" if len(correct) == len(self.nodes) else "All correct replicas"
        headline = (f"{who} execute {', then '.join(requests)}", f"{who} execute the same requests")
        first, primary = self.scene.nodes[self.nodes[0]], last.state["primary"]
        if first.traitor and primary != first.id:
            if order[0] == "null" and "1" in self.lied_about and last.term == 1:
                why = f"{first.id}'s lie left #1 without a quorum, so {primary} took over and made it a `no-op`."
                return say(headline, why)
            return say(headline, f"They gave up on the Byzantine {first.id} and made {primary} their primary.")
        least = min(len(_backers(slot, "commits")) for node in correct for slot in node.fields["slots"].values())
        return say(headline, f"Each has matching `Commit` messages from at least {_of(self.scene, least)}.")

    def _cause(self, event: Event, node: NodeScene, kind: str) -> str | None:
        """Says which messages, or the lack of which, have led to a turning point of this kind."""
        slots = node.fields["slots"]
        if kind == "asks for view" and event.kind == "timer" and not self.facts.hurried(event):
            return self._why_stuck(self.facts.state_before[node.id])
        got = self.reading.messages[event.message or 0]
        if event.kind != "deliver" or not (slot := slots.get(str(got.fields.get("sequence")))):
            return None
        digest, primary = slot["digest"], node.state["primary"]
        if kind == "contradicts" and self.scene.nodes[primary].traitor and got.source != primary and not got.forged:
            if node.term == 0:
                self.lied_about.add(str(got.fields["sequence"]))
            return f"The primary {primary} sent `{got.fields['digest']}` to {got.source} but `{digest}` to {node.id}."
        if kind == "prepared":
            backers = _of(self.scene, len(_backers(slot, "prepares")) + 1)
            return f"It has `{digest}` from {backers} and does not wait for more."
        if kind == "executes" and len(names := _backers(slot, "commits")) in range(2, 6):
            number = str(got.fields["sequence"])
            if rival := self._rival(number, slot):
                theirs = _backers(self.scene.nodes[rival].fields["slots"][number], "commits")
                if shared := [name for name in names if name in theirs]:
                    return f"Its quorum and {rival}'s share only the Byzantine {listed(shared)}."
                return f"Its quorum of {listed(names)} shares no replica with {rival}'s."
            return f"It has `Commit` from {listed(names)}. Its quorum size is {len(names)} of {len(self.nodes)}."
        return None

    def _rival(self, number: str, slot: dict[str, Any]) -> str | None:
        """A correct replica that has executed another request, with no correct replica in both quorums."""
        correct = [name for name in self.nodes if not self.scene.nodes[name].traitor]
        for name in correct:
            other = self.scene.nodes[name].fields["slots"].get(number)
            differs = other and other["state"] == "executed" and other["digest"] != slot["digest"]
            if differs and not {*correct} & {*_backers(slot, "commits")} & {*_backers(other, "commits")}:
                return name
        return None

    def _why_stuck(self, state: dict[str, Any]) -> str:
        number = state["last_executed"] + 1
        slot = state["slots"].get(str(number))
        if not slot or slot["digest"] is None:
            return f"A request is waiting, but sequence number {number} has not arrived from {state['primary']}."
        is_prepared = slot["state"] != "pre-prepared"
        count = len(_backers(slot, "commits")) if is_prepared else len(_backers(slot, "prepares")) + 1
        what = "Commit" if is_prepared else slot["digest"]
        return f"It has `{what}` for sequence number {number} from only {count} of {len(self.nodes)} replicas."

    def _advances(self, node: NodeScene, number: str, slot: dict[str, Any]) -> Said:
        me, digest, state = node.id, slot["digest"], slot["state"]
        same = {phase: len(_backers(slot, phase)) for phase in ("prepares", "commits")}
        if state == "executed":
            headline = _numbered(f"{me} executes", digest, number)
            does = "counts that as a quorum" if same["commits"] > 1 else "does not wait for more"
            said = say(headline, f"It has `Commit` from {_of(self.scene, same['commits'])} and {does}.")
            is_first = str(number) == "1"
            return said if node.traitor else turning(said, "executes", number, digest, major=is_first, why=is_first)
        if state == "committed":
            return say(f"{me} marks sequence number {number} as committed",
                       "It has to execute the lower sequence numbers first.")
        if state == "prepared":
            said = say(
                f"{me} is prepared for sequence number {number}",
                f"It counts {_of(self.scene, same['prepares'] + 1)} as a quorum, including the primary.",
            )
            return turning(said, "prepared", number, digest, why=True, times=2)
        why = self.facts.unreached(me, self.scene.servers)
        in_vain = why and f"It tells the others, but {with_pronoun(me, why)}."
        if node.role in LEADING:
            headline = (REQUEST_ID.sub("", f"{me} assigns sequence number {number} to `{digest}`"),
                        f"{me} assigns sequence number {number}")
            said = say(headline, in_vain or "It tells the other replicas, which then compare what they received.")
            return turning(said, "gives number", node.term, why=True)
        headline = _numbered(f"{me} accepts", digest, number)
        return say(headline, in_vain or "It tells the others so that they can check they received the same request.")

    def _hears(
        self, event: Event, node: NodeScene, number: str, slot: dict[str, Any], was: dict[str, Any]
    ) -> Said | None:
        sender = self.facts.sender(event)
        phase = next((p for p in ("commits", "prepares") if sender in slot[p] and sender not in was[p]), None)
        if phase is None or sender is None:
            return None
        me, digest, said = node.id, slot["digest"], slot[phase][sender]
        if digest is None:
            return say(f"{me} hears from {sender} about sequence number {number}",
                       "It is still waiting for the primary's message.")
        if said != digest:
            why = "A replica has lied." if self._first_treason < event.id else "A replica is faulty."
            told = say(
                f"{sender} contradicts {me} about sequence number {number}",
                (f"{sender} says `{said}`, but {me} received `{digest}`. {why}", why),
            )
            return told if node.traitor else turning(told, "contradicts", major=True, why=True)
        same = len(_backers(slot, phase))
        if phase == "prepares":
            reason = f"{me} has this request from {_of(self.scene, same + 1)}, including the primary."
            return say(f"{sender} agrees with {me} about sequence number {number}", reason)
        return say(f"{sender} sends {me} `Commit` for sequence number {number}",
                   f"{me} has `Commit` from {_of(self.scene, same)}.")

    def _forgets(self, node: NodeScene, before: dict[str, Any], slots: dict[str, Any]) -> Said:
        gone = [number for number in before if number not in slots]
        if not gone:
            return say(f"{node.id} resets its pending requests", "Each needs a quorum again in the new view.")
        what = f"numbers {gone[0]} to {gone[-1]}" if len(gone) > 1 else f"number {gone[0]}"
        return say(f"{node.id} forgets sequence {what}",
                   "A quorum has saved a checkpoint, so the old messages are not needed.")


class Orders(Teller):
    """Tells the situation of the replicas: who is faulty, and whether the others execute requests in one order."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.executed: dict[str, tuple[str, Any]] = {}     # by number, the first correct replica and its digest
        self.disagreement = ""

    def tell_event(self, event: Event) -> None:
        if event.node not in self.nodes:
            return
        node, changed = self.scene.nodes[event.node], changed_state(event)
        may_reuse_number = node.term > 0 and "slots" in changed
        if "last_executed" not in changed and not may_reuse_number:
            return
        for number, slot in _agreement(node.fields.get("slots")).items():
            if slot["state"] == "executed" and not node.traitor and not self.disagreement:
                first, digest = self.executed.setdefault(number, (node.id, slot["digest"]))
                if digest != slot["digest"]:
                    who = f"{first} has" if first == node.id else f"{first} and {node.id} have"
                    self.disagreement = f"{who} executed different requests at sequence number {number}."

    def tell_situation(self) -> str | None:
        running = [self.scene.nodes[name] for name in self.nodes if self.scene.is_up(name)]
        if self.disagreement:
            return self.disagreement
        if 3 * len(running) <= 2 * len(self.nodes):
            return f"{out_of_reach(self.scene, self.nodes)}, so at most two thirds of the replicas are running."
        faulty = faulty_servers(self.scene)
        changing = [node for node in running if node.role == CHANGING]
        is_alone = len(changing) == 1 and sum(node.term >= changing[0].term for node in running) == 1
        if is_alone and changing[0].state["last_executed"] < len(self.executed):
            return f"{faulty}{changing[0].id} has fallen behind, but is the only one asking for a new view."
        if 3 * len(changing) >= len(self.nodes):
            return f"{faulty}Replicas are waiting for a quorum to start a new view."
        if not faulty and (self.scene.groups or len(running) < len(self.nodes)):
            return None     # the general line names the fault
        if self.executed:
            return f"{faulty}Correct replicas agree on what they have executed."
        return f"{faulty}No correct replica has executed a request." if faulty else None


def faulty_servers(scene: Scene) -> str:
    """Names the Byzantine servers in a sentence with a space after it; "" if there are none."""
    names = [name for name in scene.servers if scene.nodes[name].traitor]
    if len(names) > 1:
        return f"{len(names)} of {len(scene.servers)} servers are Byzantine. "
    return f"{names[0]} is Byzantine. " if names else ""


def _numbered(does: str, digest: Any, number: str) -> tuple[str, str]:
    request = REQUEST_ID.sub("", f"`{digest}`").replace("`null`", "`no-op`")
    return f"{does} {request} at sequence number {number}", f"{does} sequence number {number}"


def _backers(slot: dict[str, Any], phase: str) -> list[str]:
    """The replicas whose message of this phase names the slot's own request."""
    return sorted(name for name, digest in slot[phase].items() if digest == slot["digest"])


def _of(scene: Scene, count: int) -> str:
    if count == len(scene.servers) > 2:
        return f"all {number_word(count)} replicas"
    return f"{number_word(count) if count else 'none'} of {number_word(len(scene.servers))} replicas"


def _agreement(slots: Any) -> dict[str, Any]:
    """The slots of a protocol of this kind; nothing if they are of another kind."""
    if not isinstance(slots, dict) or not all(
        isinstance(slot, dict) and slot.get("state") in STATES and "digest" in slot
        and isinstance(slot.get("prepares"), dict) and isinstance(slot.get("commits"), dict)
        for slot in slots.values()
    ):
        return {}
    return slots
