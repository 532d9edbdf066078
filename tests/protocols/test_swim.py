"""SWIM against the paper's claims and a graph of its links; and its exercise with right and wrong servers."""

from collections import Counter, defaultdict
from itertools import combinations, pairwise, permutations

import networkx as nx
import pytest

from dslab import DslabError, simulate
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.exercises.runs import judge_runs
from dslab.check.invariants import check_trace
from dslab.experiments.swim import false_alarms
from dslab.protocols import swim
from dslab.protocols.swim import PERIOD, Ack, Ping, PingRequest
from dslab.sim.case import at


def suspects(system, schedule=(), until=600):
    trace = simulate(system, seed=1, schedule=schedule, until=until)
    return {name: list(state["suspects"]) for name, state in trace.state_at(len(trace) - 1).items()}


def test_a_link_that_works_in_one_direction_makes_both_ends_suspect_each_other():
    system = swim.cluster(3, server=swim.DirectServer, watches={"n1": "n2", "n2": "n1", "n3": "n2"})
    found = suspects(system, swim.cases.cut([("n2", "n1")]), swim.questions.ONE_WAY["reveal"])
    assert found == {"n1": ["n2"], "n2": ["n1"], "n3": []}


@pytest.mark.slow
def test_a_server_is_suspected_exactly_if_no_way_of_two_links_leads_there_and_back():
    system = swim.cluster(4, watches={"n1": "n2"})
    for cuts in (cuts for count in (2, 3) for cuts in combinations(permutations(system.servers, 2), count)):
        graph = nx.complete_graph(system.servers)
        graph.remove_edges_from(cuts)
        near = "n2" in nx.single_source_shortest_path_length(graph, "n1", 2)
        assert suspects(system, swim.cases.cut(cuts))["n1"] == ([] if near else ["n2"]), cuts
        assert near or len(cuts) == 3


@pytest.mark.parametrize(("fault", "end", "status"), [("crash", "restart", "held"), ("pause", "resume", "violated")])
def test_a_suspicion_ends_with_the_next_ack_and_was_false_unless_the_server_had_crashed(fault, end, status):
    system, schedule = swim.cluster(watches={"n1": "n2"}), [at(1, fault, node="n2"), at(700, end, node="n2")]
    assert [suspects(system, schedule, until)["n1"] for until in (710, 1_000)] == [["n2"], []]
    assert check_trace(simulate(system, seed=1, schedule=schedule, until=1_000))[0].status == status


@pytest.mark.parametrize("nodes", [2, 10, 55])
def test_a_server_costs_one_ping_and_one_ack_a_period_whatever_the_size(nodes):
    trace = simulate(swim.cluster(nodes), seed=1, until=10 * PERIOD - 1)
    assert Counter(m.type for m in trace.messages) == {"Ping": 10 * nodes, "Ack": 10 * nodes}


@pytest.mark.parametrize("in_turns", [True, False])
def test_only_taking_turns_bounds_the_wait_for_a_ping(in_turns):
    periods, others = defaultdict(list), 4
    for m in simulate(swim.cluster(others + 1, in_turns=in_turns), seed=1, until=100 * PERIOD).messages:
        if m.type == "Ping":
            periods[m.source, m.target].append(m.sent_us // 1000 // PERIOD)
    longest = max(b - a for times in periods.values() for a, b in pairwise(times))
    assert longest == 2 * others - 1 if in_turns else longest > 2 * others - 1


@pytest.mark.slow
def test_the_servers_have_as_many_false_alarms_as_the_experiment_draws():
    class Counting(swim.Server):
        durable = {"missed": 0}
        shows = ("missed",)

        def on_period_timeout(self):
            self.missed += self.waits_for is not None
            super().on_period_timeout()

    trace = simulate(swim.cluster(100, server=Counting, helpers=1, loss=0.2), seed=1, until=30 * PERIOD)
    missed = [state["missed"] for state in trace.state_at(len(trace) - 1).values()]
    assert sum(missed) / 3_000 == pytest.approx(false_alarms(100, 0.2, 1), rel=0.1)


def test_a_wrong_name_or_link_is_refused():
    with pytest.raises(DslabError, match="n1 to n4"):
        swim.cluster(watches={"n1": "n9"})
    with pytest.raises(DslabError, match="list of pairs"):
        swim.cases.cut(("n2", "n1"))


class OneAckForEachPing(swim.Server):
    def on_ping_request(self, sender, m):
        self.owed.append((sender, m.server))
        self.send(m.server, Ping())

    def on_ack(self, sender, m):
        swim.DirectServer.on_ack(self, sender, m)
        for one in [one for one in self.owed if one[1] == sender == m.server][:1]:
            self.owed.remove(one)
            self.send(one[0], Ack(sender))


class OneRequestOfEachAsker(swim.Server):
    def on_ping_request(self, sender, m):
        self.owed = [one for one in self.owed if one[0] != sender]
        super().on_ping_request(sender, m)


@pytest.mark.parametrize("server", [swim.Server, OneAckForEachPing, OneRequestOfEachAsker])
def test_right_answers(server):
    assert "x: right" in judge_runs("x", server, swim.steps, seeds=range(20))


@pytest.mark.parametrize(("method", "code", "told"), [
    ("on_ping_timeout", lambda s: s.broadcast(PingRequest(s.waits_for)), "to two helpers"),
    ("on_ping_timeout", lambda s: s.send(s.choose_helpers()[0], PingRequest(s.waits_for)), "to two helpers"),
    ("on_ping_timeout", lambda s: setattr(s, "waits_for", None), "to nobody"),
    ("on_ping_timeout", lambda s: s.send(s.id, Ack(s.waits_for)), "had not asked"),
    ("on_ping_request", lambda s, sender, m: None, "did not ping n2"),
    ("on_ping_request", lambda s, sender, m: s.send(m.server, Ping()), "did not forward it"),
    ("on_ping_request", lambda s, sender, m: s.send(m.server, m), "did not ping n2"),
    ("on_ack", lambda s, sender, m: s.broadcast(m), "ack"),
    ("on_ack", lambda s, sender, m: [s.send(s.owed.pop()[0], m) for _ in s.owed], "got an ack but suspects"),
])
def test_wrong_answers(method, code, told):
    with pytest.raises(CheckFailed) as failed:
        judge_runs("x", type("Wrong", (swim.Server,), {method: code}), swim.steps)
    assert told in " ".join(str(failed.value).split())


@pytest.mark.parametrize(("helpers", "status"), [(2, "held"), (0, "violated")])
def test_the_last_lab_of_the_workshop_has_false_alarms_only_without_helpers(helpers, status):
    assert check_trace(simulate(swim.cluster(6, helpers=helpers, loss=0.05), seed=1, until=3_000))[0].status == status
