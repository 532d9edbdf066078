"""The one rule for marks: a mark is final, held or excused, and only a final one has points.

Holds are worked out on every run and never stored, so removing a cause is enough to end one.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from dslab.marks.holds.doubt_kinds import FLAGS, KINDS, Effect
from dslab.marks.overrides import has_points, lacks_short_answers, was_run
from dslab.marks.results import MACHINE, Entry, by_hand, has_no_full_sheet, unmarked, waiting_for_python

_ONLY_GAINS = ("unchecked", "unreadable", "version")  # after these flags, a second look can only add points


@dataclass(frozen=True)
class Final:
    """A mark that may be shown and uploaded."""

    points: float


@dataclass(frozen=True)
class Held:
    """A mark that could still change. Its reasons are keys of `KINDS`."""

    reasons: tuple[str, ...]

    @property
    def for_student(self) -> str:
        """The sentences that tell the student why there is no mark yet."""
        return " ".join(dict.fromkeys(KINDS[reason].for_student for reason in self.reasons))


@dataclass(frozen=True)
class Excused:
    """The work does not count for this student."""


Outcome = Final | Held | Excused


def mark_of(counted: Mapping[str, Any] | None, reasons: Sequence[str], is_excused: bool) -> Outcome | None:
    """Return a student's mark, or None if nothing was handed in and nothing is in doubt."""
    if is_excused and not any(KINDS[reason].doubts_excuses for reason in reasons):
        return Excused()
    if reasons:
        return Held(tuple(reasons))
    return Final(counted["points"]) if counted else None


def mark_in(hand_in: Mapping[str, Any]) -> Outcome:
    """Return the mark of an entry of results.json, or of one to which `Settled` has added its reasons as "held"."""
    reasons = hand_in["held"] if "held" in hand_in else reasons_in(cast("Entry", hand_in))
    mark = mark_of(hand_in, reasons, bool(hand_in.get("excused")))
    assert mark
    return mark


def reasons_in(hand_in: Entry) -> tuple[str, ...]:
    """Return the reasons for a hold that a hand-in shows by itself, with the marks that it has been given."""
    if hand_in.get("total_by_hand"):
        return ()
    if waiting_for_python(hand_in):
        return ("python",)
    flagged = [kind for kind, _ in holding_flags(hand_in)]
    return tuple(dict.fromkeys([*_ungraded(hand_in), *_unfinished(hand_in), *flagged]))


def _ungraded(hand_in: Entry) -> Iterator[str]:
    if was_run(hand_in):
        return
    if hand_in["problem"].startswith(MACHINE):
        yield "machine"
    elif "typed" in hand_in:
        yield "typed"
    elif "on_paper" in hand_in:
        if not has_points(hand_in) and not hand_in.get("no_paper"):
            yield "sheet" if has_no_full_sheet(hand_in) else "paper"
    elif not _is_marked_instead(hand_in):
        has_text = "marking" in hand_in and any(map(by_hand, hand_in["checks"]))
        yield "unjudged" if has_text else "problem"


def _is_marked_instead(hand_in: Entry) -> bool:
    """Tell whether a person has given the points that the grader could not. A mark for a project's text is not that."""
    if "marking" not in hand_in and any("checks" not in mark for mark in hand_in.get("added", ())):
        return True
    ids = {check["id"] for check in hand_in.get("checks", ()) if check["max_points"]}
    return bool(ids) and ids <= {*hand_in.get("entered", ())}


def _unfinished(hand_in: Entry) -> Iterator[str]:
    if not has_points(hand_in) and "marking" not in hand_in:  # only a project's text can be marked without its code
        return
    if lacks_short_answers(hand_in):
        yield "short"
    waiting = unmarked(hand_in)
    if any(check["max_points"] for check in hand_in.get("checks", ()) if check["id"] in waiting):
        yield "sheet" if has_no_full_sheet(hand_in) else "unread"
    if hand_in.get("struck_by_position"):
        yield "strike"


def holding_flags(hand_in: Entry) -> Iterator[tuple[str, str]]:
    """Yield the kind of hold and the grader's words for each flag that could change a hand-in's points."""
    for flag in hand_in.get("flags", ()) if was_run(hand_in) else ():
        kind = FLAGS.get(flag["kind"], "flag")
        if KINDS[kind].effect is Effect.HOLD and (kind not in _ONLY_GAINS or _could_gain(hand_in, flag["cell"])):
            yield kind, flag["text"]


def _could_gain(hand_in: Entry, check_id: str) -> bool:
    """Tell whether a check lacks points on which no person has decided. An unknown id stands for all checks."""
    checks = [check for check in hand_in.get("checks", ()) if not by_hand(check)]
    decided = {*hand_in.get("entered", ()), *hand_in.get("struck_points", ())}
    meant = [check for check in checks if check["id"] == check_id] or checks
    return any(check["points"] < check["max_points"] and check["id"] not in decided for check in meant)
