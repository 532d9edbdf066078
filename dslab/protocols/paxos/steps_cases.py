"""Runs for the parts of Paxos that students write: each shows what becomes of an acceptor or a proposer without a rule.

Links have fixed latencies where the order of two messages matters.
"""

from __future__ import annotations

from functools import partial

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _cut


def _fast(proposer, acceptors=3):
    """The links between a proposer, the acceptors and its client take 5 ms."""
    client = "c" + proposer[1:]
    pairs = [(client, proposer), *[(proposer, f"a{i}") for i in range(1, acceptors + 1)]]
    return [_at(1, "link", source=a, target=b, latency=[5, 5]) for one in pairs for a, b in (one, one[::-1])]


def _asks(at, proposer, command):
    return _at(at, "request", command=command, to=proposer, client="c" + proposer[1:])


_BOTH_FAST = [*_fast("p1"), *_fast("p2")]
_ONLY_A2_HEARS_BOTH = [*_cut(1, "p1", "a3"), *_cut(1, "p2", "a1")]

_case = partial(Case, nodes=5, clients=2)
_safety_case = partial(_case, progress=False)  # requests may stay unanswered

ONE_ASKS = _case(
    "one-asks",
    "Nothing fails. A client asks p1 for the value v.",
    [_asks(10, "p1", "v")],
    until=2_000,
    clients=1,
    question="What does p1 wait for, and from whom?",
)

PROPOSER_DIES = _case(
    "proposer-dies",
    "p1 collects its promises and then crashes. c2 asks p2 for the value w.",
    [*_fast("p1"), _asks(10, "p1", "v"), _at(24, "crash", node="p1"), _asks(60, "p2", "w")],
    until=4_000,
    catalogue="C36",
    question="The acceptors have given p1 a promise. Does that stop them from giving p2 a promise too?",
)

LOWER_NAME = _case(
    "lower-name",
    "p2 collects its promises and then crashes. c1 asks p1 for the value v.",
    [*_fast("p2"), _asks(10, "p2", "w"), _at(24, "crash", node="p2"), _asks(60, "p1", "v")],
    until=4_000,
    question="Which is the higher ballot, 1.p2 or 2.p1?",
)

SECOND_ASKS = _safety_case(
    "second-asks",
    "a1 and a2 have accepted v under ballot 1.p1, so it is chosen. p2 hears from a2 and a3 and wants w.",
    [*_ONLY_A2_HEARS_BOTH, _asks(10, "p1", "v"), _asks(150, "p2", "w")],
    until=500,
    catalogue="C24",
    question="p2 hears from two acceptors. What must a2 report, and which value must p2 then propose?",
)

LATE_ACCEPT = _safety_case(
    "late-accept",
    "p1's request to accept v is slow. Meanwhile p2 gets w chosen. Then the slow message reaches a2 and a3.",
    [
        *_fast("p1"),
        _asks(10, "p1", "v"),
        *_cut(25, "p1", "a1"),
        _at(25, "link", source="p1", target="a2", latency=[110, 110]),
        _at(25, "link", source="p1", target="a3", latency=[110, 110]),
        _asks(40, "p2", "w"),
    ],
    until=400,
    catalogue="C26",
    question="a2 has promised 1.p2 and receives an Accept under 1.p1. What did its promise say?",
)

RESTARTED_ACCEPTOR = _safety_case(
    "restarted-acceptor",
    "v is chosen by a1 and a2. a2 restarts. Then p2 hears from a2 and a3.",
    [
        *_ONLY_A2_HEARS_BOTH,
        _asks(10, "p1", "v"),
        _at(150, "crash", node="a2"),
        _at(155, "restart", node="a2"),
        _asks(170, "p2", "w"),
    ],
    until=500,
    catalogue="C28",
    question="What does a2 still know after its restart, and what does p2 need to hear from it?",
)

