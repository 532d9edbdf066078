"""Applies an instructor's marks to a hand-in of results.json."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from typing import Any

from dslab.marks.assignment import number, total
from dslab.marks.manual_marks import SAY_WHICH, Mark
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import Check, Entry, by_hand, unmarked, waiting_for_python
from dslab.marks.text import points_text, some, visible

Data = dict[str, Any]
WAITS = "does not count yet, because there is no mark for it to adjust"
_NUMBERED = re.compile(r"(?:question|q)?[ -]?(\d+)")


def checks_named(hand_in: Entry, question: str) -> list[Check]:
    """The checks that a name means: by id, exercise, title or template; or an exam's question by its number."""
    numbered = _NUMBERED.fullmatch(name := key(question))
    for field, wanted in (("id", name), ("exercise", name), ("title", name), ("template", name),
                          ("id", f"question-{numbered[1]}" if numbered else None)):
        if found := [check for check in hand_in.get("checks", ()) if key(str(check.get(field, ""))) == wanted]:
            return found
    return []


def is_for_written(hand_in: Entry, mark: Mark) -> bool:
    """Whether a mark is for a written question of an exam. Such marks come before anything is struck out."""
    return bool(mark.question) and any("written" in check for check in checks_named(hand_in, mark.question))


def title_of(checks: Sequence[Check], part: str = "") -> str:
    """What a student calls the question that has these checks."""
    if re.fullmatch(r"question-\d+", checks[0]["id"]):
        return f"Question {checks[0]['id'].removeprefix('question-')}{part}"
    return f'"{checks[0]["title" if len(checks) == 1 else "exercise"]}"'


def sum_text(before: float, change: float, after: float) -> str:
    """Such as "20 + 3 = 23"."""
    floor = " (never below 0)" if before + change < -1e-9 else ""
    sign = "-" if change < 0 else "+"
    return f"{points_text(before)} {sign} {points_text(abs(change))} = {points_text(after)}{floor}"


def was_run(hand_in: Mapping[str, Any]) -> bool:
    """Whether its checks have results, apart from those that need a newer Python."""
    return not hand_in.get("problem") or any("needs_python" in check for check in hand_in.get("checks", ()))


def has_points(hand_in: Mapping[str, Any]) -> bool:
    """Whether it was graded, or a person has decided on it."""
    if waiting_for_python(hand_in):
        return "excused" in hand_in
    checks = (check for check in hand_in.get("checks", ()) if not check.get("elective"))
    is_marked = any("remark" in check for check in checks)  # a project's written half
    is_marked &= "typed" not in hand_in  # half an exam would pass for the whole
    return not hand_in.get("problem") or is_marked or "added" in hand_in or "excused" in hand_in


def lacks_short_answers(hand_in: Mapping[str, Any]) -> bool:
    """Whether an exam on paper has a short question for which nothing was typed, marked or struck out."""
    if "on_paper" not in hand_in or hand_in.get("total_by_hand"):
        return False
    decided = {*hand_in.get("entered", ()), *hand_in.get("struck_points", ())}
    return any(not by_hand(check) and check["id"] not in decided for check in hand_in["checks"])


def check_maximum(hand_in: Entry, mark: Mark) -> None:
    """Raises a GradebookError if the table says that a mark is out of other points than it would count for."""
    if mark.question:
        checks = checks_named(hand_in, mark.question)
        most = total(check.get("max_points") or 0 for check in list(filter(by_hand, checks)) or checks)
    elif (written := list(filter(by_hand, hand_in.get("checks", ())))) and mark.kind != "total":
        most = total(check.get("max_points") or 0 for check in written)
    else:
        most = hand_in.get("max_points") or 0
    if most and mark.most is not None and abs(mark.most - most) > 0.01:
        raise GradebookError(f"{mark.where}: the table's points are out of {mark.most:g}, but would count out of "
                             f"{most:g}; correct the points and the maximum, or {SAY_WHICH}")


