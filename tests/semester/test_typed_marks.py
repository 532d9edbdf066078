"""Marks that were typed on the platform, in the cases that the played semesters lack. Anna has 4 points, and Ben 7."""

import json
import os
import re
from itertools import count
from pathlib import Path

import pytest

from dslab.week.gradebook import main
from tests.semester.made_up import hand_in, reports, status, totals, work, write

pytestmark = pytest.mark.usefixtures("_with_a_class")
CANVAS = (
    "Student,ID,SIS Login ID,Section,other (1),a (2)\nPoints Possible,,,,10,10\n"
    "Anna Ek,1,anna,DS,,{}\nBen Roth,2,ben,DS,,{}\n"
)
TABLES = {
    "canvas": CANVAS,
    "blackboard": "Username,other [Total Pts: 10 Score] |1,a [Total Pts: 10 Score] |2\nanna,,{}\nben,,{}\n",
    "brightspace": "Username,other Points Grade,a Points Grade,End-of-Line Indicator\n#anna,,{},#\n#ben,,{},#\n",
    "moodle": "Email address,Assignment: a (Real)\nanna@uni.example,{}\nben@uni.example,{}\n",
}
A = work("a", 1)
DATES = count(1_000_000_000, 60)


def grade(anna=4):
    reports("a", hand_in("anna", anna), hand_in("ben", 7))


def download(*cells, table=CANVAS, date=None):
    write("book.csv", table.format(*cells))
    os.utime("book.csv", (date or next(DATES),) * 2)


def upload(file=A):
    write("semester.toml", 'class = "class.csv"\n' + file)
    assert main(["a", "book.csv", "--column", "a", "--out", "upload.csv"]) == 0
    return Path("upload.csv").read_text("utf-8") if Path("upload.csv").exists() else None


def begin(table=CANVAS, anna=4):
    grade(anna)
    download("", "", table=table)
    return upload()


@pytest.mark.parametrize("table", TABLES.values(), ids=TABLES)
def test_either_line_settles_a_typed_mark(table, capsys):
    assert "other" not in begin(table)
    download("8.00", "7.00", table=table)
    assert not re.search("anna|ben", upload())
    accept, overrule = re.findall(r"`(\w+\..*?)`", capsys.readouterr().err)
    assert [totals(A + line)[0] for line in ("", accept, overrule, "accept_all = true")] == [None, 80, 40, 80]
    assert "anna" not in upload(A + accept) and re.search("anna.*,4", upload(A + overrule))
    download("9.00", "7.00", table=table)
    assert [totals(A + line)[0] for line in (accept, overrule)] == [None, None]


@pytest.mark.parametrize(("cells", "date"), [(("", ""), None), (("4", "7"), None), (("4.0", "7.0"), 900_000_000)])
def test_an_old_download_does_not_hide_what_only_semester_has_seen(cells, date):
    begin()
    for anna, total in (("4", 40), ("8", None)):
        download(anna, "7")
        assert totals(A)[0] == total
    download(*cells, date=date)
    assert "anna" not in upload() and totals(A)[:2] == [None, 70]


def test_a_regrade_is_no_difference_until_the_earlier_mark_is_typed_again(capsys):
    begin()
    grade(6.666)
    assert totals(A)[0] == 66.66 and "4 in the last export, 6.666 here" in capsys.readouterr().err
    for shown in ("4", "6.67"):
        download(shown, "7")
        assert ("anna" in upload()) == (shown == "4") and not capsys.readouterr().err
    download("4", "7")
    assert "anna" not in upload() and totals(A)[0] is None


def test_an_export_that_a_later_download_lacks_is_named_and_sent_again(capsys):
    begin()
    os.utime("a/export.json", (next(DATES),) * 2)
    download("", "")
    assert totals(A)[0] == 40 and "Anna Ek (mark: 4), Ben Roth (mark: 7): not uploaded" in capsys.readouterr().err
    assert "anna,DS,4" in upload()


def test_a_typed_mark_counts_on_the_platforms_scale():
    begin(table := CANVAS.replace("10,10", "10,100"))
    download("80", "70", table=table)
    assert totals(A)[:2] == [None, 70] and totals(A + "accept.anna = 80")[:2] == [80, 70]


