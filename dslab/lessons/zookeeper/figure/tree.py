"""The left part of the chart: the tree with its watches, and the shared file."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from html import escape

from dslab.view.charts.marks import line, note, text_width
from dslab.view.svg import INK, INK2, MARK, MONO, PAPER, circle, n, path, rect, term_fill

from .moments import Line, Moment, Znode
from .words import short

ROW, CLOSEST, MOST_ROWS, FILE_HEIGHT = 38, 30, 8, 66
_LEFT, _INDENT, _BOX, _TAB, _LETTER = 16, 24, 28, 30, 7.3
_CELL = 34


def rows(now: Moment) -> list[Znode]:
    """Each node after its parent, and children in the order of their creation."""
    made = {one.path: place for place, one in enumerate(now.znodes)}

    def places(node: Znode) -> list[int]:
        parts = node.path.split("/")
        return [made.get("/".join(parts[:depth]), -1) for depth in range(2, len(parts) + 1)]

    return sorted(now.znodes, key=places)


def draw_tree(now: Moment, width: float, pitch: float = ROW) -> Iterator[str]:
    """A dashed box vanishes with the session of the client in its tab."""
    nodes = rows(now)
    shown = nodes[:MOST_ROWS - 1] if len(nodes) > MOST_ROWS else nodes
    middle = {"/": 26.0} | {one.path: 26.0 + pitch * row for row, one in enumerate(shown, 1)}
    yield _box(_LEFT, 26, 28, "/", "") + _eye(now, "/", _LEFT + 46, 26, width)
    ends: dict[str, float] = {}
    for node in shown:
        above, _, name = node.path.rpartition("/")
        x, y = _LEFT + _INDENT * min(node.path.count("/"), 4), middle[node.path]
        tab = _TAB * bool(node.owner)
        name = short(name, max(6, min(24, int((width - x - tab - 100) / _LETTER))))
        ends[node.path] = x + tab + 18 + _LETTER * len(name)
        yield path(f"M{n(x - 11)} {n(middle.get(above or '/', 26) + _BOX / 2)}V{n(y)}h11", MARK, 1.25)
        yield _box(x, y, ends[node.path] - x, name, node.owner)
        after = ends[node.path] + 10
        if node.data and not node.owner:
            words = f"“{short(node.data, max(4, min(16, int((width - after - 70) / 8))))}”"
            yield note(after, y + 4, words, INK2)
            after += text_width(words) + 4
        yield _eye(now, node.path, after + 14, y, width)
    for client in now.clients:
        own = [one.path for one in shown if one.owner == client.name]
        for watched in [one for one in client.watches if one in ends and own and middle[one] < middle[own[0]]]:
            eye, start = ends[watched] + 24, middle[own[0]] - 9
            yield path(f"M{n(ends[own[0]])} {n(start)}Q{n(eye)} {n(start)} {n(eye)} {n(middle[watched] + 10)}", INK2)
    if more := len(nodes) - len(shown):
        yield note(_LEFT + _INDENT, 30 + pitch * MOST_ROWS, f"and {more} more", INK2)


def _box(x: float, y: float, width: float, name: str, owner: str) -> str:
    drawn = rect(x, y - _BOX / 2, width, _BOX, PAPER, INK, "4 3" if owner else "", rx=4)
    if owner:
        drawn += note(x + _TAB / 2, y + 4, owner, bold=True, anchor="middle")
        drawn += line(x + _TAB, y - _BOX / 2, x + _TAB, y + _BOX / 2)
    return drawn + (f'<text x="{n(x + 9 + _TAB * bool(owner))}" y="{n(y + 4)}" font-size="12" font-weight="600" '
                    f'font-family="{MONO}" fill="{INK}">{escape(name, quote=False)}</text>')


def _eye(now: Moment, watched: str, x: float, y: float, width: float) -> str:
    if not (names := [one.name for one in now.clients if watched in one.watches]):
        return ""
    listed = ", ".join(names)
    choices = (f"{listed} {'watches' if len(names) == 1 else 'watch'} it", listed, f"{len(names)}×")
    words = next((one for one in choices if x + 16 + text_width(one) <= width), "")
    return (circle(x, y, 10, PAPER, INK, 1.25) + path(f"M{n(x - 6)} {n(y)}q6 -7 12 0q-6 7 -12 0z", INK, 1.25)
            + circle(x, y, 1.6, INK, "") + note(x + 16, y + 4, words, INK2))


def draw_file(lines: Sequence[Line], written: int, top: float, width: float) -> Iterator[str]:
    """A cell for each of the last lines, in the colour of its token. A refused one is struck out."""
    room = max(1, int((width - 2 * _LEFT - 30) // (_CELL + 3)))
    first = max(0, written - room)
    yield note(_LEFT, top + 14, "The file", bold=True)
    if first or not written:
        yield note(_LEFT, top + 40, f"+{first}" if first else "is empty", INK2)
    for place, one in enumerate(lines[first:written]):
        x, y = _LEFT + 30 * bool(first) + (_CELL + 3) * place, top + 23
        fill, ink = term_fill(one.ticket % 6 + 1) if one.ticket is not None and one.stored else (PAPER, INK)
        yield (rect(x, y, _CELL, 24, fill, INK, "" if one.stored else "3 2")
               + note(x + _CELL / 2, y + 16, one.client, "white" if ink == PAPER else ink, True, "middle")
               + ("" if one.stored else line(x + 1, y + 23, x + _CELL - 1, y + 1, INK2)))
        if one.ticket is not None:
            yield note(x + _CELL / 2, y + 38, f"…{one.ticket % 100:02}" if one.ticket > 9999 else str(one.ticket), INK2,
                       anchor="middle", size=11)
