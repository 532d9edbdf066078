"""The safety runs find wrong answers, keep to the announced faults, and hold nothing else against a service."""

import json
from collections import Counter

import pytest

from dslab import ClientReply, Node, message
from dslab.project import runs
from dslab.project.briefs import BRIEFS
from dslab.project.faults import SERVERS, Scenario
from dslab.project.hosting import sandboxed
from dslab.project.keyed import UndecidedError
from dslab.project.runs import simulated
from dslab.project.safety.search import SHORTENING_ATTEMPTS, SafetySearch, draw_run, summarise
from dslab.project.team import read_team
from tests.project.safety_counts import is_caught, known_bugs, replays, search_of, stock_team
from tests.project.stock_teams import write_team

LIST = BRIEFS["list"]
BUGS = known_bugs(BRIEFS["stock"])


@message
class Tell:
    commands: list


class SlowGossip(Node):
    durable = {"known": []}

    def on_start(self):
        self.set_timer("gossip", after=12_000)

    def on_gossip_timeout(self):
        self.broadcast(Tell(self.known))

    def on_tell(self, sender, m):
        self.known = sorted({*self.known, *m.commands})

    def on_client_request(self, sender, m):
        self.on_tell(sender, Tell([m.command]))
        added = [command[4:] for command in self.known if command.startswith("add")]
        items = [item for item in added if f"remove {item}" not in self.known]
        self.send(sender, ClientReply(m.number, True, items if m.command == "read" else "ok"))


class NoGossip(SlowGossip):
    def on_gossip_timeout(self):
        pass


class TicksWithoutGossip(NoGossip):
    def on_start(self):
        self.set_timer("tick", after=2)

    on_tick_timeout = on_start


class Silent(Node):
    def on_client_request(self, sender, m):
        pass


class TicksInSilence(Silent):
    def on_start(self):
        self.set_timer("tick", after=3)

    on_tick_timeout = on_start


class WakesLate(SlowGossip):
    def on_client_request(self, sender, m):
        if self.now > 110_000 and m.command == "read":
            super().on_client_request(sender, m)


class TicksAndWakesLate(WakesLate):
    on_start = on_tick_timeout = TicksInSilence.on_start


class Storm(Node):
    def on_client_request(self, sender, m):
        self.broadcast(m)


class Raises(Node):
    def on_client_request(self, sender, m):
        raise KeyError(sender)


@pytest.mark.parametrize("name", ["truncate", "read_any_ack"])
def test_a_known_bug_is_caught_in_a_run_that_replays(name):
    assert is_caught(name, BUGS[name], "c")


@pytest.mark.parametrize(
    ("server", "broken"),
    [
        (SlowGossip, []),
        (NoGossip, ["nothing lost"]),
        (Silent, ["nothing lost"]),
        (WakesLate, []),
        (Storm, []),
        (Raises, ["no errors"]),
    ],
)
def test_losses_errors_and_hangs_fail_but_slowness_and_too_many_events_do_not(server, broken, monkeypatch):
    monkeypatch.setattr(runs, "MOST_SAFETY_EVENTS", 4_000)
    monkeypatch.setattr(runs, "EVENTS_PER_SECOND", 500)
    search = SafetySearch(server, LIST, simulated, ["no errors", "true answers", "nothing lost"])
    safety = summarise([search.run("1", 27)], lambda failing: failing)
    assert safety.failing == dict.fromkeys(broken, (27,))
    assert search.undecided == set(search.floods) == ({27} if server is Storm else set())


def test_too_many_orders_do_not_hide_silence(monkeypatch):
    def give_up(run, brief):
        raise UndecidedError("too many orders")

    monkeypatch.setattr("dslab.project.safety.search.broken_in", give_up)
    assert SafetySearch(Silent, LIST, simulated, ["nothing lost"]).run("1", 27)


def test_a_quick_timer_does_not_use_up_the_events_before_a_loss_shows():
    assert SafetySearch(TicksWithoutGossip, LIST, simulated, ["nothing lost"]).run("1", 27)


@pytest.mark.slow
@pytest.mark.parametrize(("server", "broken"), [(TicksInSilence, ["nothing lost"]), (TicksAndWakesLate, [])])
def test_a_quick_timer_does_not_change_the_verdict_on_silence(server, broken):
    search = SafetySearch(server, LIST, simulated, ["nothing lost"])
    found = search.run("1", 27)
    assert list(found) == broken and not search.undecided
    assert all(failing.to_play().end < 11_000 for failing in found.values())


@pytest.mark.slow
def test_runs_keep_to_the_announced_faults_and_replay_from_plain_data():
    server, brief = stock_team("sincere")
    for number in (*range(1, 34), 38):
        run = simulated(server, brief, draw_run("1", number))
        actions = run.scenario.more
        verbs = Counter(action["do"] for action in actions)
        of_network = {"partition", "heal", "cut", "mend", "link", "delay_next"}
        assert verbs.keys() <= {"crash", "restart", "pause", "resume", "skew", *of_network}
        assert verbs["crash"] <= 12 and run.scenario.calm <= 6_000
        assert all(action.get("node", "n1") in SERVERS and "disk" not in action for action in actions)
        jumps = [action for action in actions if action["do"] == "skew"]
        assert len(jumps) == len({jump["node"] for jump in jumps})
        assert all(abs(jump["offset"]) <= 2_000 and 0.9 <= jump["rate"] <= 1.1 for jump in jumps)
        assert all(m.due_us - m.sent_us <= 3_000_000 for m in run.trace.messages)
        assert not any(m.fate == "dropped" and m.sent_us > 1000 * run.scenario.calm for m in run.trace.messages)
        stored = Scenario(*json.loads(json.dumps(run.scenario)))
        assert simulated(server, brief, stored).trace.history == run.trace.history


@pytest.mark.slow
def test_a_failing_run_is_shortened_through_the_runner_in_a_bounded_number_of_runs():
    scenarios = []

    def runner(server, brief, scenario):
        scenarios.append(scenario)
        return simulated(server, brief, scenario)

    search = SafetySearch(*stock_team("truncate"), runner, ["fresh reads"])
    failing = next(found["fresh reads"] for seed in "123456" if (found := search.run(seed, 12)))
    scenarios.clear()
    short = search.shorten(failing)
    assert 0 < len(scenarios) <= SHORTENING_ATTEMPTS
    assert len(short.scenario.more) <= len(failing.scenario.more) / 2 and replays(search, short)


def test_a_run_does_not_depend_on_earlier_ones():
    search = search_of(*stock_team("no_dedup"))
    forwards = {number: search.run("1", number) for number in (1, 2, 3)}
    assert any(forwards.values()) and forwards == {number: search.run("1", number) for number in (3, 2, 1)}


@pytest.mark.slow
def test_the_nemesis_does_the_same_when_the_servers_have_processes_of_their_own(tmp_path):
    team = read_team(write_team(tmp_path, "sincere"))
    scenarios = [draw_run("1", number) for number in (1, 8, 27)]
    with sandboxed(team, simulated, quiet=True) as (server, runner):
        inside = [runner(server, team.brief, scenario) for scenario in scenarios]
    for scenario, run in zip(scenarios, inside):
        outside = simulated(*stock_team("sincere"), scenario)
        assert (run.scenario, run.trace.history) == (outside.scenario, outside.trace.history)
