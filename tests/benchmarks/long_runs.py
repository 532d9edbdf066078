"""Whether an event costs more in a long run: python tests/benchmarks/long_runs.py [--against COMMIT]

Five Raft servers get ten requests a second, for one and for ten simulated minutes. The figures are CPU microseconds
for an event, of the run and of judging Raft's properties on its trace. "ping" is the work of sim.py.
"""

import gc
from functools import partial

from turns import main, timed


def loaded(minutes, record=True):
    from dslab.protocols import raft
    from dslab.sim import Simulation

    requests = [{"at": at, "do": "request", "command": f"x={at}"} for at in range(1000, minutes * 60_000, 100)]
    return Simulation(raft.cluster(5), 1, requests, record=record).run(minutes * 60_000)


def growth(cost):
    cost(1)     # imports, and reads the class
    short, long = cost(1), cost(10)
    return {"1 minute": short * 1e6, "10 minutes": long * 1e6, "growth": long / short}


def running(record, minutes):
    gc.collect()
    seconds, run = timed(lambda: loaded(minutes, record))
    return seconds / run.events_done


def judging(minutes):
    from dslab import check_trace

    run = loaded(minutes)
    return timed(lambda: check_trace(run.trace()))[0] / run.events_done


def digest():
    return dict(zip(("seconds", "of 2 minutes"), timed(loaded(2).trace().digest)))


def ping():
    import sim

    sim.dslab(False)    # reads the class, which sim.py leaves out too
    simpy = timed(sim.simpy_idiomatic)[0]
    return {f"time beside simpy's, {name}": timed(partial(sim.dslab, record))[0] / simpy
            for name, record in (("untraced", False), ("traced", True))}


if __name__ == "__main__":
    main(__doc__, {"traced": partial(growth, partial(running, True)),
                   "untraced": partial(growth, partial(running, False)),
                   "judged": partial(growth, judging), "digest": digest, "ping": ping}, alone=["judged"])
