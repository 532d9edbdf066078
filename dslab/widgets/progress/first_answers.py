"""Saves a student's first answer to a question in an invisible line below it. No grader reads these lines.

A cell that runs again loses its output, so the answers are also kept in a file beside the notebooks, from which the
line is written anew. Lines are only added to that file, so two kernels cannot overwrite each other's. On a new machine
it is filled from the notebook. The format is in `dslab/common/first_answers.py`.
"""

from __future__ import annotations

import json
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from dslab.common.contents import COURSE_DATA, course_folder, read_data
from dslab.common.first_answers import IN_NOTEBOOK, Answers, Records, merged, records_in, stored
from dslab.common.notebook_host import has_extension, kernel_folder, notebook_path

from ..notebook.shell import notebook_shell, request_of_person

FILE = ".dslab-first-answers"
NOTICE = "Your first answer to each question is saved in its notebook. It never affects your mark."
_STYLE = "color: var(--jp-content-font-color2, inherit)"

_lines: dict[str, _Line] = {}  # the latest line below each question
# Answers that were given after their line was shown. An editor without the extension may have forgotten that line, as
# after a reload, so the next lines carry them too.
_late: Records = {}


def ask_question(name: str) -> None:
    """Show a question's line when its cell ends, if a person ran the cell and the course saves first answers."""
    request = request_of_person()
    if not request or request["content"].get("silent"):
        return
    here = kernel_folder()
    if not read_data(here, COURSE_DATA).get("first_answers", True):
        _lines.pop(name, None)
    elif name not in _lines or _lines[name].is_shown:  # one cell may ask the same question twice
        if has_extension():
            in_notebook = merged([request["metadata"].get(IN_NOTEBOOK)])
        else:
            in_notebook = _saved_in(here / Path(notebook_path()).name)
        _lines[name] = _Line(name, course_folder(here) / FILE, in_notebook)


def note_answers(name: str, answers: Answers, *, whole: bool = False) -> None:
    """Save the answers to those blanks of a question that have none yet. A question without a line saves nothing.

    Args:
        whole: the answers belong together, as a choice and its confidence do, so none is added to an earlier attempt.
    """
    if name in _lines and not (whole and _lines[name].answers):
        _lines[name].add(answers)


@cache
def _saved_in(notebook: Path) -> Records:
    """Return what a notebook's file held when this kernel first looked. Later answers are in the hidden file."""
    with suppress(OSError, ValueError, RecursionError):
        return records_in(json.loads(notebook.read_bytes()))
    return {}


class _Line:
    """The output that holds the first answers to one question."""

    def __init__(self, name: str, file: Path, in_notebook: Records) -> None:
        self._name, self._file = name, file
        self._handle: Any = None
        self.is_shown = False
        in_file = self._read()
        known = merged([stored(in_notebook), stored(in_file)])
        self.answers = known.get(name, {})
        # The notice stands below one question only, and is gone once the student has answered any.
        others = [line for other, line in _lines.items() if other != name]
        self.has_notice: bool = not known and not any(line.has_notice for line in others)
        if brought := {key: blanks for key, blanks in known.items() if blanks.keys() - in_file.get(key, {}).keys()}:
            self._write(brought)
        notebook_shell().events.register("post_run_cell", self._show)

    def add(self, answers: Answers) -> None:
        """Keep what is new in these answers. Another kernel may have been first."""
        first = merged([stored({self._name: self.answers}), stored(self._read()), stored({self._name: answers})])
        if first.get(self._name, {}) == self.answers:
            return
        self.answers = first[self._name]
        self._write({self._name: self.answers})
        if self._handle:
            _late[self._name] = self.answers
            self._handle.update(self)

    def _read(self) -> Records:
        forms = []
        with suppress(OSError):
            for line in self._file.read_text("utf-8", "replace").splitlines():
                with suppress(ValueError, RecursionError):
                    forms.append(json.loads(line))
        return merged(forms)

    def _write(self, records: Records) -> None:
        with suppress(OSError), self._file.open("a", encoding="utf-8") as file:  # the notebook still gets them
            file.write("\n" + json.dumps(stored(records)))  # the line before may have been cut off

    def _show(self, _result: object) -> None:
        from IPython.display import display  # a lab outside a notebook needs no IPython

        notebook_shell().events.unregister("post_run_cell", self._show)
        self._handle, self.is_shown = display(self, display_id=True), True

    def _repr_mimebundle_(self, **_: object) -> tuple[dict[str, str], dict[str, Any]]:
        records = ({} if has_extension() else _late) | ({self._name: self.answers} if self.answers else {})
        data = {"text/plain": "", "text/html": "<span hidden></span>"}
        if self.has_notice:
            data = {"text/plain": NOTICE, "text/html": f'<small style="{_STYLE}">{NOTICE}</small>'}
        return data, {"dslab": {"first": stored(records)}}
