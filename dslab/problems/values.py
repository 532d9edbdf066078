"""Blanks for a value or a choice. A right answer in another form is accepted, or told which form to use."""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from numbers import Real
from string import ascii_uppercase
from typing import Any
from zlib import crc32

from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.problems.problem import Blank, Mistakes, WrongFormError, WrongValue, quote, read_mistakes
from dslab.problems.reading import (
    gist,
    is_list,
    is_number,
    items_in,
    plain,
    read_like,
    spoken_items_in,
    unit_in,
    with_example,
)
from dslab.sim import DslabError

_OTHER_UNITS = (100, 1 / 100, 1000, 1 / 1000)  # per cent or a fraction, and milliseconds or seconds
_LONGEST_WORD_OPTION = 16  # characters; longer options get letters, so that nobody has to type them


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
    """Name the form of a value. Text is named by its pattern, so that "n1" and "n2" are alike, but unlike "all"."""
    if isinstance(value, Mapping):
        return "a dictionary"
    if is_list(value):
        return "a list"
    if isinstance(text := plain(value), str):
        words = re.sub(r"[a-z_]{2,}", "word", str(value).casefold().strip(". "))
        return re.sub(r"\d+", "0", re.sub(r"\b[a-z](?![a-z])", "a", words))
    return "a number" if isinstance(text, float) else "None" if text is None else "True or False"


def _forms(value: Any) -> list[str]:
    """Name the forms of a list's items, or else the form of the value itself."""
    return [f"a list of {_form(item)}" for item in value] if is_list(value) else [_form(value)]


