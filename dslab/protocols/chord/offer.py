"""Chord in the playground and in `run`."""

from dslab.sim import World, title
from dslab.sim.assumptions import assumes

from ..offers import GET, PUT, Offer, Request, Setting, Variant
from ..overlay import spread_evenly
from . import properties, protocol, variants


@assumes(*properties.ANSWERS_ARRIVE, properties.A_SUCCESSOR_SURVIVES)
@title("The ring closes")
def ring_closes(world: World) -> bool | str:
    """All running servers form one ring in the right order."""
    wrong = properties.disorder(world)
    return True if wrong is None else wrong.text


OFFER = Offer(
    "Chord", "Crash a server and watch its neighbours close the ring. Then restart it.",
    part="placement", build=lambda nodes, **options: protocol.cluster(nodes, **spread_evenly(nodes), **options),
    sizes=(3, 8, 16), faults=("crash", "restart", "leave", "join"),
    requests=(PUT, GET, Request("Store a new key", lambda number: f"key{number}={number}"),
              Request("Look up an identifier", lambda number: f"#{number * 39 % 64}")),
    variants={
        "dead-predecessor": Variant("A crashed predecessor is kept", {"server": variants.DeadPredecessor}),
        "fingers-only": Variant("Only fingers are repaired", {"server": variants.FingersOnly}),
        "no-wrap": Variant("Lookups do not wrap around zero", {"server": variants.NoWrap}),
    },
    settings=(Setting("list_length", "Successors in a list", 1, 3, 5),
              Setting("period", "Time between repairs", 250, 250, 2000, "ms")),
    after_faults=(ring_closes,),        # its notes promise an answer only while no server crashes or joins
)
