"""Inside a real client's process: the commands of the model's client, on kazoo."""

from __future__ import annotations

import json
import queue
import socket
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError, NoNodeError

from ..client_process import Job, JobError, meet_course
from ..recipes import DIGITS, wait_for_change, wait_for_turn

_POLL_SECONDS = 0.5


def work_with_lock(zk: KazooClient, job: Job, lock: str, fencing: bool) -> None:
    """Take the lock, write until the job ends or a line is refused, and free the lock."""
    node, grant = "/lock", None
    while grant is None:
        if lock == "line":
            node = zk.retry(zk.create, f"/line/{job.name}-", ephemeral=True, sequence=True)
            wait_for_turn(zk, node, unique_name=True)
        else:
            with suppress(NodeExistsError):
                zk.retry(zk.create, node, ephemeral=True)
        grant = _grant(zk, node)
        if grant is None and lock == "simple":
            time.sleep(_POLL_SECONDS)
        elif grant is None:
            wait_for_change(zk, node)
    token = grant if fencing else None
    with suppress(JobError):
        for line in job.lines:
            if not job.write(line, token):
                break
    with suppress(NoNodeError):
        zk.retry(lambda: _grant(zk, node) is None or zk.delete(node))


def _grant(zk: KazooClient, node: str) -> int | None:
    """Return a number that is higher for each later holder; None unless the node belongs to this session."""
    session = None
    while session is None:  # kazoo does not tell it while it is disconnected
        stat, session = zk.retry(zk.exists, node), zk.client_id
    if stat is None or stat.ephemeralOwner != session[0]:
        return None
    return int(stat.czxid if node == "/lock" else node[-DIGITS:])


def _read_or_write(zk: KazooClient, command: str) -> str | None:
    name, is_write, data = command.partition("=")
    path = "/" + name.strip(" /")
    if is_write:
        try:
            zk.set(path, data.encode())
        except NoNodeError:
            with suppress(NodeExistsError):
                zk.create(path, data.encode())
        return data
    with suppress(NoNodeError):
        return str(zk.get(path)[0].decode())
    return None


def serve(function: Callable[..., Any], listener: socket.socket, password: str, settings: str) -> None:
    """As `client_process.serve`, but it also tells kazoo's states, and takes reads and writes during a job."""
    name, zk, tell, orders = meet_course(listener, password, settings)
    replies: queue.SimpleQueue[Any] = queue.SimpleQueue()
    jobs, commands = ThreadPoolExecutor(1), ThreadPoolExecutor(1)

    def ask(*message: Any) -> Any:
        tell(*message)
        return replies.get()

    def carry_out(order: list[str] | dict[str, str]) -> None:
        try:
            connected.wait()
            if isinstance(order, list):
                function(zk, Job(name, order, ask))
                tell("returned")
            else:
                tell("result", zk.retry(_read_or_write, zk, order["command"]))
        except Exception as error:
            tell("failed", repr(error))

    zk.add_listener(lambda state: tell("state", state))
    tell("started")
    for number, order in enumerate(map(json.loads, orders)):
        if number == 0:
            connected = zk.start_async()
        if isinstance(order, list):
            jobs.submit(carry_out, order)
        elif isinstance(order, dict):
            commands.submit(carry_out, order)
        else:
            replies.put(order)
