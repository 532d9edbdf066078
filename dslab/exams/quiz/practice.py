"""Lets students practise the quiz on their saved notebook, and tells them whether their code yields a full sheet."""

from __future__ import annotations

import secrets
import sys
import time
from collections.abc import Callable
from pathlib import Path, PureWindowsPath
from typing import Any, NamedTuple

import anywidget
import traitlets

from dslab.common.notebook_host import colab_notebook, current_host, notebook_path
from dslab.exams import pages
from dslab.sim.wording import count
from dslab.widgets.bundle import STATIC
from dslab.widgets.note import changing_note, show_note
from dslab.widgets.notebook.shell import notebook_shell, request_of_person
from dslab.widgets.onpage import InCell
from dslab.widgets.progress.hand_in import with_metadata_of

_FULL = (
    "Your code yields a full sheet of questions. The real quiz uses other runs, but may repeat some of these changes."
)
_ADVICE = (
    "First make sure that your code passes the checks, then save it and try again. In the real quiz, any question "
    "that your code does not yield is about the course's own server instead, and is worth the same points."
)


class Result(NamedTuple):
    """What to tell the student, and the questions, unless there are none."""

    verdict: str
    exam: dict[str, Any] | None = None


class QuizPractice(InCell, anywidget.AnyWidget):
    """Shows a quiz's questions like any other practice, but draws no further ones."""

    _esm = pages.practice_script()
    _css = pages.quiz_style() + pages.style() + pages.practice_style() + (STATIC / "host.css").read_text("utf-8")
    _ipython_display_ = None  # see OnPage
    body = traitlets.Unicode().tag(sync=True)

    def __repr__(self) -> str:
        return "Run this cell to practise the quiz."


def try_quiz(build: str, path: Path, seed: str, tell: Callable[[str], object]) -> Result:
    """Draw a quiz from a saved notebook and the files beside it. `tell` gets sentences on the progress."""
    # Imported here because a browser has no processes, and the handout should not wait for the grader's modules.
    from dslab.exams.quiz.hand_ins import original_build, own_code
    from dslab.exams.quiz.sheet import quiz_for
    from dslab.exams.quiz.unconfined import draw_in_child
    from dslab.grading.reading.hand_in_file import HandInError
    from dslab.programs import why_not_virtual

    if not path.is_file():
        return Result(
            f"There is no file {path}. If you have renamed or moved the notebook, shut down its kernel first."
        )
    saved = f"{path.name} (saved {_age(path)})"
    try:
        code = own_code(original_build(build, path.parent), path)
    except HandInError as error:
        return Result(
            f"There is nothing to practise on yet in {saved}: {str(error).rstrip('.')}. Once your code passes its "
            "first checks, save the notebook and try again."
        )
    if code.program and (why := why_not_virtual()):
        return Result(f"Practising on a program requires virtual time, as its checks do: {why.rstrip('.')}.")
    try:
        drawn = draw_in_child(code, seed, lambda tried: tell(f"Generating questions: {count(tried, 'change')} tried."))
    except OSError as error:
        return Result(f"Practice could not start on this computer ({error}). Run `python -m dslab doctor` for help.")
    verdict = f"Your code does not yield a full sheet yet. {drawn['problem']} {_ADVICE}" if drawn["problem"] else _FULL
    exam = quiz_for("", [(drawn, code.files)], complete=False) | {"title": "Practice quiz on your own code"}
    return Result(f"{verdict}\nBased on {saved}, with seed {seed}.", exam if exam["questions"] else None)


def _age(path: Path) -> str:
    minutes = int(time.time() - path.stat().st_mtime) // 60
    if minutes < 1:
        return "just now"
    return f"{count(minutes, 'minute') if minutes < 120 else count(minutes // 60, 'hour')} ago"


def _saved_notebook(build: str, folder: Path) -> Path:
    """Return the file of the running notebook, which the student may have renamed."""
    path = folder / f"{build}.ipynb"
    if current_host() == "colab":  # its notebook is on no disk
        copy = folder / f"{build}-practice.ipynb"
        copy.write_bytes(with_metadata_of(path, colab_notebook()))
        return copy
    named = notebook_path()
    candidates = [folder / named, folder / PureWindowsPath(named).name] if named.endswith(".ipynb") else []
    return next(filter(Path.is_file, candidates), path)


def practise_quiz(build: str, seed: int | str | None = None) -> QuizPractice | None:
    """Say whether this notebook's saved answer yields a full quiz sheet, and show questions on it.

    Args:
        build: "whole-raft" or "whole-quorum".
        seed: the same seed and code give the same questions. Without one, each call gives new ones.
    """
    if sys.platform == "emscripten":
        show_note(
            "The practice quiz requires a Python installation, so download this notebook and open it on a computer "
            "that has one."
        )
        return None
    if request_of_person() is None:  # the build, nbval and graders should not wait for it
        show_note(f"Run this cell yourself to practise, or run `python -m dslab exam practice {build}`.")
        return None
    tell = changing_note("Generating questions. This can take a few minutes.")
    path = _saved_notebook(build, Path(notebook_shell().starting_dir))
    try:
        result = try_quiz(build, path, str(secrets.randbelow(10**6) if seed is None else seed), tell)
    except KeyboardInterrupt:
        result = Result("Stopped. Run this cell again when you want to practise.")
    tell(result.verdict)
    return QuizPractice(body=pages.practice_body(result.exam)) if result.exam else None
