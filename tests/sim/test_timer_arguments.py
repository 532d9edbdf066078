"""A timer with arguments is one timer for each value, wherever a node runs or is shown."""

import inspect
import json
from collections import namedtuple

import pytest

from dslab import Harness, Node, System, Trace, at, message, simulate
from dslab.debug import record
from dslab.grading.student_process.session import Session
from dslab.live import start
from dslab.sim import NodeError, ScheduleError
from dslab.sim.timers import split_timer
from dslab.view.narrate import narrate
from dslab.view.scene import read
from dslab.widgets import Lab


@message
class Beat:
    pass


class Watcher(Node):
    def on_start(self):
        self.late = []
        for peer in self.peers:
            self.set_timer(("silence", peer), after=100)
        if self.id == "n2":
            self.set_timer("beat", after=1)

    def on_beat_timeout(self):
        self.broadcast(Beat())

    def on_beat(self, sender, m):
        self.cancel_timer(("silence", sender))

    def on_silence_timeout(self, peer):
        self.late.append([peer, [other for other in self.peers if self.is_timer_set(("silence", other))]])


class Blinker(Node):
    """Its ticks change no attribute, so only the state of a timer tells them apart."""

    def on_start(self):
        self.set_timer("tick", after=10)

    def on_tick_timeout(self):
        self.set_timer("tick", after=10)
        if not self.is_timer_set(("rest", 1, (2, "x"))):
            self.set_timer(("rest", 1, (2, "x")), between=(40, 60))
            assert self.is_timer_set(("rest", 1, (2, "x")))

    def on_rest_timeout(self, number, pair):
        assert (number, pair) == (1, (2, "x"))


def late(trace):
    return trace.state_at(len(trace) - 1)["n1"]["late"]


def test_each_argument_has_its_own_timer_and_a_saved_trace_keeps_them():
    trace = simulate(System(Watcher, 4), seed=1, until=500)
    assert late(trace) == [["n3", ["n4"]], ["n4", []]]
    events = Trace.from_json(trace.to_json()).events
    assert [e.detail for e in events if (e.kind, e.node) == ("timer", "n1")] == ["silence('n3')", "silence('n4')"]


@pytest.mark.parametrize("timer, peer", [(("silence", "n4"), "n4"), ("silence('n4')", "n4"), ("silence", "n3")])
def test_a_schedule_names_the_timer(timer, peer):
    for action in at(90, "timeout", node="n1", timer=timer), {"at": 90, "do": "timeout", "node": "n1", "timer": timer}:
        trace = simulate(System(Watcher, 4), seed=1, until=95, schedule=json.loads(json.dumps([action])))
        assert [name for name, _ in late(trace)] == [peer]


@pytest.mark.parametrize("timer", [[], [1], ["silence", {}], 3])
def test_a_schedule_refuses_what_is_no_timer(timer):
    with pytest.raises(ScheduleError, match="a timer's name"):
        simulate(System(Watcher, 2), seed=1, schedule=[{"at": 1, "do": "timeout", "node": "n1", "timer": timer}])


def test_the_harness_names_timers_as_the_node_does():
    server = Harness(Watcher)
    assert server.started.timers == {("silence", "n2"): 100, ("silence", "n3"): 100}
    assert server.deliver("n2", Beat()).cancelled == [("silence", "n2")]


@pytest.mark.parametrize("value", ["", "1", 1, -2.5e-9, None, True, (), ("a",), (1, ("b", 2)), "'\"), (\n\\ é\0"])
def test_the_handler_gets_the_same_value(value):
    server = Harness(Watcher)
    server.timeout(("silence", value))
    assert repr(server.node.late[0][0]) == repr(value)


@pytest.mark.parametrize("text", ["a(", "a()", "a(n2)", "a([1])", "a(1]+[2)", "a({[]})", "a" + "(" * 250, "a(\0)"])
def test_other_text_has_no_arguments(text):
    assert split_timer(text) == (text, ())


@pytest.mark.parametrize(
    "timer, words",
    [
        (("retry", "n2"), r"write `def on_retry_timeout\(self, argument\):`"),
        (("silenc", "n2"), "did you mean 'silence'"),
        (("beat", 1, 2), r"does not match .* `def on_beat_timeout\(self, argument1, argument2\):`"),
        ("silence", r"set_timer\(\(name, argument\)"),
        (("silence", (1, [2])), "cannot carry"),
        (("silence", float("inf")), "cannot carry"),
        (("silence", namedtuple("Ballot", "round")(1)), "cannot carry"),
        (("silence", "x" * 300), "short key"),
        ((1, "silence"), "must begin with its name"),
    ],
)
def test_a_wrong_timer_names_the_remedy(timer, words):
    class Wrong(Watcher):
        def on_start(self):
            self.set_timer(timer, after=5)

    with pytest.raises(NodeError, match=words):
        simulate(System(Wrong, 2), seed=1)


def test_the_debugger_finds_the_line_that_set_the_timer():
    recording = record(System(Watcher, 3), seed=1, until=500)
    assert 'set_timer(("silence", peer)' in recording.executions[len(recording.trace) - 1].cause.source


@pytest.mark.parametrize("value, name", [("n2", "`silence('n2')`"), ("`a`{term:3}", "silence"), ("x" * 50, "silence")])
def test_a_caption_leaves_out_arguments_that_it_cannot_show(value, name):
    class Server(Watcher):
        def on_start(self):
            super().on_start()
            self.set_timer(("silence", value), between=(5, 10))

    start, end = narrate(read(simulate(System(Server, 1), seed=1))).values()
    assert "the shortest silence timeout" in start[1]
    assert end[0] == f"n1's {name} timer expires"


def test_a_lab_makes_the_timer_run_out():
    lab = Lab(System(Watcher, 4), seed=1, until=500)
    lab.timeout("n1", ("silence", "n4"), at=90)
    assert late(lab.trace()) == [["n4", ["n3"]], ["n3", []]]


@pytest.mark.slow
def test_processes_hand_over_the_argument():
    with start(System({"a": Watcher, "b": Watcher})) as running:
        running.wait(lambda states: getattr(states["a"], "late", None) == [["b", []]], seconds=60)


@pytest.mark.slow
@pytest.mark.parametrize("cls", [Watcher, Blinker])
def test_the_grader_gets_the_same_run(cls):
    source = "from dslab.sim import Node, message\n@message\nclass Beat: pass\n" + inspect.getsource(cls)
    session = Session()
    try:
        session.open(imports=["import dslab.sim"], seconds=30)
        session.answer("cell", source, names=(cls.__name__,))
        session.check("check")
        remote = simulate(System(session.names[cls.__name__], 4), seed=1, until=300)
    finally:
        session.end()
    assert list(remote.events) == list(simulate(System(cls, 4), seed=1, until=300).events)
