"""Asks about the attempts that the reports have kept, but that are not among the present files.

Such an attempt never counts without a decision. It holds the mark only if it would give a better one, and if the
present hand-in may not be what the student meant. So an ordinary second upload is final without a question.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from dslab.marks.holds.doubts import Doubt
from dslab.marks.overrides import has_points
from dslab.marks.results import Entry, is_blank
from dslab.marks.steps.attempts import best_case, earns_nothing
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.measuring import Lateness
from dslab.marks.steps.rules import Rules
from dslab.marks.text import points_text


def kept_rivals(
    hand_ins: Mapping[str, Entry], counted: Mapping[int, Entry], lateness: Lateness, matching: Matching, rules: Rules
) -> Iterator[Doubt]:
    """Yield a doubt for each student whose mark a kept attempt, or a kept time, would improve."""
    for row, names in matching.claims.items():
        if any(matching.codes[name] in rules.decided.chosen for name in names):
            continue
        present = counted.get(row)
        kept = [hand_ins[name] for name in names if "absent" in hand_ins[name] and not rules.best]
        has_file = len(kept) < len(names)
        reasons = []
        if present is None and any(map(_may_count, kept)):
            state = "no present hand-in counts" if has_file else "the present files have no hand-in"
            reasons.append(f"{state}, whereas the reports have kept an earlier one")
        elif present is not None:
            reasons += _kept_time(present, lateness, matching, rules)
            for attempt in kept:
                if _is_better(attempt, present) and (state := _what_is_amiss(present, attempt, lateness, matching)):
                    reasons.append(f"{state}, whereas a kept one has {points_text(attempt['points'])} points")
        for reason in reasons:
            yield Doubt("attempt", (row,), f"{matching.student(row)}: {reason}.")


def _may_count(attempt: Entry) -> bool:
    """Tell whether an attempt may be better than none. One that cannot be graded may still be marked by hand."""
    return not is_blank(attempt) or "added" in attempt or "excused" in attempt


def _is_better(attempt: Entry, present: Entry) -> bool:
    def worth(hand_in: Entry) -> tuple[float, float]:
        return best_case(hand_in), -hand_in.get("late", {}).get("spent", 0)

    return has_points(attempt) and not is_blank(attempt) and worth(attempt) > worth(present)


def _what_is_amiss(present: Entry, attempt: Entry, lateness: Lateness, matching: Matching) -> str:
    """Say why the present hand-in may not be the one that the student meant, or return ""."""
    if earns_nothing(present, attempt):
        return "the present hand-in earns nothing"
    if lateness.days.get(present["name"]):
        return "the present hand-in is late"
    if matching.origins[present["name"]].platform != matching.origins[attempt["name"]].platform:
        return "the present hand-in came by another route, and may be the older one"
    if _is_older(present["name"], attempt["name"], lateness, matching):
        return "the present hand-in seems to be from an older download"
    return ""


def _is_older(name: str, other: str, lateness: Lateness, matching: Matching) -> bool:
    """Compare two hand-ins by the best evidence that both have."""
    times = lateness.times
    if name in times and other in times and times[name] != times[other]:
        return times[name].timestamp() < times[other].timestamp()
    if matching.origins[name].platform == "canvas":
        return matching.origins[name].canvas_file_number < matching.origins[other].canvas_file_number
    saved = matching.listed.saved
    return name in saved and other in saved and saved[name] < saved[other]


def _kept_time(present: Entry, lateness: Lateness, matching: Matching, rules: Rules) -> Iterator[str]:
    """Yield a reason if Moodle has listed the same answers before, at a time that would cost less."""
    name, deadline = present["name"], rules.deadline
    first = min(matching.listed_times(name), default=None)
    if not (deadline and first and "late" in present) or name in lateness.decided:
        return
    if deadline.days_late(first, lateness.extended.get(name)) < lateness.days[name]:
        yield (
            f"the hand-in is late, but an earlier worksheet listed {first:%Y-%m-%d %H:%M} beside the same answers, and "
            "that time counts if you write this attempt's code"
        )
