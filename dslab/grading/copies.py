"""Finds builds that are much like the course's code or like each other. A person judges what that means."""

from __future__ import annotations

import keyword
import re
from collections.abc import Iterator, Mapping
from itertools import combinations

from dslab.grading.assignment import Assignment
from dslab.grading.intake import flag
from dslab.grading.results import Flag
from dslab.places import PACKAGE

ALIKE = 0.5  # the share of runs from which two texts are reported
_RUN, _FEWEST = 12, 150  # tokens in a run; runs in a text that is worth comparing
_TOKEN = re.compile(r'''""".*?"""|/\*.*?\*/|(?:#|//)[^\n]*|("[^"\n]*"|'[^'\n]*'|\w+|[^\s(),;])''', re.DOTALL)

# By exercise: what it is called, its classes, and the class that the stages give to every student.
_COURSE = {
    "whole-raft": ("Raft", ["raft/protocol.py:Server"], "raft/steps.py:Skeleton"),
    "whole-quorum": ("quorum store", ["quorum/coordinator.py:Coordinator", "quorum/protocol.py:Replica",
                                      "quorum/abd.py:Server"], "quorum/steps.py:Skeleton"),
}


def runs_in(text: str) -> set[tuple[str, ...]]:
    """All runs of tokens, without comments and layout, and with one token for all names, numbers and strings."""
    tokens = [one if keyword.iskeyword(one) or not re.match(r"""[\w"']""", one) else "x"
              for one in _TOKEN.findall(text) if one]
    return {tuple(tokens[at : at + _RUN]) for at in range(len(tokens) - _RUN + 1)}


def _class(place: str) -> set[tuple[str, ...]]:
    file, name = place.split(":")
    text = (PACKAGE / "protocols" / file).read_text("utf-8")
    return runs_in("".join(re.findall(rf"^class {name}\(.*?(?=^\S|\Z)", text, re.DOTALL | re.MULTILINE)))


def likenesses(exercise: str, answers: Mapping[str, str], stub: str = "") -> Iterator[tuple[str, str, float]]:
    """A student, whose code is compared, and the share of the shorter text that the other has too."""
    title, classes, skeleton = _COURSE[exercise]
    given = runs_in(stub) | _class(skeleton)
    course = set().union(*map(_class, classes)) - given
    theirs = {name: runs for name, text in answers.items() if len(runs := runs_in(text) - given) >= _FEWEST}
    for name, runs in theirs.items():
        yield name, f"the course's {title}", len(runs & course) / min(len(runs), len(course))
    for (one, first), (other, second) in combinations(theirs.items(), 2):
        share = len(first & second) / min(len(first), len(second))
        yield from ((one, f"that of {other}", share), (other, f"that of {one}", share))


def copy_flags(assignment: Assignment, answers: Mapping[str, Mapping[str, str]]) -> dict[str, list[Flag]]:
    """By student, the flags for integrity.csv; `answers` are by student and exercise."""
    flags: dict[str, list[Flag]] = {name: [] for name in answers}
    for cell in assignment.answers:
        texts = {name: own.get(cell.exercise, "") for name, own in answers.items()}
        for name, whose, share in likenesses(cell.exercise, texts, cell.text) if cell.exercise in _COURSE else ():
            if share >= ALIKE:
                text = f"apart from names, {share:.0%} of the answer to {cell.exercise} is like {whose}: read both"
                flags[name].append(flag("similar-code", text, cell.id))
    return flags
