"""Draws the ground under servers that can talk. Its tints are translucent, so they suit a dark page too."""

from __future__ import annotations

import math

from ..colours import ISLANDS
from ..scene import Scene
from ..svg import n
from .canvas import Box, Canvas, centred, text_width
from .islands import BEACH, TITLE_HEIGHT, Island

Point = tuple[float, float]

CORNER = 26


def tint_colour(tint: int) -> str:
    """The colour of a whole cluster for 0, and of the sides of a partition in turn from 1 on."""
    return ISLANDS[(tint - 1) % (len(ISLANDS) - 1) + 1 if tint else 0]


def ground_paint(tint: int, dashed: bool = False) -> str:
    """The attributes that paint an island. Only the sides of a partition have a shore line."""
    colour = tint_colour(tint)
    shore = f' stroke="{colour}"' if tint else ""
    return f'fill="{colour}" fill-opacity=".14"{shore}' + (' stroke-dasharray="3 3"' if dashed else "")


def round_ground(x: float, y: float, r: float, tint: int) -> str:
    """A round island, under a ring of keys or under one server of a graph."""
    return f'<circle cx="{n(x)}" cy="{n(y)}" r="{n(r)}" {ground_paint(tint)}/>'


def counts_majorities(scene: Scene) -> bool:
    """Whether the servers replicate a log to a plain majority of them all."""
    servers = [scene.nodes[server] for server in scene.voters]
    return scene.configuration is None and all("log" in node.shown_as and node.status != "absent" for node in servers)


def draw_island(canvas: Canvas, scene: Scene, island: Island, titled: bool) -> None:
    """Draws a shore round all that the island's nodes have drawn. If `titled`, it says whether they are a majority."""
    box = island.box
    corners = [
        (min(box.right, max(box.left, x)), min(box.bottom, max(box.top, y)))
        for owner, taken in canvas.taken
        if owner in island.nodes
        for x in (taken.left - 2.5 * BEACH, taken.right + 2.5 * BEACH)
        for y in (taken.top - 2 * BEACH, taken.bottom + 2 * BEACH)
    ]
    if not corners:
        return
    servers = [node for node in island.nodes if node in scene.servers and node not in scene.services]
    running = sum(map(scene.is_up, servers))
    titled = titled and bool(servers)
    enough = running >= scene.majority
    canvas.ground.append(f'<path d="{_rounded(_hull(corners))}" {ground_paint(island.tint, titled and not enough)}/>')
    if island.tint:
        canvas.sentences.append(f"One side of the partition: {', '.join(island.nodes)}.")
    if titled:
        count = f"{running} of {len(scene.voters)}" + (" up" if running < len(servers) else "")
        y = min(y for _, y in corners) - TITLE_HEIGHT / 2
        for title in (f"{count}: {'a majority' if enough else 'too few'}", count):
            width = text_width(title)
            if width <= box.width + 4 and canvas.claim(Box.around(box.x, y, width, TITLE_HEIGHT - 2)):
                canvas.marks.append(centred(box.x, y, title))
                break


def _hull(points: list[Point]) -> list[Point]:
    """The corners of the convex hull, in whole numbers, by Andrew's monotone chain."""
    ordered = sorted({(round(x), round(y)) for x, y in points})
    hull: list[Point] = []
    for sweep in (ordered, ordered[::-1]):
        chain: list[Point] = []
        for x, y in sweep:
            while len(chain) > 1:
                (ax, ay), (bx, by) = chain[-2:]
                if (bx - ax) * (y - ay) > (by - ay) * (x - ax):
                    break
                chain.pop()
            chain.append((x, y))
        hull += chain[:-1]
    return hull


def _rounded(corners: list[Point]) -> str:
    """Path data for a polygon with round corners."""

    def toward(corner: Point, other: Point) -> str:
        part = min(0.5, CORNER / math.dist(corner, other))
        return " ".join(str(round(here + (there - here) * part)) for here, there in zip(corner, other, strict=True))

    data, end = "", ""
    for at, corner in enumerate(corners):
        start = toward(corner, corners[at - 1])
        if start != end:
            data += f"{'L' if data else 'M'}{start}"
        end = toward(corner, corners[(at + 1) % len(corners)])
        data += f"Q{n(corner[0])} {n(corner[1])} {end}"
    return f"{data}z" if data else ""
