"""A storm of retries: the requests sent and the goodput as curves, beside the queue of the server."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Sequence
from typing import NamedTuple

from dslab.protocols.retries.record import Run
from dslab.sim.wording import count
from dslab.view.charts.drawing import BACK_ROW, SMALL, Caption, Chip, Drawing, Grip, Playhead, during, frames
from dslab.view.charts.marks import area, curve, fault_bar, line, note, paragraph, pip, server, threshold
from dslab.view.charts.scales import Scale, duration, x_axis, y_axis
from dslab.view.svg import INK2, LINE

MOMENTS = 80
SIDE_BY_SIDE, PANEL = 760, 270      # px
ROWS, COLUMNS, PITCH = 3, 12, 15    # of the discs of the queue
RECOVERS = "Recovers after the fault"


class Moment(NamedTuple):
    """Requests sent and useful replies in the second before `at`; requests in the queue, and those past their time."""

    at: float
    sent: int
    useful: int
    waiting: int
    late: int


def moments(run: Run) -> list[Moment]:
    """The run at even steps. Moments in the first second have the rates of that whole second."""
    sent = [one.sent for one in run.requests]
    useful = sorted(one.ended for one in run.requests if one.fate == "useful")
    came, left = (sorted(one.queued[end] for one in run.requests) for end in (0, 1))
    wanted = sorted(min(one.ended, one.queued[1]) for one in run.requests)
    found = []
    for step in range(MOMENTS + 1):
        at = run.until * step / MOMENTS
        gone = bisect_right(left, at)
        found.append(Moment(at, _rate(sent, at), _rate(useful, at), bisect_right(came, at) - gone,
                            bisect_right(wanted, at) - gone))
    return found


def _rate(times: list[float], at: float) -> int:
    end = max(at, 1_000)
    return bisect_right(times, end) - bisect_right(times, end - 1_000)


def draw_storm(runs: Sequence[Run], width: int, asking: bool) -> Drawing:
    """Draws the first run. A second one has the same users without retries, and adds a dashed curve."""
    run, wide = runs[0], width >= SIDE_BY_SIDE
    start, end = run.slow
    series = [[one for one in moments(run) if one.at <= start]] if asking else [moments(one) for one in runs]
    own = series[0]
    if wide:
        top, bottom = 54, 200 if asking else 248 if width == BACK_ROW else 270
    else:
        top, bottom = (72, 200) if width < SMALL else (54, 176)  # with the queue below, it fits beside a proof
    right = width - 24 - PANEL * wide
    x = Scale(0, run.until, 48, right)
    y = Scale(0, max(1.3 * run.capacity if asking else 2.2 * run.capacity, *(one.sent for one in own)), bottom, top)
    marks = [y_axis(y, 48, right, words=lambda rate: f"{rate:,.0f}"), x_axis(x, bottom + 56),
             *_curves(series, x, y), threshold(48, right, y(run.capacity), ""),
             note(50, y(run.capacity) - 6, "s1's limit", halo=True),
             *_legend(series, width), fault_bar(x(start), x(end), bottom + 24),
             note(x(end) + 14, bottom + 28, f"slow disk: {duration(end - start)}", bold=True)]
    height = bottom + 68
    if wide:
        marks += [line(width - PANEL, 0, width - PANEL, height, LINE), *_panel(run, own, width - PANEL + 18, 24),
                  paragraph(width - PANEL + 18, 190, _rules(run), PANEL - 36, fill=INK2)]
    elif width >= SMALL:
        marks += [line(0, height, width, height, LINE), *_panel(run, own, 16, height + 24),
                  paragraph(PANEL + 30, height + 56, _rules(run), width - PANEL - 50, fill=INK2)]
        height += 156
    else:
        marks.append(frames([(one.at, [note(16, height + 10, f"{one.waiting:,} in the queue, {one.late:,} timed out")])
                             for one in own]))
        height += 22
    playheads = [Playhead(x, top, bottom)]
    if asking:
        first = Caption("The disk is about to slow down", "So far, every request has been answered in time.")
        return Drawing(height, marks, [first], _words(own[-1]), until=run.until, at=start, playheads=playheads)
    table = [("time", "sent per second", "goodput", "in the queue", "of which timed out"),
             *((duration(one.at), *(f"{value:,}" for value in one[1:])) for one in own[8::8])]
    return Drawing(height, marks, _captions(run, own), _words(own[-1]), table, until=run.until, playheads=playheads,
                   grips=[Grip("fault", x(end), bottom + 24, Scale(0, 1_000, x(start), x(start + 1_000)))], seconds=12)


def _curves(series: list[list[Moment]], x: Scale, y: Scale) -> list[str]:
    sent = [(x(one.at), y(one.sent)) for one in series[0]]
    useful, *others = ([(x(one.at), y(one.useful)) for one in some] for some in series)
    in_vain = area(sent, [max(pair) for pair in zip(sent, useful)])
    return [in_vain, *(curve(other, "other") for other in others), curve(sent, "thin"), curve(useful, "thick")]


def _legend(series: list[list[Moment]], width: int) -> list[str]:
    entries = [(16, 42, "thin", "sent", series[0], "sent"), (130, 42, "thick", "goodput", series[0], "useful")]
    for other in series[1:]:
        x, y = (16, 60) if width < SMALL else (244, 42)
        entries.append((x, y, "other", "goodput without retries", other, "useful"))
    marks = [note(16, 22, "requests/second", fill=INK2)]
    for x, y, kind, name, some, field in entries:
        marks += [curve([(x, y - 4), (x + 20, y - 4)], kind),
                  frames([(one.at, [note(x + 26, y, f"{name}: {getattr(one, field):,}")]) for one in some])]
    return marks


def _panel(run: Run, own: list[Moment], x: float, y: float) -> list[str]:
    place = x + COLUMNS * PITCH + 30, y + 38
    start, end = run.slow
    return [note(x, y, "The queue", bold=True), frames([(one.at, _queue(one, x, y + 23)) for one in own]),
            during(0, start + 1, server(*place, "s1")), during(start + 1, end, server(*place, "s1", fault="slow")),
            during(end, None, server(*place, "s1"))]


def _queue(now: Moment, x: float, y: float) -> list[str]:
    each = next(size for power in range(9) for size in (10**power, 2 * 10**power, 5 * 10**power)
                if now.waiting <= size * ROWS * COLUMNS)
    marks = [pip(x + 6 + (COLUMNS - 1 - place // ROWS) * PITCH, y + place % ROWS * PITCH,
                 "hatched" if first < now.late else "filled")
             for place, first in enumerate(range(0, now.waiting, each))]
    marks.append(note(x, y + 62, count(now.waiting, "request"), bold=True))
    if now.late:
        marks += [pip(x + 6, y + 78, "hatched"), note(x + 18, y + 82, f"{now.late:,} already timed out")]
    if each > 1:
        marks.append(note(x, y + 102, f"One dot stands for {each:,} requests.", fill=INK2))
    return marks


def _rules(run: Run) -> str:
    left = [one.queued[1] for one in run.requests if one.fate != "refused"]
    order = "s1 handles the oldest request first. " if left == sorted(left) else ""
    return f"{order}A reply is useful if it arrives within {duration(run.timeout)}."


def _words(now: Moment) -> str:
    return (f"At {duration(now.at)}, clients send {now.sent:,} requests per second and receive {now.useful:,} useful "
            f"replies. The queue holds {count(now.waiting, 'request')}, of which {now.late:,} timed out.")


def _captions(run: Run, own: list[Moment]) -> list[Caption]:
    start, end = run.slow
    left = sum(one.queued[0] <= end < one.queued[1] for one in run.requests)
    return [Caption("Every request is answered in time", "Clients send fewer requests than s1 can handle."),
            Caption("The disk is slow", "Requests arrive faster than s1 can process them.", start),
            Caption("The disk is fast again", f"The fault has left {count(left, 'request')} in the queue.", end),
            _outcome(run, own)]


def _outcome(run: Run, own: list[Moment]) -> Caption:
    end = run.slow[1]
    if run.recovered is not None:
        unserved = sum(not user.served and user.ended <= run.until for user in run.users)
        waiting = sum(user.ended > run.until and user.tries[0].fate != "open" for user in run.users)
        cost = f"{count(unserved, 'user')} received an error" if unserved else "No user received an error"
        cost += f", with {waiting:,} still waiting." if waiting else "."
        after = round(run.recovered - end, -2)
        failed = f"Requests failed until {duration(after)} after the fault. " if after > 0 else ""
        return Caption("The service is back to normal", failed + cost, max(run.recovered, end + 500),
                       [Chip(RECOVERS, holds=True)])
    chips = [Chip(RECOVERS, holds=False)]
    since = max(end, *(one.at for one in own if one.useful or one.sent <= run.capacity)) + 1_000
    if since <= run.until:
        return Caption("The disk has recovered, but not the service",
                       "Clients send more than s1 can handle, and every reply arrives too late.", since, chips)
    return Caption("Requests are still failing when the run ends",
                   f"The disk has been fast for {duration(run.until - end)}.", run.until, chips)
