"""Tutors review failed code in the marking page, in a real browser."""

from __future__ import annotations

import json
import re
import zipfile
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.browser.marking import Marker, made_up, write_page
from tests.browser.test_marking import MARKUP
from tests.semester import test_week
from tests.semester.test_week import RIGHT, SEMESTER, add_to_zip, mark_sheet, notebook, points, write

week = test_week.week
REPORTS = Path("graded/sums")
CODE = {
    "Anna": "def add(a, b):\n    return a - b",
    "Benno": f"def add(a, b):\n    return a * b  # {MARKUP}",
    "Cleo": "def add(a, b):\n    return 0",
    "Dana": f"def add(a, b):\n    raise ValueError({MARKUP!r})",
    "Emil": "def add(a, b):\n    return a + c",
    "Fay": RIGHT,
}


def with_code(written: int, **groups: list[int]) -> dict:
    """Returns a page's data, with so many written answers, and each group's automatic points out of 10."""
    data = made_up(written)
    question = {"id": "add", "title": "add", "max_points": 10, "scheme": "code", "task": "", "solution": "", "rows": []}
    data["questions"].append(question | {"optional": True})
    failure = {"title": "Adds", "words": "wrong", "message": MARKUP, "call": "add(1, 2)", "got": "4", "wanted": "3"}
    blank = {"question": "add", "text": "", "html": "", "code": "", "words": 0, "source": CODE["Benno"]}
    for group, automatic in groups.items():
        for place, earned in enumerate(automatic):
            own = {"id": f"{group}{place}:code:v1", "group": group, "automatic": earned}
            data["answers"].append(blank | own | {"failures": [failure | {"line": 2}]})
    return data


def decisions(marker: Marker, folder: Path) -> dict[str, tuple[float, str]]:
    marks = json.loads(marker.save(folder).read_text("utf-8"))["marks"]
    return {name.partition(":")[0]: (mark["other"], mark["remark"]) for name, mark in marks.items() if mark["done"]}


def test_two_tutors_points_and_remarks_reach_the_feedback_and_the_upload(browser: Browser, page: Page, week):
    """The code is worth 6 points, and everybody gets 4 for the written answer. Nobody reviews Emil's code."""
    write("semester.toml", SEMESTER)
    write("class.csv", "Name,Email\n" + "".join(f"{name},{name}@example.org\n" for name in CODE))
    worksheet = ["Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)"]
    for number, (name, code) in enumerate(CODE.items(), 1):
        worksheet.append(f'Participant {number},{name},{name}@example.org,,10,"Friday, 30 October 2026, 2:00 PM"')
        add_to_zip(f"{name}_{number}_assignsubmission_file/sums.ipynb", notebook(code))
    write("worksheet.csv", "\n".join(worksheet))
    week("sums all.zip --gradebook worksheet.csv")
    mark_sheet(REPORTS / "by-hand.csv", 4)
    week("sums all.zip")
    assert points("Grade") == ["4", "4", "4", "4", "4", "10"]

    given = {"Anna": ("4.5", "Check the sign."), "Benno": ("3", f"Why {MARKUP}?")}
    given |= {"Cleo": ("1", "This is a constant."), "Dana": ("0", "This does not try to add.")}
    seen = []
    for part, tutor in enumerate(["Ada", "Bo"], 1):
        with browser.new_context() as context:
            marker = Marker(context.new_page(), (REPORTS / "by-hand.html").resolve(), tutor)
            marker.press(f"i Tab Space Tab Tab {part} Tab 2 Enter", progress="No written answers")
            seen.append(set())
            for _ in range(int(marker.page.locator("#reviewed").inner_text().split()[2])):
                shown = marker.page.locator(".listing .row > :last-child").all_text_contents()
                (name,) = (name for name, code in CODE.items() if code.split("\n") == shown)
                seen[-1].add(name)
                expect(marker.page.locator(".foreign")).to_have_count(0)
                if name not in given:
                    marker.press("ArrowRight")
                    continue
                marker.write("p", given[name][0])
                marker.write("r", given[name][1])
                marker.press("Enter", said=f"You gave {given[name][0]} of 6")
            marker.save(REPORTS.resolve())
    assert seen == [{"Anna", "Benno", "Cleo"}, {"Dana", "Emil"}]

    week("sums all.zip")
    assert points("Grade") == ["8.5", "7", "5", "4", "4", "10"]
    with zipfile.ZipFile(REPORTS / "moodle-feedback.zip") as archive:
        feedback = {name.partition("_")[0]: archive.read(name).decode() for name in archive.namelist()}
    for name, total in zip(CODE, points("Grade"), strict=True):
        page.set_content(feedback[name])
        text = page.locator("body").inner_text()
        assert f"{total} of 10 points" in text
        assert {student for student, (_, remark) in given.items() if remark in text} == {name} & given.keys()
        expect(page.locator(".foreign")).to_have_count(0)


