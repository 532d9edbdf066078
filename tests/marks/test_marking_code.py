"""A tutor's marks for failed code: whom they reach, when they lapse, and what goes before them."""

import json
import re

import pytest

from dslab.marks.assignment import Assignment
from dslab.marks.feedback_text import below_headline
from dslab.marks.gradebook_rows import Rules, settle
from dslab.marks.holds.value import Final, Held
from dslab.marks.marking.code_answers import code_in
from dslab.marks.marking.code_page import FailedCode
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, rows_in
from dslab.marks.report_pages import marking_page
from tests.marks.test_marking import saved

HELD = Held(("review",))


def hand_in(name="anna", code="a", points=(1, 0), **more):
    """The exercise "sums" has two checks of 2 points. Another gives 6."""
    checks = [
        {"id": key, "exercise": exercise, "title": key, "points": got, "max_points": most, "hidden": key == "secret"}
        | {"status": "passed" if got == most else "wrong"}
        for key, exercise, got, most in [
            ("open", "sums", points[0], 2),
            ("secret", "sums", points[1], 2),
            ("b", "b", 6, 6),
        ]
    ]
    failed = {"sums": code} if sum(points) < 4 else {}
    return {"name": name, "points": 6 + sum(points), "max_points": 10, "checks": checks, "flags": []} | {
        "failed_code": failed,
        **more,
    }


def gives(marker, points, work=None, **more):
    mark = {"scheme": "code", "rows": [], "other": points, "done": True, "at": 1, "remark": "Nearly."} | more
    return saved(marker, {code_in(work or hand_in())[0].id: mark})


def settled_with(texts, works=None, **rules):
    files = [(f"file{at}", rows_in(text.encode(), "file")) for at, text in enumerate(texts)]
    roster = Roster([["login"], ["anna"], ["bob"]], 0)
    return settle(works or [hand_in(), hand_in("bob")], roster, Rules(files, names=("midterm",), **rules))


ADA, BEN = gives("Ada", 3), gives("Ben", 2)
POINTS, BONUS = "student,question,points\n", "student,question,bonus\n"


@pytest.mark.parametrize(
    ("texts", "strike", "expected", "note"),
    [
        ([], [], Final(7), ""),
        ([ADA], [], Final(9), ""),
        ([gives("Ada", 3, done=False)], [], Final(7), ""),
        ([gives("Ada", 99)], [], Final(10), ""),
        ([gives("Ada", 0)], [], Final(6), "less than the checks' 1"),
        ([ADA, gives("Ada", 2.5, at=2)], [], Final(8.5), ""),
        ([ADA, gives("Ben", 3)], [], Final(9), ""),
        ([ADA, BEN], [], HELD, "Ada gives 3, Ben gives 2"),
        ([ADA, BEN, gives("Cy", 2.5, settles={"Ada": 1, "Ben": 1})], [], Final(8.5), ""),
        ([gives("Ada", 3, at=5), gives("Cy", 2.5, settles={"Ada": 1})], [], HELD, "disagree"),
        ([ADA, POINTS + "anna,sums,2"], [], Final(8), "instead of the tutor's"),
        ([ADA, BEN, POINTS + "anna,sums,4"], [], Final(10), "instead of the tutor's"),
        ([ADA, POINTS + "anna,open,2\nanna,secret,0"], [], Final(8), "instead of the tutor's"),
        ([ADA, POINTS + "anna,secret,1"], [], HELD, "marks one of its checks"),
        ([ADA, BONUS + "anna,secret,2"], [], HELD, "marks one of its checks"),
        ([ADA, BONUS + "anna,sums,0.5"], [], Final(9.5), ""),
        ([ADA, POINTS + "anna,b,5"], [], Final(8), ""),
        ([ADA, "student,deduction\nanna,2"], [], Final(7), ""),
        ([ADA, BEN, "student,new total\nanna,5"], [], Final(5), ""),
        ([ADA, BEN], ["sums"], Final(10), ""),
        ([BEN], ["secret"], Final(9), ""),
        ([gives("Ada", 3.5)], ["secret"], Final(9.5), ""),
    ],
)
def test_precedence_in_any_order_of_the_files(texts, strike, expected, note):
    untouched = settled_with([], strike=strike).mark(2)
    for order in (texts, texts[::-1]):
        settled = settled_with(order, strike=strike)
        assert (settled.mark(1), settled.mark(2)) == (expected, untouched)
        assert note in " ".join(settled.notes)


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        (hand_in(code="b"), Final(7)),
        (hand_in(code="b", points=(0, 0)), Final(6)),
        (hand_in(points=(2, 2)), Final(10)),
        (hand_in(points=(1, 2)), Final(9)),
        (hand_in(points=(2, 1.5)), Final(9.5)),
        (hand_in(points=(2, 0)), HELD),
        (hand_in(points=(0, 0)), HELD),
    ],
)
def test_a_mark_lapses_visibly_after_other_code_or_a_regrade(now, expected):
    settled = settled_with([ADA], [now])
    assert settled.mark(1) == expected
    assert "the tutor's mark is not used" in " ".join(settled.notes)
    told = " ".join(below_headline(settled.entries["anna"]))
    assert "does not count any more" in told and "Nearly" not in told


