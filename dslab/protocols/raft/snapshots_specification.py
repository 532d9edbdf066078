"""Generated inputs for a follower that receives a snapshot. Entry i writes x=i, so a store shows how far it has got."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.sim.feedback import Condition
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

from . import snapshots
from .protocol import Entry
from .steps_specifications import TERM


def _state(index: int) -> dict[str, Any]:
    return {"store": {"x": str(index)} if index else {}, "sessions": {}}


def _draw(random: Random) -> tuple[list[int], int, int, int, int]:
    shared = sorted(random.choices([1, 2], k=random.randint(0, 5)))
    # The two logs continue with different terms, because Log Matching must hold.
    own_terms, leader_terms = random.choice([([2, 5], [3, TERM]), ([4, 9], [2, 3])])
    terms = shared + sorted(random.choices(own_terms, k=random.randint(0, 3)))
    leader_log = shared + sorted(random.choices(leader_terms, k=random.randint(1, 3)))
    commit_index = random.randint(0, len(shared))
    last_index = random.randint(1, len(leader_log))
    last_term = leader_log[last_index - 1]
    own_index = random.randint(0, commit_index)  # where the follower's own snapshot ends
    return terms, own_index, commit_index, last_index, last_term


def _after_snapshot(
    server: type, terms: list[int], own_index: int, commit_index: int, last_index: int, last_term: int
) -> dict[str, Any]:
    entries = [Entry(term, f"x={index}") for index, term in enumerate(terms, start=1)]
    own = {"index": own_index, "term": terms[own_index - 1] if own_index else 0, "state": _state(own_index)}
    received = {"index": last_index, "term": last_term, "state": _state(last_index)}
    state = {"term": TERM, "snapshot": dict(own), "log": entries[own_index:], "store": _state(commit_index)["store"]}
    harness = Harness(server, state=state | {"commit_index": commit_index, "last_applied": commit_index})
    harness.deliver("n2", snapshots.InstallSnapshot(TERM, last_index, last_term, _state(last_index)))
    follower = harness.node
    # A follower may use a late snapshot to shorten its log, so only what follows the commit index is compared.
    log = enumerate(follower.log, start=follower.snapshot["index"] + 1)
    return {
        "store": follower.store,
        "commit_index": follower.commit_index,
        "last index": follower.snapshot["index"] + len(follower.log),
        "uncommitted entries": [entry.command for index, entry in log if index > follower.commit_index],
        "snapshot is intact": follower.snapshot in (own, received),
    }


def _expected(terms: list[int], own_index: int, commit_index: int, last_index: int, last_term: int) -> Any:
    installed = _after_snapshot(snapshots.Server, terms, own_index, commit_index, last_index, last_term)
    has_its_entries = last_index <= len(terms) and terms[last_index - 1] == last_term
    if last_index <= commit_index or not has_its_entries:
        return installed
    # The log already holds everything in the snapshot, so the follower may also wait until it can apply that itself.
    unchanged = installed | {
        "store": _state(commit_index)["store"],
        "commit_index": commit_index,
        "uncommitted entries": [f"x={index}" for index in range(commit_index + 1, len(terms) + 1)],
    }
    return Condition(lambda result: result in (installed, unchanged), f"{installed}, or no change at all")


def _story(terms: list[int], own_index: int, commit_index: int, last_index: int, last_term: int) -> str:
    return (
        f"A follower has stored entries with the terms {terms}, where entry i writes x=i. It has applied them up to "
        f"index {commit_index}, and its own snapshot ends at index {own_index}. It receives a snapshot that ends at "
        f"index {last_index} with term {last_term}."
    )


SPECIFICATION = Specification(_draw, _expected, draws=80, story=_story, through=_after_snapshot)
