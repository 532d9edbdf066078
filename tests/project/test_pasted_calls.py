"""The calls and commands that a team is offered work as they stand, in a notebook's cell and in JupyterLab's terminal.

The tests cut them out of the output, the reports and the brief, and run them.
"""

import html
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest

import dslab
from dslab.common.contents import OUTLINE
from dslab.project import cli, examiner, faults
from dslab.project.safety import workers
from dslab.project.team import ProjectError
from tests.places import ROOT
from tests.project.short_search import shorten_search

BRIEF = (ROOT / "notebooks/source/08_design_project.py").read_text("utf-8").replace("\n# ", " ")
CALL = re.compile(r"dslab\.watch_project\(.*\)")


@pytest.fixture(autouse=True)
def course(tmp_path, monkeypatch):
    """Returns a course folder, in which the terminal stands. Few runs are enough to break the skeleton."""
    folder = tmp_path / "Ann's course"
    (folder / "notebooks" / OUTLINE).parent.mkdir(parents=True)
    shutil.copy(ROOT / "notebooks" / OUTLINE, folder / "notebooks" / OUTLINE)
    shutil.copy(ROOT / "notebooks/data/projects/auction.py", folder / "notebooks")
    monkeypatch.chdir(folder)
    shorten_search(monkeypatch, runs=2)
    monkeypatch.setattr(workers, "free_bytes", lambda: 0)  # so there is one worker
    monkeypatch.setattr(examiner.Examiner, "_scenarios", lambda self, _: faults.hidden(self._seed)[:1])
    return folder


@pytest.fixture
def in_cell(course, monkeypatch, capsys):
    """Returns a function that runs a call beside the notebooks, and returns its lab and what it has printed."""

    def run(call):
        capsys.readouterr()
        with monkeypatch.context() as patch:
            patch.chdir(course / "notebooks")
            return eval(call, {"dslab": dslab}), capsys.readouterr().out

    return run


def in_terminal(command):
    return cli.main(shlex.split(command.partition(" -m dslab project ")[2]))


def call_in(report):
    return html.unescape(CALL.search(report.read_text("utf-8"))[0])


@pytest.mark.slow
@pytest.mark.parametrize(("service", "more"), [("tickets", ""), ("auction", " --service auction.py")])
def test_the_commands_of_the_brief_offer_calls_that_open_their_runs(in_cell, capsys, monkeypatch, service, more):
    monkeypatch.setattr(cli, "_isolation", lambda: "")
    new, *commands = re.findall(r"`(python -m dslab project my-project[^`]*)`", BRIEF)
    assert in_terminal(new.replace("tickets", service) + more) == 0 and len(commands) == 3
    assert [in_terminal(command + more) for command in commands] == [1, 1, 1]
    printed = capsys.readouterr().out
    calls = {*CALL.findall(printed), call_in(Path("notebooks/my-project/report.html"))}
    assert len(calls) >= 3
    for call in calls:
        lab, said = in_cell(call)
        assert re.search(r'"[a-z ]+" is violated\. (.*)', said)[1] in printed
        if "'hidden 1'" in call:
            assert lab.trace().seed == faults.hidden("1")[0].seed
    assert any("'hidden 1', seed='1'" in call for call in calls)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the sandbox needs Linux")
@pytest.mark.usefixtures("isolation")
def test_the_call_in_the_lecturers_report_works_once_the_page_is_saved_as_it_says(in_cell):
    dslab.new_project("notebooks/my-project", "auction", service_file="notebooks/auction.py")
    shutil.copytree("notebooks/my-project", "T/owls")
    options = "--teams --seed s --out R --allow-reduced --service notebooks/auction.py"
    assert cli.main(["T", *options.split()]) == 0
    report = Path("R/students/owls.html")
    name = re.search(r"save this page as (\S+) beside your notebook", report.read_text("utf-8"))[1]
    shutil.copy(report, Path("notebooks", name))
    assert "is violated" in in_cell(call_in(report))[1]


@pytest.mark.slow
def test_a_cell_finds_a_project_in_the_course_folder(in_cell):
    dslab.new_project("my-project", "tickets")
    for call in set(re.findall(r'`(dslab\.watch_project\("my-project", "(?!fresh)[^`]*)`', BRIEF)):
        assert "is violated" in in_cell(call)[1]


def test_the_command_for_a_real_cluster_names_the_project(course, in_cell, monkeypatch):
    dslab.new_project("notebooks/my-project", "tickets")
    form = Path("notebooks/my-project/claims.toml")
    form.write_text(form.read_text().replace('platform = "simulator"', 'platform = "kafka"'))
    with pytest.raises(ProjectError, match="real cluster") as refusal:
        in_cell('dslab.watch_project("my-project")')
    monkeypatch.setattr(cli, "_own", lambda options: options.folder)
    assert in_terminal(str(refusal.value).split("`")[1]) == (course / form.parent).resolve()


def test_a_missing_folder_is_called_that(capsys):
    assert cli.main(["my-projet"]) == 2
    assert "there is no folder" in capsys.readouterr().err


@pytest.mark.parametrize("seed", [..., True, [1], object()], ids=lambda seed: type(seed).__name__)
@pytest.mark.parametrize("call", [dslab.watch_project, dslab.search_project])
def test_a_seed_must_be_a_number_or_text(call, seed):
    with pytest.raises(ProjectError, match="the seed must be a number or text"):
        call("my-project", seed=seed)
