"""Two-phase commit in the playground and in `run`. The size counts the resource managers."""

from dslab.sim.case import Case, at

from ..offers import Offer, Variant
from . import protocol, variants

ONE_ABORTS = Case("one-aborts", "rm1 aborts at once.", [at(1, "timeout", node="rm1", timer="abort")], until=600)
OFFER = Offer(
    "Two-phase commit", "Crash the manager tm before it decides: every prepared server must wait until tm restarts.",
    part="transfer", build=protocol.transaction, sizes=(2, 3, 7), beside="state",
    faults=("crash", "restart", "partition", "heal", "loss", "duplicate", "timeout"),
    variants={
        "majority-commits": Variant("Commits with a majority", {"manager": variants.MajorityCommits}, ONE_ABORTS),
        "changes-its-mind": Variant("Aborts after preparing", {"resource": variants.ChangesItsMind}),
    },
    # It promises no progress: nothing is sent again, so a prepared server that misses the decision waits for ever.
)
