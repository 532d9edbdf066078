"""A token as it travels, what it says, and what its receiver does with it. Each value can be edited in place."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal, NamedTuple

from dslab.view.charts.drawing import BACK_ROW, CLICK_TO_EDIT, SMALL, Caption, Drawing, TextBox
from dslab.view.charts.marks import cross, line, note, wrapped
from dslab.view.svg import DANGER, INK, INK2, MARK, MONO, PAPER, WASH2, circle, label, n, path, rect
from dslab.view.words import shorten

EDITS = "edits"  # the name of the control that holds what was typed
WIDE, PAD, ROW, TEXT_LINE, LETTER = 760, 16, 28, 15, 7.3  # px; LETTER is the width of one in fixed pitch

Result = Literal["passed", "refused", "missed", "skipped", "unreached"]  # missed: it fails, but the token is accepted
RESULTS = {"passed": "passed", "refused": "rejected", "missed": "failed, but accepted", "skipped": "skipped",
           "unreached": "not reached"}


class Check(NamedTuple):
    """What came of one check, and its place in the order."""

    number: int
    result: Result
    words: str


class Entry(NamedTuple):
    """A line of the picture. With a `key`, it can be edited; `first` is its value before that."""

    name: str
    value: str = ""
    first: str = ""
    key: str = ""
    check: Check | None = None
    remark: str = ""


class Part(NamedTuple):
    """Header, claims or signature."""

    text: str
    entries: Sequence[Entry]


class Inspection(NamedTuple):
    """A token at a receiver. `arrival` is the headline while a question is open, and `title` stands over the checks."""

    parts: Sequence[Part]
    arrival: str
    title: str
    caption: Caption


class _Columns(NamedTuple):
    """Where names, values and checks begin, how wide a value is, and the width of the chart."""

    name: float
    value: float
    room: float
    check: float
    width: float


def draw_token(seen: Inspection, width: int, asking: bool) -> Drawing:
    """Three columns. A narrower chart puts the raw text above each part, and a small one each check under its value."""
    at, close = _columns(width), width == BACK_ROW
    heading = "what it says" if asking else f"what it says{CLICK_TO_EDIT}"
    marks, boxes, y = [note(at.name, 21, heading, INK2)] if asking or width >= SMALL else [], [], 30.0
    marks += [note(PAD, 21, "as it is sent", INK2)] if width >= WIDE else []
    marks += [] if asking else [note(at.check, 21, seen.title, INK2)]
    for part in seen.parts:
        top = y
        y += 0 if width >= WIDE else ROW
        for entry in part.entries:
            mark, height = _row(entry._replace(check=None, remark="") if asking else entry, y, at)
            marks.append(mark)
            if entry.key:
                boxes.append(TextBox(EDITS, entry.key, entry.name, entry.first, at.value, y + 2, at.room))
            y += height - 3 * close
        marks.append(_raw(part, top, y, at))
        y += 4 if close else 10
    entries = [entry for part in seen.parts for entry in part.entries]
    says = "The token says: " + ", ".join(f"{one.name} {shorten(one.value, 60)}" for one in entries if one.value) + "."
    if asking:
        return Drawing(y, marks, [Caption(seen.arrival)], says)
    checks = sorted((one.check, one.name) for one in entries if one.check)
    told = [f"Check {check.number} of {len(checks)}, {name}, {_told(check)}." for check, name in checks]
    words = " ".join([seen.caption.reason, says, f"This is {seen.title}.", *told])
    table = [("Entry", "Value", "Check"), *((one.name, one.value, _told(one.check) if one.check else "")
                                            for one in entries)]
    return Drawing(y, marks, [seen.caption], words, table, boxes=boxes)


def _told(check: Check) -> str:
    return RESULTS[check.result] + (f": {check.words}" if check.words else "")


def _columns(width: int) -> _Columns:
    if width < SMALL:
        return _Columns(PAD, PAD + 72, width - 2 * PAD - 72, PAD, width)
    share = 0.22 if width == BACK_ROW else 0.29
    name, room = round(share * width) if width >= WIDE else PAD, max(140, round(0.17 * width))
    return _Columns(name, name + 72, room, name + 72 + room + 22, width)


def _code(x: float, y: float, words: str, room: float, fill: str = INK) -> str:
    return f'<g font-family="{MONO}">{note(x, y, shorten(words, int(room / LETTER)), fill)}</g>'


def _raw(part: Part, top: float, bottom: float, at: _Columns) -> str:
    """As much of the encoded text as fits beside or above its entries."""
    beside = at.width >= WIDE
    wide, high = (at.name - 26 - PAD, bottom - top - 4) if beside else (at.width - 2 * PAD, ROW - 4)
    letters = int((wide - 14) / LETTER)
    text = shorten(part.text or "(empty)", letters * int((high - 6) / TEXT_LINE))
    lines = [text[start:start + letters] for start in range(0, len(text), letters)]
    middle = top + 2 + high / 2
    first = middle + 4 - TEXT_LINE * (len(lines) - 1) / 2
    edited = any(entry.value != entry.first for entry in part.entries)
    bracket = f"M{n(PAD + wide)} {n(middle)}h10M{n(at.name - 10)} {n(top + 2)}h-6v{n(high)}h6"
    return (rect(PAD, top + 2, wide, high, WASH2, INK if edited else "", rx=4) + (path(bracket, MARK) if beside else "")
            + "".join(_code(PAD + 7, first + TEXT_LINE * row, one, wide, INK if edited else INK2)
                      for row, one in enumerate(lines)))


def _row(entry: Entry, y: float, at: _Columns) -> tuple[str, float]:
    """Its marks and its height."""
    check = entry.check
    result = check.result if check else ""
    words = (check.words or RESULTS[result]) if check else entry.remark if at.width >= SMALL else ""
    chosen = result in ("refused", "missed")
    words = f"Missed: {words}" if result == "missed" else words
    lines = wrapped(words.replace("`", ""), at.width - at.check - 52 - PAD, 14 if chosen else 12)  # bold is wider
    down = ROW - 2 if at.width < SMALL and lines else 0
    height, middle = down + ROW + TEXT_LINE * max(0, len(lines) - 1), y + down + ROW / 2
    marks = [rect(at.name - 6, y, at.width - at.name - 4, height, WASH2, "", rx=4)] if chosen else []
    marks += [_code(at.name, y + 18, entry.name, 68, INK2), _code(at.value + 7, y + 18, entry.value, at.room - 14)]
    if check and not down:
        marks.append(line(at.value + (at.room + 4 if entry.key else 4), middle, at.check - 3, middle, MARK, dash="2 3"))
    if check:
        made = result not in ("unreached", "skipped")
        marks += [circle(at.check + 10, middle, 9.5, INK if made else PAPER, INK, 1.5),
                  label(at.check + 10, middle, check.number, 12, PAPER if made else INK),
                  _sign(at.check + 36, middle, result)]
    colour = DANGER if result in ("missed", "skipped") else INK if result in ("passed", "refused") else INK2
    marks += [note(at.check + 52, middle + 4 + TEXT_LINE * row, one, colour, chosen) for row, one in enumerate(lines)]
    return "".join(marks), height


def _sign(x: float, y: float, result: str) -> str:
    if result == "passed":
        return path(f"M{n(x - 5)} {n(y)}l3.5 4l7 -8", INK, 1.75)
    if result == "refused":
        return circle(x, y, 7.5, PAPER, INK, 1.6) + cross(x, y, 3, INK)
    if result == "unreached":
        return circle(x, y, 5, PAPER, INK, 1.6)
    return circle(x, y, 8, DANGER, "") + cross(x, y, 3, PAPER)
