"""Each route by which a doubtful mark could become a number, followed into every output."""

from typing import NamedTuple

import pytest

from dslab.week.gradebook import main as gradebook
from tests.semester.deciding import write_semester
from tests.semester.made_up import hand_in, status, work, write
from tests.semester.shown_marks import (
    HELD,
    NOT_CHECKED,
    OTHER_VERSION,
    blank_hand_in,
    feedback,
    final_marks,
    scores,
    uploaded,
    write_graded,
)

FIRST, SECOND = "hw_a_attempt_2026-10-16-10-00-00_hw", "hw_a_attempt_2026-10-16-10-05-00_hw"
BROKEN = hand_in("a", 0, 0, problem="not JSON")
BROKEN_SECOND = hand_in(SECOND, 0, 0, problem="not JSON")
DUE = 'due = "2026-10-30 23:59"\nlate_penalty = 10\n'
LAST_YEAR = DUE.replace("2026", "2025")
ADJUSTMENT = '[[adjustment]]\nstudent = "a"\nwork = "hw"\npoints = {}\nreason = "Why."\n'
ESSAY, BONUS = "student,question,points\na,essay,4\n", "student,bonus\na,1\n"


class Route(NamedTuple):
    """A's right mark, A's hand-ins, the work's lines in the semester file, and a table of marks."""

    mark: float | str
    hand_ins: list
    lines: str = ""
    marked: str = ""


ROUTES = {
    "nothing in doubt": Route(15, [hand_in("a", 10, 5)]),
    "written answer unmarked": Route(HELD, [hand_in("a", 10, 5, written=5)]),
    "written answer marked": Route(19, [hand_in("a", 10, 5, written=5)], marked=ESSAY),
    "broken file": Route(HELD, [BROKEN]),
    "broken file with an unrelated bonus": Route(HELD, [BROKEN], ADJUSTMENT.format(1)),
    "broken file with a bonus in a table": Route(HELD, [BROKEN], marked=BONUS),
    "broken file with a bonus in a table, confirmed": Route(1, [BROKEN], 'confirm.problem = ["a"]', BONUS),
    "broken file with a bonus in a table, adjustment of 0": Route(HELD, [BROKEN], ADJUSTMENT.format(0), BONUS),
    "broken file with a bonus in a table, adjustment of 0, confirmed": Route(
        1, [BROKEN], 'confirm.problem = ["a"]\n' + ADJUSTMENT.format(0), BONUS
    ),
    "check could not judge": Route(HELD, [hand_in("a", 10, 0, flags=[NOT_CHECKED])]),
    "check could not judge, confirmed": Route(
        10, [hand_in("a", 10, 0, flags=[NOT_CHECKED])], 'confirm.unchecked = ["a"]'
    ),
    "project not judged, design marked": Route(
        HELD, [hand_in("a", 0, 0, written=5, problem="syntax error", marking=3)], marked=ESSAY
    ),
    "blank second attempt": Route(20, [hand_in(FIRST, 10, 10), blank_hand_in(SECOND)]),
    "second attempt has answers but earns nothing": Route(HELD, [hand_in(FIRST, 10, 10), hand_in(SECOND, 0, 0)]),
    "second attempt broken": Route(HELD, [hand_in(FIRST, 10, 0), BROKEN_SECOND]),
    "second attempt broken, a bonus fills the first": Route(HELD, [hand_in(FIRST, 10, 9), BROKEN_SECOND], marked=BONUS),
    "second attempt broken, the first is right": Route(
        21, [hand_in(FIRST, 10, 10), BROKEN_SECOND], "extra_points = 1\n", marked=BONUS
    ),
    "last year's deadline": Route(
        HELD, [hand_in("a", 10, 10, handed_in="2026-10-16 12:00:00", nbgrader_folder="a")], LAST_YEAR
    ),
    "time unknown": Route(HELD, [hand_in("a", 10, 10)], DUE),
    "time unknown, adjustment of 0": Route(20, [hand_in("a", 10, 10)], DUE + ADJUSTMENT.format(0)),
    "notebook of another version": Route(HELD, [hand_in("a", 10, 0, flags=[OTHER_VERSION])]),
}


def export_and_finish(route):
    most = route.hand_ins[0]["max_points"]
    write("class.csv", "Name,Login,Email\nStudent A,a,a@example.org\nStudent B,b,b@example.org\n")
    write(
        "book.csv",
        f"Student,ID,SIS Login ID,Section,hw (2)\nPoints Possible,,,,{most}\nStudent A,1,a,DS,\nStudent B,2,b,DS,\n",
    )
    write_graded("hw", route.hand_ins)
    lines = route.lines
    if route.marked:
        write("marks.csv", route.marked)
        lines = 'marks = ["marks.csv"]\n' + lines
    text = 'time_zone = "UTC"\n' + work("hw", 1, lines)
    write_semester('class = "class.csv"\n' + text)
    assert gradebook(["hw", "book.csv", "--column", "hw", "--out", "upload.csv"]) == 0
    assert status(text) == 0


@pytest.mark.parametrize("name", ROUTES)
def test_every_output_shows_the_right_mark_or_none(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    route = ROUTES[name]
    first = route.hand_ins[0]
    export_and_finish(route)
    in_upload = uploaded("upload.csv", "SIS Login ID", "hw (2)")
    on_pages = [feedback("hw", entry["name"]) for entry in route.hand_ins]
    if route.mark == HELD:
        assert (in_upload, scores("hw"), set(on_pages)) == ({}, {}, {None})
        assert final_marks()["a"] == HELD
    else:
        assert (in_upload, scores("hw")) == ({"a": route.mark}, {first["name"]: route.mark})
        assert on_pages[0] == route.mark
        assert final_marks()["a"] == 100 * route.mark / first["max_points"]
