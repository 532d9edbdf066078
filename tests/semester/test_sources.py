"""Where points come from: reports with their stored rules, parts, tables, and whose a hand-in is."""

import shutil
from pathlib import Path

import pytest

from tests.semester.deciding import decide
from tests.semester.made_up import (
    DUE,
    ON_TIME,
    TWO_DAYS_LATE,
    export,
    hand_in,
    moodle,
    page,
    reports,
    run,
    table,
    totals,
    work,
    worksheet,
    write,
)

pytestmark = pytest.mark.usefixtures("_with_a_class")
LATE = f'due = "{DUE}"\nlate_penalty = 10\n'


def from_moodle(folder="a", first=500):
    """Anna has 10 of 20, Ben 12 and is two days late, and the two Li Wei have 14 and 16."""
    rows = [(first, "Anna Ek", "anna", ON_TIME), (first + 1, "Ben Roth", "ben", TWO_DAYS_LATE),
            (first + 3, "Li Wei", "li1", ON_TIME), (first + 2, "Li Wei", "li2", ON_TIME)]
    reports(folder, *(hand_in(moodle(name, number), 4 + 2 * at, 6) for at, (number, name, *_) in enumerate(rows)))
    worksheet(f"{folder}.csv", *rows, most=20)


def adjustment(student, what, name="a"):
    return f'[[adjustment]]\nstudent = "{student}"\nwork = "{name}"\n{what}\nreason = "Decided."\n'


def files(folder):
    paths = (path for path in Path(folder).rglob("*") if path.is_file() and path.stem != "decisions")
    return {path: (path.read_bytes(), path.stat().st_mtime_ns) for path in paths}


def test_stored_rules_count_once_and_the_folder_stays_as_it_is():
    from_moodle()
    write("appeal.csv", "student,bonus,remark\nanna@uni.example,2,Appeal granted.\n")
    export("a", "a.csv", "--due", DUE, "--late-penalty", "10", "--marks", "appeal.csv", "--strike", "e2")
    before, expected = files("a"), [80, 60, 90, 100]
    assert totals(work("a", 1)) == expected
    assert "Appeal granted." in page("students/anna") and "2 days late" in page("students/ben")
    shutil.copy("appeal.csv", "copy.csv")
    for marks in ("appeal.csv", "copy.csv"):
        assert totals(work("a", 1, LATE + f'marks = "{marks}"\nstrike = "E2"\nworksheet = "a.csv"')) == expected
    assert totals(work("a", 1, "late_penalty = 5")) == [80, 70, 90, 100]
    assert "<code>late_penalty</code> is 5 in the file, but was 10" in page("summary")
    assert totals("late_penalty = 50\n" + work("a", 1)) == expected
    dropped = work("a", 1, 'drop = ["e2", "due"]')  # Anna's appeal was granted while e2 was struck out
    assert totals(dropped) == [None, 60, 70, 80] and decide("a", "regraded")
    assert totals(dropped) == [60, 60, 70, 80]
    assert totals(work("a", 1) + '[[extension]]\nstudent = "Ben Roth"\nwork = "a"\ndays = 1\n') == [80, 70, 90, 100]
    assert files("a") == before


def test_reports_that_were_never_exported_take_the_rules_of_the_file():
    from_moodle()
    text = "late_penalty = 10\n" + work("a", 1, 'due = 2026-10-16\nworksheet = "a.csv"')
    assert totals(text) == [50, 40, 70, 80]
    text += '[[extension]]\nstudent = "ben"\nwork = "a"\nuntil = 2026-10-18T10:30:00\n'
    assert totals(text) == [50, 60, 70, 80]


def test_two_students_of_one_name_are_never_guessed():
    from_moodle()
    assert totals(work("a", 1)) == [50, 60, None, None]
    owners = f'owners = {{ "{moodle("Li Wei", 502)}" = "li1", "{moodle("Li Wei", 503)}" = "li2" }}'
    assert totals(work("a", 1, owners)) == [50, 60, 80, 70]
    reports("a", hand_in(moodle("Li Wei", 502), 5))
    assert totals(work("a", 1)) == [0, 0, None, None]


