"""Words around a window that has scrolled: each node's present state, and the faults that are out of sight."""

from __future__ import annotations

import re
from functools import lru_cache

from .marks import Recall
from .steps import Step
from .text import text_width, truncate, wrap, wrap_parts

REACHED_QUORUM = re.compile(r"\b(\d+) of \1:")  # as in "acks 2 of 2: n1, n3"


class Recalls:
    """Collects the recalls for heads that are `pitch` px apart, and for a line of `width` px."""

    def __init__(self, pitch: int, width: int) -> None:
        self.items: list[Recall] = []
        self._head_width, self._line_width = pitch - 4, width
        self._reminders: dict[str, int] = {}  # how often each came, the latest last

    def add(self, step: Step, y: int) -> None:
        """Notes the fault that a step has written at y."""
        if step.reminder:
            self._reminders[step.reminder] = self._reminders.pop(step.reminder, 0) + 1
            self.items.append(Recall(e=step.event, node=None, y=y, lines=[self._fault_line()], tint=0, fault=True))

    def update_head(self, step: Step, y: int) -> None:
        """Notes the state in which a step leaves its node, if that has changed."""
        if step.caption is None:
            return
        node, fault = step.node, step.condition
        lines = list(wrap(fault, self._head_width, 1 if step.caption else 2))
        # A quorum that has been reached belongs to the past, unless the caption says nothing else.
        parts = tuple(part for part in step.caption if not REACHED_QUORUM.search(part)) or step.caption
        lines += _last_parts(parts, self._head_width, 2 - len(lines))
        self.items.append(Recall(e=step.event, node=node, y=y, lines=lines, tint=step.tint, fault=bool(fault)))

    def _fault_line(self) -> str:
        """Lists as many of the latest faults as fit."""
        listed: list[str] = []
        line = ""
        for reminder, count in reversed(self._reminders.items()):
            listed.insert(0, reminder if count == 1 else f"{reminder} ({count} times)")
            unlisted = len(self._reminders) - len(listed)
            longer = "Above: " + "; ".join([f"{unlisted} more", *listed] if unlisted else listed)
            if line and text_width(longer) > self._line_width:
                break
            line = longer
        return truncate(line, self._line_width)


@lru_cache(maxsize=1024)
def _last_parts(parts: tuple[str, ...], width: int, most_lines: int) -> tuple[str, ...]:
    """Wraps a caption, without as many of its first parts as it must lose to fit."""
    lines = wrap_parts(parts, width, most_lines)
    if len(parts) > 1 and " ".join(lines) != ", ".join(parts):
        return _last_parts(parts[1:], width, most_lines)
    return lines
