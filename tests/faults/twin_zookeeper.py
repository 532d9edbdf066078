"""Draws ten schedules of crashes, pauses and cuts, and runs each in the model and on one real ensemble.

    python -m tests.faults.twin_zookeeper SEED [DRAW ...]

A schedule has two faults, which overlap in a third of the draws. Each lasts well under a session's timeout, or well
over all timeouts, because in between two real runs differ too.
Few such schedules mix the file, so every fourth is drawn again until it does so in the model. No real run is left out.
"""

import random
import sys

from dslab import simulate
from dslab.lessons.zookeeper.twin.run import ZooKeeperTwin
from dslab.protocols import zookeeper
from dslab.protocols.zookeeper.outcomes import outcome
from dslab.sim.schedule import action, call

DRAWS = 10
SERVERS = ["z1", "z2", "z3"]
REPAIRS = {"crash": "restart", "pause": "resume"}


def fault(rng, verb, start, end, home):
    """Return a fault and its repair. c1 takes the lock first, at the server `home`."""
    if verb == "partition":
        server = rng.choice(SERVERS)
        groups = rng.choice([[[home, "c1"]], [[home, "c1"]], [["c1"]], [[server]], [[server, "c2"]]])
        return [action(verb, groups, at=start), action("heal", at=end)]
    node = rng.choice(["c1", "c1", "c1", "c2", *SERVERS])
    return [action(verb, node, at=start), action(REPAIRS[verb], node, at=end)]


def draw(seed, number):
    """Return the twin of the run with this number."""
    rng = random.Random(f"{seed}/{number}")
    twin = random_twin(rng, number)
    while number % 4 == 1 and not outcome(twin.model).mixed:
        twin = random_twin(rng, number)
    return twin


def random_twin(rng, number):
    """Simulate one random schedule."""
    system = zookeeper.cluster(fencing=rng.random() < 0.25, lines=None)
    home = rng.choice(SERVERS)
    schedule = [
        action("request", "lock", client="c1", to=home, at=100),
        action("request", "lock", client="c2", to=rng.choice(SERVERS), at=200),
    ]
    first, second = (rng.choice([60, 1100, 1100, 1300]) for _ in range(2))
    spans = [(400, 400 + first), (1000 + first, 1000 + first + second)]
    if rng.random() < 1 / 3:
        spans = [(400, 2100 + second), (1500, 1500 + second)]
    for verb, (start, end) in zip(rng.sample(["crash", "pause", "partition"], 2), spans, strict=True):
        schedule += fault(rng, verb, start, end, home)
    schedule.sort(key=lambda act: act["at"])
    return ZooKeeperTwin(system, simulate(system, seed=number, schedule=schedule, until=schedule[-1]["at"] + 1000))


def main(seed, *numbers):
    """Print each draw and its outcomes. The result is 1 if more than one ends differently."""
    different = mixed = 0
    numbers = numbers or range(1, DRAWS + 1)
    for number in numbers:
        twin = draw(seed, number)
        print(f"Draw {number}, fencing={twin.system.options['fencing']}:", *map(call, twin.model.schedule))
        comparison = twin.compare()
        for question, answer in comparison.model.items():
            real = comparison.real[question]
            print(f"  {question} {answer}" + ("" if real == answer else f" in the model, but really {real}"))
        verdict = "DIFFERENT" if comparison.differences else "alike"
        print(*comparison.departures, *comparison.swaps, verdict, sep="\n", flush=True)
        different += bool(comparison.differences)
        mixed += comparison.real["Jobs are not mixed"] == "broken"
    print(f"{len(numbers) - different} of {len(numbers)} end alike. The real file is mixed in {mixed}.")
    return int(different > 1)


if __name__ == "__main__":
    if len(sys.argv) < 2 or not all(map(str.isdecimal, sys.argv[1:])):
        sys.exit(__doc__)
    sys.exit(main(*map(int, sys.argv[1:])))
