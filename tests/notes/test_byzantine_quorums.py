"""The numbers and runs in the lesson and the notes of part 2.5."""

from itertools import combinations, product
from statistics import mode

import pytest

import dslab
from dslab.check.random_faults import random_schedule
from dslab.protocols import pbft
from dslab.sim.case import Case, at
from tests.fixtures import pbft_variants
from tests.notes.played import broken, broken_without
from tests.notes.test_notes import PARTS

PROOF = pbft.theory.PROOF


def sizes(n, f, crashed=0):
    """The safe and live sizes, by trying every second quorum against a first one."""
    return [q for q in range(1, n - f - crashed + 1)
            if all(len(set(range(q)) & set(other)) > f for other in combinations(range(n), q))]


@pytest.mark.parametrize("seed", range(6))
def test_the_lines_hold_with_one_byzantine_server_and_random_faults(seed):
    case = Case("random", "", [], 1_500, 4, 2, seed)
    lie = at(1, "turn_traitor", node=f"n{seed % 2 + 1}", behaviour="equivocate", fields=pbft.cases.SAYS_Y, to=["n4"])
    asks = [at(10, "request", command="x=1", to="n1"), at(12, "request", command="y=2", to="n1", client="c2")]
    kinds = ("partition", "heal", "loss", "duplicate", "timeout")
    faults = random_schedule(PROOF.system(case), seed, case.until, kinds)
    assert not broken(PROOF, case._replace(schedule=[lie, *asks, *faults]))


@pytest.mark.parametrize("label", ["M1", "M2", "R9", "R10", "R13", "R17"])
def test_each_rule_of_the_servers_is_needed_for_the_theorem(label):
    assert broken_without(PROOF, label)[-1] == "Theorem 1"


def test_step_1_is_judged_by_the_quorums_of_the_run():
    assert "step 1" in broken_without(PROOF, "M2")


def test_r6_forbids_accepting_before_the_reports_are_checked():
    class AcceptsEarly(pbft.Replica):
        def ask_for_view(self, view):
            self.slots = {}
            super().ask_for_view(view)

        def in_view(self, sender, m):
            return m.view == self.view or super().in_view(sender, m)

    assert broken(PROOF, PROOF.without["R17"].case, server=AcceptsEarly) == ["step 6", "Theorem 1"]


def test_r2_forbids_counting_replies_to_an_earlier_request():
    class CountsOldReplies(pbft.Client):
        def on_reply(self, sender, m):
            super().on_reply(sender, pbft.Reply(m.view, self.number, m.result))

    case = Case("two-writes", "", [at(10, "request", command=f"x={value}", to="n1") for value in (1, 2)], 300, 4)
    assert broken(PROOF, case, client=CountsOldReplies) == ["Theorem 2"]
    assert not broken(PROOF, case)


def test_the_proposition_and_problem_2():
    for n, f, crashed in product(range(1, 11), range(4), range(3)):
        assert bool(sizes(n, f, crashed)) == (n > 3 * f + 2 * crashed)


def test_problem_1():
    assert (sizes(9, 2), sizes(9, 3)) == ([6, 7], [])
    assert [n for n in range(7, 11) if 5 in sizes(n, 2)] == [7]


def test_problem_3():
    case = PROOF.without["R10"].case
    lines = broken(PROOF, case, server=pbft_variants.CommitsOnWeak)
    assert (lines[0], lines[-1]) == ("step 1", "Theorem 1")


def test_problem_4():
    def believed(client, *faults):
        trace = dslab.simulate(pbft.cluster(7, client=client, latency=10), seed=1, until=250,
                               schedule=[*faults, at(10, "request", command="x=B", to="n1")])
        return trace.history[0].get("result")

    class WaitsForSix(pbft.Client):
        enough = 6

    class TakesTheCommonest(pbft.Client):
        def on_reply(self, sender, m):
            self.answers[sender] = m.result
            if len(self.answers) == 3 and self.command:
                self.complete(mode(self.answers.values()))

    lies = [at(1, "turn_traitor", node=name, behaviour="equivocate", fields={"result": "A"}, to=["c1"])
            for name in ("n1", "n2")]
    late = [at(1, "link", source=f"n{i}", target="c1", latency=10 * i) for i in range(3, 8)]
    assert believed(pbft.Client, *lies, *late, at(1, "link", source="n1", target="c1", duplicate=1)) == "B"
    assert believed(TakesTheCommonest, *lies, *late) == "A"
    assert believed(WaitsForSix) == "B"
    silent = [at(1, "turn_traitor", node=name, behaviour="silent") for name in ("n6", "n7")]
    assert believed(WaitsForSix, *silent) is None


def test_a_request_costs_about_twice_n_squared_messages():
    trace = dslab.simulate(pbft.cluster(7), seed=1, schedule=pbft.cases.CALM.schedule, until=200)
    assert len(trace.messages) == pytest.approx(2 * 7**2, rel=0.1)


def test_what_the_lesson_prints(capsys):
    names = {}
    for cell in PARTS["2.5"]:
        if cell.name in ("liars-setup", "liars-round", "liars-client"):
            exec(cell.text, names)
    assert capsys.readouterr().out.splitlines() == [
        "With two rounds: n2 runs y=2, n3 runs x=1, n4 runs y=2.",
        "With three rounds: n2 runs y=2, n3 runs y=2, n4 runs y=2.",
        "A client that waits for one reply believes the result 'lie'.",
        "A client that waits for two equal replies believes the result '1'."]
