"""A problem and its blanks: the cell that students fill in, the verdict on it, and the test of the problem itself."""

from __future__ import annotations

import re
import textwrap
import traceback
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import copy
from typing import Any

from dslab.check.exercises.feedback import CheckFailed, stopped_answer, wrong_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.report import Report
from dslab.common.first_answers import record_name
from dslab.problems import limits
from dslab.problems.reading import is_list, is_number, read_like, with_example
from dslab.sim import DslabError
from dslab.sim.feedback import feedback_lines
from dslab.sim.watchdog import HandlerTimeout
from dslab.sim.wording import listed

KEY_FILE = "<key>"  # names a key's code in a traceback
CELL_WIDTH = 100  # characters that an answer cell shows on a laptop
_CONSTANTS: tuple[Any, ...] = (0, 1, True, False, [], "")
_LONGEST_QUOTATION = 60
_IMPORTS = re.compile(r"\A((?:(?:from|import) [^(\n]*\n+)*)")  # at the top of a starter
_GLUE = "\N{NO-BREAK SPACE}"


class WrongValue(CheckFailed):
    """An answer is wrong as a whole. `shown` is that answer as the card quotes it."""

    def __init__(self, name: str, answer: Any, question: str) -> None:
        self.shown = quote(answer)
        story = f"the answer is not {self.shown}."
        report = Report.of(name, story, *feedback_lines(question=question))
        super().__init__(report, observed=story, question=question)


class WrongFormError(Exception):
    """An answer cannot be read, so it is neither right nor wrong. The text says how to write it."""


# A blank is right (True), not filled in (False), wrong or unreadable.
Result = bool | CheckFailed | WrongFormError
Mistakes = Sequence[tuple[Any, str]] | Mapping[Any, str]


def quote(answer: Any) -> str:
    """Return an answer as code, shortened to fit into a sentence."""
    text = repr(answer).replace("`", "'")
    return f"`{text if len(text) <= _LONGEST_QUOTATION else text[: _LONGEST_QUOTATION - 1] + '…'}`"


def read_mistakes(mistakes: Mistakes) -> list[tuple[Any, str]]:
    """Return mistakes as pairs of an answer and a text, whether they were given as pairs or as a dictionary."""
    pairs = list(mistakes.items() if isinstance(mistakes, Mapping) else mistakes)
    if not all(isinstance(pair, tuple | list) and len(pair) == 2 and isinstance(pair[1], str) for pair in pairs):
        raise DslabError('`mistakes` must give a text for each wrong answer, as in [(4, "Why?")] or {4: "Why?"}')
    return pairs


class Blank:
    """One thing for the student to fill in.

    Attributes:
        prompt: the comment beside the blank.
        mistakes: wrong answers, each with words that its feedback must contain.
        text: Markdown that follows the problem's text in a notebook.
        is_data: its answer is a value that is judged in bounded time, so the lecturer's machine may judge it again.
    """

    prompt: str
    is_data = False
    mistakes: Mistakes = ()
    text = ""

    def stub(self, problem_id: str) -> str:
        """Return the code that stands in the blank at first."""
        return "..."

    def model(self) -> Any:
        """Return a right answer."""
        raise NotImplementedError

    def judge(self, name: str, answer: Any) -> None:
        """Raise CheckFailed or WrongFormError unless the answer is right, or NotImplementedError if it is a stub."""
        raise NotImplementedError

    def result(self, name: str, answer: Any) -> Result:
        """Return the verdict on an answer, without raising it."""
        if answer is ...:
            return False
        if advice := limits.excess(answer):
            return WrongFormError(advice)
        try:
            repr(answer)
            str(answer)
        except Exception:  # such as a number with thousands of digits, which no message could quote
            return WrongFormError(f"Write {self.prompt}.")
        try:
            self.judge(name, answer)
        except NotImplementedError:
            return False
        except (CheckFailed, WrongFormError) as verdict:
            return verdict
        except (TypeError, ValueError, OverflowError):
            return WrongFormError(f"Write {self.prompt}.")
        return True

    def flaws(self, name: str) -> Iterator[str]:
        """Yield a sentence if the model answer fails, or if a listed mistake does not get its feedback."""
        if (result := self.result(name, self.model())) is not True:
            reason = getattr(result, "__cause__", None) or result  # a bug in a judge looks like an unreadable answer
            yield f"the model answer for `{name}` does not pass: {reason or 'it counts as unanswered'}"
        for answer, words in read_mistakes(self.mistakes):
            result = self.result(name, answer)
            if isinstance(result, bool) or " ".join(words.split()) not in " ".join(str(result).split()):
                outcome = "passes" if result is True else f"gets: {result or 'no verdict'}"
                yield f'the mistake {quote(answer)} in `{name}` should get "{words}", but {outcome}'


