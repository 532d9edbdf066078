"""Runs for the steps of quorum.steps: each shows what becomes of a register without a rule.

Every link takes 10 ms unless a case says otherwise.
"""

from __future__ import annotations

from functools import partial

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from . import storms as weather
from .cases import HALF_WRITTEN, _asks, _deaf, _fast, _slow
from .steps import QUORUMS

LAST_FOUR = ("n4", "n5", "n6", "n7")

_case = partial(Case, until=1_500, clients=2)

# ---- step 1: write

ONE_AFTER_THE_OTHER = _case(
    "one-after-the-other",
    "Nothing fails. c1 writes x=1 at n1, and then c2 writes x=2 at n2.",
    [_asks(10, "c1", "x=1", "n1"), _asks(200, "c2", "x=2", "n2")],
    until=1_000,
)

SAME_TIME = _case(
    "same-time",
    "c1 writes x=1 at n1 while c2 writes x=2 at n2.",
    [_asks(10, "c1", "x=1", "n1"), _asks(12, "c2", "x=2", "n2")],
    until=1_000,
    catalogue="F8",
    question="Both servers see the same old versions. How do their new versions differ, and which one should every "
             "replica keep?",
)

ONE_DOOR = SAME_TIME._replace(
    name="one-door",
    shows="c1 writes x=1 and c2 writes x=2, both at n1, at the same time.",
    schedule=[_asks(10, "c1", "x=1", "n1"), _asks(12, "c2", "x=2", "n1")],
    question="n1 starts both writes before it has stored either. What does it know about the first when it chooses the "
             "second version?",
)

BEHIND = _case(
    "behind",
    "x=1 and x=2 are written at n1, but neither reaches n3. Then c2 writes x=3 at n3.",
    [
        *_deaf(2, "n1", "n3"),
        _asks(10, "c1", "x=1", "n1"),
        _asks(110, "c1", "x=2", "n1"),
        _asks(250, "c2", "x=3", "n3"),
        *_deaf(255, "n1", "n3", loss=0),
    ],
    catalogue="F11",
    question="n3 holds no version of x. How many replicas must it ask to be sure of seeing the newest one?",
)

OVERTAKEN = _case(
    "overtaken",
    "n3 stores x=2, and then the old message with x=1 arrives. n1 has not received x=2.",
    [
        *_slow(25, "n1", "n3", ms=300),
        _asks(10, "c1", "x=1", "n1"),
        *_deaf(130, "n2", "n1"),
        _asks(110, "c2", "x=2", "n2"),
        *_deaf(600, "n2", "n1", loss=0),
    ],
    catalogue="F11",
    question="Two writes reach n3 in the wrong order. How can n3 tell which one to keep?",
)

STUCK = _case(
    "stuck",
    "n1 has chosen a version for its write. Then none of its messages arrive for a while.",
    [_asks(10, "c1", "x=1", "n1"), *_deaf(25, "n1", "n2", "n3"),
     *_deaf(500, "n1", "n2", "n3", loss=0)],
    clients=1,
    catalogue="S7",
    question="Who has stored x=1 at 100 ms, and what may c1 be told by then?",
)

FIVE_STUCK = _case(
    "five-stuck",
    "There are five servers, with R=2 and W=4. n4 and n5 receive the write late.",
    [_asks(10, "c1", "x=1", "n1"), *_slow(25, "n1", "n4", "n5", ms=150),
     *_fast(250, "n1", "n4", "n5")],
    nodes=5,
    clients=1,
    catalogue="C32",
    question="Any two servers may answer a read. How many must store a write so that one of those two has it?",
)

ONE_DOWN = _case(
    "one-down",
    "n3 has crashed. c1 writes x=1 and reads it.",
    [_at(5, "crash", node="n3"), _asks(10, "c1", "x=1", "n1"), _asks(300, "c1", "x", "n1")],
    clients=1,
    catalogue="C35",
    question="How many replicas can answer n1, and how many does it wait for?",
)

