"""The output of the layout, in the form in which the browser gets it.

`e` is the event from which on a thing shows, and `m` the id of its message. An x is in px of the layout's width, and
stretches with the picture. A y is in px below the heads. Tint 0 is plain.
"""

from __future__ import annotations

from typing import Literal, NotRequired, TypedDict

from .space import Box, Plate


class Head(TypedDict):
    """The top of a lane. `name` and `role` are shortened to fit."""

    node: str
    name: str
    x: int
    client: bool
    role: str


class Arrow(TypedDict):
    """A message that has ended; a loop if x1 equals x2. `style` is "", "lost", "forged" or "faint"."""

    kind: Literal["arrow"]
    e: int
    m: int
    x1: int
    y1: int
    x2: int
    y2: int
    tint: int
    style: str


class Cross(TypedDict):
    """The end of a lost message."""

    kind: Literal["cross"]
    e: int
    m: int
    x: int
    y: int


class Text(TypedDict):
    """The label of a message, or a note on a lane or on a rule. x is its centre and y its top.

    `style` is "" or "fault" for a label, and "state", "fault", "quiet", "tally" or "refusal" for a note. A text that
    was shortened has all its words as `title`. A calm lab tones down a state once its lane has a later one, unless it
    `stays_bold`.
    """

    kind: Literal["label", "note"]
    e: int
    m: NotRequired[int]
    node: NotRequired[str | None]
    x: int
    y: int
    w: int
    h: int
    lines: list[str]
    tint: int
    style: str
    title: NotRequired[str]
    stays_bold: NotRequired[bool]


def text_mark(kind: Literal["label", "note"], event: int, plate: Plate, box: Box, tint: int, style: str) -> Text:
    """Returns the mark of a plate that has found its place."""
    mark = Text(
        kind=kind,
        e=event,
        x=(box.left + box.right) // 2,
        y=box.top,
        w=plate.width,
        h=plate.height,
        lines=list(plate.lines),
        tint=tint,
        style=style,
    )
    if " ".join(plate.lines) != plate.text:
        mark["title"] = plate.text
    return mark


class Rule(TypedDict):
    """A line across all lanes, where the network changes."""

    kind: Literal["rule"]
    e: int
    y: int


class Time(TypedDict):
    """A time in the gutter."""

    kind: Literal["time"]
    e: int
    y: int
    text: str


Mark = Arrow | Cross | Text | Rule | Time


class Span(TypedDict):
    """A stretch of a lane. Before the event `end`, it reaches to the present."""

    kind: str
    node: str
    e: int
    y1: int
    end: int | None
    y2: int | None
    side: int


class FlyingLabel(TypedDict):
    """The label of a message on its way, and its width. It is bold if it tells of a `fault`."""

    e: int
    text: str
    w: int
    fault: bool


class Flight(FlyingLabel):
    """A message that is on its way until the event `end`. `changes` are its later labels."""

    m: int
    end: int | None
    x1: int
    y1: int
    x2: int
    tint: int
    style: str
    changes: NotRequired[list[FlyingLabel]]


class Recall(TypedDict):
    """What a head says from event e on. Without a node, it lists the faults so far, once y has scrolled away."""

    e: int
    node: str | None
    y: int
    lines: list[str]
    tint: int
    fault: bool
