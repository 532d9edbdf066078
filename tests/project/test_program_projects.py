"""A project that is a program is judged as a Node is, and its mishaps are its own."""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest

from dslab import ClientReply, Node, message, new_project, watch_project
from dslab.programs import limits, why_not_virtual
from dslab.project.cli import main
from dslab.project.faults import RUSH, hidden
from dslab.project.hosting import built
from dslab.project.measures import measure
from dslab.project.runs import simulated
from dslab.project.safety.races import draw_race
from dslab.project.team import ProjectError, read_team
from tests.project.short_search import shorten_search

PROGRAMS = Path(__file__).parent / "programs"
pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux" or bool(why_not_virtual()),
                                                   reason="needs tracing")]


@message
class Tell:
    commands: list


class Twin(Node):
    """programs/python-list, line by line."""

    durable = {"known": []}

    def on_tell(self, sender, m):
        self.known.extend([one for one in m.commands if one not in self.known])

    def on_client_request(self, sender, m):
        reads = m.command == "read"
        self.on_tell(sender, Tell([] if reads else [m.command]))
        self.broadcast(Tell(self.known if reads else [m.command]))
        items = [one[4:] for one in self.known if one.startswith("add") and f"remove {one[4:]}" not in self.known]
        self.send(sender, ClientReply(m.number, True, items if reads else "ok"))


def test_a_program_and_its_twin_as_a_node_have_the_same_history_and_figures():
    team, scenarios = read_team(PROGRAMS / "python-list"), [RUSH, *hidden("1")]
    with built(team.program, simulated, sandbox=True) as (server, run):
        ours = [run(server, team.brief, one) for one in scenarios]
    theirs = [simulated(Twin, team.brief, one) for one in scenarios]
    seen = [[(run.error, one["result"], one["completed_us"]) for run in runs for one in run.trace.history]
            for runs in (ours, theirs)]
    assert seen[0] == seen[1] and measure(ours[0], ours[1:]) == measure(theirs[0], theirs[1:])


def test_a_race_holds_a_programs_messages_and_replays():
    team = read_team(PROGRAMS / "python-list")
    with built(team.program, simulated, sandbox=True) as (server, run):
        steered = run(server, team.brief, draw_race("1", 4))
        assert not steered.error and any(action["do"] == "delay_next" for action in steered.scenario.more)
        assert run(server, team.brief, steered.scenario).trace.history == steered.trace.history


def rush_of(folder, instead):
    new_project(folder, "list", language="python")
    (file := folder / "server" / "main.py").write_text(file.read_text().replace('return "ok"', instead))
    team = read_team(folder)
    with built(team.program, simulated, sandbox=True) as (server, run):
        return run(server, team.brief, RUSH)


@pytest.mark.parametrize(("instead", "said"), [
    ("1 / 0", r"^n\d at [\d.]+ ms: the program ended with status 1.*\"main.py\", line.*ZeroDivisionError"),
    ("while True: send(me, {})", "look for a loop"), ("send(client, {})", "a client accepts only")])
def test_an_exit_or_a_flood_is_an_error_of_the_run(tmp_path, instead, said):
    assert re.search(said, rush_of(tmp_path, instead).error, re.DOTALL)


@pytest.mark.parametrize(("instead", "said"), [("while True: pass", "a loop that never ends"),
                                               ("def", "could not be built")])
def test_a_loop_or_a_build_error_ends_the_judging(tmp_path, monkeypatch, instead, said):
    monkeypatch.setattr(limits, "STEP_SECONDS", 1)
    with pytest.raises(ProjectError, match=said):
        rush_of(tmp_path, instead)


def test_data_in_a_type_is_not_free(tmp_path):
    run = rush_of(tmp_path, 'run.n = getattr(run, "n", 0) + 1; send(me, {"type": f"{run.n:x>90}"}); return "ok"')
    assert not run.error and measure(run, [run._replace(scenario=hidden("1")[0])]).size > 50


def test_without_virtual_time_nobody_gets_points_and_other_runtimes_refuse(tmp_path, monkeypatch, capsys):
    new_project(tmp_path, "list", language="go")
    monkeypatch.setenv("DSLAB_NO_TRACING", "1")
    assert main([str(tmp_path)]) == main([str(tmp_path), "--processes"]) == 2
    said = capsys.readouterr().err
    assert "only in virtual time" in said and "leave out --processes" in said
    (form := tmp_path / "claims.toml").write_text(form.read_text().replace('= "simulator"', '= "kafka"'))
    with pytest.raises(ProjectError, match="can't use kafka"):
        read_team(tmp_path)


def test_the_journal_sees_a_change_in_any_source_file(tmp_path):
    before = ascii(read_team(shutil.copytree(PROGRAMS / "go-tickets", team := tmp_path / "team"))[1:])
    (team / "report.html").write_text("no source")
    assert ascii(read_team(team)[1:]) == before
    (team / "raft" / "disk.go").write_text("package raft")
    assert ascii(read_team(team)[1:]) != before


@pytest.mark.skipif(not (shutil.which("go") and shutil.which("node")), reason="needs Go and Node.js")
def test_a_class_in_go_and_javascript_is_judged_from_zip_files(tmp_path, monkeypatch):
    shorten_search(monkeypatch, runs=1)
    for name in ("go-tickets", "js-list"):
        shutil.make_archive(tmp_path / "teams" / name, "zip", PROGRAMS, name)
    new_project(tmp_path / "teams" / "broken", "list", language="go")
    (tmp_path / "teams" / "broken" / "server" / "more.go").write_text("package main\nvar x int = y")
    flags = ["--teams", "--seed", "1", "--out", str(tmp_path / "out")]
    assert main([str(tmp_path / "teams"), *flags]) == 0
    broken, *others = json.loads((tmp_path / "out" / "results.json").read_text("utf-8"))["hand_ins"]
    assert "undefined: y" in broken["problem"] and len(others) == 2
    assert all(one["points"] > 0 and "does not hold" not in str(one["findings"]) for one in others)


def test_a_program_without_fsync_is_told_of_its_lost_files(tmp_path, capsys):
    folder = shutil.copytree(PROGRAMS / "python-list", tmp_path / "team")
    disk = folder / "store" / "disk.py"
    disk.write_text(disk.read_text().replace("os.fsync", "int"))
    watch_project(folder, "power", is_mine=True)
    assert "n1 crashed at 1000 ms before any fsync" in capsys.readouterr().out
    assert main([str(folder), "--figures"]) == 1
    assert "before any fsync" in capsys.readouterr().out
