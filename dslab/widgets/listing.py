"""Source code as the tab *Code* lists it, in blocks of lines. Hidden code is left out here."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from pathlib import PurePath
from typing import Any

from dslab.debug import Recording, Step
from dslab.debug.visibility import course_module, why_hidden
from dslab.debug.watchpoints import name_of

SOURCE_LOST = "Python no longer has the source code of this function. Run its cell again, or import its file again."


def function_name(qualified: str) -> str:
    """Returns the name without its class, because the name of a faulty variant tells its fault."""
    return qualified.rpartition(".")[2]


class Listing:
    """The source of one recording, with how often each line ran."""

    def __init__(self, recording: Recording) -> None:
        self._recording = recording
        self._spans = recording.spans
        self._hits = Counter((step.file, step.line) for step in recording.steps)
        self._unread = {(write.step.file, write.step.line): name_of(write.path)
                        for write in recording.writes if write.path in recording.never_read}

    def functions(self, steps: Iterable[Step]) -> list[dict[str, Any]]:
        """Returns a block for each function of these steps, in the order of their calls."""
        blocks: dict[object, dict[str, Any]] = {}
        for step in steps:
            file, name = step.file, function_name(step.function)
            note = why_hidden(file, step.function)
            if note or not any(self._recording.sources.get(file, ())):
                blocks[file, name] = {"file": file, "name": name, "note": note or SOURCE_LOST}
                continue
            span = self._spans[file].get(step.line, (step.line, step.end_line))
            if (file, span) not in blocks:
                blocks[file, span] = self._block(file, *span)
        return list(blocks.values())

    def whole(self) -> list[dict[str, Any]]:
        """Returns the student's cells and files in full, and of the course's code the functions that ran."""
        own = {file: lines for file, lines in self._recording.sources.items()
               if course_module(file) is None and any(lines)}
        blocks = [{**self._block(file, 1, len(lines)), "title": _title(file)} for file, lines in own.items()]
        others = {(step.file, step.line, step.function): step for step in self._recording.steps if step.file not in own}
        course = self.functions(others[place] for place in sorted(others))
        for block in course[:1]:
            block["title"] = "Course functions that ran"
        return blocks + course

    def lines_meant(self, file: str, line: int) -> tuple[int, int]:
        """Returns the first and last line that a click on this line asks about."""
        if "".join(self._recording.sources.get(file, [])[line - 1:line]).lstrip().startswith("def "):
            return self._spans[file].get(line, (line, line))
        return line, line

    def _block(self, file: str, first: int, last: int) -> dict[str, Any]:
        never_ran = self._recording.never_ran.get(file, ())
        lines = enumerate(self._recording.sources[file][first - 1:last], first)
        return {"file": file, "lines": [
            {"line": line, "text": text, "hits": self._hits[file, line], "never": line in never_ran,
             "unread": self._unread.get((file, line))} for line, text in lines if text.strip()]}


def _title(file: str) -> str:
    name = PurePath(file.strip("<>")).name
    return "Your cell" if ".py" not in name or name.removesuffix(".py").isdigit() else name
