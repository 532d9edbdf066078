"""Every filled row of a class list becomes a student or is named; and what is decided about an exam's questions."""

import json

import pytest

from dslab.commands.main import main
from dslab.exams.folder import Folder
from dslab.marks.platforms.class_list import MOST, read_class, roster_of
from dslab.marks.platforms.tables import GradebookError
from tests import places
from tests.exams.many_exams import sat
from tests.marks.test_marks_and_lateness import rows

LISTS = places.INPUTS / "tables" / "class"
THREE = ["Anna Ek", "Zoë Müller", "Chris Null"]
PERSIAN = "علی\u200cرضا نمونه"


def read(tmp_path, text):
    (tmp_path / "class.csv").write_bytes(text if isinstance(text, bytes) else text.encode())
    students, lines = read_class(tmp_path / "class.csv")
    return [one.name or one.called for one in students], "\n".join(lines)


@pytest.mark.parametrize(("file", "names"), [
    *((file, THREE) for file in ("no-headings.csv", "one-without-address.csv", "heading-students.txt",
                                 "last-name-first.txt", "german.csv", "german-with-addresses.csv")),
    ("junior.csv", ["Martin Berg, Jr."]), ("persian-name.csv", [PERSIAN, "Plain Person"])])
def test_reported_lists(file, names):
    assert [one.name for one in read_class(LISTS / file)[0]] == names


@pytest.mark.slow
def test_the_command_writes_an_exam_for_each_row_and_none_for_an_empty_list(tmp_path, capsys):
    def run(file):
        return main(["exam", "midterm", "--students", str(LISTS / file), "--out", str(tmp_path / "exams")])

    assert run("empty.csv") == 2 and "does not list any students" in capsys.readouterr().err
    assert run("no-headings.csv") == 0
    pages = [file.read_text("utf-8") for file in (tmp_path / "exams" / "pages").iterdir()]
    assert sorted(name for page in pages for name in THREE if name in page) == sorted(THREE) and len(pages) == 3


@pytest.mark.parametrize(("text", "names", "says"), [
    ("Name;Vorname;Fach\nEk;Anna;Physik\n", ["Anna Ek"], 'not read: "Fach"'),
    ("Courriel,Prénom,Nom\na@x,Anna,Ek\n,Zoë,Müller\n", THREE[:2], "row 3 has only a name"),
    ("Apellidos;Nombre\nGarcía López;José\n", ["José García López"], '"Nombre" as the first name'),
    ("学号,姓,名\n1001,李,雷\n", ["李雷"], "李雷 (1001)"), ("Name\nराम\nरमा\n", ["राम", "रमा"], "2 students"),
    ("Αριθμός,Όνομα,Ταχυδρομείο\n41200,Άννα Εκ,a@x\n", ["Άννα Εκ"], '"Όνομα" as the name'),
    ("Course:,Systems\nTeacher,t@x\n\nName,Email\nAnna Ek,a@x\nTotal,1\n", THREE[:1], "row 6 was not read: Total, 1"),
    ("Anna Ek,\nZoë Müller,z@x\n", THREE[:2], "row 1 has only a name"),
    ("a@x,Anna Ek,Student\nz@x,Zoë Müller,Student\n", THREE[:2], "not read: column 3"),
    ("Exam list\n\nMadonna,m@x,here\n李雷,l@x,here\n", ["Madonna", "李雷"], "row 1 was not read: Exam list"),
    ("41200,Anna Ek\n41201,Zoë Müller\n", THREE[:2], "column 1 as the id"),
    ("Anna Ek, aek\nZoë Müller, zm\n", THREE[:2], "Anna Ek (aek)"),
    ("Berg, Martin, Jr.\nMadonna\nEk, Anna\n", ["Martin Berg, Jr.", "Madonna", "Anna Ek"], "3 students"),
    ("Anna Ek <a@x>\nMüller, Zoë <z@x>\n", THREE[:2], "Anna Ek (a@x)"),
    ("Name\nAnna Ek\n".encode("utf-16-le"), THREE[:1], "1 student"),
    ("Name\nИван Петров\n".encode("cp1251"), ["Иван Петров"], "1 student"),
    ("Winter 2026\nAnna Ek\n", THREE[:1], "1 student"), ("a@x\nb@x\n", ["a@x", "b@x"], "2 st"),
    ('Student,ID,SIS Login ID\nPoints Possible,,\n"Ek, Anna",1,aek\n"Student, Test",2,8f\n',
     THREE[:1], "row 4 was not")])
