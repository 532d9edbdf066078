"""The five proofs of every exercise: the reference passes, the stub fails kindly, each mutant fails where its
name promises, a call of the shipped solution earns nothing, and nothing of the answers is in the handout."""

from __future__ import annotations

import ast
import math
import re
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nbformat import NotebookNode
from tqdm import tqdm

from dslab.authoring import borrowed
from dslab.authoring.cells import Source, SourceCell, short_name
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.questions import problem_flaws
from dslab.check.exercises.modules import find_modules
from dslab.grading.reading import regions
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.required_programs import lacking
from dslab.grading.reading.support_files import NOTHING, Beside
from dslab.grading.running import worker
from dslab.grading.running.model_endings import model_endings_in
from dslab.grading.running.outcome import Outcome, Ran
from dslab.grading.running.tracebacks import error_line
from dslab.grading.running.worker_pool import CallError, DiedError, Processes
from dslab.grading.scoring.always_true import always_true
from dslab.grading.scoring.own_exercises import empty_tests
from dslab.grading.scoring.points import message_of
from dslab.grading.scoring.reference_solution import ungradable_checks
from dslab.grading.scoring.unheeded_results import unheeded_results
from dslab.grading.trial import cannot_be_graded, faults_in_text, unreadable_endings
from dslab.marks.assignment import Assignment
from dslab.sandbox import confinement

# What the check of an unanswered exercise prints in a student's notebook.
KIND = "not answered yet"

# Shorter lines ("return False", "for entry in log:") are nobody's secret, nor is a call without arguments.
_CALL = re.compile(r"[\w.]+\(\)")
_PLAIN_CALL = re.compile(r"[\w.]+\([\w.,()]*\)")  # such as `self.broadcast(Vector(self.distance))`
_SECRET_TAGS = {"solution", "mutant", "hidden"}
_SECRET = 20  # characters without white space
_REMEDY = "Students can read it there, so remove that copy or write one of the two lines differently."
_REPAIR_REMEDY = " If the copy is in a faulty class that students repair, derive your answer's class from that class."

_WITH_SERVICE = 2  # mutants that are judged of an exercise whose checks start a real service
_RUNS_PER_WORKER = 20  # starting a worker and its kernel costs about as much as this many runs


class _Run(NamedTuple):
    answers: dict[str, str]
    exercises: list[str]  # whose checks run
    part: Assignment | None = None  # in place of the whole assignment
    mutant: bool = False  # which may be written as the shipped solution with one change


class _Repair(NamedTuple):
    exercise: str
    bases: list[str]
    methods: list[str]  # the inherited ones, whose lines the answer may share
    unrepaired: str  # the answer, with a class that adds nothing to its bases


def _said(outcome: Outcome) -> str:
    """What a failed cell said, in one line."""
    return " ".join(message_of(outcome).split()) if outcome.ename else outcome.what


def error_place(source: Source, failed: str, traceback: str) -> str:
    """Return the file and line at which the cell `failed` stopped, in brackets; "" if the traceback has none."""
    cells = {cell.name: cell for cell in sorted(source.cells, key=lambda cell: cell.name != failed)}
    code = {name: cell.text for name, cell in cells.items() if cell.kind == "code" and "mutant" not in cell.tags}
    if not (found := error_line(traceback, code)):
        return ""
    name, line = found
    if cell := cells.get(name):
        name, line = short_name(cell.path or source.path), cell.line + line
    return f" (at {name}, line {line})"


def _squeezed(text: str) -> str:
    return re.sub(r"\s+", "", text)


def _text_of(notebook: NotebookNode) -> str:
    """Everything a student can read in the handout: texts, outputs, metadata."""
    parts: list[str] = []
    waiting: list[object] = [notebook]
    while waiting:
        value = waiting.pop()
        if isinstance(value, str):
            parts.append(value)
        elif isinstance(value, dict):
            waiting += value.values()
        elif isinstance(value, list):
            waiting += value
    return "\n".join(parts)


