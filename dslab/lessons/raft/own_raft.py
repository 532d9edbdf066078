"""Raft with two rules from outside, who gets a vote and what is committed, and a leader that is killed for real."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import TimeoutError as NoAnswer
from dataclasses import dataclass
from typing import Any

from dslab.protocols import raft
from dslab.sim import DslabError, Simulation, System, Trace, simulate
from dslab.sim.case import at

SECONDS = 60        # for anything on a busy machine
HOPELESS = 2        # s to wait for an answer once no majority is left
STEP = 5_000        # simulated ms for a request or an election

# Figure 8 up to the moment at which x=1 is on three servers. Then n5 returns, and stands for election a little later.
# By then n1 has replaced the entry of n5, unless n1 has crashed.
N5_RETURNS = [
    *(action for action in raft.cases.FIGURE_8.schedule if action["at"] < 340),
    at(350, "heal"),
    at(350, "restart", node="n5"),
    at(410, "timeout", node="n5", timer="election"),
    at(415, "timeout", node="n5", timer="election"),
]


def ready_vote(server: Any, candidate: str, request: Any) -> bool:
    """Returns whether `server` grants `candidate` its vote, given the candidate's `RequestVote` message `request`.

    This ready-made function stands in for your `grant_vote`. It also updates the server's term, vote and election
    timer.
    """
    server.adopt(request.term)
    granted = bool(raft.Server.grants(server, candidate, request))
    if granted:
        server.voted_for = candidate
        server.reset_election_timer()
    return granted


def ready_commit(server: Any) -> int:
    """Returns the highest index that the leader `server` may commit. It stands in for your `new_commit_index`."""
    return int(max(server.commit_index, raft.Server.committable(server)))


def cluster(vote: Callable[..., bool], commit: Callable[..., int], nodes: int = 5) -> System:
    """Returns a Raft cluster whose servers use your functions for voting and committing.

    Args:
        vote: `vote(server, candidate, request)` updates the server's term, vote and election timer, and returns whether
            the vote is granted.
        commit: `commit(server)` returns the leader's new commit index.
        nodes: the number of servers.
    """
    parts = raft.variants.voting(vote).classes["n1"], raft.variants.committing(commit).classes["n1"]
    return raft.cluster(nodes, server=type("OwnRaft", parts, {"__doc__": "A Raft server with two rules from outside."}))


@dataclass(frozen=True)
class Killed:
    """What happened to a cluster whose leaders were killed.

    Attributes:
        story: a sentence for each step. With right rules, it is the same in every run.
        note: what differs from run to run, or why the simulator stood in for processes.
        trace: the recorded run.
    """

    story: str
    note: str
    trace: Trace


def kill_the_leader(system: System, kills: int = 1) -> Killed:
    """Runs Raft as real processes, writes x=1, and reads x after each kill of a leader. No server is restarted.

    The function returns an object whose `story` tells what happened and whose `trace` records the run.

    On a machine that can't start the processes, the same steps run in the simulator.

    Args:
        system: a Raft cluster with a client.
        kills: how many leaders are killed, one after another. The run stops early if the client gets no answer.

    Raises:
        DslabError: `kills` is not a whole number from 0 up.
        NodeError: one of your functions has raised an exception.
    """
    from dslab import live

    if isinstance(kills, bool) or not isinstance(kills, int) or kills < 0:
        raise DslabError(f"kills must be a non-negative integer, not {kills!r}")
    try:
        running = live.start(system)
    except live.LiveError as error:
        model = _Simulated(system)
        story = _tell(model, len(system.servers), kills)
        return Killed(story, f"This run was simulated because the processes could not be started: {error}.",
                      model.trace())
    with running:
        processes = _Processes(running)
        story = _tell(processes, len(system.servers), kills)
        return Killed(story, " ".join(processes.notes), running.trace())


def _tell(servers: _Processes | _Simulated, count: int, kills: int) -> str:
    if servers.ask("x=1", SECONDS) is None:
        return "The client writes x=1 but receives no reply. Do your two functions pass their checks?"
    lines = [f"{count} servers are running. The client writes x=1, and the leader confirms it."]
    for left in range(count - 1, count - 1 - kills, -1):
        servers.kill_leader()
        value = servers.ask("x", SECONDS if left > count // 2 else HOPELESS)
        got = "no answer" if value is None else value[0]
        lines.append(f"The leader is killed, leaving {left} of {count} servers. The client reads x and gets {got}.")
        if value is None:
            break
    return "\n".join(lines)


class _Processes:
    def __init__(self, running: Any) -> None:
        self.running = running
        self.notes = [f"The servers ran as processes {', '.join(str(running.pids[n]) for n in self.servers)}."]

    @property
    def servers(self) -> list[str]:
        return list(self.running.system.servers)

    def ask(self, command: str, seconds: float) -> tuple[Any] | None:
        """The result in a tuple, because None is a result too."""
        try:
            return (self.running.request(command).result(seconds),)
        except NoAnswer:
            return None

    def kill_leader(self) -> None:
        from dslab.live.downtime import leading

        leader = self.running.wait(leading, SECONDS)
        self.notes.append(f"The leader, {leader} (process {self.running.pids[leader]}), was killed.")
        self.running.crash(leader)


class _Simulated:
    def __init__(self, system: System) -> None:
        self.system, self.now = system, 0
        self.schedule: list[Any] = []

    def trace(self) -> Trace:
        return simulate(self.system, seed=1, schedule=self.schedule, until=self.now)

    def nodes(self) -> dict[str, Any]:
        return dict(Simulation(self.system, 1, self.schedule, record=False).run(self.now).nodes)

    def ask(self, command: str, _seconds: float) -> tuple[Any] | None:
        self.schedule.append(at(self.now, "request", command=command))
        begin, self.now = self.now, self.now + STEP
        replies = [m.fields["result"] for m in self.trace().messages
                   if m.type == "ClientReply" and m.fields["ok"] and m.sent_us > begin * 1000]
        return (replies[0],) if replies else None

    def kill_leader(self) -> None:
        dead = {action.get("node") for action in self.schedule}
        terms = {name: node.term for name, node in self.nodes().items()
                 if name not in dead and getattr(node, "role", None) == "leader"}
        self.schedule.append(at(self.now, "crash", node=max(terms, key=terms.__getitem__)))
