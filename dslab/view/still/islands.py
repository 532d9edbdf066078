"""Places the nodes of a still picture: servers that can talk share an island, and clients wait offshore."""

from __future__ import annotations

import math
from collections.abc import Sequence
from itertools import combinations
from typing import NamedTuple

from ..places import ellipse_places
from ..scene import Scene
from .canvas import LINE_HEIGHT, Box, text_width

SERVER_R, CLIENT_R = 14, 8.5
CROWN_HEIGHT, TITLE_HEIGHT, CLIENT_ROW = 13, 11, 21
STRAIT, BEACH = 7, 4  # between two islands, and between a shore and what stands on it
MOST_IN_ROWS, MOST_SIDE_BY_SIDE = 6, 4
WIDE_CAPTION, NARROW_CAPTION, WIDEST_PITCH = 82, 46, 130
# The lower two stand close together, so that the logs of their neighbours pass them.
PENTAGON = ((0, 0), (0.35, 0.35), (0.15, 1), (-0.15, 1), (-0.35, 0.35))


class Spot(NamedTuple):
    """Where a node stands, its radius, and the width and the number of the lines that fit under it."""

    x: float
    y: float
    r: float
    room: float = 0
    lines: int = 0


class Needs(NamedTuple):
    """What the servers of a picture need: the height above them, and the number of lines under them.

    With `has_log`, the last of those lines holds the server's log.
    """

    above: float
    lines: int
    has_log: bool = False


class Island(NamedTuple):
    """The nodes of one side, and the room that it may take. Tint 0 is that of a whole cluster."""

    nodes: list[str]
    box: Box
    tint: int


Spots = dict[str, Spot]


def sides_of(scene: Scene) -> list[list[str]]:
    """Groups the nodes between which anything can pass, one way or through others.

    A client is on a side only if a partition names it. Absent servers and services are on none while there are several.
    """
    present = [node for node in scene.servers if scene.nodes[node].status != "absent" and node not in scene.services]
    if scene.cuts:
        sides = _components(scene, present)
    else:
        sides = [[node for node in present if node in side] for side in scene.sides()]
        sides = sorted(filter(None, sides), key=lambda side: present.index(side[0]))
    for group in scene.groups:
        clients = [node for node in scene.clients if node in group]
        if home := next((side for side in sides if side[0] in group), None):
            home.extend(clients)
        elif clients:
            sides.append(clients)
    return sides if len(sides) > 1 else [list(scene.servers)]


def _components(scene: Scene, servers: list[str]) -> list[list[str]]:
    sides, rest = [], servers
    while rest:
        side, rest = rest[:1], rest[1:]
        for node in side:  # the list grows while it is walked
            side.extend(other for other in rest if not (scene.is_cut(node, other) and scene.is_cut(other, node)))
            rest = [other for other in rest if other not in side]
        sides.append([node for node in servers if node in side])
    return sides


def divide(sides: list[list[str]], weights: list[float], box: Box) -> list[Island]:
    """Gives each side a part of the box: side by side according to their weights, or in a grid if they are many."""
    if len(sides) == 1:
        return [Island(sides[0], box, 0)]
    per_row = len(sides) if len(sides) <= MOST_SIDE_BY_SIDE else math.ceil(math.sqrt(2 * len(sides)))
    height = (box.height + STRAIT) / math.ceil(len(sides) / per_row)
    islands: list[Island] = []
    for row, first in enumerate(range(0, len(sides), per_row)):
        shares = weights[first : first + per_row]
        left, top = box.left, box.top + row * height
        for side, share in zip(sides[first:], shares, strict=False):
            width = (box.width + STRAIT) * share / math.fsum(shares)
            islands.append(Island(side, Box(left, top, left + width - STRAIT, top + height - STRAIT), len(islands) + 1))
            left += width
    return islands


def columns_for(servers: int) -> float:
    """How many servers stand side by side on an island of this many."""
    return max(1, math.ceil(servers / 2)) if servers <= MOST_IN_ROWS else 1.25 * math.sqrt(servers)


def chain_of(scene: Scene) -> list[str]:
    """Returns the master of a chain, and then its servers from the head. The list is empty if there is no master."""
    for node in scene.nodes.values():
        if "chain" in node.shown_as and "silent" in node.fields and isinstance(node.fields.get("chain"), list):
            members = [member[0] for member in node.fields["chain"] if isinstance(member, list) and member]
            return [node.id, *(member for member in members if member in scene.servers)]
    return []


