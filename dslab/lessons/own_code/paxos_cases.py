"""The runs that judge a student's proposer. They have no questions, because the violated rule's own fits better."""

from __future__ import annotations

from typing import Any

from dslab.protocols.paxos import steps_cases as runs
from dslab.protocols.paxos.cases import _cut
from dslab.sim.case import Case, at

# The task allows a second between attempts, so each run must leave time for a few slow attempts after its faults.
_ALONE_MS = 12_000
_SHORTEST_MS = 3_000


def _alone(name: str, story: str, faults: list[dict[str, Any]], acceptors: int = 3) -> Case:
    """Return a case in which p1 sends `Prepare` at 15 ms and `Accept` at 25 ms, and p2 cannot stand in for it."""
    start = [*runs._fast("p1", acceptors), at(2, "crash", "p2"), runs._asks(10, "p1", "v")]
    return Case(name, f"p2 is down. {story}", [*start, *faults], until=_ALONE_MS, nodes=acceptors + 2, clients=2)


def _replies_take(ms: int, acceptor: str, **link: Any) -> dict[str, Any]:
    return at(2, "link", source=acceptor, target="p1", latency=[ms, ms], **link)


# These faults make no timer expire, so they provoke their mistakes whatever an answer calls its timers.
_HEAL = at(700, "heal")
_ASKS_A1_ONCE = [*_cut(2, "p1", "a2"), *_cut(21, "p1", "a1"), _HEAL]
_OLD_PROMISE = [*_ASKS_A1_ONCE, at(2, "delay_next", "a1", "p1", 500)]
_OTHER_VOTE = [*_cut(24, "p1", "a2", "a3"), at(40, "heal"), *_cut(41, "p1", "a1")]
_OTHER_VOTE += [at(41, "drop_next", "p1", "a3", type="Accept")] * 6
_OLD_VOTE = [*_OTHER_VOTE, at(26, "delay_next", "a1", "p1", 500)]
_OTHER_PROMISE = [*_ASKS_A1_ONCE, *_cut(2, "p1", "a3"), at(21, "mend", "p1", "a2")]
_HALF = [*_cut(24, "p1", "a3", "a4"), _HEAL]
_OUTAGE = [*_cut(2, "p1", "a1", "a2", "a3"), at(9_000, "heal")]
_COPIES = [_replies_take(5, "a1", duplicate=1), _replies_take(20, "a2"), _replies_take(20, "a3")]
_C2_ASKS = at(60, "request", "w", to="p1", client="c2")
_RESTART = [at(22, "crash", "p1"), at(23, "restart", "p1"), _C2_ASKS]
_LATE_RESTART = [at(32, "crash", "p1"), at(33, "restart", "p1"), _C2_ASKS]
_A3_ALONE = [*runs._BOTH_FAST, runs._asks(10, "p1", "v"), *_cut(24, "p1", "a1", "a2")]

_RUNS = (
    runs.ONE_ASKS,
    runs.SECOND_ASKS,
    _alone("half", "From its first proposal until 700 ms, p1 reaches only a1 and a2.", _HALF, acceptors=4),
    _alone("copies", "Each of a1's replies arrives twice, before those of a2 and a3.", _COPIES),
    _alone("old-promise", "a1 promises p1's first ballot, but late. Until 700 ms, only a3 gets others.", _OLD_PROMISE),
    _alone("other-promise", "p1 first reaches only a1, then only a2, and from 700 ms all acceptors.", _OTHER_PROMISE),
    _alone("other-vote", "p1's first proposal reaches only a1, and the next six only a2.", _OTHER_VOTE),
    _alone("old-vote", "Only a1 gets p1's first proposal, and replies late. Only a2 gets the next six.", _OLD_VOTE),
    _alone("restart", "p1 restarts while its first promises are in transit. Then c2 asks it for w.", _RESTART),
    _alone("late-restart", "p1 restarts while `Accepted` is in transit. Then c2 asks it for w.", _LATE_RESTART),
    runs.SECOND_ASKS._replace(
        name="late-report",
        shows="Only a3 has accepted v. Its promise reaches p2 just after those of a1 and a2.",
        schedule=[*_A3_ALONE, at(40, "delay_next", "a3", "p2", 8), runs._asks(50, "p2", "w")],
    ),
    *runs.VALUE[2:],
    runs.ZERO_IS_CHOSEN,
    runs.LOWER_NAME,
    _alone("outage", "p1 reaches no acceptor for nine seconds, and then all of them.", _OUTAGE),
)
CASES = tuple(case._replace(until=max(case.until, _SHORTEST_MS), question="") for case in _RUNS)
