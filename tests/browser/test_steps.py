"""The way through a task on a small laptop: its lab comes into view, has the steps, and opens as they need it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell
from playwright.sync_api import Locator, Page

from dslab import Lab, at, raft
from dslab.authoring.targets import read_targets

from .assertions import expect
from .tabs import choose_item
from .test_fit import draw
from .test_verdicts import RESTART

TASK = """1. An earlier task. Press play.

### Two sides

1. Press play with the tab *Log* open, and find the [leader](#lab-leader).
2. Run the cell again, and open *Events*.<img src="none" onerror="window.ran = true">

<details><summary>Answer</summary>

1. Choose *Heal*.

</details>"""
LAB = "from dslab import Lab, raft\nLab(raft.cluster(5), until=400)"
FILLER = "A line.\n\n" * 30
GO_TO = """async (index) => {
  const { content, context, sessionContext } = jupyterapp.shell.currentWidget;
  await context.ready; await sessionContext.ready; await sessionContext.session.kernel.info;
  content.activeCellIndex = index;
  await content.scrollToItem(index, 'end');
  content.activeCell.node.focus({ preventScroll: true });
}"""
SCROLLED = """async () => {
  for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
  return jupyterapp.shell.currentWidget.content.outerNode.scrollTop;
}"""


@pytest.fixture
def laptop(page: Page) -> Iterator[Page]:
    size = page.viewport_size
    page.set_viewport_size({"width": 1366, "height": 650})
    yield page
    page.set_viewport_size(size)


def run(page: Page, index: int, keys: str) -> None:
    page.wait_for_function("() => jupyterapp.shell.currentWidget?.sessionContext")
    page.evaluate(GO_TO, index)
    page.keyboard.press(keys)


def output_with(page: Page, text: str) -> Locator:
    """Returns the whole output that contains a text.

    Chromium rounds the position of the text itself to a pixel, and then counts the difference as out of view.
    """
    return page.locator(".jp-OutputArea-child", has_text=text)


def test_a_new_lab_is_in_view_with_its_steps(laptop: Page, write_notebook: Callable, run_notebook: Callable) -> None:
    lab, row = laptop.locator(".dslab-lab"), laptop.get_by_role("group", name="Your task")
    step = row.locator(".ds-task-words > :visible")

    def work() -> None:
        run(laptop, 2, "Shift+Enter")
        expect(lab).to_be_in_viewport(ratio=1)
        expect(step).to_have_text("Press play with the tab Log open, and find the leader.")
        expect(row).to_contain_text("Step 1 of 2")
        expect(lab.locator("[data-tab=log]")).to_have_attribute("aria-selected", "true")
        step.get_by_text("leader").hover()
        expect(laptop.locator(".ds-definition")).to_be_visible()
        lab.press("w")
        expect(lab).to_contain_class("is-presenting")
        for needed in step, row.get_by_role("button", name="Next instruction"), lab.locator("[data-control=over]"):
            expect(needed).to_be_in_viewport(ratio=1)
        lab.press("w")
        row.get_by_role("button", name="Next instruction").click()
        step.get_by_role("button", name="Events").click()
        expect(lab.locator("[data-tab=events]")).to_have_attribute("aria-selected", "true")
        expect(lab).to_be_in_viewport(ratio=1)
        lab.evaluate("lab => lab.classList.add('is-old')")
        run(laptop, 2, "Control+Enter")
        expect(laptop.locator(".dslab-lab:not(.is-old) .ds-task")).to_contain_text("Step 2 of 2")
        expect(lab).to_be_in_viewport(ratio=1)
        choose_item(lab, "Hide the instructions")
        expect(row).to_have_count(0)
        assert not laptop.evaluate("window.ran")
        laptop.evaluate(RESTART)
        run(laptop, 2, "Control+Enter")
        expect(row).to_contain_text("Step 1 of 2")
        choose_item(lab, "Hide the instructions")

    write_notebook("steps.ipynb", new_markdown_cell(FILLER), new_markdown_cell(TASK), LAB, new_markdown_cell("Go on."),
                   new_markdown_cell(FILLER), "1")
    run_notebook("steps.ipynb", work)
    expect(row).to_have_count(1)  # Run All has made a new lab, and leaves the reader at the notebook's end
    laptop.evaluate(SCROLLED)
    expect(lab).not_to_be_in_viewport()


def test_a_check_shows_its_verdict_and_a_reader_who_left_stays(
        laptop: Page, write_notebook: Callable, run_notebook: Callable, tmp_path: Path) -> None:
    gate = tmp_path / "gate"
    # The kernel polls until the test makes this file, so the test decides when the lab appears. Nothing rests on time.
    late = f"import os, time\nwhile not os.path.exists({str(gate)!r}): time.sleep(0.01)\n{LAB}"
    check = new_code_cell(f"print('The verdict', *'abcdefgh', sep='\\n')\n{LAB}", metadata={"dslab": {"role": "check"}})
    labs = laptop.locator(".dslab-lab")

    def work() -> None:
        run(laptop, 1, "Shift+Enter")
        expect(labs).to_be_in_viewport()
        laptop.evaluate(SCROLLED)
        expect(output_with(laptop, "The verdict")).to_be_in_viewport(ratio=1)
        expect(laptop.locator(".ds-task")).to_have_count(0)
        run(laptop, 3, "Control+Enter")
        laptop.mouse.move(400, 300)
        laptop.mouse.wheel(0, -10_000)
        laptop.wait_for_function("() => jupyterapp.shell.currentWidget.content.outerNode.scrollTop === 0")
        gate.touch()
        expect(labs).to_have_count(2)
        assert laptop.evaluate(SCROLLED) == 0

    write_notebook("verdict.ipynb", new_markdown_cell("Press play, and watch n1.\n\n" * 30), check,
                   new_markdown_cell(FILLER), late)
    run_notebook("verdict.ipynb", work)


def test_the_request_form_proposes_the_present_leader(page: Page) -> None:
    cut = at(400, "partition", groups=[["n1", "n2"], ["n3", "n4", "n5"]])
    lab = Lab(raft.cluster(5), seed=7, schedule=[cut], until=1500, start=1500)
    old, new = (node for node, state in lab.state().items() if state.get("role") == "leader")
    assert old == "n1"
    draw(page, lab)
    page.locator(".ds-tools [data-verb=request]").click()
    expect(page.get_by_role("form", name="Client request").get_by_label("To")).to_have_value(new)


def test_a_cell_names_the_first_tab_and_the_command(page: Page) -> None:
    draw(page, Lab(raft.cluster(3), until=100, tab="Events", request="tea=3"))
    expect(page.locator("[data-tab=events]")).to_have_attribute("aria-selected", "true")
    page.locator(".dslab-lab").press("c")
    expect(page.get_by_label("Command")).to_have_value("tea=3")


def test_a_printed_line_and_a_reply_are_in_view_with_their_pictures(
        laptop: Page, write_notebook: Callable, run_notebook: Callable) -> None:
    asks = ("from dslab import Prediction\nfrom dslab.lessons import tls\n"
            "tls.show_unchecked(predict=Prediction(**tls.questions.ENCRYPTED))")
    chart = laptop.locator(".dslab-chart")

    def work() -> None:
        run(laptop, 1, "Control+Enter")
        expect(laptop.locator(".dslab-lab")).to_be_in_viewport(ratio=1)
        expect(output_with(laptop, '"true answers" is violated').first).to_be_in_viewport(ratio=1)
        run(laptop, 2, "Control+Enter")
        chart.get_by_role("radio", name="No, only the shop").click()
        chart.get_by_role("button", name="Certain").click()
        choose_item(chart, "To end")
        expect(chart.locator(".ds-reply")).to_have_count(2)
        for reply in chart.locator(".ds-reply").all():
            expect(reply).to_be_in_viewport(ratio=1)

    write_notebook("sight.ipynb", new_markdown_cell(FILLER), "import dslab\ndslab.watch_project()", asks,
                   new_markdown_cell(FILLER))
    run_notebook("sight.ipynb", work)


def test_a_note_and_four_printed_lines_stay_in_view(
        laptop: Page, write_notebook: Callable, run_notebook: Callable) -> None:
    printed = f"print('Line one', 'b', 'c', 'd', sep='\\n')\n{LAB}"
    noted = ("from dslab import show_note\nfrom dslab.lessons import tls\nprint('A line.\\n' * 30)\n"
             "show_note('A stand-in ran.')\ntls.show_unchecked()")

    def work() -> None:
        for index, words, picture in ((1, "Line one", ".dslab-lab"), (2, "A stand-in ran.", ".dslab-chart")):
            run(laptop, index, "Control+Enter")
            expect(laptop.locator(picture)).to_be_in_viewport(ratio=1)
            expect(output_with(laptop, words)).to_be_in_viewport(ratio=1)

    write_notebook("above.ipynb", new_markdown_cell(FILLER), printed, noted, new_markdown_cell(FILLER))
    run_notebook("above.ipynb", work)


def test_the_steps_of_a_chart_are_a_plain_list(laptop: Page, write_notebook: Callable, run_notebook: Callable) -> None:
    task = new_markdown_cell("1. Press play, and follow the password.\n2. Click the certificate. Who signed it?")
    write_notebook("list.ipynb", task, "from dslab.lessons import tls\ntls.show_unchecked()")
    run_notebook("list.ipynb")
    row = laptop.get_by_role("group", name="Your task")
    expect(row.get_by_role("listitem")).to_contain_text(["Press play", "Click the certificate"])
    expect(row.locator(".ds-task-paging")).to_have_count(0)


def test_a_step_ticks_by_the_condition_of_its_cell(
        laptop: Page, write_notebook: Callable, run_notebook: Callable) -> None:
    task = new_markdown_cell("1. Press play. Who leads?\n2. Press *Start over*, and crash n1.")
    steps = {"done": ["any(role == 'leader')", "did('crash', 'n1')"], "targets": [[], read_targets("*Start over*; n1")]}
    cell = new_code_cell(LAB, metadata={"dslab": steps})
    write_notebook("ticks.ipynb", task, cell)
    run_notebook("ticks.ipynb")
    lab, row = laptop.locator(".dslab-lab"), laptop.get_by_role("group", name="Your task")
    expect(row).to_contain_text("Step 1 of 2")
    choose_item(lab, "To end")
    expect(row).to_contain_text("Step 1 done")
    lab.get_by_role("button", name="Start over").click()
    expect(row).to_contain_text("Step 2 of 2")
    expect(lab).to_have_attribute("data-time-us", "0")
    lab.locator(".dslab-node[data-node=n1][data-target]").press("k")
    expect(row).to_contain_text("Step 2 done")
    run(laptop, 1, "Control+Enter")
    expect(row).to_contain_text("Step 1 of 2")
    expect(row.locator(".is-done")).to_have_count(0)
