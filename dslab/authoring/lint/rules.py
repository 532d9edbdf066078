"""The rules that a source must obey; each breach is one sentence that says what to write instead."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache
from typing import Any

from IPython.core.inputtransformer2 import TransformerManager

from dslab.authoring.cells import Mistake, Source, SourceCell, short_name
from dslab.authoring.folding import fold_mistake
from dslab.authoring.lint.leaked_secrets import OFF, exposed_secrets
from dslab.authoring.lint.names import breaches
from dslab.authoring.targets import check_targets
from dslab.grading.reading import regions
from dslab.grading.reading.cell_names import defined_names
from dslab.grading.reading.program_cells import program_cell
from dslab.grading.reading.written_pages import rubric_in
from dslab.view.glossary import DEFINED, LINK

FLOW_TAGS = ("why", "predict", "play", "explain", "exercise", "check", "experiment", "reflect", "notes", "problem",
             "reading", "written", "algorithm", "closing")
BUILD_TAGS = ("solution", "mutant", "hidden", "hints", "key", OFF)
KEYS = ("name", "tags", "points", "property", "catalogue", "title", "service", "learned", "number", "program", "done",
        "targets", "needs", "needs_any", "code", "moved_to", "fold", "recalls")

_NAME = re.compile(r"[a-z0-9]+(?:-[a-z0-9]+)*")
_SKIP = re.compile(r"skip-[a-z0-9]+(?:-[a-z0-9]+)*")
_ATTACHMENT = re.compile(r"""`[^`]*+`|(\]\(<?|\bsrc=["'])attachment:""")
_IN_JUPYTER = " (in JupyterLab: Property Inspector, Advanced Tools, Cell metadata)"
_TELLING = 12  # a line of a solution with fewer signs, such as "else:", gives nothing away
_QUESTION_CELLS = ("lab", "answer", "solution", "question", "table")  # the endings of the cells made from a key
_ROLES = ("exercise", "check", "hidden", "mutant", "solution")


def check_header(kind: str, keys: dict[str, Any]) -> str | None:
    """What is wrong with a cell's `# %%` line, or None."""
    if "incorrectly_encoded_metadata" in keys:
        return 'the "# %%" line cannot be parsed: write [markdown] first, then key="value" pairs'
    name = keys.get("name")
    if not isinstance(name, str):
        return 'the cell has no name: write name="topic-what-it-is" in its "# %%" line' + _IN_JUPYTER
    if not _NAME.fullmatch(name) or len(name) > 64:
        return f'the name "{name}" is not a valid cell id: use at most 64 lower-case letters, digits and single hyphens'
    for key in keys:
        if key not in KEYS:
            return f'the cell "{name}" has the unknown key "{key}": choose from {", ".join(KEYS)}'
    if kind not in ("code", "markdown"):
        return f'the cell "{name}" is of type {kind}: only code and markdown are built'
    if type(keys.get("number", 0)) is not int:
        return f'the cell "{name}" needs a whole number as its part number, as in number=0'
    done = keys.get("done", [])
    if not isinstance(done, list) or not all(isinstance(condition, str) for condition in done):
        return f'the cell "{name}" needs one condition per step, as in done=["end", ""]'
    for key in ("needs", "needs_any"):
        if key in keys and (kind != "markdown" or not isinstance(keys[key], list)):
            return f'the cell "{name}" has an invalid or misplaced `{key}`: on a Markdown cell, write {key}=["paxos"]'
    if not isinstance(keys.get("code", []), list):
        return f'the cell "{name}" needs a list of files, as in code=["protocols/paxos/protocol.py"]'
    tags = keys.get("tags", [])
    if not isinstance(tags, list):
        return f'the tags of "{name}" are not a list: write tags=["check"]'
    for tag in tags:
        if tag not in FLOW_TAGS + BUILD_TAGS and not _SKIP.fullmatch(str(tag)):
            known = ", ".join((*FLOW_TAGS, *BUILD_TAGS, "skip-REASON"))
            return f'the cell "{name}" has the unknown tag "{tag}": choose from {known}'
    return check_targets(name, keys)


