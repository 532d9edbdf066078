"""Large counts for the exercise whole-quorum. A FILE holds the text of an answer cell: a Node class or a program.

    python -m tests.builds.quorum_counts try FILE                      the visible checks, as a student reads them
    python -m tests.builds.quorum_counts grade [FILES] [--times 5]     the real grader: points by step, CPU seconds
    python -m tests.builds.quorum_counts schedules [FILES] [--count N] random faults; 1,000 runs, or 100 of a program
    python -m tests.builds.quorum_counts wrong [NAMES] [--own-step]    the steps that each wrong store loses

Without FILES it takes every quorum/right_*. The status is 1 if a right answer fails or costs more than 30 CPU seconds,
or if a wrong one keeps the step of its fault.
"""

import argparse
import resource
import sys
from pathlib import Path

import psutil

from dslab.lessons.whole_quorum import Run, judge, scenes
from dslab.lessons.whole_quorum.system import is_program
from tests.builds.quorum_answers import VISIBLE, graded, hidden_steps, loaded, reply_to
from tests.builds.wrong_stores import FOLDER, WRONG

MOST_CPU_SECONDS = 30
CHECKS = ("whole-quorum-check", "whole-quorum-hidden")


def cpu_seconds():
    """Of this process and all below it, ended or not. The grader must have been closed, or its sandbox is missing."""
    ended = sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return ended + sum(sum(child.cpu_times()[:4]) for child in psutil.Process().children(recursive=True))


def try_one(options):
    store = loaded(options.file.read_text("utf-8"))
    replies = [reply_to(store, step) for step in VISIBLE]
    for step, (_, text) in zip(VISIBLE, replies, strict=True):
        print(f"== {step.name}\n{text}\n")
    return all(passed for passed, _ in replies)


def grade(options):
    good = True
    for file in options.files:
        for _ in range(options.times):
            before = cpu_seconds()
            entry = graded(file.read_text("utf-8"))
            seconds = cpu_seconds() - before
            checks = [one for one in entry["checks"] if one["id"].startswith(CHECKS)]
            print(f"{file.name}: {' '.join(str(one['points']) for one in checks)} = "
                  f"{sum(one['points'] for one in checks)}, {seconds:.1f} CPU seconds", flush=True)
            lost = [one for one in checks if one["status"] != "passed"]
            for one in lost:
                print(f"  {one['title']}: {one['status']} {one.get('message', '')}")
            good &= not lost and seconds <= MOST_CPU_SECONDS
    return good


def schedules(options):
    good = True
    for file in options.files:
        store, failed = loaded(file.read_text("utf-8")), 0
        count = options.count or (100 if is_program(store) else 1_000)
        for seed in range(10_000, 10_000 + count):
            run = Run(3 + seed % 3, seed, [scenes.storm_with_crashes if seed % 4 else scenes.storm])
            if finding := judge.play(store, run).finding:
                failed += 1
                print(f"  seed {seed}:", finding.what, *finding.lines)
        print(f"{file.name}: {count - failed:,} of {count:,} schedules are survived", flush=True)
        good &= not failed
    return good


def wrong(options):
    good = True
    for name in options.names or WRONG:
        one = WRONG[name]
        store, steps = loaded(one.text), [one.loses] if options.own_step else [*VISIBLE, *hidden_steps()]
        lost = [step.name for step in steps if not reply_to(store, step, hidden=True)[0]]
        kept = "" if one.loses.name in lost else f"KEEPS {one.loses.name}; "
        print(f"{name}: {kept}loses {', '.join(lost) or 'nothing'}", flush=True)
        good &= not kept
    return good


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(required=True)
    made = {}
    for name, work in {"try": try_one, "grade": grade, "schedules": schedules, "wrong": wrong}.items():
        made[name] = commands.add_parser(name)
        made[name].set_defaults(work=work)
    made["try"].add_argument("file", type=Path)
    for name in ("grade", "schedules"):
        made[name].add_argument("files", type=Path, nargs="*", default=sorted(FOLDER.glob("right_*")))
    made["grade"].add_argument("--times", type=int, default=5)
    made["schedules"].add_argument("--count", type=int)
    made["wrong"].add_argument("names", nargs="*")
    made["wrong"].add_argument("--own-step", action="store_true", help="try only the step of its fault")
    options = parser.parse_args()
    if unknown := set(getattr(options, "names", ())) - set(WRONG):
        parser.error(f"there is no wrong store {min(unknown)}; see tests/builds/wrong_stores.py")
    return 0 if options.work(options) else 1


if __name__ == "__main__":
    sys.exit(main())
