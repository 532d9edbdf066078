"""The words for Byzantine agreement: who gives a number to what, who says the same, and when that is enough."""

from __future__ import annotations

import re
from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import LEADING, NodeScene, Scene, changed_state, index_of
from ..words import Attested, Basis, Kind, Said, attest, number_word, say, with_pronoun
from .agreement_votes import Votes
from .leaders import out_of_reach
from .teller import Facts, Teller, TurningPoint, turning

CHANGING = "changing view"
REQUEST_ID = re.compile(r"(?<=`)\w+\.\d+ ")     # the client and number with which a digest begins
STATES = ("empty", "pre-prepared", "prepared", "committed", "executed")


class Agreement(Teller):
    """Tells changes of `slots`: {number: {"digest", "prepares", "commits", "state"}}."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.lied_about: set[str] = set()     # the numbers for which the first primary has sent different requests
        self.executed: set[tuple[str, Any]] = set()     # each number and digest that a correct replica has executed
        self.quorum: int | None = None        # its size, once the run has shown it
        self._sizes: dict[str, int] = {}      # the same for each replica, since users' replicas may differ
        self._quorums: dict[tuple[str, str, Any], list[str]] = {}   # at the commit, by replica, number and digest
        self._votes = Votes(facts)

    @cached_property
    def _first_treason(self) -> int:
        """The event in which a replica first becomes a traitor; past the run if none does."""
        events = self.reading.events
        return next((event.id for event in events if event.kind == "turn_traitor"), len(events))

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "slots" not in changed:
            return None
        slots, before = slots_of(node.fields.get("slots")), slots_of(old.get("slots"))
        new = [number for number in slots if slots[number] != before.get(number)]
        if not new:
            return self._forgets(node, before, slots) if before and before != slots else None
        if not node.traitor:
            self.executed |= {(n, slots[n]["digest"]) for n in new if slots[n]["state"] == "executed"}
        for number in new:
            if slots[number]["state"] in ("committed", "executed"):
                self._quorums.setdefault((node.id, number, slots[number]["digest"]), _backers(slots[number], "commits"))
        # what has come furthest in this event is the news
        number = max(new, key=lambda n: STATES.index(slots[n]["state"]))
        slot, was = slots[number], before.get(number, {"state": "empty", "prepares": {}, "commits": {}})
        if not self._votes.bear_out(event, node.id, number):
            return None
        if slot["state"] != was["state"] and slot["state"] != "empty":
            self._learn_quorum(node, self.facts.got(event), slot, was)
            return self._advances(event, node, number, slot)
        return self._hears(event, node, number, slot, was)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.node not in self.nodes:
            return None
        if said and event.kind == "deliver" and (odd := self._goes_wrong(event, self.scene.nodes[event.node])):
            return odd
        if not isinstance(said, TurningPoint):
            return None
        if said.series == "executes" and (agreed := self._all_executed(event, self.scene.nodes[event.node])):
            return turning(agreed, "all execute", agreed, major=True, why=True)
        headline, reason = said.told
        if reason:
            reason = self._cause(event, self.scene.nodes[event.node], said.series) or reason
        headline, reason = (REQUEST_ID.sub("", text).replace("`null`", "`no-op`") for text in (headline, reason))
        if said.basis is Basis.ATTESTED:
            return said.retold(attest(headline, reason, said.kind))
        return said.retold(say(headline, reason, said.kind))

    def _learn_quorum(
        self, node: NodeScene, got: MessageRecord | None, slot: dict[str, Any], was: dict[str, Any]
    ) -> None:
        """A student chooses the size. It shows when a `Prepare` completes a quorum and no other one disagrees."""
        if isinstance(shown := node.state.get("quorum"), int):
            self.quorum = shown
        elif got and got.type == "Prepare" and was["state"] == "pre-prepared" and not _dissenters(slot):
            self.quorum = self._sizes[node.id] = len(_backers(slot, "prepares")) + 1

    def _too_few(self, what: str, count: int) -> str | None:
        if self.quorum is None or count >= self.quorum or self.facts.wording.users_nodes:
            return None
        needed = number_word(self.quorum)
        return f"It has `{what}` from only {replicas(self.scene, count)}, but a quorum takes {needed}."

    def _goes_wrong(self, event: Event, node: NodeScene) -> Said | None:
        """Tells of a correct replica that counts a vote for another request, or is held up by an earlier number."""
        got = self.reading.messages[event.message or 0]
        if node.traitor or got.type not in ("Prepare", "Commit") or "slots" not in changed_state(event):
            return None
        number = str(got.fields.get("sequence"))
        slot = slots_of(node.fields.get("slots")).get(number)
        was = slots_of(self.facts.before.get(node.id, {}).get("slots")).get(number)
        if not slot or not was or slot["state"] == was["state"] or not self._votes.bear_out(event, node.id, number):
            return None
        if got.fields.get("digest") != slot["digest"]:
            does = "executes" if slot["state"] == "executed" else "goes ahead with"
            said = say(_numbered(f"{node.id} {does}", slot["digest"], number),
                       f"It counts {got.source}'s `{got.type}`, although that is for {request(got.fields['digest'])}.")
            return turning(said, "miscounts", node.id, number, major=True, why=True)
        gap = _stuck_at(node, self.nodes) if slot["state"] == "committed" else None
        if gap and self._votes.bear_out(event, node.id, gap):
            held = node.fields["slots"][gap]
            others = _dissenters(held)
            reason = f"{listed(others)} {'have' if others[1:] else 'has'} another request there"
            said = attest(f"{node.id} is stuck at sequence number {gap}",
                          (f"It was sent {request(held['digest'])} as number {gap}, but {reason}.", f"{reason}."))
            return turning(said, "stuck", node.id, gap, major=True, why=True)
        return None

    def _all_executed(self, event: Event, last: NodeScene) -> Said | None:
        """Sums up a run's first requests, once every correct replica has executed them and knows of no other."""
        slots = last.fields["slots"]
        order = [slots[number]["digest"] for number in sorted(slots, key=int)]
        requests = [REQUEST_ID.sub("", f"`{digest}`") for digest in order if digest != "null"]
        if len(requests) not in (1, 2) or not last.state.get("last_executed") == len(order) == len(self.executed):
            return None
        correct = [self.scene.nodes[name] for name in self.nodes if not self.scene.nodes[name].traitor]
        done = {number: (slot["digest"], "executed") for number, slot in slots.items()}
        for node in correct:
            if {number: (slot["digest"], slot["state"]) for number, slot in node.fields["slots"].items()} != done:
                return None
            if not all(self._votes.bear_out(event, node.id, number) for number in done):
                return None
        who = "All replicas" if len(correct) == len(self.nodes) else "All correct replicas"
        headline = (f"{who} execute {', then '.join(requests)}", f"{who} execute the same requests")
        first, primary = self.scene.nodes[self.nodes[0]], last.state.get("primary")
        if first.traitor and primary not in (None, first.id):
            if order[0] == "null" and "1" in self.lied_about and last.term == 1:
                why = f"{first.id}'s lie left #1 without a quorum, so {primary} took over and made it a `no-op`."
                return attest(headline, why)
            return attest(headline, f"They gave up on the Byzantine {first.id} and made {primary} their primary.")
        least = min(len(_backers(slot, "commits")) for node in correct for slot in node.fields["slots"].values())
        return attest(headline, f"Each has matching `Commit` messages from at least {replicas(self.scene, least)}.")

    def _cause(self, event: Event, node: NodeScene, kind: str) -> str | None:
        """Says which messages, or the lack of which, have led to a turning point of this kind."""
        slots = slots_of(node.fields.get("slots"))
        if kind == "asks for view" and event.kind == "timer" and not self.facts.hurried(event):
            return self._why_stuck(event, node.id)
        got = self.reading.messages[event.message or 0]
        if event.kind != "deliver" or not (slot := slots.get(str(got.fields.get("sequence")))):
            return None
        digest = slot["digest"]
        if kind == "contradicts":
            return self._two_faces(event, got, digest)
        if kind == "prepared":
            count = len(_backers(slot, "prepares")) + 1
            enough = f"It has `{digest}` from {replicas(self.scene, count)} and does not wait for more."
            return self._too_few(digest, count) or enough
        if kind == "executes" and len(names := _backers(slot, "commits")) in range(2, 6):
            number = str(got.fields["sequence"])
            if (rival := self._rival(number, slot)) and self._votes.bear_out(event, rival, number):
                theirs = self._quorums[rival, number, self.scene.nodes[rival].fields["slots"][number]["digest"]]
                if shared := [name for name in names if name in theirs]:
                    return f"Its quorum and {rival}'s share only the Byzantine {listed(shared)}."
                return f"Its quorum of {listed(names)} shares no replica with {rival}'s."
            quorum = self.quorum
            if self.facts.is_users(node.id):    # only if it has waited for as many in both phases
                quorum = len(names) if self._sizes.get(node.id) == len(names) else None
            size = f" Its quorum size is {quorum} of {len(self.nodes)}." if quorum else ""
            return self._too_few("Commit", len(names)) or f"It has `Commit` from {listed(names)}.{size}"
        return None

    def _two_faces(self, event: Event, got: MessageRecord, digest: Any) -> str | None:
        """Says that a Byzantine primary has sent different requests to the sender and the receiver of a vote."""
        me, number, theirs = got.target, str(got.fields["sequence"]), got.fields["digest"]
        primary = self.scene.nodes[me].fields.get("primary")
        if primary in (None, got.source) or not self.scene.nodes[primary].traitor or got.forged:
            return None
        for name, told in ((me, digest), (got.source, theirs)) if self.facts.is_users(me) else ():
            proposals = self._votes.received(event, name, "PrePrepare", number)
            if all((one.source, one.fields.get("digest")) != (primary, told) for one in proposals):
                return None
        if got.fields.get("view") == 0:
            self.lied_about.add(number)
        return f"The primary {primary} sent `{theirs}` to {got.source} but `{digest}` to {me}."

    def _rival(self, number: str, slot: dict[str, Any]) -> str | None:
        """A correct replica that has executed another request, with no correct replica in both quorums."""
        correct = [name for name in self.nodes if not self.scene.nodes[name].traitor]
        for name in correct:
            other = self.scene.nodes[name].fields["slots"].get(number)
            differs = other and other["state"] == "executed" and other["digest"] != slot["digest"]
            if differs and not {*correct} & {*_backers(slot, "commits")} & {*_backers(other, "commits")}:
                return name
        return None

    def _why_stuck(self, event: Event, me: str) -> str | None:
        state = self.facts.state_before[me]
        if not state.keys() >= {"last_executed", "slots", "primary"}:
            return None
        number = str(state["last_executed"] + 1)
        slot = state["slots"].get(number)
        if not slot or slot["digest"] is None:
            missing = f"number {number} has not arrived from {state['primary']}."
            if not self.facts.is_users(me):
                return f"A request is waiting, but sequence {missing}"
            return None if self._votes.received(event, me, "PrePrepare", number) else f"Sequence {missing}"
        if self.facts.is_users(me):
            is_unchanged = slot == self.scene.nodes[me].fields["slots"].get(number)
            if not is_unchanged or not self._votes.bear_out(event, me, number):
                return None
        is_prepared = slot["state"] != "pre-prepared"
        count = len(_backers(slot, "commits")) if is_prepared else len(_backers(slot, "prepares")) + 1
        what = "Commit" if is_prepared else slot["digest"]
        return f"It has `{what}` for sequence number {number} from only {count} of {len(self.nodes)} replicas."

    def _advances(self, event: Event, node: NodeScene, number: str, slot: dict[str, Any]) -> Said | None:
        me, digest, state = node.id, slot["digest"], slot["state"]
        if state == "executed":
            return self._executes(event, node, number, slot)
        if state == "committed":
            executed = node.fields.get("last_executed")
            has_gap = isinstance(executed, int) and executed + 1 < int(number)
            return attest(f"{me} marks sequence number {number} as committed",
                          "It has to execute the lower sequence numbers first." if has_gap else "")
        told = {record.type for record in self.facts.sent_by(event) if str(record.fields.get("sequence")) == number}
        expected = {"Commit"} if state == "prepared" else {"PrePrepare", "Prepare"}
        if self.facts.is_users(me) and told.isdisjoint(expected):
            return None
        if state == "prepared":
            count = len(_backers(slot, "prepares")) + 1
            said = attest(_numbered(f"{me} is prepared for", digest, number),
                          self._too_few(request(digest).strip("`"), count)
                          or f"It counts {replicas(self.scene, count)} as a quorum, including the primary.")
            return turning(said, "prepared", number, digest, why=True, times=2)
        why = self.facts.unreached(me, self.scene.servers)
        in_vain = why and f"It tells the others, but {with_pronoun(me, why)}."
        if "PrePrepare" in told or (node.role in LEADING and "Prepare" not in told):
            headline = (REQUEST_ID.sub("", f"{me} assigns sequence number {number} to `{digest}`"),
                        f"{me} assigns sequence number {number}")
            usual = "It tells the other replicas, so that they can compare what they received."
            said = attest(headline, self._lie(event, digest) or in_vain or usual)
            return turning(said, "gives number", node.term, why=True)
        headline = _numbered(f"{me} accepts", digest, number)
        said = attest(headline, in_vain or "It tells the others so that they can check they received the same request.")
        is_calm_start = str(number) == "1" and node.term == 0 and event.id < self._first_treason
        return turning(said, "accepts", why=True, times=1) if is_calm_start else said

    def _executes(self, event: Event, node: NodeScene, number: str, slot: dict[str, Any]) -> Said | None:
        me, digest, count = node.id, slot["digest"], len(_backers(slot, "commits"))
        before = self.facts.before.get(me, {}).get("last_executed")
        if isinstance(before, int) and int(number) <= before and not self.facts.sent_by(event, "Reply"):
            return attest(_numbered(f"{me} commits", digest, number),
                          "It has executed this number before, so it runs nothing.")
        if digest != "null" and not self.facts.sent_by(event, "Reply") and "replies" not in changed_state(event):
            client, serial, _ = slot["request"]
            if client not in node.state.get("replies", ()) or node.state["replies"][client][0] < serial:
                return None
            return attest(_numbered(f"{me} skips", digest, number),
                          "It has already executed this request, or a later one from the same client.")
        does = "counts that as a quorum" if count > 1 else "does not wait for more"
        enough = f"It has `Commit` from {replicas(self.scene, count)} and {does}."
        said = attest(_numbered(f"{me} executes", digest, number), self._too_few("Commit", count) or enough)
        is_first = number == "1"
        return said if node.traitor else turning(said, "executes", number, digest, major=is_first, why=is_first)

    def _lie(self, event: Event, digest: Any) -> tuple[str, ...]:
        """Says to whom a primary sends another request than the one that it has numbered."""
        sent = [record for record in self.facts.sent_in.get(event.id, []) if record.type == "PrePrepare"]
        lies = [record for record in sent if record.forged and record.fields.get("digest") != digest]
        if not lies:
            return ()
        other = lies[0].fields.get("digest")
        told = [record.target for record in lies if record.fields.get("digest") == other]
        return f"It tells {listed(told)} that the request is {request(other)} instead.", "It lies about the request."

    def _hears(
        self, event: Event, node: NodeScene, number: str, slot: dict[str, Any], was: dict[str, Any]
    ) -> Said | None:
        sender = self.facts.sender(event)
        phase = next((p for p in ("commits", "prepares") if sender in slot[p] and sender not in was[p]), None)
        if phase is None or sender is None:
            return None
        me, digest, said = node.id, slot["digest"], slot[phase][sender]
        if digest is None:
            has_proposal = self.facts.is_users(me) and self._votes.received(event, me, "PrePrepare", number)
            return attest(f"{me} hears from {sender} about sequence number {number}",
                          "" if has_proposal else "It is still waiting for the primary's message.", Kind.CONTACT)
        if said != digest:
            why = "A replica has lied." if self._first_treason < event.id else "A replica is faulty."
            told = attest(
                f"{sender} contradicts {me} about sequence number {number}",
                (f"{sender} says `{said}`, but {me} received `{digest}`. {why}".replace("`null`", "`no-op`"), why),
            )
            return told if node.traitor else turning(told, "contradicts", major=True, why=True)
        same = len(_backers(slot, phase))
        if phase == "prepares":
            reason = f"{me} has this request from {replicas(self.scene, same + 1)}, including the primary."
            return attest(f"{sender} agrees with {me} about sequence number {number}", reason)
        return attest(f"{sender} sends {me} `Commit` for sequence number {number}",
                      f"{me} has `Commit` from {replicas(self.scene, same)}.")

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
        self._votes = Votes(facts)
        self._event: Event | None = None
        self._has_replied = False       # a correct replica has sent a client a result

    def tell_event(self, event: Event) -> None:
        self._event = event
        if event.node not in self.nodes:
            return
        node, changed = self.scene.nodes[event.node], changed_state(event)
        if not self._has_replied and not node.traitor:
            self._has_replied = any(record.type == "Reply" for record in self.facts.sent_in.get(event.id, ()))
        is_first_view = node.fields.get("view") == 0 and "last_executed" in node.fields
        may_reuse_number = not is_first_view and "slots" in changed
        if "last_executed" not in changed and not may_reuse_number:
            return
        for number, slot in slots_of(node.fields.get("slots")).items():
            if slot["state"] == "executed" and not node.traitor and not self.disagreement:
                first, digest = self.executed.setdefault(number, (node.id, slot["digest"]))
                if digest != slot["digest"]:
                    who = f"{first} has" if first == node.id else f"{first} and {node.id} have"
                    self.disagreement = f"{who} executed different requests at sequence number {number}."

    def tell_situation(self) -> str | None:
        situation = self._situation()
        return Attested(situation) if situation else None

    def _situation(self) -> str | None:
        running = [self.scene.nodes[name] for name in self.nodes if self.scene.is_up(name)]
        if self.disagreement:
            return self.disagreement
        if 3 * len(running) <= 2 * len(self.nodes):
            return f"{out_of_reach(self.scene, self.nodes)}, so at most two thirds of the replicas are running."
        changing = [node for node in running if node.role == CHANGING]
        is_alone = len(changing) == 1 and sum(node.term >= changing[0].term for node in running) == 1
        if is_alone and changing[0].state.get("last_executed", len(self.executed)) < len(self.executed):
            return f"{changing[0].id} has fallen behind, but is the only one asking for a new view."
        if 3 * len(changing) >= len(self.nodes):
            return "Replicas are waiting for a quorum to start a new view."
        for node in running:
            gap = None if node.traitor or node.role == CHANGING else _stuck_at(node, self.nodes)
            if self._event and gap in self.executed and self._votes.bear_out(self._event, node.id, gap):
                held = request(node.fields["slots"][gap]["digest"])
                return f"{node.id} is stuck: it finds no quorum for {held} as number {gap}."
        faulty = faulty_servers(self.scene)     # left out above, where a lab would make it the headline of other news
        if not faulty and (self.scene.groups or len(running) < len(self.nodes)):
            return None     # the general line names the fault
        if self.executed:
            return f"{faulty}Correct replicas agree on what they have executed."
        if self._has_replied or any("slots" not in node.fields for node in running):
            return faulty.strip() or None
        return f"{faulty}No correct replica has executed a request." if faulty else None


