"""Part 4.7: its claims about cuts hold by brute force, and its examples and solutions are what runs give."""

from bisect import bisect_left
from itertools import permutations, product
from random import Random

import networkx as nx
import pytest

from dslab import at, check_trace, simulate
from dslab.protocols import chandy_lamport
from dslab.protocols.offers import offer

pytestmark = pytest.mark.slow


def inside(run, cut):
    """A run lists each process's events. "+a" sends the message a, and "-a" receives it."""
    return {event for events, count in zip(run, cut) for event in events[:count]}


def consistent(run, cut):
    events = inside(run, cut)
    return all("+" + event[1:] in events for event in events if event[0] == "-")


def cuts(run):
    return product(*(range(len(events) + 1) for events in run))


def random_run(random):
    """Three processes' events, and their vector timestamps after 0, 1, 2, ... events."""
    run, clocks, sent = [[], [], []], [[[0, 0, 0]] for _ in range(3)], {}
    for number in range(14):
        process = random.randrange(3)
        clock = list(clocks[process][-1])
        clock[process] += 1
        if sent and random.random() < 0.6:
            message = random.choice(list(sent))
            clock = list(map(max, clock, sent.pop(message)))
            run[process].append(f"-{message}")
        else:
            sent[number] = clock
            run[process].append(f"+{number}")
        clocks[process].append(clock)
    return run, clocks


def too_late(clocks, cut):
    return [j for i, j in permutations(range(3), 2) if clocks[j][cut[j]][i] > clocks[i][cut[i]][i]]


def recovery_line(run, checkpoints):
    return tuple(map(max, zip(*(cut for cut in product(*checkpoints) if consistent(run, cut)))))


def test_vectors_find_the_consistent_cuts_and_the_recovery_line():
    for random in map(Random, range(200)):
        run, clocks = random_run(random)
        assert all(consistent(run, cut) != bool(too_late(clocks, cut)) for cut in cuts(run))
        saved = [[count for count in range(len(events) + 1) if not count or random.random() < 0.4] for events in run]
        expected = recovery_line(run, saved)
        while late := too_late(clocks, [counts[-1] for counts in saved]):
            saved[random.choice(late)].pop()
        assert tuple(counts[-1] for counts in saved) == expected


def dependency_graph(run, saved, back):
    """Nodes are (process, checkpoint). A message's edge leaves `back` checkpoints before the end of its interval."""
    ends = {event: (i, bisect_left(saved[i], count)) for i in range(3) for count, event in enumerate(run[i], 1)}
    graph = nx.DiGraph([((i, k), (i, k + 1)) for i in range(3) for k in range(len(saved[i]) - 1)])
    for event, (i, k) in ends.items():
        if event[0] == "+" and "-" + event[1:] in ends:
            graph.add_edge((i, k - back), ends["-" + event[1:]])
    return graph


def test_both_graphs_find_the_recovery_line():
    for random in map(Random, range(200)):
        run, _ = random_run(random)
        saved = [[0, *(k for k in range(1, len(events) + 1) if random.random() < 0.4), len(events)] for events in run]
        crashed = random.sample(range(3), random.randint(1, 3))
        kept = [counts[:-1] if i in crashed else counts for i, counts in enumerate(saved)]
        graph = dependency_graph(run, saved, back=0)
        marked = {node for i in crashed for node in nx.dfs_tree(graph, (i, len(kept[i])))}
        unmarked = [max(k for k in range(len(saved[i])) if (i, k) not in marked) for i in range(3)]
        graph, line = dependency_graph(run, saved, back=1), [len(counts) - 1 for counts in kept]
        while late := [j for i, j in permutations(range(3), 2) if nx.has_path(graph, (i, line[i]), (j, line[j]))]:
            line[random.choice(late)] -= 1
        assert line == unmarked
        assert tuple(saved[i][k] for i, k in enumerate(line)) == recovery_line(run, kept)


def test_the_cuts_of_problems_3_and_2_and_the_domino_effect():
    reply = [["+m", "local", "-r"], ["-m", "+r"]]
    assert sum(consistent(reply, cut) for cut in cuts(reply)) == 8
    assert recovery_line([["+a", "-c"], ["-a", "-b", "+c"], ["+b"]], [[0, 1, 2], [0, 3], [0]]) == (1, 0, 0)
    in_turn = [["+a", "-b", "+c", "-d"], ["-a", "+b", "-c", "+d"]]
    assert recovery_line(in_turn, [[0, 2, 4], [0, 1, 3]]) == (0, 0)
    assert recovery_line(in_turn, [[0, 1, 3], [0, 2, 4]]) == (3, 4)


def test_the_frontiers_of_problem_1():
    run = [["+a", "+marker", "+b", "-c", "-d", "-e"], ["-a", "+c", "+d", "-b", "+e"]]
    possible = [cut for cut in cuts(run) if cut[0] == 2 and consistent(run, cut) and "-a" in inside(run, cut)]
    assert [run[1][count - 1] for _, count in possible] == ["-a", "+c", "+d"]


def test_the_predicted_balances_are_recorded_but_never_occur():
    trace = simulate(chandy_lamport.cluster(), seed=1, until=300)
    occurred = []
    for world in trace.states():
        occurred.append([getattr(bank, "balance", None) for bank in world.servers])
    recorded = [bank.recorded for bank in world.servers]
    question = chandy_lamport.questions.WHICH_BALANCES
    assert (question["right"], "{}, {} and {}.".format(*recorded)) in [option[:2] for option in question["options"]]
    assert recorded not in occurred and occurred[-1] == [110, 80, 110]
    assert [sum(bank.channels.values()) for bank in world.servers] == [20, 0, 0]


class Warehouse(chandy_lamport.Server):
    def on_start(self):
        super().on_start()
        self.balance = 50

    def record(self):
        self.recorded = self.balance
        self.send({"n1": "n2", "n2": "n3", "n3": "n1"}[self.id], chandy_lamport.Marker())


@pytest.mark.parametrize(("faults", "second"), [([], 45), ([at(40, "delay", message=1, by=50)], 54)])
def test_the_warehouses_of_problem_7(faults, second):
    payments = ((10, "n2", "n3", 5), (30, "n1", "n2", 9), (40, "n3", "n1", 3), (150, "n3", "n1", 4))
    ring = chandy_lamport.cluster(server=Warehouse, payments=payments, starts=((20, "n1"),))
    *_, world = simulate(ring, seed=1, schedule=faults, until=600).states()
    assert [(bank.recorded, sum(bank.channels.values())) for bank in world.servers] == [(50, 7), (second, 0), (48, 0)]


@pytest.mark.parametrize("nodes", [2, 3, 5])
def test_concurrent_initiators_take_one_snapshot_with_one_marker_per_channel(nodes):
    pause = [at(210, "pause", node="n2"), at(700, "resume", node="n2")]
    for starters in range(1, nodes + 1):
        banks = offer("chandy_lamport").system(nodes, settings={"starters": starters})
        trace = simulate(banks, seed=starters, schedule=pause, until=2_000)
        assert {verdict.status for verdict in check_trace(trace)} == {"held", "reached"}
        assert sum(message.type == "Marker" for message in trace.messages) == nodes * (nodes - 1)


@pytest.mark.parametrize("variant", offer("chandy_lamport").variants)
def test_each_variant_of_the_playground_miscounts_without_any_fault(variant):
    for nodes in range(2, 6):
        trace = simulate(offer("chandy_lamport").system(nodes, variant), seed=1, until=1_500)
        assert "violated" in {verdict.status for verdict in check_trace(trace)}
