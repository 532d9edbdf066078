"""The words for updates that wait in a hold-back queue, and for servers that wait for a lock."""

from __future__ import annotations

from collections import defaultdict
from graphlib import CycleError, TopologicalSorter
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..waiting import locks, triples, wait_for_edges
from ..words import Attested, Kind, Said, attest
from .chats import quoted
from .teller import STEPS, Facts, Teller, TurningPoint, turning, with_fact


class TotalOrders(Teller):
    """Tells of nodes that are shown as "total_order"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._has_delivered = False
        self._tie = ""      # as it was last explained
        self._heard: dict[tuple[str, str], int] = {}    # the highest timestamp, by receiver and sender
        self._on_the_way: dict[tuple[str, str], list[dict[str, Any]]] = defaultdict(list)   # updates, likewise

    def tell_event(self, event: Event) -> None:
        for record in self.facts.sent_in.get(event.id, ()):
            if record.type == "Update" and record.copy_of is None:
                self._on_the_way[record.target, record.source].append(record.fields)
        if event.kind == "restart" and not self.facts.is_users(event.node):
            self._heard = {link: stamp for link, stamp in self._heard.items() if link[0] != event.node}
        if got := self.facts.got(event):
            link = got.target, got.source
            if isinstance(stamp := got.fields.get("stamp"), int):
                self._heard[link] = max(stamp, self._heard.get(link, stamp))
            if got.fields in self._on_the_way[link]:
                self._on_the_way[link].remove(got.fields)

    def _unheard(self, me: str, stamp: int) -> list[str]:
        """Returns the peers whose messages to a server have all had timestamps below this one."""
        return [peer for peer in self.nodes if peer != me and self._heard.get((me, peer), stamp - 1) < stamp]

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, queue = node.id, triples(node.fields, "queue")
        if delivered := triples(node.fields, "delivered")[len(triples(old, "delivered")):]:
            texts, stamp = listed([quoted(text) for _, _, text in delivered]), delivered[-1][0]
            reason = f"It has seen a timestamp of at least {stamp} from every other server."
            if missing := self._unheard(me, stamp):
                reason = f"It has not seen a timestamp of at least {stamp} from {few(missing)}."
            return attest((f"{me} delivers {texts}", f"{me} delivers {len(delivered)} updates"), reason)
        if not queue:
            return None
        missing = self._unheard(me, queue[0][0])
        reason = f"It is still holding back {quoted(queue[0][2])}."
        if missing:
            reason = f"For {quoted(queue[0][2])}, it still needs a timestamp ≥ {queue[0][0]} from {few(missing)}."
        before = triples(old, "queue")
        if added := [update for update in queue if update not in before]:
            stamp, sender, text = added[0]
            broadcasts = sender == me and bool(self.facts.sent_by(event, "Update"))
            does = f"{me} {'broadcasts' if broadcasts else 'queues'} {quoted(text)}"
            said = attest((f"{does} with timestamp {stamp}", does), reason)
            return turning(said, "broadcasts", text) if broadcasts else said
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        return attest(f"{me} receives `{record.type}` from {record.source}", reason, Kind.ARRIVAL)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes or event.kind != "deliver":
            return None
        fields, m = self.scene.nodes[event.node].fields, self.reading.messages[event.message or 0]
        if "delivered" in changed_state(event) and (done := triples(fields, "delivered")):
            return self._delivery(m, done, said)
        if m.type != "Update":
            return None
        acks = self.facts.sent_by(event, "Ack")
        reason = (f"It acknowledges the update with timestamp {acks[0].fields.get('stamp')}." if acks
                  else "It does not send an ack.")
        return turning(with_fact(said, reason), "queues update", bool(acks), why=True)

    def _delivery(self, m: MessageRecord, done: list[Any], said: Said) -> Said:
        """Tells why the last update of `done` is delivered now, or why in this place."""
        is_first, self._has_delivered = not self._has_delivered, True
        stamp, sender, text = done[-1]
        reason = f"With {m.source}'s {m.type.lower()}, it has a timestamp of at least {stamp} from all the others."
        skipped = [update for update in self._on_the_way[m.target, m.source] if update["stamp"] <= stamp]
        if missing := self._unheard(m.target, stamp):
            reason = f"It does not wait for a timestamp of at least {stamp} from {few(missing)}."
        elif skipped:
            reason = f"The wait ends, but {m.source}'s {quoted(skipped[0]['text'])} has not arrived."
        elif not is_first and done[1:] and done[-2][0] == stamp:
            rule = "lower" if str(sender) > str(done[-2][1]) else "higher"
            tie = f"Two updates have the same timestamp. The {rule} sender ID, {done[-2][1]}, goes first."
            if tie != self._tie:
                reason = self._tie = tie
        return turning(with_fact(said, reason), "delivers", m.target, text, major=is_first, why=True, times=6)

    def tell_situation(self) -> str | None:
        situation = self._situation()
        return Attested(situation) if situation else None

    def _situation(self) -> str | None:
        running = {me: self.scene.nodes[me].fields for me in self.nodes if self.scene.is_up(me)}
        done = {me: fields["delivered"] for me, fields in running.items() if isinstance(fields.get("delivered"), list)}
        ahead = max(done, key=lambda me: len(done[me]), default="")
        for me, updates in done.items():
            if updates != done[ahead][:len(updates)]:
                return f"{listed(sorted([me, ahead]))} have delivered different sequences of updates."
        waits = [(me, peer, f"{quoted(text)} is waiting for a timestamp of at least {stamp} from {peer}")
                 for me, fields in running.items()
                 for stamp, _, text in triples(fields, "queue")[:1] for peer in self._unheard(me, stamp)]
        for me, peer, wait in waits:
            if why := self.scene.condition(peer) or self.scene.obstacle(peer, me):
                return f"{wait}, but {why}."
        if len({peer for _, peer, _ in waits}) == 1 and done.get(ahead):
            me, _, wait = waits[0]
            return f"At {me}, {wait}."
        if waits:
            return "Queued updates are waiting for timestamps from other servers."
        if done.get(ahead) and all(done.get(me) == done[ahead] for me in running):
            return "All running servers have delivered the same updates in the same order."
        return None


class Mutexes(Teller):
    """Tells of nodes that are shown as "mutex"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._overlap: str | None = None
        self._seen: dict[tuple[str, str], Any] = {}     # the timestamp of the latest request, by receiver and sender
        self._stamps: dict[tuple[str, str], Any] = {}   # that of a server's own latest request, by server and lock
        self._awaited: dict[tuple[str, str], list[str]] = {}    # who has not replied to that request

    def tell_event(self, event: Event) -> None:
        me = str(event.node)
        if (got := self.facts.got(event)) and got.type == "Reply":
            request = me, str(got.fields.get("lock"))
            self._awaited[request] = [name for name in self._awaited.get(request, ()) if name != got.source]
        for record in self.facts.sent_by(event, "Request")[:1] if event.kind in STEPS else ():
            request = me, str(record.fields.get("lock"))
            if self._stamps.get(request) != record.fields.get("time") or not self._awaited.get(request):
                self._stamps[request] = record.fields.get("time")
                self._awaited[request] = [name for name in self.nodes if name != me]

    def _waits_for(self, me: str) -> list[str]:
        """Returns the servers that have not replied to the request for the lock that a server wants."""
        wanted = locks(self.scene.nodes[me].fields, "wanted")
        return self._awaited.get((me, wanted[0]), []) if wanted else []

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sender = node.id, node.fields, self.facts.sender(event)
        held = locks(fields, "held")
        if taken := [lock for lock in held if lock not in locks(old, "held")]:
            missing = self._awaited.get((me, taken[0]), [name for name in self.nodes if name != me])
            reason = (f"It has not received a reply from {few(missing)}." if missing
                      else "It is not waiting for any more replies.")
            if requests := self.facts.sent_by(event, "Request"):
                reason = f"It now requests lock {requests[0].fields.get('lock')}."
            said = attest(f"{me} acquires lock {listed(taken)}", reason)
            return turning(said, "takes lock", event.id, major=True, why=True, times=6)
        if released := [lock for lock in locks(old, "held") if lock not in held]:
            silence = "" if self.facts.sent_once_saved(event) else "It does not send any replies."
            said = attest(f"{me} releases {'locks' if released[1:] else 'lock'} {listed(released)}",
                          self.facts.sends(event, me) or silence)
            return turning(said, "releases lock", event.id, why=event.id in self.facts.sent_in, times=6)
        if requests := self.facts.sent_by(event, "Request"):
            asked = requests[0].fields
            return attest(f"{me} requests lock {asked['lock']} with timestamp {asked['time']}",
                          self.facts.sends(event, me) or "")
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        if record.type == "Reply" and self._waits_for(me):
            return attest(f"{me} receives `Reply` from {sender}",
                          f"It is still waiting for a reply from {few(self._waits_for(me))}.", Kind.ARRIVAL)
        return self._answers(event, record, changed) if record.type == "Request" else None

    def _replies(self, event: Event, request: MessageRecord) -> bool:
        return any(reply.target == request.source for reply in self.facts.sent_by(event, "Reply"))

    def _answers(self, event: Event, request: MessageRecord, changed: list[str]) -> Said | None:
        me, sender, lock = request.target, request.source, str(request.fields.get("lock"))
        fields, replies = self.scene.nodes[me].fields, self._replies(event, request)
        holds, reason = lock in locks(fields, "held"), ""
        if lock in locks(fields, "wanted") and (me, lock) in self._stamps:
            reason = (f"Its own request has timestamp {self._stamps[me, lock]}, and {sender}'s has timestamp "
                      f"{request.fields.get('time')}.")
        elif holds or lock in locks(fields, "released"):
            subject = "But it" if replies == holds else "It"
            reason = f"{subject} holds lock {lock}." if holds else f"{subject} does not want lock {lock} now."
        if not replies:
            does = "defers its reply" if "deferred" in changed else "does not reply"
            return turning(attest(f"{me} {does} to {sender}", reason), "defers", me, why=True)
        sends = self.facts.sends(event, me) if self.scene.obstacle(me, sender) else ()
        return turning(attest(f"{me} replies to {sender} immediately", sends or reason), "permits", holds, why=True)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes or event.kind not in ("deliver", "timer"):
            return None
        me, fields = event.node, self.scene.nodes[event.node].fields
        wanted = locks(fields, "wanted")
        if event.message is not None and (m := self.reading.messages[event.message]).type == "Request":
            self._seen[me, m.source] = m.fields.get("time")
            if m.fields.get("lock") in wanted:
                replies = self._replies(event, m)
                reason = _priority(m, self._stamps.get((me, m.fields["lock"])), replies) or said[1]
                return turning(with_fact(said, reason), "compares requests", me, m.source, major=not replies, why=True)
        if isinstance(said, TurningPoint) or not wanted or not self.facts.sent_by(event, "Request"):
            return None
        reason, own = "", self._stamps.get((me, wanted[0]))
        for other in self.nodes:
            seen, theirs = self._seen.get((me, other)), self.scene.nodes[other].fields
            asked = self._stamps.get((other, wanted[0]), seen)
            if isinstance(seen, int) and isinstance(own, int) and own <= seen:
                reason = f"It has seen {other}'s timestamp {seen}, but its clock has not moved past that."
            elif other != me and wanted[0] in locks(theirs, "wanted") and seen != asked:
                reason = f"{other} has already requested the lock, but that request has not reached {me}."
        return turning(with_fact(said, reason), "asks for lock", event.id, why=True, times=6)

    def tell_situation(self) -> str | None:
        situation = self._situation()
        return Attested(situation) if situation else None

    def _situation(self) -> str | None:
        alive = {me: self.scene.nodes[me].fields for me in self.nodes
                 if self.scene.nodes[me].status in ("up", "paused")}
        holders: dict[str, str] = {}
        for me, fields in alive.items():
            for lock in locks(fields, "held"):
                if holders.setdefault(lock, me) != me and not self._overlap:
                    self._overlap = f"{holders[lock]} and {me} have held lock {lock} at the same time."
        if trouble := self._overlap or self._deadlock():
            return trouble
        waits = [(me, other) for me in alive for other in self._waits_for(me)]
        for me, other in waits:
            if why := self.scene.silence(me, other):
                return f"{me} needs {other}'s permission, but {why}."
        if len(holders) == 1:
            lock, holder = holders.popitem()
            return f"Only {holder} holds lock {lock}."
        are_free = all(locks(fields, "released") and not locks(fields, "wanted") for fields in alive.values())
        if self._seen and are_free and not holders:
            return "All locks are free, and none has ever had two holders at once."
        if waiters := list(dict.fromkeys(me for me, _ in waits)):
            return f"{few(waiters)} {'are' if waiters[1:] else 'is'} waiting for permission to acquire a lock."
        return None

    def _deadlock(self) -> str | None:
        graph: TopologicalSorter[str] = TopologicalSorter()
        for waiter, other in wait_for_edges(self.scene):
            graph.add(waiter, other)
        try:
            graph.prepare()
        except CycleError as cycle:
            return f"{few(sorted(cycle.args[1][1:]))} are deadlocked, waiting for each other's deferred replies."
        return None


def _priority(request: MessageRecord, own: Any, replies: bool) -> str | None:
    """Says whether a request comes before the receiver's `own`, and if the receiver acts against that."""
    if not isinstance(own, int) or not isinstance(request.fields.get("time"), int):
        return None
    (low, first), (high, _) = sorted([(own, request.target), (request.fields["time"], request.source)])
    if replies == (first == request.target):
        rule = "ID" if low == high else "timestamp"
        return f"It ignores the fact that {first} has priority because of its lower {rule}."
    if low == high:
        return f"Both requests have timestamp {low}, and the lower ID, {first}, has priority."
    return f"Both want the lock. {first} has priority: its timestamp {low} is lower than {high}."


def few(servers: list[str]) -> str:
    """Names up to three servers, and counts more."""
    return listed(servers) if len(servers) <= 3 else f"{len(servers)} servers"
