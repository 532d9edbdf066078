"""A verdict is about the code on the screen, and leads on to the next cell: in the course's own notebooks."""

from __future__ import annotations

import json
import uuid
from pathlib import Path

import pytest
from playwright.sync_api import Locator, Page

from .accessibility import axe_violations
from .assertions import expect
from .conftest import IS_EMPTY, OPEN, ROOT

ECHO = "def echo_back(command):\n    return command"
READY = """async () => {
  let panel;
  while (!(panel = window.jupyterapp?.shell.currentWidget)?.sessionContext) await new Promise(requestAnimationFrame);
  await panel.revealed; await panel.sessionContext.ready; await panel.sessionContext.session.kernel.info;
}"""
ON_CELL = """async ([id, source, command]) => {
  const app = window.jupyterapp, { content } = app.shell.currentWidget;
  content.activeCellIndex = content.widgets.findIndex(cell => cell.model.id === id);
  const cell = content.activeCell;
  cell.node.dataset.id = id;
  if (source !== null) cell.model.sharedModel.setSource(source);
  while (!cell.node.getClientRects().length) {
    await content.scrollToItem(content.activeCellIndex, 'start');
    await new Promise(requestAnimationFrame);
  }
  await content.scrollToItem(content.activeCellIndex, 'start');
  cell.node.focus();
  if (command) await app.commands.execute(command);
}"""
RESTART = """async () => {
  const { sessionContext } = window.jupyterapp.shell.currentWidget;
  await sessionContext.restartKernel(); await sessionContext.session.kernel.info;
}"""


class Student:
    """Works in a copy of a notebook, in a folder with a progress file of its own."""

    def __init__(self, page: Page, url: str) -> None:
        self.page, self.url = page, url

    def open(self, file: Path, extension: bool = True) -> None:
        page, folder = self.page, uuid.uuid4().hex
        page.set_viewport_size({"width": 1366, "height": 650})
        page.request.get(f"{self.url}/lab")
        headers = {"X-XSRFToken": next(one["value"] for one in page.context.cookies() if one["name"] == "_xsrf")}
        book, place = json.loads(file.read_bytes()), f"{folder}/own/{file.name}"
        if not extension:       # it acts only in the course's notebooks
            del book["metadata"]["dslab"]
        for path, data in ((folder, {"type": "directory"}), (f"{folder}/own", {"type": "directory"}),
                           (place, {"type": "notebook", "content": book})):
            assert page.request.put(f"{self.url}/api/contents/{path}", headers=headers, data=data).ok
        if page.url.startswith(self.url) and page.evaluate(IS_EMPTY):
            page.evaluate(OPEN, place)
        else:
            page.goto(f"{self.url}/lab/workspaces/{folder}/tree/{place}?reset")
        page.evaluate(READY)

    def cell(self, name: str, source: str | None = None, command: str = "") -> Locator:
        """Goes to a cell, and perhaps writes into it."""
        self.page.evaluate(ON_CELL, [name, source, command])
        return self.page.locator(f'.jp-Cell[data-id="{name}"]')

    def run(self, name: str, source: str | None = None) -> Locator:
        return self.cell(name, source, "notebook:run-cell").locator(".jp-OutputArea")


@pytest.fixture
def student(page: Page, lab_url: str):
    yield Student(page, lab_url)
    page.set_viewport_size({"width": 1500, "height": 1000})


