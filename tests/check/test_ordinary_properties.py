"""Properties and nodes in ordinary Python get true verdicts, or a remedy."""

import pickle
import runpy
import sys
import warnings
from functools import partial
from pathlib import Path

import pytest

from dslab import Lab, Node, Operation, System, Trace, at, check_history, check_trace, explore, simulate
from dslab.sim import ScheduleError
from dslab.sim.properties import warn_at
from dslab.sim.trace import status_in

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
    with pytest.warns(UserWarning, match="is ambiguous"):
        assert judged(Reticent, always=[one_leader])[0].status == "violated"
    for server, prop in [
        (Replica, lambda world: world.servers[0].status != UP),
        (Replica, lambda world: world.servers[0].status == "normal"),
        (Replica, lambda world: world.servers[0].traitor == ["n1"]),
        (Replica, lambda world: world.servers[0].status != "crashed"),
        (Replica, lambda world: vars(world.servers[0])["status"] != "normal"),
        (Reticent, lambda world: world.servers[0].status not in ("normal", "crashed")),
        (Reticent, lambda world: world.servers[0].status != "normal"),
    ]:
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


def test_a_program_that_reads_the_states_itself_gets_the_own_status():
    trace = simulate(System(Replica, 1), seed=1)
    with pytest.warns(UserWarning, match="is ambiguous"):
        assert [world.servers[0].status in ("up", "normal") for world in trace.states()] == [True]
    assert trace.state_at(0) == {"n1": {"status": "normal", "traitor": ["n1"], "leads": True}}


@pytest.mark.parametrize("own", ["normal", "paused", {"n2": "up"}])
def test_the_course_knows_that_a_node_is_up_whatever_its_own_status(own):
    class Player(Node):
        def on_start(self):
            self.status = own

    trace = simulate(System(Player, 1), seed=1, schedule=[at(1, "crash", node="n1")])
    assert [status_in(trace.state_at(event)["n1"]) for event in range(2)] == ["up", "crashed"]


def test_each_cell_gets_its_warning():
    notebook = {"warn": lambda: warn_at(sys._getframe(1), "This is ambiguous.")}
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("default")
        for cell in ("first", "second"):
            exec(compile("warn(), warn()", cell, "exec"), notebook)
    assert [warning.filename for warning in caught] == ["first", "second"]


@pytest.mark.parametrize("answer", ["stuck", 1, ["n2"], (False, "n2 waits"), iter([False])])
def test_a_goal_after_faults_does_not_hold_by_a_value_that_may_mean_no(answer):
    [verdict] = judged(after_faults=[lambda world: answer])
    assert verdict.status == "not evaluable" and "return True" in verdict.violation.text
    found = explore(System(Replica, 2, after_faults=[lambda world: answer]), crashes=1, restarts=1)
    assert not found.passed and "return True" in found.text


def test_a_system_with_namesakes_can_be_pickled():
    system = pickle.loads(pickle.dumps(System(Replica, 2, always=[bool], eventually=[bool])))
    assert [verdict.status for verdict in check_trace(simulate(system, seed=1))] == ["held", "reached"]


def test_a_subclass_of_system_keeps_its_attributes():
    class Cluster(System):
        patience = 9

        def __init__(self):
            self.tolerates = 2
            super().__init__(Replica, 7)

    assert (Cluster().patience, Cluster().tolerates) == (9, 2)


def test_namesakes_partials_and_objects_are_judged_apart():
    def at_most(limit, world):
        return len(world.servers) <= limit

    class Never:
        def __call__(self, world):
            return False

    properties = [partial(at_most, 1), partial(at_most, 2), Never()]
    plain = System(Replica, 2)
    for lab in (
        Lab(System(Replica, 2, always=properties)),
        Lab(plain.expecting(*properties)),
        Lab(plain, properties=properties),
    ):
        assert [(verdict.name, verdict.status) for verdict in lab.verdicts()] == [
            ("at_most", "violated"),
            ("at_most_2", "held"),
            ("Never", "violated"),
        ]


def test_a_sentence_or_a_failed_assert_means_no():
    def follows(world):
        assert not world.nodes["n2"].leads, "n2 leads"

    def leads(world):
        assert world.nodes["n2"].leads

    verdicts = judged(
        always=[follows],
        eventually=[follows, lambda world: "not done yet", lambda world: "n1"],
        after_faults=[follows, leads],
    )
    assert [verdict.status for verdict in verdicts] == [
        "violated",
        "not yet",
        "not yet",
        "reached",
        "violated",
        "not evaluable",
    ]
    assert verdicts[0].violation.text == "n2 leads" and "return True" in verdicts[-1].violation.text


@pytest.mark.parametrize(
    "prop, remedy",
    [
        (lambda world: world.messages, "trace.messages"),
        (lambda world: world.servers[0].quorum(), "function that takes the node"),
    ],
)
def test_what_a_property_cannot_see_has_a_remedy(prop, remedy):
    assert remedy in judged(always=[prop])[0].violation.text


def test_the_verdict_on_a_history_is_true_only_if_it_is_ok():
    verdict = check_history([Operation("c1", "write", "x", 1, None, 0, 10)])
    assert verdict and not verdict._replace(verdict="unknown")
    with pytest.raises(AssertionError):
        runpy.run_path(Path(__file__).parents[1] / "inputs" / "defaults" / "assert_verdict.py")


def test_the_verdicts_on_a_trace_are_true_only_if_they_have_passed():
    assert judged(always=[lambda world: True], eventually=[lambda world: True])
    verdicts = judged(
        always=[lambda world: True, lambda world: False, lambda world: 1 / 0], eventually=[lambda _: False]
    )
    assert [verdict.status for verdict in verdicts] == ["held", "violated", "not evaluable", "not yet"]
    assert not verdicts and list(map(bool, verdicts)) == [True, False, False, False]
    assert not pickle.loads(pickle.dumps(verdicts[1])) and repr(verdicts[1]).startswith("Verdict(name=")
    assert not judged(eventually=[lambda world: False])


@pytest.mark.parametrize(
    "wrong",
    [
        {"interchangeable": ["n1", "n2"]},
        {"interchangeable": [["n1", "n9"]]},
        {"interchangeable": [["n1", "c1"]]},
        {"patience": 0},
        {"tolerates": -1},
        {"after_faults": len},
        {"always": [None]},
    ],
)
def test_wrong_arguments_are_refused(wrong):
    with pytest.raises(ScheduleError):
        System(Replica, 2, clients=1, **wrong)
