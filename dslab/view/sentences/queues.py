"""Users send requests, a balancer passes them on, and servers work through their queues."""

from __future__ import annotations

from collections import Counter

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, say
from .teller import Facts, SoleTeller, turning


class Queues(SoleTeller):
    """Tells what nodes with the word "queue" do. Those that show a `load` are the servers."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._received: Counter[str] = Counter()
        self._mark = 4      # the next length of a queue that is news
        self._growth = self._limit = ""

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        sent = next(reversed(self.facts.sent_in.get(event.id, [])), None)
        got = None if event.message is None else self.reading.messages[event.message]
        about = got or sent
        if about is None:
            self._limit = "The users have held requests back."
            return turning(say("The users send nothing now", "They wait for replies first."), "users wait",
                           major=True, why=True)
        number = about.fields.get("number")
        request = f"request {number + 1}" if isinstance(number, int) else "a request"
        if "load" in node.fields:
            does = "finishes" if got is None else "refuses" if sent else "gets"
            load = node.fields["load"]
            return say(f"{node.id} {does} {request}", f"It holds {load or 'no'} request{'s' * (load != 1)}.")
        if got is None:
            return say(f"The users send {request}",
                       self.facts.unless_stopped(node.id, about.target, f"It goes to the balancer {about.target}"))
        what = request if got.type == "Request" else "the reply" if got.fields.get("ok") else "the error"
        if sent is None:
            return say(f"The users get {what}", f"It belongs to {request}.")
        if got.type == "Request":
            return say(f"{node.id} passes {request} to {sent.target}",
                       self.facts.unless_stopped(node.id, sent.target, "The balancer's rule has chosen this server"))
        return say(f"{node.id} passes on {what} from {got.source}", f"It belongs to {request}.")

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind != "deliver" or self.reading.messages[event.message or 0].type != "Request":
            return None
        me, sent = str(event.node), next(reversed(self.facts.sent_in.get(event.id, [])), None)
        load = self.scene.nodes[me].fields.get("load")
        if not isinstance(load, int):
            return turning(said, "balances", sent.target) if sent else None
        self._received[me] += 1
        if sent and not sent.fields.get("ok", True):
            self._limit = f"{me} has refused requests."
            return turning(said, "refuses", me, major=True, why=True)
        if load < self._mark:
            return None
        self._mark = 2 * load
        self._growth = f"{me} got requests faster than it finished them: its queue reached {load}."
        share = f"It has got {self._received[me]} of all {self._received.total()} requests."
        return turning(say(f"{me}'s queue grows to {load}", share), "queue grows", load, major=True, why=True)

    def tell_situation(self) -> str | None:
        growth = self._growth or f"No server has held {self._mark} requests at once."
        return f"{growth} {self._limit}".strip() if self._received else None
