"""A lane for each server and group, with the hours in which it is down, and what was measured beside it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from dslab.view.charts.drawing import SMALL, Caption, Drawing
from dslab.view.charts.marks import line, note
from dslab.view.charts.scales import Scale, x_axis
from dslab.view.svg import DANGER, INK, INK2, LINE, WASH2, rect

from .crashes import HOURS, YEARS, Row

TOP, COLUMN, INDENT = 44, 66, 10    # px
ASKING = Caption("Each server is occasionally down", "The top row will show when the service is down.")


class Measured(NamedTuple):
    """A run and a sentence about its design.

    Attributes:
        yours: for each row, what a student's function says.
        room: the most rows that a slider can bring. The chart keeps that height, so that the slider stays in place.
    """

    rows: Sequence[Row]
    about: str
    yours: Sequence[str] = ()
    room: int = 0


def percent(share: float) -> str:
    """With one more digit where the nines would hide the rest."""
    return f"{share:.3%}" if 0.9995 < share < 1 else f"{share:.2%}"


def draw_crashes(run: Measured, width: float, asking: bool) -> Drawing:
    """Draws the first days of a run. While `asking`, the lane of the service is empty."""
    rows, days = run.rows, 3 if width < SMALL else 14
    columns = {"measured": ["?" if asking and not row.depth else percent(row.measured) for row in rows]}
    if run.yours:
        columns["yours"] = list(run.yours)
    left = 72 + INDENT * min(3, max(row.depth for row in rows))
    time = Scale(0, 24 * days, left, width - 16 - COLUMN * len(columns))
    room = max(run.room, len(rows))
    pitch = max(16, min(30, 220 // room))
    marks = [rect(8, TOP, width - 16, pitch, WASH2, ""),
             note(16, 18, f"Each mark is an hour of downtime in the first {days} days." if width >= SMALL
                  else "A mark is an hour of downtime.", INK2),
             x_axis(time, TOP + pitch * len(rows) + 18, lambda hour: f"day {hour // 24 + 1}",
                    range(12, 24 * days, 72 if width < SMALL else 48))]
    for place, row in enumerate(rows):
        y = TOP + pitch * (place + 0.5)
        marks.append(note(16 + INDENT * min(3, row.depth), y + 4, row.name if place else "service", bold=not place))
        marks += [line(time.start, y, time.end, y, LINE), *(() if asking and not place else _down(row, time, y, pitch))]
    for place, (title, texts) in enumerate(reversed(columns.items())):
        x = width - 16 - COLUMN * place
        marks.append(note(x, TOP - 7, title, INK2, anchor="end"))
        marks += [note(x, TOP + pitch * (at + 0.5) + 4, text, bold=not at, anchor="end")
                  for at, text in enumerate(texts)]
    caption = ASKING if asking else _caption(run)
    table = [("server or group", *columns), *zip(["service", *(row.name for row in rows[1:])], *columns.values())]
    words = f"{caption.headline}. {caption.reason}"
    if asking:  # a question hides the table, but the picture still shows these numbers
        words += "".join(f" {row.name} is up {percent(row.measured)} of the time." for row in rows if row.depth)
    return Drawing(TOP + pitch * room + 30, marks, [caption], words, table)


def _down(row: Row, time: Scale, y: float, pitch: float) -> Iterator[str]:
    for hour in range(int(time.high)):
        if hour in row.down:
            yield rect(time(hour), y - pitch / 2 + 3, time(1) - time(0), pitch - 6, INK if row.depth else DANGER, "",
                       rx=0)


def _caption(run: Measured) -> Caption:
    service = run.rows[0]
    down = len(service.down)
    headline = (f"Your function says {run.yours[0]}, and we measured {percent(service.measured)}" if run.yours
                else f"The service is up {percent(service.measured)} of the time")
    return Caption(headline, f"{run.about} Over {YEARS} years, the service was down for {down:,} of {HOURS:,} hours.")
