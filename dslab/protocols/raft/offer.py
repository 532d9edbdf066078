"""Raft in the playground and in `run`."""

from ..election_properties import somebody_leads
from ..offers import GET, PUT, Offer, Setting, Variant, up_to_double
from . import cases, protocol, variants

OFFER = Offer(
    "Raft", "Crash the leader and watch the others elect a new one.",
    part="raft", build=protocol.cluster, sizes=(3, 5, 9), requests=(PUT, GET),
    faults=("crash", "restart", "reboot", "partition", "heal", "loss", "duplicate", "timeout"),
    variants={
        "forgetful-voter": Variant("Votes are not saved", {"server": variants.ForgetfulVoter}, cases.RESTARTED_VOTER),
        "longest-log-wins": Variant("The longest log wins", {"server": variants.LongestLogWins}, cases.LONG_LOG),
        "half-is-enough": Variant("Half is a majority", {"server": variants.HalfIsEnough}, cases.HALF),
        "commits-any-term": Variant("Commits entries of any term", {"server": variants.CommitsAnyTerm}, cases.FIGURE_8),
    },
    settings=(Setting("election_timeout", "Shortest election timeout", 50, 150, 1000, "ms", up_to_double),
              Setting("heartbeat", "Time between heartbeats", 25, 75, 500, "ms")),
    after_faults=(somebody_leads,), answers=True,
)