def settle(servers: list[str], box: Box, needs: Needs, alone: bool, chain: Sequence[str] = ()) -> Spots:
    """Places servers clockwise in a box. A cluster that is `alone` forms a circle unless its lines need room.

    A `chain` is a row under its master. It is in its present order, so that no arrow passes through a server.
    """
    box = Box(box.left + BEACH / 2, box.top + BEACH, box.right - BEACH / 2, box.bottom - BEACH)
    if alone and chain and len(servers) <= MOST_IN_ROWS:
        master, *row = dict.fromkeys([*chain, *servers])
        return _in_rows([[master], row], box, needs)
    if alone and needs.has_log and len(servers) == len(PENTAGON):
        return _on_pentagon(servers, box, needs)
    if len(servers) > MOST_IN_ROWS or (alone and len(servers) > 4 and needs.lines <= 1):
        return _on_ellipse(servers, box, needs)
    half = len(servers) // 2
    is_flat = len(servers) == 1 or (len(servers) == 2 and box.width > 1.5 * box.height)
    return _in_rows([servers] if is_flat else [servers[:half], servers[half:][::-1]], box, needs)


def _in_rows(rows: list[list[str]], box: Box, needs: Needs) -> Spots:
    pitch = min(WIDEST_PITCH, box.width / max(1, *map(len, rows)))
    height = box.height / len(rows) - needs.above
    r = max(3, min(SERVER_R, pitch / 2 - 4, (height - LINE_HEIGHT - 3) / 2))
    lines = max(0, min(needs.lines, int((height - 2 * r - 2.9) / LINE_HEIGHT)))
    top, bottom = box.top + needs.above + r, box.bottom - r - 3 - lines * LINE_HEIGHT
    levels = [(top + bottom) / 2] if len(rows) == 1 else [top, bottom]
    return {
        server: Spot(
            box.x + (column - (len(row) - 1) / 2) * pitch, y, r, min(WIDEST_PITCH, box.width / len(row)), lines
        )
        for row, y in zip(rows, levels, strict=True)
        for column, server in enumerate(row)
    }


def _on_pentagon(servers: list[str], box: Box, needs: Needs) -> Spots:
    top, bottom = box.top + needs.above + SERVER_R, box.bottom - SERVER_R - 3 - needs.lines * LINE_HEIGHT
    return {
        server: Spot(box.x + across * box.width, top + down * (bottom - top), SERVER_R, WIDE_CAPTION, needs.lines)
        for server, (across, down) in zip(servers, PENTAGON, strict=True)
    }


def _on_ellipse(servers: list[str], box: Box, needs: Needs) -> Spots:
    count, lines = len(servers), min(1, needs.lines)
    room = WIDE_CAPTION if count <= 6 or box.width > 30 * count else NARROW_CAPTION
    r = min(SERVER_R, (box.width + box.height) / (3.6 * count) + 2)
    top, bottom = box.top + needs.above + r, box.bottom - r - 3 - lines * LINE_HEIGHT
    across = max(box.width / 4, min((box.width - room) / 2 + (4 if count == 5 else 0), 60 + 7 * count))
    down = max(1, bottom - top) / 2
    if count <= MOST_IN_ROWS:  # equal angles leave more room for the captions at the bottom than equal ways
        angles = [2 * math.pi * at / count for at in range(count)]
        points = [(across * math.sin(angle), -down * math.cos(angle)) for angle in angles]
    else:
        points = ellipse_places(count, across, down)
    nearest = min(map(math.dist, points, points[1:]))
    highest, lowest = min(y for _, y in points), max(y for _, y in points)
    stretch = (bottom - top) / (lowest - highest)  # an odd number of servers leaves the lowest place empty
    r = max(1.5, min(r, 0.42 * nearest))
    return {
        server: Spot(box.x + x, top + (y - highest) * stretch, r, room, lines)
        for server, (x, y) in zip(servers, points, strict=True)
    }


def on_graph(places: dict[str, tuple[float, float]], box: Box, needs: Needs) -> Spots:
    """Stretches the places of a topology, which go from 0 to 1, over a box."""
    lines = min(needs.lines, 3 if len(places) <= 4 else 1)
    top, bottom = box.top + needs.above + SERVER_R + BEACH, box.bottom - SERVER_R - lines * LINE_HEIGHT - BEACH
    points = {node: (box.left + 34 + (box.width - 68) * x, top + (bottom - top) * y) for node, (x, y) in places.items()}
    nearest = min((math.dist(a, b) for a, b in combinations(points.values(), 2)), default=box.width)
    return {node: Spot(x, y, max(3.5, min(12, 0.3 * nearest)), WIDE_CAPTION, lines) for node, (x, y) in points.items()}


def client_width(name: str) -> float:
    """The width of a client's box, which is square unless its name is long."""
    return max(2 * CLIENT_R, text_width(name, bold=True) + 5)


def in_row(clients: list[str], box: Box) -> Spots:
    """Places clients along the foot of a box."""
    pitch = min(max(map(client_width, clients), default=0) + 9, box.width / max(1, len(clients)))
    y = box.bottom - CLIENT_R - 1
    return {name: Spot(box.x + (at - (len(clients) - 1) / 2) * pitch, y, CLIENT_R) for at, name in enumerate(clients)}


def in_column(clients: list[str], box: Box) -> Spots:
    """Places clients down the middle of a box."""
    pitch = min(44, box.height / len(clients))
    return {
        name: Spot(box.x, box.y + (at - (len(clients) - 1) / 2) * pitch, CLIENT_R) for at, name in enumerate(clients)
    }
