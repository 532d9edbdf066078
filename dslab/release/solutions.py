"""Which model answers a release has. Its folder is the record: it keeps those that it has until they are withdrawn."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from difflib import get_close_matches
from pathlib import Path

from dslab.common.model_answers import SUFFIX
from dslab.release.files import CourseError, Files

# Model answers that do a part of a marked build: their notebook, what they show, and the notebooks of that build.
GIVES_AWAY = {
    "01-introduction": ("a deduplication table (remember-replies)", ("your-store", "whole-raft")),
    "02-consensus": ("Raft's voting and commit rules (raft-vote, raft-commit)", ("build-raft", "whole-raft")),
    "03-storage": ("a quorum read (quorum-read)", ("whole-quorum",)),
    "build-raft": ("all steps of Raft", ("whole-raft",)),
    "clocks": ("the exercises of parts 1.8 and 4.7", ("01-introduction", "04-fault-tolerance")),
    "your-store": ("a store that runs each request once (key-value)", ("whole-raft",)),
    "whole-raft": ("a complete Raft-based store", ("02-consensus", "build-raft", "your-store")),
    "quorum-store": ("writes, write-back and restarts of a quorum store", ("whole-quorum",)),
    "whole-quorum": ("a complete quorum store", ("03-storage", "quorum-store")),
}


@dataclass(frozen=True)
class Solutions:
    """What an instructor has asked for.

    Attributes:
        sources, places: by each notebook's name, its source and the path of its model answers in a release.
        omitted: the notebooks that course.toml leaves out. Their model answers leave the release with them.
        closed: the notebooks of which the instructor has confirmed that nobody can still hand them in for marks.
    """

    sources: dict[str, Path]
    places: dict[str, str]
    add: frozenset[str]
    withdraw: frozenset[str]
    omitted: frozenset[str] = frozenset()
    closed: frozenset[str] = frozenset()

    @classmethod
    def asked(cls, root: Path, add: Collection[str] = (), withdraw: Collection[str] = (),
              closed: Collection[str] = ()) -> Solutions:
        """The choice that these names make. A notebook's path counts as its name.

        Raises:
            CourseError: there is no such notebook, it has no exercise, or it is in both lists.
        """
        from dslab.authoring.course import read_course
        from dslab.authoring.folders import notebook_name
        from dslab.authoring.source import read_source
        from dslab.authoring.worked import worked_place

        course = read_course(root / "notebooks")
        sources = {notebook_name(path): path for path in course.sources + course.omitted}
        omitted = frozenset(map(notebook_name, course.omitted))
        places = {name: f"notebooks/{worked_place(path).as_posix()}" for name, path in sources.items()}

        def known(text: str) -> str:
            name = Path(text).stem.replace("_", "-")
            name = name if name in sources else name.removesuffix(SUFFIX)
            if not sources:
                raise CourseError(f"the folder {root} has no sources and therefore no model answers: use the full "
                                  "repository")
            if name not in sources:
                near = [one for one in sources if name and one.startswith(name)] or get_close_matches(name, sources, 1)
                raise CourseError(f"There is no notebook {text!r}: use the full name, such as {[*near, *sources][0]}")
            return name

        choice = cls(sources, places, frozenset(map(known, add)), frozenset(map(known, withdraw)), omitted,
                     frozenset(map(known, closed)))
        for name in sorted(choice.add):
            if name in choice.withdraw:
                raise CourseError(f"{name} was passed to both --solutions and --withdraw: remove it from one")
            if name in omitted:
                raise CourseError(f"{name} is not in this course: list it in course.toml, or leave it out here")
            if not read_source(sources[name], with_moved=True).exercises:
                raise CourseError(f"{name} has no exercises, so it has no model answers: leave it out")
        return choice

    def among(self, paths: Collection[str]) -> list[str]:
        """The notebooks whose model answers are among these paths."""
        return [name for name, place in self.places.items() if place in paths]

    def files(self, released: Collection[str]) -> Files:
        """The model answers for a folder that has these released files now. All are made anew, with any correction."""
        from dslab.authoring.source import BuildError, read_source
        from dslab.authoring.worked import worked_file

        names = sorted({*self.among(released), *self.add} - self.withdraw - self.omitted)
        self._refuse_open_work(names)
        try:
            return {self.places[name]: worked_file(read_source(self.sources[name], with_moved=True)) for name in names}
        except BuildError as error:
            raise CourseError(f"Nothing was released: {error}") from None

    def _refuse_open_work(self, released: Collection[str]) -> None:
        """Raise CourseError if the added answers solve part of other work that may still be handed in."""
        open_work = self.sources.keys() - {*released, *self.omitted, *self.closed}
        reasons, to_confirm = [], set()
        for name in sorted(self.add & GIVES_AWAY.keys()):
            what, later = GIVES_AWAY[name]
            if affected := [work for work in later if work in open_work]:
                reasons.append(f"The model answers for {name} show {what}, which gives away part of "
                               f"{', '.join(affected)}.")
                to_confirm.update(affected)
        if reasons:
            confirmation = " ".join(sorted(to_confirm | self.closed))
            raise CourseError("\n".join([*reasons, "Nothing was released. Once all deadlines for that work have "
                                         f"passed, or if it is not marked, add `--closed {confirmation}`"]))

    def report(self, paths: Collection[str]) -> Iterator[str]:
        """What an instructor must know about the model answers of a release with these paths."""
        names = self.among(paths)
        if names:
            yield (f"Model answers in this release: {', '.join(names)}. They remain until you remove them with "
                   "--withdraw.")
        if self.withdraw:
            yield (f"This release does not include the model answers for {', '.join(sorted(self.withdraw))}. Students "
                   "who already have them can keep them.")
