"""In JupyterLab, a check and *Hand in* say which cell counts when a student spreads an answer over several."""

import pytest

from .assertions import expect
from .conftest import ROOT
from .test_hand_in import hand_in, needs_sandbox
from .test_verdicts import ECHO, Student
from .test_verdicts import student as student

pytestmark = [needs_sandbox, pytest.mark.timeout(900)]
ANSWER, CHECK = "start-echo-exercise", "start-echo-check"
TYPE = "(code) => jupyterapp.shell.currentWidget.content.activeCell.model.sharedModel.setSource(code)"
SPLIT = """async (line) => {
  jupyterapp.shell.currentWidget.content.activeCell.editor.setCursorPosition({ line, column: 0 });
  await jupyterapp.commands.execute('notebook:split-cell-at-cursor');
}"""


def check(student: Student):
    cell = student.cell(CHECK)
    cell.get_by_role("button", name="Check my answer").click()
    return cell.locator(".jp-OutputArea")


def test_a_new_cell_a_copy_and_a_split_are_named_before_they_are_saved(student: Student, run_notebook):
    page = student.page
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.cell(ANSWER, None, "notebook:insert-cell-below")
    page.evaluate(TYPE, ECHO)
    expect(check(student)).to_contain_text("A cell below your answer cell also defines echo_back", timeout=120_000)

    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.cell(ANSWER, "def echo_back(command):\n    return 'hello'", "notebook:duplicate-below")
    page.evaluate(TYPE, ECHO)
    verdict = check(student)
    expect(verdict).to_contain_text("the first from the top counts", timeout=120_000)
    expect(verdict).to_contain_text("Not right yet.")
    dialog = hand_in(page, "You have 0 of")
    expect(dialog).to_contain_text("the first from the top counts")
    dialog.get_by_role("button", name="Close").click()

    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.cell(ANSWER, f"def same(value):\n    return value\n{ECHO}")
    page.evaluate(SPLIT, 2)
    expect(check(student)).to_contain_text("This exercise has 2 answer cells", timeout=120_000)
