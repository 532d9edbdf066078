"""What a property takes for granted, so that a lab can tell a fault that is too much from a mistake in the code."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple, TypeVar

from .system import System
from .trace import Event, Trace
from .verbs import VERB_OF_EVENT, AssumptionName

Marked = TypeVar("Marked")


class Assumption(NamedTuple):
    """A condition on the faults of a run.

    Attributes:
        words: complete the sentence "This property assumes that ...".
        verbs: the actions that can break it.
        tolerates: is given the trace and the events of these actions up to the violation, and says whether the
            protocol must survive them. None if any one of them breaks the assumption.
        holds_at: is given the system, the trace and the event of the violation, and says whether the assumption holds
            there in spite of the faults.
    """

    words: str
    verbs: tuple[str, ...]
    tolerates: Callable[[Trace, list[Event]], bool] | None = None
    holds_at: Callable[[System, Trace, Event], bool] | None = None


def _returns(trace: Trace, fault: Event) -> bool:
    return any(event.kind in ("crash", "leave") and event.node == fault.node and "ignored" not in (event.detail or {})
               for event in trace.events[:fault.id])


def _nobody_returns(trace: Trace, faults: list[Event]) -> bool:
    return all(fault.kind == "join" and not _returns(trace, fault) for fault in faults)


def _disks_are_kept(trace: Trace, faults: list[Event]) -> bool:
    return not any(_loses_disk(trace, fault) for fault in faults)


def _loses_disk(trace: Trace, fault: Event) -> bool:
    if fault.kind == "join":
        return _returns(trace, fault)
    return fault.kind == "lose_disk" or not fault.detail["disk"]


def _links_leave(setting: str) -> Callable[[Trace, list[Event]], bool]:
    """Tolerates only changes of links, and only those that leave one setting alone."""
    return lambda trace, faults: all(fault.kind == "link" and not fault.detail.get(setting) for fault in faults)


def _order_is_kept(trace: Trace, faults: list[Event]) -> bool:
    return all(fault.kind == "link" and fault.detail.get("fifo") is not False
               or fault.kind == "delay_next" and not fault.detail.get("hold") for fault in faults)


def under_a_third(trace: Trace, faults: list[Event]) -> bool:
    """Whether the faults hit fewer than a third of the servers."""
    return 3 * len({fault.node for fault in faults} & set(trace.servers)) < len(trace.servers)


def _breaking(name: AssumptionName) -> tuple[str, ...]:
    return tuple(kind for kind, verb in VERB_OF_EVENT.items() if name in verb.breaks)


CONNECTED = Assumption("the running servers can reach each other", _breaking("CONNECTED"))
RELIABLE = Assumption("no message is lost", _breaking("RELIABLE"), _links_leave("loss"))
TIMELY = Assumption("a running server replies in time", _breaking("TIMELY"), _links_leave("latency"))
FIFO = Assumption("each link delivers messages in order", _breaking("FIFO"), _order_is_kept)
ONCE = Assumption("no message arrives twice", _breaking("ONCE"), _links_leave("duplicate"))
NO_CRASH = Assumption("no server crashes or leaves", _breaking("NO_CRASH"))
CRASH_STOP = Assumption("a server that has stopped never returns", _breaking("CRASH_STOP"), _nobody_returns)
STABLE_STORAGE = Assumption("no server loses what it has saved", _breaking("STABLE_STORAGE"), _disks_are_kept)
HONEST = Assumption("no server is Byzantine", _breaking("HONEST"))


def assumes(*assumptions: Assumption) -> Callable[[Marked], Marked]:
    """Declares what a property assumes.

    On a node class or a system, it counts for all the properties. A system's nodes may even raise an error without it.
    """
    def mark(marked: Marked) -> Marked:
        marked.__assumes__ = assumptions  # type: ignore[attr-defined]
        return marked
    return mark


def assumptions_of(marked: object) -> tuple[Assumption, ...]:
    """Returns what a property, a node class or a system has declared."""
    return getattr(marked, "__assumes__", ())
