"""Judges whole designs that were written from the tasks' texts: python -m tests.builds.designs [EXERCISE...]

A mutant changes one place of the model answer, whereas a student who has misunderstood writes a different program.
The designs are in tests/inputs/answers/designs/. A wrong one has `shown_by`, an input on which it breaks its task.
A check must refuse it: a visible one, unless `only_hidden` says why none can. A right one must pass every check.
"""

import argparse
import sys
import tomllib
from dataclasses import replace
from typing import NamedTuple

from dslab.authoring import proofs
from dslab.authoring.beside import files_beside
from tests.notebooks import wrong_answers
from tests.notebooks.forks import forked
from tests.places import INPUTS
from tests.sections import shipped_sources


class Design(NamedTuple):
    exercise: str
    right: bool
    code: str
    shown_by: str = ""
    only_hidden: str = ""


DESIGNS = {
    name: Design(**fields)
    for file in sorted((INPUTS / "answers" / "designs").glob("*.toml"))
    for name, fields in tomllib.loads(file.read_text("utf-8")).items()
}
EXERCISES = sorted({design.exercise for design in DESIGNS.values()})


class Verdict(NamedTuple):
    """Which checks a design passes, and what the first one that it fails says."""

    passes_visible: bool
    passes_all: bool
    said: str

    def is_true_of(self, design):
        if design.right:
            return self.passes_all
        return not self.passes_all and self.passes_visible == bool(design.only_hidden)


def source_of(exercise):
    return next(source for source in shipped_sources() if exercise in source.exercises)


def verdicts(exercise):
    """Returns the verdict on each design for an exercise, by the design's name. It needs a process of its own."""
    source = source_of(exercise)
    assignment = proofs._assignment(source)
    cells = [cell for cell in assignment.cells if not cell.by_hand]
    assignment = replace(assignment, cells=tuple(cells))
    hidden = {check.id for check in assignment.checks if check.hidden}
    designs = {name: design for name, design in DESIGNS.items() if design.exercise == exercise}
    answers = [(exercise, design.code, False) for design in designs.values()]
    judged = wrong_answers.judged(assignment, files_beside(source), answers)
    found = {}
    for name, outcomes in zip(designs, judged, strict=True):
        failed = {check: outcome for check, outcome in outcomes.items() if outcome.what != "passed"}
        said = next((f"{check}: {outcome.evalue}" for check, outcome in failed.items()), "")
        found[name] = Verdict(failed.keys() <= hidden, not failed, said)
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("exercises", nargs="*", default=EXERCISES)
    is_all_true = True
    for exercise in parser.parse_args().exercises:
        for name, verdict in forked(verdicts, exercise).items():
            design = DESIGNS[name]
            is_true = verdict.is_true_of(design)
            is_all_true = is_all_true and is_true
            kind = "right" if design.right else "wrong"
            passes = "all" if verdict.passes_all else "visible" if verdict.passes_visible else "not visible"
            said = " ".join(verdict.said.split())[:300]
            print(f"{'ok' if is_true else 'UNTRUE'} | {name} | {kind} | passes {passes} | {said}", flush=True)
    return not is_all_true


if __name__ == "__main__":
    sys.exit(main())
