"""Runs for the simplified Raft in steps: each shows what becomes of a server that leaves a rule out.

Those of the first three steps have no restarts, because nothing is durable yet. `rotated` of raft.cases makes others
of the same kind.
"""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import (
    _N1_IS_CUT_OFF,
    _N2_TAKES_OVER,
    _N3_MISSES_X,
    _N4_AND_N5_CRASH,
    _X_IS_WRITTEN,
    ASKED_TWICE,
    BOTH_AT_ONCE,
    CALM,
    FIGURE_8,
    LEADER_DIES,
    LONG_LOG,
    OLD_ENTRY_FIRST,
    ONE_BEHIND,
    RESTARTED_VOTER,
    SHORT_LOG,
    TWO_CANDIDATES,
    _safety_case,
    _stands,
)

WHO_LEADS = CALM._replace(
    name="who-leads",
    shows="Nothing fails. A client asks who the leader is.",
)

BOTH_STAND = TWO_CANDIDATES._replace(
    name="both-stand",
    question="n1 and n2 are candidates in the same term. Which votes does each get, and what should the loser do?",
)

REFUSED = _safety_case(
    "refused",
    "n2 has already voted for n1 when n3 starts an election in the same term. Both n1 and n2 deny n3 their votes.",
    [_at(2, "cut", source="n1", target="n3"), _stands("n1", 10), _stands("n3", 11)],
    until=200,
    question="n3 has three answers, including its own. How many of them are votes for n3?",
)

OLD_VOTE = _safety_case(
    "old-vote",
    "n3's vote for n1 is slow. Meanwhile n1 starts another election, and n3 votes for n2 in that new term.",
    [
        _at(2, "link", source="n3", target="n1", latency=[80, 80]),
        _at(2, "cut", source="n1", target="n2"),
        _at(2, "cut", source="n2", target="n1"),
        _stands("n1", 10),
        _at(38, "cut", source="n1", target="n3"),
        _stands("n1", 42),
        _stands("n2", 44),
        _stands("n2", 46),
    ],
    until=300,
    catalogue="C4",
    question="n1 gets a vote while it is a candidate in term 2. In which term was that vote granted?",
)

OLD_LEADER = _safety_case(
    "old-leader",
    "n1 is leader in term 1 and is cut off. n2 wins term 2. Then a late heartbeat from n1 arrives.",
    [
        *_N1_IS_CUT_OFF,
        _stands("n2", 90),
        _at(130, "link", source="n2", target="n1", loss=1),
        _at(130, "heal"),
    ],
    until=400,
    catalogue="C4",
    question="n3 follows n2 in term 2 and receives a heartbeat from term 1. What does that term tell it about the "
             "sender?",
)

SPLIT_VOTE = Case(
    "split-vote",
    "All four servers start elections at the same moment, so none of them gets three votes.",
    [
        *[_stands(f"n{i}", 10) for i in range(1, 5)],
        _at(600, "request", command="x=1", to="n1"),
    ],
    until=4_000,
    nodes=4,
    catalogue="C10",
    question="Every server has voted for itself. What starts the next election?",
)

ANOTHER_TERM = LEADER_DIES._replace(name="another-term")

TWO_TERMS_OF_VOTES = _safety_case(
    "two-terms-of-votes",
    "n1 gets n2's vote in term 1 and n3's vote in term 2. n5 is also a candidate in term 2, and gets votes from n2 and "
    "n4.",
    [
        _at(2, "partition", groups=[["n1", "n2"]]),
        _stands("n1", 10),
        _at(45, "partition", groups=[["n1", "n3"]]),
        _stands("n1", 50),
        _stands("n5", 50),
        _stands("n5", 52),
    ],
    until=140,
    nodes=5,
    catalogue="C4",
    question="n2 and n3 have both voted for n1. How many of these votes count in term 2?",
)

COUNTED_AGAIN = _safety_case(
    "counted-again",
    "n1 wins with the first vote that arrives. The other vote and copies of both arrive later.",
    [*[_at(2, "link", source=voter, target="n1", duplicate=1) for voter in ("n2", "n3")], _stands("n1", 10)],
    until=100,
    catalogue="C4",
    question="n1 is already leader. What does one more vote for this term change?",
)

IN_PEACE = Case(
    "in-peace",
    "n1 is leader, and its heartbeats arrive. A client that can reach only n1 keeps asking who the leader is.",
    [
        *[_at(2, "cut", source="c1", target=other) for other in ("n2", "n3")],
        _stands("n1", 10),
        *[_at(at, "request", command="x=1", to="n1") for at in range(600, 1_600, 100)],
    ],
    until=1_700,
    catalogue="C10",
    question="n2 hears from its leader every 75 ms. What should stop it from starting an election?",
)

