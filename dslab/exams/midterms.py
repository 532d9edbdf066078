"""The templates that each student had in earlier sittings, so that a final or a resit can give the others."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.headings import key
from dslab.marks.text import some

Data = dict[str, Any]
_SURE, _NAME, _ID, _MAILBOX = 8, 4, 2, 1  # each outweighs all that follow it
NOBODY = Student("", "", "", "", "")
_SHOWN = re.compile(r"⟨U\+[0-9A-F]+⟩")  # how early folders hold an unseen mark in a name


def _marks(student: Student) -> Iterator[tuple[int, str]]:
    """All by which another list may know a student. A list of one column may have a login or an id as the name."""
    yield from ((_SURE, key(one)) for one in (student.login, student.mail))
    letters = unicodedata.normalize("NFKD", key(_SHOWN.sub("", student.name)))
    name = "".join(one for one in letters if unicodedata.category(one) not in ("Mn", "Cf"))
    yield _NAME, " ".join(sorted(re.findall(r"\w+", name)))
    if not student.participant:  # Moodle's number is another one in each assignment
        yield _ID, key(student.id)
    yield from ((_MAILBOX, key(one).partition("@")[0]) for one in (student.login, student.mail))
    if student.known_as == [student.name]:
        yield from ((weight, key(student.name)) for weight in (_SURE, _ID, _MAILBOX))


class Midterms:
    """Finds the students of an exam in earlier sittings, whose class lists may have had another form.

    Args:
        sittings: from the earliest; each has, for each student, "student" and "templates". Where all had the same
            templates, there is also a row for NOBODY, which stands for a student who is in no sitting.
    """

    def __init__(self, sittings: Sequence[Sequence[Data]]) -> None:
        self._sittings = sittings
        self._index: dict[tuple[int, int, str], set[int]] = defaultdict(set)
        for number, sitting in enumerate(sittings):
            for row, one in enumerate(sitting):
                for weight, text in _marks(Student(*one["student"])):
                    self._index[number, weight, text].add(row)

    def seen_by(self, student: Student) -> list[str]:
        """The student's templates, from the earliest. A sitting in which two fit equally well gives none."""
        seen: list[str] = []
        for number, sitting in enumerate(self._sittings):
            fits: Counter[int] = Counter()
            hits = {(weight, row) for weight, text in _marks(student) if text
                    for row in self._index.get((number, weight, text), ())}
            for weight, row in hits:
                fits[row] += weight
            best = fits.most_common(2)
            if len(best) == 1 or (best and best[0][1] > best[1][1]):
                seen += sitting[best[0][0]]["templates"]
        return seen or [name for sitting in self._sittings for one in sitting[-1:]
                        if Student(*one["student"]) == NOBODY for name in one["templates"]]

    def counts(self) -> Counter[str]:
        """How many students had each template."""
        return Counter(name for sitting in self._sittings for one in sitting for name in one["templates"])

    def notes(self, final: Sequence[Data]) -> Iterator[str]:
        """Whose exam repeats a template or may do so. `final` has the form of a sitting."""
        if not self._sittings:
            yield ("No midterm was specified, so a student may get the same templates again in this final; generate it "
                   "in a new folder, passing the midterm's folder to --avoid.")
            return
        if final and final[-1]["student"] == NOBODY:
            repeated = [name.partition("/")[0] for name in final[-1]["templates"] if name in self.counts()]
            yield ("In these topics, an earlier sitting used the same template with different parameters: "
                   f"{', '.join(repeated)}. To prevent that, generate the exam in a new folder and exclude them with "
                   "--without."
                   if repeated else "This exam does not repeat any template from the earlier sittings.")
            return
        seen = [(Student(*one["student"]), self.seen_by(Student(*one["student"])), one["templates"]) for one in final]
        unknown = [student.called for student, had, _ in seen if not had]
        repeated = [student.called for student, had, has in seen if set(had) & set(has)]
        yield f"students with no template repeated from earlier sittings: {len(seen) - len(unknown) - len(repeated)}"
        if unknown:
            yield ("These students were not found in an earlier sitting, so a template may repeat if they sat it: "
                   f"{some(unknown)}.")
        if repeated:
            yield ("A template repeats for these students, because its topic has no unused templates left or their "
                   f"exam had already been generated: {', '.join(repeated)}.")
