"""Adds the files that `week` was given to those that the reports keep, and never replaces any.

Moodle's and Canvas's downloads have only each student's last upload, which may be blank, worse or late.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab.common.outputs import Output
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.handed_in import Copy, Reader, copy_of
from dslab.marks.conversion.records import former_fingerprint
from dslab.marks.identity.fingerprints import code_for
from dslab.marks.identity.kept_attempts import FOLDER, Attempt, KeptAttempts
from dslab.marks.platforms.origins import Origin, later_name, origins, platforms_name
from dslab.marks.results import Submission
from dslab.services.confined import MachineError

# A student can put anybody's number into the name of a file, but only after their own.
_OTHERS_NUMBERS = re.compile(r"_\d+_(?:assignsubmission|\d{3,})_")


def as_entries(about: Mapping[str, Submission]) -> list[dict[str, Any]]:
    """Return what is known of the hand-ins in the form of results.json, where each has its name."""
    return [{"name": name, **known} for name, known in about.items()]


def note_contents(found: Sequence[Found], about: Mapping[str, Submission], reader: Reader) -> None:
    """Add each hand-in's fingerprint to `about`."""
    for hand_in in found:
        with suppress(MachineError):  # grading will say so
            about[hand_in.name]["content"] = copy_of(hand_in, reader).content


def found_in(reports: Path, attempt: Attempt) -> Found:
    """Return a kept attempt in the form that the graders take."""
    return Found(attempt.name, reports / FOLDER / f"{attempt.file}.ipynb", attempt.problem, is_kept=True)


def _split_at_number(name: str, origin: Origin) -> tuple[str, str]:
    """Split a name from Moodle or Canvas where this student's number begins. Without it, the second part is empty."""
    if not origin.number or origin.number not in name:
        return name, ""
    number = re.search(rf"_(?:LATE_)?{re.escape(origin.number)}_(?:assignsubmission|\d+)_", name)
    if not number or _OTHERS_NUMBERS.search(name, 0, number.start() + 1):
        return name, ""
    return name[: number.start()], name[number.start() :]


class Keeper:
    """Takes one download into a folder of reports.

    Args:
        before: the hand-ins of results.json that have no attempt, such as those that `grade` has read.
        inputs: the downloads and folders that the command was given.
    """

    def __init__(
        self, out: Output, kept: KeptAttempts, before: Sequence[Mapping[str, Any]], inputs: Sequence[Path]
    ) -> None:
        self._out = out
        self._inputs = [path.resolve() for path in inputs]
        self._kept = kept
        self._by_name = {attempt.name: attempt for attempt in kept.attempts}
        self._by_file = {attempt.file: attempt for attempt in kept.attempts}
        self._results = {old["name"]: old for old in before}

    def take_in(self, found: Sequence[Found], about: Mapping[str, Submission], reader: Reader) -> dict[str, Attempt]:
        """Keep the hand-ins, and return their attempts by their names in the download."""
        sources = origins(as_entries(about))
        attempts: dict[str, Attempt] = {}
        for attempt in self._kept.attempts:
            attempt.source = ""
        for hand_in in found:
            origin = sources[hand_in.name]
            with suppress(MachineError):  # grading will say so
                copy = copy_of(hand_in, reader)
                known = about[hand_in.name] | {"content": copy.content}
                attempt = self._attempt(hand_in.name, origin, known)
                attempts[hand_in.name] = attempt
                self._write(attempt, copy)
                self._note_source(attempt, (hand_in.upload or hand_in).path)
                self._follow_renaming(hand_in.name, origin)
        return attempts

    def _attempt(self, name: str, origin: Origin, about: Submission) -> Attempt:
        """Return the attempt with these answers, which is new unless the student has uploaded them before."""
        # Gradescope's groups can change, and the others may write a student's name anew.
        if origin.platform in ("gradescope", ""):
            upload = name
        elif origin.platform == "canvas":
            _, from_number_on = _split_at_number(name, origin)
            upload = from_number_on or name
        else:
            upload = origin.student
        identity = (upload, str(origin.time), about["content"])
        file = hashlib.sha256(ascii(identity).encode()).hexdigest()[:16]
        if file not in self._by_file:
            old = self._results.get(name)
            is_other = old is not None and old.get("content") != about["content"] and not former_fingerprint(old, about)
            is_taken = (is_other and bool(origin.platform)) or name in self._by_name
            own_name = later_name(name, code_for(file)) if is_taken else name
            attempt = Attempt(own_name, about, file)
            self._by_file[file] = attempt
            self._by_name[own_name] = attempt
            self._kept.attempts.append(attempt)
        attempt = self._by_file[file]
        attempt.about = about
        # In a folder, the lecturer has chosen the name, so the present file gets it.
        if not origin.platform and attempt.name != name:
            predecessor = self._by_name[name]
            self._rename(predecessor, later_name(name, code_for(predecessor.file)))
            self._rename(attempt, name)
        return attempt

    def _rename(self, attempt: Attempt, name: str) -> None:
        del self._by_name[attempt.name]
        attempt.name = name
        self._by_name[name] = attempt

    def _write(self, attempt: Attempt, copy: Copy) -> None:
        attempt.problem = copy.problem
        for ending, data in ((".ipynb", copy.notebook), (".json", copy.files)):
            name = f"{FOLDER}/{attempt.file}{ending}"
            if data and not (self._out.path / name).exists():
                self._out.write(name, data)

    def _follow_renaming(self, name: str, origin: Origin) -> None:
        """Give all of a student's attempts the name that the platform has now, so that its tables still match them."""
        student, own_rest = _split_at_number(name, origin)
        if not own_rest:
            return
        for other in self._kept.attempts:
            former, rest = _split_at_number(other.name, origin)
            if not rest or former == student:
                continue
            renamed = student + rest
            if renamed in self._by_name:
                renamed = later_name(platforms_name(renamed), code_for(other.file))
            self._rename(other, renamed)

    def _note_source(self, attempt: Attempt, path: Path) -> None:
        """Note which of the inputs has an attempt, and when its file or zip was saved."""
        path = next(above for above in (path, *path.parents) if above.exists()).resolve()  # it may lie in a zip
        attempt.saved = path.stat().st_mtime
        attempt.source = str(next(filter(path.is_relative_to, self._inputs), path))
