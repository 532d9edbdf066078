"""The words for updates that wait in a hold-back queue, and for servers that wait for a lock."""

from __future__ import annotations

from graphlib import CycleError, TopologicalSorter
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..waiting import awaited, locks, request_stamp, triples, unheard, wait_for_edges
from ..words import Said, say
from .chats import quoted
from .teller import Facts, Teller, turning


class TotalOrders(Teller):
    """Tells of nodes that are shown as "total_order"."""

    _has_delivered = False

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, queue = node.id, triples(node.fields, "queue")
        if delivered := triples(node.fields, "delivered")[len(triples(old, "delivered")):]:
            texts, stamp = listed([quoted(text) for _, _, text in delivered]), delivered[-1][0]
            reason = f"It has a timestamp of at least {stamp} from every other server."
            if missing := unheard(node.fields, stamp):
                reason = f"It has no timestamp of at least {stamp} from {few(missing)}."
            said = say((f"{me} delivers {texts}", f"{me} delivers {len(delivered)} updates"), reason)
            is_first, self._has_delivered = not self._has_delivered, True
            return turning(said, "delivers", me, texts, major=is_first, why=is_first, times=5)
        if not queue:
            return None
        missing = unheard(node.fields, queue[0][0])
        reason = f"It still holds back {quoted(queue[0][2])}."
        if missing:
            reason = f"For {quoted(queue[0][2])}, it has no timestamp ≥ {queue[0][0]} from {few(missing)}."
        before = triples(old, "queue")
        if added := [update for update in queue if update not in before]:
            stamp, sender, text = added[0]
            does = f"{me} {'broadcasts' if sender == me else 'queues'} {quoted(text)}"
            said = say((f"{does} with timestamp {stamp}", does), reason)
            return turning(said, "broadcasts", text) if sender == me else said
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        return say(f"{me} receives `{record.type}` from {record.source}", reason)

    def tell_situation(self) -> str | None:
        running = {me: self.scene.nodes[me].fields for me in self.nodes if self.scene.is_up(me)}
        done = {me: fields["delivered"] for me, fields in running.items() if isinstance(fields.get("delivered"), list)}
        ahead = max(done, key=lambda me: len(done[me]), default="")
        for me, updates in done.items():
            if updates != done[ahead][:len(updates)]:
                return f"{listed(sorted([me, ahead]))} have delivered different sequences of updates."
        waits = [(me, text, peer) for me, fields in running.items()
                 for stamp, _, text in triples(fields, "queue")[:1] for peer in unheard(fields, stamp)]
        for me, text, peer in waits:
            if why := self.scene.condition(peer) or self.scene.obstacle(peer, me):
                return f"{quoted(text)} waits for a timestamp from {peer}, but {why}."
        if len(waits) == 1 and done.get(ahead):
            me, text, peer = waits[0]
            return f"At {me}, {quoted(text)} waits for a timestamp from {peer}."
        if waits:
            return "Updates wait in the queues for timestamps from other servers."
        if done.get(ahead) and all(done.get(me) == done[ahead] for me in running):
            return "All running servers have delivered the same updates in the same order."
        return None


class Mutexes(Teller):
    """Tells of nodes that are shown as "mutex"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._was_taken = False
        self._overlap: str | None = None

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sender = node.id, node.fields, self.facts.sender(event)
        held, wanted = locks(fields, "held"), locks(fields, "wanted")
        if taken := [lock for lock in held if lock not in locks(old, "held")]:
            missing = [name for name in awaited(old) if name != sender]
            reason = f"It has no reply from {few(missing)}." if missing else "It awaits no more replies."
            said = say(f"{me} takes lock {listed(taken)}", f"It now asks for lock {wanted[0]}." if wanted else reason)
            return turning(said, "takes lock", me, taken, major=True, why=bool(wanted or missing), times=4)
        if released := [lock for lock in locks(old, "held") if lock not in held]:
            said = say(f"{me} releases {'locks' if released[1:] else 'lock'} {listed(released)}",
                       self.facts.sends(event, me) or "It sends no reply.")
            return turning(said, "releases lock", me)
        if wanted and wanted != locks(old, "wanted"):
            said = say(f"{me} asks for lock {wanted[0]} with timestamp {request_stamp(fields, wanted[0])}",
                       self.facts.sends(event, me) or "It sends no request.")
            return turning(said, "asks for lock", me)
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        if record.type == "Reply" and awaited(fields):
            return say(f"{me} receives `Reply` from {sender}", f"It has no reply from {few(awaited(fields))}.")
        if record.type != "Request":
            return None
        lock = str(record.fields.get("lock"))
        reason = f"It holds lock {lock}." if lock in held else f"It does not want lock {lock} now."
        if lock in wanted:
            reason = (f"Its own request is ({request_stamp(fields, lock)}, {me}), "
                      f"and the other is ({record.fields.get('time')}, {sender}).")
        if "deferred" in changed:
            return turning(say(f"{me} defers its reply to {sender}", reason), "defers", why=True)
        if event.id not in self.facts.sent_in:
            return None
        obstacle = self.scene.obstacle(me, record.source)
        said = say(f"{me} replies to {sender} at once", self.facts.sends(event, me) if obstacle else reason)
        return turning(said, "gives way", why=True) if lock in held + wanted else turning(said, "permits")

    def tell_situation(self) -> str | None:
        alive = {me: self.scene.nodes[me].fields for me in self.nodes
                 if self.scene.nodes[me].status in ("up", "paused")}
        holders: dict[str, str] = {}
        for me, fields in alive.items():
            for lock in locks(fields, "held"):
                self._was_taken = True
                if holders.setdefault(lock, me) != me and not self._overlap:
                    self._overlap = f"{holders[lock]} and {me} have held lock {lock} at the same time."
        if trouble := self._overlap or self._deadlock():
            return trouble
        waits = [(me, other) for me, fields in alive.items() for other in awaited(fields)]
        for me, other in waits:
            if why := self.scene.silence(me, other):
                return f"{me} lacks the permission of {other}, and {why}."
        if len(holders) == 1:
            lock, holder = holders.popitem()
            return f"Only {holder} holds lock {lock}."
        if self._was_taken and not holders and not waits:
            return "All locks are free, and none has had two holders at once."
        return None

    def _deadlock(self) -> str | None:
        graph: TopologicalSorter[str] = TopologicalSorter()
        for waiter, other in wait_for_edges(self.scene):
            graph.add(waiter, other)
        try:
            graph.prepare()
        except CycleError as cycle:
            return f"{few(sorted(cycle.args[1][1:]))} wait for each other's deferred replies: a deadlock."
        return None


def few(servers: list[str]) -> str:
    """Names up to three servers, and counts more."""
    return listed(servers) if len(servers) <= 3 else f"{len(servers)} servers"