class Value(Blank):
    """A number, True or False, a word, a list, a dictionary or a set. In a set, the order does not matter.

    Args:
        prompt: the comment beside the blank. Students may write the unit that it names: ms, seconds, per second,
            per cent or euros. A list gets an example, unless the prompt has one.
        right: the answer.
        question: is asked about a wrong answer that `mistakes` does not list.
        mistakes: likely wrong answers, each with a question aimed at it.
        within: how far a number may be from the right one.
        also: other answers that are right.
    """

    is_data = True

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
        self.right, self.question = right, question
        self.mistakes: list[tuple[Any, str]] = read_mistakes(mistakes)
        self.within, self.also = within, also
        self._known = [right, *(mistake for mistake, _ in self.mistakes)]
        # An empty list does not show what its items would be.
        self._sample = next(filter(None, self._known), right) if is_list(right) else right
        self.prompt = with_example(prompt, self._sample)

    def model(self) -> Any:
        return self.right

    def judge(self, name: str, answer: Any) -> None:
        readings = self._readings(answer)
        meant = readings[-1]
        if any(self._matches(reading, right) for reading in readings for right in (self.right, *self.also)):
            return
        for mistake, question in self.mistakes:
            if any(self._matches(reading, mistake) for reading in readings):
                raise self._failure(name, meant, question)
        if advice := self._advice(answer, meant):
            raise WrongFormError(advice)
        raise self._failure(name, meant, self.question)

    def _readings(self, answer: Any) -> list[Any]:
        """Return the ways to read an answer, the likeliest last."""
        meant = read_like(answer, self._sample, self.prompt)
        return [answer, items_in(answer), meant] if is_list(self.right) else [answer, meant]

    def as_meant(self, answer: Any) -> tuple[Any, bool]:
        """Return a wrong answer in the key's own form, and whether the key foresees it."""
        readings = self._readings(answer)
        for mistake, _ in self.mistakes:
            if any(self._matches(reading, mistake) for reading in readings):
                return mistake, True
        if isinstance(self.right, bool) and plain(readings[-1]) is (not self.right):
            return not self.right, True
        is_set = isinstance(self.right, set | frozenset) and is_list(readings[-1])
        return sorted(readings[-1], key=lambda item: repr(plain(item))) if is_set else readings[-1], False

    def _matches(self, answer: Any, value: Any) -> bool:
        # A set may be listed as a list of its items. A single pair, in a set of pairs, is not such a list.
        is_set = isinstance(self.right, set | frozenset) and isinstance(value, list | tuple)
        is_set = is_set and any(map(is_list, value)) == any(map(is_list, self.right))
        return _same(plain(answer), frozenset(plain(value)) if is_set else plain(value), self.within)

    def _advice(self, answer: Any, meant: Any) -> str:
        """Say which form to use if that may be all that is wrong with an answer, and otherwise return ""."""
        given, right = plain(meant), plain(self.right)
        if is_list(self.right) and isinstance(answer, int) and answer < 0:
            return f'Python has computed {quote(answer)}. If you meant a range, put it in quotes, like "56-78".'
        if isinstance(right, tuple) and isinstance(meant, frozenset):
            return f"Write a list, in which the order counts, instead of {quote(answer)}."
        if isinstance(self.right, Mapping) and not isinstance(meant, Mapping):
            return f"Write a dictionary instead of {quote(answer)}."
        if not self._is_understood(answer, meant):
            form = self.prompt
            if isinstance(right, bool | float):
                form = f"{_form(right)} {unit_in(self.prompt) if isinstance(right, float) else ''}".strip()
            return f"Instead of {quote(answer)}, write {form}."
        if isinstance(right, float) and isinstance(given, float) and right and given:
            if any(_same(given * factor, right, self.within) for factor in _OTHER_UNITS):
                return f"Write the number in the unit that its comment asks for, instead of {quote(answer)}."
            if given % 1 and any(math.isclose(given, round(right, digits)) for digits in range(1, 9)):
                return f"Write more digits, or the exact expression, instead of {quote(answer)}."
        return ""

    def _is_understood(self, answer: Any, meant: Any) -> bool:
        """Whether an answer has the form of the right one, or of a listed mistake."""
        if is_list(self.right) and isinstance(answer, str) and len(answer) > 1 and is_number(answer):
            return False  # "123" and "2/3" may be several numbers
        if isinstance(self.right, list | tuple) and is_list(meant):
            if len(set(_forms(self.right))) > 1:  # a record, such as [3, "n1"]
                return _forms(meant) == _forms(self.right)
            if len(meant) == 1 < len(self.right) and not is_list(answer):
                return False
        known = {form for value in self._known for form in _forms(value)}
        return not known or set(_forms(meant)) <= known

    def _failure(self, name: str, answer: Any, question: str) -> CheckFailed:
        if story := self._wrong_item(answer):
            return wrong_answer(name, story, question=question)
        return WrongValue(name, answer, question)

    def _wrong_item(self, answer: Any) -> str:
        """Say where an answer is wrong, so that its right items are not doubted too. Return "" if it has no items."""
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
        return ""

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

    is_data = True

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
        self.form = f'a list like ["X", "Y"] of all that apply, from {choices}' if self.is_list else f"one of {choices}"
        self.prompt = f"{prompt}: {self.form}"
        self.mistakes = [(self.spellings[option], words) for option, words in wrong.items()]

    def model(self) -> Any:
        spellings = [self.spellings[option] for option in self.right]
        return spellings if self.is_list else spellings[0]

    def chosen(self, answer: Any) -> list[str]:
        """Return the options that an answer names, by their letters or their words."""
        options = {plain(name): option for option, spelling in self.spellings.items() for name in (option, spelling)}
        gists = [gist(spelling) for spelling in self.spellings.values()]
        meanings = {
            meaning: option for meaning, option in zip(gists, self.spellings, strict=True) if gists.count(meaning) == 1
        }
        readings = [[answer], items_in(answer), spoken_items_in(answer)]
        if isinstance(answer, str) and answer.rstrip(".").isalpha():
            readings.append(list(answer.rstrip(".")))  # "AC"
        for items in readings:
            chosen = [options.get(plain(item)) or meanings.get(gist(item), "") for item in items]
            if all(chosen) and (self.is_list or len(chosen) == 1):
                return sorted(chosen)
        raise WrongFormError(f"Write {self.form} instead of {quote(answer)}.")

    def judge(self, name: str, answer: Any) -> None:
        chosen = self.chosen(answer)
        if wrong := [option for option in chosen if option in self.wrong]:
            spelling = quote(self.spellings[wrong[0]])
            story = f"{spelling} does not belong." if self.is_list else f"the answer is not {spelling}."
            raise wrong_answer(name, story, question=self.wrong[wrong[0]])
        if set(chosen) != set(self.right):
            raise wrong_answer(name, "something is missing.", question=self.question)
