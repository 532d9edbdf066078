"""Runs a service until its queues are empty, and notes what a chart or a check needs to know."""

from __future__ import annotations

from collections.abc import Sequence
from math import fsum, inf
from typing import Any, NamedTuple

from dslab.protocols.balancing.record import Answer, Moment, Served, ServerState, Waiting
from dslab.sim import BudgetError, DeterminismError, DslabError, System
from dslab.sim.host import CRASHED, PAUSED
from dslab.sim.simulation import Simulation

from .protocol import USERS

SAMPLES = 80        # while the users send
LONGEST = 100       # times the users' duration: a request without a reply by then has failed


class Run(NamedTuple):
    """A finished run: what a chart draws, the nodes at the end, and (when sent, key, answer) for each request."""

    served: Served
    nodes: dict[str, Any]
    requests: list[tuple[float, str, Answer]]

    def mean(self, since: float = 0) -> float:
        """The mean ms from a request to its end, of those sent since a time."""
        times = [answer.took for sent, _, answer in self.requests if sent >= since]
        return fsum(times) / max(1, len(times))

    def failed(self) -> int:
        """How many requests got an error, or no reply in time."""
        return sum(answer.failed for answer in self.served.answers)


def run(system: System, title: str = "", *, seed: int = 1, schedule: Sequence[Any] = (), patience: float = inf) -> Run:
    """Runs a system from `service`. A request fails if its reply takes more than `patience` ms."""
    simulation = Simulation(system, seed, schedule, record=False).run(0)
    users: Any = simulation.nodes[USERS]
    patience = min(patience, users.duration * LONGEST)
    moments = [_moment(simulation, patience)]
    due_us = step_us = 1000 * users.duration / SAMPLES

    def sample(_: Simulation) -> bool:
        nonlocal due_us
        if simulation.now_us >= due_us:
            moments.append(_moment(simulation, patience))
            due_us = simulation.now_us + max(step_us, simulation.now_us / SAMPLES)
        return users.finished and len(users.replies) == len(users.sent)

    try:
        simulation.run(users.duration + patience, sample)
    except DslabError as error:
        raise _of_the_function(error) from None
    last = _moment(simulation, patience)
    moments.append(last._replace(at=max(last.at, users.duration)))
    requests = []
    for number, (sent, key) in enumerate(users.sent):
        ended, ok = users.replies.get(number, (inf, False))
        if ended - sent > patience:
            ended, ok = sent + patience, False
        requests.append((sent, key, Answer(round(ended, 3), round(ended - sent, 3), failed=not ok)))
    answers = sorted(answer for _, _, answer in requests)
    return Run(Served(title, moments, answers, len(users.balancers)), simulation.nodes, requests)


def _of_the_function(error: DslabError) -> BaseException:
    """An error for the author of a policy, who has seen neither nodes nor handlers."""
    if isinstance(error, DeterminismError):
        return DslabError("Your function uses random numbers or a clock, so its runs are not reproducible. Use only "
                          "its arguments.")
    if isinstance(error, BudgetError):
        return DslabError("The run does not end. Look for an infinite loop in your function.")
    return error.__cause__ or DslabError(str(error).removeprefix(f"{error.place}: "))


def _moment(simulation: Simulation, patience: float) -> Moment:
    nodes: dict[str, Any] = simulation.nodes
    now, users, states = simulation.now_us / 1000, nodes[USERS], []
    balancers, fastest = [nodes[name] for name in users.balancers], min(users.work)
    kinds = Waiting(), Waiting(given_up=True)
    for name in users.servers:
        server, status = nodes[name], simulation.hosts[name].status
        queue = [] if status is CRASHED else server.queue
        waiting = tuple(kinds[now - users.sent[request.number][0] > patience] for _, request in queue[1:])
        fault = {CRASHED: "crashed", PAUSED: "frozen"}.get(status, "slow" if server.own_work > fastest else "")
        sent = sum(balancer.sent[name] for balancer in balancers)
        states.append(ServerState(name, waiting, min(1, len(queue)), sent, fault, balancers[0].status(name)))
    return Moment(now, states)
