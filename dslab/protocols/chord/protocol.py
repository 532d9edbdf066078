"""Chord: servers on a circle find a key's owner in few hops; this store can lose a write while several servers join.

The file to read beside the paper is chord/ring.py: lookup with fingers, join, stabilize and notify. It is built on
tables.py and failures.py. On top of it stand lookup.py (lookups in progress), store.py (keys) and, here, the server.

Source: I. Stoica, R. Morris, D. Liben-Nowell, D. Karger, M. Kaashoek, F. Dabek, H. Balakrishnan, "Chord", IEEE/ACM
Transactions on Networking 11(1), 2003 ("the paper"), with its successor lists (section IV-E.3). Three rules are those
of P. Zave, "Reasoning about Identifier Spaces: How to Make Chord Correct", IEEE Transactions on Software Engineering
43(12), 2017: who joins takes over a whole successor list before anybody hears of it; a new successor is adopted only
when it has answered; a list holds no server twice and not its owner. What goes wrong without them is in
chord/variants.py.

The owner of a key is the first server at or after it on the circle of identifiers, and fingers lead there.
A key is kept by its owner and by the next servers of its list. Left out: partitions (two halves that have forgotten
each other stay two rings), as many failures at once as there are entries in a list, and reads that are linearizable:
an answered write survives `copies` - 1 failures, but two that write one key may overtake each other, and a write may be
overtaken by the value before it while several servers join side by side and hand the key on (about one storm in 700).
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Network, System
from dslab.sim.commands import WRITE_AND_READ, Commands

from ..identifiers import identifier, owned  # noqa: F401
from ..overlay import place_servers
from .lookup import Router  # noqa: F401
from .properties import EVENTUALLY, ROUNDS, lookups_find_the_owner, mends_within, successors_in_order
from .store import Fetch, Fetched, Keep, Kept, Leaving, Refused, Storage, Store, Stored  # noqa: F401
from .tables import PERIOD

LATENCY = (5, 15)       # ms one way
JUDGED = 64             # servers; larger rings run without properties

ALWAYS = (successors_in_order, lookups_find_the_owner, *mends_within(ROUNDS * PERIOD))
COMMANDS = Commands(*WRITE_AND_READ, "#<number 54>")


class Server(Storage):
    """A Chord server, which maintains the ring, answers lookups and stores keys."""

    shows: tuple[str, ...] = ("position", "bits", "metric", "predecessor", "successors", "list_length", "fingers",
                              "keys", "lookups")
    shown_as = ("hash_ring",)


@copyable(last="clients")
def cluster(nodes=8, *, absent=(), joined=True, bits=None, positions=None, server=Server, clients=1, latency=LATENCY,
            disk=0, **options):
    """Returns a Chord ring of servers n1, n2, and so on.

    Args:
        nodes, clients: the number of servers, including absent ones, and the number of clients.
        absent: the names of the servers that join later. The first of the other servers creates the ring.
        joined: whether the servers start with correct tables. If False, all but one join when the run starts.
        bits: the length of an identifier, from 1 to 160. The default is 16, or 32 for a large ring.
        positions: distinct identifiers for n1, n2, and so on. By default, they are the hashes of the names.
        server: the class that the servers run, which is `Server` or a variant of it.
        latency, disk: the time in ms that a message and a durable write take, each a number or a range (lowest,
            highest).
        options: attributes of the server class, such as list_length=3 (the length of a successor list), copies=3 (the
            number of replicas of a key), or period=None to turn off all periodic repairs.

    Raises:
        NodeError: two servers share a position, or the number of positions differs from the number of servers.
    """
    width = bits or (16 if nodes <= JUDGED else 32)
    inside = {"joined": joined, **place_servers(nodes, width, positions, absent)}
    period = options.get("period", server.period)
    always = ALWAYS if period == PERIOD else ALWAYS[:2] + (mends_within(ROUNDS * period) if period else ())
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=disk,
                  options={**inside, **options}, absent=absent, always=always if nodes <= JUDGED else (),
                  eventually=EVENTUALLY if nodes <= JUDGED else (), name="chord")
