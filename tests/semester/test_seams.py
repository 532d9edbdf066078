"""Cases in which the semester file, the platform's cells and a changing class meet."""

import re
from pathlib import Path

import pytest

from tests.semester.made_up import CLASS, hand_in, page, reports, totals, work, write
from tests.semester.test_one_calculation import cells, feedback, fill
from tests.semester.test_sources import adjustment, from_moodle
from tests.semester.test_typed_marks import CANVAS, A, begin, download, grade, upload

pytestmark = pytest.mark.usefixtures("_with_a_class")


def test_an_excused_member_does_not_read_the_other_members_reason():
    reports("a", hand_in("anna", 5))
    text = work("a", 1, 'teams = { owls = ["anna", "ben"] }') + adjustment("ben", "points = -1")
    exported = fill(text + '[[excused]]\nstudent = "anna"\nwork = "a"\n')
    assert cells()[:2] == ["EX", "4"] and "Decided." not in feedback(exported, "anna")


@pytest.mark.parametrize("line", ["accept_all = true\n", "accept.anna = 3\n"])
def test_an_appeal_that_an_accepted_mark_hides_is_named(line, capsys):
    begin()
    download("3", "7")
    assert totals(A + line)[0] == 30 and "Anna" not in capsys.readouterr().err
    appeal, words = A + line + adjustment("anna", "points = 5"), "in place of 4, but the mark here is now 9"
    for _ in range(2):
        assert "anna" not in upload(appeal) and words in capsys.readouterr().err
        assert totals(appeal)[0] is None and words in capsys.readouterr().err
    assert totals("confirm.regraded = 'anna'\n" + appeal)[0] == 30 and words not in capsys.readouterr().err
    assert totals(A + line + adjustment("anna", "new_total = 3"))[0] == 30 and "Anna" not in capsys.readouterr().err


def test_a_late_hand_in_that_the_platforms_zero_for_missing_work_hides_is_named():
    reports("a", hand_in("ben", 7))
    download("", "")
    upload(text := A + "accept_all = true")
    grade(9)
    download("0", "7")
    assert totals(text)[0] is None and "0 on the platform, 9 here" in page("summary")
    assert totals(text + "\noverrule.anna = 0")[0] == 90


def test_a_hand_in_whose_student_is_no_longer_found_takes_no_points_back():
    reports("a", hand_in("Anna Ek", 4), hand_in("ben", 7))
    download("", "")
    assert "anna,DS,4" in upload()
    write("class.csv", CLASS.replace("Anna Ek", "Anna Ul"))
    download("4", "7", table=CANVAS.replace("Anna Ek", "Anna Ul"))
    assert "anna" not in upload()


def test_the_grades_in_another_assignments_worksheet_count_for_nothing():
    from_moodle()
    from_moodle("b", 600)
    write("b.csv", Path("b.csv").read_text("utf-8").replace(",,20.00", ",1.00,20.00"))
    fill(text := work("a", 1, "accept_all = true") + adjustment("ben", "points = 1"), book="a.csv")
    assert "another assignment" in str(fill(text, book="b.csv").settled.notes)
    assert cells() == [""] * 4 and totals(text) == [None] * 4
    fill(text, book="a.csv")
    assert totals(text) == [50, 65, 70, 80]


@pytest.mark.parametrize("name", ["ben", "70002", "Roth, Ben"])
def test_a_table_for_all_work_may_name_a_student_who_left_before_this_one(name):
    write("class.csv", "Name,Login,Student ID\nAnna Ek,anna,70001\nBen Roth,ben,70002\n")
    write("bonus.csv", f'student,bonus\nanna,1\n"{name}",1\n')
    reports("a", hand_in("anna", 5))
    fill(text := work("a", 1, 'marks = "bonus.csv"'))
    write("class.csv", "Name,Login,Student ID\nAnna Ek,anna,70001\n")
    reports("b", hand_in("anna", 7))
    text += work("b", 1, 'marks = "bonus.csv"') + adjustment(name, "points = 2", "b")
    assert "no longer in the class" in str(fill(text, folder="b").settled.notes) and totals(text) == [70]


@pytest.mark.parametrize("name", ["Anna O`Ek", 'Anna "A." E\\k', "Anna\u200e Ek", "Anna 𠮷田"])
def test_the_line_to_paste_works_for_any_name(name, capsys):
    cell = '"' + name.replace('"', '""') + '"'
    write("class.csv", f"Name\n{cell}\nBen Roth\n")
    reports("a", hand_in("Ben Roth", 7))
    download("8", table=f"Student,ID,Section,a (2)\n{cell},1,DS,{{}}\nBen Roth,2,DS,\n")
    upload()
    line = re.search(r"`(accept\..*?)`", capsys.readouterr().err)[1]
    assert totals(A + line) == [80, 70]
