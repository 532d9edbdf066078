"""A team sees its figures before the search, and its lab judges the faults that it adds by hand."""

from collections import Counter
from random import Random

import pytest

from dslab import at, check_trace, simulate, watch_project
from dslab.project import cli
from dslab.project.examiner import Examiner
from dslab.project.faults import CLIENTS, PUBLISHED, RUSH, SERVERS, Fault
from dslab.project.hosting import loaded_here
from dslab.project.lab_properties import properties_of, violations
from dslab.project.runs import simulated
from dslab.project.team import read_team
from tests.project.safe_designs import FOLDER, SAFE_DESIGNS
from tests.project.silent_designs import EARLY_SOLD_OUT, NEVER_WRITES, STUCK, write_project
from tests.project.teams import TUNED

pytestmark = pytest.mark.slow
ONLY_N2 = TUNED.replace('"numbers"', '"stock"')
LATE_BACKUP = """
from dslab import ClientReply, Node, message
from dslab.project.briefs import BRIEFS
SERVICE = BRIEFS["stock"]

@message
class Heartbeat:
    state: dict

class Server(Node):
    durable = {"state": {}}
    def on_start(self):
        self.heard = {p: self.now for p in self.peers}
        self.set_timer("beat", after=50)
    def primary(self):
        return min([self.id] + [p for p in self.peers if self.now - self.heard[p] < 300])
    def on_beat_timeout(self):
        self.broadcast(Heartbeat(self.state))
        self.set_timer("beat", after=50)
    def on_heartbeat(self, sender, m):
        self.heard[sender] = self.now
        for k, v in m.state.items():
            self.state[k] = max(v, self.state.get(k, 0))
    def on_client_request(self, sender, m):
        if self.primary() != self.id:
            return self.send(sender, ClientReply(m.number, False, leader=self.primary()))
        self.send(sender, ClientReply(m.number, True, SERVICE.run(self.state, sender, m.command)))
"""


def having(status, verdicts):
    return {verdict.name: verdict.violation.text for verdict in verdicts if verdict.status == status}


def test_the_figures_come_before_the_search_and_can_stand_alone(tmp_path, capsys, monkeypatch):
    def interrupt(*_):
        raise InterruptedError

    monkeypatch.setattr(Examiner, "begin_search", interrupt)
    monkeypatch.setattr(cli, "_isolation", lambda: "")
    team = read_team(write_project(tmp_path, LATE_BACKUP.replace("< 300", "< 10**6")))
    cli.main([str(tmp_path), "--allow-reduced"])
    before_search = capsys.readouterr().out
    assert cli.main([str(tmp_path), "--figures", "--allow-reduced"]) == 1
    printed = capsys.readouterr().out
    assert printed.startswith(before_search + "The runs marked BROKEN") and printed.count("Yours: ") == 8
    assert "Heartbeat (100%)" in printed and not (tmp_path / "report.html").exists()
    history = simulated(loaded_here(team), team.brief, PUBLISHED[0]).trace.history
    history += simulated(loaded_here(team), team.brief, PUBLISHED[1]).trace.history
    assert f"took {max(op['completed_us'] - op['invoked_us'] for op in history) / 1000:.0f} ms" in printed


def test_a_partition_by_hand_oversells(tmp_path):
    lab = watch_project(write_project(tmp_path, LATE_BACKUP, reads="fresh reads"), "power", is_mine=True)
    assert [verdict.status for verdict in lab.verdicts()] == ["held"] * 6
    lab.seek(100)
    lab.partition(["n1", "c1", "c4"], ["n2", "c2", "c5"], ["n3", "c3", "c6"])
    assert max(Counter(op["command"] for op in lab.trace().history if op["result"] is True).values()) > 2
    assert "sells piece 3" in having("violated", lab.verdicts())["true answers"]
    assert "fresh reads" in having("not evaluable", lab.verdicts())
    lab.minimise("true answers")
    assert [action["do"] for action in lab.schedule()] == ["partition"]


