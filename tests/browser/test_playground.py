"""A student uses the playground in JupyterLab, in a laptop's window, with the keyboard and the mouse."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator

import pytest
from playwright.sync_api import Page

from dslab import Playground

from .assertions import expect

CELL = "from dslab import Playground\nPlayground('raft', nodes=3)"
CELLS = "() => jupyterapp.shell.currentWidget.content.model.sharedModel.cells.map(cell => cell.source)"
NAMES = "labs => labs.map(lab => getComputedStyle(lab.parentElement, '::before').content)"
FITS = """() => {
  const lab = document.querySelector('.dslab-lab'), controls = document.querySelector('.dp-above');
  return lab.offsetHeight + controls.offsetHeight <= lab.closest('.jp-WindowedPanel-outer').clientHeight;
}"""


@pytest.fixture
def laptop(page: Page) -> Iterator[None]:
    before = page.viewport_size
    page.set_viewport_size({"width": 1366, "height": 650})
    yield
    page.set_viewport_size(before)


@pytest.mark.usefixtures("laptop")
def test_a_run_is_made_copied_and_opened(page: Page, write_notebook: Callable[..., None],
                                         run_notebook: Callable[..., list[list]]) -> None:
    write_notebook("workshops/free-play.ipynb", CELL)
    assert [errors for *_, errors in run_notebook("workshops/free-play.ipynb")] == [0]
    above, below = page.locator(".dp-above"), page.locator(".dp-below")
    servers = page.locator(".dp-labs .dslab-node[data-node^=n]")
    expect(servers).to_have_count(3)
    page.wait_for_function(FITS)

    size = above.get_by_role("slider", name="Servers")
    expect(size).to_be_hidden()
    above.get_by_role("button", name="Settings", expanded=False).press("Enter")
    page.wait_for_function(FITS)
    size.press("ArrowRight")
    expect(servers).to_have_count(4)
    expect(size).to_be_focused()
    below.get_by_role("button", name="Write x").press("Enter")
    expect(below.get_by_role("table")).to_contain_text("1 of 1")
    page.keyboard.type("add")
    assert page.evaluate(CELLS) == [CELL]

    seed = above.get_by_label("Seed")
    seed.fill("1.5")
    seed.press("Tab")
    expect(above.get_by_role("status")).to_contain_text("not 1.5")
    expect(seed).to_have_value("1")

    below.get_by_role("button", name="Copy this run").click()
    expect(below).to_contain_text("The run was copied")
    expect(below.get_by_label("Run")).to_have_value(re.compile("^dslab"))
    copied = Playground(page.evaluate("navigator.clipboard.readText()")).lab
    assert len(copied.trace().servers) == 4 and [action["do"] for action in copied.schedule()] == ["request"]

    below.get_by_label("Run").fill(Playground("ring", nodes=3, seed=9, beside="bully", load=False).link())
    below.get_by_label("Run").press("Enter")
    expect(servers).to_have_count(6)
    expect(seed).to_have_value("9")


@pytest.mark.usefixtures("laptop")
def test_two_labs_have_one_clock(page: Page, write_notebook: Callable[..., None],
                                 run_notebook: Callable[..., list[list]]) -> None:
    write_notebook("workshops/two-labs.ipynb", CELL.replace("nodes=3", "nodes=3, beside='quorum'"))
    assert [errors for *_, errors in run_notebook("workshops/two-labs.ipynb")] == [0]
    labs = page.locator(".dp-labs .dslab-lab:visible")
    expect(labs).to_have_count(2)
    page.locator(".jp-CodeCell .cm-content:visible").first.press("Shift+Enter")
    expect(page.locator(".jp-CodeCell .jp-InputPrompt:visible").first).to_have_text("[2]:")
    expect(labs.locator(".ds-play")).to_have_count(2)
    for control in (page.locator(".dp-chooser:visible select").first, *labs.locator(".ds-play").all()):
        expect(control).to_be_in_viewport(ratio=1)
    assert labs.evaluate_all(NAMES) == ['"Raft"', '"Quorum store"']
    assert len({play.bounding_box()["y"] for play in labs.locator(".ds-play").all()}) == 1
    for x, leading, following in ((120, labs.first, labs.last), (60, labs.last, labs.first)):
        expect(leading.get_by_role("button", name="Partition")).to_be_visible()
        before = leading.get_attribute("data-time-us")
        leading.locator(".ds-track").click(position={"x": x, "y": 12})
        expect(leading).not_to_have_attribute("data-time-us", before)
        sought = leading.get_attribute("data-time-us")
        expect(following).to_have_attribute("data-time-us", sought)
        leading.locator(".ds-play").click()
        expect(following).not_to_have_attribute("data-time-us", sought)
        leading.locator(".ds-track").click(position={"x": x, "y": 12})
        expect(leading).to_have_attribute("data-playing", "false")
        expect(following).to_have_attribute("data-time-us", leading.get_attribute("data-time-us"))


@pytest.mark.usefixtures("laptop")
def test_a_search_opens_its_lab_at_the_failure(page: Page, write_notebook: Callable[..., None],
                                               run_notebook: Callable[..., list[list]]) -> None:
    write_notebook("workshops/failure.ipynb", CELL.replace("'raft'", "'paxos', variant='own-value'"))
    assert [errors for *_, errors in run_notebook("workshops/failure.ipynb")] == [0]
    page.get_by_role("button", name="Find a failure").click()
    outcome = page.get_by_role("status").filter(has_text="is violated at")
    expect(outcome).to_be_in_viewport()
    seconds = float(re.search(r"is violated at (\S+) s", outcome.inner_text())[1])
    page.wait_for_function("us => Math.abs(document.querySelector('.dp-labs .dslab-lab')?.dataset.timeUs - us) <= 500",
                           arg=seconds * 1_000_000)
