"""A student hands in with the button, and the class grader reads the download."""

import json
import re
import zipfile

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from dslab.exams.notebook import STUB
from dslab.project.files import Place, project_in
from dslab.project.start import new_project
from dslab.project.team import read_team
from tests.builds.test_answers_in_files import HEAD, SERVER
from tests.grading.test_hand_in_button import instructors, needs_sandbox, start_here, visible_points

from .assertions import expect
from .conftest import FEWER_FRAMES, IS_CURRENT
from .test_next_day import course as course
from .test_next_day import day

pytestmark = [needs_sandbox, pytest.mark.timeout(900)]
SCREEN = {"width": 1366, "height": 650}
GO_TO = "async (place) => { await jupyterapp.restored; await jupyterapp.commands.execute('dslab:go-to', place); }"
EDIT = """async (path) => {
  await jupyterapp.restored;
  await (await jupyterapp.commands.execute('docmanager:open', { path, factory: 'Editor' })).revealed;
}"""
PLACE_IN_TOOLBAR = """(label) =>
  Math.round(label.getBoundingClientRect().x - label.closest('.jp-Toolbar').getBoundingClientRect().x)"""
NONE_LEFT = "() => [...jupyterapp.serviceManager.sessions.running()].every(({ type }) => type === 'notebook')"


def visit(context, address):
    page = context.new_page()
    page.add_init_script(path=FEWER_FRAMES)
    page.set_default_timeout(120_000)  # on a busy machine
    page.goto(address.format("00-start-here") + "&reset")  # no tab of the last visit competes for the front
    page.wait_for_selector(".jp-Notebook .jp-Cell")
    page.wait_for_function(IS_CURRENT, arg="00-start-here.ipynb")
    return page


def answer(page, path, cell, text):
    page.evaluate(GO_TO, {"path": path, "cell": cell})
    page.wait_for_function(IS_CURRENT, arg=path)
    page.locator(".jp-Cell.jp-mod-active .cm-line:visible").first.click()
    page.keyboard.press("ControlOrMeta+a")
    page.keyboard.insert_text(text)


def hand_in_button(page):
    """Finds the label, since the toolbar's item has a margin in which a click does nothing."""
    return page.locator('[data-jp-item-name="dslab-hand-in"]:visible').get_by_text("Hand in")


def hand_in(page, until):
    hand_in_button(page).click()
    dialog = page.locator("dialog.dslab-hand-in")
    dialog.wait_for()
    expect(dialog.get_by_role("status")).to_contain_text(re.compile(f"{until}|not checked"), timeout=300_000)
    assert until in dialog.inner_text()
    return dialog


def download(dialog, folder):
    with dialog.page.expect_download() as started:
        dialog.get_by_role("button", name="Download").press("Enter")
    started.value.save_as(file := folder / started.value.suggested_filename)
    expect(dialog).to_contain_text("You have not handed in yet")
    return file


def points_in(dialog):
    return float(re.search(r"You have ([\d.]+) of", dialog.inner_text())[1])


def test_the_button_has_the_same_place_with_and_without_a_kernel(browser, course):
    with day(course) as address, browser.new_context(viewport=SCREEN) as context:
        page = visit(context, address)
        page.evaluate(GO_TO, {"path": "workshops/whole-raft.ipynb"})
        page.wait_for_function(IS_CURRENT, arg="workshops/whole-raft.ipynb")
        page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.ready")
        kernel_name = page.locator(".jp-Toolbar-kernelName:visible")
        kernel_name.get_by_text("Python").wait_for()
        hand_in_button(page).hover()  # waits until the toolbar is laid out
        with_kernel = hand_in_button(page).evaluate(PLACE_IN_TOOLBAR)
        page.evaluate("() => jupyterapp.shell.currentWidget.sessionContext.shutdown()")
        kernel_name.get_by_text("No Kernel").wait_for()
        assert hand_in_button(page).evaluate(PLACE_IN_TOOLBAR) == with_kernel


