"""Causal broadcast in the playground and in `run`."""

from dslab.sim import World, title
from dslab.sim.assumptions import NO_CRASH, RELIABLE, assumes

from ..offers import Offer, Request, Setting, Variant
from . import protocol, variants


@assumes(RELIABLE, NO_CRASH)
@title("Every message is delivered")
def all_delivered(world: World) -> bool | str:
    """Every window shows every message."""
    written = [line for peer in world.servers for line in peer.window if line.author == peer.id]
    for peer in world.servers:
        if missing := [line for line in written if line not in peer.window]:
            return f"{peer.id} does not see “{missing[0].text}”"
    return True


OFFER = Offer(
    "Causal broadcast", "Drop a copy of the first message: its receiver holds back everything that depends on it.",
    part="causal-broadcast", build=protocol.group, sizes=(3, 3, 6), faults=("slow", "pause", "loss", "duplicate"),
    requests=(Request("Write a message", lambda number: f"Hi {number}"),),
    variants={
        "fifo": Variant("Keeps only FIFO order", {"peer": variants.ByAuthor}),
        "skips-author": Variant("Ignores the sender's entry", {"peer": variants.SkipsAuthor}),
        "looks-once": Variant("Goes through the queue once", {"peer": variants.LooksOnce}),
    },
    settings=(Setting("messages", "Messages", 3, 8, 10),),
    after_faults=(all_delivered,), answers=True,
)
