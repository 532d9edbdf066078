"""Threads: the classic examples, random programs against an oracle, and what a student reads about a slip."""

from __future__ import annotations

import itertools
import random
import runpy
from collections import Counter
from pathlib import Path

import networkx as nx
import pytest

from dslab import DslabError, Threads, check_repeatable, explore, explore_threads, show_counterexample, simulate
from dslab.check.explorer.cycles import fair_cycle, once_round
from dslab.protocols import shared_memory
from dslab.protocols.shared_memory import add, add_with_lock, critical, in_order, lock_users, table
from tests.fixtures.shared_memory_variants import left_fork_first

RANDOM = runpy.run_path(str(Path(__file__).with_name("random_threads.py")))
WANT, YIELD = 'memory["wants", me] = True', 'memory["turn"] = 1 - me'
WAIT = 'while memory["wants", 1 - me] and memory["turn"] != me: pass'


def function(*lines, below=""):
    return RANDOM["defined"]("def f(memory, me=0):\n" + "".join(f"    {line}\n" for line in lines) + below)["f"]


def leave(memory, me):
    memory["wants", me] = False


def spin(count, *take):
    def give(memory):
        memory["taken"] = False
    calls = [function(*take), critical, give]
    return Threads({"taken": False, "x": 0}, alone="critical", **{f"t{i}": calls for i in range(count)})


def lower_first(memory, me, left, right):
    left_fork_first(memory, me, *sorted([left, right]))


def transfer(memory, source, target):
    with memory.lock(source), memory.lock(target):
        memory[source] -= 1
        memory[target] += 1


def end_of(system, *order, seed=1):
    trace = simulate(system, seed=seed, schedule=in_order(*order), until=500)
    return trace.state_at(trace.events[-1].id)["memory"]


@pytest.mark.parametrize(("make", "text", "steps"), [
    (lambda: Threads({"x": 0}, t1=add, t2=add, ends={"x": 2}), "x ends as 1, not 2", 4),
    (lambda: Threads({"x": 0}, t1=add, t2=add, t3=add, ends={"x": 3}), "x ends as 2, not 3", 6),
    (lambda: shared_memory.two_threads(add_with_lock), "", 0),
    (lambda: lock_users(function(WANT, YIELD, WAIT), leave, (2, 2)), "", 0),
    (lambda: lock_users(function(WANT, 'while memory["wants", 1 - me]: pass'), leave),
     "t0 and t1 wait forever: t0 keeps reading wants 1 on line 3; t1 keeps reading wants 0 on line 3. No cell", 2),
    (lambda: lock_users(function(YIELD, WAIT), leave), "t0 and t1 are in `critical` at once", 4),
    (lambda: lock_users(function(YIELD, WANT, WAIT), leave), "at once", 7),
    (lambda: spin(2, 'while memory["taken"]: pass', 'memory["taken"] = True'), "at once", 4),
    (lambda: spin(2, 'while memory.test_and_set("taken"): pass'), "", 0),
    (lambda: spin(3, 'while memory.test_and_set("taken"): pass'), "", 0),
    (lambda: spin(3, 'while not memory.compare_and_set("taken", False, 7): pass'), "", 0),
    (lambda: table(left_fork_first), "p2 is waiting for the lock fork 0, which p0 holds", 3),
    (lambda: table(lower_first), "", 0),
    (lambda: Threads({"a": 1, "b": 1}, t1=(transfer, "a", "b"), t2=(transfer, "b", "a")), "nobody can go on", 2),
])
def test_the_classic_examples(make, text, steps):
    found = explore_threads(make())
    assert (found.passed, len(found.order)) == (not text, steps)
    assert text in repr(found)
    if text:
        events = show_counterexample(found).trace().events
        assert tuple(event.detail for event in events if event.kind == "timer")[:steps] == found.order


