"""A stored semester's `confirm` line is converted: it settles its own reason, and nothing unrelated."""

import pytest

from dslab.marks.gradebook_rows import Rules, settle
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.holds.value import Excused, Final, Held
from dslab.marks.platforms.roster import Roster
from dslab.marks.results import flag
from tests.semester.made_up import hand_in, reports, run, status, totals, work, write
from tests.semester.test_one_calculation import cells, fill
from tests.semester.test_sources import LATE, adjustment, from_moodle

pytestmark = pytest.mark.usefixtures("_with_a_class")
A = work("a", 1)
UNCHECKED = [flag("not-checked", "the check e2-check could not judge the answer", "e2-check")]


@pytest.fixture(autouse=True)
def _graded(_with_a_class):
    """Anna and Ben have an unchecked answer, the first Li's file is broken, and the second has 80%."""
    unchecked = [hand_in(name, 10, 0, flags=UNCHECKED) for name in ("anna", "ben")]
    reports("a", *unchecked, hand_in("li1", 0, 0, problem="the file is empty"), hand_in("li2", 8, 8))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (A, [None, None, None, 80]),
        (A + 'confirm.unchecked = ["anna"]', [50, None, None, 80]),
        (A + "confirm.unchecked = true", [50, 50, None, 80]),
        ("confirm.unchecked = true\n" + A, [50, 50, None, 80]),
        (A + 'confirm.problem = ["anna", "li1"]', [None, None, 0, 80]),
        (A + adjustment("li1", "points = 1"), [None, None, None, 80]),
        (A + 'confirm.problem = "li1"\n' + adjustment("li1", "points = 1"), [None, None, 5, 80]),
        (A + adjustment("li1", "points = 0") + adjustment("anna", "points = 0"), [None, None, 0, 80]),
        (A + adjustment("li1", "new_total = 4") + adjustment("anna", "new_total = 12"), [60, None, 20, 80]),
        (work("a", 1, 'exercises = "e1"'), [100, 100, None, 80]),
    ],
)
def test_the_upload_and_the_final_marks_are_settled_alike(text, expected):
    fill(text)
    most = 10 if "exercises" in text else 20
    assert [100 * float(cell) / most if cell else None for cell in cells()] == totals(text) == expected


def test_a_bonus_in_a_table_counts_once_the_broken_file_is_confirmed():
    write("bonus.csv", "student,bonus\nli1,3\n")
    text = A + 'marks = "bonus.csv"\n'
    assert totals(text)[2] is None and totals(text + 'confirm.problem = "li1"')[2] == 15


def test_a_confirmation_beside_parts_is_for_each_of_them():
    reports("b", hand_in("anna", 0, 0, flags=UNCHECKED))
    text = '[[work]]\nname = "w"\nweight = 1\npart = [{ reports = "a" }, { reports = "b" }]\n'
    assert totals(text)[0] is None and totals(text + 'confirm.unchecked = "anna"')[0] == 25


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (A + "confirm.uncheked = true", "fill in decisions.csv"),
        (A + "confirm.unread = true", "fill in decisions.csv"),
        (A + "confirm = true", "fill in decisions.csv"),
        (A + 'confirm.unchecked = ["ana"]', 'did you mean "anna"?'),
        (A + adjustment("anna", "points = 1") + "confirm.unchecked = true", "belongs below [[work]]"),
        ("[scale]\nF = 0\nconfirm.unchecked = true\n" + A, "is not a grade"),
    ],
)
def test_a_line_that_cannot_be_meant_is_refused(text, said, capsys):
    assert status(text) == 2 and said in capsys.readouterr().err


def test_only_the_old_doubts_end_with_an_adjustment_of_zero():
    old = "problem download unassigned group paper sheet short time zone whole lost"
    assert {name for name, kind in KINDS.items() if kind.ends_with_zero} == set(old.split())


@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        (LATE, [50, 40, 70, 80]),
        (LATE.replace("2026-10-16", "Saturday 16 October 2026"), [50, None, 70, 80]),
        (LATE.replace("2026-10-16 23:59", "night before 16/10/2026"), [None] * 4),
        (LATE.replace("2026-10-16 23:59", "night before 16/10/2026").replace("= 10", "= 0"), [50, 60, 70, 80]),
        (LATE.replace("2026", "2025"), [None] * 4),
        (LATE.replace("= 10", "= 0.1"), [50, None, 70, 80]),
        (LATE + '[[extension]]\nstudent = "ben"\nwork = "a"\nuntil = "night before 18/10/2026"', [50, None, 70, 80]),
    ],
)
def test_a_doubtful_deadline_opens_and_holds_the_marks_that_it_affects(rules, expected):
    from_moodle()
    text = work("a", 1, f'worksheet = "a.csv"\n{rules}')
    assert totals(text) == expected
    assert None not in totals("confirm.deadline = true\nconfirm.lateness = true\n" + text)


def test_an_excuse_that_may_have_been_refused_is_held():
    write("marks.csv", "student,excused,remark\nli2,yes,Request denied\n")
    text = work("a", 1, 'marks = "marks.csv"')
    assert run(text)["li2"]["a (%)"] == "not graded yet"
    assert run(text + "confirm.table = true")["li2"]["a (%)"] == "excused"


def test_the_same_reasons_hold_marks_without_a_semester_file():
    roster = Roster([["login"], ["anna"], ["ben"], ["cleo"], ["dan"], ["eva"]], 0)
    results = [
        hand_in("anna", 5),
        hand_in("ben", 10, flags=[flag("from-a-later-version", "something new")]),
        hand_in("cleo", 0, problem="the file is empty"),
    ]
    settled = settle(results, roster, Rules(), excused=[5])
    assert list(map(settled.mark, roster.students)) == [Final(5), Held(("flag",)), Held(("problem",)), None, Excused()]
    assert settle([*results, hand_in("Untitled", 7)], roster, Rules()).mark(4) == Held(("whose",))
