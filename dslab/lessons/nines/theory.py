"""The proof about groups in part 1.0: a run for each assumption, and the steps that are false in it.

The steps are about probabilities. A run refutes one if a count is further from its prediction than chance explains.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations
from math import prod, sqrt

from dslab.sim.proof import Proof, Shown
from dslab.widgets.charts.chart import Chart

from .crashes import HOURS, Hours, Row, independent, on_one_supply, run, supply
from .figure import Measured, draw_crashes, percent

REPLICAS = (1, [0.9, 0.9, 0.9])
TWO_CHAINS = (1, [(2, [0.9, 0.9]), (2, [0.9, 0.9])])
SEARCHED = 1_000        # hours in which step 2 is tested


def _by_day(hours: Hours) -> Hours:
    return frozenset(hour for hour in hours if 8 <= hour % 24 < 20)


def _differs(counted: int, expected: float) -> bool:
    """By more than five standard deviations."""
    return abs(counted - expected) > 5 * sqrt(expected + 1)


def false_steps(rows: Sequence[Row]) -> Iterator[tuple[str, str]]:
    """The lines that a run refutes, with the reasons. Its service must need one of its parts."""
    service, servers = rows[0], [row for row in rows if isinstance(row.design, float)]
    for one in servers:
        if _differs(day := len(_by_day(one.down)), len(one.down) / 2):
            yield "step 1", f"{one.name} is down for {day:,} daytime hours and {len(one.down) - day:,} night-time hours"
            break
    first: dict[tuple[bool, ...], int] = {}
    for hour in range(SEARCHED):
        other = first.setdefault(tuple(hour in one.down for one in servers), hour)
        if (hour in service.down) != (other in service.down):
            yield "step 2", (f"the same servers are up in hours {other} and {hour}, but the service works in only one "
                             "of those hours")
            break
    parts = [row.down for row in rows if row.depth == 1]
    for a, b in combinations(map(_by_day, parts), 2):       # step 3 is about one hour, so it must not mix day and night
        if _differs(len(a & b), expected := len(a) * len(b) / (HOURS / 2)):
            times = len(a & b) / expected
            yield "step 3", f"two parts are down together {times:.1f} times as often as independent parts would be"
            break
    down = prod(len(part) / HOURS for part in parts)
    if _differs(len(service.down), down * HOURS):
        yield "the theorem", f"the formula gives {percent(1 - down)}, but we measured {percent(service.measured)}"


def _shown(rows: list[Row], about: str, *beside: Row) -> Shown:
    return Shown(dict(false_steps(rows)), Chart(lambda: Measured([*rows, *beside], about), draw_crashes))


def _replicas() -> Shown:
    return _shown(run(REPLICAS), "The service needs 1 of its 3 servers.")


def busy_days(keep: bool) -> Shown:
    """All crashes happen by day, but the servers are still independent in each hour."""
    if keep:
        return _replicas()
    return _shown(run(REPLICAS, lambda name, up: _by_day(independent(name, 2 * up - 1))),
                  "Servers crash only during the day.")


def slow_change(keep: bool) -> Shown:
    """The clients use one server. If that is down, they need the hour to change to the next."""
    if keep:
        return _replicas()
    service, *servers = run(REPLICAS)
    lost: list[int] = []
    for hour in range(HOURS):
        if hour in servers[len(lost) % len(servers)].down:
            lost.append(hour)
    return _shown([service._replace(down=frozenset(lost)), *servers], "Switching to another server takes an hour.")


def shared_server(keep: bool) -> Shown:
    """Two chains have the same second server."""
    rows = run(TWO_CHAINS, names=["s1", "s2", "s3", "s4" if keep else "s2"])
    return _shown(rows, "The service needs one of two chains." + " Both contain s2." * (not keep))


def shared_power(keep: bool) -> Shown:
    """Three servers have the same power supply."""
    return _replicas() if keep else _shown(run(REPLICAS, on_one_supply),
                                           "All servers share one power supply.", supply())


PROOF = Proof(None, {}, {"A1": busy_days, "A2": slow_change, "A3": shared_server, "A4": shared_power}, part="1.0")
