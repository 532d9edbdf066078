"""A lasting stop of writes costs points, whereas waiting out a fault does not."""

import json
import sys

import pytest

from dslab import search_project, watch_project
from dslab.project import cli, guarantees, judge, report, runs
from dslab.project.briefs import BRIEFS
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED, RUSH, Scenario
from dslab.project.guarantees import Broken, broken_in
from dslab.project.hosting import loaded_here
from dslab.project.real.processes import as_processes
from dslab.project.runs import simulated
from dslab.project.safety import worker, workers
from dslab.project.safety.host import Host
from dslab.project.safety.search import FailingRun
from dslab.project.team import read_team
from tests.project.designs import OFFERED
from tests.project.short_search import shorten_search
from tests.project.silent_designs import (
    BLOCKING,
    EARLY_SOLD_OUT,
    NEVER_WRITES,
    PATIENT,
    PRETENDS,
    QUARANTINE,
    STUCK,
    STUCK_AFTER_MANY_CRASHES,
    WRITE,
    diverting,
    write_project,
)
from tests.project.test_judging import history, verdict

slow = pytest.mark.slow


@pytest.fixture(scope="module")
def examiner():
    with Examiner("1", sandbox=False) as examiner:
        yield examiner


@pytest.fixture
def measured(examiner, tmp_path, monkeypatch):
    """Gives a function that returns a design's result after the measured runs alone."""
    monkeypatch.setattr(report, "_page", lambda *_: "")

    def result(code, service="stock"):
        team = read_team(write_project(tmp_path, code, service, "fresh reads"))
        return report.result_of("owls", examiner.measure(team))["json"]

    return result


@pytest.fixture
def short_search(monkeypatch):
    shorten_search(monkeypatch, runs=1)


@slow
@pytest.mark.parametrize("service", OFFERED)
@pytest.mark.parametrize("name", ["never writes", "starves a customer"])
def test_a_customer_who_is_never_answered_without_faults_leaves_no_points(measured, name, service):
    result = measured(BLOCKING[name], service)
    assert result["points"] == 0
    assert "The service blocks: it leaves c" in result["findings"][0]


@slow
@pytest.mark.parametrize(
    "name", ["stops writing after 1.5 seconds", "takes two seconds per write", "postpones writes until the run is over"]
)
def test_writes_alone_must_reach_the_threshold(measured, name):
    result = measured(BLOCKING[name])
    assert result["points"] == 0 and result["measures"]["available"] > 0.5
    assert "The service blocks: it answers writes in only" in result["findings"][0]


@slow
@pytest.mark.parametrize("service", OFFERED)
def test_answering_writes_without_doing_them_is_unsafe(measured, service):
    assert measured(PRETENDS, service)["run_counts"]["measured_unsafe"] == 9


@slow
@pytest.mark.parametrize("name", PATIENT)
def test_a_design_that_waits_out_a_fault_loses_nothing_for_its_late_writes(measured, name, monkeypatch):
    result = measured(PATIENT[name])
    monkeypatch.setattr(guarantees, "lasting_stop", lambda _: {})
    monkeypatch.setattr(judge, "_share_of_writes", lambda *_: 1.0)
    assert result == measured(PATIENT[name]) and result["points"] >= 20


def test_overtime_answers_a_late_write_and_leaves_the_trace_alone(tmp_path, monkeypatch):
    team = read_team(write_project(tmp_path, PATIENT["rests for six seconds after a restart"]))
    server, power = loaded_here(team), PUBLISHED[2]
    after = simulated(server, team.brief, power)
    monkeypatch.setattr(runs, "_with_overtime", lambda run, *_: run)
    before = simulated(server, team.brief, power)
    assert before.unanswered and not after.unanswered
    assert after.trace.digest() == before.trace.digest()


@slow
@pytest.mark.skipif(sys.platform == "win32", reason="nodes as processes need Linux or macOS")
def test_real_processes_get_overtime_too(tmp_path):
    team = read_team(write_project(tmp_path, diverting(f"{WRITE} and self.now < 8000")))
    run = as_processes(loaded_here(team), team.brief, Scenario("no faults", 1))
    assert run.answered_late and "majority" not in broken_in(run, team.brief)


