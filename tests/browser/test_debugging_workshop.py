"""A student who follows the steps of the workshop debugging sees what they say."""

from __future__ import annotations

import re

import nbformat
from playwright.sync_api import Locator, Page

from tests.sections import section

from .assertions import expect
from .conftest import ROOT
from .tabs import choose_item, open_details
from .test_verdicts import READY, Student

NOTEBOOK = ROOT / "notebooks" / "workshops" / "debugging.ipynb"


def begun(name: str) -> str:
    """Returns the student's cell without its line with `raise`."""
    cell = next(cell for cell in nbformat.read(NOTEBOOK, as_version=4).cells if cell.id == name)
    return re.sub(r".*raise NotImplementedError.*\n", "", cell.source)


def solved(name: str) -> str:
    return next(cell.text for cell in section("debugging").cells if cell.name == name)


def debug(page: Page, cell: Locator, commands: dict[str, str]) -> None:
    """Runs the chosen cell, and types each command into `pdb` once the cell shows the words before it."""
    page.keyboard.press("Control+Enter")
    for shown, command in commands.items():
        expect(cell).to_contain_text(shown)
        cell.locator(".jp-OutputArea-stdin-item:not(.jp-OutputArea-stdin-hiding) input").fill(command)
        page.keyboard.press("Enter")


def test_clicks_lead_from_the_second_ticket_to_the_late_answer(page: Page, lab_url: str, run_notebook):
    student = Student(page, lab_url)
    student.open(NOTEBOOK)
    expect(student.run("sold-twice-check")).to_contain_text("not answered yet")
    student.run("sold-twice-exercise", begun("sold-twice-exercise"))
    output = student.run("sold-twice-check")
    expect(output).to_contain_text("What the run shows")
    again = output.get_by_role("button", name="Try again with my code")
    again.scroll_into_view_if_needed()
    open_details(output)
    output.locator(".ds-dbg-hint").get_by_role("button", name="on_approved").click()
    expect(output.locator(".ds-dbg-state")).to_contain_text("client='c4'")
    for link in "from bank", "from office":
        output.locator(".ds-dbg-head").get_by_role("button", name=link).click()
    output.locator(".ds-dbg-text", has_text="if self.holder").click()
    expect(output.locator(".ds-dbg-line[aria-current]")).to_contain_text("if self.holder")
    expect(output.locator(".ds-dbg-list")).to_be_hidden()
    expect(output.locator(".ds-failure")).to_contain_text("Later, at 2.020 s")
    output.locator(".ds-dbg-read", has_text="holder['A'] is None").click()
    expect(output.locator(".ds-dbg-line[aria-current]")).to_contain_text("'c2' → None")
    expect(output.locator(".ds-dbg-state")).to_contain_text("Declined(client='c1'")

    student.run("sold-twice-exercise", solved("sold-twice-exercise"))
    page.evaluate("window.jupyterapp.shell.currentWidget.context.save()")
    page.reload()
    page.evaluate(READY)
    student.cell("sold-twice-check")
    choose_item(output, "Fill the window")
    again.click()
    expect(output.locator("[data-tab=code]")).to_have_count(2)
    expect(page.locator(".is-filling")).to_have_count(0)
    expect(output.get_by_label("Result of trying again")).to_contain_text(re.compile("now passes.*holder", re.S))
    expect(student.run("sold-twice-check")).to_contain_text("Right.")


def test_each_tool_shows_why_the_queue_is_stuck(page: Page, lab_url: str):
    student = Student(page, lab_url)
    student.open(NOTEBOOK)
    head = "def hand_over(self):\n"
    printing = f"{head}        print(len(self.queue), self.worker_idle)\n"
    student.cell("stuck-queue-exercise", begun("stuck-queue-exercise").replace(head, printing))
    output = student.run("stuck-queue-check")
    expect(output.get_by_label("Result of the check")).to_contain_text("2 False")
    output.get_by_role("button", name="Try again with my code").scroll_into_view_if_needed()
    open_details(output)
    # The tab Code moves the cursor to the quoted lines, where c1 has not waited long yet.
    expect(output.locator(".ds-chip-ahead")).to_contain_text("“Requests are answered” fails at 1.000 s")
    expect(output.locator(".ds-chip-failure")).to_have_count(0)
    output.get_by_role("button", name="What the run shows").click()
    expect(output.locator(".ds-dbg-hint code", has_text="worker_ready")).to_be_visible()
    output.get_by_role("button", name="What the run shows").click()
    output.get_by_role("button", name="Whole source").click()
    expect(output.locator(".ds-dbg-line", has_text='"worker", Resize(')).to_contain_text("never ran")
    expect(output.locator(".ds-dbg-line", has_text="self.worker_ready")).to_contain_text("never read")
    output.get_by_role("button", name="Printed").click()
    output.locator(".ds-dbg-moment", has_text="event 9").click()
    expect(output.locator(".ds-dbg-head")).to_contain_text("receives Ready")
    output.get_by_role("button", name="Whole source").click()
    expect(output.locator(".ds-dbg-file")).to_have_count(0)
    expect(output.locator(".ds-dbg-source")).to_have_js_property("scrollTop", 0)

    debugging = student.cell("stuck-debug")
    debug(page, debugging, {"worker_ready = True": "n", "self.hand_over()": "p self.worker_idle", "False": "c"})

    stopping = f"{head}        if self.queue: breakpoint()\n"
    student.run("stuck-queue-exercise", begun("stuck-queue-exercise").replace(head, stopping))
    stopped = student.cell("stuck-breakpoint")
    debug(page, stopped, {"hand_over": "c", "ipdb> c": "p self.queue, self.worker_idle", "'cat')], False)": "c"})
    expect(stopped.locator(".jp-OutputArea")).to_contain_text("The run has ended.")
    student.run("stuck-queue-exercise", begun("stuck-queue-exercise"))
    expect(student.run("stuck-test")).to_contain_text("it has sent []")
    student.run("stuck-queue-exercise", solved("stuck-queue-exercise"))
    expect(student.run("stuck-test")).not_to_contain_text("Error")
    expect(student.run("stuck-queue-check")).to_contain_text("Right.")
