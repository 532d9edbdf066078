"""Draws ZooKeeper's tree or Kafka's partitions beside a cluster, in place of the servers' logs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..scene import NodeScene, Scene, index_of
from ..svg import DANGER, INK, INK2, PAPER, rect, term_fill
from ..words import shorten
from .canvas import Box, Canvas, centred, text_width

SERVICE_WIDTH, ROW_HEIGHT, NAME_WIDTH = 126, 14, 18
CELLS, MOST_ZNODES = 6, 8

Cell = tuple[str, int, bool]  # its text, the number of its colour, and whether it is filled
Row = tuple[str, list[Cell]]


def service_rows(scene: Scene, asking: bool) -> list[Row]:
    """Returns the rows to draw; there are none for other systems."""
    nodes = list(scene.nodes.values())
    return [*_tree_rows(nodes), *_file_rows(nodes, scene.clients), *_partition_rows(nodes, asking)]


def draw_service(canvas: Canvas, rows: list[Row], box: Box) -> None:
    """Draws as many rows as fit. A cell without a colour is red, since it was lost or refused."""
    room = int(box.height // ROW_HEIGHT)
    if len(rows) > room:
        rows = [*rows[: room - 1], ("…", [])]
    pitch = (box.width - NAME_WIDTH) / CELLS
    for number, (name, cells) in enumerate(rows):
        y = box.y + (number - (len(rows) - 1) / 2) * ROW_HEIGHT
        values = ", ".join(_describe_cell(name, *cell) for cell in cells)
        canvas.sentences.append(": ".join(filter(None, [name, values])))
        name = shorten(name, 4 if cells else 22)
        canvas.marks.append(centred(box.left + text_width(name) / 2, y, name, INK))
        for column, (text, colour, is_filled) in enumerate(cells):
            x = box.left + NAME_WIDTH + column * pitch
            edge, ink = term_fill(colour) if colour else (DANGER, INK2)
            fill, ink, dashes = (edge, ink, "") if is_filled else (PAPER, INK, "2 1.5")
            canvas.marks.append(rect(x + 1, y - 6, pitch - 2, 12, fill, edge, dashes))
            canvas.marks.append(centred(x + pitch / 2, y, shorten(text, 3), ink, size=8))


def _describe_cell(row: str, text: str, colour: int, is_filled: bool) -> str:
    if is_filled or row == "lost":
        return text
    return f"{text} ({'above the high-water mark' if colour else 'rejected'})"


def _items(value: Any) -> list[Any]:
    """Returns the items of a list, or a record's values in order."""
    if isinstance(value, dict):
        return [item for name, item in value.items() if name != "@"]
    return list(value) if isinstance(value, (list, tuple)) else []


def _records(value: Any, length: int) -> list[list[Any]]:
    """Returns the first values of each item that has enough of them."""
    return [row[:length] for row in map(_items, _items(value)) if len(row) >= length]


def _table(node: NodeScene, field: str) -> dict[str, Any]:
    value = node.fields.get(field)
    return {str(key): item for key, item in value.items()} if isinstance(value, dict) else {}


def _tree_rows(nodes: list[NodeScene]) -> Iterator[Row]:
    keepers = [node for node in nodes if node.fields.get("tree") is not None]
    if not keepers:
        return
    server = max(keepers, key=lambda node: (node.leads, node.term, node.committed))
    by_path = [[path, *_items(znode)] for path, znode in _table(server, "tree").items()]
    znodes = _records(by_path or server.fields["tree"], 4)
    for path, _, _, owner in znodes[:MOST_ZNODES]:
        name = str(path) if len(str(path)) <= 15 else f"{str(path)[:10]}…{str(path)[-3:]}"
        yield f"{name} ({owner})" if owner else name, []
    if len(znodes) > MOST_ZNODES:
        yield f"and {len(znodes) - MOST_ZNODES} more", []


def _file_rows(nodes: list[NodeScene], clients: list[str]) -> Iterator[Row]:
    lines = [line for node in nodes for line in _records(node.fields.get("lines"), 4)]
    cells = [
        (str(client), clients.index(client) + 1 if stored and client in clients else 0, bool(stored))
        for client, _, _, stored in lines[-2 * CELLS :]
    ]
    for first in range(0, len(cells), CELLS):
        yield "" if first else "file", cells[first : first + CELLS]


def _partition_rows(nodes: list[NodeScene], asking: bool) -> Iterator[Row]:
    partitions: dict[str, dict[NodeScene, list[list[Any]]]] = {}
    for node in nodes:
        for name, log in _table(node, "logs").items():
            partitions.setdefault(name, {})[node] = _records(log, 3)
    keys = sorted({str(key) for logs in partitions.values() for log in logs.values() for _, key, _ in log if key})
    for name, logs in sorted(partitions.items()):
        first = max(0, max(map(len, logs.values())) - CELLS)
        title = f"partition {name}" if name.isdigit() else name
        yield f"{title}, from {first}" if first else title, []
        for broker, log in logs.items():
            high_water = index_of(_table(broker, "high_water").get(name))
            cells = []
            for offset, (epoch, key, value) in enumerate(log[first:], start=first):
                colour = keys.index(str(key)) if key else index_of(epoch)
                cells.append(("" if value is None else str(value), colour + 1, offset < high_water))
            yield broker.id, cells
        lost = _lost_values(nodes, name, [entry[1:] for log in logs.values() for entry in log])
        if lost and not asking:
            yield "lost", [(str(value), 0, False) for value in lost[:CELLS]]


def _lost_values(nodes: list[NodeScene], partition: str, stored: list[list[Any]]) -> list[Any]:
    """Returns the losses that a real run reports, or else what was acknowledged and is in no log."""
    if reports := [_records(_table(node, "lost").get(partition), 3) for node in nodes if "lost" in node.fields]:
        return [value for _, _, value in max(reports, key=len)]
    acked = [order for node in nodes for order in _records(node.fields.get("acked"), 4)]
    return [value for name, _, key, value in acked if str(name) == partition and [key, value] not in stored]
