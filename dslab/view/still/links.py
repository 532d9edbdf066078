"""Draws what the islands do not say: a topology's links, single cuts, and who points at whom."""

from __future__ import annotations

import math
from itertools import pairwise

from ..places import MOST
from ..scene import Scene
from ..svg import DANGER, INK, INK2, MARK, n, path
from ..waiting import wait_for_edges
from .canvas import Box, Canvas
from .islands import Island, Spots, chain_of
from .nodes import cross

SHORTEST = 18

Pair = tuple[str, str]
Segment = tuple[float, float, float, float]  # x and y of its start, and of its end


def draw_links(canvas: Canvas, scene: Scene, spots: Spots, islands: list[Island]) -> None:
    """Draws all links of a topology, and otherwise only the cuts that part no islands."""
    if scene.topology and len(scene.topology) <= MOST:
        pairs = [(a, b) for a, peers in scene.topology.items() for b in peers if a < b or a not in scene.topology[b]]
    else:
        pairs = sorted({(min(cut), max(cut)) for cut in scene.cuts})
        pairs = [(a, b) for a, b in pairs if not _parted(a, b, islands)]
    pairs = [(a, b) for a, b in pairs if a in spots and b in spots]
    cut = [(a, b) for a, b in pairs if scene.is_cut(a, b) or scene.is_cut(b, a)]
    one_way = [
        way for a, b in pairs for way in ((a, b), (b, a)) if scene.is_open(*way) and not scene.is_open(*way[::-1])
    ]
    successors = [(a, b) for a, b in _named_in(scene, "successor", spots) if scene.is_open(a, b)]
    parents = [(a, b) for a, b in _named_in(scene, "parent", spots) if scene.is_open(a, b)]
    chain = [(a, b) for a, b in pairwise(chain_of(scene)[1:]) if scene.is_open(a, b)]
    for verb, chosen, shape, stroke, width, dash in [
        ("is linked to", [pair for pair in pairs if pair not in cut], _line, MARK, 0.8, ""),
        ("has a cut link to", cut, _line, DANGER, 1, "2 3"),
        ("can still send to", one_way, _head, INK2, 1.2, ""),
        ("has successor", successors, _arrow, MARK, 1, ""),
        ("points to", [*parents, *chain, *wait_for_edges(scene)], _arrow, INK, 1.6, ""),
    ]:
        if data := "".join(shape(_segment(canvas, spots, (a, b))) for a, b in chosen if a in spots and b in spots):
            canvas.lines.append(path(data, stroke, width, dash))
            canvas.sentences.append("; ".join(f"{a} {verb} {b}" for a, b in chosen) + ".")
    for a, b in cut:
        if not (scene.is_open(a, b) or scene.is_open(b, a)):
            x, y = (spots[a].x + spots[b].x) / 2, (spots[a].y + spots[b].y) / 2
            if canvas.claim(Box.around(x, y, 6, 6)):
                canvas.lines.append(cross(x, y, 2.5))


def _parted(a: str, b: str, islands: list[Island]) -> bool:
    return sum(a in island.nodes or b in island.nodes for island in islands) > 1


def _named_in(scene: Scene, field: str, spots: Spots) -> list[Pair]:
    """Pairs each server that has not crashed with the other one that this field names."""
    servers = [scene.nodes[server] for server in scene.servers if scene.nodes[server].status in ("up", "paused")]
    pairs = [(node.id, str(node.fields.get(field))) for node in servers]
    return [(a, b) for a, b in pairs if a != b and a in spots and b in spots]


def _segment(canvas: Canvas, spots: Spots, pair: Pair) -> Segment:
    """The line between two nodes, without the parts that would run through them or their words."""
    a, b = spots[pair[0]], spots[pair[1]]
    way = math.hypot(b.x - a.x, b.y - a.y) or 1
    ux, uy = (b.x - a.x) / way, (b.y - a.y) / way
    own = [box for owner, box in canvas.taken if owner in pair]
    points = [(a.x + ux * along, a.y + uy * along) for along in range(round(a.r), round(way - b.r) + 1, 2)]
    covered = [any(box.meets(Box.around(x, y, 2, 2)) for box in own) for x, y in points]
    middle = len(points) // 2
    first = max((at + 1 for at in range(middle) if covered[at]), default=0)
    last = min((at - 1 for at in range(middle, len(points)) if covered[at]), default=len(points) - 1)
    if not points or covered[middle] or math.dist(points[first], points[last]) < SHORTEST:  # it must stay visible
        return a.x + ux * a.r, a.y + uy * a.r, b.x - ux * b.r, b.y - uy * b.r
    return (*points[first], *points[last])


def _line(segment: Segment) -> str:
    ax, ay, bx, by = segment
    return f"M{n(ax)} {n(ay)}L{n(bx)} {n(by)}"


def _head(segment: Segment) -> str:
    ax, ay, bx, by = segment
    way = math.hypot(bx - ax, by - ay) or 1
    ux, uy = (bx - ax) / way, (by - ay) / way
    return "".join(f"M{n(bx)} {n(by)}l{n(-5 * ux - side * uy)} {n(-5 * uy + side * ux)}" for side in (3, -3))


def _arrow(segment: Segment) -> str:
    return _line(segment) + _head(segment)
