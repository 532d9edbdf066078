"""Joins a download with the attempts and results that the reports have, so that no download destroys anything."""

from __future__ import annotations

import hashlib
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, cast

from dslab.common.outputs import Output, OutputError
from dslab.common.terminal import command_line
from dslab.grading.attempts import Keeper, as_entries, found_in
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.grading.reading.handed_in import Reader
from dslab.grading.running.merge import merge
from dslab.grading.scoring.points import unreadable
from dslab.marks.assignment import Assignment
from dslab.marks.file_names import file_names
from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.kept_attempts import KeptAttempts, read_attempts
from dslab.marks.journal import FOLDER, keep_result, kept_result
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Roster
from dslab.marks.reports import earlier_hand_ins
from dslab.marks.results import Entry, Result, Submission, result_for
from dslab.marks.text import points_text, some, visible

Data = dict[str, Any]
FindAbsent = Callable[[Sequence[Data], Sequence[Data]], list[Data]]
_CLEAR_LEAD = 3  # of right notebooks over wrong ones, after which no more are opened
_MANY = 3  # students who are missing, from which on a download was probably forgotten


class Download:
    """The hand-ins that `week` was given, and the earlier ones that the reports keep.

    Args:
        find_absent: is given the earlier hand-ins and the new ones, and returns the earlier ones to show.
        roster: the class, if it is known.
        inputs: the downloads and folders among the command's `arguments`.

    Attributes:
        kept: the results of the earlier hand-ins whose files the reports do not have.
        waiting: those of them that a stopped run did not get to.
        is_whole_class: nobody with an earlier hand-in is missing from the download.
        doubts: what the instructor should look at.
        add_reports: writes further reports on the hand-ins, and is told whether these are the whole class's.
    """

    def __init__(
        self, find_absent: FindAbsent, roster: Roster | None, inputs: Sequence[Path], arguments: Sequence[str]
    ) -> None:
        self._find_absent, self.roster = find_absent, roster
        self._inputs = inputs
        self._arguments = arguments
        self.kept: list[Result] = []
        self.waiting: list[Data] = []
        self.doubts: list[Doubt] = []
        self.add_reports: Callable[[Sequence[Found], Output, bool], None] | None = None
        self.is_whole_class = True
        self._before: list[Data] = []
        self._attempts = KeptAttempts()

    def with_attempts(
        self, found: Sequence[Found], about: dict[str, Submission], reader: Reader, out: Output
    ) -> list[Found]:
        """Returns the hand-ins to grade, with the kept attempts. `about` then describes these.

        No attempt counts as kept until `keep_attempts` is called.
        """
        self._before = earlier_hand_ins(out.path)
        self._attempts = read_attempts(out.path)
        self._find_absent(self._before, as_entries(about))  # it refuses another assignment's download
        self._refuse_left_out(as_entries(about))
        with_files = {attempt.name for attempt in self._attempts.attempts}
        self._before = [old for old in self._before if old["name"] not in with_files]
        for new in found:
            with suppress(HandInError):
                about[new.name]["digest"] = hashlib.sha256(new.read()).hexdigest()[:16]
        present = Keeper(out, self._attempts, self._before, self._inputs).take_in(found, about, reader)
        unread = [hand_in for hand_in in found if hand_in.name not in present]
        for name in present:
            del about[name]
        about |= {attempt.name: attempt.about for attempt in present.values()}
        earlier = [{"name": attempt.name, **attempt.about} for attempt in self._attempts.attempts]
        for old in self._find_absent(earlier, as_entries(about)):
            about[old["name"]] = cast("Submission", _submission_of(old) | {"absent": True})
        kept = [found_in(out.path, attempt) for attempt in self._attempts.attempts if attempt.name in about]
        return sorted([*unread, *kept], key=lambda hand_in: hand_in.name)

    def _students_of(self, hand_ins: Sequence[Data]) -> dict[str, set[object]]:
        """Returns each hand-in's rows in the class, or else what the platform calls its student."""
        sources = origins(hand_ins)
        students: dict[str, set[object]] = {}
        for hand_in in hand_ins:
            origin = sources[hand_in["name"]]
            rows = self.roster.match(hand_in, origin).rows if self.roster else []
            students[hand_in["name"]] = {*rows} or {origin.student}
        return students

    def _refuse_left_out(self, hand_ins: Sequence[Data]) -> None:
        """Raises OutputError if many students are missing because an input of the last run was not passed again."""
        passed = {path.resolve() for path in self._inputs}
        sources = {attempt.name: Path(attempt.source) for attempt in self._attempts.attempts if attempt.source}
        left_out = {name: path for name, path in sources.items() if path not in passed and path.exists()}
        earlier = [{"name": old.name, **old.about} for old in self._attempts.attempts if old.name in left_out]
        present = set[object]().union(*self._students_of(hand_ins).values())
        missing = [name for name, students in self._students_of(earlier).items() if students.isdisjoint(present)]
        if len(missing) < _MANY and len(missing) <= len(present):
            return
        paths = sorted({str(left_out[name]) for name in missing})
        place = next(place for place, word in enumerate(self._arguments) if place > 1 and Path(word) in self._inputs)
        command = command_line(shlex.join([*self._arguments[:place], *paths, *self._arguments[place:]]))
        raise OutputError(
            f"the last run also graded {some(paths)}, which has {len(missing)} hand-ins that are missing now, so "
            f"nothing was changed. If those should no longer count, move or delete it. Otherwise, run:\n    {command}"
        )

    def compare(self, assignment: Assignment, about: Mapping[str, Submission], out: Output, again: bool) -> None:
        """Finds which results to keep, because the reports have no file for them."""
        for old, result in self._absent(as_entries(about), out):
            if "points" not in old and not result:
                self.waiting.append(old)
                continue
            if not result or "problem" in old:  # the journal has no unreadable files
                result = result_for(cast("Entry", old))
            if again or not _fits(result["json"], assignment):
                result = _without_points(result["json"], assignment)
            self.kept.append(_as_absent(result, old))
        sources = origins([*as_entries(about), *(result["json"] for result in self.kept)])
        present = {sources[name].student for name in about if "absent" not in about[name]}
        self.is_whole_class = all(origin.student in present for origin in sources.values())
        self._store(out, about)

    def refuse_partial(self, hand_ins: Sequence[Data], out: Output) -> None:
        """Raises OutputError if an exam that was graded before is missing. All of a sitting are graded together."""
        self._before = [old for old in self._before if "on_paper" not in old]
        present = set[object]().union(*self._students_of(hand_ins).values())
        students = self._students_of(self._before)
        missing = [old["name"] for old, result in self._absent(hand_ins, out) if result and "problem" not in old]
        if absent := [name for name in missing if students[name].isdisjoint(present)]:
            raise OutputError(
                f"this download is missing {some(visible(name, 120) for name in absent)}, so nothing was changed: pass "
                f"all the hand-ins and tables of answers, or withdraw one by deleting its file in {out.path / FOLDER}"
            )

    def keep_attempts(self, out: Output) -> None:
        """Saves the list of attempts. Call it once nothing can refuse the run, so that the list fits the results."""
        self._attempts.save(out.path)

    def _absent(self, hand_ins: Sequence[Data], out: Output) -> Iterator[tuple[Data, Result | None]]:
        """Yields each earlier hand-in that is not among these, and its stored result."""
        files = file_names([old["name"] for old in self._before if "points" in old], out.path)
        files = file_names(sorted(old["name"] for old in self._before), out.path) | files
        for old in self._find_absent(self._before, hand_ins):
            yield old, kept_result(out.path / FOLDER, files[old["name"]], old["name"])

    def _store(self, out: Output, names: Iterable[str]) -> None:
        """Makes sure that the journal has the kept results, since a new hand-in may take a similar name's file."""
        kept = {result["json"]["name"]: result for result in self.kept}
        files = file_names(sorted([*kept, *names]), out.path)
        for name, result in kept.items():
            if "problem" in result["json"] or not kept_result(out.path / FOLDER, files[name], name):
                keep_result(out, files[name], result)


