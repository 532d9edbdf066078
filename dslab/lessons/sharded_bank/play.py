"""Plays a script of requests and faults to its end, and finds what is wrong with the run."""

from __future__ import annotations

from enum import Enum, auto
from functools import partial
from itertools import permutations
from math import ceil
from typing import Any, NamedTuple

from dslab.check.steering import Steering, steerable
from dslab.sim import DslabError, System, Trace
from dslab.sim.collector import uncollected

from .faults import DELAY_MS, Fault, LeaderFault, MessageFault
from .group import OLD
from .rules import HOMES, is_explained, parse

PATIENCE_MS = 5_000
ELECTION_MS = 450  # on Raft, a story begins after two elections, so that a group can have an old leader by then
SETTLING_MS = 300  # more than a tick, or the final read's locks could hide what the next tick would do
MAY_WAIT = "c1"  # the client whose requests may need a group that never returns
AUDITOR = "c3"


class Request(NamedTuple):
    """A client's command. If the client is still waiting at that time, it sends the command afterwards."""

    ms: int
    client: str
    command: str


Script = list[Request | Fault]
Operation = dict[str, Any]  # an item of `Trace.history`


class Flaw(Enum):
    """What is wrong with a run. A shortened run must have the same flaw."""

    WRONG_RESULT = auto()
    ERROR = auto()
    NO_RESULT = auto()
    DIVERGENCE = auto()


class BankRun(NamedTuple):
    """A finished run. `overdue` is the place in its history of the request that has waited too long, if any."""

    system: System
    script: Script
    trace: Trace
    flaw: Flaw | None
    error: DslabError | None
    overdue: int | None


def is_on_raft(system: System) -> bool:
    """Tell whether each group consists of several servers."""
    return "A1" in system.servers


def has_lasting_outage(script: Script) -> bool:
    """Tell whether a group goes down and never returns."""
    return any(isinstance(item, LeaderFault) and item.down_ms is None for item in script)


def play(system: System, script: Script, seed: int) -> BankRun:
    """Play a script, wait for all results and late messages, and then read the accounts that were used."""
    player = _Player(system, script, seed)
    with uncollected():  # or the collector would search the growing run each time that it stops
        trace, error = player.play(player.steer)
    player.simulation.discard()
    flaw = None
    if not is_explained(trace.history):  # this explains more than an error or a stall that follows it
        flaw = Flaw.WRONG_RESULT
    elif error:
        flaw = Flaw.ERROR
    elif player.overdue is not None:
        flaw = Flaw.NO_RESULT
    elif is_on_raft(system) and _has_diverged(trace):
        flaw = Flaw.DIVERGENCE
    return BankRun(system, script, trace, flaw, error, player.overdue)


def _has_diverged(trace: Trace) -> bool:
    """Tell whether two servers of a group end with different snapshots of the same records."""
    end = trace.state_at(len(trace) - 1)
    pairs = [(end[first], end[second]) for first, second in permutations(trace.servers, 2) if first[0] == second[0]]
    return any(a["group_applied"] == b["group_applied"] and a["group_state"] != b["group_state"] for a, b in pairs)


class _Player(Steering):
    def __init__(self, system: System, script: Script, seed: int) -> None:
        super().__init__(steerable(system, seed))
        self.start_ms = 2 * ELECTION_MS if is_on_raft(system) else 0
        self.requests = [item for item in script if isinstance(item, Request)]
        self.message_faults = [item for item in script if isinstance(item, MessageFault)]
        self.leader_faults = [item for item in script if isinstance(item, LeaderFault)]
        self.excused = MAY_WAIT if has_lasting_outage(script) else None
        self.overdue: int | None = None

    def steer(self) -> None:
        for verb, message, latency in self.message_faults:
            timing = {} if latency is None else {"latency": latency}
            self.do(verb, source=message.source, target=message.target, type=message.type, rank=message.rank, **timing)
        for request in self.requests:
            self._ask(self.start_ms + request.ms, request.client, request.command)
        for fault in sorted(self.leader_faults, key=lambda fault: fault.ms):
            self.simulation.run(self.start_ms + fault.ms)
            self._strike_leader(fault)
        self._wait_for_results()
        if self.requests and self.overdue is None and not self.excused:
            self._audit()

    def _members(self, group: str) -> list[str]:
        return [server for server in self.servers if server[0] == group and server not in OLD]

    def _ask(self, ms: int, client: str, command: str) -> None:
        first_home = HOMES[parse(command).shards[0]]
        contact = self._members(first_home)[0]
        self.simulation.plan({"at": ms, "do": "request", "client": client, "command": command, "to": contact})

    def _strike_leader(self, fault: LeaderFault) -> None:
        members = self._members(fault.group)
        leaders = [member for member in members if self.recorder.shown[member].get("group_leads")]
        leader = (leaders or members)[0]
        end_ms = self.now + (fault.down_ms or 0)
        if fault.is_cut_off:
            for source, target in permutations(members, 2):
                if leader in (source, target):
                    self.do("cut", source=source, target=target)
                    self.simulation.plan({"at": end_ms, "do": "mend", "source": source, "target": target})
            return
        self.do("crash", node=leader)
        if fault.loses_messages:
            for number, (source, fate) in enumerate(self.recorder.select_messages("source", "fate")):
                if source == leader and fate == "in flight":
                    self.do("drop", message=number)
        if fault.down_ms is not None:
            self.simulation.plan({"at": end_ms, "do": "restart", "node": leader})

    def _wait_for_results(self) -> None:
        self.simulation.run(max((action["at"] for action in self.simulation.schedule), default=0))
        # The history grows during this loop, as clients send the commands that they have queued.
        for place, operation in enumerate(self.simulation.history):
            while operation["completed_us"] is None and operation["client"] != self.excused:
                deadline_ms = max(ceil(operation["invoked_us"] / 1000), self._end_of_faults()) + PATIENCE_MS
                if self.now >= deadline_ms:
                    self.overdue = place
                    return
                self.simulation.run(deadline_ms, partial(_is_completed, operation))

    def _end_of_faults(self) -> int:
        """Return when the last fault so far has ended. One that waits for a message can strike at any time."""
        ends = [action["at"] for action in self.simulation.schedule if action["do"] != "request"]
        # A group that is down for good loses messages forever, and all other faults have ended before it went down.
        if self.message_faults and not self.excused:
            for sent_us, due_us, fate, copy_of in self.recorder.select_messages("sent_us", "due_us", "fate", "copy_of"):
                if fate == "dropped" or copy_of is not None or due_us - sent_us >= 1000 * DELAY_MS:
                    ends.append(ceil(due_us / 1000))
        return max(ends, default=0)

    def _audit(self) -> None:
        """Read all accounts that were used, and one of each shard that was moved."""
        accounts: set[str] = set()
        for request in self.requests:
            command = parse(request.command)
            accounts.update(command.accounts or [f"{command.shards[0]}1"])
        arrivals_us = [
            due_us for due_us, fate in self.recorder.select_messages("due_us", "fate") if fate == "in flight"
        ]
        quiet_ms = ceil(max([self.simulation.now_us, *arrivals_us]) / 1000)
        self._ask(quiet_ms + SETTLING_MS, AUDITOR, " ".join(["read", *sorted(accounts)]))
        self._wait_for_results()


def _is_completed(operation: Operation, _: object) -> bool:
    return operation["completed_us"] is not None
