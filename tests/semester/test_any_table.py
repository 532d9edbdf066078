"""A mark that somebody typed is safe in every table, and `week` fills the table that the semester file names."""

import json
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.marks.gradebook_column import Book
from dslab.marks.platforms.columns import platform_of
from dslab.marks.platforms.tables import read_rows, rows_in
from tests import places
from tests.grading.assignments.sheet import answer, check

MOODLE = {
    "English": "First name,Last name,ID number,Email address,Assignment: lab (Real),Quiz: quiz (Real),Last downloaded",
    "manual items": "First name,Last name,ID number,Email address,lab (Real),quiz (Real),Last downloaded",
    "Hungarian": "Keresztnév,Vezetéknév,Azonosítószám,E-mail cím,Feladat: lab (Valós),Teszt: quiz (Valós),Letöltés",
    "Japanese": "名,姓,IDナンバ,メールアドレス,課題: lab (実データ),小テスト: quiz (実データ),最新ダウンロード日時",
}
MOODLE_ROWS = "\nA,One,p1,p1@example.org,-,3.00,1798639515\nB,Two,p2,p2@example.org,7.00,-,1798639516\n"
BLACKBOARD = "Last Name,First Name,Username,lab [Total Pts: 10 Score] |77\nOne,A,p1,\nTwo,B,p2,\n"
NAMES = {
    "cp1250": "Łukasz Wiśniewski, Małgorzata Wójcik, Paweł Dąbrowski, Zofia Kamińska, Michał Król, Elżbieta Zając",
    "cp1251": "Иван Иванов, Мария Петрова, Сергей Смирнов, Анна Кузнецова, Олег Попов, Елена Соколова",
    "cp1252": "Jürgen Müller, Inés Muñoz, Søren Sørensen, Chloé Lefèvre, João Gonçalves, Björn Åberg, Zoë Weiß",
    "cp1254": "Ayşe Yılmaz, Çağrı Doğan, Gökhan Şahin, Özge Yıldız, İbrahim Öztürk, Tuğba Aydın, Barış Kılıç",
}


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def week(*flags, top='class = "class.csv"'):
    """Grade p1 and p2, who both earn 10 points, and return the rows of the upload."""
    cells = [answer("f", "def f(n):\n    return n + 1"), check("f-check", "assert f(3) == 4", 10)]
    notebook = json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells})
    for path in map(Path, ("src/lab.ipynb", "in/p1.ipynb", "in/p2.ipynb")):
        path.parent.mkdir(exist_ok=True)
        path.write_text(notebook)
    work = 'name = "lab"\nweight = 100\nreports = "R"\nassignment = "src/lab.ipynb"'
    Path("semester.toml").write_text(f"{top}\n[[work]]\n{work}")
    assert main(["week", "lab", "in", "--workers=1", "--allow-reduced", *flags]) == 0
    return [row for row in read_rows(Path("R/gradebook.csv")) if row]


@pytest.mark.parametrize("headings", MOODLE.values(), ids=MOODLE)
def test_moodles_gradebook_is_recognised_by_its_shape(headings):
    assert platform_of(Book(headings + MOODLE_ROWS).roster) == "moodle"


@pytest.mark.parametrize("headings", ["Username,Week 1: lab (points),quiz", "Username,lab,Student number"])
def test_a_lecturers_own_table_is_not_taken_for_moodles(headings):
    assert platform_of(Book(f"{headings}\np1,3,2026000123\np2,4,\n").roster) == ""


@pytest.mark.slow
@pytest.mark.parametrize("language", ["manual items", "Japanese"])
def test_an_upload_to_moodle_leaves_a_tutors_mark_alone(language):
    Path("class.csv").write_text(MOODLE[language] + MOODLE_ROWS, "utf-8")
    assert [(row[2], row[4]) for row in week()[1:]] == [("p1", "10")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "filled"), [(("", "7"), ["10", "7"]), (("0", "7"), ["0", "7"]), (("0", "0"), ["10", "10"])]
)
def test_a_number_in_a_lecturers_own_table_is_kept_unless_all_are_zeros(typed, filled, capsys):
    Path("class.csv").write_text("Username,Name,lab\np1,A One,{}\np2,B Two,{}\n".format(*typed))
    assert [row[-1] for row in week()[1:]] == filled
    assert ('accept."p2" = 7' in "".join(capsys.readouterr())) == ("7" in typed)


@pytest.mark.slow
def test_week_fills_the_gradebook_that_the_semester_file_names_now():
    def column_filled(*flags, gradebook):
        return week(*flags, top=f'class = "class.csv"\ngradebook = "{gradebook}.csv"')[0][-1][-2:]

    Path("class.csv").write_text("Username,Name\np1,A One\np2,B Two\n")
    for number, name in enumerate(("october", "november", "passed", "december"), start=10):
        Path(f"{name}.csv").write_text(BLACKBOARD.replace("77", str(number)))
    assert column_filled(gradebook="october") == "10"
    assert column_filled(gradebook="november") == "11"
    assert column_filled("--gradebook", "passed.csv", gradebook="november") == "12"
    assert column_filled(gradebook="november") == "12"
    assert column_filled(gradebook="december") == "13"


@pytest.mark.parametrize("code_page", NAMES)
def test_a_class_list_from_excel_keeps_its_names(code_page):
    names = NAMES[code_page].split(", ")
    text = "Username,Name\r\n" + "".join(f"p{number},{name}\r\n" for number, name in enumerate(names))
    assert [row[1] for row in rows_in(text.encode(code_page), "class.csv")[1:] if row] == names


@pytest.mark.parametrize("name", ["true-percent.xls", "literal-percent.xls"])
def test_a_percentage_is_read_as_the_workbook_shows_it(name):
    assert read_rows(places.INPUTS / "tables" / name)[1][1] == "85%"
