"""Places a worked run. Time goes down and is not to scale, but a later event never stands above an earlier one."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import product
from math import sqrt
from typing import NamedTuple

from dslab.sim import Event, MessageRecord
from dslab.view.lanes.space import LABEL_SHARES, Box, Segment
from dslab.view.lanes.text import FONT_SIZE, text_width, wrap

from .run import Note, WorkedRun

# All in the units of the SVG.
WIDTH, HEAD, FONT, LINE = 800, 40, 16, 19
MEASURED_FONT = 15  # DejaVu Sans of this size is as wide as the fonts that readers get
FALL, GAP, LOG_HEIGHT, CELL = 30, 9, 26, 4
TIP, DETOUR = 5, 48  # the room for an arrowhead; how much farther an arrow may fall to pass a box
ONE_LANE = 6  # the cells that a label hides where it crosses a lane
MOST_TRIES = 30

Cells = set[tuple[int, int]]


class Arrow(NamedTuple):
    """A message, whose `fate` within the figure is "delivered", "dropped" or "in flight"."""

    record: MessageRecord
    fate: str
    x1: float
    y1: float
    x2: float
    y2: float


class Strip(NamedTuple):
    """A rectangle around x, y that is turned to the direction (cos, sin), and the lines of text in it."""

    x: float
    y: float
    width: float
    height: float
    cos: float = 1
    sin: float = 0
    lines: tuple[str, ...] = ()

    def cells(self) -> Cells:
        """Returns the cells of a grid that it covers."""
        x, y, width, height, cos, sin, _ = self
        along, across = (range(-int(size / 2), int(size / 2) + 1, CELL - 1) for size in (width, height))
        return {(int(x + a * cos - b * sin) // CELL, int(y + a * sin + b * cos) // CELL) for a in along for b in across}


def width_of(text: object, bold: bool = False) -> int:
    return text_width(str(text), bold, MEASURED_FONT)


def entry_widths(note: Note) -> list[int]:
    return [width_of(text) + 12 for _, text in note.log]


def lay_out(run: WorkedRun) -> Layout:
    """Lets arrows fall farther until each label has room. Raises ValueError if one never has."""
    extra_fall: Counter[int] = Counter()
    for _ in range(MOST_TRIES):
        layout = Layout(run, extra_fall)
        if not (crowded := layout.place_labels()):
            return layout
        extra_fall.update(dict.fromkeys(crowded, GAP))
    raise ValueError(f'the label "{run.labels[crowded[0]]}" does not fit: shorten it, or draw fewer messages')


class Layout:
    """Holds `boxes` and `dividers` by the ids of events, and `arrows` and `labels` by those of messages."""

    def __init__(self, run: WorkedRun, extra_fall: Counter[int]) -> None:
        self.run, self._extra_fall = run, extra_fall
        self.pitch = (WIDTH - 24) // len(run.lanes)
        self.x = {node: 20 + self.pitch * place + self.pitch // 2 for place, node in enumerate(run.lanes)}
        self.boxes: dict[int, tuple[Box, tuple[str, ...]]] = {}
        self.dividers: dict[int, int] = {}
        self.arrows: dict[int, Arrow] = {}
        self.labels: dict[int, Strip] = {}
        self._floors = dict.fromkeys(run.lanes, HEAD)  # the lowest point in use on each lane
        self._origins: dict[int, int] = {}  # of the messages on their way
        self._y, self._time_us = HEAD, -1
        self._last_arrival: dict[str, tuple[int, str]] = {}
        sent = defaultdict(list)
        for number in run.labels:
            sent[run.trace.messages[number].sent_event].append(number)
        for event in run.events:
            self._add_divider(event.id)
            if event.kind == "drop" and event.message in self._origins:
                self._add_arrow(event.message, "dropped", self._floors[run.trace.messages[event.message].target] + GAP)
            if event.node in self.x and (event.id in run.notes or sent[event.id] or event.message in self._origins):
                self._add_event(event, event.node)
            for number in sent[event.id]:
                record = run.trace.messages[number]
                original = number if record.copy_of is None else record.copy_of
                self._origins[number] = self._origins.get(original, self._floors[record.source])
        for number in list(self._origins):
            self._add_arrow(number, "in flight", max(self._floors.values()))
        self._add_divider(run.events[-1].id + 1)
        self.height = self._bottom() + 14

    def _bottom(self) -> int:
        return max([*self._floors.values(), *(int(arrow.y2) for arrow in self.arrows.values())])

    def _add_divider(self, event: int) -> None:
        if event in self.run.dividers:
            self.dividers[event] = self._bottom() + LINE
            self._floors = dict.fromkeys(self.x, self.dividers[event] + GAP)

    def _add_event(self, event: Event, node: str) -> None:
        y = max(self._y + (GAP if event.time_us > self._time_us else 0), self._floors[node] + GAP)
        if event.message in self._origins:
            arrival = event.time_us, self.run.labels[event.message]
            if self._last_arrival.get(node) == arrival:  # equal messages may end in one point
                y = max(self._y, self._floors[node])
            self._last_arrival[node] = arrival
            y = self._add_arrow(event.message, "delivered", y)
        elif event.id not in self.run.notes and (event.kind == "write" or event.time_us == self._time_us):
            y = max(self._y, self._floors[node])
        self._y, self._time_us, self._floors[node] = y, event.time_us, y
        if note := self.run.notes.get(event.id):
            self._last_arrival.pop(node, None)
            lines = _wrap(f"{note.rule} {note.text}".strip(), self.pitch - 36)
            width = max([sum(entry_widths(note)), *(width_of(line) + len(note.rule) for line in lines)])
            if width > self.pitch - 14:
                raise ValueError(
                    f'the note "{note.text}" is wider than {node}\'s lane: shorten its `text` or `log` argument'
                )
            y += TIP if event.message in self.arrows else 0
            self._floors[node] = y + LINE * len(lines) + (LOG_HEIGHT if note.log else 0) + 7
            half = width // 2 + 7
            self.boxes[event.id] = Box(self.x[node] - half, y, self.x[node] + half, self._floors[node]), lines

    def _add_arrow(self, number: int, fate: str, least_y: int) -> int:
        record, y1 = self.run.trace.messages[number], self._origins.pop(number)
        x1, x2 = self.x[record.source], self.x[record.target]
        if fate != "delivered":
            x2 += 26 if x2 < x1 else -26
        y2 = max(least_y, y1 + FALL + self._extra_fall[number])
        boxes = [box for box, _ in self.boxes.values()]
        y2 = min(range(y2, y2 + DETOUR, 3), key=lambda y: sum(map(Segment(x1, y1, x2, y - 4).crosses, boxes)))
        self.arrows[number] = Arrow(record, fate, x1, y1, x2, y2)
        if fate == "dropped":
            self._floors[record.target] = y2 + 2
        return y2

    def place_labels(self) -> list[int]:
        """Returns the first messages whose label has no room. Equal messages of one moment may share a label."""
        taken = [Strip(WIDTH / 2, y, WIDTH, LINE) for y in (HEAD - LINE, self.height + GAP, *self.dividers.values())]
        taken += [Strip(arrow.x2, arrow.y2, 12, 10) for arrow in self.arrows.values()]
        for event, ((left, top, right, bottom), _) in self.boxes.items():
            taken.append(Strip((left + right) / 2, (top + bottom) / 2, right - left, bottom - top))
            if self.run.notes[event].step:
                taken.append(Strip(left - 8, top + 13, 22, 22))
        blocked = set().union(*(strip.cells() for strip in taken))
        lines = {number: _line(arrow).cells() for number, arrow in self.arrows.items()}
        inked = set().union(*lines.values())
        lanes = {(x // CELL, y) for x in self.x.values() for y in range(self.height // CELL)}
        fans = defaultdict(list)
        for number, arrow in self.arrows.items():
            if text := self.run.labels[number]:
                fans[text, arrow.record.sent_us].append(number)
        repeats = [(text, [number], ONE_LANE) for (text, _), fan in fans.items() for number in fan if len(fan) < 5]
        # A label may hide a few cells of other lines, and more once its arrow has fallen farther in vain.
        needed = [(text, fan, ONE_LANE + 4 + 3 * self._extra_fall[fan[0]]) for (text, _), fan in fans.items()]
        for text, fan, allowed in needed + repeats:
            choices: list[tuple[int, int, int, Strip]] = []
            for number in (number for number in fan if number not in self.labels):
                for strip in _places(self.arrows[number], text):
                    if blocked.isdisjoint(cells := strip.cells()):
                        hidden = 3 * len((cells & inked) - lines[number]) + len(cells & lanes)
                        choices.append((hidden, len(choices), number, strip))
                        if not hidden:
                            break
            if choices and min(choices)[0] <= allowed:
                _, _, number, strip = min(choices)
                self.labels[number] = strip
                blocked |= strip._replace(width=strip.width + GAP, height=strip.height + 2).cells()
            elif (text, fan, allowed) in needed:
                return fan
        return []


def _wrap(text: str, width: float) -> tuple[str, ...]:
    """Breaks a text at its own line ends and where it is too wide. No word is cut."""
    limit = max([int(width * FONT_SIZE / MEASURED_FONT), *map(text_width, text.split())])
    return tuple(line for piece in text.splitlines() for line in wrap(piece, limit, len(piece)))


def _line(arrow: Arrow) -> Strip:
    """Returns the arrow's line from left to right."""
    (x1, y1), (x2, y2) = sorted([(arrow.x1, arrow.y1), (arrow.x2, arrow.y2)])
    length = sqrt((x2 - x1) ** 2 + (y2 - y1) ** 2)
    return Strip((x1 + x2) / 2, (y1 + y2) / 2, length, 0, (x2 - x1) / length, (y2 - y1) / length)


def _places(arrow: Arrow, text: str) -> Iterator[Strip]:
    """Yields the places for a label along its arrow: first above it, and from the middle outwards."""
    x, y, length, _, cos, sin, _ = _line(arrow)
    lines = _wrap(text, length - 30)
    width, height = max(map(width_of, lines), default=0), (FONT + 1) * len(lines)
    for side, share in product((-1, 1), (*LABEL_SHARES, 0.05, 0.95)):
        along, across = (share - 0.5) * (length - width), side * (height / 2 + 2.5)
        yield Strip(x + along * cos - across * sin, y + along * sin + across * cos, width, height, cos, sin, lines)
