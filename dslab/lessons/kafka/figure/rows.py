"""One partition as a row: its leader, its log, what each follower has of it, and the offsets of its consumers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from dslab.view.charts.marks import client, cross, line, note, server, text_width
from dslab.view.svg import DANGER, INK, INK2, MARK, PAPER, WASH2, circle, n, path, rect, term_fill

from .moments import MARKS, Entry, Moment, Partition
from .words import behind, short

SIDE, READERS, HEAD = 168, 170, 46  # px: the leader at the left, the readers at the right; or both above the log
_CELL, _TAB, _PIP, _LONGEST = 26, 7, 16, 13
_LOW, _LIFT = 68, 5  # px of a low row, and by which its marks move up
FAULTS = {"crashed": "crashed", "paused": "frozen"}


class Layout(NamedTuple):
    """Of one partition's row, for the whole run. `pitch` is the distance of two cells.

    A `low` row only counts its followers, and has room for one reader.
    """

    top: float
    width: float
    wide: bool
    pitch: float
    followers: int
    has_readers: bool
    low: bool = False

    @property
    def height(self) -> float:
        """Of the row."""
        if self.low:
            return _LOW
        return HEAD * (not self.wide) + max(76 * self.wide, 58 + _PIP * self.followers + 20 * self.has_readers) + (
            22 * (self.has_readers and not self.wide))


def pitch_for(labels: Iterable[str]) -> float:
    """So that the longest of them has room."""
    return max([44, *(round(text_width(short(one, _LONGEST))) + _TAB + 12 for one in labels)])


def draw_row(now: Moment, one: Partition, layout: Layout) -> Iterator[str]:
    """The last entries that have room; or, if a consumer is further back, those from its offset on."""
    if layout.low:
        layout = layout._replace(top=layout.top - _LIFT, followers=0)
    left = SIDE + 28 if layout.wide else 40
    right = layout.width - (READERS if layout.wide and layout.has_readers else 12)
    top = layout.top + HEAD * (not layout.wide)
    room = max(1, int((right - left - 24) // layout.pitch))
    total = len(one.entries) + len(one.lost)
    first = max(0, min([total - room, *(one.saved.get(reader.group, reader.place_in(one)) - 1
                                        for reader in now.readers(one))]))
    shown = range(first, min(len(one.entries), first + room))
    yield from _leader(now, one, layout)
    for offset in shown:
        yield _cell(left + layout.pitch * (offset - first), top + 24, layout.pitch - 4, offset, one.entries[offset],
                    offset < one.readable)
    end = left + layout.pitch * len(shown)
    for place, label in enumerate(one.lost[:room - len(shown)]):
        yield _lost(end + 8 + layout.pitch * place, top + 24, layout.pitch - 4, label)
    if (more := total - first - room) > 0:
        yield note(left + layout.pitch * room + 6, top + 41, f"+{more}", INK2)
    if not total:
        yield note(left, top + 41, "is empty", INK2)
    followers = [broker for broker in one.copies if broker != one.leader][-layout.followers:] * bool(layout.followers)
    for row, broker in enumerate(followers):
        y = top + 61 + _PIP * row
        yield note(left - 8, y + 4, broker, INK if broker in one.in_sync else INK2, broker in one.in_sync, "end")
        for offset in shown:
            yield circle(left + layout.pitch * (offset - first + 0.5) - 2, y, 4.5,
                         INK if offset < one.copies[broker] else PAPER, INK, 1.25)
    bottom = top + 54 + _PIP * layout.followers
    if len(one.copies) > 1 and shown and first <= one.readable <= shown.stop:
        yield line(x := left + layout.pitch * (one.readable - first) - 2, top + 20, x, bottom, INK, 2.5)
    yield from _places(now, one, lambda offset: left + layout.pitch * (offset - first) - 2, shown, bottom + 4)
    yield from _readers(now, one, layout, bottom)


def _leader(now: Moment, one: Partition, layout: Layout) -> Iterator[str]:
    x, y = 34.0, layout.top + (38 if layout.wide else 28)
    fault = FAULTS.get(now.brokers.get(one.leader, ""), "")
    if one.leader:
        yield circle(x, y, 19, "none", INK, 1.5) + server(x, y, short(one.leader, 3), 15, fault)
    else:
        yield circle(x, y, 15, PAPER, MARK, 1.25, "3 3")
    yield note(x + 30, y - 8, short(one.name, 14), bold=True, size=13)
    yield note(x + 30, y + 8, f"led by {short(one.leader, 3)}" if one.leader else "no leader", INK2)
    if len(one.copies) > 1:
        x, y = (x + 30, y + 24) if layout.wide else (layout.width - 112, y - 8)
        yield note(x, y, f"{len(one.in_sync)} of {len(one.copies)} in sync", INK2 if len(one.in_sync) == len(one.copies)
                   else INK, len(one.in_sync) < len(one.copies))
        if one.needs > 1 and not layout.low:
            yield note(x, y + 16, f"needs {one.needs}", INK2)


def _cell(x: float, y: float, width: float, offset: int, entry: Entry, readable: bool) -> str:
    """Its tab has the colour of the leader's epoch. It is dashed until readers may get it."""
    drawn = note(x + width / 2, y - 5, str(offset), INK2, anchor="middle", size=11)
    if entry.state in MARKS:
        return drawn + rect(x, y, width, _CELL, WASH2, MARK) + note(
            x + width / 2, y + 17, entry.state, INK2, anchor="middle", size=11)
    aborted = entry.state == "aborted"
    drawn += rect(x, y, width, _CELL, PAPER, INK, "" if readable and not entry.state else "3 2")
    drawn += rect(x + 0.5, y + 0.5, _TAB, _CELL - 1, term_fill(entry.epoch + 1)[0], "", rx=1)
    drawn += note(x + (width + _TAB) / 2, y + 17, short(entry.label, _LONGEST), anchor="middle")
    return drawn + (line(x + _TAB + 2, y + _CELL - 2, x + width - 2, y + 2, INK2) if aborted else "")