def test_moodles_numbers_hold_for_one_assignment():
    """The class list is the worksheet of the first, whose numbers belong to other students in the second."""
    from_moodle()
    from_moodle("b", 501)
    shutil.copy("a.csv", "class.csv")
    assert totals(work("a", 1, LATE)) == [50, 40, 70, 80]
    assert totals(work("b", 1, 'worksheet = "b.csv"')) == [50, 60, 70, 80]
    from_moodle("b", 600)
    assert totals(work("b", 1)) == [50, 60, None, None]
    assert totals(work("b", 1, 'worksheet = "a.csv"')) == [None] * 4


def test_a_penalty_without_a_time_is_not_passed_over():
    from_moodle()
    assert totals(work("a", 1, LATE)) == [None] * 4
    assert totals(work("a", 1, LATE) + adjustment("anna", "points = 0"))[:2] == [50, None]


def test_canvas_knows_students_by_their_numbers():
    write("class.csv", 'Student,ID,SIS User ID,SIS Login ID\n    Points Possible,,,\n"Wei, Li",11,12,li1\n'
                       '"Wei, Li",12,11,li2\n"Student, Test",13,,' + "a1" * 20 + "\n")
    reports("a", hand_in("weili_11_900_x", 5), hand_in("weili_LATE_12_901_x", 8))
    assert totals(work("a", 1, LATE)) == [50, None]
    assert totals("confirm.canvas-late = true\n" + work("a", 1, LATE)) == [50, 70]


def test_somebody_joins_and_somebody_leaves_after_the_export():
    """The stored marks name the one who has left."""
    rows = [(1, "Anna Ek", "anna", ON_TIME), (2, "Gus Gone", "gus", ON_TIME), (3, "Li Wei", "li1", "-"),
            (4, "Li Wei", "li2", "-")]
    worksheet("a.csv", *rows)
    hand_ins = [hand_in(moodle("Anna Ek", 1), 5), hand_in(moodle("Gus Gone", 2), 6)]
    reports("a", *hand_ins)
    write("marks.csv", "student,bonus\ngus@uni.example,1\nli2@uni.example,EX\n")
    export("a", "a.csv", "--marks", "marks.csv")
    reports("a", *hand_ins, hand_in(moodle("Ben Roth", 5), 7))
    rows = run(work("a", 1))
    assert [row["a (%)"] for row in rows.values()] == ["50.00", "70.00", "not handed in", "excused"]
    assert "who is not in the class list" in page("summary")


def test_a_namesake_who_has_left_gives_nobody_points():
    worksheet("a.csv", (1, "Anna Ek", "anna.other", ON_TIME))
    reports("a", hand_in(moodle("Anna Ek", 1), 5))
    assert totals(work("a", 1, 'worksheet = "a.csv"'))[0] is None
    text = work("a", 1, 'worksheet = "a.csv"\nconfirm.joined-late = true')
    assert totals(text)[0] is None and totals(text + f'owners."{moodle("Anna Ek", 1)}" = ""') == [0, 0, 0, 0]


def test_a_hand_in_of_nobody_may_be_that_of_whoever_has_none():
    reports("a", hand_in("anna", 5), hand_in("Untitled", 7))
    assert totals(work("a", 1)) == [50, None, None, None]
    assert totals(work("a", 1, 'owners = { Untitled = "ben" }')) == [50, 70, 0, 0]


def test_an_export_into_a_copy_of_grades_csv():
    reports("a", hand_in("anna/sheet", 5), hand_in("ben", 7))
    write("book.csv", "student_id,raw_score,score\nanna/sheet,5,5\nben,7,EX\n")
    export("a", "book.csv", column="score")
    assert [row["a (%)"] for row in run(work("a", 1)).values()][:2] == ["50.00", "excused"]


