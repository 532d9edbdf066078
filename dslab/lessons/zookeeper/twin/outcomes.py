"""The questions that both runs answer. The real answers never look at the model."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing, suppress
from typing import Any

from kazoo.exceptions import ZookeeperError

from dslab.lessons.clusters.twin import Outcome
from dslab.protocols.zookeeper.outcomes import outcome
from dslab.protocols.zookeeper.properties import serves
from dslab.services.zookeeper import Ensemble
from dslab.services.zookeeper.inspector import Inspector
from dslab.services.zookeeper.members import SILENCE_SECONDS, Status
from dslab.sim import Trace

from ..monitor import MOST_NODES
from ..observations import Observation

HOLDERS = "Who acquired the lock?"
TWO_HOLDERS = "Did two running clients hold it at once?"
REFUSED = "Did the file reject a line?"
EXPIRED = "Whose sessions expired?"
ELECTED = "Was a leader elected again?"
AGREEING = "How many servers serve the same tree at the end?"
RESULTS = "What did reads and writes return?"


def simulated_outcome(trace: Trace) -> Outcome:
    """Answer the questions for the model's run."""
    found, epochs = outcome(trace), set()
    for world in trace.states():
        if serves(world.changed):
            epochs.add(vars(world.changed)["epoch"])
    results: dict[str, list[Any]] = {}
    for event in trace.events:
        if event.kind == "complete" and event.node:
            results.setdefault(event.node, []).append(event.detail["result"])
    return {
        HOLDERS: _names(found.holders),
        TWO_HOLDERS: _yes(found.two_holders),
        REFUSED: _yes(found.refused),
        EXPIRED: _names(found.expired),
        ELECTED: _yes(len(epochs) > 1),
        AGREEING: _most_equal([server.tree for server in world.servers if serves(server)]),
        RESULTS: _results(results),
    }


def observed_outcome(seen: Sequence[Observation], trees: list[Any], results: Mapping[str, Sequence[Any]]) -> Outcome:
    """Answer them from the observations, the servers' last trees, and the clients' results."""
    holders: list[str] = []
    epochs = set()
    for _, kind, node, detail in seen:
        if kind == "work":
            holders.append(node)
        elif kind == "status" and detail["role"] == "leader":
            epochs.add(Status(**detail).epoch)
    return {
        HOLDERS: _names(holders),
        TWO_HOLDERS: _yes(_had_two_holders(seen)),
        REFUSED: _yes(any(kind == "write" and not detail["stored"] for _, kind, _, detail in seen)),
        EXPIRED: _names(sorted({node for _, kind, node, _ in seen if kind == "expire"})),
        ELECTED: _yes(len(epochs) > 1),
        AGREEING: _most_equal(trees),
        RESULTS: _results(results),
    }


def served_trees(ensemble: Ensemble) -> list[Any]:
    """Read the tree at each server that takes a new client."""
    trees = []
    for member in ensemble.running:
        with suppress(OSError, ZookeeperError), closing(Inspector(ensemble, member, SILENCE_SECONDS)) as inspector:
            trees.append(inspector.tree(MOST_NODES))
    return trees


def _had_two_holders(seen: Sequence[Observation]) -> bool:
    working, connected, paused = set(), {}, {}
    for _, kind, node, detail in seen:
        if kind == "work":
            working.add(node)
        elif kind in ("done", "return", "crash") or detail.get("last"):
            working.discard(node)
        elif kind == "state":
            connected[node] = detail["state"] == "CONNECTED"
        elif kind in ("join", "pause", "resume"):
            paused[node] = kind == "pause"
        if sum(connected[client] and not paused[client] for client in working) > 1:
            return True
    return False


def _yes(holds: bool) -> str:
    return "yes" if holds else "no"


def _names(names: Iterable[str]) -> str:
    return ", ".join(names) or "none"


def _most_equal(trees: list[Any]) -> str:
    return str(max(map(trees.count, trees), default=0))


def _results(results: Mapping[str, Sequence[Any]]) -> str:
    return _names(f"{client}: {result}" for client in sorted(results) for result in results[client])
