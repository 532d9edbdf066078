"""The words for updates that wait in a hold-back queue, and for servers that wait for a lock."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..waiting import awaited, locks, request_stamp, triples, unheard
from ..words import Said, say
from .chats import quoted
from .teller import Teller


class TotalOrders(Teller):
    """Tells of nodes that are shown as "total_order"."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, queue = node.id, triples(node.fields, "queue")
        if delivered := triples(node.fields, "delivered")[len(triples(old, "delivered")):]:
            texts, stamp = listed([quoted(text) for _, _, text in delivered]), delivered[-1][0]
            reason = f"It has a timestamp of at least {stamp} from every other server."
            if missing := unheard(node.fields, stamp):
                reason = f"It has no timestamp of at least {stamp} from {_few(missing)}."
            return say((f"{me} delivers {texts}", f"{me} delivers {len(delivered)} updates"), reason)
        if not queue:
            return None
        missing = unheard(node.fields, queue[0][0])
        reason = f"It still holds back {quoted(queue[0][2])}."
        if missing:
            reason = f"For {quoted(queue[0][2])}, it has no timestamp ≥ {queue[0][0]} from {_few(missing)}."
        before = triples(old, "queue")
        if added := [update for update in queue if update not in before]:
            stamp, sender, text = added[0]
            does = f"{me} {'broadcasts' if sender == me else 'queues'} {quoted(text)}"
            return say((f"{does} with timestamp {stamp}", does), reason)
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        return say(f"{me} receives `{record.type}` from {record.source}", reason)


class Mutexes(Teller):
    """Tells of nodes that are shown as "mutex"."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sender = node.id, node.fields, self.facts.sender(event)
        held, wanted = locks(fields, "held"), locks(fields, "wanted")
        if taken := [lock for lock in held if lock not in locks(old, "held")]:
            missing = [name for name in awaited(old) if name != sender]
            reason = f"It has no reply from {_few(missing)}." if missing else "It awaits no more replies."
            return say(f"{me} takes lock {listed(taken)}", f"It now asks for lock {wanted[0]}." if wanted else reason)
        if released := [lock for lock in locks(old, "held") if lock not in held]:
            return say(f"{me} releases {'locks' if released[1:] else 'lock'} {listed(released)}",
                       self.facts.sends(event, me) or "It sends no reply.")
        if wanted and wanted != locks(old, "wanted"):
            return say(f"{me} asks for lock {wanted[0]} with timestamp {request_stamp(fields, wanted[0])}",
                       self.facts.sends(event, me) or "It sends no request.")
        if event.message is None:
            return None
        record = self.reading.messages[event.message]
        if record.type == "Reply" and awaited(fields):
            return say(f"{me} receives `Reply` from {sender}", f"It has no reply from {_few(awaited(fields))}.")
        if record.type != "Request":
            return None
        lock = str(record.fields.get("lock"))
        reason = f"It holds lock {lock}." if lock in held else f"It does not want lock {lock} now."
        if lock in wanted:
            reason = (f"Its own request is ({request_stamp(fields, lock)}, {me}), "
                      f"and the other is ({record.fields.get('time')}, {sender}).")
        if "deferred" in changed:
            return say(f"{me} defers its reply to {sender}", reason)
        if event.id not in self.facts.sent_in:
            return None
        obstacle = self.scene.obstacle(me, record.source)
        return say(f"{me} replies to {sender} at once", self.facts.sends(event, me) if obstacle else reason)


def _few(servers: list[str]) -> str:
    return listed(servers) if len(servers) <= 3 else f"{len(servers)} servers"
