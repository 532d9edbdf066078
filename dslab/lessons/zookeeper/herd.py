"""Counts what ZooKeeper has to tell its clients until each has had the lock, with one node and with a line.

A hundred kazoo clients have three hundred threads, which need ten times as long as ZooKeeper. So these have none.
"""

from __future__ import annotations

from contextlib import ExitStack, closing

from kazoo.exceptions import NodeExistsError
from kazoo.protocol.serialization import Create, Delete, Exists
from kazoo.security import OPEN_ACL_UNSAFE

from dslab.services.limits import allow_open_files
from dslab.services.zookeeper.inspector import Inspector
from dslab.services.zookeeper.packets import EPHEMERAL, SEQUENTIAL
from dslab.sim import DslabError

from .current import ANSWER_SECONDS, say_if_standin, shared_ensemble
from .stage import LINE, LOCK

MOST = 200


def count_wake_ups(clients: int = 100) -> None:
    """Lets `clients` clients acquire a ZooKeeper lock in turn, and prints how often a watch woke a client.

    It compares two locks. In the first, all clients watch the node /lock. In the second, each client watches only the
    node of the client before it. `clients` must be from 2 to 200.
    """
    if clients not in range(2, MOST + 1):
        raise DslabError(f"choose 2 to {MOST} clients, not {clients!r}")
    say_if_standin()
    allow_open_files(2 * clients + 256)
    print(f"{f'{clients} clients':32}wake-ups")
    with shared_ensemble() as ensemble:
        leader = ensemble.leader()
        for title, take_turns in ("all watch /lock", _on_one_node), ("each watches the one before it", _in_line):
            with ExitStack() as stack:
                sessions = [stack.enter_context(closing(Inspector(ensemble, leader, ANSWER_SECONDS)))
                            for _ in range(clients)]
                take_turns(sessions)
            print(f"{title:32}{sum(one.told for one in sessions):8,}")


def _on_one_node(waiting: list[Inspector]) -> None:
    """Each owner keeps the lock until all others watch it again, as with a job that takes a while."""
    while waiting:
        losers = []
        for one in waiting:
            one.send(Create(LOCK, b"", OPEN_ACL_UNSAFE, EPHEMERAL))
        for one in waiting:
            try:
                one.receive()
                owner = one
            except NodeExistsError:
                one.send(Exists(LOCK, True))
                losers.append(one)
        for one in losers:
            one.receive()
        owner.ask(Delete(LOCK, -1))
        waiting = losers


def _in_line(sessions: list[Inspector]) -> None:
    sessions[0].create(LINE)
    nodes = [one.ask(Create(f"{LINE}/n-", b"", OPEN_ACL_UNSAFE, EPHEMERAL | SEQUENTIAL)) for one in sessions]
    for before, one in zip(nodes, sessions[1:]):
        one.ask(Exists(before, True))
    for node, one in zip(nodes, sessions):
        one.ask(Delete(node, -1))
