"""Slips of a first-time user work, or lead to the call that was meant."""

import pytest

from dslab import Lab, Node, Operation, System, World, at, check_history, echo, linearizable, message, raft, simulate
from dslab.protocols import gfs
from dslab.sim import DslabError
from dslab.widgets.notebook.missing_names import _note_missing_call

WRITE = Operation("a", "write", "x", 1, None, 0, 1)


@message
class Knock:
    """{source} knocks."""


class WithoutSender(Node):
    def on_start(self):
        self.broadcast(Knock())

    def on_knock(self, m):
        pass


class WithoutAfter(Node):
    def on_start(self):
        self.set_timer("tick", 100)

    def on_tick_timeout(self):
        self.expired_at = self.now


class WithoutBetween(WithoutAfter):
    def on_start(self):
        self.set_timer("tick", 150, 300)


def run(*schedule, until=100):
    return simulate(raft.cluster(3), seed=1, schedule=schedule, until=until)


WARNED = {
    "until": lambda: run(at(150, "crash", node="n1")),
    "x=1": lambda: run(at(50, "request", command={"put": "x"})),
    "result=1": lambda: check_history([WRITE, Operation("b", "read", "x", 1, None, 2, 3)]),
}
REFUSED = {
    "(self, sender, m)": lambda: simulate(System(WithoutSender, nodes=2), seed=1),
    "between=(150, 300)": lambda: simulate(System(WithoutBetween, nodes=1), seed=1),
    "not a time": lambda: run().state_at(100),
    "Operation(": lambda: check_history([{"process": "a", "do": "write"}]),
    "as the consistency": lambda: check_history([WRITE], "sequential"),
    "linearizable()": lambda: linearizable(World(["n1"], [])),
    "its folder": lambda: Lab(echo.cluster(1), until=10).export_svg("no/such/folder/run.svg"),
}


@pytest.mark.parametrize("advice", WARNED)
def test_a_slip_that_runs_draws_one_warning_at_its_line(advice):
    with pytest.warns(UserWarning) as seen:
        WARNED[advice]()
    (warning,) = seen
    assert advice in str(warning.message)
    assert warning.filename == __file__


@pytest.mark.parametrize("advice", REFUSED)
def test_a_slip_that_cannot_run_names_what_to_write(advice):
    with pytest.raises((DslabError, IndexError, OSError)) as caught:
        REFUSED[advice]()
    assert advice in str(caught.value)


def test_a_timer_takes_its_duration_without_a_keyword():
    trace = simulate(System(WithoutAfter, nodes=1), seed=1, until=200)
    assert trace.state_at(-1)["n1"]["expired_at"] == 100


def test_a_case_may_be_cut_short(recwarn):
    run(at(50, "crash", node="n1"), at(150, "restart", node="n1"))
    assert not recwarn


def test_an_action_takes_its_arguments_as_a_lab_does():
    assert at(500, "cut", "n1", "n2") == at(500, "cut", source="n1", target="n2")


def test_a_method_without_its_call_gets_a_note():
    with pytest.raises(AttributeError) as caught:
        _ = Lab(echo.cluster(1), until=10).trace.history
    _note_missing_call(caught.value, {}, None)
    assert "trace(" in caught.value.__notes__[0]


def test_an_unknown_keyword_is_still_a_type_error():
    with pytest.raises(TypeError, match="clients"):
        gfs.one_chunk(customers=2)
