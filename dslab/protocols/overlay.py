"""Places the servers of an overlay network, Chord or Kademlia, in the space of identifiers."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from dslab.sim import FrozenDict, FrozenList, NodeError

from .identifiers import identifier


def place_servers(nodes: int, bits: int, positions: Sequence[int] | None, absent: Collection[str],
                  complaint: str = "") -> dict[str, Any]:
    """The options that tell n1 to nN where all stand: `bits`, `founder`, `members`, `places` and perhaps `positions`.

    Args:
        nodes: how many servers, those included that are absent.
        bits: identifiers are below 2**bits.
        positions: identifiers of n1, n2, ... in this order; None for the hashes of the names.
        absent: names of servers that join later.
        complaint: the protocol's own words for a position that is out of range or taken.

    Raises:
        NodeError: a position is out of range or taken, or there are more or fewer positions than servers.
    """
    names = [f"n{i}" for i in range(1, nodes + 1)]
    if positions is not None and len(positions) != nodes:
        raise NodeError(f"positions must have one identifier per server: expected {nodes}, got {len(positions)}")
    placed = dict(zip(names, positions)) if positions else {name: identifier(name, bits) for name in names}
    for name, position in placed.items():
        if not 0 <= position < 1 << bits:
            raise NodeError(complaint or f"{name}'s position must be from 0 to 2**{bits} - 1, not {position}")
    if len(set(placed.values())) < nodes:
        raise NodeError(complaint or f"two of the {nodes} servers have the same position; change positions or use more "
                                     "bits")
    present = [name for name in names if name not in absent]
    members = sorted(present, key=placed.__getitem__)
    options = {"bits": bits, "founder": present[0] if present else None, "members": FrozenList(members),
               "places": FrozenList(placed[name] for name in members)}
    return {**options, "positions": FrozenDict(placed)} if positions else options


def spread_evenly(nodes: int) -> dict[str, Any]:
    """The `bits` and `positions` of a small space of identifiers, in which a drawing has room for every server."""
    bits = max(6, nodes.bit_length())
    return {"bits": bits, "positions": tuple(place * 2 ** bits // nodes + 1 for place in range(nodes))}
