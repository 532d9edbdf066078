"""A table spread over nodes by one function from outside: who holds a position of the ring.

Every node knows all points, puts what it is asked to put where the function says, and looks for it there.

Source: D. Karger and others, "Consistent Hashing and Random Trees", STOC 1997; several points per node, and replicas
on distinct hosts as in G. DeCandia and others, "Dynamo", SOSP 2007, sections 4.2 and 4.3. Left out: nodes that come and
go, and disks.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from itertools import combinations, product
from random import Random
from typing import Any

from dslab.protocols.returned import Decision, exactly, small_inputs, specified_by
from dslab.sim import ClientReply, Network, Node, System, message, title, violation
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification
from dslab.sim.staging import Staging

BITS = 8                         # positions are 0 to 255, so that one can count
COPIES = {5: 2, 7: 4}            # by the number of nodes; 3 otherwise
LATENCY = (5, 15)                # ms, one way
POINTS = {                       # by the number of nodes: the points of n1, n2, ...
    3: ((40, 210), (90,), (150,)),
    4: ((75, 220), (0, 180), (110,), (140, 255)),                # both ends are taken
    5: ((20, 130), (60, 240), (95,), (160,), (200,)),
    6: ((10, 120), (35, 140), (70, 215), (100, 180), (160, 230), (195, 245)),
    7: ((20, 170), (15, 150), (55,), (90, 200), (110,), (125, 240), (225,)),
    8: ((5, 130), (12, 140), (50, 180), (58, 190), (95, 215), (103,), (225, 80), (235, 250)),
}
HOSTS = {                        # two or three nodes share a host, and some neighbours on the ring do; not of 3 nodes
    3: ("a", "b", "c"),
    4: ("a", "b", "a", "b"),
    5: ("a", "b", "a", "c", "c"),
    6: ("a", "a", "b", "c", "b", "c"),
    7: ("a", "a", "b", "c", "b", "c", "c"),
    8: ("a", "a", "b", "b", "c", "c", "d", "d"),
}
COMMANDS = Commands(*WRITE_AND_READ, "#<number 5>=<value a>", "#<number 5>")


@message
class Put:
    """{source} sends {target} a replica of {key}."""

    key: str
    value: object
    client: str
    number: int


@message
class Kept:
    """{source} has stored its replica."""

    client: str
    number: int


@message
class Get:
    """{source} asks {target} for {key}."""

    key: str
    client: str
    number: int


@message
class Got:
    """{source} replies with {value}."""

    value: object
    client: str
    number: int


def position_of(key, bits=BITS):
    """Hashes `key`, and returns the resulting position on a ring of 2**bits positions.

    A key such as "#200" is not hashed, but is placed directly at position 200.
    """
    if key.startswith("#"):
        return int(key[1:]) % 2**bits
    return int.from_bytes(hashlib.sha1(key.encode()).digest(), "big") % 2**bits


def clockwise(points, position):
    """Returns a list of the nodes in the order in which you first meet them, going clockwise from `position`.

    `points` lists the points on the ring as (position, node) pairs. Each node appears only once in the result.
    """
    met = sorted(points, key=lambda point: (point[0] - position) % 2**BITS)
    return list(dict.fromkeys(node for _, node in met))


class Server(Node):
    """Puts a key on the nodes that `place` names and asks these for it."""

    named_in_task = ()
    shows = ("bits", "tokens", "host", "copies", "keys", "table", "placed")
    shown_as = ("hash_ring",)
    bits, copies = BITS, 1
    points: tuple[tuple[int, str], ...] = ()  # ((position, node), ...), sorted
    hosts: tuple[tuple[str, str], ...] = ()   # ((node, host), ...); a node that is not named is a host of its own

    def on_start(self):
        self.tokens = [point for point, node in self.points if node == self.id]
        self.host = dict(self.hosts).get(self.id, self.id)
        self.table, self.keys = {}, []
        self.placed = {}         # position, as text -> the nodes that this one put it on
        self.missing = {}        # (client, number) -> who has not said yet that it keeps its replica
        self.values = {}         # (client, number) -> the value that was put

    def place(self, position):
        """The nodes that hold a position, in order."""
        return clockwise(self.points, position)[:1]

    def on_client_request(self, sender, m):
        key, put, value = m.command.partition("=")
        position = position_of(key, self.bits)
        nodes = self.placed[str(position)] = self.place(position)
        request = sender, m.number
        if not put:
            for node in nodes:
                self.send(node, Get(key, *request))
            return
        self.missing[request], self.values[request] = list(nodes), value
        for node in nodes:
            self.send(node, Put(key, value, *request))

    def on_put(self, sender, m):
        self.table[m.key] = m.value
        self.keys = sorted({position_of(key, self.bits) for key in self.table})
        self.send(sender, Kept(m.client, m.number))

    def on_kept(self, sender, m):
        missing = self.missing.get((m.client, m.number), [])
        if sender in missing:
            missing.remove(sender)
            if not missing:
                self.send(m.client, ClientReply(m.number, True, self.values[m.client, m.number]))

    def on_get(self, sender, m):
        self.send(sender, Got(self.table.get(m.key), m.client, m.number))

    def on_got(self, sender, m):
        self.send(m.client, ClientReply(m.number, True, m.value))


@title("Every key is with its owner, unless lost")
def owned(world):
    """A key belongs to the node with the first point at or after the key's position, going clockwise."""
    server = world.changed
    points = [(point, node.id) for node in world.servers for point in getattr(node, "tokens", ())]
    for position in getattr(server, "keys", None) or ():
        owner = clockwise(points, position)[0]
        if owner != server.id:
            point = min((p for p, node in points if node == owner), key=lambda p: (p - position) % 2**BITS)
            return violation(f"{server.id} stores the key at position {position}, but the first point clockwise from "
                             f"there is {point}, which belongs to "
                             f"{owner}", nodes=[server.id, owner], expected=owner, found=server.id)
    return None


