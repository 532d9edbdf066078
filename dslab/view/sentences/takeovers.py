"""A primary that takes orders, and a backup that takes over when the heartbeats stop."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene
from ..words import Kind, Said, in_words, say, shorten
from .pings import no_suspicion, suspicion
from .teller import Facts, SoleTeller, turning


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

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if event.kind == "timer" and event.detail == "silence":
            return say(f"{node.id} takes over as the primary",
                       "Its timer was forced to expire early." if self.facts.hurried(event) else
                       "No heartbeat arrived in time. It cannot tell if the other server crashed.")
        if event.message is None:
            return self._confirms(event, node, None)
        m = self.reading.messages[event.message]
        if m.source in self.scene.clients:
            return self._order(event, node, m.source, m.fields.get("command"))
        if m.type == "Stored" and "waiting" in node.state:
            self._acknowledged += [order for order in _orders(m.fields) if order not in self._acknowledged]
            due = [order for _, order in _waiting(node.state).values() if order in _orders(m.fields)]
            reason = f"But it does not confirm {_named(due[0])}." if due else "No pending order is waiting for it."
            return self._confirms(event, node, m.source) or say(f"{node.id} gets an acknowledgement", reason)
        if m.type == "Copy" and node.leads:
            said = say(f"{node.id} ignores a copy from {m.source}",
                       "It has taken over, so it no longer acknowledges copies.")
            return turning(said, "ignores copy", why=True)
        new = _orders(node.fields)[len(_orders(self.facts.before.get(node.id, {}))):]
        if not new and m.type == "Copy":
            return say(f"{node.id} acknowledges a copy", "It already has these orders.")
        if not new:
            return None
        what = _named(new[0]) if len(new) == 1 else f"{len(new)} orders"
        if m.type == "Copy":
            said = say(f"{node.id} stores {what}", self.facts.sends(event, node.id) or "")
        else:
            said = say(f"{node.id} learns of {what}", f"The orders arrived with a heartbeat from {m.source}.")
        return turning(said, "copies orders", new, times=5)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said and event.node in self.nodes and event.detail == "silence":
            self._misread_pause = self.scene.nodes[self.nodes[0]].status == "paused"
            return turning(say(f"{event.node} times out and takes over as the primary", said[1]), "takes over",
                           major=True, why=True)
        if event.kind == "invoke":
            self._ordered[str(event.node), event.detail["number"]] = event.detail["command"]
        if len(self.nodes) != 2:
            return None
        first, backup = (self.scene.nodes[name] for name in self.nodes)
        if event.kind == "resume" and event.node == first.id and first.leads and backup.leads:
            said = say(f"{first.id} resumes, unaware that {backup.id} took over",
                       f"{backup.id} could not tell a pause from a crash." if self._misread_pause else "")
            return turning(said, "resumes replaced", major=True, why=True)
        if event.kind == "restart" and event.node == backup.id:
            self._outlasted_crash |= {(client, number) for client, (number, _) in _waiting(first.state).items()}
        if event.kind == "deliver" and event.node in self.nodes:
            receiver, other = (first, backup) if event.node == first.id else (backup, first)
            return self._division(event, receiver, other)
        if event.kind != "complete" or event.cause is None:
            return None
        if "waiting" in first.state and self.facts.sender(self.reading.events[event.cause]) == first.id:
            return self._confirmation(event, first.id, backup.id)
        return self._prompt_confirmation(event) if event.detail["result"] == "confirmed" else None

    def _prompt_confirmation(self, event: Event) -> Said:
        """Names the order that a primary without a backup to wait for has confirmed."""
        request = str(event.node), event.detail["number"]
        order, ms = self._ordered[request], (event.time_us - self.facts.invoked[request]) / 1000
        return turning(say(f"{event.node}'s {_named(order)} is confirmed after {ms:.0f} ms", ""), "result", request)

    def _confirmation(self, event: Event, primary: str, backup: str) -> Said | None:
        """Tells how long a client has waited for a synchronous primary, and why."""
        request = str(event.node), event.detail["number"]
        if request not in self._confirmed:
            return None
        order, was_copied = self._confirmed[request]
        ms = (event.time_us - self.facts.invoked[request]) / 1000
        reason = f"{primary} waited until {backup} had a copy."
        if not was_copied:
            reason = f"{primary} stopped waiting before {backup} had acknowledged a copy."
        elif request in self._outlasted_crash:
            reason += f" Meanwhile, {backup} was down."
        said = say(f"{event.node}'s {_named(order)} is confirmed after {ms:.0f} ms", reason)
        return turning(said, "confirmed", request, major=True, why=True, times=2)

    def tell_situation(self) -> str | None:
        if len(self.nodes) != 2:
            return None
        primary, other = sorted((self.scene.nodes[me] for me in self.nodes),
                                key=lambda node: (node.role != "primary", node.status != "up"))
        if primary.role != "primary":
            return None
        if primary.status == "up" and _waiting(primary.state):
            why = self.scene.silence(primary.id, other.id)
            if why or other.leads:
                return f"{primary.id} is waiting for an acknowledgement, but {why or 'it has been replaced'}."
        if other.role != "primary":
            if why := self.scene.condition(primary.id) or self.scene.obstacle(primary.id, other.id):
                if why == self.scene.condition(other.id):
                    return f"The backup {why}."
                return f"{why}, but {other.id} is still the backup."
            return f"{primary.id} is the primary, and its heartbeats can reach the backup {other.id}."
        if primary.status != "up":
            return None
        own, others = _orders(primary.fields), _orders(other.fields)
        if why := self.scene.condition(other.id):
            lacks = next((f", but lacks {other.id}'s {_named(order)}" for order in others if order not in own), "")
            return f"{primary.id} is the primary while {why}{lacks}."
        differ = " have different orders and" if own != others else ""
        return f"{primary.id} and {other.id}{differ} both act as the primary, which is called a split brain."

    def _sent(self, event: Event, kind: str) -> list[MessageRecord]:
        sent = self.facts.sent_in.get(event.id) or self.facts.sent_once_saved(event)
        return [m for m in sent if m.type == kind]

    def _confirms(self, event: Event, node: NodeScene, backup: str | None) -> Said | None:
        """Tells which waiting orders a primary confirms, on the word of a `backup` or else on its own."""
        before, now = _waiting(self.facts.state_before.get(node.id, {})), _waiting(node.state)
        replied = [(m.target, m.fields["number"]) for m in self._sent(event, "ClientReply") if m.fields["ok"]]
        ended = {(client, number): order for client, (number, order) in before.items() if (client, number) in replied}
        self._confirmed |= {request: (order, order in self._acknowledged) for request, order in ended.items()}
        if not (orders := list(ended.values())):
            for client, (_, order) in before.items():
                if client not in now:
                    said = say(f"{node.id} gives up on {_named(order)}", f"It sends {client} no confirmation.")
                    return turning(said, "drops order", order, why=True)
            return None
        what = _named(orders[0]) if len(orders) == 1 else f"{len(orders)} orders"
        if early := [order for order in orders if order not in self._acknowledged]:
            reason = f"But no acknowledgement of {_named(early[0])} has arrived."
        elif backup and all(order in _orders(self.scene.nodes[backup].fields) for order in orders):
            reason = f"It now knows that {backup} has a copy."
        else:
            reason = "The backup has acknowledged a copy."
        return turning(say(f"{node.id} confirms {what}", reason), f"{node.id} confirms", orders, why=True, times=5)

    def _order(self, event: Event, node: NodeScene, client: str, order: Any) -> Said:
        replies = [m.fields["ok"] for m in self._sent(event, "ClientReply") if m.target == client]
        if not replies:
            waits = client in _waiting(node.state) and self._sent(event, "Copy")
            said = say(f"{node.id} does not confirm {_named(order)} yet",
                       "It sends the backup a copy and waits for an acknowledgement." if waits else "")
            return turning(said, "waits for backup", order, why=True)
        if not any(replies):
            return say(f"{node.id} rejects {_named(order)}",
                       "" if node.leads else "It is the backup, and only a primary takes orders.")
        other = next((self.scene.nodes[name] for name in self.scene.servers if name != node.id), None)
        if other is None or other.status in ("crashed", "absent"):
            reason = "No other server is running, so there is no second replica."
        elif order in _orders(other.fields):
            reason = f"{other.id} has this order too."
        elif not node.leads:
            reason = "But it is not the primary."
        elif other.leads:
            reason = f"{other.id} also believes it is the primary and does not have this order."
        elif why := self.scene.obstacle(node.id, other.id):
            reason = f"{other.id} does not have it and receives no heartbeats while {why}."
        else:
            reason = f"{other.id} does not have it yet. The next heartbeat will carry it."
        said = say(f"{node.id} confirms {_named(order)} to {client}", reason)
        return turning(said, f"{node.id} confirms", order, why=True, times=5)

    def _division(self, event: Event, node: NodeScene, other: NodeScene) -> Said | None:
        """Tells that two primaries answer different clients, when one of them confirms an order."""
        replies = [m for m in self._sent(event, "ClientReply") if m.fields["ok"]]
        if not (replies and node.leads and other.leads):
            return None
        client = replies[0].target
        self._rival_clients[node.id] = client
        other_client = self._rival_clients.get(other.id, client)
        if other.status != "up" or other_client == client:
            return None
        backup = self.nodes[1]
        why = f", because {backup} could not tell a pause from a crash" if self._misread_pause else ""
        said = say(f"{node.id} answers {client}, while {other.id} answers {other_client}",
                   f"Both act as the primary{why}.")
        return turning(said, "two primaries", event.id, major=True, why=True, times=4)


class Detectors(SoleTeller):
    """Tells of a server that only suspects, and may take that back."""

    def tell_step(self, event: Event, node: NodeScene) -> Said:
        sender = self.facts.sender(event)
        suspect, timeout = node.fields.get("suspect"), node.fields.get("timeout")
        if sender is None:
            hurried = self.facts.hurried(event)
            late = "Its timer expired early." if hurried else f"No heartbeat arrived within {timeout} ms."
            said = say(f"{node.id} suspects {suspect}", f"{late} {self.facts.really(node.id, suspect)}")
            return turning(said, "suspects", timeout, major=True, why=True)
        if suspect != sender and self.facts.before.get(node.id, {}).get("suspect") == sender:
            said = say(f"{node.id} stops suspecting {sender}", f"A heartbeat has arrived. The timeout is {timeout} ms.")
            return turning(said, "trusts", timeout, why=True)
        said = say(f"{node.id} gets a heartbeat from {sender}",
                   f"It still suspects {sender}." if suspect == sender else "It does not suspect any server.")
        return turning(said, "keeps suspecting", why=True) if suspect == sender else said

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "timer" and event.detail == "heartbeat" and event.id not in self.facts.sent_in:
            return turning(say(f"{event.node} skips a heartbeat", ""), "skips heartbeat")
        if event.kind == "deliver" and event.node in self.nodes:
            node = self.scene.nodes[event.node]
            if not node.timers and node.fields.get("suspect") not in self.scene.servers:
                said = say(f"{node.id} receives a heartbeat",
                           "It does not set a timer, so it cannot notice if the heartbeats stop.", Kind.ARRIVAL)
                return turning(said, "no timer", why=True)
        return None

    def tell_situation(self) -> str | None:
        suspicions = (suspicion(self.scene, me, self.scene.nodes[me].fields.get("suspect"))
                      for me in self.nodes if self.scene.is_up(me))
        return next(filter(None, suspicions), None) or no_suspicion(self.scene)


def _orders(fields: dict[str, Any]) -> list[Any]:
    orders = fields.get("orders")
    return orders if isinstance(orders, list) else []


def _waiting(state: dict[str, Any]) -> dict[str, Any]:
    """The number and the order of each client's request that a synchronous primary has yet to confirm."""
    waiting = state.get("waiting")
    if not isinstance(waiting, dict):
        return {}
    return {client: pair for client, pair in waiting.items() if isinstance(pair, list | tuple) and len(pair) == 2}


def _named(order: Any) -> str:
    return f"order `{shorten(in_words(order), 12)}`"
