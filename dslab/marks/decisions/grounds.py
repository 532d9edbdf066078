"""Notes the facts on which each adjustment was made, and says when they have changed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from dslab.marks.decisions.facts import OF_EXERCISE, OF_WHOLE, OPEN, Facts, automatic_points, differences
from dslab.marks.text import points_text, visible


class Grounds:
    """One student's adjustments, from the semester file or from a table of marks.

    Args:
        stored: what `to_store` returned at the last run.
        facts: those of today.

    Attributes:
        then: by the label of each adjustment, the facts on which it was made.
    """

    def __init__(self, stored: Mapping[str, Any], facts: Facts, hand_in: Mapping[str, Any]) -> None:
        self._final: Facts | None = stored.get("final")
        self._facts = facts
        self._now = dict(_adjustments(hand_in, facts))
        self.then = {label: self._when_made(label, stored.get("adjustments", {})) for label in self._now}

    def _when_made(self, label: str, stored: Mapping[str, Facts]) -> Facts:
        """A new adjustment answers the mark that the student saw last, although a new file may arrive with it."""
        now = self._now[label]
        reworded = [facts for other, facts in stored.items() if other not in self._now and _is_alike(other, label)]
        if label in stored:
            then = stored[label]
        elif reworded:
            then = reworded[0]
        elif self._final and "checks" not in now:
            then = self._final
        else:
            then = now
        if then.get("written") == OPEN and not label.startswith("new total"):  # a bonus may come before the marking
            return then | {"written": now["written"]}
        return {name: then[name] for name in now if name in then}

    def lapsed(self) -> Iterator[str]:
        """Yield a sentence for each adjustment whose facts have changed."""
        for label, now in self._now.items():
            if changed := differences(self.then[label], now, now):
                yield f"since the {visible(label, 200)} was decided, {changed}"

    def to_store(self, is_final: bool) -> dict[str, Any]:
        """Return what the next run needs."""
        stored: dict[str, Any] = {"adjustments": self.then} if self.then else {}
        return stored | {"final": self._facts} if is_final else stored


def _is_alike(label: str, other: str) -> bool:
    """Tell whether two labels differ at most in their remarks."""
    return label.partition(' ("')[0] == other.partition(' ("')[0]


def marks_with_labels(hand_in: Mapping[str, Any]) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield each of a hand-in's adjustments after the words by which it is known."""
    for mark in (mark for mark in hand_in.get("added", ()) if "given" in mark):
        kind = "bonus" if mark["given"] >= 0 else "deduction"
        if "now" in mark:
            kind = f"mark for {mark['title']}" if "title" in mark else "new total"
        amount = abs(mark["given"]) if kind == "deduction" else mark["given"]
        remark = f' ("{mark["remark"]}")' if mark["remark"] else ""
        yield f"{kind} of {points_text(amount)}{remark}", mark


def _adjustments(hand_in: Mapping[str, Any], facts: Facts) -> Iterator[tuple[str, Facts]]:
    for label, mark in marks_with_labels(hand_in):
        names = OF_EXERCISE if "checks" in mark else OF_WHOLE
        own = facts | {"checks": automatic_points(hand_in, mark.get("checks"))}
        yield label, {name: own[name] for name in names if name in own}