def _placements(world):
    for position, nodes in (getattr(world.changed, "placed", None) or {}).items():
        yield int(position), nodes


@title("Replicas are on different hosts")
def on_different_hosts(world):
    """Two replicas of a key are never on the same host."""
    for position, nodes in _placements(world):
        hosts = [world.nodes[node].host for node in nodes]
        for index, host in enumerate(hosts):
            if host in hosts[:index]:
                twin = nodes[hosts.index(host)]
                both = f"on {twin} and {nodes[index]}, which are both on host {host}"
                both = both if twin != nodes[index] else f"twice on {twin}"
                return violation(f"the key at position {position} is stored {both}", nodes=[twin, nodes[index]],
                                 expected="different hosts", found=host)
    return None


@title("There are enough replicas")
def enough_copies(world):
    """A key has as many replicas as requested, or one per host if there are fewer hosts."""
    hosts = len({server.host for server in world.servers if hasattr(server, "host")})
    for position, nodes in _placements(world):
        wanted = min(world.changed.copies, hosts)
        if len(nodes) != wanted:
            return violation(f"the number of replicas of the key at position {position} is {len(nodes)} instead of "
                             f"{wanted}",
                             nodes=nodes, expected=f"{wanted} replicas", found=f"{len(nodes)}")
    return None


@title("Replicas are the next ones")
def nearest_copies(world):
    """The replicas of a key are on the next nodes clockwise, in that order. A node is skipped if its host has one."""
    points = [(point, node.id) for node in world.servers for point in getattr(node, "tokens", ())]
    for position, nodes in _placements(world):
        wanted: dict[str, str] = {}
        for node in clockwise(points, position):
            wanted.setdefault(world.nodes[node].host, node)
        right = list(wanted.values())[:world.changed.copies]
        if list(nodes) != right:
            return violation(f"the key at position {position} is stored on {', '.join(nodes)}, but the next nodes on "
                             "different hosts are "
                             f"{', '.join(right)}", nodes=nodes, expected=", ".join(right), found=", ".join(nodes))
    return None


def _small_owners() -> Iterator[tuple[Any, ...]]:
    """Yields rings of up to four points, with a key on each point and on both sides of it."""
    for size in range(1, 5):
        for places, position in product(combinations((0, 100, 101, 255), size), (0, 1, 99, 100, 101, 102, 254, 255)):
            points = list(zip(places, ("n2", "n1", "n2", "n3")))
            yield f"A key lies at position {position}.", (points, position), clockwise(points, position)[0]


def _allowed_owner(points: list[tuple[int, str]], position: int) -> Condition:
    return exactly(clockwise(points, position)[0])


def _allowed_copies(points: list[tuple[int, str]], hosts: dict[str, str], position: int, copies: int) -> Condition:
    met = clockwise(points, position)
    their_hosts = [hosts[node] for node in met]
    expected = [met[their_hosts.index(host)] for host in dict.fromkeys(their_hosts)][:copies]
    return Condition([expected, tuple(expected)].__contains__, repr(expected))


def _small_copies() -> Iterator[tuple[Any, ...]]:
    """Yields each way in which up to three servers can share hosts, with one to four replicas."""
    for layout in "a", "aa", "ab", "aaa", "aab", "aba", "abb", "abc":
        hosts = dict(zip(("n1", "n2", "n3"), layout))
        points = [point for point in ((0, "n2"), (100, "n1"), (200, "n2"), (255, "n3")) if point[1] in hosts]
        for copies, position in product(range(1, 5), (0, 100, 101, 255)):
            arguments = points, hosts, position, copies
            yield f"A key lies at position {position}.", arguments, _allowed_copies(*arguments)


