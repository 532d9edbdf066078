"""The card below a problem's answer cell."""

from __future__ import annotations

from contextlib import suppress
from datetime import date

from IPython.display import display

from dslab.check.exercises.feedback import CheckFailed
from dslab.problems.problem import Problem, Result, WrongFormError
from dslab.sim.wording import listed
from dslab.widgets.progress.record import Record
from dslab.widgets.progress.show import _folder
from dslab.widgets.progress.verdicts import open_card, right_card, wrong_card
from dslab.widgets.shell import request_of_person


def show_results(problem_id: str, problem: Problem, results: dict[str, Result]) -> None:
    """Show the first blank that is wrong or unreadable, or else the open ones, or else a tick."""
    right = [f"`{name}`" for name, result in results.items() if result is True]
    so_far = f"Right so far: {listed(right)}." if right else ""
    name, result = next(((name, result) for name, result in results.items() if isinstance(result, Exception)), ("", 0))
    if isinstance(result, CheckFailed):
        story, gap, rest = str(result).removeprefix(f"{name}: ").partition("\n\n")
        text = "\n  ".join(filter(None, [f"In `{name}`, {story[:1].lower()}{story[1:]}", so_far])) + gap + rest
        _show(f"Not right yet. {text}", wrong_card(text))
    elif isinstance(result, WrongFormError):
        _show_open(f"`{name}` could not be checked.", f"{result} {so_far}")
    elif not right:
        _show_open("This problem is not answered yet.", "Fill in the cell above and run it. Problems earn no marks.")
    elif left := [f"`{name}`" for name, result in results.items() if not result]:
        _show_open(f"Still to answer: {listed(left)}.", so_far)
    else:
        record_solved(problem_id)
        _show(f"Right. {problem.afterwards}", right_card("Right.", problem.afterwards))


def show_missing(problem_id: str) -> None:
    """Say that a problem has no key here."""
    advice = "If you changed its name, restore the cell. Otherwise, the notebook needs its folder `data` beside it."
    _show_open(f'This course has no problem "{problem_id}".', advice)


def record_solved(problem_id: str) -> None:
    """Tick a problem, unless a program such as nbval is running the notebook."""
    if request_of_person():
        with suppress(OSError):
            Record(_folder()).add(problem_id, date.today())


def _show_open(head: str, advice: str) -> None:
    _show(f"{head} {advice}".strip(), open_card(head, advice))


def _show(text: str, html: str) -> None:
    if request_of_person():
        display({"text/plain": text, "text/html": html}, raw=True)  # type: ignore[no-untyped-call]
    else:
        print(text)
