"""Places, pictures and sentences for a topology."""

from __future__ import annotations

import math
from itertools import combinations
from xml.etree import ElementTree

import networkx as nx
import pytest

from dslab import simulate
from dslab.protocols import flooding
from dslab.sim.case import at
from dslab.view.narrate import narrate
from dslab.view.places import graph_places
from dslab.view.scene import read, scene_at
from dslab.view.still.picture import cluster
from dslab.view.svg import MARK

LINE, RING = nx.path_graph(5), nx.cycle_graph(5)
CUT = at(99, "cut", source="n1", target="n2")


@pytest.mark.parametrize("graph", [LINE, nx.empty_graph(1), nx.path_graph(2), nx.empty_graph(4), nx.star_graph(7),
                                   nx.grid_2d_graph(4, 3), nx.barbell_graph(4, 1), nx.cycle_graph(5, nx.DiGraph)])
def test_servers_stand_apart_and_each_link_is_drawn_once(graph):
    trace = simulate(flooding.cluster(graph), seed=1)
    places = graph_places(trace.topology).values()
    assert all(0 <= value <= 1 for place in places for value in place)
    assert all(math.dist(a, b) > 0.1 for a, b in combinations(places, 2))
    picture = ElementTree.fromstring(f"<g>{cluster(read(trace), scene_at(read(trace), 0), 0, frozenset())}</g>")
    assert sum(one.get("d").count("L") for one in picture.iter() if one.get("stroke") == MARK) == len(graph.edges)


@pytest.mark.parametrize(("graph", "action", "words"), [
    (LINE, at(99, "crash", node="n2"), "n3 and n4 are cut off"),
    (RING, at(99, "crash", node="n2"), "All running servers are connected"),
    (LINE, at(99, "partition", groups=[["n2"], ["n0", "n1", "n3", "n4"]]), "split into three groups"),
    (LINE, CUT, "There is no path from n0 to n2"),
    (RING, CUT, "All running servers are connected"),
    (nx.path_graph(3, nx.DiGraph), at(99, "heal"), "There is no path from n1 to n0"),
])
def test_a_fault_is_told_by_what_it_does_to_the_graph(graph, action, words):
    reading = read(simulate(flooding.cluster(graph), seed=1, schedule=[action]))
    assert words in narrate(reading)[len(reading.events) - 1][1]
    assert "n2" not in scene_at(reading, 0).reach("n0")
