"""A run whose long lists are followed is the same as one in which they are compared after every event."""

import bisect
import copy
import heapq
import json
import pickle
from dataclasses import dataclass

import pytest

from dslab.protocols import raft
from dslab.sim import Node, NodeError, Simulation, System, long_lists, message, simulation
from dslab.sim.case import at


@message
class Whole:
    items: object


@dataclass(frozen=True)
class Fixed:
    part: object


@dataclass
class Loose:
    part: object


CHANGES = """pass; items.append(x); items += [x, x]; items[len(items):] = [x]; items[-1:] = [x]; items[0] = x
items[::-1] = items[:]; del items[-2:]; del items[len(items):]; items.insert(1, x); items.append(items.pop(0))
items.remove(items[1]); items.clear(); items.sort(); items.reverse(); items *= 1 + (len(items) < 30)
bisect.insort(items, x); self.random.shuffle(items); self.items = items[:-1]; self.items = [*items]
self.items, self.other = self.other, items; self.other = items; self.other = [items]; self._alias = items
self._alias.append(x); self.send(self.id, Whole(items)); self.send(self.id, Whole(Loose(items)))
self.other = copy.copy(items); self.other = copy.deepcopy(items); self.other = pickle.loads(pickle.dumps(items))
self.other = [json.dumps(items), repr(items), isinstance(items, list)]; items.append(Fixed((x, x)))
items.append([x]) or [one.append(x) for one in items if isinstance(one, list)]
items.append(Fixed([x])) or [one.part.append(x) for one in items if isinstance(one, Fixed)]
items.append(Loose(x)) or [setattr(one, "part", x) for one in items if isinstance(one, Loose)]"""
PAST_THE_METHODS = "heapq.heapreplace(items, x); list.reverse(items); self.other = [type(items) is list, x]"
CLASS = """
class Changer(Node):
    durable = {"items": [3, 2, 1], "other": []}
    def on_start(self):
        self._alias = self.items if self.random.random() < 0.3 else []
        self.set_timer("go", after=1)
    def on_go_timeout(self):
        items, x = self.items, self.random.randrange(100)
        if x % 7 == 0 and len(items) > 4:
            CHANGE
        elif x % 2:
            items.append(x)
        self.set_timer("go", after=1)
    def on_whole(self, sender, m):
        self.got = m.items
"""
RESTARTS = [at(ms + late, verb, node="n1") for ms in (40, 80) for late, verb in enumerate(("crash", "restart"))]


def changer(change, **more):
    names = {"__name__": "__main__"} | {one.__name__: one for one in (
        bisect, copy, heapq, json, pickle, Node, Whole, Fixed, Loose)} | more
    exec(CLASS.replace("CHANGE", change), names)
    return System(names["Changer"], 1, disk=(0, 1))


@pytest.fixture
def both_ways(monkeypatch):
    def compare(system, seed, schedule, until):
        """Returns whether anything was followed."""
        runs = []
        monkeypatch.setattr(simulation, "FOLLOW_EVERY", 3)
        for long in (10**9, 2):
            monkeypatch.setattr(long_lists, "LONG", long)
            runs.append(Simulation(system, seed, schedule).run(0))
            for ms in range(10, until, 10):
                runs[-1].run(ms)
        assert runs[0].trace().first_difference(runs[1].trace()) is None
        return bool(runs[1]._follower._followed)
    return compare


@pytest.mark.parametrize("change", f"{CHANGES}; {PAST_THE_METHODS}".replace("; ", "\n").splitlines())
def test_disk_and_trace_are_the_same(both_ways, change):
    followed = [both_ways(changer(change), seed, RESTARTS, 130) for seed in range(3)]
    assert any(followed) == (change not in PAST_THE_METHODS)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_raft_with_faults_is_the_same(both_ways, seed):
    schedule = [at(ms, "request", command=f"x={ms}") for ms in range(300, 5_000, 60)]
    for ms, node in ((1_000, "n1"), (2_300, "n2"), (3_600, "n3")):
        schedule += [at(ms, "partition", groups=[[node, "c1"]]), at(ms + 500, "crash", node=node),
                     at(ms + 600, "heal"), at(ms + 700, "restart", node=node)]
    assert both_ways(raft.cluster(3), seed, schedule, 5_000)


def test_a_change_that_was_not_seen_is_an_error():
    with pytest.raises(NodeError, match=r"n1\.items was modified by a function \(from heapq, for example\)"):
        Simulation(changer("HIDDEN[0](items, x)", HIDDEN=(heapq.heapreplace,)), 2).run(1_000)
