"""One lesson of each part of the sections and of some workshops, in the students' own cells in JupyterLab."""

import nbformat
import pytest
from playwright.sync_api import Locator, Page

from dslab import Prediction
from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.source import read_source
from tests.cases import each_notebook
from tests.sections import shipped

from .assertions import expect
from .course_labs import NOT_SHOWN, with_what_they_need
from .predictions import answer, see_outcome

STAND_INS = 'import os; os.environ.update(DSLAB_ZOOKEEPER="none", DSLAB_KAFKA="none")'  # they are quicker
SCROLL_TO = """async (id) => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  const index = notebook.widgets.findIndex(cell => cell.model.id === id);
  notebook.activeCellIndex = index;
  await notebook.scrollToItem(index, 'start');
  notebook.widgets[index].node.dataset.cell = id;
}"""


def output_of(page: Page, cell: str) -> Locator:
    page.evaluate(SCROLL_TO, cell)
    return page.locator(f"[data-cell={cell}] .jp-OutputArea")


def question_of(part) -> tuple[str, Prediction]:
    """The name of the cell that asks, and its question."""
    names = {}
    exec(next(cell.text for cell in part if cell.kind == "code"), names)
    (cell,) = [cell for cell in part if "Prediction(**" in cell.text]
    return cell.name, Prediction(**eval(cell.text.partition("Prediction(**")[2].partition(")")[0], names))


def predict_wrongly_and_play(output: Locator, question: Prediction) -> None:
    key, _, reply, *_ = next(option for option in question.options if option[0] != question.right)
    reply = reply.replace("`", "")  # the page sets these words as code
    expect(output).to_contain_text(question.question.replace("`", ""))
    expect(output).not_to_contain_text(reply)
    options = output.locator(".ds-predict").get_by_role("radio")
    options.first.press("ArrowDown")  # JupyterLab has its own use for this key
    expect(options.nth(1)).to_be_checked()
    if not output.locator(".dslab-stream, .dslab-chart").count():  # these go on as soon as they have an answer
        answer(output, question.right, "A guess")
        output.get_by_role("button", name="Change", exact=True).click()
    answer(output, key)
    expect(see_outcome(output, "play")).to_contain_text(reply)


@pytest.mark.parametrize("file", each_notebook(sources_in(), "tokens", real_services=False))
def test_predict_and_play_in_each_part(file, page, write_notebook, run_notebook):
    """Only these cells and those that they need are run, because strict nbval runs all."""
    source = shipped(read_source(file))
    needed = []
    for part in source.parts[1:]:
        code = [cell for cell in part if cell.kind == "code" and not NOT_SHOWN & set(cell.tags)]
        wanted = [cell for cell in code if cell.name in (question_of(part)[0], "token-forge")]
        needed += [cell.name for cell in with_what_they_need(wanted, code)]
    place = notebook_place(source.path)
    built = nbformat.read(NOTEBOOKS / place, as_version=4).cells
    write_notebook(copy := place.with_stem(f"asks-{place.stem}").as_posix(), STAND_INS,
                   *(cell for cell in built if cell.cell_type != "code" or cell.id in needed))
    cells = run_notebook(copy)
    assert len(cells) == 1 + len(needed) and all(count and not errors for _, count, errors in cells), cells
    for part in source.parts[1:]:
        cell, question = question_of(part)
        predict_wrongly_and_play(output_of(page, cell), question)
    if "token-forge" in needed:  # JupyterLab has its own use for these letters
        output = output_of(page, "token-forge")
        output.get_by_role("textbox", name="sub").press_sequentially("add")
        page.keyboard.press("Enter")
        expect(output).to_contain_text("The bank rejects the token")
