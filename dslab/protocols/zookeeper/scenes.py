"""The labs that open the parts on ZooKeeper, as in `Lab(**scenes.herd())`. Each takes the settings of `cluster`."""

from __future__ import annotations

from typing import Any

from dslab.sim import System
from dslab.sim.schedule import Action

from . import cases
from .protocol import cluster


def _scene(title: str, system: System, schedule: list[Action], until: float = 1_500) -> dict[str, Any]:
    """Opens when c1 holds the lock and the others wait, just before any fault."""
    title = f"{title} (a model)"
    return {"system": system, "schedule": schedule, "start": 300, "until": until, "title": title, "request": "lock"}


def _without_lines(settings: dict[str, Any]) -> System:
    defaults: dict[str, Any] = {"lines": None}
    return cluster(**defaults | settings)


def holder(*, at: str = "z1", **settings: Any) -> dict[str, Any]:
    """Returns the arguments for a lab in which c1, connected to the server `at`, holds the lock until you interfere.

    Use the result as in `Lab(**scenes.holder())`.

    `settings` are passed to `zookeeper.cluster`. For example, fencing=True makes the lock holder send a fencing token
    with each write.
    """
    system = _without_lines(settings)
    return _scene("A lock in ZooKeeper", system, cases.queue(len(system.clients), at))


def crashed_holder(**settings: Any) -> dict[str, Any]:
    """Returns the arguments for a lab in which the lock holder c1 crashes and its session expires.

    Use the result as in `Lab(**scenes.crashed_holder())`.

    `settings` are passed to `zookeeper.cluster`. For example, fencing=True makes the lock holder send a fencing token
    with each write.
    """
    system = cluster(**{"lock": "simple", "lines": None, **settings})
    return _scene("The holder crashes", system, cases.CRASHED_HOLDER.schedule, cases.CRASHED_HOLDER.until)


def herd(**settings: Any) -> dict[str, Any]:
    """Returns the arguments for a lab in which five clients compete for a lock, and all who wait watch /lock.

    Use the result as in `Lab(**scenes.herd())`.

    `settings` are passed to `zookeeper.cluster`. For example, lock="line" makes each waiting client watch only the node
    before its own.
    """
    system = cluster(**{"lock": "herd", "clients": 5, "lines": 4, **settings})
    return _scene("Many clients and one lock", system, cases.queue(len(system.clients)), until=1_400)


def cut_off_follower(**settings: Any) -> dict[str, Any]:
    """Returns the arguments for a lab in which c1 and the follower z1 are cut off from the other servers.

    Use the result as in `Lab(**scenes.cut_off_follower())`.

    `settings` are passed to `zookeeper.cluster`. For example, fencing=True makes the lock holder send a fencing token
    with each write.
    """
    return _scene("A follower is cut off", _without_lines(settings), cases.CUT_OFF_FOLLOWER.schedule)


def cut_off_leader(**settings: Any) -> dict[str, Any]:
    """c1 is cut off with the leader, and stops before c2 gets the lock."""
    return _scene("The leader is cut off", _without_lines(settings), cases.CUT_OFF_LEADER.schedule)
