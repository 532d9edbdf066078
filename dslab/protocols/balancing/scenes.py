"""What `show_policies` needs to show a case: its runs, its sliders and its sentences."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from typing import Any, NamedTuple

from dslab.sim.wording import count

from . import cases
from .protocol import server_names
from .runs import Run


class Scene(NamedTuple):
    """A case with sliders.

    Attributes:
        run: called with a policy and the sliders' values.
        sliders: for each its name, label, first value, lowest, highest, step and unit.
        duration: the ms for which users send requests.
        opening: the caption until then; the sliders' values are filled in.
        result: the caption from then on: for its headline and its reason, a sentence and what a run puts into it.
    """

    run: Callable[..., Run]
    sliders: tuple[tuple[Any, ...], ...]
    duration: float
    opening: tuple[str, str]
    result: tuple[tuple[str, Callable[[Run], str]], ...]


def _longest_queue(run: Run) -> str:
    return count(max(len(server.waiting) for moment in run.served.moments for server in moment.servers), "request")


def _misses(run: Run) -> str:
    return f"{sum(getattr(node, 'misses', 0) for node in run.nodes.values()) / len(run.requests):.0%}"


def _servers_used(run: Run) -> str:
    return str(len(run.nodes["b1"].used) or "none")


def _with_factor(policy: Callable[..., str], popular: float, factor: float) -> Run:
    """A policy with a third parameter gets the factor."""
    more = (factor,) if len(inspect.signature(policy).parameters) > 2 else ()
    return cases.popular_video(lambda loads, order: policy(loads, order, *more), popular=popular)


def _shop(rule: Callable[..., Any], lose: int, crash: int = 0) -> Run:
    names = server_names(cases.SHOP_SERVERS)
    return cases.lost_database(rule, names[:int(lose)], names[len(names) - int(crash):])


_MEAN = "The mean response time is {}", lambda run: f"{run.mean():,.0f} ms"

OLD_REPORTS = Scene(
    cases.old_reports, (("every", "Report every", 1_000, 200, 5_000, 200, "ms"),), cases.REPORTS_MS,
    ("Four balancers share eight servers", "Each server reports its load every {every:,.0f} ms."),
    (_MEAN, ("The longest queue in this run holds about {}.", _longest_queue)))
POPULAR_VIDEO = Scene(
    cases.popular_video, (("popular", "Popular video", 40, 0, 60, 10, "%"),), cases.VIDEOS_MS,
    ("Six servers share 120 videos", "One video receives {popular:.0f}% of the requests."),
    (_MEAN, ("The cache miss rate is {}.", _misses)))
BOUNDED_LOADS = POPULAR_VIDEO._replace(
    run=_with_factor, sliders=(*POPULAR_VIDEO.sliders, ("factor", "Factor", 1.5, 1, 6, 0.25, "×")))
DATABASE_DOWN = Scene(
    lambda rule: _shop(rule, cases.SHOP_SERVERS), (), cases.SHOP_MS,
    ("Six servers share one database", "The database goes down after one second."),
    (("{} of all requests fail", lambda run: f"{run.failed() / len(run.requests):.0%}"),
     ("The balancer still uses {} of the six servers.", _servers_used)))
SOME_CUT_OFF = DATABASE_DOWN._replace(
    run=_shop, sliders=(("lose", "Without database", 1, 0, 6, 1, ""), ("crash", "Crashed", 0, 0, 3, 1, "")),
    opening=(DATABASE_DOWN.opening[0], "After one second, {lose:.0f} of them can no longer reach it."))
