"""Small classes in which a doubt could give a wrong final mark, through the real `week` and `semester`.

Each folder of tests/inputs/defaults has a semester file, a download, and an assignment with a check of 10 points.
"""

import json
import re
import shutil
from pathlib import Path

import pytest

from dslab.commands.main import main
from tests.semester.deciding import decide
from tests.semester.shown_marks import HELD, blank_hand_in, final_marks, scores, uploaded

pytestmark = pytest.mark.slow
INPUTS = Path(__file__).parents[1] / "inputs" / "defaults"
UPLOAD = "reports/gradebook.csv"
WRONG_WEEKDAY = "Friday 29 October 2026 23:59"


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def copy(name):
    shutil.copytree(INPUTS / name, ".", dirs_exist_ok=True)


def edit(old, new, name="semester.toml"):
    text = Path(name).read_text("utf-8")
    assert old in text
    Path(name).write_text(text.replace(old, new), "utf-8")


def week():
    return main(["week", "hw", "in.zip", "--allow-reduced", "--workers=1"])


def marks_after_both_commands(status=0):
    """Return the final marks in the order of the class, after checking that grades.csv has no other numbers."""
    assert week() == status and main(["semester", "--out", "OUT"]) == 0
    marks = list(final_marks().values())
    assert sorted(scores("reports").values()) == pytest.approx(sorted(mark / 10 for mark in marks if mark != HELD))
    return marks


def in_blackboard():
    return uploaded(UPLOAD, "Username", "hw [Total Pts: 10 Score] |101")


def test_a_blank_upload_erases_nothing_and_a_wrong_weekday_holds_only_the_late():
    """A uploads the untouched notebook after a right one. B hands in on Friday the 30th, and D three days later."""
    copy("attempts")
    assert marks_after_both_commands() == [100, HELD, 100, HELD]
    assert in_blackboard() == {"sa": 10, "sc": 10}

    (recorded,) = json.loads(Path("reports/results.json").read_bytes())["hand_ins"][1]["checks"]
    made_up = blank_hand_in("a")["checks"][0]  # on which the quick tests rely
    assert (made_up["status"], made_up["message"]) == (recorded["status"], recorded["message"])

    edit("Friday 29", "Friday 30")
    assert marks_after_both_commands() == [100, 100, 100, 70]
    assert in_blackboard() == {"sa": 10, "sb": 10, "sc": 10, "sd": 7}


def test_last_years_deadline_holds_the_whole_class():
    copy("attempts")
    edit(WRONG_WEEKDAY, "2025-10-30 23:59")
    assert marks_after_both_commands() == [HELD] * 4
    assert in_blackboard() == {}


def test_a_penalty_written_as_a_fraction_holds_the_late_student_until_it_is_confirmed():
    copy("attempts")
    edit(WRONG_WEEKDAY, "2026-10-30 23:59")
    edit("late_penalty = 10", "late_penalty = 0.1")
    assert marks_after_both_commands() == [100, 100, 100, HELD]
    assert in_blackboard() == {"sa": 10, "sb": 10, "sc": 10}
    assert decide("reports", "deadline") == 1
    assert marks_after_both_commands() == [100, 100, 100, 99.7]


def test_canvas_saying_only_late_holds_the_mark_until_one_day_is_confirmed():
    copy("canvas")
    assert marks_after_both_commands() == [100, HELD]
    assert uploaded(UPLOAD, "SIS Login ID", "hw (4711)") == {"sa": 10}
    edit('reports = "reports"', 'reports = "reports"\ncanvas_late_is_one_day = true')
    assert marks_after_both_commands() == [100, 90]
    assert uploaded(UPLOAD, "SIS Login ID", "hw (4711)") == {"sa": 10, "sb": 9}


def test_neither_an_unmarked_essay_nor_a_column_with_another_maximum_is_uploaded():
    """The work has 20 points, of which 10 are for the essay, and Moodle's column has 100."""
    copy("unmarked")
    assert marks_after_both_commands(status=2) == [HELD, HELD]
    assert uploaded(UPLOAD, "Email address", "Grade") == {}

    Path("essays.csv").write_text("student,question,points\ns1@example.org,why,5\n", "utf-8")
    edit('reports = "reports"', 'reports = "reports"\nmarks = ["essays.csv"]')
    assert week() == 2 and main(["semester", "--out", "OUT"]) == 0
    assert list(final_marks().values()) == [75, HELD]
    assert uploaded(UPLOAD, "Email address", "Grade") == {}

    edit("100.00", "20.00", "class.csv")
    assert week() == 0
    assert uploaded(UPLOAD, "Email address", "Grade") == {"s1@example.org": 15}


def test_an_answer_that_no_check_could_judge_is_held():
    copy("not-checked")
    assert marks_after_both_commands() == [100, HELD]
    assert uploaded(UPLOAD, "Email", "hw") == {"sa@example.org": 10}
    assert decide("reports", "unchecked", "0") == 1
    assert marks_after_both_commands() == [100, 0]


def test_an_appeal_does_not_count_twice_after_the_check_is_mended():
    copy("appeal")
    assert marks_after_both_commands() == [100, 100]
    shutil.copy("src/hw.ipynb", "src/faulty.ipynb")
    for _ in range(2):  # running the commands again is no decision
        assert marks_after_both_commands() == [100, HELD]
        assert uploaded(UPLOAD, "Email", "hw") == {"sa@example.org": 10}
    edit("points = 10", "points = 0")
    assert marks_after_both_commands() == [100, 100]


def test_a_cell_that_shows_80_per_cent_is_refused(capsys):
    copy("appeal")
    shutil.copy("percent.toml", "semester.toml")
    assert week() == 2
    assert re.search(r"m\.xls.*80%", capsys.readouterr().err)
    assert not Path(UPLOAD).exists()
