"""Marking pages with made-up answers, and a marker who uses only the keyboard."""

from __future__ import annotations

import re
from pathlib import Path

from playwright.sync_api import Page, expect

from dslab.marks.assignment import Assignment
from dslab.marks.report_pages import _escaped_json, marking_page


def made_up(answers: int = 4, weights: tuple[float, ...] = (2, 3, 5), questions: int = 1) -> dict:
    """Returns a page's data, with so many answers to each question."""
    rows = [{"html": f"Says fact {row}.", "points": points} for row, points in enumerate(weights, 1)]
    return {
        "assignment": "quiz", "key": "key", "saved": [],
        "questions": [{"id": f"q{question}", "title": f"Question {question}", "max_points": sum(weights), "rows": rows,
                       "scheme": "first", "task": "<p>Why?</p>", "solution": "<p>Majorities overlap.</p>"}
                      for question in range(questions)],
        "answers": [{"id": f"a{number}:q{question}:v1", "question": f"q{question}", "html": "", "code": "",
                     "text": f"Text {number}. " + "Any two majorities overlap. " * 30, "words": 122, "source": ""}
                    for question in range(questions) for number in range(answers)]}


def write_page(folder: Path, data: dict) -> Path:
    empty = marking_page(Assignment("quiz", (), {}, {}, 0, ()), [], "")
    path = folder / "by-hand.html"
    path.write_text(re.sub(r'(?<=id="data">)[^<]*', lambda _: _escaped_json(data), empty), "utf-8")
    return path


class Marker:
    """Opens the page and says who is marking; without a name, takes the one that is offered."""

    def __init__(self, page: Page, path: Path, name: str = "", second: bool = False) -> None:
        self.page = page
        page.goto(path.as_uri())
        expect(page.locator("#name")).to_be_focused()
        page.keyboard.type(name)
        if second:
            self.press("Tab " * (page.locator("#questions input").count() + 3) + "Space")
        self.press("Enter")
        expect(page.locator("#answer")).to_be_focused()

    def press(self, keys: str, **shown: str) -> None:
        """Presses keys, and then expects the elements with these ids to begin with these texts."""
        for key in keys.split():
            self.page.keyboard.press(key)
        for name, text in shown.items():
            expect(self.page.locator(f"#{name}")).to_have_text(re.compile("^" + re.escape(text)))

    def write(self, key: str, text: str, /, **shown: str) -> None:
        """Fills the field that a key leads to."""
        self.press(key)
        self.page.keyboard.insert_text(text)
        self.press("Enter", **shown)

    def save(self, folder: Path) -> Path:
        with self.page.expect_download() as download:
            self.press("s")
        download.value.save_as(path := folder / download.value.suggested_filename)
        return path

    def load(self, *files: Path) -> list[str]:
        """Returns what the page says of each file."""
        self.press("l")
        self.page.locator("#file:focus").set_input_files(files)
        expect(self.page.locator("#loaded p")).to_have_count(len(files))
        lines = self.page.locator("#loaded p").all_inner_texts()
        self.press("Escape")
        expect(self.page.locator("#answer")).to_be_focused()
        return lines
