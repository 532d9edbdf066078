"""Projects and reports from the time of markings 1 and 2: the former are judged, and the latter keep their points."""

import json
import shutil
import sys
import zipfile
from pathlib import Path

import pytest

from dslab import new_project
from dslab.marks.reports import write_reports
from dslab.project import cli
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED
from dslab.project.report import not_judged, project_assignment
from dslab.project.team import read_team
from tests.places import INPUTS
from tests.project.short_search import skip_search
from tests.semester.whole.joining import STORED

CLASS = ["T", "--teams", "--seed", "s", "--allow-reduced", "--out"]
in_sandbox = pytest.mark.skipif(sys.platform != "linux", reason="judging a class uses the sandbox, which needs Linux")


@pytest.fixture(autouse=True)
def _few_runs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    skip_search(monkeypatch)
    monkeypatch.setattr(Examiner, "_scenarios", lambda *_: PUBLISHED[:1])


def add_to_form(folder, line):
    form = Path(folder, "claims.toml")
    form.write_text(f"{form.read_text('utf-8')}\n{line}\n", "utf-8")


def write_unreadable_team():
    """Such a team gets a report without any run."""
    Path("T/owls").mkdir(parents=True)
    Path("T/owls/claims.toml").touch()


def contents(folder):
    """Returns the bytes of each file, apart from the hidden record of what dslab has written."""
    return {path: path.read_bytes() for path in Path(folder).rglob("[!.]*") if path.is_file()}


@pytest.mark.parametrize("value", ["1", "2", "3", "9", "true", '"new"', "[1]"])
def test_a_forms_marking_changes_nothing_but_a_note_on_1_and_2(value):
    new_project("team", "list")
    plain = read_team(Path("team"))
    add_to_form("team", f"marking = {value}")
    team = read_team(Path("team"))
    assert team._replace(notes=()) == plain
    assert len(team.notes) == (value in ("1", "2"))


@pytest.mark.slow
@in_sandbox
@pytest.mark.usefixtures("isolation")
def test_a_stored_project_gets_todays_points_whatever_its_form_names(capsys):
    lines = {"none": "", "one": "marking = 1", "two": "marking = 2", "three": "marking = 3"}
    for name, line in lines.items():
        shutil.copytree(INPUTS / "projects" / "dataclass-in-state", Path("T", name))
        add_to_form(Path("T", name), line)
    handed_in = contents("T")
    assert cli.main([*CLASS, "R"]) == 0
    mentions = [line for line in capsys.readouterr().out.splitlines() if "marking" in line]
    assert [line.split(",")[0].strip() for line in mentions] == ["The form names marking 1", "The form names marking 2"]
    results = json.loads(Path("R/results.json").read_text("utf-8"))["hand_ins"]
    assert len({hand_in["points"] for hand_in in results}) == 1
    assert all(hand_in["checks"] == results[0]["checks"] and "problem" not in hand_in for hand_in in results)
    assert contents("T") == handed_in

    for name, is_mentioned in (("none", False), ("two", True)):
        cli.main([f"T/{name}", "--seed", "s", "--out", "own"])
        printed = capsys.readouterr().out.replace(str(Path.cwd()), "")
        assert f"\n{results[0]['points']} of 50 points" in printed
        assert ("marking" in printed) == is_mentioned


@in_sandbox
@pytest.mark.usefixtures("isolation")
def test_the_reports_of_38b0abc_are_not_judged_over(capsys):
    with zipfile.ZipFile(STORED) as archive:
        archive.extractall()
    write_unreadable_team()
    before = contents("reports")
    assert cli.main([*CLASS, "reports/Project"]) == 2
    assert "points from marking 1" in capsys.readouterr().err
    assert contents("reports") == before
    assert cli.main([*CLASS, "another"]) == 0


@in_sandbox
@pytest.mark.parametrize("marking", [1, 2, 3])
@pytest.mark.parametrize("was_interrupted", [False, True])
@pytest.mark.usefixtures("isolation")
def test_only_reports_of_todays_marking_are_judged_over(capsys, marking, was_interrupted):
    write_unreadable_team()
    result = not_judged("owls", "it does not start", "Text")
    result["json"]["marking"] = marking
    if was_interrupted:
        Path("R/finished").mkdir(parents=True)
        Path("R/finished/owls.json").write_text(json.dumps({"result": result, "seconds": 0}), "utf-8")
    else:
        write_reports(project_assignment(), [result], Path("R"), isolation="full")
    before = contents("R")
    is_older = marking != 3
    assert cli.main([*CLASS, "R"]) == (2 if is_older else 0)
    assert (f"R contains points from marking {marking}" in capsys.readouterr().err) == is_older
    assert (contents("R") == before) == is_older
