"""Users send requests, a balancer passes them on, and servers work through their queues."""

from __future__ import annotations

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, say
from .teller import Facts, SoleTeller


class Queues(SoleTeller):
    """Tells what nodes with the word "queue" do. Those that show a `load` are the servers."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.sent_by = {m.sent_event: m for m in self.reading.messages if m.source in nodes}

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        sent = self.sent_by.get(event.id)
        got = None if event.message is None else self.reading.messages[event.message]
        about = got or sent
        if about is None:
            return say("The users send nothing now", "They wait for replies first.")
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
