"""A whole semester for a class of twelve, by the manuals' commands alone. The marks must be those of `whole/oracle.py`.

`python -m tests.semester.whole` runs it on each platform, with today's code or with that of 38b0abc.
"""

import json
import sys
import zipfile

import pytest

from tests.marks import saved_rules
from tests.places import ROOT
from tests.project.short_search import shorten_search
from tests.semester.whole import oracle, story
from tests.semester.whole.joining import STORED, WAYS, check, join
from tests.semester.whole.platforms import PLATFORMS
from tests.semester.whole.teaching import Teaching


def dslab(*arguments):
    assert saved_rules.dslab(arguments) == 0, arguments


@pytest.fixture
def old_tasks():
    with zipfile.ZipFile(STORED) as archive:
        return json.loads(archive.read("tasks.json"))


@pytest.mark.slow
@pytest.mark.timeout(900)
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
@pytest.mark.usefixtures("one_grader")
@pytest.mark.parametrize("name", PLATFORMS)
def test_a_whole_semester(tmp_path, name, monkeypatch):
    shorten_search(monkeypatch, runs=1)
    tasks = Teaching(tmp_path, PLATFORMS[name], dslab, ROOT).everything()
    assert tasks["Build"]["pages"] and tasks["Midterm"]["problems"] and tasks["Final"]["problems"]
    for way in WAYS:
        join(dslab, tmp_path, PLATFORMS[name], tasks, way)
        check(tmp_path, PLATFORMS[name], tasks)


def test_reports_of_38b0abc_from_canvas(tmp_path, old_tasks):
    with zipfile.ZipFile(STORED) as archive:
        archive.extractall(tmp_path)
    for way in WAYS:
        join(dslab, tmp_path, PLATFORMS["canvas"], old_tasks, way)
        check(tmp_path, PLATFORMS["canvas"], old_tasks)


@pytest.mark.parametrize(("event", "instead", "student"), [
    ("LATE", {}, story.BEN), ("EXTRA_DAYS", {}, story.CLEO), ("EXTRA_DAYS", {}, story.IDA), ("EXCUSED", {}, story.DAN),
    ("APPEAL", (None,) * 4, story.EVA), ("STRUCK", (story.ANNA, None, 1), story.ANNA), ("BEST_SHEETS", 3, story.HANA),
    ("DEFENCE", (None, 0), story.JEAN)])
def test_each_event_changes_a_total(monkeypatch, old_tasks, event, instead, student):
    """So a command that overlooks one cannot agree with the oracle."""
    before = oracle.final_mark(student, old_tasks, has_times=False)["total"]
    monkeypatch.setattr(story, event, instead)
    assert oracle.final_mark(student, old_tasks, has_times=False)["total"] != before