FORGOTTEN_PROMISE = _safety_case(
    "forgotten-promise",
    "p1 asks a1 and a2 to accept v, but its message to a2 is slow. Meanwhile a2 and a3 accept w from p2, and a2 "
    "restarts.",
    [
        *_fast("p1"),
        *_cut(1, "p2", "a1"),
        _asks(10, "p1", "v"),
        *_cut(25, "p1", "a3"),
        _at(25, "link", source="p1", target="a2", latency=[110, 110]),
        _asks(40, "p2", "w"),
        _at(110, "crash", node="a2"),
        _at(115, "restart", node="a2"),
    ],
    until=400,
    catalogue="C28",
    question="a2 gave p2 a promise and then restarted. What stops it from accepting v now?",
)

BETWEEN = _safety_case(
    "between",
    "a2 has promised 1.p2 but accepted nothing. p1's Accept under 1.p1 arrives before p2's under 1.p2.",
    [
        *_BOTH_FAST,
        *_cut(1, "p2", "a1"),
        _asks(10, "p1", "v"),
        *_cut(25, "p1", "a3"),
        _at(25, "link", source="p1", target="a2", latency=[60, 60]),
        _asks(40, "p2", "w"),
        *[_at(52, "link", source="p2", target=a, latency=[60, 60]) for a in ("a2", "a3")],
    ],
    until=300,
    catalogue="C26",
    question="a2 has accepted nothing yet, but it has given p2 a promise. May it accept v?",
)

NEVER_ASKED = _safety_case(
    "never-asked",
    "a3 accepts w under 1.p2 without having promised that ballot. Then a late Accept of v under 1.p1 arrives, and p1 "
    "tries again.",
    [
        *_fast("p1", 5),
        *_fast("p2", 5),
        *_cut(1, "p2", "a1", "a3"),
        _asks(10, "p1", "v"),
        *_cut(25, "p1", "a1", "a2", "a4", "a5"),
        _at(25, "link", source="p1", target="a3", latency=[150, 150]),
        _asks(40, "p2", "w"),
        _at(57, "mend", source="p2", target="a3"),
        *_cut(57, "p2", "a2"),
        _at(195, "link", source="p1", target="a3", latency=[5, 5]),
        *[_at(195, "mend", source="p1", target=a) for a in ("a1", "a2")],
        _at(200, "timeout", node="p1", timer="propose"),
    ],
    until=270,
    nodes=7,
    catalogue="C26",
    question="a3 has accepted w under 1.p2, though it never saw that Prepare. Which ballots must it reject from now "
             "on?",
)

LOWER_BALLOT = _safety_case(
    "lower-ballot",
    "a2 has promised 1.p2 when a late Prepare under 1.p1 arrives. p2's Accept is slow.",
    [
        *_BOTH_FAST,
        *_ONLY_A2_HEARS_BOTH,
        _at(2, "link", source="p1", target="a2", latency=[60, 60]),
        _asks(10, "p1", "v"),
        _asks(20, "p2", "w"),
        *[_at(32, "link", source="p2", target=a, latency=[80, 80]) for a in ("a2", "a3")],
        _at(70, "link", source="p1", target="a2", latency=[5, 5]),
    ],
    until=200,
    catalogue="C26",
    question="a2 has given p2 a promise and now receives a Prepare with a lower ballot. What happens to its first "
             "promise?",
)

ASKED_ANEW = _safety_case(
    "asked-anew",
    "v is chosen by a1 and a2. p2 has promises from a2 and a3, but its Accepts are lost, so it asks both again.",
    [
        *_BOTH_FAST,
        *_ONLY_A2_HEARS_BOTH,
        _asks(10, "p1", "v"),
        _asks(60, "p2", "w"),
        *_cut(75, "p2", "a2", "a3"),
        *[_at(95, "mend", source="p2", target=a) for a in ("a2", "a3")],
        _at(100, "timeout", node="p2", timer="propose"),
    ],
    until=200,
    catalogue="C24",
    question="a2 has already told p2 what it has accepted. What must it report when p2 asks again?",
)