def faulty_servers(scene: Scene) -> str:
    """Names the Byzantine servers in a sentence with a space after it; "" if there are none."""
    names = [name for name in scene.servers if scene.nodes[name].traitor]
    if len(names) > 1:
        return f"{len(names)} of {len(scene.servers)} servers are Byzantine. "
    return f"{names[0]} is Byzantine. " if names else ""


def request(digest: Any) -> str:
    """Names a request by its command."""
    return REQUEST_ID.sub("", f"`{digest}`").replace("`null`", "`no-op`")


def _stuck_at(node: NodeScene, names: list[str]) -> str | None:
    """The next number to execute, if every backup has spoken about it and too many name another request."""
    if "last_executed" not in node.state:
        return None
    number = str(index_of(node.state["last_executed"]) + 1)
    slot = slots_of(node.fields.get("slots")).get(number)
    has_heard_all = slot and slot["state"] == "pre-prepared" and len(slot["prepares"]) == len(names) - 1
    return number if slot and has_heard_all and _dissenters(slot) else None


def _dissenters(slot: dict[str, Any]) -> list[str]:
    """The replicas whose `Prepare` names another request than the slot's own."""
    return sorted(name for name, digest in slot["prepares"].items() if digest != slot["digest"])


def _numbered(does: str, digest: Any, number: str) -> tuple[str, str]:
    return f"{does} {request(digest)} at sequence number {number}", f"{does} sequence number {number}"


def _backers(slot: dict[str, Any], phase: str) -> list[str]:
    """The replicas whose message of this phase names the slot's own request."""
    return sorted(name for name, digest in slot[phase].items() if digest == slot["digest"])


def replicas(scene: Scene, count: int) -> str:
    """Counts replicas, as in "three of four replicas"."""
    if count == len(scene.servers) > 2:
        return f"all {number_word(count)} replicas"
    return f"{number_word(count) if count else 'none'} of {number_word(len(scene.servers))} replicas"


def slots_of(slots: Any) -> dict[str, Any]:
    """The slots of a protocol of this kind; nothing if they are of another kind."""
    if not isinstance(slots, dict) or not all(
        isinstance(slot, dict) and slot.get("state") in STATES and "digest" in slot
        and isinstance(slot.get("prepares"), dict) and isinstance(slot.get("commits"), dict)
        for slot in slots.values()
    ):
        return {}
    return slots
