"""A workload's verdict as properties of a run."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.check.consistency.history import LEGAL, VIOLATION
from dslab.sim import Violation, World, violation

from .commands import CONVERGING
from .judges import Consistency, judge, models

EACH_ANSWER = 200       # so many answers are judged one by one; then the history is judged whenever it has doubled


def _finished(world: World) -> bool:
    return all(getattr(client, "finished", False) or client.status != "up" for client in world.clients)


def _is_due(world: World, early: bool) -> bool:
    """Whether there are new answers, and it is time to judge them. The cost of all looks is linear in the history."""
    memory = world.memory
    answers = memory["answers"] = memory.get("answers", 0) + sum(record[0] == "complete" for record in world.recorded)
    judged = memory.get("judged", 0)
    due = answers > judged and (early and (answers <= EACH_ANSWER or answers >= 2 * judged) or _finished(world))
    if due:
        memory["judged"] = answers
    return due


def safety(workload: str, consistency: Consistency) -> Callable[[World], Violation | None]:
    """The property that no answer so far is wrong."""
    def answers(world: World) -> Violation | None:
        if not _is_due(world, early=True):
            return None
        found = judge(workload, world.history, consistency)
        if found.verdict != VIOLATION:
            return None
        return violation(found.why, nodes=dict.fromkeys(world.history[i]["client"] for i in found.smallest))

    named = " and ".join(models(workload, consistency)).replace("-", " ").capitalize()
    title = named or {"echo": "Right echoes", "unique-ids": "Unique ids"}.get(workload, "No wrong answer")
    sentence = (f"No reply violates the rules of {workload}. After the first {EACH_ANSWER}, replies are checked each "
                "time their number doubles, and again when the clients finish.")
    return _described(answers, title, sentence)


def no_exit(world: World) -> Violation | None:
    """No program exits on its own."""
    how = getattr(world.changed, "exited", None)
    return violation(f"on {world.changed.id}, {how}", nodes=[world.changed.id]) if how else None


def progress(workload: str) -> list[Callable[[World], bool]]:
    """For a workload with last reads, the goal that they are all there and right."""
    def last_reads(world: World) -> bool:
        return _is_due(world, early=False) and judge(workload, world.history).verdict == LEGAL

    sentence = "After a period without faults, the final reads return everything that was acknowledged."
    return [_described(last_reads, "Complete in the end", sentence)] if workload in CONVERGING else []


def _described(function: Any, title: str, sentence: str) -> Any:
    function.title, function.__doc__ = title, sentence
    return function