@pytest.mark.parametrize(
    ("code", "run", "name"),
    [
        (NEVER_WRITES, "kill", "majority"),
        (STUCK["stuck after power"], "power", "majority"),
        (EARLY_SOLD_OUT, "rush", "fresh reads"),
        (ONLY_N2 + "        assert self.now < 900", "kill", "no errors"),
    ],
    ids=["never writes", "stuck after power", "early sold out", "error"],
)
def test_the_lab_shows_the_printed_verdict_and_a_harmless_action_does_not_hide_it(tmp_path, capsys, code, run, name):
    lab = watch_project(write_project(tmp_path, code, reads="fresh reads"), run, is_mine=True)
    assert f'"{name}" is violated. {having("violated", lab.verdicts())[name]}' in capsys.readouterr().out
    lab.heal(at=10)
    assert name in having("violated", lab.verdicts())


@pytest.mark.parametrize("kind", ["crash", "pause", "partition", "mute"])
@pytest.mark.parametrize("code", [ONLY_N2, LATE_BACKUP], ids=["only n2", "late backup"])
def test_a_changed_fault_gets_the_verdict_of_a_measured_run(tmp_path, code, kind):
    team = read_team(write_project(tmp_path, code, reads="fresh reads"))
    team = team._replace(stated=(*team.stated, "cut-off reads", "cut-off writes"))
    server, kill = loaded_here(team), PUBLISHED[0]
    properties = properties_of(team, simulated(server, team.brief, kill))
    for victim in SERVERS:
        run = simulated(server, team.brief, kill._replace(faults=[Fault(kind, victim, 900, 2_500)]))
        expected = {name: broken.why for name, broken in violations(run, team).items()}
        assert having("violated", check_trace(run.trace, properties)) == expected


def random_action(random):
    time, (node, other) = random.randrange(5_000), random.sample(SERVERS, 2)
    nodes = random.sample([*SERVERS, *CLIENTS], 9)
    return random.choice([
        *(at(time, verb, node=node) for verb in ("crash", "crash", "restart", "pause", "lose_disk")),
        at(time, "crash", node=random.choice(CLIENTS)),
        at(time, "partition", groups=[nodes[:4], nodes[4:]]),
        at(time, "cut", source=node, target=other),
        at(time, "link", source=node, target=other, loss=0.9),
        at(time, "skew", node=node, rate=0.1),
        at(time, "request", command=random.choice(["read", "x=1"])),
        at(time, "heal"),
    ])  # fmt: skip


@pytest.mark.parametrize("design", SAFE_DESIGNS)
def test_faults_by_hand_raise_no_alarm_in_a_safe_design(design, branches=8):
    team, random = read_team(FOLDER / design), Random(design)
    runs = [simulated(loaded_here(team), team.brief, scenario) for scenario in (*PUBLISHED, RUSH)]
    for run in random.choices(runs, k=branches):
        schedule = [*run.trace.schedule, *(random_action(random) for _ in range(random.randint(1, 3)))]
        trace = simulate(run.system, seed=run.trace.seed, schedule=schedule, until=9_000)
        verdicts = check_trace(trace, properties_of(team, run))
        assert having("violated", verdicts).keys() <= violations(run, team).keys(), schedule
        assert all("cannot be judged" in why for why in having("not evaluable", verdicts).values())


def test_a_lost_disk_is_not_the_teams_fault(tmp_path):
    lab = watch_project(write_project(tmp_path, ONLY_N2), "power", is_mine=True)
    lab.lose_disk("n2", at=1_100)
    assert not having("violated", lab.verdicts())
    assert '"lose_disk" at 1100 ms goes beyond the brief' in str(having("not evaluable", lab.verdicts()))


@pytest.mark.parametrize(
    ("code", "advice"),
    [("print(__file__)", "keep data in a Python file"), ("from .wire import Ping", "write `from wire import Ping`")],
)
def test_code_that_expects_a_folder_gets_advice(tmp_path, capsys, code, advice):
    assert cli.main([str(write_project(tmp_path, code)), "--figures"]) == 2
    assert advice in capsys.readouterr().err


def test_another_system_does_not_inherit_the_verdicts(tmp_path):
    team = read_team(write_project(tmp_path, ONLY_N2 + "        assert self.now < 900"))
    run = simulated(loaded_here(team), team.brief, RUSH)
    assert "no errors" in violations(run, team)
    repaired = loaded_here(team._replace(modules={"service": ONLY_N2}))
    system = run.system.replace(classes=dict.fromkeys(SERVERS, repaired))
    for other, status in ((system, "held"), (system.without("c6"), "not evaluable")):  # as Minimise tries it
        trace = simulate(other, seed=RUSH.seed, until=RUSH.end)
        assert {verdict.status for verdict in check_trace(trace, properties_of(team, run))} == {status}
