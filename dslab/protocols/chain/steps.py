"""The exercise: what a server does about its open writes when the chain changes. `judge_runs` takes this module."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import Any

from dslab.sim import Node, System, Trace
from dslab.sim.case import Case
from dslab.sim.feedback import feedback_lines

from . import protocol
from .specification import SPECIFICATION  # noqa: F401
from .steps_cases import CASES, SETTLED, random_case  # noqa: F401

RIGHT = "Every write received a reply, and the tail had every confirmed write."
SENDING = "`me.pass_on` takes the name of one server and an index. What does your code pass to it?"
_NOT_AN_INDEX = "is not an index of me.hist"


class BareServer(protocol.Server):
    """Passes each new write on once, and leaves it to `repair` what happens to a write that got stuck."""

    def repair(self, servers: list[str]) -> None:
        """Runs after each new chain and each heartbeat. `servers` is the chain, from the head to the tail."""

    def pass_on(self, server: str, index: int) -> None:
        """Sends the write `self.hist[index]` to the server whose name is `server`."""
        self.send(server, protocol.Update(self.number, self._place(index), self.hist[index]))

    def confirm(self, index: int) -> None:
        """Confirms the write `self.hist[index]` to its client, and acknowledges it back along the chain."""
        self.stable(self._place(index))
        client, number, _ = self.hist[index]
        if number == self.done[client][0]:
            self.answer(self.hist[index])

    def again(self) -> None:
        """A server that is joining the chain only asks for the writes so far."""
        if self.joined and not self.is_whole:
            super().again()
        elif self.chain:
            self.repair([server for server, _ in self.chain])

    def _place(self, index: int) -> int:
        if not isinstance(index, int) or not -len(self.hist) <= index < len(self.hist):
            raise IndexError(f"{index!r} {_NOT_AN_INDEX}, which has length {len(self.hist)}")
        return index % len(self.hist) + 1


def server_with(repair: Callable[[BareServer, list[str]], object]) -> type[BareServer]:
    """Returns a chain server class that calls your function to deal with writes that are not yet acknowledged.

    Args:
        repair: called as repair(me, servers) after every change to the chain and every heartbeat. `me` is the server
            itself, and `servers` lists the names in the chain from head to tail. The return value is ignored.
    """

    class RepairingServer(BareServer):
        """Leaves its open writes to the student's function."""

        def repair(self, servers: list[str]) -> None:
            repair(self, servers)

    return RepairingServer


def system(server: type[Node], case: Case) -> System:
    """Returns a chain replication system whose servers run your `server` class.

    `case` is one of the exercise's test cases, and determines the numbers of servers and clients.
    """
    return protocol.cluster(case.nodes, server=server, clients=case.clients, latency=10, disk=0)


def judge(case: Case, trace: Trace) -> list[str]:
    """The first thing that went wrong, and a question; nothing if the run is right."""
    for fact, question in (*_wrong_updates(trace), *_wrong_replies(case, trace)):
        return feedback_lines(f"  {fact}", question=question)
    return []


def judge_exception(trace: Trace, told: str) -> list[str]:
    """A question for the usual ways to miss the end of the chain, or a server's absence from it."""
    if "not in list" in told:
        question = "The master has removed this server. What may it still do?"
    elif "list index out of range" in told:
        question = "Does every server have a successor, and is your index within the list?"
    elif _NOT_AN_INDEX in told:
        question = "Which positions in `me.hist` hold the open writes, if you count from 0?"
    else:
        return []
    return feedback_lines(("Your server", told), question=question)


def _wrong_updates(trace: Trace) -> Iterator[tuple[str, str]]:
    chains = {m.fields["number"]: [name for name, _ in m.fields["chain"]]
              for m in trace.messages if m.type == "Configuration"}
    for m in trace.messages:
        if m.type != "Update":
            continue
        servers, command = chains.get(m.fields["number"], []), m.fields["request"][2]
        if (m.source, m.target) not in pairwise(servers):
            yield (f"{m.source} sent {command} to {m.target} when the chain was {', '.join(servers)}.",
                   "A write must not skip a server. From which server may each one receive its writes?")
        elif m.fields["place"] == 1 and m.sent_us > SETTLED * 1000:
            yield (f"{m.source} sent {command} again, long after the tail had acknowledged it.",
                   "How can a server tell which of its writes the tail already has?")


def _wrong_replies(case: Case, trace: Trace) -> Iterator[tuple[str, str]]:
    """In every case, the writes end long before the reads begin, and only the first write is overwritten."""
    confirmed: dict[str, Any] = {}
    for request in trace.history:
        client, command = request["client"], request["command"]
        key, is_write, value = command.partition("=")
        if request["completed_us"] is None:
            yield (f"{client} never received a reply to its {'write' if is_write else 'read of'} {command}.",
                   case.question)
        elif is_write:
            confirmed[key] = value
        elif request["result"] != confirmed.get(key):
            yield (f"{key}={confirmed.get(key)} was confirmed, but later {client} read {key}={request['result']}.",
                   "Only one server knows that a write has reached the whole chain. Which one?")
