"""Two stores, or two shops, with the same requests and the same partition: `show_cut(two_stores())`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.protocols.shop.record import FRESH, MISSING, OLD, WRONG, Compared, Cut, Outcome, Store
from dslab.sim import System, Trace, simulate
from dslab.sim.case import at

from . import protocol, steps, stores
from .cases import ELECT, HOMES, cut_off, in_order, request

UNTIL = 5_400
SHOPPING = [request(350 + 600 * turn, client, command) for client, commands in {
    "c1": "buy A1, list, buy A3, list, who A2, buy A4, list, who A4",
    "c2": "list, who A1, list, buy A1, buy A4, list, who A3, list",
    "c3": "list, buy A2, buy A1, list, buy A3, who A2, list, buy A3",
}.items() for turn, command in enumerate(commands.split(", "))]


def run(system: System, actions: list[dict[str, Any]], cut: Cut | None) -> Trace:
    """The run of a system with these actions and this partition."""
    faults = [cut_off(cut.begin, cut.server), at(cut.end, "heal")] if cut else []
    return simulate(system, seed=1, schedule=in_order(*faults, *actions), until=UNTIL)


def two_stores() -> Callable[[Cut | None], Compared]:
    """Returns a function with which `show_cut` compares two stores under the same network partition.

    One store uses Raft, and the other is a quorum store with R = W = 1.
    """
    return lambda cut: Compared([
        _store("Raft", "is never stale", run(stores.never_old(), [ELECT, *stores.REQUESTS], cut)),
        _store("The quorum store", "always answers", run(stores.always_answers(), stores.REQUESTS, cut)),
    ], HOMES, cut, UNTIL)


def two_shops(decide: protocol.Decide) -> Callable[[Cut | None], Compared]:
    """Returns a function with which `show_cut` compares your shop with one that always asks a majority.

    `decide` is your function. Each of your servers calls `decide(client, action, seat, owners, waited)` for a request,
    as described in `shop.cluster`. Your function must return a reply for the client, "ask" to consult a majority, or
    "refuse".
    """
    return lambda cut: Compared([
        _shop("Your shop", "", run(protocol.cluster(decide=decide), [ELECT, *SHOPPING], cut)),
        _shop("The simple shop", "always asks", run(protocol.cluster(), [ELECT, *SHOPPING], cut)),
    ], HOMES, cut, UNTIL)


def _store(name: str, rule: str, trace: Trace) -> Store:
    history = trace.history
    kinds = [MISSING if one["completed"] is None else OLD if stores.is_old(one, history) else FRESH for one in history]
    return Store(name, rule, list(map(_outcome, history, kinds)), _elected(trace))


def _shop(name: str, rule: str, trace: Trace) -> Store:
    return Store(name, rule, list(map(_outcome, trace.history, map(_kind, steps.served(trace)))), _elected(trace))


def _kind(one: steps.Served) -> str:
    if one.result == protocol.REFUSE:
        return MISSING
    return FRESH if one.result in one.true else OLD if one.fits_copy else WRONG


def _outcome(one: dict[str, Any], kind: str) -> Outcome:
    sent = one["invoked_us"] / 1000
    ended = sent + stores.PATIENCE if one["completed"] is None else one["completed_us"] / 1000
    return Outcome(one["client"], one["command"], sent, ended, kind, one["result"])


def _elected(trace: Trace) -> list[tuple[float, str]]:
    terms: dict[int, tuple[float, str]] = {}
    for world in trace.states():
        if getattr(world.changed, "role", None) == "leader":
            terms.setdefault(world.changed.term, (world.time_us / 1000, world.changed.id))
    return list(terms.values())
