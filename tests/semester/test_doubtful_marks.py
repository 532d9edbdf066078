"""Marks in Canvas that `accept_all` or a guess once made final. Anna has earned 19 of 25, or 76%, and Ben 9, or 36%."""

import re
from pathlib import Path

import pytest

from dslab.week.gradebook import main
from tests.semester.made_up import hand_in, reports, run, work, write
from tests.semester.played.platforms import write_table

pytestmark = pytest.mark.usefixtures("_with_a_class")
ALL, OPEN = "accept_all = true", "provisional"
UPLOADED = [("", ""), ("19", "9")]


def semester_file(lines):
    return work("exam", 1) + work("hw", 1, lines)


def export_after_each(downloads, lines="", most=25):
    """Fill the gradebook after each download, which is given as Anna's and Ben's cells."""
    reports("hw", hand_in("anna", 19, most=25), hand_in("ben", 9, most=25))
    reports("exam", hand_in("anna", 25, most=25), hand_in("ben", 25, most=25))
    write("semester.toml", 'class = "class.csv"\n' + semester_file(lines))
    for anna, ben in downloads:
        headings = [["Student", "ID", "SIS Login ID", "Section", "hw (2)"], ["Points Possible", "", "", "", most]]
        write_table("book.csv", [*headings, ["Anna Ek", 1, "anna", "DS", anna], ["Ben Roth", 2, "ben", "DS", ben]])
        assert main(["hw", "book.csv", "--column", "hw", "--out", "upload.csv"]) == 0


def percents(lines):
    rows = run(semester_file(lines))
    return [float(rows[name]["hw (%)"]) if rows[name]["status"] == "final" else OPEN for name in ("anna", "ben")]


def offered(verb, capsys):
    return re.findall(rf"`({verb}\.[^`]*)`", capsys.readouterr().err)[-1]


def test_accept_all_leaves_the_0_for_missing_work_of_a_late_student(capsys):
    export_after_each([("0.00", "")], ALL)
    assert percents(ALL) == [OPEN, 36]
    overrule = offered("overrule", capsys)
    assert percents(f"{ALL}\n{overrule}") == [76, 36] and percents(f"{ALL}\naccept.anna = 0") == [0, 36]


def test_accept_all_takes_a_0_that_replaces_our_upload():
    export_after_each([*UPLOADED, ("0.00", "9")], ALL)
    assert percents(ALL) == [0, 36]


def test_accept_all_names_another_mark_from_before_the_first_upload(capsys):
    export_after_each([("12", "")], ALL)
    assert re.search("Anna.*12", capsys.readouterr().err) and percents(ALL) == [48, 36]


def test_accept_all_leaves_a_mark_above_the_maximum():
    export_after_each([*UPLOADED, ("19", "91")], ALL)
    assert percents(ALL) == [76, OPEN] and percents(f"{ALL}\naccept.ben = 91") == [76, OPEN]
    assert percents(f"{ALL}\naccept.ben = 91\nextra_points = 66") == [76, 364]


@pytest.mark.parametrize("lines", ["", ALL])
@pytest.mark.parametrize("slip", ["91", "19", "EX"])
def test_a_corrected_slip_does_not_count(slip, lines, capsys):
    """The last download equals an earlier one, so it may also be an old file that was copied."""
    export_after_each([*UPLOADED, ("19", slip), ("19", "9")], lines)
    assert percents(lines) == [76, OPEN]
    overrule = offered("overrule", capsys)
    assert slip in overrule and percents(f"{lines}\n{overrule}") == [76, 36]


def test_a_slip_ends_without_a_line_if_the_download_is_clearly_new():
    export_after_each([*UPLOADED, ("19", "91"), ("20", "9")], ALL)
    assert percents(ALL) == [80, 36]


def test_accept_all_takes_nothing_from_a_column_with_another_maximum(capsys):
    """Uploads are not scaled, so the 12 may be meant as 12 of 25. The question says that it would count as 3."""
    export_after_each([*UPLOADED, ("19", "12")], ALL, most=100)
    capsys.readouterr()
    assert percents(ALL) == [76, OPEN] and not Path("upload.csv").exists()
    assert re.search(r"Ben.*\b12\b.*\b3\b", capsys.readouterr().err)
    assert percents(f"{ALL}\naccept.ben = 12") == [76, 12]
