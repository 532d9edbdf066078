"""Draws the servers' logs: a committed entry is filled, and any other is hollow and dashed.

In a small cluster each log lies under its server, as in a lesson's lab. Otherwise they form a table, one row each.
"""

from __future__ import annotations

from ..entries import entry_term, entry_text
from ..scene import NodeScene, Scene
from ..svg import DANGER, INK, INK2, PAPER, WASH2, n, rect, term_fill
from ..words import shorten
from .canvas import LINE_HEIGHT, Box, Canvas, centred, text_width
from .captions import Lettering
from .ground import tint_colour
from .islands import Island, Spot

LOGS_WIDTH, NAME_WIDTH, CELL_WIDTH, CELL_HEIGHT = 90, 18, 12, 13
CELLS, MOST_LOGS = 6, 9
MOST_SLOTS, MOST_SERVERS_WITH_SLOTS, SLOT_LETTERS = 3, 5, 7
SLOT_HEIGHT, SLOT_GAP = 11, 1.5


def has_logs(scene: Scene) -> bool:
    """Whether there are entries to draw, and few enough servers."""
    return len(scene.servers) <= MOST_LOGS and any(scene.nodes[server].last_index for server in scene.servers)


def fit_under_servers(scene: Scene, sides: int) -> bool:
    """Whether the cluster is small enough, and its last commands short enough, for a log under each server."""
    nodes = [scene.nodes[server] for server in scene.servers]
    is_small = len(nodes) <= MOST_SERVERS_WITH_SLOTS and sides <= 2 and not scene.topology
    is_brief = all(len(entry_text(entry)) <= SLOT_LETTERS for node in nodes for entry in node.log[-MOST_SLOTS:])
    has_snapshot = any(node.base for node in nodes)  # only the table can draw one
    return is_small and is_brief and not has_snapshot and all("log" in node.fields for node in nodes)


def draw_slots(canvas: Canvas, node: NodeScene, spot: Spot, lettering: Lettering) -> None:
    """Draws a server's last entries in the last line under it. "+4" before them counts those that are left out."""
    asking, entries = lettering.asking, node.log[-MOST_SLOTS:]
    pitch = max((_slot_width(entry) for entry in entries), default=0) + SLOT_GAP
    lead = 0.0
    if len(entries) < node.last_index or len(entries) * pitch > spot.room:
        lead = text_width(f"+{node.last_index}") + SLOT_GAP
        entries = entries[-max(1, int((spot.room - lead) / pitch)) :]
    first, width = node.last_index - len(entries), lead + len(entries) * pitch
    left, y = spot.x - width / 2, spot.y + spot.r + 5 + (spot.lines - 0.5) * LINE_HEIGHT
    canvas.take(Box.around(spot.x, y, width, SLOT_HEIGHT), node.id)
    canvas.sentences.append(_describe_log(node, first, lettering))
    if first:
        canvas.marks.append(centred(left + lead / 2, y, f"+{first}"))
    for place, entry in enumerate(entries):
        box = Box.around(left + lead + (place + 0.5) * pitch, y, pitch - SLOT_GAP, SLOT_HEIGHT)
        shape, ink = _entry_box(node, first + place, box, asking)
        canvas.marks.append(shape)
        if term := entry_term(entry):
            canvas.marks.append(centred(box.left + _term_width(entry) / 2 + 1, y, str(term), ink, bold=True))
        canvas.marks.append(centred(box.x + _term_width(entry) / 2, y, entry_text(entry), ink))


def draw_key(canvas: Canvas, scene: Scene) -> None:
    """Explains filled and dashed entries in the lower left corner, if that is free."""
    left, y = canvas.box.left + 2, canvas.box.bottom - 6
    is_judged = any("commit_index" in scene.nodes[server].fields for server in scene.servers)
    if is_judged and canvas.claim(Box(left, y - 4, left + 116, y + 4)):
        canvas.marks += [rect(left, y - 3.5, 7, 7, INK2, ""), centred(left + 32, y, "committed", size=8)]
        canvas.marks += [rect(left + 61, y - 3.5, 7, 7, PAPER, INK2, "2 1.5")]
        canvas.marks.append(centred(left + 92, y, "not known", size=8))


def _term_width(entry: object) -> float:
    return text_width(str(entry_term(entry)), bold=True) + 2 if entry_term(entry) else 0


def _slot_width(entry: object) -> float:
    return _term_width(entry) + text_width(entry_text(entry)) + 4


def _entry_box(node: NodeScene, index: int, box: Box, asking: bool) -> tuple[str, str]:
    """Returns the box of the entry at `index`, counted from 0, and the colour of the text on it."""
    term = entry_term(node.entry_at(index + 1))
    colour, ink = term_fill(term) if term else (INK2, PAPER)
    place = box.left, box.top, box.width, box.height
    if asking or "commit_index" not in node.fields:
        return f'<g fill-opacity=".25">{rect(*place, colour, colour)}</g>', INK
    if index < node.committed:
        return rect(*place, colour, colour), ink
    return rect(*place, PAPER, colour, "2 1.5"), INK


def draw_logs(canvas: Canvas, scene: Scene, box: Box, islands: list[Island], lettering: Lettering) -> None:
    """Draws the newest entries, each row on its island's tint. While `asking`, none says whether it is committed."""
    asking = lettering.asking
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
        canvas.sentences.append(_describe_log(node, first, lettering))
    if not asking and any("commit_index" in node.fields for node in nodes):
        y = top + pitch * len(nodes) + 9
        canvas.marks += [rect(left, y - 3.5, 7, 7, INK2, ""), centred(left + 34, y, "committed", size=8)]
        canvas.marks += [rect(left, y + 7.5, 7, 7, PAPER, INK2, "2 1.5")]
        canvas.marks.append(centred(left + 32, y + 11, "not known", size=8))


def _describe_log(node: NodeScene, first: int, lettering: Lettering) -> str:
    era = "marked" if node.id in lettering.wording.own_words else "from term"
    facts = [f"a snapshot up to entry {node.base}"] if node.base > first else []
    for index, entry in enumerate(node.log[max(0, first - node.base) :], start=max(first, node.base) + 1):
        facts.append(f"entry {index} {era} {entry_term(entry)}" if entry_term(entry) else f"entry {index}")
    if facts and not lettering.asking and "commit_index" in node.fields:
        facts.append(f"committed up to entry {node.committed}" if node.committed else "no commit known")
    return f"{node.id}'s log{f' after entry {first}' if first else ''}: {', '.join(facts) or 'empty'}."


def _cells(node: NodeScene, first: int, left: float, y: float, asking: bool) -> list[str]:
    cells, top = [], y - CELL_HEIGHT / 2
    if node.base > first:  # a snapshot is one block in place of its entries
        width = (node.base - first) * CELL_WIDTH
        cells.append(rect(left + 0.7, top, width - 1.4, CELL_HEIGHT, WASH2, INK2))
        cells.append(centred(left + width / 2, y, f"1–{node.base}" if width > CELL_WIDTH else "…", INK))
    for index, entry in enumerate(node.log[max(0, first - node.base) :], start=max(first, node.base)):
        x, term = left + (index - first) * CELL_WIDTH + 0.7, entry_term(entry)
        shape, ink = _entry_box(node, index, Box(x + 0.3, top, x + CELL_WIDTH - 1.7, top + CELL_HEIGHT), asking)
        cells.append(shape)
        if term:
            cells.append(centred(x + CELL_WIDTH / 2 - 0.7, y, str(term), ink, term < 10, 8.5 if term < 10 else 7))
    return cells
