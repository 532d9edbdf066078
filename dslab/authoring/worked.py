"""The notebook with a source's model answers and their explanations, which students get after a deadline.

Its other cells are taken from the students' notebook, so a new kind of secret cell stays out. All have new ids and none
of the course's metadata, because `update` must never take a model answer for a student's own.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

import nbformat
from nbformat import NotebookNode

from dslab.authoring.cells import BuildError, Source, SourceCell
from dslab.authoring.folders import is_workshop, notebook_name, notebook_place
from dslab.authoring.links import without_fragments
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.outline import title_of
from dslab.authoring.settings import read_text
from dslab.common.model_answers import SUFFIX
from dslab.grading.reading import regions

_INTRODUCTION = """# Model answers: {title}

This notebook gives and explains a model answer to each exercise in [{title}]({name}.ipynb). Other answers can be
equally correct. If a task refers to a lab or to code that is not included here, follow the link above that task.

Run all cells to check the model answers. Then change a line and see what the check says.
Nothing you do here changes your own answers or your progress. Do not hand in this notebook."""


@cache
def misconceptions() -> dict[str, tuple[str, str]]:
    """The belief and the truth, by their code."""
    table = Path(__file__).with_name("misconceptions.md").read_text("utf-8")
    return {code: (belief, truth) for code, belief, truth in re.findall(r"(?m)^\| (\w+) \| (.+) \| (.+) \|$", table)}


def _docstrings(code: str) -> list[str]:
    with suppress(SyntaxError):  # a program in another language has none
        found = (node for node in ast.parse(code).body if isinstance(node, ast.FunctionDef | ast.ClassDef))
        return [" ".join(text.split()) for text in map(ast.get_docstring, found) if text]
    return []


def _mistakes(source: Source, answer: SourceCell) -> Iterator[str]:
    """What the mutants get wrong, in words and without their code."""
    mutants = source.tagged("mutant", answer.exercise)
    codes = dict.fromkeys(str(cell.keys.get("catalogue")) for cell in mutants)
    if rows := [misconceptions()[code] for code in codes if code in misconceptions()]:
        yield "\n".join(["| misconception | what is true |", "|:--|:--|", *(f"| {' | '.join(row)} |" for row in rows)])
    given = _docstrings(answer.text)
    if told := dict.fromkeys(text for cell in mutants for text in _docstrings(cell.text) if text not in given):
        yield "Each of these lines describes a wrong answer:\n\n" + "\n".join(f"- {text}" for text in told)


def explanations(source: Source) -> dict[str, str]:
    """Why each model answer is right, by its exercise's id, as far as an author has written that down.

    Raises:
        BuildError: the file cannot be read, or a heading is not the id of an exercise.
    """
    beside = source.path.parents[is_workshop(source.path)] / "explanations" / f"{source.name}.md"
    if beside.exists() and not source.path.is_dir():
        return _read_explanations(beside, source.exercises)
    found: dict[str, str] = {}
    for cells in source.numbered.values():
        exercises = [cell.exercise for cell in cells if cell.is_code("exercise")]
        if folder := cells[0].keys.get("folder"):
            found |= _read_explanations(folder / "answers.md", exercises)
    return found


def _read_explanations(path: Path, exercises: list[str]) -> dict[str, str]:
    text = read_text(path) if path.exists() else ""
    found: dict[str, str] = {}
    for section in re.finditer(r"(?ms)^## +([^\n]*?) *$(.*?)(?=^## |\Z)", text):
        if section[1] not in exercises or section[1] in found:
            words = f'"{section[1]}" is not an exercise, or appears twice: choose from {", ".join(exercises)}'
            raise BuildError(path, text.count("\n", 0, section.start()) + 1, words)
        found[section[1]] = section[2].strip()
    is_code = False
    for at, line in enumerate(text.split("\n"), start=1):
        is_code ^= line.startswith("```")
        name = "".join(line.split()).strip("#<!->").lower()
        if "#" in line and not is_code and name in exercises and name not in found:
            raise BuildError(path, at, f'this line looks like a malformed heading: write exactly "## {name}", or '
                                       "delete it with its text")
    return found


def _explanation(source: Source, answer: SourceCell, why: str) -> str:
    """The text below a model answer."""
    sections = {
        "Why it is right": [why or str(answer.keys.get("learned", ""))],
        "How to find it": [hint for cell in source.hints if cell.exercise == answer.exercise for hint in cell.items],
        "Common mistakes": list(_mistakes(source, answer)),
    }
    return "\n\n".join("\n\n".join([f"#### {title}", *texts]) for title, texts in sections.items() if any(texts))


def _tasks(source: Source) -> dict[str, list[SourceCell]]:
    """For each exercise, the cells from its heading to its answer; without a heading, those that are tagged as its."""
    tasks: dict[str, list[SourceCell]] = {}
    since: list[SourceCell] = []
    for cell in source.cells:
        if cell.is_code("exercise"):
            starts = [at for at, one in enumerate(since) if one.tasks]
            tasks[cell.exercise] = since[starts[-1]:] if starts else [one for one in since if "exercise" in one.tags]
            since = []
        else:
            since.append(cell)
    return tasks


def _cells(source: Source, handout: NotebookNode) -> Iterator[NotebookNode]:
    given = {cell.id: cell for cell in handout.cells}
    why = explanations(source)
    in_a_task = {cell.name for cells in _tasks(source).values() for cell in cells}

    def made(kind: str, name: str, text: str, **metadata: object) -> NotebookNode:
        new = nbformat.v4.new_markdown_cell if kind == "markdown" else nbformat.v4.new_code_cell
        text = without_fragments(text) if kind == "markdown" else text
        return new(text, id=f"model-{name}"[:64], metadata=metadata)

    title = title_of(source.cells[0]) or source.name
    yield made("markdown", "title", _INTRODUCTION.format(title=title, name=source.name))
    for part in source.parts:
        if any(cell.is_code("exercise") for cell in part):
            link = f"[This part in your own notebook]({source.name}.ipynb#cell-id={part[0].name})"
            yield made("markdown", f"part-{part[0].name}", f"## {title_of(part[0]) or title}\n\n{link}")
        for cell in (cell for cell in part if cell.name in given):
            text = given[cell.name].source
            if cell.is_code("exercise"):
                yield made("code", cell.name, regions.as_model_answer(cell.exercise, cell.text))
                if words := _explanation(source, cell, why.get(cell.exercise, "")):
                    yield made("markdown", f"why-{cell.exercise}", words)
            elif cell.is_code("check"):
                text = f"# Check: {cell.keys.get('title', cell.name)}\n{text}"
                yield made("code", cell.name, text, jupyter={"source_hidden": True})
            elif (cell.name in in_a_task and not cell.skipped) or (cell.kind == "code" and not cell.tags):
                folding = {"jupyter": {"source_hidden": True}} if cell.keys.get("fold") else {}
                yield made(cell.kind, cell.name, text, **folding)
    if source.pages:
        yield made("markdown", "pages", "## Written pages\n\n"
                                        "These are about your own code, so there are no model answers.")


def worked_place(source: Path) -> Path:
    """Its path in the folder of notebooks. Beside the students' notebook, it finds the same modules and data."""
    return notebook_place(source).with_stem(notebook_name(source) + SUFFIX)


def worked_file(source: Source) -> bytes:
    """Each exercise with its set-up, task, model answer, explanation and visible checks, and with no outputs.

    Raises:
        BuildError: the file of explanations has a mistake.
    """
    handout = student_notebook(source)
    metadata = handout.metadata | {"dslab": {"name": source.name + SUFFIX, "kind": "solutions"}}
    notebook = nbformat.v4.new_notebook(cells=list(_cells(source, handout)), metadata=metadata)
    notebook.nbformat_minor = 5
    return f"{nbformat.writes(notebook)}\n".encode()
