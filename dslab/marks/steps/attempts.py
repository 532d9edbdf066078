"""Chooses the hand-in that counts for each student.

Of the present files, the last attempt counts, and of the files of one attempt, the best. An attempt in which nothing
is answered never replaces one with answers, because it can only be the wrong copy. A decision goes before all of this,
and only a decision lets a kept attempt count. The rule that the best attempt counts is such a decision.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from dslab.marks.overrides import has_points
from dslab.marks.results import (
    MACHINE,
    NOT_A_NOTEBOOK,
    Entry,
    by_hand,
    is_blank,
    unmarked,
    waiting_for_python,
)
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.rules import Rules
from dslab.marks.text import points_text, visible


def choose_attempts(
    hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules, log: Log
) -> tuple[dict[str, Entry], dict[int, Entry]]:
    """Return the hand-ins, of which those that do not count say which one does; and that one for each row."""
    waiting = {
        row
        for name, hand_in in hand_ins.items()
        if waiting_for_python(hand_in) and "excused" not in hand_in
        for row in matching.matches[name].rows
    }
    counted: dict[int, Entry] = {}
    kept = {name for name, hand_in in hand_ins.items() if "absent" in hand_in}
    replaced = {name: "" for name in kept if not (matching.matches[name].rows and rules.best)}
    for row, names in matching.claims.items():
        candidates = [name for name in names if rules.best or name not in kept]
        graded = [hand_ins[name] for name in candidates if has_points(hand_ins[name])]
        decided = [name for name in names if matching.codes[name] in rules.decided.chosen]
        if decided:
            decided.sort(key=kept.__contains__)  # of the same answers, the present file gets the feedback
            replaced |= dict.fromkeys(names, decided[0])
            del replaced[decided[0]]
            if has_points(hand_ins[decided[0]]):
                counted[row] = hand_ins[decided[0]]
        elif graded and row not in waiting and _is_one_student(row, graded, matching, log):
            counted[row] = chosen = _choose(row, graded, matching, rules.best, log)
            others = {other["name"] for other in graded} | set(names).difference(candidates)
            replaced |= dict.fromkeys(others - {chosen["name"]}, chosen["name"])
    # One member's own file does not replace a team's hand-in for the other members.
    shared = replaced.keys() & {hand_in["name"] for hand_in in counted.values()}
    hand_ins = {**hand_ins, **{name: hand_ins[name] | {"members_differ": True} for name in shared}}
    replaced = {name: other for name, other in replaced.items() if name not in shared}
    undecided = {name: hand_in for name, hand_in in hand_ins.items() if name not in replaced}
    replaced |= _set_aside_ungraded(undecided, counted, matching, log)
    replaced |= dict.fromkeys(matching.ignored, "")
    return {**hand_ins, **{name: hand_ins[name] | {"replaced_by": other} for name, other in replaced.items()}}, counted


def _is_one_student(row: int, graded: Sequence[Entry], matching: Matching, log: Log) -> bool:
    answered = {matching.fingerprints[hand_in["name"]]: hand_in["name"] for hand_in in graded if not is_blank(hand_in)}
    if len({matching.matches[name].student for name in answered.values()}) <= 1:
        return True
    both = " and ".join(visible(name, 120) for name in answered.values())
    detail = f"{both}: these hand-ins match the same student, so none counts until you decide which one does."
    platforms = {matching.origins[name].platform for name in answered.values()}
    log.doubts.raise_doubt("attempt" if len(platforms) > 1 else "whose", [row], detail)
    return False


def _when(hand_in: Entry, matching: Matching) -> float:
    """Return a number that orders one student's attempts. Moodle and Canvas have only one attempt at a time."""
    time = matching.origins[hand_in["name"]].time
    if time:
        return time.timestamp()
    return -1 if "absent" in hand_in else 0


def _choose(row: int, graded: Sequence[Entry], matching: Matching, best: bool, log: Log) -> Entry:
    if len(graded) == 1:
        return graded[0]

    def rank(hand_in: Entry) -> tuple[float, ...]:
        when, points = _when(hand_in, matching), hand_in["points"]
        spent = hand_in.get("late", {}).get("spent", 0)  # an attempt that is no better must cost no late days
        return (points, -spent, when) if best else (when, points)

    answered = [hand_in for hand_in in graded if not is_blank(hand_in)] or graded
    chosen = max(answered, key=rank)
    is_last = not best and len({_when(hand_in, matching) for hand_in in graded}) > 1
    why = f"it is the {'last' if is_last else 'best'} of {len(graded)} hand-ins"
    if chosen is not max(graded, key=rank):
        why += " in which anything is answered"
    log.doubts.raise_doubt("several-files", [row], f"{visible(chosen['name'], 120)}: this one counts, because {why}.")
    others = [hand_in for hand_in in answered if hand_in is not chosen]
    together = [hand_in for hand_in in others if _when(hand_in, matching) == _when(chosen, matching)]
    for reason in _reasons_against(chosen, others, together, others if best else together):
        log.doubts.raise_doubt("attempt", [row], f"{matching.student(row)}: {reason}.")
    return chosen


