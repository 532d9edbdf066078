"""Paxos with one part from outside: the acceptors, or the value that a proposer asks for.

Two proposers, p1 and p2, ask for what clients want; the other servers, a1, a2 and so on, are acceptors.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import ClientReply, Network, Node, System
from dslab.sim.feedback import Condition
from dslab.sim.staging import Staging

from ..returned import Decision, exactly, small_inputs, specified_by
from . import acceptor_specification
from . import protocol as paxos


class Voter(Node):
    """The base class for your acceptor. You write `on_prepare` and `on_accept`, and declare what is `durable`."""

    shows = paxos.Acceptor.shows
    shown_as = ("ballots",)
    caption = paxos.Acceptor.caption
    tint = paxos.Acceptor.tint
    staging = Staging(role="acceptor")

    def on_start(self):
        for name in self.shows:
            if name not in self.durable:
                setattr(self, name, None)

    def on_client_request(self, sender, m):
        """Acceptors propose nothing; the client will ask somebody else."""


class Acceptor(paxos.Acceptor):
    """An acceptor that lets clients ask somebody else."""

    def on_client_request(self, sender, m):
        """Proposes nothing."""


class Asked(paxos.Proposer):
    """A proposer that proposes what a client asks for first, and tells every client what was chosen."""

    wishes = False

    def on_start(self):
        super().on_start()
        self.waiting = {}                                # client -> number of the request that it wants answered

    def on_client_request(self, sender, m):
        self.waiting[sender] = m.number
        if self.phase == "chosen":
            self.learn(self.chosen)
        elif self.phase == "idle":
            self.wish = m.command
            self.on_propose_timeout()

    def learn(self, value):
        super().learn(value)
        for client, number in self.waiting.items():
            self.send(client, ClientReply(number, True, value))
        self.waiting = {}


def asked(nodes=5, *, acceptor=Acceptor, proposer=Asked, clients=1, **options):
    """Returns a Paxos system in which clients ask two proposers to get a value chosen.

    Args:
        nodes: the number of servers, at least 3. Two are proposers, and the rest are acceptors.
        acceptor, proposer: the classes to run.
        clients: the number of clients.
        options: attributes to set on the classes. For example, retry=(100, 200) makes a proposer wait 100 to 200 ms
            between its ballots.
    """
    names = [f"a{i}" for i in range(1, nodes - 1)]
    classes = {"p1": proposer, "p2": proposer, **dict.fromkeys(names, acceptor)}
    given = keywords({"clients": clients, **options})
    return System(classes, clients=clients, network=Network(latency=paxos.LATENCY), disk=paxos.DISK,
                  options={"acceptors": tuple(names), **options}, always=paxos.ALWAYS, eventually=paxos.EVENTUALLY,
                  name="paxos", code=f"paxos.steps.asked({nodes}{given})",
                  imports="from dslab.protocols import paxos")


@specified_by(acceptor_specification.SPECIFICATION)
def accepting(answer, nodes=5, **options):
    """Returns a Paxos system whose acceptors run your class.

    Args:
        answer: your acceptor class, derived from `Voter`.
        nodes: the number of servers, at least 3. Two are proposers, and the rest are acceptors.
        options: attributes to set on the classes. For example, retry=(100, 200) makes a proposer wait 100 to 200 ms
            between its ballots.
    """
    return _named(asked(nodes, acceptor=answer, **options), "accepting", answer, nodes, options)


def _small_promises() -> Iterator[tuple[Any, ...]]:
    reports = [(None, None), ([1, "p1"], "y"), ([1, "p2"], "w"), ([2, "p1"], "x"), ([10, "p1"], "y")]  # by ballot
    question = "Any value could have been chosen. Which of these reports must the proposer respect, if any?"
    for size in (2, 3):
        for ranks in product(range(len(reports)), repeat=size):
            yield (f"{size} acceptors have promised.", ([reports[rank] for rank in ranks], "z"),
                   reports[max(ranks)][1] if any(ranks) else "z", dict.fromkeys("wxyz", question))
    reported = Condition(lambda value: isinstance(value, str) and not value, "the reported value, although it is empty")
    for other in reports[:2]:
        yield ("2 acceptors have promised. One reports an empty text, which is a value like any other.",
               ([other, ([2, "p1"], "")], "z"), reported,
               dict.fromkeys("yz", "How does your function tell whether an acceptor has accepted anything?"))


def _allowed_value(promises: list[tuple[Any, Any]], wish: Any) -> Condition:
    accepted = sorted(promise for promise in promises if promise[0] is not None)
    return exactly(accepted[-1][1] if accepted else wish)


@small_inputs(_small_promises, decision=Decision(_allowed_value))
def proposing(answer, nodes=5, **options):
    """Returns a Paxos system whose proposers call your function to choose the value that they propose.

    Args:
        answer: called as answer(promises, wish), and returns the value to propose. `wish` is the proposer's own value.
            `promises` lists each acceptor's accepted (ballot, value), or (None, None), in order of arrival.
        nodes: the number of servers, at least 3. Two are proposers, and the rest are acceptors.
        options: attributes to set on the classes. For example, retry=(100, 200) makes a proposer wait 100 to 200 ms
            between its ballots.
    """

    class Chooser(Asked):
        """A proposer whose value is decided outside."""

        named_in_task = ("value",)
        caption = ("learned {chosen}", "proposes {value}", "wants {wish}")

        def pick(self, promises):
            return answer([tuple(promise) for promise in promises.values()], self.wish)

    return _named(asked(nodes, proposer=Chooser, **options), "proposing", answer, nodes, options)


def _named(system, maker, answer, nodes, options):
    return system.replace(code=f"paxos.steps.{maker}({answer.__name__}, {nodes}{keywords(options)})")
