"""Describes an error in a student's code: the line that raised it, and what Python says."""

from __future__ import annotations

import re
import traceback

from dslab.common import places
from dslab.sim import DslabError
from dslab.sim.frames import is_cell
from dslab.sim.node import remedy_for

from .attribute_advice import attribute_advice
from .importer import importer

PACKAGE = str(places.PACKAGE)


class AnswerLine(tuple[int, str]):
    """The number and text of a line. `file` is the path of the student's module, or "" for a cell."""

    file = ""

    @classmethod
    def at(cls, file: str, number: int, text: str) -> AnswerLine:
        line = cls((number, text))
        line.file = file
        return line


def line_name(line: tuple[int, str]) -> str:
    """Returns "line 3 of raft.py" or "line 3 of your answer"."""
    return f"line {line[0]} of {getattr(line, 'file', '') or 'your answer'}"


def about_answer(error: DslabError) -> str:
    """As `without_place`, for a sentence in which nothing else names the answer."""
    return re.sub("^it ", "your answer ", without_place(error))


def without_place(error: DslabError) -> str:
    """As `student_line`, but without the handler and the time."""
    return student_line(error).removeprefix(f"{error.place}: ").replace(f" ({error.place})", "")


def student_line(error: DslabError) -> str:
    """One sentence about an exception in a student's code: the line, if known, and what Python says."""
    cause = error.__cause__
    if cause is None:
        return sentence(error)
    advice = f" {remedy}." if (remedy := remedy_for(cause)) else f" {attribute_advice(cause)}".rstrip()
    if getattr(cause, "answer_line", None):  # raised in another process, which told the line
        line = cause.answer_line  # type: ignore[attr-defined]
        name, said = getattr(cause, "answer_name", type(cause).__name__), getattr(cause, "answer_text", str(cause))
        what = f"{name}: {said}".rstrip(": ")
        return f"{line_name(line)}{_quoted_code(line[1])} stops with {what}.{advice}"
    frames = [frame for frame in traceback.extract_tb(cause.__traceback__) if not frame.filename.startswith(PACKAGE)]
    if not frames:  # the call itself failed, or what came back is not of the right kind
        if isinstance(cause, LookupError):  # its text is only a key
            return f"the given code stops with {type(cause).__name__}: {cause}. It needs an entry that is missing."
        for told in (f": {type(cause).__name__}: {cause}", f": {cause}"):
            place, found, _ = str(error).partition(told)
            if found:
                return f"{cause} ({place})."
        return sentence(cause)
    what = f"{type(cause).__name__}: {cause}".rstrip(": ")
    last = next((frame for frame in reversed(frames) if frame.filename in importer.paths), frames[-1])
    if is_cell(frames[-1].filename):  # and not a library
        last = frames[-1]
    file = importer.paths.get(last.filename, "your answer")
    return f"line {last.lineno} of {file}{_quoted_code(last.line)} stops with {what}.{advice}"


def _quoted_code(code: str | None) -> str:
    return f", `{code}`," if code else ""


def sentence(error: BaseException | str) -> str:
    """An error's text with a full stop, unless it ends like a sentence already."""
    text = str(error)
    return text if text.endswith((".", "?", "!")) else text + "."
