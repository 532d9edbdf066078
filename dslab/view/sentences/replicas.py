"""The words that all replicated stores share in their situations: who holds which value, and who is out of reach."""

from __future__ import annotations

from dslab.sim.wording import listed

from ..scene import Scene

MOST_SURVEYED = 64      # servers; the state of a larger system is not told


def values_at(values: dict[str, str]) -> str:
    """Turns {running replica: its value in words} into "`5` at n1 and `3` at n2, n3"."""
    holders: dict[str, list[str]] = {}
    for replica, value in values.items():
        holders.setdefault(value, []).append(replica)
    if len(holders) == 1:
        return f"{next(iter(holders))} at all running replicas"
    text = listed([f"{value} at {', '.join(replicas)}" for value, replicas in holders.items()])
    return text if len(text) <= 60 else "not the same at all running replicas"


def separation(scene: Scene, replicas: list[str]) -> str:
    """Says in a sentence why the first running replica cannot talk with another; nothing if it can with all."""
    down = [name for name in replicas if scene.nodes[name].status == "crashed"]
    if 1 < len(down) <= 3:
        return f"{listed(down)} are down."
    first = next(filter(scene.is_up, replicas), "")
    why = next(filter(None, (scene.silence(first, other) for other in replicas)), None)
    return f"{why}." if why else ""
