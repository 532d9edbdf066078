"""Payments for the banks."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, System

from .protocol import Bank


def busy_day(seed: int, nodes: int = 3, payments: int = 12) -> dict[str, Any]:
    """Arguments of `cluster`: random payments on uneven links, while one or two banks start the snapshot."""
    random = Random(f"banks/{seed}")
    banks = [f"n{number}" for number in range(1, nodes + 1)]
    return {
        "latency": (20, 200),
        "payments": tuple((random.randint(1, 500), *random.sample(banks, 2), 5 * random.randint(1, 12))
                          for _ in range(payments)),
        "starts": tuple((random.randint(100, 300), bank) for bank in random.sample(banks, random.randint(1, 2))),
    }


@copyable()
def paying(nodes: int = 3, *, server: type[Bank] = Bank, **options: Any) -> System:
    """Returns a system of banks that make the payments in the option `payments`, without taking a snapshot."""
    return System(server, nodes, network=Network(latency=100, fifo=True), options={"starts": (), **options})