FAR_AHEAD = Case(
    "far-ahead",
    "n1 is down. n2 is many terms ahead and has a slow clock, so n3 has to win the election.",
    [
        _at(2, "partition", groups=[["n2"]]),
        _at(3, "skew", node="n2", rate=0.05),
        *[_stands("n2", at) for at in range(10, 50, 2)],
        _at(100, "crash", node="n1"),
        _at(110, "heal"),
        _at(120, "request", command="x=1", to="n3"),
    ],
    until=1_500,
    catalogue="C4",
    question="n3 asks for a vote in a term that n2 left long ago. How does n3 learn the current term?",
)

SAID_TWICE = _safety_case(
    "said-twice",
    "n1 can reach only n2, whose vote arrives twice. n3 is a candidate in the same term and gets votes from n4 and n5.",
    [
        _at(2, "partition", groups=[["n1", "n2"]]),
        _at(2, "link", source="n2", target="n1", duplicate=1),
        _stands("n1", 10),
        _stands("n3", 10),
    ],
    until=100,
    nodes=5,
    catalogue="C32",
    question="n1 has received two messages with a vote. How many different servers sent them?",
)

TWO_OF_FIVE_ARE_DOWN = Case(
    "two-of-five-are-down",
    "Two of five servers, n4 and n5, are down. A client asks who the leader is.",
    [
        *_N4_AND_N5_CRASH,
        _at(600, "request", command="x=1", to="n1"),
    ],
    until=3_000,
    nodes=5,
    catalogue="C35",
    question="How many votes can a candidate get here, its own included, and how many does it need?",
)

ONE_REFUSES = Case(
    "one-refuses",
    "n1 and n5 start elections at the same time. n5's denial reaches n1 before the other servers' votes.",
    [
        *[_at(2, "link", source=a, target=b, latency=[5, 5]) for a, b in (("n1", "n5"), ("n5", "n1"))],
        *[_at(2, "cut", source="n5", target=other) for other in ("n2", "n3", "n4")],
        _stands("n1", 10),
        _stands("n5", 10),
        _at(80, "request", command="x=1", to="n1"),
    ],
    until=145,
    nodes=5,
    catalogue="C10",
    question="One of the five servers has denied n1 its vote. Can n1 still win?",
)

REFUSAL_BETWEEN = ONE_REFUSES._replace(
    name="refusal-between",
    shows="n4 is down. n1 and n5 start elections at the same time. n1 receives n2's vote, n5's denial and n3's vote, "
          "in that order.",
    schedule=[
        _at(2, "crash", node="n4"),
        *[_at(2, "link", source=a, target=b, latency=[2, 2]) for a, b in (("n1", "n2"), ("n2", "n1"))],
        _at(2, "link", source="n3", target="n1", latency=[15, 15]),
        *ONE_REFUSES.schedule,
    ],
    question="What happens to the votes that n1 already has when a denial arrives?",
)

OLD_HEARTBEATS = Case(
    "old-heartbeats",
    "n1 is leader in term 1. It receives no messages but keeps sending. n2 and n3 are in term 2 and have no leader.",
    [
        _stands("n1", 10),
        _at(60, "cut", source="n2", target="n1"),
        _at(60, "cut", source="n3", target="n1"),
        _at(60, "cut", source="n3", target="n2"),
        _at(60, "cut", source="n1", target="c1"),
        _stands("n2", 62),
        _at(110, "mend", source="n3", target="n2"),
        _at(500, "request", command="x=1", to="n2"),
    ],
    until=2_000,
    catalogue="C6",
    question="n2 and n3 receive a heartbeat from an old term every 75 ms. Should that stop them from starting an "
             "election?",
)

LATE_CANDIDATE = _safety_case(
    "late-candidate",
    "n1 and n2 start elections at the same time. n3 votes for n1 and receives its heartbeat. Then n2's request "
    "arrives.",
    [
        _at(2, "cut", source="n1", target="n2"),
        _at(2, "link", source="n2", target="n3", latency=[70, 70]),
        _stands("n1", 10),
        _stands("n2", 10),
    ],
    until=140,
    catalogue="C9",
    question="n3 knows that n1 is leader in term 1. Whom has it voted for in this term, and does it still remember?",
)


def _two_logs(name: str, candidate: str, voter: str, catalogue: str) -> Case:
    """A candidate asks a voter; both are handed a log first, written as the terms of its entries."""
    return Case(
        name,
        f"The entries in n1's log have the terms {candidate}, and those in n2's log have the terms {voter}. n1 starts "
        "an election.",
        [
            _at(2, "partition", groups=[["n3"]]),
            _at(2, "request", command=f"log {candidate}", to="n1"),
            _at(2, "request", command=f"log {voter}", to="n2", client="c2"),
            _stands("n1", 30),
            _stands("n1", 32),
        ],
        until=60,
        progress=False,
        clients=2,
        catalogue=catalogue,
        question="Which of the two logs may hold a committed entry that the other lacks, and how can n2 tell?",
    )


TWO_LOGS = (
    _two_logs("longer-and-older", "1 1 1 1", "1 2", "C7"),
    _two_logs("shorter-and-newer", "1 2", "1 1 1 1", "C8"),
    _two_logs("shorter", "1", "1 1", "C8"),
    _two_logs("longer", "1 1", "1", "C8"),
    _two_logs("as-long-and-older", "1 1", "1 2", "C7"),
    _two_logs("equal", "1 2", "1 2", "C8"),
)

