"""The page of first answers shows the course's text as a notebook does, and a student's text as it was typed."""

import json
import re
from dataclasses import replace
from html import unescape

import pytest

from dslab import Lab, at
from dslab.protocols import raft
from dslab.week.answers.page import MOST_SHEETS, answers_page
from dslab.week.answers.prose import cell_html, phrase_html
from dslab.week.answers.results import ClassAnswers, Question, Result, Row, Tally
from tests.places import ROOT

CELLS = {
    cell["id"]: "".join(cell["source"])
    for notebook in sorted(ROOT.glob("notebooks/*.ipynb"))
    for cell in json.loads(notebook.read_bytes())["cells"]
}
MARKUP = ["<script>alert(1)</script>", '"><img src=x onerror=alert(1)>', "**$x^2$** [a](b) &amp; {{ 1 + 1 }}"]


def prediction():
    def lab():
        return Lab(raft.cluster(3), until=900, schedule=[at(400, "crash", node="n1")], title="A crash")

    rows = {Row("Yes", True, "Two are a majority."): 25, Row("No", why="Count.", belief="All must vote."): 29}
    question = Question("crash", "2.3", "A crash", "Can two elect a leader?", options=("Yes", "No"), lab=lab)
    return Result(question, [Tally("", rows)], wrong_but_sure=7)


def problem(name="commit-problem-replace"):
    rows = {Row("`False`", True): 30, **{Row(f"`{text}`", is_foreseen=False): 3 for text in MARKUP}, Row(): 2}
    question = Question(name, "2.4", "Problem 1", CELLS[name], solution=CELLS[f"{name}-solution"])
    return Result(question, [Tally("whether n1 may commit", rows)])


def page_of(*results):
    return answers_page(ClassAnswers("02-consensus", "Consensus", list(results), "54 uploads have answers."))


def test_the_ranking_counts_the_hardest_blank_and_has_no_percentages():
    easy = Tally("easy", {Row("1", True): 50})
    page = page_of(replace(problem(), tallies=[easy, *problem().tallies]))
    ranking = re.sub("<[^>]*>", "", re.search(r'(?s)id="ranking".*?</section>', page)[0])
    assert re.findall(r"\d+ of \d+|%", ranking) == ["30 of 41"]


def test_markup_in_an_answer_stays_text():
    shown = re.findall(r"<code>([^<]*)</code>", page_of(problem()))
    assert [unescape(text) for text in shown] == ["False", *MARKUP]


def test_a_reason_that_quotes_an_answer_can_neither_load_nor_link():
    html = phrase_html("<img src=x> ![a](data:image/png;base64,AA) [b](c) $<b>$")
    assert set(re.findall(r"<(\w+)", html)) == {"span", "i"}


def test_only_the_hardest_questions_get_a_sheet_and_have_their_run_opened():
    unopened = replace(problem(), question=replace(problem().question, lab=lambda: pytest.fail("it has no sheet")))
    page = page_of(*[problem()] * MOST_SHEETS, unopened)
    assert (page.count('class="sheet"'), page.count('href="#sheet-')) == (MOST_SHEETS, MOST_SHEETS)
    assert 'class="sheet"' not in page_of(replace(unopened, tallies=[Tally("", {Row("1", True): 9})]))


def test_a_page_without_questions_says_so():
    assert "No question has enough answers yet." in page_of()


def test_a_formula_is_set_or_else_left_as_typed():
    assert phrase_html(r"$2^{k} \le 9$") == '<span class="formula">2<sup><i>k</i></sup> ≤ 9</span>'
    assert phrase_html(r"$\unheard x$") == r"$\unheard x$"


def test_every_problem_of_the_course_has_its_formulas_set_and_its_pictures_described():
    names = json.loads((ROOT / "notebooks/data/problems.json").read_bytes())
    cells = [CELLS.get(name + ending, "") for name in names for ending in ("", "-solution", "-table")]
    html = "".join(map(cell_html, cells))
    assert "$" not in re.sub(r"(?s)<code.*?</code>", "", html)
    assert set(re.findall("<summary>(.*?)</summary>", html)) == {"The picture as text"}
    described = re.findall(r'<img src="data:[^"]+" alt="[^"]+">', html)
    assert len(described) == html.count("<img") == html.count("The picture as text") > 0
