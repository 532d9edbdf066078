"""The marking page in a real browser, from the keys to the final mark."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import nbformat
import pytest
from playwright.sync_api import Browser, Page, expect

from dslab.exams.folder import Folder
from tests.browser.conftest import CHROMIUM, FLAGS
from tests.browser.marking import Marker, made_up, write_page
from tests.exams.test_class import run
from tests.exams.test_written import sheet, write

PROBLEM = """# Two leaders
Why can't a term have two leaders?
## Marking scheme
- Majorities overlap. (6)
- A server has one vote. (4)
## Solution
Two majorities share a voter.
"""
MARKUP = '</script><b class="foreign">bold</b> &amp;'
ANSWERS = {"anna": f"Quorums meet. {MARKUP}", "benno": "Each votes once.", "cleo": "No idea."}


@pytest.fixture
def exam(tmp_path: Path) -> Path:
    """The marking page of an exam of 82 points. Three students answer only its problem, and dana writes on paper."""
    (tmp_path / "class.csv").write_text("\n".join(["login", *ANSWERS, "dana"]))
    (tmp_path / "problem.md").write_text(PROBLEM)
    assert write(tmp_path, "--problems", tmp_path / "problem.md") == 0
    (tmp_path / "in").mkdir()
    for name, text in ANSWERS.items():
        notebook = nbformat.read(tmp_path / "exams" / "notebooks" / f"{name}.ipynb", 4)
        next(cell for cell in notebook.cells if cell.id == "written-13").source = text
        nbformat.write(notebook, tmp_path / "in" / f"{name}.ipynb")
    assert run("grade", tmp_path / "in", "--assignment", tmp_path / "exams", "--out", tmp_path / "out") == 0
    return tmp_path / "out" / "by-hand.html"


def mark_next(marker: Marker, keys: dict[str, str], count: int) -> None:
    """Marks answers in the page's order, with the keys that belong to their first words."""
    for _ in range(count):
        text = marker.page.locator("#text").inner_text()
        if text.startswith("Quorums"):
            marker.write("r", MARKUP, text=ANSWERS["anna"])
        marker.press(f"{keys[text.split()[0]]} Enter", said="You gave")


def final_marks(home: Path, *files: Path) -> dict[str, tuple[str, str]]:
    for file in files:
        shutil.copy(file, home / "out")
    assert run("gradebook", home / "out", home / "class.csv", "--column", "Mid", "--out", home / "mid.csv") == 0
    (home / "semester.toml").write_text('class = "class.csv"\n[[work]]\nname = "Mid"\nweight = 1\nreports = "out"\n')
    assert run("semester", home / "semester.toml", "--out", home / "final") == 0
    return {row["student"]: (row["total"], row["status"]) for row in sheet(home, "final/marks.csv")}


def test_two_markers_reach_the_final_mark_by_keyboard(browser: Browser, page: Page, exam: Path, tmp_path: Path):
    def adas_browser():
        return browser.browser_type.launch_persistent_context(tmp_path / "ada", executable_path=CHROMIUM, args=FLAGS)

    assert not any(name in exam.read_text("utf-8") for name in [*ANSWERS, "dana"])
    keys = {"Quorums": "1 2", "Each": "2", "No": "z", "There": "1"}
    with adas_browser() as context:
        mark_next(Marker(context.pages[0], exam, "Ada"), keys, 2)
    with adas_browser() as context:
        ada = Marker(context.pages[0], exam)
        ada.press("", progress="2 of 4")
        mark_next(ada, keys, 2)
        first = ada.save(tmp_path)

    bo = Marker(page, exam, "Bo", second=True)
    bo.load(first)
    expect(page.locator("#desk")).not_to_contain_text("Ada")
    bo.press("", progress="0 of 4", total="– of 10")
    mark_next(bo, keys | {"Quorums": "1"}, 4)
    code = Folder(tmp_path / "exams").entries[3]["code"]
    bo.write("g", code.lower(), code=code, total="6 of 10")
    assert final_marks(tmp_path, first, bo.save(tmp_path))["anna"][1] == "provisional"

    bo.press("d", disputes="1")
    expect(page.locator("#found")).to_contain_text("Ada: 10, Bo: 6")
    bo.press("Enter", opinions=f"Ada: 10 for rows 1, 2. {MARKUP}")
    expect(page.locator(".foreign")).to_have_count(0)
    bo.press("t ArrowDown h Enter", said="Settled at 8 of 10", disputes="0")
    expect(page.locator("#opinions")).to_contain_text("First mark: 6")
    bo.press("ArrowUp w 7 Tab 3 Enter", total="8.5 of 10")
    marks = final_marks(tmp_path, first, bo.save(tmp_path))
    for name, points in {"anna": 8.5, "benno": 3, "cleo": 0}.items():
        assert (float(marks[name][0]), marks[name][1]) == (round(100 * points / 82, 2), "final")
    for path, texts in {"final/students/anna": ["10.37"], "out/students/dana": ["7 of 10 points"],
                        "out/students/anna": ["8.5 of 10 points", "7 of 7", "1.5 of 3", MARKUP]}.items():
        page.goto((tmp_path / f"{path}.html").as_uri())
        for text in texts:
            expect(page.locator("body")).to_contain_text(text)
        expect(page.locator(".foreign")).to_have_count(0)


