"""Finds builds that are much like the course's code or like each other. A person judges what that means.

A text is the set of its runs of a few tokens. A run keeps of its names only which of them are the same.
An answer's text is its cells, modules and program folder, without vendored libraries and the code that everybody got.
"""

from __future__ import annotations

import keyword
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import combinations

from dslab.common.places import PACKAGE
from dslab.marks.assignment import Assignment
from dslab.marks.results import Check, Flag, flag

Run = tuple[str | int, ...]

ALIKE = 0.5  # the share of runs from which two texts are reported
# The share from which a copy of the course's server is held. `python -m tests.builds.copied` finds at most 51% in
# honest answers, even in those made of the model answers of build-raft, and 87% or more in renamed copies.
COPIED = 0.7
_RUN, _FEWEST = 10, 150  # tokens in a run; runs in a text that is worth comparing
_LONGEST, _MOST_NAMED = 200_000, 3  # characters of a text that are read; students whom a line names
_WORDS = r'''("[^"\n]*"|'[^'\n]*'|\w+|[^\s(),;])'''
_PYTHON = re.compile(rf'""".*?(?:"""|\Z)|#[^\n]*|{_WORDS}', re.DOTALL)
_OTHER = re.compile(rf"/\*.*?(?:\*/|\Z)|(?:# |//)[^\n]*|{_WORDS}", re.DOTALL)
_IS_OTHER = re.compile(r"^(?:%%program|# ---- file:) +\S+\.(?!py\b|rb\b)\w+\b", re.MULTILINE)

# By exercise: what the course's is called, the classes of each form of it, and those that the stages give to all.
_COURSE = {
    "whole-raft": ("Raft", ["raft/protocol.py:Server",
                            "raft/steps.py:Elected|Replicated|Committed|Restarted raft/protocol.py:Server "
                            "kv_store/protocol.py:Service|ReadyService"], "raft/steps.py:Skeleton"),
    "whole-quorum": ("quorum store", ["quorum/coordinator.py:Coordinator quorum/protocol.py:Replica "
                                      "quorum/abd.py:Server"], "quorum/steps.py:Skeleton"),
}
_STARTERS = PACKAGE / "lessons" / "any_language" / "starters"


def runs_in(text: str) -> set[Run]:
    """All runs of tokens, without comments and layout. A name, number or string is its first place in the run."""
    tokens = [one for one in (_OTHER if _IS_OTHER.search(text) else _PYTHON).findall(text[:_LONGEST]) if one]
    names = {one for one in set(tokens) if re.match(r"""[\w"']""", one) and not keyword.iskeyword(one)}
    runs = (tokens[at : at + _RUN] for at in range(len(tokens) - _RUN + 1))
    return {tuple([run.index(one) if one in names else one for one in run]) for run in runs}


def _classes(places: str) -> set[Run]:
    found = []
    for file, names in (place.split(":") for place in places.split()):
        text = (PACKAGE / "protocols" / file).read_text("utf-8")
        found += re.findall(rf"^class (?:{names})\(.*?(?=^\S|\Z)", text, re.DOTALL | re.MULTILINE)
    return runs_in("".join(found))


def likenesses(exercise: str, answers: Mapping[str, str], stub: str = "",
               least: float = ALIKE) -> Iterator[tuple[str, str | None, float]]:
    """A student, a later one or None for the course, and the share of the shorter text that the other has too.

    What every student was given is left out: the stub, the stages' skeleton and the starters of programs.
    """
    _, forms, skeleton = _COURSE[exercise]
    starters = [f"%%program a.{path.stem}\n{path.read_text('utf-8')}" for path in _STARTERS.glob("*.txt")]
    given = _classes(skeleton).union(*map(runs_in, [stub, *starters]))
    course = [_classes(form) - given for form in forms]
    theirs = {name: runs for name, text in answers.items() if len(runs := runs_in(text) - given) >= _FEWEST}
    for name, runs in theirs.items():
        if (share := max(len(runs & form) / min(len(runs), len(form)) for form in course)) >= least:
            yield name, None, share
    # One bit for each run that two have, so that a pair costs one `&` of two numbers.
    counts = Counter(run for runs in theirs.values() for run in runs)
    bit = {run: at for at, run in enumerate(run for run, count in counts.items() if count > 1)}
    bits = {name: sum(1 << bit[run] for run in runs if run in bit) for name, runs in theirs.items()}
    for one, other in combinations(theirs, 2):
        if (share := (bits[one] & bits[other]).bit_count() / min(len(theirs[one]), len(theirs[other]))) >= least:
            yield one, other, share


def copied_server_flags(assignment: Assignment, answers: Mapping[str, str], checks: Sequence[Check]) -> list[Flag]:
    """Flags each build of one hand-in that earns points as a nearly verbatim copy of the course's server.

    These flags are stored with the result and hold its mark. Each names a check, so it survives a regrade of others.
    """
    flags = []
    for cell in assignment.answers:
        earning = [check["id"] for check in checks if check["exercise"] == cell.exercise and check["points"]]
        if cell.exercise not in _COURSE or not earning:
            continue
        if any(likenesses(cell.exercise, {"": answers.get(cell.exercise, "")}, cell.text, COPIED)):
            text = f"the answer to {cell.exercise} is very similar to the course's {_COURSE[cell.exercise][0]}"
            flags.append(flag("copied-server", text, earning[0]))
    return flags


def copy_flags(assignment: Assignment, answers: Mapping[str, Mapping[str, str]],
               students: Mapping[str, str] | None = None) -> dict[str, list[Flag]]:
    """By hand-in, the flags for integrity.csv. `answers` are by hand-in and exercise, and `students` by hand-in."""
    flags: dict[str, list[Flag]] = {name: [] for name in answers}
    for cell in (one for one in assignment.answers if one.exercise in _COURSE):
        texts = {name: own.get(cell.exercise, "") for name, own in answers.items()}
        alike: dict[str, list[tuple[float, str]]] = {name: [] for name in answers}
        about = f"apart from names, the answer to {cell.exercise} resembles"
        for one, other, share in likenesses(cell.exercise, texts, cell.text):
            if other is None:
                text = f"{about} the course's {_COURSE[cell.exercise][0]} ({share:.0%}): compare the two"
                flags[one].append(flag("similar-code", text, cell.id))
            elif not students or students[one] != students[other]:
                alike[one].append((-share, other))
                alike[other].append((-share, one))
        for name, others in alike.items():
            if named := [f"{other} ({-share:.0%})" for share, other in sorted(others)[:_MOST_NAMED]]:
                more = f" and of {len(others) - len(named)} more" * (len(others) > len(named))
                text = f"{about} that of {', '.join(named)}{more}: read them side by side"
                flags[name].append(flag("similar-code", text, cell.id))
    return flags