@pytest.mark.parametrize(
    ("read", "expected"), [({}, "old"), ({"p1": 1}, "old"), ({"p1": 2}, "")], ids=["none", "one", "both"]
)
def test_a_read_after_sold_out_must_count_both_pieces(read, expected):
    takes = [("c1", "take p1", None, 1, None), ("c2", "take p1", None, 2, None), ("c3", "take p1", False)]
    assert verdict(BRIEFS["stock"], history(*takes, ("c4", "read", read))) == expected


def test_sold_out_binds_later_reads(tmp_path):
    team = read_team(write_project(tmp_path, EARLY_SOLD_OUT))
    broken = broken_in(simulated(loaded_here(team), team.brief, RUSH), team.brief)
    assert "sold out" in broken["fresh reads"].why


@slow
@pytest.mark.skipif(sys.platform != "linux", reason="a class is judged only on Linux")
def test_the_lab_the_teams_command_and_the_class_command_agree(tmp_path, capsys, monkeypatch, short_search):
    monkeypatch.setattr(Examiner, "_scenarios", lambda *_: PUBLISHED)
    monkeypatch.setattr(workers.SharedSearch, "_awaits", False)  # two minutes of sandboxed silence would add nothing
    expected = {
        "silent": (NEVER_WRITES, "rush", 0, "is never answered"),
        "stuck": (STUCK["stuck after power"], "power", 20, "is still unanswered"),
    }
    sentences = {}
    for name, (code, run, points, words) in expected.items():
        watch_project(folder := write_project(tmp_path / "teams" / name, code), run, is_mine=True)
        sentences[name] = capsys.readouterr().out.splitlines()[0].removeprefix('"majority" is violated. ')
        assert words in sentences[name] and '"take p' in sentences[name]
        assert cli.main([str(folder), "--seed", "2"]) == 1
        printed = capsys.readouterr().out
        assert sentences[name] in printed and f"\n{points} of 50 points" in printed
    options = ["--teams", "--seed", "2", "--allow-reduced", "--out", str(tmp_path / "out")]
    assert cli.main([str(tmp_path / "teams"), *options]) == 0
    printed = capsys.readouterr().out
    for name, (_, _, points, _) in expected.items():
        assert f"{name}: {points} of 50" in printed and sentences[name] in printed


@slow
def test_a_write_that_only_a_safety_run_strands_costs_availability_and_can_be_replayed(tmp_path, capsys, short_search):
    folder = write_project(tmp_path, STUCK_AFTER_MANY_CRASHES, reads="fresh reads")
    with Examiner("1", sandbox=False) as examiner:
        judged = examiner.judge(read_team(folder))
    result = report.result_of("owls", judged)
    assert not judged.trial.failures and "majority" in result["runs"]
    assert (result["json"]["points"], result["json"]["run_counts"]["searched_unsafe"]) == (20, 0)
    why = judged.safety.shortest["majority"].broken.why
    assert why in " ".join(result["json"]["findings"])

    search_project(folder, seed=1, is_mine=True)
    assert why in capsys.readouterr().out
    (saved,) = (folder / "failing-runs").iterdir()
    stored = Scenario(**json.loads(saved.read_text())["majority"])
    team = read_team(folder)
    assert broken_in(simulated(loaded_here(team), team.brief, stored), team.brief)["majority"].why == why


@slow
@pytest.mark.parametrize(("rest_ms", "broken"), [(60_000, []), (200_000, ["majority"])])
def test_a_safety_run_gives_a_write_two_minutes(tmp_path, rest_ms, broken):
    code = diverting(f"{WRITE} and self.recovering", rest=QUARANTINE % (2, rest_ms))
    team = read_team(write_project(tmp_path, code))
    with Host(team, sandbox=False) as host:
        failing, _, is_undecided, _ = worker.perform(host, team, "1", 1)
    assert list(failing) == broken and not is_undecided


def test_only_the_first_stranded_write_counts_however_many_workers_find_one(tmp_path):
    search = workers.SharedSearch(read_team(write_project(tmp_path, NEVER_WRITES)), "s", False, runs=6, enough=2)

    def perform(task):
        if isinstance(task, FailingRun):
            return {"majority": task}, 0, False, ""
        search._step(perform)  # another worker overtakes this one
        return {"majority": FailingRun(task, "majority", RUSH, Broken("", 0))} if task > 2 else {}, 0, False, ""

    while search._step(perform):
        pass
    safety = search.result()
    assert (safety.runs, safety.failing, safety.failed) == (6, {"majority": (3,)}, [])
