"""Tries small changes of the model answers against their checks, and fails on a survivor without a stored reason.

    python -m tests.builds.survivors [EXERCISE...]

A survivor is a mutant that passes every visible and hidden check of its exercise. If it is wrong, add a case that
refuses it. Otherwise copy its line into `survivors.toml`, and say there why it may pass. A stored reason whose mutant
is gone or refused fails too, so that the file stays true.

It takes every exercise whose answer defines a function in Python and needs no real service, but no whole build.
A mutant that uses many times the model answer's CPU time is listed as undecided, and fails nothing.
Because a mutant differs in only one place, mutants cannot tell whether the checks would catch a wrong design.
"""

import argparse
import gc
import json
import os
import signal
import sys
import tomllib
import warnings
from collections import Counter
from pathlib import Path

from dslab.authoring import proofs
from dslab.authoring.beside import files_beside
from dslab.authoring.course import sources_in
from dslab.authoring.source import read_source
from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from tests.builds.mutants import forked
from tests.builds.mutation import all_mutants
from tests.grading.plain import among, run_cell

REASONS = Path(__file__).with_suffix(".toml")
# Their checks start real servers or processes, although their cells name no service.
REAL = {"serve-clients", "check-the-server", "token-for-code", "protect-the-code", "after-the-kill"}
# These answers are too long, and their checks too slow. `mutants.py` draws a sample, and attacks its survivors.
WHOLE_BUILDS = {"whole-raft", "whole-quorum", "sharded-bank"}
MODEL_SECONDS = 300
MOST_BYTES = 3 * 2**30  # a mutant may fill a list without end


def exercises(only=()):
    """Yields those of `all_exercises` whose answers can be mutated."""
    for cells, model, names in all_exercises(only, without=REAL | WHOLE_BUILDS):
        if "def " in model and not cells[0].program:
            yield cells, model, names


def all_exercises(only=(), without=frozenset()):
    """Yields the answer's cell and the checks of each exercise, its model answer, and the names that it finds.

    It leaves out the exercises that name a real service.
    """
    for source in map(read_source, sources_in()):
        wanted = set(source.exercises).intersection(only or source.exercises) - without
        if not wanted:
            continue
        assignment, names = proofs._assignment(source), {"__name__": "__main__"}
        with among(files_beside(source)):
            for cell in assignment.cells:
                if cell.role == "check" or cell.service:
                    continue
                if cell.role == "answer" and cell.exercise in wanted:
                    model = assignment.solutions[cell.exercise]
                    checks = [check for check in assignment.checks if check.exercise == cell.exercise]
                    checks = sorted((check for check in checks if not check.by_hand), key=lambda check: check.hidden)
                    if checks:
                        yield [cell, *checks], model, names
                if not cell.program:
                    run_cell(cell, assignment.solutions, names)


def verdict(cells, text, names):
    """Runs an answer and its checks up to the first that fails. It needs a process of its own."""
    import resource  # here, because tests import this file on Windows too

    resource.setrlimit(resource.RLIMIT_AS, (MOST_BYTES, MOST_BYTES))
    signal.alarm(3 * MODEL_SECONDS)  # threads that wait for each other use no CPU time
    passes = all(run_cell(cell, {cells[0].exercise: text}, names).what == "passed" for cell in cells)
    return "survived" if passes else "refused"


def sweep(cells, model, names):
    """Returns the verdict of each mutant of one exercise, by its change."""
    exercise, scratch = cells[0].exercise, dict(names)
    for cell in cells[:2]:  # with the stub, so that no child has to import the checks' modules
        run_cell(cell, {}, scratch)
    gc.freeze()  # or each child would copy all pages when it collects garbage
    before = os.times().children_user
    if forked(MODEL_SECONDS, verdict, cells, model, names) != "survived":
        sys.exit(f"{exercise}: the model answer does not pass its checks, so its mutants would prove nothing.")
    seconds = 3 + round(3 * (os.times().children_user - before))
    mutants = all_mutants(model, cells[0].text)
    return {mutant.change: forked(seconds, verdict, cells, mutant.text, names) for mutant in mutants}


def problems(verdicts, reasons):
    """Returns a line for each survivor without a reason, and for each reason without a survivor."""
    new = [change for change, found in verdicts.items() if found == "survived" and not reasons.get(change, "").strip()]
    stale = [change for change in reasons if verdicts.get(change, "refused") == "refused"]
    return [
        *(f'{json.dumps(change)} = ""  # survives: refuse it, or give a reason' for change in new),
        *(f"# Delete the reason for {json.dumps(change)}, which no longer survives." for change in stale),
    ]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("exercises", nargs="*")
    only = parser.parse_args().exercises
    os.environ[GRADING] = os.environ[HIDDEN_CHECK] = "1"  # nobody reads the replies, so no run is shortened
    warnings.simplefilter("ignore")
    reasons, counts, swept, failed = tomllib.loads(REASONS.read_text("utf-8")), Counter(), set(), False
    for cells, model, names in exercises(only):
        exercise, verdicts = cells[0].exercise, sweep(cells, model, names)
        lines = problems(verdicts, reasons.get(exercise, {}))
        failed |= bool(lines)
        lines += [f"# {found}: {change}" for change, found in verdicts.items() if found.startswith("undecided")]
        print(f"[{exercise}]  # {len(verdicts)} mutants", *lines, sep="\n", flush=True)
        counts.update(verdicts.values())
        swept.add(exercise)
    if unknown := sorted(set(only or reasons) - swept):
        sys.exit(f"These are no exercises that can be mutated: {', '.join(unknown)}.")
    print(f"{len(swept)} exercises:", ", ".join(f"{number} {found}" for found, number in counts.most_common()))
    return failed


if __name__ == "__main__":
    sys.exit(main())
