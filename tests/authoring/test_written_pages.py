"""A written page, from its source through the student's notebook and the marker's sheet to the gradebook."""

from __future__ import annotations

import csv
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_markdown_cell

from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.proofs import prove
from dslab.authoring.source import parse_source
from dslab.grading import cli
from dslab.grading.reading import written_pages
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running.merge import merge
from dslab.marks.report_pages import html_of, words_in
from dslab.release import cells
from dslab.release.merge import Merge
from tests.marks import saved_rules as gradebook

PAGE = '''
# %% [markdown] name="sum-add-why" tags=["written"] points=3.5 title="Why it adds"
# Say why.
#
# | Your page | Points |
# |---|---|
# | It names the `+` line. | 2 |
# | It gives an example. | 1.5 |

# %% [markdown] name="sum-end" tags=["reading"]
# That was all.
'''
ID = "sum-add-why-page"


def source_of(text, page=PAGE):
    return parse_source(Path("01_small_sum.py"), text + page)


def answered(source, words):
    notebook = student_notebook(source)
    by_id = {cell.id: cell for cell in notebook.cells}
    by_id["sum-add-exercise"].source, by_id[ID].source = "def add(a, b):\n    return a + b", words
    return notebook


@pytest.mark.parametrize(("old", "new", "said"), [
    ("points=3.5", "points=4", "is worth 4 points, but its rows add up to 3.5"),
    (' title="Why it adds"', "", "has no title"),
    ("# | It", "# It", "has no rubric"),
    ('"sum-add-why"', '"why"', "named after an exercise"),
    ('"sum-end"', f'"{ID}"', "taken or too long"),
])
def test_a_mistake_in_the_source_is_named(text, old, new, said):
    with pytest.raises(BuildError, match=said):
        source_of(text, PAGE.replace(old, new))


@pytest.mark.slow
def test_the_proofs_hold_with_a_page(text):
    source = source_of(text)
    assert [one for one in prove(source, student_notebook(source)) if "does not print" not in one] == []


@pytest.mark.parametrize("way", ["in its cell", "below the stub", "above the stub", "split", "no ids"])
def test_the_text_is_found_wherever_it_was_written(text, way):
    source = source_of(text)
    notebook = answered(source, {"split": "One."}.get(way, written_pages.STUB if "stub" in way else "One.\n\nTwo."))
    if "stub" in way or way == "split":
        added = new_markdown_cell("Two." if way == "split" else "One.\n\nTwo.")
        notebook.cells.insert(-2 if way == "above the stub" else -1, added)
    for cell in notebook.cells if way == "no ids" else ():
        cell.update(id=new_markdown_cell().id, metadata={})
    assignment = assignment_of(hand_in_of(instructor_notebook(source)), "sum")
    assert merge(assignment, hand_in_of(notebook)).answers[ID] == "One.\n\nTwo."


def test_update_keeps_the_page_under_a_new_rubric(text):
    def plain(notebook):
        return cells.parse(nbformat.writes(notebook).encode())

    old, new = source_of(text), source_of(text, PAGE.replace("an example", "two examples"))
    given = {(cell["id"], cells.fingerprint(cell)) for cell in plain(student_notebook(old))["cells"]}
    update = Merge({"sum.ipynb": plain(student_notebook(new))}, given, given)
    assert update.take("sum.ipynb", plain(answered(old, "Mine.")))
    page = update.cells("sum.ipynb")[-2]
    assert (page["id"], page["source"]) == (ID, "Mine.")
    assert page["metadata"]["dslab"]["rubric"][1] == ["It gives two examples.", 1.5]


@pytest.mark.slow
def test_marks_for_the_rows_reach_the_gradebook(text, tmp_path, monkeypatch, capsys):
    source, long = source_of(text), "=1+1 <script> " + "word " * 1500 + "end"
    monkeypatch.chdir(tmp_path)
    Path("class").mkdir()
    nbformat.write(instructor_notebook(source), "sum.ipynb")
    nbformat.write(answered(source, long), "class/anna.ipynb")
    nbformat.write(answered(source, written_pages.STUB), "class/ben.ipynb")
    assert cli.main(["class/anna.ipynb", "--allow-reduced"]) == 0
    said = capsys.readouterr().out
    assert "Why it adds: marked by hand" in said and "1 of 1 passed" in said
    assert "Hidden checks are worth 3 more. Your written answers are worth 3.5 more." in said

    assert cli.main(["class", "--assignment", "sum.ipynb", "--out", "out", "--workers", "1", "--allow-reduced"]) == 0
    with Path("out/by-hand.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))
    assert [(row["student"], row["rubric"], row["max_points"]) for row in rows] == [
        ("anna", "It names the + line.", "2"), ("anna", "It gives an example.", "1.5")]
    assert rows[0]["answer"] == f"'{long}"
    page = Path("out/by-hand.html").read_text("utf-8")
    assert r"\u0026lt;script\u0026gt;" in page and "word end" in page and "It gives an example." in page
    assert "not marked yet" in Path("out/students/anna.html").read_text("utf-8")
    assert "not written" in Path("out/students/ben.html").read_text("utf-8")

    with Path("marks.csv").open("w", encoding="utf-8", newline="") as file:
        sheet = csv.DictWriter(file, list(rows[0]))
        sheet.writeheader()
        sheet.writerows([rows[0] | {"points": 2}, rows[1] | {"points": 0.5, "remark": "Half an example."}])
    Path("book.csv").write_text("student,Build\nanna,\nben,\n", "utf-8")
    assert gradebook.main(["out", "book.csv", "--column", "Build", "--out", "filled.csv", "--marks", "marks.csv"]) == 0
    assert Path("filled.csv").read_text("utf-8").split() == ["student,Build", "anna,7.5", "ben,5"]
    assert "Half an example." in Path("out/students/anna.html").read_text("utf-8")
    assert "not marked yet" not in Path("out/students/anna.html").read_text("utf-8")


def test_a_page_is_shown_as_markdown_that_loads_and_hides_nothing():
    page = "# Why\n\n```\nif a < b:\n\n    return\n```\n\n![a](b.png) [c](javascript:d) <i>e</i> &#x202e; - `f`"
    assert html_of(page) == (
        "<h4>Why</h4>\n<pre><code>if a &lt; b:\n\n    return\n</code></pre>\n"
        "<p>![a](b.png) [c](javascript:d) &lt;i&gt;e&lt;/i&gt; &amp;#x202e; - <code>f</code></p>\n")
    assert words_in(page) == 6


@pytest.mark.usefixtures("isolation")
def test_a_page_that_is_only_a_large_sketch_reaches_marker_and_student(text, tmp_path, monkeypatch):
    source, uri = source_of(text), "data:image/png;base64,iVBORw0K" + "A" * 2_000_000
    monkeypatch.chdir(tmp_path)
    nbformat.write(instructor_notebook(source), "sum.ipynb")
    nbformat.write(answered(source, f"![image.png]({uri})"), "anna.ipynb")
    assert cli.main(["anna.ipynb", "--assignment", "sum.ipynb", "--out", "out", "--allow-reduced"]) == 0
    for page in ("by-hand.html", "students/anna.html"):
        assert Path("out", page).read_text("utf-8").count(f'"{uri}"') == 1
    assert ",[Sketch 1]," in Path("out/by-hand.csv").read_text("utf-8")
