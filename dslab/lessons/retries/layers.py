"""Services that call each other: a row for each, with a disc for every call that it gets, under the call's cause."""

from __future__ import annotations

from itertools import pairwise

from dslab.sim import Trace
from dslab.sim.wording import count
from dslab.view.charts.drawing import SMALL, Caption, Drawing, during, frames
from dslab.view.charts.marks import line, note
from dslab.view.svg import INK, INK2, MARK, circle

TOP, ROW = 40, 68   # px


def calls(trace: Trace) -> dict[str, list[float]]:
    """When each node but the first was called by the one before it, ms."""
    return {node: [m.due_us / 1_000 for m in trace.messages if (m.source, m.target) == (caller, node)]
            for caller, node in zip(trace.servers, trace.servers[1:])}


def draw_layers(trace: Trace, width: int, asking: bool) -> Drawing:
    """Draws a run in which each service works on one call at a time."""
    got = calls(trace)
    left = 96 if width < SMALL else 130
    lines, marks = [], []
    above: list[tuple[float, float]] = []
    for row, (node, times) in enumerate(got.items()):
        y, pitch = TOP + row * ROW, (width - left - 12) / len(times)
        placed = [(time, left + (number + 0.5) * pitch) for number, time in enumerate(times)]
        for time, x in placed:
            if above:
                _, cause = max(one for one in above if one[0] < time)
                lines.append(during(time, None, line(cause, y - ROW, x, y, MARK)))
            marks.append(during(time, None, circle(x, y, min(6, pitch * 0.4), INK, "none")))
        marks += [note(16, y - 4, node, bold=True),
                  frames([(time, [note(16, y + 13, count(number, "call"), fill=INK2)])
                          for number, time in enumerate([0, *times])])]
        above = placed
    names, sizes = list(got), [len(times) for times in got.values()]
    until = trace.events[-1].time_us / 1_000
    factors = " × ".join(str(below // size) for size, below in pairwise(sizes))
    captions = [Caption("A user clicks once", f"Each service calls the next one. Every call to the {names[-1]} fails."),
                Caption(f"One click, {count(sizes[-1], 'call')} to the {names[-1]}",
                        f"The tries multiply across the services: {factors} = {sizes[-1]}.", got[names[-1]][-1])]
    words = " ".join(f"The {name} receives {count(size, 'call')}." for name, size in zip(names, sizes))
    return Drawing(TOP + ROW * (len(got) - 1) + 36, lines + marks, captions,
                   "A user clicks once." if asking else words, [("service", "calls"), *zip(names, map(str, sizes))],
                   until=until, stops=sorted(time for times in got.values() for time in times))
