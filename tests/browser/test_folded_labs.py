"""A folded lab starts in a notebook that has no outputs, with our extension and without it."""

from pathlib import Path

import pytest

from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import parse_source

from .assertions import expect

NOTEBOOK = "folded.ipynb"
CONTENT = "jupyterapp.shell.currentWidget.content"
SOURCE = """# %% name="imports"
from dslab import Lab, raft

# %% name="lab" tags=["play"] fold=true
Lab(raft.cluster(3), until=300, title="Three <b>servers</b>")
"""


@pytest.fixture
def cell(page, lab_url):
    """Write the notebook, and give the place of its lab. Its kernel ends with the test."""
    notebook = {"type": "notebook", "content": student_notebook(parse_source(Path("11_folded.py"), SOURCE))}
    page.request.get(f"{lab_url}/tree")
    headers = {"X-XSRFToken": next(cookie["value"] for cookie in page.context.cookies() if cookie["name"] == "_xsrf")}
    page.request.put(f"{lab_url}/api/contents/{NOTEBOOK}", headers=headers, data=notebook)
    yield page.locator(".jp-CodeCell").nth(1)
    for session in page.request.get(f"{lab_url}/api/sessions").json():
        if session["path"] == NOTEBOOK:
            page.request.delete(f"{lab_url}/api/sessions/{session['id']}", headers=headers)


@pytest.mark.parametrize("host", ["notebooks", "lab/workspaces/folded/tree"])
def test_one_button_starts_the_lab_and_another_shows_its_code(page, lab_url, cell, host):
    page.goto(f"{lab_url}/{host}/{NOTEBOOK}")
    label = cell.get_by_text("Lab: Three <b>servers</b>", exact=True)
    expect(label).to_be_visible()
    expect(cell.locator(".jp-Cell-inputWrapper")).to_be_hidden()
    cell.get_by_role("button", name="Run the cell").click()
    expect(cell.locator(".dslab-node[data-node=n1]")).to_be_visible()
    expect(label).to_be_hidden()
    expect(cell.get_by_role("button", name="Run the cell")).to_be_enabled()
    cell.get_by_role("button", name="Show the code").press("Enter")
    expect(cell.locator(".cm-line", has_text="raft.cluster(3)")).to_be_visible()


def test_without_the_extension_its_first_line_says_how_to_start_it(page, lab_url, cell):
    page.route("**/extensions/dslab/**", lambda route: route.fulfill(status=404))
    page.goto(f"{lab_url}/lab/workspaces/folded-plain/tree/{NOTEBOOK}")
    expect(cell.get_by_text("# Lab: Three <b>servers</b>. Run this cell with Shift+Enter.")).to_be_visible()
    page.get_by_text("Python 3 (ipykernel) | Idle").wait_for()
    page.locator(".cm-content").first.press("Shift+Enter")
    expect(cell).to_be_focused()
    page.keyboard.press("Shift+Enter")
    expect(cell.locator(".dslab-node[data-node=n1]")).to_be_visible()
    expect(cell.locator(".cm-content")).to_be_hidden()


def test_the_arrow_keys_stop_at_folded_labs_and_checks(page, lab_url):
    page.goto(f"{lab_url}/lab/workspaces/arrows/tree/00-start-here.ipynb?reset")
    page.locator(".jp-MarkdownCell").first.click(position={"x": 300, "y": 5})
    page.locator(".dslab-check").first.wait_for(state="attached")
    stops = page.evaluate(f"{CONTENT}.widgets.flatMap((cell, at) => (cell.isHidden ? [] : [[at, cell.inputHidden]]))")
    assert sum(is_folded for _, is_folded in stops) >= 2
    for key, way in ("ArrowDown", stops[1:]), ("ArrowUp", stops[-2::-1]):
        for at, _ in way:
            page.keyboard.press(key)
            assert page.evaluate(f"{CONTENT}.activeCellIndex") == at
            expect(page.locator(".jp-Cell.jp-mod-active")).to_be_focused()
            expect(page.locator(".jp-Cell.jp-mod-active")).to_be_in_viewport()
