"""The judges of answers, the faults, the form, and the command from a new project to the gradebook."""

import shutil
from collections import Counter
from random import Random

import nbformat
import pytest

from dslab import check_history, new_project, watch_project
from dslab.authoring.notebooks import instructor_notebook
from dslab.check.consistency.history import Operation
from dslab.project.briefs import BRIEFS
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED, hidden
from dslab.project.guarantees import FLOOR, OPTIONAL, broken_in
from dslab.project.reference import Reference, serving
from dslab.project.report import result_of
from dslab.project.runs import simulated
from dslab.project.team import ProjectError, read_team
from tests.marks.saved_rules import dslab as main
from tests.project import teams
from tests.project.short_search import shorten_search
from tests.sections import section, shipped


def history(*operations):
    """(client, command, result, invoked, completed), or only the first three for one after the other."""
    timed = [one if len(one) == 5 else (*one, 2 * at + 1, 2 * at + 2) for at, one in enumerate(operations)]
    return [{"client": client, "command": command, "result": result, "invoked": start, "completed": end,
             "invoked_us": start, "completed_us": end} for client, command, result, start, end in timed]


def verdict(brief, operations):
    answered = [one for one in operations if one["completed"]]
    if any(brief.untrue(one, operations) for one in answered):
        return "untrue"
    return "old" * any(brief.missed(read, [one for one in answered if one["completed"] < read["invoked"]], operations)
                       for read in answered if read["command"] == "read")


@pytest.mark.parametrize(("service", "operations", "expected"), [
    ("tickets", [("c1", "buy s1", "c1"), ("c2", "buy s1", "c2")], "untrue"),
    ("tickets", [("c1", "buy s1", "nobody")], "untrue"), ("tickets", [("c1", "read", ["s1"])], "untrue"),
    ("tickets", [("c1", "buy s1", None, 1, None), ("c2", "buy s1", None, 1, None), ("c4", "read", {"s1": "c1"}),
                 ("c5", "read", {"s1": "c2"})], "untrue"),
    ("tickets", [("c1", "buy s1", "c1"), ("c4", "read", {})], "old"),
    ("stock", [("c1", "take p1", True)] * 3, "untrue"),
    ("stock", [("c1", "take p1", True), ("c2", "take p1", False)], "untrue"),
    ("stock", [("c1", "take p1", True), ("c4", "read", {"p1": 2})], "untrue"),
    ("stock", [("c1", "take p1", True), ("c2", "take p1", None, 1, None), ("c3", "take p1", False)], ""),
    ("stock", [("c1", "take p1", True), ("c1", "take p1", True), ("c4", "read", {"p1": 1})], "old"),
    ("poll", [("c1", "vote red", "ok"), ("c4", "read", {"red": 2})], "untrue"),
    ("poll", [("c1", "vote red", None, 1, None), ("c4", "read", {"red": 1}), ("c5", "read", {})], "old"),
    ("list", [("c4", "read", ["i1"])], "untrue"), ("list", [("c1", "add i1", "ok"), ("c4", "read", [])], "old"),
    ("list", [("c1", "add i1", "ok"), ("c2", "remove i1", None, 3, None), ("c4", "read", [])], ""),
    ("list", [("c1", "add i1", "ok"), ("c2", "remove i1", "ok"), ("c4", "read", ["i1"])], "old")])
def test_planted_wrong_answers_are_found(service, operations, expected):
    assert verdict(BRIEFS[service], history(*operations)) == expected


@pytest.mark.slow
def test_for_one_seat_true_and_fresh_is_linearizable():
    """The course's checker judges a buy as a compare-and-set from None, or as a read of another owner."""
    dice, seen = Random(1), Counter()
    for _ in range(600):
        times, ours, theirs = dice.sample(range(1, 99), 8), [], []
        for number, client in enumerate(["c1", "c2", "c4", "c5"]):
            (start, end), buys = sorted(times[2 * number : 2 * number + 2]), client < "c4"
            owner = dice.choice(["c1", "c1", "c1", "c2"] if buys else ["c1", "c1", None, "c2"])
            ours.append((client, "buy s", owner, start, end) if buys
                        else (client, "read", {"s": owner} if owner else {}, start, end))
            theirs.append(Operation(client, "cas", None, (None, client), True, start, end) if owner == client
                          else Operation(client, "read", None, None, owner, start, end))
        legal = check_history(sorted(theirs, key=lambda one: one.invoked), "cas-register").verdict == "ok"
        assert legal == (verdict(BRIEFS["tickets"], history(*ours)) == ""), ours
        seen[legal] += 1
    assert min(seen[True], seen[False]) > 20


def test_every_seed_has_the_same_faults_in_another_order():
    one, other = ([(fault.kind, fault.server) for run in hidden(seed) for fault in run.faults] for seed in "12")
    assert one != other and sorted(one) == sorted(other) and hidden("1") == hidden("1")


@pytest.mark.slow
@pytest.mark.parametrize("brief", BRIEFS.values(), ids=BRIEFS)
def test_the_reference_keeps_all_that_a_majority_can(brief):
    for scenario in [*PUBLISHED, *hidden(brief.name)[:2]]:
        broken = broken_in(simulated(serving(Reference, brief), brief, scenario), brief)
        assert not broken.keys() & {*FLOOR, *OPTIONAL, "majority"}
        assert ("cut-off reads" in broken) == any(fault.kind == "partition" for fault in scenario.faults)


