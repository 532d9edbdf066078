"""One run: the clients, the balancers, and each server with its queue."""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Iterator
from itertools import pairwise

from dslab.protocols.balancing.record import Moment, Served, ServerState, Waiting
from dslab.view.charts.drawing import during, frames, moving
from dslab.view.charts.marks import PITCH, cross, line, note, queue, request, server, text_width
from dslab.view.svg import DANGER, INK, INK2, LINE, MARK, PAPER, WASH2, circle, n, path, rect
from dslab.view.words import shorten

from .words import BELIEFS, MADE_BY, TRUTHS, load_of, most_held

MOST_MOMENTS, MOST_DOTS, MOST_BALANCERS = 150, 150, 5
LONG_QUEUE = 5
TITLE, COUNTS, WORDS = 32, 22, 134  # px above the servers, below them, and from their middle to the right edge


def thinned(run: Served) -> list[Moment]:
    """Enough moments to follow the queues, and all at which a server fails or the balancer changes its mind."""
    every = math.ceil(len(run.moments) / MOST_MOMENTS)
    health = [[(one.fault, one.status) for one in moment.servers] for moment in run.moments]
    return [moment for at, moment in enumerate(run.moments)
            if at % every == 0 or at == len(health) - 1 or health[at] != health[at - 1]]


