"""The upload, the students' feedback and the final mark agree, and follow the semester file as it is now."""

import json
from pathlib import Path
from random import Random

import pytest

from dslab.marks import cli
from dslab.marks.report_pages import student_page
from dslab.marks.results import result_for
from dslab.semester.weekly import semester_of
from dslab.week import gradebook
from tests.marks import saved_rules
from tests.semester.deciding import decide, write_semester
from tests.semester.made_up import CLASS, export, hand_in, page, reports, run, status, table, totals, work, write
from tests.semester.test_sources import LATE, adjustment, from_moodle

pytestmark = pytest.mark.usefixtures("_with_a_class")
STUDENTS = ("anna", "ben", "li1", "li2")


def fill(text, *flags, folder="a", book="class.csv"):
    """The flags are rules that the reports remember from an earlier edition."""

    def run(arguments):
        options = cli._parser().parse_args(arguments)
        options.semester = semester_of(Path(folder))
        return cli.run(options)

    write_semester('class = "class.csv"\n' + text)
    return saved_rules.main([folder, book, "--column=Grade", f"--out={folder}-filled.csv", *flags], run)


def cells(folder="a"):
    return [row["Grade"] for row in table(f"{folder}-filled.csv")]


def feedback(exported, name):
    return student_page("sheet", result_for(exported.settled.entries[name]))


def test_a_teams_page_shows_what_all_got_and_no_members_reason():
    reports("a", hand_in("anna", 5), hand_in("li2", 3))
    text = work("a", 1, 'teams = { owls = ["anna", "ben", "li1"] }') + adjustment("ben", "points = -1")
    text += '[[adjustment]]\nteam = "owls"\nwork = "a"\npoints = 2\nreason = "For all."\n'
    text += '[[excused]]\nstudent = ["li1", "li2"]\nwork = "a"\n'
    exported = fill(text)
    assert cells() == ["7", "6", "EX", "EX"]
    assert [row["a (%)"] for row in run(text).values()] == ["70.00", "60.00", "excused", "excused"]
    shown = feedback(exported, "anna")
    assert "7 of 10 points" in shown and "For all." in shown and "Decided." not in shown and "excused" not in shown
    assert "You are excused" in feedback(exported, "li2")


def test_only_the_chosen_exercises_are_uploaded():
    reports("a", hand_in("anna", 5, 9, written=4), hand_in("ben", 0, 0, written=4, problem="it is empty"))
    exported = fill(text := work("a", 1, 'exercises = "e1"'))
    assert cells() == ["5", "", "", ""] and totals(text) == [50, None, 0, 0]
    assert 'big">5 of 10 points' in feedback(exported, "anna") and "needs to be marked" not in str(
        exported.settled.notes
    )


def test_a_shared_folder_gets_the_sum_of_its_pieces_each_with_its_own_deadline():
    from_moodle()
    text = work("a", 1, LATE + 'exercises = "e1"') + work("b", 1, 'exercises = "e2"', "a")
    fill(text := text + adjustment("anna", "new_total = 9", "b"), book="a.csv")
    assert cells() == ["13", "10", "14", "16"] and totals(text) == [65, 50, 70, 80]


@pytest.mark.parametrize("seed", range(8))
def test_the_columns_of_the_parts_add_up_to_the_final_points(seed):
    random, expected = Random(seed), dict.fromkeys(STUDENTS, 0)
    text = "confirm.too-high = true\n"
    text += '[[work]]\nname = "a"\nweight = 1\npart = [{ reports = "x" }, { reports = "y" }]\n'
    for folder in "xy":
        earned = {student: random.randrange(11) for student in random.sample(STUDENTS, 3)}
        reports(folder, *(hand_in(*pair) for pair in earned.items()))
        expected = {student: expected[student] + earned.get(student, 0) for student in STUDENTS}
    for student in STUDENTS:
        if random.random() < 0.4:
            expected[student] = random.randrange(24)
            text += adjustment(student, f"new_total = {expected[student]}")
        for change in random.sample(range(-14, 15), random.randrange(3)):
            expected[student] += change
            text += adjustment(student, f"points = {change}")
    for folder in "xy":
        fill(text, folder=folder)
    uploaded = [float(x or 0) + float(y or 0) for x, y in zip(cells("x"), cells("y"), strict=True)]
    assert uploaded == [max(0, points) for points in expected.values()] == [total / 5 for total in totals(text)]


