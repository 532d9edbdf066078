"""The words for updates that wait in a hold-back queue, and for servers that wait for a lock."""

from __future__ import annotations

from graphlib import CycleError, TopologicalSorter
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..waiting import awaited, locks, request_stamp, triples, unheard, wait_for_edges
from ..words import Kind, Said, say
from .chats import quoted
from .teller import Facts, Teller, TurningPoint, turning


class TotalOrders(Teller):
    """Tells of nodes that are shown as "total_order"."""

    _has_delivered = False
    _tie = ""       # as it was last explained

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, queue = node.id, triples(node.fields, "queue")
        if delivered := triples(node.fields, "delivered")[len(triples(old, "delivered")):]:
            texts, stamp = listed([quoted(text) for _, _, text in delivered]), delivered[-1][0]
            reason = f"It has seen a timestamp of at least {stamp} from every other server."
            if missing := unheard(node.fields, stamp):
                reason = f"It has not seen a timestamp of at least {stamp} from {few(missing)}."
            return say((f"{me} delivers {texts}", f"{me} delivers {len(delivered)} updates"), reason)
        if not queue:
            return None
        missing = unheard(node.fields, queue[0][0])
        reason = f"It is still holding back {quoted(queue[0][2])}."
        if missing:
            reason = f"For {quoted(queue[0][2])}, it still needs a timestamp ≥ {queue[0][0]} from {few(missing)}."
        before = triples(old, "queue")
        if added := [update for update in queue if update not in before]:
            stamp, sender, text = added[0]
            does = f"{me} {'broadcasts' if sender == me else 'queues'} {quoted(text)}"
            said = say((f"{does} with timestamp {stamp}", does), reason)
            return turning(said, "broadcasts", text) if sender == me else said
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        return say(f"{me} receives `{record.type}` from {record.source}", reason, Kind.ARRIVAL)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes or event.kind != "deliver":
            return None
        fields, m = self.scene.nodes[event.node].fields, self.reading.messages[event.message or 0]
        if "delivered" in changed_state(event) and (done := triples(fields, "delivered")):
            return self._delivery(m, done, said)
        if m.type != "Update":
            return None
        acks = self.facts.sent_in.get(event.id)
        reason = (f"It acknowledges the update with timestamp {acks[0].fields.get('stamp')}." if acks
                  else "It does not send an ack.")
        return turning(said.with_reason(reason), "queues update", bool(acks), why=True)

    def _delivery(self, m: MessageRecord, done: list[Any], said: Said) -> Said:
        """Tells why the last update of `done` is delivered now, or why in this place."""
        is_first, self._has_delivered = not self._has_delivered, True
        (stamp, sender, text), fields = done[-1], self.scene.nodes[m.target].fields
        reason = f"With {m.source}'s {m.type.lower()}, it has a timestamp of at least {stamp} from all the others."
        theirs, known = self.scene.nodes[m.source].fields, done + triples(fields, "queue")
        skipped = [update for update in triples(theirs, "delivered") + triples(theirs, "queue")
                   if update[1] == m.source and update[0] <= stamp and update not in known]
        if unheard(fields, stamp):
            reason = f"It does not wait for a timestamp of at least {stamp} from {few(unheard(fields, stamp))}."
        elif skipped:
            reason = f"The wait ends, but {m.source}'s {quoted(skipped[0][2])} has not arrived."
        elif not is_first and done[1:] and done[-2][0] == stamp:
            rule = "lower" if str(sender) > str(done[-2][1]) else "higher"
            tie = f"Two updates have the same timestamp. The {rule} sender ID, {done[-2][1]}, goes first."
            if tie != self._tie:
                reason = self._tie = tie
        return turning(said.with_reason(reason), "delivers", m.target, text, major=is_first, why=True, times=6)

    def tell_situation(self) -> str | None:
        running = {me: self.scene.nodes[me].fields for me in self.nodes if self.scene.is_up(me)}
        done = {me: fields["delivered"] for me, fields in running.items() if isinstance(fields.get("delivered"), list)}
        ahead = max(done, key=lambda me: len(done[me]), default="")
        for me, updates in done.items():
            if updates != done[ahead][:len(updates)]:
                return f"{listed(sorted([me, ahead]))} have delivered different sequences of updates."
        waits = [(me, peer, f"{quoted(text)} is waiting for a timestamp of at least {stamp} from {peer}")
                 for me, fields in running.items()
                 for stamp, _, text in triples(fields, "queue")[:1] for peer in unheard(fields, stamp)]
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

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sender = node.id, node.fields, self.facts.sender(event)
        held, wanted = locks(fields, "held"), locks(fields, "wanted")
        if taken := [lock for lock in held if lock not in locks(old, "held")]:
            missing = [name for name in awaited(old) if name != sender]
            reason = (f"It has not received a reply from {few(missing)}." if missing
                      else "It is not waiting for any more replies.")
            said = say(f"{me} acquires lock {listed(taken)}",
                       f"It now requests lock {wanted[0]}." if wanted else reason)
            return turning(said, "takes lock", event.id, major=True, why=True, times=6)
        if released := [lock for lock in locks(old, "held") if lock not in held]:
            said = say(f"{me} releases {'locks' if released[1:] else 'lock'} {listed(released)}",
                       self.facts.sends(event, me) or "It does not send any replies.")
            return turning(said, "releases lock", event.id, why=event.id in self.facts.sent_in, times=6)
        if wanted and wanted != locks(old, "wanted"):
            return say(f"{me} requests lock {wanted[0]} with timestamp {request_stamp(fields, wanted[0])}",
                       self.facts.sends(event, me) or "It does not send any requests.")
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        if record.type == "Reply" and awaited(fields):
            return say(f"{me} receives `Reply` from {sender}",
                       f"It is still waiting for a reply from {few(awaited(fields))}.", Kind.ARRIVAL)
        if record.type != "Request":
            return None
        lock = str(record.fields.get("lock"))
        reason = f"It holds lock {lock}." if lock in held else f"It does not want lock {lock} now."
        if lock in wanted:
            reason = (f"Its own request has timestamp {request_stamp(fields, lock)}, and {sender}'s has timestamp "
                      f"{record.fields.get('time')}.")
        elif ("deferred" in changed) != (lock in held):
            reason = f"But it{reason.removeprefix('It')}"
        if "deferred" in changed:
            return turning(say(f"{me} defers its reply to {sender}", reason), "defers", me, why=True)
        if event.id not in self.facts.sent_in:
            return None
        obstacle = self.scene.obstacle(me, record.source)
        said = say(f"{me} replies to {sender} immediately", self.facts.sends(event, me) if obstacle else reason)
        return turning(said, "permits", lock in held, why=True)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes or event.kind not in ("deliver", "timer"):
            return None
        me, fields = event.node, self.scene.nodes[event.node].fields
        wanted = locks(fields, "wanted")
        if event.message is not None and (m := self.reading.messages[event.message]).type == "Request":
            self._seen[me, m.source] = m.fields.get("time")
            if m.fields.get("lock") in wanted:
                replies = event.id in self.facts.sent_in
                reason = _priority(m, request_stamp(fields, m.fields["lock"]), replies) or said[1]
                return turning(said.with_reason(reason), "compares requests", me, m.source, major=not replies, why=True)
        if isinstance(said, TurningPoint) or not wanted or "mine" not in changed_state(event):
            return None
        reason, own = "", request_stamp(fields, wanted[0])
        for other in self.nodes:
            seen, theirs = self._seen.get((me, other)), self.scene.nodes[other].fields
            if isinstance(seen, int) and isinstance(own, int) and own <= seen:
                reason = f"It has seen {other}'s timestamp {seen}, but its clock has not moved past that."
            elif other != me and wanted[0] in locks(theirs, "wanted") and seen != request_stamp(theirs, wanted[0]):
                reason = f"{other} has already requested the lock, but that request has not reached {me}."
        return turning(said.with_reason(reason), "asks for lock", event.id, why=True, times=6)

    def tell_situation(self) -> str | None:
        alive = {me: self.scene.nodes[me].fields for me in self.nodes
                 if self.scene.nodes[me].status in ("up", "paused")}
        holders: dict[str, str] = {}
        for me, fields in alive.items():
            for lock in locks(fields, "held"):
                if holders.setdefault(lock, me) != me and not self._overlap:
                    self._overlap = f"{holders[lock]} and {me} have held lock {lock} at the same time."
        if trouble := self._overlap or self._deadlock():
            return trouble
        waits = [(me, other) for me, fields in alive.items() for other in awaited(fields)]
        for me, other in waits:
            if why := self.scene.silence(me, other):
                return f"{me} needs {other}'s permission, but {why}."
        if len(holders) == 1:
            lock, holder = holders.popitem()
            return f"Only {holder} holds lock {lock}."
        if self._seen and not holders and not waits:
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