def test_code_is_optional_and_keeps_its_points_unless_others_are_typed(page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, with_code(1, sign=[4, 4, 4, 4])), "Ada")
    ada.press("1 Enter", progress="1 of 1 marked", reviewed="0 of 4", place="Answer a0")
    expect(page.locator("#said")).to_contain_text("fully marked. If you wish, press K")
    ada.press("k", state="Not reviewed", total="4 of 10", about="1 of 4 with this failure")
    expect(page.locator(".row.marked")).to_have_text("2" + CODE["Benno"].split("\n")[1])
    expect(page.locator("#failure")).to_contain_text(MARKUP)
    expect(page.locator(".foreign")).to_have_count(0)
    ada.write("r", "Nearly.")
    ada.press("Enter 0 Enter", total="0 of 10", automatic="The checks gave 4 points. Your mark is lower.")
    ada.press("Enter 1 1 Enter", said='"11" is not valid', total="4 of 10")
    ada.press("7 . 5 Enter Enter w", said="An exercise has no rows", reviewed="3 of 4")
    assert decisions(ada, tmp_path) == {"a0": (0, ""), "sign0": (4, "Nearly."), "sign1": (0, ""), "sign2": (7.5, "")}
    expect(page.locator("#said")).not_to_contain_text("unmarked")


def test_one_key_repeats_the_last_mark_for_one_answer(page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, with_code(0, sign=[0, 0, 0], loop=[8])), "Ada")
    ada.press("b Escape", said="You have not marked another answer")  # A quick B and R would count as a word.
    ada.write("r", "Check the sign.")
    ada.press("5 Enter Enter")
    page.keyboard.down("b")
    page.keyboard.down("b")  # A key that is held down must not mark answers that nobody has read.
    page.keyboard.up("b")
    ada.press("", place="Answer sign2", reviewed="2 of 4")
    ada.press("b", said="You gave 5 of 10. This answer fails in a different way.")
    ada.press("b", said="Your last mark, 5, is below", total="8 of 10", state="Not reviewed")
    assert decisions(ada, tmp_path) == dict.fromkeys(["sign0", "sign1", "sign2"], (5, "Check the sign."))


def test_shares_keep_groups_whole_and_divide_written_answers_as_without_code(page: Page, tmp_path: Path):
    sizes = {"sign": 5, "loop": 3, "name": 2, "type": 1, "zero": 1}
    data = with_code(4, **{group: [0] * size for group, size in sizes.items()})
    ada, parts = Marker(page, write_page(tmp_path, data), "Ada"), []
    for part, written in zip("123", "211", strict=True):
        ada.press(f"i Tab Tab Tab {part} Tab 3 Enter g", progress=f"0 of {written} marked")
        page.select_option("#filter", "code not reviewed in your share")
        parts.append([label[:-1] for label in page.locator("#found code").all_inner_texts()])
        ada.press("Escape")
    assert parts == [["sign"] * 5, ["loop"] * 3 + ["zero"], ["name"] * 2 + ["type"]]


def test_a_lapsed_mark_is_shown_until_the_new_code_is_marked(browser: Browser, page: Page, tmp_path: Path):
    ada = Marker(page, write_page(tmp_path, data := with_code(0, sign=[1, 1])), "Ada")
    ada.write("r", MARKUP)
    ada.press("5 Enter Enter b", reviewed="2 of 2")
    file = ada.save(tmp_path)
    data["answers"][1]["id"] = "sign1:code:v2"
    path = write_page(tmp_path, data)
    with browser.new_context() as context:
        bo = Marker(context.new_page(), path, "Bo")
        bo.load(file)
        for marker in (bo, Marker(page, path, "Ada")):
            marker.press("", reviewed="1 of 2, 1 lapsed", state="Mark lapsed", total="1 of 10")
            expect(marker.page.locator("#lapsed")).to_have_text(re.compile(f"Ada's mark of 5 .*{re.escape(MARKUP)}"))
            marker.press("6 Enter Enter", reviewed="2 of 2", state="Marked")
            expect(marker.page.locator("#lapsed")).to_be_empty()


def test_tutors_settle_a_disagreement_about_code(page: Page, tmp_path: Path):
    path = write_page(tmp_path, with_code(0, sign=[1]))
    Marker(page, path, "Ada").press("5 Enter Enter")
    bo = Marker(page, path, "Bo", second=True)
    bo.press("3 Enter Enter d Enter", disputes="1", opinions="Ada: 5 for the code.")
    bo.press("t Enter", said="Settled at 5 of 10", disputes="0")


@pytest.mark.needs("node")
@pytest.mark.parametrize(("theme", "width"), [("light", 1366), ("dark", 400)])
def test_axe_finds_nothing_beside_code(browser: Browser, tmp_path: Path, axe: Path, theme: str, width: int):
    with browser.new_context(viewport={"width": width, "height": 650}, color_scheme=theme, bypass_csp=True) as context:
        Marker(page := context.new_page(), write_page(tmp_path, with_code(0, sign=[1])), "Ada")
        page.add_script_tag(path=axe)
        found = page.evaluate("() => axe.run({ resultTypes: ['violations'] })")["violations"]
        assert [f"{rule['id']}: {rule['nodes'][0]['html'][:160]}" for rule in found] == []
        assert page.evaluate("() => document.documentElement.scrollWidth") <= width
