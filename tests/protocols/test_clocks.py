"""Vector clocks, causal delivery and snapshots: random runs, searches, and what their workshop says about them."""

from __future__ import annotations

import operator
import sys
from pathlib import Path

import networkx as nx
import pytest

from dslab import CheckFailed, check_trace, explore, happened_before, judge_calls, judge_generated, judge_runs, simulate
from dslab.protocols import causal_delivery, chandy_lamport, chat, vector_clocks
from dslab.sim.case import at
from dslab.view.narrate import narrate
from dslab.view.scene import read
from tests.fixtures import (
    causal_delivery_variants,
    chandy_lamport_variants,
    vector_clocks_questions,
    vector_clocks_variants,
)

sys.path.insert(0, str(Path(__file__).parent))

import random_clocks

BUSY = causal_delivery.cases.BUSY
# For each protocol: its system with a given class, and its random run.
PROTOCOLS = {
    vector_clocks: (vector_clocks.cluster, random_clocks.vectors),
    causal_delivery: (lambda peer: causal_delivery.cluster(peer, script=BUSY), random_clocks.causal),
    chandy_lamport: (lambda server: chandy_lamport.cluster(server=server), random_clocks.snapshot),
}
VARIANTS = {vector_clocks: vector_clocks_variants, causal_delivery: causal_delivery_variants,
            chandy_lamport: chandy_lamport_variants}
MUTANTS = [pytest.param(mutant, *ways, id=mutant.__name__)
           for protocol, ways in PROTOCOLS.items() for mutant in VARIANTS[protocol].MUTANTS]


def run(system, *schedule):
    return simulate(system, seed=1, schedule=schedule, until=1_000)


def complaints(trace):
    return [verdict.violation.text for verdict in check_trace(trace, trace.always) if verdict.violation]


def window(trace, peer):
    return [line["text"] for line in trace.state_at(len(trace) - 1)[peer]["window"]]


def told(trace):
    return dict(narrate(read(trace)).values())


def delayed(system, source, target, ms):
    """The run in which the first message of a link is delayed as the lab's form suggests."""
    number = next(m.id for m in run(system).messages if (m.source, m.target) == (source, target))
    return run(system, at(ms, "delay", message=number, by=100))


@pytest.mark.parametrize("one_run", [one_run for _, one_run in PROTOCOLS.values()])
def test_random_runs_satisfy_properties_and_oracle(one_run):
    broken, wrong, difficult = zip(*map(one_run, range(30)))
    assert not any(broken) and not any(wrong) and sum(difficult) >= 15


@pytest.mark.parametrize("system", [
    vector_clocks.cluster(), causal_delivery.cluster(script=BUSY), chandy_lamport.cluster(),
    chandy_lamport.cluster(starts=((1, "n1"), (1, "n2")))], ids=lambda system: system.name)
def test_no_order_of_events_breaks_a_protocol(system):
    assert explore(system, timeouts=None).passed


@pytest.mark.parametrize(("mutant", "cluster", "one_run"), MUTANTS)
def test_the_search_finds_each_mutant_within_12_actions_and_the_oracle_sees_it_too(mutant, cluster, one_run):
    found = explore(cluster(mutant), timeouts=None)
    assert found.result == "violated" and found.verdict.name != "no_handler_fails"
    assert len(found.case.schedule) <= 12
    assert any(one_run(seed, mutant)[1] for seed in range(30))


def test_the_snapshot_needs_links_that_keep_their_order():
    assert len(explore(chandy_lamport.cluster(fifo=False), timeouts=None).case.schedule) <= 12
    assert any(random_clocks.snapshot(seed, fifo=False)[1] for seed in range(30))
    assert complaints(delayed(chandy_lamport.cluster(), "n2", "n1", 180)) == ["the snapshot shows 280 instead of 300"]
    assert complaints(delayed(chandy_lamport.cluster(), "n1", "n3", 180)) == ["the snapshot shows 310 instead of 300"]


def test_the_banks_never_had_the_balances_that_they_record():
    trace = run(chandy_lamport.cluster())
    assert [bank["recorded"] for bank in trace.state_at(len(trace) - 1).values()] == [100, 80, 100]
    assert [100, 80, 100] not in [[getattr(b, "balance", None) for b in world.servers] for world in trace.states()]
    assert "records 20 as money in transit" in told(trace)["n1 receives 20 from n2"]
    assert "marker came first" in told(trace)["n3 receives 10 from n1"]
    careless = told(run(chandy_lamport.cluster(server=chandy_lamport.variants.BalancesOnly)))
    assert "does not record" in careless["n1 receives 20 from n2"]
    assert "The snapshot is complete and totals 280" in careless


