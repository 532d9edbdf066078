"""Runs and CPU seconds to the first failure: `find_failure` beside the loop that users wrote at commit d183a06.

The bugs are five models of published ones, and the playground's broken variants without their known cases. The loop
is `random_schedule`, whose schedules are still those of that commit, then `simulate` and `check_trace`. Both get the
same simulator, system, kinds, commands and 3,000 ms, and neither shortens. The loop can't judge progress, so each
result names the properties that broke. A miss is listed with the runs and time at which it was given up.

The search on a model ends only at --runs. All else also ends at a limit of CPU time, and so depends on the machine.

Run: python -m tests.benchmarks.first_failure [NAME ...]
"""

import argparse
import json
import sys
from random import Random
from statistics import median
from time import process_time
from typing import NamedTuple

from dslab import DslabError, System, check_trace, find_failure, random_schedule, simulate
from dslab.check.assumptions import is_excused, unforeseen_fault
from dslab.playground.setups import choose
from dslab.protocols import offers
from tests.inputs.library import isr, redlock, small_raft, three_phase, vsr

UNTIL = 3000


class Bug(NamedTuple):
    name: str
    system: System
    kinds: list
    workload: object  # a function of a random generator and a number, or None for each side's default


class OutOfTimeError(Exception):
    """Ends a search between two runs."""


def models():
    for module in (three_phase, redlock, isr, vsr, small_raft):
        for name, model in module.MODELS.items():
            command = model.get("command")
            workload = (lambda random, _, command=command: command(random)) if command else None
            yield Bug(name, model["system"](True), model["kinds"], workload)


def variants():
    for name in offers.names():
        offer = offers.offer(name)

        def workload(random, number, requests=offer.requests):
            return random.choice(requests).command(number)

        kinds = ["request", *offer.faults] if offer.requests else list(offer.faults)
        for variant in offer.variants:
            system = choose(name, variant=variant).system
            yield Bug(f"{name}/{variant}", system, kinds, workload if offer.requests else None)


def search(bug, seed, runs, deadline):
    """The runs made, and the name of the property that broke or None."""
    lines = []

    def after_a_run(line):
        lines.append(line)
        if process_time() > deadline:
            raise OutOfTimeError

    try:
        found = find_failure(
            bug.system, runs, seed, UNTIL, bug.kinds, workload=bug.workload, shorten=False, progress=after_a_run
        )
    except OutOfTimeError:
        return len(lines), None
    return found.runs, found.verdict.name if found.result == "violated" else None


def loop(bug, seed, runs, deadline):
    """As `search`."""
    for run in range(1, runs + 1):
        broken = one_run(bug, seed * 1_000_000 + run)
        if broken or process_time() > deadline:
            break
    return run, broken


def one_run(bug, seed):
    system, random = bug.system, Random(seed)
    schedule = random_schedule(system, seed, UNTIL, bug.kinds) if bug.kinds else []
    if bug.workload:
        for number, request in enumerate((action for action in schedule if action["do"] == "request"), 1):
            request["command"] = bug.workload(random, number)
    try:
        trace = simulate(system, seed=seed, schedule=schedule, until=UNTIL, budget=20_000)
    except DslabError as error:
        return None if unforeseen_fault(system, error.trace) else type(error).__name__
    for prop, verdict in zip(system.always, check_trace(trace, system.always, (), to_first=True)):
        if verdict.status == "violated" and not is_excused(system, trace, prop, verdict.event or 0):
            return verdict.name
    return None


def measure(method, bug, seeds, runs, seconds):
    hits, misses, properties = [], [], set()
    for seed in seeds:
        start = process_time()
        made, broken = method(bug, seed, runs, start + seconds)
        cost = made, round(process_time() - start, 3)
        if broken:
            hits.append(cost)
            properties.add(broken)
        else:
            misses.append(cost)
    return {
        "found": len(hits),
        "of": len(seeds),
        "hits": hits,
        "misses": misses,
        "properties": sorted(properties),
        "median of hits": [round(median(column), 3) for column in zip(*hits)],
    }


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", help="models, variants, or the beginning of a name, such as vsr or raft/")
    for flag, default, text in (
        ("--first-seed", 1, "the others follow it"),
        ("--seeds", 10, "for each model"),
        ("--variant-seeds", 3, "for each variant"),
        ("--runs", 1000, "most runs for each seed"),
        ("--loop-seconds", 3.0, "for the loop on a model, for each seed"),
        ("--variant-seconds", 1.5, "for each side on a variant, for each seed"),
    ):
        parser.add_argument(flag, type=type(default), default=default, help=f"{text} (default: {default})")
    options, report = parser.parse_args(), {"pairs": ["runs", "CPU s"]}
    for group, count, limits in (
        (models, options.seeds, (float("inf"), options.loop_seconds)),
        (variants, options.variant_seeds, [options.variant_seconds] * 2),
    ):
        seeds, rows = range(options.first_seed, options.first_seed + count), {}
        for bug in group():
            if options.names and group.__name__ not in options.names and not bug.name.startswith(tuple(options.names)):
                continue
            rows[bug.name] = {
                method.__name__: measure(method, bug, seeds, options.runs, seconds)
                for method, seconds in zip((search, loop), limits)
            }
            print(
                f"{bug.name:40}",
                *(
                    f"{side} {row['found']}/{count} {row['median of hits']!s:18}"
                    for side, row in rows[bug.name].items()
                ),
                file=sys.stderr,
            )
        found = {side: sum(row[side]["found"] for row in rows.values()) for side in ("search", "loop")}
        ratio = round(found["search"] / found["loop"], 2) if found["loop"] else None
        report[group.__name__] = {"found": found, "of": count * len(rows), "ratio": ratio, "bugs": rows}
    print(json.dumps(report))


if __name__ == "__main__":
    main()
