"""Makes the story that a lab gets from a draft: repetitions are left out, and verdicts are added."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from dslab.sim import Event

from ..scene import ignored
from ..sentences.teller import TurningPoint, turning
from ..words import SITUATION, Kind, Rank, Said, plain_text, say
from .chapters import IN_SIGHT, Chapters
from .draft import Draft
from .general import FAULTS, GENERAL, TIME_PASSES, bare_caption, is_intervention, together
from .verdicts import GOAL, Decided, tell_goal, tell_violation

MOST_SITUATIONS = 200  # in a chapter; a line that keeps changing is left empty
MOST_THINNED = 6  # turns just before a lab opens


class Reader(NamedTuple):
    """What a story depends on, besides its run.

    Attributes:
        verdicts: those that the reader may see.
        start_us: where the lab opens.
        acts: the time, us, and the verb of each action that the reader has added.
        is_predicting: a prediction is open, which a reason or a situation might answer.
    """

    verdicts: Sequence[Decided] = ()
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
    chapters = Chapters(draft.facts, reader.start_us, own)
    turns = {number: turn for number in sorted(drafted) if (turn := chapters.choose(events[number], drafted[number]))}
    opening = bisect_right(events, reader.start_us, key=lambda event: event.time_us) - 1 if reader.start_us else -1
    for number in _in_the_way(turns, events, opening):
        if number not in own:
            del turns[number]
    if reader.is_predicting:
        return {"turns": for_the_browser(_without_hints(turns, says)), "situations": []}

    def cause(number: int) -> Said:
        turn = turns.get(number) or drafted.get(number)
        if turn and turn.series == GENERAL:
            return turn.told
        caption = None if number in draft.lulls else says.get(number)
        return turn or caption or bare_caption(draft.facts, events[number])

    broken = {verdict.event: verdict for verdict in reversed(reader.verdicts) if verdict.is_broken}
    for number, verdict in broken.items():
        said, bare = cause(number), bare_caption(draft.facts, events[number])
        if events[number].kind == "timer" and said == bare:
            said = TIME_PASSES  # a routine timer need not be the cause
        elif events[number].kind == "complete":  # the red sentence says what is wrong with it
            said = bare = say(f"{events[number].node} receives its result", "", Kind.RESULT)
        elif events[number].kind not in ("timer", "deliver"):  # a fault or a request has no plainer name
            bare = said
        turns[number] = tell_violation(verdict, said, bare)
    for verdict in reader.verdicts:
        if verdict.is_broken:
            continue
        if all(events[number].time_us != events[verdict.event].time_us for number in turns):
            told = drafted.get(verdict.event)
            if told and told.series == GENERAL and told.why and events[verdict.event].kind == "complete":
                turns[verdict.event] = told  # its reason holds a long result, which the goal would displace
            else:
                turns[verdict.event] = tell_goal(verdict, cause(verdict.event))
    situations = _situations(draft, chapters.beginnings, _unseen_faults(draft, opening))
    return {"turns": for_the_browser(turns), "situations": list(situations)}


def for_the_browser(turns: Mapping[int, TurningPoint]) -> list[dict[str, Any]]:
    """Returns turning points as static/time/story.js reads them."""
    return [
        {"event": number, "headline": turn[0], "reason": turn.told[1], "major": turn.major}
        | ({"rank": turn.rank} if turn.rank != Rank.ORDINARY else {})
        | ({"goal": True} if turn.series == GOAL else {})
        for number, turn in sorted(turns.items())
    ]


def _without_hints(turns: Mapping[int, TurningPoint], says: Mapping[int, Said]) -> dict[int, TurningPoint]:
    """A topic's own headline may name a cause, which answers a prediction. That of a caption never does."""
    return {
        number: turn.retold((turn if turn.series == GENERAL else says[number]).with_reason(""))
        for number, turn in turns.items()
        if number in says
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


def _in_the_way(turns: Mapping[int, TurningPoint], events: Sequence[Event], opening: int) -> list[int]:
    """The routine turns that would push a lost or late message, or an open request, out of the opening's sight."""
    earlier = [events[number] for number in turns if number <= opening][-IN_SIGHT - MOST_THINNED :]
    latest = {event.node: event.id for event in earlier if event.kind in ("invoke", "complete")}

    def matters(event: Event) -> bool:
        is_open = event.kind == "invoke" and latest[event.node] == event.id
        return is_open or event.kind == "drop" or is_intervention(event)

    for place, event in enumerate(earlier[:-IN_SIGHT]):
        if not matters(event) or event.kind in FAULTS:  # the situation tells of those that last
            continue
        routine = [later for later in earlier[place:-1] if not matters(later) and not turns[later.id].major]
        routine.sort(key=lambda later: (later.kind != "complete", bool(turns[later.id].told[1])))
        if len(routine) >= (excess := len(earlier) - place - IN_SIGHT):
            return [later.id for later in routine[:excess]]
    return []


def _unseen_faults(draft: Draft, opening: int) -> dict[int, list[str]]:
    """The sentences about faulty links, by event, from the opening until all links work again."""
    unseen: dict[int, list[str]] = {opening: []}
    for event, sentences in draft.link_faults.items():
        if event > opening and not next(reversed(unseen.values())):
            break
        unseen[max(event, opening)] = sentences
    return unseen


def _situations(draft: Draft, beginnings: Collection[int], unseen: Mapping[int, list[str]]) -> Iterator[list[Any]]:
    """Yields each change of the line."""
    sentences: tuple[str, ...] = ()
    links: list[str] = []
    shown, changes = "", 0
    for event in sorted({*draft.situations, *beginnings, *unseen}):
        sentences, links = draft.situations.get(event, sentences), unseen.get(event, links)
        if event in beginnings:
            changes = 0
        told = list(filter(None, dict.fromkeys([*sentences, *links]))) if changes < MOST_SITUATIONS else []
        line = _line(told)
        if line != shown:
            shown, changes = line, changes + 1
            yield [event, line]


def _line(sentences: list[str]) -> str:
    """Joins the sentences that fit."""
    if _fits(sentences):
        return " ".join(sentences)
    kept: list[str] = []
    for sentence in sentences:
        if _fits([*kept, sentence]):
            kept.append(sentence)
    return " ".join(kept)


def _fits(sentences: list[str]) -> bool:
    line = " ".join(sentences).strip()
    return len(line) <= SITUATION or len(plain_text(line)) <= SITUATION