def _submission_of(hand_in: Mapping[str, Any]) -> Data:
    return {part: hand_in[part] for part in Submission.__annotations__ if part in hand_in}


def _as_absent(result: Result, hand_in: Mapping[str, Any]) -> Result:
    """Returns the result for a hand-in that the download lacks, with what the platform said about it before."""
    return result | {"json": cast("Entry", {**result["json"], **_submission_of(hand_in), "absent": True})}


def _fits(hand_in: Entry, assignment: Assignment) -> bool:
    has_same_checks = [check["id"] for check in hand_in["checks"]] == [check.id for check in assignment.checks]
    return has_same_checks and hand_in["max_points"] == assignment.total


def _without_points(hand_in: Entry, assignment: Assignment) -> Result:
    """Returns the result of an earlier attempt that cannot be graded with the new checks."""
    why = f"it had {points_text(hand_in['points'])} points before the checks changed, but its file was not kept"
    return unreadable(assignment, hand_in["name"], hand_in.get("problem", why))


def refuse_other_work(assignment: Assignment, found: Sequence[Found], out: Output) -> None:
    """Refuses a download in which nothing can be graded, or that would replace points with mostly other notebooks."""
    before = earlier_hand_ins(out.path)
    ungraded = {old["name"] for old in before if "problem" in old}
    right, wrong, problem = 0, 0, ""
    for hand_in in found:
        try:
            if merge(assignment, notebook_of(hand_in.read())).answers:
                right += 1
            elif hand_in.name not in ungraded:
                wrong += 1
        except HandInError as error:
            problem = problem or f" ({visible(hand_in.name, 120)}: {error})"
        if right >= wrong + _CLEAR_LEAD:
            return
    if not right or (wrong > right and len(ungraded) < len(before)):
        count = f"only {right} of the {len(found)} hand-ins" if right else "no hand-in"
        raise OutputError(
            f'{count} can be graded as "{assignment.name}"{"" if wrong else problem}, so nothing was changed: check '
            "the assignment name, and use the download that contains the whole class's hand-ins"
        )
