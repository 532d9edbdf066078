"""Of a student's hand-ins the right one counts, and the mark is held only if another could give other points."""

import pytest

from dslab.grading.reading.regions import fingerprint
from dslab.marks.platforms.roster import Roster
from dslab.marks.results import NO_TEXT, NOT_A_NOTEBOOK, UNCHANGED
from dslab.marks.steps.attempts import choose_attempts, is_blank
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import match_students
from dslab.marks.steps.rules import Rules
from tests.semester.made_up import hand_in


def attempt(hour, *points, file="hw", **more):
    return hand_in(f"hw_anna_attempt_2026-10-16-{hour}-00-00_{file}", *points, **more)


def blank(hour, **more):
    result = attempt(hour, 0, 0, **more)
    return result | {"checks": [check | {"status": "missing"} for check in result["checks"]]}


def broken(hour, problem="not JSON"):
    return attempt(hour, 0, 0, file="other", problem=problem)


def with_essay(result, points):
    essay = result["checks"][-1] | {"points": points, "remark": ""}
    return result | {"points": result["points"] + points, "checks": [*result["checks"][:-1], essay]}


def chosen(*results, best=False):
    """Return the points that count, and whether they are held."""
    matching, hand_ins = match_students(results, Roster([["login"], ["anna"]], 0), Rules())
    hand_ins, counted = choose_attempts(hand_ins, matching, Rules(best=best), log := Log())
    assert [name for name in hand_ins if "replaced_by" not in hand_ins[name]] == [counted[1]["name"]]
    return counted[1]["points"], log.doubts.holding(1) == ("attempt",)


CASES = {
    "the last counts, although it is worse": ([attempt(10, 10, 10), attempt(11, 10, 0)], 10, False),
    "a blank one replaces nothing": ([attempt(10, 10, 10), attempt(11, 10, 5), blank(12)], 15, False),
    "all are blank": ([blank(10), blank(11)], 0, False),
    "the last has answers but earns nothing": ([attempt(10, 10, 10), attempt(11, 0, 0)], 0, True),
    "none earns anything": ([attempt(10, 0, 0), attempt(11, 0, 0)], 0, False),
    "the last earns only the essay's mark": (
        [with_essay(attempt(10, 10, 10, written=5), 4), with_essay(attempt(11, 0, 0, written=5), 4)],
        4,
        True,
    ),
    "the last is broken": ([attempt(10, 10, 0), broken(11)], 10, True),
    "the last is broken, after full points": ([attempt(10, 10, 10), broken(11)], 20, False),
    "the last is broken, and a bonus fills the gap": ([attempt(10, 10, 9) | {"points": 20}, broken(11)], 20, True),
    "a broken one was corrected": ([broken(10), attempt(11, 10, 0)], 10, False),
    "a broken one was followed by a blank one": ([broken(10), blank(11)], 0, True),
    "a PDF came with the notebook": ([attempt(10, 10, 0), broken(10, NOT_A_NOTEBOOK)], 10, False),
    "a PDF came after the notebook": ([attempt(10, 10, 0), broken(11, NOT_A_NOTEBOOK)], 10, True),
    "two notebooks in one attempt": ([attempt(10, 10, 0), attempt(10, 10, 5, file="copy")], 15, False),
    "differing exams in one attempt": ([attempt(10, 2, 0, exam="x"), attempt(10, 9, 5, file="b", exam="x")], 14, True),
    "one exam twice": ([attempt(10, 9, 5, exam="x"), attempt(10, 9, 5, file="b", exam="x")], 14, False),
    "an exam and its blank copy": ([attempt(10, 9, 5, exam="x"), blank(10, file="b", exam="x")], 14, False),
}


@pytest.mark.parametrize("case", CASES)
def test_which_attempt_counts(case):
    results, points, is_held = CASES[case]
    assert chosen(*results) == (points, is_held)


def test_the_best_attempt_is_held_while_an_unmarked_one_could_overtake_it():
    marked = with_essay(attempt(10, 10, 0, written=5), 3)
    assert chosen(marked, attempt(11, 10, 0, written=5), best=True) == (13, True)
    assert chosen(marked, attempt(11, 5, 0, written=5), best=True) == (13, False)


def test_an_essay_is_an_answer_unless_it_is_empty():
    result = blank(10)
    essay = attempt(10, written=5)["checks"][0]
    assert is_blank(result | {"checks": [*result["checks"], essay | {"version": NO_TEXT}]})
    assert not is_blank(result | {"checks": [*result["checks"], essay | {"version": "v12345678"}]})
    assert f"v{fingerprint('')[:8]}" == NO_TEXT


def test_an_unchanged_cell_is_no_answer_even_if_it_passes_a_check():
    passed, failed = (check | {"exercise": "e1"} for check in attempt(10, 10, 0)["checks"])
    assert is_blank(attempt(10, 10, 0) | {"checks": [passed, failed | {"status": "missing", "message": UNCHANGED}]})
    assert not is_blank(attempt(10, 10, 0) | {"checks": [passed, failed | {"status": "missing"}]})
