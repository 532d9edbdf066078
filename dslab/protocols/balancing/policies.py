"""Policies: each returns the server for one request.

`loads` is {server: its unfinished requests, as far as the balancer knows}. `order` lists the servers as the balancer
offers them: shuffled, in turn, or along a ring. So `first` is random choice, round robin or consistent hashing.
"""

from __future__ import annotations

from collections.abc import Callable
from math import ceil

Policy = Callable[[dict[str, int], list[str]], str]


def first(loads: dict[str, int], order: list[str]) -> str:
    """Does not look at the loads."""
    return order[0]


def least_loaded(loads: dict[str, int], order: list[str]) -> str:
    """Compares all servers."""
    return min(order, key=loads.__getitem__)


def better_of_two(loads: dict[str, int], order: list[str]) -> str:
    """Compares two servers."""
    return least_loaded(loads, order[:2])


def limit(loads: dict[str, int], factor: float) -> int:
    """The most requests that a server may have: `factor` times the mean load with the new request, rounded up."""
    return ceil(factor * (sum(loads.values()) + 1) / len(loads))


def first_with_room(loads: dict[str, int], order: list[str], factor: float = 1.5) -> str:
    """Returns the name of the first server in `order` whose load is below the limit.

    Args:
        loads: a dict that maps each server's name to its current number of requests.
        order: the names of the servers, in the order in which to try them.
        factor: the limit is `factor` times the mean load including the new request, rounded up. If `factor` is at least
            1, some server is always below the limit.
    """
    most = limit(loads, factor)
    return next(server for server in order if loads[server] < most)