def test_only_a_finished_mark_counts(page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, made_up()), "Ada")
    ada.press("Enter", said="No row is ticked", place="Answer a0")
    ada.press("f ArrowRight 1 ArrowRight z Enter 3 Enter", progress="2 of 4", place="Answer a0")
    ada.press("ArrowLeft 3 Tab Enter", state="Unmarked", progress="1 of 4")
    ada.press("n u", place="Answer a3", total="5 of 10", progress="2 of 4")
    ada.write("p", "2.5", said='"2.5" is not valid', total="5 of 10")
    ada.write("", "1,5", total="6.5 of 10")
    ada.write("o", "-1", total="5.5 of 10")
    ada.press("v Enter", place="Answer a0", state="Unmarked, flagged")
    marks = json.loads(ada.save(tmp_path).read_text("utf-8"))["marks"]
    assert {name[:2]: (mark["done"], mark["rows"]) for name, mark in marks.items()} == {
        "a1": (False, [1, 0, 0]), "a2": (True, [0, 0, 0]), "a3": (True, [0.75, 0, 1])}
    expect(page.locator("#said")).to_contain_text("Still unmarked: 2. Started but not confirmed with Enter: 1.")


def test_many_rows_other_layouts_and_earlier_remarks(page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, made_up(weights=tuple(2**row for row in range(12)))), "Ada")
    ada.press("0 3 1 2 ArrowUp Space", total=f"{4 + 2048 + 1024} of")
    ada.press("1 Enter", said='"1" did not tick a row', place="Answer a0")
    for key, code in [("ч", "KeyX"), ("à", "Digit0"), ("é", "Digit2"), ("0", "Numpad0"), ("+", "Digit1")]:
        page.dispatch_event("#answer", "keydown", {"key": key, "code": code})
    ada.write("r", "Name the term.\nWhich majority?", total="3 of")
    ada.press("Enter r m a j ArrowDown Enter r ArrowDown Enter", place="Answer a1", total="– of")
    expect(page.locator("#remark")).to_have_value("Which majority?\nName the term.")
    ada.press("a Enter", progress="2 of 4")


def test_work_survives_two_tabs_another_marker_and_regrading(page: Page, tmp_path: Path):
    path = write_page(tmp_path, data := made_up(2, questions=2))
    ada = Marker(page, path, "Ada")
    tab = Marker(page.context.new_page(), path, "ADA")
    tab.press("q 3 Enter", progress="1 of 4")
    ada.press("", progress="1 of 4")
    ada.press("1 Enter 2 Enter", progress="3 of 4")
    Marker(tab.page, path, "Bo", second=True).press("z Enter", progress="1 of 4", disputes="?")
    data["answers"][1]["id"] = "a1:q0:v2"
    data["questions"][1]["scheme"] = "second"
    ada = Marker(page, write_page(tmp_path, data), "Ada")
    ada.write("g", "Text 0", progress="1 of 4", state="Unmarked")
    expect(page.locator("#outdated")).to_be_visible()
    marks = json.loads(ada.save(tmp_path).read_text("utf-8"))["marks"]
    assert {name: mark["rows"] for name, mark in marks.items()} == {
        "a0:q0:v1": [1, 0, 0], "a1:q0:v1": [0, 1, 0], "a0:q1:v1": [0, 0, 1]}
    ada.press("t Enter", said="You gave 5 of 10", progress="2 of 4")


