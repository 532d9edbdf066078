"""What a protocol offers to the playground and to `run`. Each declares it as `OFFER` in its folder's offer.py.

To add a protocol, copy raft/offer.py into its folder and edit the fields. The offer determines which names `run`
accepts for `--variant` and `--set`, and supplies the settings' default values. Choose the names of variants and
settings with care, because renaming one breaks any shared links that use it.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from itertools import takewhile
from pathlib import Path
from typing import Any

from dslab.sim import DslabError, System
from dslab.sim.case import Case
from dslab.sim.source_code import call_as_code

BySize = int | Callable[[int], int]     # a number, or a function of the number of servers


class OfferError(DslabError, ValueError):
    """A protocol, variant or setting is not offered. One sentence says what is."""


@dataclass(frozen=True)
class Setting:
    """A whole number to choose. The protocol's `build` gets it as the keyword `name`, after `convert`."""

    name: str
    title: str
    least: BySize
    default: BySize
    most: BySize
    unit: str = ""
    convert: Callable[[int], Any] = int

    def bounds(self, nodes: int) -> tuple[int, ...]:
        """The least, default and greatest value with so many servers."""
        return tuple(bound(nodes) if callable(bound) else bound for bound in (self.least, self.default, self.most))


@dataclass(frozen=True)
class Request:
    """A button that gives a client a command. `command` makes that of the n-th request, from 1."""

    label: str
    command: Callable[[int], Any]
    kind: str = ""      # "put" or "get" in a store, so that two protocols can get the same load


@dataclass(frozen=True)
class Variant:
    """A broken protocol: the keywords for `build` that make it, and perhaps a run in which it is known to fail."""

    title: str
    arguments: Mapping[str, Any]
    case: Case | None = None        # fails with the default settings and network


PUT = Request("Write x", lambda number: f"x={number}", "put")
GET = Request("Read x", lambda number: "x", "get")


@dataclass(frozen=True)
class Offer:
    """All that can be chosen about a protocol."""

    title: str
    to_try: str
    part: str                       # the folder of its part, or the file of its workshop without ".py"
    build: Callable[..., System]    # called with the size, and with keywords: a variant's, the settings, `clients`
    sizes: tuple[int, int, int]     # least, default, most
    faults: tuple[str, ...]         # the kinds of `random_schedule` that its model allows, without "request"
    variants: Mapping[str, Variant] = field(default_factory=dict)
    settings: tuple[Setting, ...] = ()
    requests: tuple[Request, ...] = ()
    linearizable: bool = False      # whether the playground adds that property, which protocols/ cannot import
    idle: bool = False              # whether nothing happens without a request, so that the playground makes one
    beside: str | None = None       # a field that the lab writes beside each server
    after_faults: tuple[Callable[..., Any], ...] = ()       # the goals that it promises once the faults have ended
    answers: bool = False           # whether it also promises to answer every request then
    tolerates: Callable[[System], int] | None = None    # how many servers may stay down then, if not a minority
    adapt: Callable[[System], Offer | None] | None = None       # for `offer_of`, if its systems differ in their offers

    def values(self, nodes: int, chosen: Mapping[str, Any]) -> dict[str, int]:
        """Every setting's value, chosen or default. Raises OfferError for a wrong name or value."""
        bounds = {setting.name: setting.bounds(nodes) for setting in self.settings}
        for name, value in chosen.items():
            least, _, most = _look_up(bounds, name, f"{self.title} has no setting")
            if type(value) is not int or not least <= value <= most:
                raise OfferError(f"{name} must be a whole number from {least} to {most}, not {value!r:.40}")
        return {name: chosen.get(name, default) for name, (_, default, _) in bounds.items()}

    def system(self, nodes: int, variant: str | None = None, settings: Mapping[str, Any] | None = None, *,
               loss: float = 0, delay: float | None = None, clients: int | None = None) -> System:
        """Builds the system, also in a size outside `sizes`. Raises OfferError for what is not offered."""
        values = self.values(nodes, settings or {})
        arguments = {setting.name: setting.convert(values[setting.name]) for setting in self.settings}
        if variant:
            arguments.update(_look_up(self.variants, variant, f"{self.title} has no variant").arguments)
        if clients and self.requests:
            arguments["clients"] = clients
        return with_network(self.build(nodes, **arguments), loss, delay)


def up_to_double(shortest: int) -> tuple[int, int]:
    """The range from which a randomised timeout is drawn."""
    return shortest, 2 * shortest


def with_network(system: System, loss: float = 0, delay: float | None = None) -> System:
    """The system with this loss on all links, and latencies from 0.5 to 1.5 times `delay`, in ms."""
    latency = system.network.latency if delay is None else (delay / 2, delay * 1.5)
    network = replace(system.network, latency=latency, loss=loss or system.network.loss)
    if network == system.network:
        return system
    code, imports = call_as_code(type(network), latency, loss=network.loss, duplicate=network.duplicate,
                                 fifo=network.fifo) or ("network", "")
    changed = system.replace(network=network, code=f"{system.code}.replace(network={code})")
    changed.imports = f"{system.imports}\n{imports}".strip()
    changed.usual_network = system.network
    return changed


def names() -> list[str]:
    """The protocols that have an offer. None is imported."""
    return sorted({file.parent.name for file in Path(__file__).parent.glob("*/offer.py*")})


def offer(name: str) -> Offer:
    """Imports a protocol's offer. Raises OfferError if it has none."""
    _look_up(dict.fromkeys(names()), name, "the playground has no protocol")
    found: Offer = importlib.import_module(f"dslab.protocols.{name}.offer").OFFER
    return found


def offer_of(system: System) -> Offer | None:
    """The offer of the protocol that a system's servers run, also as a variant or a subclass. None if there is none.

    A protocol of the course that only builds on another, as Spanner does on Multi-Paxos, does not inherit its offer.
    """
    offered = names()
    classes = dict.fromkeys(system.classes[server] for server in system.servers)
    for cls in classes:
        folders = [base.__module__.split(".")[2] for base in cls.__mro__
                   if base.__module__.startswith("dslab.protocols.")]
        for name in takewhile(offered.__contains__, dict.fromkeys(folders)):
            candidate = offer(name)
            if candidate.adapt:
                return candidate.adapt(system)
            usual = candidate.system(candidate.sizes[0])
            roles = tuple(usual.classes[server] for server in usual.servers)
            if all(issubclass(running, roles) for running in classes):
                return candidate
    return None


def _look_up(choices: Mapping[str, Any], name: object, complaint: str) -> Any:
    if not isinstance(name, str) or name not in choices:
        advice = f"choose from {', '.join(choices)}" if choices else "leave it out"
        raise OfferError(f"{complaint} {name!r:.40}: {advice}")
    return choices[name]
