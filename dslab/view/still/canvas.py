"""Collects the shapes of a still picture, and knows which room they have taken."""

from __future__ import annotations

from html import escape
from typing import NamedTuple

from ..description import describe
from ..svg import INK2, n

TYPE_SIZE, LINE_HEIGHT = 8.5, 10.5
MONO_LETTER = 0.61 * TYPE_SIZE


class Box(NamedTuple):
    """An upright rectangle."""

    left: float
    top: float
    right: float
    bottom: float

    @classmethod
    def around(cls, x: float, y: float, width: float, height: float) -> Box:
        return cls(x - width / 2, y - height / 2, x + width / 2, y + height / 2)

    @property
    def x(self) -> float:
        return (self.left + self.right) / 2

    @property
    def y(self) -> float:
        return (self.top + self.bottom) / 2

    @property
    def width(self) -> float:
        return self.right - self.left

    @property
    def height(self) -> float:
        return self.bottom - self.top

    def meets(self, other: Box) -> bool:
        across = self.left < other.right and other.left < self.right
        return across and self.top < other.bottom and other.top < self.bottom

    def contains(self, other: Box) -> bool:
        across = self.left <= other.left and other.right <= self.right
        return across and self.top <= other.top and other.bottom <= self.bottom


class Canvas:
    """Shapes in three layers, from `ground` to `marks`, within `box`, and `sentences` that say what they show."""

    def __init__(self, box: Box) -> None:
        self.box = box
        self.ground: list[str] = []
        self.lines: list[str] = []
        self.marks: list[str] = []
        self.sentences: list[str] = []
        self.taken: list[tuple[str, Box]] = []

    def take(self, box: Box, owner: str = "") -> None:
        """Takes room, whether it is free or not. `owner` is the node to which it belongs."""
        self.taken.append((owner, box))

    def claim(self, box: Box, owner: str = "") -> bool:
        """Takes room if it is free, and says whether it was."""
        free = self.box.contains(box) and not any(box.meets(other) for _, other in self.taken)
        if free:
            self.take(box, owner)
        return free

    def svg(self) -> str:
        """All shapes. The group holds what most texts have in common, which saves bytes."""
        shapes = "".join([*self.ground, *self.lines, *self.marks, describe(self.sentences)])
        return f'<g text-anchor="middle" font-size="{TYPE_SIZE:g}" stroke-linejoin="round">{shapes}</g>'


def text_width(text: str, size: float = TYPE_SIZE, bold: bool = False) -> float:
    """Estimates the width of a text in DejaVu Sans, the widest font in which pictures are drawn."""
    # In whole hundredths of an em, since Python 3.12 changed how `sum` rounds floats.
    hundredths = sum(34 if letter in "ijlftr ,.:'" else 90 if letter in "mw=+" else 64 for letter in text.lower())
    return hundredths / 100 * size * (1.13 if bold else 1)


def centred(x: float, y: float, text: str, fill: str = INK2, bold: bool = False, size: float = TYPE_SIZE) -> str:
    """A text on a Canvas, with its middle at x, y. Nothing in it is read as markup."""
    style = ' font-weight="700"' if bold else ""
    if size != TYPE_SIZE:
        style += f' font-size="{n(size)}"'
    return f'<text x="{n(x)}" y="{n(y + 0.35 * size)}" fill="{fill}"{style}>{escape(text, quote=False)}</text>'
