"""Finds the code that a notebook's answer to a whole build uses, by the grader's rules. None of it runs here."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.check.exercises.modules import Modules, answer_cells, as_python, read_file
from dslab.common.contents import CELLS, read_data
from dslab.common.places import PACKAGE, ROOT
from dslab.grading.reading.assignment import assignment_of, read_assignment
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of, read_notebook
from dslab.grading.reading.module_files import modules_of
from dslab.grading.reading.program_answers import Folders, described, folders_of, names_program, source_of
from dslab.grading.reading.program_folders import from_disk
from dslab.grading.running.merge import Merged, merge
from dslab.marks.assignment import Assignment
from dslab.programs.source import SUFFIXES, BuildError, Source

SERVERS = {"whole-raft": "MyRaft", "whole-quorum": "Store"}
_LISTED = (*SUFFIXES, ".h", ".hpp", ".cc", ".cjs")
_LIBRARY_OR_TEST = re.compile(r"(^|/)((node_modules|vendor|tests?)/|test_)|[._](test|spec)\.\w+$")


class Code(NamedTuple):
    """A student's answer to one build. Its methods take `files`, or a copy in which a line is changed.

    Attributes:
        files: the texts that the quiz lists and asks about, by name.
        setup: the course's code that runs before a Python answer.
        cells: the names in `files` that are notebook cells, in the order in which they run. The rest are modules.
        answer: the name of the answer cell.
        program: the whole source, if the answer is a program.
    """

    build: str
    files: dict[str, str]
    setup: str = ""
    cells: tuple[str, ...] = ()
    answer: str = ""
    program: Source | None = None

    def modules(self, files: Mapping[str, str]) -> dict[str, str]:
        """Return the modules that the cells import, by path."""
        return {name: text for name, text in files.items() if name not in self.cells}

    def source(self, files: Mapping[str, str]) -> Source:
        """Return the program with these texts in the place of its own."""
        assert self.program is not None
        changed = {name: text.encode() for name, text in files.items() if text != self.files[name]}
        return Source(self.program.name, {**self.program.files, **changed})


def read_builds(folder: Path | None = None) -> dict[str, Assignment]:
    """Return the builds as students receive them, from a folder of notebooks or else from the package's own."""
    folders = [folder] if folder else [PACKAGE / "notebooks", ROOT / "notebooks"]
    paths = [place / "workshops" / f"{build}.ipynb" for place in folders for build in SERVERS]
    return {path.stem: read_assignment(path) for path in paths if path.is_file()}


def original_build(build: str, folder: Path) -> Assignment:
    """Return a build as it was given out, for a student's folder in which the notebook itself has been answered."""
    cells = [cell | {"cell_type": "code"} for cell in read_data(folder, CELLS).get(build, ()) if "source" in cell]
    if not cells:
        raise HandInError(f"this course has no {build} notebook")
    return assignment_of(hand_in_of({"nbformat": 4, "metadata": {"dslab": {"name": build}}, "cells": cells}), build)


def code_of(assignment: Assignment, merged: Merged, folders: Folders, modules: Modules) -> Code:
    """Return the code of the answer that the grader would run.

    Raises:
        HandInError: there is no answer, or a file that it needs can't be read.
    """
    cell = assignment.answers[0]
    answer = merged.answers.get(cell.exercise, "")
    if cell.exercise not in merged.answers:
        raise HandInError(
            next((flag["text"] for flag in merged.flags if flag["kind"] == "answer-too-long"), "")
            or "the notebook has no answer cell"
        )
    if cell.exercise in merged.untouched or not answer.strip():
        raise HandInError("the answer cell is empty or unchanged")
    if cell.program and names_program(answer, cell.program, merged.own):
        try:
            return _program(cell.exercise, source_of(described(answer, cell.program, merged.own, folders)))
        except BuildError as error:
            raise HandInError(str(error)) from None
    return _python(assignment, answer, merged.own, modules)


def own_code(assignment: Assignment, path: Path) -> Code:
    """As `code_of`, for a student's own saved notebook and the files beside it."""
    notebook = read_notebook(path)
    merged = merge(assignment, notebook)
    folders = folders_of(assignment.programs, merged.answers, partial(from_disk, path.parent))
    modules = modules_of(assignment, notebook, merged, partial(read_file, path.parent))
    return code_of(assignment, merged, folders, modules)


def _program(build: str, source: Source) -> Code:
    names = [name for name in source.files if PurePosixPath(name).suffix in _LISTED]
    names = [name for name in names if not _LIBRARY_OR_TEST.search(name)] or names
    files = {name: source.files[name].decode("utf-8-sig", "replace").replace("\r\n", "\n") for name in names}
    return Code(build, files, program=source)


def _python(assignment: Assignment, answer: str, own: tuple[str, ...], modules: Modules) -> Code:
    build = assignment.answers[0].exercise
    setup = "\n".join(cell.text for cell in assignment.cells if cell.role == "setup")
    given = names_in(setup)[0]

    def names(text: str) -> tuple[set[str], set[str]]:
        defined, needed = names_in(text)
        return defined, needed - given  # the grader runs no cell of the student's for a name that set-up defines

    if modules.problems:
        raise HandInError(next(iter(modules.problems.values())))
    before = answer_cells(answer, (), own, names, modules.read)[1:]
    after = answer_cells(answer, [SERVERS[build]], own, names, modules.read)[1:]
    helpers = [text for text in dict.fromkeys(own) if text in before or text in after]
    named = {text: f"cell-{number}.py" for number, text in enumerate(helpers, 1)}  # no module has such a name
    name = "answer-cell.py" if "answer.py" in modules.files else "answer.py"
    cells = {named[text]: text for text in helpers if text in before} | {name: as_python(answer)}
    cells |= {named[text]: text for text in helpers}
    return Code(build, cells | modules.files, setup, tuple(cells), name)
