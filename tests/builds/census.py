"""Gives every exercise answers that do next to nothing, and fails if one passes a check without a stored reason.

    python -m tests.builds.census [EXERCISE...]

`defects.py` makes the answers. If one of them earns points that it does not deserve, add a case that refuses it.
Otherwise copy the printed entry into `census.toml`, and say why the defect lies outside that check's task.
A defect that a check never provokes needs a reason too, and a reason that is no longer needed fails.

It leaves out only the exercises whose answer cell names a real service, and checks that a person marks.
"""

import argparse
import gc
import json
import os
import signal
import sys
import tomllib
import warnings
from collections import Counter, defaultdict
from pathlib import Path

from dslab import Node
from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from dslab.grading.reading.program_cells import program_cell
from dslab.programs.node import ProgramNode
from tests.builds.defects import DEFECTS, idle_answers, intercept
from tests.builds.mutants import forked
from tests.builds.survivors import MODEL_SECONDS, all_exercises
from tests.grading.plain import run_cell

REASONS = Path(__file__).with_suffix(".toml")
# How an answer passes a check: although its defect showed, or because the check gave it no occasion to.
TOLERATED, UNPROVOKED = "tolerated", "unprovoked"
REFUSED = "refused"


def attempt(cell, check, text, names, defect=None):
    """Runs an answer and one check. It needs a process of its own, and returns JSON for that process to send."""
    signal.alarm(3 * MODEL_SECONDS)  # threads that wait for each other use no CPU time
    before = dict(names)
    loaded = run_cell(cell, {cell.exercise: text}, names)
    if loaded.what != "passed":  # it would count as refused, although the check never saw it
        return f"undecided: its cell does not run: {loaded}"
    defined = [value for name, value in names.items() if value is not before.get(name) and isinstance(value, type)]
    classes = [value for value in defined if issubclass(value, Node) and value.__module__ == "__main__"]
    if program_cell(text):
        classes.append(ProgramNode)
    occasions = intercept(tuple(classes), defect) if classes else set()
    passes = run_cell(check, {}, names).what == "passed"
    return json.dumps({"passes": passes, "has_nodes": bool(classes), "occasions": sorted(occasions)})


def survey(cells, model, names):
    """Returns the verdict on each answer to one exercise, by the check's id and the answer's name."""
    cell, *checks = cells
    scratch, verdicts = dict(names), {}
    for first in cells[:2]:  # with the stub, so that no child has to import the checks' modules
        run_cell(first, {}, scratch)
    gc.freeze()  # or each child would copy all pages when it collects garbage

    def run(check, label, text, defect=None):
        result = forked(MODEL_SECONDS, attempt, cell, check, text, names, defect)
        if result.startswith("undecided"):
            sys.exit(f"{check.id} came to no verdict on the answer {label!r}: {result}")
        return json.loads(result)

    for check in checks:
        control = run(check, "model", model)
        if not control["passes"]:
            sys.exit(f"{check.id} refuses the model answer, so refusing the others would prove nothing.")
        for label, text in idle_answers(cell.text, model).items():
            verdicts[check.id, label] = TOLERATED if run(check, label, text)["passes"] else REFUSED
        for defect in DEFECTS if control["has_nodes"] else ():
            if defect in control["occasions"]:
                verdicts[check.id, defect] = TOLERATED if run(check, defect, model, defect)["passes"] else REFUSED
            else:  # runs are deterministic, so this one would be the model answer's again
                verdicts[check.id, defect] = UNPROVOKED
    return verdicts


def problems(exercise, verdicts, entries):
    """Returns a blank entry for each group of passes without a reason, and a line for each reason without a pass."""
    excused = {
        (check, answer, how)
        for entry in entries
        if entry["reason"].strip()
        for check in entry["checks"]
        for how in (TOLERATED, UNPROVOKED)
        for answer in entry.get(how, ())
    }
    passes = [(check, answer, how) for (check, answer), how in verdicts.items() if how != REFUSED]
    checks_of, answers_of = defaultdict(list), defaultdict(list)
    for check, answer, how in passes:
        if (check, answer, how) not in excused:
            checks_of[answer, how].append(check)
    for (answer, how), checks in checks_of.items():
        answers_of[json.dumps(checks), how].append(answer)
    return [
        *(
            f'[[{exercise}]]\nchecks = {checks}\n{how} = {json.dumps(answers)}\nreason = ""'
            for (checks, how), answers in answers_of.items()
        ),
        *(
            f'# Delete the reason for "{answer}", which is no longer {how} in {check}.'
            for check, answer, how in sorted(excused.difference(passes))
        ),
    ]


def main(arguments=None):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("exercises", nargs="*")
    only = parser.parse_args(arguments).exercises
    os.environ[GRADING] = os.environ[HIDDEN_CHECK] = "1"  # nobody reads the replies, so no run is shortened
    warnings.simplefilter("ignore")
    reasons, counts, surveyed, failed = tomllib.loads(REASONS.read_text("utf-8")), Counter(), set(), False
    for cells, model, names in all_exercises(only):
        exercise, verdicts = cells[0].exercise, survey(cells, model, names)
        lines = problems(exercise, verdicts, reasons.get(exercise, []))
        failed |= bool(lines)
        print(f"# {exercise}: {len(verdicts)} verdicts", *lines, sep="\n", flush=True)
        counts.update(verdicts.values())
        surveyed.add(exercise)
    if unknown := sorted(set(only or reasons) - surveyed):
        sys.exit(f"These exercises do not exist, or need a real service: {', '.join(unknown)}.")
    print(f"{len(surveyed)} exercises:", ", ".join(f"{number} {found}" for found, number in counts.most_common()))
    return failed


if __name__ == "__main__":
    sys.exit(main())