def with_mark(hand_in: Entry, mark: Mark) -> tuple[Entry, str]:
    """A hand-in with a mark, and its sum. Points without a question are for the only one to mark, if they fit.

    Raises:
        GradebookError: the mark can't be meant, or can mean two things.
    """
    if mark.kind == "excused":
        if mark.question:
            raise GradebookError(f"{mark.where}: a student cannot be excused from a single question; award points for "
                                 "it instead")
        return hand_in | {"excused": True}, "excused"
    if mark.kind in ("add", "deduct"):
        named = {check["id"] for check in checks_named(hand_in, mark.question)} if mark.question else set()
        if named & {*unmarked(hand_in)} or not has_points(hand_in):
            return hand_in | {"bonus_waits": True}, f"{mark.points:+g} {WAITS}"
    unread = [check for check in hand_in.get("checks", ()) if by_hand(check)]
    if mark.question:
        checks = checks_named(hand_in, mark.question)
        checks = [check for check in checks if by_hand(check)] or checks
        if mark.version and mark.version not in (check.get("version") for check in checks):
            return hand_in | {"outdated_marks": True}, "the mark was not used, because the answer has changed"
        if not checks or (by_hand(checks[0]) and len(checks) > 1):
            known = some(f'"{visible(one["id"], 40)}"' for one in hand_in.get("checks", ())) or "none, so leave it out"
            raise GradebookError(f'{mark.where}: there is no question "{visible(mark.question, 80)}"; the hand-in has '
                                 f"{known}")
        if "on_paper" in hand_in:  # so the student has sat the exam
            hand_in = hand_in.copy()
            hand_in.pop("problem", None)
        elif hand_in.get("problem") and "written" in checks[0]:
            return hand_in, "the mark was not used, because the hand-in could not be graded"
        return _for_question(hand_in, mark, checks)
    before, most = hand_in["points"], hand_in.get("max_points", math.inf)
    if mark.kind in ("points", "grade"):
        if len(unread) == 1 and not {"remark", "written"} & {*unread[0]} and mark.points <= unread[0]["max_points"]:
            return _for_question(hand_in, mark, unread)
        if before and (mark.kind == "grade" or (before + mark.points > most and mark.points > most / 4)):
            raise GradebookError(f"{mark.where}: this could mean {sum_text(before, mark.points, before + mark.points)} "
                                 f"or a new total of {mark.points:g}; {SAY_WHICH}")
    entry: Data = {"points": mark.points, "remark": mark.remark} | _source(mark)
    if mark.kind == "total":
        said = f"{points_text(before)} becomes {points_text(mark.points)}"
        return _with_total(hand_in, entry | {"now": mark.points}), said
    hand_in = _with_entry(hand_in, entry)
    return hand_in, sum_text(before, mark.points, hand_in["points"])


def _with_entry(hand_in: Entry, entry: Data) -> Entry:
    added = [*hand_in.get("added", ()), entry]
    return hand_in | {"points": total([hand_in["points"], entry["points"]]), "added": added}


def _with_total(hand_in: Entry, entry: Data) -> Entry:
    """Set a total. It takes over the points of the adjustments and the penalty before it, so that no page has them."""
    earlier = hand_in.get("added", ())
    change = entry["now"] - hand_in["points"] + sum(mark["points"] for mark in earlier if "checks" not in mark)
    added = [mark if "checks" in mark else mark | {"points": 0, "replaced": True} for mark in earlier]
    # Late days are spent before the platform's marks are read, and are compared with the exported penalty.
    if "late" in hand_in and "accepted" not in entry:
        change -= hand_in["late"]["penalty"]
        hand_in = hand_in | {"late": hand_in["late"] | {"penalty": 0}}
    added.append(entry | {"points": round(change, 9)})
    return hand_in | {"points": total([entry["now"]]), "added": added, "total_by_hand": True}


def with_entries(hand_in: Entry, entries: Sequence[Data]) -> Entry:
    """A hand-in with more entries in its "added". One that has a "now" sets the total."""
    for entry in entries:
        hand_in = _with_total(hand_in, entry) if "now" in entry else _with_entry(hand_in, entry)
    return hand_in


def _source(mark: Mark) -> Data:
    """Only an adjustment has the amount that was "given", since the others are bound to their facts already."""
    return {"origin": mark.origin} if mark.origin else {"given": mark.points}