@pytest.mark.slow
def test_hidden_faults_rank_the_worked_projects_and_find_the_others_out(tmp_path):
    teams.write_class(tmp_path)
    with Examiner("a seed", sandbox=False) as examiner:
        results = {one.name: result_of(one.name, examiner.measure(read_team(one)))["json"]
                   for one in tmp_path.iterdir()}
    teams.check(results)


@pytest.mark.parametrize(("file", "old", "new", "said"), [
    ("claims.toml", '"any"', '"strong"', 'set reads to "any" or'), ("claims.toml", "= false", "= 0", "set show_name"),
    ("claims.toml", "service =", "fast = 1\nservice =", "unknown field"), ("claims.toml", '"any"', "any", "line"),
    ("tests.toml", '"crash"', '"lose_disk"', "may use only"), ("tests.toml", '"n1"', '"n9"', "n9"),
    ("tests.toml", '"crash", node = "n1"', '"link", source = "*", target = "n1"', "each link counts"),
    ("tests.toml", '"n1"', '"c1"', "only servers"), ("tests.toml", "1200", "9000", "first 6000 ms")])
def test_a_mistake_in_the_form_or_the_tests_is_named(tmp_path, file, old, new, said):
    new_project(tmp_path, "list")
    text = (tmp_path / file).read_text()
    (tmp_path / file).write_text(text.replace(f"reads = {old}", f"reads = {new}") if "any" in old
                                 else text.replace(old, new))
    with pytest.raises(ProjectError, match=said):
        read_team(tmp_path)


def test_a_new_project_overwrites_nothing_and_does_not_survive(tmp_path, capsys):
    (tmp_path / "design.md").write_text("ours")
    assert main(["project", str(tmp_path), "--new", "stock"]) == 0 and (tmp_path / "design.md").read_text() == "ours"
    watch_project(tmp_path, is_mine=True)
    assert '"true answers" is violated' in capsys.readouterr().out


@pytest.mark.slow
def test_a_service_on_the_teams_own_raft_survives(tmp_path, capsys, monkeypatch):
    shorten_search(monkeypatch, runs=1)
    nbformat.write(instructor_notebook(shipped(section("build-raft"))),
                   notebook := tmp_path / "build-raft.ipynb")
    new_project(tmp_path, "list", notebook)
    (tmp_path / "service.py").write_text(
        "from my_raft import Restarting\nfrom dslab.project.briefs import BRIEFS\nSERVICE = BRIEFS['list']\n"
        "class Server(Restarting):\n    def execute(self, entry):\n"
        "        return SERVICE.run(self.store, entry.client, entry.command)\n")
    assert main(["project", str(tmp_path)]) == 0
    assert "kill: survived" in capsys.readouterr().out and (tmp_path / "report.html").exists()


# Its state is not durable. It hides it where only a crash of the whole process takes it.
SMUGGLES = teams.TUNED.replace('''    durable = {"state": {}, "done": {}}
''', '''    shows = ()
    def on_start(self, kept=({}, {})):
        self.state, self.done = kept
''').replace('"numbers"', '"poll"')


@pytest.mark.landing
@pytest.mark.slow
def test_a_class_is_judged_in_the_sandbox_and_reaches_the_gradebook(tmp_path, monkeypatch):
    shorten_search(monkeypatch, runs=1)
    for name, code in {"strong": "", "smuggles": SMUGGLES, "ends": "import os; os._exit(1)", "empty": "x = 1",
                       "writes": f"open({str(tmp_path / 'escaped')!r}, 'w')"}.items():
        shutil.copytree(teams.WORKED / ("weak" if code else name), folder := tmp_path / "teams" / name / "project")
        if code:
            (folder / "service.py").write_text(code)
            (form := folder / "claims.toml").write_text(form.read_text().replace('"numbers"', '"poll"'))
    results = teams.judged(tmp_path, "a seed", "--names")
    with Examiner("a seed", sandbox=False) as examiner:
        here = result_of("strong", examiner.judge(read_team(teams.WORKED / "strong")))["json"]
    assert results["strong"]["checks"] == here["checks"] and '"nothing lost"' in str(results["smuggles"]["findings"])
    assert all("problem" in results[name] for name in ("ends", "empty", "writes"))
    assert results["empty"]["problem"].endswith("needs a class `Server` that inherits from Node")
    assert "line 1" in results["writes"]["problem"] and not (tmp_path / "escaped").exists()
    out = tmp_path / "out"
    assert "Play the failing run" in (out / "students" / "smuggles.html").read_text("utf-8")
    assert ">strong<" in (out / "class.html").read_text("utf-8")
    others = ("needs", "alternatives", "failures", "failing-run", "measurements", "operation", "defence")
    rows = ["student,question,points", "strong,protocol,7", *(f"strong,{question},0" for question in others)]
    (tmp_path / "marks.csv").write_text("\n".join(rows))
    (tmp_path / "class.csv").write_text("name,Project\nstrong,\n")
    assert main(["gradebook", str(out), str(tmp_path / "class.csv"), "--column", "Project", "--out",
                 str(tmp_path / "filled.csv"), "--marks", str(tmp_path / "marks.csv")]) == 0
    assert f"strong,{here['points'] + 7}" in (tmp_path / "filled.csv").read_text()
