"""Primary and backup in the playground and in `run`."""

from dslab.sim.case import Case, at

from ..chain.offer import OFFER as CHAIN
from ..offers import GET, PUT, Offer, Variant
from . import protocol, variants

OLD_PRIMARY = Case("old-primary", "A client reads at a primary that has been replaced.", [
    at(500, "partition", groups=[["n1"]]), at(1_100, "request", command="x=1", to="n2"),
    at(1_500, "request", command="x", to="n1")], until=2_000)

OFFER = Offer(
    "Primary and backup", "Write x, wait a second, crash the primary, and read x: the service v promotes the backup.",
    part="chain", build=protocol.cluster, linearizable=True,
    sizes=(2, 3, 5), requests=(PUT, GET), faults=CHAIN.faults, settings=CHAIN.settings,
    variants={"reads-alone": Variant("The primary answers reads alone", {"server": variants.ReadsAlone}, OLD_PRIMARY),
              "answers-first": Variant("The primary does not wait for its backup", {"server": variants.AnswersFirst})},
    answers=True,
)
