"""A failure detector: heartbeats, the silence between them under its timeout, and what each setting costs."""

from __future__ import annotations

from itertools import pairwise

from dslab.view.charts.drawing import BACK_ROW, SMALL, Drawing, Grip, Playhead, during
from dslab.view.charts.marks import (
    HATCH_DANGER,
    arrow,
    cross,
    curve,
    fault_bar,
    lane,
    line,
    note,
    paragraph,
    text_width,
)
from dslab.view.charts.scales import Scale, duration, x_axis, y_axis
from dslab.view.svg import DANGER, INK, INK2, LINE, MARK, circle, rect

from .detection import Detection, Trade, alarms, captions, length_of, table, trade_in_words

SIDE_BY_SIDE = 760    # px
SENDS, HEARS = 34, 76


def draw_detector(run: Detection, width: float, asking: bool) -> Drawing:
    """The scene, and beside or below it the curve of all settings. While asking, only the first heartbeats show."""
    small, beside = width < SMALL, run.trade is not None and width >= SIDE_BY_SIDE
    right = round(width * 0.64) if beside and not asking else width
    time = Scale(0, run.end, 64 if small else 112, right - 18)
    top = 34 if small else 122
    zero = top + (102 if width == BACK_ROW else 110 if beside else 142)  # a prediction needs room below the curve
    silence = Scale(0, run.longest, zero, top)
    said = captions(run)
    until = min(said[1].at - 1, run.end / 6) if asking else run.end
    marks = [y_axis(silence, time(0), time(run.end), words=duration, ticks=silence.ticks(36)),
             note(16, top - 10, "silence at n2", bold=True),
             *([] if small else _lanes(run, time, until)), _saw(run, time, silence, until),
             *_timeout(run, time, silence, until)]
    if asking:
        arrivals = sorted(heard for _, heard in run.beats if heard is not None and 0 <= heard < until)
        words = ("n1 sends heartbeats, and n2 measures the silence between them. "
                 f"Arrivals so far: {', '.join(map(duration, arrivals)) or 'none'}.")
        if waits := [wait for wait in run.waits if wait.since <= until]:
            words += f" The timeout is {duration(waits[-1].timeout)}."
        return Drawing(zero + 20, marks, said[:1], words, until=run.end, at=max(0, until))
    marks += [*_fault(run, time, top - 6 if small else SENDS, zero + 50), *_beliefs(run, time, zero + 24, small),
              x_axis(time, zero + 78)]
    height, grips, words = zero + 92, [], f"{said[-1].headline}. {said[-1].reason}"
    if trade := run.trade:
        words += f" {trade_in_words(trade)}"
        y, rise = silence(run.waits[0].timeout), silence(run.span[1]) - silence(run.span[0])
        if rise:
            grips.append(Grip("dial", time(max(0, run.waits[0].since)) + 12, y, _through(trade, y, rise), axis="y",
                              reach=(time(0), time(run.end))))
        if small:
            marks.append(paragraph(16, height + 12, trade_in_words(trade), width - 32))
            height += 64
        else:
            box = (right, 0, width, height) if beside else (0, height, width, height + 210)
            drawn, dots = _trade(trade, bool(run.wakes), *box)
            marks += [line(box[0], box[1], right, height, LINE), *drawn]
            height, grips = box[3], grips + dots
    stops = sorted({one.at for one in said} | {heard for _, heard in run.beats if heard and heard > 0})
    return Drawing(height, marks, said, words, table(run), until=run.end, stops=stops, grips=grips,
                   playheads=[Playhead(time, 26, zero + 60)])


def _through(trade: Trade, place: float, length: float) -> Scale:
    """For a grip that is at `place` now, and moves by `length` from one end of the dial to the other."""
    return Scale(trade.value, trade.value + trade.dial.high - trade.dial.low, place, place + length)


def _lanes(run: Detection, time: Scale, until: float) -> list[str]:
    marks = [lane(SENDS, time(0), time(run.end), "n1", "sends"),
             lane(HEARS, time(0), time(run.end), "n2", "hears")]
    roomy = (time(run.stop) - time(0)) / len(run.beats) >= 9
    for sent, heard in run.beats:
        if not 0 <= (sent if heard is None else heard) <= until:
            continue
        x, middle = time(max(0, sent)), (SENDS + HEARS) / 2
        if heard is None:
            marks.append(line(x, SENDS, x, middle, MARK) + cross(x, middle, 3))
        elif roomy:
            marks.append(arrow(x, SENDS, time(heard), HEARS - 5, MARK) + circle(time(heard), HEARS, 3.5, INK, ""))
        else:
            marks.append(line(x, SENDS, time(heard), HEARS, MARK))
    return marks


def _saw(run: Detection, time: Scale, silence: Scale, until: float) -> str:
    arrivals = sorted(heard for _, heard in run.beats if heard is not None and heard < until)
    teeth = []
    for since, ended in pairwise([*arrivals, until]):
        first, last = max(0, since), min(ended, since + run.longest)      # a longer silence leaves the picture
        if first <= last:
            teeth += [(first, first - since), (last, last - since)]
            teeth += [(ended, run.longest)] if last < ended < until else []
    return curve([(time(at), silence(ms)) for at, ms in teeth], "thin") if teeth else ""