OLD_PROMISE = _safety_case(
    "old-promise",
    "a1 has accepted v under 1.p1 and then promised 2.p1. a2 and a3 have accepted w under 1.p2. p1 asks a1 and a2.",
    [
        *_BOTH_FAST,
        *_cut(1, "p2", "a1"),
        _asks(10, "p1", "v"),
        *_cut(24, "p1", "a2", "a3"),
        _asks(40, "p2", "w"),
        _at(85, "timeout", node="p1", timer="propose"),
        _at(105, "mend", source="p1", target="a2"),
        _at(106, "timeout", node="p1", timer="propose"),
    ],
    until=200,
    catalogue="C25",
    question="Under which ballot has a1 accepted v? Which ballot has it only promised?",
)

TWICE_THERE = _safety_case(
    "twice-there",
    "v is chosen by a1 and a2. p2's Prepare reaches a2 twice, before a3 answers.",
    [
        *_BOTH_FAST,
        *_ONLY_A2_HEARS_BOTH,
        _asks(10, "p1", "v"),
        _at(50, "link", source="p2", target="a2", duplicate=1),
        _at(50, "link", source="a3", target="p2", latency=[40, 40]),
        _asks(60, "p2", "w"),
    ],
    until=200,
    catalogue="C24",
    question="a2 receives the same Prepare a second time. May its second reply report less than the first?",
)

NEVER_HEARD_OF = _case(
    "never-heard-of",
    "p1 has promises from a1 and a2. a2 crashes, and a3, which was down, is back when p1's Accept arrives.",
    [
        *_fast("p1"),
        _at(2, "crash", node="a3"),
        _asks(10, "p1", "v"),
        _at(27, "crash", node="a2"),
        _at(27, "restart", node="a3"),
    ],
    until=100,
    clients=1,
    catalogue="C26",
    question="a3 has not made any promise. Does it have any reason to reject v?",
)

OLDER_PROMISE = _case(
    "older-promise",
    "a3 has promised 1.p1 and missed 2.p1, which a1 and a2 have promised. a2 crashes, and a3 receives the Accept for "
    "2.p1.",
    [
        *_fast("p1"),
        _asks(10, "p1", "v"),
        *[_at(15, "cut", source=a, target="p1") for a in ("a1", "a2", "a3")],
        *[_at(40, "mend", source=a, target="p1") for a in ("a1", "a2", "a3")],
        *_cut(40, "p1", "a3"),
        _at(60, "timeout", node="p1", timer="propose"),
        _at(70, "mend", source="p1", target="a3"),
        _at(74, "crash", node="a2"),
    ],
    until=145,
    clients=1,
    catalogue="C26",
    question="a3 has promised 1.p1. Which ballots does that promise forbid, and is 2.p1 one of them?",
)

SAME_COUNTER = _safety_case(
    "same-counter",
    "a1 has accepted v under 1.p1 and is asked to accept w under 1.p2. Then p1 hears from a1 and a3 under 2.p1.",
    [
        *_BOTH_FAST,
        *_cut(1, "p2", "a1"),
        _asks(10, "p1", "v"),
        *_cut(24, "p1", "a2", "a3"),
        _asks(40, "p2", "w"),
        _at(55, "mend", source="p2", target="a1"),
        *_cut(55, "p2", "a3"),
        _at(85, "mend", source="p1", target="a3"),
        _at(86, "timeout", node="p1", timer="propose"),
    ],
    until=160,
    catalogue="C27",
    question="a1 tells p2 that it has accepted w. Which value does it report to p1 afterwards?",
)

HIGHER_NAME = _case(
    "higher-name",
    "p1 gets v chosen under 1.p1. Then p2 starts ballot 1.p2, and the run ends before its next ballot is due.",
    [*_BOTH_FAST, _asks(10, "p1", "v"), _asks(80, "p2", "w")],
    until=170,
    catalogue="C27",
    question="The acceptors have promised 1.p1. Is 1.p2 higher, and how does your code compare them?",
)

