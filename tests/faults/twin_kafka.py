"""Draws schedules with crashes, pauses and cuts, and runs each in the model of Kafka and on real brokers.

python -m tests.faults.twin_kafka SEED [NUMBER ...]    # the draws 0 to 9 of this seed, or only these
"""

import random
import sys
import time

from dslab import at, simulate
from dslab.lessons.kafka.twin import KafkaTwin
from dslab.protocols import kafka
from dslab.sim.schedule import call

SETTINGS = [
    {"acks": 1},
    {"acks": "all"},
    {"acks": 1, "partitions": 2},
    {"acks": "all", "replication_factor": 2, "min_in_sync": 1, "unclean": True},
    {"acks": 1, "replication_factor": 2, "min_in_sync": 1},
]
REPAIRS = {"crash": "restart", "pause": "resume"}


def draw(seed, number):
    """Return settings and a schedule: two kinds of fault, which may overlap, with orders after each action.

    Actions are far enough apart for an election, because who wins a close race differs between real runs too.
    """
    rng = random.Random(f"{seed}/{number}")
    kinds = rng.choice([["cut", "crash"], ["cut", "pause"], ["pause", "cut"], ["crash", "cut"], ["pause", "crash"]])
    victims = rng.choice([["b1", "b2"], ["b1", "b2"], ["b2", "b1"], ["b1", "b3"], ["b3", "b1"]])
    actions = []
    for kind, victim in zip(kinds, victims):
        if kind == "cut":
            others = [broker for broker in ("b1", "b2", "b3") if broker != victim]
            groups = rng.choice([[[victim]], [[victim]], [[victim, "p1"]], [[victim], [*others, "p1"]]])
            actions += [("partition", {"groups": groups}), ("heal", {})]
        else:
            actions += [(kind, {"node": victim}), (REPAIRS[kind], {"node": victim})]
    schedule, now, order_times = [], 300, [50]
    for place in rng.choice([(0, 1, 2, 3), (0, 2, 1, 3), (0, 2, 3, 1)]):
        verb, arguments = actions[place]
        schedule.append(at(now, verb, **arguments))
        gap = rng.randrange(2000, 3000)
        order_times += sorted(rng.sample(range(now + 1, now + gap), rng.randint(1, 2)))
        now += gap
    schedule += [at(ms, "request", command=str(order), client="p1") for order, ms in enumerate(order_times, 1)]
    return SETTINGS[number % len(SETTINGS)], sorted(schedule, key=lambda action: action["at"])


def twin_of(settings, schedule):
    system = kafka.cluster(**settings)
    return KafkaTwin(system, simulate(system, seed=1, schedule=schedule, until=schedule[-1]["at"] + 4000))


def main(seed, *numbers):
    alike = []
    for number in numbers or range(10):
        settings, schedule = draw(seed, number)
        print(f"Draw {number} of seed {seed}: {settings}\n ", "; ".join(map(call, schedule)))
        start = time.monotonic()
        comparison = twin_of(settings, schedule).compare()
        for question, answer in comparison.model.items():
            print(f"  {question} model: {answer}; real: {comparison.real[question]}")
        for departure in [*comparison.departures, *comparison.swaps]:
            print(f"  {departure}")
        alike.append(not comparison.differences)
        print(f"  {'ALIKE' if alike[-1] else 'DIFFERENT'} after {time.monotonic() - start:.0f} s", flush=True)
    print(f"{sum(alike)} of {len(alike)} end alike.")
    return int(alike.count(False) > 1)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:] or ["1"])))
