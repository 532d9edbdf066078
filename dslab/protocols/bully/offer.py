"""The bully algorithm in the playground and in `run`."""

from ..offers import Offer, Request, Setting, Variant
from . import cases, protocol, variants

OFFER = Offer(
    "Bully election", "Crash the leader, then ask who leads: the next highest server takes over.",
    part="elections", build=protocol.cluster, sizes=(3, 5, 8), faults=("crash", "restart"),
    requests=(Request("Ask who leads", lambda number: "who leads?"),),
    variants={
        "waits-for-ever": Variant("Waits for ever", {"server": variants.WaitsForEver}, cases.ANSWERS_AND_DIES),
        "answers-only": Variant("Answers, but does not take over", {"server": variants.AnswersOnly}, cases.CALM),
    },
    settings=(Setting("answer", "Wait for an answer", 10, protocol.ANSWER, 400, "ms"),),
    answers=True,       # a server finds out that it follows the wrong leader only when a client asks
)
