"""Part 2.7: the lock against an oracle that reads only messages and timers, and the runs that the text describes."""

from itertools import pairwise, product

import pytest

from dslab import at, check_trace, explore, judge_generated, simulate
from dslab.protocols import mutual_exclusion as mutex
from dslab.protocols.offers import offer
from dslab.sim import NodeError

pytestmark = pytest.mark.slow
BROKEN = [mutex.variants.OwnClock, mutex.variants.IgnoresNames, mutex.variants.MajorityIsEnough]


def run(nodes=3, schedule=(), seed=1, **options):
    return simulate(mutex.cluster(nodes, **options), seed=seed, schedule=schedule, until=20_000)


def entries(trace, work=50):
    """The time and server of each entry. With one lock, a server's timers ask and release by turns."""
    found = []
    for server in trace.servers:
        timers = [event for event in trace.events if event.kind == "timer"]
        releases = [event for event in timers if event.node == server][1::2]
        found += [(event.time_us / 1000 - work, server) for event in releases]
    return sorted(found)


def overlaps(trace):
    return any(later - earlier < 50 for (earlier, _), (later, _) in pairwise(entries(trace)))


def unmet(trace):
    return {verdict.name for verdict in check_trace(trace) if verdict.status not in ("held", "reached")}


@pytest.mark.parametrize("nodes", [2, 3, 5])
def test_entries_follow_the_order_of_requests_at_the_stated_cost(nodes):
    for seed in range(15):
        trace = run(nodes, seed=seed, latency=(1, 90), turns=3, starts=(40, 10, 10))
        requests = sorted({(m.fields["time"], m.source) for m in trace.messages if m.type == "Request"})
        assert [server for _, server in entries(trace)] == [server for _, server in requests]
        assert len(trace.messages) == 3 * nodes * 2 * (nodes - 1)
        assert not overlaps(trace) and not unmet(trace)


@pytest.mark.parametrize("server", BROKEN)
def test_oracle_and_property_find_the_same_planted_bugs(server):
    traces = [run(seed=seed, server=server, latency=(1, 60), starts=(40, 10, None)) for seed in range(30)]
    assert [overlaps(trace) for trace in traces] == ["one_holder" in unmet(trace) for trace in traces]
    assert any(map(overlaps, traces))


def test_every_order_of_events_is_safe_with_a_crash_and_a_loss():
    assert explore(mutex.cluster(2, turns=2), timeouts=None, crashes=1, losses=1).passed


@pytest.mark.parametrize(("orders", "outcomes"), [(("AB", "BC", "AC"), {False}), (("AB", "BC", "CA"), {False, True})])
def test_a_cycle_is_reported_exactly_when_requests_stay_unanswered(orders, outcomes):
    seen = set()
    for seed in range(25):
        trace = run(seed=seed, orders=orders, latency=(1, 60), starts=(10, 50, 180))
        stuck = 2 * sum(m.type == "Reply" for m in trace.messages) < len(trace.messages)
        assert unmet(trace) == ({"no_deadlock", "all_served"} if stuck else set())
        seen.add(stuck)
    assert seen == outcomes


def test_holders_that_defer_each_other_are_no_deadlock():
    slow = [at(1, "delay_next", source=a, target=b, latency=40) for a, b in [("n1", "n2"), ("n2", "n1")]]
    assert unmet(run(schedule=slow, starts=(10, 10, None), server=mutex.variants.MajorityIsEnough)) == {"one_holder"}


@pytest.mark.parametrize("orders", ["AB", (), ("AB", ""), ("A, B",), (["A", "B"],)])
def test_orders_in_another_form_are_refused(orders):
    with pytest.raises(NodeError, match="such as"):
        mutex.cluster(3, orders=orders)


def test_the_prediction():
    trace = run(schedule=[at(1, "delay_next", source="n2", target="n1", latency=60)], starts=(40, 10, None))
    assert entries(trace) == [(60, mutex.questions.HEAD_START["right"]), (120, "n2")]


def test_the_worked_run_and_both_delays():
    trace = run(starts=(10, 10, None))
    assert (entries(trace), len(trace.messages)) == ([(10 + 20, "n1"), (80 + 10, "n2")], 8)


def test_three_wait_behind_a_holder():
    class Ahead(mutex.Server):
        def on_ask_timeout(self):
            self.clock = {"n1": 8, "n2": 6, "n3": 6, "n4": 0}[self.id]
            super().on_ask_timeout()

    trace = run(4, server=Ahead, starts=(35, 35, 35, 10), work=40)
    assert entries(trace, 40) == [(30, "n4"), (80, "n2"), (130, "n3"), (70 + 110, "n1")]
    assert len(trace.messages) == 6 + 18


def test_a_restart_with_a_forgotten_clock_gives_two_holders():
    class Saving(mutex.Server):
        durable = {"clock": 0}

        def on_start(self):
            saved = self.clock
            super().on_start()
            self.clock = saved

    schedule = [at(1, "delay_next", source="n2", target="n3", latency=80), at(31, "crash", node="n1"),
                at(32, "restart", node="n1")]
    assert unmet(run(schedule=schedule, starts=(40, 10, None))) == {"one_holder"}
    assert not unmet(run(schedule=schedule, starts=(40, 10, None), server=Saving))


@pytest.mark.parametrize("answer", [
    lambda state, mine, theirs: state != "released" and mine < theirs,
    lambda state, mine, theirs: {"held": True, "released": False}.get(state, min(mine, theirs) == mine),
])
def test_other_right_answers_pass_and_send_the_same_messages(answer):
    judge_generated("defer-a-reply", answer, mutex.steps.SPECIFICATION, first=mutex.steps.DEFER)
    assert entries(simulate(mutex.steps.deferring(answer), seed=1, until=700)) == entries(run(turns=2))


def test_any_early_crash_stops_the_playground():
    for nodes, crashed in product((3, 7), ("n1", "n3")):
        schedule = [at(5, "crash", node=crashed)]
        assert not entries(simulate(offer("mutual_exclusion").system(nodes), seed=1, schedule=schedule, until=2_000))