def test_accept_all_keeps_what_an_earlier_export_took_on_another_scale():
    begin(table := CANVAS.replace("10,10", "10,100"))
    download("80", "7", table=table)
    upload(A + "accept.anna = 80")
    download("80", "90", table=table)
    assert totals(A + "accept_all = true")[:2] == [80, None]


@pytest.mark.parametrize(("anna", "total"), [("0", None), ("8", 80)])
def test_a_record_of_the_last_edition_does_not_say_when_a_0_was_typed(anna, total):
    begin()
    download("4", "7")
    upload()
    download(anna, "7")
    upload()
    assert totals(A + "accept_all = true")[0] == float(anna) * 10
    record = json.loads((path := Path("a/export/platform.json")).read_text("utf-8"))
    for cell in record["cells"]:
        del cell["is_early"], cell["is_doubtful"]
    path.write_text(json.dumps(record), "utf-8")
    assert totals(A + "accept_all = true")[0] == total


def test_the_key_column_connects_a_work_or_says_that_the_platform_lacks_it(capsys):
    grade()
    download("8", "7", table=CANVAS.replace("a (2)", "First sheet (2)"))
    top = 'gradebook = "book.csv"\n'
    assert totals(top + A)[:2] == [40, 70]
    line = re.search("`(column = .*?)`", capsys.readouterr().err)[1]
    assert totals(top + A + line)[:2] == [None, 70]
    assert totals(top + A + 'column = ""')[:2] == [40, 70] and "not compared" not in capsys.readouterr().err


def test_a_typed_excuse_counts_and_ours_ends_with_its_entry():
    begin()
    assert "anna,DS,EX" in upload(A + '[[excused]]\nstudent = "anna"\nwork = "a"')
    download("EX", "EX")
    assert upload().endswith("anna,DS,4\n") and totals(A)[:2] == [None, None]
    download("4", "EX")
    assert totals(A)[:2] == [40, None]
    assert "ben,DS,7" in upload(A + 'overrule.ben = "EX"')


def test_a_folder_without_a_record_knows_its_last_export():
    begin()
    write("a/export/platform.json", "[]")
    assert status(A) == 2
    Path("a/export/platform.json").unlink()
    grade(6)
    download("4", "9")
    assert upload().endswith("anna,DS,6\n") and totals(A + "overrule.anna = 4")[:2] == [60, None]


def test_a_lost_hand_in_takes_no_points_back():
    begin()
    reports("a", hand_in("ben", 7))
    assert "anna" not in upload() and totals(A)[0] is None


def test_an_accepted_mark_counts_in_a_part_and_in_a_shared_folder():
    grade()
    reports("b", hand_in("anna", 2, 4))
    parts = '[[work]]\nname = "w"\nweight = 1\npart = [{ reports = "a", accept.anna = 9 }, { reports = "b" }]'
    shared = work("x", 1, 'exercises = "e1"\naccept.anna = 15', "b") + work("y", 1, 'exercises = "e2"', "b")
    assert [totals(file)[0] for file in (parts, shared)] == [50, 75]


def test_the_final_upload_leaves_a_typed_total_and_a_typed_grade():
    grade()
    table = "Student,ID,SIS Login ID,Section,other (1),Sum (2),G (3)\nAnna Ek,1,anna,DS,,{}\nBen Roth,2,ben,DS,,{}\n"
    file = 'gradebook = "book.csv"\ncolumn = "Sum"\ngrade_column = "G"\n[scale]\nP = 50\nF = 0\n' + A
    download(",", ",", table=table)
    assert totals(file)[:2] == [40, 70]
    download("50,F", "70,A", table=table)
    assert totals(file)[:2] == [None, None]
    assert Path("OUT/gradebook.csv").read_text() == "Student,ID,SIS Login ID,Section,Sum (2),G (3)\n"
    assert totals('accept.anna = 50\noverrule.ben = "A"\n' + file)[:2] == [50, 70]
    assert Path("OUT/gradebook.csv").read_text().endswith("anna,DS,50,P\nBen Roth,2,ben,DS,70,P\n")


@pytest.mark.parametrize("line", ["accept = 8", "accept.anna = -1", "accept.nobody = 8", 'accept_all = "yes"'])
def test_a_wrong_line_is_refused(line):
    grade()
    assert status(A + line) == 2
