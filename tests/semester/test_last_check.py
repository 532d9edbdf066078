"""Differences that an old line, an old download or another scale could hide. Anna has 4 points of 10, and Ben 7."""

import os
import re

import pytest

from tests.semester.made_up import totals, write
from tests.semester.test_typed_marks import CANVAS, DATES, TABLES, A, begin, download, upload

pytestmark = pytest.mark.usefixtures("_with_a_class")
HEADINGS = (
    "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,"
    "Last modified (submission),Last modified (grade)\n"
)
ANNA = "Participant 1,Anna Ek,anna@uni.example,Submitted,{},10.00,Yes,-,-\n"
BEN = "Participant 2,Ben Roth,ben@uni.example,Submitted,{},10.00,Yes,-,-\n"
WORKSHEET, LOCKED = HEADINGS + ANNA + BEN, HEADINGS + ANNA.replace("Yes", "No") + BEN
OUT_OF_20 = CANVAS.replace("10,10", "10,20")
WITH_GRADEBOOK = 'gradebook = "other.csv"\n' + A


def download_another(text):
    write("other.csv", text)
    os.utime("other.csv", (next(DATES),) * 2)


def test_an_accepted_mark_is_not_scaled_once_more():
    begin(OUT_OF_20)
    download("6", "7", table=OUT_OF_20)
    assert totals(A + "accept.anna = 6")[0] == 30
    download("12", "7", table=OUT_OF_20)
    assert totals(A + "accept.anna = 6")[0] is None


def test_accept_all_does_not_take_a_new_mark_for_the_scaled_earlier_one():
    begin(OUT_OF_20)
    download("12", "7", table=OUT_OF_20)
    upload(A + "accept.anna = 12")
    download("6", "7", table=OUT_OF_20)
    assert totals(A + "accept_all = true")[0] is None


def test_accept_all_leaves_a_0_that_came_between_the_export_and_its_upload():
    begin()
    download("0", "")
    assert totals(A + "accept_all = true")[:2] == [None, 70]


def test_a_typed_mark_that_was_restored_is_named_and_can_be_counted(capsys):
    begin()
    for typed in ("8", "9", "8"):
        download(typed, "7")
        upload()
    assert 'accept."anna" = 8' in re.findall("`(.*?)`", capsys.readouterr().err.split("out of date")[-1])
    file = A + "overrule.anna = 9\naccept.anna = 8"
    assert totals(file)[0] == 80 and "anna,DS,4" not in upload(file)


def test_a_column_that_only_an_older_download_has_is_named(capsys):
    begin()
    download("4", "7")
    download_another(CANVAS.replace("a (2)", "First sheet (2)").format("8", "7"))
    assert totals(WITH_GRADEBOOK)[0] == 40
    line = re.search("`(column = .*?)`", capsys.readouterr().err)[1]
    assert totals(WITH_GRADEBOOK + line)[0] is None


def test_an_export_of_moodle_in_percentages_is_named(capsys):
    begin(WORKSHEET)
    download_another(TABLES["moodle"].replace("Real", "Percentage").format("80.00 %", "70.00 %"))
    assert totals(WITH_GRADEBOOK)[0] == 40
    assert "a: not compared with other.csv" in capsys.readouterr().err


def test_an_export_of_moodle_is_compared_in_any_language():
    begin(WORKSHEET)
    download_another(TABLES["moodle"].replace("Real", "Rzeczywisty").format("3.00", "7.00"))
    assert totals(WITH_GRADEBOOK)[:2] == [None, 70]


def test_only_accept_gives_the_grade_of_a_locked_row_that_no_gradebook_shows():
    download_another(TABLES["moodle"].format("-", "-"))
    begin(WORKSHEET)
    download("4.00", "7.00", table=LOCKED)
    for file in (A, WITH_GRADEBOOK):
        assert [totals(file + line)[0] for line in ("", "overrule.anna = 9", "accept.anna = 8")] == [None, None, 80]


def test_the_worksheet_of_one_group_hides_no_lock_in_another():
    begin(WORKSHEET)
    download_another(LOCKED.format("4.00", "7.00"))
    download("7.00", table=HEADINGS + BEN)
    assert totals(A + 'worksheet = "other.csv"')[:2] == [None, 70]


def test_an_accept_on_a_locked_row_counts_but_is_named(capsys):
    begin(WORKSHEET)
    download("8", "7", table=LOCKED)
    assert totals(A + "accept.anna = 8")[0] == 80 and "without being verified" in capsys.readouterr().err


def test_a_line_on_a_gradebook_that_is_older_than_the_lock_is_named(capsys):
    begin(WORKSHEET)
    download_another(TABLES["moodle"].format("9.00", "7.00"))
    download("4.00", "7.00", table=LOCKED)
    assert totals(WITH_GRADEBOOK + "overrule.anna = 9")[0] == 40 and "without being verified" in capsys.readouterr().err


def test_an_overruled_slip_is_replaced_even_if_the_last_download_is_an_old_one():
    begin()
    for anna in ("4", "9", "4"):
        download(anna, "7")
        upload()
    assert "anna,DS,4" in upload(A + "overrule.anna = 9")


@pytest.mark.parametrize(("shown", "is_named"), [("8", True), ("4.00", False), ("", False)])
def test_a_table_counts_but_its_differences_from_the_gradebook_are_named(shown, is_named, capsys):
    write("oral.csv", "student,points\nanna,4\nben,7\n")
    download_another(CANVAS.format(shown, "7"))
    file = 'gradebook = "other.csv"\n[[work]]\nname = "a"\nweight = 1\ntable = "oral.csv"\nmax_points = 10'
    assert totals(file)[:2] == [40, 70]
    assert ("the platform shows different points" in capsys.readouterr().err) == is_named
