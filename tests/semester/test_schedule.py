"""The weeks, the weights, the teaching page and a new semester's file follow course.toml."""

import re
import shutil
import tomllib
from argparse import Namespace
from pathlib import Path

import pytest

from dslab.authoring import cli as build
from dslab.authoring.cells import BuildError
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.generated import renew_files
from dslab.authoring.lint.omissions import warnings_of
from dslab.authoring.mark_changes import mark_warnings
from dslab.authoring.schedule import Schedule, schedule_warnings
from dslab.authoring.tables import _Page, overload_warnings, teaching_page_of
from dslab.authoring.weights import rescale
from dslab.semester.cli import main
from dslab.semester.new_file import new_file
from tests.authoring.test_workload import hours_by_week, total_hours

pytestmark = pytest.mark.slow
SMALL = """workshops = ["build-raft", "your-store"]
[[section]]
name = "02-consensus"
parts = ["elections", "paxos", "raft", "raft-commit"]
[[section]]
name = "09-midterm"
[[build]]
name = 'Raft "light"'
notebooks = ["your-store", "build-raft"]
only = { your-store = ["key-value"] }
[weights]
exercises = 10
builds = 25
midterm = 15
final = 50
[[week]]
parts = ["2.2", "3.5"]
[[week]]
parts = ["raft"]
[[week]]
notebooks = ["09-midterm", "10-final", "build-raft", "chain"]
"""
ALL_ELECTIVE = SMALL.replace("parts", 'elective = ["elections", "paxos", "raft", "raft-commit"]\nparts', 1)


@pytest.fixture(scope="module")
def notebooks(tmp_path_factory):
    folder = tmp_path_factory.mktemp("notebooks")
    shutil.copytree(NOTEBOOKS / "source", folder / "source", ignore=shutil.ignore_patterns("*.svg"))
    return folder


def choose(notebooks, text):
    shutil.copy(NOTEBOOKS / "README.md", notebooks)
    (notebooks / "source" / "course.toml").write_text(text, "utf-8")
    return read_course(notebooks)


def test_omitted_work_leaves_and_a_part_without_a_week_goes_with_its_neighbour(notebooks):
    schedule = Schedule(choose(notebooks, SMALL))
    assert [week.parts for week in schedule.weeks] == [["2.1", "2.2"], ["2.3", "2.4"], []]
    assert schedule.weeks[2].notebooks == ["09-midterm", "build-raft"]
    assert schedule.weights == {"exercises": 20, "builds": 50, "midterm": 30} and schedule.rescaled
    assert schedule_warnings(schedule.course) == []
    assert Schedule(choose(notebooks, ALL_ELECTIVE)).weights == {"builds": 100}


def test_a_notebook_is_due_with_its_last_required_part_unless_a_week_says_otherwise(notebooks):
    texts = [SMALL.replace("parts", 'elective = ["raft", "raft-commit"]\nparts', 1), SMALL,
             SMALL + 'due = ["02-consensus", "03-storage"]', SMALL.partition("[[week]]")[0]]
    assert [Schedule(choose(notebooks, text)).work[0].week for text in texts] == [1, 2, 3, None]


def test_scaled_weights_add_up_to_100_and_none_becomes_0():
    assert rescale({"a": 10, "b": 25, "c": 20, "d": 30}) == {"a": 12, "b": 29, "c": 24, "d": 35}
    assert rescale({"a": 1, "b": 100, "c": 100, "d": 49}) == {"a": 0.4, "b": 40, "c": 40, "d": 19.6}


@pytest.mark.parametrize(("old", "new", "sentence"), [
    ('["raft"]', '["rafd"]', 'line 19: .*you mean "raft"'),
    ('["raft"]', "[2.3]", "line 19: .*in quotes"),
    ('["raft"]', '["paxos"]', "line 19: .*already in week 1"),
    ('"3.5"]', '"3.5"]\ndue = ["02-consensus"]', "line 18: .*until week 2"),
    ('"chain"', '"chains"', 'line 21: .*you mean "chain"'),
    ("key-value", "keyvalue", 'line 10: .*you mean "key-value"'),
    ("final = 50", "final = nan", "line 15: .*from 1 to 100"),
    ('Raft "light"', "Final", "line 8: .*rename the build"),
])
def test_a_mistake_is_named_with_its_line(notebooks, old, new, sentence):
    with pytest.raises(BuildError, match=sentence):
        Schedule(choose(notebooks, SMALL.replace(old, new)))


@pytest.mark.parametrize(("old", "new", "sentence"), [
    ('"chain"]', '"chain"]\n[[week]]\nparts = ["2.1"]', "line 21: the midterm in week 3 comes before 2.1"),
    ('"3.5"', '"2.4"', "line 17: 2.4 in week 1 needs 2.3"),
    (', "your-store"]', "]", "is marked without your-store"),
    ("midterm = 15", "", "`midterm` has no weight"),
    ("[weights]", '[outcomes]\n6 = "act"\n[weights]', "line 12: no required work covers outcome 6"),
    ("[weights]", '[outcomes]\n6 = "act"\n[weights]', "outcome 3, used by 2.2, is not listed"),
    ("[weights]", '[outcomes]\n2 = "use Raft and Kafka"\n[weights]', "outcome 2 mentions Kafka,"),
])
def test_a_doubtful_schedule_gets_a_warning(notebooks, old, new, sentence):
    assert sentence in "\n".join(schedule_warnings(choose(notebooks, SMALL.replace(old, new))))


@pytest.mark.parametrize("name", ["ten-weeks", "six-weeks", "algorithms"])
def test_another_shipped_course_lacks_no_prerequisite(notebooks, name):
    course = read_course(notebooks, notebooks / "source" / "courses" / f"{name}.toml")
    assert schedule_warnings(course) == [] and not Schedule(course).rescaled
    assert [warning for warning in warnings_of(course) if " needs " in warning] == []


