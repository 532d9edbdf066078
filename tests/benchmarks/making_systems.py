"""What the checks of options cost: microseconds to make a system, and for one event, beside a release without them.

python tests/benchmarks/making_systems.py
"""

import timeit
from time import process_time

from turns import main


def microseconds(work, number):
    return 1e6 * min(timeit.repeat(work, timer=process_time, number=number, repeat=9)) / number


def systems():
    from dslab import System, echo, paxos, quorum, raft

    makers = {
        "raft": lambda: raft.cluster(5),
        "raft with options": lambda: raft.cluster(5, election_timeout=(200, 400), heartbeat=50),
        "quorum": lambda: quorum.cluster(5, N=5, R=3, W=3),
        "paxos": lambda: paxos.cluster(proposers=2, acceptors=5),
        "System": lambda: System(echo.Server, nodes=3, clients=1),
    }
    return {name: microseconds(make, 500) for name, make in makers.items()}


def systems_beside_numpy():
    import numpy  # noqa: F401

    return systems()


def events():
    from dslab import raft, simulate

    def run():
        return simulate(raft.cluster(5), seed=1, until=30_000)

    trace = run()
    return {"event": microseconds(run, 1) / len(trace), "digest": trace.digest()}


if __name__ == "__main__":
    main(__doc__, {work.__name__: work for work in (systems, systems_beside_numpy, events)}, against="9973267")
