"""The page of an exam neither loses a new answer nor lets an old one be handed in, and it loads a saved notebook."""

import json

import pytest
from playwright.sync_api import expect

from dslab.common.limits import SAVED_EXAM_BYTES
from dslab.exams import notebook, pages
from dslab.grading.reading.hand_in_file import read_notebook

from .accessibility import axe_violations

pytestmark = pytest.mark.slow
NOON = 1_800_000_000 - 1_800_000_000 % 86_400 + 12 * 3_600  # seconds
EXAM = {"title": "Midterm exam", "student": "Anna Ek", "code": "0123456789ab", "minutes": 90, "questions": [{
    "title": "Sums", "minutes": 5, "story": [], "parts": [
        {"form": "number", "prompt": "How many?", "options": []},
        {"form": "number", "prompt": "How much?", "options": []},
        {"form": "several", "prompt": "Which?", "options": ["x", "y", "z"]}]}]}
BLOCKED = 'Object.defineProperty(window, "localStorage", { get() { throw new Error("blocked"); } });'
FILL_UP = """() => {
  for (let size = 1 << 22, name = 0; size >= 1; name++) {
    try { localStorage.setItem(name, "x".repeat(size)); } catch { size >>= 1; }
  }
  let text = localStorage.getItem(0) ?? localStorage.getItem(1);
  try { for (;;) localStorage.setItem(0, text += "x"); } catch {}
}"""


class Tab:
    """The page in one tab; `asked` has the dialogs that the browser has shown."""

    def __init__(self, context, path):
        self.page, self.asked, self.errors = context.new_page(), [], []
        self.page.on("dialog", lambda dialog: (self.asked.append(dialog.type), dialog.accept()))
        self.page.on("pageerror", lambda error: self.errors.append(error))
        self.page.goto(path.as_uri())

    def press(self, name):
        self.page.get_by_role("button", name=name).first.click()
        return self

    def write(self, **answers):
        for letter, text in answers.items():
            self.page.locator(f'[name="1{letter}"]').fill(text)
        return self

    def has(self, **answers):
        for letter, text in answers.items():
            expect(self.page.locator(f'[name="1{letter}"]')).to_have_value(text)

    def says(self, line, text):
        expect(self.page.locator(f".{line}")).to_contain_text(text)

    def save(self, folder):
        with self.page.expect_download() as download:
            self.press("Save the notebook")
        download.value.save_as(path := folder / download.value.suggested_filename)
        return path

    def load(self, path):
        with self.page.expect_file_chooser() as chooser:
            self.press("Load a notebook")
        chooser.value.set_files(path)
        return self


@pytest.fixture
def computer(browser, tmp_path):
    """Makes a browser with its own storage, so many minutes after noon; that is a function which opens a tab."""
    (path := tmp_path / "anna.html").write_text(pages.exam_page(EXAM, "midterm-anna.ipynb"), encoding="utf-8")
    contexts, tabs = [], []

    def make(minutes=0, script=""):
        contexts.append(context := browser.new_context(timezone_id="UTC"))
        context.clock.set_fixed_time(NOON + 60 * minutes)
        context.add_init_script(script)
        return lambda: tabs.append(Tab(context, path)) or tabs[-1]

    yield make
    for context in contexts:
        context.close()
    assert [error for tab in tabs for error in tab.errors] == []


def written(path):
    return {name: texts[-1] for name, texts in notebook.written_in(read_notebook(path)).items()}


def test_a_reload_remembers_the_save_and_each_save_has_its_own_name(computer, tmp_path):
    tab = computer()().press("Start").write(a="1")
    first = tab.save(tmp_path)
    tab.page.reload()
    tab.says("news", f"Your answers are in the file {first.name}")
    assert tab.asked == []
    tab.write(a="2").says("news", "Save the notebook again")
    tab.page.reload()
    tab.says("news", "Save the notebook again")
    assert tab.asked == ["beforeunload"]
    second = tab.save(tmp_path)
    tab.says("news", second.name)
    assert (first.name, second.name) == ("midterm-anna-at-12-00-00.ipynb", "midterm-anna-at-12-00-01.ipynb")
    assert (written(first), written(second)) == ({"1a": "1"}, {"1a": "2"})


