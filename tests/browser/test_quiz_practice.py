"""A student practises the quiz on their own saved code in JupyterLab."""

import json

import nbformat

from tests.exams.quiz.classes import QUORUM, STORE, notebook

from .assertions import expect


def test_practice_shows_both_tables_and_leaves_the_kernel_alone(page, write_notebook, run_notebook):
    cells = {cell.id: cell for cell in nbformat.reads(notebook(STORE), 4).cells}
    kept = [cells[f"{QUORUM}-{name}"] for name in ("setup", "exercise", "quiz")]
    page.set_viewport_size({"width": 1366, "height": 650})
    write_notebook("renamed.ipynb", *kept[:2], "before = Store", kept[2], "assert Store is before")
    assert not any(errors for *_, errors in run_notebook("renamed.ipynb"))
    expect(page.get_by_text("Your code yields a full sheet of questions.")).to_be_visible()
    question = page.locator(".dslab-practice section:visible")
    part = question.locator("fieldset").first
    part.get_by_role("button", name="Show line").click()
    expect(question.locator(".code[aria-current]")).to_be_in_viewport()
    expect(part.get_by_role("button", name="Show line")).to_be_in_viewport()
    expect(part.get_by_text("Changed code")).to_be_hidden()
    part.get_by_label("Your answer").fill(json.loads(part.get_attribute("data-key"))[0])
    question.get_by_role("button", name="Check my answers").click()
    expect(part.locator(".verdict")).to_contain_text("✓")
    expect(part.locator("thead th")).to_have_text(["Row", "Input", "Original code", "Changed code"])
    question.get_by_role("button", name="Next question").click()
    expect(question.locator("h2")).to_contain_text("Question 2")