def _lost(x: float, y: float, width: float, label: str) -> str:
    return (note(x + width / 2, y - 5, "lost", DANGER, True, "middle", 11)
            + rect(x, y, width, _CELL, PAPER, DANGER, "3 2") + cross(x + 8, y + _CELL / 2, 3)
            + note(x + (width + 12) / 2, y + 17, short(label, _LONGEST), anchor="middle"))


def _places(now: Moment, one: Partition, x_of: Callable[[int], float], shown: range, y: float) -> Iterator[str]:
    """Triangles point between two cells: a filled one at the committed offset, a hollow one at the next to fetch."""
    reading = {reader.place_in(one): reader.name for reader in now.readers(one) if one.name in reader.places}
    saved = set(one.saved.values())
    for offset in [offset for offset in sorted(saved | reading.keys()) if shown.start <= offset <= shown.stop]:
        x, is_saved = x_of(offset), offset in saved
        yield (path(f"M{n(x)} {n(y)}l6 10h-12z", INK, 1.25, fill=INK if is_saved else PAPER)
               + note(x - 10 if is_saved else x + 10, y + 10, "committed" if is_saved else reading[offset], INK2,
                      anchor="end" if is_saved else "start", size=11))


def _readers(now: Moment, one: Partition, layout: Layout, bottom: float) -> Iterator[str]:
    readers = now.readers(one)
    for row, reader in enumerate(readers[:2] if layout.wide else readers[:1]):
        again = now.again(reader, one)
        words = [behind(reader, one), f"{again} read before" * bool(again)]
        if layout.wide:
            x, y = layout.width - READERS + 32, layout.top + 37 + 36 * row
            yield client(x, y, short(reader.name, 3))
            yield note(x + 22, y + 4 - 7 * bool(again), words[0]) + note(x + 22, y + 12, words[1], bold=True)
        else:
            yield note(16, bottom + 36, f"{short(reader.name, 3)}: {', '.join(filter(None, words))}", bold=bool(again))
