"""Draws the messages that are on their way, each with its label where there is room, and a tail that shows whence."""

from __future__ import annotations

import math
from collections.abc import Callable
from itertools import takewhile
from typing import NamedTuple

from dslab.sim import MessageRecord

from ..colours import LIGHT
from ..gloss import message_classes
from ..scene import Reading
from ..svg import DANGER, INK, INK2, MARK, PAPER, circle, n, rect, term_fill
from ..words import as_written, shorten
from .canvas import Box, Canvas, centred, text_width
from .captions import Lettering
from .islands import Island, Spots
from .nodes import cross

MOST_MESSAGES, MOST_LABELS, MOST_LETTERS = 24, 8, 18
CHIP_HEIGHT, CHIP_TYPE, TAIL = 11, 8, 14
ANSWERS = ("reply", "yes", "no")


class Way(NamedTuple):
    """The stretch on which a message can be drawn: its start, its direction as a unit vector, and its length."""

    x: float
    y: float
    dx: float
    dy: float
    length: float

    def point(self, along: float) -> tuple[float, float]:
        return self.x + self.dx * along, self.y + self.dy * along


def in_flight(reading: Reading, event: int) -> list[MessageRecord]:
    """The messages that are on their way after an event, and the one that it dropped."""
    sent = takewhile(lambda record: (record.sent_event or 0) <= event, reading.messages)
    flying = [
        record
        for record in sent
        if record.end_event is None
        or record.end_event > event
        or (record.end_event == event and record.fate == "dropped")
    ]
    return flying[:MOST_MESSAGES]


def draw_messages(
    canvas: Canvas,
    reading: Reading,
    event: int,
    spots: Spots,
    islands: list[Island],
    answers: frozenset[str],
    lettering: Lettering,
) -> None:
    """Draws the messages in flight. One that is bound for another island gets no further than its own shore."""
    time, classify = reading.events[event].time_us, message_classes(reading, answers)
    tails, labels = "", 0
    for record in in_flight(reading, event):
        if record.source not in spots or record.target not in spots or record.source == record.target:
            continue
        way, stranded = _way(record, spots, islands)
        if record.end_event == event:
            along = way.length if stranded else way.length / 2
            canvas.marks.append(cross(*way.point(along)))
            tails += _tail(way, along, 3)
            canvas.sentences.append(f"A message from {record.source} to {record.target} is lost.")
            continue
        shape, term = classify(record)
        gone = (time - record.sent_us) / max(1, record.due_us - record.sent_us)
        along = way.length * min(0.75, max(0.35, gone))
        label, tint = lettering.wording.label(record), lettering.tints.of_message(record) if lettering.tints else 0
        if not label or shape == "heartbeat" or (shape == "yes" and _answers_heartbeat(reading, record, classify)):
            shape, label = "heartbeat", ""
        else:
            label = ("✓ " if shape == "yes" else "") + shorten(as_written(label), MOST_LETTERS)
        state = "Forged and in transit" if shape == "forged" else "In transit"
        canvas.sentences.append(f"{state} from {record.source} to {record.target}: {label or 'a routine message'}.")
        width = text_width(label, CHIP_TYPE) + 7
        if label and labels < MOST_LABELS and (found := _claim_place(canvas, way, along, width)) is not None:
            canvas.marks.append(_chip(*way.point(found), width, label, shape, term, tint))
            tails += _tail(
                way, found, min(width / 2 / max(0.01, abs(way.dx)), CHIP_HEIGHT / 2 / max(0.01, abs(way.dy)))
            )
            labels += 1
        else:
            found = _claim_place(canvas, way, along, 5, 5)
            along = along if found is None else found
            canvas.lines.append(_dot(*way.point(along), shape, term, tint))
            tails += _tail(way, along, 0)
    if tails:
        canvas.lines.insert(0, f'<path d="{tails}" fill="{MARK}" fill-opacity=".45"/>')


def _answers_heartbeat(
    reading: Reading, record: MessageRecord, classify: Callable[[MessageRecord], tuple[str, int]]
) -> bool:
    heard = None if record.sent_event is None else reading.events[record.sent_event].message
    return heard is not None and classify(reading.messages[heard])[0] == "heartbeat"


def _way(record: MessageRecord, spots: Spots, islands: list[Island]) -> tuple[Way, bool]:
    """A message's way, and whether it ends at a shore. It keeps to the right, so that a reply hides no request."""
    a, b = spots[record.source], spots[record.target]
    distance = math.hypot(b.x - a.x, b.y - a.y) or 1
    dx, dy = (b.x - a.x) / distance, (b.y - a.y) / distance
    length = distance - a.r - b.r
    home, goal = (next((i for i in islands if end in i.nodes), None) for end in (record.source, record.target))
    stranded = home is not None and goal is not None and home is not goal
    if home is not None and stranded:
        across = ((home.box.right if dx > 0 else home.box.left) - a.x) / dx if dx else math.inf
        down = ((home.box.bottom if dy > 0 else home.box.top) - a.y) / dy if dy else math.inf
        length = min(across, down) - a.r
    return Way(a.x + dx * a.r - dy * 3, a.y + dy * a.r + dx * 3, dx, dy, max(1, length)), stranded


def _claim_place(canvas: Canvas, way: Way, along: float, width: float, height: float = CHIP_HEIGHT) -> float | None:
    """Takes the free place on a way that is nearest to `along`; None if there is none."""
    places = sorted((way.length * step / 12 for step in range(2, 11)), key=lambda place: abs(place - along))
    return next((place for place in places if canvas.claim(Box.around(*way.point(place), width + 1, height + 1))), None)


def _tail(way: Way, along: float, behind: float) -> str:
    """Path data for a wedge that begins this far `behind` the middle of a message."""
    x, y = way.point(along - behind + 1)
    length = max(4, min(TAIL, along - behind))
    corner = f"M{n(x - 2 * way.dy)} {n(y + 2 * way.dx)}l{n(4 * way.dy)} {n(-4 * way.dx)}"
    return f"{corner}l{n(-length * way.dx - 2 * way.dy)} {n(-length * way.dy + 2 * way.dx)}z"


def _chip(x: float, y: float, width: float, label: str, shape: str, term: int, tint: int) -> str:
    """A request is solid, an answer hollow, and an entry has the colour and the corners of its cell in the log."""
    fill, stroke, ink, corner = INK2, "", PAPER, CHIP_HEIGHT / 2
    if tint:
        ink, fill = LIGHT.tint(tint)
        stroke = DANGER if shape == "forged" else ink
    elif shape == "entry":
        (fill, ink), stroke, corner = term_fill(term), "" if term else INK, 2
    elif shape == "forged":
        fill, stroke, ink = PAPER, DANGER, DANGER
    elif shape in ANSWERS:
        fill, stroke, ink = PAPER, INK, INK
    chip = rect(x - width / 2, y - CHIP_HEIGHT / 2, width, CHIP_HEIGHT, fill, stroke, rx=corner)
    return chip + centred(x, y, label, ink, size=CHIP_TYPE)


def _dot(x: float, y: float, shape: str, term: int, tint: int) -> str:
    if shape == "heartbeat":
        return circle(x, y, 1.8, MARK, "")
    if tint:
        return circle(x, y, 2.6, term_fill(tint)[0], DANGER if shape == "forged" else "")
    if shape == "entry" and term:
        return rect(x - 3, y - 3, 6, 6, term_fill(term)[0], "", rx=1)
    if shape == "forged":
        return circle(x, y, 2.6, PAPER, DANGER)
    return circle(x, y, 2.4, PAPER) if shape in ANSWERS else circle(x, y, 2.6, INK2, "")
