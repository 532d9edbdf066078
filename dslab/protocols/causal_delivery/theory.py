"""The proofs of part 1.8 as properties, with a run for each switch. A property judges only its own algorithm."""

from __future__ import annotations

from dslab.protocols import chat, vector_clocks
from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from .cases import SLOW_QUESTION
from .protocol import Peer, Relaying, causal_order, cluster
from .variants import LooksOnce, SkipsAuthor


class SkipsOthers(Peer):
    """Waits only for the author's earlier messages, although the stamp counts those of everybody."""

    def ready(self, stamp: list[int], author: int) -> bool:
        return stamp[author] == self.clock[author] + 1


@title("Order of stamps")
def stamps_are_exact(world: World) -> Violation | None:
    """One vector timestamp is less than another if and only if its event happened before the other."""
    if any(hasattr(peer, "held") for peer in world.servers):
        return None
    return vector_clocks.stamps_tell_order(vector_clocks.earlier)(world)


@title("FIFO order")
def fifo_order(world: World) -> Violation | None:
    """A peer delivers each author's messages in the order of their numbers, without a gap."""
    peer = world.changed
    if not hasattr(peer, "held"):
        return None
    for position, author in enumerate(chat.PEERS):
        lines = [line for line in peer.window if line.author == author]
        for due, line in enumerate(lines, 1):
            if line.stamp[position] != due:
                return violation(f"{peer.id} delivers “{line.text}” when {author}'s message {due} should come next",
                                 nodes=[peer.id])
    return None


@title("Causal order")
def causes_come_first(world: World) -> Violation | None:
    """A peer delivers a message only after all messages that its author had seen."""
    return causal_order(world) if hasattr(world.changed, "held") else None


@title("All deliver")
def all_deliver(world: World) -> bool:
    """All correct peers deliver the three messages of this chat."""
    return {len(getattr(peer, "window", [])) for peer in world.servers if peer.status != "crashed"} == {3}


_CALM = Case("in-turn", "", [], 500, clients=0)
_SLOW = Case("slow-question", "", SLOW_QUESTION, 500, clients=0)
_OVERTAKEN = Case("slow-answer", "", [at(0, "delay_next", source="Ben", target="Cem", latency=200)], 500, clients=0)
_CRASH = Case("half-sent", "", [at(0, "drop_next", source="Ada", target="Cem"), at(101, "crash", node="Ada")], 500,
              clients=0)


def _system(case: Case, peer: type | None = None) -> System:
    if case.name == _CALM.name:
        return vector_clocks.cluster(peer or vector_clocks.Peer)
    return cluster(peer or (Relaying if case.name == _CRASH.name else Peer))


PROOF = Proof(
    _system,
    {"Theorem 1": stamps_are_exact, "Lemma 1": fifo_order, "Theorem 2": causes_come_first, "Theorem 3": all_deliver},
    {"M3": Without(_CRASH, {"peer": Peer}),
     "R3": Without(_CALM, {"peer": vector_clocks.variants.CountsAlone}),
     "R8": Without(_OVERTAKEN, {"peer": SkipsAuthor}),
     "R9": Without(_SLOW, {"peer": SkipsOthers}),
     "R10": Without(_SLOW, {"peer": LooksOnce})},
    eventually=("Theorem 3",), part="1.8",
)