def leaks(source: Source, student: NotebookNode, beside: Beside = NOTHING) -> list[str]:
    """Lines and names that the handout and the files beside it must not have and have, one sentence each."""
    places = {"the handout": _text_of(student)}
    places |= {f'the key "{key.name}", which students get': key.text for _, key in source.checked}
    places |= {f'the file "{name}"': data.decode("utf-8", "replace") for name, data in beside.files[: beside.given]}
    repairs = _repairs(source, beside)
    # A line that the author also wrote in the open (an import, a signature) is no secret of a hidden cell.
    public = [cell for cell in source.cells if not _SECRET_TAGS & set(cell.tags)]
    open_text = _squeezed("\n".join(regions.stub_of(cell.text) for cell in public))
    return [leak for place, text in places.items() for leak in _leaks_in(source, place, text, repairs, open_text)]


def _classes_in(code: str) -> list[ast.ClassDef]:
    try:
        return [node for node in ast.parse(code).body if isinstance(node, ast.ClassDef)]
    except (SyntaxError, ValueError):  # a program in another language, or a cell with a magic command
        return []


def _inherited_methods(bases: list[str], given: list[str]) -> list[str]:
    """Return the squeezed source of each method that these classes of the given code pass on to a subclass."""
    classes = {node.name: (node, code) for code in given for node in _classes_in(code)}
    aliases = {alias[2]: alias[1] for code in given for alias in re.finditer(r"(\w+) as (\w+)", code)}
    aliases |= {alias[1]: alias[2] for code in given for alias in re.finditer(r"(?m)^(\w+) = ([\w.]+)", code)}
    waiting = list(bases)
    methods: dict[str, str] = {}
    while waiting:
        name = waiting.pop(0).rpartition(".")[2]
        if name in classes:
            node, code = classes.pop(name)
            own = [member for member in node.body if isinstance(member, ast.FunctionDef)]
            methods = {method.name: ast.get_source_segment(code, method) or "" for method in own} | methods
            waiting += map(ast.unparse, node.bases)
        elif name in aliases:
            waiting.insert(0, aliases.pop(name))
    return [_squeezed(method) for method in methods.values()]


def _repairs(source: Source, beside: Beside) -> list[_Repair]:
    """Find the classes of the model answers that inherit methods from their part's set-up or modules."""
    repairs = []
    for cell in source.tagged("exercise"):
        part = next(part for part in source.parts if cell in part)
        set_up = [other.text for other in part if other.kind == "code" and not other.tags]
        modules = find_modules([*set_up, cell.text], dict(beside.files[: beside.given]).get)
        given = [*modules.files.values(), *set_up]
        lines, solution = cell.text.split("\n"), set(filter(str.strip, regions.solution_lines(cell.text)))
        for node in _classes_in(cell.text):
            bases = [ast.unparse(base) for base in node.bases]
            if solution & set(lines[node.lineno : node.end_lineno]) and (methods := _inherited_methods(bases, given)):
                emptied = [*lines[: node.lineno - 1], f"class {node.name}({', '.join(bases)}): pass"]
                repairs.append(_Repair(cell.exercise, bases, methods, "\n".join(emptied + lines[node.end_lineno :])))
    return repairs


def _leaks_in(source: Source, place: str, text: str, repairs: list[_Repair], open_text: str) -> list[str]:
    shown = _squeezed(text)
    found = []
    for cell in source.cells:
        secret = _SECRET_TAGS & set(cell.tags)
        if secret and cell.name in shown:
            found.append(f'the name of the cell "{cell.name}" is in {place}')
        faulty = {method for repair in repairs if repair.exercise == cell.exercise for method in repair.methods}
        solution = regions.solution_lines(cell.text) if cell.is_code("exercise") else []
        lines = cell.text.split("\n") if secret or solution else []
        for number, line in enumerate(lines, start=1):
            bare = _squeezed(line)
            is_solution = line in solution
            if len(bare) < _SECRET or not (secret or is_solution) or bare not in shown or _CALL.fullmatch(bare):
                continue
            # A repair keeps lines of the faulty class. A copy anywhere else may belong to a right class.
            kept = sum(method.count(bare) for method in faulty if method in shown)
            if kept and (line.split()[0] == "def" or shown.count(bare) == kept):
                continue
            if _PLAIN_CALL.fullmatch(bare) and _may_share_calls(cell, shown):
                continue
            if bare not in (_squeezed(regions.stub_of(cell.text)) if is_solution else open_text):
                remedy = _REMEDY + _REPAIR_REMEDY if is_solution else _REMEDY
                found.append(f'line {cell.line + number} of "{cell.name}" is in {place}: `{line.strip()}`. {remedy}')
    return found