SEVEN_BEHIND = _case(
    "seven-behind",
    "There are seven servers, with R=5 and W=3. The writes x=1 and x=2 do not reach n4, n5, n6 or n7. Then c2 writes "
    "x=3 at n4.",
    [
        _asks(10, "c1", "x=1", "n1"),
        *_deaf(25, "n1", *LAST_FOUR),
        *_deaf(100, "n1", *LAST_FOUR, loss=0),
        _asks(110, "c1", "x=2", "n1"),
        *_deaf(125, "n1", *LAST_FOUR),
        *_deaf(240, "n1", *LAST_FOUR, loss=0),
        *_slow(240, "n1", "n4", ms=30),
        *_slow(240, "n2", "n4", ms=30),
        *_slow(240, "n3", "n4", ms=30),
        _asks(250, "c2", "x=3", "n4"),
    ],
    nodes=7,
    catalogue="F11",
    question="Three servers hold x=2. How many of the seven must be asked to be sure of reaching one of those three?",
)

LATE_TIE = SAME_TIME._replace(
    name="late-tie",
    shows="x=1 and x=2 are written at the same time, with the versions [1, 'n1'] and [1, 'n2']. x=1 reaches the other "
          "replicas last.",
    schedule=[*SAME_TIME.schedule, *_slow(25, "n1", "n2", "n3", ms=100)],
    question="Two versions have the same number. Does a replica keep the same one regardless of the order in which "
             "they arrive?",
)

SAME_VALUE = ONE_AFTER_THE_OTHER._replace(
    name="same-value",
    shows="Nothing fails. c1 writes x=1 at n1, then c2 writes x=1 again at n2.",
    schedule=[_asks(10, "c1", "x=1", "n1"), _asks(200, "c2", "x=1", "n2")],
    question="The second write does not change the value. What else does a replica store?",
)

CLOCK_AHEAD = ONE_AFTER_THE_OTHER._replace(
    name="clock-ahead",
    shows="n1's clock is half a second ahead. c1 writes x=1 at n1, and then c2 writes x=2 at n2.",
    schedule=[_at(2, "skew", node="n1", offset=500), *ONE_AFTER_THE_OTHER.schedule],
    question="The two clocks disagree. How else can n2 learn which version its write has to exceed?",
)

ELEVENTH = _case(
    "eleventh",
    "c1 writes x ten times at n3, and n1 does not receive the last write in time. Then c2 writes x at n1.",
    [
        *[_asks(10 + 60 * i, "c1", f"x={i + 1}", "n3") for i in range(10)],
        *_slow(565, "n3", "n1"),
        _asks(650, "c2", "x=11", "n1"),
    ],
    question="n1 sees two different versions. Is the version that it chooses newer than both?",
)

TWO_DOWN = _case(
    "two-down",
    "There are seven servers, with R=5 and W=3. n6 and n7 have crashed. c1 writes x=1.",
    [_at(5, "crash", node="n6"), _at(5, "crash", node="n7"), _asks(10, "c1", "x=1", "n1")],
    nodes=7,
    clients=1,
    question="Five servers answer n1. How many does a write need?",
)

NEWEST_BETWEEN = SEVEN_BEHIND._replace(
    name="newest-between",
    schedule=[*SEVEN_BEHIND.schedule, *_slow(250, "n7", "n4", ms=50), *_slow(250, "n2", "n4"), *_slow(250, "n3", "n4")],
    question="Only the fourth of the five answers has the newest version. Which answers do you look at?",
)

BARELY_STORED = _case(
    "barely-stored",
    "There are six servers, with R=4 and W=3. n1 has chosen a version for x=1. Then it can reach only n2 and n3.",
    [_asks(10, "c1", "x=1", "n1"), _at(38, "partition", groups=[["n4", "n5", "n6"]])],
    nodes=6,
    clients=1,
    question="Three replicas have stored x=1. How many does a write need?",
)

WRITE = (ONE_AFTER_THE_OTHER, SAME_TIME, ONE_DOOR, BEHIND, OVERTAKEN, STUCK, FIVE_STUCK, SEVEN_BEHIND, ONE_DOWN,
         LATE_TIE, SAME_VALUE, CLOCK_AHEAD, ELEVENTH, TWO_DOWN, NEWEST_BETWEEN)

