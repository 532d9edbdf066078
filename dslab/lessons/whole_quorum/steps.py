"""The visible steps for correctness. Scenes share runs, because each start of a program is costly."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from dslab.sim import Trace

from . import scenes
from .findings import Finding


class Run(NamedTuple):
    """So many servers play these scenes, one after the other."""

    nodes: int
    seed: int
    scenes: Sequence[scenes.Scene]
    torn_writes: bool = False


class Step(NamedTuple):
    """What one check tries.

    Attributes:
        name: for sentences.
        virtual: for a program, it means nothing in real time.
        measure: of a target, which counts only after the steps in `CORRECTNESS`. It gives a sentence with the figure,
            or the finding that this is too high.
    """

    name: str
    runs: Sequence[Run]
    virtual: bool = False
    measure: Callable[[Trace], str | Finding] | None = None


CALM = Step("No faults", [Run(3, 1, [scenes.new_key, scenes.in_turns, scenes.many_keys])])
CONCURRENT = Step("Concurrent writes", [
    Run(3, 2, [scenes.twin_writers, *scenes.TWO_WRITERS, *scenes.ONE_COORDINATOR * 3, scenes.many_writers,
               *scenes.WRITERS_APART])])
PARTITIONS = Step("Partitions", [
    Run(4, 4, [scenes.two_sides, scenes.missed_writes, scenes.missed_writes, *scenes.HALF_WRITTEN, *scenes.STUCK,
               *scenes.HALF_WRITTEN_ZEROS]),
    Run(5, 5, [scenes.two_sides, scenes.missed_writes, *scenes.HALF_WRITTEN, scenes.alone_for_long,
               *scenes.SAME_VALUES, scenes.write_during_read, *scenes.SMALL_MINORITIES])])
MESSAGES = Step("Late and repeated messages", [
    Run(5, 7, [scenes.late_write, *scenes.SLOW_READS, scenes.late_round, scenes.old_answers, *scenes.SECOND_READS,
               scenes.doubled_answers, *scenes.DOUBLED_ACKS, scenes.storm, scenes.doubled_empty_answers,
               scenes.late_write_over_zero, scenes.old_empty_answers])])
CLOCKS = Step("Wrong clocks", [Run(3, 8, [scenes.wrong_clocks])], virtual=True)
POWER = Step("Power failures", [
    Run(3, 9, [scenes.blackouts, scenes.written_back, scenes.interrupted_writes, scenes.answers_to_an_earlier_life,
               scenes.interrupted_saves])], virtual=True)
CORRECTNESS = (CALM, CONCURRENT, PARTITIONS, MESSAGES, CLOCKS, POWER)
TORN_WRITES = Run(3, 12, [partial(scenes.interrupted_saves, times=12)], torn_writes=True)      # advice, without points
