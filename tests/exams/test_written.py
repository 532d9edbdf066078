"""An exam with a written half, from the lecturer's file to the gradebook."""

import csv
import json
import shutil
import zipfile

import nbformat
import pytest

from dslab.exams.folder import Folder
from tests.exams.test_class import SEED, WORKSHEET, run

MINE = """# Two leaders
Why can't a term have two leaders, if $n = 2f + 1$?
## Marking scheme
- SECRET: majorities overlap. (6)
- SECRET: one vote. (4)
## Solution
SECRET advice.
"""
TEXT = '=1+1 <b>bold</b> a*b*c\n    answer_1a = "Z"'
ANNA, BEN = "Anna Ek_7_assignsubmission_file", "Ben Li_8_assignsubmission_file"


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    """Anna has all short questions right and types one answer. Ben types nothing. Cleo and Dan have no notebook."""
    home = tmp_path_factory.mktemp("written")
    (home / "class.csv").write_text(WORKSHEET.replace("<b>Li</b> $1$", "Li") + "Participant 6,Dan Oz,dan@u.org,,-\n")
    (home / "mine.md").write_text(MINE)
    assert write(home, "--problems", home / "mine.md", "2.4", "3.1,1.7") == 0
    folder = Folder(home / "exams")
    for name, entry in zip((ANNA, BEN), folder.entries, strict=False):
        notebook = nbformat.read(home / "exams" / "notebooks" / f"{entry['file']}.ipynb", 4)
        nbformat.validate(notebook)
        cells = {cell.id: cell for cell in notebook.cells}
        for number, question in enumerate(folder.exam(entry)["questions"] * (name == ANNA), 1):
            cells[f"answers-{number}"].source = "\n".join(f'answer_{number}{letter} = "{part["key"][0]}"'
                                                          for letter, part in zip("abc", question["solution"]["parts"]))
            cells["written-8"].source = TEXT
        notebook.cells += [nbformat.v4.new_markdown_cell("In a cell of my own.")] * (name == ANNA)
        (home / "in" / name).mkdir(parents=True)
        nbformat.write(notebook, home / "in" / name / "exam.ipynb")
    assert run("grade", home / "in", "--assignment", home / "exams", "--out", home / "out") == 0
    return home


@pytest.fixture
def home(graded, tmp_path):
    return shutil.copytree(graded, tmp_path / "home")


def write(home, *options):
    return run("exam", "midterm", "--students", home / "class.csv", "--seed", SEED, "--out", home / "exams", *options)


def sheet(home, name="out/by-hand.csv"):
    with (home / name).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def export(home, marks, *options):
    """By first name, the points and what is unmarked."""
    rows = [row | {"points": marks.get(f"{row['student'][:3].lower()} {row['question'][9:]}", "")}
            for row in sheet(home)]
    with (home / "marks.csv").open("w", encoding="utf-8", newline="") as file:
        table = csv.DictWriter(file, rows[0])
        table.writeheader()
        table.writerows(row | {"remark": "<i>Why?" * (row["points"] == 7.5)} for row in rows)
    assert run("gradebook", home / "out", home / "class.csv", "--column", "Grade", "--out", home / "filled.csv",
               "--marks", home / "marks.csv", *options) == 0
    students = json.loads((home / "out" / "export.json").read_text())["students"]
    assert [row["Grade"] for row in sheet(home, "filled.csv")] == [
        "" if one["points"] is None else f"{one['points']:g}" for one in students]
    return {one["name"][:3]: (one["points"], [int(name[9:]) for name in one["unmarked"]]) for one in students}


def completed(home, marks):
    """Returns `export`'s arguments with 0 for all other answers of those who sat, and for Cleo's short ones."""
    (home / "short.csv").write_text("student,question,points\n" + "".join(f"Cleo Ng,{at},0\n" for at in range(1, 8)))
    zeros = {f"{name} {question}": 0 for name in ("ann", "ben", "cle") for question in range(8, 12)}
    return home, zeros | marks, "--marks", home / "short.csv"


def pages(home, name):
    return [next((home / "out" / folder).glob(f"{name}*")).read_text("utf-8") for folder in ("students", "appeals")]


def test_nothing_that_students_get_has_a_scheme(graded):
    given = [path for path in (graded / "exams").rglob("*.*") if path.suffix in (".html", ".ipynb")
             and "keys" not in path.parts]
    with zipfile.ZipFile(graded / "exams" / "moodle-exams.zip") as archive:
        texts = [archive.read(name).decode() for name in archive.namelist()] + [one.read_text("utf-8") for one in given]
    assert len(texts) >= 17 and sum("State Leader Completeness" in text for text in texts) >= 17
    for text in [*texts, next((graded / "out" / "students").glob("dan*")).read_text("utf-8")]:
        assert "SECRET" not in text and "n1 is the leader in term 1" not in text
    assert " is correct." not in text and "dan@" not in (graded / "out" / "grades.csv").read_text("utf-8")