def test_time_that_is_up_hides_no_warning(computer, tmp_path):
    tab = computer()().press("Start").write(a="1")
    tab.page.clock.set_fixed_time(NOON + 91 * 60)
    tab.page.reload()
    tab.says("news", "Your time is up. Save the notebook and hand it in now.")
    assert tab.asked == ["beforeunload"]
    name = tab.save(tmp_path).name
    tab.says("news", f"Your time is up. Your answers are in the file {name}. Hand in that file now.")
    tab.write(a="").says("news", "Your time is up. Your answers have changed")


@pytest.mark.parametrize("script", ["", BLOCKED, "delete window.BroadcastChannel"], ids=["usual", "blocked", "stored"])
def test_two_tabs_save_the_answers_of_both(computer, tmp_path, script):
    tab = computer(script=script)
    one = tab().press("Start").write(a="1")
    other = tab()
    other.has(a="1")
    other.write(b="2").page.clock.set_fixed_time(NOON - 600)  # somebody sets the computer's clock back
    other.write(a="3")
    one.has(a="3", b="2")
    saved = one.save(tmp_path)
    other.says("news", saved.name)
    other.write(b="4")
    one.says("news", "Save the notebook again")
    assert written(saved) == {"1a": "3", "1b": "2"}


def test_blocked_storage_is_said_at_once_and_all_the_time(computer, tmp_path):
    tab = computer(script=BLOCKED)()
    tab.says("warning", "cannot store your answers")
    expect(tab.page.get_by_text("It stores your answers")).to_be_hidden()
    tab.press("Start").write(a="1").page.clock.set_fixed_time(NOON + 600)
    tab.page.reload()
    tab.has(a="1")
    tab.says("clock", "80:00")
    tab.save(tmp_path)
    tab.says("warning", "cannot store your answers")
    assert tab.asked == ["beforeunload"]


def test_storage_that_fills_up_keeps_the_room_of_the_exam(computer):
    tab = computer()
    first = tab().press("Start")
    first.page.evaluate(FILL_UP)
    first.write(a="1" * 60).page.close()
    second = tab()
    second.has(a="1" * 60)
    expect(second.page.locator(".warning")).to_be_empty()


def test_answers_that_were_stored_before_it_failed_do_not_return(computer, tmp_path):
    tab = computer()().press("Start").write(a="1")
    tab.page.context.add_init_script(full := 'void (Storage.prototype.setItem = () => { throw new Error("full"); })')
    tab.page.evaluate(full)
    tab.write(a="2").says("warning", "cannot store your answers")
    tab.page.reload()
    tab.says("warning", "the latest ones may be missing")
    assert written(tab.save(tmp_path)) == {"1a": "2"}


@pytest.mark.parametrize(("stored", "answer"), [(json.dumps({"started": NOON * 1000, "answers": {"1a": "7"}}), "7"),
                                                ('{"answers": 5, "started": "x", "saved": 1', "")])
def test_what_an_earlier_page_has_stored_is_kept_and_nonsense_is_not(computer, stored, answer):
    tab = computer(script=f"localStorage.setItem('dslab-exam-{EXAM['code']}', {json.dumps(stored)})")()
    tab.has(a=answer)
    expect(tab.page.locator(".warning")).to_be_empty()


@pytest.mark.parametrize("starts_again", [False, True])
def test_a_second_copy_goes_on_from_the_notebook_with_the_first_clock(computer, tmp_path, starts_again):
    first = computer()().press("Start").write(a="1")
    first.page.locator('[value="B"]').check()
    saved, copy = first.save(tmp_path), computer(minutes=30)()
    if starts_again:
        copy.press("Start").write(b="2")
    copy.load(saved).says("done", "Loaded 2 answers")
    copy.says("clock", "60:00")
    copy.says("news", "Save the notebook again" if starts_again else saved.name)
    assert written(copy.save(tmp_path)) == {"1a": "1", "1c": "B"} | ({"1b": "2"} if starts_again else {})


