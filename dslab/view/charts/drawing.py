"""What a chart's view returns. Marks say when they show, so a page can play them without Python. Times are ms."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple
from xml.etree import ElementTree

from dslab.view.svg import n

from .scales import Scale

SMALL, USUAL = 560, 846  # px: below this, a chart has its small layout; its width in a notebook on a laptop
# Presenter mode asks for this width, at which a figure moves closer together. One that is still higher is scrolled.
BACK_ROW, BACK_ROW_HEIGHT = 762, 316
CLICK_TO_EDIT = " (click to edit)"  # ends a heading over text boxes; an exported page has none, and leaves it out
_NOT_XML = re.compile("[\x00-\x08\x0b-\x1f\ud800-\udfff\ufffe\uffff]")


class Chip(NamedTuple):
    """A promise, and whether the run has kept it."""

    words: str
    holds: bool = True


class Caption(NamedTuple):
    """What the head says from a time on."""

    headline: str
    reason: str = ""
    at: float = 0
    chips: Sequence[Chip] = ()


class Playhead(NamedTuple):
    """An axis of time with a line at the clock and a veil beyond. If time runs `down`, `top` is its left edge."""

    scale: Scale
    top: float
    bottom: float
    down: bool = False


class Grip(NamedTuple):
    """A handle at x, y that moves a slider.

    Attributes:
        control: the slider's name.
        scale: from the slider's value to px along `axis`, which is "x" or "y".
        dot: it is round, for a point on a curve.
        reach: between these px across the axis, its line can be grabbed too.
    """

    control: str
    x: float
    y: float
    scale: Scale
    axis: str = "x"
    dot: bool = False
    reach: tuple[float, float] | None = None


class TextBox(NamedTuple):
    """A place to type, which covers the marks under it. It shows `text` until the `Texts` control has its `key`."""

    control: str
    key: str
    label: str
    text: str
    x: float
    y: float
    width: float
    height: float = 24


class Listing(NamedTuple):
    """A box that shows one of its `texts` at each step from 0. Saved pictures omit it, so it may differ in each run."""

    texts: Sequence[str]
    x: float
    y: float
    width: float
    height: float


@dataclass(frozen=True)
class Drawing:
    """A chart at one width.

    Attributes:
        marks: pieces of SVG.
        captions: at least one, in order of time.
        words: a paragraph for those who do not see the picture.
        table: the same in rows; the first names the columns.
        until: the end of the run; 0 if the chart has no time.
        at: where the clock stands at first; by default at the end, or at 0 while a prediction is open.
        stops: where the step buttons stop; by default at each caption and at even steps.
        seconds: how long it takes at an even pace. Play lingers at captions, and hurries if the figure has neither
            a playhead nor a moving mark.
        counts_steps: its times are not ms but the numbers of steps, and the clock reads "6 of 8".
    """

    height: float
    marks: Sequence[str]
    captions: Sequence[Caption]
    words: str
    table: Sequence[Sequence[object]] = ()
    until: float = 0
    at: float | None = None
    stops: Sequence[float] = ()
    playheads: Sequence[Playhead] = ()
    grips: Sequence[Grip] = ()
    seconds: float = 8
    counts_steps: bool = False
    boxes: Sequence[TextBox] = ()
    listings: Sequence[Listing] = ()

    @property
    def opens_at(self) -> float:
        """Where the clock stands at first."""
        return self.until if self.at is None else self.at

    def caption(self, at: float) -> Caption:
        """The caption at this time."""
        return next((one for one in reversed(self.captions) if one.at <= at), self.captions[0])


def during(start: float, end: float | None, *marks: str) -> str:
    """Marks that show from `start` until just before `end`, or for ever."""
    until = "" if end is None or end == math.inf else f' data-until="{end}"'
    return f'<g data-from="{start}"{until}>{"".join(marks)}</g>'


def moving(start: float, end: float, dx: float, dy: float, *marks: str) -> str:
    """Marks that show from `start` to `end`, and move by dx, dy in that time."""
    return f'<g data-from="{start}" data-until="{end}" data-move="{n(dx)} {n(dy)}">{"".join(marks)}</g>'


def seeking(to: float, *marks: str) -> str:
    """Marks that move the clock when they are clicked."""
    return f'<g data-seek="{to}">{"".join(marks)}</g>'


def frames(pictures: Iterable[tuple[float, Iterable[str]]]) -> str:
    """Each list of marks shows from its time until the next one's.

    A mark that stays is written once, so the order within a list is lost: join marks that overlap.
    """
    since: dict[str, float] = {}
    spans: dict[tuple[float, float], list[str]] = {}
    for at, marks in [*pictures, (math.inf, ())]:
        now = {mark: since.pop(mark, at) for mark in dict.fromkeys(marks) if mark}
        for mark, start in since.items():
            spans.setdefault((start, at), []).append(mark)
        since = now
    return "".join(during(start, end, *marks) for (start, end), marks in sorted(spans.items()))


def valid_xml(text: str) -> str:
    """Without the characters that no SVG may hold; a student's names may have any."""
    return _NOT_XML.sub("\N{REPLACEMENT CHARACTER}", text)


def still(drawing: Drawing, at: float) -> str:
    """The marks as they show at one time, with no trace of any other."""
    root = ElementTree.fromstring(valid_xml(f"<g>{''.join(drawing.marks)}</g>"))
    _keep_shown(root, at)
    return ElementTree.tostring(root, encoding="unicode")


def _keep_shown(parent: ElementTree.Element, at: float) -> None:
    kept = []
    for mark in parent:
        start, end = float(mark.attrib.pop("data-from", "-inf")), float(mark.attrib.pop("data-until", "inf"))
        if start <= at < end:
            if move := mark.attrib.pop("data-move", ""):
                dx, dy = (n(float(whole) * (at - start) / (end - start)) for whole in move.split())
                mark.set("transform", f"translate({dx} {dy})")
            _keep_shown(mark, at)
            kept.append(mark)
    parent[:] = kept
