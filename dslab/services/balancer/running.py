"""Runs trials side by side. They get a thread of their own, because a notebook's main thread has an event loop."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing

from dslab.services.confined import MachineError
from dslab.services.limits import allow_open_files

from .network import Network
from .record import Plan, Record
from .trial import Trial

_WATCH_EVERY = 0.4
_OPEN_FILES = 4096  # with the stand-in, each waiting client needs three


def run_trials(plans: Sequence[Plan], watch: Callable[[list[Record]], None] | None = None) -> list[Record]:
    """What happened in each trial. Nothing is left running afterwards, also after an interrupt.

    Args:
        plans: each gets a balancer and three servers of its own.
        watch: is called again and again with the records so far.

    Raises:
        ConfigurationError: the balancer refuses a configuration.
        MachineError: this machine can't run the trials.
    """
    allow_open_files(_OPEN_FILES)
    records, interrupted = [Record(plan) for plan in plans], threading.Event()
    with ThreadPoolExecutor(1) as pool:
        try:
            work = pool.submit(_run, records, interrupted)
            while not wait([work], _WATCH_EVERY).done:
                if watch and all(record.samples for record in records):
                    watch(records)
        finally:
            interrupted.set()
    work.result()
    return records


def _run(records: list[Record], interrupted: threading.Event) -> None:
    try:
        with ExitStack() as stack:
            network = stack.enter_context(closing(Network()))
            trials = [Trial(record, network, stack) for record in records]
            texts = [record.plan.configuration for record in records]
            for number, trial in enumerate(trials):
                trial.start_balancer(checked=texts[number] in texts[:number])
            asyncio.run(_side_by_side(trials, interrupted))
    except OSError as error:
        raise MachineError(f"This computer cannot start the servers ({error}). Close some programs.") from None
    except ExceptionGroup as group:
        raise _first(group) from None


def _first(error: Exception) -> Exception:
    return _first(error.exceptions[0]) if isinstance(error, ExceptionGroup) else error


async def _side_by_side(trials: list[Trial], interrupted: threading.Event) -> None:
    for trial in trials:
        await trial.ready()
    async with asyncio.TaskGroup() as group:
        running = {group.create_task(trial.run()) for trial in trials}
        while running and not interrupted.is_set():
            _, running = await asyncio.wait(running, timeout=0.1)
        for task in running:
            task.cancel()
