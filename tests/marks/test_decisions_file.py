"""decisions.csv means the same however it was saved, and saving it again keeps what somebody has written."""

import csv
import io

import pytest

from dslab.marks.decisions.sheet import COLUMNS, Row, Sheet
from dslab.marks.platforms.tables import GradebookError

FACTS = "for a | files jzwkjh | score 0"
ASKED = ["", "Student A (a)", "total", "", "", 'Write the total, or write "right".', "problem", FACTS]
FILLED = ["", "Student C (c)", "total", "7.5", 'Read on paper, "twice".', "Write the total.", "problem", FACTS]
ADDED = ["", "d", "time", "on time", "", "", "", ""]
TABLE = [list(COLUMNS), ASKED, FILLED, ADDED]


def as_csv(table, **form):
    text = io.StringIO()
    csv.writer(text, **form).writerows(table)
    return text.getvalue()


def with_spaces(table):
    return [[f" {cell} " for cell in row] for row in table]


def line_of(row):
    return as_csv([row], lineterminator="")


def cells_in(sheet):
    return [[row[column] for column in COLUMNS] for row in sheet.rows]


@pytest.fixture
def path(tmp_path):
    return tmp_path / "decisions.csv"


def read(path, text):
    path.write_bytes(text.encode())
    return Sheet(path, None)


def saved_again(sheet):
    """Return the rows that were there before dslab added one."""
    sheet.rows.append(Row({"student": "e", "question": "total", "facts": "for e"}))
    assert sheet.save() == ""
    return list(csv.reader(io.StringIO(sheet.path.read_text("utf-8-sig"))))[:-1]


FORMS = {
    "plain": as_csv(TABLE),
    "every cell in quotes": as_csv(TABLE, quoting=csv.QUOTE_ALL),
    "spaces around cells": as_csv([COLUMNS, *with_spaces(TABLE[1:])]),
    "headings in capitals": as_csv([[name.upper() for name in COLUMNS], *TABLE[1:]]),
    "spaces around headings": as_csv([*with_spaces(TABLE[:1]), *TABLE[1:]]),
    "a space after each comma": "\n".join(", ".join(line_of([cell]) if cell else "" for cell in row) for row in TABLE),
    "semicolons": as_csv(TABLE, delimiter=";"),
    "semicolons and quotes": as_csv(TABLE, delimiter=";", quoting=csv.QUOTE_ALL),
    "tabs": as_csv(TABLE, delimiter="\t"),
    "a line that names the delimiter": "sep=,\n" + as_csv(TABLE),
    "empty rows": "\n" + as_csv([COLUMNS, ASKED, [""] * 8, FILLED, ADDED]) + "\n\n",
    "a short row": as_csv([*TABLE[:3], ADDED[:4]]),
    "each line in one cell": as_csv([[line_of(row)] for row in TABLE], delimiter=";"),
}


@pytest.mark.parametrize("form", FORMS)
def test_the_form_does_not_matter(path, form):
    sheet = read(path, FORMS[form])
    assert cells_in(sheet) == TABLE[1:]
    assert saved_again(sheet)[1:] == TABLE[1:]


@pytest.mark.parametrize("columns", [COLUMNS, ("student", "question", "decision", "remark")])
@pytest.mark.parametrize("remark", ["Good; 3", "Good\t3", "One line,\nand; another.", "a | b", '"Yes"', "=1+1"])
def test_a_remark_may_contain_any_sign(path, columns, remark):
    cells = {"student": "a", "question": "total", "decision": "7", "remark": remark}
    sheet = read(path, as_csv([columns, [cells.get(name, "") for name in columns]]))
    saved_again(sheet)
    for row in (sheet.rows[0], Sheet(path, None).rows[0]):
        assert {name: row[name] for name in cells} == cells


def test_the_lecturers_own_columns_are_kept(path):
    table = [[*COLUMNS, "My Notes", "My Notes", ""], [*ASKED, "ask Dean", "by Friday", "done"]]
    sheet = read(path, as_csv(table))
    assert not sheet.rows[0].is_untouched and saved_again(sheet) == table


@pytest.mark.parametrize("delimiter", ";\t")
def test_what_is_typed_beside_a_line_in_one_cell_is_kept(path, delimiter):
    shown = [[line_of(COLUMNS), "", "", ""], [line_of(ASKED), "7,5", "ask Dean", ""], ADDED[:4]]
    sheet = read(path, as_csv(shown, delimiter=delimiter))
    assert saved_again(sheet)[1:] == [[*ASKED[:3], "7,5", *ASKED[4:], "ask Dean", ""], [*ADDED, "", ""]]


@pytest.mark.parametrize(
    ("table", "heading"),
    [([["Decisions"], *TABLE], "student"), (TABLE[1:], "student"), ([[*COLUMNS, "Remark"], FILLED], "remark")],
)
def test_a_missing_or_repeated_heading_is_refused(path, table, heading):
    with pytest.raises(GradebookError, match=f'first row must have the heading "{heading}" exactly once'):
        read(path, as_csv(table))
