"""Holds must be few: in a large class with ordinary mishaps, the lecturer has only a short list to read."""

import re
import textwrap
from random import Random

import pytest

from dslab.commands.main import main
from tests.semester.deciding import asked
from tests.semester.random_classes import Student, expected_mark, write_class
from tests.semester.shown_marks import HELD
from tests.semester.test_random_classes import assert_right_marks

pytestmark = pytest.mark.slow
COLUMNS, ROWS = 120, 40  # of a screen


def ordinary_class():
    """Ten are late, three files are broken, two students upload twice, and one uses an extension."""
    random = Random(200)
    students = [
        Student(number, (random.randint(3, 10), random.randint(0, 10)), random.randint(0, 5))
        for number in range(1, 201)
    ]
    mishaps = [{"days_late": random.randint(1, 3)} for _ in range(10)] + [{"file": "broken"}] * 3
    mishaps += [{"second_attempt": "blank"}, {"second_attempt": "better"}, {"days_late": 2, "extension": 2}]
    for student, mishap in zip(random.sample(students, len(mishaps)), mishaps, strict=True):
        vars(student).update(mishap)
    return students


def printed_by(capsys, *arguments):
    assert main(list(arguments)) == 0
    printed = capsys.readouterr()
    return printed.err + printed.out


@pytest.mark.parametrize(
    ("platform", "held", "reasons"), [("Moodle", 3, ["problem"]), ("Canvas", 13, ["canvas-late", "problem"])]
)
def test_only_the_disturbed_are_held_and_the_list_fits_on_a_screen(
    platform, held, reasons, tmp_path, monkeypatch, capsys
):
    """Canvas does not say how late a hand-in is, so the late students are held there too."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("dslab.week.cli._grade", lambda options, source: 0)  # the results are made up
    students = ordinary_class()
    write_class(students, platform)
    (tmp_path / "download").mkdir()
    (tmp_path / "hw.ipynb").touch()

    from_week = printed_by(capsys, "week", "hw", "download", "--assignment", "hw.ipynb")
    from_semester = printed_by(capsys, "semester", "--out", "OUT")

    assert_right_marks(students, platform)
    assert [expected_mark(student, platform) for student in students].count(HELD) == held
    assert sorted({reason for _, reason, _ in asked("hw")}) == reasons and len(asked("hw")) == held
    for text in (from_week, from_semester):
        assert len(re.findall(r"(?m)^ *held\b", text)) == len(reasons)
        assert sum(len(textwrap.wrap(line, COLUMNS)) or 1 for line in text.splitlines()) <= ROWS, text
