"""Combines the markers' files and sheets: marks that agree count once, and a disagreement leaves the answer open."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import filterfalse
from typing import Any, NamedTuple

from dslab.marks.assignment import number, total
from dslab.marks.holds.doubts import Doubts
from dslab.marks.manual_marks import Mark
from dslab.marks.marking.answers import Answer, answers_in, digest
from dslab.marks.marking.code_answers import code_in, is_for_code
from dslab.marks.marking.files import Decision, Decisions, overruled_in
from dslab.marks.overrides import checks_named
from dslab.marks.platforms.lists import Target
from dslab.marks.platforms.tables import GradebookError, Rows, saved_marks
from dslab.marks.results import Entry
from dslab.marks.text import points_text, some, visible

Data = dict[str, Any]
Numbered = list[tuple[int, Mark]]  # each mark with the number of its file
_SKIPPED = ("some of its marks were skipped, because the answers are not in the reports; this is expected if a student "
            "has left the class")


class Opinion(NamedTuple):
    """What one marker or one sheet gives an answer."""

    marker: str
    table: int
    marks: dict[str, Mark]      # by check; under "", the points that belong to no row of a rubric
    shown: dict[str, Data]      # by check, what the student's page needs
    overruled: bool

    @property
    def points(self) -> float:
        return total(mark.points for mark in self.marks.values())


def _agree(answer: Answer, opinions: Sequence[Opinion]) -> bool:
    """Compares the sums; or row by row, if a sheet has only some rows of a rubric."""
    if all(len(opinion.marks) >= len(answer.checks) for opinion in opinions):
        return len({opinion.points for opinion in opinions}) == 1
    given = {(check, mark.points) for opinion in opinions for check, mark in opinion.marks.items()}
    return len(given) == len(dict(given))


class Combined:
    """The marks of all files, in which no hand-marked check gets its points twice.

    Args:
        former: the names of earlier hand-ins. A file with marks only for these is not another class's.

    Attributes:
        hand_ins: their checks now say who marked them, and which rows were earned. The points are in `marks`.
        saved: all that the markers' files say, also about code.
        lines, routine, doubts: as in `Log`. An answer without a mark holds its student, so no doubt here has rows.

    Raises:
        GradebookError: a marker's file can't be used, or two markers have set different weights.
    """

    def __init__(self, hand_ins: Mapping[str, Entry], files: Sequence[tuple[str, Rows]], from_tables: Numbered,
                 assignment: str, former: Iterable[str] = ()) -> None:
        self.hand_ins, self.saved = dict(hand_ins), Decisions()
        self.doubts = Doubts()
        self.routine: set[str] = set()
        self.marks: Numbered = []
        self._warned: dict[str, set[str]] = defaultdict(set)  # by warning, whom it concerns
        self._sheets: dict[tuple[str, str], dict[int, dict[str, Mark]]] = defaultdict(dict)
        self._tables = {name: table for table, (name, _) in enumerate(files)}
        answers = [answer for hand_in in hand_ins.values() for answer in answers_in(hand_in)]
        self._by_check = {(answer.hand_in, check["id"]): answer for answer in answers for check in answer.checks}
        code = [answer for hand_in in hand_ins.values() for answer in code_in(hand_in)]
        owners = {answer.owner for answer in answers} | {answer.owner for answer in code}
        owners |= set(map(digest, former if owners else ()))
        self.lines = [self.saved.read(name, text, assignment, owners) for name, rows in files
                      if (text := saved_marks(rows))]
        examples = {answer.question: answer for answer in answers}
        self._weights = {question: self._weights_for(answer) for question, answer in examples.items()}
        rest = [(table, left) for table, mark in from_tables if (left := self._take(table, mark))]
        self._note_unused(answers, {answer.id for answer in answers if not self._decide(answer)})
        self._note_unused_reviews({answer.place for answer in code})
        self.marks += rest
        for warning, names in sorted(self._warned.items()):
            whom = some(visible(name, 120) for name in sorted(names))
            self.doubts.raise_doubt("rule", (), f"{whom}: {visible(warning)}.")
        marked = {name for _, mark in self.marks if mark.question for name in mark.target.hand_ins}
        for name, hand_in in self.hand_ins.items():
            if "on_paper" in hand_in and name not in marked and self.saved.is_absent(hand_in.get("exam", "")):
                self.hand_ins[name] = hand_in | {"no_paper": True}

    def _weights_for(self, answer: Answer) -> list[float]:
        changes = {}
        for change in sorted(self.saved.weights[answer.question].values()):
            if change.scheme != answer.scheme or len(change.rows) != len(answer.weights):
                warning = f"the weights for {answer.title} are not used, as its scheme has changed"
                self._warned[warning].add(change.file)
            elif change.rows != answer.weights:
                changes[tuple(change.rows)] = f"{' + '.join(map(points_text, change.rows))} in {change.file}"
        said = visible(f"{answer.title}: its rows are weighted {', but '.join(changes.values())}")
        if len(changes) > 1:
            raise GradebookError(f"{said}; ask these markers to set the same weights in by-hand.html and save again")
        if changes:
            first = " + ".join(map(points_text, answer.weights))
            self.doubts.raise_doubt("weights", (), f"{said}, for all answers, instead of {first}; the question is "
                                                   f"still out of {answer.max_points:g}.")
        return list(next(iter(changes), answer.weights))

    def _take(self, table: int, mark: Mark) -> Mark | None:
        """Keeps a sheet's mark for a written answer, and returns any other mark."""
        version, _, scheme = mark.version.partition("/")
        mark, (names, row) = mark._replace(version=version), mark.target[:2]
        if mark.kind not in ("points", "grade") or not mark.question or row is not None:
            return mark
        found = [(name, check["id"]) for name in names for check in checks_named(self.hand_ins[name], mark.question)
                 if (name, check["id"]) in self._by_check and version in ("", check.get("version"))]
        if len(found) != 1:
            return mark
        answer, check = self._by_check[found[0]], found[0][1]
        if scheme not in ("", answer.scheme) or self._weights[answer.question] != answer.weights:
            self._warned[f"the scheme or the weights of {answer.title} have changed, but this sheet's points still "
                         "count as entered; check them"].add(mark.table)
        first = self._sheets[answer.hand_in, answer.question].setdefault(table, {}).setdefault(check, mark)
        if first is not mark:
            raise GradebookError(f"{mark.where}: this student appears twice (see {first.where}); keep one row")
        return None

    def _from_page(self, answer: Answer, saved: Decision, overruled: bool) -> Opinion:
        """Turns ticked rows into points, rounded as the page rounds them."""
        rows = [[weight if share == 1 else min(weight, math.floor(share * weight * 100 + 0.5 + 1e-9) / 100), weight]
                for share, weight in zip(saved.rows, self._weights[answer.question], strict=True)]
        earned, name = total(points for points, _ in rows), visible(answer.hand_in, 120)
        first = answer.checks[0]["id"]
        whole = Mark(saved.file, f"{saved.file}, {name}", name, Target((answer.hand_in,)), "points",
                     min(answer.max_points, total([earned, saved.other])), first, saved.remark, "")
        marks = {first: whole}
        shown: dict[str, Data] = {first: {"earned": rows}}
        if len(answer.checks) > 1:
            for place, (points, weight) in enumerate(rows):
                check = answer.checks[place]["id"]
                marks[check] = whole._replace(points=points, question=check, remark=saved.remark * (check == first))
                shown[check] = {"max_points": number(weight), "first_weight": answer.weights[place]}
            if other := round(whole.points - earned, 9):
                shown[first]["other"] = other
                marks[""] = whole._replace(kind="add", points=other, question="", remark=f"For {answer.title}.",
                                           origin="marker")
        return Opinion(saved.marker, self._tables[saved.file], marks, shown, overruled)

    def _in_sheets(self, answer: Answer) -> dict[int, dict[str, Mark]]:
        """Returns each sheet's marks for an answer, or else for the same text in the student's earlier attempt."""
        for name in (answer.hand_in, *reversed(self.hand_ins[answer.hand_in].get("earlier_names", []))):
            marked = self._by_check.get((name, answer.checks[0]["id"]))
            if marked and marked.id == answer.id and (sheets := self._sheets[name, answer.question]):
                target = Target((answer.hand_in,))
                return sheets if marked is answer else {
                    table: {check: mark._replace(target=target) for check, mark in marks.items()}
                    for table, marks in sheets.items()}
        return {}

    def _opinions(self, answer: Answer) -> list[Opinion]:
        """Returns them in an order that does not depend on that of the files."""
        done = {marker: saved for marker, saved in sorted(self.saved.marks[answer.id].items()) if saved.done}
        for marker, saved in list(done.items()):
            if saved.sketched not in ("", answer.checks[0].get("sketches")):
                self._warned[f"the mark in {done.pop(marker).file} for {answer.title} is not used, because a sketch "
                             "has changed; mark it again in the new by-hand.html"].add(answer.hand_in)
        valid = {marker: saved for marker, saved in done.items()
                 if saved.scheme == answer.scheme and len(saved.rows) == len(answer.weights)}
        if any(is_on for _, is_on in self.saved.flags[answer.id].values()):
            self._warned[f"a marker has flagged {answer.title}; review it in by-hand.html"].add(answer.hand_in)
        for marker in done.keys() - valid.keys():
            self._warned[f"the mark in {done[marker].file} for {answer.title} is not used, because the scheme has "
                         "changed; confirm it in the new by-hand.html, or restore the old scheme"].add(answer.hand_in)
        overruled = overruled_in(valid)
        is_settled = any(saved.is_settlement for saved in valid.values())
        sheets = [Opinion(next(iter(marks.values())).table, table, marks, {}, is_settled)
                  for table, marks in self._in_sheets(answer).items()]
        sheets.sort(key=lambda sheet: sheet.marker)
        return [self._from_page(answer, saved, marker in overruled) for marker, saved in valid.items()] + sheets

    def _decide(self, answer: Answer) -> bool:
        """Gives an answer its marks, or lists the disagreement. Returns whether anybody has marked it."""
        if not (opinions := self._opinions(answer)):
            return False
        standing = [opinion for opinion in opinions if not opinion.overruled]
        given = ", ".join(f"{opinion.marker} gives {opinion.points:g}" for opinion in opinions)
        said, shown = visible(f"{answer.hand_in}, {answer.title}: {given}"), {}
        if agreed := _agree(answer, standing):
            shown = standing[0].shown
            if len(opinions) > 1:
                self.lines.append(f"{said}; {standing[0].points:g} is counted once.")
                self.routine.update(self.lines[-1:] if standing == opinions else ())
            for name in dict.fromkeys([*standing[0].marks, *(check["id"] for check in answer.checks)]):
                if marks := [(opinion.table, opinion.marks[name]) for opinion in standing if name in opinion.marks]:
                    remarks = dict.fromkeys(mark.remark for _, mark in marks if mark.remark)
                    self.marks.append((marks[0][0], marks[0][1]._replace(remark="\n".join(remarks))))
        else:
            self.doubts.raise_doubt("unread", (), f"{said}. These marks disagree, so none counts yet; open the "
                                    f"markers' files in by-hand.html and settle answer {answer.owner}, or correct or "
                                    "drop a sheet.")
        opinions += [self._from_page(answer, first, True) for saved in self.saved.marks[answer.id].values()
                     for first in saved.first if any(opinion.marker == saved.marker for opinion in opinions)]
        hand_in = self.hand_ins[answer.hand_in]
        checks: list[Any] = [dict(check) for check in hand_in["checks"]]
        for check in checks:
            name = check["id"]
            if markers := {opinion.marker: opinion.marks[name].points for opinion in opinions if name in opinion.marks}:
                check.update(shown.get(name, {}) if agreed else {"disputed": True}, markers=markers)
            if name == answer.checks[0]["id"]:
                check["sums"] = {opinion.marker: opinion.points for opinion in opinions
                                 if len(opinion.marks) >= len(answer.checks)}
        self.hand_ins[answer.hand_in] = hand_in | {"checks": checks}
        return True

    def _note_unused_reviews(self, places: set[str]) -> None:
        """Names the files with marks for code that is gone. `Reviews` deals with all other marks for code."""
        for name, by_marker in self.saved.marks.items():
            if is_for_code(name) and name.rpartition(":")[0] not in places:
                for saved in (saved for saved in by_marker.values() if saved.done):
                    self._warned[_SKIPPED].add(saved.file)

    def _note_unused(self, answers: Sequence[Answer], unmarked: set[str]) -> None:
        """Names the marks for answers that have changed and are not marked again, or that are gone."""
        current = {answer.id.rpartition(":")[0]: answer for answer in answers}
        for name in sorted(filterfalse(is_for_code, self.saved.marks.keys() - {answer.id for answer in answers})):
            answer, code = current.get(name.rpartition(":")[0]), name.partition(":")[0]
            for saved in (saved for saved in self.saved.marks[name].values() if saved.done):
                if answer and answer.id in unmarked:
                    self._warned[f"the mark in {saved.file} for {answer.title} is not used, because the answer has "
                                 "changed; mark it again in the new by-hand.html"].add(answer.hand_in)
                elif not answer and not any("exam" in self.hand_ins[first.hand_in] for first in answers[:1]):
                    self._warned[_SKIPPED].add(saved.file)
                elif not answer and (any(saved.rows) or saved.other > 0):
                    raise GradebookError(f"{saved.file}: it gives points to exam {visible(code, 40)}, which was "
                                         'entered as absent or is missing; grade again without "absent", and if the '
                                         "mark is wrong, remove it in by-hand.html")
