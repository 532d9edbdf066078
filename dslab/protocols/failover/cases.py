"""Two clients that order in turn, and the two ways in which a failover goes wrong."""

from __future__ import annotations

from dslab.sim.case import at

ORDERS = [at(505 + 600 * i, "request", client=("c2", "c1")[i % 2], command=order) for i, order in enumerate("abcdef")]
ORDERED = 1_126        # ms: order b is about to reach n1, and no heartbeat is in transit
COPIED = 1_140         # ms: n1 has order b, but no acknowledgement of its copy can have arrived yet
CONFIRMED = 1_170      # ms: c1 knows that order b is confirmed, and no heartbeat has carried it yet
SPLIT_BRAIN = [*ORDERS, at(CONFIRMED, "pause", node="n1"), at(2_800, "resume", node="n1")]
