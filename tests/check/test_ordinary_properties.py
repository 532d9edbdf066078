"""Properties and nodes in ordinary Python get true verdicts, or a remedy."""

from functools import partial

import pytest

from dslab import Lab, Node, Operation, System, Trace, at, check_history, check_trace, simulate
from dslab.sim import ScheduleError

UP = "up"


class Replica(Node):
    def on_start(self):
        self.status, self.traitor, self.leads = "normal", [self.id], True

    def quorum(self):
        return 2


class Reticent(Replica):
    shows = ("leads",)


def judged(server=Replica, **properties):
    return check_trace(simulate(System(server, 2, **properties), seed=1))


def test_an_ambiguous_status_is_never_held_in_silence():
    def one_leader(world):
        return sum(server.status in ("up", "paused") and server.leads for server in world.servers) < 2

    [verdict] = judged(always=[one_leader])
    assert verdict.status == "not evaluable" and "world.status_of(node)" in verdict.violation.text
    assert judged(Reticent, always=[one_leader])[0].status == "violated"
    for server, prop in [(Replica, lambda world: world.servers[0].status != UP),
                         (Replica, lambda world: world.servers[0].status == "normal"),
                         (Replica, lambda world: world.servers[0].traitor == ["n1"]),
                         (Reticent, lambda world: world.servers[0].status != "normal")]:
        with pytest.warns(UserWarning, match="is ambiguous"):
            assert judged(server, always=[prop])[0].status == "held"


def test_both_meanings_can_be_read_through_a_crash():
    trace = simulate(System(Replica, 1), seed=1, schedule=[at(1, "crash", node="n1"), at(2, "restart", node="n1")])
    for run in (trace, Trace.from_json(trace.to_json())):
        seen = [(world.status_of("n1"), world.own("n1", "status"), world.is_traitor("n1")) for world in run.states()]
        assert seen == [("up", "normal", False), ("crashed", "normal", False), ("up", "normal", False)]
        assert [run.state_at(event)["n1"]["status"] for event in range(3)] == ["normal", "crashed", "normal"]
    [verdict] = judged(always=[lambda world: world.own("n2", "status") == "normal"])
    assert verdict.status == "held"


def test_namesakes_partials_and_objects_are_judged_apart():
    def at_most(limit, world):
        return len(world.servers) <= limit

    class Never:
        def __call__(self, world):
            return False

    properties = [partial(at_most, 1), partial(at_most, 2), Never()]
    plain = System(Replica, 2)
    for lab in (Lab(System(Replica, 2, always=properties)), Lab(plain.expecting(*properties)),
                Lab(plain, properties=properties)):
        assert [(verdict.name, verdict.status) for verdict in lab.verdicts()] == [
            ("at_most", "violated"), ("at_most_2", "held"), ("Never", "violated")]


def test_a_sentence_or_a_failed_assert_means_no():
    def follows(world):
        assert not world.nodes["n2"].leads, "n2 leads"

    def leads(world):
        assert world.nodes["n2"].leads

    verdicts = judged(always=[follows], eventually=[follows, lambda world: "not done yet", lambda world: "n1"],
                      after_faults=[follows, leads])
    assert [verdict.status for verdict in verdicts] == [
        "violated", "not yet", "not yet", "reached", "violated", "not evaluable"]
    assert verdicts[0].violation.text == "n2 leads" and "return True" in verdicts[-1].violation.text


@pytest.mark.parametrize("prop, remedy", [(lambda world: world.messages, "trace.messages"),
                                          (lambda world: world.servers[0].quorum(), "function of the node")])
def test_what_a_property_cannot_see_has_a_remedy(prop, remedy):
    assert remedy in judged(always=[prop])[0].violation.text


def test_a_failed_history_is_true_and_warns():
    write = Operation("c1", "write", "x", 1, None, 0, 10)
    assert check_history([write])
    with pytest.warns(UserWarning, match='verdict == "ok"') as caught:
        assert check_history([write, Operation("c2", "read", "x", None, None, 20, 30)])
    assert caught[0].filename == __file__


def test_the_failed_verdicts_of_a_trace_are_true_and_warn():
    assert judged(always=[lambda world: True])
    with pytest.warns(UserWarning, match="status"):
        assert judged(always=[lambda world: False])


@pytest.mark.parametrize("wrong", [
    {"interchangeable": ["n1", "n2"]}, {"interchangeable": [["n1", "n9"]]}, {"interchangeable": [["n1", "c1"]]},
    {"patience": 0}, {"tolerates": -1}, {"after_faults": len}, {"always": [None]}])
def test_wrong_arguments_are_refused(wrong):
    with pytest.raises(ScheduleError):
        System(Replica, 2, clients=1, **wrong)