def test_an_older_file_replaces_answers_only_if_the_student_says_so(computer, tmp_path, axe):
    tab = computer()().press("Start").write(a="1", b="2")
    old = tab.save(tmp_path)
    tab.page.clock.set_fixed_time(NOON + 600)
    new = tab.write(a="3", b="").save(tmp_path)
    tab.load(old).says("times", "was saved at 12:00:00. The answers on this page last changed at 12:10:00.")
    expect(tab.page.locator("dialog td")).to_have_text(["1a", "3", "1", "1b", "no answer", "2"])
    tab.page.evaluate(axe.read_text("utf-8"))
    assert axe_violations(tab.page, "main") == []
    tab.page.keyboard.press("Escape")
    tab.says("done", "Nothing was loaded")
    tab.load(old).press("Keep those").says("done", "Loaded 0 answers")
    tab.has(a="3", b="")
    tab.says("news", new.name)
    tab.load(old).press("Use those").has(a="1", b="2")
    tab.says("news", "Save the notebook again")
    tab.says("clock", "80:00")


def test_answers_from_a_file_are_as_old_as_that_file(computer, tmp_path):
    tab = computer()().press("Start").write(a="1")
    old = tab.save(tmp_path)
    tab.page.clock.set_fixed_time(NOON + 600)
    new, copy = tab.write(a="2").save(tmp_path), computer(minutes=30)()
    copy.load(old).says("done", "If you have a more recent file")
    copy.load(new).says("times", "was saved at 12:10:00. The answers on this page last changed at 12:00:00.")
    copy.press("Use those").says("news", new.name)


def test_a_wrong_or_damaged_file_changes_nothing(computer, tmp_path):
    tab = computer()().press("Start").write(a="1")
    text = tab.save(tmp_path).read_text("utf-8")
    tab.write(a="2")
    for name, data, said in [
        ("other", text.replace(EXAM["code"], "b" * 12), "does not belong to your exam"),
        ("cut", text[:-40], "is damaged"), ("empty", "", "is damaged"), ("null", "null", "is damaged"),
        ("odd", '{"cells": [null, {"source": [1]}], "metadata": 3}', "does not belong to your exam"),
        ("blank", json.dumps(notebook.notebook_of(EXAM)), "contains no readable answers"),
        ("<img src=x>", text + " " * SAVED_EXAM_BYTES, "is too large"),
    ]:
        (path := tmp_path / name).write_text(data, encoding="utf-8")
        tab.load(path).says("done", f"Nothing was loaded, because {name} {said}")
        tab.has(a="2")


def test_a_notebook_from_jupyter_is_read_as_the_grader_reads_it_and_text_stays_text(computer, tmp_path):
    one = notebook.notebook_of(EXAM) | {"metadata": {"dslab": {"started": 2 * NOON * 1000}}}
    one["cells"][2]["source"] = ['answer_1a = "4"\r\n', "Answer_1A: “12”;  # 5\n", "answer_1b = '<b>x</b>'\n",
                                 'answer_1c = "perhaps"\n', 'answer_9z = "1"']
    (path := tmp_path / "<i>.ipynb").write_text(json.dumps(one), encoding="utf-8-sig")
    tab = computer()().press("Start").write(b="2")
    tab.page.clock.set_fixed_time(NOON + 600)
    tab.load(path).says("times", "<i>.ipynb does not say when it was saved")
    expect(tab.page.locator("dialog td")).to_have_text(["1b", "2", "<b>x</b>"])
    tab.press("Use those").says("done", "The page could not read the answer to 1c.")
    tab.has(a=written(path)["1a"], b="<b>x</b>")
    tab.says("clock", "80:00")
    tab.says("news", "Save the notebook again")
