"""A team comes from the semester file, or from a group submission in the work's own zip and worksheet."""

import sys
from pathlib import Path

import pytest

from tests.semester import lab_class
from tests.semester.deciding import asked, decide
from tests.semester.made_up import (
    ON_TIME,
    hand_in,
    moodle,
    reports,
    status,
    totals,
    work,
    worksheet,
    write,
)
from tests.semester.played import commands

pytestmark = pytest.mark.usefixtures("_with_a_class")
ALONE, SHARED = "teams = {}\n", 'teams = "class.csv"\n'
LOGINS = {"anna": "Anna Ek", "ben": "Ben Roth", "li1": "Li Wei", "li2": "Li Wei"}


def write_class(*groups, heading="Group"):
    rows = zip(LOGINS.items(), groups, strict=True)
    lines = [f"{name},{login},{login}@uni.example,{group}\n" for (login, name), group in rows]
    write("class.csv", f"Name,Login,Email,{heading}\n" + "".join(lines))


def write_worksheet(*groups):
    rows = enumerate(zip(LOGINS.items(), groups, strict=True), 1)
    worksheet("sheet.csv", *((number, name, login, ON_TIME, group) for number, ((login, name), group) in rows))


def export(table):
    done = commands.run("gradebook", "a", table, "--column", "Grade", "--out", "filled.csv")
    assert done.status == 0, done.said


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")
def test_a_tutorial_group_gives_no_points_to_a_student_who_handed_in_nothing():
    groups = {"a": "Monday", "b": "Monday", "c": "Tuesday", "d": "Tuesday"}
    uploads = [("a", 9, lab_class.FULL), ("c", 9, lab_class.HALF)]
    lab_class.plan()
    lab_class.write_class(**groups)
    lab_class.download_moodle_zip(*uploads)
    stopped = commands.run("week", "lab", "in.zip")
    assert stopped.status == 2 and not Path("lab").exists()

    lab_class.plan(top=ALONE)
    lab_class.write_class(**groups)
    lab_class.moodle(*uploads)
    assert lab_class.totals() == {"a": 100, "b": 0, "c": 50, "d": 0}


@pytest.mark.parametrize("heading", ["Team", "Group", "Groups", "Gruppe"])
def test_a_column_of_groups_stops_the_command_with_two_lines_that_both_work(heading, capsys):
    write_class("owls", "owls", "bats", "bats", heading=heading)
    reports("a", hand_in("anna", 10), hand_in("li1", 5))
    assert status(work("a", 1)) == 2
    alone, shared = (line + "\n" for line in capsys.readouterr().err.splitlines()[1:])
    assert totals(alone + work("a", 1)) == [100, 0, 50, 0]
    assert totals(shared + work("a", 1)) == [100, 100, 50, 50]
    assert totals(shared + work("a", 1, ALONE)) == [100, 0, 50, 0]


def test_an_empty_column_asks_nothing():
    write_class("", "", "", "")
    reports("a", hand_in("anna", 10))
    assert totals(work("a", 1)) == [100, 0, 0, 0]


def test_the_teams_at_the_top_do_not_share_an_exam():
    write_class("owls", "owls", "bats", "")
    reports("a", hand_in("anna", 10, exam="x"), hand_in("li1", 5, exam="y"))
    assert totals(SHARED + work("a", 1)) == [100, 0, 50, 0]


@pytest.mark.parametrize("name", ["Monday", moodle("Monday", 7)])
def test_a_hand_in_named_after_a_tutorial_group_is_not_its_members(name):
    write_class("Monday", "Monday", "Tuesday", "Tuesday")
    reports("a", hand_in(name, 10), hand_in("li1", 5))
    assert totals(ALONE + work("a", 1)) == [None, None, 50, None]


@pytest.mark.parametrize("top", [ALONE, SHARED])
def test_moodles_group_submission_counts_until_its_groups_change(top):
    write_class("Monday", "Tuesday", "Monday", "Tuesday")
    reports("a", hand_in(moodle("owls", 7), 10), hand_in(moodle("bats", 8), 5))
    write_worksheet("owls", "owls", "bats", "bats")
    text = top + work("a", 1, 'worksheet = "sheet.csv"')
    assert totals(text) == [100, 100, 50, 50]
    export("sheet.csv")

    write_worksheet("owls", "bats", "bats", "bats")
    for _ in ("at once", "after another export"):
        assert totals(text) == [100, None, 50, 50]
        export("sheet.csv")
    assert asked("a") == [("ben", "new-team", "total")]
    decide("a", "new-team", "10")
    assert totals(text) == [100, 100, 50, 50]


def test_a_student_who_joins_a_team_later_does_not_get_its_earlier_points():
    write_class("owls", "larks", "bats", "bats")
    reports("a", hand_in("anna", 10), hand_in("li1", 5))
    assert totals(SHARED + work("a", 1)) == [100, 0, 50, 50]
    export("class.csv")
    write_class("owls", "owls", "bats", "bats")
    assert totals(SHARED + work("a", 1)) == [100, None, 50, 50]
    own_teams = 'teams = { owls = ["anna"], larks = ["ben"], bats = ["li1", "li2"] }'
    assert totals(SHARED + work("a", 1, own_teams)) == [100, 0, 50, 50]
