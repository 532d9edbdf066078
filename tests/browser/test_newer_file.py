"""No file command of JupyterLab lets a tab overwrite a file that has changed on disk, even after *Cancel*."""

import os
import uuid

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook

from .assertions import expect
from .conftest import IS_EMPTY, OPEN
from .test_verdicts import READY

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]
CHOOSE = "Choose which version to keep"
METADATA = {
    "kernelspec": {"name": "python3", "display_name": "Python 3", "language": "python"},
    "dslab": {"kind": "student", "name": "mine", "checks": ["mine-check"]},  # so that it can be handed in
}
START = "([command, args]) => { jupyterapp.commands.execute(command, args).catch(() => {}); }"
KEEP_CONTEXT = "() => { window.context = jupyterapp.shell.currentWidget.context; }"
TYPE = "(text) => context.model.sharedModel.cells[0].setSource(text)"
SAVE = "() => context.save().then(() => 'saved', () => 'refused')"
DISPOSE = "() => [...jupyterapp.shell.widgets('main')].forEach((widget) => widget.context && widget.dispose())"


class Tab:
    """A notebook with unsaved changes, in a folder of its own."""

    def __init__(self, page, url, home):
        self.page, self.root = page, home / "notebooks"
        self.folder = self.root / uuid.uuid4().hex
        self.file = self.folder / "work" / "mine.ipynb"
        (self.file.parent / "below").mkdir(parents=True)
        self.write("# first")
        self.dialog = page.locator(".jp-Dialog")
        self.notice = page.locator(".Toastify__toast", has_text="has changed on disk")
        if page.url.startswith(url) and page.evaluate(IS_EMPTY):
            page.evaluate(OPEN, self.path)
        else:
            page.goto(f"{url}/lab/workspaces/{self.folder.name}/tree/{self.path}")
        page.evaluate(READY)
        page.evaluate(KEEP_CONTEXT)
        page.evaluate(TYPE, "# in the tab")

    @property
    def path(self):
        return self.file.relative_to(self.root).as_posix()

    def write(self, text):
        nbformat.write(new_notebook(cells=[new_code_cell(text)], metadata=METADATA), self.file)

    def on_disk(self):
        return nbformat.read(self.file, 4).cells[0].source

    def start(self, command, **arguments):
        self.page.evaluate(START, [command, arguments])

    def press(self, label):
        button = self.dialog.get_by_role("button").filter(has_text=label).element_handle()
        button.click()
        button.wait_for_element_state("hidden")

    def choose(self, label):
        assert self.page.evaluate(SAVE) == "refused"
        expect(self.notice).to_have_count(1)
        used = self.page.locator(f'[id="{self.notice.get_attribute("id")}"]')
        used.get_by_role("button", name=CHOOSE).click()
        self.press(label)
        expect(used).to_have_count(0)  # this notice slides away, and after "Cancel" a new one comes

    def listed(self, file):
        """Show a file in the file browser, and return its row."""
        self.start("filebrowser:go-to-path", path=file.parent.relative_to(self.root).as_posix())
        return self.page.locator(".jp-DirListing-item:visible", has=self.page.get_by_text(file.name, exact=True))

    def follow(self, file):
        self.file = file
        self.page.wait_for_function("(path) => context.path === path", arg=self.path)


@pytest.fixture
def tab(page, lab_url, lab_home, run_notebook):
    """Asking for `run_notebook` lets these tests share a page."""
    tab = Tab(page, lab_url, lab_home)
    yield tab
    page.evaluate("() => jupyterapp.serviceManager.sessions.shutdownAll()")
    page.evaluate(DISPOSE)


def rename_in_the_dialog(tab):
    tab.dialog.locator("input").fill("new.ipynb")
    tab.press("Rename")
    tab.follow(tab.file.with_stem("new"))


def rename_from_the_tab(tab):
    tab.page.locator(".lm-DockPanel-tabBar .lm-TabBar-tab", has_text="mine.ipynb").click(button="right")
    tab.page.get_by_role("menuitem", name="Rename Notebook").click()
    rename_in_the_dialog(tab)


def rename_from_the_menu(tab):
    tab.page.get_by_role("menuitem", name="File", exact=True).click()
    tab.page.get_by_role("menuitem", name="Rename Notebook").click()
    rename_in_the_dialog(tab)


def rename_in_the_browser(tab, file, name):
    tab.listed(file).click(button="right")
    tab.page.locator(".lm-Menu-item[data-command='filebrowser:rename']").click()
    tab.page.locator(".jp-DirListing-editor").fill(name)
    tab.page.keyboard.press("Enter")


