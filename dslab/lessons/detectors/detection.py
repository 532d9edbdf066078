"""What the chart of a failure detector shows, in numbers and in words. `figure.py` draws it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from dslab.protocols.failover.heartbeats import Dial, Recording, Rule, Score, Wait, replay
from dslab.view.charts.drawing import Caption, Chip
from dslab.view.charts.scales import duration
from dslab.view.words import number_word

USUAL_SCENE = 18      # heartbeats


class Trade(NamedTuple):
    """A rule on a whole recording of `length` ms: at the dial's `value`, at other values, and fixed timeouts."""

    dial: Dial
    value: float
    length: int
    chosen: Score
    curve: Sequence[tuple[float, Score]]
    fixed: Sequence[Score]


class Detection(NamedTuple):
    """The scene of a recording, in which n1 falls silent. Times are ms since the scene began.

    Attributes:
        beats: when each heartbeat left and arrived.
        waits: the silences that the rule judged; the last one is that after the fault.
        stop, wakes: when n1 crashes or pauses; when it goes on, or None after a crash.
        end, longest: of the axes for time and silence; they stand still while the dial moves.
        span: the first timeout at both ends of the dial.
    """

    beats: list[tuple[int, int | None]]
    waits: list[Wait]
    stop: int
    wakes: int | None
    end: int
    longest: float
    span: tuple[float, float]
    limit: int | None
    trade: Trade | None

    @property
    def suspected(self) -> float:
        """When the last timeout runs out."""
        return self.waits[-1].since + self.waits[-1].timeout


def scene_of(recording: Recording) -> tuple[int, int]:
    """When the chart begins, and when n1 falls silent."""
    sent = recording.sent
    return recording.scene or (sent[-USUAL_SCENE:][0], sent[-1] + (sent[-1] - sent[-2]) // 2)


def detect(recording: Recording, rule: Rule, trade: Trade | None, paused: bool) -> Detection:
    """Replays the scene. If n1 is only `paused`, it sends again just after the longest timeout of the dial."""
    start, stop = scene_of(recording)
    left = recording.up_to(stop)
    shortest = longest = waits = replay(left, rule, trade.value if trade else 0, start=start)
    if trade:
        shortest, longest = (replay(left, rule, value, start=start) for value in (trade.dial.low, trade.dial.high))
    beats = [(sent - start, None if heard is None else heard - start)
             for sent, heard in zip(left.sent, left.heard) if (sent if heard is None else heard) >= waits[0].since
             or sent >= start]
    silence = max(longest[-1].timeout, waits[-1].timeout, stop - waits[-1].since)
    last_moment = waits[-1].since - start + silence
    wakes, back, end = (round(last_moment * share) + 1 for share in (1.02, 1.03, 1.07))
    waits = [Wait(wait.since - start, wait.timeout, None if wait.ended is None else wait.ended - start)
             for wait in waits]
    if paused:
        beats.append((wakes, back))
        waits[-1] = waits[-1]._replace(ended=back)
    highest = max(silence, recording.limit or 1, *(wait.timeout for wait in [*longest, *waits]),
                  *((wait.ended or 0) - wait.since for wait in waits[:-1]))
    return Detection(beats, waits, stop - start, wakes if paused else None, end, highest * 1.1,
                     (shortest[0].timeout, longest[0].timeout), recording.limit, trade)


def alarms(count: int) -> str:
    """For example "one false alarm"."""
    return f"{number_word(count)} false alarm{'s' * (count > 1)}"


def captions(run: Detection) -> list[Caption]:
    """One for the start, the fault, and each time that n2 changes its mind."""
    last, false = run.waits[-1], [wait for wait in run.waits if wait.false_alarm]
    said = [(0.0, "n2 listens for n1's heartbeats", "The silence grows until the next heartbeat arrives."),
            (run.stop, "n1 pauses" if run.wakes else "n1 crashes",
             "n2 is not notified. It can only measure the silence.")]
    for wait in false:
        ended = wait.ended or 0
        said += [(max(0, wait.since + wait.timeout), f"n2 suspects n1 after {duration(wait.timeout)} of silence",
                  "It cannot know that another heartbeat will arrive."),
                 (ended, f"A heartbeat arrives after {duration(ended - wait.since)}",
                  f"It was a false alarm: n1 {'was only paused' if wait is last else 'had not crashed'}.")]
    noticed = max(run.stop, run.suspected)
    if not run.wakes:
        said.append((noticed, f"n2 detects the crash after {duration(noticed - run.stop)}",
                     f"Its timeout was {duration(last.timeout)}. In the period shown, n2 raised {alarms(len(false))}."))

    def chips(at: float) -> list[Chip]:
        scope = "so far" if at < max(time for time, _, _ in said) else "in this picture"
        right = Chip(f"No false alarm {scope}", holds=all(wait.since + wait.timeout > at for wait in false))
        if run.wakes or at < noticed:
            return [right]
        return [right, Chip("Noticed in time", holds=last.timeout <= run.limit) if run.limit else
                Chip("Crash noticed", holds=True)]

    return [Caption(fact, reason, at, chips(at)) for at, fact, reason in sorted(said, key=lambda one: one[0])]


def length_of(trade: Trade) -> str:
    """For example "5 minutes"."""
    seconds = round(trade.length / 1_000)
    return f"{seconds // 60} minutes" if seconds > 60 and seconds % 60 == 0 else f"{seconds} seconds"


def trade_in_words(trade: Trade) -> str:
    """What the chosen setting gives on the whole recording."""
    return (f"Over {length_of(trade)}, this setting causes {alarms(trade.chosen.false_alarms)}. On average, it detects "
            f"a crash after {duration(trade.chosen.noticed_after)}.")


def table(run: Detection) -> list[tuple[str, ...]]:
    """Every setting of the dial; without one, every silence."""
    if trade := run.trade:
        return [(trade.dial.label, f"False alarms in {length_of(trade)}", "Detection time"),
                *((f"{value:g} {trade.dial.unit}".strip(), str(one.false_alarms), duration(one.noticed_after))
                  for value, one in trade.curve)]
    return [("Heartbeat at", "Timeout", "Next gap", "False alarm"),
            *((f"{wait.since} ms", duration(wait.timeout), "none" if wait.ended is None else
               duration(wait.ended - wait.since), "yes" if wait.false_alarm else "no") for wait in run.waits)]
