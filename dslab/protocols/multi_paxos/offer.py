"""Multi-Paxos in the playground and in `run`."""

from ..election_properties import somebody_leads
from ..offers import GET, PUT, Offer, Setting, Variant, up_to_double
from . import cases, protocol, variants

OFFER = Offer(
    "Multi-Paxos", "Write x, crash the leader, and read x: the new leader has kept the value.",
    part="paxos_in_depth", build=protocol.cluster, sizes=(3, 5, 7), requests=(PUT, GET),
    faults=("crash", "restart", "reboot", "partition", "heal", "loss", "duplicate", "timeout"),
    variants={
        "out-of-order": Variant("Executes past a gap", {"server": variants.OutOfOrder}, cases.HOLE),
        "own-commands": Variant("A new leader ignores old slots", {"server": variants.OwnCommands}, cases.TAKEOVER),
    },
    settings=(Setting("election_timeout", "Shortest election timeout", 50, 150, 1000, "ms", up_to_double),
              Setting("heartbeat", "Time between heartbeats", 25, 75, 500, "ms")),
    after_faults=(somebody_leads,), answers=True,
)
