"""How a run has ended, in terms that a run of the real ensemble has too."""

from __future__ import annotations

from typing import NamedTuple

from dslab.sim import Trace, World

from .properties import jobs_are_not_mixed, one_holder, serves
from .shared_file import FILE


class Outcome(NamedTuple):
    """What a run did to the lock and the file."""

    holders: list[str]  # in the order in which they got the lock
    two_holders: bool  # two running clients believed at once that they held it
    mixed: bool
    refused: bool  # the file refused a line
    expired: list[str]  # the clients of which a session has ended
    leader_changed: bool
    agree: bool  # the servers that serve at the end have the same tree


def outcome(trace: Trace) -> Outcome:
    """Reads the outcome off a run of `cluster`."""
    holders: list[str] = []
    working: list[str] = []
    leaders, expired = set(), set()
    two_holders = mixed = False
    world = World(trace.servers, trace.clients)
    for _ in trace.replay(world):
        before, working = working, [client.id for client in world.clients if vars(client).get("job") == "working"]
        holders += [client for client in working if client not in before]
        two_holders |= bool(one_holder(world))
        mixed |= bool(jobs_are_not_mixed(world))
        if serves(server := world.changed):
            leaders.add(server.leader)
            expired |= {txn.session[0] for txn in server.log[: server.commit_index] if txn.op == "close"}
    trees = [server.tree for server in world.servers if serves(server)]
    refused = not all(line.stored for line in world.nodes[FILE].lines)
    agree = all(tree == trees[0] for tree in trees)
    return Outcome(holders, two_holders, mixed, refused, sorted(expired), len(leaders) > 1, agree)
