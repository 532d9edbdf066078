"""What ZAB and the lock must keep true, and what they must reach once the faults have ended."""

from __future__ import annotations

from typing import Any

from dslab.sim import Violation, World, title, violation
from dslab.sim.wording import listed

from .shared_file import FILE


def serves(node: Any) -> bool:
    """Whether a node is a server that runs and accepts clients."""
    return node is not None and node.status == "up" and vars(node).get("phase") == "broadcast"


@title("One leader per epoch")
def one_leader_per_epoch(world: World) -> Violation | None:
    """At most one server proposes transactions in an epoch."""
    server = world.changed
    if serves(server) and server.role == "leader":
        first = world.memory.setdefault(server.epoch, server.id)
        if first != server.id:
            return violation(
                f"{first} and {server.id} have both been leader in epoch {server.epoch}", nodes=[first, server.id]
            )
    return None


@title("Total order")
def total_order(world: World) -> Violation | None:
    """All servers commit the same transactions in the same order."""
    server = world.changed
    if not serves(server):
        return None
    for index, txn in enumerate(server.log[: server.commit_index], start=1):
        first, committed = world.memory.setdefault(index, (server.id, txn))
        if committed is not txn and committed != txn:
            text = f"{server.id} and {first} have committed different transactions at index {index}"
            return violation(text, nodes=[first, server.id], index=index, expected=committed.command, found=txn.command)
    return None


@title("Jobs are not mixed")
def jobs_are_not_mixed(world: World) -> Violation | None:
    """In the file, the lines of different jobs are never interleaved."""
    if world.changed is None or world.changed.id != FILE:
        return None
    jobs = [(line.client, line.job) for line in world.changed.lines if line.stored]
    if len(jobs) > 2 and jobs[-1] != jobs[-2] and jobs[-1] in jobs[:-2]:
        (between, _), (late, _) = jobs[-2:]
        return violation(f"{late} is still writing after {between} has started", nodes=[late, between])
    return None


@title("One holder")
def one_holder(world: World) -> Violation | None:
    """At most one running client believes that it holds the lock."""
    holders = [client.id for client in world.clients if client.status == "up" and vars(client).get("holding")]
    if len(holders) > 1:
        return violation(f"{listed(holders)} each believe that they hold the lock", nodes=holders)
    return None


@title("The ensemble serves")
def ensemble_serves(world: World) -> bool | str:
    """All running servers have the same running leader, and the same tree."""
    running = [server for server in world.servers if server.id != FILE and server.status == "up"]
    for server in running:
        if not serves(server) or not serves(world.nodes[server.leader]):
            return f"{server.id} has no active leader"
        if (server.leader, server.zxid) != (running[0].leader, running[0].zxid):
            return f"{server.id} and {running[0].id} disagree on the leader or the latest transaction"
    return True


@title("Every job ends")
def every_job_ends(world: World) -> bool | str:
    """Each client gets its turn and releases the lock, unless the holder's job never ends or the file is down."""
    busy = [client for client in world.clients if client.status == "up" and client.job != "idle"]
    has_file = FILE in world.nodes and world.nodes[FILE].status == "up"
    if not busy or any(client.holding and (client.lines is None or not has_file) for client in busy):
        return True
    return f"{busy[0].id} is still {busy[0].job}"


ALWAYS = (jobs_are_not_mixed, one_leader_per_epoch, total_order)  # no lock keeps `one_holder`, not even with fencing
AFTER_FAULTS = (ensemble_serves, every_job_ends)
