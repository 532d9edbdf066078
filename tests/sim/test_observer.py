"""An observer learns what a node does from its messages, and the trace keeps the node's own attributes apart."""

import pytest

from dslab import Network, Node, System, at, check_trace, explore, message, simulate
from dslab.sim import DslabError, NodeError
from dslab.sim.observer import Observer, broken_rule, observed
from dslab.view.authors import nodes_with_own_words, users_nodes


@message
class Knock:
    """{source} knocks."""

    count: int


class Knocker(Node):
    def on_start(self):
        self.role = "mine"
        if self.id == "n1":
            self.send("n2", Knock(1))

    def on_knock(self, sender, m):
        self.last = m.count
        if m.count < 4:
            self.send(sender, Knock(m.count + 1))


class Diary(Observer):
    appearance = {"caption": "{role}"}

    def __init__(self):
        super().__init__()
        self.lines = []

    def started(self):
        self.lines.append(["start", self.now_ms])

    def received(self, sender, message):
        self.lines.append(["got", sender, message.count])

    def sent(self, target, message):
        self.lines.append(["sent", target, message.count])
        self.require(message.count < 3, "quiet", f"knocks {message.count} times")

    def derived(self):
        return {"role": "derived", "lines": self.lines}


def knockers(**network):
    return System(observed(Knocker, Diary), 2, network=Network(latency=10, **network), disk=0)


def last_state(trace, node):
    return trace.state_at(len(trace) - 1)[node]


def test_an_observer_gets_each_step_in_order():
    state = last_state(simulate(knockers(), seed=1, until=100), "n1")
    assert state["lines"] == [["start", 0], ["sent", "n2", 1], ["got", "n2", 2], ["sent", "n2", 3], ["got", "n2", 4]]


def test_an_own_attribute_may_have_the_name_of_a_derived_field():
    state = last_state(simulate(knockers(), seed=1, until=100), "n2")
    assert (state["role"], state["self.role"], state["self.last"]) == ("derived", "mine", 3)


def test_notes_outlast_a_crash_but_own_attributes_do_not():
    schedule = [at(15, "crash", node="n2"), at(16, "restart", node="n2"), at(17, "restart", node="n2")]
    state = last_state(simulate(knockers(), seed=1, schedule=schedule, until=18), "n2")
    assert state["lines"] == [["start", 0], ["got", "n1", 1], ["sent", "n1", 2], ["start", 16]]
    assert state["self.last"] == "(not set)"


def test_a_copy_that_the_network_makes_is_received_but_not_sent():
    trace = simulate(knockers(duplicate=1), seed=1, until=15)
    assert last_state(trace, "n1")["lines"] == [["start", 0], ["sent", "n2", 1]]
    assert last_state(trace, "n2")["lines"].count(["got", "n1", 1]) == 2


def test_a_rule_is_broken_in_the_step_that_sends_the_message():
    def quiet(world):
        """Nobody knocks three times."""
        return broken_rule(world, "quiet")

    trace = simulate(knockers(), seed=1, until=100)
    [verdict] = check_trace(trace, [quiet])
    [third] = [record for record in trace.messages if record.fields["count"] == 3]
    assert (verdict.violation.text, verdict.event) == ("n1 knocks 3 times", third.sent_event)


def test_the_code_is_the_users_but_the_caption_is_not():
    class CourseDiary(Diary):
        __module__ = "dslab.lessons.own_code"

    system = System(observed(Knocker, CourseDiary), 2)
    assert users_nodes(system) == {"n1", "n2"}
    assert not nodes_with_own_words(system)


def test_a_class_with_its_own_shows_is_refused():
    class Selective(Knocker):
        shows = ("role",)

    with pytest.raises(NodeError, match="delete `shows` from Selective"):
        observed(Selective, Diary)


def test_the_explorer_refuses_a_system_that_it_would_misread():
    def always_mine(world):
        """No role is derived."""
        return all(server.role == "mine" for server in world.servers)

    with pytest.raises(DslabError, match="find_failure"):
        explore(knockers().expecting(always_mine))
