"""In JupyterLab, a saved picture starts its lab and plays it, unless the reader has something to do first."""

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_output
from playwright.sync_api import Locator, Page

from .assertions import expect
from .conftest import IS_CURRENT, free_port

PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="300" height="60"></svg>'
QUESTION = "Prediction('Who?', [('a', 'n1', ''), ('b', 'n2', '')], 'a', 400)"
# The task, further arguments of the lab, and whether it plays.
LABS = [
    ("Press play and watch the election.", "", True),
    ("Here is a cluster.", "", True),
    ("Click n1 and choose *Crash*.", "", False),
    ("Press play. When n1 is leader, crash it.", "", False),
    ("Here is a question.", f"predict={QUESTION}", False),
]


def saved_lab(arguments: str):
    data = {"image/svg+xml": PICTURE, "text/plain": "A lab."}
    output = new_output("display_data", data, metadata={"image/svg+xml": {"plays": True}})
    code = f"from dslab import Lab, Prediction, raft\nLab(raft.cluster(3), {arguments})"
    return new_code_cell(code, outputs=[output])


def has_played(cell: Locator) -> bool:
    lab = cell.locator(".dslab-lab")
    expect(lab).to_be_visible()
    expect(lab).not_to_have_attribute("aria-hidden", "true")  # by now, the steps have been read
    return lab.get_attribute("data-playing") == "true" or lab.get_attribute("data-time-us") != "0"


@pytest.mark.slow
def test_a_picture_plays_only_where_that_is_harmless(page: Page, lab_url: str, write_notebook):
    cells = [cell for task, arguments, _ in LABS for cell in (new_markdown_cell(task), saved_lab(arguments))]
    write_notebook("autoplay.ipynb", *cells, saved_lab(""), new_markdown_cell("The end."))
    page.set_viewport_size({"width": 1366, "height": 4000})
    page.goto(f"{lab_url}/lab/workspaces/autoplay-{free_port()}/tree/autoplay.ipynb?reset")
    page.wait_for_function(IS_CURRENT, arg="autoplay.ipynb")
    for index, (task, _, plays) in enumerate(LABS):
        cell = page.locator(".jp-CodeCell").nth(index)
        cell.locator(".dslab-saved img").click()
        assert has_played(cell) == plays, task

    cell = page.locator(".jp-CodeCell").nth(len(LABS))
    cell.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    assert has_played(cell)

    # Running a live lab's cell again is no request to play.
    cell.locator(".dslab-lab").evaluate("lab => lab.classList.add('is-old')")
    cell.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    expect(cell.locator(".is-old")).to_have_count(0)
    assert not has_played(cell)
