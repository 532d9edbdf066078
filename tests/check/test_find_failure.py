"""The random search finds planted bugs, keeps to what it is allowed, and never passes in silence."""

import json
from itertools import islice

import pytest

from dslab import (
    Case,
    Client,
    ClientReply,
    DslabError,
    Exponential,
    Network,
    Node,
    System,
    at,
    check_trace,
    find_failure,
    linearizable,
    local_reads,
    message,
    minimise,
    raft,
    random_schedule,
    simulate,
)
from dslab.check.random_faults import ALL_KINDS
from dslab.check.random_search.judge import Judge
from dslab.check.random_search.runs import Search
from dslab.check.random_search.workload import read_workload
from dslab.sim.assumptions import NO_CRASH, assumes
from tests.inputs.library import isr, redlock, small_raft, three_phase, vsr

MODELS = isr.MODELS | redlock.MODELS | small_raft.MODELS | three_phase.MODELS | vsr.MODELS


@message
class Beat:
    pass


class Counter(Node):
    """Executes a retry again."""

    def on_start(self):
        self.seen = []

    def on_client_request(self, sender, m):
        self.seen.append((sender, m.number))
        self.send(sender, ClientReply(m.number, True))


class Beating(Counter):
    def on_start(self):
        super().on_start()
        self.on_beat_timeout()

    def on_beat_timeout(self):
        self.broadcast(Beat())
        self.set_timer("beat", after=100)
        self.set_timer("doubt", after=150)

    def on_doubt_timeout(self):
        pass

    def on_beat(self, sender, m):
        pass


def once(world):
    return len(set(world.servers[0].seen)) == len(world.servers[0].seen)


def anything(world):
    return True


def broken(system, case):
    trace = simulate(system, seed=case.seed, schedule=json.loads(json.dumps(case.schedule)), until=case.until)
    return [verdict for verdict in check_trace(trace) if verdict.status == "violated"]


def hunt(name, buggy, **how):
    system = MODELS[name]["system"](buggy)
    workload = system.servers if name == "membership" else None
    return find_failure(system, kinds=MODELS[name]["kinds"], workload=workload, **how)


def runs_of(system, kinds):
    search = Search(Judge(system), kinds, read_workload(["x={n}"]), 400)
    return list(islice(search._random_runs(1), 9))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "seed"),  # seeds that are quick; the benchmark tries ten
    [("three-phase", 2), ("kip-101", 1), ("redlock", 7), ("vsr", 5), ("membership", 4)],
)
def test_a_published_bug_is_found_and_its_repair_passes(name, seed):
    found = hunt(name, True, runs=1_000, seed=seed, shorten=False)
    assert not found and broken(MODELS[name]["system"](True), found.case) == [found.verdict]
    assert hunt(name, False, runs=16, cases=[found.case])


@pytest.mark.parametrize(
    "system",
    [
        local_reads.cluster(3, clients=2).expecting(linearizable()),
        System(Counter, 1, clients=1, always=[once]),
        three_phase.system(True),
    ],
)
def test_the_defaults_find_a_short_case_that_fails_on_the_given_system(system):
    found = find_failure(system)
    assert not found and found.verdict in broken(system, found.case)
    assert len(found.case.schedule) <= 4 and "1. At " in found.text
    assert find_failure(system).text == found.text


def test_minimise_returns_a_case_that_fails_on_the_given_system():
    schedule = [
        at(54, "cut", source="b", target="controller"),
        at(364, "request", command="x=1", to="b"),
        at(438, "link", source="b", target="a", loss=0.2),
        at(530, "link", source="a", target="b", loss=0.9),
        at(780, "link", source="controller", target="a", loss=0.2),
        at(1107, "crash", node="b"),
        at(1107, "restart", node="b"),
        at(1345, "link", source="b", target="controller", duplicate=0.9),
        at(1545, "request", command="x=2", to="controller"),
        at(1790, "request", command="x=3", to="controller"),
        at(1923, "request", command="x=4", to="controller"),
        at(2044, "link", source="a", target="controller", loss=0.5),
        at(2139, "link", source="b", target="a", loss=0.5),
        at(2194, "partition", groups=[["b", "controller"]]),
        at(2348, "timeout", node="a"),
        at(2537, "partition", groups=[["b", "controller"]]),
        at(2629, "heal"),
        at(2671, "request", command="x=5", to="controller"),
        at(2845, "cut", source="controller", target="a"),
        at(2880, "request", command="x=6", to="a"),
    ]
    system, case = isr.with_broker(isr.WatermarkBroker), Case("one", "", schedule, 3_000, seed=60)
    small = minimise(system, case, "nothing_lost")
    assert broken(system, small.case) and small.system.network == system.network
    assert len(small.case.schedule) < len(schedule) / 2
    changed = minimise(system, case, "nothing_lost", change_system=True)
    assert broken(changed.system, changed.case)


