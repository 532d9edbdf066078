"""Reads what course.toml says about the quiz on each student's own code, and fits the rule on language models to it."""

from __future__ import annotations

from dslab.authoring.course import Course
from dslab.authoring.folders import notebook_name

# The workshops that the quiz can ask about, and its minutes for each. A test compares them with the sheet's.
QUIZ_MINUTES = {"whole-raft": 30, "whole-quorum": 20}

_RULE_WITHOUT_QUIZ = """\
You may ask a language model to explain a concept or an error message, or to review code that you wrote.
Write the code and the texts that you hand in yourself. If a model helped you, say in your answer which one it was and what it did.
You may be asked to explain your work in person, and to predict what your code does in a new run.
Language models are not allowed in such a conversation, or in an exam."""  # noqa: E501
_RULE_WITH_QUIZ = """\
You may ask a language model to explain a concept or an error message, or to review code that you wrote.
In a build, it may also help you write the code. The quiz asks about whatever you hand in, no matter who wrote it,
so make sure that you understand every line. Write all other code, and all texts that you hand in, yourself.
Whenever a model has helped you, say in your answer which one it was and what it did.
You may be asked to explain your work in person, and to predict what your code does in a new run.
Language models are not allowed in such a conversation, in the quiz or in an exam."""


def quizzed_notebooks(course: Course) -> list[str]:
    """Return the workshops that the quiz asks about. If there are none, the course has no quiz."""
    if not course.settings.table("weights").get("quiz", float, 0):
        return []
    present = {notebook_name(path) for path in course.sources}
    handed_in = {name for table in course.settings.tables("build") for name in table.names("notebooks")}
    return [name for name in QUIZ_MINUTES if name in present & handed_in]


def with_rule_on_models(page: str, has_quiz: bool) -> str:
    """Return the plan with the right one of our two rules. A paragraph that the lecturer has reworded is kept."""
    wrong, right = (_RULE_WITHOUT_QUIZ, _RULE_WITH_QUIZ) if has_quiz else (_RULE_WITH_QUIZ, _RULE_WITHOUT_QUIZ)
    return "\n\n".join(
        paragraph.replace(paragraph.strip(), right) if paragraph.split() == wrong.split() else paragraph
        for paragraph in page.split("\n\n")
    )