# ---- step 2: read

READ_BACK = _case(
    "read-back",
    "Nothing fails. c1 writes x=1 at n1. Then c2 reads x at n2, and also reads y, which was never written.",
    [_asks(10, "c1", "x=1", "n1"), _asks(200, "c2", "x", "n2"), _asks(300, "c2", "y", "n2")],
    until=1_000,
    question="What do the replicas answer, and which of the answers is the newest?",
)

LATE_REPLICA = _case(
    "late-replica",
    "x=1 is acknowledged by n1 and n2, but is still in transit to n3. c2 reads at n3.",
    [
        *_slow(25, "n1", "n3"),
        _asks(10, "c1", "x=1", "n1"),
        _asks(100, "c2", "x", "n3"),
        *_fast(500, "n1", "n3"),
    ],
    catalogue="S1",
    question="x=1 was acknowledged before c2 asked. How many answers does n3 need, and which of them must it choose?",
)

OLD_ANSWER_LAST = LATE_REPLICA._replace(
    name="old-answer-last",
    shows="All replicas have stored x=9, but the later x=10 has reached only n1 and n2. c2 reads at n1, and n3 answers "
          "n1 first.",
    schedule=[
        _asks(10, "c1", "x=9", "n1"),
        *_slow(125, "n1", "n3", ms=500),
        _asks(110, "c1", "x=10", "n1"),
        *_slow(160, "n1", "n2", ms=60),
        *_fast(160, "n1", "n3"),
        _asks(170, "c2", "x", "n1"),
        *_fast(300, "n1", "n2"),
    ],
    question="n1 holds 10, and n3 answers 9. How can n1 tell which value is newer?",
)

SEVEN = _case(
    "seven",
    "There are seven servers, with R=5 and W=3. x=2 is acknowledged by n1, n2 and n3. The others still have x=1. c2 "
    "reads at n4.",
    [
        _asks(10, "c1", "x=1", "n1"),
        *_slow(125, "n1", *LAST_FOUR),
        _asks(110, "c1", "x=2", "n1"),
        *_fast(170, "n1", "n5", "n6", "n7"),
        *_slow(170, "n1", "n4", ms=30),
        *_slow(170, "n2", "n4", ms=100),
        *_slow(170, "n3", "n4", ms=100),
        _asks(200, "c2", "x", "n4"),
        *_fast(400, "n2", "n4"),
        *_fast(400, "n3", "n4"),
    ],
    nodes=7,
    catalogue="S1",
    question="Four of the seven replicas still hold 1. How many answers does the read need, and which of them counts?",
)

TWO_LEFT = _case(
    "two-left",
    "x=1 is acknowledged by n1 and n2, but never reaches n3. n2 crashes. c2 reads at n3.",
    [
        *_deaf(25, "n1", "n3"),
        _asks(10, "c1", "x=1", "n1"),
        *_deaf(150, "n1", "n3", loss=0),
        _at(160, "crash", node="n2"),
        _asks(200, "c2", "x", "n3"),
    ],
    catalogue="S6",
    question="The two answers differ, and no third one will arrive. Which of them may be returned to c2?",
)

SAME_COUNT = _case(
    "same-count",
    "x=1 and x=2 are written at the same time, with the versions [1, 'n1'] and [1, 'n2']. Later c1 and c2 read at n1 "
    "and n3.",
    [
        _asks(10, "c1", "x=1", "n1"),
        *_slow(32, "n2", "n1", ms=300),
        _asks(12, "c2", "x=2", "n2"),
        _asks(100, "c1", "x", "n1"),
        _asks(150, "c2", "x", "n3"),
        *_fast(400, "n2", "n1"),
    ],
    catalogue="F8",
    question="Two versions have the same number. How can all servers agree on which one is newer?",
)

