"""What the exams of a course may ask, and the learning outcome that each topic and part serves there."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from dslab.common.contents import Contents, read_contents
from dslab.exams.templates import topic_of, topics

EXAM_NOTEBOOKS = {"midterm": "09-midterm", "final": "10-final"}
_MIDTERM_SECTIONS = (1, 2, 3)  # unless course.toml has `covers`


class NotInCourseError(ValueError):
    """The course has no such exam, or does not examine a topic; the text is one sentence."""


def section_of(part: str) -> int:
    """Return the 3 of "3.6"."""
    return int(part.partition(".")[0])


@dataclass(frozen=True)
class Syllabus:
    """A course as its exams see it. A part is given by its number, such as "2.3", and a workshop by its name.

    Attributes:
        folder: of its notebooks; None for those that came with the package.
        stored: the topics and problems of an exam that is already written. They can be named even if now omitted.
    """

    contents: Contents
    folder: Path | None = None
    stored: Collection[str] = ()

    @cached_property
    def parts(self) -> list[str]:
        """The parts that are neither omitted nor elective."""
        return [number for number, part in self.contents.parts.items() if not part.elective]

    @cached_property
    def topics(self) -> list[str]:
        """The topics that may be asked."""
        return [topic for topic in topics() if not self.why_not_topic(topic)]

    @cached_property
    def practised(self) -> list[str]:
        """The topics that students can practise, which include those of elective parts."""
        return [name for name in topics()
                if name in self.topics or {topic_of(name).part, *topic_of(name).needs} <= set(self.contents.parts)]

    def taught_in(self, name: str) -> str:
        """Return a topic's part; or its workshop, if the course lists that and does not require the part."""
        topic = topic_of(name)
        by_workshop = topic.workshop and topic.part not in self.parts and not self.why_not_part(topic.workshop)
        return topic.workshop if by_workshop else topic.part

    @cached_property
    def titles(self) -> dict[int, str]:
        """The titles of the sections that have parts, by their numbers."""
        return {section_of(part.number): notebook.title
                for notebook in self.contents.notebooks for part in notebook.parts if part.number}

    def has_exam(self, kind: str) -> bool:
        """Return whether the course lists the notebook of the "midterm" or the "final"."""
        return any(notebook.name == EXAM_NOTEBOOKS[kind] for notebook in self.contents.notebooks)

    def sections(self, kind: str) -> list[int]:
        """Return the sections that an exam covers and that have a required part, in the order of their numbers."""
        if not self.has_exam(kind):
            return []
        sections = {section_of(part) for part in self.parts}
        covers = self.contents.covers.get(EXAM_NOTEBOOKS[kind])
        if covers is not None:
            sections &= {int(name[:2]) for name in covers}
        elif kind == "midterm":
            sections &= set(_MIDTERM_SECTIONS)
        return sorted(sections)

    def why_not_part(self, part: str) -> str | None:
        """Return words such as "part 3.5, which is not in this course"; None if it may be examined."""
        if part in self.parts or any(notebook.name == part for notebook in self.contents.notebooks):
            return None
        if part in self.contents.parts:
            return f"part {part}, which is elective in this course"
        called = f"part {part}" if part[0].isdigit() else f'the workshop "{part}"'
        return f"{called}, which is not in this course"

    def why_not_topic(self, name: str) -> str | None:
        """Return why a topic may not be asked; None if it may."""
        for part in (self.taught_in(name), *topic_of(name).needs):
            if reason := self.why_not_part(part):
                return f'the topic "{name}" needs {reason}'
        return None

    def outcome_of_part(self, part: str) -> int | None:
        """Return the outcome that a part or workshop mainly serves; None if it states none that the course has."""
        stated = {notebook.name: notebook.outcome for notebook in self.contents.notebooks}
        stated |= {number: listed.outcome for number, listed in self.contents.parts.items()}
        return stated[part] if stated.get(part) in self.contents.outcomes else None

    def outcome_of_topic(self, name: str) -> int | None:
        """Return the outcome that a topic's questions examine. A workshop's only trace a run, so they have none."""
        part = self.contents.parts.get(self.taught_in(name))
        return self._examined(part.question_outcome, part.outcome) if part else None

    def outcome_of_problem(self, number: str) -> int | None:
        """Return the outcome that a part's reserved problem examines, if any."""
        part = self.contents.parts.get(number)
        return self._examined(part.problem_outcome, part.outcome) if part else None

    def _examined(self, stated: int | None, default: int | None) -> int | None:
        outcome = default if stated is None else stated
        return outcome if outcome in self.contents.outcomes else None


def read_syllabus(folder: Path | None = None) -> Syllabus:
    """Read the course in a folder of notebooks, or else the one that came with the package."""
    return Syllabus(read_contents(folder), folder)
