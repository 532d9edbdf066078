"""Classes of one name stay apart in every runtime, and a message may have the fields `index` and `count`."""

import os

import pytest

from dslab import System, check_trace, explore, simulate
from dslab.live import start

CLASSES = """
import enum
from collections import namedtuple
from dataclasses import dataclass
from dslab import Node, message

@dataclass(frozen=True, slots=True)
class Ballot:
    index: int
Role = enum.Enum("Role", "LEADER")
Pair = namedtuple("Pair", "index count")
@message
class Note:
    index: int
    count: object = 0
"""
SERVER = """
def values():
    return [OldBallot(1), Ballot(1), Server.Ballot(1), OldRole.LEADER, Role.LEADER, OldNote(1), Note(1),
            OldPair(1, 2), Pair(1, 3)]

def is_intact(got):
    return got == values() and list(map(type, got)) == list(map(type, values()))

class Server(Node):
    durable = {"kept": []}
    @dataclass
    class Ballot:
        index: int
    def on_start(self):
        self.intact = not self.kept or is_intact(self.kept)
        if not self.kept:
            self.broadcast(Note(index=7, count=values()))
    def on_note(self, sender, m):
        self.kept = list(m.count)
        self.intact = type(m) is Note and m.index == 7 and is_intact(self.kept)
"""
CELL = CLASSES + "OldBallot, OldRole, OldPair, OldNote = Ballot, Role, Pair, Note" + CLASSES + SERVER
RESTART = [{"at": 100, "do": "crash", "node": "n2"}, {"at": 110, "do": "restart", "node": "n2"}]


def classes_stay_apart(world):
    for server in world.servers:
        if not server.intact or any(server.kept.count(value) > 1 for value in server.kept):
            return f"{server.id} confuses two classes"


def values_arrive(world):
    return all(server.kept for server in world.servers)


def system_of(server):
    return System(server, nodes=2, always=[classes_stay_apart], eventually=[values_arrive])


def assert_right(trace):
    assert [verdict.status for verdict in check_trace(trace)] == ["held", "reached"]
    assert trace.messages[0].fields["index"] == 7


def test_in_the_simulator_and_the_explorer(here):
    system = system_of(here(CELL)["Server"])
    assert_right(simulate(system, seed=1, schedule=RESTART, until=200))
    assert explore(system, crashes=1, restarts=1).passed


@pytest.mark.slow
def test_in_the_grader(graded):
    assert_right(simulate(system_of(graded(CELL)), seed=1, schedule=RESTART, until=200))


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="nodes as processes need Linux or macOS")
def test_as_processes_after_the_cell_ran_again(here):
    names, newer_names = here(CELL), here(CELL)
    with start(system_of(names["Server"])) as running:
        running.wait(lambda states: all(getattr(state, "kept", None) for state in states.values()), 60)
        running.crash("n2")
        running.restart("n2")
        running.wait(lambda states: names["is_intact"](states["n1"].kept), 60)
        running.wait(lambda states: not newer_names["is_intact"](states["n1"].kept), 60)
        assert_right(running.trace())