def test_an_excuse_on_the_platform_is_not_passed_over():
    from_moodle()
    write("a.csv", Path("a.csv").read_text().replace("anna@uni.example,,", "anna@uni.example,,EX"))
    write("class.csv", "Name,Email,a (77)\nAnna Ek,anna@uni.example,\nBen Roth,ben@uni.example,EX\n")
    assert [row["a (%)"] for row in run(work("a", 1, 'worksheet = "a.csv"')).values()] == ["excused", "60.00"]
    assert "Ben Roth (ben@uni.example): excused in the class list" in page("summary")


def test_what_an_export_without_stored_rules_gave_is_not_lost_in_silence():
    reports("a", hand_in("anna", 5), hand_in("ben", 7))
    write("a/grades.csv", "student_id,score\nanna,8\nben,7\n")
    assert totals(work("a", 1)) == [None, 70, 0, 0]
    write("marks.csv", "student,bonus\nanna,3\n")
    assert totals(work("a", 1, 'marks = "marks.csv"')) == [80, 70, 0, 0]


@pytest.mark.parametrize("teams", ['teams = "teams.csv"', 'teams = { Owls = ["anna", "li1"], Bats = ["ben"] }'])
@pytest.mark.parametrize("name", ["owls", "anna", moodle("Owls", 7)])
def test_a_team_shares_its_points_and_a_member_can_have_others(teams, name):
    write("teams.csv", "Team;Student\nOwls;anna@uni.example\nOwls;li1\nBats;Ben Roth\n")
    reports("a", hand_in(name, 6), hand_in("li2", 3))
    write("marks.csv", "student,bonus,remark\nli1,1,A good defence.\n")
    text = work("a", 1, teams + '\nmarks = "marks.csv"')
    assert totals(text) == [60, 0, 70, 30]
    assert "defence" in page("students/li1") and "defence" not in page("students/anna")
    assert totals(text + '[[adjustment]]\nteam = "owls"\nwork = "a"\npoints = 2\nreason = "Fine."') == [80, 0, 90, 30]


def test_moodles_groups_and_an_extension_for_one_member():
    worksheet("a.csv", (1, "Anna Ek", "anna", TWO_DAYS_LATE, "T1"), (2, "Li Wei", "li2", TWO_DAYS_LATE, "T1"),
              (3, "Ben Roth", "ben", TWO_DAYS_LATE, "T2"), (4, "Li Wei", "li1", TWO_DAYS_LATE, "T2"))
    reports("a", hand_in(moodle("T1", 3), 9), hand_in(moodle("T2", 1), 6))
    text = work("a", 1, LATE + 'worksheet = "a.csv"') + '[[extension]]\nstudent = "anna"\nwork = "a"\ndays = 2\n'
    assert totals(text + 'reason = "In hospital."') == [90, 40, 40, 90]
    assert "hospital" in page("students/anna") and "hospital" not in page("students/li2")


def test_what_nobody_has_graded_is_told_from_what_nobody_has_handed_in():
    reports("a", hand_in("anna", 5, written=10), hand_in("ben", 0, written=10, problem="the file is empty"),
            waiting=[{"name": "li1"}])
    rows = run(work("a", 1))
    assert [row["a (%)"] for row in rows.values()] == ["not graded yet"] * 3 + ["not handed in"]
    assert (rows["anna"]["at_least"], rows["anna"]["at_most"]) == ("25.00", "75.00")
    write("marks.csv", "student,question,points\nanna,essay,0\n")
    text = work("a", 1, 'marks = "marks.csv"') + adjustment("ben", "new_total = 0") + adjustment("li1", "points = 1")
    assert totals(text) == [25, 0, None, 0]


def test_a_project_that_the_machine_could_not_judge_waits_though_its_written_half_is_marked():
    reports("a", hand_in("anna", 0, written=10, problem="this machine could not judge it: no etcd"))
    write("marks.csv", "student,question,points\nanna,essay,9\n")
    assert totals(work("a", 1, 'marks = "marks.csv"')) == [None, 0, 0, 0]


