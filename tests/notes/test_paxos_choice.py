"""The numbers and runs in the notes of part 2.2."""

from itertools import combinations

import pytest

import dslab
from dslab.check.random_faults import EVERYTHING, random_schedule
from dslab.protocols import paxos
from dslab.sim.case import Case, at
from tests.notes.played import broken, broken_without

PROOF = paxos.theory.PROOF


def ballot(ms, proposer, promise, accept, acceptors=3):
    """The proposer's next ballot, whose two requests reach only the acceptors with these digits."""
    return [*(at(ms + after, "mend" if str(i) in reached else "cut", source=proposer, target=f"a{i}")
              for after, reached in ((0, promise), (15, accept)) for i in range(1, acceptors + 1)),
            at(ms + 1, "timeout", node=proposer, timer="propose")]


def accepted(system, schedule, until):
    """What each acceptor has accepted last."""
    trace = dslab.simulate(system, seed=1, schedule=schedule, until=until)
    return {name: (paxos.properties.told(one["accepted_ballot"]), one["accepted_value"])
            for name, one in trace.state_at(len(trace) - 1).items() if one.get("accepted_ballot")}


@pytest.mark.parametrize("seed", range(10))
def test_the_lines_hold_under_random_faults(seed):
    case = Case("random", "", [], 2_000, seed=seed)
    faults = random_schedule(PROOF.system(case), seed, case.until, EVERYTHING)
    assert not broken(PROOF, case._replace(schedule=faults), retry=(20, 80))


@pytest.mark.parametrize("label", PROOF.without)
def test_each_run_chooses_two_values(label):
    assert broken_without(PROOF, label)[-1] == "the theorem"


def test_keeping_promises_across_a_crash_is_not_enough():
    class ForgetsItsValue(paxos.Acceptor):
        def on_start(self):
            self.accepted_ballot = self.accepted_value = None

    case = paxos.cases.OWN_MIND
    case = case._replace(schedule=[*case.schedule, at(70, "crash", node="a2"), at(75, "restart", node="a2")])
    assert broken(PROOF, case, acceptor=ForgetsItsValue) == ["step 4", "step 7", "the theorem"]
    assert not broken(PROOF, case)


def test_ballots_that_overtake_each_other_choose_nothing():
    duel = paxos.cases.duel(5)
    assert not accepted(paxos.cases.stage(), duel.schedule, duel.until)


def test_random_timeouts_do_not_help_against_slow_messages():
    assert paxos.RETRY == (100, 200)
    trace = dslab.simulate(paxos.cluster(proposers=2, latency=250), seed=1, until=3_000)
    assert {m.type for m in trace.messages} == {"Prepare", "Promise"}


def test_problem_1():
    before = ballot(10, "p1", "123", "12", 5) + ballot(100, "p2", "345", "3", 5)
    system = paxos.cases.stage(5, proposers=3)
    assert accepted(system, before, 190) == {"a1": ("1.p1", "v"), "a2": ("1.p1", "v"), "a3": ("1.p2", "w")}
    proposed = {heard: accepted(system, before + ballot(200, "p3", heard, "1", 5), 290)["a1"]
                for heard in map("".join, combinations("12345", 3))}
    assert (proposed["123"], proposed["145"]) == (("1.p3", "w"), ("1.p3", "v"))
    assert ("1.p3", "x") not in proposed.values()


class RecordsOnlyPromises(paxos.Acceptor):
    def on_accept(self, sender, m):
        promised = self.promised
        super().on_accept(sender, m)
        self.promised = promised


class ReportsTheHighest(paxos.Acceptor):
    """Lamport's acceptor."""

    def on_accept(self, sender, m):
        if m.ballot >= (self.promised or []):
            if m.ballot > (self.accepted_ballot or []):
                self.accepted_ballot, self.accepted_value = m.ballot, m.value
            self.send(sender, paxos.Accepted(m.ballot))


def test_problems_2_and_4():
    late = [at(25, "delay_next", source="p1", target="a3", latency=150)]
    schedule = ballot(10, "p1", "123", "3") + late + ballot(100, "p2", "12", "23") + ballot(200, "p1", "13", "13")
    case = Case("late", "", schedule, 300)
    lines = broken(PROOF, case, acceptor=RecordsOnlyPromises)
    assert (lines[0], lines[-1]) == ("Lemma 2", "the theorem")
    assert accepted(paxos.cases.stage(acceptor=ReportsTheHighest), schedule, 300)["a3"] == ("2.p1", "w")
    assert not broken(PROOF, case)


def test_problem_6():
    schedule = ballot(10, "p1", "123", "1") + ballot(100, "p2", "23", "2") + ballot(200, "p1", "13", "3")
    before = accepted(paxos.cases.stage(), schedule, 290)
    assert before == {"a1": ("1.p1", "v"), "a2": ("1.p2", "w"), "a3": ("2.p1", "v")}
    after = accepted(paxos.cases.stage(), schedule + ballot(300, "p2", "12", "12"), 390)
    assert after["a1"] == after["a2"] == ("2.p2", "w")