def test_a_pile_of_papers_is_marked_by_code(page: Page, tmp_path: Path):
    data = made_up(3, questions=2)
    for answer in data["answers"]:
        answer.update(text="", code=answer["id"][:2])
    ada = Marker(page, write_page(tmp_path, data), "Ada")
    ada.press("g A 1 Enter 1 Enter a 0 Enter", code="a0", question="Question 0", progress="1 of 6")
    ada.press("2 e", code="a0", question="Question 1")
    ada.press("3 p 9")
    page.click("[data-command=finish]")
    ada.press("", said='"9" is not valid', progress="2 of 6")
    page.once("dialog", lambda dialog: dialog.accept("yes"))
    ada.press("m", said="Settled at 5")
    assert json.loads(ada.save(tmp_path).read_text("utf-8"))["marks"]["a0:q1:v1"]["settles"] == {}


def test_files_carry_the_work_when_storage_is_blocked(page: Page, tmp_path: Path):
    page.add_init_script("Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked'); } })")
    path = write_page(tmp_path, made_up())
    ada = Marker(page, path, "Ada")
    expect(page.locator("#storage-warning")).to_be_visible()
    ada.press("1 Enter 2 Enter")
    old = ada.save(tmp_path / "old")
    ada.press("ArrowLeft x Tab Enter")
    new = ada.save(tmp_path)
    text = old.read_text("utf-8")
    wrong = {"is incomplete": text[:-9], "another assignment": text.replace(': "key"', ': "other"'),
             "is damaged": text.replace("true", '"yes"'), "another version": text.replace('"schema": 1', '"schema": 2')}
    ada = Marker(page, path, "Ada")
    for reason, content in wrong.items():
        (tmp_path / "wrong.json").write_text(content)
        assert reason in ada.load(tmp_path / "wrong.json")[0]
    ada.press("", progress="0 of 4")
    ada.load(new, old)
    ada.press("", progress="1 of 4", place="Answer a1")


def test_the_parts_hold_each_answer_once(page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, made_up(60, questions=2)), "Ada")
    ada.press("i Tab Space Enter", progress="0 of 60", question="Question 1")
    parts = []
    for part in "123":
        ada.press(f"i Tab Tab Tab {part} Tab 3 Enter g")
        page.select_option("#filter", "unmarked in your share")
        parts.append(page.locator("#found code").all_inner_texts())
        ada.press("Escape")
    assert sorted(label for part in parts for label in part) == sorted(f"a{number}" for number in range(60))
    assert list(map(len, parts)) == [20, 20, 20]


@pytest.mark.needs("node")
@pytest.mark.parametrize(("theme", "width", "dialogs"), [("light", 1366, "ig?"), ("dark", 400, "lw")])
def test_axe_finds_nothing(browser: Browser, tmp_path: Path, axe: Path, theme: str, width: int, dialogs: str):
    with browser.new_context(viewport={"width": width, "height": 650}, color_scheme=theme, bypass_csp=True) as context:
        page = context.new_page()
        ada = Marker(page, write_page(tmp_path, made_up()), "Ada")
        page.add_script_tag(path=axe)
        for keys in ["1 r o k Enter Enter 2 r", *(f"Escape {key}" for key in dialogs)]:
            ada.press(keys)
            found = page.evaluate("() => axe.run({ resultTypes: ['violations'] })")["violations"]
            assert [f"{rule['id']}: {rule['nodes'][0]['html'][:160]}" for rule in found] == []
            assert page.evaluate("() => document.documentElement.scrollWidth") <= width


STORED = """() => Object.keys(localStorage).sort().filter((key) => /"(marks|weights):/.test(key))
  .map((key) => JSON.parse(localStorage[key]).record).filter((record) => record.points || record.done)"""
TYPE = """(text) => {
  for (const key of text) {
    document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
  }
}"""


def test_a_stray_sentence_changes_no_mark(page: Page, tmp_path: Path):
    page.add_init_script("Object.defineProperty(Event.prototype, 'timeStamp', { get: () => 0 })")  # no pauses
    ada = Marker(page, write_page(tmp_path, made_up()), "Ada")
    ada.press("1 Enter ArrowLeft")
    before = page.evaluate(STORED)
    for place in ("Answer a0", "Answer a1"):
        for sentence in ["bad proof", "2 of 3", "are you", "x = 1", "unclear", "why 2", "P2 fails", "zero", "3rd line",
                         "broken"]:
            page.evaluate(TYPE, sentence)
            ada.press("Enter 2 Enter Escape", said="You typed text", place=place)
            assert page.evaluate(STORED) == before, sentence
        ada.press("ArrowRight")
    page.keyboard.type("2 is ok")
    ada.press("Tab Enter", total="– of 10")
    expect(page.locator("#remark")).to_have_value("2 is ok")
    ada.press("ArrowLeft ArrowLeft a Enter 3 Escape z Enter x Enter h Enter Space Escape", place="Answer a0")
    assert page.evaluate(STORED) == before
    ada.press("a Tab Enter Enter", revised="You changed 1 finished mark: a0 from 2 to 10")
    ada.press("u", total="2 of 10")
    expect(page.locator("#revisions")).to_be_hidden()


