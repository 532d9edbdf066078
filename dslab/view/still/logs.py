"""Draws the servers' logs, one row each: a committed entry is filled, and any other is hollow and dashed."""

from __future__ import annotations

from ..scene import NodeScene, Scene, term_of
from ..svg import DANGER, INK, INK2, PAPER, WASH2, n, rect, term_fill
from ..words import shorten
from .canvas import Box, Canvas, centred
from .ground import tint_colour
from .islands import Island

LOGS_WIDTH, NAME_WIDTH, CELL_WIDTH, CELL_HEIGHT = 90, 18, 12, 13
CELLS, MOST_LOGS = 6, 9


def has_logs(scene: Scene) -> bool:
    """Whether there are entries to draw, and few enough servers."""
    return len(scene.servers) <= MOST_LOGS and any(scene.nodes[server].last_index for server in scene.servers)


def draw_logs(canvas: Canvas, scene: Scene, box: Box, islands: list[Island], asking: bool) -> None:
    """Draws the newest entries, each row on its island's tint. While `asking`, none says whether it is committed."""
    nodes = [scene.nodes[server] for server in scene.servers if "shared_file" not in scene.nodes[server].shown_as]
    longest = max(node.last_index for node in nodes)
    first, pitch = max(0, longest - CELLS), min(20, (box.height - 36) / len(nodes))
    left, top = box.left + NAME_WIDTH, box.y - pitch * len(nodes) / 2 - 6
    canvas.marks.append(centred(box.left + 8, top - 6, "log"))
    for index in range(first, longest):
        if longest < 100 or (longest - index) % 2:  # three digits need two columns
            canvas.marks.append(centred(left + (index - first + 0.5) * CELL_WIDTH, top - 6, str(index + 1), size=8))
    for row, node in enumerate(nodes):
        y = top + (row + 0.5) * pitch
        if tint := next((island.tint for island in islands if node.id in island.nodes), 0):
            place = f'x="{n(box.left - 1)}" y="{n(y - pitch / 2)}" width="{n(box.width + 1)}" height="{n(pitch)}"'
            canvas.ground.append(f'<rect {place} fill="{tint_colour(tint)}" fill-opacity=".14"/>')
        canvas.marks.append(
            centred(box.left + 8, y, shorten(node.id, 3), DANGER if node.status == "crashed" else INK, True)
        )
        canvas.marks += _cells(node, first, left, y, asking)
        canvas.sentences.append(_describe_log(node, first, asking))
    if not asking and any("commit_index" in node.fields for node in nodes):
        y = top + pitch * len(nodes) + 9
        canvas.marks += [rect(left, y - 3.5, 7, 7, INK2, ""), centred(left + 34, y, "committed", size=8)]
        canvas.marks += [rect(left, y + 7.5, 7, 7, PAPER, INK2, "2 1.5"), centred(left + 26, y + 11, "not yet", size=8)]


def _describe_log(node: NodeScene, first: int, asking: bool) -> str:
    facts = [f"a snapshot up to entry {node.base}"] if node.base > first else []
    for index, entry in enumerate(node.log[max(0, first - node.base) :], start=max(first, node.base) + 1):
        facts.append(f"entry {index} from term {term_of(entry)}" if term_of(entry) else f"entry {index}")
    if facts and not asking and "commit_index" in node.fields:
        facts.append(f"committed up to entry {node.committed}" if node.committed else "nothing committed")
    return f"{node.id}'s log{f' after entry {first}' if first else ''}: {', '.join(facts) or 'empty'}."


def _cells(node: NodeScene, first: int, left: float, y: float, asking: bool) -> list[str]:
    cells, top = [], y - CELL_HEIGHT / 2
    if node.base > first:  # a snapshot is one block in place of its entries
        width = (node.base - first) * CELL_WIDTH
        cells.append(rect(left + 0.7, top, width - 1.4, CELL_HEIGHT, WASH2, INK2))
        cells.append(centred(left + width / 2, y, f"1–{node.base}" if width > CELL_WIDTH else "…", INK))
    for index, entry in enumerate(node.log[max(0, first - node.base) :], start=max(first, node.base)):
        x, term = left + (index - first) * CELL_WIDTH + 0.7, term_of(entry)
        colour, ink = term_fill(term) if term else (INK2, PAPER)
        box = x + 0.3, top, CELL_WIDTH - 2, CELL_HEIGHT
        if asking or "commit_index" not in node.fields:
            cells.append(f'<g fill-opacity=".25">{rect(*box, colour, colour)}</g>')
            ink = INK
        elif index < node.committed:
            cells.append(rect(*box, colour, colour))
        else:
            cells.append(rect(*box, PAPER, colour, "2 1.5"))
            ink = INK
        if term:
            cells.append(centred(x + CELL_WIDTH / 2 - 0.7, y, str(term), ink, term < 10, 8.5 if term < 10 else 7))
    return cells