def _names(source: Source) -> Iterator[Mistake]:
    seen: dict[str, SourceCell] = {}
    for cell in source.cells:
        if first := seen.get(cell.name):
            file = f" of {short_name(first.path)}" if first.path and first.path != cell.path else ""
            words = f'the name "{cell.name}" is already used by the cell at line {first.line}{file}'
            yield cell, f"{words}: rename one{_IN_JUPYTER}", 0
        seen.setdefault(cell.name, cell)
        if cell.is_code("exercise") and not cell.name.endswith("-exercise"):
            yield (
                cell,
                f'the exercise "{cell.name}" must be named after its id, as in "raft-vote-exercise"',
                0,
            )


def _role(cell: SourceCell) -> Iterator[str]:
    mine = [tag for tag in _ROLES if tag in cell.tags]
    if len(mine) > 1:
        yield f'the cell "{cell.name}" is tagged both {mine[0]} and {mine[1]}: keep one'
    has_points = "points" in cell.keys and "written" not in cell.tags
    if cell.kind == "markdown" and ({"mutant", "hidden"} & set(cell.tags) or has_points):
        yield f'the Markdown cell "{cell.name}" is tagged "mutant" or "hidden", or has points: make it a code cell'
    service = cell.keys.get("service")
    if "service" in cell.keys and not (cell.is_code("exercise") and isinstance(service, str) and service):
        yield (f'the cell "{cell.name}" has an invalid or misplaced `service`: set it on the answer cell, as in '
               'service="etcd"')
    if "program" in cell.keys and not (cell.is_code("exercise") and cell.keys["program"] in defined_names(cell.text)):
        yield (f'the cell "{cell.name}" has an invalid or misplaced `program`: set it on an answer cell, to the name '
               "of the class that the cell defines")
    is_note = cell.kind == "markdown" and cell.tags == ("notes",) and not cell.begins_part  # a box may replace it
    if "recalls" in cell.keys and not (is_note and isinstance(cell.keys["recalls"], str)):
        advice = 'give it a text cell of its own, with tags=["notes"] recalls="name-of-one-box"'
        yield f'the cell "{cell.name}" has an invalid or misplaced `recalls`: {advice}'
    if mistake := fold_mistake(cell):
        yield mistake
    if cell.kind == "markdown" or not mine:
        return
    role, points = mine[0], cell.keys.get("points")
    if role in ("check", "hidden", "mutant") and not cell.exercise:
        yield (
            f'the {role} cell "{cell.name}" does not belong to an exercise: start its name with the exercise id, as in '
            '"raft-vote-check" for "raft-vote-exercise"'
        )
    number = isinstance(points, int | float) and not isinstance(points, bool) and points > 0
    if role in ("check", "hidden") and not number:
        yield f'the {role} cell "{cell.name}" has no points: write points=2 in its "# %%" line'
    if role == "mutant" and not isinstance(cell.keys.get("property"), str):
        yield f'the mutant "{cell.name}" does not specify which property it must violate: write property="..."'


def _roles(source: Source) -> Iterator[Mistake]:
    for cell in source.cells:
        for words in _role(cell):
            yield cell, words, 0


def _stub_in_class_body(text: str) -> bool:
    try:
        classes = [found for found in ast.parse(regions.stub_of(text)).body if isinstance(found, ast.ClassDef)]
    except SyntaxError:
        return False
    return any(isinstance(statement, ast.Raise) for found in classes for statement in found.body)


