"""The proof about re-execution in part 4.6: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from typing import Any

from dslab.sim import System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from . import job, variants
from .protocol import USER, in_words, right_counts, word_count, wrong_files
from .worker import STORE, Worker


@title("Step 1")
def same_pairs(world: World) -> Violation | None:
    """All complete executions of a map task produce the same pairs, in any order."""
    for task, pairs in getattr(world.changed, "outputs", {}).items():
        words = " ".join(word for word, _ in pairs)
        first = world.memory.setdefault(task, words)
        if sorted(words.split()) != sorted(first.split()):
            return violation(f'{task} previously produced pairs for "{first}", but now produces them for "{words}"',
                             nodes=[world.changed.id])
    return None


@title("Step 2")
def whole_input(world: World) -> Violation | None:
    """A reduce task computes its result from the pairs of every map task."""
    worker = world.changed
    if getattr(worker, "result", None) is not None:
        for task in job.names("m", len(world.nodes[USER].job_lines)):
            if task not in worker.fetched:
                return violation(f"{worker.id} computes {worker.task} without the pairs of {task}", nodes=[worker.id])
    return None


@title("Step 5")
def absent_or_right(world: World) -> Violation | None:
    """An output file either does not exist or contains the sequential result."""
    for name, found, right in wrong_files(world):
        if found is not None:
            return violation(f'{name} {in_words(found)}, but should contain "{", ".join(right)}"', nodes=[STORE])
    return None


def _watched(worker: type[Worker]) -> type[Worker]:
    return type(worker.__name__, (worker,), {"shows": (*worker.shows, "result", "outputs", "fetched")})


def _system(case: Case, worker: type[Worker] = Worker, **change: Any) -> System:
    return word_count(worker=_watched(worker), **change)


def _case(*schedule: dict[str, Any]) -> Case:
    return Case("word-count", "", list(schedule), 9_000)


_PAIRS_LOST = _case(at(1_130, "crash", node="w1"))
_PAUSED = _case(at(1_400, "pause", node="w3"), at(7_000, "resume", node="w3"))

PROOF = Proof(
    _system,
    {"step 1": same_pairs, "step 2": whole_input, "step 5": absent_or_right, "the theorem": right_counts},
    {"M2": Without(_PAIRS_LOST, {"worker": variants.GrowingInput}),
     "M3": Without(_PAIRS_LOST, {"worker": variants.Sampling}),
     "M4": Without(_case(), {"store": variants.Copying}),
     "R2": Without(_case(at(500, "crash", node="w1")), {"coordinator": variants.Eager}),
     "R4": Without(_case(), {"coordinator": variants.Hasty}),
     "R10": Without(_PAUSED, {"worker": variants.Appending})},
    part="4.6", formerly={"A1": "M2", "A2": "M3", "A3": "R2", "A4": "R10", "A5": "M4", "A6": "R4"},
)