TENTH = _case(
    "tenth",
    "c1 writes x ten times at n1, and n3 does not receive the last write in time. c2 reads at n3.",
    [
        *[_asks(10 + 60 * i, "c1", f"x={20 - i}", "n1") for i in range(9)],
        *_slow(565, "n1", "n3"),
        _asks(550, "c1", "x=11", "n1"),
        _asks(650, "c2", "x", "n3"),
        *_fast(900, "n1", "n3"),
    ],
    until=1_800,
    catalogue="S9",
    question="Which is newer, version 9 or version 10, and what does your code compare?",
)

SMALLER_NAME = LATE_REPLICA._replace(
    name="smaller-name",
    shows="x=1 is written at n2. Then x=2 is written at n1 but does not reach n3 in time. c2 reads at n3.",
    schedule=[
        _asks(10, "c1", "x=1", "n2"),
        _asks(110, "c1", "x=2", "n1"),
        *_slow(125, "n1", "n3"),
        _asks(200, "c2", "x", "n3"),
    ],
    question="One version has the larger number, and the other has the larger name. Which was written later?",
)

SMALLER_VALUE = SAME_COUNT._replace(
    name="smaller-value",
    shows="x=3 and x=2 are written at the same time, with the versions [1, 'n1'] and [1, 'n2']. Later c1 and c2 read "
          "at n1 and n3.",
    schedule=[_asks(10, "c1", "x=3", "n1"), *SAME_COUNT.schedule[1:]],
)


def _barely_overlapping(nodes: int) -> Case:
    """Returns a case in which only R replicas can answer a read, and only the slowest has the newest value."""
    r, w = QUORUMS[nodes]
    servers = [f"n{number}" for number in range(1, nodes + 1)]
    reader = servers[-1]
    schedule = [_asks(10, "c1", "x=1", "n1"), _asks(110, "c1", "x=2", "n1"), *_deaf(125, "n1", *servers[w:]),
                *(_at(200, "crash", node=server) for server in servers[:w - 1]),
                *_slow(200, servers[w - 1], *servers[w:], ms=40), _asks(250, "c2", "x", reader)]
    return _case(f"barely-{nodes}", f"There are {nodes} servers, with R={r} and W={w}. After x=1, the write x=2 "
                 f"reaches only {w} of them. All of these but n{w} crash. c2 reads at {reader}.", schedule, nodes=nodes,
                 question="How many answers are needed to be sure of seeing the newest write, and how many can still "
                          "arrive?")


READ = (READ_BACK, LATE_REPLICA, OLD_ANSWER_LAST, SEVEN, TWO_LEFT, SAME_COUNT, TENTH, ONE_DOWN, SMALLER_NAME,
        SMALLER_VALUE)

# These and BARELY_STORED are not in READ and WRITE, because the tasks in older notebooks allow needless waiting.
BARELY_READ = tuple(map(_barely_overlapping, (2, 4, 6)))

# ---- step 3: repair

AT_ONCE = _case(
    "at-once",
    "x=1 is in transit to n3. c2 reads at n1, where both answers agree. Then c3 reads at n3, and the run ends 100 ms "
    "later.",
    [
        *_slow(25, "n1", "n3"),
        _asks(10, "c1", "x=1", "n1"),
        _asks(130, "c2", "x", "n1"),
        *_fast(200, "n1", "n3"),
        _asks(230, "c3", "x", "n3"),
    ],
    until=330,
    clients=3,
    question="Two calls can end a read. Does your `found` make one of them on every path?",
)

AGREED = _case(
    "agreed",
    "There are five servers, with R=2 and W=4. x=1 has reached only n1 and n2. c2 reads at n1, and later c3 reads at "
    "n4.",
    [
        _asks(10, "c1", "x=0", "n1"),
        *_slow(220, "n1", "n3", "n4", "n5"),
        _asks(200, "c1", "x=1", "n1"),
        _asks(245, "c2", "x", "n1"),
        *_slow(265, "n2", "n4"),
        _asks(300, "c3", "x", "n4"),
        *_fast(460, "n1", "n3", "n4", "n5"),
        *_fast(460, "n2", "n4"),
    ],
    nodes=5,
    clients=3,
    catalogue="S6",
    question="Both answers to c2's read say 1. How many replicas have it, and how many must have it before c2 gets its "
             "reply?",
)

