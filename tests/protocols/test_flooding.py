"""Flooding, the claims of the workshop on networks, and its two judges with right and wrong answers."""

from __future__ import annotations

from itertools import combinations

import networkx as nx
import pytest

from dslab import CheckFailed, explore, minimise, simulate
from dslab.lessons.networks.spanning_tree import judge_tree
from dslab.lessons.networks.splits import judge_split
from dslab.protocols import flooding
from dslab.protocols.flooding import Echo, Wave, cases, cluster
from dslab.sim.case import Case
from tests.sections import section, shipped

SOURCE = shipped(section("networks"))
CELLS = {cell.name: cell.text for cell in SOURCE.cells}


def defined(cell, old="", new=""):
    """What a cell of the workshop defines, after one edit."""
    assert old in CELLS[cell]
    names = {"__name__": "__main__"}
    exec("\n".join([CELLS["tree-setup"], CELLS["split-setup"], CELLS[cell].replace(old, new)]), names)
    return names.get("EchoServer") or names["fewest_crashes"]


Echoing, fewest = defined("build-a-tree-exercise"), defined("split-the-network-exercise")


def test_the_echo_algorithm_builds_a_tree_with_two_messages_on_each_link():
    for seed in range(20):
        graph = nx.connected_watts_strogatz_graph(10, 4, 0.4, seed=seed)
        trace = simulate(cluster(graph, server=Echoing, latency=(1, 50)), seed=seed)
        state = trace.state_at(len(trace) - 1)
        tree = nx.Graph((n, int(state[f"n{n}"]["parent"][1:])) for n in range(1, 10))
        assert nx.is_tree(tree) and len(tree) == 10 and all(graph.has_edge(*link) for link in tree.edges)
        assert state["n0"]["done"] and len(trace.messages) == 2 * len(graph.edges)


def test_the_search_finds_an_early_echo_and_minimising_keeps_the_network_whole():
    early = defined("build-a-tree-mutant-at-once")
    assert explore(cluster(nx.cycle_graph(5), server=Echoing)).passed
    assert len(explore(cluster(nx.cycle_graph(5), server=early)).case.schedule) <= 5
    small = minimise(cluster(nx.path_graph(7), server=early), Case("line", "", [], 100), "done_comes_last")
    assert small.system.topology == cases.network("0-1-2-3")


def test_the_answers_to_the_questions():
    assert len(simulate(cluster(), seed=1).messages) == 12
    towns = nx.Graph(cases.TOWNS)
    assert min(dict(towns.degree).values()) == 3 and nx.node_connectivity(towns) == 2
    assert sorted(towns, key=towns.degree)[-2:] == ["n0", "n6"]
    assert nx.is_connected(towns.subgraph(towns.nodes - {"n0", "n6"}))
    assert not nx.is_connected(towns.subgraph(towns.nodes - {action["node"] for action in cases.FEWEST_CRASHES}))
    towns.add_edge("n3", "n11")
    assert nx.node_connectivity(towns) == 3
    assert fewest(towns, cases.machines("0,6 1,5 2,7 3,10 4,9 8,11")) == ["C", "D"]
    assert len(fewest(towns, cases.machines("0,6 1,8 2,7 3,11 4,10 5,9"))) == 3


def test_waves_that_are_always_passed_on_stop_only_in_a_tree():
    for paths, flying in ("3-1-0-2-5 1-4", 0), ("3-1-0-2-5 1-4-5", 2):
        trace = simulate(cluster(cases.network(paths), server=flooding.variants.PassesEveryWave), seed=1, until=205)
        assert sum(m.fate == "in flight" for m in trace.messages) == flying


class AnswersEveryWave(Echoing):
    def on_wave(self, sender, m):
        if self.parent is None:
            super().on_wave(sender, m)
        else:
            self.send(sender, Echo())


