"""A quiz on a student's own code in a real browser: its page, its paper, and the pages with its keys."""

import re

import nbformat
import pytest

from dslab.exams.marking import marked
from dslab.grading.reading.hand_in_file import read_notebook
from tests.exams.quiz.sheets import HOSTILE, KEYS, QUORUM, RAFT, drawn, student, write

from .accessibility import axe_violations
from .assertions import expect

LINES = 600
SMALLEST_TYPE = """() => Math.min(...[...document.querySelectorAll("main *")]
  .filter((element) => [...element.childNodes].some((node) => node.data?.trim()) && element.checkVisibility())
  .map((element) => parseFloat(getComputedStyle(element).fontSize) * element.currentCSSZoom * 72 / 96))"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Ann's questions are around a page long, where other exams shrink, and her code has very long lines."""
    raft, files = drawn(RAFT, line=HOSTILE)
    messages = ["Entry(term=1, command='x=1'), " * count for count in (22, 30, 45)]
    raft["questions"] = [drawn(RAFT, message=message, line=HOSTILE)[0]["questions"][0] for message in messages]
    helpers = "\n".join(f"value = {'x' * (number % 9 * 30)}" for number in range(LINES))
    students = {student("ann"): [(raft, {"helpers.py": helpers} | files), drawn(QUORUM, 1)]}
    return write(tmp_path_factory.mktemp("quiz"), students)


def test_quiz_is_sat_with_the_keyboard_and_the_code_beside_it(page, folder):
    page.set_viewport_size({"width": 1366, "height": 650})
    page.goto((folder.path / "pages/ann.html").as_uri())
    page.get_by_text("Start the exam").press("Enter")
    for number, key in zip((5, 6, 7), KEYS, strict=True):
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        expect(page.locator(f'[data-file="answer.py"] [data-number="{number}"][aria-current]')).to_be_in_viewport()
        expect(page.locator(":focus")).to_be_in_viewport()
        page.keyboard.press("Tab")
        page.keyboard.type(str(key))
    with page.expect_download() as download:
        page.get_by_role("button", name="Save the notebook").first.press("Enter")
    given, _ = marked(folder.exam(folder.entries[0]), read_notebook(download.value.path()))
    assert [question["points"] for question in given] == [6, 0, 0, 0, 0]


@pytest.mark.parametrize("scheme", ["light", "dark"])
@pytest.mark.parametrize("name", ["pages/ann.html", "keys/tutors/ann.html"])
def test_pages_are_accessible_and_fit_a_phone(page, tmp_path, axe, name, scheme):
    write(tmp_path, {student("ann"): [drawn(RAFT, 2, line=HOSTILE)]}, [RAFT])
    page.emulate_media(color_scheme=scheme)
    page.set_viewport_size({"width": 360, "height": 700})
    page.goto((tmp_path / name).as_uri())
    for button in page.get_by_text("Start the exam").all():
        button.click()
    page.evaluate(axe.read_text("utf-8"))
    assert axe_violations(page, "main") == []
    assert page.evaluate("document.documentElement.scrollWidth") == 360


def test_jupyterlab_shows_student_text_literally(page, folder, write_notebook, run_notebook):
    cells = nbformat.read(folder.path / "notebooks/ann.ipynb", 4).cells
    write_notebook("quiz.ipynb", *cells[1:3])
    run_notebook("quiz.ipynb")
    shown = HOSTILE.replace("\u202e\0", "⟨U+202E⟩⟨U+0000⟩")
    expect(page.locator(".jp-MarkdownOutput li code").nth(3)).to_have_text(shown)
    expect(page.locator(".jp-MarkdownOutput tbody tr")).to_have_count(4)


def test_paper_has_every_line_in_at_least_8_points(page, folder):
    page.emulate_media(media="print")
    page.set_viewport_size({"width": 672, "height": 941})  # what A4 and Letter both have inside the margins
    page.goto((folder.path / "print.html").as_uri())
    assert page.locator(".leaf .code").count() == LINES + 2 * 5
    assert page.evaluate(SMALLEST_TYPE) > 7.99
    assert page.evaluate("document.documentElement.scrollWidth") == 672
    numbered = page.locator(".footer").count()
    assert [len(re.findall(rb"/Type /Page\b", page.pdf(format=size))) for size in ("A4", "Letter")] == [numbered] * 2
