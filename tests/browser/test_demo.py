"""From `demo` to a student's feedback and a mark. All tests of the graded sample stand here, and share one run."""

import csv
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import pytest
from playwright.sync_api import expect

from dslab.semester.weekly import read_week
from tests.browser.marking import Marker
from tests.grading.test_hand_in_button import needs_sandbox
from tests.manuals.pages import PAGES, TUTORIAL, blocks
from tests.places import ROOT

pytestmark = [needs_sandbox, pytest.mark.timeout(900)]
REPORTS = Path("reports", "02-consensus")
DEMO, RELEASE, WEEK, WEEK_AGAIN, NEW_SEMESTER = blocks(PAGES[TUTORIAL], "")


class Sample(NamedTuple):
    folder: Path
    printed: str


def run(command, folder):
    """Run a list of words, or a line for the shell. The browser only prints the address that it gets."""
    variables = os.environ | {"PYTHONPATH": str(ROOT), "BROWSER": "echo opened %s"}
    shell = isinstance(command, str)
    done = subprocess.run(command, shell=shell, cwd=folder, env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def run_as_written(command, home):
    """Run a command of the tutorial with this Python, in a folder that stands for the repository."""
    (home / "course").mkdir(exist_ok=True)
    return run([sys.executable, *shlex.split(command)[1:]], home / "course")


@pytest.fixture(scope="module")
def sample(tmp_path_factory):
    """The result of the tutorial's `demo`. A test that changes it takes `own_sample`."""
    home = tmp_path_factory.mktemp("demo")
    return Sample(home / "sample", run_as_written(DEMO, home))


@pytest.fixture
def own_sample(sample, tmp_path):
    """A copy in tmp_path. It has the finished results, so `week` grades nothing again."""
    return sample._replace(folder=shutil.copytree(sample.folder, tmp_path / "sample"))


def grades(sample):
    with (sample.folder / REPORTS / "gradebook.csv").open(encoding="utf-8-sig", newline="") as file:
        return {row["Full name"].removeprefix("Student "): row["Grade"] for row in csv.DictReader(file)}


def follow(page, link):
    page.locator("nav").get_by_role("link", name=link, exact=True).click()


def test_each_mutant_costs_its_exercise_and_a_late_day_a_tenth(page, own_sample, tmp_path):
    """The exercises are worth 4, 5 and 10 points. Marks are held until the written question has its points, here 0."""
    assert grades(own_sample) == dict.fromkeys("ABCDEGH", "") | {"F": "0"}
    marker = Marker(page, own_sample.folder / REPORTS / "by-hand.html", "lecturer")
    marker.press(" ".join(["z Enter"] * 5))
    marker.save(own_sample.folder / REPORTS)
    run_as_written(WEEK_AGAIN, tmp_path)
    assert grades(own_sample) == {"A": "19", "B": "9", "C": "4", "D": "10", "E": "6.5", "F": "0", "G": "", "H": ""}


def test_the_page_that_opens_leads_to_marks_mistakes_and_feedback(page, sample):
    (address,) = re.findall(r"(?m)^opened (\S+)$", sample.printed)
    page.goto(address)
    for concern, student in {"could not be graded": "G", "without a hand-in": "H"}.items():
        expect(page.locator("#attention .concern").filter(has_text=concern)).to_contain_text(f"Student {student}")
    expect(page.locator("#late")).to_contain_text("Student E: 1 day late")
    follow(page, "Marks")
    expect(page.locator("body")).to_contain_text("Student E")
    page.goto(address)
    follow(page, "Common mistakes")
    expect(page.get_by_role("row").filter(has_text="Leader Completeness")).to_contain_text("3 of 6")
    page.goto(address)
    page.locator("#students").get_by_role("link", name="Student B").click()
    expect(page.locator("body")).to_contain_text("No mark yet")
    page.get_by_text("Play the failing run").click()
    expect(page.frame_locator("iframe").locator(".dslab-lab")).to_be_visible()


def test_a_mark_for_the_sketch_counts_after_pasting_the_printed_command(page, own_sample):
    reports, before = own_sample.folder / REPORTS, grades(own_sample)
    page.goto((reports / "index.html").as_uri())
    follow(page, "Marking")
    expect(page).to_have_url((reports / "by-hand.html").as_uri())
    marker, sketch = Marker(page, reports / "by-hand.html", "lecturer"), page.locator("#answer img")
    for _ in before:
        if not sketch.count():
            marker.press("ArrowRight")
    expect(sketch).to_have_js_property("naturalWidth", 460)
    marker.press("1 2 3 Enter")
    marker.save(reports)
    (command,) = re.findall(r"(?m)^    (.* -m dslab week .*)$", own_sample.printed)
    (course := own_sample.folder.with_name("course")).mkdir()
    run(command, course)
    assert grades(own_sample) == before | {"A": "25"}
    page.goto((reports / "index.html").as_uri())
    page.locator("#students").get_by_role("link", name="Student A").click()
    expect(page.locator("body")).to_contain_text("25 of 25 points")


def test_a_tutor_plays_a_failing_run_beside_the_code(page, sample):
    marker = Marker(page, sample.folder / REPORTS / "by-hand.html", "lecturer")
    marker.press("k Shift+Tab Enter", state="Not reviewed", progress="0 of 5 marked")
    expect(page.frame_locator("#failure iframe").locator(".dslab-lab")).to_be_visible()
    expect(page.locator(".listing")).to_contain_text("def pass_on(")


def assert_shown(excerpt, printed):
    assert [line for line in excerpt.splitlines() if line not in ("…", *printed.splitlines())] == [], printed


def test_the_tutorial_leads_from_the_hand_ins_to_the_upload(page, own_sample, tmp_path):
    reports = own_sample.folder / REPORTS
    first_output, second_output = blocks(PAGES[TUTORIAL], "text")
    printed = run_as_written(WEEK, tmp_path)
    assert_shown(first_output, printed)
    assert "mark the written answers" in printed
    marker = Marker(page, reports / "by-hand.html", "lecturer")
    expect(page.locator("#desk")).not_to_contain_text("<a id=")
    for _ in range(5):
        marker.press("1 2 3 Enter" if page.locator("#answer img").count() else "z Enter")
    marker.save(reports)
    printed = run_as_written(WEEK_AGAIN, tmp_path)
    assert_shown(second_output, printed)
    assert "mark the written answers" not in printed and "assignsubmission" not in printed
    assert grades(own_sample) == {"A": "25", "B": "9", "C": "4", "D": "10", "E": "6.5", "F": "0", "G": "", "H": ""}


def test_the_tutorial_gives_out_the_course_without_its_sources(tmp_path):
    run_as_written(RELEASE, tmp_path)
    assert list(tmp_path.glob("students/notebooks/*.ipynb"))
    assert not (tmp_path / "students/notebooks/source").exists()


@pytest.mark.notebook("02-consensus")
def test_the_tutorial_sets_a_deadline_for_a_real_class(sample, tmp_path):
    (teaching := tmp_path / "teaching").mkdir()
    for name in ("class.csv", "worksheet-02.csv"):
        shutil.copy(sample.folder / "class.csv", teaching / name)
    run_as_written(NEW_SEMESTER, tmp_path)
    (added,) = blocks(PAGES[TUTORIAL], "toml")
    file, entry = teaching / "semester.toml", 'name = "02-consensus"\n'
    file.write_text(file.read_text("utf-8").replace(entry, entry + added), "utf-8")
    week = read_week(file, "02-consensus", None)
    assert (week.reports, week.worksheet, week.assignment) == (teaching / REPORTS, teaching / "worksheet-02.csv", None)
    assert [str(source.due) for _, source in week.counted] == ["2026-10-30 23:59:00"]