def test_marking_again_ends_a_lapse():
    now = hand_in(points=(2, 0))
    settled = settled_with([ADA, gives("Ben", 3.5, now)], [now])
    assert (settled.mark(1), settled.notes) == (Final(9.5), [])


def test_a_mark_follows_the_same_code_into_a_renamed_upload():
    assert settled_with([gives("Ada", 3, hand_in("old"))], [hand_in(earlier_names=["old"])]).mark(1) == Final(9)


def test_only_the_reviewed_student_reads_the_remarks():
    entries = settled_with([ADA, gives("Ben", 3, remark="See line 2.")]).entries
    assert below_headline(entries["anna"]) == ['"sums" was marked by hand: 3 instead of 1. Nearly.\nSee line 2.']
    assert below_headline(entries["bob"]) == []


def test_marks_for_somebody_who_has_left_are_named_and_another_class_is_refused():
    gone = json.loads(gives("Ada", 3, hand_in("cy")))["marks"]
    settled = settled_with([saved("Ada", json.loads(ADA)["marks"] | gone)])
    assert settled.mark(1) == Final(9) and "some of its marks were skipped" in settled.notes[0]
    with pytest.raises(GradebookError, match="another assignment"):
        settled_with([saved("Ada", gone)])


def test_only_the_attempt_that_counts_can_hold_a_mark():
    first = hand_in("anna/first", points=(0, 0))
    works = [first, hand_in("anna/second", code="b", points=(2, 1.5))]
    works = [work | {"handed_in": f"2026-10-0{day} 12:00"} for day, work in enumerate(works, start=1)]
    assert settled_with([gives("Ada", 1, first), gives("Ben", 2, first)], works).mark(1) == Final(9.5)
    settled = settled_with([gives("Ada", 1, first)], works)
    assert settled.mark(1) == Final(9.5) and "is for a replaced attempt" in " ".join(settled.notes)


def test_the_page_has_the_largest_group_first_and_only_the_runs_of_visible_checks():
    failed = FailedCode({"sums": "return a < b"})
    messages = {"a": "KeyError: 1", "b": "it returns 3", "c": "it returns 4", "d": "", "e": ""}
    for name, message in messages.items():
        work = hand_in(name, points={"d": (2, 0), "e": (2, 2)}.get(name, (0, 0)))
        work["checks"][0] |= {"message": message, "line": 2}
        runs = {key: f'{key} run of {name}<script type="module">play()</script>' for key in ("open", "secret")}
        failed.add({"json": work, "answers": {"sums": name}, "runs": runs if name != "d" else {"secret": "secret run"}})
    midterm = Assignment("midterm", (), {}, {}, 0, ())
    page = marking_page(midterm, [], code_questions=failed.questions(), code_answers=failed.answers())
    data, runs = (json.loads(re.search(f'id="{name}">([^<]*)', page)[1]) for name in ("data", "runs"))
    answers = data["answers"]
    assert {answer["source"] for answer in answers[:2]} == {"b", "c"}
    assert answers[0]["group"] == answers[1]["group"] == "open: it returns …"
    assert len(answers) == 4 and len({answer["group"] for answer in answers}) == 3
    for answer in (answer for answer in answers if answer["source"] != "d"):
        assert runs["pages"][answer["run"]["page"]].startswith(f"open run of {answer['source']}")
        assert [failure["line"] for failure in answer["failures"]] == [2, 0]
    assert runs["players"] == ["play()"] and "secret run" not in page
    assert data["questions"][0]["solution"] == "<pre>return a &lt; b</pre>"
