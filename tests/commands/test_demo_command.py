"""What `demo` does around the grading, which test_demo_unisolated.py and tests/browser/test_demo.py really run."""

import os
import re
import shlex
import shutil
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from dslab.commands import main as command_line
from dslab.commands.main import main
from dslab.demo import cli
from dslab.demo.sample_class import SECTION, sample_files
from dslab.sandbox import confinement

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not hasattr(os, "fork"), reason="Windows cannot grade")]


def have_layers(monkeypatch, working):
    layers = tuple(confinement.Layer(name, name in working, "Refused.") for name in confinement.LAYERS)
    monkeypatch.setattr(confinement, "probe", lambda: layers)


@pytest.fixture(autouse=True)
def week(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    have_layers(monkeypatch, confinement.LAYERS)
    monkeypatch.setattr(cli, "sample_files", lambda: {"hand-ins.zip": b"sample"})
    monkeypatch.setattr(cli, "browser_at_hand", lambda: True)
    monkeypatch.setattr(cli.webbrowser, "open", Mock(return_value=True))
    monkeypatch.setattr(cli.week, "main", Mock(return_value=0))
    return cli.week.main


def printed_arguments(text):
    return shlex.split(re.search(r"(?m)^    .* -m dslab week (.*)", text)[1])


@pytest.mark.parametrize("folder", [".", "a/b", "Übung's $HOME #1", "./-x"])
def test_the_printed_command_is_the_one_that_runs(folder, week, capsys):
    assert main(["demo", folder]) == 0
    arguments = printed_arguments(capsys.readouterr().out)
    week.assert_called_once_with(arguments)
    assert [word for word in arguments if word.startswith("-")] == ["--semester"]
    assert Path(arguments[1]).read_bytes() == b"sample"


@pytest.mark.parametrize("name", ["sample/hand-ins.zip", "sample/.hidden", "sample"])
def test_nothing_that_was_there_is_graded_or_replaced(name, week, capsys):
    Path(name).parent.mkdir(exist_ok=True)
    Path(name).write_bytes(b"mine")
    assert main(["demo", "sample"]) == 2
    assert "choose a new folder" in capsys.readouterr().err
    assert [path.read_bytes() for path in Path().rglob("*") if path.is_file()] == [b"mine"]
    week.assert_not_called()


@pytest.mark.landing
@pytest.mark.parametrize(("platform", "layers"), [("linux", ["landlock"]), ("darwin", [])])
def test_reduced_isolation_is_allowed_only_for_a_new_sample(platform, layers, week, monkeypatch, capsys):
    have_layers(monkeypatch, layers)
    monkeypatch.setattr(sys, "platform", platform)
    assert [cli.main(["sample"]), cli.main(["sample"])] == [0, 2]
    week.assert_called_once()
    assert week.call_args.kwargs == {"is_own_sample": True}
    assert "--allow-reduced" in printed_arguments(capsys.readouterr().out)


@pytest.mark.parametrize("status", [0, 1, 2, 130])
def test_where_week_refuses_it_is_not_offered(status, week, monkeypatch, capsys):
    have_layers(monkeypatch, ["seccomp"])
    week.return_value = status
    assert main(["demo", "sample"]) == status
    said = "".join(capsys.readouterr())
    assert "without isolation" in said and "`week` will refuse to run here" in said and "-m dslab week" not in said
    assert ("not fully graded" in said) == bool(status)


@pytest.mark.parametrize("remedy", ["WSL 2", "elsewhere", "repository"])
def test_a_refusal_leaves_nothing_behind(remedy, tmp_path, monkeypatch, capsys):
    if remedy == "WSL 2":
        monkeypatch.delattr(os, "fork")
    elif remedy == "elsewhere":
        monkeypatch.setattr(cli, "NOTEBOOKS", tmp_path)
    else:
        monkeypatch.setattr(command_line, "PACKAGE", tmp_path / "dslab")
    assert command_line.hand_over("demo", ["sample"]) == 2
    assert remedy in capsys.readouterr().err
    assert not Path("sample").exists()


@pytest.mark.parametrize("status", [1, 2, 130])
def test_unfinished_grading_says_how_to_go_on(status, week, capsys):
    week.return_value = status
    assert main(["demo", "sample"]) == status
    week.assert_called_once_with(printed_arguments(capsys.readouterr().err))
    cli.webbrowser.open.assert_not_called()


@pytest.mark.parametrize("flags", [[], ["--no-browser"]])
def test_without_a_browser_the_address_is_printed(flags, monkeypatch, capsys):
    monkeypatch.setattr(cli, "browser_at_hand", lambda: bool(flags))
    assert main(["demo", "sample", *flags]) == 0
    assert capsys.readouterr().out.endswith("/sample/reports/02-consensus/index.html\n")
    cli.webbrowser.open.assert_not_called()


def test_a_shorter_course_has_the_same_sample(tmp_path):
    source = shutil.copytree(SECTION.parent, tmp_path / "notebooks" / "source")
    shutil.copytree(SECTION.parents[1] / "hidden", source.with_name("hidden"))
    shutil.copy(source / "courses" / "six-weeks.toml", source / "course.toml")
    assert sample_files(source / SECTION.name) == sample_files()
