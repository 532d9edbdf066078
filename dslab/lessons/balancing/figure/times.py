"""How long the answers took so far: a histogram and three percentiles for each run, on one logarithmic axis."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from dslab.protocols.balancing.record import Answer, Served, percentile
from dslab.sim.wording import count
from dslab.view.charts.drawing import SMALL, frames
from dslab.view.charts.marks import line, note, text_width
from dslab.view.charts.scales import Scale, duration, x_axis
from dslab.view.svg import INK, INK2, LINE, MARK, n, path

from .words import letters

AXIS, ROW, BAR, HIGHEST = 24, 45, 10, 24  # px
STEPS = 30  # how often the histogram changes in a run


def response_times(runs: Sequence[Served], width: float, until: float, bound: float | None) -> tuple[str, float]:
    """The marks, and their height."""
    answers = [[one for one in run.answers if not one.failed] for run in runs]
    longest = max([3000, *(one.took for each in answers for one in each)])
    small = width < SMALL
    scale = Scale(5, longest, 36 if small else 140, width - 24, log=True)
    bars = [[(one.at, _bar(scale, one)) for one in each] for each in answers]
    tallest = max([1, *(size for each in bars for size in Counter(bar for _, bar in each).values())])
    top = 18 if small else 0
    height = top + AXIS + ROW * len(runs) + 3
    drawn = note(16, 17, "response time", bold=True) + x_axis(scale, top + 17, grid_to=height - 21)
    for row, letter in enumerate(letters(runs)):
        y = top + AXIS + ROW * row + HIGHEST + 2
        drawn += line(scale.start, y, scale.end, y, LINE) + (note(16, y, letter, bold=True, size=13) if letter else "")
        if bound is not None and scale.low <= bound <= scale.high:
            drawn += line(scale(bound), y - HIGHEST - 2, scale(bound), y, INK, 1.25, "3 3")
        pictures = []
        for now in [*(int(until * step / STEPS) for step in range(STEPS)), until]:
            so_far = [one for one in answers[row] if one.at <= now]
            counts = Counter(bar for at, bar in bars[row] if at <= now)
            d = "".join(f"M{n(scale.start + BAR * bar)} {y}v-{n(max(1.5, HIGHEST * size / tallest))}h{BAR - 1}V{y}"
                        for bar, size in sorted(counts.items()))
            pictures.append((now, [
                path(d, "", fill=MARK) + "".join(_percentiles(so_far, scale, y)) if so_far else "",
                "" if small else note(32 if letter else 16, y, count(len(so_far), "answer"), INK2)]))
        drawn += frames(pictures)
    return drawn, height


def _bar(scale: Scale, answer: Answer) -> int:
    return int(max(0, scale(answer.took) - scale.start) // BAR)


def _percentiles(answers: Sequence[Answer], scale: Scale, y: float) -> Iterator[str]:
    """Each label stands under its tick, or as near as the others allow."""
    times = {percent: percentile(answers, percent) for percent in (99, 95, 50)}
    labels = [f"p{percent} {duration(took)}" for percent, took in times.items()]
    widths = [text_width(words) + 8 for words in labels]
    right = scale.end + 20
    for at, (took, words) in enumerate(zip(times.values(), labels, strict=True)):
        x = max(scale.start, scale(took))
        right = min(right, max(x + widths[at] / 2, scale.start - 20 + sum(widths[at:])))
        yield note(right - widths[at] / 2, y + 16, words, INK2 if at else INK, not at, "middle", halo=True)
        yield line(x, y - 9, x, y + 4, INK, 2)
        right -= widths[at]
