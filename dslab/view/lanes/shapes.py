"""Draws the marks of a layout as SVG, in the light theme's colours."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.view.charts.marks import arrow, cross, line, note
from dslab.view.colours import GOLD, LIGHT
from dslab.view.still.nodes import EMBLEMS
from dslab.view.svg import DANGER, INK, INK2, MARK, PAPER, WASH2, circle, n, path, rect

from .layout import GUTTER, Layout
from .marks import Arrow, Head, Mark, Span, Text
from .space import Segment
from .text import FONT_SIZE, LINE_HEIGHT, text_width

HEAD_HEIGHT = 28
PAINTING_ORDER = ("rule", "time", "arrow", "label", "note", "cross")
LANE_DASHES = {"down": "1.5 5", "paused": "7 4"}


def centred_lines(x: float, top: float, lines: Sequence[str], ink: str, bold: bool = False) -> str:
    """Draws lines of text in which nothing is markup."""
    return "".join(
        note(x, top + 10.3 + LINE_HEIGHT * row, text, ink, bold, "middle", FONT_SIZE) for row, text in enumerate(lines)
    )


class Shapes:
    """Draws the part of a layout between `top` and `bottom`, stretched to a width.

    Lines are cut at the top, and texts that reach above it are left out. A clip path would need an id, which other
    pictures on the page might have too.
    """

    def __init__(self, layout: Layout, width: float, top: int, bottom: int) -> None:
        self._layout, self._width, self._top, self._bottom = layout, width, top, bottom
        self.stretch = width / layout.width

    def head(self, head: Head, guilty: bool) -> str:
        x, half = head["x"] * self.stretch, max(HEAD_HEIGHT, text_width(head["name"], True, 13) + 9) / 2
        radius = 5 if head["client"] else HEAD_HEIGHT / 2
        ring = rect(x - half - 3, 3, 2 * half + 6, HEAD_HEIGHT + 6, DANGER, "", rx=radius + 3) if guilty else ""
        disc = rect(x - half, 6, 2 * half, HEAD_HEIGHT, WASH2, "" if guilty else INK, rx=radius)
        return ring + disc + note(x, 24.5, head["name"], INK, True, "middle", 13)

    def emblem(self, head: Head, name: str) -> str:
        place = f"translate({n(head['x'] * self.stretch)} 12)scale(0.6)"
        return f'<g transform="{place}">{path(EMBLEMS[name], INK, 1.5, fill=GOLD)}</g>'

    def lanes(self) -> str:
        """Draws the grounds of partitions, the lanes on them, and the other spans on the lanes."""
        spans = self._layout.spans
        grounds = [self._span(span) for span in spans if span["kind"] == "apart"]
        places = [x * self.stretch for x in self._layout.x.values()]
        lanes = [line(x, self._top, x, self._bottom, LIGHT.grey("line2"), 2) for x in places]
        return "".join([*grounds, *lanes, *(self._span(span) for span in spans if span["kind"] != "apart")])

    def _span(self, span: Span) -> str:
        x, kind = self._layout.x[span["node"]] * self.stretch, span["kind"]
        top, bottom = max(span["y1"], self._top), self._bottom if span["y2"] is None else span["y2"]
        if bottom <= top:
            return ""
        if kind == "apart":
            width = self._layout.pitch * self.stretch
            ground = rect(x - width / 2, top, width, bottom - top, LIGHT.island(span["side"])[1], "", rx=0)
            return f'<g opacity="0.2">{ground}</g>'
        if kind == "waits":
            return line(x, top, x, bottom, MARK, 6)
        erased = line(x, top, x, bottom, PAPER, 4)
        return erased if kind == "absent" else erased + line(x, top, x, bottom, INK, 2, LANE_DASHES[kind])

    def marks(self, marks: Sequence[Mark]) -> str:
        return "".join(map(self._mark, sorted(marks, key=lambda mark: PAINTING_ORDER.index(mark["kind"]))))

    def _mark(self, mark: Mark) -> str:
        if mark["kind"] == "arrow":
            return self._arrow(mark) if mark["y2"] > self._top + 4 else ""
        if mark["y"] < self._top + (5 if mark["kind"] in ("time", "cross") else 0):
            return ""
        if mark["kind"] == "rule":
            return line(GUTTER * self.stretch, mark["y"], self._width - 1, mark["y"])
        if mark["kind"] == "time":
            return note(GUTTER * self.stretch / 2, mark["y"] + 3.5, mark["text"], INK2, anchor="middle", size=FONT_SIZE)
        if mark["kind"] == "cross":
            return cross(mark["x"] * self.stretch, mark["y"])
        return self._text(mark)

    def _text(self, mark: Text) -> str:
        ink, ground = LIGHT.tint(mark["tint"])
        if mark["style"] == "state":
            edge = ink
        elif mark["style"] == "refusal":
            ink, ground, edge = DANGER, PAPER, ""
        elif mark["style"] == "tally":
            ink, ground, edge = INK, PAPER, GOLD
        elif mark["style"] != "fault":
            ground, edge = PAPER, ""
        elif mark["kind"] == "label":
            ground, edge = PAPER, DANGER
        else:
            ink, ground, edge = PAPER, INK, ""
        x, padding = mark["x"] * self.stretch, (mark["h"] - LINE_HEIGHT * len(mark["lines"])) / 2
        plate = rect(x - mark["w"] / 2, mark["y"], mark["w"], mark["h"], ground, edge, rx=5)
        return plate + centred_lines(x, mark["y"] + padding, mark["lines"], ink, mark["style"] in ("state", "fault"))

    def _arrow(self, mark: Arrow) -> str:
        return self.message(Segment(mark["x1"], mark["y1"], mark["x2"], mark["y2"]), mark["tint"], mark["style"])

    def message(self, segment: Segment, tint: int, style: str, flying: bool = False) -> str:
        """Draws the line of a message, with a dot at its origin. It ends in a ring while it is on its way."""
        ink = LIGHT.tint(tint)[0]
        x1, y1, x2, y2 = segment.x1 * self.stretch, segment.y1, segment.x2 * self.stretch, segment.y2
        drawn = circle(x1, y1, 2.5, ink, "") if y1 >= self._top else ""
        if y1 < self._top:
            x1, y1 = x1 + (x2 - x1) * (self._top - y1) / (y2 - y1), self._top
        thickness = 2.6 if style == "forged" else 1.4
        if x1 == x2 and not flying:
            drawn += path(f"M{n(x1)} {y1}c22 0 22 {y2 - y1} 0 {y2 - y1}", ink, thickness)
            drawn += arrow(x2 + 7, y2 - 2, x2, y2, ink)
        else:
            drawn += line(x1, y1, x2, y2, ink, thickness, "4 3" if style == "lost" else "")
            if flying:
                drawn += circle(x2, y2, 4, PAPER, ink, 2)
            elif style != "lost":
                drawn += arrow(x1, y1, x2, y2, ink)
        return f'<g opacity="0.25">{drawn}</g>' if style == "faint" else drawn
