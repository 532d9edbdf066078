"""Runs Kafka's model with safe settings and one fault: a broker restarts without its disk.

    python -m tests.faults.kafka_lost_disk [RUNS]

A run passes if every property holds, every order is acknowledged, and all replicas end complete and in sync.
With a partition as well, a run can fail, because the controllers' log is on the same disk.
"""

import random
import sys

from dslab import at, check_trace, kafka, simulate
from tests.protocols.kafka_outcomes import outcome_of

ORDERS = 8
CALM = 4000  # ms after the restart and the last order


def draw(number):
    """Return a system and a schedule. The broker is away for an instant, for less than a session, or for longer."""
    rng = random.Random(number)
    nodes = rng.choice([3, 3, 3, 5])
    system = kafka.cluster(nodes, partitions=rng.choice([1, 1, 2, 3]), consumers=rng.choice([0, 0, 1]))
    broker, down = f"b{rng.randint(1, nodes)}", rng.randrange(1, 2500)
    away = rng.randrange(rng.choice([20, 600, 2500]))
    orders = kafka.cases.orders(ORDERS, every=rng.choice([30, 150, 450]))
    faults = [at(down, "crash", node=broker), at(down + away, "restart", node=broker, disk=False)]
    return system, sorted([*orders, *faults], key=lambda action: action["at"])


def failures(number):
    """List what is wrong with the run of this number."""
    system, schedule = draw(number)
    trace = simulate(system, seed=number, schedule=schedule, until=schedule[-1]["at"] + CALM)
    found = [verdict.title for verdict in check_trace(trace) if verdict.status == "violated"]
    *_, end = trace.states()
    if (behind := kafka.properties.all_catch_up(end)) is not True:
        found.append(behind)
    outcome = outcome_of(trace)
    stored = sorted(int(order) for log in outcome.logs.values() for order in log)
    if len(outcome.acknowledged) != ORDERS or stored != list(range(1, ORDERS + 1)):
        found.append(f"{len(outcome.acknowledged)} orders are acknowledged, and {stored} are stored")
    return found


def main(runs=1000):
    failed = 0
    for number in range(runs):
        if found := failures(number):
            failed += 1
            print(f"Run {number}: {'; '.join(found)}", flush=True)
    print(f"{runs - failed} of {runs} runs pass.")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