TWO_VALUES = _case(
    "two-values",
    "Only a1 has accepted v, and only a3 has accepted w, under a higher ballot. Then a2 crashes.",
    [
        *_BOTH_FAST,
        _asks(10, "p1", "v"),
        *_cut(25, "p1", "a2", "a3"),
        *_cut(50, "p2", "a1"),
        _asks(60, "p2", "w"),
        *_cut(75, "p2", "a2"),
        _at(100, "crash", node="a2"),
        _at(110, "heal"),
        *[_at(111, "link", source=p, target=a, latency=[5, 15]) for p in ("p1", "p2") for a in ("a1", "a3")],
    ],
    until=5_000,
    catalogue="C36",
    question="Neither value was chosen, and only a1 and a3 are running. May one of them accept another value now?",
)

FIVE = [
    *_fast("p1", 5),
    *_fast("p2", 5),
    _asks(10, "p1", "v"),
    *_cut(25, "p1", "a3", "a4", "a5"),
    *_cut(30, "p2", "a1", "a2"),
    _asks(40, "p2", "w"),
    *[_at(95, "mend", source="p1", target="a3")],
    _at(98, "timeout", node="p1", timer="propose"),
]

COMMONEST = _safety_case(
    "commonest",
    "a1 and a2 have accepted v under 1.p1. a3, a4 and a5 have accepted w under 1.p2. p1 hears from a1, a2 and a3.",
    FIVE,
    until=300,
    nodes=7,
    catalogue="C25",
    question="Two promises report v, and one reports w. How can p1 tell which value may already be chosen?",
)

HIGHEST_FIRST = COMMONEST._replace(
    name="highest-first",
    shows="a1 and a2 have accepted v under 1.p1. a3, a4 and a5 have accepted w under 1.p2. p1 hears from a3 first, and "
          "then from a1 and a2.",
    schedule=[*FIVE[:-1], *[_at(96, "link", source=a, target="p1", latency=[9, 9]) for a in ("a1", "a2")], FIVE[-1]],
)


def _tries(proposer, *times):
    return [_at(at, "timeout", node=proposer, timer="propose") for at in times]


TENTH_BALLOT = _safety_case(
    "tenth-ballot",
    "a1 and a2 have accepted w under 9.p2. a3, a4 and a5 have accepted the value a under 10.p1. p2 hears from a1, a2 "
    "and a3.",
    [
        *_fast("p1", 5),
        *_fast("p2", 5),
        *_cut(1, "p1", "a1", "a2", "a3", "a4", "a5"),
        *_cut(1, "p2", "a1", "a2", "a3", "a4", "a5"),
        _asks(10, "p2", "w"),
        *_tries("p2", *range(20, 48, 4)),                     # ballots 2 to 8 reach nobody
        *[_at(47, "mend", source="p2", target=a) for a in ("a1", "a2", "a3")],
        *_tries("p2", 48),
        *_cut(60, "p2", "a3"),
        _asks(100, "p1", "a"),
        *_tries("p1", *range(110, 142, 4)),                   # ballots 2 to 9 reach nobody
        *[_at(141, "mend", source="p1", target=a) for a in ("a3", "a4", "a5")],
        *_tries("p1", 142),
        _at(190, "mend", source="p2", target="a3"),
        *_tries("p2", 192),
    ],
    until=260,
    nodes=7,
    catalogue="C25",
    question="The promises to p2 report ballots 9.p2 and 10.p1. Which is higher, and what does your code compare?",
)

TENTH_PREPARE = _case(
    "tenth-prepare",
    "p1's ninth ballot is the first to reach the acceptors, and its Accepts are lost. Then p1 starts its tenth.",
    [
        *_fast("p1"),
        *_cut(1, "p1", "a1", "a2", "a3"),
        _asks(10, "p1", "v"),
        *_tries("p1", *range(20, 48, 4)),                     # ballots 2 to 8 reach nobody
        *[_at(47, "mend", source="p1", target=a) for a in ("a1", "a2", "a3")],
        *_tries("p1", 48),
        *_cut(58, "p1", "a1", "a2", "a3"),
        *[_at(71, "mend", source="p1", target=a) for a in ("a1", "a2", "a3")],
        *_tries("p1", 72),
    ],
    until=160,
    clients=1,
    catalogue="C27",
    question="The acceptors have promised 9.p1 and receive a Prepare under 10.p1. Which is higher, and how does your "
             "code compare them?",
)

