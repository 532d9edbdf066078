"""The snapshot of banks in the playground and in `run`."""

from dslab.sim import System, World, title
from dslab.sim.assumptions import RELIABLE, assumes

from ..offers import Offer, Setting, Variant
from . import cases, protocol, variants


def _banks(nodes: int, payments: int, starters: int, server: type[protocol.Bank] = protocol.Server) -> System:
    day = cases.busy_day(54, nodes, payments)      # a day on which every variant miscounts
    day["starts"] = tuple((200, f"n{number}") for number in range(1, starters + 1))
    return protocol.cluster(nodes, server=server, **day)


@assumes(RELIABLE)
@title("The snapshot ends")
def snapshot_ends(world: World) -> bool | str:
    """Every bank records its balance and receives all markers."""
    return protocol.snapshot_complete(world) or "a bank is still waiting for a marker"


OFFER = Offer(
    "Chandy–Lamport snapshot", "Let several banks start the snapshot and pause one for a while: the money still adds "
                               "up.",
    part="snapshots", build=_banks, sizes=(2, 3, 5), faults=("slow", "pause"),
    variants={
        "balances-only": Variant("Records no channels", {"server": variants.BalancesOnly}),
        "late-markers": Variant("Sends its markers late", {"server": variants.LateMarkers}),
        "records-again": Variant("Records at every marker", {"server": variants.RecordsAgain}),
    },
    settings=(Setting("payments", "Payments", 0, 8, 20),
              Setting("starters", "Banks that start", 1, 1, lambda nodes: nodes)),
    after_faults=(snapshot_ends,),
)