def _may_share_calls(cell: SourceCell, shown: str) -> bool:
    """Whether an answer may share plain calls with the given code. A solution must also contain something else."""
    if not cell.is_code("exercise"):
        return "mutant" in cell.tags
    code = (line.partition("#")[0] for line in regions.solution_lines(cell.text))
    return any(_squeezed(line) not in shown for line in code)


def unkind_checks(source: Source, student: NotebookNode) -> list[str]:
    """Checks that say nothing kind about the untouched stub; `student` is executed."""
    texts = {cell.id: " ".join(str(one) for one in cell.get("outputs", ())) for cell in student.cells}
    return [
        f'the check "{check.name}" does not print "{KIND}" for the untouched stub'
        for check in source.tagged("check")
        if KIND not in texts[check.name].lower()
    ]


def _assignment(source: Source) -> Assignment:
    """Make the assignment to prove. Electives have their points here, so a proof sees what an answer would earn."""
    source = replace(source, cells=tuple(replace(cell, elective=False) for cell in source.cells))
    return assignment_of(hand_in_of(instructor_notebook(source)), source.name)


def unprovable(source: Source) -> dict[str, str]:
    """The exercises that this machine can't grade, each with the program that is not installed."""
    return lacking(_assignment(source)) if any("service" in cell.keys for cell in source.cells) else {}


def judged_mutants(source: Source, all_mutants: bool = False) -> list[SourceCell]:
    """The mutants to judge. A real service is slow, so of an exercise with one, the first two stand for all."""
    slow = [cell.exercise for cell in source.tagged("exercise") if "service" in cell.keys and not all_mutants]
    left_out = {cell.name for exercise in slow for cell in source.tagged("mutant", exercise)[_WITH_SERVICE:]}
    left_out |= {cell.name for exercise in unprovable(source) for cell in source.tagged("mutant", exercise)}
    return [cell for cell in source.tagged("mutant") if cell.name not in left_out]


def _mutant_problem(source: Source, mutant: SourceCell, outcomes: dict[str, Outcome]) -> str | None:
    wanted = str(mutant.keys["property"])
    for check in source.tagged("check", mutant.exercise) + source.tagged("hidden", mutant.exercise):
        outcome = outcomes[check.name]
        if outcome.what == "passed":
            continue
        if wanted == check.name or wanted.lower() in _said(outcome).lower():
            return None
        words = f'the mutant "{mutant.name}" must fail at "{wanted}"'
        place = error_place(source, check.name, outcome.traceback)
        return f'{words}, but fails at "{check.name}": {_said(outcome)}{place}'
    return f'the mutant "{mutant.name}" passes every check: it must fail at "{wanted}"'


def _run_one(assignment: Assignment, beside: Beside, seconds: float, layers: tuple[str, ...], run: _Run) -> Ran:
    worker.place(beside.for_answers(run.answers.values()), layers)
    assignment = replace(run.part or assignment, watched=not run.mutant, trusted=True)
    return worker.run_answers(assignment, run.answers, seconds=seconds, layers=layers, only=run.exercises)


def _run_all(assignment: Assignment, runs: Sequence[_Run], beside: Beside, workers: int, timeout: float) -> list[Ran]:
    """What became of every run, in order."""
    if not any(cell.service for cell in assignment.answers):  # a run with a service takes much longer
        workers = min(workers, math.ceil(len(runs) / _RUNS_PER_WORKER))
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    processes = Processes(worker.close, first=0)
    one = partial(processes.call, _run_one, assignment, beside, timeout, layers)
    quiet = not sys.stderr.isatty()
    with ThreadPoolExecutor(workers) as pool, tqdm(
        total=len(runs), unit="proof", file=sys.stderr, disable=quiet, leave=False
    ) as bar:
        futures = [pool.submit(one, run) for run in runs]
        try:
            for future in as_completed(futures):
                future.result()
                bar.update()
        finally:
            pool.shutdown(wait=False, cancel_futures=True)
            processes.stop()
    return [future.result() for future in futures]


