"""Ready-made locks. Each runs in a client's process, with a kazoo client `zk`."""

from __future__ import annotations

import threading
import time
from contextlib import suppress

from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError, NoNodeError
from kazoo.protocol.states import ZnodeStat

from .client_process import Job

DIGITS = 10  # that ZooKeeper appends to the name of a sequential node


def simple_lock(zk: KazooClient, job: Job) -> None:
    """The client that creates /lock has the lock. All others watch that node. It does not survive a lost reply."""
    while not (own := _created(zk, "/lock")):
        wait_for_change(zk, "/lock")
    job.run()
    if zk.retry(zk.exists, "/lock") == own:  # else its session has ended, and the node is gone or another client's
        zk.delete("/lock")


def polling_lock(zk: KazooClient, job: Job) -> None:
    """Asks for /lock ten times a second. It does not survive a failed job or a lost reply."""
    while not _created(zk, "/lock"):
        time.sleep(0.1)
    job.run()
    zk.delete("/lock")


def library_lock(zk: KazooClient, job: Job) -> None:
    """kazoo's own lock."""
    with zk.Lock("/line", job.name):
        job.run()


def wait_for_turn(zk: KazooClient, node: str, *, unique_name: bool = False) -> None:
    """Blocks until the sequential node `node` is first in its queue or has been deleted, even across reconnections.

    Args:
        zk: a connected kazoo client.
        node: the node's full path, such as "/line/c1-0000000007".
        unique_name: True promises that no other client's node has the same name before the sequence number. Other nodes
            with that name are then deleted.
    """
    if not isinstance(node, str) or not node.startswith("/"):
        raise ValueError(f"wait_for_turn needs a node's full path, which begins with /line/, not {node!r:.40}")
    parent, _, own = node.rpartition("/")
    while True:
        waiting = sorted(zk.retry(zk.get_children, parent), key=lambda name: name[-DIGITS:])
        for name in waiting:
            if unique_name and name != own and name[:-DIGITS] == own[:-DIGITS]:
                with suppress(NoNodeError):
                    zk.retry(zk.delete, f"{parent}/{name}")
        if own not in waiting or own == waiting[0]:
            return
        wait_for_change(zk, f"{parent}/{waiting[waiting.index(own) - 1]}")


def _created(zk: KazooClient, path: str) -> ZnodeStat | None:
    try:
        return zk.retry(zk.create, path, ephemeral=True, include_data=True)[1]
    except NodeExistsError:
        return None


def wait_for_change(zk: KazooClient, path: str) -> None:
    """Returns at once if there is no such node. kazoo also calls a watch when the connection is lost."""
    told = threading.Event()
    try:
        zk.retry(zk.get, path, watch=lambda _: told.set())
    except NoNodeError:
        return
    told.wait()
