"""What the exercises of raft.practice are tried in: calls in the form of dslab.Situation, and runs."""

from __future__ import annotations

from typing import Any

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _stands

# ---- may_answer(term, applied_term, asked, confirmed, size)

READS = [
    ("n1 is the leader of three servers and has applied an entry from its own term. Both followers have confirmed the "
     "read's round.",
     (1, 1, 1, {"n2": 1, "n3": 1}, 3), True, {False: "Both rules hold. What is your leader still waiting for?"}),
    ("n1 is cut off, and no follower has confirmed any round. The others may have elected a new leader.",
     (1, 1, 1, {}, 3), False,
     {True: "How can n1 know that it still leads?",
      KeyError: "Does `confirmed` contain a follower that has never replied?"}),
    ("n2 has just won term 2, and n3 has confirmed the read's round. The last entry that n2 has applied is from term "
     "1.",
     (2, 1, 1, {"n3": 1}, 3), False,
     {True: "The old leader may have committed more than n2 has applied. When does n2 know that it has caught up?"}),
    ("Both followers confirmed round 1. Then n1 was cut off, and a new read has started round 2.",
     (1, 1, 2, {"n2": 1, "n3": 1}, 3), False,
     {True: "These replies were sent before the read arrived. What may have happened since then?"}),
    ("n3 has crashed. n1 is leader, and n2 has confirmed the read's round.",
     (1, 1, 2, {"n2": 2, "n3": 1}, 3), True,
     {False: "Two of three servers are a majority. Which two know that n1 is still leader?"}),
    ("Two reads have started rounds 3 and 4. n2 has confirmed round 4, and the first read is still waiting.",
     (2, 2, 3, {"n2": 4}, 3), True, {False: "Did n2 confirm round 4 before or after the first read arrived?"}),
    ("n1 is the leader of five servers. Only n2 has confirmed the read's round.",
     (3, 3, 2, {"n2": 2}, 5), False, {True: "Could n3, n4 and n5 have elected a leader without n1 and n2?"}),
    ("n1 is the leader of five servers. n2 and n4 have confirmed the read's round.",
     (3, 3, 2, {"n2": 2, "n3": 1, "n4": 2, "n5": 1}, 5), True,
     {False: "In a cluster of five, how many servers form a majority?"}),
    ("n1 is the leader of four servers. Only n2 has confirmed the read's round.",
     (1, 1, 1, {"n2": 1}, 4), False, {True: "Are two of four servers a majority?"}),
]

# ---- may_decide(agreed, old, new)

_THREE, _FIVE = ["n1", "n2", "n3"], ["n1", "n2", "n3", "n4", "n5"]
_REPLACED = ["n2", "n3", "n4"]

DECISIONS = [
    ("The cluster grows from three servers to five, and all five have stored an entry.", (_FIVE, _THREE, _FIVE), True,
     {False: "Every server agrees. What else could the leader wait for?"}),
    ("The cluster grows from three servers to five. n3, n4 and n5 have stored an entry, and n1 and n2 are cut off.",
     (["n3", "n4", "n5"], _THREE, _FIVE), False,
     {True: "n1 and n2 may still use the old list. What could they decide at the same time?"}),
    ("The cluster grows from three servers to five. n1 and n2 vote for n1.", (["n1", "n2"], _THREE, _FIVE), False,
     {True: "n3, n4 and n5 may already use the new list exclusively. Whom could they elect at the same time?"}),
    ("The cluster grows from three servers to five. n3 and n5 have crashed, and the others have stored an entry.",
     (["n1", "n2", "n4"], _THREE, _FIVE), True, {False: "How many servers in each list agree, and how many must?"}),
    ("n4 replaces n1. Both n1 (the leader) and n2 have stored an entry.", (["n1", "n2"], _THREE, _REPLACED), False,
     {True: "How many of these two servers are in the new list?"}),
    ("n4 replaces n1. n2 and n3 vote for n2.", (["n2", "n3"], _THREE, _REPLACED), True,
     {False: "A server that is in both lists counts in both. Which list has no majority here?"}),
    ("The cluster grows from three servers to four. n1 and n2 have stored an entry.",
     (["n1", "n2"], _THREE, _FIVE[:4]), False,
     {True: "Are two of four servers a majority?"}),
    ("The cluster shrinks from four servers to three. n1 and n2 have stored an entry.",
     (["n1", "n2"], _FIVE[:4], _THREE), False,
     {True: "Are two of four servers a majority?"}),
    ("No change is under way. n1 and n3 vote for n3.", (["n3", "n1"], _THREE, _THREE), True,
     {False: "In a cluster of three, how many servers form a majority?"}),
]

# ---- on_install_snapshot; servers take a snapshot after four entries


def _writes(ms: float, keys: str, to: str, first: int = 1) -> list[dict[str, Any]]:
    """One request for each key at the same time, each from a client of its own."""
    return [_at(ms, "request", command=f"{key}=1", to=to, client=f"c{i}") for i, key in enumerate(keys, first)]


_N3_MISSES_FOUR = [_stands("n1", 10), _at(55, "crash", node="n3"), *_writes(60, "abcd", "n1")]

