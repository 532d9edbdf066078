"""Errors that a student meets: one sentence that says what is wrong, where, and what to write instead."""

from __future__ import annotations

from typing import Any, Self

from .frames import prepare_post_mortem


class DslabError(Exception):
    """The base class for errors that a user of dslab can cause. A notebook shows the message without a traceback.

    Attributes:
        trace: the trace up to the error, if the error ended a run, and otherwise None. You can pass this trace to
            `check_trace`.
        place: if the error ended a run, where it happened: the node, the handler, the time and the message being
            handled. The error's text begins with this description.

    Example:
        >>> from dslab import DslabError, at, raft, simulate
        >>> try:
        ...     simulate(raft.cluster(3), seed=1, schedule=[at(100, "crash", node="n9")])
        ... except DslabError as error:
        ...     print(error)
        action 1 (crash at 100): 'node' must be one of n1, n2, n3, c1, not 'n9'
    """

    trace: Any
    place = ""
    code = ""
    subject = ""

    def coded(self, code: str, subject: str = "") -> Self:
        """Records what the error's text means, as `wording.Coded` does for a sentence, and returns the error."""
        self.code, self.subject = code, subject
        return self

    def _render_traceback_(self) -> list[str]:      # IPython calls this in place of its own traceback
        prepare_post_mortem(self, self)
        return [f"{type(self).__name__}: {self}", *getattr(self, "__notes__", ())]


class MessageError(DslabError):
    """A message holds something that cannot travel over a network."""


class NotRecorded(DslabError):
    """A property reads an attribute whose value was not recorded, so it cannot be judged."""


class NodeError(DslabError):
    """A node's code failed or did what a node may not do; names the node, the handler and the remedy."""


class DeterminismError(NodeError):
    """A node depends on something outside (system, seed, schedule): a clock, global randomness, a shared object."""


class BudgetError(DslabError):
    """A run did not come to an end within its budget; says what was going round."""


class StormError(BudgetError):
    """A run was given up before the end of its budget, because the same messages multiply without any progress."""


class ScheduleError(DslabError):
    """A schedule is not one: names the action, what is wrong with it and what is accepted."""


class TraceError(DslabError):
    """A trace file is damaged or was written by another version."""
