"""A message with the name of a hook, and a `durable` that hides another, are errors with a remedy."""

import pytest

from dslab import Harness, Node, System, explore, message, simulate
from dslab.sim import NodeError


def sender_of(name):
    kind = message(type(name, (), {}))

    class Sender(Node):
        def on_start(self):
            self.broadcast(kind())

        def on_view_timeout(self):
            pass

    return Sender


@pytest.mark.parametrize("run", [lambda system: simulate(system, seed=1), explore])
@pytest.mark.parametrize("name", ["Start", "Join", "Leave", "ViewTimeout"])
def test_a_message_does_not_reach_a_hook(name, run):
    with pytest.raises(NodeError, match=f"rename the message, say to {name}Message"):
        run(System(sender_of(name), 2))


def test_a_handler_may_replace_a_hook_that_never_runs():
    class Member(sender_of("Join")):
        def on_join(self, sender, m):
            self.joined = sender

    trace = simulate(System(Member, 2), seed=1)
    assert trace.state_at(len(trace) - 1)["n1"]["joined"] == "n2"


def test_a_handler_in_the_place_of_on_start_is_explained():
    class Starter(Node):
        def on_start(self, sender, m):
            pass

    with pytest.raises(NodeError, match=r"runs when the node starts.*rename the message"):
        simulate(System(Starter, 2), seed=1)


class Parent(Node):
    durable = {"log": []}


class Reads(Parent):
    durable = {"extra": 0}

    def on_start(self):
        self.size = len(self.log)


class Shows(Parent):
    durable = {"extra": 0}
    shows = ("log",)


@pytest.mark.parametrize("run", [lambda system: simulate(system, seed=1), Harness])
@pytest.mark.parametrize("cls", [Reads, Shows])
def test_a_replaced_durable_is_named(cls, run):
    with pytest.raises((NodeError, AttributeError), match=r"replaces Parent.durable.*\{\*\*Parent.durable"):
        run(System(cls, 2))


def test_the_explorer_names_a_replaced_durable():
    assert "Reads.durable replaces Parent.durable" in explore(System(Reads, 2)).text
