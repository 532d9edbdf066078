"""A primary that takes orders, and a backup that takes over when the heartbeats stop."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.observer import OBSERVED

from ..scene import NodeScene, changed_state
from ..words import Attested, Kind, Said, attest, in_words, say, shorten
from .pings import no_suspicion, suspicion
from .teller import STEPS, Facts, SoleTeller, turning


class Takeovers(SoleTeller):
    """Tells what servers with the word "failover" do. A heartbeat that brings nothing new gets no sentence."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._outlasted_crash: set[tuple[str, int]] = set()  # the requests that were waiting when the backup restarted
        self._misread_pause = False  # the backup took over while the primary was paused
        self._confirmed: dict[tuple[str, int], tuple[Any, bool]] = {}  # by request: the order, and if it was copied
        self._ordered: dict[tuple[str, int], Any] = {}  # the order of each request
        self._acknowledged: list[Any] = []  # the orders whose acknowledgement has arrived
        self._rival_clients: dict[str, str] = {}  # whom each server answered last while both were primaries
        self._heard_in: dict[str, int] = {}  # the event in which each server got its last heartbeat
        self._took_over_in = 0  # an event
        self._is_observed = any(OBSERVED in self.reading.trace.shown_as[node] for node in nodes)

    def _is_takeover(self, event: Event) -> bool:
        if self._is_observed:  # a student names the timers freely
            return event.kind in STEPS and "role" in changed_state(event)
        return event.kind == "timer" and event.detail == "silence"

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        m = self.facts.got(event)
        if m and m.type == "Heartbeat":
            self._heard_in[node.id] = event.id
        if self._is_takeover(event):
            return self._takeover(event, node, f"{node.id} takes over as the primary")
        if m is None:
            return self._confirms(event, node, None)
        if m.source in self.scene.clients:
            return self._order(event, node, m)
        if m.type == "Stored":
            self._acknowledged += [order for order in _orders(m.fields) if order not in self._acknowledged]
            due = [order for _, order in _waiting(node.state).values() if order in _orders(m.fields)]
            said = self._confirms(event, node, m.source)
            if said is None and due:
                return attest(f"{node.id} gets an acknowledgement", f"But it does not confirm {_named(due[0])}.")
            reason = "No pending order is waiting for it." if "waiting" in node.state else ""
            return said or say(f"{node.id} gets an acknowledgement", reason)
        return self._replication(event, node, m)

    def _replication(self, event: Event, node: NodeScene, m: MessageRecord) -> Said | None:
        is_acknowledged = bool(self.facts.sent_by(event, "Stored"))
        if m.type == "Copy" and node.leads and is_acknowledged:
            said = attest(f"{node.id} acknowledges a copy", "But it is a primary.")
            return turning(said, "acknowledges as primary", why=True)
        if m.type == "Copy" and node.leads:
            said = say(f"{node.id} ignores a copy from {m.source}",
                       "It has taken over, so it no longer acknowledges copies.")
            if self.facts.is_users(node.id):
                said = attest(f"{node.id} does not acknowledge a copy", "It is a primary.")
            return turning(said, "ignores copy", why=True)
        old = _orders(self.facts.before.get(node.id, {}))
        new = [order for order in _orders(node.fields) if order not in old]
        if not new and m.type == "Copy" and is_acknowledged:
            has_all = old and all(order in old for order in _orders(m.fields))
            return attest(f"{node.id} acknowledges a copy", "It already has these orders." if has_all else "")
        if not new or any(order not in _orders(m.fields) for order in new):
            return None
        what = _named(new[0]) if len(new) == 1 else f"{len(new)} orders"
        if m.type == "Heartbeat":
            said = attest(f"{node.id} learns of {what}", f"The orders arrived with a heartbeat from {m.source}.")
        else:
            said = attest(f"{node.id} stores {what}", self.facts.sends(event, node.id) or "")
        return turning(said, "copies orders", new, times=5)

    def _takeover(self, event: Event, node: NodeScene, headline: str) -> Said:
        reason = "No heartbeat arrived in time. It cannot tell if the other server crashed."
        if self.facts.hurried(event):
            reason = "Its timer was forced to expire early."
        elif self._is_observed:
            silence_ms = (event.time_us - self.reading.events[self._heard_in.get(node.id, 0)].time_us) / 1000
            reason = f"It has had no heartbeat for {silence_ms:.0f} ms."
        elif event.cause is not None and self._heard_in.get(node.id, 0) > event.cause:
            reason = "But a heartbeat has arrived since it set its timer."
        is_shown = "role" in changed_state(event) and node.role == "primary"
        return attest(headline, reason) if is_shown else say(headline, reason)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said and event.node in self.nodes and self._is_takeover(event):
            self._misread_pause = self.scene.nodes[self.nodes[0]].status == "paused"
            self._took_over_in = event.id
            headline = f"{event.node} times out and takes over as the primary" if event.kind == "timer" else said[0]
            said = self._takeover(event, self.scene.nodes[str(event.node)], headline)
            return turning(said, "takes over", major=True, why=True)
        if event.kind == "invoke":
            self._ordered[str(event.node), event.detail["number"]] = event.detail["command"]
        if len(self.nodes) != 2:
            return None
        first, backup = (self.scene.nodes[name] for name in self.nodes)
        if event.kind == "resume" and event.node == first.id and first.leads and backup.leads:
            return self._return_from_pause(event, first.id, backup.id)
        if event.kind == "restart" and event.node == backup.id:
            self._outlasted_crash |= {(client, number) for client, (number, _) in _waiting(first.state).items()}
        if event.kind == "deliver" and event.node in self.nodes and not self._is_observed:  # there, clients try both
            receiver, other = (first, backup) if event.node == first.id else (backup, first)
            return self._division(event, receiver, other)
        if event.kind != "complete" or event.cause is None:
            return None
        if "waiting" in first.state and self.facts.sender(self.reading.events[event.cause]) == first.id:
            return self._confirmation(event, first.id, backup.id)
        is_confirmed = self._is_observed or event.detail["result"] == "confirmed"
        return self._prompt_confirmation(event) if is_confirmed else None

    def _return_from_pause(self, event: Event, primary: str, backup: str) -> Said | None:
        """Tells that a replaced primary resumes, unless its successor may have told it."""
        for m in self.reading.messages:
            if (m.source, m.target) == (backup, primary) and self._took_over_in <= (m.sent_event or 0) < event.id:
                return None
        said = attest(f"{primary} resumes, unaware that {backup} took over",
                      f"{backup} could not tell a pause from a crash." if self._misread_pause else "")
        return turning(said, "resumes replaced", major=True, why=True)

    def _prompt_confirmation(self, event: Event) -> Said:
        """Names the order that a primary without a backup to wait for has confirmed."""
        request = str(event.node), event.detail["number"]
        order, ms = self._ordered[request], (event.time_us - self.facts.invoked[request]) / 1000
        said = attest(f"{event.node}'s {_named(order)} is confirmed after {ms:.0f} ms", "")
        return turning(said, "result", request)

    def _confirmation(self, event: Event, primary: str, backup: str) -> Said | None:
        """Tells how long a client has waited for a synchronous primary, and why."""
        request = str(event.node), event.detail["number"]
        if request not in self._confirmed:
            return None
        order, was_copied = self._confirmed[request]
        ms = (event.time_us - self.facts.invoked[request]) / 1000
        reason = f"{primary} waited until {backup} had a copy."
        if not was_copied:
            reason = f"{primary} stopped waiting before {backup}'s acknowledgement arrived."
        elif order not in _orders(self.scene.nodes[backup].fields):
            reason = ""
        elif request in self._outlasted_crash:
            reason += f" Meanwhile, {backup} was down."
        said = attest(f"{event.node}'s {_named(order)} is confirmed after {ms:.0f} ms", reason)
        return turning(said, "confirmed", request, major=True, why=True, times=2)

    def tell_situation(self) -> str | None:
        if len(self.nodes) != 2:
            return None
        primary, other = sorted((self.scene.nodes[me] for me in self.nodes),
                                key=lambda node: (node.role != "primary", node.status != "up"))
        if primary.role != "primary":
            return None
        if primary.status == "up" and _waiting(primary.state) and not self._is_observed:
            why = self.scene.silence(primary.id, other.id)
            if why or other.leads:
                return f"{primary.id} is waiting for an acknowledgement, but {why or 'it has been replaced'}."
        if other.role == "backup":
            if why := self.scene.condition(primary.id) or self.scene.obstacle(primary.id, other.id):
                if why == self.scene.condition(other.id):
                    return Attested(f"The backup {why}.")
                return Attested(f"{why}, but {other.id} is still the backup.")
            return Attested(f"{primary.id} is the primary, and its heartbeats can reach the backup {other.id}.")
        if other.role != "primary" or primary.status != "up":
            return None
        are_shown = _shows_orders(primary) and _shows_orders(other)
        own, others = (_orders(node.fields) if are_shown else [] for node in (primary, other))
        if why := self.scene.condition(other.id):
            lacks = next((f", but lacks {other.id}'s {_named(order)}" for order in others if order not in own), "")
            return Attested(f"{primary.id} is the primary while {why}{lacks}.")
        differ = " have different orders and" if own != others else ""
        return Attested(f"{primary.id} and {other.id}{differ} both act as the primary, which is called a split brain.")

    def _confirms(self, event: Event, node: NodeScene, backup: str | None) -> Said | None:
        """Tells which waiting orders a primary confirms, on the word of a `backup` or else on its own."""
        replied = [_answered(m) for m in self.facts.sent_by(event, "ClientReply") if m.fields["ok"]]
        ended = {request: self._ordered[request] for request in replied if request in self._ordered}
        self._confirmed |= {request: (order, order in self._acknowledged) for request, order in ended.items()}
        if not (orders := list(ended.values())):
            return self._gives_up(node)
        what = _named(orders[0]) if len(orders) == 1 else f"{len(orders)} orders"
        if node.id != self.nodes[0]:  # a backup that has taken over has nobody to wait for
            reason = ""
        elif early := [order for order in orders if order not in self._acknowledged]:
            reason = f"But no acknowledgement of {_named(early[0])} has arrived."
        elif backup and all(order in _orders(self.scene.nodes[backup].fields) for order in orders):
            reason = f"It now knows that {backup} has a copy."
        else:
            reason = "The backup has acknowledged a copy."
        return turning(attest(f"{node.id} confirms {what}", reason), f"{node.id} confirms", orders, why=True, times=5)

    def _gives_up(self, node: NodeScene) -> Said | None:
        """Tells of an order that has left `waiting` without a reply, unless it is confirmed in another step."""
        for client, (number, order) in _waiting(self.facts.state_before.get(node.id, {})).items():
            if client in _waiting(node.state):
                continue
            replies = (m for m in self.reading.messages if m.type == "ClientReply" and m.source == node.id)
            if not any(m.fields["ok"] and _answered(m) == (client, number) for m in replies):
                said = attest(f"{node.id} gives up on {_named(order)}", f"It sends {client} no confirmation.")
                return turning(said, "drops order", order, why=True)
        return None

    def _order(self, event: Event, node: NodeScene, request: MessageRecord) -> Said:
        client, number, order = request.source, request.fields.get("number"), request.fields.get("command")
        replies = [m.fields["ok"] for m in self.facts.sent_by(event, "ClientReply") if _answered(m) == (client, number)]
        if not replies:
            waits = client in _waiting(node.state) and self.facts.sent_by(event, "Copy")
            said = attest(f"{node.id} does not confirm {_named(order)} yet",
                          "It sends the backup a copy and waits for an acknowledgement." if waits else "")
            return turning(said, "waits for backup", order, why=True)
        if not any(replies):
            reason = "It is the backup, and only a primary takes orders." if node.role == "backup" else ""
            return attest(f"{node.id} rejects {_named(order)}", reason)
        said = attest(f"{node.id} confirms {_named(order)} to {client}", self._other_replica(node, order))
        return turning(said, f"{node.id} confirms", order, why=True, times=5)

    def _other_replica(self, node: NodeScene, order: Any) -> str:
        """Says whether the other server has an order that this one confirms."""
        other = next((self.scene.nodes[name] for name in self.scene.servers if name != node.id), None)
        if other is None or other.status in ("crashed", "absent"):
            return "No other server is running, so there is no second replica."
        if order in _orders(other.fields):
            return f"{other.id} has this order too."
        if node.role == "backup":
            return "But it is not the primary."
        if not _shows_orders(other):
            return ""
        if other.leads and node.leads:
            return f"{other.id} also believes it is the primary and does not have this order."
        if why := self.scene.obstacle(node.id, other.id):
            return f"{other.id} does not have it and receives no heartbeats while {why}."
        will_carry = other.role == "backup" and not self.facts.is_users(node.id)
        return f"{other.id} does not have it yet.{' The next heartbeat will carry it.' if will_carry else ''}"

    def _division(self, event: Event, node: NodeScene, other: NodeScene) -> Said | None:
        """Tells that two primaries answer different clients, when one of them confirms an order."""
        replies = [m for m in self.facts.sent_by(event, "ClientReply") if m.fields["ok"]]
        if not (replies and node.leads and other.leads):
            return None
        client = replies[0].target
        self._rival_clients[node.id] = client
        other_client = self._rival_clients.get(other.id, client)
        if other.status != "up" or other_client == client:
            return None
        backup = self.nodes[1]
        reason = "Both act as the primary."
        if self._misread_pause and self.facts.is_users(backup):
            reason += f" {backup} took over while {self.nodes[0]} was paused."
        elif self._misread_pause:
            reason = f"Both act as the primary, because {backup} could not tell a pause from a crash."
        said = attest(f"{node.id} answers {client}, while {other.id} answers {other_client}", reason)
        return turning(said, "two primaries", event.id, major=True, why=True, times=4)