def test_only_change_system_allows_a_case_that_the_given_system_passes():
    def somebody_runs(world):
        return None if any(server.status == "up" for server in world.servers) else "all servers are down"

    system = System(Node, 2, always=[somebody_runs])
    case = Case("both", "", [at(10, "crash", node="n1"), at(20, "crash", node="n2")], 100)
    assert broken(system, minimise(system, case, "somebody_runs").case)
    changed = minimise(system, case, "somebody_runs", change_system=True)
    assert broken(changed.system, changed.case) and not broken(system, changed.case)


@pytest.mark.slow
def test_the_deadlock_of_pre_vote_is_found():
    stuck, right = (
        System(server, 3, after_faults=[small_raft.has_leader], patience=1_500)
        for server in (small_raft.OwnTermPreVote, small_raft.PreVote)
    )
    found = find_failure(stuck)
    assert found.verdict.kind == "after faults" and broken(stuck, found.case)
    assert broken(stuck, minimise(stuck, found.case, "has_leader", runs=10).case)
    assert find_failure(right, 10, cases=[found.case])


@pytest.mark.parametrize("kind", ALL_KINDS)
def test_only_the_given_kind_occurs(kind):
    words = {"reboot": "crash restart", "pause": "pause resume", "cut": "cut mend", "slow": "latency"}.get(kind, kind)
    for run in runs_of(System(Beating, 3, clients=1, absent=["n3"]), [kind]):
        for action in run.case.schedule:
            used = action.keys() - {"at", "do", "source", "target"} if action["do"] == "link" else {action["do"]}
            assert used <= set(words.split())


@pytest.mark.parametrize(
    "shape",
    [
        {"nodes": 1},
        {"nodes": 4, "absent": ["n1"]},
        {"topology": {"a": ["b"], "b": ["c"], "c": []}},
        {"nodes": 2, "network": Network(0)},
        {"nodes": 3, "network": Network(Exponential(0.5), fifo=True), "disk": 2},
    ],
)
def test_the_schedule_repeats_the_run_in_every_shape_of_system(shape):
    system = System(Beating, clients=2, after_faults=[anything], patience=300, **shape)
    for case, trace, error, *_ in runs_of(system, ALL_KINDS):
        again = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
        assert error is None and list(again.events) == list(trace.events)


def test_a_subclass_gets_the_kinds_of_the_offer():
    class Mine(raft.Server):
        pass

    assert "reboot and timeout.\nNot tried: pause" in find_failure(raft.cluster(3, server=Mine), 9, until=1_000).text


def test_own_clients_get_requests_only_if_something_can_take_them():
    class Listener(Node):
        def on_beat(self, sender, m):
            pass

    class Unprompted(Client):
        def on_start(self):
            super().on_start()
            self.send("n1", Beat())

    class Prompted(Client):
        def invoke(self, command, to):
            self.send(to, Beat())

    for client, words in ((Unprompted, "Not tried: request"), (Prompted, "Tried: request")):
        found = find_failure(System(Listener, 1, clients=1, client=client, always=[anything]), 3)
        assert found and words in found.text


def test_a_pass_says_what_it_rests_on():
    found = find_failure(System(Beating, 2, always=[anything]), 9, until=500, kinds=["request", "pause"])
    assert found and found.case is None
    for words in ("9 runs", "500 ms", "Tried: pause.", "Not tried: request, crash", "never expired: doubt."):
        assert words in found.text


