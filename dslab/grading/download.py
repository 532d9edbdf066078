"""Compares a download with the reports that it will replace, so that a wrong or partial one destroys nothing."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any, cast

from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.grading.running.merge import merge
from dslab.marks.assignment import Assignment
from dslab.marks.file_names import file_names
from dslab.marks.journal import FOLDER, keep_result, kept_result
from dslab.marks.platforms.origins import origins
from dslab.marks.reports import earlier_hand_ins
from dslab.marks.results import Entry, Result, Submission, result_for
from dslab.marks.text import some, visible
from dslab.outputs import Output, OutputError

Data = dict[str, Any]
FindAbsent = Callable[[Sequence[Data], Sequence[Data]], list[Data]]
_CLEAR_LEAD = 3  # of right notebooks over wrong ones, after which no more are opened


class Download:
    """The hand-ins that `week` was given. Students whom they lack keep their results.

    Args:
        find_absent: is given the earlier hand-ins and the new ones, and returns the earlier ones that still count.

    Attributes:
        kept: the results of those.
        waiting: those of them that a stopped run did not get to.
        notes: what the instructor should look at.
    """

    def __init__(self, find_absent: FindAbsent) -> None:
        self._find_absent = find_absent
        self.kept: list[Result] = []
        self.waiting: list[Data] = []
        self.notes: list[str] = []

    def compare(
        self, assignment: Assignment, found: Sequence[Found], about: Mapping[str, Submission], out: Output, again: bool
    ) -> None:
        """Finds what to keep, and adds each file's digest to `about`. Raises OutputError before it writes anything."""
        before = earlier_hand_ins(out.path)
        _refuse_other_work(assignment, found, before)
        for new in found:
            with suppress(HandInError):
                about[new.name]["digest"] = hashlib.sha256(new.read()).hexdigest()[:16]
        files = file_names([old["name"] for old in before if "points" in old], out.path)
        files = file_names(sorted(old["name"] for old in before), out.path) | files
        for old in self._find_absent(before, [{"name": name, **known} for name, known in about.items()]):
            self._keep(old, kept_result(out.path / FOLDER, files[old["name"]], old["name"]))
        checks = [check.id for check in assignment.checks]
        for hand_in in (result["json"] for result in self.kept):
            has_same_checks = [check["id"] for check in hand_in["checks"]] == checks
            if again or not has_same_checks or hand_in["max_points"] != assignment.total:
                absent = some(visible(result["json"]["name"], 120) for result in self.kept)
                raise OutputError(
                    f"the checks have changed, but this download is missing {absent}, so nothing was graded: pass the "
                    f"hand-ins of the whole class, or withdraw a hand-in by deleting its file in {out.path / FOLDER}"
                )
        self._store(out, found)
        self._note_older_files(before, about)

    def _note_older_files(self, before: Sequence[Data], about: Mapping[str, Submission]) -> None:
        """Canvas gives no times, but it numbers the files as they arrive."""
        newest = _newest_in_canvas(before)
        for student, (number, name) in _newest_in_canvas([{"name": name} for name in about]).items():
            if student in newest and number < newest[student][0]:
                self.notes.append(
                    f"{visible(name, 120)}: this file is older than the one graded earlier, but now replaces it; if "
                    "that is not intended, download the hand-ins again."
                )

    def _keep(self, old: Data, result: Result | None) -> None:
        if "problem" in old and "absent" not in old and not (result and "problem" in result["json"]):
            result = result_for(cast("Entry", old))  # the journal has no unreadable files
        if result:
            submission = {part: old[part] for part in Submission.__annotations__ if part in old}
            self.kept.append(result | {"json": cast("Entry", {**result["json"], **submission, "absent": True})})
        elif "points" not in old:
            self.waiting.append(old)
        else:
            self.notes.append(
                f"{visible(old['name'], 120)}: withdrawn, because it is neither in the download nor in {FOLDER}/."
            )

    def _store(self, out: Output, found: Sequence[Found]) -> None:
        """Makes sure that the journal has the kept results, since a new hand-in may take a similar name's file."""
        kept = {result["json"]["name"]: result for result in self.kept}
        files = file_names(sorted([*kept, *(new.name for new in found)]), out.path)
        for name, result in kept.items():
            if "problem" in result["json"] or not kept_result(out.path / FOLDER, files[name], name):
                keep_result(out, files[name], result)


def _newest_in_canvas(hand_ins: Sequence[Data]) -> dict[str, tuple[int, str]]:
    """Returns, by student, the number and the name of the newest file."""
    sources = [(name, origin) for name, origin in origins(hand_ins).items() if origin.platform == "canvas"]
    files = sorted((int(origin.prefix.split("_")[-2]), name, origin.student) for name, origin in sources)
    return {student: (number, name) for number, name, student in files}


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
