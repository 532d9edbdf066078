"""Systems on a graph, in the simulator, the explorer and stored traces. The oracle is networkx."""

from __future__ import annotations

import json
import random

import networkx as nx
import pytest

from dslab import Exponential, Lab, Network, Node, System, Trace, explore, simulate
from dslab.check.random_faults import EVERYTHING, random_schedule
from dslab.protocols.flooding import Server, Wave, everybody_is_reached
from dslab.sim import NodeError, ScheduleError, TraceError
from dslab.sim.case import at
from dslab.sim.topology import components, is_only_way

LINE = nx.path_graph(4)


@pytest.mark.parametrize("directed", [False, True])
def test_a_wave_takes_the_shortest_ways_of_the_graph(directed):
    for seed in range(20):
        graph = nx.gnp_random_graph(11, 0.2, seed=seed, directed=directed)
        named = nx.relabel_nodes(graph, "n{}".format)
        system = System(Server, topology=graph, network=Network(latency=1))
        trace = simulate(system, seed=1)
        assert all(named.has_edge(m.source, m.target) for m in trace.messages)
        reached = {e.node: e.time_us / 1000 for e in trace.events if e.patch and e.patch[0][1]}
        assert reached == nx.shortest_path_length(named, "n0")
        assert list(map(set, components(system.topology))) == list(nx.connected_components(nx.Graph(named)))
        if not directed:
            assert {n for n in named if is_only_way(system.topology, n)} == set(nx.articulation_points(named))


def test_equal_graphs_give_equal_runs():
    graph = nx.gnp_random_graph(12, 0.4, seed=1)
    edges = random.Random(1).sample(list(graph.edges), len(graph.edges))
    forms = [graph, nx.MultiGraph([*edges, *edges, (3, 3)]), nx.DiGraph(graph),
             {f"n{a}": {f"n{b}" for b in graph[a]} for a in graph}]
    assert len({simulate(System(Server, topology=form), seed=1).digest() for form in forms}) == 1
    assert System(Server, topology=nx.grid_2d_graph(1, 2)).servers == ["n0-0", "n0-1"]


@pytest.mark.parametrize(("graph", "words"), [
    ([(0, 1)], "must be a networkx graph"), (nx.Graph, "must be a networkx graph"), (nx.Graph(), "1 to 10,000"),
    ({"a": "b", "b": "a"}, "must be a list"), ({1: 2}, "must be a list"), ({1: [2]}, "n2 is a neighbour of n1"),
    ({1: [], "n1": []}, "both be called n1"), ({1.5: []}, "not a valid server name"),
    ({1: [[1]]}, "not a valid server name"),
    ({"": []}, "not a valid server name"), ({"c1": []}, "name of a client"),
])
def test_a_bad_graph_is_refused(graph, words):
    with pytest.raises(ScheduleError, match=words):
        System(Server, topology=graph, clients=1)


def test_classes_and_graph_need_the_same_names():
    with pytest.raises(ScheduleError, match="'n0' is in the topology but has no class"):
        System({"n1": Server, "n2": Server}, topology=nx.path_graph(2))


def test_a_missing_link_is_an_error_everywhere():
    class Far(Server):
        def on_wave(self, sender, m):
            self.send("n3", m)

    system, words = System(Far, topology=LINE), "n1 has no link to n3; it has links only to n0, n2"
    for run in (lambda: simulate(system, seed=1), lambda: explore(system)):
        with pytest.raises(NodeError, match=words):
            run()
    on_link = [at(1, verb, source="n1", target="n3") for verb in ("cut", "mend", "link")]
    for action in [*on_link, at(1, "join", node="n1", to="n3")]:
        with pytest.raises(ScheduleError, match=words):
            simulate(system, seed=1, schedule=[action])


def test_a_server_joins_through_a_running_neighbour():
    system = System(Server, topology=LINE, absent=["n3"])
    for before, contact in ([], "n2"), ([at(1, "crash", node="n2")], None):
        trace = simulate(system, seed=1, schedule=[*before, at(2, "join", node="n3")])
        assert [e.detail["to"] for e in trace.events if e.kind == "join"] == [contact]
    assert explore(system, joins=[{"node": "n3", "to": "n2"}]).passed


@pytest.mark.parametrize("graph", [LINE, nx.cycle_graph(4, nx.DiGraph), nx.empty_graph(3)])
def test_random_faults_use_only_links_that_exist(graph):
    system = System(Server, topology=graph)
    for seed in range(10):
        simulate(system, seed=seed, schedule=random_schedule(system, seed, 5_000, EVERYTHING))


def test_symmetry_needs_equal_neighbours():
    star, line = System(Server, topology=nx.star_graph(3)), System(Server, topology=LINE)
    star.interchangeable = line.interchangeable = (("n1", "n2", "n3"),)
    assert explore(star, symmetry=True).states == 4         # none to three leaves have the wave
    with pytest.raises(ScheduleError, match="n1 and n2 have different neighbours"):
        explore(line, symmetry=True)


def test_a_stored_trace_keeps_its_topology():
    trace = simulate(System(Server, topology=LINE), seed=1)
    again = Trace.from_json(trace.to_json())
    assert (again.topology, again.digest(), again.shown_as) == (trace.topology, trace.digest(), trace.shown_as)
    with pytest.raises(TraceError, match="different topologies"):
        Lab.recorded(again, system=System(Server, topology=nx.cycle_graph(4)))
    for damaged in (3, {"n0": []}, {"n0": ["n9"]}):
        with pytest.raises(TraceError, match="topology"):
            Trace.from_json(json.dumps({**json.loads(trace.to_json()), "topology": damaged}))
    assert "topology" not in simulate(System(Node), seed=1).to_json()


def test_copied_code_has_the_graph():
    system = System(Server, topology=nx.cycle_graph(5), network=Network(Exponential(4), loss=0.1), name="Ada's",
                    options={"root": "n2"}, eventually=[everybody_is_reached], clients=1, disk=(1, 2))
    lab, names = Lab(system.without("n0"), schedule=[at(3, "crash", node="n4")]), {}
    exec(lab.code(), names)
    assert names["lab"].digest() == lab.digest()
    for unwritable in ({"always": [lambda world: None]}, {"options": {"root": Wave()}}):
        assert System(Server, topology=LINE, **unwritable).code == "system"
