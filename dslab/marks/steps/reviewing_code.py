"""Gives the tutors' marks for failed exercises, after the strikes and before the lecturer's tables and any penalty.

Without a mark that fits, an exercise keeps its automatic points. A student is held only if a tutor's work is in doubt.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from dslab.marks.assignment import number, total
from dslab.marks.manual_marks import Mark
from dslab.marks.marking.code_answers import CodeAnswer, code_in, is_for_code
from dslab.marks.marking.combine import Numbered
from dslab.marks.marking.files import Decision, Decisions, overruled_in
from dslab.marks.overrides import checks_named, sum_text
from dslab.marks.results import Entry
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.text import points_text, visible


class Reviews:
    """The tutors' marks for one piece of work. Their doubts wait until it is known which attempts count."""

    def __init__(self, saved: Decisions, from_tables: Numbered, matching: Matching, log: Log) -> None:
        self._flags, self._matching, self._log = saved.flags, matching, log
        self._standing: dict[str, dict[str, list[Decision]]] = defaultdict(dict)  # by place, and then by id
        for answer_id, by_marker in sorted(saved.marks.items()):
            done = {marker: mark for marker, mark in sorted(by_marker.items()) if mark.done and not mark.rows}
            if done and is_for_code(answer_id):
                standing = [mark for marker, mark in done.items() if marker not in overruled_in(done)]
                self._standing[answer_id.rpartition(":")[0]][answer_id] = standing or list(done.values())
        self._rows: dict[str, list[Mark]] = defaultdict(list)
        for _, mark in from_tables:
            for name in mark.target.hand_ins if mark.question and mark.target.row is None else ():
                self._rows[name].append(mark)
        self._doubts: dict[str, list[tuple[str, str]]] = defaultdict(list)  # kinds and sentences, by hand-in

    def give(self, hand_ins: Mapping[str, Entry]) -> dict[str, Entry]:
        """Return the hand-ins with the marks that count."""
        marked = dict(hand_ins)
        for name, hand_in in hand_ins.items():
            for answer in code_in(hand_in):
                marked[name] = self._decide(marked[name], answer)
                if any(is_on for _, is_on in self._flags[answer.id].values()):
                    self._doubt(hand_in, answer, "a tutor has flagged this answer; review it in by-hand.html")
        return marked

    def raise_doubts(self, hand_ins: Mapping[str, Entry], best: bool) -> None:
        """Raise the doubts about the attempts that count, or that could if the `best` one does."""
        for name, hand_in in hand_ins.items():
            rows = self._matching.matches[name].rows
            if best or "replaced_by" not in hand_in:
                for kind, detail in self._doubts[name]:
                    self._log.doubts.raise_doubt(kind, rows, detail)
            if hand_in.get("replaced_by"):
                for title in sorted(_reviewed(hand_in) - _reviewed(hand_ins[hand_in["replaced_by"]])):
                    detail = f"{visible(name, 120)}: the tutor's mark for {title} is for a replaced attempt."
                    self._log.doubts.raise_doubt("rule", rows, detail)

    def _doubt(self, hand_in: Entry, answer: CodeAnswer, words: str, holds: bool = False) -> None:
        detail = f"{self._matching.called(hand_in['name'])}, {answer.title}: {visible(words)}."
        self._doubts[hand_in["name"]].append(("review" if holds else "rule", detail))

    def _decide(self, hand_in: Entry, answer: CodeAnswer) -> Entry:
        if not (versions := self._standing.get(answer.place)):
            return hand_in
        ids, struck = {check["id"] for check in answer.checks}, hand_in.get("struck_points", {})
        before = total(struck.get(check["id"], check["points"]) for check in answer.checks)
        rows = list(self._rows_about(hand_in, ids))
        tables = {check: row.table for row, named in rows if row.kind not in ("add", "deduct") for check in named}
        if tables.keys() == ids:
            self._doubt(hand_in, answer, f"the points in {min(tables.values())} count instead of the tutor's mark")
            return hand_in
        if answer.id not in versions:
            return self._lapse(hand_in, answer, before)
        marks, least = versions[answer.id], before if ids & struck.keys() else 0
        points = {number(min(answer.max_points, max(least, mark.other))) for mark in marks}
        if len(points) > 1:
            advice = f"open the markers' files in by-hand.html and settle answer {answer.owner}"
            self._doubt(hand_in, answer, f"{_given(marks)}. These marks disagree; {advice}", holds=True)
            return hand_in
        if parts := [row for row, named in rows if named != ids]:
            words = f"{_given(marks)}, but {parts[0].table} marks one of its checks; remove one of the two"
            self._doubt(hand_in, answer, words, holds=True)
            return hand_in
        return self._with_mark(hand_in, answer, marks, before, points.pop())

    def _rows_about(self, hand_in: Entry, ids: set[str]) -> Iterator[tuple[Mark, set[str]]]:
        """Yield the tables' rows that name any of these checks, each with the ids of those that it names."""
        for row in self._rows[hand_in["name"]]:
            if named := ids.intersection(check["id"] for check in checks_named(hand_in, row.question)):
                yield row, named

    def _lapse(self, hand_in: Entry, answer: CodeAnswer, before: float) -> Entry:
        """The automatic points count. If the code is the same and would lose by that, a person has to look again."""
        versions, same_code = self._standing[answer.place], f"{answer.place}:{answer.code}."
        regraded = [mark for name, marks in versions.items() if name.startswith(same_code) for mark in marks]
        if regraded:
            words = f"{_given(regraded)}, but the checks' points have since changed to {answer.automatic:g}"
        else:
            words = "the code or its automatic points have changed since a tutor marked it"
        words += ", so the tutor's mark is not used" + "; mark it again in the new by-hand.html" * bool(answer.code)
        would_lose = any(min(answer.max_points, mark.other) > before for mark in regraded)
        self._doubt(hand_in, answer, words, holds=would_lose)
        return hand_in | {"lapsed": [*hand_in.get("lapsed", ()), answer.title]}

    def _with_mark(
        self, hand_in: Entry, answer: CodeAnswer, marks: Sequence[Decision], before: float, now: float
    ) -> Entry:
        ids, change = [check["id"] for check in answer.checks], round(now - before, 9)
        remark = "\n".join(dict.fromkeys(mark.remark for mark in marks if mark.remark))
        entry = {"points": change, "remark": remark, "checks": ids, "title": f'"{answer.title}"'}
        after = hand_in | {
            "points": total([hand_in["points"], change]),
            "added": [*hand_in.get("added", ()), entry | {"before": before, "now": now, "reviewed": True}],
            "entered": [*hand_in.get("entered", ()), *ids],
        }
        said = f"{sum_text(hand_in['points'], change, after['points'])} ({answer.title}: {_given(marks)})"
        self._log.lines.append(f"{self._matching.called(hand_in['name'])}: {said}")
        self._log.routine.add(self._log.lines[-1])
        if change < 0:
            self._doubt(hand_in, answer, f"{_given(marks)}, which is less than the checks' {points_text(before)}")
        return after


def _given(marks: Sequence[Decision]) -> str:
    return ", ".join(f"{visible(mark.marker, 80)} gives {mark.other:g}" for mark in marks)


def _reviewed(hand_in: Entry) -> set[str]:
    return {entry["title"] for entry in hand_in.get("added", ()) if "reviewed" in entry}
