"""Describes a task by its inputs and their right results, so that a check need not rely on a list of cases.

It lies in this layer because the protocols, which import only the simulator, bring their exercises' specifications.
"""

from __future__ import annotations

from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass
from random import Random
from typing import Any

from dslab.sim.errors import DslabError


def _no_story(*arguments: Any) -> str:
    return "The check generated this input."


@dataclass(frozen=True)
class Specification:
    """The inputs that a task allows, and the right result for each of them. `judge_generated` tests against it.

    Attributes:
        draw: takes a `random.Random`, and returns a tuple of arguments. It must return only what the task allows.
        expected: takes those arguments, and returns the right result, or a `Condition` if several are right.
        draws: how many inputs are drawn. An input that is drawn twice is tried once.
        story: takes the arguments, and returns a description of the case for the student.
        harm: takes the arguments and then a wrong result, and returns a sentence that says what would follow from it.
        through: for an answer that is a class. `through(answer, *arguments)` returns the result to compare.

    Example:
        >>> from dslab import Specification
        >>> majority = Specification(lambda random: (random.randint(1, 9),), lambda servers: servers // 2 + 1)
        >>> len(majority.situations(seed=1))
        9
    """

    draw: Callable[[Random], tuple[Any, ...]]
    expected: Callable[..., Any]
    draws: int = 200
    story: Callable[..., str] = _no_story
    harm: Callable[..., str] | None = None
    through: Callable[..., Any] | None = None

    def situations(self, seed: object) -> list[tuple[str, tuple[Any, ...], Any]]:
        """Returns the story, the arguments and the expected result of each input, beginning with the shortest."""
        random = Random(repr(seed))
        inputs: dict[str, tuple[Any, ...]] = {}
        for _ in range(self.draws):
            arguments = self.draw(random)
            if not isinstance(arguments, tuple):
                raise DslabError(f"`draw` returned {arguments!r}, but it must return a tuple of arguments, as in (5,)")
            inputs[repr(arguments)] = arguments
        situations = []
        for text in sorted(inputs, key=lambda text: (len(text), text)):
            arguments = inputs[text]
            expected = self.expected(*deepcopy(arguments))  # the specification may change its arguments
            situations.append((self.story(*arguments), arguments, expected))
        return situations
