"""Uncovers a worked run step by step. A tall one gets several slides, so that its text stays large."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from dslab.authoring.figures.layout import HEAD, WIDTH
from dslab.authoring.pictures import description

HEIGHT = 430  # units of the drawing; with more, its text is under 20 px
OVERLAP = 60  # of what came before
_TEXT = re.compile(r'<g data-rows="(\d+) (\d+)".*?</g>', re.DOTALL)
_BOX = re.compile(r'<g data-rows="\d+ \d+">\s*<rect')
_STEP = re.compile(r"<circle [^>]*>\s*<text [^>]*>(\d+)<")
_BOX_LINE = re.compile(r"(Step \d+\. )?At .+?: ")  # in the description
_SIZE = re.compile(r'viewBox="0 0 \d+ (\d+)" width="\d+" height="\d+"')


class Stop(NamedTuple):
    """A press uncovers the run down to `bottom`, except the boxes whose number is above `step`."""

    bottom: int
    step: int


def stages(svg: str) -> Iterator[list[str]]:
    """Yields the pictures of each slide, one for each press. No box or label is cut, and each is in some picture."""
    height, stops, seen = int(_SIZE.findall(svg)[0]), _stops(svg), 0
    for shift in _shifts(svg):
        end = min(height, shift + HEIGHT)
        covered = [_covered(svg, stop) for stop in stops if seen < stop.bottom <= end - 4]
        pictures = [_window(picture, shift) if height > HEIGHT else picture for picture in [*covered, svg]]
        # Of pictures with the same texts the last stays, so that each press shows something new.
        yield list({tuple(_TEXT.findall(picture)): picture for picture in pictures}.values())
        seen = end - 4


def narration(svg: str, pictures: list[str]) -> Iterator[str]:
    """Yields for each of a run's pictures the events that it adds, so that a listener hears none too early."""
    untold = dict(enumerate(description(svg)))
    boxes = (text[0] for text in _TEXT.finditer(svg) if _BOX.match(text[0]))
    box_of = dict(zip((at for at, line in untold.items() if _BOX_LINE.match(line)), boxes, strict=False))
    for picture in pictures[:-1]:
        shown = {at for at, box in box_of.items() if box in picture}
        hidden = box_of.keys() - shown
        due = [at for at in untold if at <= max(shown, default=-1) and at not in hidden]
        yield " ".join(untold.pop(at) for at in due)
    yield " ".join(untold.values())


def _step_of(text: str) -> int:
    return int(found[1]) if (found := _STEP.search(text)) else 0


def _stops(svg: str) -> list[Stop]:
    """Stops below the last box of each numbered step, or below each box if the run has no numbers."""
    boxes = sorted(Stop(int(text[2]), _step_of(text[0])) for text in _TEXT.finditer(svg) if _BOX.match(text[0]))
    steps = sorted({box.step for box in boxes} - {0})
    return [Stop(max(box.bottom for box in boxes if 0 < box.step <= step), step) for step in steps] or boxes


def _covered(svg: str, stop: Stop) -> str:
    def if_due(text: re.Match[str]) -> str:
        return text[0] if int(text[2]) <= stop.bottom and _step_of(text[0]) <= stop.step else ""

    # The cover hides the lanes too, since a dotted one would give a crash away. It moves with them in a window.
    cover = f'<rect y="{stop.bottom + 2}" width="{WIDTH}" height="100%" fill="#fff"/>'
    lanes, end, headings = _TEXT.sub(if_due, svg).rpartition("</g><g ")
    return lanes + cover + end + headings


def _shifts(svg: str) -> Iterator[int]:
    """Yields how far the run has scrolled under its headings on each slide."""
    last_shift = max(0, int(_SIZE.findall(svg)[0]) - HEIGHT)
    rows = [(int(top), int(bottom)) for top, bottom in _TEXT.findall(svg)]
    shift = 0
    while shift < last_shift:
        yield shift
        first_unseen = min([shift + HEIGHT, *(top for top, bottom in rows if bottom > shift + HEIGHT - 4)])
        if first_unseen - HEAD >= last_shift:
            break
        shift = max(shift + OVERLAP, first_unseen - HEAD - OVERLAP)
    yield last_shift


def _window(svg: str, shift: int) -> str:
    def if_whole(text: re.Match[str]) -> str:
        return text[0] if shift + HEAD - 10 <= int(text[1]) and int(text[2]) <= shift + HEIGHT - 4 else ""

    svg = _SIZE.sub(f'viewBox="0 0 {WIDTH} {HEIGHT}" width="{WIDTH}" height="{HEIGHT}"', svg, count=1)
    return _TEXT.sub(if_whole, svg).replace('<g id="lanes"', f'<g transform="translate(0 {-shift})"')