def test_a_project_that_does_not_run_keeps_its_written_half():
    reports("a", hand_in("anna", 0, written=10, problem="service.py has a syntax error", marking=1))
    assert totals(work("a", 1) + adjustment("anna", "points = 0")) == [None, 0, 0, 0]
    write("marks.csv", "student,question,points\nanna,essay,9\n")
    assert totals(text := work("a", 1, 'marks = "marks.csv"')) == [None, 0, 0, 0]
    assert totals(text + 'confirm.unjudged = ["anna"]') == [45, 0, 0, 0]


def test_an_exam_without_a_notebook_may_be_on_paper():
    def blank(name):
        return hand_in(name, 0, written=10, problem="no notebook", on_paper=True, exam=name, written_for=[name])

    reports("a", hand_in("anna", 5, written=10), *map(blank, ("ben", "li1", "gone")))
    assert totals(work("a", 1)) == [None, None, None, 0]
    for more, expected in [("", [50, 0, 0, 0]), ("ben,essay,4\n", [50, None, None, 0]),
                           ("ben,essay,4\nben,e1,2\n", [50, 30, None, 0])]:
        write("marks.csv", "student,question,points\nanna,essay,5\n" + more)
        assert totals(work("a", 1, 'marks = "marks.csv"')) == expected


def test_a_build_is_the_sum_of_notebooks_and_single_exercises():
    from_moodle()
    reports("b", hand_in("anna", 30, most=30), hand_in("ben", 20, most=30), hand_in("li2", 1, most=30))
    write("marks.csv", "student,question,points\nanna,e1,5\nanna,e2,10\n")
    write("bonus.csv", "student,bonus\nli2,1\n")
    text = ('[[work]]\nname = "Build"\nweight = 1\n[[work.part]]\nreports = "b"\n[[work.part]]\nreports = "a"\n'
            f'exercises = "e1"\nworksheet = "a.csv"\nmarks = ["marks.csv", "bonus.csv"]\n{LATE}')
    assert totals(text) == [100 * 35 / 40, 100 * (20 + 6 - 2) / 40, 100 * 8 / 40, None]
    assert "b: not handed in, 0 of 30 points." in page("students/li1")
    assert "<b>Build, b</b>" in page("summary").partition("Not handed in, and counted")[2]


def test_work_that_was_marked_elsewhere():
    text = '[[work]]\nname = "Talk"\nweight = 1\ntable = "talk.csv"\nmax_points = 20\n'
    write("talk.csv", "Vorträge\n\nName;E-Mail;Punkte;Bemerkung\nAnna Ek;;17,5;Klar.\nLi Wei;li2@uni.example;EX;\n"
                      "Ben Roth;;;\nSumme;;17,5;\n")
    assert [row["Talk (%)"] for row in run(text).values()] == ["87.50", "not graded yet", "not graded yet", "excused"]
    write("talk.csv", "student,team,Lab,Exam\nli1,,1,5\n,owls,2,10\nben,,3,0\n")
    assert totals(text + 'column = "exam"\nteams = { owls = ["anna", "li1"] }') == [50, 0, 25, None]


def test_an_answer_that_needs_a_newer_python_holds_back_other_attempts_until_it_is_marked():
    last = hand_in("Lab_anna_attempt_2026-10-17-10-00-00", 10, 0, problem="it needs Python 3.12")
    last["checks"][1]["needs_python"] = "3.12"
    reports("A", hand_in("Lab_anna_attempt_2026-10-15-10-00-00", 1, 1), last)
    export("A", "class.csv", "--due", DUE, "--late-penalty", "10")
    assert table("A-filled.csv")[0]["Grade"] == "" and totals(work("A", 100))[0] is None
    write("marks.csv", "student,question,points\nanna,e2,10\n")
    assert totals(work("A", 100, 'marks = "marks.csv"'))[0] == totals(work("A", 100, 'strike = "e2"'))[0] == 90