REQUESTS_OUT_OF_ORDER = _safety_case(
    "requests-out-of-order",
    "n1's request from term 2 reaches n2 twice. Its request from term 1 arrives after that.",
    [
        _at(2, "partition", groups=[["n3"]]),
        _at(2, "cut", source="n2", target="n1"),
        _at(2, "link", source="n1", target="n2", latency=[60, 60]),
        _stands("n1", 10),
        _at(20, "link", source="n1", target="n2", latency=[5, 5], duplicate=1),
        _stands("n1", 25),
    ],
    until=100,
    catalogue="C4",
    question="n2 hears from n1 more than once. Which term is each request for?",
)

LEADER_VOTES = _safety_case(
    "leader-votes",
    "n1 is leader in term 1 when n3 starts an election in term 2.",
    [_stands("n1", 10), _stands("n3", 70)],
    until=110,
    catalogue="C5",
    question="n1 is leader in term 1 and receives a request from term 2. What is its role in term 2?",
)

KEEPS_ASKING = Case(
    "keeps-asking",
    "n1 is down. n3 has an empty log and a clock that runs three times too fast. Only n2 holds an entry.",
    [
        _at(2, "crash", node="n1"),
        _at(2, "request", command="log 1", to="n2"),
        _at(3, "skew", node="n3", rate=3.0),
        _stands("n3", 30),
        _at(300, "request", command="x=1", to="n2"),
    ],
    until=2_500,
    catalogue="C6",
    question="n2 could win an election, but n3 cannot. Why does n2's election timer never expire?",
)

TWO_HALVES = _safety_case(
    "two-halves",
    "A partition splits four servers into two halves. In each half, one server starts an election.",
    [_at(2, "partition", groups=[["n1", "n2"]]), _stands("n1", 10), _stands("n3", 10)],
    until=100,
    nodes=4,
    question="Each candidate has two votes. In a cluster of four servers, how many form a majority?",
)

LONG_OUTAGE = Case(
    "long-outage",
    "For ten seconds, no server can reach another. Then the network heals, and a client asks who the leader is.",
    [_at(2, "partition", groups=[["n1"], ["n2"]]), _at(10_000, "heal"), _at(10_100, "request", command="x=1")],
    until=25_000,
    question="Many elections have failed in a row. Which server starts the next one?",
)

ELECTION = (
    WHO_LEADS,
    BOTH_STAND,
    ANOTHER_TERM,
    REFUSED,
    OLD_VOTE,
    OLD_LEADER,
    SPLIT_VOTE,
    TWO_TERMS_OF_VOTES,
    COUNTED_AGAIN,
    IN_PEACE,
    FAR_AHEAD,
    SAID_TWICE,
    TWO_OF_FIVE_ARE_DOWN,
    ONE_REFUSES,
    REFUSAL_BETWEEN,
    OLD_HEARTBEATS,
    LATE_CANDIDATE,
    *TWO_LOGS,
    REQUESTS_OUT_OF_ORDER,
    LEADER_VOTES,
    KEEPS_ASKING,
    TWO_HALVES,
    LONG_OUTAGE,
    _two_logs("much-longer-and-older", " ".join(["1"] * 12), "2", "C7"),
)

LEFT_BEHIND = Case(
    "left-behind",
    "n3 misses an entry. Then the leader crashes, and n2 needs n3 for a majority.",
    [
        *_N3_MISSES_X,
        _at(130, "crash", node="n1"),
        _at(140, "heal"),
        _stands("n2", 150),
        _stands("n2", 200),
        _at(300, "request", command="y=2", to="n2"),
    ],
    until=4_000,
    question="n2 first sends the entry after index 1. How does it find out that n3 lacks an earlier entry?",
)

LATE_APPEND = _safety_case(
    "late-append",
    "Two appends are in transit to n2. The older one has fewer entries and arrives last.",
    [
        _stands("n1", 10),
        _at(60, "link", source="n1", target="n2", latency=[60, 60]),
        _at(65, "request", command="a=1", to="n1"),
        _at(72, "request", command="b=2", to="n1", client="c2"),
        _at(82, "link", source="n1", target="n2", latency=[5, 5]),
        _at(84, "request", command="c=3", to="n1", client="c3"),
    ],
    until=400,
    clients=3,
    catalogue="C12",
    question="n2 has acknowledged its entries, and then receives an older message with fewer of them. May it delete "
             "any?",
)

ONLY_HEARTBEATS = _safety_case(
    "only-heartbeats",
    "n3 misses an entry. Then it receives a new leader's first heartbeat, which carries no entries.",
    [
        *_N3_MISSES_X,
        _at(130, "partition", groups=[["n1"]]),
        _stands("n2", 150),
        _stands("n2", 200),
    ],
    until=600,
    catalogue="C11",
    question="A heartbeat identifies an entry by prev_index and prev_term. Does n3 hold that entry?",
)

