"""Makes the story that a lab gets from a draft: repetitions are left out, and verdicts are added."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from dslab.check.invariants import REACHED, VIOLATED, Verdict
from dslab.sim import Event

from ..scene import ignored
from ..sentences.teller import TurningPoint, turning
from ..words import SITUATION, Said, broken_words, fit, plain_text, say
from .chapters import Chapters
from .draft import Draft
from .general import FAULTS, GENERAL, together

MOST_SITUATIONS = 200  # in a chapter; a line that keeps changing is left empty


class Reader(NamedTuple):
    """What a story depends on, besides its run.

    Attributes:
        verdicts: those that the reader may see.
        start_us: where the lab opens.
        acts: the time, us, and the verb of each action that the reader has added.
        is_predicting: a prediction is open, which a reason or a situation might answer.
    """

    verdicts: Sequence[Verdict] = ()
    start_us: int = 0
    acts: Collection[tuple[int, str]] = ()
    is_predicting: bool = False


def edit(draft: Draft, events: Sequence[Event], says: Mapping[int, Said], reader: Reader) -> dict[str, list[Any]]:
    """Returns the `turns` and `situations` that static/time/story.js reads, for a run with the captions `says`."""
    own = {
        event.id: turning(says[event.id], GENERAL, why=bool(ignored(event)))
        for time_us, verb in reader.acts
        for event in _events_of(events, time_us, verb)
        if event.id in says
    }
    drafted = _with_faults_joined(own | draft.turns, events)
    chapters = Chapters(reader.start_us, own)
    turns = {number: turn for number in sorted(drafted) if (turn := chapters.choose(events[number], drafted[number]))}
    broken: dict[int, list[str]] = {}
    for verdict in reader.verdicts:
        if verdict.status == VIOLATED and verdict.event is not None:
            if verdict.event not in broken:
                turns[verdict.event] = _violation(verdict, drafted.get(verdict.event) or says.get(verdict.event))
            broken.setdefault(verdict.event, []).append(verdict.title)
    for verdict in reader.verdicts:
        if verdict.status != REACHED or verdict.event is None:
            continue
        if all(events[number].time_us != verdict.time_us for number in turns):
            turns[verdict.event] = _goal(verdict)
    return {
        "turns": [
            {
                "event": number,
                "headline": turn[0],
                "reason": "" if reader.is_predicting else turn.told[1],
                "major": turn.major,
            }
            for number, turn in sorted(turns.items())
        ],
        "situations": [] if reader.is_predicting else list(_situations(draft, broken, chapters.beginnings)),
    }


def _events_of(events: Sequence[Event], time_us: int, verb: str) -> Iterator[Event]:
    """Yields the events by which an action shows. A request may wait in its client's queue before it is sent."""
    first, end = (bisect_left(events, us, key=lambda event: event.time_us) for us in (time_us, time_us + 1))
    for event in events[first:end]:
        if event.kind != ("deliver_now" if verb == "deliver" and not ignored(event) else verb):
            continue
        yield event
        if verb == "timeout":
            yield from (later for later in events[event.id : end] if later.kind == "timer" and later.cause == event.id)
        elif verb == "request" and not ignored(event):
            for later in (events[number] for number in range(event.id, len(events))):
                is_sent = later.kind == "invoke" and later.node == event.node
                if is_sent and later.detail["command"] == event.detail["command"]:
                    yield later
                    break


def _with_faults_joined(turns: dict[int, TurningPoint], events: Sequence[Event]) -> dict[int, TurningPoint]:
    """Tells like faults of one instant at the last of them, when all have happened. Play lingers only once."""
    joined = dict(turns)
    faults = [events[number] for number in sorted(turns) if events[number].kind in FAULTS]
    for _, group in groupby(faults, lambda event: (event.time_us, event.kind)):
        alike = [event for event in group if not turns[event.id].why]
        if len(alike) > 1 and (said := together(alike)):
            for event in alike:
                del joined[event.id]
            joined[alike[-1].id] = turns[alike[-1].id].retold(said)
    majors = [event for event in faults if event.id in joined and joined[event.id].major]
    for event, following in pairwise(majors):
        if event.time_us == following.time_us:
            joined[event.id] = turning(joined[event.id].told, GENERAL, why=True)
    return joined


def _violation(verdict: Verdict, said: Said | None) -> TurningPoint:
    """Its reason may be as long as a situation, because a property's own words often come to the point last."""
    found = " ".join(str(verdict.violation.text if verdict.violation else verdict.title).split()).removesuffix(".")
    headline = said[0] if said else "A property breaks"
    return turning((headline, fit(SITUATION, f"Broken: {found}.")), GENERAL, major=True, why=True)


def _goal(verdict: Verdict) -> TurningPoint:
    is_numbered = verdict.title[-1:].isdigit()  # as the steps of a proof are, so the title says nothing
    said = say((f"Goal reached: “{verdict.title}”", "A goal is reached"), verdict.sentence)
    return turning(said, GENERAL, why=is_numbered or verdict.title not in said[0])


def _situations(draft: Draft, broken: Mapping[int, list[str]], beginnings: Collection[int]) -> Iterator[list[Any]]:
    sentences: tuple[str, ...] = ()
    titles: list[str] = []
    shown, changes = "", 0
    for event in sorted({*draft.situations, *broken, *beginnings}):
        sentences = draft.situations.get(event, sentences)
        titles += broken.get(event, [])
        if event in beginnings:
            changes = 0
        line = _line([sentence for sentence in sentences if sentence and changes < MOST_SITUATIONS], titles)
        if line != shown:
            shown, changes = line, changes + 1
            yield [event, line]


def _line(sentences: list[str], titles: list[str]) -> str:
    """Joins the sentences that fit. Broken properties always stay, in fewer words if the first sentence needs that."""
    if not titles and _fits(sentences):
        return " ".join(sentences)
    ending = ""
    if titles:
        endings = broken_words(titles), f"Broken: “{titles[-1]}”.", "A property is broken."
        ending = next((words for words in endings if _fits([*sentences[:1], words])), fit(SITUATION, *endings))
    kept: list[str] = []
    for sentence in sentences:
        if _fits([*kept, sentence, ending]):
            kept.append(sentence)
    return " ".join([*kept, ending]).strip()


def _fits(sentences: list[str]) -> bool:
    line = " ".join(sentences).strip()
    return len(line) <= SITUATION or len(plain_text(line)) <= SITUATION
