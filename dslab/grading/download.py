"""Compares a download with the reports that it will replace, so that a wrong or partial one destroys nothing."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any, cast

from dslab.common.outputs import Output, OutputError
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.grading.running.merge import merge
from dslab.marks.assignment import Assignment
from dslab.marks.file_names import file_names
from dslab.marks.holds.doubts import Doubt
from dslab.marks.journal import FOLDER, keep_result, kept_result
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Roster
from dslab.marks.reports import earlier_hand_ins
from dslab.marks.results import Entry, Result, Submission, flag, result_for, unmarked
from dslab.marks.text import some, visible

Data = dict[str, Any]
FindAbsent = Callable[[Sequence[Data], Sequence[Data]], list[Data]]
_OLDER_FILE = "older-file"
_CLEAR_LEAD = 3  # of right notebooks over wrong ones, after which no more are opened


class Download:
    """The hand-ins that `week` was given. Students whom they lack keep their results.

    Args:
        find_absent: is given the earlier hand-ins and the new ones, and returns the earlier ones that still count.
        roster: the class, if it is known.

    Attributes:
        kept: the results of those.
        waiting: those of them that a stopped run did not get to.
        doubts: what the instructor should look at.
        add_reports: writes further reports on the hand-ins, and is told whether these are the whole class's.
    """

    def __init__(self, find_absent: FindAbsent, roster: Roster | None) -> None:
        self._find_absent, self.roster = find_absent, roster
        self.kept: list[Result] = []
        self.waiting: list[Data] = []
        self.doubts: list[Doubt] = []
        self.add_reports: Callable[[Sequence[Found], Output, bool], None] | None = None
        self._before: list[Data] = []

    def compare(
        self, assignment: Assignment, found: Sequence[Found], about: Mapping[str, Submission], out: Output, again: bool
    ) -> None:
        """Finds what to keep, and adds each file's digest to `about`. Raises OutputError before it writes anything."""
        self._before = before = earlier_hand_ins(out.path)
        _refuse_other_work(assignment, found, before)
        for new in found:
            with suppress(HandInError):
                about[new.name]["digest"] = hashlib.sha256(new.read()).hexdigest()[:16]
        for old, result in self._absent([{"name": name, **known} for name, known in about.items()], out):
            self._keep(old, result)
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

    def refuse_partial(self, hand_ins: Sequence[Data], out: Output) -> None:
        """Raises OutputError if an exam that was graded before is missing. All of a sitting are graded together."""
        self._before = [old for old in earlier_hand_ins(out.path) if "on_paper" not in old]
        if absent := [old["name"] for old, result in self._absent(hand_ins, out) if result and "problem" not in old]:
            raise OutputError(
                f"this download is missing {some(visible(name, 120) for name in absent)}, so nothing was changed: pass "
                f"all the hand-ins and tables of answers, or withdraw one by deleting its file in {out.path / FOLDER}"
            )

    def _absent(self, hand_ins: Sequence[Data], out: Output) -> Iterator[tuple[Data, Result | None]]:
        """Yields each earlier hand-in that still counts although it is not among these, and its stored result."""
        files = file_names([old["name"] for old in self._before if "points" in old], out.path)
        files = file_names(sorted(old["name"] for old in self._before), out.path) | files
        for old in self._find_absent(self._before, hand_ins):
            yield old, kept_result(out.path / FOLDER, files[old["name"]], old["name"])

    def flag_older_files(self, hand_ins: Sequence[Entry]) -> None:
        """Flags each file that replaces a newer one with other points. The flag stays for as long as the file does.

        Canvas gives no times, but it numbers the files as they arrive.
        """
        before, newest = {old["name"]: old for old in self._before}, _newest_in_canvas(self._before)
        now = {hand_in["name"]: hand_in for hand_in in hand_ins}
        for student, (number, name) in _newest_in_canvas([{"name": name} for name in now]).items():
            if student not in newest or number > newest[student][0]:
                continue
            old, new = before[newest[student][1]], now[name]
            flags = [noted for noted in old.get("flags", ()) if noted["kind"] == _OLDER_FILE]
            if number < newest[student][0] and (old.get("points") != new["points"] or unmarked(new)):
                flags = [flag(_OLDER_FILE, f"this file is older than {visible(old['name'], 120)}, which it replaces")]
            new["flags"] = [*(noted for noted in new["flags"] if noted["kind"] != _OLDER_FILE), *flags]

    def _keep(self, old: Data, result: Result | None) -> None:
        if "problem" in old and "absent" not in old and not (result and "problem" in result["json"]):
            result = result_for(cast("Entry", old))  # the journal has no unreadable files
        if result:
            submission = {part: old[part] for part in Submission.__annotations__ if part in old}
            self.kept.append(result | {"json": cast("Entry", {**result["json"], **submission, "absent": True})})
        elif "points" not in old:
            self.waiting.append(old)
        else:
            detail = f"{visible(old['name'], 120)}: withdrawn, because it is neither in the download nor in {FOLDER}/."
            self.doubts.append(Doubt("withdrawn", detail=detail))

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
