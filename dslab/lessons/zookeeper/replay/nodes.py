"""Gives the servers and clients of a recorded ensemble the fields that a lab's views read."""

from __future__ import annotations

from collections import Counter
from itertools import pairwise
from typing import Any

from dslab.lessons.clusters.replay import ReplayWriter, States
from dslab.sim import Node
from dslab.sim.properties import Violation, World, title, violation
from dslab.sim.wording import listed
from dslab.view.words import Said
from dslab.widgets.live import Replay

from .moments import FILE, Client, Line, Moment, Recording, Server
from .sentences import first_mixed, tell_moment, tell_situation

_NOT_BEGUN = Moment(0, "start", "", {}, tuple(Server(f"z{k}", "up", "", 0, 0) for k in (1, 2, 3)), (), (), 0)


class ObservedServer(Node):
    """Declares how a server is drawn."""

    shown_as = ("znodes",)
    caption = ("{role=looking?}looking", "{role}, {behind} behind", "{role}, epoch {epoch}")


class ObservedClient(Node):
    """Declares how a client is drawn."""

    shown_as = ("session",)
    caption = ("{holding?}[lock] holder", "at {server}", "not connected")


class ObservedFile(Node):
    """Declares how the file is drawn."""

    shown_as = ("shared_file",)


def one_client_at_work(world: World) -> Violation | None:
    """No two clients believe at the same time that they hold the lock."""
    holders = [name for name, node in world.nodes.items() if getattr(node, "holding", False)]
    return violation(f"{listed(holders)} each believe that they hold the lock.", nodes=holders) if holders[1:] else None


@title("Jobs are not mixed")
def jobs_do_not_mix(world: World) -> Violation | None:
    """No job continues in the file after another client has written to it."""
    if line := first_mixed([Line(*row) for row in getattr(world.nodes.get(FILE), "lines", ())]):
        return violation(f"{line.client}'s job continues in the file after another client's line.", nodes=[line.client])
    return None


def replay_ensemble(recording: Recording, keeps_up: bool = False) -> Replay:
    """Returns the run as a lab plays it."""
    moments = recording.moments or (_NOT_BEGUN,)
    has_jobs = any(client.working for now in moments for client in now.clients)
    servers = {server.name: ObservedServer for server in moments[-1].servers}
    clients: dict[str, type[Node]] = {client.name: ObservedClient for client in moments[-1].clients}
    if has_jobs:
        clients[FILE] = ObservedFile
    writer = ReplayWriter(recording.system or "ZooKeeper", servers, clients, keeps_up)
    lines, wakeups, witness = list(map(list, recording.lines)), Counter[str](), ""

    def states(now: Moment) -> States:
        found = {server.name: _server(now, server, server.name == witness) for server in now.servers}
        found |= {client.name: _client(now, client, wakeups[client.name]) for client in now.clients}
        return found | {FILE: {"lines": lines[: now.written]}} if has_jobs else found

    started = sum(now.kind == "start" for now in moments) - 1
    opening = ("The servers are running", "") if recording.moments else ("Three servers", recording.note)
    writer.start(states(moments[started]), Said(opening))
    last_said: dict[str, object] = {}
    for before, now in pairwise(moments[started:]):
        wakeups[now.node] += now.kind == "told"
        witness = now.leader.name if now.leader else witness
        said = tell_moment(before, now, recording.lines, wakeups.total())
        is_repeated = now.kind in ("taken", "read") and last_said.get(now.node) == said
        writer.add(now, states(now), None if is_repeated else said, tell_situation(now))
        last_said[now.node] = said
    return writer.finish(recording.until, [one_client_at_work, jobs_do_not_mix] if has_jobs else [])


def _server(now: Moment, server: Server, is_witness: bool) -> dict[str, Any]:
    """Only the tree of the latest leader was read."""
    return {
        "role": server.role,
        "epoch": server.zxid >> 32,
        "zxid": [server.zxid >> 32, server.zxid & 0xFFFFFFFF],
        "behind": now.behind(server) or None,
        "tree": list(map(list, now.znodes)) if is_witness else None,
        "sessions": [client.name for client in now.clients if client.session == "open"] if is_witness else None,
    }


def _client(now: Moment, client: Client, wakeups: int) -> dict[str, Any]:
    runs_out = client.is_silent and now.leader and now.leader.name in now.majority
    return {
        "server": client.server,
        "state": client.state,
        "session": client.session,
        "timeout_ms": client.timeout_ms,
        "expires_us": 1000 * (client.heard_ms + client.timeout_ms) if runs_out else None,
        "watches": list(client.watches),
        "wakeups": wakeups,
        "holding": client.working and client.state not in ("SUSPENDED", "LOST"),
    }
