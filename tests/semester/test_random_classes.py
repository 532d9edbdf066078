"""In random classes with random mishaps, every output shows the mark of a short, independent calculation."""

from random import Random

import pytest

from dslab.semester.cli import main as semester
from dslab.week.gradebook import main as gradebook
from tests.semester.deciding import as_stored
from tests.semester.made_up import table
from tests.semester.random_classes import COLUMNS, MOST, draw_class, expected_mark, hand_ins_of, key_of, write_class
from tests.semester.shown_marks import EXCUSED, HELD, scores, uploaded


def in_final_marks(row):
    """The work is the only one, so an excused student has no total."""
    if row["hw (%)"] == "excused":
        return EXCUSED
    return round(float(row["total"]) * MOST / 100, 2) if row["status"] == "final" else HELD


def in_moodle(cell):
    """Its worksheet takes neither an excuse nor more than the maximum."""
    return None if cell in (None, EXCUSED) else min(cell, MOST)


def assert_right_marks(students, platform):
    """Compare the upload, grades.csv and the final marks with the calculation."""
    in_upload, in_grades = uploaded("hw/gradebook.csv", *COLUMNS[platform]), scores("hw")
    final = {row["login"] or row["email"]: in_final_marks(row) for row in table()}
    for student in students:
        mark, key = expected_mark(student, platform), key_of(student, platform)
        cell = None if mark == HELD else mark
        assert final[key] == (mark or 0), student
        assert in_upload.get(key) == (in_moodle(cell) if platform == "Moodle" else cell), student
        if names := [entry["name"] for entry in hand_ins_of(student, platform)]:
            shown = [in_grades[name] for name in names if name in in_grades]
            assert shown == ([] if cell is None else [cell]), student


def export_and_finish(platform):
    column = "Grade" if platform == "Moodle" else "hw"
    assert gradebook(["hw", "class.csv", "--column", column, "--out", "hw/gradebook.csv"]) == 0
    assert semester(["--out", "OUT"]) == 0


@pytest.mark.parametrize("seed", range(8))
@pytest.mark.parametrize("platform", COLUMNS)
def test_each_mark_is_right_or_held(platform, seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    students = draw_class(Random(f"{platform} {seed}"), platform)
    write_class(students, platform)
    as_stored()  # its file has `confirm` lines, and bonuses above the maximum
    export_and_finish(platform)
    assert_right_marks(students, platform)