class WithASet(Echoing):
    def on_start(self):
        super().on_start()
        self.waiting = set(self.peers)

    def on_echo(self, sender, m):
        self.waiting.remove(sender)
        self.done = not self.waiting
        if self.done and self.id != "n0":
            self.send(self.parent, Echo())


class DepthFirst(flooding.Server):
    def on_start(self):
        self.parent, self.done, self.left = None, False, list(self.peers)
        if self.id == "n0":
            self.on_wave("n0", Wave())

    def on_wave(self, sender, m):
        if self.parent:
            return self.send(sender, Echo())
        self.parent = sender
        return self.on_echo(sender, m)

    def on_echo(self, sender, m):
        if self.left:
            self.send(self.left.pop(), Wave())
        elif self.id == "n0":
            self.done = True
        else:
            self.send(self.parent, Echo())


@pytest.mark.parametrize("server", [Echoing, AnswersEveryWave, WithASet, DepthFirst])
def test_every_right_tree_passes(server):
    for latency in (10, (1, 80)):
        assert "right" in judge_tree("tree", server, cluster, cases.TREES, latency=latency)


def test_a_root_that_only_waits_fails():
    class Waits(flooding.Server):
        def on_start(self):
            super().on_start()
            self.done = False
            self.set_timer("wait", after=5_000)

        def on_wait_timeout(self):
            self.done = True

    with pytest.raises(CheckFailed, match="nothing from n1"):
        judge_tree("tree", Waits, cluster, cases.TREES)


@pytest.mark.parametrize(("old", "new", "words"), [
    ("self.done = False", "self.done = True", "n1 had no parent yet"),
    ("super().on_start()", "pass", "must be its own parent"),
    ("super().on_wave(sender, m)", "self.parent = sender", "sent the wave to n2"),
    ("self.on_echo(sender, m)", "self.parent = sender; self.on_echo(sender, m)", "cycle"),
    ("self.on_echo(sender, m)", "self.on_echo(sender, m); self.parent = [1]", "not a neighbour"),
    ("self.on_echo(sender, m)", "self.broadcast(m)", "does not end"),
    ("send(self.parent,", "send('n0',", "no link"),
    ("Echo()", "Echo", "leave out the parentheses"),
    ("Echo()", "Echo(self.id)", "has no fields"),
    ("self.heard += 1", "heard += 1", "UnboundLocalError"),
    ("len(self.peers)", "self.peers", "n1 received: Wave from n0"),
])
def test_a_wrong_tree_is_explained(old, new, words):
    with pytest.raises(CheckFailed) as failed:
        judge_tree("tree", defined("build-a-tree-exercise", old, new), cluster, cases.TREES)
    assert words in " ".join(str(failed.value).split())


def by_paths(graph, machines):
    def splits(choice):
        rest = nx.restricted_view(graph, [server for name in choice for server in machines[name]], [])
        return not all(nx.has_path(rest, a, b) for a, b in combinations(rest, 2))

    return next((set(c) for size in range(9) for c in combinations(reversed(machines), size) if splits(c)), None)


@pytest.mark.parametrize("answer", [fewest, by_paths, defined("split-the-network-exercise", "list(choice)", "choice")])
def test_every_smallest_split_passes(answer):
    more = [("", nx.gnp_random_graph(7, 0.6, seed=seed), cases.machines("0,4 1 2,6 3 5")) for seed in range(10)]
    assert "right" in judge_split("split", answer, cluster, [*cases.SPLITS, *more])


@pytest.mark.parametrize(("result", "words"), [
    (None, "enough to crash"), ([], "Without a crash"), (["A"], "reaches the only other"),
    (["A", "B"], "only n2 is left"),
    (["n1"], "not the name"), ([["B"]], "not the name"), ("B", "must be a list"), (1, "must be a list"),
    (["B", "B"], "twice"),
])
def test_a_wrong_split_is_explained(result, words):
    with pytest.raises(CheckFailed, match=words):
        judge_split("split", lambda graph, machines: result, cluster, cases.SPLITS)
