"""A scenario for a student's shop: the story so far, and how to say that it went wrong."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, NoReturn

from dslab.check.exercises.feedback import WrongAnswerError
from dslab.services.web import Visitor
from dslab.services.web.browser import Browser


class WrongShopError(WrongAnswerError):
    """A finding whose story, expectation and question the trial keeps."""

    def __init__(self, found: str = "") -> None:
        super().__init__("", "", found, "")


@dataclass
class Trial:
    """The story is set before the steps are taken, so that it also explains an exception in the student's code.

    Attributes:
        shop: makes a new application from the student's functions.
        browser: a real browser, if there is one.
    """

    shop: Callable[..., Any]
    browser: Browser | None = None
    story: str = ""
    expected: str = ""
    question: str = ""

    def now(self, story: str, expected: str, question: str) -> None:
        """Says what happens next."""
        self.story, self.expected, self.question = story, expected, question

    def fail(self, found: str, question: str = "") -> NoReturn:
        """Ends the trial."""
        self.question = question or self.question
        raise WrongShopError(found)

    def must_read(self, visitor: Visitor, words: str) -> None:
        """Ends the trial unless the visitor's page has these words."""
        if visitor.status == 500:
            self.fail(visitor.text, "Which `return` does your function reach here?")
        if words not in visitor.text:
            self.fail(f'{visitor.name} sees "{visitor.text.partition(" Log ")[0]}"')
