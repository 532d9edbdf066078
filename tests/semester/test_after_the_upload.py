"""Ordinary events after the first upload, each with the marks that students must see and get.

Before each, hw1 is uploaded: s1 has 10, s2 has 4, s3 is late with a right answer, s4 has 0, and s5 has no hand-in.
`Lecturer` also holds every step to its ledger, so each difference must be named with both numbers.
"""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest

from tests.semester.played import events
from tests.semester.played.lecturer import Lecturer
from tests.semester.played.ledger import EXCUSED, HALF, RIGHT, WRONG, Work
from tests.semester.played.moodle import Moodle
from tests.semester.played.oracle import lines_on
from tests.semester.played.platforms import Canvas, read_table, write_table

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
in_canvas = pytest.mark.parametrize("platform", [Canvas])
in_both = pytest.mark.parametrize("platform", [Moodle, Canvas])
OPEN, MISSING = "provisional", "not handed in"


@pytest.fixture
def platform():
    return Moodle


@pytest.fixture
def has_text():
    return False


@pytest.fixture
def hw1(has_text):
    return Work("hw1", has_text)


@pytest.fixture
def lecturer(platform, hw1, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    lecturer = Lecturer(platform([hw1, Work("hw2")]))
    for student, letter in enumerate("ABCDE", 1):
        lecturer.enrol(student, f"Student {letter}")
    lecturer.download_class()
    set_work(lecturer, hw1)
    lecturer.download(hw1)
    week(lecturer)
    yield lecturer
    print(*lecturer.log, sep="\n")


def set_work(lecturer, work):
    lecturer.works.append(work)
    for student, (answer, days_late) in enumerate([(RIGHT, 0), (HALF, 0), (RIGHT, 1), (WRONG, 0)], 1):
        lecturer.hand_in(work, student, answer, days_late)


def week(lecturer, *flags):
    """Grade and upload the latest work, and return what the students see."""
    work = lecturer.works[-1]
    lecturer.week(work, *flags)
    lecturer.upload(work)
    return [lecturer.platform.cells[work.name].get(student) for student in lecturer.platform.names]


def final(lecturer):
    cells = [row["hw1 (%)"] if row["status"] == "final" else OPEN for row in lecturer.semester().values()]
    return [float(cell) if cell[0].isdigit() else cell for cell in cells]


def final_after_download(lecturer):
    lecturer.download_table(lecturer.works[-1])
    return final(lecturer)


def to_upload():
    """Return the students whose cells the last export of hw1 fills."""
    return [row["Full name"] for row in read_table("reports/hw1/gradebook.csv") if row["Grade"]]


def attention(lecturer):
    return lecturer.last.said.partition("needs your attention")[2]


def concerns(lecturer):
    return attention(lecturer).partition("\n\n")[0].splitlines()[1:]


@in_both
def test_a_week_without_events_gets_no_warning(lecturer, hw1):
    """Only with the download from before the upload, `semester` has to name the empty cells."""
    assert week(lecturer) == [10, 4, 9, 0, None] and not concerns(lecturer)
    assert final(lecturer) == [100, 40, 90, 0, MISSING] and "not uploaded" in lecturer.last.warnings
    lecturer.download(hw1)
    assert week(lecturer) == [10, 4, 9, 0, None] and not concerns(lecturer)
    assert final(lecturer) == [100, 40, 90, 0, MISSING] and not lecturer.last.warnings


@in_both
def test_corrected_on_the_platform(lecturer, hw1):
    lecturer.type_mark(hw1, 2, 8)
    lecturer.type_mark(hw1, 5, 7)
    lecturer.download(hw1)
    assert final(lecturer) == [100, OPEN, 90, 0, OPEN]
    assert week(lecturer) == [10, 8, 9, 0, 7]
    assert final(lecturer) == [100, OPEN, 90, 0, OPEN]
    lecturer.settle(hw1, 2, "overrule")
    lecturer.settle(hw1, 5, "accept")
    assert week(lecturer) == [10, 4, 9, 0, 7]
    assert final(lecturer) == [100, 40, 90, 0, 70]


@in_both
def test_typed_back_to_an_earlier_mark_of_ours(lecturer, hw1):
    hw1.adjustment[2] = 3
    for _ in ("uploaded", "seen in a download"):
        assert week(lecturer)[1] == 7
        lecturer.download(hw1)
    lecturer.type_mark(hw1, 2, 4)
    lecturer.download(hw1)
    assert week(lecturer)[1] == 4 and final(lecturer)[1] == OPEN


@in_both
def test_a_forgotten_upload_is_named(lecturer, hw1):
    hw1.adjustment[2] = 3
    lecturer.week(hw1)
    lecturer.download(hw1)
    lecturer.semester()
    assert lines_on(lecturer, 2, 4, 7) and week(lecturer)[1] == 7


@in_canvas
def test_excused_in_canvas(lecturer, hw1):
    lecturer.type_mark(hw1, 4, EXCUSED)
    lecturer.download(hw1)
    assert lecturer.semester()[4]["hw1 (%)"] == "excused" and week(lecturer)[3] == EXCUSED


@in_canvas
def test_second_week_in_canvas(lecturer):
    set_work(lecturer, hw2 := lecturer.platform.works[1])
    lecturer.download_hand_ins(hw2)
    assert week(lecturer) == [10, 4, 9, 0, None]
    lecturer.upload_totals(lecturer.semester())
    assert lecturer.platform.cells["hw1"] == lecturer.platform.cells["hw2"] == {1: 10, 2: 4, 3: 9, 4: 0}


@in_both
def test_only_the_late_one(lecturer, hw1):
    lecturer.hand_in(hw1, 5, RIGHT, 1)
    lecturer.download_table(hw1)
    lecturer.week_with_one_hand_in(hw1, 5)
    lecturer.run("semester", "--out", "marks", may_refuse=True)
    assert [row["status"] for row in lecturer.final_rows().values()] == [OPEN] * 4 + ["final"]
    lecturer.download(hw1)
    assert week(lecturer) == [10, 4, 9, 0, 9] and final(lecturer) == [100, 40, 90, 0, 90]


@in_both
def test_last_weeks_name(lecturer, hw1):
    events.wrong_zip(lecturer, hw1, None, None)
    assert "upload:" not in lecturer.last.said and final(lecturer) == [100, 40, 90, 0, MISSING]


@in_both
def test_decisions_in_the_file(lecturer, hw1, platform):
    hw1.excused[4], hw1.adjustment[2] = "Ill.", 3
    lecturer.download(hw1)
    assert week(lecturer) == [10, 7, 9, EXCUSED if platform is Canvas else 0, None]
    assert final(lecturer)[1] == OPEN  # the last download still has the 4
    assert final_after_download(lecturer)[1] == 70 and lecturer.semester()[4]["hw1 (%)"] == "excused"


def test_excused_with_the_worksheet_from_before_the_upload(lecturer, hw1):
    hw1.excused[3] = "Ill."
    assert week(lecturer)[2] == 9 and "Student C: excused, but Moodle may still show 9" in attention(lecturer)


def test_extension_afterwards(lecturer, hw1):
    hw1.extension[3] = 2
    assert final(lecturer)[2] == 100 and lines_on(lecturer, 3, 9, 10)
    assert week(lecturer)[2] == 10 and "as extra days" not in Path("reports/hw1/index.html").read_text("utf-8")


def test_rule_taken_back(lecturer, hw1):
    hw1.is_struck = True
    assert week(lecturer) == [10, 10, 9, 6, None]
    hw1.is_struck = False
    assert final(lecturer) == [100, 40, 90, 0, MISSING] and week(lecturer) == [10, 4, 9, 0, None]


def test_second_appeal(lecturer, hw1):
    hw1.bonus[2] = 3
    week(lecturer)
    hw1.bonus[4] = 2
    assert week(lecturer) == [10, 7, 9, 2, None] and final(lecturer) == [100, 70, 90, 20, MISSING]


def test_appeal_then_repair(lecturer, hw1):
    hw1.bonus[2] = 6
    week(lecturer)
    hw1.is_repaired = True
    lecturer.policies.remove("regraded")
    lecturer.run("week", "hw1", "hw1.zip", "--again", "majority")
    assert "held: Student B" in attention(lecturer) and "Student B" not in to_upload()
    lecturer.run("semester", "--out", "marks")
    assert lecturer.final_rows()[2]["status"] == OPEN and lines_on(lecturer, 2, 4, 10)
    hw1.bonus.clear()
    assert week(lecturer)[1] == 10 and final(lecturer)[1] == 100


def test_total_then_new_file(lecturer, hw1):
    hw1.new_total[4] = 3
    week(lecturer)
    lecturer.hand_in(hw1, 4, RIGHT)
    lecturer.download(hw1)
    lecturer.policies.remove("regraded")
    assert week(lecturer)[3] == 3 and "held: Student D" in attention(lecturer) and lines_on(lecturer, 4, 10)


def test_another_weeks_worksheet(lecturer):
    lecturer.platform.download_table(lecturer.platform.works[1], path="hw1.csv")
    before = events.reports()
    done = lecturer.run("week", "hw1", "hw1.zip", may_refuse=True)
    assert done.status == 2 and "different assignments" in done.said and events.reports() == before


def test_old_worksheet(lecturer, hw1):
    lecturer.hand_in(hw1, 2, RIGHT, 7)
    lecturer.download_hand_ins(hw1)
    for _ in ("at once", "when the command is repeated"):
        lecturer.run("week", "hw1", "hw1.zip", may_refuse=True)
        assert "Student B" in attention(lecturer) and "worksheet" in attention(lecturer)
    lecturer.download(hw1)
    assert week(lecturer)[1] == 3 and final_after_download(lecturer)[1] == 30


def test_new_worksheet_by_flag(lecturer, hw1):
    lecturer.hand_in(hw1, 2, RIGHT, 5)
    lecturer.download_hand_ins(hw1)
    lecturer.download_table(hw1, path="hw1 (1).csv")
    assert week(lecturer, "--gradebook", "hw1 (1).csv")[1] == 5 and final(lecturer)[1] == OPEN
    lecturer.download_table(hw1, path="hw1 (1).csv")
    assert final(lecturer)[1] == 50


@in_both
def test_student_drops(lecturer, hw1):
    hw1.bonus = {2: 3, 4: 1}
    week(lecturer)
    del lecturer.platform.names[2]
    lecturer.download_class()
    assert final(lecturer) == [100, 90, 10, MISSING]
    lecturer.download(hw1)
    assert week(lecturer) == [10, 9, 1, None] and final(lecturer) == [100, 90, 10, MISSING]


def test_student_joins(lecturer, hw1):
    lecturer.enrol(6, "Student F")
    lecturer.hand_in(hw1, 6, RIGHT)
    lecturer.download(hw1)
    assert week(lecturer)[5] == 10
    lecturer.run("semester", "--out", "marks")
    assert "Student F" in lecturer.last.said or "s6" in lecturer.last.said  # whom the class list lacks
    lecturer.download_class()
    assert final(lecturer) == [100, 40, 90, 0, MISSING, 100]


@in_canvas
def test_one_student_leaves_and_another_joins(lecturer):
    del lecturer.platform.names[2]
    lecturer.enrol(6, "Student F")
    lecturer.download_class()
    assert final(lecturer) == [100, 90, 0, MISSING, MISSING]


def test_new_name(lecturer, hw1):
    lecturer.enrol(1, "Student Z")
    lecturer.enrol(2, "Student Y")
    lecturer.platform.mails[2] = "y@example.org"
    lecturer.download_class()
    lecturer.run("semester", "--out", "marks")
    assert [row["status"] for row in read_table("marks/marks.csv")[:2]] == ["final", OPEN]
    lecturer.download(hw1)
    assert week(lecturer) == [10, 4, 9, 0, None] and not attention(lecturer)
    assert final(lecturer) == [100, 40, 90, 0, MISSING]


def test_edited_gradebook(lecturer):
    rows = read_table(path := Path("reports/hw1/gradebook.csv"))
    rows[1]["Grade"] = "8"
    write_table(path, [rows[0], *(row.values() for row in rows)])
    edited = path.read_bytes()
    assert "gradebook.csv" in lecturer.run("week", "hw1", "hw1.zip", may_refuse=True).warnings
    assert edited in events.reports().values()


def test_out_of_100(lecturer, hw1):
    lecturer.download_table(hw1, most=100)
    said = lecturer.run("week", "hw1", "hw1.zip", may_refuse=True).said
    assert "out of 100" in said and "gradebook.csv" not in said and not Path("reports/hw1/gradebook.csv").exists()


@in_canvas
def test_late_again_in_canvas(lecturer, hw1):
    lecturer.hand_in(hw1, 2, RIGHT, 1)
    lecturer.download_hand_ins(hw1)
    assert week(lecturer)[1] == 9 and not re.search("whole class|all the hand-ins", lecturer.last.said)
    assert final(lecturer)[1] == 90


@in_both
def test_team(lecturer, hw1):
    hw1.partner[5] = 1
    assert week(lecturer)[4] == 10 and final(lecturer)[4] == 100
    lecturer.enrol(1, "Student Z")
    lecturer.download_class()
    lecturer.download_table(hw1)
    assert final(lecturer) == [100, 40, 90, 0, 100]


@in_both
def test_points_taken_back_and_cleared_by_hand(lecturer, hw1):
    hw1.adjustment[5] = 3
    assert week(lecturer)[4] == 3
    hw1.adjustment.clear()
    assert not week(lecturer)[4]
    lecturer.platform.put("hw1", 5, None)
    lecturer.download(hw1)
    assert final(lecturer)[4] == MISSING and not lecturer.last.warnings


@in_both
@pytest.mark.parametrize("has_text", [True])
@pytest.mark.parametrize("mark", [Lecturer.mark_in_sheet, Lecturer.mark_on_page])
def test_marked_then_renamed(lecturer, hw1, mark):
    mark(lecturer, hw1, dict.fromkeys(hw1.unmarked(), 5))
    assert week(lecturer) == [15, 9, 13, 5, None]
    lecturer.enrol(2, "Student Y")
    lecturer.download(hw1)
    assert week(lecturer) == [15, 9, 13, 5, None] and final(lecturer) == [75, 45, 65, 25, MISSING]
    assert not Path("reports/hw1/by-hand-2.csv").exists()


@pytest.mark.parametrize("has_text", [True])
@pytest.mark.parametrize("is_emptied", [True, False])
def test_an_emptied_or_deleted_sheet_holds_its_marks_again(lecturer, hw1, is_emptied):
    empty = (sheet := Path("reports/hw1/by-hand.csv")).read_bytes()
    lecturer.mark_in_sheet(hw1, dict.fromkeys(hw1.unmarked(), 5))
    week(lecturer)
    sheet.unlink()
    if is_emptied:
        sheet.write_bytes(empty)
    lecturer.hand_in(hw1, 5, RIGHT)
    lecturer.download(hw1)
    assert "earlier version still counts" not in lecturer.run("week", "hw1", "hw1.zip").said
    lecturer.run("semester", "--out", "marks")
    assert lecturer.final_rows()[1]["hw1 (%)"] == "not graded yet"


@pytest.mark.parametrize("has_text", [True])
@pytest.mark.parametrize("is_restored", [True, False])
def test_a_blank_sheet_of_an_earlier_edition_takes_no_marks_back(lecturer, hw1, is_restored):
    """Edition 2026.12 wrote one in place of a sheet that was moved away, and kept counting the marks."""
    empty = (sheet := Path("reports/hw1/by-hand.csv")).read_bytes()
    lecturer.mark_in_sheet(hw1, dict.fromkeys(hw1.unmarked(), 5))
    week(lecturer)
    sheet.write_bytes(empty)
    record = json.loads((path := sheet.with_name("export.json")).read_text("utf-8"))
    del record["weekly"], record["flags"], record["rules"]["marks"][0]["followed"]
    path.write_text(json.dumps(record), "utf-8")
    for _ in ("with the old record", "with the new one"):
        said = lecturer.run("week", "hw1", "hw1.zip").said
        assert "4 held" in said and "is blank" in said
    copy, line = re.search(r"Copy (\S+) over it .* with (.*) in the semester file", said).groups()
    if is_restored:
        shutil.copy(copy, sheet)
    else:
        lecturer.pasted["hw1"][0] = line
    assert "is blank" not in lecturer.run("week", "hw1", "hw1.zip").said
    lecturer.run("semester", "--out", "marks")
    assert lecturer.final_rows()[1]["hw1 (%)"] == ("75.00" if is_restored else "not graded yet")


def test_no_page_calls_a_differing_mark_ungraded(lecturer, hw1):
    lecturer.type_mark(hw1, 2, 7)
    lecturer.download(hw1)
    assert "not graded" not in Path("marks", lecturer.semester()[2]["page"]).read_text("utf-8")
    table = Path("marks/summary.html").read_text("utf-8").partition("<h2>The work</h2>")[2].partition("</table>")[0]
    counts = dict(zip(re.findall(r'number">([^<]*)', table), re.findall(r">([^<]*)</td>", table), strict=False))
    assert (counts["Graded"], counts["Not graded yet"], counts["Differs on"]) == ("3", "0", "1")


def test_feedback_takes_no_late_penalty_off_an_accepted_mark(lecturer, hw1):
    (page,) = Path("reports/hw1/students").glob("Student?C*.html")
    assert "Points deducted" in page.read_text("utf-8")
    lecturer.type_mark(hw1, 3, 7)
    lecturer.download(hw1)
    week(lecturer)
    lecturer.settle(hw1, 3, "accept")
    assert week(lecturer)[2] == 7 and "Points deducted" not in page.read_text("utf-8")


def test_appeal_after_accept(lecturer, hw1):
    lecturer.type_mark(hw1, 2, 7)
    lecturer.download(hw1)
    assert lecturer.semester()[2]["hw1 (%)"] == "differs on the platform"
    lecturer.settle(hw1, 2, "accept")
    hw1.adjustment[2] = 2
    lecturer.policies.remove("regraded")
    assert week(lecturer)[1] == 7 and "To count the 6, write `overrule." in attention(lecturer)
    lecturer.policies.append("regraded")
    week(lecturer)
    pages = "".join(page.read_text("utf-8") for page in Path("reports/hw1/students").iterdir())
    assert "set by hand: 7" in pages and "Points added" not in pages


def test_a_worksheet_as_the_class_list(lecturer, hw1):
    lecturer.platform.download_table(hw1, path="class.csv")
    said = lecturer.run("semester", "--out", "marks").said
    assert "that file under `gradebook`" in said and "maximum" not in said.lower()


@in_both
def test_entries_follow_the_id_to_a_new_name_and_address(lecturer, hw1, monkeypatch):
    hw1.adjustment[2] = 3
    lecturer.write_files()
    monkeypatch.setattr(lecturer, "write_files", lambda: None)
    lecturer.enrol(2, "Renamed Y")
    lecturer.platform.mails[2] = "y@example.org"
    lecturer.download_class()
    lecturer.download(hw1)
    assert week(lecturer)[1] == 7 and final_after_download(lecturer)[1] == 70


@in_canvas
def test_own_late_policy_in_canvas(lecturer, hw1):
    hw1.late_penalty = 0
    assert week(lecturer)[2] == 10
    lecturer.type_mark(hw1, 3, 5)
    lecturer.download(hw1)
    assert final(lecturer)[2] == OPEN
    hw1.accept_all = True
    assert final(lecturer) == [100, 40, 50, 0, MISSING] and week(lecturer)[2] == 5
