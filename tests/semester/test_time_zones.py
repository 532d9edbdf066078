"""Lateness across time zones, from the download to the final mark. The expected marks were worked out by hand."""

import sys
import time
import zipfile
import zoneinfo
from pathlib import Path

import pytest

from dslab.marks.platforms.times import time_of, time_text, zone_named
from tests.semester.played.commands import run
from tests.semester.played.ledger import RIGHT, HandIn, Work
from tests.semester.played.platforms import notebook, read_table, write_table

NEW_YORK, INDIA, DUE = "America/New_York", "Asia/Kolkata", "2026-10-30 23:59"
EARLY = "2026-07-01 12:00:00"
CASES = {  # the platform, the course's zone, `due`, an extension, the hand-in's time, and its mark
    "gradescope-utc": ("gradescope", NEW_YORK, DUE, "", "2026-10-30 21:30:00.000000000 -04:00", 100),
    "gradescope-ist": ("gradescope", INDIA, f"{DUE} IST", "", "2026-10-30 21:30:00.000000000 Z", 90),
    "ET in summer": ("gradescope", NEW_YORK, "2026-07-10 23:59 ET", "", "2026-07-11 04:30:00 Z", 90),
    "stamp in UTC": ("nbgrader", INDIA, DUE, "", "2026-10-30 18:30:00.000000 UTC", 90),
    "stamp in IST": ("nbgrader", INDIA, DUE, "", "2026-10-30 23:59:30.000000 IST", 100),
    "stamp without a zone": ("nbgrader", INDIA, "2026-10-30 18:29 UTC", "", "2026-10-30 23:00:00", 100),
    "only due has a name": ("nbgrader", INDIA, f"{DUE} {NEW_YORK}", "", "2026-10-31 09:00:00", 100),
    "25 hours": ("gradescope", NEW_YORK, "2026-10-31 23:59 -04:00", "", "2026-11-02 04:30:00 Z", 90),
    "23 hours": ("gradescope", NEW_YORK, "2027-03-13 23:59", "", "2027-03-15 04:30:00 Z", 80),
    "repeated hour": ("nbgrader", NEW_YORK, "2026-11-01 01:45 EDT", "", "2026-11-01 01:15:00 EST", 90),
    "extra days": ("gradescope", NEW_YORK, DUE, "days = 3", "2026-11-03 04:30:00 Z", 100),
    "until": ("gradescope", NEW_YORK, f"{DUE} -04:00", 'until = "2026-11-05 12:00"', "2026-11-05 16:30:00 Z", 100),
    "until in IST": ("nbgrader", INDIA, DUE, 'until = "2026-11-05 12:00 IST"', "2026-11-05 13:00:00", 90),
}


@pytest.fixture
def machine_in(tmp_path, monkeypatch):
    if sys.platform == "win32":
        pytest.skip("Windows grades no class")

    def move(zone):
        monkeypatch.setenv("TZ", zone)
        time.tzset()

    monkeypatch.chdir(tmp_path)
    move("UTC")
    yield move
    monkeypatch.undo()
    time.tzset()


def download(platform, *times):
    Path("hw1.ipynb").write_text(notebook(Work("hw1")), "utf-8")
    write_table("class.csv", [["login", "email"], *([f"s{at}", f"s{at}@example.org"] for at in range(len(times)))])
    answer, metadata = notebook(Work("hw1"), HandIn(RIGHT, 0, "", 1)), ""
    with zipfile.ZipFile("in.zip", "w") as archive:
        for at, stamp in enumerate(times):
            if platform == "nbgrader":
                archive.writestr(f"submitted/s{at}/hw1/hw1.ipynb", answer)
                archive.writestr(f"submitted/s{at}/hw1/timestamp.txt", stamp)
            else:
                archive.writestr(f"export/submission_{at}/hw1.ipynb", answer)
                metadata += f"submission_{at}:\n  :submitters:\n  - :email: s{at}@example.org\n  :created_at: {stamp}\n"
        if metadata:
            archive.writestr("export/submission_metadata.yml", metadata)


def write_plan(due, zone="", extension="", penalty=10):
    lines = [f'time_zone = "{zone}"'] if zone else []
    lines += ['class = "class.csv"', f"late_penalty = {penalty}", "[[work]]", 'name = "hw1"', "weight = 1"]
    lines += ['reports = "reports"', 'assignment = "hw1.ipynb"', f'due = "{due}"']
    if extension:
        lines += ["[[extension]]", 'student = "s0"', 'work = "hw1"', extension]
    Path("semester.toml").write_text("\n".join(lines), "utf-8")


def said_by(*words):
    done = run(*words)
    assert done.status == 0, done.said
    return done.said


def final_marks():
    said_by("semester", "--out", "marks")
    return [float(row["total"]) if row["status"] == "final" else None for row in read_table("marks/marks.csv")]


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES)
def test_a_mark_waits_for_the_zone_and_is_then_right_on_any_machine(machine_in, case):
    platform, zone, due, extension, handed_in, mark = CASES[case]
    download(platform, handed_in, EARLY)
    write_plan(due, extension=extension)
    said = said_by("week", "hw1", "in.zip")
    assert "time zone was assumed to be" in said and "`time_zone`" in said
    assert final_marks() == [None, 100]

    write_plan(due, zone, extension)
    assert "zone" not in said_by("week", "hw1", "in.zip")
    machine_in("NZST-12")
    assert final_marks() == [mark, 100]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("due", "zone", "penalty", "handed_in", "mark"),
    [
        (DUE, "", 10, "2026-10-31 00:30:00", 90),
        (DUE, "", 0, "2026-10-31 00:30:00 UTC", 100),
        (f"{DUE} +05:30", "", 10, "2026-10-30 18:30:00 UTC", 90),
        (f"{DUE} {NEW_YORK}", "", 10, "2026-11-02 04:30:00 UTC", 80),
        (f"{DUE} IST", NEW_YORK, 10, "2026-10-30 21:30:00 UTC", None),
        ("2026-10-10 23:59 IST", "Europe/Berlin", 10, "2026-10-10 21:30:00 UTC", None),
    ],
)
def test_a_mark_is_final_unless_a_guess_matters(machine_in, due, zone, penalty, handed_in, mark):
    download("nbgrader", handed_in, handed_in)
    write_plan(due, zone, penalty=penalty)
    said_by("week", "hw1", "in.zip")
    assert final_marks() == [mark, mark]


@pytest.mark.parametrize("zone", ["EST", "IST", "America", "America/New_Yrok", "+02:00"])
def test_the_setting_must_be_a_full_name(machine_in, zone):
    write_plan(DUE, zone)
    done = run("semester", "--out", "marks")
    assert done.status == 2 and "`time_zone` is not the full name of a time zone" in done.said


def test_a_zone_in_a_time_is_kept_or_refused():
    assert time_text(time_of("30.10.2026 America/Port-au-Prince")) == f"{DUE} America/Port-au-Prince"
    assert time_of(f"{DUE} America/New_Yrok") is None
    assert time_of(f"{DUE}+01:00 {INDIA}") is None


def test_zones_are_found_without_a_system_database_as_on_windows():
    zoneinfo.reset_tzpath([])
    try:
        assert zone_named.__wrapped__("Asia/Kathmandu").key == "Asia/Kathmandu"
    finally:
        zoneinfo.reset_tzpath()
