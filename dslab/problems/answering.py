"""The functions that students' cells call. A wrong answer never raises, so it cannot stop *Run All* or fail a test."""

from __future__ import annotations

from typing import Any

from dslab.problems.false_line import FalseLine
from dslab.problems.keys import find_key
from dslab.problems.problem import Problem
from dslab.problems.runs import Run
from dslab.sim import DslabError, System
from dslab.sim.schedule import Action, check_schedule

_labs: dict[str, tuple[Run, Any]] = {}  # the latest lab of each problem


def check(problem_id: str, /, **answers: Any) -> None:
    """Check your answers to a problem, and show what is right so far. Problems earn no marks.

    Args:
        problem_id: names the problem. Leave it as it is.
        answers: replace each `...` with your answer. You can check one at a time, as often as you like.
    """
    from dslab.problems.cards import show_missing, show_results

    problem = find_key(problem_id)
    if isinstance(problem, Problem):
        show_results(problem_id, problem, answers)
    else:
        show_missing(problem_id)


def lab(problem_id: str) -> Any:
    """Open the lab in which you look for the run that a problem asks for."""
    from dslab.problems.cards import show_missing
    from dslab.widgets import Lab

    run = run_in(find_key(problem_id))
    if run is None:
        return show_missing(problem_id)
    # The lab's own proposal for a request may be one that the problem forbids.
    request = next((command for command in run.commands if isinstance(command, str)), None)
    options = {"title": "Find the run", "details": False, "request": request, **run.lab}
    _labs[problem_id] = run, Lab(system(problem_id), seed=run.seed, schedule=list(run.given), **options)
    return _labs[problem_id][1]


def system(problem_id: str) -> System:
    """Return the flawed system in a problem's lab."""
    if (run := run_in(find_key(problem_id))) is None:
        raise DslabError(f'this course has no problem "{problem_id}" with a lab')
    # A key's classes belong to no module, so the lab's script calls this function instead of importing them.
    flawed = run.flawed().replace(code=f'problems.system("{problem_id}")')
    flawed.imports = "from dslab import problems"
    return flawed


def clicks(problem_id: str) -> list[Action]:
    """Return what you have done in a problem's lab, as a list of actions. Restarting the kernel forgets them."""
    if problem_id not in _labs:
        return []
    run, opened = _labs[problem_id]
    given = check_schedule(run.given)
    return [action for action in opened.case(problem_id).schedule if action not in given]


def first_false_line(problem_id: str) -> Any:
    """Ask which line of a proof is the first to become false when an assumption is dropped."""
    from dslab.problems.cards import show_missing
    from dslab.widgets.false_line import LinePicker

    question = find_key(problem_id)
    if not isinstance(question, FalseLine):
        return show_missing(problem_id)
    return LinePicker(problem_id, question.shown_lines(), question.record_name(problem_id))


def run_in(problem: Problem | FalseLine | None) -> Run | None:
    """Return the blank of a problem that needs a lab, if it has one."""
    blanks = problem.blanks.values() if isinstance(problem, Problem) else ()
    return next((blank for blank in blanks if isinstance(blank, Run)), None)