def rename_the_file(tab):
    rename_in_the_browser(tab, tab.file, "new.ipynb")
    tab.follow(tab.file.with_stem("new"))


def rename_the_folder(tab):
    rename_in_the_browser(tab, tab.file.parent, "new")
    tab.follow(tab.folder / "new" / tab.file.name)


def move(tab):
    below = tab.file.with_name("below")
    tab.listed(tab.file).drag_to(tab.listed(below), steps=5)
    tab.follow(below / tab.file.name)


def duplicate(tab):
    tab.start("docmanager:duplicate")
    expect(tab.listed(tab.file.with_stem("mine-Copy1"))).to_be_visible()


def save(tab):
    tab.start("docmanager:save")


def save_all(tab):
    tab.start("docmanager:save-all")


def save_as_itself(tab):
    tab.start("docmanager:save-as")
    tab.press("Save")


def save_as_a_copy(tab):
    copy = tab.file.with_stem("copy")
    tab.start("docmanager:save-as")
    tab.dialog.locator("input").fill(copy.relative_to(tab.root).as_posix())
    tab.press("Save")
    tab.press("Save")  # JupyterLab then tries to close the original
    assert "# in the tab" in copy.read_text("utf-8")


def revert_to_the_checkpoint(tab):
    tab.start("docmanager:restore-checkpoint")
    tab.press("Revert")
    expect(tab.dialog).to_contain_text("reverting would overwrite that version")
    tab.page.keyboard.press("Escape")


def decline_to_reload(tab):
    tab.start("docmanager:reload")
    tab.press("Cancel")


def download(tab):
    with tab.page.expect_download():
        tab.start("docmanager:download")


def export(tab):
    tab.start("notebook:export-to-format", format="markdown")


def close(tab):
    tab.start("application:close")
    tab.press("Save")


def open_a_second_view(tab):
    tab.start("docmanager:clone")
    expect(tab.page.locator(".jp-NotebookPanel:visible")).to_have_count(2)


def hand_in(tab):
    tab.start("dslab:hand-in")
    dialog = tab.page.locator("dialog.dslab-hand-in")
    expect(dialog).to_contain_text(f"not checked, because {tab.path} changed on disk")
    expect(dialog).to_contain_text(CHOOSE)
    expect(dialog).not_to_contain_text("try again")
    dialog.get_by_role("button", name="Close").click()


COMMANDS = [
    rename_from_the_tab,
    rename_from_the_menu,
    rename_the_file,
    rename_the_folder,
    move,
    duplicate,
    save,
    save_all,
    save_as_itself,
    save_as_a_copy,
    revert_to_the_checkpoint,
    decline_to_reload,
    download,
    export,
    close,
    open_a_second_view,
    hand_in,
]


@pytest.mark.parametrize("command", COMMANDS)
def test_the_newer_file_stays_until_the_student_chooses(tab, command):
    tab.write("# newer")
    tab.choose("Cancel")
    command(tab)
    expect(tab.notice).to_contain_text(tab.path)
    tab.choose("Cancel")
    assert tab.on_disk() == "# newer"

    tab.choose("Overwrite")
    assert tab.page.evaluate(SAVE) == "saved"
    assert tab.on_disk() == "# in the tab"
    expect(tab.notice).to_have_count(0)


def test_a_change_that_the_tab_has_not_noticed_outlasts_a_rename_and_can_be_loaded(tab):
    tab.write("# newer")
    rename_from_the_menu(tab)
    tab.choose("Reload")
    assert tab.page.evaluate(SAVE) == "saved"
    assert tab.on_disk() == "# newer"


def test_after_overwriting_once_the_student_is_asked_again_even_about_a_file_with_an_old_date(tab):
    """JupyterLab forgets the file's hash when it overwrites, and unpacking an archive brings back old dates."""
    tab.write("# newer")
    tab.choose("Overwrite")
    tab.page.wait_for_function("() => !context.model.dirty")
    tab.write("# unpacked")
    os.utime(tab.file, (1e9, 1e9))
    tab.choose("Cancel")
    assert tab.on_disk() == "# unpacked"


def test_an_unchanged_file_can_be_renamed_moved_and_reverted_without_a_notice(tab):
    for command in (rename_the_file, rename_the_folder, move):
        command(tab)
        tab.page.evaluate(TYPE, f"# {command.__name__}")
        assert tab.page.evaluate(SAVE) == "saved"
        assert tab.on_disk() == f"# {command.__name__}"
    tab.start("docmanager:restore-checkpoint")
    tab.press("Revert")
    expect(tab.page.locator(".jp-Cell:visible")).to_contain_text("# first")
    assert tab.page.evaluate(SAVE) == "saved"
    expect(tab.notice).to_have_count(0)
