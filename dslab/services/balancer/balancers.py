"""Chooses between HAProxy and the stand-in, and gives both the same interface."""

from __future__ import annotations

import asyncio
import os
import time
from collections.abc import Awaitable, Callable, Mapping
from contextlib import ExitStack
from functools import partial
from typing import NamedTuple

from dslab.services import confined
from dslab.services.balancer.configuration import ConfigurationError, lines_of, prepared
from dslab.services.balancer.fallback import StandIn

from .haproxy import Plain, addresses, first_alert, start_haproxy
from .network import Network

_CHECK_SECONDS, _REPLY_SECONDS = 20, 5


class Balancer(NamedTuple):
    """A balancer that has been started.

    Attributes:
        port: where the clients come.
        statistics: gives the reply to `show stat`; "" if none comes.
        complaint: says why it has ended; "" while it runs.
    """

    port: int
    statistics: Callable[[], Awaitable[str]]
    complaint: Callable[[], str]


def uses_haproxy() -> bool:
    """Whether trials run on HAProxy. Points are never given with the stand-in."""
    if confined.required() or (os.name == "posix" and confined.find("haproxy") is not None):
        return True
    confined.check_stand_in_allowed("HAProxy", "Install it, or correct DSLAB_HAPROXY")
    return False


def start_balancer(configuration: str, network: Network, ports: Mapping[str, int], stack: ExitStack, *,
                   checked: bool) -> Balancer:
    """Starts a balancer that ends with `stack`. `haproxy -c` comes first, unless the text is `checked` already.

    Raises:
        ConfigurationError: the balancer refuses the configuration.
    """
    text = prepared(configuration)
    if not any(line.words[0] == "bind" for line in lines_of(text)):
        raise ConfigurationError('No client can connect, because the line `bind "$SHOP"` is missing from `frontend`.')
    shop = stack.enter_context(network.listen())
    port = shop.getsockname()[1]
    if not uses_haproxy():
        stand_in = StandIn(text, addresses(ports), shop)
        stack.callback(stand_in.stop)
        return Balancer(port, partial(asyncio.to_thread, stand_in.command, "show stat"), lambda: "")
    with shop, network.listen() as stats:
        if not checked and _exit_status(check := start_haproxy("-c", text, network, [shop, stats], ports, stack)):
            raise ConfigurationError(first_alert(check.output(), text))
        process = start_haproxy("-db", text, network, [shop, stats], ports, stack)
        return Balancer(port, partial(network.ask, stats.getsockname()[1], "show stat\n", _REPLY_SECONDS),
                        lambda: "" if process.poll() is None else first_alert(process.output(), text))


def _exit_status(process: Plain | confined.Process) -> int:
    for _ in range(_CHECK_SECONDS * 100):
        if (status := process.poll()) is not None:
            return status
        time.sleep(0.01)
    raise confined.MachineError("HAProxy did not finish reading the configuration. Close some programs and try again.")
