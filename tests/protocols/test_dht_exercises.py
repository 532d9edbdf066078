"""The exercises on bounded loads, Chord's check of the predecessor and Kademlia's lookup accept other right answers."""

import pytest

from dslab.check.exercises.calls import judge_calls
from dslab.check.exercises.runs import judge_runs
from dslab.protocols import chord, kademlia
from dslab.protocols.chord.failures import Ping
from dslab.protocols.consistent_hashing import shares
from dslab.sim import simulate
from dslab.sim.case import at


def place_keys(points, positions, limit):
    found = []
    for position in positions:
        walk = [point for point in points if point[0] >= position] + points
        found.append(next(node for _, node in walk if found.count(node) < limit))
    return found


def to_ask(key, servers, k):
    near = sorted((place for place in servers if servers[place] != "silent"), key=key.__xor__)[:k]
    return [place for place in near if servers[place] == "new"][:3 - list(servers.values()).count("waiting")]


class Patient(chord.checking.Unchecked):
    """Forgets a predecessor only after two questions without a reply."""

    def check_predecessor(self):
        asked = self.doubted or []
        if asked.count(self.predecessor) == 2:
            self.predecessor = None
        if self.predecessor:
            self.doubted = [*asked, self.predecessor]
            self.send(self.predecessor, Ping())

    def on_pong(self, sender, m):
        self.doubted = [name for name in self.doubted if name != sender]


def test_the_measurement_has_the_numbers_that_the_workshop_tells():
    assert "right" in judge_calls("shares", place_keys, shares.SITUATIONS)
    told = shares.measure(place_keys, 33)
    assert "83 of 240" in told and "20 of 240" in told
    assert "30 or more" in shares.measure(place_keys, 29)
    assert "one server per key" in shares.measure(lambda *_: None, 33)


def test_a_check_that_asks_twice_is_right_and_mends_the_ring():
    assert "right" in judge_runs("check", Patient, chord.checking, seeds=range(2))
    trace = simulate(chord.cases.three(Patient), seed=1, schedule=chord.cases.GONE_BETWEEN.schedule, until=4_000)
    state = trace.state_at(len(trace) - 1)
    assert (state["n3"]["predecessor"], list(state["n1"]["successors"])) == ("n1", ["n3"])


@pytest.mark.parametrize("command", ["#200", "map=Oslo", "map"])
def test_a_right_function_asks_whom_kademlia_asks(command):
    schedule = [at(40, "crash", node="n16"), at(50, "request", command=command, to="n1")]
    mine, right = (simulate(system, seed=3, schedule=schedule, until=800)
                   for system in (kademlia.asking.led_by(to_ask, 16, bits=8), kademlia.cluster(16, bits=8)))
    assert list(mine.messages) == list(right.messages)
    if command == "#200":
        assert mine.history[0]["result"] == "n15"
        assert len({m.target for m in mine.messages if m.type == "FindNode"}) < 8