@pytest.mark.parametrize("name", ["course", "courses/ten-weeks", "courses/six-weeks", "courses/algorithms"])
def test_no_week_of_a_shipped_course_takes_more_than_16_hours(notebooks, name):
    course = choose(notebooks, (NOTEBOOKS / "source" / f"{name}.toml").read_text("utf-8"))
    renew_files(notebooks)
    assert max(_Page(Schedule(course)).weekly_hours()) <= 16 and schedule_warnings(course) == []
    page = teaching_page_of(notebooks)
    assert sum(hours_by_week(page)) == total_hours(page)
    assert overload_warnings(course) == []


def test_the_build_names_each_overloaded_week(notebooks, capsys):
    text = (Path(__file__).parents[1] / "inputs/lecturer/twelve-weeks.toml").read_text("utf-8")
    build._renew_contents(choose(notebooks, text), Namespace(check=False, changed=False))
    said = re.findall(r"course.toml, line (\d+): week (\d+)(.*) takes a student (\d+) hours", capsys.readouterr().err)
    hours = hours_by_week((notebooks / "README.md").read_text("utf-8"))
    too_long = {week: total for week, total in enumerate(hours, 1) if total > 16}
    assert {int(week): int(total) for _, week, _, total in said} == too_long
    line, _, parts, total = next(warning for warning in said if warning[1] == "11")
    assert int(total) > 20 and "7.2 and 7.3" in parts
    assert text.splitlines()[int(line)] == 'parts = ["6.2", "6.3", "7.1"]'  # the line below its [[week]]


def test_the_course_on_algorithms_makes_room_for_its_four_parts(notebooks):
    schedule = Schedule(read_course(notebooks, notebooks / "source" / "courses" / "algorithms.toml"))
    required = {part.number for part in schedule.required}
    assert {"1.8", "2.6", "2.7", "4.7"} <= required and len(required) == 35 and len(schedule.weeks) == 14
    decks = [len(required.intersection(week.parts)) for week in schedule.weeks]
    assert decks.pop(1) == 4 and max(decks) == 3  # as the page on teaching says
    assert ("5.4" in required) == ("5.5" in required)  # the login of 5.4 alone is unsafe


@pytest.mark.parametrize("text", [SMALL, ALL_ELECTIVE, 'workshops = ["chain"]'], ids=["small", "elective", "bare"])
def test_the_page_links_to_exactly_the_notebooks_of_the_course(notebooks, text):
    course = choose(notebooks, text)
    renew_files(notebooks)
    page = (notebooks / "README.md").read_text("utf-8")
    assert set(re.findall(r"([\w-]+)\.ipynb\)", page)) == set(Schedule(course).notebooks)
    (notebooks / "README.md").write_text(page.replace("<!-- end", "<<<<<<< ours\n<!-- end"), "utf-8")
    assert teaching_page_of(notebooks) == page
    for broken in (page.replace("<!-- end -->", "", 1), page + "<<<<<<< ours\n"):
        (notebooks / "README.md").write_text(broken, "utf-8")
        with pytest.raises(BuildError):
            teaching_page_of(notebooks)


@pytest.mark.usefixtures("_with_a_class")
def test_a_new_semester_needs_a_built_course_but_no_sources(notebooks, capsys):
    choose(notebooks, SMALL)
    renew_files(notebooks)
    shutil.copytree(notebooks / "data", "released/data")
    choose(notebooks, ALL_ELECTIVE)
    assert main(["--new", "--notebooks", str(notebooks)]) == 2 and "build --changed" in capsys.readouterr().err
    assert main(["--new", "--notebooks", "missing"]) == 2 and "not contain a built course" in capsys.readouterr().err
    assert main(["--new", "--notebooks", "released"]) == 0
    text = Path("semester.toml").read_text("utf-8")
    assert [work["name"] for work in tomllib.loads(text)["work"]] == ["02-consensus", 'Raft "light"', "Midterm"]
    assert "scaled to add up to 100" in text and re.findall(r"due in week (\d)", text) == ["2", "3", "3"]
    for folder in re.findall(r'(?m)^reports = "(.*)"', text):
        assert Path(folder).is_dir()
    assert main(["--out", "OUT"]) == 0


@pytest.mark.parametrize(("table", "asked"), [("", []), ("[minimum]\nmidterm = 35\nfinal = 40\n", ["35"])])
def test_the_plan_announces_exactly_the_minimum_of_a_new_semester(notebooks, table, asked):
    choose(notebooks, SMALL + table)  # which has no final
    renew_files(notebooks)
    assert re.findall(r"you need at least (\d+) %", teaching_page_of(notebooks)) == asked
    assert re.findall(r"(?m)^minimum = (\d+)", new_file(notebooks)) == asked


def test_a_build_begins_with_changed_weights_and_keeps_naming_a_lost_build(notebooks, capsys, monkeypatch):
    monkeypatch.setattr(build, "_do", lambda *_: True)  # runs no notebook
    choose(notebooks, SMALL)
    renew_files(notebooks)
    assert "of 2.4 are no longer marked" in mark_warnings(choose(notebooks, SMALL.replace(', "raft-commit"', "")))[0]
    choose(notebooks, SMALL.replace('["build-raft", "your-store"]', "[]"))
    for first in ("exercises from 20 % to 40 %, builds from 50 % to 0 %, midterm from 30 % to 60 %", "is not marked"):
        assert build.main(["--changed", "--notebooks", str(notebooks)]) == 0
        assert first in capsys.readouterr().err.splitlines()[0]
    assert mark_warnings(read_course()) == []