def test_answers_reach_the_marker_as_they_were_typed(graded):
    answers = {(row["student"], row["question"]): row["answer"] for row in sheet(graded)}
    assert len(answers) == 16 and {key: text for key, text in answers.items() if text} == {
        (ANNA, "question-8"): f"'{TEXT}", (ANNA, "question-11"): "In a cell of my own."}
    page = (graded / "out" / "by-hand.html").read_text("utf-8")
    assert r"\u003cb\u003ebold\u003c/b\u003e a*b*c\n    answer" in page and page.count("SECRET") == 3
    assert all("Not marked yet: questions 8, 9, 10, 11. Up to 42" in page for page in pages(graded, "Anna"))


def test_marks_reach_pages_and_gradebook_also_from_paper(home, capsys):
    marks = {"ann 8": 7.5, "ann 9": 0, "ann 10": 0, "ann 11": 12, "ben 9": 4, "cle 8": 10, "cle 11": 3}
    expected = {"Ann": (42 + 19.5, []), "Ben": (None, [8, 10, 11]), "Cle": (None, [9, 10]), "Dan": (None, [])}
    assert export(home, marks) == expected
    assert "a written answer has no mark" in capsys.readouterr().err
    assert run("grade", home / "in", "--assignment", home / "exams", "--out", home / "out") == 0
    assert export(home, marks) == expected
    for page in pages(home, "Anna"):
        assert "61.5 of 84 points" in page and "7.5 of 10 points" in page and "&lt;i&gt;Why?" in page
        assert "not marked" not in page.lower()
    assert all("of 84 points" not in page and "not marked yet, 10 points" in page for page in pages(home, "cleo"))
    expected |= {"Ben": (4, []), "Cle": (13, [])}
    assert export(*completed(home, marks)) == expected
    assert all("13 of 84 points" in page for page in pages(home, "cleo"))
    (home / "appeal.csv").write_text("student,question,bonus\nAnna Ek,8,1\nCleo Ng,11,2\n")
    expected |= {"Ann": (62.5, []), "Cle": (15, [])}
    assert export(*completed(home, marks), "--marks", home / "appeal.csv") == expected


def test_a_problem_is_struck_out_for_all_who_sat(home):
    marks = {"ann 8": 5, "ann 9": 10, "ann 10": 3, "ben 8": 9, "cle 9": 7.4}
    assert export(*completed(home, marks), "--strike", "8") == {
        "Ann": (65, []), "Ben": (10, []), "Cle": (17.4, []), "Dan": (None, [])}
    assert all("10 of 10 points, struck out" in page for page in pages(home, "cleo"))
    points = [one[0] for one in export(*completed(home, marks), "--struck", "average").values()]
    assert points == [55 + round(10 * 55 / 74, 2), 9, 7.4 + 1, None]


@pytest.mark.slow
def test_only_a_scheme_can_change_once_there_are_exams(home, capsys):
    before = (home / "exams" / "pages" / "anna.html").read_bytes()
    assert write(home, "--written") == 2 and "different written problems" in capsys.readouterr().err
    (home / "mine.md").write_text(MINE.replace("(6)", "(5)").replace("(4)", "(5)"))
    assert write(home, "--problems", home / "mine.md", "2.4", "3.1", "1.7") == 0 and write(home) == 0
    assert [row["points"] for row in Folder(home / "exams").written[0]["scheme"]] == [5, 5]
    assert (home / "exams" / "pages" / "anna.html").read_bytes() == before


@pytest.mark.slow
def test_a_reserved_problem_keeps_its_scheme_when_the_course_rewords_it(home, capsys):
    about = json.loads((file := home / "exams" / "keys" / "class.json").read_text("utf-8"))
    about["written"][1]["scheme"][0]["html"] = "<p>The words of an earlier edition.</p>"
    file.write_text(json.dumps(about), "utf-8")
    assert write(home, "--problems", home / "mine.md", "2.4", "3.1", "1.7") == 0
    assert Folder(home / "exams").written == about["written"]
    assert "problems in 2.4 have been reworded" in capsys.readouterr().err


def test_marks_on_anothers_exam_do_not_count(home):
    swapped = {"anna@uni.example": "dan@u.org", "dan@u.org": "anna@uni.example"}
    cells = (home / "class.csv").read_text().split(",")
    (home / "class.csv").write_text(",".join(swapped.get(cell, cell) for cell in cells))
    assert export(home, {"ann 8": 5})["Ann"] == (None, [])


def test_a_class_on_paper_needs_no_hand_in(home):
    shutil.rmtree(home / "out")
    (home / "none").mkdir()
    assert run("grade", home / "none", "--assignment", home / "exams", "--out", home / "out") == 0
    assert export(home, {"ben 10": 6})["Ben"] == (None, [8, 9, 11])
