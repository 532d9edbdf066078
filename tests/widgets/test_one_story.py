"""The card of a failed check and the lab under it tell one story, whichever of the course's wrong answers is given."""

from __future__ import annotations

import re
from functools import partial

import pytest

pytest.importorskip("resource")  # each answer is tried in a fork

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

import dslab
from dslab.check.exercises.moments import harm_text
from dslab.widgets.checks import hints
from tests.benchmarks import pointing

pytestmark = pytest.mark.slow
SAMPLE = {"paxos-value", "remember-replies"}  # of CI's default run: a function and a class
# Checks with real servers have no simulated run, and the two whole builds have tests/debug/test_try_again.py.
SOURCES = [*pointing.LESSONS, *sorted(pointing.SOURCE.glob("00*.py")), *sorted(pointing.SOURCE.glob("workshops/*.py"))]
EXERCISES = [
    (path, exercise)
    for path in SOURCES
    for exercise in (pointing.exercises([path]) if '"check"' in path.read_text("utf-8") else ())
    if not exercise["service"] and exercise["kind"] != pointing.BUILD
]


def mutants_of(path, exercise):
    cells = pointing.cells(path)
    return [
        cell for cell in cells if "mutant" in cell["tags"] and cell["name"].startswith(f"{exercise['name']}-mutant")
    ]


def disagreements(failed, lab):
    """Compares what the card quotes with what the page of the lab is given, and with the lab's own recording."""
    failure, places = lab.spec["failure"], lab.spec.get("hint", {}).get("places")
    card = " ".join(failed.plain_text().partition("The full report:")[0].split())
    found = []
    if re.search(r"Frozen(List|Dict)", f"{failed} {failure} {lab.branches[0]['truncated']}"):
        found.append("an internal class is named")
    harm = failure["harm"]["text"] if failed.moment else harm_text(failed)  # the card tells the two apart
    finding = failure["text"].removesuffix(harm).removesuffix(" In the same step, ")
    if not failure.get("stops") and any(" ".join(text.split()).rstrip(".") not in card for text in (finding, harm)):
        found.append(f"case: the card does not say {failure['text']!r}")
    if (lab.spec["seed"], len(lab.trace().servers)) != (failed.case.seed, len(failed.system.servers)):
        found.append("case: another seed, or other servers")
    if failed.harm:  # the exercise's own judge has worded the finding, so the quoted lines tell its step
        if failure["event"] != failed.hint.event:
            found.append(f"call: the lab opens at event {failure['event']}, and the card at {failed.hint.event}")
    elif failed.moment:
        event = lab.trace().events[failure["event"]]
        if not failed.observed.startswith(f"At {event.time_us // 1000} ms, ") or event.node not in failed.observed:
            found.append(f"call: the lab opens on {event.node} at {event.time_us} us")
    marked = [line for line, is_marked in (failed.pointer.in_order() if failed.pointer else ()) if is_marked]
    if "own_line" in lab.spec and not marked:
        found.append("line: only the lab names one")
    if places and failed.pointer and failed.has_opening:
        line, place = failed.pointer.lines[0], places[0]
        steps = [step for step in lab.recording().steps if (step.event, step.line) == (place["event"], place["line"])]
        told = re.search(r" ran at (\d+) ms", card)
        if not any(step.line <= line.number <= step.end_line and line.code in step.source for step in steps):
            found.append(f"line: the card quotes {line.number}, and the lab {place['line']}")
        elif told and int(told[1]) != lab.trace().events[place["event"]].time_us // 1000:
            found.append(f"values: the card's are from {told[1]} ms, and the lab's are not")
    return found


def try_mutant(shell, exercise, mutant):
    """Returns the disagreements, or None if there is no lab."""
    pointing.run_cell(shell, pointing.HEADING.format(exercise["name"]) + mutant["source"])
    for check in exercise["checks"]:
        if isinstance(failed := shell.run_cell(check).error_in_exec, dslab.CheckFailed):
            try:
                lab = dslab.failed_lab()
            except dslab.DslabError:  # the card stands alone
                break
            try:
                return {"found": disagreements(failed, lab)}
            except Exception as error:
                return {"found": [repr(error)]}
    return {"found": None}


def try_mutants(exercise, mutants):
    hints.IGNORED = ()
    shell = InteractiveShell.instance(config=Config(HistoryManager={"enabled": False}))
    for cell in ["import dslab", *exercise["before"]]:
        imports = re.findall(r"(?m)^(?:import .*|from \S+ import (?:\([^)]*\)|.*))", cell)
        pointing.run_cell(shell, cell if re.search(r"(?m)^(class|def) ", cell) else "\n".join(imports))
    return {
        mutant["name"]: pointing.forked(partial(try_mutant, shell, exercise, mutant), pointing.VERDICT_SECONDS)
        for mutant in mutants
    }


def as_parameter(path, exercise):
    marks = [pytest.mark.landing] if exercise["name"] in SAMPLE else []
    return pytest.param(path, exercise, id=exercise["name"], marks=marks)


@pytest.mark.parametrize(("path", "exercise"), [as_parameter(path, exercise) for path, exercise in EXERCISES])
def test_card_and_lab_show_one_case(path, exercise, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    results = pointing.forked(partial(try_mutants, exercise, mutants_of(path, exercise)), pointing.EXERCISE_SECONDS)
    assert results
    assert {name: result for name, result in results.items() if result is None or result["found"]} == {}
