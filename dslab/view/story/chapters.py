"""Chooses the turning points that are news. Each fault or repair that is told begins a chapter."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection
from copy import copy

from dslab.sim import Event

from ..sentences.faults import request_headline
from ..sentences.teller import Facts, TurningPoint
from ..words import Kind
from .general import FAULTS, GENERAL, STEP, is_intervention, tell_step
from .requests import recall_request, tell_request
from .standing import LONG_WAIT_US

MOST_FAULTS, MOST_ON_MESSAGES, MOST_REQUESTS, MOST_STEPS = 10, 4, 5, 7  # from where the lab opens
MORE_REQUESTS, MORE_STEPS = 3, 5  # in each further chapter
MOST_LATE_REPLIES = 2  # in a chapter, to requests that were not told
IN_SIGHT = 4  # turning points: the heading and the list, as in static/time/story.js
REMEMBERED = 2 * IN_SIGHT  # turning points whose reasons the reader still knows


class Ration:
    """Allows the first few of a series, and then those after a gap. The gap doubles, so a steady series falls quiet."""

    def __init__(self, first: int) -> None:
        self._left, self._gap_us, self._last_us = first, LONG_WAIT_US, 0
        self._has_refused = False

    def allows(self, time_us: int) -> bool:
        """Takes the next of the series."""
        gap_us, self._last_us = time_us - self._last_us, time_us
        if self._left:
            self._left -= 1
        elif gap_us >= self._gap_us:
            self._gap_us *= 2
        else:
            self._has_refused = True
            return False
        return True

    def renew(self, more: int) -> None:
        """Allows a few more, or only one of a series that has proved long."""
        self._left = max(self._left, 1 if self._has_refused else more)


class Chapters:
    """Remembers what a reader has been told.

    Args:
        start_us: where the lab opens. What came before is not taken for known.
        own: the events of the reader's own acts, which are always told.

    Attributes:
        beginnings: the first event of each chapter.
    """

    def __init__(self, facts: Facts, start_us: int, own: Collection[int]) -> None:
        self.beginnings: set[int] = set()
        self._start_us, self._own, self._has_opened = start_us, own, False
        self._facts = facts
        self._in_sight: deque[int] = deque(maxlen=IN_SIGHT)
        self._reasons: deque[str] = deque(maxlen=REMEMBERED)
        self._latest: TurningPoint | None = None
        self._told: dict[str, list[str]] = {}
        self._asked: dict[str | None, tuple[Event, bool]] = {}  # a client's open request, and whether it was told
        self._forget()

    def choose(self, event: Event, turn: TurningPoint) -> TurningPoint | None:
        """Takes the next turning point of the draft. Returns it as it is told, or None."""
        chosen = self._choose(event, turn)
        if chosen is None or (chosen == self._latest and chosen.series != GENERAL and event.id not in self._own):
            return None
        if event.kind == "invoke" and chosen[0] == request_headline(event) and not chosen.why:
            chosen = chosen.retold(tell_request(self._facts, event))
        self._latest = chosen
        self._in_sight.append(event.id)
        if chosen.series == STEP:
            return chosen.retold(tell_step(self._facts, event, chosen))
        return self._without_repeated_reason(event, chosen)

    def _without_repeated_reason(self, event: Event, turn: TurningPoint) -> TurningPoint:
        """A minor turning point does not give a reason that the reader has just read."""
        is_repeated = turn.told[1] in self._reasons
        self._reasons.append(turn.told[1])
        if not is_repeated or turn.major or event.kind == "complete" or event.id in self._own:
            return turn
        brief = copy(turn)
        brief.why = False
        return brief

    def _choose(self, event: Event, turn: TurningPoint) -> TurningPoint | None:
        if not self._has_opened and event.time_us >= self._start_us:
            self._has_opened = True
            self._latest = None
            self._in_sight.clear()
            self._reasons.clear()
            self._forget()
            self._begin(event)
        if event.kind == "complete" and event.node in self._asked:
            return self._reply(event, turn)
        is_told = event.id in self._own or self._is_news(event, turn)
        if event.kind == "invoke":
            self._asked[event.node] = event, is_told
        if event.id in self._own or (is_told and event.kind in FAULTS):
            self._begin(event)
        return turn if is_told else None

    def _forget(self) -> None:
        self._faults, self._on_messages = Ration(MOST_FAULTS), Ration(MOST_ON_MESSAGES)
        self._links, self._requests, self._steps = Ration(MOST_ON_MESSAGES), Ration(MOST_REQUESTS), Ration(MOST_STEPS)
        self._known_steps: set[str] = set()

    def _begin(self, event: Event) -> None:
        self.beginnings.add(event.id)
        self._told.clear()
        self._requests.renew(MORE_REQUESTS)
        self._steps.renew(MORE_STEPS)

    def _is_news(self, event: Event, turn: TurningPoint) -> bool:
        if is_intervention(event):
            if event.kind == "link":
                return self._links.allows(event.time_us)
            return (self._faults if event.kind in FAULTS else self._on_messages).allows(event.time_us)
        if turn.series == GENERAL:
            is_recent = 0 < self._start_us - event.time_us < LONG_WAIT_US  # the lab opens on what it has done
            return event.kind == "start" or is_recent or self._requests.allows(event.time_us)
        if turn.series == STEP:
            is_routine = not turn.why and turn.news in self._known_steps  # it changes nothing
            self._known_steps.add(turn.news)
            return not is_routine and self._is_new(STEP + turn.news, "", 1) and self._steps.allows(event.time_us)
        return self._is_new(turn.series, turn.news, turn.times)

    def _is_new(self, series: str, news: str, times: int) -> bool:
        alike = self._told.setdefault(series, [])
        if len(alike) >= times or news in alike:
            return False
        alike.append(news)
        return True

    def _reply(self, event: Event, turn: TurningPoint) -> TurningPoint | None:
        """A reply is told if its request was, or if it is late. It names a request that is out of sight."""
        request, was_told = self._asked.pop(event.node)
        if turn.series != GENERAL:
            return turn if self._is_news(event, turn) or was_told else None
        if request.id in self._in_sight:
            return turn
        if not was_told and not request.time_us < self._start_us <= event.time_us:
            is_late = event.time_us - request.time_us >= LONG_WAIT_US
            if not is_late or not self._is_new("late reply", str(event.node), MOST_LATE_REPLIES):
                return None
        if turn.kind == Kind.NAMED_RESULT:
            return turn
        recalled = recall_request(self._facts, request)
        result = turn.told[1]  # told only if it is too long for the headline
        reasons = (f"{result} {recalled}", result) if result else recalled
        return turn.retold(turn.with_reason(reasons))
