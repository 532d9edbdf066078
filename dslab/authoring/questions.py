"""Writes the cells of checked problems from their keys. Only notebooks get them; the book and the slides do not."""

from __future__ import annotations

import json
import re
import traceback
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from symtable import symtable

from dslab.authoring.cells import BuildError, Source, SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.settings import read_settings
from dslab.authoring.source import read_source
from dslab.common.contents import PROBLEMS
from dslab.grading.reading.cell_names import defined_names, import_statements
from dslab.problems import FalseLine, Problem
from dslab.problems.answering import run_in
from dslab.problems.keys import run_key
from dslab.problems.problem import KEY_FILE
from dslab.sim.wording import count

_DROP = re.compile(r"(?ms)(.*?^#+ [^\n]*\n+)((?:(?!^#).)*^\| without \|.*?)(?=^#|\Z)(.*)")
_SOLUTION = re.compile(r"(?m)^(?=<details\b(?![^>]*>\s*<summary>\s*Hint))")  # a hint stays above the answer
_TEST_YOURSELF = "### Test yourself (optional)\n\nEach run of this cell gives you fresh questions, with explanations."


def keys_in(source: Source) -> dict[str, Problem | FalseLine]:
    """Return the key of each checked cell, by that cell's name.

    Raises:
        BuildError: a key raises an exception, or does not fit its cell.
    """
    keys = {}
    for cell, key_cell in source.checked:
        try:
            key = keys[cell.name] = run_key(key_cell.text)
        except Exception as error:
            frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename == KEY_FILE]
            line = getattr(error, "lineno", None) or (frames[-1].lineno if frames else None) or 0
            raise source.error(key_cell, f'the key "{key_cell.name}" cannot be read: {error}', line) from None
        if mistake := _misfit(source, cell, key):
            raise source.error(key_cell, f'the key "{key_cell.name}" does not fit its cell: {mistake}')
    return keys


def _misfit(source: Source, cell: SourceCell, key: Problem | FalseLine) -> str:
    if isinstance(key, Problem):
        is_question = cell.tags in (("problem",), ("notes",))
        return "" if is_question else 'a `Problem` belongs to a cell whose only tag is "problem" or "notes"'
    row = re.search(rf"(?m)^\| {re.escape(key.assumption)} \|.*\| (.*) \|$", cell.text)
    if not row or not _DROP.match(cell.text):
        return f'below a heading, that cell needs a table that begins "| without |" and has a row for {key.assumption}'
    if row[1].casefold() != key.first.label.casefold():
        return f'the first false line is "{row[1]}" in the table, but "{key.first.label}" in the key'
    labs = (other.text for part in source.parts if cell in part for other in part)
    if any(re.search(rf"show_without\([^)]*[\"']{re.escape(key.assumption)}[\"']", code) for code in labs):
        return f"the saved picture of `show_without` gives the answer away: ask about a row other than {key.assumption}"
    return ""


def with_questions(source: Source) -> Source:
    """Add the cells in which students answer, and say on each heading of notes how many questions it folds away."""
    keys = keys_in(source)
    cells: list[SourceCell] = []
    for place, cell in enumerate(source.cells):
        key = keys.get(cell.name)
        if isinstance(key, Problem):
            cells += _problem_cells(cell, key)
        elif isinstance(key, FalseLine):
            cells += _false_line_cells(cell, key)
        elif cell.folds_notes and (inside := sum(other.name in keys for other in _folded_by(source, place))):
            heading, newline, rest = cell.text.partition("\n")
            cells.append(replace(cell, text=f"{heading} ({count(inside, 'question')} inside){newline}{rest}"))
        else:
            cells.append(cell)
    return _with_closing_last(_with_practice(replace(source, cells=tuple(cells))))


def _with_closing_last(source: Source) -> Source:
    """Move the cells tagged "closing" to the end. The source has them in its opening, where they belong to no part.

    A student who skips the electives at the end would never see them, so the last required part gets a copy.
    """
    closing = [cell for cell in source.cells if "closing" in cell.tags]
    cells = [cell for cell in source.cells if "closing" not in cell.tags]
    required = [place for place, cell in enumerate(cells) if not cell.elective]
    if required and cells[-1].elective:
        after_required = required[-1] + 1
        cells[after_required:after_required] = [replace(cell, name=f"{cell.name}-early") for cell in closing]
    return replace(source, cells=(*cells, *closing))


