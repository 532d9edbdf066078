"""The tasks of our own lessons keep their steps, and most of the workshops' steps are judged.

To see the figures of each workshop:

    pytest -s -m "" tests/browser/test_lesson_tasks.py -k judged
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

import pytest
from markdown_it import MarkdownIt
from playwright.sync_api import Page

from dslab.authoring.build_titles import build_labels
from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.folders import is_workshop
from dslab.common.joiner import join
from dslab.widgets.bundle import STATIC
from tests.sections import shipped_sources

from .course_labs import ASKS, NOT_SHOWN, SHOWS_A_RUN

SHOWS_A_SEARCH = re.compile(r"^show_search\(", re.MULTILINE)  # a bug hunt, whose lab opens only after an edit
COMMENT = re.compile(r"# .*")
CLOSING_COLON = re.compile(r":(?=</p>)")
READ_STEPS = """
  const read = ([html, predicts, conditions]) =>
    stepsOf(Object.assign(document.createElement("div"), { innerHTML: html }), predicts, conditions);
  return tasks.map((task) => read(task).map((step) => step.textContent.replace(/\\s+/g, " ")));
"""


class Task(NamedTuple):
    """A cell that shows a lab, and the text from which a notebook takes its steps."""

    source: Source
    cell: SourceCell
    html: str

    @property
    def conditions(self) -> list[str]:
        return self.cell.keys.get("done", [])

    @property
    def predicts(self) -> bool:
        return bool(ASKS.search(self.cell.text))


def tasks_in(source: Source) -> Iterator[Task]:
    markdown = MarkdownIt().enable("table")
    text = ""
    for cell in source.cells:
        code = COMMENT.sub("", cell.text)
        if cell.kind == "markdown":
            text = cell.text
        elif NOT_SHOWN & set(cell.tags) or "exercise" in cell.tags:
            text = ""  # a notebook does not look past an answer or a check
        elif SHOWS_A_RUN.search(code) or SHOWS_A_SEARCH.search(code):
            yield Task(source, cell, markdown.render(text))


@pytest.fixture(scope="module")
def tasks() -> list[Task]:
    return [task for source in shipped_sources() for task in tasks_in(source)]


def steps_of(page: Page, tasks: list[Task]) -> list[list[str]]:
    """Returns the words of the steps that the notebook's own `stepsOf` finds in each task."""
    code = join(STATIC.parent / "labextensions" / "dslab" / "task.js") + READ_STEPS
    given = [[task.html, task.predicts, len(task.conditions)] for task in tasks]
    return page.evaluate(f"tasks => {{{code}}}", given)


def lost_to_a_colon(page: Page, tasks: list[Task]) -> dict[str, list[str]]:
    """Returns the steps that would be different if each paragraph ended in a full stop."""
    mended = [task._replace(html=CLOSING_COLON.sub(".", task.html)) for task in tasks]
    compared = zip(tasks, steps_of(page, tasks), steps_of(page, mended), strict=True)
    return {task.cell.name: meant for task, found, meant in compared if found != meant}


def test_no_task_loses_words_to_a_colon(page, tasks):
    assert lost_to_a_colon(page, tasks) == {}


def test_an_order_that_ends_in_a_colon_is_noticed(page, tasks):
    plain = next(task for task in tasks if not task.predicts)
    planted = plain._replace(html="<p>Make c2 read the old value:</p><ul><li>Crash a server.</li></ul>")
    assert lost_to_a_colon(page, [planted]) == {plain.cell.name: ["Make c2 read the old value."]}


def test_a_judged_task_has_one_step_for_each_condition(page, tasks):
    """A stray step would move each later tick to the wrong words."""
    tasks = [task for task in tasks if task.conditions]
    compared = zip(tasks, steps_of(page, tasks), strict=True)
    assert {task.cell.name: steps for task, steps in compared if len(steps) != len(task.conditions)} == {}


def test_each_lab_asks_a_question_or_shows_a_step(page, tasks):
    compared = zip(tasks, steps_of(page, tasks), strict=True)
    assert [task.cell.name for task, steps in compared if not steps and not task.predicts] == []


def test_most_steps_of_the_workshops_are_judged(page, tasks):
    judged: dict[str, list[bool]] = {}
    for task, steps in zip(tasks, steps_of(page, tasks), strict=True):
        if is_workshop(task.source.path):
            conditions = dict(enumerate(task.conditions))
            judged.setdefault(task.source.name, []).extend(bool(conditions.get(step)) for step in range(len(steps)))
    builds = build_labels(read_course())
    of_builds = [is_judged for name in judged if name in builds for is_judged in judged[name]]
    of_all = [is_judged for name in judged for is_judged in judged[name]]
    for name, steps in (judged | {"the builds": of_builds, "all workshops": of_all}).items():
        print(f"{name:24}{sum(steps):4} of {len(steps):3}")
    assert sum(of_all) >= 0.70 * len(of_all)
    assert sum(of_builds) >= 0.75 * len(of_builds)