def test_a_student_continues_in_a_part_and_gets_the_points_that_the_button_showed(browser, course):
    exercise = "bound-the-clock-exercise"
    solution = next(cell.source for cell in instructors("01_introduction").cells if cell.id == exercise)
    place = course / "notebooks/data/dslab-place.json"
    with day(course) as address:
        with browser.new_context(viewport=SCREEN) as context:
            page = visit(context, address)
            with page.expect_response(lambda saved: saved.request.method == "PUT" and place.name in saved.url
                                      and exercise in place.read_text("utf-8")):
                answer(page, "01-introduction.ipynb", exercise, solution)
            expect(page.locator("#dslab-course")).to_contain_text("Continue in 1.7")
            page.evaluate("() => jupyterapp.commands.execute('docmanager:save')")
        with browser.new_context(viewport=SCREEN) as context:
            page = visit(context, address)
            page.locator("#dslab-course").get_by_role("button", name="Continue in 1.7").click()
            page.wait_for_function(IS_CURRENT, arg="01-introduction.ipynb")
            expect(page.locator(".jp-Cell.jp-mod-active", has_text="class BoundedClock")).to_be_in_viewport()
            dialog = hand_in(page, "visible points")
            expect(dialog.get_by_role("heading", name="1.7 ")).to_contain_text("✓")
            points = points_in(dialog)
            assert download(dialog, course / "class/anna").name == "01-introduction.ipynb"
            dialog.get_by_role("link").first.click()
            expect(page.locator(".jp-Cell.jp-mod-active", has_text="exercise: count-the-nines")).to_be_in_viewport()
            page.wait_for_function(NONE_LEFT)
    assert points > 0 and visible_points("01_introduction", course / "class") == {"anna": points}


def test_a_build_in_two_files_gets_the_points_that_the_button_showed(browser, course):
    """Both notebooks keep only the first check, because all of them take minutes."""
    path, source = course / "notebooks/workshops/whole-raft.ipynb", "workshops/whole_raft.py"
    book = json.loads(path.read_bytes())
    for cells in book["cells"], instructors(source).cells:
        cells[:] = [cell for cell in cells if not cell["id"].startswith("whole-raft-check-")]
    path.write_text(json.dumps(book))
    path.with_name("parts").mkdir()
    for name, text in {"parts/wire.py": f"# Größe\n{HEAD}", "raft.py": "", "unused.py": ""}.items():
        (path.parent / name).write_text(text, "utf-8")
    with day(course) as address, browser.new_context(viewport=SCREEN) as context:
        page = visit(context, address)
        page.evaluate(EDIT, "workshops/raft.py")
        page.locator(".jp-FileEditor .cm-line").click()
        page.keyboard.insert_text(f"from parts.wire import *\n{SERVER}")
        answer(page, "workshops/whole-raft.ipynb", "whole-raft-exercise", "from raft import MyRaft")
        dialog = hand_in(page, "visible point")
        points = points_in(dialog)
        with zipfile.ZipFile(download(dialog, course / "class/ben")) as archive:
            assert archive.namelist() == ["whole-raft.ipynb", "parts/wire.py", "raft.py"]
    assert points > 0 and visible_points(source, course / "class") == {"ben": points}


def test_an_endless_loop_an_exam_and_the_project_can_be_downloaded(browser, course):
    folder = course / "notebooks"
    (folder / "00-start-here.ipynb").write_text(text := start_here("while True: pass"))
    cells = [new_code_cell('answer_1a = "B"\nanswer_1b = ""  # letters', id="answers-1"),
             new_markdown_cell(STUB, id="written-2")]
    exam = new_notebook(cells=cells, metadata=json.loads(text)["metadata"] | {"dslab": {"exam": "code"}})
    (folder / "exam.ipynb").write_text(json.dumps(exam))
    new_project(folder / "ours", "tickets")
    with day(course) as address, browser.new_context(viewport=SCREEN) as context:
        page = visit(context, address)
        assert "while True" in download(hand_in(page, "Checking"), course).read_text("utf-8")
        page.keyboard.press("Escape")
        page.wait_for_function(NONE_LEFT)

        page.evaluate(GO_TO, {"path": "exam.ipynb"})
        dialog = hand_in(page, "No points are shown for an exam")
        expect(dialog.get_by_role("link")).to_have_text(["Question 1b", "Question 2"])
        assert json.loads(download(dialog, course).read_bytes())["metadata"]["dslab"] == {"exam": "code"}
        page.keyboard.press("Escape")

        page.evaluate(GO_TO, {"path": "08-design-project.ipynb"})
        dialog = hand_in(page, "your project folder")
        expect(dialog).not_to_contain_text("could not be read")
        assert read_team(project_in(Place(download(dialog, course)))) == read_team(folder / "ours")