def test_a_check_judges_what_is_on_the_screen(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.run("start-progress")
    student.run("start-echo-exercise", ECHO)
    verdict = student.run("start-echo-check")
    expect(verdict).to_contain_text("Right.")
    speech = student.page.locator(".dslab-speech")
    expect(speech).to_contain_text("Right.")

    student.cell("start-echo-exercise", "def echo_back(command):\n    return 0")
    expect(verdict.get_by_text("Right.")).to_be_hidden()
    expect(student.cell("start-progress")).to_contain_text("1 answer passed earlier")
    expect(student.run("start-echo-check")).to_contain_text("replied with 0")
    expect(speech).to_contain_text("Not right yet. n1 received")
    expect(speech).to_contain_text("Line 2 return 0")
    expect(student.cell("start-echo-exercise").locator(".cm-lineNumbers")).to_be_visible()

    student.run("start-echo-exercise", ECHO)
    expect(student.run("start-echo-exercise", ECHO + "\nif True\n")).to_contain_text("SyntaxError")
    expect(student.run("start-echo-check")).to_contain_text("Not checked.")
    expect(verdict).to_contain_text("SyntaxError")

    student.cell("start-echo-exercise", ECHO)
    expect(student.run("start-echo-check")).to_contain_text("Right.")
    expect(student.cell("start-echo-exercise")).not_to_contain_text("SyntaxError")
    expect(student.cell("start-progress")).to_contain_text("1 of 44 exercises correct")


def test_a_check_does_not_judge_deleted_code(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    for source, words in [
        (ECHO, "Right."),
        ("", "contains no code"),
        ("other = 1", "no longer defines"),
        ("# def echo_back(command):", "contains no code"),
        ("def echo_back(command):\n    return 0", "replied with 0"),
        (" \n", "contains no code"),
        (ECHO, "Right."),
    ]:
        student.cell("start-echo-exercise", source)
        check = student.cell("start-echo-check")
        check.get_by_role("button", name="Check my answer").click()
        expect(check).to_contain_text(words, timeout=60_000)
    student.cell("start-echo-exercise", "")
    student.cell("start-echo-check").press("Shift+Enter")
    expect(check).to_contain_text("contains no code")


def test_a_take_away_cell_runs_its_answer_first(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.cell("start-echo-exercise", f"import dslab\n{ECHO}")  # this notebook has no set-up cell
    frame = "%%take_away start-echo echo/echo.py\nfrom answer import echo_back"
    expect(student.run("start-progress", frame)).to_contain_text("Wrote my-programs")


def test_go_on_leads_to_the_end_of_the_part(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    student.run("start-echo-exercise", ECHO)
    student.run("start-echo-check").get_by_role("link", name="Go on").click()
    expect(student.page.locator(".jp-Cell:focus h2")).to_contain_text("What a check tells you")
    expect(student.page.locator(".jp-Cell:focus h2")).to_be_in_viewport()


def test_one_button_runs_imports_answer_and_checks_also_after_a_restart(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "03-storage.ipynb")
    answer, first = student.cell("history-puzzles-exercise"), student.cell("history-puzzles-verdict-a")
    expect(answer).to_contain_class("dslab-not-run")
    expect(first.get_by_text("judge_puzzles")).to_be_hidden()
    first.get_by_role("button", name="Check my answer").click()
    expect(student.cell("history-puzzles-proof-d").locator(".dslab-card")).to_contain_text("not answered yet")
    expect(answer).not_to_contain_class("dslab-not-run")
    student.page.evaluate(RESTART)
    expect(student.cell("history-puzzles-exercise")).to_contain_class("dslab-not-run")
    student.cell("history-puzzles-verdict-a").press("Shift+Enter")
    expect(student.cell("history-puzzles-proof-d")).not_to_contain_class("dslab-not-run")
    expect(student.cell("history-puzzles-proof-d").locator(".dslab-card")).to_contain_text("not answered yet")


def test_a_wrong_answer_gets_a_card_with_hints_one_by_one(student: Student, run_notebook, axe: Path):
    student.open(ROOT / "tests" / "inputs" / "released" / "d98dc54" / "00-start-here.ipynb")
    student.cell("start-echo-exercise", "def echo_back(command):\n    return '<i>' + str(command)")
    verdict = student.run("start-echo-check")
    expect(verdict.locator(".dslab-card")).to_contain_text("replied with '<i>hello'")
    expect(verdict.get_by_text("start-echo: not right yet.")).to_be_hidden()
    expect(verdict.locator(".dc-quoted code")).to_have_text("return '<i>' + str(command)")
    expect(verdict.get_by_text("Show another hint").first).to_be_hidden()
    verdict.get_by_text("Show a hint").click()
    verdict.get_by_text("Show another hint").first.click()
    expect(verdict.locator("details details p").first).to_be_visible()
    expect(verdict.locator("details details details p")).to_be_hidden()
    student.page.add_script_tag(path=axe)
    assert axe_violations(student.page, ".dslab-card:has(.dc-cross)") == []


def test_without_the_extension_the_kernel_says_what_it_judged_or_lacks(student: Student, run_notebook):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb", extension=False)
    expect(student.run("start-echo-check")).to_contain_text("This check needs echo_back")
    student.run("start-echo-exercise", ECHO)
    student.cell("start-echo-exercise", "def echo_back(command):\n    return 0")
    verdict = student.run("start-echo-check")
    expect(verdict.locator(".dc-judged pre")).to_have_text(ECHO)
    expect(verdict.locator(".dc-judged pre")).to_be_visible()
    student.run("start-echo-exercise", "def echo_back(command):\n    return 0\n1 / 0")
    expect(student.run("start-echo-check")).to_contain_text("stopped with ZeroDivisionError")
    expect(student.run("start-ready", "missing")).to_contain_text("Traceback")


def test_ready_knows_of_the_extension(student):
    student.open(ROOT / "notebooks" / "00-start-here.ipynb")
    expect(student.run("start-ready")).to_contain_text("JupyterLab with the course extension")
