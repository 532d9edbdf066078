"""A table that may mean something else is refused if it is new, and otherwise holds exactly the rows in doubt."""

from datetime import datetime

import pytest

from dslab.marks.holds.doubts import Doubts
from dslab.marks.lateness import Deadline, extended
from dslab.marks.mark_tables import read_marks, read_points
from dslab.marks.platforms.lists import Scope, Target
from dslab.marks.platforms.tables import GradebookError, read_rows, rows_in
from tests import places

ROWS = {"anna": 1, "ben": 2, "sb@example.org": 3}
SCOPE = Scope(lambda name: Target((name,)) if name in ROWS else None)


def held(table_doubts):
    """Return the names of the students whom a reader's doubts hold, once they have passed the door."""
    doubts = Doubts(doubt.for_roster(lambda target: [ROWS[target.hand_ins[0]]]) for doubt in table_doubts)
    return [name for name, row in ROWS.items() if doubts.holding(row)]


def marks(rows, scope):
    return read_marks("t.csv", rows, scope)[2]


def points(rows, scope):
    return read_points("t.csv", rows, scope, 20)[2]


def extensions(rows, scope):
    return extended(Deadline(datetime(2026, 10, 16, 23, 59), 10, [("t.csv", rows)]), scope)[2]


@pytest.mark.parametrize(
    ("read", "text", "cause", "students"),
    [
        (marks, "Results in %\nstudent,new total\nanna,80\nben,15", "mentions percentages", ["anna", "ben"]),
        (marks, "student,bonus,remark\nanna,2,appeal denied\nben,1,granted", 'says "denied"', ["anna"]),
        (marks, "student,new total,remark\nanna,3,good\nben,0,excused", "does not excuse", ["ben"]),
        (points, "student,points\nanna,0.8\nben,0", "if these are fractions", ["anna"]),
        (extensions, "student,until,remark\nanna,2026-10-20,ill\nben,2026-10-20,rejected", '"rejected"', ["ben"]),
        (extensions, "student,until\nanna,night before 20/10/2026\nben,20/10/2026", '"night before"', ["anna"]),
        (extensions, "student,until\nanna,Mon 20 Oct 2026\nben,Tue 20 Oct 2026", "is a Tuesday", ["anna"]),
        (extensions, "student,extra days,date\nanna,1,2026-10-10\nben,1,2026-10-25", "a later date", ["ben"]),
    ],
)
def test_a_doubtful_table_is_refused_if_new_and_holds_its_rows_otherwise(read, text, cause, students):
    rows = rows_in(text.encode(), "t.csv")
    assert held(read(rows, SCOPE)) == students
    with pytest.raises(GradebookError, match=cause):
        held(read(rows, SCOPE._replace(new=["t.csv"])))


def test_a_decision_in_an_unread_column_of_an_old_table_holds_its_row():
    rows = rows_in(b"student,bonus,factor\nanna,2,\nben,1,0.5", "t.csv")
    assert held(marks(rows, SCOPE._replace(accepted=["t.csv"]))) == ["ben"]


@pytest.mark.slow
def test_percentages_in_an_xls_file_are_told_from_fractions_of_a_point():
    rows = read_rows(places.INPUTS / "marks" / "formats.xls")
    assert rows[2:] == [["s1", "0.5"], ["s2", "100%"], ["s3", "12.5%"]]


@pytest.mark.slow
def test_a_percentage_in_an_xls_file_never_becomes_points():
    rows = read_rows(places.INPUTS / "marks" / "percentage.xls")
    with pytest.raises(GradebookError, match='"80%" is not a number of points'):
        read_marks("m.xls", rows, SCOPE._replace(new=["m.xls"]))
    found, _, doubts = read_marks("m.xls", rows, SCOPE)
    assert found == [] and held(doubts) == ["sb@example.org"]


def test_a_note_beside_an_extension_is_a_remark_unless_it_may_be_a_grade():
    scope = Scope(lambda name: Target((name,)) if name.endswith("@example.org") else None, new=["t.csv"])
    rows = read_rows(places.ROOT / "tests/inputs/tables/extensions_with_note.csv")
    deadlines, _, doubts = extended(Deadline(datetime(2026, 10, 16, 23, 59), 10, [("t.csv", rows)]), scope)
    assert {name: f"{time:%F %R}" for name, time in deadlines.items()} == {row[0]: row[1] for row in rows[1:]}
    assert len(deadlines) == 2 and not doubts
    with pytest.raises(GradebookError, match="could change a mark"):
        extensions([rows[0], [*rows[1][:2], "1,7"]], scope)
