"""The exercise: one function chooses the backup's timeout for four primaries. `judge_timeouts` takes this module.

Each of them rules out one shortcut. "fast" and "slow" leave no constant, "slow" and "busy" no multiple of the mean,
and "recovered" no rule that remembers a long gap for ever.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import product
from numbers import Real
from random import Random
from typing import Any, NamedTuple

from dslab.protocols.failover.heartbeats import LEARNING, MEMORY, Recording
from dslab.sim.case import at
from dslab.sim.feedback import Condition, feedback_lines
from dslab.sim.specification import Specification

from .recordings import record

RIGHT = "Your backup never took over from a running primary, and would have noticed each crash in time."
# Which gaps of a busy primary are long, and how many normal gaps each of them lasts.
STALLS = {2: 4.0, 7: 3.8, 13: 4.4, 19: 4.5, 24: 5.0, 34: 4.2, 39: 4.6}
CALM = 100        # normal gaps after which a primary counts as recovered
SLOWER = (1, 8, 64)  # factors by which single calls stretch the gaps and the limit
MARGIN = 1.4      # with a seed, a timeout may miss by this factor: a rule that barely passes is not left to luck


class Rhythm(NamedTuple):
    """A primary and its network. A gap is `every` ms, give or take `jitter`; `limit` counts after `settled` gaps."""

    every: int
    jitter: int
    limit: int
    story: str
    question: str
    stalls: bool = False
    settled: int = LEARNING


RHYTHMS = {
    "fast": Rhythm(20, 3, 100, "Its heartbeats arrive at short, regular intervals.",
                    "How can your function tell from `gaps` that a much shorter silence is already unusual here?"),
    "slow": Rhythm(1_000, 100, 2_500, "Its heartbeats arrive at long, regular intervals.",
                    "These gaps hardly differ. How much longer than the longest one does the backup need to wait?"),
    "busy": Rhythm(100, 10, 1_500, "It often pauses briefly.",
                    "How much longer than the long gaps does the backup need to wait?", stalls=True),
    "recovered": Rhythm(100, 10, 350, f"It was busy, but the last {CALM} gaps were all normal.",
                         "Which part of `gaps` tells you how the primary behaves now?", True, max(STALLS) + 1 + CALM),
}


def primaries(seed: int | None = None) -> list[Recording]:
    """Returns a list of four heartbeat recordings for testing your timeout, each from a different kind of primary.

    One primary is fast, one is slow, one often pauses, and one has recovered from a busy period.

    If you pass a `seed`, each primary's speed is scaled by a random factor.
    """
    random = Random(f"failover/{seed}")
    speeds = {name: 1 if seed is None else random.uniform(*((0.3, 0.6) if name == "slow" else (1.5, 2.5)))
              for name in RHYTHMS}
    return [_recording(name, stretch, seed or 1) for name, stretch in speeds.items()]


def _recording(name: str, stretch: float, seed: int) -> Recording:
    rhythm = RHYTHMS[name]
    every, jitter = round(rhythm.every * stretch), rhythm.jitter * stretch
    now, schedule = 0, []
    for gap in range(max(rhythm.settled, 45 if rhythm.stalls else 30)):
        length = round(every * STALLS.get(gap, 1)) if rhythm.stalls else every
        if length > every:
            schedule += [at(now + 1, "pause", node="n1"), at(now + length, "resume", node="n1")]
        now += length
    end = now + every // 2
    made = record(name, every=every, latency=(jitter, 2 * jitter), seconds=end / 1_000, seed=seed, schedule=schedule,
                  scene=(0, end))
    return made._replace(limit=round(rhythm.limit * stretch))


def judge(recording: Recording, seen: int, timeout: float, seed: int | None) -> list[str]:
    """What goes wrong with this timeout after so many gaps, and a question; nothing if it is good."""
    rhythm, margin, every = RHYTHMS[recording.name], 1 if seed is None else MARGIN, recording.gaps
    gaps, following = every[:seen], every[seen] if seen < len(every) else every[-1]
    if timeout * margin < following:
        story = "The backup takes over although the primary is running."
        fact, question = ("Next gap", f"{following} ms"), _too_short(gaps, timeout, following)
    elif recording.limit and seen >= rhythm.settled and timeout > recording.limit * margin:
        story = f"{rhythm.story} If it crashes now, the backup waits too long."
        fact, question = ("Allowed", f"at most {recording.limit} ms"), rhythm.question
        if rhythm.settled > LEARNING and timeout < max(gaps):
            question = "These gaps hardly differ. What keeps your timeout so far above them: old gaps, or your margin?"
    else:
        return []
    latest = ", ".join(map(str, gaps[-LEARNING:]))
    return feedback_lines(f"This is the {recording.name} primary. {story}",
                          ("gaps", f"[{'…, ' * (seen > LEARNING)}{latest}]"),
                          ("Longest gap", f"{max(gaps)} ms ({seen} gaps so far)"),
                          ("Your timeout", f"{round(timeout, 2):g} ms"), fact, question=question)


def busy_calls() -> Iterator[tuple[Any, ...]]:
    """Yields the shortest and the longest lists of the busy primary, with its long gaps in each place."""
    for slower, length, period in product(SLOWER, (LEARNING, MEMORY), (5, LEARNING)):
        for place in range(period):
            gaps = [400 if number % period == place else 95 + number % 11 for number in range(length)]
            yield _call("busy", gaps, slower)


def calm_calls() -> Iterator[tuple[Any, ...]]:
    """Yields lists of even gaps, after which the next one can still be 20% longer."""
    for slower, length, name in product(SLOWER, (LEARNING, MEMORY), ("fast", "slow")):
        yield _call(name, [RHYTHMS[name].every + number % 3 - 1 for number in range(length)], slower)


def specifications() -> Iterator[Specification]:
    """Yields the whole range of each primary in the task's table, of which a recording is only one example."""
    for slower, name in product((1, 2), RHYTHMS):
        yield Specification(
            partial(_draw_gaps, name, slower),
            partial(_allowed_timeouts, name, slower),
            draws=30 if name == "busy" else 8,
            story=partial(_story, name, slower),
            harm=_harm,
        )


