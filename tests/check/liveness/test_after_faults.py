"""Goals that must hold once the faults have ended."""

import pickle

import pytest

from dslab import Case, Lab, Network, Node, System, Trace, at, check_trace, echo, message, random_schedule, simulate
from dslab.check.liveness.progress import calmed, every_request_is_answered, find_stall
from dslab.check.random_faults import EVERYTHING
from dslab.commands.run import report
from dslab.sim import Simulation
from dslab.widgets.definitions import system_as_code
from tests.inputs.library import small_raft

LAG_THEN_CRASH = [at(0, "partition", groups=[["n3"]]), at(1000, "crash", node="n1"), at(1000, "heal")]


@message
class Piece:
    number: int


class Race(Node):
    def on_start(self):
        self.got = []
        if self.id == "n1":
            self.send("n2", Piece(1))
            self.send("n2", Piece(2))

    def on_piece(self, sender, m):
        self.got.append(m.number)


class Late(Node):
    tick = 100

    def on_start(self):
        self.on_tick_timeout()

    def on_tick_timeout(self):
        self.done = self.now >= 8000
        self.set_timer("tick", after=self.tick)


def in_order(world):
    return world.nodes["n2"].got == [1, 2] or "n2 still waits"


def is_done(world):
    return world.servers[0].done


def electing(server, **more):
    return System(server, 3, after_faults=[small_raft.has_leader], **more)


def judged(system, schedule=(), until=10_000):
    return check_trace(simulate(system, seed=1, schedule=schedule, until=until))[-1]


def test_a_race_is_violated_in_exactly_the_runs_that_hang():
    seen = set()
    for seed in range(20):
        trace = simulate(System(Race, 2, after_faults=[in_order]), seed=seed, until=100)
        first, second = trace.messages
        seen.add((second.due_us < first.due_us, check_trace(trace)[0].status))
    assert seen == {(True, "violated"), (False, "held")}


@pytest.mark.parametrize("server, status", [(small_raft.OwnTermPreVote, "violated"), (small_raft.PreVote, "held")])
def test_an_earlier_leader_does_not_hide_the_deadlock_of_pre_votes(server, status):
    trace = simulate(electing(server), seed=1, schedule=LAG_THEN_CRASH)
    assert f"{status:9} Has leader" in report(electing(server), trace, 10_000)
    for stored in (Trace.from_json(trace.to_json()), pickle.loads(pickle.dumps(trace))):
        assert check_trace(stored, after_faults=[small_raft.has_leader])[0].status == status
    for until in (0, 900, 5_999):
        assert judged(electing(server), LAG_THEN_CRASH, until).status == "not yet"


@pytest.mark.parametrize(
    "fault",
    [
        at(0, "partition", groups=[["n1"]]),
        at(0, "cut", source="n1", target="n2"),
        at(0, "pause", node="n1"),
        at(0, "link", source="*", target="*", loss=1),
        at(0, "link", source="n1", target="*", latency=900),
        at(0, "skew", node="n1", rate=0.01),
        at(0, "crash", node="n1"),
        at(0, "crash_after", node="n1", messages=0),
    ],
)
def test_nothing_is_decided_until_a_fault_ends(fault):
    system = electing(small_raft.PreVote, patience=1000)
    schedule = [at(0, "crash", node="n3"), fault]
    assert "the faults have not ended" in judged(system, schedule, 3000).violation.text
    case = calmed(system, Case("", "", schedule, 1000), stay_down=1)
    assert judged(system, case.schedule, case.until).status == "held"


def test_every_random_fault_can_be_ended():
    system = System(echo.Server, 3, clients=1, network=Network(loss=0.05), after_faults=[every_request_is_answered])
    for seed in range(30):
        case = calmed(system, Case("", "", random_schedule(system, seed, 3000, EVERYTHING), 3000), stay_down=seed % 3)
        assert judged(system, case.schedule, case.until).status == "held"


def test_slow_is_not_stuck():
    assert judged(System(Late, 1, options={"tick": 8000}, after_faults=[is_done]), until=7000).status == "not yet"
    assert judged(System(Late, 1, options={"tick": 7000}, after_faults=[is_done]), until=7001).status == "not yet"
    assert judged(System(Race, 2, network=Network(20_000), after_faults=[in_order])).status == "not yet"
    assert judged(System(Race, 2, after_faults=[in_order]).stepped()).status == "not yet"
    assert find_stall(System(Late, 1, after_faults=[is_done]), Case("", "", [], 5000)) is None
    assert find_stall(System(Late, 1, after_faults=[is_done], patience=1000), Case("", "", [], 5000)) is not None


def test_a_request_needs_an_answer_unless_its_client_has_crashed():
    class Deaf(Node):
        def on_client_request(self, sender, m):
            pass

    system, asks = System(Deaf, 1, clients=1).recovering(every_request_is_answered), [at(0, "request", command="x")]
    assert judged(system, asks).violation.text.startswith("c1 has not received a reply to `x`")
    assert judged(system, [*asks, at(5, "crash", node="c1"), at(9, "restart", node="c1")]).status == "held"


def test_copies_and_code_keep_the_goals():
    system = System(Late, 4, after_faults=[is_done], patience=70, tolerates=0)
    twin = system.without("n4").replace(disk=1).expecting(in_order)
    for copy in (twin, eval(system_as_code(system)[0])):
        assert (copy.after_faults, copy.patience, copy.tolerates) == ((is_done,), 70, 0)


def test_a_lab_shows_a_stall_and_shortens_it():
    schedule = [*LAG_THEN_CRASH, at(1500, "heal")]
    lab = Lab(electing(small_raft.OwnTermPreVote), seed=1, schedule=schedule, until=7000)
    assert [(verdict.kind, verdict.status) for verdict in lab.verdicts()] == [("after faults", "violated")]
    lab.minimise("has_leader")
    assert len(lab.trace().schedule) == 3 and lab.verdicts()[0].status == "violated"


def test_a_repair_may_be_planned_before_its_fault():
    with Simulation(System(Late, 2, after_faults=[is_done]), 1) as run:
        run.plan(at(20, "heal"))
        run.plan(at(10, "cut", source="n1", target="n2"))
        assert check_trace(run.run(9000).trace())[0].status == "held"


def test_a_goal_that_waits_for_a_crashed_server_is_pointed_to_its_status():
    def has_both_pieces(world):
        return len(world.nodes["n2"].got) == 2

    system = System(Race, 3, after_faults=[has_both_pieces])
    trace = simulate(system, seed=1, schedule=[at(0.5, "crash", node="n2")], until=20_000)
    (verdict,) = check_trace(trace)
    assert verdict.violation.text.index('status == "up"') < verdict.violation.text.index("tolerates=0")


def test_a_goal_that_already_reads_the_status_is_not_told_to():
    def is_never_met(world):
        return all(False for server in world.servers if server.status == "up")

    system = System(Race, 3, after_faults=[is_never_met])
    trace = simulate(system, seed=1, schedule=[at(0.5, "crash", node="n2")], until=20_000)
    (verdict,) = check_trace(trace)
    assert "n2 stays down" in verdict.violation.text
    assert "status" not in verdict.violation.text
