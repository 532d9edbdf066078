"""What is chosen in the playground, as validated data."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from functools import cached_property
from types import ModuleType
from typing import Any, NamedTuple

from dslab.check.random_faults import KINDS
from dslab.protocols import offers
from dslab.protocols.offers import GET, PUT, Offer, OfferError
from dslab.sim import System
from dslab.sim.schedule import Action

RANGES = {"loss": (0, 1), "delay": (1, 500), "seed": (0, 2**31 - 1), "clients": (1, 5)}


@dataclass(frozen=True)
class Setup:
    """A system and its seed. Raises OfferError for a value that is not offered."""

    protocol: str | Offer           # a listed name, or a student's own system
    nodes: int
    variant: str | None = None
    settings: dict[str, int] = field(default_factory=dict)
    loss: float = 0
    delay: float | None = None      # mean ms one way; None keeps the protocol's own
    seed: int = 1
    load: bool = False              # whether the clients keep working
    clients: int = 2

    def __post_init__(self) -> None:
        for name, (least, most) in {"nodes": self.offer.sizes[::2], **RANGES}.items():
            value, whole = getattr(self, name), name not in ("loss", "delay")
            if name == "delay" and value is None:
                continue
            if type(value) not in ((int,) if whole else (int, float)) or not least <= value <= most:
                kind = "a whole number" if whole else "a number"
                raise OfferError(f"{name} must be {kind} from {least} to {most}, not {value!r:.40}")
        self.offer.values(self.nodes, self.settings)
        if not isinstance(self.load, bool):
            raise OfferError(f"load must be True or False, not {self.load!r:.40}")

    @cached_property
    def offer(self) -> Offer:
        return find_offer(self.protocol)

    @cached_property
    def system(self) -> System:
        system = self.offer.system(self.nodes, self.variant, self.settings, loss=self.loss, delay=self.delay,
                                   clients=self.clients)
        if not self.offer.linearizable:
            return system
        from dslab.check.consistency.properties import linearizable

        return system.expecting(linearizable())

    @property
    def title(self) -> str:
        return f"{self.offer.title}: {self.offer.variants[self.variant].title}" if self.variant else self.offer.title


class Position(NamedTuple):
    """A run and a moment in it. Times are in ms; `event` tells apart the steps of one instant."""

    setup: Setup
    schedule: list[Action]
    until: float = 10_000
    moment: float = 0
    event: int | None = None


def find_offer(protocol: str | Offer) -> Offer:
    """Returns the offer of a listed protocol, or the student's own."""
    return protocol if isinstance(protocol, Offer) else offers.offer(protocol)


def choose(protocol: Any, nodes: int | None = None, **choices: Any) -> Setup:
    """Makes a setup from a user's arguments. None means the default, and unknown names are the protocol's settings."""
    settings = {name: value for name, value in choices.items() if value is not None}
    if isinstance(protocol, str | ModuleType):
        protocol = getattr(protocol, "__name__", str(protocol)).removeprefix("dslab.protocols.").lower()
    elif not isinstance(protocol, Offer):
        protocol, loss = _own_offer(protocol, nodes)
        settings.setdefault("loss", loss)
    offer = find_offer(protocol)
    general = {name: settings.pop(name) for name in (*RANGES, "variant", "load") if name in settings}
    known = ["nodes", *RANGES, "variant", "load", *(setting.name for setting in offer.settings)]
    if unknown := settings.keys() - known:
        raise OfferError(f"{offer.title} has no setting {min(unknown)!r}: choose from {', '.join(known)}")
    return Setup(protocol, offer.sizes[1] if nodes is None else nodes, settings=settings, **general)


def _own_offer(source: Any, nodes: int | None) -> tuple[Offer, float]:
    """Offers a student's system. Its loss is returned apart, so that the control shows it and can remove it."""
    def build(size: int, clients: int = 1) -> System:
        if isinstance(source, type):
            return System(source, size, clients=clients if hasattr(source, "on_client_request") else 0)
        built = source(size) if callable(source) else source
        if not isinstance(built, System):
            raise OfferError(f"{built!r:.60} is not a system: pass a name such as 'raft', a System, a node class, or a "
                             "function that takes the number of servers and returns a System")
        return built

    def lossless(size: int, clients: int = 1) -> System:
        built = build(size, clients)
        return built.replace(network=replace(built.network, loss=0)) if built.network.loss else built

    size = len(source.servers) if isinstance(source, System) else nodes if type(nodes) is int else 3
    system = build(size)
    if system is source and nodes not in (None, size):
        raise OfferError(f"this System has {size} servers; to set nodes, pass a class or a function that takes the "
                         "number of servers")
    sizes = (size, size, size) if system is source else (min(2, size), size, max(9, size))
    faults = (*(kind for kind in KINDS if kind != "request"), "reboot", "slow")
    return Offer(f"Your {system.name}", "Crash a server, or let the playground find a failure.", "", lossless, sizes,
                 faults, requests=(PUT, GET) if system.clients else ()), system.network.loss