NOT_RECEIVED = _safety_case(
    "not-received",
    "The leader n1 is cut off, and a client asks it to write.",
    [_stands("n1", 10), _at(80, "partition", groups=[["n1"]]), _at(90, "request", command="x=1", to="n1")],
    until=300,
    catalogue="C17",
    question="Which message tells n1 that n2 holds index 1?",
)

TWO_IN_FLIGHT = _safety_case(
    "two-in-flight",
    "A second request arrives while the replies to the first are in transit. Then the link to n2 is cut.",
    [
        *_X_IS_WRITTEN,
        _at(70, "cut", source="n1", target="n2"),
        _at(72, "request", command="y=2", to="n1", client="c2"),
    ],
    until=300,
    clients=2,
    catalogue="C18",
    question="n2 acknowledges an append with one entry, but n1's log has two by now. What does the reply prove?",
)

TWO_HISTORIES = LONG_LOG._replace(
    name="two-histories",
    question="n1 and n3 both have an entry at index 1. What must n1 compare before it accepts the entries that follow?",
)

NOT_ASKED_AGAIN = Case(
    "not-asked-again",
    "n3 misses x=1 and the first heartbeat from n2, the next leader. Then it receives an append with only y=2.",
    [
        *_N3_MISSES_X,
        _at(140, "crash", node="n1"),
        _at(145, "heal"),
        _at(145, "link", source="n2", target="n3", latency=[5, 5]),
        _at(145, "link", source="n3", target="n2", latency=[15, 15]),
        _stands("n2", 150),
        _at(165, "cut", source="n2", target="n3"),
        _at(200, "mend", source="n2", target="n3"),
        _at(205, "request", command="y=2", to="n2"),
    ],
    until=480,
    catalogue="C17",
    question="n3 rejects y=2, and no further request arrives. What makes n2 send again?",
)

ANSWER_OF_TERM_1 = _safety_case(
    "answer-of-term-1",
    "n2's reply to an append from term 1 is slow. In term 2, y=2 replaces n2's entries. Then n1 becomes leader in term "
    "3.",
    [
        _stands("n1", 10),
        _at(60, "partition", groups=[["n1", "n2"]]),
        _at(60, "link", source="n2", target="n1", latency=[250, 250]),
        _at(65, "request", command="x=1", to="n1"),
        _at(67, "request", command="a=1", to="n1", client="c2"),
        _at(100, "heal"),
        _stands("n3", 100),
        _at(105, "link", source="n2", target="n1", latency=[5, 15]),
        _at(140, "request", command="y=2", to="n3", client="c3"),
        _stands("n1", 200),
        _at(240, "cut", source="n1", target="n2"),
        _at(245, "request", command="z=3", to="n1", client="c4"),
    ],
    until=360,
    nodes=5,
    clients=4,
    catalogue="C18",
    question="What should happen to n2's old entries in term 2, and what does its reply from term 1 still prove?",
)

SAME_WISH = _safety_case(
    "same-wish",
    "n1 is cut off and holds c1's x=1 from term 1. c2 also writes x=1, and n2 appends that in term 2.",
    [
        *_N1_IS_CUT_OFF,
        _at(70, "request", command="x=1", to="n1"),
        _stands("n2", 90),
        _at(130, "request", command="x=1", to="n2", client="c2"),
        _at(180, "heal"),
    ],
    until=330,
    clients=2,
    catalogue="C7",
    question="n1 and n2 both have an entry x=1 at index 1. Are they the same entry?",
)

IN_THE_WAY = Case(
    "in-the-way",
    "Only n1 holds x=1 from term 1. n2 is leader in term 2. Then n3 crashes, and n2 needs n1 for a majority.",
    [
        *_N1_IS_CUT_OFF,
        _at(70, "request", command="x=1", to="n1"),
        _stands("n2", 90),
        _at(150, "crash", node="n3"),
        _at(155, "heal"),
        _at(200, "request", command="y=2", to="n2", client="c2"),
    ],
    until=3_000,
    clients=2,
    catalogue="C12",
    question="n2 sends entries for an index where n1 has a different one. What must n1's log hold afterwards?",
)

BETWEEN_HEARTBEATS = Case(
    "between-heartbeats",
    "n1 is leader and sends a heartbeat every 75 ms. Two clients write just after a heartbeat, and the run ends before "
    "the next one.",
    [
        *[_at(2, "link", source=a, target=b, latency=[5, 5])
          for other in ("n2", "n3", "c1", "c2") for a, b in (("n1", other), (other, "n1"))],
        _stands("n1", 10),
        _at(104, "request", command="x=1", to="n1"),
        _at(125, "request", command="y=2", to="n1", client="c2"),
    ],
    until=165,
    clients=2,
    catalogue="C17",
    question="No message is slow or lost. What is n1 still waiting for when the run ends?",
)