def test_lists_as_people_write_them(tmp_path, text, names, says):
    found, lines = read(tmp_path, text)
    assert found == names and says in lines


@pytest.mark.parametrize(("text", "says"), [
    ((LISTS / "empty.csv").read_bytes(), "does not list any students"), ("Ek;Anna\nLi;Ben\n", "in either order"),
    ("Anna Ek, Ben Li, Cleo Ng\n", "no column identifies"), ("Name,Name\nEk,Anna\n", "either column 1 or column 2"),
    ("Numero,Kuka\n41200,Anna Ek\n41201,Ben Li\n", "row 1 could be either a student or a row of unrecognised headings"),
    ("Name,Email\nAnna\0,anna@uni.example\n\n", "not a plain text file"),
    ("Name\nAnna Ek\n".encode("utf-16")[:-1], "not a plain text file"),
    ("".join(f"s{number}\n" for number in range(2 * MOST)), "more than 5,020 rows")], ids=range(8))
def test_lists_that_are_not_clear_are_refused(tmp_path, text, says):
    with pytest.raises(GradebookError, match=says):
        read(tmp_path, text)


def test_a_name_is_found_with_or_without_its_unseen_marks():
    roster = roster_of(read_class(LISTS / "persian-name.csv")[0])
    assert [roster.find([PERSIAN.replace("\u200c", mark)]) for mark in ("\u200c", "", "⟨U+200C⟩")] == [[1]] * 3


@pytest.mark.slow
def test_struck_out_questions_and_a_mark_for_one_question(tmp_path, capsys):
    def run(*arguments):
        return main(list(map(str, arguments)))

    def fill(**rules):
        semester = tmp_path / "semester.toml"
        work = {"name": "M", "reports": "out", "weight": 1, **rules}
        lines = [f"{key} = {json.dumps(value)}" for key, value in work.items()]
        semester.write_text("\n".join([f"class = '{book}'", "[[work]]", *lines]), "utf-8")
        status = run("gradebook", out, book, "--column", "M", "--out", tmp_path / "filled.csv", "--semester", semester)
        return status or [float(row["M"]) if row["M"] else None for row in rows(tmp_path / "filled.csv")]

    book, exams, out = LISTS / "persian-name.csv", tmp_path / "exams", tmp_path / "out"
    assert run("exam", "midterm", "--students", book, "--seed", "a long secret phrase", "--out", exams) == 0
    assert f"2 students: {PERSIAN}, Plain Person" in capsys.readouterr().out
    folder = Folder(exams)
    first, second = map(folder.exam, folder.entries)
    assert PERSIAN in (exams / "pages" / f"{folder.entries[0]['file']}.html").read_text("utf-8")
    assert run("grade", exams / "notebooks", "--assignment", exams, "--out", out) == 0 and fill() == [0, 0]
    own = next(one for one, other in zip(first["questions"], second["questions"], strict=True)
               if one["template"] != other["template"])
    assert fill(strike=own["template"]) == [6, 0] and "1 of 2 hand-ins contain it" in capsys.readouterr().err
    page = next(page for file in (out / "students").iterdir() if PERSIAN in (page := file.read_text("utf-8")))
    assert "is struck out. You get 6 of 6 points for it instead of 0." in page and "U+200C" not in page
    part = [round(6 / len(exam["questions"][2]["parts"]), 2) for exam in (first, second)]
    assert fill(strike="3a") == [None, None] and "a different task" in capsys.readouterr().err
    tasks = [f"{exam['questions'][2]['template']}:a" for exam in (first, second)]
    assert fill(strike=tasks) == part
    assert fill(strike="question-3") == [6, 6] and fill(strike="question-3", struck="average") == [0, 0]
    assert fill(strike="15") == 2 and "no hand-in has such a question" in capsys.readouterr().err
    (tmp_path / "appeal.csv").write_text("student,question,points\nPlain Person,question-4,5\n")
    assert fill(strike="question-3", struck="full", marks="appeal.csv") == [6, 11]
    (exams / "notebooks" / f"{folder.entries[0]['file']}.ipynb").write_text(json.dumps(sat(first)))
    assert run("grade", exams / "notebooks", "--assignment", exams, "--out", out) == 0
    assert [row["score"] for row in rows(out / "grades.csv")] == ["", ""]  # held until the rules are applied again
    assert fill(strike="question-3", marks="appeal.csv") == [84, 11]
    assert sorted(row["score"] for row in rows(out / "grades.csv")) == ["11", "84"]