def _regions(source: Source) -> Iterator[Mistake]:
    for cell in source.cells:
        try:
            has = regions.has_solution(cell.text)
            if cell.is_code("exercise") and not has:
                yield cell, f'the exercise "{cell.name}" has no solution: mark it with "{regions.BEGIN}"', 0
            if has and not cell.is_code("exercise"):
                yield cell, f'the cell "{cell.name}" has a solution region, which is allowed only in exercises', 0
            if regions.DEFAULT_STUB in regions.stub_of(cell.text).split("\n"):
                words = f'the solution region of "{cell.name}" is at the top level'
                yield (
                    cell,
                    f'{words}, where the default stub would stop Run All: add "{regions.STUB}" lines',
                    0,
                )
            if cell.is_code("exercise") and _stub_in_class_body(cell.text):
                words = f'the solution region of "{cell.name}" contains whole methods, so its stub would stop Run All'
                stub = f"{regions.STUB} def on_start(self): raise NotImplementedError"
                yield cell, f'{words}: mark the body of each method instead, or add lines such as "{stub}"', 0
        except regions.RegionError as error:
            yield cell, f'in the cell "{cell.name}", {error}', error.line


def _exercises(source: Source) -> Iterator[Mistake]:
    for cell in source.tagged("exercise"):
        mutants = source.tagged("mutant", cell.exercise)
        if len(mutants) < 2:
            words = f'the exercise "{cell.name}" needs at least two mutants, but has {len(mutants)}'
            yield cell, f"{words}: add wrong answers that students actually give", 0
        checks = source.tagged("check", cell.exercise)
        if not checks:
            yield cell, f'the exercise "{cell.name}" has no check: add "{cell.exercise}-check"', 0
        given = [check.keys.get("points", 0) for check in checks + source.tagged("hidden", cell.exercise)]
        if not checks or not all(isinstance(points, int | float) and points > 0 for points in given):
            continue  # that has been said, and the sum means nothing
        total = sum(given)
        points = cell.keys.get("points", total)
        if points != total:
            words = f'the exercise "{cell.name}" is worth {points} points, but its checks add up to {total}'
            yield cell, f"{words}: make them equal", 0


def _pages(source: Source) -> Iterator[Mistake]:
    names = {cell.name for cell in source.cells} | set(source.exercises)
    for cell in source.pages:
        words, given = f'the written page "{cell.name}"', [points for _, points in rubric_in(cell.text)]
        if cell.kind != "markdown" or not cell.exercise or len(cell.tags) > 1:
            yield cell, (f"{words} must be a Markdown cell with only one tag, and be named after an exercise, as in "
                         '"raft-vote-why"'), 0
        if not isinstance(cell.keys.get("title"), str):
            yield cell, f'{words} has no title: write title="..." in its "# %%" line', 0
        if not given or not all(given):
            yield cell, f'{words} has no rubric: add a table with rows such as "| It names the line. | 2 |"', 0
        if cell.keys.get("points", sum(given)) != sum(given):
            words += f' is worth {cell.keys["points"]} points, but its rows add up to {sum(given):g}'
            yield cell, f"{words}: make them equal", 0
        if f"{cell.name}-page" in names or len(f"{cell.name}-page") > 64:
            yield cell, f'{words} needs the name "{cell.name}-page", which is taken or too long: rename it', 0


@lru_cache(maxsize=4096)  # a part is checked again with each choice of its neighbours
def _check_syntax(name: str, text: str) -> None:
    flags = ast.PyCF_ONLY_AST | ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
    try:
        compile(text, name, "exec", flags)
    except SyntaxError:  # few cells have magics, and looking for them is slow
        compile(TransformerManager().transform_cell(text), name, "exec", flags)


def _code(source: Source) -> Iterator[Mistake]:
    for cell in source.cells:
        if cell.kind != "code" or program_cell(cell.text):
            continue
        try:
            _check_syntax(cell.name, cell.text)
        except SyntaxError as error:
            yield cell, f'the cell "{cell.name}" is not valid Python: {error.msg}', error.lineno or 0
        if cell.text.rstrip().endswith(";"):
            # IPython hides the value only for cells in its history, and nbval's are not.
            yield cell, (f'the cell "{cell.name}" ends in ";", which nbval does not honour: suppress the output in '
                         "another way"), 0