class Judged(Blank):
    """A blank that your own function judges, for measured data, a function, or a question with many right answers.

    Args:
        prompt: the comment beside the blank. It should show the form of the answer.
        model: returns a right answer. Only `build --check` calls it.
        judge: takes an answer, and returns None if it is right, or else a question about the mistake.
        mistakes: wrong answers, each with words that this question must contain. If the first is a number, or a list or
            dictionary of numbers, `judge` gets each answer in that form, however the student has spelled it.
        stub: the code in the blank, such as the name of a function that the problem's `starter` defines.
    """

    def __init__(
        self,
        prompt: str,
        model: Callable[[], Any],
        judge: Callable[[Any], str | None],
        mistakes: Mistakes = (),
        stub: str = "...",
    ) -> None:
        self.mistakes = read_mistakes(mistakes)
        self._sample = next((mistake for mistake, _ in self.mistakes), None)
        self.prompt = with_example(prompt, self._sample)
        self._model, self._judge, self._stub = model, judge, stub

    def stub(self, problem_id: str) -> str:
        return self._stub

    def model(self) -> Any:
        return self._model()

    def judge(self, name: str, answer: Any) -> None:
        if callable(answer) and not isinstance(answer, type):
            with held_back() as printed:  # an endless loop may print
                printed.begin()
                question = self._ask(name, limits.limited(answer))
        else:
            question = self._ask(name, self._read(answer))
        if question and callable(answer):
            raise wrong_answer(name, "your function gives a wrong result.", question=question)
        if question:
            raise WrongValue(name, answer, question)

    def _read(self, answer: Any) -> Any:
        """Return measured data in the form that the judge expects, and any other answer as it is."""
        if self._sample in ([], {}) or not _is_data(self._sample):
            return answer
        data = answer
        if is_list(self._sample) and isinstance(answer, Mapping) and all(map(is_number, answer)):
            data = [answer[key] for key in sorted(answer, key=float)]
        data = read_like(data, self._sample, self.prompt)
        lacks_list = isinstance(self._sample, list | tuple) and (is_number(answer) or not isinstance(data, list))
        if lacks_list or not _is_data(data):
            raise WrongFormError(f"Instead of {quote(answer)}, write {self.prompt}.")
        return data

    def _ask(self, name: str, answer: Any) -> str | None:
        """Return the judge's question. Errors in a student's function are told apart from those in the judge."""
        try:
            return self._judge(answer)
        except (NotImplementedError, CheckFailed):
            raise
        except limits.TooManyLines as place:
            story = f"your function was still running after {limits.MOST_LINES:,} lines, and was stopped at {place}."
            raise wrong_answer(name, story, question="What should make its loop end?") from None
        except (Exception, SystemExit, HandlerTimeout) as error:
            file = traceback.extract_tb(error.__traceback__)[-1].filename
            has_other_parameters = file == limits.__file__ and isinstance(error, TypeError)
            if callable(answer) and file != KEY_FILE and not has_other_parameters:
                raise stopped_answer(name, error) from None
            subject = "Your function, or its result," if callable(answer) else quote(answer)
            raise WrongFormError(f"{subject} does not have the right form. Write {self.prompt}.") from error


def _is_data(value: Any) -> bool:
    """Whether a value is a number, or a list or dictionary of numbers."""
    items = value.values() if isinstance(value, Mapping) else value if is_list(value) else [value]
    return all(map(is_number, items))


