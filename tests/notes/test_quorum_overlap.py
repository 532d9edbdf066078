"""The numbers and runs in the notes of part 3.2."""

from itertools import combinations, product
from random import Random

import pytest

from dslab import ClientReply, ClientRequest, Harness, at, check_history, random_schedule, simulate
from dslab.protocols import dynamo, quorum
from dslab.protocols.quorum.coordinator import Held, Stored
from dslab.sim.case import Case
from tests.notes.played import broken

PROOF = quorum.theory.PROOF
SEEDS = range(1, 30)


def played(system, case):
    return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)


def reads(trace):
    return [one["result"] for one in trace.history if "=" not in one["command"]]


def busy(seed):
    random = Random(seed)
    faults = random_schedule(quorum.cluster(3), seed, 1_500, ("reboot", "partition", "heal", "slow", "duplicate"))
    requests = [at(60 * i, "request", client=f"c{random.randint(1, 3)}", to=f"n{random.randint(1, 3)}",
                   command=random.choice(["x", f"x={i}"])) for i in range(1, 25)]
    return Case("busy", "", sorted(faults + requests, key=lambda action: action["at"]), 2_500, clients=3, seed=seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_lines_hold_under_random_faults(seed):
    r, w = [(2, 2), (1, 3), (3, 1)][seed % 3]
    assert not broken(PROOF, busy(seed), R=r, W=w)
    assert set(broken(PROOF, busy(seed), R=r, W=w, disk=(1, 9))) <= {"step 1"}  # a crash may lose what is unsaved


@pytest.mark.parametrize("make", [quorum.steps.read, quorum.cluster], ids=["no repair", "repair after the reply"])
def test_two_reads_during_one_write(make):
    trace = played(make(3, clients=3), quorum.cases.HALF_WRITTEN)
    assert reads(trace) == ["1", "0"] and check_history(trace).verdict != "ok"


def test_a_write_back_makes_that_run_linearizable():
    assert check_history(played(quorum.abd.cluster(3, clients=3), quorum.cases.HALF_WRITTEN)).verdict == "ok"


def test_that_run_keeps_every_line_and_has_the_quorums_of_the_lessons_table():
    case = quorum.cases.HALF_WRITTEN
    assert not broken(PROOF, case)
    trace = played(quorum.steps.read(3, clients=3), case)
    for operation, server, name, answered in zip(trace.history[2:], ("n1", "n2"), ("c2/1", "c3/1"),
                                                 ({"n1", "n2"}, {"n2", "n3"}), strict=True):
        assert set(trace.state_at(operation["completed"])[server]["reads"][name]["answers"]) == answered


@pytest.mark.parametrize("ending", [[], [at(320, "crash", node="n1")]], ids=["finishes", "is never answered"])
def test_no_ending_of_the_write_makes_that_run_linearizable(ending):
    case = quorum.cases.HALF_WRITTEN
    schedule = sorted([*case.schedule, *ending], key=lambda action: action["at"])
    trace = played(quorum.cluster(3, clients=3), case._replace(schedule=schedule))
    assert (trace.history[1]["completed_us"] is None) == bool(ending)
    assert reads(trace) == ["1", "0"] and check_history(trace).verdict != "ok"


def test_sizes_in_problem_1():
    def overlap(r, w):
        return all(set(a) & set(b) for a in combinations(range(5), r) for b in combinations(range(5), w))

    assert min(r for r in range(1, 6) if overlap(r, 2)) == 4
    assert [pair for pair in product((1, 2, 3), repeat=2) if overlap(*pair)] == [(3, 3)]
    assert max([3, "n5"], [3, "n5"], [4, "n1"], [4, "n2"]) == [4, "n2"]
    for down, finishes in (["n5"], True), (["n4", "n5"], False):
        schedule = [*(at(1, "crash", node=name) for name in down), at(10, "request", command="x=1", to="n1")]
        write, = simulate(quorum.cluster(5, N=5, R=4, W=2), seed=1, schedule=schedule, until=900).history
        assert (write["completed_us"] is not None) == finishes


@pytest.mark.parametrize("seed", SEEDS)
def test_write_back_in_problem_2(seed):
    assert check_history(played(quorum.abd.cluster(3, clients=3), busy(seed))).verdict == "ok"


def test_the_failed_write_in_problem_3():
    trace = played(quorum.cluster(3, clients=3), quorum.cases.UNKNOWN_WRITE)
    assert trace.state_at(len(trace) - 1)["c1"]["unknown"] == ["x=1"] and "1" in reads(trace)
    assert not broken(PROOF, quorum.cases.UNKNOWN_WRITE)


def test_the_old_w_with_the_new_r_in_problem_4():
    assert reads(played(quorum.cluster(3, clients=2, R=1, W=2), PROOF.without["M1"].case)) == ["3"]


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_with_one_writer_the_register_is_regular(seed):
    case = busy(seed)
    schedule = [{**action, "client": "c1"} if "=" in action.get("command", "") else action for action in case.schedule]
    history = played(quorum.cluster(3, clients=3, tries=None), case._replace(schedule=schedule)).history
    writes = [operation for operation in history if "=" in operation["command"]]
    answered = [operation for operation in history if operation not in writes and operation["completed_us"]]
    assert answered
    for read in answered:
        begun = [write["command"][2:] for write in writes if write["invoked_us"] <= read["completed_us"]]
        finished = [write for write in writes if write["completed_us"] and write["completed_us"] < read["invoked_us"]]
        assert read["result"] in [None, *begun][len(finished):]


def repeated_read():
    """c2's read at n1 writes 1 back. After n1's restart, the same read finds 2, which only n1 holds."""
    def to_others(ms, source, latency):
        return [at(ms, "link", source=source, target=target, latency=latency) for target in ("n2", "n3")]

    schedule = [
        *to_others(1, "c2", 9_000),
        at(10, "request", client="c1", command="x=1", to="n1"), *to_others(30, "n1", 9_000), *to_others(50, "n1", 10),
        at(60, "request", client="c2", command="x", to="n1"),
        *(at(95, "delay_next", source=source, target="n1", latency=1_100) for source in ("n2", "n3")),
        at(110, "crash", node="n1"), at(120, "restart", node="n1"),
        at(900, "request", client="c3", command="x=2", to="n1"), *to_others(920, "n1", 9_000),
        *to_others(940, "n1", 10), *to_others(980, "n1", 9_000),
        at(1_300, "request", client="c4", command="x", to="n2"),
    ]
    return Case("repeated-read", "", schedule, 1_500, clients=4, progress=False)


class WithoutForget(quorum.steps.Restarted):
    def on_start(self):
        self.reads, self.writes, self.latest = {}, {}, {}


@pytest.mark.parametrize("server", [quorum.abd.Server, quorum.steps.Restarted, WithoutForget])
def test_a_repeated_read_does_not_count_the_acknowledgement_of_its_earlier_write_back(server):
    trace = played(quorum.abd.cluster(3, server=server, clients=4, disk=0), repeated_read()._replace(until=11_000))
    assert check_history(trace).verdict == "ok", reads(trace)
    assert all(operation["completed_us"] for operation in trace.history)


def replies(effects):
    return [m for _, m in effects.sent if isinstance(m, ClientReply)]


@pytest.mark.parametrize("kind", [quorum.Replica, quorum.abd.Server, quorum.handoff.Handing, dynamo.Replica])
def test_acknowledgements_of_earlier_repairs_do_not_finish_a_read_without_a_result(kind):
    server = Harness(kind)
    server.deliver("c1", ClientRequest(1, "x"))
    assert not any(replies(server.deliver(replica, Stored("c1/1"))) for replica in ("n2", "n3"))


class WritesToAll(quorum.steps.Restarted):
    W = 3


def test_a_write_back_of_the_initial_version_does_not_count_for_a_later_one():
    """It leaves the disk empty, so the restarted server is like a new one."""
    def writing_back(version, value):
        server = Harness(WritesToAll)
        server.deliver("c1", ClientRequest(1, "x"))
        (_, write), = server.deliver("n2", Held("c1/1", version, value)).sent
        return server, Stored(write.operation)

    _, earlier = writing_back([0, ""], None)
    server, present = writing_back([1, "n2"], "1")
    assert not replies(server.deliver("n3", earlier))
    assert replies(server.deliver("n3", present))


def test_the_reads_in_the_row_without_the_write_back():
    run = PROOF.without["R13"]
    assert reads(played(PROOF.system(run.case, **run.change), run.case)) == ["1", "0"]
    assert check_history(played(PROOF.system(run.case), run.case)).verdict == "ok"
