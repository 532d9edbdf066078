"""The commands with their search: the workers, the sandbox, and runs that a team can repeat."""

import os
import re
import sys
from pathlib import Path

import psutil
import pytest

import dslab
from dslab.project import cli, hosting
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED
from dslab.project.guarantees import Broken
from dslab.project.safety import saved, worker, workers
from dslab.project.safety.host import STOPPED, Host
from dslab.project.safety.search import FailingRun
from dslab.project.team import ProjectError, read_team
from dslab.sim.watchdog import HandlerTimeout
from tests.project.short_search import shorten_search
from tests.project.stock_teams import source_of

in_sandbox = pytest.mark.skipif(sys.platform != "linux", reason="the sandbox needs Linux")
CLASS = ["T", "--teams", "--seed", "top-secret", "--out", "R", "--allow-reduced"]


@pytest.fixture(autouse=True)
def few_runs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shorten_search(monkeypatch, runs=2)
    monkeypatch.setattr(workers, "free_bytes", lambda: 0)  # so there is one worker
    monkeypatch.setattr(Examiner, "_scenarios", lambda *_: PUBLISHED[:1])


def skeleton(folder, more=""):
    dslab.new_project(folder, "stock")
    service = Path(folder, "service.py")
    service.write_text(service.read_text() + more)
    return read_team(Path(folder))


@pytest.mark.landing
@in_sandbox
@pytest.mark.slow
@pytest.mark.usefixtures("isolation")
def test_the_lecturer_runs_code_only_in_the_sandbox_and_the_report_replays(tmp_path, monkeypatch, capsys):
    witness = tmp_path / "outside"
    skeleton("T/a", f"\ntry: open({str(witness)!r}, 'w').close()\nexcept OSError: pass\n")
    before = set(psutil.Process().children(recursive=True))
    assert cli.main(CLASS) == 0
    assert not witness.exists() and set(psutil.Process().children(recursive=True)) <= before
    page = Path("R/students/a.html").read_text("utf-8")
    assert "top-secret" not in page and "one-crash" in page
    monkeypatch.setattr(Examiner, "begin_search", lambda *_: pytest.fail("a finished team is searched again"))
    assert cli.main(CLASS) == 0
    capsys.readouterr()
    dslab.watch_project("T/a", "true answers", report="R/students/a.html", is_mine=True)
    assert '"true answers" is violated' in capsys.readouterr().out and witness.exists()


@pytest.mark.slow
def test_the_printed_call_fails_until_the_repair(capsys):
    skeleton("our team's", "\nprint('noise')\n")
    assert cli.main(["our team's", "--search", "--allow-reduced"]) == 1
    call = re.search(r"dslab\.watch_project.*", capsys.readouterr().out)[0]
    call = call.removesuffix(")") + ", is_mine=True)"  # the project is not in a course folder
    assert eval(call) and "is violated" in capsys.readouterr().out
    Path("our team's/service.py").write_text(source_of("sincere"))
    assert eval(call) and "All your stated guarantees hold" in capsys.readouterr().out


@in_sandbox
@pytest.mark.slow
@pytest.mark.parametrize("mishap", ["leave()", "while True: pass"])
def test_a_run_that_is_stopped_fails_alone(monkeypatch, mishap):
    monkeypatch.setattr(hosting, "SECONDS", 2)
    restart = f"def on_start(self):\n  super().on_start()\n  if self.now > 0:\n   {mishap}"
    team = skeleton("a", f"\ndef leave(): __import__('os')._exit(1)\nclass Server(Server):\n {restart}")
    with Host(team, sandbox=True) as host:
        stopped, after = (host.run(dslab.Node, team.brief, scenario) for scenario in PUBLISHED[:2])
    assert stopped.error.startswith(STOPPED) and stopped.trace.history and not after.error