def test_peterson_needs_each_of_its_writes():
    shorter = shared_memory.steps.without_one_write(function(WANT, YIELD, WAIT))
    assert {line: explore_threads(lock_users(enter, leave)).fault for line, enter in shorter} == {
        WANT: "one_at_a_time", YIELD: "one_at_a_time"}


def test_no_order_lets_both_read_the_old_value():
    f = function('memory["x", me] = 1', 'memory["r", me] = memory["x", 1 - me]')
    found = explore_threads(Threads(dict.fromkeys(["x 0", "x 1", "r 0", "r 1"], 0), t0=(f, 0), t1=(f, 1)))
    assert {(cells["r 0"], cells["r 1"]) for cells in found.results()} == {(0, 1), (1, 0), (1, 1)}


@pytest.mark.parametrize("items", ["range(3)", "[1, 1, 1]", "zip('aaa', 'bbb')"])
def test_three_additions_each_can_end_as_two(items):
    f = function(f'for _ in {items}: memory["x"] += 1')
    assert {cells["x"] for cells in explore_threads(Threads({"x": 0}, t1=f, t2=f)).results()} == {2, 3, 4, 5, 6}


@pytest.mark.parametrize("lines", [
    ['memory["y"] = memory["x"] + memory["y"]'],
    ['a = []', 'b = a if memory["x"] else []', 'memory["y"]', 'a.append(1)', 'memory["y"] = len(b)'],
    ['a = {1: 0, 0: 0} if memory["x"] else {0: 0, 1: 0}', 'memory["y"]', 'memory["y"] = list(a)[0]'],
    ['a = [5]', 'for n in a:', '    if n == 5: a.append(memory["x"])', '    memory["y"] = n'],
    ['for n in [5, memory["x"]]: memory["y"] = n'],
    ['memory["y"] = (memory["x"], 2)', 'memory["y"] = int(memory["y"] == (1, 2))'],
    ['memory["y"] = int(any(memory[cell] for cell in "yx"))'],
    ['if me < 2: return f(memory, me + 1)', 'memory["y"] = memory["x"]'],
])
def test_states_that_look_alike_are_kept_apart(lines):
    found = explore_threads(Threads({"x": 0, "y": 0}, t1=function(*lines), t2=add))
    assert found.passed and {cells["y"] for cells in found.results()} == {0, 1}


def test_a_schedule_or_the_seed_chooses_the_order():
    system = shared_memory.two_threads(add)
    orders = set(itertools.permutations(["t1", "t2"] * 3))
    assert Counter(end_of(system, *order)["cells"]["x"] for order in orders) == {1: 18, 2: 2}
    assert {end_of(system, seed=seed)["cells"]["x"] for seed in range(20)} == {1, 2}
    assert end_of(shared_memory.two_threads(add_with_lock), "t1", "t2", "t2")["cells"] == {"x": 2}


@pytest.mark.parametrize("make", [lambda: table(left_fork_first, 4, [0, 1]), lambda: shared_memory.two_threads(add),
                                  lambda: Threads({"x": 0}, t1=[add, (add,)], t2=add_with_lock, alone="add")])
def test_copied_code_gives_the_same_run_even_after_a_search(make):
    system, names = make(), {"left_fork_first": left_fork_first}
    explore(system, timeouts=None)
    check_repeatable(system, seed=3, until=300)
    exec(system.import_lines, names)
    first, second = (simulate(one, seed=3, until=300) for one in (system, eval(system.code, names)))
    assert first.digest() == second.digest()


@pytest.mark.slow
def test_random_programs_agree_with_the_oracle():
    outcomes = [RANDOM["compare"](seed) for seed in range(64)]
    assert "deadlock" in outcomes and sum(isinstance(one, set) and len(one) > 1 for one in outcomes) >= 8


