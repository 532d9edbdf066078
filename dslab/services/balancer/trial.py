"""A scenario, here called a trial: clients visit three servers through a balancer, while a server suffers a fault."""

from __future__ import annotations

import asyncio
import itertools
import math
import re
import time
from collections.abc import Coroutine, Iterator
from contextlib import ExitStack
from random import Random
from typing import Any

from dslab.services.balancer.configuration import ConfigurationError

from .balancers import start_balancer
from .network import Network
from .record import DEADLINE, TAKES, Record, Sample, Try
from .servers import SERVERS, Server, StalledError
from .statistics import Belief, beliefs
from .web_server import HOST, signature

FAULT_AT = 1.0
_MOMENT = 0.1
_HOPELESS = 3  # seconds by which clients are overdue; catching up would make the next ones later still
_CROWD = 12  # clients that come together with a fault; any rule that shares the load sends one to each server
_REPLY = re.compile(r"HTTP/1\.\d (\d{3})(?:.*\r\n\r\n(\w+) late (\d{1,6})$)?", re.DOTALL | re.ASCII)


def arrivals(rate: float) -> Iterator[float]:
    """Random times without end, the same in every trial. Each second has the same number of them."""
    random = Random(1)
    for second in itertools.count():
        yield from sorted(second + random.random() for _ in range(round(rate)))


class Trial:
    """Starts the servers, which end with `stack`. Then come `start_balancer`, `ready` and `run`."""

    def __init__(self, record: Record, network: Network, stack: ExitStack) -> None:
        self._record, self._plan, self._network, self._stack = record, record.plan, network, stack
        record.faults = {name: (fault, 0) for fault, name in self._plan.faults if fault == "slow"}
        self._servers = {name: Server(self._network, self._plan.slow if name in record.faults else TAKES, stack)
                         for name in SERVERS}
        self._orders = itertools.count(1)
        self._group = asyncio.TaskGroup()
        self._tasks: list[asyncio.Task[Any]] = []
        self._first_tries: list[asyncio.Task[bool]] = []
        self._began, self._last_client = 0.0, math.inf if self._plan.worst_case else self._plan.seconds

    def start_balancer(self, *, checked: bool) -> None:
        """Waits for the servers first, so that they pass their first health check."""
        ports = {name: server.port for name, server in self._servers.items()}
        self._addresses = {name: f"{HOST}:{port}" for name, port in ports.items()}
        self._balancer = start_balancer(self._plan.configuration, self._network, ports, self._stack, checked=checked)

    async def ready(self) -> None:
        """Returns when the balancer answers."""
        self._record.samples.append(Sample(0, await self._beliefs()))

    async def run(self) -> None:
        """Fills the record, and returns when the clients are done."""
        self._began = time.perf_counter()
        async with self._group:
            sampling = self._group.create_task(self._keep_sampling())
            self._start(self._cause_faults())
            for at in arrivals(self._plan.rate):
                await self._sleep_until(at)
                if at >= self._last_client:
                    break
                if self._plan.worst_case and self._now() - at > _HOPELESS:
                    raise StalledError("This computer is too busy to send the requests. Close some programs.")
                self._client_comes()
            await asyncio.wait(self._first_tries if self._plan.worst_case else self._tasks)
            for task in [sampling, *self._tasks]:
                task.cancel()
        await self._sample()

    def _start(self, work: Coroutine[Any, Any, Any]) -> asyncio.Task[Any]:
        self._tasks.append(self._group.create_task(work))
        return self._tasks[-1]

    def _now(self) -> float:
        return time.perf_counter() - self._began

    def _stalled(self, seconds: float) -> None:
        self._record.stall = max(self._record.stall, seconds)

    async def _sleep_until(self, at: float) -> None:
        if at > self._now():  # clients that are overdue come together, so a busy machine does not lower the load
            await asyncio.sleep(at - self._now())
        self._stalled(self._now() - at)

    # ---- clients

    def _client_comes(self) -> None:
        came = self._now()
        self._first_tries.append(first := self._start(self._try(came, 1)))
        self._start(self._ask_again(came, first))

    async def _ask_again(self, came: float, first: asyncio.Task[bool]) -> None:
        if not await first:
            await self._sleep_until(came + self._plan.patience)
            await self._try(came, 2)

    async def _try(self, came: float, number: int) -> bool:
        path, sent = f"/order/{next(self._orders)}", self._now()
        reply = _REPLY.match(await self._network.get(self._balancer.port, path, self._plan.patience))
        status, signed, late = reply.groups("") if reply else ("0", "", "")
        signers = (name for name, server in self._servers.items() if signature(server.key, path) == signed)
        if server := next(signers, "") if status == "200" else "":
            self._stalled(int(late) / 1000)
        self._record.tries.append(Try(came, number, sent, self._now(), int(status), server))
        return bool(server)

    # ---- statistics

    async def _beliefs(self) -> dict[str, Belief]:
        for _ in range(3):  # the whole machine may have been asleep during an attempt
            if table := await self._balancer.statistics():
                return beliefs(table, self._addresses)
            await asyncio.sleep(_MOMENT)
        if said := self._balancer.complaint():
            raise ConfigurationError(said)
        raise StalledError("The load balancer has stopped responding. Close some programs and try again.")

    async def _sample(self) -> None:
        at = self._now()
        self._record.samples.append(Sample(at, await self._beliefs()))
        self._stalled(self._now() - at)

    async def _keep_sampling(self) -> None:
        while True:
            await self._sleep_until(self._now() + self._plan.sample_every)
            await self._sample()

    # ---- faults

    async def _cause_faults(self) -> None:
        for fault, name in self._plan.faults:
            if fault == "slow":
                self._last_client = self._plan.seconds
            elif self._plan.worst_case:
                await self._worst_case(fault, name)
            else:
                await asyncio.sleep(FAULT_AT - self._now())
                await self._cause(fault, name)

    async def _cause(self, fault: str, name: str) -> float:
        await self._servers[name].suffer(fault)
        self._record.faults[name] = fault, (at := self._now())
        return at

    async def _worst_case(self, fault: str, name: str) -> None:
        await self._sleep_until(FAULT_AT / 2)
        while len(self._record.tries) < _CROWD:  # too few to tell which servers are in use
            await asyncio.sleep(_MOMENT)
        if (used := {one.server for one in self._record.tries if one.server}) and name not in used:
            name = min(used)
        checked, latest = self._start(self._servers[name].next_check()), self._now() + DEADLINE
        while not checked.done() and self._now() < latest and self._may_get_page_checks(name):
            await asyncio.wait([checked], timeout=_MOMENT)
        at = await self._cause(fault, name)
        self._last_client = at + self._plan.seconds
        for _ in range(_CROWD):
            self._client_comes()
        checked_again = self._start(self._servers[name].next_check()) if fault == "drain" else None
        await self._sleep_until(at + DEADLINE)
        self._record.checked_while_draining = bool(checked_again and checked_again.done())
        await self._sample()

    def _may_get_page_checks(self, name: str) -> bool:
        belief = self._record.samples[-1].servers.get(name, Belief())
        return belief.status.startswith("UP") and belief.check != "L4OK"
