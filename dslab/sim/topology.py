"""Which servers have a link to which, read from a networkx graph or a dict.

Nothing here imports networkx: a graph is anything that lists its nodes and answers `graph[node]` with neighbours.
"""

from __future__ import annotations

import re
import reprlib
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .errors import ScheduleError

Topology = dict[str, tuple[str, ...]]       # server -> the servers to which it can send


def read_graph(graph: Any) -> Topology:
    """The servers and their neighbours, both sorted, so that equal graphs give equal runs however they were made.

    Weights, parallel edges and edges from a node to itself are left out. A directed edge is a one-way link.

    Raises:
        ScheduleError: it is no graph, its size is out of range, or its nodes can't be given different names.
    """
    if not isinstance(graph, Mapping) and (isinstance(graph, type) or not hasattr(graph, "adj")):
        raise ScheduleError("topology must be a networkx graph, such as nx.Graph(edges), or a dict such as "
                            f"{{'n1': ['n2'], 'n2': ['n1']}}, not {reprlib.repr(graph)}")
    if not 1 <= len(graph) <= 10_000:
        raise ScheduleError(f"a topology needs 1 to 10,000 nodes, not {len(graph):,}")
    labels: dict[str, Any] = {}
    for label in graph:
        name = _server_name(label)
        if name in labels:
            raise ScheduleError(f"topology: {labels[name]!r} and {label!r} would both be called {name}; rename one")
        labels[name] = label
    rank = {name: i for i, name in enumerate(sorted(labels, key=_natural))}
    return {name: tuple(sorted(_neighbours(graph, labels[name], rank) - {name}, key=rank.__getitem__)) for name in rank}


def _neighbours(graph: Any, label: Any, servers: Collection[str]) -> set[str]:
    others = graph[label]
    if isinstance(others, str) or not isinstance(others, Iterable):
        raise ScheduleError(f"topology: the neighbours of {label!r} must be a list, not {reprlib.repr(others)}")
    names = set(map(_server_name, others))
    if unknown := [name for name in names if name not in servers]:
        raise ScheduleError(f"topology: {min(unknown)} is a neighbour of {_server_name(label)} but has no entry of its "
                            "own; give every server a list of neighbours, even an empty one")
    return names


def _server_name(label: Any) -> str:
    """ "n3" for 3, "n0-1" for (0, 1), and a string as it is."""
    if isinstance(label, str) and label and ">" not in label:       # views write a link as "n1>n2"
        return str(label)
    parts = label if isinstance(label, tuple) else (label,)
    if not parts or not all(hasattr(part, "__index__") for part in parts):
        raise ScheduleError(f"topology: {reprlib.repr(label)} is not a valid server name; use words or whole numbers, "
                            "for example with nx.convert_node_labels_to_integers(graph)")
    return "n" + "-".join(str(int(part)) for part in parts)


def _natural(name: str) -> tuple[list[Any], str]:
    """Sorts n2 before n10."""
    return [int(part) if part.isdecimal() else part for part in re.split(r"(\d+)", name)], name


def linked(topology: Topology | None, source: str, target: str) -> bool:
    """Whether there is a link, open or cut. A node has one to itself, and a client to and from every node."""
    return (topology is None or source == target or source not in topology or target not in topology
            or target in topology[source])


def covers(ends: tuple[str, str], source: str, target: str) -> bool:
    """Whether the ends that an action names include this link. "*" stands for every other node."""
    return ends[0] in ("*", source) and ends[1] in ("*", target) and (source != target or source == "*")


def link_words(source: str | None, target: str | None) -> str:
    """Names links in a sentence: "the link from n1 to n2", "every link to n2" or "every link"."""
    ends = [f"{word} {node}" for word, node in (("from", source), ("to", target)) if node != "*"]
    return " ".join(["the link" if len(ends) == 2 else "every link", *ends])


def no_link(source: str, target: str, peers: Iterable[str]) -> str:
    """The words of an error about a link that does not exist."""
    names = ", ".join(peers)
    return f"{source} has no link to {target}; it has " + (f"links only to {names}" if names else "no neighbours")


def without(topology: Topology, servers: Collection[str]) -> Topology:
    """What is left without these servers and their links."""
    return {name: tuple(n for n in others if n not in servers) for name, others in topology.items()
            if name not in servers}


def both_ways(topology: Topology) -> Topology:
    """The same topology with a way back for each one-way link."""
    near = {name: dict.fromkeys(others) for name, others in topology.items()}
    for name, others in topology.items():
        for other in others:
            near[other][name] = None
    return {name: tuple(others) for name, others in near.items()}


def hops(topology: Topology, start: str) -> dict[str, int]:
    """For each server that `start` can reach, the number of links on a shortest way to it."""
    found, queue = {start: 0}, [start]
    for name in queue:
        for other in topology[name]:
            if other not in found:
                found[other] = found[name] + 1
                queue.append(other)
    return found


def components(topology: Topology) -> list[list[str]]:
    """The groups of servers between which there is no link in either direction."""
    near = both_ways(topology)
    first: dict[str, str] = {}
    groups: dict[str, list[str]] = {}
    for name in topology:
        if name not in first:
            first.update(dict.fromkeys(hops(near, name), name))
        groups.setdefault(first[name], []).append(name)
    return list(groups.values())


def can_swap(topology: Topology, one: str, other: str) -> bool:
    """Whether the links stay the same when two servers exchange their names."""
    swap = {one: other, other: one}
    links = {(a, b) for a, others in topology.items() for b in others}
    return links == {(swap.get(a, a), swap.get(b, b)) for a, b in links}


def is_only_way(topology: Topology, server: str) -> bool:
    """Whether some server can reach another only through this one."""
    rest = without(topology, [server])
    return any(not hops(rest, name).keys() >= set(topology[server]) for name in rest if server in topology[name])
