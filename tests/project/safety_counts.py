"""`python -m tests.project.safety_counts SEED ...` tries the safety runs on the known bugs and on the safe designs.

It fails if a seed misses a bug, if a safe design fails, or if a failing run does not replay. A design's
search stops at its first failing run, and has neither shortening nor a sandbox.
"""

import argparse
import re
import sys
import time

from dslab.project import reference
from dslab.project.briefs import BRIEFS
from dslab.project.guarantees import FLOOR, OPTIONAL, broken_in
from dslab.project.modules import load
from dslab.project.runs import simulated
from dslab.project.safety.search import SAFETY_RUNS, SafetySearch, draw_run
from dslab.project.service_file import services
from tests.places import INPUTS
from tests.project import planted_bugs, stock_teams
from tests.project.safe_designs import SAFE_DESIGNS

UNLIKE_RAFT = {  # file -> its service, and what it states about reads
    "seats": ("tickets", ()),
    "chain": ("stock", OPTIONAL),
    "quorums": ("list", OPTIONAL),
    "marks": ("list", OPTIONAL),
    "views": ("stock", OPTIONAL),
}


def search_of(server, brief, reads=OPTIONAL):
    return SafetySearch(server, brief, simulated, (*FLOOR, *reads))


def source_of(name, bug=""):
    return (INPUTS / "project-designs" / f"{name}.py").read_text("utf-8").replace('BUG = ""', f'BUG = "{bug}"')


def unlike_raft(name, bug=""):
    service, reads = UNLIKE_RAFT[name]
    return load({"service": source_of(name, bug)})["Server"], BRIEFS[service], reads


def race_bugs():
    """Return the bugs of the designs that are unlike Raft, by names such as seats.old_promise."""
    return {
        f"{name}.{bug}": unlike_raft(name, bug)
        for name in UNLIKE_RAFT
        for bug in sorted(set(re.findall(r'BUG [!=]= "(\w+)"', source_of(name))))
    }


def stock_team(name):
    return load({"service": stock_teams.source_of(name)})["Server"], BRIEFS["stock"]


def known_bugs(brief):
    """Return the 26 bugs by name, each as a server class and its service."""
    planted = {bug.__name__: (reference.serving(bug, brief), brief) for bug in planted_bugs.BUGS}
    return planted | {name: stock_team(name) for name in stock_teams.BUGS if name != "no_dedup"}


def safe_designs(brief):
    designs = {"Reference": (reference.serving(reference.Reference, brief), brief)}
    designs |= {name: unlike_raft(name) for name in UNLIKE_RAFT}
    return designs | {name: stock_team(name) for name in stock_teams.SAFE} | SAFE_DESIGNS


def replays(search, failing):
    run = simulated(search.server, search.brief, failing.scenario)
    return broken_in(run, search.brief).get(failing.guarantee) == failing.broken


def is_caught(name, design, seed, runs=SAFETY_RUNS, enough=1, only_races=False):
    """Search until enough runs have failed, and print one line."""
    search, start, found = search_of(*design), time.process_time(), []
    for number in range(1, runs + 1):
        if only_races and not draw_run(seed, number).beat:
            continue
        outcome = search.run(seed, number)
        found += list(outcome.values())[:1]
        if len(found) == enough:
            break
    assert not found or replays(search, found[0]), f"{name}: run {found[0].number} of seed {seed} does not replay"
    what = ", ".join(f"{run.number} ({run.guarantee})" for run in found) or "no failure"
    if search.undecided:
        what += f"; {len(search.undecided)} undecided, {len(search.floods)} by a flood"
    print(f"{name:28} to run {number:3} {time.process_time() - start:5.1f} s  {what}", flush=True)
    return bool(found)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", nargs="+")
    parser.add_argument("--only", nargs="+", default=["bugs", "safe"], help="bugs, safe, or names of designs")
    parser.add_argument("--service", default="stock", help="a name or a file, for the reference design and its bugs")
    parser.add_argument("--runs", type=int, default=SAFETY_RUNS)
    parser.add_argument("--enough", type=int, default=1, help="stop after so many failing runs of a design")
    parser.add_argument("--races", action="store_true", help="skip the runs without colliding clients")
    options = parser.parse_args()
    brief = BRIEFS.get(options.service) or list(services([options.service]).values())[-1]
    groups = {"bugs": known_bugs(brief) | race_bugs(), "safe": safe_designs(brief)}
    if unknown := set(options.only) - {*groups, *groups["bugs"], *groups["safe"]}:
        parser.error(f"there is no design {min(unknown)}")
    passed = True
    for seed in options.seeds:
        caught, alarms = (
            {
                name: is_caught(name, design, seed, options.runs, options.enough, options.races)
                for name, design in designs.items()
                if name in options.only or group in options.only
            }
            for group, designs in groups.items()
        )
        print(f"Seed {seed}: {sum(caught.values())} of {len(caught)} bugs caught.")
        print(f"Seed {seed}: {sum(alarms.values())} of {len(alarms)} safe designs fail.")
        passed &= sum(caught.values()) == len(caught) and not any(alarms.values())
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
