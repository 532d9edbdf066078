"""Runs in which something happens to the lock. z3 leads, c1 holds the lock at 300 ms, and c2 waits at z2."""

from __future__ import annotations

from dslab.sim.case import Case, at
from dslab.sim.schedule import Action


def queue(clients: int = 2, holder_at: str = "z1") -> list[Action]:
    """Lets c1 ask for the lock, and then the other clients."""
    others = [at(150 + 10 * number, "request", command="lock", client=f"c{number}") for number in range(2, clients + 1)]
    return [at(130, "request", command="lock", client="c1", to=holder_at), *others]


CRASHED_HOLDER = Case(
    "crashed-holder",
    "c1 crashes while it holds the lock. Its session expires, and c2 acquires the lock.",
    [*queue(), at(320, "crash", node="c1")],
    until=1_200,
    clients=2,
)
PAUSED_HOLDER = Case(
    "paused-holder",
    "c1 is paused until c2 has the lock. Then it sends one more line.",
    [*queue(), at(320, "pause", node="c1"), at(800, "resume", node="c1")],
    until=1_200,
    clients=2,
)
CUT_OFF_FOLLOWER = Case(
    "cut-off-follower",
    "A follower and c1 are cut off together. The follower is still answering c1's pings when the leader expires c1's "
    "session.",
    [*queue(), at(320, "partition", groups=[["z1", "c1"], ["z2", "z3", "c2"]])],
    until=1_500,
    clients=2,
)
CUT_OFF_LEADER = Case(
    "cut-off-leader",
    "The leader and c1 are cut off together. The leader disconnects c1 before the next leader expires c1's session.",
    [*queue(holder_at="z3"), at(320, "partition", groups=[["z3", "c1"], ["z1", "z2", "c2"]])],
    until=1_500,
    clients=2,
)
