"""Chooses the notes that are drawn on the lanes. The text form of a picture tells the others too."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Container, Sequence

from dslab.sim import Event

from .steps import Step

NONZERO_DIGIT = re.compile("[1-9]")


class NoteFilter:
    """Hides bookkeeping, and notes that repeat what the picture already shows.

    Args:
        hidden: the beginnings of notes that are never drawn; see `Staging.hidden_notes`.
        tallies: the notes that only count something. The caller adds to them as it reads on.
        bold: the beginnings of states that stay bold; see `Staging.bold_notes`.
    """

    def __init__(self, hidden: Sequence[str], tallies: Container[str], bold: Sequence[str] = ()) -> None:
        self._bold = tuple(bold)
        self._hidden, self._tallies = tuple(hidden), tallies
        self._named_timers: defaultdict[str | None, set[str]] = defaultdict(set)
        self._labels: dict[str | None, str] = {}  # of the latest arrow that reached each lane

    def wanted(self, parts: Sequence[str]) -> tuple[str, ...]:
        """Returns the parts of a caption that are not bookkeeping."""
        return tuple(part for part in parts if part not in self._tallies and not part.startswith(self._hidden))

    def apply(self, event: Event, step: Step, role: str) -> None:
        """Fills in the step's `drawn_news`, `drawn_remark` and `stays_bold`. `role` is the word under its head."""
        if event.kind == "invoke":  # a new request or a fault begins a new story, whose timers are named again
            self._named_timers.clear()
        elif step.fault:
            self._named_timers.pop(step.node, None)
        if step.remark and step.remark not in self._named_timers[step.node] and self.wanted([step.remark]):
            step.drawn_remark = step.remark
            if not step.is_early:  # that is a fault, and each one counts
                self._named_timers[step.node].add(step.remark)
        if step.caption:
            step.caption = self.wanted(step.caption)
        if step.arrival and not step.arrival.lost:
            self._labels[step.node] = step.arrival.words if step.arrival.labelled else ""
        if step.news and not _is_blank_start(event, step):
            label = self._labels.get(step.node, "") if step.arrival or event.kind == "complete" else ""
            repeats = (role, label, f"gets {label}")
            step.drawn_news = tuple(part for part in self.wanted(step.news) if part not in repeats)
            # A later state does not outdate a client's result, or what a server had left after a crash.
            is_outcome = event.kind in ("complete", "restart")
            step.stays_bold = is_outcome or any(part.startswith(self._bold) for part in step.drawn_news)


def _is_blank_start(event: Event, step: Step) -> bool:
    """Whether a node starts with nothing to show, as in "idle" or "follower, term 0": no value, field or amount."""
    words = " ".join(step.news)
    has_value = step.tint or ":" in words or "=" in words or NONZERO_DIGIT.search(words)
    return event.kind == "start" and not has_value and not step.sends
