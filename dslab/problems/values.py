"""Blanks for a value or a choice. A right answer in another form is accepted, or told which form to use."""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from numbers import Real
from string import ascii_uppercase
from typing import Any
from zlib import crc32

from dslab.check.exercises.feedback import wrong_answer
from dslab.problems.problem import Blank, Mistakes, WrongFormError, quote, read_mistakes
from dslab.sim import DslabError

_WORDS = {"true": True, "yes": True, "false": False, "no": False, "none": None}
_NO_ITEMS = {"nothing", "none", "nobody", "empty"}
_OTHER_UNITS = (100, 1 / 100, 1000, 1 / 1000)  # per cent or a fraction, and milliseconds or seconds
_LONGEST_WORD_OPTION = 16  # characters; longer options get letters, so that nobody has to type them


def plain(value: Any) -> Any:
    """Remove differences of spelling: 0.5 and "1/2" become equal, as do "Yes" and True, or a list and a tuple."""
    if hasattr(value, "tolist"):  # NumPy's numbers and arrays
        value = value.tolist()
    if isinstance(value, Mapping):
        return frozenset((plain(key), plain(item)) for key, item in value.items())
    if isinstance(value, set | frozenset):
        return frozenset(map(plain, value))
    if isinstance(value, list | tuple | range):
        return tuple(map(plain, value))
    if isinstance(value, bool) or value is None:
        return value
    text = re.sub(r"[\s`]", "", str(value)).casefold().replace("−", "-")
    with suppress(ValueError, ZeroDivisionError):
        numerator, _, denominator = text.partition("/")
        return float(numerator) / float(denominator or 1)
    return _WORDS.get(text, text)


def _as_collection(answer: Any) -> Any:
    """Read "n1, n2" as two items, and a single value as one."""
    if isinstance(answer, str):
        text = answer.strip("[](){} ")
        return [item.strip("'\" ") for item in (text.split(",") if "," in text else text.split()) if item]
    return answer if isinstance(answer, Collection) else [] if answer is None else [answer]


def _as_spoken_list(answer: Any) -> Any:
    """Read "n1 and n2" as two items, and "nothing" as none."""
    if not isinstance(answer, str):
        return _as_collection(answer)
    if answer.strip("[](){} ").casefold() in _NO_ITEMS:
        return []
    return _as_collection(re.sub(r",? and ", ", ", answer))


def _same(given: Any, right: Any, within: float) -> bool:
    if isinstance(right, frozenset) and isinstance(given, tuple | frozenset):
        return not _strangers(given, right, within) and all(
            any(_same(item, wanted, within) for item in given) for wanted in right
        )
    if isinstance(right, tuple) and isinstance(given, tuple):
        return len(given) == len(right) and all(map(_same, given, right, [within] * len(right)))
    if isinstance(right, float) and isinstance(given, float):
        return math.isclose(given, right, abs_tol=within * (1 + 1e-9))
    return type(given) is type(right) and given == right  # True is not 1


def _strangers(given: Iterable[Any], right: frozenset[Any], within: float) -> list[Any]:
    return [item for item in given if not any(_same(plain(item), wanted, within) for wanted in right)]


def _form(value: Any) -> str:
    """Name the form of a plain value, as a student would write it."""
    if isinstance(value, tuple | frozenset):
        return "a list"
    if isinstance(value, bool):
        return "True or False"
    return "a number without a unit" if isinstance(value, float) else "None" if value is None else "text in quotes"


def _forms(value: Any) -> set[str]:
    """Name the forms in a plain value, which for a collection are those of its items."""
    if isinstance(value, tuple | frozenset):
        return {f"a list in which each item is {_form(item)}" for item in value}
    return {_form(value)}


