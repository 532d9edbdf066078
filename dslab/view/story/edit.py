"""Makes the story that a lab gets from a draft: repetitions are left out, and verdicts are added."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from dslab.check.invariants import VIOLATED, Verdict
from dslab.sim import Event

from ..sentences.teller import TurningPoint, turning
from ..words import SITUATION, Said, broken_words, plain_text
from .draft import Draft
from .general import FAULTS


def edit(draft: Draft, events: Sequence[Event], says: Mapping[int, Said], verdicts: Sequence[Verdict],
         start_us: int) -> dict[str, list[Any]]:
    """Returns the `turns` and `situations` that static/time/story.js reads.

    Args:
        draft, events, says: the run, and its captions.
        verdicts: those that the reader may see.
        start_us: where the lab opens. What came before is not taken for known.
    """
    broken: dict[int, list[str]] = {}
    for verdict in verdicts:
        if verdict.status == VIOLATED and verdict.event is not None:
            broken.setdefault(verdict.event, []).append(verdict.title)
    turns = dict(_without_repetitions(draft, events, start_us))
    for event, titles in broken.items():
        said = draft.turns.get(event) or says.get(event) or ("A property breaks", broken_words(titles))
        turns[event] = turning(said, "violation", major=True, why=True)
    return {
        "turns": [{"event": event, "headline": turn[0], "reason": turn[1] if turn.why else "", "major": turn.major}
                  for event, turn in sorted(turns.items())],
        "situations": list(_situations(draft, broken)),
    }


def _without_repetitions(draft: Draft, events: Sequence[Event], start_us: int) -> Iterator[tuple[int, TurningPoint]]:
    """Yields the turning points that are news. A fault or a repair begins a chapter, in which all are news again."""
    told: dict[str, list[str]] = {}
    has_opened = False
    for number, turn in draft.turns.items():
        event = events[number]
        if event.kind in FAULTS or (not has_opened and event.time_us >= start_us):
            told.clear()
        has_opened = event.time_us >= start_us
        alike = told.setdefault(turn.kind, [])
        if len(alike) < turn.times and turn.news not in alike:
            alike.append(turn.news)
            yield number, turn


def _situations(draft: Draft, broken: Mapping[int, list[str]]) -> Iterator[list[Any]]:
    sentences: tuple[str, ...] = ()
    titles: list[str] = []
    shown = ""
    for event in sorted({*draft.situations, *broken}):
        sentences = draft.situations.get(event, sentences)
        titles += broken.get(event, [])
        line = ""
        for sentence in (*sentences, broken_words(titles)):
            longer = f"{line} {sentence}".strip()
            if len(plain_text(longer)) <= SITUATION:
                line = longer
        if line != shown:
            shown = line
            yield [event, line]
