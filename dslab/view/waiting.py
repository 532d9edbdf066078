"""Reads who waits for what from servers that are shown as "total_order" or "mutex"."""

from __future__ import annotations

from typing import Any

from .scene import NodeScene, Scene


def triples(fields: dict[str, Any], name: str) -> list[list[Any]]:
    """The updates or the deferred requests in an attribute, without whatever else it holds."""
    items = fields.get(name)
    return [item for item in items if isinstance(item, list) and len(item) == 3] if isinstance(items, list) else []


def _table(fields: dict[str, Any], name: str) -> dict[str, Any]:
    table = fields.get(name)
    return table if isinstance(table, dict) else {}


def locks(fields: dict[str, Any], state: str) -> list[str]:
    """The locks that are "wanted", or those that are "held"."""
    return [lock for lock, now in _table(fields, "state").items() if now == state]


def request_stamp(fields: dict[str, Any], lock: str) -> Any:
    """The timestamp of a server's latest request for a lock."""
    return _table(fields, "mine").get(lock)


def awaited(fields: dict[str, Any]) -> list[str]:
    """The servers whose reply to an open request is missing."""
    names = fields.get("awaited")
    return list(map(str, names)) if isinstance(names, list) and locks(fields, "wanted") else []


def wait_for_edges(scene: Scene) -> list[tuple[str, str]]:
    """The pairs of a server and another that has deferred its open request."""
    alive = {node.id: node.fields for node in scene.nodes.values()
             if "mutex" in node.shown_as and node.status in ("up", "paused")}
    edges = []
    for waiter, fields in alive.items():
        for lock in locks(fields, "wanted"):
            request = [lock, request_stamp(fields, lock), waiter]
            edges += [(waiter, other) for other in awaited(fields)
                      if request in triples(alive.get(other, {}), "deferred")]
    return edges


def waiting_values(node: NodeScene) -> dict[str, str]:
    """What a still picture writes beside a server."""
    fields = node.fields
    if "mutex" in node.shown_as:
        lists = {"holds": locks(fields, "held"), "wants": locks(fields, "wanted"),
                 "defers": [server for _, _, server in triples(fields, "deferred")]}
    else:
        lists = {"done": [text for _, _, text in triples(fields, "delivered")],
                 "queue": [text for _, _, text in triples(fields, "queue")]}
    return {name: " ".join(map(str, items)) for name, items in lists.items() if items}
