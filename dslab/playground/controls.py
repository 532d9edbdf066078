"""Describes the playground's controls as data, for the notebook and for the site to draw."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from dslab.protocols import offers

from .setups import RANGES, Setup

# The chooser is always in sight above the labs, the next two fold away below it, and the actions stand under the labs.
PLACES = ("chooser", "settings", "second", "actions")


@dataclass(frozen=True)
class Control:
    """A choice, number, switch or button. `side` is the lab that it changes, or None for both."""

    id: str
    kind: str
    label: str
    group: str
    value: Any = None
    least: float = 0
    most: float = 0
    step: float = 1
    unit: str = ""
    options: tuple[tuple[str, str], ...] = ()
    help: str = ""
    side: int | None = None


def describe(setups: list[Setup], own: dict[str, offers.Offer]) -> Iterator[Control]:
    """Yields the controls of one or two labs. `own` has the student's systems by their values in the chooser."""
    first = setups[0]
    options = (*((key, offer.title) for key, offer in own.items()), *_titles())
    chosen = [next((key for key in own if own[key] is setup.protocol), setup.protocol) for setup in setups]
    yield Control("protocol", "choice", "Protocol", "protocol", chosen[0], options=options, side=0)
    for side, setup in enumerate(setups):
        for control in _of_protocol(setup):
            yield replace(control, id=f"b:{control.id}" if side else control.id, side=side)
    shortest, spread = first.system.network.range_us
    delay = first.delay or min(max(1, round((shortest + spread / 2) / 1000)), RANGES["delay"][1])
    yield Control("loss", "number", "Loss", "network", first.loss, *RANGES["loss"], step=0.01)
    yield Control("delay", "number", "Delay", "network", delay, *RANGES["delay"], unit="ms", help="Mean one-way delay.")
    yield Control("seed", "number", "Seed", "network", first.seed, *RANGES["seed"],
                  help="Determines all random choices.")
    if any(setup.offer.requests for setup in setups):
        yield Control("load", "switch", "Clients keep working", "requests", first.load)
    yield Control("beside", "choice", "Compare with", "compare", [*chosen, ""][1], options=(("", "Nothing"), *options))
    yield Control("random_faults", "button", "Random faults", "faults", help="Adds faults to the next three seconds.")
    yield Control("find_failure", "button", "Find a failure", "faults",
                  help="Looks for a run that violates a property.")
    yield Control("start_over", "button", "Clear", "faults", help="Removes your faults and requests.")
    yield Control("back", "button", "Previous run", "faults", help="Opens the run that you had before this one.")


def arrange(controls: list[Control]) -> dict[str, list[Control]]:
    """Sorts controls into their places.

    The choice of a second protocol goes before its settings. A request that both labs get has one button.
    """
    places: dict[str, list[Control]] = {place: [] for place in PLACES}
    for control in sorted(controls, key=lambda control: control.group != "compare"):
        placed = places[_place_of(control)]
        is_repeated = control.side == 1 and any(other.side == 0 and other.label == control.label for other in placed)
        if not is_repeated:
            placed.append(control)
    return places


def _place_of(control: Control) -> str:
    if control.id in ("protocol", "variant", "find_failure"):
        return "chooser"
    if control.kind == "button":
        return "actions"
    return "second" if control.side == 1 or control.group == "compare" else "settings"


@cache
def _titles() -> list[tuple[str, str]]:
    """The protocols' names and titles, read off their sources, because importing them all would delay the start."""
    titles = []
    for name in offers.names():
        source = Path(offers.__file__).with_name(name) / "offer.py"
        found = re.search(r'Offer\(\s*"(.+?)"', source.read_text("utf-8")) if source.exists() else None
        titles.append((name, found[1] if found else offers.offer(name).title))
    return titles


def _of_protocol(setup: Setup) -> Iterator[Control]:
    offer = setup.offer
    if offer.variants:
        options = (("", "Correct"), *((name, variant.title) for name, variant in offer.variants.items()))
        yield Control("variant", "choice", "Variant", "protocol", setup.variant or "", options=options)
    if offer.sizes[0] < offer.sizes[2]:
        yield Control("nodes", "number", "Servers", "protocol", setup.nodes, offer.sizes[0], offer.sizes[2])
    for setting in offer.settings:
        least, default, most = setting.bounds(setup.nodes)
        value = setup.settings.get(setting.name, default)
        yield Control(f"setting:{setting.name}", "number", setting.title, "settings", value, least, most,
                      unit=setting.unit)
    for number, request in enumerate(offer.requests):
        yield Control(f"request:{number}", "button", request.label, "requests")
