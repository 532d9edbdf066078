"""Payments for the banks."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, System

from .protocol import Bank


def busy_day(seed: int, nodes: int = 3, payments: int = 12) -> dict[str, Any]:
    """Returns a dict of keyword arguments for `cluster` that describes a run with random payments between banks.

    One or two banks start a snapshot during the run. `nodes` is the number of banks, `payments` is the number of
    payments, and `seed` determines the random choices.
    """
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
    """Returns a system of `nodes` banks that run the class `server` and pay each other without taking a snapshot.

    The option `payments` lists the payments, each as (time in ms, payer, receiver, amount).
    """
    return System(server, nodes, network=Network(latency=100, fifo=True), options={"starts": (), **options})
