"""A lesson's cell uses the answer that is on the screen, and says when that answer has changed."""

import pytest

from .assertions import expect
from .conftest import ROOT
from .test_verdicts import Student

OWNER = "def owner(points, position):\n    return {!r}"


@pytest.fixture
def student(page, lab_url, run_notebook):
    yield Student(page, lab_url)
    page.set_viewport_size({"width": 1500, "height": 1000})


def test_a_lab_says_that_its_answer_has_changed_until_it_runs_again(student):
    student.open(ROOT / "notebooks" / "03-storage.ipynb")
    outdated = student.page.locator('.dslab-outdated[data-id="placement-own"]')
    student.run("ring-owner-exercise", OWNER.format("n1"))
    expect(student.run("placement-own").locator(".dslab-lab")).to_be_visible()
    expect(outdated).to_have_count(0)

    student.cell("ring-owner-exercise", OWNER.format("n2"))
    student.cell("placement-own")
    expect(outdated).to_have_count(1)
    expect(outdated).to_contain_text("Your answer has changed.")
    expect(student.run("placement-own", "print('owner:', owner([], 0))")).to_contain_text("owner: n2")
    expect(outdated).to_have_count(0)

    student.cell("ring-owner-exercise", OWNER.format("n3"))
    expect(student.run("placement-own", "print(6 * 7)")).to_contain_text("42")
    expect(outdated).to_have_count(0)


def test_an_earlier_parts_answer_is_used_even_if_this_kernel_has_not_run_it(student):
    student.open(ROOT / "notebooks" / "02-consensus.ipynb")
    student.run("commit-setup")
    choice = 'print("uses", dslab.yours_or("grant_vote", own_raft.ready_vote).__name__)'
    expect(student.run("commit-kill", choice)).to_contain_text("uses ready_vote")
    student.cell("raft-vote-exercise", "def grant_vote(server, candidate, request):\n    return False")
    expect(student.run("commit-kill")).to_contain_text("uses grant_vote")