@pytest.mark.parametrize("was_stored", [False, True])
def test_a_deleted_rule_is_gone_and_one_by_flag_stays(was_stored):
    from_moodle()
    write("file.csv", "student,bonus\nanna,1\n")
    write("flag.csv", "student,bonus\nben,1\n")
    stays = work("a", 1)
    if was_stored:
        export("a", "a.csv", "--strike=e2", "--marks=file.csv", "--due=2026-10-16", "--late-penalty=10")
    fill(work("a", 1, LATE + 'strike = "e2"\nmarks = "file.csv"'), "--marks=flag.csv", book="a.csv")
    assert cells() == ["15", "13", "18", "20"]
    assert totals(stays)[1] is None and decide("a", "regraded") == 1  # Ben's bonus is older than the end of the strike
    assert totals(stays) == [50, 65, 70, 80]
    fill(stays, book="a.csv")
    assert cells() == ["10", "13", "14", "16"] and "flag.csv" in Path("a/index.html").read_text("utf-8")
    for _ in range(2):
        fill(text := work("a", 1, 'drop = "flag.csv"'), book="a.csv")
        assert cells()[1] == "12" and totals(text)[1] == 60


@pytest.mark.parametrize(
    ("rule", "error"),
    [("late_penalty = 110", "from 0 to 100"), ('strik = "e2"', 'did you mean "strike"'), ("strike = e2", "valid TOML")],
)
def test_a_faulty_semester_file_stops_even_the_first_export(rule, error, capsys):
    reports("a", hand_in("anna", 5, 5))
    write("semester.toml", 'class = "class.csv"\n' + work("a", 1, rule))
    assert gradebook.main(["a", "class.csv", "--column=Grade", "--out=filled.csv"]) == 2
    assert error in capsys.readouterr().err
    assert not Path("filled.csv").exists()


def test_a_rule_that_an_earlier_week_may_have_had_from_the_file_is_named():
    reports("a", hand_in("anna", 5, 5))
    export("a", "class.csv", "--strike=e2")
    record = json.loads(Path("a/export.json").read_bytes()) | {"filled": "gradebook.csv"}
    del record["weekly"]
    write("a/export.json", json.dumps(record))
    for rule, total, is_named in (("", 75, True), ('strike = "e2"', 75, False), ('drop = "e2"', 50, False)):
        assert totals(work("a", 1, rule))[0] == total and ("these rules still apply" in page("summary")) == is_named


def test_a_table_by_flag_may_grow_but_is_not_followed_into_another_use():
    reports("a", hand_in("anna", 5), hand_in("ben", 5))
    write("appeals.csv", "student,bonus\nanna,1\n")
    fill(text := work("a", 1), "--marks=appeals.csv")
    write("appeals.csv", "student,bonus\nanna,1\nben,2\n")
    fill(text)
    assert totals(text)[:2] == [60, 70] and cells()[:2] == ["6", "7"]
    write("appeals.csv", "student,bonus\nben,4\n")
    fill(text)
    assert totals(text)[:2] == [None, None] and cells()[:2] == ["", ""]
    decide("a", "edited")
    fill(text)
    assert totals(text)[:2] == [60, 70] and cells()[:2] == ["6", "7"]


@pytest.mark.parametrize("decision", ["new_total = 3", "points = 2"])
def test_a_decision_that_is_older_than_the_result_is_named_until_it_is_confirmed(decision):
    reports("a", hand_in("anna", 1))
    text, words = work("a", 1) + adjustment("anna", decision), "the score has changed from 1 to 7"
    assert "was decided" not in str(fill(text).settled.notes)
    reports("a", hand_in("anna", 7))
    for _ in range(2):
        assert status(text) == 0 and words in page("summary") and words in str(fill(text).settled.notes)
        assert totals(text)[0] is None and cells()[0] == ""
    assert decide("a", "regraded") and "was decided" not in str(fill(text).settled.notes)


def test_a_bonus_that_no_longer_fits_holds_back_only_its_student():
    reports("a", hand_in("anna", 0), hand_in("ben", 5))
    write("appeals.csv", "student,question,bonus\nanna,e1,6\n")
    fill(text := work("a", 1, 'marks = "appeals.csv"'))
    reports("a", hand_in("anna", 10), hand_in("ben", 5))
    assert "does not count until" in str(fill(text).settled.notes)
    assert cells()[:2] == ["", "5"] and totals(text) == [None, 50, 0, 0]


def test_entries_follow_a_new_name_and_skip_a_former_student_but_no_misprint():
    reports("a", hand_in("anna", 5), hand_in("ben", 5))
    write("talk.csv", "student,points\nAnna Ek,7\nben,1\nli1,0\nli2,0\n")
    text = work("a", 1, LATE.replace("= 10", "= 0") + 'teams = { bats = ["ben"] }')
    text += '[[work]]\nname = "Talk"\nweight = 1\ntable = "talk.csv"\nmax_points = 10\n'
    text += '[[extension]]\nstudent = "ben"\nwork = "a"\ndays = 1\n[[excused]]\nteam = "bats"\nwork = "a"\n'
    fill(text := text + adjustment("Anna Ek", "points = 2"))
    write("class.csv", CLASS.replace("Anna Ek", "Anna Ul").replace("Ben Roth,ben,ben@uni.example\n", ""))
    for _ in range(2):
        assert '"ben" is no longer in the class' in str(fill(text).settled.notes)
        assert cells()[0] == "7" and totals(text) == [70, 0, 0]
    assert status(text + adjustment("bem", "points = 1")) == 2
