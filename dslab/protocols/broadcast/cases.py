"""Schedules in which the sender fails."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim import ScheduleError
from dslab.sim.case import at
from dslab.sim.schedule import Action

from .protocol import LIE


def lie(node: str, to: Sequence[str]) -> Action:
    """The action that makes a server send a false message to some others."""
    return at(0, "turn_traitor", node=node, behaviour="equivocate", fields={"text": LIE}, to=list(to))


def sender_faults(*, crash_after: int | None = None, lie_to: Sequence[str] = ()) -> list[Action]:
    """Returns a schedule in which the sender n1 crashes during its broadcast, lies, or does both.

    Args:
        crash_after: the number of messages that n1 sends before it crashes. With None, it does not crash.
        lie_to: the servers to which n1 sends a false text, such as ["n2", "n3"].
    """
    if crash_after is not None and (type(crash_after) is not int or crash_after < 0):
        raise ScheduleError(f"crash_after must be a number of messages, such as 1, or None, not {crash_after!r}")
    if not isinstance(lie_to, (list, tuple)) or "n1" in lie_to:
        raise ScheduleError(f'lie_to must be a list of other servers, such as ["n2", "n3"], not {lie_to!r}')
    lies = [lie("n1", lie_to)] if lie_to else []
    return lies if crash_after is None else [*lies, at(0, "crash_after", node="n1", messages=crash_after)]


CRASH = sender_faults(crash_after=2)
