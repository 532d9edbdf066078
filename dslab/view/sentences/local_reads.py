"""The words for replicas that apply a log and answer reads by themselves."""

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state, index_of
from ..words import Said, in_words, payload, replica_holds, say, shorten
from .plain import tell_plainly
from .teller import Facts, SoleTeller, turning

LAG_US = 30_000  # a replica that is behind for less time is routine


class LocalReads(SoleTeller):
    """Tells changes of `applied`, and log entries that have to wait."""

    needs = ("applied",)

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.first_applied_us: dict[int, int] = {}  # by place in the order
        self.ordered: set[tuple[str, int]] = set()  # the requests, by client and number
        self.lagging: list[str] = []
        self.places: dict[tuple[str, int], int] = {}  # by request, the place in the order that its reply reflects
        self.stale: set[tuple[str, int]] = set()  # the requests whose answers were all outdated
        self.seen = 0  # the latest place that any client has had a reply from
        self.seen_before: dict[str, int] = {}  # what that was when each client began its request
        self.passed_on: dict[tuple[str, int], str] = {}  # by read that a follower has passed on, who has ordered it

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if "applied" not in changed_state(event):
            if event.message is not None and self.reading.messages[event.message].type == "Ordered":
                return say(
                    f"{node.id} gets log entries from {self.facts.sender(event)}",
                    "It does not apply any of them in this step.",
                )
            return tell_plainly(self.facts, event, node, values=False)
        reason = replica_holds(node.state["values"]) if "values" in node.state else ""
        return say(f"{node.id} applies the log up to command {node.state['applied']}", reason)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "invoke":
            self.seen_before[str(event.node)] = self.seen
        elif event.kind == "complete" and said:
            return self._completes(event, said[0])
        if event.kind != "deliver" or event.node not in self.nodes:
            return None
        if "applied" not in self.scene.nodes[event.node].state:
            return None
        me, got, changed = event.node, self.reading.messages[event.message or 0], changed_state(event)
        self.first_applied_us.setdefault(self._applied(me), event.time_us)
        if "readers" in changed:
            for reply in self.facts.sent_in.get(event.id, []):
                if reply.target in self.scene.clients and "place" in reply.fields:  # to a read that has waited
                    request = reply.target, index_of(reply.fields.get("number"))
                    self.places[request] = index_of(reply.fields["place"])
                    self.stale.discard(request)
        was_lagging = me in self.lagging
        self.lagging = [
            name
            for name in self.nodes
            if self.first_applied_us.get(self._applied(name) + 1, event.time_us) < event.time_us - LAG_US
        ]
        if said and was_lagging and me not in self.lagging:
            return turning(say(f"{me} catches up", said[1]), "catches up", me, why=True)
        if got.type == "Order" or (got.source in self.scene.clients and "applied" in changed):
            return self._orders(me, got, "applied" in changed)
        if got.source in self.scene.clients and "readers" in changed:
            said = say(f"{me} delays the read", f"{got.source} has already seen more than {me} has applied.")
            return turning(said, "read waits", me, major=True, why=True)
        is_answered = any(reply.target == got.source for reply in self.facts.sent_in.get(event.id, []))
        if got.source not in self.scene.clients or not is_answered or _request(got) in self.ordered:
            return None
        newest = max(self.nodes, key=self._applied)
        values, latest = (self.scene.nodes[name].state.get("values") or {} for name in (me, newest))
        key = str(got.fields.get("key", got.fields.get("command"))).partition(":")[0]
        if values.get(key) == latest.get(key):
            self.stale.discard(_request(got))
        elif _request(got) not in self.places:
            self.stale.add(_request(got))
        self.places[_request(got)] = self._applied(me)
        own, fresh = in_words(values), in_words(latest)
        if own == fresh:
            is_current = 0 < self._applied(me) == self._applied(newest)
            reason = "It has already applied the latest command." if is_current else ""
            return turning(say(f"{me} answers from its own replica", reason), "answers alone", me, False, why=True)
        said = say(
            f"{me} answers from its own replica",
            (f"It still holds `{own}`, while {newest} already holds `{fresh}`.", f"It is behind {newest}."),
        )
        return turning(said, "answers alone", me, True, major=True, why=True)

    def _completes(self, event: Event, headline: str) -> Said | None:
        """Tells what a read has waited for, or whether the clients could notice that its reply is outdated."""
        client = str(event.node)
        number = event.detail["number"]
        result = event.detail["result"]
        place = self.places.get((client, number), 0)
        self.seen = max(self.seen, place)
        if leader := self.passed_on.get((client, number)):
            reason = f"The read had to wait until {leader} had put it in order with the writes."
            return turning(say(headline, reason), "ordered read", client, number, major=True, why=True)
        if (client, number) not in self.stale:
            return None
        if place < self.seen_before[client]:
            if isinstance(result, str):
                headline = f"{client} gets the old value `{shorten(result, 14)}`"
            reason = "The result ignores a write that a client saw before this request began."
        else:
            reason = "The result does not reflect a concurrent write. Linearizability allows it."
        return turning(say(headline, reason), "stale reply", client, number, major=True, why=True)

    def _orders(self, me: str, got: MessageRecord, is_applied: bool) -> Said | None:
        command = payload(got.fields)
        if _request(got) in self.ordered:
            does, reason = ("runs", "") if is_applied else ("ignores", "It has run this request before.")
            said = say(f"{me} {does} {got.source}'s late copy of `{command}`", reason)
            return turning(said, "late copy", command, major=True, why=True)
        self.ordered.add(_request(got))
        self.places[_request(got)] = self._applied(me)
        if command.isidentifier() and got.type == "Order":
            self.passed_on[_request(got)] = me
        what = f"a read of `{command}`" if command.isidentifier() else f"`{command}`"
        return turning(
            say((f"{me} puts {what} next in the total order", f"{me} puts {what} next"), ""), "orders", command
        )

    def tell_situation(self) -> str | None:
        who = listed(self.lagging) if len(self.lagging) <= 3 else f"{len(self.lagging)} replicas"
        return f"{who} {'have' if self.lagging[1:] else 'has'} not applied the latest command." if who else None

    def _applied(self, name: str) -> int:
        return index_of(self.scene.nodes[name].state.get("applied"))


def _request(got: MessageRecord) -> tuple[str, int]:
    return str(got.fields.get("client", got.source)), index_of(got.fields.get("number"))
