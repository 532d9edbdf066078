"""A doubt about a deadline or a time holds the students whose points could change with it, and nobody else."""

from datetime import datetime, timedelta

import pytest

from dslab.marks.gradebook_rows import Rules, settle
from dslab.marks.lateness import Deadline
from dslab.marks.platforms.roster import Roster
from tests.semester.made_up import hand_in

DUE = datetime(2026, 10, 16, 23, 59)
ROSTER = Roster([["login"], *([f"s{row}"] for row in range(1, 7))], 0)


def handed_in(*days):
    """Return a hand-in for each student, which came so many days after `DUE`, or at an unknown time."""
    times = [{} if count is None else {"handed_in": str(DUE + timedelta(days=count))} for count in days]
    return [hand_in(f"s{row}", 8, nbgrader_folder=f"s{row}", **time) for row, time in enumerate(times, 1)]


def held(results, deadline, **rules):
    doubts = settle(results, ROSTER, Rules(deadline=deadline, **rules)).doubts
    return {row: " ".join(doubts.holding(row)) for row in ROSTER.students if doubts.holding(row)}


@pytest.mark.parametrize(
    ("deadline", "days", "rows"),
    [
        (Deadline(DUE, 10), [0, 0, 0, 1, 70], []),
        (Deadline(DUE, 10), [0, 1, 1], []),
        (Deadline(DUE, 10), [0, 0, 1, 1, 1], [3, 4, 5]),
        (Deadline(DUE, 0), [0, 0, 1, 1, 1], []),
        (Deadline(DUE.replace(year=2025), 10), [0, 1], [1, 2]),
        (Deadline(DUE.replace(year=2027), 10), [0, 1], [2]),
        (Deadline(DUE, 0.1), [0, 0, 3], [3]),
        (Deadline(DUE, 10, doubts=[("It may be a day earlier.", DUE - timedelta(days=1))]), [-2, -2, 0, 1], [3, 4]),
    ],
)
def test_a_mistyped_deadline_or_penalty_holds_those_whom_it_affects(deadline, days, rows):
    assert held(handed_in(*days), deadline) == dict.fromkeys(rows, "deadline")


def test_an_unknown_time_holds_only_if_points_could_be_lost():
    results = [*handed_in(0, None, None), hand_in("s4", 0)]
    total = [("marks.csv", [["student", "new total"], ["s3", "5"]])]
    assert held(results, Deadline(DUE, 10), marks=total) == {2: "time"}
    assert held(results, Deadline(DUE, 0)) == {}


def test_canvas_late_holds_until_an_extension_waives_the_penalty():
    results = [hand_in(name, 8) for name in ("s1_LATE_1_101_hw", "s2_LATE_2_102_hw", "s3_3_103_hw")]
    roster = Roster([["ID", "login"], ["1", "s1"], ["2", "s2"], ["3", "s3"]], 0)
    deadline = Deadline(DUE, 10, [("more.csv", [["student", "extra days"], ["s2", "1"]])])
    settled = settle(results, roster, Rules(deadline=deadline))
    assert settled.doubts.holding(1) == ("canvas-late",) and settled.points == {2: 8, 3: 8}


def test_a_doubtful_extension_holds_only_a_student_who_needs_it():
    rows = [["student", "until"], ["s1", "night before 20/10/2026"], ["s2", "night before 20/10/2026"]]
    assert held(handed_in(0, 2, 0), Deadline(DUE, 10, [("more.csv", rows)])) == {2: "table"}
