"""A program, the services, and the clients and properties of a workload, as a System."""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any

from dslab.sim import Exponential, Network, NodeError, System
from dslab.sim.source_code import call_as_code

from ..bodies import SERVICES
from ..node import names_a_file, program
from ..services import CLASSES
from .clients import LIN_KV_PATIENCE_MS, PATIENCE_MS, Asker
from .commands import CALM_MS, CONVERGING, EXAMPLES, check_workload
from .generators import Mix
from .judges import Consistency
from .properties import no_exit, progress, safety
from .topologies import TOPOLOGIES, neighbours

LATENCY_DISTS = ("constant", "uniform", "exponential")
SHORTEST_MS = (0.1, 0.5)        # stands for a latency of 0, with which a program that retries would stop the clock
LAST_POLLS_MS = 10_000
LIMITS = {"nodes": 100, "clients": 1_000, "key_count": 10_000, "max_txn_length": 1_000,
          "max_writes_per_key": 2**63}


def until(workload: str, seconds: float) -> float:
    """The simulated ms that a whole run needs: the requests, a calm if the workload has one, and the last answers."""
    check_workload(workload)
    wait = {"lin-kv": LIN_KV_PATIENCE_MS, "kafka": LAST_POLLS_MS}.get(workload, PATIENCE_MS)
    return seconds * 1000 + CALM_MS * (workload in CONVERGING) + wait


def cluster(command: Any, workload: str, nodes: int = 3, *, clients: int | None = None, rate: float = 5,
            seconds: float = 10, latency: Any = (5, 15), consistency: Consistency = None, time: str | None = None,
            topology: str = "grid", key_count: int | None = None, max_txn_length: int = 4, max_writes_per_key: int = 16,
            latency_dist: str = "constant", cas: bool = True, services: Sequence[str] = SERVICES,
            torn_writes: bool = False) -> System:
    """Returns a system whose servers n0, n1, ... run a program, with a workload's clients and properties.

    Under `find_failure`, the clients keep sending requests at their `rate`. The search adds requests of its own, except
    in the workloads for sets, counters and kafka, and lists only those among the steps of a failing run.

    Args:
        command: a command line such as "./node", or a program built by `%%program` or `folder`.
        workload: the service that the program provides, such as "echo", "broadcast", "g-counter" or "lin-kv".
        nodes: the number of servers.
        clients: the number of clients, by default one per server. Each has at most one outstanding request.
        rate: the total requests per second. With 0, clients send only what a schedule or a lab requests.
        seconds: how long the clients keep sending requests.
        latency: a message's delay in ms, or a range (lowest, highest). 0 means 0.1 to 0.5 ms, without reordering.
        latency_dist: "uniform" or "exponential" draws delays from that distribution, with the single number `latency`
            as their mean.
        consistency: the consistency model or isolation level to check instead of the workload's default.
        time: "virtual" makes runs repeatable, and "real" uses the clock. The default is virtual time if available.
        topology: the neighbours that `broadcast` proposes: "grid", "line", "total", "tree2", "tree3" or "tree4".
        key_count: how many keys are in use at a time. The default is 1 for lin-kv and 10 for other workloads.
        max_txn_length: the maximum number of reads and writes in a transaction.
        max_writes_per_key: the number of writes after which a key is replaced by a new one.
        cas: False leaves compare-and-set requests out of lin-kv.
        services: the built-in services that the program may send requests to, such as "lin-kv" and "seq-kv".
        torn_writes: True lets a crash leave an unsynced write half done. This requires virtual time.

    Raises:
        NodeError, ScheduleError, HistoryError: an argument is invalid.
    """
    given = {name: value for name, value in locals().items() if name != "command"}
    _check(given)
    server = program(command, time=time, torn_writes=torn_writes)
    server.neighbours = staticmethod(partial(neighbours, topology)) if workload == "broadcast" else None
    clients = clients or nodes
    mix = Mix(workload, key_count or (1 if workload == "lin-kv" else 10), max_txn_length, max_writes_per_key, cas)
    network = _network(latency, latency_dist)
    mean = latency if isinstance(latency, (int, float)) else 0
    client = type("Asker", (Asker,), {
        "mix": mix, "gap": 1000 * clients / rate if rate else 0, "stop": 1000 * seconds,
        "example": EXAMPLES[workload][0], "consistency": consistency,
        "patience": max(10 * mean, LIN_KV_PATIENCE_MS) if workload == "lin-kv" else PATIENCE_MS})
    classes = {f"n{i}": server for i in range(nodes)} | {name: CLASSES[name] for name in services}
    name = getattr(getattr(command, "source", None), "name", None) or _file_name(server.start.command)
    code, imports = _as_code(command, given)
    return System(classes, clients=clients, client=client, network=network,
                  always=[safety(workload, consistency), no_exit], eventually=progress(workload),
                  name=f"{workload}: {name}", code=code, imports=imports)


def _check(given: dict[str, Any]) -> None:
    check_workload(given["workload"])
    for name, most in LIMITS.items():
        value = given[name]
        if not (type(value) is int and 1 <= value <= most or value is None and name in ("clients", "key_count")):
            raise NodeError(f"{name} must be a whole number from 1 to {most:,}, not {value!r}")
    for name in ("rate", "seconds"):
        if not (isinstance(given[name], (int, float)) and 0 <= given[name] < math.inf):
            raise NodeError(f"{name} must be a number, 0 or more, not {given[name]!r}")
    choices = [("topology", given["topology"], tuple(TOPOLOGIES)),
               ("latency_dist", given["latency_dist"], LATENCY_DISTS)]
    for name, value, known in choices + [("service", service, SERVICES) for service in given["services"]]:
        if value not in known:
            raise NodeError(f"there is no {name} {value!r}; choose from {', '.join(known)}")


def _network(latency: Any, dist: str) -> Network:
    network = Network(latency=latency)
    if latency == 0:
        return Network(latency=SHORTEST_MS, fifo=True)
    if dist == "constant":
        return network
    if not isinstance(latency, (int, float)):
        raise NodeError(f"with latency_dist={dist!r}, latency must be a single number, the mean in ms, not {latency!r}")
    return Network(latency=(0, 2 * latency) if dist == "uniform" else Exponential(latency))


def _file_name(words: Sequence[str]) -> str:
    """The last word of a command that names a file: the script, and not its interpreter or an argument."""
    return Path(next((word for word in reversed(words) if names_a_file(word) and Path(word).is_file()), words[0])).name


def _as_code(command: Any, given: dict[str, Any]) -> tuple[str, str]:
    """The call of `cluster` and its imports. A built program says in `code` and `imports` how it is written."""
    keywords = {name: value for name, value in given.items() if name != "workload"}
    named = getattr(command, "code", None)
    words = "" if named else command if isinstance(command, str) else [str(word) for word in command]
    written = call_as_code(cluster, words, workload=given["workload"], **keywords)
    if written is None:
        return "system", ""
    code = written[0].replace('cluster(""', f"cluster({named}", 1) if named else written[0]
    imports = [written[1].replace(__name__, "dslab.programs"), getattr(command, "imports", "")]
    return code.replace(", workload=", ", ", 1), "\n".join(filter(None, imports))
