"""Finds the keys that have moved since a server came or went, as static/views/ring/churn.js does for a live lab."""

from __future__ import annotations

from .scene import Reading, Scene, ignored, scene_at
from .sentences.rings import numbers_in

CHANGES = ("join", "leave", "crash", "restart")


def moved_keys(reading: Reading, scene: Scene, event: int) -> dict[str, set[int]]:
    """Returns the keys that each running server has got from others since the last change. `scene` follows `event`."""
    now = _holdings(scene)
    if not any(now.values()):
        return {}
    for change in reversed(reading.events[: event + 1]):
        if change.kind in CHANGES and change.node in scene.servers and not ignored(change):
            before = _holdings(scene_at(reading, change.id - 1))
            known = {key for keys in before.values() for key in keys}
            return {server: (now[server] & known) - before.get(server, set()) for server in now if scene.is_up(server)}
    return {}


def _holdings(scene: Scene) -> dict[str, set[int]]:
    """A server that shows `stored` only claims its `keys`, so it is left out."""
    servers = (scene.nodes[server] for server in scene.servers)
    return {
        server.id: set(numbers_in(server.fields.get("keys")))
        for server in servers
        if server.status != "absent" and "stored" not in server.fields
    }
