"""The words that all replicated stores share in their situations: who holds which value, and who is out of reach."""

from __future__ import annotations

from typing import Any

from dslab.sim.wording import listed

from ..scene import Scene

MOST_SURVEYED = 64  # servers; the state of a larger system is not told
ROOM = 88  # characters of a situation beside which a broken property still fits


def values_at(values: dict[str, str]) -> str:
    """Turns {running replica: its value in words} into "`5` at n1, but `3` at n2 and n3"."""
    holders: dict[str, list[str]] = {}
    for replica, value in values.items():
        holders.setdefault(value, []).append(replica)
    if len(holders) == 1:
        return f"{next(iter(holders))} at all running replicas"
    parts = [f"{value} at {listed(replicas)}" for value, replicas in holders.items()]
    text = ", but ".join(parts) if len(parts) <= 2 else f"{', '.join(parts[:-1])}, and {parts[-1]}"
    return text if len(text) <= 60 else "not the same at all running replicas"


def table_in(value: Any) -> dict[str, Any]:
    """A dictionary as it is; an empty one for anything else."""
    return value if isinstance(value, dict) else {}


def is_below(version: Any, other: Any) -> bool:
    """Compares two versions or ballots, which in a student's class may have no order."""
    try:
        return bool(version < other)
    except TypeError:
        return False


def separation(scene: Scene, replicas: list[str]) -> str:
    """Says in a sentence why the first running replica cannot talk with another; nothing if it can with all."""
    down = [name for name in replicas if scene.nodes[name].status == "crashed"]
    if 1 < len(down) <= 3:
        return f"{listed(down)} are down."
    first = next(filter(scene.is_up, replicas), "")
    for other in replicas:
        if why := scene.silence(first, other):
            return f"{why}."
    return ""
