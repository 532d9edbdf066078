"""Calls that meet a slow request or a crash."""

from __future__ import annotations

from typing import Any

from dslab.sim.case import at

from .protocol import CALLER, PRINTER, SERVER, STUB

Schedule = list[dict[str, Any]]

LOCAL = [at(0, "link", source=source, target=target, latency=0)
         for source, target in ((CALLER, STUB), (STUB, CALLER), (SERVER, PRINTER))]


def call(ms: float, command: str) -> dict[str, Any]:
    """Returns a schedule action that makes the caller issue `command`, such as "print A", at the time `ms`.

    If the caller's previous call has not ended by then, the command waits until it has.
    """
    return at(ms, "request", command=command)


def restart(ms: float, node: str) -> Schedule:
    """Returns a list of two schedule actions, which crash `node` at the time `ms` and restart it 10 ms later."""
    return [at(ms, "crash", node=node), at(ms + 10, "restart", node=node)]


def slow(ms: float, source: str, target: str, latency: float) -> dict[str, Any]:
    """Returns a schedule action that delays one message from the node `source` to the node `target`.

    The first such message that is sent after the time `ms` takes `latency` ms to arrive.
    """
    return at(ms, "delay_next", source=source, target=target, latency=latency)


# The request arrives at 50 ms, the page is printed at 110, the id is saved as done at 170, and the reply comes at 220.
PRINT = [*LOCAL, call(0, "print A")]
CALLS_AGAIN = [*LOCAL, call(0, "print A within 250"), at(25, "delay", message=1, by=600), call(300, "print A")]