LOST_ONCE = Case(
    "lost-once",
    "n1 is leader. The appends with x=1 are lost, but heartbeats continue. The client does not retry before the run "
    "ends.",
    [
        _stands("n1", 10),
        _at(60, "partition", groups=[["n1", "c1"]]),
        _at(62, "request", command="x=1", to="n1"),
        _at(90, "heal"),
    ],
    until=355,
    catalogue="C17",
    question="A heartbeat carries the entries from next_index onwards. Does x=1 reach n2 and n3, and does n1 count it?",
)

TERM_20 = Case(
    "term-20",
    "n1 is leader in term 1, and n2 is down. n1 needs n3, which is many terms ahead and has a slow clock.",
    [
        _at(2, "partition", groups=[["n3"]]),
        _at(3, "skew", node="n3", rate=0.05),
        _stands("n1", 10),
        *[_stands("n3", at) for at in range(20, 60, 2)],
        _at(140, "crash", node="n2"),
        _at(150, "heal"),
        _at(200, "request", command="x=1", to="n1"),
    ],
    until=2_500,
    catalogue="C4",
    question="n3 rejects n1's appends and reports a newer term. What is n1's role in that term?",
)

TWO_WRONG_ENTRIES = _safety_case(
    "two-wrong-entries",
    "Only n1 holds a=1 and b=2 from term 1. n2 commits c=3 and d=4 in term 2. n3, which has both, becomes leader in "
    "term 3.",
    [
        *_N1_IS_CUT_OFF,
        _at(70, "request", command="a=1", to="n1"),
        _at(72, "request", command="b=2", to="n1", client="c2"),
        _stands("n2", 90),
        _at(140, "request", command="c=3", to="n2", client="c3"),
        _at(142, "request", command="d=4", to="n2", client="c4"),
        _at(250, "partition", groups=[["n1", "n3"]]),
        _stands("n3", 255),
        _stands("n3", 300),
    ],
    until=450,
    clients=4,
    catalogue="C11",
    question="n1 rejects an append. Does that prove anything about the entries that it holds?",
)

FIVE_SERVERS = _safety_case(
    "five-servers",
    "n1 is the leader of five servers and can reach only n2. A client asks it to write.",
    [
        _stands("n1", 10),
        _at(60, "partition", groups=[["n1", "n2", "c1"]]),
        _at(70, "request", command="x=1", to="n1"),
    ],
    until=200,
    nodes=5,
    catalogue="C32",
    question="One server has answered. How many of the five hold the entry, n1 included?",
)

REFUSED_TWICE = _safety_case(
    "refused-twice",
    "n3 is missing an entry from the new leader n2's log, so it rejects an append. The rejection reaches n2 twice.",
    [
        *_N3_MISSES_X,
        _stands("n2", 150),
        _at(190, "link", source="n3", target="n2", latency=[5, 5], duplicate=1),
        _at(191, "heal"),
    ],
    until=330,
    catalogue="C17",
    question="n3 rejected one message, but n2 receives the rejection twice. What does the second copy tell n2?",
)

LATE_REFUSAL = REFUSED_TWICE._replace(
    name="late-refusal",
    shows="n3 is missing an entry from the new leader n2's log. n3's first rejection reaches n2 after n3 has caught "
          "up.",
    schedule=[
        *_N3_MISSES_X,
        _at(145, "cut", source="n1", target="n3"),
        _at(145, "link", source="n3", target="n2", latency=[150, 150]),
        _stands("n2", 145),
        _at(146, "heal"),
        _at(215, "link", source="n3", target="n2", latency=[5, 5]),
    ],
    until=380,
    question="n3 has acknowledged index 1, and then its older rejection arrives. What does n3 hold now?",
)

OVERTAKEN_REPLY = _safety_case(
    "overtaken-reply",
    "n2's reply for index 1 is slow, and its reply for index 2 arrives first.",
    [
        _stands("n1", 10),
        _at(60, "link", source="n2", target="n1", latency=[90, 90]),
        _at(62, "request", command="x=1", to="n1"),
        _at(100, "link", source="n2", target="n1", latency=[5, 5]),
        _at(102, "request", command="y=2", to="n1", client="c2"),
    ],
    until=200,
    clients=2,
    catalogue="C18",
    question="n2 has acknowledged index 2, and then its older reply arrives. What does n2 hold now?",
)

NEWER_AND_WRONG = _safety_case(
    "newer-and-wrong",
    "Only n1 holds x=1 from term 1, and only n2 holds y=2 from term 2. n1 wins a later term and reaches n2 again.",
    [
        *_N1_IS_CUT_OFF,
        _at(62, "request", command="x=1", to="n1"),
        _stands("n2", 70),
        _at(110, "partition", groups=[["n2"]]),
        _at(112, "request", command="y=2", to="n2", client="c2"),
        _stands("n3", 115),
        _stands("n1", 140),
        _at(180, "heal"),
    ],
    until=350,
    clients=2,
    catalogue="C11",
    question="n2's entry at index 1 has a newer term than the leader's entry there. Whose log takes precedence?",
)

