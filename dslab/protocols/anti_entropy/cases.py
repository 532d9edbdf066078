"""Sites that show in few words what they hold, and runs in which one thing happens at a time."""

from __future__ import annotations

from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import System
from dslab.sim.case import Case, at

from . import death_certificates, merkle_steps, protocol, rumours

NEVER = (100_000, 200_000)       # ms between exchanges: only a schedule begins one
GROCERIES = (("tea", "1"), ("milk", "2"))
# n1 gets a new value for one key, and then begins an exchange.
ONE_KEY = [at(10, "request", command="k3=new", to="n1"), at(50, "timeout", node="n1", timer="cycle")]
# merkle_steps gives three sites trees of another depth.
SMALLER_TREES = merkle_steps.ONE._replace(
    name="smaller-trees", nodes=3, question="How does your function know that a node is a leaf?",
    shows="Three sites have trees with three levels below the root. They differ in one entry.")
NEWS = [at(10, "request", command="news=1", to="n1")]


class Counting(merkle_steps.Site):
    """Shows how many hashes it has asked for in its latest exchange."""

    shows = ("store", "exchange", "hashes")

    @property
    def hashes(self) -> int:
        return int(self.exchange["asked"]) if self.exchange else 0


class Listing(protocol.PushPull):
    """Shows its keys; a tombstone stands in brackets."""

    shows: tuple[str, ...] = ("store", "has")

    @property
    def has(self) -> str:
        return " ".join(key if entry[1] is not None else f"({key})" for key, entry in sorted(self.store.items()))


class Erasing(Listing, death_certificates.Erasing):
    """A faulty site that deletes an entry by removing it from its store, instead of replacing it with a tombstone."""


class Forgetful(Listing, death_certificates.Forgetful):
    """A site that discards a tombstone `keep` ms after the entry was deleted, instead of keeping it forever."""


class Telling(rumours.Push):
    """Shows whether it has heard the rumour, and whether it still passes it on."""

    shows = ("store", "hot", "news")

    @property
    def news(self) -> str:
        return "tells" if self.hot else "knows" if self.store else "-"


def _named(system: System, call: str) -> System:
    system.imports = "from dslab.protocols.anti_entropy import cases"
    return system.replace(code=f"cases.{call}")


def two_trees() -> System:
    """Returns a system of two sites that store twelve keys in Merkle trees with 16 leaves.

    During a short run, a site compares its tree with the other site's only if the schedule fires the timer "cycle", as
    `ONE_KEY` does at n1.
    """
    return _named(protocol.cluster(2, server=Counting, cycle=NEVER, latency=10, disk=0), "two_trees()")


def groceries(server: type[Listing] = Listing, **options: Any) -> System:
    """Returns a system of three sites that store the keys tea and milk and run anti-entropy about five times a second.

    The sites run the class `server`, and `options` set attributes of that class. For example, keep=1_000 makes a
    `Forgetful` site discard each tombstone after 1,000 ms.
    """
    system = protocol.cluster(3, server=server, contents=GROCERIES, cycle=(150, 250), **options)
    name = f"cases.{server.__name__}" if server.__module__ == __name__ else server.__name__
    return _named(system, f"groceries({name}{keywords(options)})")


def away(ms: float) -> list[dict[str, Any]]:
    """Returns a schedule in which n3 is cut off from n1 and n2 for `ms` ms, and a client deletes the key tea at n1.

    The partition begins at 50 ms, and the client sends the delete at 100 ms.
    """
    actions = [at(50, "partition", groups=[["n1", "n2"], ["n3"]]), at(100, "request", command="delete tea", to="n1"),
               at(50 + ms, "heal")]
    return sorted(actions, key=lambda action: action["at"])


def peers(k: int) -> System:
    """Returns a system of ten sites that spread a rumour by calling each other.

    A site stops spreading the rumour after `k` calls in a row to sites that already knew it.
    """
    return _named(protocol.cluster(10, server=Telling, k=k, latency=10, disk=0), f"peers({k})")


DELETED = Case(
    "deleted",
    "Three sites hold tea, and one removes it from its store. Use death_certificates.Erasing, contents=(('tea', '1'), "
    "('milk', '2')), cycle=(150, 250).",
    [at(100, "request", command="delete tea", to="n1"), at(700, "request", command="tea", to="n1")],
    until=900,
    question="When a site compares its store with n1's, does it see that tea was deleted, or that it was never there?",
)
