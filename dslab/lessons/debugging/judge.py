"""Checks the repaired office and dispatcher."""

from __future__ import annotations

from dslab.sim import ClientReply, ClientRequest, Node, System
from dslab.widgets.checks.report import verify

from . import photos, seats

PROTOCOLS = {"sold-twice": seats, "stuck-queue": photos}


class _Answering(Node):
    """Replies at once. As the reference of `verify`, it makes every reply due without shipping a solution."""

    named_in_task = ()

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        self.send(sender, ClientReply(m.number, ok=True))


def judge_repair(name: str, answer: type[Node]) -> None:
    """Checks your repaired node class `answer` in the scenarios of the exercise `name`, and shows the verdict."""
    protocol = PROTOCOLS[name]

    def answering(nodes: int, clients: int) -> System:
        return System(dict.fromkeys(protocol.cluster().servers, _Answering), clients=clients)

    verify(name, answer, protocol.cluster, like=answering, cases=protocol.CASES, minutes=15)
