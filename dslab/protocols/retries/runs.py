"""Runs the service, and reads from its clients what became of each request and each user."""

from __future__ import annotations

from math import inf

from dslab.protocols.retries.record import Run, Try, User
from dslab.sim import System
from dslab.sim.case import at
from dslab.sim.simulation import Simulation

from .protocol import CAPACITY, LATENCY, TIMEOUT, Clients

CALM = 2_000        # ms without a failed request, after which a service counts as recovered


def run(system: System, *, seed: int, until: float, down: float = 0) -> Run:
    """Simulates a `system` from `retries.service` for `until` ms, and returns a `Run` with every user's tries.

    The server is down for the first `down` ms, and `seed` determines when users arrive.

    No trace is kept.
    """
    schedule = [at(0, "crash", node="s1"), at(down, "restart", node="s1")] if down else []
    clients = Simulation(system, seed, schedule, record=False).run(until).nodes["clients"]
    assert isinstance(clients, Clients)
    users = [User([], clients.ended.get(user, inf)) for user in range(len(clients.tries))]
    requests = []
    for number, sent in enumerate(clients.sent):
        fate, back, arrived = clients.fate.get(number, "open"), clients.back.get(number, inf), sent + LATENCY
        left = arrived if fate == "refused" or arrived <= down else back - LATENCY
        requests.append(Try(sent, fate, min(back, sent + TIMEOUT), (arrived, left)))
        users[clients.user_of[number]].tries.append(requests[-1])
    last = max((one.ended for one in requests if one.fate in ("late", "refused")), default=0)
    recovered = last if last <= until - CALM else None
    return Run(requests, users, system.options["slow"], until, recovered, CAPACITY, TIMEOUT)
