"""Shows the course's code cells for copying, where the extension's *Restore this cell* is missing.

It changes no cell: an editor would overwrite a changed file, and the grader would prefer the old answer to a new cell.
"""

from __future__ import annotations

from difflib import get_close_matches
from html import escape
from pathlib import Path, PureWindowsPath
from typing import Any

from IPython.display import display

from dslab.common.contents import CELLS, Exercise, Notebook, course_folder, read_data, read_outline
from dslab.common.terminal import command_line
from dslab.sim import DslabError

from ..notebook.shell import notebook_shell
from .answers import last_run, normalized, saved_answer
from .kept_answers import read_kept

Groups = dict[str, list[str]]  # the texts of cells, by a heading
_HOW = (
    'To keep your version, first copy it into a new text cell, without the line "exercise: …". Then copy the code you '
    "need from below and paste it over the contents of your code cell. If you have deleted that cell, paste it into a "
    "new one."
)
_BOX = "user-select: all; -webkit-user-select: all; white-space: pre-wrap; border: 1px solid; padding: 8px; margin: 8px"


def restore(name: str = "", *, passed: bool = False) -> None:
    """Shows code cells as the course gave them, so that you can copy them. It changes nothing in your notebook.

    Args:
        name: of an exercise, such as "start-echo", or of a notebook, such as "02-consensus".
        passed: shows your last answer that passed this exercise's checks instead.

    Raises:
        DslabError: the course has nothing of this name or lacks its file of cells, or no answer has passed.
    """
    name = PureWindowsPath(str(name).strip()).name.removesuffix(".ipynb")
    folder = course_folder(Path(getattr(notebook_shell(), "starting_dir", None) or Path.cwd()))
    groups = _kept_groups(name, folder) if passed else _groups_named(name, folder)
    text, html = _HOW, f"<p>{escape(_HOW)}</p>"
    for number, (heading, sources) in enumerate(groups.items()):
        text += "\n\n".join(["", f"{heading}:", *sources])
        boxes = "".join(f'<pre style="{_BOX}">{escape(source)}</pre>' for source in sources)
        html += f"<details{'' if number else ' open'}><summary>{escape(heading)}</summary>{boxes}</details>"
    if notebook_shell() is None:
        print(text)
    else:
        display({"text/plain": text, "text/html": html}, raw=True)


def _kept_groups(name: str, folder: Path) -> Groups:
    kept = read_kept(folder, name)
    if kept is None:
        raise DslabError(f"no passing answer to {name!r} is kept in {folder}: use the name shown in the answer cell")
    groups = {"Your last passing answer": [kept.code]}
    if kept.helpers:
        groups["Your other cells that it used"] = list(kept.helpers.values())
    return groups | {f"Your file {path}": [text] for path, text in kept.files.items()}


def _groups_named(name: str, folder: Path) -> Groups:
    course, cells = read_outline(folder), read_data(folder, CELLS)
    if not course or any(notebook.name not in cells for notebook in course):
        raise DslabError(
            f"the `data` folder is incomplete: restore it by running `{command_line('update')}` in the course folder"
        )
    groups: Groups = {}
    known = []
    for notebook in course:
        known += [notebook.name, *(exercise.id for exercise in notebook.exercises)]
        for exercise in notebook.exercises:
            if exercise.id == name:
                groups |= _exercise_groups(exercise, cells[notebook.name], folder / notebook.place)
        if notebook.name == name:
            groups |= _part_groups(notebook, cells[name])
    if not groups:
        example = (get_close_matches(name, known) or known)[0]
        raise DslabError(
            f"{name!r} is not an exercise or a notebook. Pass the name shown at the top of the answer cell, or the "
            f'notebook\'s name, as in restore("{example}").'
        )
    return groups


def _exercise_groups(exercise: Exercise, cells: list[dict[str, Any]], file: Path) -> Groups:
    """Returns the skeleton, the checks, and the student's answer, whose cell may have been deleted by accident."""
    groups: Groups = {}
    for cell in cells:
        about = cell.get("metadata", {}).get("dslab", {})
        if about.get("exercise") == exercise.id:
            heading = "The skeleton" if about["role"] == "answer" else "The checks"
            groups.setdefault(heading, []).append(cell["source"])
    run = last_run(notebook_shell(), exercise.id, exercise.names)
    own = run.code if run else saved_answer(file, exercise.id)
    if own and normalized(own) not in map(normalized, groups.get("The skeleton", [])):
        groups["The version you last ran" if run else "Your saved version"] = [own]
    return groups


def _part_groups(notebook: Notebook, cells: list[dict[str, Any]]) -> Groups:
    headings = {part.cell: part.title for part in notebook.parts}
    groups: Groups = {}
    heading = "At the top"
    for cell in cells:
        heading = headings.get(cell["id"], heading)
        if "source" in cell:
            groups.setdefault(heading, []).append(cell["source"])
    return groups
