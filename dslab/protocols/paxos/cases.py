"""Runs of Paxos worth keeping: each shows why a rule is there, by what happens to those who leave it out.

All are made for `stage`: two proposers p1 and p2 that want v and w, and as many acceptors a1, a2, a3 as
the case has nodes. Every message takes 10 ms, so a ballot takes 40 ms: prepare, promise, accept, accepted. `timeout`
actions make a proposer begin its next ballot at once; of itself none begins before 1,000 ms.
"""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at
from dslab.sim.staging import Staging

from . import protocol as paxos

RETRY = (1_000, 2_000)           # ms; long after what the schedules do
TURN_MS = 15                     # between two ballots in a duel: less than the two message delays of a phase
# With these lanes, p1's Accept is still in sight when p2 has its promises, so that a student can drag it.
COMPACT_LANES = Staging(hidden_notes=("ballot", "promises", "accepts"), unlabelled=("Prepare", "Accepted"),
                        rejected=("Accept",))


def stage(acceptors=3, *, proposers=2, retry=RETRY, **options):
    """Returns a Paxos system for the cases in `paxos.cases`, in which every message takes 10 ms.

    Args:
        acceptors, proposers: how many of each there are. p1, p2 and p3 want the values v, w and x.
        retry: the range (lowest, highest) of the time between two ballots of one proposer, in ms.
        options: other arguments of `paxos.cluster`, such as `proposer`. You can't pass `values`, `latency` or `disk`.
    """
    system = paxos.cluster(proposers=proposers, acceptors=acceptors, values=("v", "w", "x")[:proposers], latency=10,
                           disk=0, retry=retry, **options)
    if proposers > 1:            # two ballots fit on the lanes only without the words that repeat their neighbours
        system.staging = Staging(hidden_notes=("ballot",), unlabelled=("Accepted",), rejected=("Accept",))
    return system


def _proposes(proposer, at):
    return _at(at, "timeout", node=proposer, timer="propose")


def _cut(at, source, *targets):
    return [_at(at, "cut", source=source, target=target) for target in targets]


def _slow(at, source, *targets, by):
    return [_at(at, "link", source=source, target=target, latency=by) for target in targets]


CALM = Case(
    "calm",
    "Nothing fails. p1 gets v chosen in four message delays, and p2 learns this when it asks.",
    [_proposes("p1", 10), _proposes("p2", 100)],
    until=300,
    question="Which message causes v to be chosen, and who knows this at that point?",
)

OWN_MIND = Case(
    "own-mind",
    "p1 gets v accepted by a1 and a2. Then p2, which wants w, receives promises from a2 and a3.",
    [
        *_cut(1, "p1", "a3"),            # 1. ballot 1.p1 is promised by a1 and a2,
        _proposes("p1", 10),             # 2. and both accept v
        *_cut(90, "p2", "a1"),           # 3. ballot 1.p2 is promised by a2 and a3, and a2 reports v
        _proposes("p2", 100),
    ],
    until=300,
    catalogue="C24",
    question="p2 has two promises. What does a2's promise report, and could that value already be chosen?",
)

COMMONEST = Case(
    "commonest",
    "a1 and a2 have accepted v under 1.p1. a3, a4 and a5 have chosen w under 1.p2. p1 hears from a1, a2 and a3.",
    [
        *_cut(1, "p1", "a4", "a5"),
        *_slow(1, "a3", "p1", by=15),
        _proposes("p1", 10),             # promised by a1, a2 and a3
        *_cut(30, "p1", "a3"),           # accepted by a1 and a2 only
        *_cut(90, "p2", "a1", "a2"),
        _proposes("p2", 100),            # promised and accepted by a3, a4 and a5
        _at(190, "mend", source="p1", target="a3"),
        _proposes("p1", 200),
    ],
    until=400,
    nodes=5,
    catalogue="C25",
    question="The promises to p1 report v, v and w. Which of the two values could have been chosen, and which could "
             "not?",
)

LATE_ACCEPT = Case(
    "late-accept",
    "w is chosen by a1 and a2 under 1.p2. Then late requests to accept v under 1.p1 reach a2 and a3.",
    [
        _proposes("p1", 10),
        *_cut(25, "p1", "a1"),
        *_slow(25, "p1", "a2", "a3", by=200),
        *_cut(40, "p2", "a3"),
        _proposes("p2", 50),
    ],
    until=400,
    catalogue="C26",
    question="a2 has promised 1.p2. What has it promised not to do?",
)

