"""A model of ZooKeeper: servers that replicate a tree with ZAB, and clients that use it for a lock.

A server is built up in election.py, zab.py and server.py, and keeps the state of tree.py. A client is built up in
client.py and locks.py, and writes to shared_file.py. The timeouts are a tenth of those of the course's real ensemble.

Sources: Apache ZooKeeper's classes FastLeaderElection, Leader, Learner and LearnerHandler; kazoo's ConnectionHandler.
Left out: snapshots, observers, reconfiguration, `sync`, `multi`, conditional writes, access lists, watches on children,
and a client's several requests at once. The model also differs in these ways:

- There is no TCP. The nodes repeat lost messages themselves, and notice a crash only by the silence. When a real
  process crashes on a machine that goes on running, its connections close at once.
- Each server finds a request's result when it applies it. The real leader does so before it proposes the request.
- Only its owner can delete an ephemeral node, so a repeated `delete` cannot remove the next holder's lock.
- A client numbers its own sessions, and a leader pings a quarter as often.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Network, Node, ScheduleError, System
from dslab.sim.commands import WRITE_AND_READ, Commands

from .client import SESSION_TIMEOUT
from .locks import LINE_TIME, LINES, LOCKS, LockClient
from .properties import ALWAYS
from .server import Server
from .shared_file import FILE, SharedFile
from .zab import SYNC_LIMIT

MS_PER_SECOND = 100  # so many simulated ms stand for a second of the real ensemble
LATENCY = (3, 6)  # ms one way
COMMANDS = Commands(*WRITE_AND_READ, "lock", "unlock")


@copyable()
def cluster(
    nodes: int = 3,
    *,
    server: type[Server] = Server,
    clients: int = 2,
    lock: str = "line",
    fencing: bool = False,
    lines: int | None = LINES,
    session_timeout: float = SESSION_TIMEOUT,
    sync_limit: float = SYNC_LIMIT,
) -> System:
    """An ensemble z1, z2, ..., its clients, and the file that their lock protects.

    A client takes the commands "lock" and "unlock". "x=1" sets the node /x, and "x" reads it at the client's server.

    Args:
        nodes, clients: how many of each.
        server: the class to run, Server or a variant of it.
        lock: a waiting client polls /lock ("simple"), watches it ("herd"), or watches the node before its own ("line").
        fencing: whether a holder sends a fencing token with each line.
        lines: how many it writes before it frees the lock. With None, it writes until "unlock".
        session_timeout: ms of silence after which the leader ends a session.
        sync_limit: ms of silence after which a leader and a follower give each other up.
    """
    if type(nodes) is not int or nodes < 1:
        raise ScheduleError(f"an ensemble needs at least one server, not {nodes!r}")
    if lock not in LOCKS:
        raise ScheduleError(f"there is no lock {lock!r}: choose from {', '.join(LOCKS)}")
    if lines is not None and (type(lines) is not int or lines < 1):
        raise ScheduleError(f"lines must be a whole number of at least 1, or None, not {lines!r}")
    timeouts = {"session_timeout": session_timeout, "sync_limit": sync_limit}
    for name, ms in timeouts.items():
        if not isinstance(ms, int | float) or ms < MS_PER_SECOND:
            raise ScheduleError(
                f"{name} must be at least {MS_PER_SECOND} ms (which stands for one real second in this model), not "
                f"{ms!r}"
            )
    servers: dict[str, type[Node]] = {f"z{number}": server for number in range(1, nodes + 1)}
    system = System(
        {**servers, FILE: SharedFile},
        clients=clients,
        client=LockClient,
        network=Network(LATENCY, fifo=True),
        options=timeouts,
        always=ALWAYS,
        patience=2 * sync_limit + session_timeout + clients * (lines or 1) * LINE_TIME,
        tolerates=(nodes - 1) // 2,
        name="zookeeper",
    )
    system.options.update(lock=lock, fencing=fencing, lines=lines)  # System accepts only options that a server has
    return system