_MANY_WRITES = [_at(150, "request", command=f"x={value}") for value in range(2, 22)]
FAR_BEHIND = _safety_case(
    "far-behind",
    "n3 is cut off while a client writes more than 20 times. Then the network heals.",
    [_at(2, "partition", groups=[["n3"]]), *_X_IS_WRITTEN, *_MANY_WRITES, _at(1_500, "heal")],
    until=2_500,
    question="n3 lacks all these entries. At which index does each entry of the leader's message belong?",
)

WRITTEN_AGAIN = Case(
    "written-again",
    "c1 writes x=1 and gets its reply. Then it writes x=1 again, as a new request.",
    [*_X_IS_WRITTEN, _at(200, "request", command="x=1", to="n1")],
    until=1_000,
    question="The two requests have the same command. What shows that the second one is not a retry?",
)

REPLICATION = (
    CALM,
    TWO_IN_FLIGHT,
    NOT_RECEIVED,
    OVERTAKEN_REPLY,
    LATE_APPEND,
    ONLY_HEARTBEATS,
    LEFT_BEHIND,
    TWO_HISTORIES,
    NOT_ASKED_AGAIN,
    ANSWER_OF_TERM_1,
    SAME_WISH,
    IN_THE_WAY,
    BETWEEN_HEARTBEATS,
    LOST_ONCE,
    TERM_20,
    TWO_WRONG_ENTRIES,
    FIVE_SERVERS,
    REFUSED_TWICE,
    LATE_REFUSAL,
    NEWER_AND_WRONG,
    FAR_BEHIND,
    WRITTEN_AGAIN,
)

STALE_TAIL = _safety_case(
    "stale-tail",
    "Only n1 holds its entry from term 1 at index 1. n2 commits a different entry at that index.",
    [
        *_N1_IS_CUT_OFF,
        _at(70, "request", command="a=1", to="n1"),
        _at(72, "request", command="b=2", to="n1", client="c2"),
        _stands("n2", 90),
        _at(130, "request", command="c=3", to="n2", client="c3"),
        _at(132, "request", command="d=4", to="n2", client="c4"),
        _at(200, "heal"),
        _at(200, "link", source="n1", target="n2", loss=1),
    ],
    until=700,
    clients=4,
    catalogue="C13",
    question="n2 sends its commit index to n1. Up to which index does this message prove that their logs are equal?",
)

OTHER_COMMAND = _safety_case(
    "other-command",
    "n1 has c1's request at index 1 and is cut off. n2 commits c2's at that index.",
    [
        *_N1_IS_CUT_OFF,
        _at(70, "request", command="x=1", to="n1"),
        _stands("n2", 90),
        _at(130, "request", command="y=2", to="n2", client="c2"),
        _at(180, "heal"),
    ],
    until=330,
    clients=2,
    catalogue="C19",
    question="Whose command ends up at index 1, and what should n1 do when it learns that this index is committed?",
)

TOLD_TOO_EARLY = _safety_case(
    "told-too-early",
    "The leader n1 is cut off, and a client asks it to write.",
    NOT_RECEIVED.schedule,
    until=350,
    catalogue="C15",
    question="n1 is the only server that has the request. What may it tell the client?",
)

HEIR = Case(
    "heir",
    "n1 commits x=1 and crashes before the others learn of the commit. n2 is elected and receives another request.",
    [
        _stands("n1", 10),
        _at(50, "request", command="x=1", to="n1"),
        _at(96, "crash", node="n1"),
        _stands("n2", 110),
        _at(150, "request", command="y=2", to="n2", client="c2"),
    ],
    until=3_000,
    clients=2,
    catalogue="C15",
    question="n2 holds x=1 but never heard that it is committed. May n2 delete it?",
)

HEIR_ANSWERS = HEIR._replace(
    name="heir-answers",
    shows="n1 commits x=1 and crashes before replying. n2 is elected and commits y=2. c1 does not retry before the run "
          "ends.",
    schedule=[HEIR.schedule[0], _at(45, "cut", source="n1", target="c1"), *HEIR.schedule[1:]],
    until=340,
    question="c1 sent x=1 to n1, which has crashed. Which server can still reply to c1?",
)

FIGURE_8_CUT = _safety_case(
    "figure-8-cut",
    "The run follows Figure 8 of the paper, but links fail instead of servers. At the end, n5 starts an election.",
    [
        *FIGURE_8.schedule[:3],
        _at(110, "partition", groups=[["n1"], ["n2"]]),
        _stands("n5", 120),
        _at(170, "partition", groups=[["n1", "n2", "n3"], ["n5"]]),
        _at(180, "request", command="y=2", to="n5", client="c2"),
        _stands("n1", 290),
        _at(430, "partition", groups=[["n1"]]),
        _stands("n5", 530),
        _stands("n5", 540),
    ],
    until=700,
    nodes=5,
    clients=2,
    catalogue="C14",
    question="x=1 is an entry from term 1. When does your code first count it as committed, and which server could "
             "then still win an election without it?",
)

