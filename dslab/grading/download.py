"""Joins a download with the attempts and results that the reports have, so that no download destroys anything."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any, cast

from dslab.common.outputs import Output, OutputError
from dslab.grading.attempts import Keeper, as_entries, found_in, note_contents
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


class Download:
    """The hand-ins that `week` was given, and the earlier ones that still count.

    Args:
        find_absent: is given the earlier hand-ins and the new ones, and returns the earlier ones that still count.
        roster: the class, if it is known.

    Attributes:
        kept: the results of the earlier hand-ins whose files the reports do not have.
        waiting: those of them that a stopped run did not get to.
        is_whole_class: nobody with an earlier hand-in is missing from the download.
        doubts: what the instructor should look at.
        add_reports: writes further reports on the hand-ins, and is told whether these are the whole class's.
    """

    def __init__(self, find_absent: FindAbsent, roster: Roster | None) -> None:
        self._find_absent, self.roster = find_absent, roster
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
        """Returns the hand-ins to grade, with a platform's earlier attempts. `about` then describes these.

        No attempt counts as kept until `compare` or `refuse_partial` has accepted the download.
        """
        self._before = earlier_hand_ins(out.path)
        self._attempts = read_attempts(out.path)
        self._find_absent(self._before, as_entries(about))  # it refuses another assignment's download
        for new in found:
            with suppress(HandInError):
                about[new.name]["digest"] = hashlib.sha256(new.read()).hexdigest()[:16]
        present = Keeper(out, self._attempts, self._before).take_in(found, about, reader)
        others = [hand_in for hand_in in found if hand_in.name not in present]
        note_contents(others, about, reader)
        for name in present:
            del about[name]
        about |= {attempt.name: attempt.about for attempt in present.values()}
        earlier = [{"name": attempt.name, "is_kept": True, **attempt.about} for attempt in self._attempts.attempts]
        for old in self._find_absent(earlier, as_entries(about)):
            about[old["name"]] = cast("Submission", _submission_of(old) | {"absent": True})
        kept = [found_in(out.path, attempt) for attempt in self._attempts.attempts if attempt.name in about]
        return sorted([*others, *kept], key=lambda hand_in: hand_in.name)

    def refuse_other_work(self, assignment: Assignment, found: Sequence[Found], out: Output) -> None:
        """Raises OutputError if these seem to be the hand-ins for another assignment."""
        _refuse_other_work(assignment, found, earlier_hand_ins(out.path))

    def compare(self, assignment: Assignment, about: Mapping[str, Submission], out: Output, again: bool) -> None:
        """Finds which results to keep. Raises OutputError before it changes any."""
        for old, result in self._absent(as_entries(about), out):
            self._keep(old, result)
        sources = origins([*as_entries(about), *(result["json"] for result in self.kept)])
        present = {sources[name].student for name in about if "absent" not in about[name]}
        self.is_whole_class = all(origin.student in present for origin in sources.values())
        for place, result in enumerate(self.kept):
            hand_in = result["json"]
            if not again and _fits(hand_in, assignment):
                continue
            if sources[hand_in["name"]].student not in present:
                absent = some(visible(result["json"]["name"], 120) for result in self.kept)
                raise OutputError(
                    f"the checks have changed, but this download is missing {absent}, so nothing was graded: pass the "
                    f"hand-ins of the whole class, or withdraw a hand-in by deleting its file in {out.path / FOLDER}"
                )
            self.kept[place] = _without_points(hand_in, assignment)
        self._store(out, about)

    def refuse_partial(self, hand_ins: Sequence[Data], out: Output) -> None:
        """Raises OutputError if an exam that was graded before is missing. All of a sitting are graded together."""
        self._before = [old for old in self._before if "on_paper" not in old]
        sources = origins([*self._before, *hand_ins])
        present = {sources[new["name"]].student for new in hand_ins}
        missing = [old["name"] for old, result in self._absent(hand_ins, out) if result and "problem" not in old]
        if absent := [name for name in missing if sources[name].student not in present]:
            raise OutputError(
                f"this download is missing {some(visible(name, 120) for name in absent)}, so nothing was changed: pass "
                f"all the hand-ins and tables of answers, or withdraw one by deleting its file in {out.path / FOLDER}"
            )
        self._save_attempts(out)

    def _absent(self, hand_ins: Sequence[Data], out: Output) -> Iterator[tuple[Data, Result | None]]:
        """Yields each earlier hand-in that still counts although it is not among these, and its stored result."""
        files = file_names([old["name"] for old in self._before if "points" in old], out.path)
        files = file_names(sorted(old["name"] for old in self._before), out.path) | files
        for old in self._find_absent(self._before, hand_ins):
            yield old, kept_result(out.path / FOLDER, files[old["name"]], old["name"])

    def _save_attempts(self, out: Output) -> None:
        if self._attempts.attempts:
            self._attempts.save(out)

    def _keep(self, old: Data, result: Result | None) -> None:
        if "problem" in old and "absent" not in old and not (result and "problem" in result["json"]):
            result = result_for(cast("Entry", old))  # the journal has no unreadable files
        if result:
            self.kept.append(_as_absent(result, old))
        elif "points" not in old:
            self.waiting.append(old)
        else:
            detail = f"{visible(old['name'], 120)}: withdrawn, because it is neither in the download nor in {FOLDER}/."
            self.doubts.append(Doubt("withdrawn", detail=detail))

    def _store(self, out: Output, names: Iterable[str]) -> None:
        """Makes sure that the journal has the kept results, since a new hand-in may take a similar name's file."""
        kept = {result["json"]["name"]: result for result in self.kept}
        files = file_names(sorted([*kept, *names]), out.path)
        for name, result in kept.items():
            if "problem" in result["json"] or not kept_result(out.path / FOLDER, files[name], name):
                keep_result(out, files[name], result)
        self._save_attempts(out)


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
    result = unreadable(assignment, hand_in["name"], hand_in.get("problem", why))
    return _as_absent(result, hand_in)


def _refuse_other_work(assignment: Assignment, found: Sequence[Found], before: Sequence[Data]) -> None:
    """Refuses a download in which nothing can be graded, or that would replace points with mostly other notebooks."""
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