class Value(Blank):
    """A number, True or False, a word, a list, a dictionary or a set. In a set, the order does not matter.

    Args:
        prompt: the comment beside the blank. It should name the unit, or show the form with an example.
        right: the answer.
        question: is asked about a wrong answer that `mistakes` does not list.
        mistakes: likely wrong answers, each with a question aimed at it.
        within: how far a number may be from the right one.
        also: other answers that are right.
    """

    def __init__(
        self,
        prompt: str,
        right: Any,
        question: str,
        mistakes: Mistakes = (),
        *,
        within: float = 0,
        also: Sequence[Any] = (),
    ) -> None:
        self.prompt, self.right, self.question = prompt, right, question
        self.mistakes: list[tuple[Any, str]] = read_mistakes(mistakes)
        self.within, self.also = within, also

    def model(self) -> Any:
        return self.right

    def judge(self, name: str, answer: Any) -> None:
        is_list = _form(plain(self.right)) == "a list"
        readings = [answer, _as_collection(answer), _as_spoken_list(answer)] if is_list else [answer]
        if any(self._matches(reading, right) for reading in readings for right in (self.right, *self.also)):
            return
        for mistake, question in self.mistakes:
            if any(self._matches(reading, mistake) for reading in readings):
                raise wrong_answer(name, self._story(readings[-1]), question=question)
        if form := self._wanted_form(readings[-1]):
            raise WrongFormError(f"Write {form} instead of {quote(answer)}.")
        raise wrong_answer(name, self._story(readings[-1]), question=self.question)

    def _matches(self, answer: Any, value: Any) -> bool:
        # A mistake for a set may itself be written as a list.
        is_set = isinstance(self.right, set | frozenset) and isinstance(value, list | tuple)
        return _same(plain(answer), frozenset(plain(value)) if is_set else plain(value), self.within)

    def _wanted_form(self, answer: Any) -> str:
        """Return the form to use if that may be all that is wrong with an answer, and otherwise ""."""
        given, right = plain(answer), plain(self.right)
        known = [plain(value) for value in (self.right, *self.also, *(mistake for mistake, _ in self.mistakes))]
        if isinstance(self.right, Mapping):
            return "" if isinstance(answer, Mapping) else "a dictionary"
        if isinstance(right, tuple) and isinstance(given, frozenset):
            return "a list, in which the order counts,"
        if _forms(right) and not _forms(given) <= {form for value in known for form in _forms(value)}:
            return " or ".join(sorted(_forms(right)))
        if isinstance(right, float) and isinstance(given, float) and right and given:
            if any(_same(given * factor, right, self.within) for factor in _OTHER_UNITS):
                return "the number in the unit that its comment asks for,"
            if given % 1 and any(math.isclose(given, round(right, digits)) for digits in range(1, 9)):
                return "more digits, or the exact expression,"
        return ""

    def _story(self, answer: Any) -> str:
        """Say where an answer is wrong, so that its right items are not doubted too."""
        given, right = plain(answer), plain(self.right)
        if isinstance(self.right, Mapping) and isinstance(answer, Mapping):
            if wrong := _strangers(answer, plain(set(self.right)), 0):
                return f"the key {quote(wrong[0])} does not belong."
            wrong = _strangers(answer.items(), right, self.within)
            return f"the value for {quote(wrong[0][0])} is not {quote(wrong[0][1])}." if wrong else "a key is missing."
        if isinstance(right, frozenset) and isinstance(answer, Collection):
            wrong = _strangers(sorted(answer, key=repr), right, self.within)
            return f"{quote(wrong[0])} does not belong." if wrong else "something is missing."
        if isinstance(right, tuple) and isinstance(given, tuple) and len(given) == len(right) > 1:
            place = [_same(mine, wanted, self.within) for mine, wanted in zip(given, right, strict=True)].index(False)
            return f"item {place + 1} is not {quote(list(answer)[place])}."
        return f"the answer is not {quote(answer)}."

    def flaws(self, name: str) -> Iterator[str]:
        yield from super().flaws(name)
        if isinstance(self.right, Real) and not self.within and round(float(self.right), 6) != float(self.right):
            yield f"nobody can type `{name}` exactly: allow for rounding with `within`"


def letters_for(lines: Iterable[str]) -> dict[str, str]:
    """Give each line a letter, in an order that depends only on the texts and so reveals nothing."""
    return dict(zip(sorted(lines, key=lambda line: crc32(line.encode())), ascii_uppercase, strict=False))


def lettered_list(heading: str, letters: Mapping[str, str]) -> str:
    """Return lines with their letters as Markdown."""
    return "\n".join([heading, "", *(f"- **{letter}.** {line}" for line, letter in letters.items())])


class Choice(Blank):
    """One of several options or, if `right` is a list, all those that apply. Long options are listed with letters.

    Args:
        prompt: what is to be chosen.
        right: the right option, or a list of them.
        wrong: each other option, with a question aimed at it.
        question: is asked if a right option is missing from the student's list.
    """

    def __init__(self, prompt: str, right: str | list[str], wrong: Mapping[str, str], question: str = "") -> None:
        self.is_list, self.wrong, self.question = not isinstance(right, str), wrong, question
        self.right = [right] if isinstance(right, str) else right
        if not wrong or (self.is_list and not question):
            raise DslabError("a `Choice` needs a wrong option and, if its answer is a list, a `question`")
        options = sorted([*self.right, *wrong], key=lambda option: re.sub(r"\d+", lambda n: n[0].zfill(9), option))
        self.spellings = {option: option for option in options}
        if max(map(len, options)) > _LONGEST_WORD_OPTION:
            self.spellings = letters_for(options)
            self.text = lettered_list(f"The options for {prompt} are:", self.spellings)
        choices = ", ".join(f'"{spelling}"' for spelling in self.spellings.values())
        self.form = f"a list of all that apply, from {choices}" if self.is_list else f"one of {choices}"
        self.prompt = f"{prompt}: {self.form}"
        self.mistakes = [(self.spellings[option], words) for option, words in wrong.items()]

    def model(self) -> Any:
        spellings = [self.spellings[option] for option in self.right]
        return spellings if self.is_list else spellings[0]

    def _chosen(self, answer: Any) -> list[str]:
        """Return the options that an answer names, by their letters or their words."""
        options = {plain(name): option for option, spelling in self.spellings.items() for name in (option, spelling)}
        items = [answer] if plain(answer) in options else _as_collection(answer)
        if not all(plain(item) in options for item in items):
            items = _as_spoken_list(answer)
        if self.text and isinstance(answer, str) and len(items) == 1 and plain(answer) not in options:
            items = list(items[0].rstrip("."))  # "AC"
        if not all(plain(item) in options for item in items) or (len(items) != 1 and not self.is_list):
            raise WrongFormError(f"Write {self.form} instead of {quote(answer)}.")
        return sorted(options[plain(item)] for item in items)

    def judge(self, name: str, answer: Any) -> None:
        chosen = self._chosen(answer)
        if wrong := [option for option in chosen if option in self.wrong]:
            spelling = quote(self.spellings[wrong[0]])
            story = f"{spelling} does not belong." if self.is_list else f"the answer is not {spelling}."
            raise wrong_answer(name, story, question=self.wrong[wrong[0]])
        if set(chosen) != set(self.right):
            raise wrong_answer(name, "something is missing.", question=self.question)
