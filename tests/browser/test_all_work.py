"""All of a student's work leaves Binder in one zip, and comes back on Binder, on a laptop and on the browser site."""

import json
import zipfile

import pytest
from playwright.sync_api import expect

from dslab.release.files import RELEASED, names_below
from dslab.release.given import given_in, to_json

from .accessibility import axe_violations
from .test_course_panel import RIGHT
from .test_new_launch import FIRST, SOURCE, launch
from .test_next_day import ANSWER, open_notebook

pytestmark = pytest.mark.timeout(600)
NEWER = "def echo_back(command):\n    return command  # newer\n"
MISTAKE = json.dumps({"day": "2020-01-06", "id": "start-predict", "right": False})
ADD_CELL = """async (source) => {
  const { context } = jupyterapp.shell.currentWidget;
  await context.ready;
  context.model.sharedModel.insertCell(1, { cell_type: "markdown", source });
  return context.model.dirty;
}"""
ON_SCREEN = "() => jupyterapp.shell.currentWidget.context.model.toString()"
TICK = '#dslab-course [title^="answer a message"]'


def release(home):
    """Gives the notebooks as they are now the fingerprints of a release."""
    files = {name: (home / name).read_bytes() for name in names_below(home, "notebooks")}
    (home / RELEASED).write_bytes(to_json(given_in(files)))


def outcome(page):
    """Returns what the dialog says once the work is done, and closes it."""
    close = page.get_by_role("dialog").get_by_role("button", name="Ok", exact=True)
    close.wait_for()
    said = page.get_by_role("dialog").inner_text()
    close.press("Enter")
    expect(page.get_by_role("dialog")).to_have_count(0)
    return said


def download_all(page, file):
    with page.expect_download() as download:
        page.get_by_role("button", name="Download all my work").press("Enter")
    assert download.value.suggested_filename == "my-work-not-a-hand-in.zip"
    download.value.save_as(file)
    outcome(page)
    with zipfile.ZipFile(file) as archive:
        return set(archive.namelist())


def bring_back(page, file, by_menu=False):
    with page.expect_file_chooser() as chooser:
        if by_menu:
            page.get_by_role("menuitem", name="File", exact=True).click()
            page.get_by_role("menuitem", name="Bring back my work").click()
        else:
            page.get_by_role("button", name="Bring back my work").press("Enter")
    chooser.value.set_files(file)
    return outcome(page)


def test_nothing_is_lost_in_an_empty_copy_one_with_newer_answers_or_a_corrected_one(page, tmp_path, axe):
    file, home = tmp_path / "my-work-not-a-hand-in (1).zip", tmp_path / "monday"
    with launch(home, is_binder=True) as (address, end):
        release(home)
        (home / "notebooks/.dslab-review").write_text(MISTAKE)
        (home / "notebooks/.dslab-practice").write_text("a raft 50%")
        (home / "notebooks/sketch.png").write_bytes(bytes(range(256)))
        (home / "todo.txt").write_text("Raft")
        open_notebook(page, address)
        page.evaluate(ANSWER, ["start-echo", RIGHT])
        expect(page.locator(TICK)).to_have_text("✓")
        assert page.evaluate(ADD_CELL, "Monday's unsaved remark")
        names = download_all(page, file)
        own = {name.removeprefix("notebooks/") for name in names if "notebooks/" in name}
        assert own == {FIRST, "sketch.png", "from-course-folder/todo.txt"}
        assert (
            page.request.get(address.replace(f"lab/tree/notebooks/{FIRST}", "files/notebooks/.dslab-review")).status
            == 404
        )
        page.add_script_tag(path=axe)
        assert axe_violations(page, ".dslab-site") == []
        others = page.get_by_role("dialog").filter(has_not_text="Download all my work")
        page.add_locator_handler(others, lambda: page.keyboard.press("Escape"), no_wait_after=True)
        end()
        page.get_by_role("button", name="Download all my work").click()
        expect(page.get_by_role("dialog")).to_contain_text("The server is not responding, or cannot write files")
        with page.expect_download():
            page.get_by_role("dialog").get_by_role("button", name="Download this notebook").click()
        page.remove_locator_handler(others)

    for copy in ("empty", "newer", "corrected"):
        home = tmp_path / copy
        folder, is_laptop = home / "notebooks", copy == "newer"
        with launch(home, is_binder=not is_laptop) as (address, _):
            if copy == "corrected":
                (folder / FIRST).write_bytes((folder / FIRST).read_bytes().replace(b"# Start here", b"# Begin here"))
            release(home)
            open_notebook(page, address)
            if copy == "newer":
                page.evaluate(ANSWER, ["start-echo", NEWER])
                expect(page.locator(TICK)).to_have_text("✓")
            assert page.evaluate(ADD_CELL, "Today's unsaved remark")
            assert "Added to your records: review; practice; kept answers" in bring_back(page, file, is_laptop)
            assert (folder / "from-course-folder/todo.txt").read_text() == "Raft"
            assert page.evaluate(SOURCE, "start-echo-exercise") == (NEWER if copy == "newer" else RIGHT)
            shown = page.evaluate(ON_SCREEN)
            assert all(text in shown for text in ("Monday's unsaved remark", "Today's unsaved remark", "«é»"))
            assert ("# Begin here" in shown, "# Start here" in shown) == (copy == "corrected", copy != "corrected")
            expect(page.locator(TICK)).to_have_text("✓")
            assert (folder / "sketch.png").read_bytes() == bytes(range(256))
            assert MISTAKE in (folder / ".dslab-review").read_text()
            assert json.dumps(RIGHT.strip())[:-1] in (folder / ".dslab-kept-answers").read_text()
            assert "already here" in bring_back(page, file, is_laptop)