def test_cycles_agree_with_networkx():
    draw, kinds = random.Random(1), set()
    for _ in range(200):
        steps = {state: {name: draw.randrange(7) for name in "ab" if draw.random() < 0.7} for state in range(7)}
        tree = nx.bfs_tree(whole := nx.DiGraph({state: list(out.values()) for state, out in steps.items()}), 0)
        fair = [part for part in nx.strongly_connected_components(whole.subgraph(tree))
                if set() != {n for s in part for n in steps[s]} == {n for s in part for n in steps[s]
                                                                    if steps[s][n] in part}]
        cycle = fair_cycle({state: steps[state] for state in tree})
        assert set(cycle.states) in fair if cycle else not fair
        kinds.add(cycle and cycle.closed)
        if cycle:
            state = cycle.states[0]
            for name in once_round(steps, cycle):
                state = steps[state][name]
            assert state == cycle.states[0]
    assert kinds == {None, False, True}


@pytest.mark.parametrize(("lines", "below", "said"), [
    (['n = memory["x"]', "while n != 1: pass"], "", "line 3, `while n != 1: pass`: this loop never ends"),
    (["while True: me += 1"], "", "look for a loop that never ends"),
    (['memory["x"] = 10 // memory["x"]'], "", "ZeroDivisionError"),
    (['memory["X"] = 1'], "", "there is no cell 'X'; the cells are x, queue, wants 0"),
    (['memory["wants"][0] = 1'], "", 'write memory["wants", 0]'),
    (["try: pass", "finally: pass"], "", "f, line 2, `try: pass`: remove `try`"),
    (["seen.append(1)"], "seen = []", "f uses seen, which is defined outside it"),
    (["g()"], "def g(seen=[]): pass", "g has a default value that all threads would share"),
    (["g(1)"], "def g(): pass", "line 2, `g(1)`: TypeError"),
    (["box = Box()", "pass"], "class Box: pass", "line 2, `box = Box()`: `box` holds a Box; a thread's variables"),
    (["Box.n = 1"], "class Box: pass", "threads can share only memory"),
    (['memory["queue"].append(1)'], "", 'write `memory["queue"] = [*memory["queue"], item]`'),
    (['memory["x"] = {1}'], "", "not a set"),
    (['for n in (memory[c] for c in "xx"): pass'], "", "read them inside the loop"),
    (["time.sleep(1)"], "import time", "f uses time, but a thread here has no clock"),  # refused, never run
    (["random()"], "from random import random", "no clock, random numbers"),
    (["with lock: pass"], "import threading\nlock = threading.Lock()", "f uses lock"),
    (['memory.lock("x")'], "", "take a lock by `with"),
    (['memory.lock("x").acquire()'], "", "take a lock by `with"),
    (['with memory.lock("x"), memory.lock("x"): pass'], "", "which it holds itself"),
    (["turn"], "", "NameError: name 'turn' is not defined"),
    (["f(memory)"], "", "RecursionError"),
    (['while True: memory["x"] += 1'], "", "`x` was still growing"),
    (['while not memory["x"]: me += 1'], "", "`me` was still growing"),
    (['print("got", memory["x"])', "assert False"], "", "1. t1 reads 0 from x, then prints 'got 0'"),
])
def test_a_slip_is_explained(lines, below, said, capsys):
    try:
        system = Threads({"x": 0, "queue": [], "wants 0": 0}, t1=function(*lines, below=below))
        text = repr(explore_threads(system, depth=40))
    except DslabError as error:
        text = str(error)
    assert said in text and not capsys.readouterr().out


def test_wrong_arguments_are_explained():
    names = {}
    exec(compile("def add(memory): pass", "<no text>", "exec"), names)
    for given, said in [({"t1": names["add"]}, "define `add` in a cell or a file"),
                        ({"t1": None}, "defined with `def`"),
                        ({}, "specify the cells and threads"), ({"t1": add, "ends": {"y": 1}}, "the only cell is x"),
                        ({"t1": add, "alone": "critical"}, "a thread calls; the threads call 'add'")]:
        with pytest.raises(DslabError, match=said):
            Threads({"x": 0}, **given)
