"""The strip of a run of threads as plain data, which the lab and the saved picture both draw.

Positions along the strip are counted in steps: step k fills the room from k - 1 to k.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby
from typing import Any, NamedTuple

from .interleaving import Interleaving, Moment
from .sentences.threads import action, hindrance, result, tell_step
from .words import as_written, shorten

INSET = 0.08  # between the box of a step and the edge of its room
BOX_CHARS = 10
BOX_VERBS = {"acquire": "lock", "release": "unlock"}


class Bar(NamedTuple):
    """A stretch of one thread; its kind is "update" (from read to write), "inside" or "wait"."""

    thread: str
    kind: str
    text: str
    start: float
    end: float


def strip(run: Interleaving) -> dict[str, Any]:
    """All that is drawn; widgets/static/views/strip/types.d.ts describes it."""
    cells, wrong = list(run.moments[0].cells), run.wrong_cells()
    locks = sorted({lock for moment in run.moments for lock in moment.locks})
    code = {name: [(function, *line) for function in functions for line in run.source[function]]
            for name, functions in run.functions.items()}
    bars = [*_updates(run), *_stays(run)]
    return {
        "threads": [{"name": name, "code": [text for _, _, text in lines]} for name, lines in code.items()],
        "rows": [*({"name": cell, "should": as_written(run.ends[cell]) if cell in wrong else None} for cell in cells),
                 *({"name": f"lock {lock}", "should": None} for lock in locks)],
        "moments": [{
            "event": now.event, "us": now.time_us, "thread": now.thread, "says": list(tell_step(run, step)),
            "box": _box(run, step) if step else [], "action": action(run, step) if step else "",
            "memory": [*(as_written(now.cells[cell]) for cell in cells), *(now.locks.get(k, "free") for k in locks)],
            "threads": [_thread(now, name, lines) for name, lines in code.items()],
        } for step, now in enumerate(run.moments)],
        "bars": [{**bar._asdict(), "overlaps": _overlaps(bar, bars)} for bar in bars],
        "result": result(run),
        "over": run.moments[-1].over,
    }


def _box(run: Interleaving, step: int) -> list[str]:
    now = run.moments[step]
    verb, name, *values = now.did
    if verb == "compute":
        name = as_written(values[0]) if values else run.line_of(step)
    elif verb in ("read", "write") and len(both := f"{name} = {as_written(now.cells[name])}") <= BOX_CHARS:
        name = both
    return [BOX_VERBS.get(verb, verb), shorten(name, BOX_CHARS)]


def _thread(now: Moment, name: str, lines: list[tuple[Any, ...]]) -> dict[str, Any]:
    state = now.threads[name]
    notes = [f"{variable} = {as_written(value)}" for variable, value in state["variables"].items()]
    if state["next"] and state["next"][0] == "release":  # taking and giving back have the same line
        notes.insert(0, f"about to release {state['next'][1]}")
    if state["printed"]:
        notes.insert(0, f"printed: {as_written(state['printed'].strip())}")
    line = next((i for i, (function, number, _) in enumerate(lines) if [[function, number]] == state["calls"][-1:]), -1)
    return {"line": line, "note": ", ".join(notes), "hindrance": hindrance(now, name)}


def _updates(run: Interleaving) -> Iterator[Bar]:
    for step, now in enumerate(run.moments):
        read = run.read_before(step)
        if read is not None and not any(now.thread in run.inside(k) for k in range(read - 1, step)):
            yield Bar(now.thread, "update", f"from read to write of {now.did[1]}", read - 1 + INSET, step - INSET)


def _stays(run: Interleaving) -> Iterator[Bar]:
    """Where a thread waits or is inside; what lasts to the end reaches one step beyond it."""
    steps = range(len(run.moments))
    for name in run.functions:
        waits = ["" if (lock := now.awaited(name)) is None else f"waits for {lock}" for now in run.moments]
        inside = [f"in {run.alone}" if name in run.inside(step) else "" for step in steps]
        for kind, texts in (("wait", waits), ("inside", inside)):
            for text, group in groupby(steps, texts.__getitem__):
                if text:
                    stay = list(group)
                    yield Bar(name, kind, text, stay[0], stay[-1] + 1 - INSET)


def _overlaps(bar: Bar, bars: list[Bar]) -> list[list[float]]:
    rivals = (other for other in bars if other.text == bar.text and other.thread != bar.thread and bar.kind != "wait")
    shared = ([max(bar.start, other.start), min(bar.end, other.end)] for other in rivals)
    return [[start, end] for start, end in shared if start < end]
