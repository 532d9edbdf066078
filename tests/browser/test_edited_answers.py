"""After an edit, trying again and a later step's check both use the code on the screen, and their results are seen."""

import re

import pytest

from tests.sections import section

from .assertions import expect
from .conftest import ROOT
from .test_verdicts import Student

WORKSHOPS = ROOT / "notebooks" / "workshops"


@pytest.fixture
def student(page, lab_url, run_notebook):
    yield Student(page, lab_url)
    page.set_viewport_size({"width": 1500, "height": 1000})


def solution(workshop, exercise):
    cell = next(cell for cell in section(workshop).cells if cell.name == f"{exercise}-exercise")
    return re.sub(r".*### (BEGIN|END|STUB).*\n?", "", cell.text).strip()


def test_a_passing_retry_is_in_view_until_the_next_edit(student):
    right = solution("chain", "repair-the-chain")
    wrong = right.replace("range(me.acknowledged,", "range(me.acknowledged + 1,")
    student.open(WORKSHOPS / "chain.ipynb")
    student.cell("repair-the-chain-exercise", wrong)
    output = student.run("repair-the-chain-check")
    button = output.get_by_role("button", name="Try again with my code")
    expect(button).to_be_visible()

    student.cell("repair-the-chain-exercise", right)
    check = student.cell("repair-the-chain-check")
    button.click()
    result = output.get_by_label("Result of trying again")
    expect(result).to_contain_text("The scenario now passes.")
    expect(output.locator(".dslab-lab:visible")).to_have_count(1)
    expect(result.locator(".dc-mended")).to_be_in_viewport(ratio=1)
    expect(check.locator(".dc-cross:visible, .dslab-outdated-notice:visible")).to_have_count(0)

    student.cell("repair-the-chain-exercise", wrong)
    student.cell("repair-the-chain-check")
    expect(check.locator(".dslab-outdated-notice")).to_be_visible()
    expect(result).to_be_hidden()


def test_a_later_step_builds_on_the_earlier_answer_that_is_on_the_screen(student):
    right = solution("build-raft", "steps-election")
    wrong = right.replace("self.term += 1", "self.term += mistyped")
    student.open(WORKSHOPS / "build-raft.ipynb")
    student.page.evaluate("() => window.jupyterapp.commands.execute('dslab:show-all', {all: true})")
    student.run("steps-election-exercise", right)
    for exercise in ("steps-replication", "steps-commitment"):
        student.run(f"{exercise}-exercise", solution("build-raft", exercise))

    student.cell("steps-election-exercise", wrong)  # which the student does not run
    output = student.run("steps-commitment-check")
    expect(output).to_contain_text("mistyped")

    student.run("steps-election-exercise", right)  # but not the step between the two
    notice = student.cell("steps-commitment-check").locator(".dslab-outdated-notice")
    expect(notice).to_contain_text("Your code has changed")
    student.run("steps-commitment-check")
    expect(output.locator(".dc-tick")).to_be_visible()

    student.cell("steps-election-exercise", "class Electing(")
    student.run("steps-commitment-check")
    expect(notice).to_contain_text("An earlier answer stopped with an error")
