"""A search in arrays gives what the search of one state at a time gives, state for state and in the same order.

python -m tests.check.test_explore_levels compares larger searches and more bounds.
"""

import os
import random
import subprocess
import sys
from unittest.mock import patch

import numpy as np
import pytest

from dslab import Node, System, explore, linearizable, message
from dslab.check.explorer.levels import sweep, tables
from dslab.check.explorer.levels.arrays import joined, split
from dslab.check.explorer.queues import Queues
from dslab.protocols import ben_or, bully, paxos, raft, ring, two_phase_commit
from dslab.sim import DslabError, Network
from tests.fixtures import ben_or_variants, bully_variants, raft_variants, ring_variants, two_phase_commit_variants
from tests.protocols.exhausted import ROWS

PAXOS = paxos.cluster(proposers=2, acceptors=2, ballots=1)
VARIANTS = {two_phase_commit: two_phase_commit_variants, ring: ring_variants, bully: bully_variants,
            ben_or: ben_or_variants, raft: raft_variants}
WRONG = [(protocol, variant) for protocol, variants in VARIANTS.items() for variant in variants.MUTANTS]


def arrays(wide=1, batch=sweep.BATCH):
    return patch.multiple(sweep, WIDE=wide, FEWEST=0, BATCH=batch, LEAST_MEMORY=0)


def everything(search):
    """All that a search tells, and whether it ended in arrays. Which bit stands for a second copy is left open."""
    try:
        found = search()
    except DslabError as error:
        return {"result": repr(error)}, False
    space, swept = found.space, isinstance(found.parents, tables.Parents)
    order = list if isinstance(space.flights, Queues) else sorted
    places = {state: place for place, state in enumerate(found.parents)}

    def told(states):
        return [(state & space.low, [space.flights.messages[m] for m in order(space.flights.of(state))])
                for state in states]
    return found.to_json() | {
        "cpu_seconds": 0, "memory_bytes": 0, "order": told(places), "met": list(map(told, space.goal_states)),
        "parents": [places.get(found.parents[state]) for state in list(places)[::7]]}, swept


def compared(search, **how):
    with arrays(wide=10**9):
        expected, swept = everything(search)
    assert not swept
    with arrays(**how):
        found, swept = everything(search)
    assert [key for key in expected if found.get(key) != expected[key]] == [], (found["result"], expected["result"])
    return found["result"], swept


def of_row(name, fifo=False, **more):
    row = ROWS[name]
    system = row.system().replace(network=Network(fifo=True)) if fifo else row.system()
    always = [*system.always, *([linearizable()] if row.told else [])]
    return lambda: explore(system, always=always, goals=row.goals, **row.bounds | more)


def of_variant(protocol, variant, states):
    role = {"TransactionManager": "manager", "ResourceManager": "resource"}.get(variant.__base__.__name__, "server")
    system = protocol.cluster(3, **{role: variant})
    return lambda: explore(system, timeouts=3, crashes=1, restarts=1, states=states)


def some_bounds(draw, states):
    return {name: draw.randrange(2) for name in ("crashes", "restarts", "losses", "duplicates")} | {
        "network": draw.choice(["once", "once", "any number"]), "states": draw.randrange(1, states),
        "depth": draw.choice([None, None, draw.randrange(2, 9)])}


@message
class Number:
    """{source} says {value}."""
    value: int


