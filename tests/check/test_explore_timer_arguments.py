"""The explorer tells timers apart by their arguments, and symmetry renames the nodes among them."""

import pytest

from dslab import Node, System, check_trace, explore, simulate


class Waiter(Node):
    def on_start(self):
        for peer in self.peers:
            self.set_timer(("wait", peer), after=5)

    def on_wait_timeout(self, peer):
        assert peer in self.peers and not self.is_timer_set(("wait", peer))


class Noter(Waiter):
    last = None
    shows = ("last",)

    def on_wait_timeout(self, peer):
        self.last = peer


@pytest.mark.parametrize("timeouts, states", [(None, 2**6), ({"wait": 2}, 1 + 6 + 15)])
def test_the_states_are_the_subsets_of_the_six_timers(timeouts, states):
    assert explore(System(Waiter, 3), timeouts=timeouts).states == states


def test_with_symmetry_only_the_number_of_running_timers_counts():
    system = System({"hub": Waiter, "a": Node, "b": Node, "c": Node})
    system.interchangeable = (("a", "b", "c"),)
    assert explore(system, timeouts=None, symmetry=True).states == 4


@pytest.mark.parametrize("symmetry", [False, True])
def test_a_counterexample_replays(symmetry):
    def no_ring(world):
        return {node.last for node in world.nodes.values()} != {"n1", "n2", "n3"}

    system = System(Noter, 3, always=[no_ring])
    system.interchangeable = (("n1", "n2", "n3"),)
    case = explore(system, timeouts=3, symmetry=symmetry).case
    trace = simulate(system.stepped(), seed=case.seed, schedule=case.schedule, until=case.until)
    assert [verdict.status for verdict in check_trace(trace)] == ["violated"]
