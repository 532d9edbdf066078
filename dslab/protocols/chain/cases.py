"""A run in which a read overlaps a write."""

from dslab.sim.case import Case, at

ON_ITS_WAY = Case(
    "on-its-way",
    "In a chain of three servers, a client reads x before x=2 has reached the tail. Use latency=10 and disk=0.",
    [
        at(300, "request", command="x=1", to="n1"),
        at(580, "link", source="n2", target="n3", latency=60),     # slower than the tail's question to the master
        at(585, "request", command="x=2", to="n1"),
        at(592, "request", command="x", to="n3", client="c2"),
        at(900, "crash", node="n2"),
        at(905, "request", command="x=3", to="n1"),
    ],
    until=2_500,
    clients=2,
    catalogue="S3",
    question="Which of the two operations finished before the other began?",
)
