"""A failure without actions is not called free of faults if the network itself has lost or duplicated messages."""

import pytest

from dslab import Case, Network, Node, System, find_failure, message, simulate
from dslab.check.exercises.feedback import _schedule
from dslab.check.steps_text import network_faults


@message
class Hello:
    pass


class Greeter(Node):
    def on_start(self):
        self.broadcast(Hello())

    def on_hello(self, sender, m):
        pass


def ends_badly(world):
    return "it is late" if world.time_us > 0 else None


@pytest.mark.parametrize("network, harm", [(Network(loss=1), "loses"), (Network(duplicate=1), "duplicates")])
def test_search_and_feedback_name_what_the_network_did(network, harm):
    system = System(Greeter, nodes=3, network=network, always=[ends_badly])
    trace = simulate(system, seed=1, until=100)
    faults = network_faults(trace)
    assert faults.split()[:2] == [harm, "6"]  # each of three servers greets two others
    assert faults in _schedule(Case("", "", schedule=[], until=100), trace, shortened=True)[-1]
    assert harm in find_failure(system, runs=1, progress=False).text


def test_a_reliable_network_is_not_blamed():
    assert not network_faults(simulate(System(Greeter, nodes=3), seed=1, until=100))
