"""Keeps track of the room that marks have taken, and finds free places for labels."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict, deque
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from .text import LINE_HEIGHT, text_width, wrap_parts

BAND = 32  # px; boxes are filed by height, so a search costs the same however long the run is
LABEL_REACH = 130  # px above an arrow's tip; a label that is farther up would soon scroll away
LABEL_SHARES = (0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78, 0.14, 0.86)
RECENT_ARROWS = 16


class Box(NamedTuple):
    """A rectangle, by its edges in px."""

    left: int
    top: int
    right: int
    bottom: int


class Segment(NamedTuple):
    """The line of a message, from its origin to its tip."""

    x1: int
    y1: int
    x2: int
    y2: int

    @property
    def tip(self) -> Box:
        """The room for the arrowhead. A steep arrow needs more, to come out from under the notes of its target."""
        is_steep = self.y2 - self.y1 > abs(self.x2 - self.x1) > 0
        return Box(self.x2 - 4, self.y2 - (14 if is_steep else 4), self.x2 + 4, self.y2 + 3)

    def crosses(self, box: Box) -> bool:
        x1, y1, x2, y2 = self
        if y2 <= box.top or y1 >= box.bottom:
            return False
        slope = (x2 - x1) / (y2 - y1)
        enters, leaves = x1 + slope * max(0, box.top - y1), x2 - slope * max(0, y2 - box.bottom)
        return min(enters, leaves) < box.right and max(enters, leaves) > box.left


class Plate(NamedTuple):
    """A text in lines, and the size of the box around them."""

    text: str
    lines: tuple[str, ...]
    width: int
    height: int


@lru_cache(maxsize=1024)
def make_plate(parts: tuple[str, ...], width: int, most_lines: int, bold: bool, padding: int) -> Plate:
    """Wraps the parts of a text. The plate widens before it takes a third line, and doubles before a word is cut."""
    text = ", ".join(parts)
    for allowed in (width, width * 4 // 3, width * 2):
        lines = wrap_parts(parts, allowed, most_lines, bold)
        if " ".join(lines) == text and (len(lines) < 3 or allowed > width):
            break
    widest = max(text_width(line, bold) for line in lines)
    return Plate(text, lines, widest + widest % 2 + 2 * padding, LINE_HEIGHT * len(lines) + padding - 1)


class Space:
    """The room between `left` and `right`, with lanes at these x. `bottom` is the lowest point taken."""

    def __init__(self, left: int, right: int, lanes: Sequence[int]) -> None:
        self.left, self.right, self.lanes = left, right, sorted(lanes)
        self.bottom = 0
        self.arrows: deque[Segment] = deque(maxlen=RECENT_ARROWS)
        self._texts: defaultdict[int, list[Box]] = defaultdict(list)
        self._tips: defaultdict[int, list[Box]] = defaultdict(list)

    def box_at(self, x: float, top: float, plate: Plate) -> Box:
        """Returns the box of a plate that is centred on x, as far as the edges allow."""
        left = max(self.left, min(round(x) - plate.width // 2, self.right - plate.width - 1))
        return Box(left, round(top), left + plate.width, round(top) + plate.height)

    def take(self, box: Box, tip: bool = False) -> None:
        """Reserves a box, for a text or for an end of an arrow."""
        bands = self._tips if tip else self._texts
        for band in range(box.top // BAND, box.bottom // BAND + 1):
            bands[band].append(box)
        self.bottom = max(self.bottom, box.bottom)

    def covers_text(self, box: Box) -> bool:
        return _overlap(box, self._texts) > 0

    def is_free(self, box: Box) -> bool:
        return not _overlap(box, self._texts) and not _overlap(box, self._tips)

    def first_free(self, x: int, top: int, plate: Plate) -> Box:
        """Returns the highest free box on x that is not above `top`."""
        box = self.box_at(x, top, plate)
        while depth := _overlap(box, self._texts) or _overlap(box, self._tips):
            top += depth + depth % 2
            box = self.box_at(x, top, plate)
        return box

    def place_label(self, plate: Plate, arrow: Segment, near_tip: bool = False) -> Box | None:
        """Returns the free box on an arrow that covers the fewest arrows and lanes, nearest to its middle or tip."""
        x1, y1, x2, y2 = arrow
        reach = min(1, LABEL_REACH / (y2 - y1))
        others = [other for other in self.arrows if other.y2 > y1 - plate.height]
        best, least = None, 0
        for share in sorted(LABEL_SHARES, reverse=True) if near_tip else LABEL_SHARES:
            back = (1 - share) * reach
            box = self.box_at(x2 - (x2 - x1) * back, y2 - (y2 - y1) * back - plate.height / 2, plate)
            hides_tip = box.left - 9 < x2 < box.right + 9 and box.bottom > y2 - 7
            hides_origin = box.left - 4 < x1 < box.right + 4 and box.top < y1 + 3
            if hides_tip or hides_origin or box.top < 0:
                continue
            cost = bisect_left(self.lanes, box.right) - bisect_right(self.lanes, box.left)
            if (best and cost >= least) or not self.is_free(box):
                continue
            cost += 2 * sum(other.crosses(box) for other in others)
            if not cost:
                return box
            if best is None or cost < least:
                best, least = box, cost
        return best


def _overlap(box: Box, bands: dict[int, list[Box]]) -> int:
    """Returns how far a box must move down to clear the first one that it touches; 0 if it touches none."""
    left, top, right, bottom = box
    for band in range(top // BAND, bottom // BAND + 1):
        for other_left, other_top, other_right, other_bottom in bands.get(band, ()):
            if top <= other_bottom and other_top <= bottom and left < other_right + 2 and other_left < right + 2:
                return other_bottom - top + 1
    return 0
