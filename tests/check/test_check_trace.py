"""A trace is judged by the properties of its system, and so is a run that ended with an error."""

import pickle

import pytest

from dslab import Node, System, check_trace, explore, message, minimise, simulate
from dslab.check.exercises.answers import random_case
from dslab.sim import DslabError, Network, NodeError, ScheduleError, Trace


@message
class Said:
    """{source} tells {target} {number}."""

    number: int


class Counter(Node):
    def on_start(self):
        self.n = 0
        self.set_timer("tick", after=10)

    def on_tick_timeout(self):
        self.n += 1
        self.set_timer("tick", after=10 // (3 - self.n))


def never_one(world):
    return "it is one" if any(getattr(server, "n", 0) == 1 for server in world.servers) else None


def two(world):
    return any(getattr(server, "n", 0) == 2 for server in world.servers)


SYSTEM = System(Counter, 1, always=[never_one], eventually=[two])


def test_the_properties_of_the_system_are_judged_unless_others_are_given():
    trace = simulate(SYSTEM, seed=1, until=12)
    assert [verdict.status for verdict in check_trace(trace)] == ["violated", "not yet"]
    assert [verdict.name for verdict in check_trace(trace, (), [two])] == ["two"]
    assert check_trace(trace, ()) == []


def test_without_any_property_there_is_no_verdict():
    """A file holds no functions, and an empty list would read as: nothing wrong."""
    trace = simulate(SYSTEM, seed=1, until=12)
    for bare in (Trace.from_json(trace.to_json()), pickle.loads(pickle.dumps(trace)),
                 simulate(System(Counter, 1), seed=1, until=12)):
        with pytest.raises(ScheduleError, match="nothing to judge"):
            check_trace(bare)
        assert check_trace(bare, SYSTEM.always)[0].status == "violated"


def test_a_property_that_takes_names_for_nodes_is_told_so():
    def loops_over_names(world):
        return any(node.n for node in world.nodes)
    verdict, = check_trace(simulate(SYSTEM, seed=1, until=12), [loops_over_names])
    assert verdict.violation.text == ("loops_over_names reads 'n' from 'n1', which is only a name; loop over "
                                      "world.servers to get the nodes themselves")


def test_a_case_of_the_explorer_is_made_smaller_on_its_own_system():
    """Two messages overtake each other by hand only, where all take equally long."""
    class Listener(Node):
        def on_start(self):
            self.heard = []
            if self.id == "n1":
                self.send("n2", Said(1))
                self.send("n2", Said(2))

        def on_said(self, sender, m):
            self.heard = [*self.heard, m.number]

    def in_order(world):
        return "overtaken" if any(getattr(server, "heard", [])[:1] == [2] for server in world.servers) else None

    system = System(Listener, 2, always=[in_order], network=Network(latency=1))
    found = explore(system)
    with pytest.raises(DslabError, match=r"except with `system\.stepped\(\)`"):
        minimise(system, found.case, "in_order")
    assert minimise(found.system, found.case, "in_order").case.schedule == found.case.schedule


def test_random_faults_ask_nothing_of_a_system_without_clients():
    case = random_case(SYSTEM, 1)
    assert case.schedule and not any(action["do"] == "request" for action in case.schedule)


def test_what_was_violated_before_an_error_can_be_had():
    with pytest.raises(NodeError, match="ZeroDivisionError") as caught:
        simulate(SYSTEM, seed=1, until=100)
    assert "check_trace(error.trace)" in caught.value.__notes__[-1]
    verdicts = check_trace(caught.value.trace)
    assert [(verdict.status, verdict.time_us) for verdict in verdicts] == [("violated", 10_000), ("reached", 15_000)]