@small_inputs(_small_owners, decision=Decision(_allowed_owner))
def owning(answer, nodes=5, *, clients=1):
    """Returns a hash table without replication that calls your function to find each key's owner.

    Args:
        answer: called as answer(points, position) with the ring's sorted (position, node) pairs and the key's position.
            Your function must return the name of the node that owns the key.
        nodes: the number of servers, from 3 to 8.
        clients: the number of clients.
    """

    class Placer(Server):
        """Asks the function for the one node."""

        caption = ("{#keys=1?}stores {table} as key {keys}", "stores keys {keys}")
        tint = "{table.-1}"
        staging = Staging(
            labels={"Put": "put {key}", "Kept": "stored", "Get": "get {key}", "Got": ("{value}", "not found")},
            tints={"Put": "{value}", "Got": "{value}", "ClientReply": "{result}"},
        )

        def place(self, position):
            node = answer(list(self.points), position)
            _check(answer, [node], self.points, f"the name of a node. For position {position} it returned {node!r}")
            return [node]

    return _system(Placer, nodes, clients, (owned,), f"owning({answer.__name__}, {nodes})")


def _draw_copies(random: Random) -> tuple[list[tuple[int, str]], dict[str, str], int, int]:
    places = sorted(random.sample([0, 255, *range(10, 250, 15)], random.randint(1, 9)))
    points = [(place, random.choice(("n1", "n2", "n3", "n4", "n5", "n10"))) for place in places]
    servers = sorted({server for _, server in points})
    hosts = {server: random.choice("abcde") for server in servers}
    position = (random.choice(places) + random.choice((-1, 0, 1))) % 2**BITS
    copies = random.randint(1, 5)
    return points, hosts, position, copies


def _copies_harm(points: list[tuple[int, str]], hosts: dict[str, str], position: int, copies: int, found: Any) -> str:
    used_hosts = [hosts[server] for server in found]
    if shared := [host for host in used_hosts if used_hosts.count(host) > 1]:
        return f"If host {shared[0]} fails, the key loses several replicas at once."
    return ""


@specified_by(Specification(_draw_copies, _allowed_copies, draws=60, harm=_copies_harm))
@small_inputs(_small_copies, decision=Decision(_allowed_copies))
def copying(answer, nodes=6, *, clients=1):
    """Returns a replicated hash table that calls your function to place the replicas on different hosts.

    Args:
        answer: called as answer(points, hosts, position, copies) with the ring's sorted (position, node) pairs, a dict
            of each node's host, the key's position and the number of replicas. Your function must return a list of node
            names.
        nodes: the number of servers, from 3 to 8. A key has two replicas with 5 servers, four with 7, and otherwise
            three.
        clients: the number of clients.
    """

    class Placer(Server):
        """Asks the function for the nodes."""

        def place(self, position):
            found = answer(list(self.points), dict(self.hosts), position, self.copies)
            _check(answer, found, self.points, f"a list of node names. For position {position} it returned {found!r}")
            return list(found)

    return _system(Placer, nodes, clients, SPREAD, f"copying({answer.__name__}, {nodes})")


def owned_by_ring(nodes=5, *, clients=1):
    """Returns a hash table with `nodes` servers and `clients` clients that stores each key only on its owner."""
    return _system(Server, nodes, clients, (owned,), f"owned_by_ring({nodes}, clients={clients})")


def copied(nodes=6, *, clients=1):
    """Returns a hash table with `nodes` servers and `clients` clients that places replicas on different hosts."""
    return _system(Spread, nodes, clients, SPREAD, f"copied({nodes}, clients={clients})")


class Spread(Server):
    """Replicas on the next nodes of different hosts."""

    def place(self, position):
        chosen: dict[str, str] = {}
        hosts = dict(self.hosts)
        for node in clockwise(self.points, position):
            chosen.setdefault(hosts[node], node)
        return list(chosen.values())[:self.copies]


class SpreadsByPoint(Server):
    """Belief: the next three points are three replicas. Left out: points of a host that has one already are passed."""

    catalogue = "S15"

    def place(self, position):
        return clockwise(self.points, position)[:self.copies]


def _check(answer, found, points, wanted):
    names = {node for _, node in points}
    if not isinstance(found, (list, tuple)) or not all(isinstance(node, str) and node in names for node in found):
        raise TypeError(f"{answer.__name__} must return {wanted}")


def _system(server, nodes, clients, always, code):
    points = sorted((point, f"n{i}") for i, mine in enumerate(POINTS[nodes], 1) for point in mine)
    options: dict[str, object] = {"points": tuple(points)}
    if nodes in HOSTS and always is SPREAD:
        options["hosts"] = tuple((f"n{i}", host) for i, host in enumerate(HOSTS[nodes], 1))
        options["copies"] = COPIES.get(nodes, 3)
    return System(server, nodes, clients=clients, network=Network(latency=LATENCY), options=options, always=always,
                  name="ring of points", code=f"placement_steps.{code}",
                  imports="from dslab.protocols.consistent_hashing import placement_steps")


def by_point(nodes=6, *, clients=1):
    """Returns a distributed hash table that puts a key's replicas on the next servers clockwise, ignoring their hosts.

    The table has `nodes` servers and `clients` clients. With the default of six servers, each key has three replicas.
    """
    return _system(SpreadsByPoint, nodes, clients, SPREAD, f"by_point({nodes}, clients={clients})")


SPREAD = on_different_hosts, enough_copies, nearest_copies
