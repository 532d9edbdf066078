"""The words for PBFT's view changes: who asks for a view, what it reports, and what the new primary makes of that."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import LEADING, NodeScene, changed_state, index_of
from ..words import Said, attest, say
from .agreement import CHANGING, STATES, replicas, request, slots_of
from .agreement_votes import Votes
from .teller import Facts, Teller, turning


class ViewChanges(Teller):
    """Tells changes of `view` and `role`."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.prepared: dict[tuple[str, int], dict[int, Any]] = {}  # by replica and view asked for: digests by number
        self._votes = Votes(facts)

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if "view" not in node.fields or not ("role" in changed or "view" in changed):
            return None
        me, view, was, now = node.id, f"{{term:{node.term}}}", old.get("role"), node.role
        if "view" in changed:
            slots = slots_of(old.get("slots")).items()
            self.prepared[me, node.term] = {int(n): slot["digest"] for n, slot in slots if slot["state"] in STATES[2:]}
        # The course's replica may be a silent traitor, which changes its role without sending anything.
        by_role = not self.facts.is_users(me)
        if self._sent(event, "NewView") or (by_role and now in LEADING):
            said = attest(f"{me} starts view {view}", self._what_was_reported(event))
            return turning(said, "begins view", view, major=True, why=True)
        if self._sent(event, "ViewChange") or (by_role and now == CHANGING):
            said = attest(f"{me} asks for view {view}", self._why_it_asks(event, node))
            return turning(said, "asks for view", view, why=was != CHANGING, times=2)
        enters = f"{me} enters view {view}"
        if now not in LEADING and (dropped := self._left_out(event)):
            reason = f"It accepts the `NewView`, although that leaves out the reported {request(dropped)}."
            return turning(say(enters, reason), "trusts view", view, major=True, why=True)
        new_view, sender = self._delivered_view(event), self.facts.sender(event)
        if now in (None, CHANGING) or new_view.get("view") != node.term or "proofs" not in new_view:
            return None
        askers = "a quorum" if by_role else replicas(self.scene, len(new_view["proofs"]))
        said = attest(enters, f"{sender} has shown that {askers} asked for this view.")
        if was in LEADING:
            said = attest(f"{me} stops being the primary in view {view}", said[1])
            return turning(said, "steps down", me, major=True)
        return said

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.node not in self.nodes or "view" not in changed_state(event):
            return None
        node = self.scene.nodes[event.node]
        reports = self._sent(event, "ViewChange")
        if node.role != CHANGING or not reports or not (omitted := self._omitted(reports[0])):
            return None
        number, asks = min(omitted), f"{node.id} asks for view {{term:{node.term}}}"
        said = say(
            (f"{asks} without reporting {request(omitted[number])}", asks),
            f"It was prepared for {request(omitted[number])} at sequence number {number}, and must report that.",
        )
        return turning(said, "omits", node.term, major=True, why=True)

    def _why_it_asks(self, event: Event, node: NodeScene) -> str:
        me, servers = node.id, self.scene.servers
        if event.kind != "timer" and self.facts.is_users(me):
            requests = self._votes.received(event, me, "ViewChange")
            askers = {request.source for request in requests if request.fields["view"] >= node.term}
            return f"It has `ViewChange` for this view or a later one from {replicas(self.scene, len(askers))}."
        if event.kind != "timer":
            if 3 * sum(self.scene.nodes[name].traitor for name in servers) >= len(servers):
                return "It joins the other replicas that have asked for a new view."
            return "So many replicas want a new view that they cannot all be faulty."
        if self.facts.hurried(event):
            return "Its timer was forced to expire early."
        heard = sum(not self.scene.is_cut(name, me) for name in self.scene.running())
        if self.facts.is_users(me):
            return f"Its timer has expired. {me} can hear from {replicas(self.scene, heard)}."
        if 3 * heard <= 2 * len(servers):
            return f"A request has timed out. {me} can hear from {replicas(self.scene, heard)}."
        return f"A request has waited too long, so {me} wants a new primary."

    def _what_was_reported(self, event: Event) -> tuple[str, ...]:
        new_views = self._sent(event, "NewView")
        reports = new_views[0].get("proofs", []) if new_views else []
        for report in reports:
            if omitted := self._omitted(report):
                what = request(omitted[min(omitted)])
                return (f"{report['replica']} was prepared for {what}, but did not report it.",)
        who = replicas(self.scene, len(reports)).capitalize() if self.facts.is_users(event.node) else "Enough replicas"
        asked = f"{who} asked for the view"
        if any(report["prepared"] for report in reports):
            return f"{asked} and reported their prepared requests.", f"{asked} and reported prepared requests."
        return f"{asked}{', and none reported a prepared request' if reports else ''}.", f"{asked}."

    def _omitted(self, report: dict[str, Any]) -> dict[int, Any]:
        """By number, what a replica was prepared for, and what neither its report nor its checkpoint covers."""
        prepared = self.prepared.get((report["replica"], report["view"]), {})
        reported = {certificate["sequence"] for certificate in report["prepared"]}
        return {n: digest for n, digest in prepared.items() if n not in reported and n > report["stable"]["sequence"]}

    def _delivered_view(self, event: Event) -> dict[str, Any]:
        """The fields of the message that an event delivers, or of the `NewView` inside it."""
        got = self.facts.got(event)
        return dict(got.fields.get("new_view", got.fields)) if got else {}

    def _left_out(self, event: Event) -> Any:
        """A request that the reports in a delivered `NewView` name, and whose number its proposals skip."""
        new_view = self._delivered_view(event)
        reports = new_view.get("proofs", [])
        proposed = {proposal["sequence"] for proposal in new_view.get("proposals", [])}
        stable = max((index_of(report["stable"]["sequence"]) for report in reports), default=0)
        certificates = [one for report in reports for one in report["prepared"] if one["sequence"] > stable]
        return next((one["digest"] for one in certificates if one["sequence"] not in proposed), None)

    def _sent(self, event: Event, kind: str) -> list[dict[str, Any]]:
        """The fields of the messages of one type that an event has sent, as they were before any lie."""
        return [record.fields | (record.forged or {}) for record in self.facts.sent_by(event, kind)]
