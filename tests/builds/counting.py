"""What the count scripts of the two builds share: their command line, their measure of cost, and their lines."""

import argparse
from pathlib import Path

import psutil

MOST_CPU_SECONDS = 30


def cpu_seconds():
    """Of this process and all below it, ended or not. The grader must have been closed, or its sandbox is missing."""
    import resource  # here, because tests import this file on Windows too

    ended = sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return ended + sum(sum(child.cpu_times()[:4]) for child in psutil.Process().children(recursive=True))


def show_grading(name, points, seconds):
    """Returns whether it was cheap enough."""
    print(f"{name}: {' '.join(map(str, points))} = {sum(points)}, {seconds:.1f} CPU seconds", flush=True)
    return seconds <= MOST_CPU_SECONDS


def show_schedules(name, count, failed):
    """Returns whether all were survived."""
    print(f"{name}: {count - failed:,} of {count:,} schedules are survived", flush=True)
    return not failed


def show_losses(name, own_step, lost):
    """Returns whether the step of the fault is among the lost ones."""
    kept = "" if own_step in lost else f"KEEPS {own_step}; "
    print(f"{name}: {kept}loses {', '.join(lost) or 'nothing'}", flush=True)
    return not kept


def main(description, wrong_names, try_one, grade, schedules, wrong, *, count=None):
    """Runs one of the four commands, each of which gets the options and says whether all is well. Gives the status."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands, made = parser.add_subparsers(required=True), {}
    for name, work in {"try": try_one, "grade": grade, "schedules": schedules, "wrong": wrong}.items():
        made[name] = commands.add_parser(name)
        made[name].set_defaults(work=work)
    made["try"].add_argument("file", type=Path)
    for name in ("grade", "schedules"):
        made[name].add_argument("files", type=Path, nargs="*")
    made["grade"].add_argument("--times", type=int, default=5)
    made["schedules"].add_argument("--count", type=int, default=count)
    made["wrong"].add_argument("names", nargs="*")
    made["wrong"].add_argument("--own-step", action="store_true", help="try only the step of its fault")
    options = parser.parse_args()
    if unknown := set(getattr(options, "names", ())) - set(wrong_names):
        parser.error(f"there is no wrong answer {min(unknown)!r}; there are {', '.join(wrong_names)}")
    return 0 if options.work(options) else 1
