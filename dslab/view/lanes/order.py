"""Chooses the lanes of a run, and their order from left to right."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from string import digits

from dslab.sim import Trace
from dslab.view.captions import Wording
from dslab.view.scene import Reading, read, services_of

from .steps import Lane


def lanes_of(run: Trace | Reading, wording: Wording) -> list[Lane]:
    """Returns the lanes in their declared order. The others follow; the order comes from the system, not the run."""
    trace = run.trace if isinstance(run, Reading) else run
    servers = read(trace).servers if run is trace and services_of(trace) else run.servers
    usual = _flank(_server_order(trace, wording, servers), trace.clients)
    nodes = dict.fromkeys([*(node for node in wording.order if node in usual), *usual])
    return [Lane(node, node in trace.clients, wording.roles.get(node, "")) for node in nodes]


def _server_order(trace: Trace, wording: Wording, servers: Sequence[str]) -> list[str]:
    """The largest class is central, but a lone coordinator stands between two participants."""
    kinds: defaultdict[object, list[str]] = defaultdict(list)
    for server in servers:
        kind = trace.source.classes[server] if trace.source else (server.rstrip(digits), wording.roles.get(server))
        kinds[kind].append(server)
    if len(kinds) == len(servers):
        return list(servers)
    central = max(kinds.values(), key=len)
    others = [server for server in servers if server not in central]
    if len(central) == 2 and len(others) == 1:
        return _flank(others, central)
    return _flank(central, others)


def _flank(middle: Sequence[str], outer: Sequence[str]) -> list[str]:
    """Puts nodes to the left and to the right in turn."""
    return [*reversed(outer[::2]), *middle, *outer[1::2]]