def _reasons_against(
    chosen: Entry, others: Sequence[Entry], together: Sequence[Entry], rivals: Sequence[Entry]
) -> Iterator[str]:
    """Yield why another hand-in may be the right one.

    Args:
        together: those of the `others` that came in the same attempt.
        rivals: those that would count if they had more points.
    """
    better = [other for other in others if other["points"] > chosen["points"] and earns_nothing(chosen, other)]
    if better:
        points = points_text(max(other["points"] for other in better))
        yield f"the last attempt counts, but it earns nothing, whereas an earlier one has {points} points"
    if unimproved := [other for other in others if _loses_by_lateness(chosen, other)]:
        points = points_text(max(other["points"] for other in unimproved))
        yield f"the last attempt counts, but because it is late, it gains nothing over an earlier one's {points} points"
    if "exam" in chosen and any(other["points"] != chosen["points"] for other in together):
        yield "one attempt has several exams with different answers, so the best of them may be a guess"
    for rival in rivals:
        if best_case(rival) > chosen["points"] and not unmarked(chosen):
            yield f"{visible(rival['name'], 120)} may be the best hand-in once its written answers are marked"


def best_case(hand_in: Entry) -> float:
    """Return the points that a hand-in would have if its unmarked answers got all of theirs."""
    waiting = unmarked(hand_in)
    return hand_in["points"] + sum(check["max_points"] for check in hand_in.get("checks", ()) if check["id"] in waiting)


def _loses_by_lateness(last: Entry, earlier: Entry) -> bool:
    """Tell whether an attempt is no worse than an earlier one, but costs points or late days and brings none."""
    late = last.get("late", {})
    late_before = earlier.get("late", {})
    spends_more = late.get("spent", 0) > late_before.get("spent", 0)
    is_as_good = last["points"] + late.get("penalty", 0) >= earlier["points"]
    has_lost = last["points"] < earlier["points"] or (last["points"] == earlier["points"] and spends_more)
    return is_as_good and has_lost


def earns_nothing(last: Entry, earlier: Entry) -> bool:
    """Tell whether an attempt has no points, or has only those of a written answer that all attempts share."""

    def earns_by_checks(hand_in: Entry) -> bool:
        return any(check["points"] for check in hand_in.get("checks", ()) if not by_hand(check))

    earns_anything = any(check["points"] for check in last["checks"]) if "checks" in last else last["points"]
    return not earns_anything or (earns_by_checks(earlier) and not earns_by_checks(last))


def _set_aside_ungraded(
    hand_ins: Mapping[str, Entry], counted: Mapping[int, Entry], matching: Matching, log: Log
) -> dict[str, str]:
    """Return, for each file that could not be graded, the other hand-in that counts for its students."""
    replaced = {}
    for name, failed in hand_ins.items():
        match = matching.matches[name]
        is_open = "on_paper" in failed or "typed" in failed or failed.get("problem", "").startswith(MACHINE)
        if has_points(failed) or is_open or not (match.rows and match.clear and set(match.rows) <= counted.keys()):
            continue
        chosen = counted[match.rows[0]]
        replaced[name] = chosen["name"]
        if is_blank(chosen) or not _is_corrected(failed, chosen, matching):
            detail = (
                f"{visible(name, 120)}: this could not be graded ({visible(failed['problem'], 200)}), so another "
                "hand-in counts, which may be an older version."
            )
            kind = "attempt" if _may_be_better(failed, chosen, matching) else "rule"
            log.doubts.raise_doubt(kind, match.rows, detail)
    return replaced


def _is_corrected(failed: Entry, chosen: Entry, matching: Matching) -> bool:
    """Tell whether the file that counts came later, or came by hand in place of the platform's."""
    if matching.origins[failed["name"]].platform != matching.origins[chosen["name"]].platform:
        return True
    return _when(failed, matching) < _when(chosen, matching)


def _may_be_better(failed: Entry, chosen: Entry, matching: Matching) -> bool:
    """Full points can't be bettered, and a PDF beside a notebook with answers is no other version of it."""
    is_attachment = failed["problem"].startswith(NOT_A_NOTEBOOK) and _when(failed, matching) == _when(chosen, matching)
    return is_blank(chosen) or not (is_attachment or _has_all_points(chosen))


def _has_all_points(hand_in: Entry) -> bool:
    """Only the checks tell, since a bonus would come on top of any attempt."""
    struck, checks = hand_in.get("struck_points", {}), hand_in.get("checks", [])
    return bool(checks) and all(struck.get(check["id"], check["points"]) >= check["max_points"] for check in checks)
