"""Nodes hold random values of every kind. Python itself says whether two are equal, and each runtime must agree."""

import os
from random import Random

import pytest

from dslab import System, Trace, check_trace, explore, simulate
from dslab.live import start

CELL = """
import enum, math
from collections import Counter, OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass
from dslab import Node, message

Colour = enum.Enum("Colour", "RED GREEN")
class Level(enum.IntEnum):
    LOW, HIGH = 7, 8
class Word(str, enum.Enum):
    YES, NO = "yes", "no"
class Right(enum.Flag):
    READ, WRITE = 1, 2
Pair = namedtuple("Pair", "left right")
@dataclass
class Box:
    inside: object
@dataclass(frozen=True, slots=True)
class Key:
    inside: object
@message
class Note:
    inside: object
@message
class Gift:
    value: object

def value_of(name):
    return {first} if name == "n1" else {second}

def alike(got, wanted):
    if isinstance(wanted, defaultdict) and got.default_factory() != wanted.default_factory():
        return False
    if isinstance(wanted, deque) and got.maxlen != wanted.maxlen:
        return False
    if isinstance(wanted, (list, tuple, deque)) and not all(map(alike, got, wanted)):
        return False
    return got == wanted and isinstance(got, type(wanted))

class Server(Node):
    durable = {{"kept": []}}
    def on_start(self):
        self.intact = all(alike(one, value_of(self.peers[0])) for one in self.kept)
        if not self.kept:
            self.send(self.peers[0], Gift(value_of(self.id)))
    def on_gift(self, sender, m):
        self.intact = alike(m.value, value_of(sender))
        self.kept[:] = [m.value]
"""
ATOMS = [("1", "2"), ("'a'", "'b'"), ("None", "0.5"), ("math.inf", "-math.inf"), ("b'x'", "b'\\xff'"),
         ("Colour.RED", "Colour.GREEN"), ("Level.LOW", "Level.HIGH"), ("Word.YES", "Word.NO"),
         ("Right.READ | Right.WRITE", "Right.READ")]
HASHABLE = ["({0}, 'z')", "Pair({0}, 3)", "Key({0})", "frozenset([{0}, 'z'])"]
WITH_A_KEY = ["{{{0}, 'y', 'z'}}", "{{{0}: 1}}", "Counter([{0}, 'z', 'z'])"]
HOLDING = ["[{0}, 1]", "({0},)", "Box({0})", "Note({0})", "{{'k': {0}}}", "deque([{0}], maxlen=3)", "deque([{0}])",
           "defaultdict(list, k={0})", "defaultdict(lambda: 5, k={0})", "OrderedDict(k={0})", "Pair(1, {0})"]
RESTART = [{"at": 100, "do": "crash", "node": "n2"}, {"at": 110, "do": "restart", "node": "n2"}]


def cell(seed):
    """Two values of one shape, which half of the time differ in their innermost part."""
    dice = Random(seed)
    values = dice.choice(ATOMS)
    values = values if dice.random() < 0.5 else [dice.choice(values)] * 2
    for shapes, most in ((HASHABLE, 2), (WITH_A_KEY, 1), (HOLDING, 2)):
        for shape in dice.choices(shapes, k=dice.randint(0, most)):
            values = [shape.format(one) for one in values]
    return CELL.format(first=values[0], second=values[1])


def arrives_as_it_left(world):
    return None if all(server.intact for server in world.servers) else "a value has changed"


def both_keep_the_same(world):
    first, second = (server.kept for server in world.servers)
    return "they differ" if first and second and first != second else None


def system_of(server):
    return System(server, nodes=2, always=[arrives_as_it_left, both_keep_the_same])


def statuses(trace):
    return [verdict.status for verdict in check_trace(trace, [arrives_as_it_left, both_keep_the_same])]


def deserved(names):
    return ["held", "held" if names["value_of"]("n1") == names["value_of"]("n2") else "violated"]


@pytest.mark.parametrize("seed", [*range(40), *(pytest.param(one, marks=pytest.mark.slow) for one in range(40, 150))])
def test_in_the_simulator_and_the_explorer(here, seed):
    names = here(cell(seed))
    wanted, system = deserved(names), system_of(names["Server"])
    trace = simulate(system, seed=seed, schedule=RESTART, until=200)
    assert statuses(trace) == wanted
    found = explore(system, crashes=1, restarts=1)
    assert found.passed == (wanted[1] == "held") and (found.passed or found.verdict.name == "both_keep_the_same")
    saved = Trace.from_json(trace.to_json())
    assert saved.digest() == trace.digest() and statuses(saved)[1] in (wanted[1], "not evaluable")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(60))
def test_in_the_grader(here, graded, seed):
    names = here(cell(seed))
    ours, theirs = (simulate(system_of(server), seed=seed, schedule=RESTART, until=200)
                    for server in (names["Server"], graded(cell(seed))))
    assert statuses(theirs) == deserved(names) and theirs.digest() == ours.digest()


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="nodes as processes need Linux or macOS")
@pytest.mark.parametrize("seed", range(30))  # 11 has a dataclass with slots
def test_as_processes(here, seed):
    names = here(cell(seed))
    with start(system_of(names["Server"]), seed=seed) as running:
        running.wait(lambda states: all(getattr(one, "kept", None) for one in states.values()), 60)
        running.crash("n2")
        running.restart("n2")
        running.wait(lambda states: states["n2"].status == "up", 60)
        assert statuses(running.trace()) == deserved(names)