def test_a_smaller_number_may_be_concurrent():
    trace = run(chat.cluster(chat.ByNumber, script=vector_clocks_questions.LATE_HELLO))
    assert {m.fields["text"]: m.fields["stamp"] for m in trace.messages} == {"Lunch?": 1, "Hello": 1, "Yes!": 3}
    assert not nx.has_path(happened_before(trace), chat.writes(trace, "Hello"), chat.writes(trace, "Yes!"))


def test_less_than_is_right_until_a_message_is_late():
    system = vector_clocks.cluster(before=operator.lt)
    assert complaints(run(system)) == []
    assert complaints(delayed(system, "Ben", "Cem", 200))[0].startswith(
        "the stamp [1, 0, 2] counts as earlier than [1, 2, 0]")
    own = vector_clocks.steps.own_chat(lambda clock, me, stamp: clock, vector_clocks.earlier)
    assert "does not count as earlier" in complaints(run(own))[0]


def test_an_answer_waits_for_its_question():
    slow = causal_delivery.cases.SLOW_QUESTION
    assert window(run(causal_delivery.cluster(causal_delivery.variants.ByAuthor), *slow), "Cem")[-1] == "Lunch?"
    trace = run(causal_delivery.cluster(), *slow)
    assert window(trace, "Cem") == ["Lunch?", "Yes!", "Where?"]
    assert told(trace)["Cem holds back “Yes!”"] == "It depends on 1 message from Ada, but Cem has delivered none."
    assert window(run(causal_delivery.cluster(), *slow, at(120, "drop", message=1)), "Cem") == []


def test_other_right_functions_pass():
    def tick(clock, me, stamp):
        clock[me] += 1
        return list(map(max, clock, stamp))

    def may_show(clock, author, stamp):
        return sum(max(0, needed - has) for needed, has in zip(stamp, clock)) == 1

    for seeds in (), (1, 2):
        judge_calls("tick", tick, vector_clocks.steps.ticks(happened_before, *seeds))
        judge_calls("before", lambda a, b: a < b == list(map(max, a, b)),
                    vector_clocks.steps.pairs(happened_before, *seeds))
        judge_calls("show", may_show, causal_delivery.steps.arrivals(*seeds))
    judge_generated("show", may_show, causal_delivery.steps.SPECIFICATION)
    assert complaints(run(causal_delivery.steps.own_chat(may_show), *causal_delivery.cases.SLOW_QUESTION)) == []


@pytest.mark.parametrize("may_show", [
    lambda clock, author, stamp: [n - (i == author) for i, n in enumerate(stamp)] <= clock,
    lambda clock, author, stamp: all(stamp[i] - (i == author) <= clock[i] for i in (0, 1, author))])
def test_the_visible_check_lets_every_entry_decide(may_show):
    with pytest.raises(CheckFailed):
        judge_generated("show", may_show, causal_delivery.steps.SPECIFICATION)


def test_a_wrong_step_is_told_instead_of_the_exception_that_follows():
    class AlwaysRecords(chandy_lamport.Server):
        def on_marker(self, sender, m):
            self.record()
            self.waiting.remove(sender)

    with pytest.raises(CheckFailed, match="markers sent to n2, n3, n2, n3"):
        judge_runs("snapshot", AlwaysRecords, chandy_lamport.steps)


class BooksAtTheMarker(chandy_lamport.Bank):
    def on_start(self):
        super().on_start()
        self.since = []

    def on_marker(self, sender, m):
        if self.recorded is None:
            self.record()
        self.waiting = set(self.waiting) - {sender}
        self.channels[sender] = sum(amount for bank, amount in self.since if bank == sender)

    def on_transfer(self, sender, m):
        super().on_transfer(sender, m)
        if self.recorded is not None:
            self.since.append((sender, m.amount))


class ClaimsTheTotal(chandy_lamport.variants.BalancesOnly):
    def record(self):
        super().record()
        self.recorded = 100


@pytest.mark.parametrize("bank", [chandy_lamport.Server, BooksAtTheMarker])
def test_right_banks_pass(bank):
    judge_runs("snapshot", bank, chandy_lamport.steps, seeds=range(6))


@pytest.mark.parametrize("bank", [*chandy_lamport_variants.MUTANTS, ClaimsTheTotal])
def test_wrong_banks_fail_in_a_short_story(bank):
    with pytest.raises(CheckFailed, match="n1 starts the snapshot"):
        judge_runs("snapshot", bank, chandy_lamport.steps)
