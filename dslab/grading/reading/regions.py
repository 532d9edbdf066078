"""Marked regions of an answer cell: what the reference has and what the student gets instead.

    def grant_vote(server, request):
        ### BEGIN SOLUTION
        return server.term <= request.term
        ### STUB # compare the terms first
        ### STUB raise NotImplementedError("write your answer here")
        ### END SOLUTION

The lines of a region are the reference. What follows `### STUB ` is what stands there in the handout, at the
column of the `###`; a bare `### STUB` is an empty line. Without such lines the region becomes DEFAULT_STUB.
Stub lines are comments, so the reference runs with them in place. In a `%%program` cell of a language such as C or Go,
`//` stands for `###`.

Hidden tests and mark schemes are cut in the same way. A mark is found as nbgrader finds it: it is any line that has
the words, `#BEGIN SOLUTION` too. A line that has them nearly (`# begin solution`) is a RegionError, never text.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from dslab.check.liveness.expected_replies import DIRECTIVE
from dslab.grading.reading.program_cells import program_cell

BEGIN, STUB, END = "### BEGIN SOLUTION", "### STUB", "### END SOLUTION"
DEFAULT_STUB = 'raise NotImplementedError("write your answer here")'

HIDDEN_MARKS = "### BEGIN HIDDEN TESTS", "### END HIDDEN TESTS"
SCHEME_MARKS = "=== BEGIN MARK SCHEME ===", "=== END MARK SCHEME ==="  # for those who mark

# The first line of a folded cell. Notebooks of earlier editions have the same code without it.
FOLD_HEADING = re.compile(r"\A# .* Run this cell with Shift\+Enter\.\n")

# Words with another letter case, other blanks or another ending. "The back-end solution" is no mark.
_ALIKE = re.compile(
    r"begin[ \t_-]*solution|(?:begin|end)[ \t_-]*(?:hidden[ \t_-]*test|mark(?:ing)?[ \t_-]*scheme)", re.IGNORECASE
)
_MARKER = re.compile(r"^[ \t]*(?:#|//) -+ exercise: ([a-z0-9][a-z0-9-]*)\b", re.MULTILINE)
_STUB_LINE = re.compile(r"(?:###|//) STUB(?: |$)")


class RegionError(ValueError):
    """A region that does not open or close where it must; `.line` counts from 1 in the cell."""

    def __init__(self, line: int, text: str) -> None:
        super().__init__(text)
        self.line = line


def marker(exercise: str) -> str:
    """The first line of an answer cell: it names the exercise, and finds the answer when ids are lost."""
    return f"# ---- exercise: {exercise} (write your answer in this cell) ----"


def _below(comment: str, text: str) -> str:
    """A cell that begins with a comment. In a program that stands below `%%program`, which must stay first."""
    program = program_cell(text)
    if program is None:
        return f"{comment}\n{text}"
    return f"{text.removesuffix(program.body)}{program.comment}{comment.removeprefix('#')}\n{program.body}"


def with_marker(exercise: str, text: str) -> str:
    """An answer cell with its marker."""
    return _below(marker(exercise), text)


def as_model_answer(exercise: str, text: str) -> str:
    """An answer cell with its solution, without marks and stub lines. Its first line is no marker of an exercise."""
    lines = [line for kind, line in _parts(text) if kind in ("given", "solution")]
    return _below(f"# ---- model answer: {exercise} ----", "\n".join(lines))


def marked_exercises(text: str) -> list[str]:
    """The exercises that marker lines in `text` name, in order."""
    return _MARKER.findall(text) if " exercise: " in text else []  # the pattern is slow to fail


def _lines(text: str, marks: tuple[str, str]) -> Iterator[tuple[str, str]]:
    """Each line as ("outside" | "begin" | "inside" | "end", line)."""
    begin, end = marks
    opened = 0
    for number, line in enumerate(text.split("\n"), start=1):
        if words_of(begin) in line:
            if opened:
                raise RegionError(number, f'"{begin}" appears inside the region opened at line {opened}')
            opened = number
            yield "begin", line
        elif words_of(end) in line:
            if not opened:
                raise RegionError(number, f'"{end}" has no "{begin}" before it')
            opened = 0
            yield "end", line
        else:
            yield ("inside" if opened else "outside"), line
    if opened:
        raise RegionError(opened, f'"{begin}" has no "{end}" after it')


def words_of(mark: str) -> str:
    """What makes a line a mark: "BEGIN SOLUTION" of "### BEGIN SOLUTION"."""
    return mark.strip("#= ")


_WORDS = [words_of(mark) for mark in (BEGIN, END, *HIDDEN_MARKS, *SCHEME_MARKS)]


def refuse_unclear_marks(text: str) -> None:
    """Makes sure that no line is nearly a mark.

    Raises:
        RegionError: one is, such as `# begin solution`.
    """
    lowered = text.lower()
    if text.isascii() and not any(word in lowered for word in ("solution", "hidden", "scheme")):
        return  # as for most cells, and much sooner than the pattern can tell
    for number, line in enumerate(text.split("\n"), start=1):
        if _ALIKE.search(line) and not any(words in line for words in _WORDS):
            known = f'"{BEGIN}", "{HIDDEN_MARKS[0]}" or "{SCHEME_MARKS[0]}"'
            raise RegionError(number, f"{line.strip()!r} looks like a mistyped marker: write {known}, and close the "
                                      "region with the matching END")


def has_mark(text: str) -> bool:
    """Whether `text` has any mark, in whatever spelling."""
    return _ALIKE.search(text) is not None or any(words in text for words in _WORDS)


def _parts(text: str) -> Iterator[tuple[str, str]]:
    """Each line as ("given" | "solution" | "stub" | "mark", line)."""
    refuse_unclear_marks(text)
    for number, (place, line) in enumerate(_lines(text, (BEGIN, END)), start=1):
        bare = line.strip()
        if place in ("begin", "end"):
            yield "mark", line
        elif _STUB_LINE.match(bare):
            if place == "outside":
                raise RegionError(number, f'"{STUB}" appears outside a solution region')
            yield "stub", line
        else:
            yield ("solution" if place == "inside" else "given"), line


def has_solution(text: str) -> bool:
    """Whether `text` contains a solution region."""
    return any(kind == "mark" for kind, _ in _parts(text))


def solution_lines(text: str) -> list[str]:
    """The lines of all solution regions, without their markers and stub lines."""
    return [line for kind, line in _parts(text) if kind == "solution"]


def stub_of(text: str, default: Sequence[str] = (DEFAULT_STUB,)) -> str:
    """What the student gets: every solution region of `text` replaced by its stub, or by the lines `default`.

    Raises:
        RegionError: a region is not closed, or not opened.
    """
    out: list[str] = []
    stub: list[str] = []
    indent, inside = "", False
    for kind, line in _parts(text):
        if kind == "given":
            out.append(line)
        elif kind == "stub":
            code = _STUB_LINE.sub("", line.strip(), count=1)
            stub.append(indent + code if code else "")
        elif kind == "mark" and not inside:
            indent, stub, inside = line[: len(line) - len(line.lstrip())], [], True
        elif kind == "mark":
            out.extend(stub or [indent + line for line in default])
            inside = False
    return "\n".join(out)


@dataclass(frozen=True)
class Split:
    """A check cell in the two parts that nbgrader's usual one has.

    Attributes:
        visible: the cell as students get it.
        hidden: the other lines, without the marks; they may need what the visible ones define.
        hidden_lines: the numbers of the hidden lines in the whole cell, from 1, marks included.
    """

    visible: str
    hidden: str
    hidden_lines: frozenset[int]


def split_check(text: str) -> Split:
    """What students see of a check, and what is hidden.

    Raises:
        RegionError: a region is not closed, not opened, or has a mark that is nearly one.
    """
    refuse_unclear_marks(text)
    lines = list(_lines(text, HIDDEN_MARKS))
    return Split(
        visible="\n".join(line for place, line in lines if place == "outside"),
        hidden="\n".join(line for place, line in lines if place == "inside"),
        hidden_lines=frozenset(number for number, (place, _) in enumerate(lines, start=1) if place != "outside"),
    )


def has_hidden_tests(text: str) -> bool:
    """Whether an nbgrader check cell has a part that students must not see."""
    return bool(split_check(text).hidden_lines)


def without_hidden_tests(text: str) -> str:
    """An nbgrader check cell as the handout shows it."""
    return split_check(text).visible


def without_mark_scheme(text: str) -> str:
    """A cell without what nbgrader's tasks say to those who mark.

    Raises:
        RegionError: a region is not closed, or not opened.
    """
    refuse_unclear_marks(text)
    return "\n".join(line for place, line in _lines(text, SCHEME_MARKS) if place == "outside")


def fingerprint(text: str) -> str:
    """A short hash of `text` that ignores white space at line ends and around the cell."""
    text = DIRECTIVE.sub("", text)  # a later build may add that line to a check which students already have
    lines = [line.rstrip() for line in text.strip().split("\n")]
    return hashlib.sha256("\n".join(lines).encode("utf-8", "replace")).hexdigest()[:16]
