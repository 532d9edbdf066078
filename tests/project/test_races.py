"""Clients collide in every service, each kind of race finds its bug, and plain data repeats a race exactly."""

import json
from collections import defaultdict

import pytest

from dslab import Network, Node, System, at, simulate
from dslab.project.briefs import BRIEFS
from dslab.project.faults import CLIENTS, SERVERS, VIEWERS, Scenario
from dslab.project.guarantees import Broken, broken_in
from dslab.project.reference import Reference, serving
from dslab.project.runs import Run, simulated
from dslab.project.safety import races, saved
from dslab.project.safety.search import SAFETY_RUNS, FailingRun, draw_run
from dslab.project.service_file import FromFile
from tests.project.retry_designs import PLANTED, SERVICES, Deduplicating, planted
from tests.project.safety_counts import is_caught, race_bugs, replays, search_of, unlike_raft
from tests.project.teams import WORKED

AUCTION = FromFile(WORKED / "auction.py")


def numbers_of(race):
    return [number for number in range(1, SAFETY_RUNS + 1) if draw_run("1", number).steer.args[0] is race]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("race", "design", "bug"),
    [
        (races.OldReply, "seats", "old_promise"),
        (races.ForgottenReply, "seats", "promise_in_memory"),
        (races.UnheardWinner, "seats", "last_not_highest"),
        (races.SkippedStep, "seats", "accept_keeps_promise"),
        (races.PartialStep, "quorums", "no_write_back"),
        (races.ReplyAfterRestart, "quorums", "calls_reused"),
        (races.Duplicates, "chain", "updates_overtake"),
        (races.Retry, "chain", "old_request"),
        (races.Handover, "views", "longest_log"),
        (races.Handover, "views", "view_in_memory"),
    ],
)
def test_each_race_catches_a_bug_of_its_kind_and_spares_the_right_design(race, design, bug):
    search = search_of(*unlike_raft(design, bug))
    failing = next(run for number in numbers_of(race) for run in search.run("1", number).values())
    assert replays(search, failing)
    assert not search_of(*unlike_raft(design)).run("1", failing.number)


@pytest.mark.slow
@pytest.mark.parametrize(("design", "service"), PLANTED)
def test_a_mistake_with_failed_or_empty_results_is_caught(design, service):
    search = search_of(*planted(design, service))
    assert any(search.run("1", number) for number in numbers_of(races.EmptyResult))


@pytest.mark.slow
@pytest.mark.parametrize("service", SERVICES)
def test_failed_and_empty_results_do_no_harm_to_the_right_design(service):
    search = search_of(*planted(Deduplicating, service))
    assert not any(search.run("1", number) for number in numbers_of(races.EmptyResult)[:6])


@pytest.mark.slow
def test_a_reply_that_counts_twice_is_caught():
    right, brief, _ = unlike_raft("quorums")

    class AsksBothPeers(right):
        def ask(self, m):
            self.open[m.call].update(heard=[], stores=hasattr(m, "facts"))
            self.broadcast(m)

    class CountsReplies(AsksBothPeers):
        def has_quorum(self, work, sender):
            work["heard"].append(sender)
            return len(work["heard"]) == 2

    number = next(number for number in numbers_of(races.Duplicates) if search_of(CountsReplies, brief).run("1", number))
    assert not search_of(AsksBothPeers, brief).run("1", number)


@pytest.mark.slow
def test_the_races_alone_catch_all_bugs_of_the_designs_unlike_raft():
    assert [name for name, design in race_bugs().items() if not is_caught(name, design, "2", only_races=True)] == []


@pytest.mark.parametrize(("bug", "buyers"), [("accept_keeps_promise", ["c3", "c2"]), ("", ["c2", "c2"])])
def test_the_judge_rejects_a_seat_sold_twice_by_an_acceptor_that_keeps_its_old_promise(bug, buyers):
    """n3 accepts n2's ballot without having seen its Prepare, and then overwrites it with its own lower one."""
    server, brief, _ = unlike_raft("seats", bug)
    schedule = [
        at(0, "request", client="c3", to="n3", command="buy s1"),
        at(0, "cut", source="n2", target="n3"),
        at(0, "delay_next", source="n1", target="n3", latency=35),
        at(7, "request", client="c2", to="n2", command="buy s1"),
        at(20, "mend", source="n2", target="n3"),
        at(20, "cut", source="n2", target="n1"),
        at(35, "cut", source="n2", target="n3"),
    ]
    system = System(server, 3, clients=len(CLIENTS), network=Network(latency=5), disk=0)
    scenario = Scenario("sold twice", 1, more=[*schedule, at(260, "heal")])
    reads = [
        at(scenario.last_read, "request", "read", to=node, client=client) for node, client in zip(SERVERS, VIEWERS)
    ]
    run = Run(scenario, system, simulate(system, seed=1, schedule=[*scenario.more, *reads], until=scenario.end))
    assert [operation["result"] for operation in run.trace.history[:2]] == buyers
    assert ("true answers" in broken_in(run, brief)) if bug else broken_in(run, brief) == {}


@pytest.mark.parametrize(("number", "race"), list(enumerate([*races.RACES, races.SkippedStep, races.EmptyResult])))
def test_a_saved_race_has_the_same_events(number, race, tmp_path):
    server, brief, _ = unlike_raft("quorums")
    run = simulated(server, brief, races.draw_race("1", number, [race]))
    file = saved.save([FailingRun(number, "session", run.scenario, Broken("", 0))], tmp_path)
    again = simulated(server, brief, saved.read(file)["session"])
    assert again.trace.history == run.trace.history
    assert list(again.trace.messages) == list(run.trace.messages)
    assert all(5_000 <= m.due_us - m.sent_us <= 3_000_000 for m in run.trace.messages if m.source != m.target)
    assert sum(action["do"] == "crash" for action in run.scenario.more) <= 12


def test_a_file_without_a_beat_keeps_its_usual_clients():
    file = WORKED / "fair/failing-run.json"
    assert "beat" not in json.loads(file.read_text("utf-8"))["nothing lost"]
    assert saved.read(file)["nothing lost"].beat == 0


@pytest.mark.parametrize("brief", [BRIEFS["tickets"], BRIEFS["stock"], AUCTION], ids=lambda brief: brief.name)
def test_customers_write_one_key_together_and_keep_their_own_values(brief):
    scenario, together = draw_run("1", 3)._replace(steer=None), defaultdict(list)
    for operation in simulated(serving(Reference, brief), brief, scenario).trace.history:
        if operation["command"] != "read" and operation["invoked_us"] < 1000 * scenario.calm:
            together[operation["invoked_us"] // 1000 // scenario.beat].append(operation["command"])
    assert sum(len(commands) > 1 for commands in together.values()) >= 15
    assert all(len({command.split()[1] for command in commands}) == 1 for commands in together.values())
    assert any(len(set(commands)) > 1 for commands in together.values()) == (brief is AUCTION)


def test_doubling_ends_before_replies_to_copies_flood_the_run():
    class PingPong(Node):
        def on_client_request(self, sender, m):
            if sender in self.peers:
                self.send(sender, m)
            elif self.now < 100:
                self.broadcast(m)

    scenario = races.draw_race("1", races.RACES.index(races.Duplicates))
    assert simulated(PingPong, BRIEFS["list"], scenario).is_complete
