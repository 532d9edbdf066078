"""A Chord ring to play with: it starts with some keys, has spare servers, and becomes one ring after a partition.

Two rules go beyond the paper that chord/protocol.py names. A server keeps asking the neighbours that it has lost, as
with the passive lists of T. Shafaat, A. Ghodsi, S. Haridi, "Handling Network Partitions and Mergers in Structured
Overlay Networks", P2P 2007. And neighbours compare their replicas, so that each key ends up with its owner and the
owner's successor. If both sides of a partition have written a key, only one of the values survives.
"""

from __future__ import annotations

from collections import Counter
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import Client, System, World, message, title
from dslab.sim.assumptions import assumes

from ..identifiers import identifier, owned
from . import protocol as chord
from .properties import A_REPLICA_SURVIVES, successors_in_order

BITS = 6
POSITIONS = (2, 14, 20, 29, 36, 43, 58, 52, 24, 8)
SPARE = ("n8", "n9", "n10")
PLAYS = (("jazz", "12"), ("disco", "7"), ("dub", "3"), ("folk", "5"), ("blues", "9"))
RETRY_MS = 700      # enough for a lookup that meets two silent servers


@message
class Compare:
    """{source} shows its predecessor {target} the replicas that it holds."""

    items: dict


@message
class Compared:
    """{source} sends the keys that it owns, and has taken over the replicas that {target} need not keep."""

    items: dict
    surplus: dict


class Server(chord.Server):
    """A Chord server that shows what it holds, repairs replicas, and looks for lost neighbours."""

    shows = (*chord.Server.shows, "stored")
    list_length = 3
    merges = True

    def reset(self) -> None:
        super().reset()
        self.stored: dict[str, list[Any]] = {}      # name -> [position, version, value]
        self.heard_of: list[str] = []

    def take_place(self) -> None:
        super().take_place()
        low: int = self.places[self.members.index(self.id) - self.copies]
        self.take_in({name: [1, value] for name, value in PLAYS
                      if owned(identifier(name, self.bits), low, self.position, self.bits)})

    def stabilize(self) -> None:
        super().stabilize()
        known = [*self.heard_of, *self.successors, self.predecessor, *(name for _, name in self.fingers)]
        self.heard_of = [name for name in dict.fromkeys(known) if name is not None]
        if self.merges:
            for name in filter(self.precedes_successor, self.heard_of):
                self.consider(name)
        if self.predecessor is not None:
            self.send(self.predecessor, Compare(self.foreign(self.store)))

    def foreign(self, items: dict[str, Any]) -> dict[str, Any]:
        """Returns the items that this server does not own."""
        return {name: item for name, item in items.items() if not self.owns(identifier(name, self.bits))}

    def on_compare(self, sender: str, m: Compare) -> None:
        if sender == self.successor and self.predecessor is not None:
            self.take_in(m.items)
            replicas = self.foreign(self.store)
            own = {name: item for name, item in self.store.items() if name not in replicas}
            self.send(sender, Compared(own, self.foreign(m.items)))

    def on_compared(self, sender: str, m: Compared) -> None:
        if sender == self.predecessor:
            surplus = self.foreign(m.surplus)
            self.store = {name: item for name, item in self.store.items() if item != surplus.get(name)}
            self.take_in(m.items)

    def take_in(self, items: dict[str, Any]) -> None:
        """Keeps the higher version of each key. Of equal versions, all servers keep the same value."""
        for name, item in items.items():
            self.store[name] = max(list(item), self.store.get(name, []))
        self.stored = {name: [identifier(name, self.bits), *item] for name, item in self.store.items()}
        self.count_keys()


class PatientClient(Client):
    """A client that gives a lookup the time to go round silent servers."""

    def _ask(self) -> None:
        super()._ask()
        self.set_timer("retry", after=RETRY_MS)


@assumes(A_REPLICA_SURVIVES._replace(holds_at=None))
@title("No key is lost")
def no_key_is_lost(world: World) -> str | None:
    """Once two servers have held a key, some server that has not crashed or left holds it."""
    held = Counter(name for server in world.servers if server.status in ("up", "paused") for name in server.stored)
    replicated = world.memory.setdefault("replicated", {})
    replicated.update({name: True for name, count in held.items() if count > 1})
    return next((f"all servers that held the key {name} are gone" for name in replicated if name not in held), None)


def ring(*, merges: bool = True) -> System:
    """Returns a Chord ring of seven servers that keeps two replicas of each key. Three more servers can join later.

    Args:
        merges: whether servers look for lost neighbours. If not, a ring that splits stays split, as in the Chord paper.
    """
    system = chord.cluster(len(POSITIONS), absent=SPARE, bits=BITS, positions=POSITIONS, server=Server, merges=merges)
    arguments = keywords({"merges": merges}, {"merges": True}).removeprefix(", ")
    system.always, system.eventually = (successors_in_order, no_key_is_lost), ()
    system.classes = {**system.classes, "c1": PatientClient}
    return system.replace(code=f"chord.dht.ring({arguments})")
