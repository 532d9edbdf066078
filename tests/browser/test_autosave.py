"""Under `dslab lab`, work reaches the disk unasked, and never at the cost of a file that somebody else has changed."""

from __future__ import annotations

import json
from pathlib import Path

import nbformat
import pytest
from playwright.sync_api import Page, expect

from .test_next_day import ANSWER, course, day, open_notebook  # noqa: F401

pytestmark = pytest.mark.timeout(600)  # servers and kernels, on a busy machine
FIRST = "00-start-here"
RIGHT = "def echo_back(command):\n    return command"
WRONG = "def echo_back(command):\n    return 1"
CONTEXT = "jupyterapp.shell.currentWidget.context"
IS_SAVED = f"() => !{CONTEXT}.model.dirty"
TYPE = f"""(text) => {{
  [...{CONTEXT}.model.cells].find(({{ id }}) => id === 'start-echo-exercise').sharedModel.setSource(text);
}}"""
TYPE_DURING_A_SAVE = f"""async (text) => {{
  const {{ contents }} = jupyterapp.serviceManager, save = contents.save;
  contents.save = (path, ...rest) => {{
    if (path === {CONTEXT}.path) ({TYPE})(text);
    return save.call(contents, path, ...rest);
  }};
  await {CONTEXT}.save();
  contents.save = save;
}}"""
REFRESH_CARD_DURING_A_SAVE = f"""async () => {{
  const {{ contents }} = jupyterapp.serviceManager, save = contents.save, {{ model, path: notebook }} = {CONTEXT};
  const firstOutputs = [...model.cells].map((cell) => cell.outputs?.get(0));
  const card = firstOutputs.find((output) => output?.metadata.dslab?.progress !== undefined);
  card.setData({{ data: {{ 'text/html': 'stale' }} }});
  contents.save = async (path, ...rest) => {{
    if (path === notebook) await jupyterapp.commands.execute('dslab:refresh-cards');
    while (card.data['text/html'] === 'stale') await new Promise(requestAnimationFrame);
    return save.call(contents, path, ...rest);
  }};
  await {CONTEXT}.save();
  contents.save = save;
}}"""
RUN_NEW_CELL = """async (code) => {
  const { content } = jupyterapp.shell.currentWidget;
  content.model.sharedModel.addCell({ cell_type: 'code', source: code });
  content.activeCellIndex = content.widgets.length - 1;
  await jupyterapp.commands.execute('notebook:run-cell');
}"""
GO_TO = "(place) => jupyterapp.commands.execute('dslab:go-to', place)"
HAS_KERNEL_DETAILS = f"() => {CONTEXT}.model.getMetadata('language_info').version"
SETTINGS = "home/.jupyter/lab/user-settings/@jupyterlab/docmanager-extension/plugin.jupyterlab-settings"


def on_disk(folder: Path) -> dict[str, nbformat.NotebookNode]:
    return {cell.id: cell for cell in nbformat.read(folder / "notebooks" / f"{FIRST}.ipynb", 4).cells}


def answer_on_disk(folder: Path) -> str:
    return on_disk(folder)["start-echo-exercise"].source


def autosave_hourly(folder: Path) -> None:
    (folder / SETTINGS).parent.mkdir(parents=True)
    (folder / SETTINGS).write_text(json.dumps({"autosaveInterval": 3600}))


def test_only_unsaved_work_leaves_a_notebook_unsaved(page: Page, course: Path):  # noqa: F811
    """A check starts both a save and a refresh of the progress card, and either can finish first."""
    autosave_hourly(course)
    with day(course) as address:
        open_notebook(page, address.format(FIRST))
        page.wait_for_function(HAS_KERNEL_DETAILS)
        page.evaluate(REFRESH_CARD_DURING_A_SAVE)
        assert page.evaluate(IS_SAVED)

        page.evaluate(TYPE, "# saved only in the copy")
        page.evaluate(f"() => {{ window.copying = {CONTEXT}.saveAs(); }}")
        page.locator(".jp-Dialog input").fill("copy.ipynb")
        page.locator(".jp-Dialog .jp-mod-accept").click()
        page.evaluate("() => window.copying")
        assert "# saved only in the copy" in (course / "notebooks" / "copy.ipynb").read_text("utf-8")
        assert not page.evaluate(IS_SAVED)


def test_a_checked_answer_and_its_tick_outlast_the_tab_and_the_server(page: Page, course: Path):  # noqa: F811
    """This user has chosen to autosave once an hour, so only the checks can have saved."""
    autosave_hourly(course)
    tab = page.context.browser.new_page()
    tab.clock.install()
    saves = []
    tab.on("request", lambda sent: sent.method == "PUT" and f"contents/{FIRST}" in sent.url and saves.append(sent))
    verdict = tab.get_by_role("group", name="Result of the check")
    with day(course) as address:
        open_notebook(tab, address.format(FIRST))
        tab.evaluate(ANSWER, ["start-echo", WRONG])
        expect(verdict).to_contain_text("Not right yet")
        tab.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == WRONG

        problem = 'from dslab import problems\nproblems.check("quorum-question-counting", version=99)'
        tab.evaluate(RUN_NEW_CELL, problem)
        tab.wait_for_function(IS_SAVED)
        assert [*on_disk(course).values()][-1].source == problem

        tab.evaluate(TYPE, "# only typed")
        tab.clock.fast_forward(10_000)
        tab.evaluate(ANSWER, ["start-echo", RIGHT])
        expect(verdict.locator(".dc-tick")).to_have_count(1)
        tab.wait_for_function(IS_SAVED)  # until then, the browser asks before it closes the tab
        tab.close()
    assert len(saves) == 3
    with day(course) as address:
        open_notebook(page, address.format(FIRST))
        assert answer_on_disk(course) == RIGHT
        expect(page.locator('#dslab-course [title^="answer a message"]')).to_have_text("✓")
        page.evaluate(GO_TO, {"path": f"{FIRST}.ipynb", "cell": "start-echo-exercise"})
        expect(page.locator('.jp-Cell:has-text("def echo_back") .cm-content')).to_contain_text("return command")
        expect(page.get_by_role("group", name="Result of the check").locator(".dc-tick")).to_be_visible()


