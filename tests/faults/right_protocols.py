"""Searches every right protocol of the playground, and five repaired models, for failures of safety and progress.

    python -m tests.faults.right_protocols --runs 1000
    python -m tests.faults.right_protocols --runs 200 --seed 2 raft chord

A run is excused if it went wrong only because of faults that the protocol's assumptions rule out.
"""

import argparse
import sys
import time

from dslab import find_failure
from dslab.protocols.offers import names, offer
from tests.inputs.library import isr, redlock, small_raft, three_phase, vsr

MODELS = {
    name: model for module in (three_phase, redlock, isr, vsr, small_raft) for name, model in module.MODELS.items()
}
NAMES = [*names(), *MODELS]


def search(name, runs, seed=1):
    """Searches a repaired model, or a protocol in its default size with two clients."""
    if name not in MODELS:
        return find_failure(offer(name).system(offer(name).sizes[1], clients=2), runs, seed)
    model = MODELS[name]
    workload = (lambda random, number: model["command"](random)) if "command" in model else None
    return find_failure(model["system"](False), runs, seed, kinds=model["kinds"], workload=workload)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", help=f"by default all: {', '.join(NAMES)}")
    parser.add_argument("--runs", type=int, default=1000)
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in NAMES]:
        parser.error(f"there is no {unknown[0]}: choose from {', '.join(NAMES)}")
    print(f"{'protocol':18}{'runs':>6}{'excused':>9}{'cut short':>11}{'CPU s':>8}  result")
    status = 0
    for name in arguments.names or NAMES:
        start = time.process_time()
        found = search(name, arguments.runs, arguments.seed)
        seconds = time.process_time() - start
        print(f"{name:18}{found.runs:6}{found.excused:9}{found.cut_short:11}{seconds:8.1f}  {found.result}", flush=True)
        if not found.passed:
            print(found.text, flush=True)
            status = 1
        if found.result == "stopped":
            break
    return status


if __name__ == "__main__":
    sys.exit(main())
