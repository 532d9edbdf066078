"""Puts a panel for each run above their response times."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.protocols.balancing.record import Served
from dslab.view.charts.drawing import BACK_ROW, BACK_ROW_HEIGHT, Caption, Drawing
from dslab.view.charts.marks import line
from dslab.view.svg import LINE, n

from .panel import COUNTS, TITLE, Panel
from .times import response_times
from .words import captions_of, in_words, letters, most_held, promise, table_of

SIDE_BY_SIDE = 760  # px


def draw_balancer(runs: Sequence[Served], width: float, asking: bool, *, captions: Sequence[Caption] = (),
                  bound: float | None = None) -> Drawing:
    """One run, or two on the same requests.

    Args:
        asking: only the first moment is drawn.
        captions: in place of those that tell what happens to the servers.
        bound: within how many ms 99% of the requests should be answered; a chip says whether they are.
    """
    if asking:
        runs = [run._replace(moments=run.moments[:1], answers=(), note="") for run in runs]
    until = max([0, *(one.at for run in runs for one in run.moments), *(one.at for run in runs for one in run.answers)])
    columns = len(runs) if width >= SIDE_BY_SIDE else 1
    fullest = max([1, *(count for run in runs for count in most_held(run).values())])
    times, height = ("", 0.0) if asking else response_times(runs, width, until, bound)
    room = int(BACK_ROW_HEIGHT - height - TITLE - COUNTS) if width == BACK_ROW else 0
    marks, bottom = [], 0.0
    for place, (letter, run) in enumerate(zip(letters(runs), runs, strict=True)):
        panel = Panel(run, width / columns, until, tight=columns < len(runs), room=room)
        x, y = (place * panel.width, 0.0) if columns > 1 else (0, bottom)
        marks.append(f'<g transform="translate({n(x)} {n(y)})">{panel.drawn(letter)}{panel.peaks(fullest)}</g>')
        bottom = max(bottom, y + panel.height)
        if place:
            marks.append(line(x, 0, x, bottom, LINE) if x else line(0, y, width, y, LINE))
    if not asking:
        marks.append(f'<g transform="translate(0 {n(bottom)})">{line(0, 0, width, 0, LINE)}{times}</g>')
        bottom += height
    captions = list(captions or captions_of(runs, until))
    if bound is not None and (chips := promise(runs, bound)):
        captions.append(captions[-1]._replace(at=until, chips=[*captions[-1].chips, *chips][-2:]))
    return Drawing(bottom, marks, captions, in_words(runs), table_of(runs), until, seconds=10)
