"""The questions of the notes in JupyterLab: answered by keyboard and by clicks, announced, counted and saved."""

from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook
from playwright.sync_api import Page, expect

from tests.problems.test_cards import write_course

from .accessibility import axe_violations
from .test_next_day import course, day, open_notebook, save  # noqa: F401

CELLS = {
    "card": 'from dslab import problems, progress\nprogress("01-a")',
    "line": 'problems.first_false_line("line")',
    "lab": 'problems.lab("stale")',
    "answer": 'problems.check("stale", run=problems.clicks("stale"))',
    "per-cent": 'problems.check(\n    "sum",\n    a=120%,\n    b=...,\n)',
    "word": 'problems.check(\n    "sum",\n    a=commit,\n    b=...,\n)',
}
RUN = """async (index) => {
  const app = window.jupyterapp, panel = app.shell.currentWidget;
  await panel.sessionContext.ready;
  if (index !== null) panel.content.activeCellIndex = index;
  await app.commands.execute(index === null ? 'notebook:run-all-cells' : 'notebook:run-cell');
}"""
SOLVED_NOTICES = """() => window.jupyterapp.shell.currentWidget.content.widgets
  .filter(({ node }) => getComputedStyle(node, '::after').content.includes('solved')).map(({ model }) => model.id)"""
RUN_BELOW = """async ([id, source]) => {
  const app = window.jupyterapp, { content, sessionContext } = app.shell.currentWidget;
  await sessionContext.ready;
  const index = content.widgets.findIndex(({ model }) => model.id === id) + 1;
  content.model.sharedModel.insertCell(index, { cell_type: 'code', source });
  content.activeCellIndex = index;
  await app.commands.execute('notebook:run-cell');
  return content.widgets[index].model.toJSON().outputs.map(({ text }) => text).join('');
}"""


@pytest.mark.slow
@pytest.mark.timeout(600)  # two servers, on a busy machine
def test_questions_are_answered_counted_and_saved(page: Page, course: Path, axe: Path):  # noqa: F811
    write_course(course / "notebooks")
    cells = [new_code_cell(code, id=name) for name, code in CELLS.items()]
    metadata = {"dslab": {"name": "01-a", "kind": "student"}, "kernelspec": {"name": "python3", "display_name": "P"}}
    nbformat.write(new_notebook(cells=cells, metadata=metadata), course / "notebooks/01-a.ipynb")
    panel, card, question = (page.locator(name) for name in ("#dslab-course", ".dc-parts", ".dc-lines"))
    with day(course) as address:
        open_notebook(page, address.format("01-a"))
        page.evaluate(RUN, None)
        question.get_by_role("button", name="step 1").press("Enter")
        expect(question.get_by_role("status").first).to_contain_text("stays true. By luck.")
        expect(panel).to_contain_text("0 of 3 questions solved")
        page.keyboard.press("Tab")
        page.keyboard.press("Space")
        expect(question.get_by_role("button", pressed=True)).to_have_text("step 2: si is reached.✓ first false line")
        for place in (panel, card):
            expect(place).to_contain_text("1 of 3 questions solved")
        page.add_script_tag(path=axe)
        assert axe_violations(page, ".dc-lines") == []

        page.get_by_role("button", name="n1,").first.click()
        page.get_by_role("menuitem", name="Crash n1").click()
        expect(page.get_by_role("button", name="n1, crashed")).to_be_visible()
        page.evaluate(RUN, 3)
        expect(page.locator(".dslab-speech")).to_contain_text("Right. Your run violates")
        expect(panel).to_contain_text("2 of 3 questions solved")
        expect(page.locator(".jp-Cell").nth(4)).to_contain_text("Python cannot read your answer for a.")
        page.evaluate(RUN, 5)
        expect(page.locator(".jp-Cell").nth(5)).to_contain_text("Python does not know the word commit.")
        expect(page.locator("[data-mime-type$=error]:visible, [data-mime-type$=stderr]:visible")).to_have_count(0)
        save(page)
    with day(course) as address:
        open_notebook(page, address.format("01-a"))
        expect(panel).to_contain_text("2 of 3 questions solved")
        saved = page.locator(".dslab-saved", has_text="step 3: All agree.")
        expect(saved).to_contain_text("Run this cell")
        expect(saved).not_to_contain_text("first false")
        expect(page.locator(".dslab-solved")).to_have_count(2)
        assert page.evaluate(SOLVED_NOTICES) == ["line"]  # the problem still has its card
        page.evaluate(RUN, 1)
        expect(question.get_by_role("button", pressed=True)).to_contain_text("✓ first false line")
        assert page.evaluate(SOLVED_NOTICES) == []


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_set_up_cell_with_more_than_imports_runs_before_a_cell_below_it(page: Page, course: Path):  # noqa: F811
    with day(course) as address:
        open_notebook(page, address.format("07-lab-kafka"))
        expect(page.locator(".dslab-folded").first).to_be_attached()  # the extension has seen the notebook
        assert "kafka.scenes" in page.evaluate(RUN_BELOW, ["twice-setup", "print(scenes)"])