FIVE_HALF_WRITTEN = _case(
    "five-half-written",
    "There are five servers, with R=2 and W=4. x=1 has reached only n1. c2 reads at n1, and later c3 reads at n4.",
    [
        _asks(10, "c1", "x=0", "n1"),
        *_slow(220, "n1", "n2", "n3", "n4", "n5"),
        _asks(200, "c1", "x=1", "n1"),
        *_fast(232, "n1", "n2"),
        _asks(235, "c2", "x", "n1"),
        *_slow(262, "n2", "n4"),
        _asks(300, "c3", "x", "n4"),
        *_fast(460, "n1", "n3", "n4", "n5"),
        *_fast(460, "n2", "n4"),
    ],
    nodes=5,
    clients=3,
    catalogue="S6",
    question="If c2's read makes only n2 store 1, can a later read still get two answers without it?",
)

MEANWHILE = _case(
    "meanwhile",
    "c2 reads 1 at n3, which lacks it and writes it back. Meanwhile c3 writes x=2 at n1 and reads it.",
    [
        *_slow(25, "n1", "n3", ms=600),
        _asks(10, "c1", "x=1", "n1"),
        _asks(125, "c2", "x", "n3"),
        _asks(140, "c3", "x=2", "n1"),
        *_slow(148, "n3", "n1", "n2", ms=60),
        *_fast(250, "n3", "n1", "n2"),
        _asks(400, "c3", "x", "n2"),
    ],
    clients=3,
    catalogue="S6",
    question="If the value that c2 reads is stored again, should that make it newer than x=2?",
)

ONE_NUMBER = _case(
    "one-number",
    "x=1 and x=2 are written at the same time, with the versions [1, 'n1'] and [1, 'n2']. x=2 reaches only n2. c3 "
    "reads at n2, and c4 reads at n1.",
    [
        _asks(10, "c1", "x=1", "n1"),
        _asks(12, "c2", "x=2", "n2"),
        *_slow(32, "n2", "n1", "n3"),
        *_fast(40, "n2", "n1"),
        _asks(100, "c3", "x", "n2"),
        *_slow(115, "n2", "n1"),
        _asks(160, "c4", "x", "n1"),
        *_fast(460, "n2", "n1", "n3"),
    ],
    clients=4,
    catalogue="F8",
    question="n1 and n2 both answer with the number 1. Do they hold the same version?",
)

OLD_VALUE_AGAIN = _case(
    "old-value-again",
    "All replicas store x=1, and then n1 and n2 store x=2. A second write of x=1 reaches only n1. c2 reads at n1, and "
    "c3 reads at n2.",
    [
        _asks(10, "c1", "x=1", "n1"),
        *_slow(125, "n1", "n3", ms=1_000),
        _asks(110, "c1", "x=2", "n1"),
        *_fast(160, "n1", "n3"),
        *_slow(220, "n1", "n2", "n3"),
        _asks(200, "c1", "x=1", "n1"),
        *_fast(232, "n1", "n3"),
        *_slow(236, "n1", "n2"),
        _asks(250, "c2", "x", "n1"),
        *_slow(265, "n1", "n3"),
        _asks(300, "c3", "x", "n2"),
        *_fast(700, "n1", "n2", "n3"),
    ],
    until=1_800,
    clients=3,
    catalogue="S6",
    question="n1 and n3 both hold the value 1. Do they hold the same version?",
)

READER_LACKS_IT = _case(
    "reader-lacks-it",
    "All replicas hold x=0. A write of x=1 has reached only n2. c2 reads at n1, and later c3 reads at n3.",
    [
        _asks(10, "c1", "x=0", "n2"),
        *_slow(220, "n2", "n1", "n3"),
        _asks(200, "c1", "x=1", "n2"),
        *_fast(232, "n2", "n1"),
        *_slow(232, "n3", "n1"),
        *_slow(255, "n1", "n3"),
        _asks(240, "c2", "x", "n1"),
        *_slow(275, "n2", "n3"),
        *_fast(275, "n1", "n3"),
        *_fast(290, "n3", "n1"),
        _asks(310, "c3", "x", "n3"),
        *_fast(600, "n2", "n1", "n3"),
    ],
    until=1_800,
    clients=3,
    catalogue="S6",
    question="Which replicas does n1 count before it may tell c2 that x is 1, and do they all hold 1?",
)