def _with_practice(source: Source) -> Source:
    """Put "Test yourself" before the reading of each part that catalogue.toml lists as having exam questions."""
    practised = read_settings(source.path.with_name("catalogue.toml")).names("practised_parts")
    cells: list[SourceCell] = []
    for part in source.parts:
        folder = part[0].keys.get("folder") if part else None
        number = folder and read_settings(folder / "part.toml").get("number", str)
        place = next((place for place, cell in enumerate(part) if "reading" in cell.tags), len(part))
        cells += part[:place]
        # An excerpt without the notes, such as the sample class's assignment, has not taught what the questions ask.
        if folder and number in practised and any("notes" in cell.tags for cell in part):
            name, code = f"{folder.name}-test-yourself", f'from dslab import practice\n\npractice("{number}")'
            text = replace(part[0], name=f"{name}-heading", text=_TEST_YOURSELF, tags=("problem",), keys={})
            tags, keys = ("problem", "skip-practice"), {"fold": "Questions: Test yourself"}
            cells += [text, replace(text, kind="code", name=name, text=code, tags=tags, keys=keys)]
        cells += part[place:]
    return replace(source, cells=tuple(cells))


def _folded_by(source: Source, place: int) -> Iterator[SourceCell]:
    for cell in source.cells[place + 1 :]:
        if cell.kind == "markdown" and re.search(r"(?m)^#{1,3} ", re.sub(r"(?s)```.*?```", "", cell.text)):
            return
        yield cell


def _call_cell(cell: SourceCell, suffix: str, function: str, label: str) -> SourceCell:
    code = f'from dslab import problems\n\nproblems.{function}("{cell.name}")'
    return replace(cell, kind="code", name=f"{cell.name}-{suffix}", text=code, keys={"fold": label})


def _problem_cells(cell: SourceCell, problem: Problem) -> Iterator[SourceCell]:
    question, *solution = _SOLUTION.split(cell.text, maxsplit=1)
    yield replace(cell, text=f"{question.strip()}\n\n{problem.text}".strip())
    if run_in(problem):
        yield _call_cell(cell, "lab", "lab", "Lab: Find the run")
    # nbval skips the answer, because even a syntax error in it must not cost a mark.
    code, tags = problem.answer_cell(cell.name), (*cell.tags, "skip-practice")
    yield replace(cell, kind="code", name=f"{cell.name}-answer", text=code, tags=tags, keys={})
    for text in solution:
        yield replace(cell, name=f"{cell.name}-solution", text=text, keys={})


def _false_line_cells(cell: SourceCell, question: FalseLine) -> Iterator[SourceCell]:
    _, opening, table, rest, _ = _DROP.split(cell.text)
    yield replace(cell, text=f"{opening}**Predict.** {question.run} Which line is the first to become false?")
    yield _call_cell(cell, "question", "first_false_line", "Prediction: The first false line")
    folded = f"<details><summary>The answer, and the other runs</summary>\n\n{table.strip()}\n\n</details>"
    yield replace(cell, name=f"{cell.name}-table", text=f"{folded}\n\n{rest}".strip(), keys={})


def problems_of(folder: Path) -> str | None:
    """Return the text of data/problems.json, which has the code of each key; None if no problem is checked."""
    course = read_course(folder)
    keys: dict[str, str] = {}
    for source in (read_source(path, course) for path in course.sources):
        for cell, key in source.checked:
            if keys.setdefault(cell.name, key.text) != key.text:
                words = f'the checked problem "{cell.name}" of {source.name} has a namesake in another notebook'
                raise BuildError(folder / PROBLEMS, 1, f"{words}: rename one of them, and its key")
    if not keys and not (folder / PROBLEMS).exists():  # an old file may hold the key of a reserved problem
        return None
    return json.dumps(keys, indent=1, ensure_ascii=False) + "\n"


def problem_flaws(source: Source) -> Iterator[str]:
    """Yield what `build --check` finds wrong with the checked problems of a source."""
    problems = {name: key for name, key in keys_in(source).items() if isinstance(key, Problem)}
    graded = [*source.tagged("exercise"), *(cell for cell in source.cells if cell.kind == "code" and not cell.tags)]
    taken = {name for cell in graded for name in defined_names(cell.text)} if problems else set()
    for name, problem in problems.items():
        starter = problem.answer_cell(name)
        imported = symtable("\n".join(import_statements(starter)), "<cell>", "exec").get_identifiers()
        for clash in sorted(taken & {*defined_names(starter), *imported}):
            yield f'the problem "{name}" would overwrite `{clash}`, which a set-up or answer cell defines: rename one'
        try:
            yield from (f'the problem "{name}": {flaw}' for flaw in problem.flaws(name))
        except Exception as error:  # in the key's functions or its starter, which `build` does not run
            yield f'the problem "{name}": its key raises {type(error).__name__}: {error}'
