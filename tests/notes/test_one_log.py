"""The numbers and runs in the notes of part 3.1."""

from random import Random

import pytest

from dslab import Client, Operation, at, check_history, random_schedule, simulate
from dslab.lessons.histories import theory
from dslab.protocols import local_reads
from dslab.sim.case import Case
from tests.notes.played import broken, broken_without

SEEDS = range(1, 30)


def write(client, key, begin, end):
    return Operation(client, "write", key, 1, None, begin, end)


def read(client, key, value, begin, end):
    return Operation(client, "read", key, None, value, begin, end)


def verdicts(*history):
    """Whether it is linearizable, and whether it is sequentially consistent."""
    return tuple(check_history(list(history), "register", one, initial=0).verdict == "ok"
                 for one in ("linearizable", "sequential"))


def busy(seed, servers):
    """Two clients read and write under random faults. `servers` says which replicas each may ask."""
    random = Random(seed)
    faults = random_schedule(local_reads.cluster(3), seed, 1_500, ("reboot", "partition", "heal", "slow", "duplicate"))
    requests = [at(100 * i, "request", client=(client := random.choice(["c1", "c2"])),
                   to=random.choice(servers[client]), command=random.choice(["x", f"x={i}"])) for i in range(1, 15)]
    return Case("busy", "", sorted(faults + requests, key=lambda action: action["at"]), 2_500, seed=seed)


@pytest.mark.parametrize("label", theory.PROOF.without)
def test_each_run_ends_with_a_history_that_is_not_linearizable(label):
    assert broken_without(theory.PROOF, label)[-1] == "the theorem"


@pytest.mark.parametrize("seed", SEEDS)
def test_the_lines_hold_under_random_faults(seed):
    assert not broken(theory.PROOF, busy(seed, dict.fromkeys(["c1", "c2"], ("n1", "n2", "n3"))))


def test_the_history_that_refutes_the_converse():
    assert verdicts(write("c1", "x", 0, 10), read("c2", "x", 0, 20, 30)) == (False, True)


@pytest.mark.parametrize(("last", "expected"), [
    (read("c3", "x", 0, 30, 40), (False, True)), (read("c2", "x", 0, 30, 40), (False, False)),
    (read("c3", "x", 0, 15, 40), (True, True))])
def test_problem_1(last, expected):
    assert verdicts(write("c1", "x", 0, 50), read("c2", "x", 1, 10, 20), last) == expected


class Stays(Client):
    def on_retry_timeout(self):
        self._ask()


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize(("servers", "consistency"), [({"c1": ["n2"], "c2": ["n3"]}, "sequential"),
                                                      ({"c1": ["n1"], "c2": ["n1"]}, "linearizable")])
def test_local_reads_in_problems_3_and_2(servers, consistency, seed):
    case = busy(seed, servers)
    trace = simulate(local_reads.cluster(3, client=Stays), seed=seed, schedule=case.schedule, until=case.until)
    assert check_history(trace, consistency=consistency).verdict == "ok"


def test_two_keys_in_problem_4():
    x, y = [write("c1", "x", 0, 10), read("c2", "x", 0, 20, 30)], [write("c2", "y", 0, 10), read("c1", "y", 0, 20, 30)]
    assert [verdicts(*x), verdicts(*y), verdicts(*x, *y)] == [(False, True), (False, True), (False, False)]


def test_the_prediction_reads_an_old_value_and_is_linearizable():
    case = local_reads.cases.OTHER_CLIENT
    schedule = [*case.schedule, at(150, "link", source="n1", target="c1", latency=90)]
    trace = simulate(local_reads.cluster(3), seed=case.seed, schedule=schedule, until=case.until)
    _, write, read = trace.history
    assert read["result"] == "0" and check_history(trace).verdict == "ok"
    assert read["completed_us"] < write["completed_us"] < local_reads.questions.SLOW_REPLY["reveal"] * 1000
