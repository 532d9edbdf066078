"""Runs a whole cluster in a few of the judges' scenarios, to find out whether a line matters to the protocol."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from dslab.check.invariants import first_violation
from dslab.check.steering import steerable
from dslab.lessons.whole_quorum import scenes
from dslab.lessons.whole_quorum.director import Director
from dslab.lessons.whole_quorum.findings import finding_in
from dslab.lessons.whole_raft import scenarios
from dslab.lessons.whole_raft.progress import overdue
from dslab.lessons.whole_raft.steering import Missed, Run

from .tables import RAFT, STORE, cluster_of

MOST_EVENTS = 6_000

Trial = Callable[[Any], bool]  # whether a cluster of this answer breaks a property or leaves a request unanswered


def _raft_misbehaves(steer: Callable[[Run], None], answer: Any) -> bool:
    run = Run(cluster_of(RAFT, answer, 3), 1)
    run.simulation.budget = MOST_EVENTS

    def play() -> None:
        run.wait(0)
        with suppress(Missed):
            steer(run)
        with suppress(Missed):
            run.finish(True)

    trace, error = run.play(play)
    return bool(first_violation(trace, trace.always) or (not error and overdue(trace)))


def _store_misbehaves(nodes: int, chosen: list[scenes.Scene], answer: Any) -> bool:
    director = Director(steerable(cluster_of(STORE, answer, nodes), 1))
    director.simulation.budget = MOST_EVENTS

    def play() -> None:
        for place, scene in enumerate([scenes.first_write, *chosen]):
            director.begin(str(place))
            scene(director)
            director.calm()
            director.sleep(2 * director.pace)
            if finding_in(director.simulation.trace()):
                break

    trace, _ = director.play(play)
    return bool(finding_in(trace))


# An exception alone is no misbehaviour, because a decoy could simply raise one when it is changed.
TRIALS: dict[str, list[Trial]] = {
    RAFT: [
        partial(_raft_misbehaves, steer)
        for steer in (scenarios.retry_after_every_role, scenarios.old_log_stands, scenarios.late_entries)
    ],
    STORE: [
        partial(_store_misbehaves, 3, [scenes.in_turns, scenes.missed_writes, scenes.late_write, *scenes.HALF_WRITTEN])
    ],
}
