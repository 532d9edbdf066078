"""Runs of raft.prevote in which a server returns after a time alone."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _stands

RETURNS = Case(
    "returns",
    "n3 is cut off for a second while n1 and n2 keep running. Then n3 reconnects.",
    [
        _stands("n1", 10),
        _at(60, "partition", groups=[["n3"]]),
        _at(300, "request", command="x=1", to="n1"),
        _at(1_060, "heal"),
        _at(1_700, "request", command="y=2", to="n1"),
    ],
    until=3_000,
    question="n3 cannot win. Even so, how does its vote request affect n1 and n2?",
)