class Panel:
    """Where everything stands in a panel of this width; `tight` if panels stand one above the other.

    `room` is the height that the servers share, where less than usual is wanted.
    """

    def __init__(self, run: Served, width: float, until: float, tight: bool, room: int = 0) -> None:
        self.run, self.width, self.until, self.moments = run, width, until, thinned(run)
        names = list(dict.fromkeys(one.name for moment in self.moments for one in moment.servers))
        self.pitch = max(24 if room else 28, min(44 if tight else 54, (room or 226) // max(1, len(names))))
        self.r = max(10, min(16, self.pitch * 0.37))
        self.balancers = min(run.balancers, MOST_BALANCERS)
        inner = max(self.pitch * len(names), 34 * self.balancers + 20, 100)
        self.middle, self.height = TITLE + inner / 2, TITLE + inner + COUNTS
        self.rows = {name: self.middle + self.pitch * (at - (len(names) - 1) / 2) for at, name in enumerate(names)}
        self.roomy = width >= 520
        self.hub = 112 if self.roomy else 34
        self.lanes, self.servers = self.hub + (72 if self.roomy else 44), width - WORDS - (70 if self.roomy else 0)

    def drawn(self, letter: str) -> str:
        """The panel for all times, with its corner at 0, 0."""
        timed = [(moment.at if at else 0, moment.servers) for at, moment in enumerate(self.moments)]
        layers = [frames((at, [mark for one in servers for mark in layer(one)]) for at, servers in timed)
                  for layer in (self._lane, self._queue, self._server)]
        return "".join([self._title(letter), *self._dots(), *layers, *self._balancers(), frames(self._counts())])

    def peaks(self, fullest: int) -> str:
        """If the queues are empty at the end, bars show how full each server has been; `fullest` fills a lane."""
        if fullest == 1 or any(one.waiting or one.working > 1 for last in self.moments[-1:] for one in last.servers):
            return ""
        right, drawn = self.servers - self.r - 8, ""
        words = "peaked at {:,}" if right - self.lanes > 130 else "≤ {:,}"
        each = max(0, min(PITCH, (right - self.lanes - text_width(words.format(fullest))) / fullest))
        most = most_held(self.run)
        for name, y in self.rows.items():
            left = right - each * most[name]
            drawn += rect(left, y - 5, right - left, 10, MARK, "")
            drawn += note(left - 6, y + 4, words.format(most[name]), INK2, anchor="end", halo=True)
        return during(self.until, None, drawn)

    def _title(self, letter: str) -> str:
        x, made_by = 46 if letter else 16, MADE_BY.get(self.run.by, self.run.by)
        aside = ", ".join(filter(None, [made_by, self.run.note]))
        title = shorten(self.run.title, max(8, int((self.width - x - 20 - text_width(aside)) / 7.2)))
        drawn = rect(16, 8, 22, 22, INK, "", rx=4) + note(27, 23.5, letter, PAPER, True, "middle") if letter else ""
        asides = [(at, [note(self.width - 14, 24, words, INK2, anchor="end")])
                  for at, words in ((0, made_by), (self.until, aside)) if words]
        return drawn + note(x, 24, title, bold=True, size=13) + frames(asides)

    def _hubs(self) -> list[float]:
        return [self.middle + 34 * (at - (self.balancers - 1) / 2) for at in range(self.balancers)]

    def _balancers(self) -> Iterator[str]:
        for y in self._hubs():
            if self.roomy:
                yield line(46, self.middle, self.hub - 18, y, LINE, 1.25)
            yield path(f"M{self.hub - 18} {n(y)}l9 -15h18l9 15l-9 15h-18z", INK, 1.5, fill=PAPER)
            yield note(self.hub, y + 4, "LB", INK, True, "middle")
        more = self.run.balancers - self.balancers
        name = f"+{more} more" if more else "" if self.balancers > 1 or not self.roomy else "balancer"
        if name:
            yield note(self.hub, self._hubs()[-1] + 32, name, INK2, anchor="middle")
        if self.roomy:
            yield from (rect(24 + shift, self.middle - 11 - shift, 22, 22, PAPER, rx=3) for shift in (4, 0, -4))
            yield note(35, self.middle + 32, "clients", INK2, anchor="middle")

    def _dots(self) -> Iterator[str]:
        """Requests on their way to a server. In a long run, one dot stands for several."""
        total = sum(one.sent for moment in self.moments[-1:] for one in moment.servers)
        each, lasts = max(1, math.ceil(total / MOST_DOTS)), self.until / 16
        for before, after in pairwise(self.moments):
            earlier = {one.name: one.sent for one in before.servers}
            for one in after.servers:
                had, dot = earlier.get(one.name, 0), circle(self.lanes, self.rows[one.name], 2.5, MARK, "")
                for count in range((had // each + 1) * each, one.sent + 1, each):
                    arrives = before.at + (after.at - before.at) * (count - had) / (one.sent - had)
                    yield moving(max(1, int(arrives - lasts)), int(arrives), self.servers - self.lanes, 0, dot)

    def _at_once(self, one: ServerState) -> float:
        """How far the server reaches to the left, to hold the requests that it has in work at the same time."""
        room = self.servers - self.r - self.lanes
        return min(PITCH * one.working, room / 2 if one.waiting else room - 12) if one.working > 1 else 0

    def _lane(self, one: ServerState) -> list[str]:
        y, bend = self.rows[one.name], n((self.hub + 18 + self.lanes) / 2)
        d = "".join(f"M{self.hub + 18} {n(hub)}C{bend} {n(hub)} {bend} {n(y)} {self.lanes} {n(y)}"
                    for hub in self._hubs()) + f"H{n(self.servers)}"
        lane = path(d, MARK, 1, "2 5") if one.status in ("down", "drain") else path(d, LINE, 1.25)
        if reach := self._at_once(one):
            lane += rect(self.servers - self.r - 10 - reach, y - 10, reach + self.r + 10, 20, WASH2, rx=10)
        return [lane]

    def _queue(self, one: ServerState) -> list[str]:
        x, y, reach = self.servers - self.r - 14, self.rows[one.name], self._at_once(one)
        inside = queue(x, y, [Waiting()] * one.working, reach) if reach else []
        x -= reach + 6 if reach else 0
        return inside + queue(x, y, one.waiting, x - self.lanes + PITCH)

    def _server(self, one: ServerState) -> Iterator[str]:
        x, y, two_lines = self.servers + 28, self.rows[one.name], self.pitch >= 34
        yield server(self.servers, y, shorten(one.name, 4), self.r, one.fault, busy=one.working > 0)
        if one.fault and two_lines:
            colour = INK2 if one.fault == "slow" else DANGER
            yield note(self.servers - self.r - 8, y - 14, TRUTHS[one.fault], colour, anchor="end")
        load = load_of(one, briefly=not self.roomy)
        left_out = BELIEFS[one.status] if one.status in ("down", "drain") else ""
        crowded = len(one.waiting) + one.working > LONG_QUEUE
        if not two_lines:
            yield note(x, y + 4, left_out or load, bold=crowded or bool(left_out))
            return
        yield note(x, y - 3, load, bold=crowded, size=13)
        sent = f"got {one.sent:,}"
        if self.roomy:
            yield note(x, y + 13, ", ".join(filter(None, [sent, BELIEFS[one.status]])), INK2, bool(left_out))
        else:
            yield note(x, y + 13, left_out or ", ".join(filter(None, [sent, one.status])), INK2, bool(left_out))

    def _counts(self) -> Iterator[tuple[float, list[str]]]:
        """What the clients have suffered so far; this line also explains the marks."""
        again = sorted(one.at for one in self.run.answers if one.tries > 1)
        failed = sorted(one.at for one in self.run.answers if one.failed)
        y, gap = self.height - 12, min(130, (self.width - 20) / 3)
        for at, servers in [*self.moments, *((self.until, last.servers) for last in self.moments[-1:])]:
            marks = []
            if count := bisect_right(failed, at):
                marks += [cross(22, y, 4), note(33, y + 4, f"{count:,} failed", DANGER, True)]
            x = 22 + (gap - 12 if failed else 0)
            if count := bisect_right(again, at):
                marks += [request(x, y, Waiting(2)), note(x + 11, y + 4, f"{count:,} retried", INK2)]
            x += gap + 12 if again else 0
            if count := sum(waits.given_up for one in servers for waits in one.waiting):
                marks += [request(x, y, Waiting(given_up=True)), note(x + 11, y + 4, f"{count:,} given up", INK2)]
            yield at, marks
