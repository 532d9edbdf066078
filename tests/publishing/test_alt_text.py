"""A drawing's <desc> reaches every place that shows it, and the book's figures and formulas have alternative text.

The accessibility statement relies on these tests for WCAG 1.1.1.
"""

import io
import re
from html import unescape

import pypdf
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.lint.style import advice
from dslab.authoring.pictures import description, is_worked_run, picture, text_form, with_drawings
from dslab.authoring.source import read_source
from dslab.exams.notebook import _task
from dslab.exams.written_text import html_of
from dslab.publishing.course import Course, Lecture, Run, Shown
from dslab.publishing.notes.book import book
from dslab.publishing.plans import Slide, plan_of
from dslab.publishing.slides.screens import Heading
from dslab.publishing.slides.windows import narration, stages
from dslab.publishing.tools import installed

VOTES = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><title>Votes</title><desc>
  Two "servers" &lt;b>.
  Step 2. One votes.
  Step 10. One wins.
</desc></svg>"""


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "votes.svg").write_text(VOTES)
    return tmp_path


@pytest.fixture(scope="module")
def drawings(parts):
    files = [file for part in parts.values() for file in part.file.parent.glob("*.svg")]
    files += (NOTEBOOKS / "source" / "workshops").glob("*.svg")
    return {file: picture(file).svg for file in files}


def test_a_notebook_has_the_first_line_as_alt_text_and_lists_the_rest(folder):
    shown = with_drawings("![](votes.svg)", folder)
    assert 'alt="Two &quot;servers&quot; &lt;b&gt;."' in shown and "<li>Step 2. One votes.</li>" in shown
    assert "dslab-run" not in shown and "<b>" not in shown


def test_a_step_of_a_proof_describes_no_later_one():
    assert [len(description(VOTES, step)) for step in (0, 1, 2, 9, 10, None)] == [1, 1, 2, 2, 3, 3]


def test_an_exam_shows_the_description_but_does_not_store_it(folder):
    problem = {"title": "Votes", "points": 1, "minutes": 1, "html": html_of("![](votes.svg)", folder)}
    assert "One votes" in _task(1, problem) and "One votes" not in problem["html"]
    assert "One votes" not in _task(1, problem | {"html": html_of("![My own words](votes.svg)", folder)})


def test_a_lecturers_drawing_without_a_description_only_gets_advice(folder):
    (folder / "bare.svg").write_text('<svg viewBox="0 0 9 9"><title>Bare</title><desc/></svg>')
    (folder / "11_votes.py").write_text('# %% [markdown] name="why" tags=["why"]\n# # Votes\n')
    (remark,) = advice(read_source(folder / "11_votes.py"))
    assert "bare.svg" in remark and "add a <desc>" in remark
    assert 'alt="Drawing"' in with_drawings("![](bare.svg)", folder)


@pytest.mark.slow
def test_every_shipped_drawing_is_described_with_each_of_its_steps(drawings):
    assert drawings and not [file for file, svg in drawings.items() if len(description(svg)) < 2]
    untold = [
        (file, step)
        for file, svg in drawings.items()
        for step in set(re.findall(r'data-step="(\d+)"', file.read_text("utf-8")))
        if description(svg, int(step)) == description(svg, int(step) - 1)
    ]
    assert not untold


@pytest.mark.slow
def test_slides_tell_each_event_of_a_worked_run_once_and_no_step_early(drawings):
    for svg in filter(is_worked_run, drawings.values()):
        pictures = [stage for slide in stages(svg) for stage in slide]
        told = list(narration(svg, pictures))
        assert sorted(" ".join(told).split()) == sorted(text_form(svg).split())
        for stage, words in zip(pictures, told, strict=True):
            assert set(re.findall(r"Step (\d+)\.", words)) <= set(re.findall(r">(\d+)</text>", stage))


@pytest.mark.slow
def test_each_press_adds_its_own_step_to_the_slide(parts):
    (raft,) = (part for part in parts.values() if part.name == "raft")
    lecture = Lecture(raft, plan_of(raft), {})
    (screen,) = Heading(lecture, Slide("Election", 1, {"picture": ["election"]}, ""), lambda text: text).screens()
    alts = [unescape(alt) for alt in re.findall('alt="(.*?)"', screen.figure)]
    assert [set(re.findall(r"Step (\d)", alt)) for alt in alts] == [{"1"}, {"2"}, {"3"}, {"4"}]


def tagged(element):
    """Yields the type and alternative text of each element in a PDF's structure tree."""
    element = element.get_object()
    if isinstance(element, list):
        for child in element:
            yield from tagged(child)
    elif isinstance(element, dict) and "/K" in element:
        yield element.get("/S"), element.get("/Alt", "")
        yield from tagged(element["/K"])


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_every_figure_and_formula_of_the_book_has_alternative_text(parts):
    run = Run("", (), (Shown("", VOTES, "A recorded run."),))
    lectures = []
    for part in parts.values():
        plan = plan_of(part)
        runs = dict.fromkeys([*part.without, *plan.code, *plan.named("question", "run")], run)
        lectures.append(Lecture(part, plan, runs))
    pdf = pypdf.PdfReader(io.BytesIO(book(Course("Notes", "", tuple(lectures), installed()))))
    elements = list(tagged(pdf.root_object["/StructTreeRoot"]))
    figures, formulas = ([alt for kind, alt in elements if kind == wanted] for wanted in ("/Figure", "/Formula"))
    assert all(figures) and all(formulas)
    assert "\n".join(["A recorded run.", *description(VOTES)]) in figures
    assert {"k plus 1", "left ceiling x right ceiling"} <= set(formulas)
