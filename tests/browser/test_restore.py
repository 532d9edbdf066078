"""*Restore this cell* brings back what the course gave, and loses nothing that the student wrote."""

import json

import nbformat
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.grading.reading import regions
from dslab.release.cells import parse
from dslab.release.given import given_in
from dslab.release.merge import Merge

from .assertions import expect
from .conftest import IS_CURRENT

pytestmark = pytest.mark.notebook("00-start-here")
GIVEN = (NOTEBOOKS / "00-start-here.ipynb").read_bytes()
ANSWER, LAB = "start-echo-exercise", "start-play"
START = "async () => (await jupyterapp.shell.currentWidget.sessionContext.changeKernel({ name: 'python3' })).info"
OPEN = """async ([path, content]) => {
  const { restored, serviceManager, commands } = window.jupyterapp;
  await restored;
  await serviceManager.contents.save(path, { type: "notebook", format: "json", content });
  await (await commands.execute("docmanager:open", { path, kernelPreference: { shouldStart: false } })).context.ready;
}"""
# A cell that prints changes the notebook in any frame, also in that of a click.
CHANGE_AT_CLICK = """() => addEventListener("click",
  () => jupyterapp.shell.currentWidget.content.modelContentChanged.emit(), { capture: true, once: true })"""


def open_copy(page, path, notebook):
    page.evaluate(OPEN, [path, notebook])
    page.wait_for_function(IS_CURRENT, arg=path)


def command(page, name, **arguments):
    page.evaluate("([name, given]) => { window.jupyterapp.commands.execute(name, given); }", [name, arguments])


def on_screen(page):
    return json.loads(page.evaluate("() => window.jupyterapp.shell.currentWidget.model.toString()"))


def texts(notebook):
    return [(cell["id"], cell["source"]) for cell in notebook["cells"]]


def half_done():
    notebook = parse(GIVEN)
    answer = next(cell for cell in notebook["cells"] if cell["id"] == ANSWER)
    answer["source"] = answer["source"].replace(regions.DEFAULT_STUB, 'return "<b>mine</b>"')
    return notebook, answer


def restores_an_answer(page, notebook):
    command(page, "dslab:go-to", cell=ANSWER)
    page.get_by_role("button", name="Restore this cell").click()
    expect(page.locator(".jp-RawCell")).to_contain_text('return "<b>mine</b>"')
    restored = on_screen(page)
    nbformat.validate(nbformat.from_dict(restored))
    (kept,) = set(texts(restored)) - set(texts(parse(GIVEN)))
    assert not regions.marked_exercises(kept[1])    # or else the grader would prefer it to the skeleton
    path = "notebooks/00-start-here.ipynb"
    merge = Merge({path: parse(GIVEN)}, given_in({path: GIVEN}), given_in({path: GIVEN}))
    merge.take(path, parse(json.dumps(restored).encode()))
    assert texts({"cells": merge.cells(path)}) == texts(restored)

    expect(page.locator(".dslab-restored")).to_be_focused()
    page.keyboard.press("Control+z")
    expect(page.locator(".jp-RawCell")).to_have_count(0)
    assert texts(on_screen(page)) == texts(notebook)
    page.get_by_role("button", name="Restore this cell").click()
    page.get_by_role("button", name="Use this version again").press("Enter")
    expect(page.locator(".jp-RawCell")).to_have_count(0)
    assert texts(on_screen(page)) == texts(notebook)


def test_changed_and_deleted_cells_come_back_in_a_renamed_notebook_without_a_kernel(page, lab_url, run_notebook):
    if not page.url.startswith(lab_url):
        page.goto(f"{lab_url}/lab/workspaces/restore?reset")
    page.wait_for_function("() => window.jupyterapp")
    notebook, answer = half_done()
    open_copy(page, "workshops/mine.ipynb", notebook)
    restores_an_answer(page, notebook)

    page.locator(".jp-CodeCell .dslab-line").first.click()
    command(page, "notebook:delete-cell")
    page.evaluate(CHANGE_AT_CLICK)
    page.get_by_role("button", name="Restore the cell that is missing here").click()
    assert texts(on_screen(page)) == texts(notebook)

    answer["metadata"]["dslab"]["stub"] = "of an earlier edition"
    notebook["cells"] = [cell for cell in notebook["cells"] if cell["id"] != LAB]
    open_copy(page, "workshops/earlier.ipynb", notebook)
    command(page, "dslab:restore-deleted")
    page.get_by_role("button", name="Restore", exact=True).click()
    expect(page.locator(".dslab-restored:visible")).to_be_in_viewport()
    page.locator(".cm-content:visible", has_text="def echo_back").click(button="right")
    page.get_by_role("menuitem", name="Restore this cell").click()
    expect(page.locator(".jp-Dialog")).to_contain_text("another edition")
    page.get_by_role("button", name="Restore", exact=True).click()
    expect(page.locator(".jp-RawCell")).to_contain_text("mine")
    assert set(texts(on_screen(page))) > set(texts(parse(GIVEN)))


def test_python_finds_the_cells_where_the_server_does_not_show_their_file(page, lab_url):
    page.route("**/data/cells.json*", lambda route: route.fulfill(status=404))
    page.goto(f"{lab_url}/lab/workspaces/restore-alone?reset")
    page.wait_for_function("() => window.jupyterapp")
    notebook, _ = half_done()
    open_copy(page, "workshops/alone.ipynb", notebook)
    command(page, "dslab:restore-cell")
    expect(page.locator(".jp-Dialog")).to_contain_text("notebooks/data/cells.json")
    page.get_by_role("button", name="Ok", exact=True).click()
    page.evaluate(START)
    page.locator(".cm-content", has_text="def echo_back").press("Control+Enter")
    restores_an_answer(page, notebook)