FIGURE_8_CUT_WIDER = FIGURE_8_CUT._replace(
    name="figure-8-cut-wider",
    shows="An entry from an old term reaches four of five servers, one more than in Figure 8. Then n5 starts an "
          "election.",
    schedule=[*FIGURE_8_CUT.schedule[:5], _at(170, "partition", groups=[["n5"]]), *FIGURE_8_CUT.schedule[6:]],
    question="Four of five servers hold an entry from term 1. Which log ends with a newer term, and which servers may "
             "vote for its owner?",
)

FIGURE_8_CUT_OWN_ENTRY = _safety_case(
    "figure-8-cut-own-entry",
    "The run begins as in Figure 8. n1 also has an entry from its current term, which reaches no other server. Then n5 "
    "starts an election.",
    [
        *FIGURE_8_CUT.schedule[:5],
        _at(170, "heal"),
        *[_at(170, "cut", source="n5", target=f"n{i}") for i in (1, 2, 3, 4)],
        _at(170, "cut", source="n4", target="n1"),
        _at(180, "request", command="y=2", to="n5", client="c2"),
        _at(230, "cut", source="c1", target="n2"),
        _at(280, "link", source="n3", target="n1", latency=[70, 70]),
        _stands("n1", 290),
        *[_at(490, "cut", source="n1", target=f"n{i}") for i in (2, 3, 4, 5)],
        _at(491, "request", command="z=3", to="n1", client="c3"),
        _at(560, "heal"),
        _at(560, "partition", groups=[["n1"]]),
        *[_stands("n5", at) for at in (570, 580)],
    ],
    until=800,
    nodes=5,
    clients=3,
    catalogue="C14",
    question="Three servers hold the entry from term 1. How many hold n1's entry from term 3?",
)

READ = Case(
    "read",
    "c1 writes x=1 and then reads x.",
    [*_X_IS_WRITTEN, _at(200, "request", command="x", to="n1")],
    until=1_000,
    question="What did the state machine return for each of the two commands?",
)

ONE_IS_HEARD = Case(
    "one-is-heard",
    "n1 is the leader of four servers. Nothing that n2, n3 and n4 send reaches the client.",
    [
        *[_at(2, "cut", source=f"n{i}", target="c1") for i in (2, 3, 4)],
        *_X_IS_WRITTEN,
    ],
    until=1_500,
    nodes=4,
    catalogue="C15",
    question="All four servers should apply the entry. Which of them can reach the client with a reply?",
)

TWO_OF_FOUR = FIVE_SERVERS._replace(
    name="two-of-four",
    shows="n1 is the leader of four servers and can reach only n2. A client asks it to write.",
    nodes=4,
    question="The task asks for `self.quorum` copies. How many is that with four servers?",
)

NO_VALUE = READ._replace(
    name="no-value",
    shows="c1 writes x=1 and then reads y, which has no value.",
    schedule=[*_X_IS_WRITTEN, _at(200, "request", command="y", to="n1")],
    question="The result of the read is None. Does your leader send that result, too?",
)

LEADER_UNHEARD = _safety_case(
    "leader-unheard",
    "n1 commits x=1, but its reply is lost. The followers then apply x=1, too.",
    [_at(2, "cut", source="n1", target="c1"), *_X_IS_WRITTEN],
    until=300,
    question="`answer` runs on every server. Which of them should send a reply?",
)

COMMITMENT = (CALM, FIGURE_8_CUT, FIGURE_8_CUT_OWN_ENTRY, TOLD_TOO_EARLY, HEIR, OTHER_COMMAND, STALE_TAIL, LEFT_BEHIND,
              READ, ONE_IS_HEARD, HEIR_ANSWERS, FIGURE_8_CUT_WIDER, ONE_BEHIND, BOTH_AT_ONCE, LONG_LOG, TWO_OF_FOUR,
              NO_VALUE, LEADER_UNHEARD)

EVERYBODY_RESTARTS = Case(
    "everybody-restarts",
    "x=1 is committed. Then all servers crash and restart.",
    [
        *_X_IS_WRITTEN,
        *[_at(160, "crash", node=f"n{i}") for i in (1, 2, 3)],
        *[_at(200, "restart", node=f"n{i}") for i in (1, 2, 3)],
        _stands("n2", 210),
        _at(300, "request", command="y=2", to="n2"),
    ],
    until=3_000,
    question="What is left of x=1 after the restart, and how does it get back into each store?",
)

REPLAY = _safety_case(
    "replay",
    "x=1 is applied everywhere. n2 restarts and hears from the leader again.",
    [
        *_X_IS_WRITTEN,
        _at(250, "crash", node="n2"),
        _at(260, "restart", node="n2"),
    ],
    until=600,
    catalogue="C21",
    question="Up to which index had n2 applied its log, and which of its attributes still record this?",
)