TWO_OF_SIX = _case(
    "two-of-six",
    "There are six servers, with R=4 and W=3. x=1 has reached only n1 and n2. c2 reads at n1, and later c3 reads at "
    "n6.",
    [
        _asks(10, "c1", "x=1", "n2"),
        *_slow(25, "n2", "n3", "n4", "n5", "n6"),
        *_slow(25, "n1", "n5", "n6"),
        _asks(60, "c2", "x", "n1"),
        _asks(150, "c3", "x", "n6"),
        *_fast(300, "n2", "n3", "n4", "n5", "n6"),
    ],
    nodes=6,
    clients=3,
    question="Four replicas have answered c2's read. How many of them hold x=1, and how many must hold it?",
)

REPAIR = (READ_BACK, AT_ONCE, HALF_WRITTEN, AGREED, FIVE_HALF_WRITTEN, MEANWHILE, SAME_COUNT, ONE_NUMBER,
          OLD_VALUE_AGAIN, READER_LACKS_IT, ONE_DOWN, TWO_OF_SIX)

# ---- step 4: restart

ALL_RESTART = _case(
    "all-restart",
    "x=1 is acknowledged. All servers crash and restart. Then c2 reads x.",
    [
        _asks(10, "c1", "x=1", "n1"),
        *[_at(200, "crash", node=f"n{i}") for i in (1, 2, 3)],
        *[_at(220, "restart", node=f"n{i}") for i in (1, 2, 3)],
        _asks(250, "c2", "x", "n2"),
    ],
    catalogue="C28",
    question="c1 was told that x=1 is stored. What do the replicas hold after their restart?",
)

ASKED_AGAIN = _case(
    "asked-again",
    "n1 crashes after x=1 is stored, but before it replies to c1. c2 reads 1 and writes x=2. Then n1 restarts, and c1 "
    "retries.",
    [
        _asks(10, "c1", "x=1", "n1"),
        _at(45, "crash", node="n1"),
        _asks(70, "c2", "x", "n2"),
        _asks(130, "c2", "x=2", "n2"),
        _at(250, "restart", node="n1"),
        _asks(280, "c3", "x", "n3"),
        _asks(450, "c3", "x", "n3"),
    ],
    clients=3,
    catalogue="F4",
    question="c1 retries the same write. Which version did that write get, and does n1 still know it?",
)

ONLY_DOOR = _case(
    "only-door",
    "c1 can reach only n1, which crashes while handling c1's read and then restarts. c1 retries.",
    [
        *[_at(1, "cut", source="c1", target=other) for other in ("n2", "n3")],
        _asks(10, "c2", "x=1", "n2"),
        *_deaf(190, "n1", "n2", "n3"),
        _asks(200, "c1", "x", "n1"),
        _at(250, "crash", node="n1"),
        *_deaf(260, "n1", "n2", "n3", loss=0),
        _at(270, "restart", node="n1"),
    ],
    until=3_000,
    catalogue="F4",
    question="What does n1 still know about c1's read after the restart, and what does it do when c1 retries?",
)

RESTART = (READ_BACK, ALL_RESTART, ASKED_AGAIN, ONLY_DOOR, HALF_WRITTEN, OVERTAKEN, ONE_DOOR)


def storms(seeds, restarts=False):
    """Returns cases with random requests and faults, on three, four or five servers.

    Args:
        seeds: the random seeds, each of which produces one case.
        restarts: whether the faults include crashes and restarts of servers.
    """
    faults = weather.RESTARTS if restarts else weather.NO_RESTARTS
    return tuple(weather.storm(seed, (3, 5, 4)[seed % 3], faults=faults) for seed in seeds)