@pytest.mark.parametrize("stops", [1, 2])
def test_a_stopped_run_counts_only_if_it_stops_again_and_is_not_shortened(monkeypatch, stops):
    timeouts, team = [HandlerTimeout() for _ in range(stops)], skeleton("a")._replace(stated=("no errors",))

    class Hangs(hosting.loaded_here(team)):
        def on_start(self):
            super().on_start()
            if timeouts:
                raise timeouts.pop()

    monkeypatch.setattr("dslab.project.safety.host.loaded_here", lambda team: Hangs)
    with Host(team, sandbox=False) as host:
        failing, *_ = worker.perform(host, team, "s", 1)
        assert not timeouts and len(failing) == stops - 1
        monkeypatch.setattr(host, "run", lambda *_: pytest.fail("it is shortened"))
        for run in failing.values():
            assert worker.perform(host, team, "s", run)[0] == failing


def test_code_that_exits_as_it_loads_is_told_the_line():
    with pytest.raises(ProjectError, match=r"line \d+: raise SystemExit"):
        hosting.loaded_here(skeleton("a", "raise SystemExit"))


def test_a_real_cluster_is_measured_only_after_all_searches(monkeypatch):
    team, order = skeleton("a"), []
    monkeypatch.setattr(workers, "_shares", list)
    monkeypatch.setattr(workers.SharedSearch, "result", lambda _: order.append("searched"))
    monkeypatch.setattr(Examiner, "measure", lambda *_: order.append("measured"))
    with Examiner("s", sandbox=True) as examiner:
        examiner.begin_search(team)
        examiner.judge(team._replace(platform="kafka"))
    assert order == ["searched", "measured"]


def test_runs_that_end_early_count_only_in_their_turn():
    search = workers.SharedSearch(skeleton("a"), "s", False, runs=9, enough=2)

    def perform(task):
        if isinstance(task, FailingRun):
            return {"session": task}, 0, False, ""
        search._step(perform)  # another worker overtakes this one
        if task == 8:
            return ProjectError("one worker would never have come this far")
        return (
            {} if task % 3 else {"session": FailingRun(task, "session", PUBLISHED[0], Broken("", 0))},
            0,
            task % 3 == 1,
            f"flood {task}" if task % 3 == 1 else "",
        )

    while search._step(perform):
        pass
    safety = search.result()
    assert (safety.runs, safety.failed, safety.shortest["session"].number) == (6, [3, 6], 3)
    assert "2 of 6 runs in the search" in safety.warnings()[0] and safety.flood == "flood 1"


FLOODS_IN_SILENCE = """
class Server(Node):
    def on_client_request(self, sender, m):
        self.on_spin_timeout()

    def on_spin_timeout(self):
        self.set_timer("spin", after=0.05)
"""


@pytest.mark.slow
def test_a_search_that_a_flood_cuts_short_has_not_passed(capsys):
    skeleton("a", FLOODS_IN_SILENCE)
    assert cli.main(["a", "--search", "--allow-reduced"]) == 1
    said = capsys.readouterr().out
    assert "UNDECIDED in 2 of 2" in said and 'In "safety 1"' in said and "timer 'spin'" in said


@in_sandbox
@pytest.mark.slow
@pytest.mark.usefixtures("isolation")
def test_one_worker_and_three_write_the_same_report(monkeypatch):
    skeleton("T/a")
    for count in (1, 3):
        monkeypatch.setattr(workers, "_shares", lambda count=count: [list(os.sched_getaffinity(0))] * count)
        assert cli.main([*CLASS, "--out", f"R{count}"]) == 0
    for file in ("students/a.html", "results.json", "safety.csv"):
        assert Path("R1", file).read_bytes() == Path("R3", file).read_bytes()


def test_a_slow_design_is_refused_and_not_passed():
    search = workers.SharedSearch(skeleton("a"), "s", False, runs=400, enough=77)
    made = []
    while search._step(lambda number: made.append(number) or ({}, 25, False, "")):
        pass
    with pytest.raises(ProjectError, match="5 s each"):
        search.result()
    assert len(made) == 16  # 16 * 25 s is the first sum above 300 s + 16 * 5 s


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"a": 1}', '{"a": {"steer": 1}}', "<html>", None])
def test_a_file_without_a_run_is_refused(text):
    if text is not None:
        Path("report.html").write_text(text)
    with pytest.raises(ProjectError, match=r"report\.html.*pass"):
        saved.read(Path("report.html"))