def test_an_absent_student_is_left_out_once(page: Page, tmp_path: Path):
    data = made_up(2, questions=2)
    for answer in data["answers"][::2]:
        answer.update(text="", code="a0", blank="no notebook")
    ada = Marker(page, write_page(tmp_path, data), "Ada")
    ada.press("Delete Delete", said="This applies only to", place="Answer a1")
    ada.press("1 Enter 1 Enter", said="You gave 2 of 10. Your share is fully marked")
    assert list(json.loads(ada.save(tmp_path).read_text("utf-8"))["marks"]) == ["a1:q0:v1", "a1:q1:v1"]


def test_an_absence_is_saved_and_settles_the_student(browser: Browser, page: Page, exam: Path, tmp_path: Path):
    ada, code = Marker(page, exam, "Ada"), Folder(tmp_path / "exams").entries[-1]["code"]
    while not page.locator("#absent").is_visible():
        ada.press("ArrowRight")
    ada.press("Delete", progress="1 of 4 marked or absent")
    file = ada.save(tmp_path)
    assert json.loads(file.read_text("utf-8"))["absent"][code]["on"]
    assert final_marks(tmp_path, file)["dana"] == ("0.00", "final")
    assert "3 written answers to mark" in (tmp_path / "out" / "index.html").read_text("utf-8")
    with browser.new_context() as context:
        ben = Marker(context.new_page(), exam, "Ben")
        ben.load(file)
        ben.press("", progress="1 of 4 marked or absent")


def test_an_absence_from_an_earlier_page_reaches_the_file(page: Page, tmp_path: Path):
    data = made_up(2, questions=1)
    data["answers"][0].update(text="", code="a0", blank="no notebook")
    path = write_page(tmp_path, data)
    Marker(page, path, "Ada").press("Delete", progress="1 of 2")
    page.evaluate("""() => {
      const key = Object.keys(localStorage).find((key) => key.endsWith("absent:a0"));
      const entry = { ...JSON.parse(localStorage[key]), kind: "local", id: "absent:a0" };
      localStorage.removeItem(key);
      localStorage[key.replace("absent:", "local:absent:")] = JSON.stringify(entry);
    }""")
    assert json.loads(Marker(page, path).save(tmp_path).read_text("utf-8"))["absent"]["a0"]["on"]


def test_shares_are_even_unless_they_were_begun_otherwise(page: Page, tmp_path: Path):
    path = write_page(tmp_path, made_up(3, questions=4))
    Marker(page, path, "Ada").press("i Tab Tab Tab Tab Tab Tab 2 Enter 1 Enter", progress="1 of 6")
    page.evaluate("""() => {
      for (const key of Object.keys(localStorage)) localStorage[key] = localStorage[key].replace('"uneven":false,', '');
    }""")
    Marker(page, path).press("", progress="1 of 8", said="Your share is divided as on the earlier page")


def test_a_sketch_is_a_picture_that_runs_and_fetches_nothing(page: Page, exam: Path, tmp_path: Path):
    svg = ('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 90 60" onload="console.log(1)">'
           '<script>console.log(2)</script><style>@import "other.css";</style>'
           '<path d="M0 0L90 60" stroke="#fff"/></svg>')
    notebook = nbformat.read(path := tmp_path / "in" / "anna.ipynb", 4)
    cell = next(cell for cell in notebook.cells if cell.id == "written-13")
    cell.update(source="![](attachment:a.svg)", attachments={"a.svg": {"image/svg+xml": svg}})
    nbformat.write(notebook, path)
    assert run("grade", tmp_path / "in", "--assignment", tmp_path / "exams", "--out", tmp_path / "out") == 0
    seen = []
    page.on("console", lambda message: seen.append(message.text))
    page.on("request", lambda request: seen.append(request.url))
    ada = Marker(page, exam, "Ada")
    ada.write("g", "Sketch")
    expect(page.locator("#text img.light-ink")).to_be_visible()
    assert seen == [exam.as_uri()]
    ada.press("a Enter")
    assert final_marks(tmp_path, ada.save(tmp_path))["anna"][1] == "final"
