"""The networks of the workshop and of its visible checks."""

from __future__ import annotations

from itertools import combinations, pairwise
from random import Random
from typing import Any

from dslab.sim.case import at
from dslab.sim.topology import Topology, both_ways, read_graph


def network(paths: str) -> Topology:
    """A topology from paths: "0-1-2 1-3" links n0 with n1, n1 with n2, and n1 with n3."""
    links = [link for path in paths.split() for link in pairwise(map(int, path.split("-")))]
    given = {end: [b for a, b in links if a == end] for link in links for end in link}
    return read_graph(both_ways(read_graph(given)))


def machines(groups: str) -> dict[str, list[str]]:
    """Servers on machines: "0,2 1" puts n0 and n2 on A, and n1 on B."""
    return {chr(ord("A") + i): [f"n{n}" for n in group.split(",")] for i, group in enumerate(groups.split())}


CAMPUS = network("0-1-3-5 0-2-4-6 1-2 3-4 5-6")
TOWNS = network("1-2-3-4-5-1 1-0-2 3-0-4 0-5 7-8-9-10-11-7 7-6-8 9-6-10 6-11 2-7 4-10")
FEWEST_CRASHES = [at(5, "crash", node="n2"), at(6, "crash", node="n10")]

# (story, network, schedule)
TREES = [
    ("Two servers share one link.", network("0-1"), []),
    ("Four servers form a line: n0, n1, n2, n3.", network("0-1-2-3"), []),
    ("n0 has two branches. One is n1 alone, and the other is the line n2, n3, n4.", network("1-0-2-3-4"), []),
    ("n0, n1 and n2 form a triangle.", network("0-1-2-0"), []),
    ("n1 has the neighbours n0, n2 and n3. The link from n1 to n3 is slow.", network("0-1-2 1-3"),
     [at(0, "link", source="n1", target="n3", latency=100)]),
    ("n0, n1 and n2 form a triangle. The first message from n0 to n2 is slow.", network("0-1-2-0"),
     [at(0, "delay_next", source="n0", target="n2", latency=60)]),
    ("Seven servers are connected as in the first lab. n6 pauses for a while.", CAMPUS,
     [at(0, "pause", node="n6"), at(200, "resume", node="n6")]),
    # The run ends at 100 seconds, so a timer that outlasts this delay hardly expires at all.
    ("n0, n1 and n2 form a line. The message from n1 to n2 takes 99 seconds.", network("0-1-2"),
     [at(0, "delay_next", source="n1", target="n2", latency=99_000)]),
]

# (story, network, machines)
SPLITS = [
    ("Three servers form a line.", network("0-1-2"), machines("0 1 2")),
    ("Four servers form a ring.", network("0-1-2-3-0"), machines("0 1 2 3")),
    ("Six servers form a ring, and two of them share a machine.", network("0-1-2-3-4-5-0"), machines("0 2 3 1,4 5")),
    ("Four servers form a ring on two machines.", network("0-1-2-3-0"), machines("0,2 1,3")),
    ("Three servers form a triangle.", network("0-1-2-0"), machines("0 1 2")),
    ("Two pairs of servers have no link between them.", network("0-1 2-3"), machines("0 1 2 3")),
    ("Each of six servers has three neighbours.", network("0-1-2-0 3-4-5-3 0-3 1-4 2-5"), machines("0 1 2 3 4 5")),
]


def _random_links(random: Random, servers: int) -> list[tuple[int, int]]:
    density = random.choice((0.3, 0.5, 0.7, 0.85))
    return [link for link in combinations(range(servers), 2) if random.random() < density]


def random_trees(seed: int) -> list[tuple[str, Topology, list[dict[str, Any]]]]:
    """Returns test cases for your spanning tree: connected networks with random delays, which `seed` determines."""
    random = Random(f"trees/{seed}")
    cases = []
    for servers in sorted([3, 4, 5, 6] * 3):
        # A link from each server to an earlier one keeps the network connected.
        backbone = [(random.randrange(server), server) for server in range(1, servers)]
        links = sorted({*backbone, *_random_links(random, servers)})
        graph = network(" ".join(f"{a}-{b}" for a, b in links))
        delays = [at(0, "link", source=source, target=target, latency=[1, random.choice((5, 80, 400))])
                  for source in graph for target in graph[source]]
        named_links = ", ".join(f"n{a}–n{b}" for a, b in links)
        cases.append((f"The links are {named_links}, and messages have random delays.", graph, delays))
    return cases


def random_splits(seed: int) -> list[tuple[str, Topology, dict[str, list[str]]]]:
    """Returns test cases for your function that splits a network, smallest first. `seed` determines them."""
    random = Random(f"splits/{seed}")
    cases = []
    for servers in sorted([2, *[3, 4, 5, 6, 7, 8] * 8]):
        links = _random_links(random, servers)
        neighbours = {server: [b for a, b in links if a == server] for server in range(servers)}
        graph = read_graph(both_ways(read_graph(neighbours)))
        machine_count = random.choice((servers, random.randint(1, servers)))
        shuffled = random.sample(list(graph), servers)
        groups = {chr(ord("A") + index): shuffled[index::machine_count] for index in range(machine_count)}
        cases.append(("The check generated this network.", graph, groups))
    return cases