NEEDED = Case(
    "needed",
    "n3 misses four entries from term 1. n2 wins term 2 and sends n3 its snapshot. n1 has crashed, so y=1 needs n3.",
    [
        *_N3_MISSES_FOUR,
        _stands("n2", 210),
        _at(260, "crash", node="n1"),
        _at(260, "restart", node="n3"),
        _at(270, "request", command="y=1", to="n2"),
    ],
    until=900,
    clients=4,
    question="n3 must continue as if it had applied the four entries. What must its store and its snapshot hold?",
)

LATE_SNAPSHOT = Case(
    "late-snapshot",
    "A snapshot for n3 is slow, so n1 sends it again. n3 installs that copy and stores y=1. Then the slow one arrives.",
    [
        *_N3_MISSES_FOUR,
        _at(150, "delay_next", source="n1", target="n3", latency=300),
        _at(230, "restart", node="n3"),
        _at(300, "crash", node="n2"),
        _at(340, "request", command="y=1", to="n1"),
    ],
    until=650,
    clients=4,
    catalogue="C12",
    question="Once n3 acknowledges y=1, n1 may commit it. Does the slow snapshot hold anything that n3 lacks?",
)

OLDER_SNAPSHOT = LATE_SNAPSHOT._replace(
    name="older-snapshot",
    shows="A snapshot up to index 4 is very slow. When it arrives, n3 already has its own snapshot up to index 8.",
    schedule=[
        *_N3_MISSES_FOUR,
        _at(150, "delay_next", source="n1", target="n3", latency=380),
        _at(230, "restart", node="n3"),
        *_writes(340, "efgh", "n1"),
    ],
    question="Which of the two snapshots includes more, and which one should n3 keep?",
)

SLOW_REPLIES = Case(
    "slow-replies",
    "n3 has acknowledged five entries, but its replies are slow. n1 commits four with n2 and sends n3 its snapshot.",
    [
        _stands("n1", 10),
        _at(55, "link", source="n2", target="n1", latency=[60, 60]),
        _at(55, "link", source="n3", target="n1", latency=[150, 150]),
        *_writes(60, "abcd", "n1"),
        _at(96, "cut", source="n1", target="n2"),
        *_writes(100, "e", "n1", first=5),
    ],
    until=235,
    clients=5,
    progress=False,
    catalogue="C12",
    question="n1 will count n3's copy of entry 5. Which of n3's entries does the snapshot replace, and which does it "
             "not?",
)

OTHER_HISTORY = Case(
    "other-history",
    "n1 is cut off and stores five entries of term 1. n2 commits four others in term 2 and sends n1 its snapshot. "
    "n3 has crashed, so further writes need n1.",
    [
        _stands("n1", 10),
        _at(55, "partition", groups=[["n1"]]),
        *_writes(60, "abcde", "n1"),
        _stands("n2", 70),
        *_writes(120, "wxyz", "n2", first=6),
        _at(210, "crash", node="n3"),
        _at(210, "heal"),
    ],
    until=600,
    clients=9,
    question="n1's entry 4 differs from the snapshot's last entry. Which of n1's entries could the leader have?",
)

SNAPSHOTS = (NEEDED, LATE_SNAPSHOT, OLDER_SNAPSHOT, SLOW_REPLIES, OTHER_HISTORY)

# A follower, and the snapshot that it gets from the leader of term 3
_TWO_ENTRIES = {"last_index": 2, "last_term": 1}
LOGS_AND_SNAPSHOTS: list[tuple[Any, ...]] = [
    ("A follower has three entries from term 2, none committed. It receives a snapshot that ends at index 2 with term "
     "1.",
     ({"terms": [2, 2, 2], "commit_index": 0}, _TWO_ENTRIES), {"last index": 2, "store falls back": False},
     [({"last index": 3, "store falls back": False}, "Entry 2 is newer. Is it the entry in the snapshot?")]),
    ("A follower has three entries from term 1, none committed. In term 3, it receives a snapshot of the first two.",
     ({"terms": [1, 1, 1], "commit_index": 0}, _TWO_ENTRIES), {"last index": 3, "store falls back": False},
     [({"last index": 2, "store falls back": False}, "With which term must you compare the term of entry 2?")]),
    ("A follower has three entries from terms 1, 2 and 3, none committed. It receives a snapshot of the first two.",
     ({"terms": [1, 2, 3], "commit_index": 0}, {"last_index": 2, "last_term": 2}),
     {"last index": 3, "store falls back": False},
     [({"last index": 2, "store falls back": False},
       "Which of your entries shows whether your log agrees with the snapshot?")]),
    ("A follower has three entries from terms 1, 2 and 2, none committed. It receives a snapshot that ends at index 2 "
     "with term 1.",
     ({"terms": [1, 2, 2], "commit_index": 0}, _TWO_ENTRIES), {"last index": 2, "store falls back": False},
     [({"last index": 3, "store falls back": False}, "Entry 1 has the snapshot's term, but does entry 2?")]),
    ("A follower has applied three entries from term 1. Then it receives a late snapshot of the first two.",
     ({"terms": [1, 1, 1], "commit_index": 3}, _TWO_ENTRIES), {"last index": 3, "store falls back": False},
     [({"last index": 3, "store falls back": True}, "Which snapshot does your call to `load` put into the store?")]),
]
