"""The checks of a student's print shop. They go by what the visitors and the course's own servers see."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.check.grading_mode import is_grading
from dslab.services.oauth.first_shop import first_shop
from dslab.services.oauth.inspected_shop import InspectedShop
from dslab.services.student.hosting import AnswerRaisedError, host
from dslab.services.student.launch import LaunchError
from dslab.services.student.troubles import SLIPS, printed, troubles
from dslab.services.web import VisitError
from dslab.services.web.browser import Browser, real_browser
from dslab.sim import DslabError
from dslab.sim.feedback import Verbatim, feedback_lines
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from .login_trials import TRIALS, wrong_values
from .photo_trials import fetches_photos
from .trial import Trial, WrongShopError

Function = Callable[..., Any]
_RANDOM = re.compile(r"[\w-]{32,}(\.[\w-]+)*")  # codes and tokens, which differ in every run


@pointing
def judge_photos(name: str, ask_for_access: Function, fetch_photos: Function, *, seed: int = 0,
                 minutes: int = 20) -> None:
    """Checks that your shop exchanges a code for a token and fetches the photos.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        ask_for_access, fetch_photos: your functions. They run in a process of their own.
        seed: chooses the photos.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: a visitor did not get the right page. During grading, a missing answer fails too.
    """
    _judge(name, first_shop, [ask_for_access, fetch_photos], lambda trial: fetches_photos(trial, seed), minutes)


@pointing
def judge_login(name: str, login: Function, callback: Function, logout: Function, trial: str, *,
                refused: Sequence[tuple[str, str]] = (), minutes: int = 25) -> None:
    """Checks your shop's OAuth login in one scenario, using a real browser if possible, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        login, callback, logout: your functions. They run in a process of their own.
        trial: "login and logout", "stolen code", "forged callback", "mixed-up servers" or "near misses".
        refused: further callbacks that the shop must reject, each a pair of a parameter and a wrong value. `{}` stands
            for the correct value, so `("state", "{}!")` appends "!" to the state.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: an honest login fails or an attack works. During grading, a missing answer fails too.
        DslabError: there is no such trial.
    """
    if trial not in TRIALS:
        raise DslabError(f"{name}: there is no trial {trial!r}; choose from {', '.join(TRIALS)}")

    def play(one: Trial) -> str:
        said = TRIALS[trial](one)
        if refused:
            wrong_values(one, refused)
        return said

    with real_browser() as browser:
        _judge(name, InspectedShop, [login, callback, logout], play, minutes, browser)


def _judge(name: str, build: Function, answers: Sequence[Function], play: Callable[[Trial], str], minutes: int,
           browser: Browser | None = None) -> None:
    outcome: str | Exception
    try:
        with host(build, *answers) as hosted:
            trial = Trial(hosted.application, browser)
            try:
                outcome = play(trial)
            except (WrongShopError, VisitError) as wrong:
                outcome = wrong
    except LaunchError as error:
        raise wrong_answer(name, str(error)) from None
    if hosted.log.printed and not is_grading():
        print(printed(hosted.log))
    if isinstance(outcome, str):
        show_outcome(name, right_answer(name, outcome))
    elif isinstance(outcome, AnswerRaisedError) and outcome.log.error == "NotImplementedError":
        show_outcome(name, not_answered(name, minutes, what=f"The function `{outcome.log.function}`"))
    else:
        raise _failure(name, trial, outcome)


def _failure(name: str, trial: Trial, wrong: Exception) -> CheckFailed:
    found, question, line = feedback_lines(("Your shop", str(wrong))), trial.question, None
    if isinstance(wrong, AnswerRaisedError):
        log = wrong.log
        found, line = troubles(log), (log.line, log.code) if log.code else None
        question = SLIPS.get(log.error, question if "None" in trial.expected else "What does this line expect to find?")
    elif isinstance(wrong, VisitError):
        question = ("Does your code contain an infinite loop?" if wrong.code == "no-reply" else
                    "Which address does your function use here?")
    return wrong_answer(name, trial.story, ("Expected", Verbatim(trial.expected)),
                        *map(_without_random, found), question=question, answer_line=line)


def _without_random(line: str) -> Verbatim:
    """Returns a line of feedback that is the same in every run, and not too long."""
    label, value = getattr(line, "fact", ("", ""))
    row = Verbatim(_RANDOM.sub("…", line)[:300])
    row.fact = label, _RANDOM.sub("…", value)[:300]
    return row
