"""Runs that questions of storage_questions are about."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

NEAREST = Case(
    "nearest",
    "Six Kademlia servers have the four-bit positions 1, 4, 7, 10, 12 and 15. A client asks n1 which server is nearest "
    "to 8.",
    [_at(50, "request", command="#8", to="n1")],
    until=600,
    nodes=6,
    question="Which bits do the positions share with the key?",
)

DELETED = Case(
    "deleted",
    "Three sites hold tea, and one takes it out of its store. For death_certificates.Erasing, contents=(('tea', '1'), "
    "('milk', '2')), cycle=(150, 250).",
    [_at(100, "request", command="delete tea", to="n1"), _at(700, "request", command="tea", to="n1")],
    until=900,
    question="What does a site that compares with n1 see: that tea was deleted, or that it was never there?",
)

ON_ITS_WAY = Case(
    "on-its-way",
    "In a chain of three servers, a client reads x before x=2 has reached the tail. Use latency=10 and disk=0.",
    [
        _at(300, "request", command="x=1", to="n1"),
        _at(580, "link", source="n2", target="n3", latency=60),     # slower than the tail's question to the master
        _at(585, "request", command="x=2", to="n1"),
        _at(592, "request", command="x", to="n3", client="c2"),
        _at(900, "crash", node="n2"),
        _at(905, "request", command="x=3", to="n1"),
    ],
    until=2_500,
    clients=2,
    catalogue="S3",
    question="Which of the two operations was over before the other began?",
)
