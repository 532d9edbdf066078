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
