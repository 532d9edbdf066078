"""A blank for a proof that the student assembles from given lines."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from dslab.check.exercises.feedback import wrong_answer
from dslab.problems.problem import Blank, WrongFormError
from dslab.problems.values import lettered_list, letters_for
from dslab.sim import DslabError


class ProofLines(Blank):
    """Lines to put in order. Any order is right in which each line comes after those that it uses.

    Args:
        steps: the lines of the proof in a right order, each with the numbers (from 1) of the lines that it uses.
        traps: lines that do not belong, each with a question that exposes it.
    """

    prompt = 'the letters of your proof in order, written like "XYZ"'
    is_data = True

    def __init__(self, steps: Mapping[str, Collection[int]], traps: Mapping[str, str]) -> None:
        for number, used in enumerate(steps.values(), start=1):
            if not all(1 <= earlier < number for earlier in used):
                raise DslabError(f"line {number} of the proof may use only earlier lines, which are counted from 1")
        letters = letters_for([*steps, *traps])
        self.right = "".join(letters[line] for line in steps)
        self.uses = {letters[line]: {self.right[number - 1] for number in used} for line, used in steps.items()}
        self.traps = {letters[line]: question for line, question in traps.items()}
        self.text = lettered_list(f"Build the proof from {len(steps)} of these lines:", letters)
        self.mistakes = [
            (self.right[::-1], "relies on"),
            (self.right[:-1], "not complete"),
            *((self.right + letter, question) for letter, question in self.traps.items()),
        ]

    def model(self) -> Any:
        return self.right

    def judge(self, name: str, answer: Any) -> None:
        known = {*self.uses, *self.traps}
        letters = re.findall(r"\w", re.sub(r"\b(AND|THEN)\b", "", str(answer).upper()))
        if not letters or not set(letters) <= known or len(set(letters)) < len(letters):
            raise WrongFormError(f"Write letters from A to {max(known)} in quotes, each at most once.")
        if isinstance(answer, set | frozenset):
            raise WrongFormError("Write the letters in order, in one pair of quotes.")
        for place, letter in enumerate(letters):
            if letter in self.traps:
                raise wrong_answer(name, f"line {letter} does not belong in the proof.", question=self.traps[letter])
            if not self.uses[letter] <= set(letters[:place]):
                question = f"Which facts does line {letter} use, and which lines supply them?"
                raise wrong_answer(name, f"line {letter} relies on something that is not shown yet.", question=question)
        if len(letters) < len(self.uses):
            story = "your lines are right so far, but the proof is not complete."
            raise wrong_answer(name, story, question="What is still to be shown?")