def _draw_gaps(name: str, slower: int, random: Random) -> tuple[list[int]]:
    rhythm = RHYTHMS[name]
    calm = random.choice((CALM, random.randint(CALM, MEMORY - LEARNING))) if name == "recovered" else 0
    length = random.choice((calm + LEARNING, random.randint(calm + LEARNING, MEMORY)))
    gaps = [rhythm.every + random.randint(-rhythm.jitter, rhythm.jitter) for _ in range(length)]
    if rhythm.stalls:
        period = random.choice((3, 5, LEARNING, LEARNING))
        last_stall = length - calm - 1 - random.randrange(1 if calm else period)
        stall_lengths = (400, 450, 500)
        usual_stall = random.choice(stall_lengths)
        for place in range(last_stall % period, last_stall, period):
            gaps[place] = usual_stall
        gaps[last_stall] = random.choice(stall_lengths)
    return ([gap * slower for gap in gaps],)


def _longest_next(gaps: list[int]) -> int:
    return max(gaps[-LEARNING:]) * 6 // 5


def _allowed_timeouts(name: str, slower: int, gaps: list[int]) -> Condition:
    following = _longest_next(gaps)
    limit = RHYTHMS[name].limit * slower
    return Condition(lambda ms: isinstance(ms, Real) and following <= round(float(ms), 6) <= limit,
                     f"from {following} to {limit} ms")


def _story(name: str, slower: int, gaps: list[int]) -> str:
    story = f"The backup has seen {len(gaps)} gaps between heartbeats from the {name} primary."
    if slower > 1:
        story += f" All gaps are {slower} times as long as in the table."
    return story


def _harm(gaps: list[int], timeout: float) -> str:
    following = _longest_next(gaps)
    if timeout < following:
        return f"The next gap can last {following} ms, and then the backup takes over from a running primary."
    return "If the primary crashes now, its clients wait longer than the limit allows."


def _call(name: str, gaps: list[int], slower: int) -> tuple[Any, ...]:
    gaps = [gap * slower for gap in gaps]
    following = _longest_next(gaps)
    too_short = Condition(lambda ms: isinstance(ms, Real) and ms < following)
    question = "The next gap can be 20% longer than the longest of the last ten. How much margin do you leave?"
    expected = _allowed_timeouts(name, slower, gaps)
    return _story(name, slower, gaps), (gaps,), expected, [(too_short, question)], partial(_harm, gaps)


def _too_short(gaps: list[int], timeout: float, following: int) -> str:
    longest = max(gaps[-LEARNING:])
    if timeout < min(gaps):
        return "Your timeout is shorter than every gap so far. How can it adapt to the gaps, which are in milliseconds?"
    if timeout < longest and abs(timeout - sum(gaps) / len(gaps)) <= 1:
        return "Your timeout is about the mean gap. How many gaps are longer than their mean?"
    if timeout < longest:
        return f"One of the last {LEARNING} gaps was already {longest} ms long. How can your timeout allow for that?"
    return f"This gap is {following - longest} ms longer than any of the last {LEARNING}. How much margin do you leave?"
