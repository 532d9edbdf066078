"""Runs of raft.membership; three of five servers belong to the first configuration."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _stands

FIVE = "members=n1 n2 n3 n4 n5"

GROWS = Case(
    "grows",
    "n1 is the leader of three servers. A client asks to grow the cluster to five and then writes x=1.",
    [
        _stands("n1", 10),
        _at(200, "request", command=FIVE, to="n1"),
        _at(500, "request", command="x=1", to="n1"),
    ],
    until=2_000,
    nodes=5,
    question="From what point does n4 count towards a majority, and in which configuration?",
)

TWO_MAJORITIES = Case(
    "two-majorities",
    "The leader n3 is asked to add two servers. n1 and n2 are cut off before they learn of the change. n1 starts an "
    "election.",
    [
        _stands("n3", 10),
        _at(95, "partition", groups=[["n1", "n2"], ["n3", "n4", "n5"]]),
        _at(100, "request", command=FIVE, to="n3"),
        _stands("n1", 290),
        _stands("n1", 330),
    ],
    until=700,
    progress=False,
    nodes=5,
    catalogue="C22",
    question="n1 and n2 are a majority in one configuration, and n3, n4 and n5 in another. Who should have to agree?",
)

LEADER_LEAVES = Case(
    "leader-leaves",
    "The cluster consists of n1, n2 and n3. The leader n1 is asked to replace itself with n4. Then a client writes "
    "x=1.",
    [
        _stands("n1", 10),
        _at(200, "request", command="members=n2 n3 n4", to="n1"),
        _at(800, "request", command="x=1", to="n2"),
    ],
    until=3_000,
    nodes=5,
    question="When may n1 step down, and who could be leader before then?",
)

LEADER_DIES_BETWEEN = Case(
    "leader-dies-between",
    "While growing the cluster to five servers, the leader n1 crashes after committing C_old,new but before committing "
    "C_new.",
    [
        _stands("n1", 10),
        _at(200, "request", command=FIVE, to="n1"),
        _at(275, "crash", node="n1"),
    ],
    until=4_000,
    nodes=5,
    question="The next leader finds C_old,new in its log. What must it do, and what must it not assume?",
)

REMOVED_RETURNS = Case(
    "removed-returns",
    "n3 is cut off and does not learn that it has been removed. Its term keeps increasing. Then it reconnects.",
    [
        _stands("n1", 10),
        _at(150, "partition", groups=[["n3"]]),
        _at(200, "request", command="members=n1 n2", to="n1"),
        _at(1_500, "heal"),
    ],
    until=2_500,
    nodes=3,
    question="n3 requests votes with a newer term than any other server's. Why must n1 and n2 not even adopt that "
             "term?",
)