def invented(seed, states=800):
    """A search of random handlers that send copies, draw and may fail, with properties that read more as it goes on."""
    draw = random.Random(seed)
    sizes = [draw.randrange(3 if seed % 4 else 2) for _ in range(18)]       # with fewer messages, a search can end
    rules = tuple((draw.randrange(6), tuple((draw.randrange(2), draw.randrange(3)) for _ in range(n))) for n in sizes)
    fails, wrong = draw.randrange(60), draw.randrange(4, 20)

    class Machine(Node):
        def on_start(self):
            self.mode = self.last = 0
            self.set_timer("tick", after=10)

        def on_tick_timeout(self):
            self.broadcast(Number(self.random.choice([0, 1])))

        def on_number(self, sender, m):
            if 3 * self.mode + m.value == fails:
                raise ValueError(fails)
            (self.mode, sends), self.last = rules[3 * self.mode + m.value], m.value
            for peer, value in sends:
                self.send(self.peers[peer], Number(value))

    def low(world):
        total = sum(getattr(server, "mode", 0) for server in world.servers)
        if total > 4 and world.changed.last:
            world.memory[world.changed.id] = True
        return total + len(world.memory) < wrong

    def high(world):
        return world.servers[0].mode > 2 and world.servers[1].last == 1

    system, bounds = System(Machine, 3, network=Network(fifo=draw.random() < 0.4)), some_bounds(draw, states)
    bounds = bounds if seed % 4 else {"states": states}
    return lambda: explore(system, timeouts=1 + seed // 2 % 2, always=[low], goals=[high], **bounds)


@pytest.mark.slow
@pytest.mark.parametrize("name", ROWS)
def test_every_protocol(name):
    assert compared(of_row(name, states=150))[1]


@pytest.mark.slow
def test_invented_protocols_with_all_kinds_of_bounds():
    ends = {compared(invented(seed), wide=1 + seed % 3 * 10, batch=[500, 100_000][seed % 2]) for seed in range(50)}
    assert ends >= {("violated", True), ("budget spent", True), ("exhausted", True)}


@pytest.mark.slow
def test_wrong_variants():
    assert ("violated", True) in {compared(of_variant(*wrong, 1_000)) for wrong in WRONG[:7]}


def test_states_with_one_hash_stay_apart(monkeypatch):
    monkeypatch.setattr(tables, "hashed", lambda columns: np.zeros(columns.shape[1], np.uint64))
    assert compared(lambda: explore(PAXOS, timeouts=None, states=300))[1]


@pytest.mark.parametrize("bits", [2, 64])
def test_columns_are_numbered_as_by_a_dict(bits, monkeypatch):
    monkeypatch.setattr(tables, "hashed", lambda columns, real=tables.hashed: real(columns) >> 64 - bits << 64 - bits)
    draw, table, known = random.Random(1), tables.Numbering(), {}
    for longest in (3, 70, 10, 200, 130):
        values = [draw.randrange(4) << draw.randrange(longest) for _ in range(200)]
        first = [values.index(value) for value in dict.fromkeys(values) if value not in known]
        numbers = [known.setdefault(value, len(known)) for value in values]
        assert [part.tolist() for part in table.number(split(values))] == [numbers, first]
    assert joined(table.words[:, :table.count]) == list(known)
    assert [table.find(value) for value in [*known, 5 << 300]] == [*known.values(), tables.FREE]


def test_a_search_in_stages():
    system = raft.cluster(2)

    def nothing_commits(world):
        return not raft.properties.commits(world)

    def search():
        first = explore(system, timeouts=2, duplicates=1, always=[nothing_commits], states=60)
        return explore(system, start=first.where("has_leader"), always=[nothing_commits],
                       requests=[{"command": "x=1", "to": "n1"}])
    assert compared(search) == ("violated", True)


def undecided(world):
    return all(getattr(server, "chosen", None) is None for server in world.servers)


def test_a_violation_just_beyond_the_budget_does_not_count():
    needed = explore(PAXOS, timeouts=None, always=[undecided]).states
    ends = [compared(lambda n=n: explore(PAXOS, timeouts=None, always=[undecided], states=n))
            for n in (needed - 1, needed)]
    assert ends == [("budget spent", True), ("violated", True)]


class Counter(Node):
    def on_start(self):
        self.count = 0
        self.set_timer("tick", after=10)

    def on_tick_timeout(self):
        self.count += 1
        self.set_timer("tick", after=10)


def test_a_violation_seen_from_the_deepest_level_has_its_case():
    system = System(Counter, 1, always=[lambda world: world.servers[0].count < 3])
    assert compared(lambda: explore(system, timeouts=None, depth=2)) == ("violated", True)


def test_narrow_levels_and_failing_properties_go_back_to_the_plain_search(monkeypatch):
    monkeypatch.setattr(sweep, "NARROW", 20)
    assert compared(lambda: explore(System(Counter, 1), timeouts=30)) == ("exhausted", False)
    system = System(Counter, 1, always=[lambda world: 1 / (world.servers[0].count - 3) != 0])
    assert compared(lambda: explore(system, timeouts=5)) == ("exhausted", False)


def test_a_late_question_about_clients_begins_the_search_again():
    def asks(world):
        return world.servers[0].count < 3 or not world.history
    assert compared(lambda: explore(System(Counter, 2, always=[asks]), timeouts=5)) == ("exhausted", True)


def test_memory_and_ctrl_c_end_the_search():
    def interrupt(found):
        if found.states > 500:
            raise KeyboardInterrupt
    with arrays(batch=1_000):
        whole = explore(PAXOS, timeouts=None)
        bounded = explore(PAXOS, timeouts=None, memory=whole.memory_bytes * 3 // 4)
        stopped = explore(PAXOS, timeouts=None, progress=interrupt)
    assert "bytes of memory" in bounded.why and "Ctrl-C" in stopped.why
    assert max(bounded.states, stopped.states) < whole.states


LOADS = """
from dslab import explore, paxos
explore(paxos.cluster(proposers=2, acceptors=2, ballots=1), timeouts=None)
assert not sys.modules.get("numpy")
found = explore(paxos.cluster(proposers=2, acceptors=3, ballots=2), timeouts=None, depth=8)
assert len(os.listdir("/proc/self/task")) == threading.active_count() and "OPENBLAS_NUM_THREADS" not in os.environ
print(type(found.parents).__name__, found.depth)
"""


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="it reads /proc")
@pytest.mark.parametrize(("before", "kind"), [
    ("", "Parents"), ("sys.modules['numpy'] = None", "dict"),
    ("resource.setrlimit(resource.RLIMIT_AS, (2**30, 2**30))", "dict")])
def test_only_a_large_search_loads_numpy_and_only_where_it_can(before, kind):
    program = f"import os, resource, sys, threading\n{before}{LOADS}"
    environment = {name: value for name, value in os.environ.items() if not name.endswith("_NUM_THREADS")}
    assert subprocess.check_output([sys.executable, "-c", program], env=environment, text=True).split() == [kind, "8"]


if __name__ == "__main__":
    for seed, row in enumerate(ROWS):
        print(row, compared(of_row(row, states=5_000)), *(
            compared(of_row(row, fifo, **some_bounds(random.Random(2 * seed + fifo), 3_000)), wide=20, batch=5_000)
            for fifo in (False, True)), flush=True)
    for wrong in WRONG:
        print(wrong[1].__name__, compared(of_variant(*wrong, 10_000)), flush=True)
    print({compared(invented(seed, 4_000), wide=1 + seed % 3 * 10) for seed in range(50, 350)})
