"""Users send requests, a balancer passes them on, and servers work through their queues."""

from __future__ import annotations

from collections import Counter

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, counted, say
from .teller import Facts, SoleTeller, turning


def tell_request(facts: Facts, event: Event, node: NodeScene, request: str) -> Said | None:
    """Tells a step in which a node sends or gets a request, or the reply to it. Only servers show a `load`."""
    sent = next(reversed(facts.sent_in.get(event.id, [])), None)
    got = None if event.message is None else facts.reading.messages[event.message]
    if "load" in node.fields:
        does = "finishes" if got is None else "rejects" if sent else "accepts"
        load = node.fields["load"]
        return say(f"{node.id} {does} {request}", f"It now has {load or 'no'} request{'s' * (load != 1)} to handle.")
    is_serving = sent is None or sent.type != "Request"
    if is_serving and (got is None or got.type == "Request"):
        return None
    if got is None:
        balancer = facts.sent_in[event.id][-1].target
        return say(f"The users send {request}",
                   facts.unless_stopped(node.id, balancer, f"The request goes to the balancer {balancer}"))
    what = request if got.type == "Request" else "the reply" if got.fields.get("ok") else "the error"
    if sent is None:
        return say(f"The users get {what}", f"It is the response to {request}.")
    if got.type == "Request":
        return say(f"{node.id} forwards {request} to {sent.target}",
                   facts.unless_stopped(node.id, sent.target, "The balancing policy chose this server"))
    return say(f"{node.id} forwards {what} from {got.source}", f"It is the response to {request}.")


class Queues(SoleTeller):
    """Tells what nodes with the word "queue" do. Those that show a `load` are the servers."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._received: Counter[str] = Counter()
        self._mark = 4      # the next length of a queue that is news
        self._growth = self._limit = ""
        self._began_us: dict[str, int] = {}     # the work on each server's present request
        self._in_turn = [name for name in nodes if name in self.scene.servers]      # the last chosen comes last
        self._passed_us = 0

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        sent = next(reversed(self.facts.sent_in.get(event.id, [])), None)
        got = None if event.message is None else self.reading.messages[event.message]
        about = got or sent
        if about is None:
            self._limit = "The users have held requests back."
            return turning(say("The users hold off sending", "They wait for replies first."), "users wait",
                           major=True, why=True)
        number = about.fields.get("number")
        request = f"request {number + 1}" if isinstance(number, int) else "a request"
        return tell_request(self.facts, event, node, request)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said and event.kind == "timer" and event.node in self._began_us:
            took = (event.time_us - self._began_us[event.node]) // 1000
            self._began_us[event.node] = event.time_us
            return turning(say(f"{event.node} took {took} ms to handle a request", ""), "speed", event.node)
        if said is None or event.kind != "deliver" or self.reading.messages[event.message or 0].type != "Request":
            return None
        me, sent = str(event.node), next(reversed(self.facts.sent_in.get(event.id, [])), None)
        load = self.scene.nodes[me].fields.get("load")
        if not isinstance(load, int):
            return self._choice(event, sent.target, said) if sent and sent.type == "Request" else None
        self._received[me] += 1
        if sent and not sent.fields.get("ok", True):
            self._limit = f"{me} has rejected requests."
            return turning(said, "refuses", me, major=True, why=True)
        if load == 1:
            self._began_us[me] = event.time_us
        if load < self._mark:
            return None
        self._mark, self._limit = 2 * load, ""
        self._growth = f"{me} received requests faster than it finished them: its queue reached {load}."
        share = f"It has received {self._received[me]} of the {self._received.total()} requests so far."
        return turning(say(f"{me}'s queue grows to {load}", share), "queue grows", load, major=True, why=True)

    def _choice(self, event: Event, chosen: str, said: Said) -> Said:
        """Compares a balancer's choice with round robin."""
        nodes = self.scene.nodes
        due = next((name for name in self._in_turn if isinstance(nodes[name].fields.get("load"), int)), None)
        if due is None:
            return turning(said, "balances", chosen)
        self._in_turn.sort(key=lambda name: name == chosen)
        gap, self._passed_us = (event.time_us - self._passed_us) // 1000, event.time_us
        load, other = nodes[chosen].fields.get("load"), nodes[due].fields["load"]
        if isinstance(load, int) and load < other:
            self._limit = self._limit or f"{event.node} has skipped {due} for a server with a shorter queue."
            reason = (f"It is {due}'s turn, but {due} has {counted(other, 'request')} and {chosen} has "
                      f"{'fewer' if load else 'none'}.")
            return turning(said.with_reason(reason), "skips", due, major=True, why=True)
        reason = f"It arrived {gap} ms after the previous request. It is {due}'s turn."
        return turning(said.with_reason(reason), "balances", chosen, why=due == chosen and bool(self._received))

    def tell_situation(self) -> str | None:
        growth = self._growth or f"No server has had {self._mark} requests at once."
        return (self._limit or growth) if self._received else None