LOST_ANSWER = Case(
    "lost-answer",
    "x=1 is applied, but the leader crashes before the client gets a reply. The client retries at the next leader.",
    [
        _stands("n1", 10),
        _at(60, "cut", source="n1", target="c1"),
        _at(60, "request", command="x=1", to="n1"),
        *_N2_TAKES_OVER,
    ],
    until=2_000,
    catalogue="C23",
    question="The request is in the log twice. How can a server know that it has run this request, and what should it "
             "reply?",
)

SAME_NUMBER = Case(
    "same-number",
    "c1 writes x=1, and c2 writes y=2. Each is that client's first request.",
    [
        *_X_IS_WRITTEN,
        _at(120, "request", command="y=2", to="n1", client="c2"),
    ],
    until=400,
    clients=2,
    catalogue="C23",
    question="Both requests have the number 1. What tells them apart?",
)

SAME_COMMAND = Case(
    "same-command",
    "c1 writes x=1, and c2 writes x=2. Then c1 writes x=1 in a new request, and c2 reads x.",
    [
        *_X_IS_WRITTEN,
        _at(120, "request", command="x=2", to="n1", client="c2"),
        _at(180, "request", command="x=1", to="n1"),
        _at(240, "request", command="x", to="n1", client="c2"),
    ],
    until=500,
    clients=2,
    catalogue="C16",
    question="c1 sends x=1 twice, with different request numbers. How many times should it run?",
)

TOLD_THE_SAME = ASKED_TWICE._replace(
    name="told-the-same",
    question="c1's x=1 returned 1, but the reply was lost. When c1 retries, x is 2. Which result should c1 get?",
)

LATE_REQUEST = Case(
    "late-request",
    "c1's first attempt to write x=1 is slow. c1 retries, gets a reply and writes x=2. Then the slow one arrives.",
    [
        _stands("n1", 10),
        _at(60, "link", source="c1", target="n1", latency=[500, 500]),
        _at(65, "request", command="x=1", to="n1"),
        _at(100, "link", source="c1", target="n1", latency=[5, 15]),
        _at(460, "request", command="x=2", to="n1"),
    ],
    until=800,
    catalogue="C16",
    question="Request 1 is in the log both before and after request 2. How can n1 tell that the last entry is an old "
             "request?",
)

READ_AFTER = Case(
    "read-after",
    "x=1 is applied everywhere. All servers restart. Then c2 reads x.",
    [
        *_X_IS_WRITTEN,
        *[_at(300, "crash", node=f"n{i}") for i in (1, 2, 3)],
        *[_at(340, "restart", node=f"n{i}") for i in (1, 2, 3)],
        _stands("n2", 350),
        _at(450, "request", command="x", to="n2", client="c2"),
    ],
    until=3_000,
    clients=2,
    catalogue="C21",
    question="After the restart, all logs hold x=1, but the stores are empty. What must a server forget so that it "
             "fills its store again?",
)

BACK_AT_ONCE = Case(
    "back-at-once",
    "The leader crashes and restarts at once. Then a client sends it another request.",
    [
        *_X_IS_WRITTEN,
        _at(160, "crash", node="n1"),
        _at(165, "restart", node="n1"),
        _at(170, "request", command="y=2", to="n1"),
    ],
    until=3_000,
    catalogue="C3",
    question="n1 was leader before it crashed. Can it know that it still leads?",
)

VERY_LATE_REQUEST = Case(
    "very-late-request",
    "c1's request to write x=1 is slow. c1 retries, writes 20 more times and reads a key that has no value. Then the "
    "slow request arrives.",
    [_stands("n1", 10), _at(60, "link", source="c1", target="n1", latency=[2_000, 2_000]), *LATE_REQUEST.schedule[2:4],
     *_MANY_WRITES, _at(160, "request", command="y")],
    until=4_000,
    question="The last result for c1 is None. What tells n1 that request 1 ran long ago?",
)

TWO_LATE_REQUESTS = Case(
    "two-late-requests",
    "c1 writes x=1 and then x=2, and has to send each request again. Then the two slow copies arrive, the older first.",
    [
        _stands("n1", 10),
        _at(90, "delay_next", source="c1", target="n1", latency=2_000),
        _at(100, "request", command="x=1", to="n1"),
        _at(990, "delay_next", source="c1", target="n1", latency=1_300),
        _at(1_000, "request", command="x=2", to="n1"),
    ],
    until=2_600,
    catalogue="C16",
    question="Which number does `sessions` hold for c1 after the late copy of request 1?",
)

RESTART = (
    CALM,
    RESTARTED_VOTER,
    EVERYBODY_RESTARTS,
    REPLAY,
    LOST_ANSWER,
    SHORT_LOG,
    OLD_ENTRY_FIRST,
    FIGURE_8,
    SAME_NUMBER,
    SAME_COMMAND,
    TOLD_THE_SAME,
    LATE_REQUEST,
    READ_AFTER,
    BACK_AT_ONCE,
    LONG_LOG,
    VERY_LATE_REQUEST,
    TWO_LATE_REQUESTS,
)

NO_RESTARTS = ("request", "partition", "heal", "loss", "duplicate")  # faults for servers that are not durable