def _programs(source: Source) -> Iterator[Mistake]:
    for cell in source.cells:
        program = program_cell(cell.text) if cell.kind == "code" else None
        if program is None:
            continue
        if not program.name.isidentifier() or program.name == program.file:
            yield cell, f'the program "{cell.name}" needs a file name, as in "%%program echo.go"', 1
        if program.comment == "//" and "exercise" in cell.tags:
            if regions.BEGIN in cell.text or regions.STUB in cell.text or regions.END in cell.text:
                yield cell, (f'the markers in "{cell.name}" are not comments in its language: use "//" instead of '
                             '"###"'), 0
            if regions.DEFAULT_STUB in regions.stub_of(cell.text):
                yield cell, f'a solution region of "{cell.name}" has no stub in its language: add "// STUB" lines', 0


def _words(source: Source) -> Iterator[Mistake]:
    for cell in source.cells:
        for link in LINK.finditer(cell.text):
            if cell.kind == "markdown" and link[1] not in DEFINED:
                advice = f"choose from {', '.join(DEFINED)}, or define it in dslab/view/glossary.py"
                yield (cell, f'the glossary has no entry for "{link[1]}": {advice}',
                       cell.text[: link.end()].count("\n") + 1)


def _lost_pictures(source: Source) -> Iterator[Mistake]:
    for cell in (*source.cells, *source.hints):
        for found in _ATTACHMENT.finditer(cell.text):
            if found[1] and cell.kind == "markdown":
                words = f'the picture that was pasted into the cell "{cell.name}" was not saved'
                advice = 'delete this link, and paste the picture again under "Edit this part" in JupyterLab'
                yield cell, f"{words}: {advice}", cell.text.count("\n", 0, found.start()) + 1


def _hints(source: Source) -> Iterator[Mistake]:
    for cell in source.hints:
        if cell.kind != "markdown" or cell.name != f"{cell.exercise}-hints" or not cell.exercise:
            yield cell, (f'the hints "{cell.name}" must be Markdown, and named after an exercise, as in '
                         '"raft-vote-hints"'), 0
            continue
        if not cell.text.startswith("1. ") or len(cell.items) < 2:
            yield cell, f'the hints "{cell.name}" must be a numbered list of two or more items, and nothing else', 0
        said = "".join(cell.text.split())
        for line in regions.solution_lines(source.tagged("exercise", cell.exercise)[0].text):
            code = "".join(line.partition("#")[0].split()).removeprefix("return")
            if len(code) >= _TELLING and code in said:
                yield cell, (f'the hints "{cell.name}" reveal a line of the solution, `{line.strip()}`: describe it in '
                             "words instead"), 0


def _answer_keys(source: Source) -> Iterator[Mistake]:
    cells = {cell.name: cell for cell in source.cells}
    seen = set()
    for key in source.answer_keys:
        words, cell = f'the key "{key.name}"', cells.get(key.name.removesuffix("-key"))
        if key.kind != "code" or key.tags != ("key",) or key.name in seen:
            yield key, f'{words} must be a code cell with a name of its own and only the tag "key"', 0
        elif cell is None or cell.kind != "markdown" or not key.name.endswith("-key"):
            yield key, (f'{words} belongs to no text cell: name it after its problem, as in "raft-problem-saved-key", '
                        f'or add "{OFF}" to its tags'), 0
        elif "solution" in cell.tags:
            yield key, f"{words} would give students the answer to a problem that is reserved for exams: remove it", 0
        elif taken := [name for end in _QUESTION_CELLS if (name := f"{cell.name}-{end}") in cells or len(name) > 64]:
            yield key, f'{words} needs the name "{taken[0]}", which is taken or too long: rename a cell', 0
        seen.add(key.name)


def mistakes_in(source: Source) -> list[Mistake]:
    """Return every breach: the cell, the sentence, and the line in the cell's text (0 is its header)."""
    rules = (_names, _roles, _regions, _exercises, exposed_secrets, _pages, _programs, _words, _code, _hints)
    found: list[Mistake] = []
    for rule in (*rules, _answer_keys, _lost_pictures):
        with suppress(regions.RegionError):  # `_regions` reports it
            found.extend(rule(source))
    # Only `build` refuses a source for its names alone. Those of a cell that is not Python are unknown.
    if found and not any(_code(source)):
        found += breaches(source)
    return found