SAME_NUMBER = Case(
    "same-number",
    "p1 and p2 begin at the same moment. p1 reaches a1 and a2, while p2 reaches a2 and a3.",
    [*_cut(1, "p1", "a3"), *_cut(1, "p2", "a1"), _proposes("p1", 10), _proposes("p2", 11)],
    until=300,
    catalogue="C27",
    question="a2 hears from both proposers. How does it tell their ballots apart?",
)

RESTARTED_ACCEPTOR = Case(
    "restarted-acceptor",
    "a2 promises 1.p2 and restarts. It then receives a delayed request from p1, followed by one from p2.",
    [
        *_cut(1, "p1", "a3"),
        *_cut(1, "p2", "a1"),
        _proposes("p1", 10),
        *_slow(25, "p1", "a2", by=100),
        _proposes("p2", 50),
        *_slow(65, "p2", "a2", "a3", by=200),
        _at(100, "crash", node="a2"),
        _at(110, "restart", node="a2"),
    ],
    until=400,
    catalogue="C28",
    question="What does a2 still know after its restart, and who relies on it?",
)

SPLIT = Case(
    "split",
    "Only a1 has accepted v, and only a3 has accepted w, under a higher ballot. Then a2 crashes permanently.",
    [
        _proposes("p1", 10),
        *_cut(35, "p1", "a2", "a3"),
        *_cut(40, "p2", "a1"),
        _proposes("p2", 50),
        *_cut(75, "p2", "a2"),
        _at(100, "crash", node="a2"),
        _at(110, "heal"),
        _proposes("p1", 200),
        _proposes("p2", 300),
    ],
    until=500,
    catalogue="C36",
    question="Neither v nor w is chosen yet. Which acceptor must change its value, and under which ballot?",
)

PATIENCE = Case(
    "patience",
    "p1 has its promises, but no acceptor receives its request to accept v. Meanwhile p2 gets w chosen.",
    [
        _proposes("p1", 10),
        *_cut(25, "p1", "a1", "a2", "a3"),
        _proposes("p2", 50),
        _proposes("p1", 150),
    ],
    until=300,
    catalogue="C30",
    question="p1 has timed out without a reply. What does it know about v?",
)

TWO_HALVES = Case(
    "two-halves",
    "There are four acceptors. p1 reaches a1 and a2, while p2 reaches a3 and a4.",
    [*_cut(1, "p1", "a3", "a4"), *_cut(1, "p2", "a1", "a2"), _proposes("p1", 10), _proposes("p2", 15)],
    until=300,
    nodes=4,
    catalogue="C32",
    question="Has any acceptor seen both ballots?",
)

ONE_DOWN = Case(
    "one-down",
    "a3 is down from the start. p1 proposes v.",
    [_at(5, "crash", node="a3"), _proposes("p1", 10)],
    until=300,
    catalogue="C35",
    question="How many acceptors answer p1, and how many does it need?",
)


def duel(rounds):
    """Returns a case in which two proposers keep pre-empting each other's ballots, so that no value is chosen.

    Args:
        rounds: how many ballots each proposer starts, at least 1. The case fixes their starting times, so a proposer's
            own back-off does not delay them.
    """
    schedule = [_proposes(("p1", "p2")[turn % 2], 10 + TURN_MS * turn) for turn in range(2 * rounds)]
    return Case(
        f"duel-{rounds}",
        f"p1 and p2 start {rounds} ballots each, always before the other's value is accepted.",
        schedule,
        until=schedule[-1]["at"] + TURN_MS,
        catalogue="C29",
        question="Both proposers follow the protocol. What must change so that one of them has time to finish?",
    )


# The ballots of two proposers, which a student's own actions come between.
TWO_BALLOTS = [_proposes("p1", 10), _proposes("p2", 50)]

CASES = (CALM, OWN_MIND, COMMONEST, LATE_ACCEPT, SAME_NUMBER, RESTARTED_ACCEPTOR, SPLIT, PATIENCE, TWO_HALVES,
         ONE_DOWN)
