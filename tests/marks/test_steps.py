"""Each step from hand-ins to marks does its own job, and leaves the hand-ins that it is given unchanged."""

from copy import deepcopy
from datetime import datetime

import pytest

from dslab.marks.gradebook_rows import Rules, settle
from dslab.marks.holds.value import Final, Held, mark_in
from dslab.marks.lateness import Deadline
from dslab.marks.overrides import Ledger
from dslab.marks.platforms.lists import Target
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import ANOTHERS_EXAM
from dslab.marks.steps.giving_marks import Marking, for_student_alone, give_marks, personal_marks
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import match_students
from dslab.marks.steps.measuring import Lateness, measure_lateness
from dslab.marks.steps.penalties import apply_penalties
from dslab.marks.steps.reading_marks import read_all_marks
from dslab.marks.steps.striking import strike_out
from tests.semester.made_up import hand_in

ROSTER = Roster([["login", "group"], ["anna", ""], ["ben", "red"], ["cem", "red"]], 0)
ANNA, BEN, CEM = 1, 2, 3
DUE = datetime(2026, 10, 16, 23, 59)


def matched(*hand_ins):
    return match_students(hand_ins, ROSTER, Rules())


def table(text):
    return [("marks.csv", [line.split(",") for line in text.split()])]


def read(text, *results, proven=()):
    """Return the hand-ins, the marks in a table, and what is needed to give them."""
    matching, hand_ins = matched(*results)
    hand_ins, marks, _ = read_all_marks(hand_ins, 20, matching, Rules(table(text)), Log())
    return hand_ins, marks, Marking(matching, Ledger(), proven, Log())


def test_a_name_means_a_hand_in_a_team_or_one_member():
    matching, _ = matched(hand_in("anna", 1), hand_in("red", 2), hand_in("nobody", 3))
    assert matching.claims == {ANNA: ["anna"], BEN: ["red"], CEM: ["red"]}
    assert matching.find("anna") == Target(("anna",))
    assert matching.rows_of(matching.find("red")) == [BEN, CEM]
    assert matching.find("cem") == Target(("red",), CEM)
    assert matching.find("dora") is None


def test_an_exam_that_was_written_for_somebody_else_has_no_points():
    _, hand_ins = matched(hand_in("anna", 9, written_for=["ben"]))
    assert (hand_ins["anna"]["points"], hand_ins["anna"]["problem"]) == (0, ANOTHERS_EXAM)


def test_a_deduction_comes_after_a_bonus_whatever_the_order_of_the_rows():
    hand_ins, marks, marking = read("student,bonus,remark anna,-5,copied anna,4,typo", hand_in("anna", 2, 0))
    assert [mark.points for _, mark in marks] == [4, -5]
    assert give_marks(hand_ins, marks, marking, written=False)["anna"]["points"] == 1


def test_a_mark_that_does_not_fit_is_refused_when_new_and_holds_when_it_once_did():
    too_many = "student,question,points anna,essay,9"
    with pytest.raises(GradebookError, match="the maximum is 5"):
        give_marks(*read(too_many, hand_in("anna", 2, written=5)), written=False)
    hand_ins, marks, marking = read(too_many, hand_in("anna", 2, written=5), proven=["marks.csv"])
    assert give_marks(hand_ins, marks, marking, written=False) == hand_ins
    assert marking.log.doubts.holding(ANNA) == ("unfit",)


@pytest.mark.parametrize(("column", "points"), [("bonus", None), ("total", 3)])
def test_only_a_total_gives_points_for_a_broken_file(column, points):
    hand_ins, marks, marking = read(f"student,{column} ben,3", hand_in("red", 0, problem="not JSON"))
    result = for_student_alone(BEN, hand_ins, 20, personal_marks(marks)[BEN], marking)
    assert (result and result["points"]) == points


def test_a_strike_gives_all_points_of_the_question_to_each_graded_hand_in():
    matching, hand_ins = matched(hand_in("anna", 4, 7), hand_in("red", 0, 0, problem="not JSON"))
    struck = strike_out(hand_ins, matching, Rules(strike=["e1"]), log := Log())
    assert [result["points"] for result in struck.values()] == [17, 0]
    assert log.lines == ['anna: 11 + 6 = 17 ("Check 1" is struck out)']


def test_lateness_is_measured_from_each_hand_ins_own_deadline():
    matching, hand_ins = matched(
        *(hand_in(name, 5, handed_in="2026-10-19 10:00", nbgrader_folder=name) for name in ("anna", "cem"))
    )
    deadline = Deadline(DUE, 10, [("more.csv", [["student", "until"], ["cem", "2026-10-18 23:59"]])])
    assert measure_lateness(hand_ins, matching, Rules(deadline=deadline), Log()).days == {"anna": 3, "cem": 1}


def test_the_penalty_follows_the_days_that_it_is_given_and_never_goes_below_zero():
    matching, hand_ins = matched(hand_in("anna", 10, 5), hand_in("red", 1, 0))
    lateness = Lateness({}, dict.fromkeys(hand_ins, DUE), {}, days={"anna": 2, "red": 1})
    after = apply_penalties(hand_ins, lateness, 10, matching, Log())
    assert [result["points"] for result in after.values()] == [11, 0]


def test_settling_changes_none_of_the_results_that_it_is_given():
    results = [hand_in("anna", 4, 7, written=5), hand_in("red", 0, 3, written=5)]
    before = deepcopy(results)
    settled = settle(results, ROSTER, Rules(table("student,bonus ben,2"), Deadline(DUE, 10), strike=["e1"]), [ANNA])
    settled.amend({CEM: [{"now": 9, "remark": ""}]}, [BEN])
    assert results == before


def test_a_teams_page_is_not_held_with_one_member():
    settled = settle([hand_in("red", 7)], ROSTER, Rules())
    settled.doubts.raise_doubt("platform", [BEN])
    assert mark_in(settled.entries["red"]) == Final(7)
    assert [(student["name"], mark_in(student)) for student in settled.apart] == [("ben", Held(("platform",)))]
    assert settled.points == {CEM: 7}
