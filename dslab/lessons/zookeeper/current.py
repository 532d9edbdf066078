"""The ensemble that the cells of a notebook, or the checks of one hand-in, share. It starts when it is first needed."""

from __future__ import annotations

import atexit
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager

from kazoo.exceptions import ZookeeperError

from dslab.common.memory import why_no_room
from dslab.lessons.clusters.installed import CLUSTER_BYTES, why_missing
from dslab.services import confined, idle
from dslab.services.zookeeper import Ensemble, ServiceError, standin, zookeeper
from dslab.services.zookeeper.inspector import Inspector
from dslab.sim import DslabError
from dslab.widgets.note import show_note

ANSWER_SECONDS = 30

_stack, _in_use = ExitStack(), threading.Lock()
_running: dict[bool, Ensemble] = {}  # at most one; by whether points are given
atexit.register(_stack.close)


def why_standin(shared: bool = True) -> str:
    """Say why the shared ensemble, or else a new one, can't be ZooKeeper; empty if it can. Grading ignores memory."""
    why = why_missing("zookeeper")
    is_running = shared and any(ensemble.version for ensemble in _running.values())
    if not (why or is_running or confined.required()):
        why = why_no_room("ZooKeeper", CLUSTER_BYTES["zookeeper"])
    if why:
        confined.check_stand_in_allowed("ZooKeeper", why)
    return why


def say_if_standin(shared: bool = True) -> None:
    """The note is not saved, so a notebook has the same outputs with ZooKeeper and without it."""
    if not confined.required() and (why := why_standin(shared)):
        show_note(f"This cell uses a stand-in, not ZooKeeper. {why}.")


@contextmanager
def new_ensemble() -> Iterator[Ensemble]:
    """Three members of ZooKeeper, or else of the stand-in.

    Raises:
        MachineError: points are given now, and there is no ZooKeeper.
    """
    if (why := why_standin(shared=False)) and confined.required():
        raise confined.MachineError(why)
    with standin() if why else zookeeper() as ensemble:
        yield ensemble


@contextmanager
def shared_ensemble() -> Iterator[Ensemble]:
    """The shared one, with all members up and connected, and without a node."""
    if not _in_use.acquire(timeout=idle.STOP_SECONDS):
        raise DslabError("another lab is using ZooKeeper: start this one after that lab's `with` block has ended")
    try:
        yield _as_good_as_new() or _started()
    finally:
        _in_use.release()


def _as_good_as_new() -> Ensemble | None:
    ensemble = _running.get(confined.required())
    if ensemble is None or bool(ensemble.version) == bool(why_standin()):  # it may be installed by now
        return None
    try:
        ensemble.heal()
        for member in ensemble.members:
            ensemble.resume(member)
            ensemble.delay(member, 0)
        for member in ensemble.crashed:
            ensemble.restart(member)
        with closing(Inspector(ensemble, ensemble.leader(), ANSWER_SECONDS)) as inspector:
            inspector.delete_all()
            return None if inspector.tree(1) else ensemble
    except (ServiceError, OSError, ZookeeperError):
        return None


def _started() -> Ensemble:
    _stack.close()
    confined.after_hand_in.callback(_stack.close)
    _stack.callback(_running.clear)
    ensemble = _running[confined.required()] = _stack.enter_context(new_ensemble())
    if ensemble.version:
        idle.offer_to_stop("zookeeper", _stack.close, _in_use, _stack)
    return ensemble