class Problem:
    """The key of a problem.

    Args:
        intro: Markdown that follows the problem's text in a notebook, but not in the book or on slides.
        starter: code for the top of the answer cell, such as a function to complete.
        afterwards: what to do once all blanks are right.
        opposites: for each true-or-false blank that you have turned round and renamed, its former name, as in
            {"stays_silent": "alarm"}. A student's cell with the former name is judged by the question that it asks.
        blanks: the things to fill in, by the names that they have in the answer cell.
    """

    def __init__(
        self,
        *,
        intro: str = "",
        starter: str = "",
        afterwards: str = "Now compare your reasons with the solution.",
        opposites: Mapping[str, str] | None = None,
        **blanks: Blank,
    ) -> None:
        if not blanks or not all(isinstance(blank, Blank) for blank in blanks.values()):
            raise DslabError("a `Problem` needs blanks with names, as in Problem(hops=Value(...))")
        self.blanks, self.afterwards, self.opposites = blanks, afterwards, opposites or {}
        self.starter = textwrap.dedent(starter).strip()
        self.text = "\n\n".join(filter(None, [intro, *(blank.text for blank in blanks.values())]))

    def record_name(self, problem_id: str) -> str:
        """Return the name under which a student's first answers are saved."""
        return record_name(problem_id, self.text, [(name, blank.prompt) for name, blank in self.blanks.items()])

    def answer_cell(self, problem_id: str) -> str:
        """Return the code that students fill in. Prompts that do not fit beside their blanks stand above them."""
        stubs = {f"    {name}={blank.stub(problem_id)},": blank.prompt for name, blank in self.blanks.items()}
        width = max(map(len, stubs))
        rows = [f"{stub:{width}}  # {prompt}" for stub, prompt in stubs.items()]
        if max(map(len, rows)) > CELL_WIDTH:
            rows = [f"{_comment(prompt)}\n{stub}" for stub, prompt in stubs.items()]
        call = "\n".join(["problems.check(", f'    "{problem_id}",', *rows, ")"])
        _, imports, code = _IMPORTS.split(f"{self.starter}\n", maxsplit=1)
        blocks = [f"{imports.strip()}\nfrom dslab import problems", code, call]
        return "\n\n".join(filter(None, map(str.strip, blocks)))

    def results(self, answers: Mapping[str, Any]) -> dict[str, Result]:
        """Return the verdict on each blank, after one on each name that the problem does not have."""
        blanks = dict(self._as_asked(name, answers) for name in self.blanks)
        advice = f"This problem has no such blank. Its blanks are {listed(f'`{name}`' for name in self.blanks)}."
        unknown: dict[str, Result] = {name: WrongFormError(advice) for name in answers if name not in blanks}
        return unknown | {name: blank.result(name, answers.get(name, ...)) for name, blank in blanks.items()}

    def _as_asked(self, name: str, answers: Mapping[str, Any]) -> tuple[str, Blank]:
        """Return a blank with its name, both as they were when the student's cell was given out."""
        if name in answers or self.opposites.get(name) not in answers:
            return name, self.blanks[name]
        former: Any = copy(self.blanks[name])
        former.right, former.mistakes = not former.right, []
        return self.opposites[name], former

    def flaws(self, problem_id: str) -> Iterator[str]:
        """Yield what is wrong with the problem itself: a right answer that fails, or another one that passes."""
        stubs = ", ".join(f"{name}={blank.stub(problem_id)}" for name, blank in self.blanks.items())
        scope: dict[str, Any] = {}
        exec(f"from dslab import problems\n{self.starter}\nstubs = dict({stubs})", scope)
        if any(result is not False for result in self.results(scope["stubs"]).values()):
            yield "its untouched cell does not count as unanswered"
        for name, blank in self.blanks.items():
            yield from blank.flaws(name)
        # If one blank's answer is right in all the others too, a student who writes it everywhere passes.
        models = [blank.model() for blank in self.blanks.values()] if len(self.blanks) > 1 else []
        for constant in (*_CONSTANTS, *models):
            if all(blank.result(name, constant) is True for name, blank in self.blanks.items()):
                yield f"writing {quote(constant)} in every blank passes: add a blank with another answer"
                break


def _comment(prompt: str) -> str:
    """Wrap a prompt, but never inside an option in quotes, which students copy."""
    glued = re.sub(r'"[^"]*"', lambda option: option[0].replace(" ", _GLUE), prompt)
    lines = textwrap.wrap(glued, CELL_WIDTH - len("    # "), break_on_hyphens=False)
    return "\n".join(f"    # {line}" for line in lines).replace(_GLUE, " ")
