"""Puts the parts of the ensemble's chart together, with one picture for each moment."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from dslab.view.charts.drawing import BACK_ROW, BACK_ROW_HEIGHT, Caption, Drawing, frames
from dslab.view.charts.marks import line, note
from dslab.view.charts.scales import duration
from dslab.view.svg import INK, INK2, LINE

from . import sessions, tree
from .moments import Moment, Recording, Server
from .words import captions, state_in_words

BESIDE = 700  # px from which the sessions stand beside the tree
_RING_STEP, _MOST_RING_STEPS = 250, 40  # ms between two pictures of a session that runs out
_NOT_BEGUN = Moment(0, "start", "", {}, tuple(Server(f"z{k}", "up", "", 0, 0) for k in (1, 2, 3)), (), (), 0)


def draw_ensemble(recording: Recording, width: float, asking: bool) -> Drawing:
    """Draws a run. While `asking`, it knows nothing after the moment of the question."""
    if asking:
        asked = next((place for place, one in enumerate(recording.moments) if one.kind == "ask"), -1)
        known = recording.moments[:asked + 1]
        recording = recording._replace(moments=known, until=known[-1].at if known else 0,
                                       note=recording.note or "The clients are starting.")
    moments = recording.moments or (_NOT_BEGUN,)
    clients, beside = max(len(one.clients) for one in moments), width >= BESIDE
    has_file = any(client.working for one in moments for client in one.clients)
    left = width - sessions.WIDTH if beside else width
    rows = min(tree.MOST_ROWS, max(1, *(len(one.znodes) for one in moments)))
    right_height = sessions.height(clients, len(moments[-1].servers), beside or width >= sessions.WIDTH)
    below = tree.FILE_HEIGHT * has_file
    pitch = max(tree.CLOSEST, min(tree.ROW, (BACK_ROW_HEIGHT - 50 - below) // rows)) if width == BACK_ROW else tree.ROW
    left_height = 50 + pitch * rows
    split = max(left_height + below, right_height + 18) if beside else left_height + below
    height = split if beside else split + right_height + 18
    right: tuple[float, float, float] = (left, 0, sessions.WIDTH) if beside else (0, split, width)

    def picture(now: Moment, at: float) -> Iterator[str]:
        yield from tree.draw_tree(now, left, pitch)
        if has_file:
            yield from tree.draw_file(recording.lines, now.written, split - tree.FILE_HEIGHT - 2, left)
        yield from sessions.draw_sessions(now, at, *right, clients)

    is_real = recording.system.startswith("ZooKeeper")
    marks = [line(left, 0, left, height, LINE) if beside else line(0, split, width, split, LINE),
             note(width - 32, height - 9, recording.system, INK2 if is_real else INK, not is_real, "end"),
             frames((at, picture(now, at)) for at, now in _times(moments, recording.until))]
    if not recording.moments:
        return Drawing(height, marks, [Caption("Three servers", recording.note)], recording.note)
    said, until = captions(recording), recording.until
    news = [one for before, one in pairwise(said) if one[:2] != before[:2] or one.chips == before.chips]
    table = [("time", "what happened"), *((duration(one.at), f"{one.headline}. {one.reason}") for one in news)]
    return Drawing(height, marks, said, f"{recording.system}. {state_in_words(moments[-1])}", table, until,
                   until if asking else None, [one.at for one in said], seconds=max(4, until / 1000))


def _times(moments: tuple[Moment, ...], until: float) -> Iterator[tuple[float, Moment]]:
    for now, end in zip(moments, [*(one.at for one in moments[1:]), until + 1]):
        if now.at < end:
            yield now.at, now
        if now.leader and any(one.is_silent for one in now.clients):
            step = max(_RING_STEP, int(end - now.at) // _MOST_RING_STEPS)
            yield from ((at, now) for at in range(int(now.at) + step, int(end), step))