class Detectors(SoleTeller):
    """Tells of a server that only suspects, and may take that back."""

    needs = ("suspect",)

    def tell_step(self, event: Event, node: NodeScene) -> Said:
        sender = self.facts.sender(event)
        suspect, timeout = node.fields["suspect"], node.fields.get("timeout")
        if sender is None:
            within = "in time" if timeout is None else f"within {timeout} ms"
            late = "Its timer expired early." if self.facts.hurried(event) else f"No heartbeat arrived {within}."
            said = say(f"{node.id} suspects {suspect}", f"{late} {self.facts.really(node.id, suspect)}")
            return turning(said, "suspects", timeout, major=True, why=True)
        if suspect != sender and self.facts.before.get(node.id, {}).get("suspect") == sender:
            setting = "" if timeout is None else f" The timeout is {timeout} ms."
            said = say(f"{node.id} stops suspecting {sender}", f"A heartbeat has arrived.{setting}")
            return turning(said, "trusts", timeout, why=True)
        said = say(f"{node.id} gets a heartbeat from {sender}",
                   f"It still suspects {sender}." if suspect == sender else "It does not suspect any server.")
        return turning(said, "keeps suspecting", why=True) if suspect == sender else said

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "timer" and event.detail == "heartbeat" and event.id not in self.facts.sent_in:
            return turning(say(f"{event.node} skips a heartbeat", ""), "skips heartbeat")
        if event.kind == "deliver" and event.node in self.nodes:
            node = self.scene.nodes[event.node]
            if not node.timers and "suspect" in node.fields and node.fields["suspect"] not in self.scene.servers:
                said = say(f"{node.id} receives a heartbeat",
                           "It does not set a timer, so it cannot notice if the heartbeats stop.", Kind.ARRIVAL)
                return turning(said, "no timer", why=True)
        return None

    def tell_situation(self) -> str | None:
        if any("suspect" not in self.scene.nodes[me].fields for me in self.nodes):
            return None
        suspicions = (suspicion(self.scene, me, self.scene.nodes[me].fields["suspect"])
                      for me in self.nodes if self.scene.is_up(me))
        return next(filter(None, suspicions), None) or no_suspicion(self.scene)


def _orders(fields: dict[str, Any]) -> list[Any]:
    orders = fields.get("orders")
    if isinstance(orders, str):  # a student's message may name one order without a list
        return [orders]
    return orders if isinstance(orders, list) else []


def _answered(reply: MessageRecord) -> tuple[str, int]:
    """Returns the client and the number of the request that a reply is for."""
    return reply.target, reply.fields["number"]


def _shows_orders(node: NodeScene) -> bool:
    return isinstance(node.fields.get("orders"), list)


def _waiting(state: dict[str, Any]) -> dict[str, Any]:
    """The number and the order of each client's request that a synchronous primary has yet to confirm."""
    waiting = state.get("waiting")
    if not isinstance(waiting, dict):
        return {}
    return {client: pair for client, pair in waiting.items() if isinstance(pair, list | tuple) and len(pair) == 2}


def _named(order: Any) -> str:
    return f"order `{shorten(in_words(order), 12)}`"