def run_model_answers(source: Source, exercises: list[str], beside: Beside, timeout: float = 60.0) -> Ran:
    """Run these exercises' checks on their model answers in the grader."""
    assignment = _assignment(source)
    return _run_all(assignment, [_Run(assignment.solutions, exercises)], beside, 1, timeout)[0]


def prove(
    source: Source,
    student: NotebookNode,
    *,
    section: Source | None = None,
    beside: Beside = NOTHING,
    all_mutants: bool = False,
    workers: int = 2,
    timeout: float = 60.0,
) -> list[str]:
    """What the five proofs found wrong, one sentence each; empty if they hold.

    Args:
        student: the handout, executed.
        section: the whole source, if `source` is only a part. An answer may leak into any other part.
        beside: the files beside it.
        all_mutants: judge every mutant, also of exercises with a real service.
        workers: the most processes that run them.
        timeout: seconds that an answer may use in one cell.
    """
    problems = [*leaks(section or source, student, beside), *problem_flaws(source)]
    if not source.exercises:
        return problems
    problems += unkind_checks(source, student)
    assignment, left_out = _assignment(source), unprovable(source)
    exercises = [exercise for exercise in source.exercises if exercise not in left_out]
    reference = assignment.solutions
    stubs = {cell.exercise: cell.text for cell in assignment.answers}
    mutants = judged_mutants(source, all_mutants)
    runs = [_Run(reference, exercises), _Run(stubs, exercises)]
    runs += [_Run(reference | {one.exercise: one.text}, [one.exercise], mutant=True) for one in mutants]
    repairs = [repair for repair in _repairs(source, beside) if repair.exercise in exercises]
    runs += [_Run(reference | {fix.exercise: fix.unrepaired}, [fix.exercise], mutant=True) for fix in repairs]
    calling = [_Run(answers, tried, part) for part, answers, tried in borrowed.trials(assignment, exercises)]
    try:
        done = _run_all(assignment, [*runs, *calling], beside, workers, timeout)
    except (CallError, DiedError) as error:
        return [*problems, f"the exercises could not be verified: {error or 'the process exited'}"]
    reasons = always_true(assignment, beside) | unheeded_results(assignment, beside)
    reasons |= unreadable_endings(assignment, model_endings_in(assignment, done[0]))
    reasons |= ungradable_checks(assignment, done[:1])
    if reasons:
        return problems + cannot_be_graded(reasons)  # whatever else fails would hide the reason
    problems += faults_in_text(assignment, beside) + empty_tests(assignment, done[0].feedback)
    right, blank, *mutated = [ran.outcomes for ran in done[: len(runs)]]
    for run, ran in zip(calling, done[len(runs) :], strict=True):
        problems += borrowed.problems_of(run.part or assignment, run.exercises, ran)
    for name, outcome in right.items():
        if outcome.what != "passed":
            place = error_place(source, name, outcome.traceback)
            problems.append(f'the cell "{name}" fails with the reference answers: {_said(outcome)}{place}')
    for check in assignment.checks:
        if check.exercise not in left_out and not check.by_hand and blank[check.id].what == "passed":
            problems.append(f'the check "{check.id}" passes with the untouched stub')
    found = [_mutant_problem(source, one, outcomes) for one, outcomes in zip(mutants, mutated, strict=False)]
    for repair, outcomes in zip(repairs, mutated[len(mutants) :], strict=True):
        if all(outcome.what == "passed" for outcome in outcomes.values()):
            found.append(f'the base class {", ".join(repair.bases)} passes every check of "{repair.exercise}", so '
                         "students already have a solution: remove it from that class, or add a check that it fails")
    return problems + [problem for problem in found if problem]