def _for_question(hand_in: Entry, mark: Mark, checks: list[Check]) -> tuple[Entry, str]:
    """The points of a mark take the place of those that the question has; a bonus or a deduction changes them."""
    ids, most = [check["id"] for check in checks], total(check["max_points"] for check in checks)
    struck = hand_in.get("struck_points", {})
    earlier = [one["points"] for one in hand_in.get("added", ()) if "checks" in one and {*one["checks"]} <= {*ids}]
    before = total([*(struck.get(check["id"], check["points"]) for check in checks), *earlier])
    now = total([before, mark.points]) if mark.kind in ("add", "deduct") else number(mark.points)
    if set(ids) & set(struck):  # an appeal that was granted before the question was struck out
        now = min(most, now if mark.kind in ("add", "deduct") else max(now, before))
    if now > most:
        raise GradebookError(f"{mark.where}: that gives {now:g} points for the question, but the maximum is {most:g}")
    change, points = round(now - before, 9), hand_in["points"]
    if mark.kind not in ("add", "deduct"):
        hand_in = hand_in | {"entered": [*hand_in.get("entered", ()), *ids]}
    elif by_hand(checks[0]):
        hand_in = hand_in | {"appeals": [*hand_in.get("appeals", ()), change]}
    if by_hand(checks[0]):
        first = checks[0].get("remark", "")
        remark = (".\n" if first[-1:].isalnum() else "\n").join(filter(None, [first, mark.remark]))
        marked = [check | {"points": now, "remark": remark} if check is checks[0] else check
                  for check in hand_in["checks"]]
        hand_in = hand_in | {"points": total([points, change]), "checks": marked}
    else:
        hand_in = _with_entry(hand_in, {"points": change, "remark": mark.remark, "checks": ids, "before": before,
                                        "title": title_of(checks), "now": now} | _source(mark))
    title = checks[0]["id"] if "page" in checks[0] else title_of(checks)  # a rubric's row is a whole sentence
    return hand_in, (f"{sum_text(points, change, hand_in['points'])} ({visible(title, 80)}: {points_text(now)} instead "
                     f"of {points_text(before)})")


class Ledger:
    """The marks that were used, so that none counts twice. Among the tables `in_order`, the last new total holds."""

    def __init__(self, in_order: Sequence[str] = ()) -> None:
        self._in_order = set(in_order)
        self._marks: dict[tuple[object, tuple[str, ...]], list[tuple[int, Mark]]] = {}

    def enter(self, whose: object, hand_in: Entry, table: int, mark: Mark) -> str:
        """Returns a note if the student has another mark for the same thing in another table, or else "".

        Raises:
            GradebookError: it may be a second mark, or the first one once more.
        """
        checks, note = checks_named(hand_in, mark.question) if mark.question else [], ""
        if mark.version and mark.version not in (check.get("version") for check in checks):
            return ""
        earlier = self._marks.setdefault((whose, tuple(check["id"] for check in checks)), [])
        for place, other in earlier:
            sets = [one.kind == "total" or bool(checks and one.kind in ("points", "grade")) for one in (mark, other)]
            same = (mark.points, key(mark.remark), sets[0]) == (other.points, key(other.remark), sets[1])
            if place == table and other.where != mark.where and (any(sets) or key(mark.remark) == key(other.remark)):
                raise GradebookError(f"{mark.where}: this student appears twice (see {other.where}); keep one row"
                                     + ("" if any(sets) else ", or give each a different remark if both count"))
            if place != table and "excused" not in (mark.kind, other.kind):
                if same and (checks or not any(sets)):
                    raise GradebookError(f"{mark.where}: the same mark also appears in another file (see "
                                         f"{other.where}); if this file replaces that one, remove {other.table}"
                                         + ("" if any(sets) else ", and if both count, give each a different remark"))
                if all(sets) and (checks or not (same or {mark.table, other.table} <= self._in_order)):
                    raise GradebookError(f"{mark.where}: there is another mark for this in {other.where}; change it "
                                         'there, or enter the difference in a "bonus" column')
                if sets[0] and not checks:
                    note = f"{mark.student}: the new total in {mark.table} replaces the mark in {other.table}."
                elif not (checks and any(sets)):  # a mark and an appeal on it are nothing odd
                    note = f"{mark.student}: the marks in {other.table} and in {mark.table} both count, in this order."
        earlier.append((table, mark))
        return note