def _timeout(run: Detection, time: Scale, silence: Scale, until: float) -> list[str]:
    waits = [wait for wait in run.waits if wait.since <= until]
    if not waits:
        return []
    steady = len({wait.timeout for wait in run.waits}) == 1
    edges = [*(max(0, wait.since) for wait in waits), run.end if steady else until]
    points = [(time(at), silence(wait.timeout)) for wait, ends in zip(waits, pairwise(edges)) for at in ends]
    words = f"timeout {duration(waits[0].timeout)}" if steady and time(run.end) > 400 else "timeout"
    left = points[0][0] + 4
    above = min(y for x, y in points if x <= left + text_width(words))
    marks = [curve(points), note(left, above - 9, words, bold=True, halo=True)]
    if run.limit and until == run.end:
        y, end = silence(run.limit), time(run.end)
        marks += [line(time(run.stop) - 90, y, end, y, INK2, 1.5, "5 3"),
                  note(time(run.stop) - 8, y - 6, f"limit {duration(run.limit)}", INK2, anchor="end", halo=True)]
    return marks


def _fault(run: Detection, time: Scale, y: float, bottom: float) -> list[str]:
    x = time(run.stop)
    mark = fault_bar(x, time(run.wakes), y) if run.wakes else cross(x, y)
    words = note(min(x, time(run.end) - 26), y - 14, "n1 pauses" if run.wakes else "n1 crashes", DANGER,
                 anchor="middle")
    return [during(run.stop, None, line(x, y, x, bottom, MARK, 1, "2 3"), mark, words)]


def _beliefs(run: Detection, time: Scale, y: float, small: bool) -> list[str]:
    """A bar wherever n2 suspects n1, and a measure from the crash to the suspicion."""
    marks = [note(8 if small else 16, y + 4, "suspects" if small else "n2 suspects", bold=True)]
    bars = [(max(0, wait.since + wait.timeout), wait.ended or 0) for wait in run.waits if wait.false_alarm]
    named = False
    for (start, end), following in zip(bars, [*(start for start, _ in bars[1:]), run.stop]):
        bar = rect(time(start), y - 6, max(2, time(end) - time(start)), 12, HATCH_DANGER, DANGER)
        if not named and time(following) - time(end) > text_width("false alarm") + 14:
            bar, named = bar + note(time(end) + 6, y + 4, "false alarm", DANGER, bold=True), True
        marks.append(during(start, None, bar))
    if run.wakes:
        return marks
    noticed = max(run.stop, run.suspected)
    left, right, below = time(run.stop), time(noticed), y + 26
    words = f"noticed after {duration(noticed - run.stop)}"
    return [*marks, during(
        noticed, None, rect(time(run.suspected), y - 6, time(run.end) - time(run.suspected), 12, INK),
        line(left, below, right, below, INK, 1.5), *(line(x, below - 4, x, below + 4, INK, 1.5) for x in (left, right)),
        note(max(left - 8, text_width(words) + 16), below + 4, words, bold=True, anchor="end", halo=True))]


def _trade(trade: Trade, paused: bool, left: float, top: float, right: float,
           bottom: float) -> tuple[list[str], list[Grip]]:
    """False alarms against the time to notice a crash, with the chosen setting as a dot."""
    scores = [one for _, one in sorted([*trade.curve, (trade.value, trade.chosen)])]
    both = [*scores, *trade.fixed]
    across = Scale(0, max(1, *(one.noticed_after for one in both)) * 1.03, left + 52, right - 24)
    up = Scale(0, max(4, *(one.false_alarms for one in both)) * 1.05, bottom - 54, top + 62)
    x, y = across(trade.chosen.noticed_after), up(trade.chosen.false_alarms)
    words = alarms(trade.chosen.false_alarms)
    title = f"{length_of(trade)} without this pause" if paused else f"All settings over the same {length_of(trade)}"
    marks = [note(left + 16, top + 26, title, bold=True),
             note(left + 16, top + 46, "false alarms", INK2),
             y_axis(up, across(0), right - 24, words="{:g}".format, ticks=[n for n in up.ticks(40) if n % 1 == 0]),
             x_axis(across, bottom - 34),
             note(right - 16, bottom - 14, "mean time to detect a crash", INK2, anchor="end")]
    if trade.fixed:
        marks += [curve([(across(one.noticed_after), up(one.false_alarms)) for one in trade.fixed], "other"),
                  curve([(right - 130, top + 42), (right - 108, top + 42)], "other"),
                  note(right - 102, top + 46, "fixed timeout", INK2)]
    marks += [curve([(across(one.noticed_after), up(one.false_alarms)) for one in scores]),
              line(across(0), y, x, y, MARK, 1, "2 3"), line(x, y, x, up(0), MARK, 1, "2 3"), circle(x, y, 4, INK),
              note(min(x + 12, right - 16 - text_width(words)), y - 14, words, bold=True, halo=True)]
    length = across(scores[-1].noticed_after) - across(scores[0].noticed_after)
    return marks, [Grip("dial", x, y, _through(trade, x, length), dot=True)] if length else []