ITS_OWN = _safety_case(
    "its-own",
    "a1 and a2 have accepted v under 2.p1, but p1 does not know this. a3 has accepted w under 1.p2. p1 asks a1 and a3.",
    [
        *_BOTH_FAST,
        _asks(10, "p2", "w"),
        *_cut(24, "p2", "a1", "a2"),
        _asks(40, "p1", "v"),
        *_cut(50, "p1", "a3"),
        *_tries("p1", 60),
        *[_at(77, "cut", source=a, target="p1") for a in ("a1", "a2")],
        _at(99, "mend", source="a1", target="p1"),
        _at(99, "mend", source="p1", target="a3"),
        *_cut(99, "p1", "a2"),
        *_tries("p1", 100),
    ],
    until=140,
    catalogue="C24",
    question="The promises report both v (p1's own value) and w. Which of the two may already be chosen?",
)

ONLY_A_PROMISE = _safety_case(
    "only-a-promise",
    "a2 restarts after promising 1.p2, having accepted nothing. Then p1's slow Accept arrives, followed by p2's.",
    [
        *_BOTH_FAST,
        *_ONLY_A2_HEARS_BOTH,
        _asks(10, "p1", "v"),
        _at(24, "link", source="p1", target="a2", latency=[50, 50]),
        _asks(40, "p2", "w"),
        _at(54, "link", source="p2", target="a2", latency=[40, 40]),
        _at(65, "crash", node="a2"),
        _at(70, "restart", node="a2"),
    ],
    until=115,
    catalogue="C28",
    question="p2 relies on a2's promise. What does a2 know of that promise after its restart?",
)

SAME_VALUE_AGAIN = _safety_case(
    "same-value-again",
    "a1 accepts v under 1.p1, and a3 accepts w under 1.p2. a1 and a2 accept v under 2.p1. Then p2 asks a1 and a3.",
    [
        *_BOTH_FAST,
        *_cut(1, "p1", "a3", "p2"),
        *_cut(1, "p2", "a1"),
        _asks(10, "p1", "v"),
        *_cut(24, "p1", "a2"),
        _asks(30, "p2", "w"),
        *_cut(44, "p2", "a2"),
        _at(59, "mend", source="p1", target="a2"),
        *_tries("p1", 60),
        _at(99, "mend", source="p2", target="a1"),
        *_tries("p2", 100),
    ],
    until=140,
    catalogue="C25",
    question="a1 has accepted v twice. Which of the two ballots does p2 need to know about?",
)

ZERO_IS_CHOSEN = SECOND_ASKS._replace(
    name="zero-is-chosen",
    shows="a1 and a2 have accepted the number 0, so it is chosen. p2 hears from a2 and a3 and wants 1.",
    schedule=[*_ONLY_A2_HEARS_BOTH, _asks(10, "p1", 0), _asks(150, "p2", 1)],
    question="Python treats both 0 and None as false. How does a2 tell whether it has accepted a value?",
)

ACCEPTOR = (ONE_ASKS, SECOND_ASKS, LATE_ACCEPT, RESTARTED_ACCEPTOR, FORGOTTEN_PROMISE, BETWEEN, NEVER_ASKED, TWO_VALUES,
            PROPOSER_DIES, LOWER_BALLOT, ASKED_ANEW, OLD_PROMISE, TWICE_THERE, NEVER_HEARD_OF, OLDER_PROMISE,
            SAME_COUNTER, HIGHER_NAME, TENTH_PREPARE, ONLY_A_PROMISE, SAME_VALUE_AGAIN, ZERO_IS_CHOSEN, LOWER_NAME)
VALUE = (ONE_ASKS, SECOND_ASKS, COMMONEST, HIGHEST_FIRST, TENTH_BALLOT, ITS_OWN)
