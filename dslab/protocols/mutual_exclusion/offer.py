"""Ricart and Agrawala's algorithm in the playground and in `run`."""

from dslab.sim import World, title
from dslab.sim.assumptions import NO_CRASH, RELIABLE, assumes

from ..offers import Offer, Setting, Variant
from . import properties, protocol, variants
from .theory import TIE


@assumes(NO_CRASH, RELIABLE)
@title("Every request is granted")
def requests_granted(world: World) -> bool | str:
    """Every server acquires its locks as often as it wants."""
    return properties.all_served(world) or "a server has not had all its turns"


OFFER = Offer(
    "Ricart–Agrawala lock", "Crash any server early: the others soon wait for its reply, and none acquires the lock.",
    part="mutual-exclusion", build=protocol.cluster, sizes=(3, 3, 7), faults=("slow", "pause"),
    variants={
        "ignores-names": Variant("Does not break ties", {"server": variants.IgnoresNames}, TIE),
        "majority-is-enough": Variant("Waits only for a majority", {"server": variants.MajorityIsEnough}, TIE),
        "opposite-orders": Variant("Takes two locks in opposite orders", {"orders": ("AB", "BA")}, TIE),
    },
    settings=(Setting("turns", "Entries of each server", 1, 3, 20), Setting("work", "Time inside", 10, 50, 500, "ms")),
    after_faults=(requests_granted,),
)