def test_opening_is_no_edit_and_typing_is_saved_while_a_lab_plays_on(page: Page, course: Path):  # noqa: F811
    with day(course) as address:
        open_notebook(page, address.format("02-consensus"))
        page.wait_for_function(HAS_KERNEL_DETAILS)
        expect(page.locator('.dslab-card[aria-label="Your progress"]:visible')).to_contain_text(
            "First: pass on a number"
        )
        assert page.evaluate(IS_SAVED)

        open_notebook(page, address.format(FIRST))
        page.wait_for_function(HAS_KERNEL_DETAILS)
        page.evaluate(RUN_NEW_CELL, "from dslab import Lab, raft\nLab(raft.cluster(3))")
        lab = page.locator(".dslab-lab")
        lab.locator("[data-control=play]").click()
        pause = lab.locator("[data-control=play][aria-label=Pause]")
        expect(pause).to_have_count(1)
        element = lab.element_handle()
        page.evaluate(TYPE, "# typed")
        page.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == "# typed"
        assert element.evaluate("lab => lab.isConnected")
        expect(pause).to_have_count(1)

        page.clock.install()
        open_notebook(page, address.format(FIRST))
        page.wait_for_function(HAS_KERNEL_DETAILS)
        page.clock.pause_at(page.evaluate("Date.now() / 1000") + 60)
        page.evaluate(TYPE_DURING_A_SAVE, "# typed during a save")
        page.clock.fast_forward(10_000)
        page.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == "# typed during a save"


def test_a_file_that_changed_on_disk_stays_until_the_student_chooses(page: Page, course: Path):  # noqa: F811
    file = course / "notebooks" / f"{FIRST}.ipynb"
    notice = page.locator(".Toastify__toast", has_text="has changed on disk")
    with day(course) as address:
        open_notebook(page, address.format(FIRST))
        theirs = file.read_bytes().replace(b"# Start here", b"# Begin here")
        file.write_bytes(theirs)
        for code in (WRONG, RIGHT):
            with page.expect_response(lambda response: FIRST in response.url and "hash=1" in response.url):
                page.evaluate(ANSWER, ["start-echo", code])
            expect(notice).to_have_count(1)
        expect(page.locator(".jp-Dialog")).to_have_count(0)
        assert file.read_bytes() == theirs and not page.evaluate(IS_SAVED)

        notice.get_by_role("button", name="Choose which version to keep").click()
        page.get_by_role("button", name="Overwrite").click()
        page.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == RIGHT
        page.evaluate(ANSWER, ["start-echo", WRONG])
        page.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == WRONG
        expect(notice).to_have_count(0)


def test_after_cancel_the_notice_stays_and_no_timer_opens_the_dialog(page: Page, course: Path):  # noqa: F811
    file = course / "notebooks" / f"{FIRST}.ipynb"
    notice = page.locator(".Toastify__toast", has_text="has changed on disk")
    dialog = page.locator(".jp-Dialog")
    editor = page.locator('.jp-Cell:has-text("def echo_back") .cm-content').first
    with day(course) as address:
        page.clock.install()
        open_notebook(page, address.format(FIRST))
        page.evaluate(GO_TO, {"path": f"{FIRST}.ipynb", "cell": "start-echo-exercise"})
        theirs = file.read_bytes().replace(b"# Start here", b"# Begin here")
        file.write_bytes(theirs)
        editor.click()
        page.keyboard.type(" # one")
        page.clock.fast_forward(10_000)
        notice.get_by_role("button", name="Choose which version to keep").click()
        dialog.get_by_role("button", name="Cancel").click()
        expect(notice).to_have_count(1)

        # A student who hides the notice gets it back with the next attempt to save, and can type on.
        notice.get_by_title("Hide notification").click()
        expect(notice).to_have_count(0)
        editor.click()
        page.keyboard.type(" two")
        page.clock.fast_forward(121_000)
        expect(notice).to_have_count(1)
        page.keyboard.type(" three\n")
        expect(editor).to_contain_text("two three")
        expect(dialog).to_have_count(0)
        assert file.read_bytes() == theirs

        page.evaluate(f"() => {CONTEXT}.revert()")
        expect(notice).to_have_count(0)
        page.evaluate(TYPE, "# typed after reloading")
        page.clock.fast_forward(10_000)
        page.wait_for_function(IS_SAVED)
        assert answer_on_disk(course) == "# typed after reloading"
        assert b"# Begin here" in file.read_bytes()
