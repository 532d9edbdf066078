"""The cluster that the cells of a notebook, or the checks of a grader's worker, share. It starts when it is needed.

It takes too long to start one for each hand-in. An answer reaches it only through `relay`, within its own run.
"""

from __future__ import annotations

import atexit
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from dslab.common.memory import free_bytes
from dslab.lessons.clusters.installed import why_missing
from dslab.services import confined, idle
from dslab.services.kafka import Brokers, Mock, ServiceError, kafka, standin
from dslab.services.kafka.brokers import require_client
from dslab.services.kafka.memory import BROKER_BYTES
from dslab.sim import DslabError
from dslab.widgets.note import show_note

MOST_RUNS = 200  # on one cluster, which remembers every group and transaction

_stack, _in_use = ExitStack(), threading.Lock()
_running: Brokers | None = None
_runs = 0


@atexit.register
def stop() -> None:
    """Ends the cluster. The next lab starts a new one."""
    global _running, _runs
    _running, _runs = None, 0
    _stack.close()


def brokers_here() -> tuple[int, str]:
    """How many real brokers a lab gets: 3, 1 or 0; and why not three. It fetches the jars if they are missing."""
    if why := why_missing("kafka"):
        confined.check_stand_in_allowed("Kafka", why)
        return 0, why
    have = len(_running.members) if _running else 0
    room = have + free_bytes() // BROKER_BYTES
    if room >= 3 or confined.required():
        return 3, ""
    why = (
        f"Three brokers need {3 * BROKER_BYTES / 1e9:g} GB of free memory; close some programs and other notebooks, "
        "and run the cell again"
    )
    confined.check_stand_in_allowed("Kafka", why)
    return min(1, room), why


def say_if_standin() -> None:
    """The note is not saved, so a notebook has the same outputs with Kafka and without it."""
    count, why = brokers_here()
    if count < 3 and not confined.required():
        show_note(f"This cell uses {'one broker instead of three' if count else 'a stand-in, not Kafka'}. {why}.")


@contextmanager
def shared_cluster() -> Iterator[Brokers | Mock]:
    """The shared one, with all brokers in sync and without a topic; or else a new stand-in.

    Raises:
        MachineError: points are given now, and there is no Kafka.
        ServiceError: it does not start.
    """
    count, why = brokers_here()
    if not count and confined.required():
        raise confined.MachineError(why)
    require_client()
    if not _in_use.acquire(timeout=idle.STOP_SECONDS):
        raise DslabError("another lab is using Kafka: start this one after that lab's `with` block has ended")
    try:
        with ExitStack() as stack:
            yield _as_good_as_new(count) or _started(count) if count else stack.enter_context(standin())
    finally:
        _in_use.release()


def _as_good_as_new(count: int) -> Brokers | None:
    global _runs
    _runs += 1
    if _running is None or len(_running.members) != count or _runs > MOST_RUNS:
        return None
    with suppress(ServiceError):
        _running.heal()
        for member in _running.members:
            _running.resume(member)
        for member in _running.crashed:
            _running.restart(member)
        said = _running.known_to(_running.members[0])
        if left := [topic for topic in (said.topics if said else ()) if not topic.startswith("__")]:
            with suppress(ServiceError):  # a broker that was paused may list one that is gone
                _running.delete_topics(left)
        _running.wait_until_in_sync()
        return _running
    return None


def _started(count: int) -> Brokers:
    global _running
    stop()
    _running = _stack.enter_context(kafka(count))
    idle.offer_to_stop("kafka", stop, _in_use, _stack)
    return _running