@pytest.mark.parametrize(
    ("properties", "result"),
    [
        ({}, "inconclusive"),
        ({"eventually": [lambda world: False]}, "not reached"),
        *[
            ({kind: [lambda world: world.servers[0].sen]}, "not evaluable")
            for kind in ("always", "eventually", "after_faults")
        ],
    ],
)
def test_what_was_not_judged_does_not_pass(properties, result):
    found = find_failure(System(Counter, 1, **properties), 3)
    assert not found and found.result == result


def test_a_failure_outside_the_assumptions_is_only_counted():
    @assumes(NO_CRASH)
    def all_run(world):
        return world.time_us == 0 or all(server.status != "crashed" for server in world.servers)

    found = find_failure(System(Beating, 2, always=[all_run]), 9, until=300, kinds=["crash", "restart"])
    assert found and found.excused and "outside the protocol's assumptions" in found.text


def test_an_error_in_a_handler_is_a_failure_and_the_workload_is_obeyed():
    class Divider(Counter):
        def on_client_request(self, sender, m):
            self.send(sender, ClientReply(m.number, True, 1 / (m.command - 3)))

    found = find_failure(
        System(Divider, 2, clients=2), workload=lambda random, number: {"command": number, "client": "c2", "to": "n2"}
    )
    assert "ZeroDivisionError" in found.text
    assert found.case.schedule == [at(0, "request", command=3, client="c2", to="n2")]
    assert found.lab().trace().until_us == found.verdict.time_us


def test_work_is_bounded_and_a_storm_does_not_pass():
    class Storm(Beating):
        def on_beat(self, sender, m):
            self.broadcast(m)

    storm = find_failure(System(Storm, 3, always=[anything]), events=1_000)
    assert (storm.result, storm.runs, storm.cut_short) == ("undecided", 1, 1)
    assert "limit of 1,000 events" in find_failure(System(Beating, 2, always=[anything]), events=1_000).text


@pytest.mark.parametrize(("stage", "result"), [("Searching", "stopped"), ("Shortening", "violated")])
def test_ctrl_c_keeps_what_was_found(stage, result):
    def interrupt(line):
        if line.startswith(stage):
            raise KeyboardInterrupt

    found = find_failure(three_phase.system(True), progress=interrupt)
    assert not found and found.result == result and "Ctrl-C" in found.text


@pytest.mark.parametrize(
    ("wrong", "remedy"),
    [
        ({"kinds": ["crashes"]}, "did you mean 'crash'"),
        ({"kinds": "crash"}, "must be a list"),
        ({"runs": 0}, "at least 1"),
        ({"until": float("nan")}, "number of ms"),
        ({"workload": "x"}, "list of commands"),
        ({"workload": lambda number: 1}, "lambda random, number"),
        ({"workload": [{"command": 1, "to": "n9"}]}, "must be None or n1, not 'n9'"),
        ({"workload": ["x"], "kinds": []}, '"request" among'),
        ({"cases": Case("one", "", [], 1)}, "list of Case"),
        ({"workload": [at(5, "request", command="x")]}, 'leave "at" out'),
        ({"workload": [{"command": 1, "by": "c1"}]}, "the workload's request .* no argument 'by'"),
    ],
)
def test_a_wrong_argument_gets_a_remedy(wrong, remedy):
    with pytest.raises(DslabError, match=remedy):
        find_failure(System(Counter, 1, clients=1, always=[once]), **wrong)


def test_random_schedule_names_the_kind_that_was_meant():
    with pytest.raises(DslabError, match="did you mean 'crash'"):
        random_schedule(raft.cluster(3), 1, 1_000, ["crashes"])


def test_a_timer_that_ran_out_with_another_argument_is_not_listed():
    class Rounds(Node):
        def on_start(self):
            self.on_round_timeout(0)

        def on_round_timeout(self, number):
            self.set_timer(("round", number + 1), after=100)

    found = find_failure(System(Rounds, 1, always=[anything]), 2, until=500, kinds=["pause"])
    assert found and "never expired" not in found.text
