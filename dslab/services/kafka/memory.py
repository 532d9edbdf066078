"""How many brokers this machine has room for."""

from __future__ import annotations

from dslab.common.memory import free_bytes

BROKER_BYTES = 300_000_000  # a broker takes about two thirds of this; the rest is for its clients


def room_for_brokers() -> int:
    """Three, or one if memory is short."""
    return 3 if free_bytes() >= 3 * BROKER_BYTES else 1
