"""Decides what a build must run. Other outputs come from the last build's record, never from a saved notebook.

Text reaches an output only through the generated files. The patterns may match too much, which only costs a run.
"""

import re
from collections.abc import Callable
from pathlib import Path

from nbformat import NotebookNode

from dslab.authoring.cells import Source
from dslab.authoring.folders import notebook_place
from dslab.authoring.generated import FILES
from dslab.authoring.last_build import LAST_BUILD, derived, digest, input_files
from dslab.authoring.notebooks import SKIP_TAG, student_notebook
from dslab.check.exercises.modules import imported_names, top_level
from dslab.common.contents import PROBLEMS, read_contents, read_data, read_outline
from dslab.grading.reading.cell_code import names_in
from dslab.widgets.progress.cards import Cards
from dslab.widgets.progress.record import Record

_CARD = re.compile(r'\bprogress\((?:"([\w-]*)")?\)')
_READS_CONTENTS = re.compile(r"\b(?:progress|practice|show_topics|restore|ready|Playground)(?:\((?!.whole-)| as )")
_READS_GENERATED = re.compile("|".join([*(re.escape(file.name) for file in FILES), r"dslab\.(common|exams|review)"]))
_READS_ANY_FILE = re.compile(r"\b(?:open|Path|i?glob|listdir|import_module)\(")
_SHARES_STATE = re.compile(
    r"(?m)^\s*[%!]|\b(?:globals|exec|setattr|open|Path|practice)\(|\b(?:os|sys|warnings|logging|traceback)\.|import \*"
)
_CHANGES = re.compile(r"(?m)^\s*(\w+)[.\[][^(=\n]*(?:=(?!=)|\b(?:append|extend|insert|add|update|pop|remove|clear)\()")
_TAKES_OLD_VALUE = re.compile(r"""(?m)yours_or\(\s*["'](\w+)|^(\w+) *(?:[-+*/|&]=|=.*\b\2\b)""")
_STATELESS = {"dslab", "builtins", "collections", "dataclasses", "functools", "itertools", "json", "math", "typing"}
_STATELESS |= {"base64", "secrets", "time"}
_CLUSTERS = ("kafka", "zookeeper")  # the package starts each of these once, and all labs in a kernel share it


def running(cells: list[NotebookNode]) -> list[NotebookNode]:
    """Return the cells that a build sends to the kernel."""
    code = (cell for cell in cells if cell.cell_type == "code" and cell.source.strip())
    return [cell for cell in code if SKIP_TAG not in cell.metadata.get("tags", ())]


def notebook_parts(source: Source, notebook: NotebookNode) -> dict[str, list[NotebookNode]]:
    """Return a notebook's cells for each part of its source, by the name of the part's first cell."""
    parts: dict[str, list[NotebookNode]] = {part[0].name: [] for part in source.parts}
    current = next(iter(parts.values()), [])
    for cell in notebook.cells:
        current = parts.get(cell.get("id"), current)
        current.append(cell)
    return parts


def cells_needed(parts: dict[str, list[NotebookNode]], name: str) -> list[NotebookNode]:
    """Return the cells that must run for a part's outputs. They include the opening, which sets the kernel up."""
    names, needed = list(parts), [parts[name]]
    for earlier in reversed(names[: names.index(name)]):
        if earlier == names[0] or any(_can_affect(_code_of(parts[earlier]), _code_of(later)) for later in needed):
            needed.insert(0, parts[earlier])
    return [cell for part in needed for cell in running(part)]


def _code_of(cells: list[NotebookNode]) -> str:
    return "\n".join(cell.source for cell in running(cells))


def _can_affect(earlier: str, later: str) -> bool:
    """Find what gets past the rule that a part needs no name of another, such as a redefined built-in name."""
    modules = {*map(top_level, imported_names(earlier))} & {*map(top_level, imported_names(later))} - _STATELESS
    taken = names_in(later)[1] | {*map("".join, _TAKES_OLD_VALUE.findall(later))}
    changed = any(re.search(rf"import (\([^)]*|.*)\b{name}\b", earlier) for name in _CHANGES.findall(earlier))
    shared = modules or any(name in earlier.lower() and name in later.lower() for name in _CLUSTERS)
    return bool(_SHARES_STATE.search(f"{earlier}\n{later}") or shared or changed or taken & names_in(earlier)[0])


def _digest_and_code(source: Source) -> tuple[str, str]:
    notebook = student_notebook(source)
    return digest(notebook), _code_of(notebook.cells)


class Reuse:
    """Compares a notebook with its last build. The generated files must be up to date."""

    def __init__(self, source: Source) -> None:
        self._source, self._last_build = source, LAST_BUILD.get()
        self._folder = self._last_build.folder
        self._file = self._folder / notebook_place(source.path)
        self._own = self._last_build.files.keys() - {self._folder / name for name in FILES}
        self._data = {file for file in self._own if file.is_relative_to(self._folder / "data")}
        assembled, code = derived("notebook", source, lambda: _digest_and_code(source))
        self._inputs = self._files_of(code)
        self._made_from = digest(assembled, self._inputs, self._shown_by(code))

    def _files_of(self, code: str) -> dict[Path, str]:
        """Return the data files. If the code may use another file of the lecturer's, return all of those too."""
        names = [file.parent.name if file.stem == "__init__" else file.stem for file in self._own - self._data]
        uses_own = _READS_ANY_FILE.search(code) or any(re.search(rf"\b{re.escape(name)}\b", code) for name in names)
        return {file: self._last_build.files[file] for file in sorted(self._own if uses_own else self._data)}

    def _shown_by(self, code: str) -> list[object]:
        """Return what the code can show of the generated files. Labs read the notes too, but save nothing of them."""
        modules = [file for file in self._files_of(code).keys() - self._data if file.suffix == ".py"]
        code = "\n".join([code, *(module.read_text("utf-8", "replace") for module in sorted(modules))])
        outline, contents = read_outline(self._folder), read_contents(self._folder)
        for exercise in (exercise for notebook in contents.notebooks for exercise in notebook.exercises):
            exercise.hints.clear()  # only a person who runs a check sees them
        by_name = {notebook.name: notebook for notebook in outline}
        books = [by_name.get(name) for name in _CARD.findall(code)]
        cards = [Cards(outline, Record(), book).progress(contents.schedule) for book in books]
        keys = [key for name, key in read_data(self._folder, PROBLEMS).items() if name in code]
        shown_contents = contents if _READS_CONTENTS.search(_CARD.sub("", code)) else None
        return [cards, keys, shown_contents, input_files(self._folder) if _READS_GENERATED.search(code) else None]

    def is_current(self) -> bool:
        """Tell whether the notebook, and all that it is made from, are as the last build left them."""
        return self._file.is_file() and self._last_build.read(self._file, self._made_from) == self._file.read_bytes()

    def record(self) -> None:
        """Note that the notebook's file is up to date."""
        self._last_build.write(self._file, self._made_from, self._file.read_bytes())

    def execute(self, run: Callable[[list[NotebookNode]], NotebookNode]) -> NotebookNode:
        """Return the notebook with all its outputs, and keep them. `run` executes only the given cells."""
        saved = self._last_build.read(f"outputs of {self._file}", self._inputs) or {}
        parts = notebook_parts(self._source, student_notebook(self._source))
        needed = {name: cells_needed(parts, name) for name, part in parts.items() if running(part)}
        keys = {name: digest(needed[name], self._shown_by(_code_of(parts[name]))) for name in needed}
        notebook = run([cell for name, key in keys.items() if key not in saved for cell in needed[name]])
        cells = {cell.id: cell for cell in notebook.cells}
        cells |= {cell.id: cell for key in keys.values() for cell in saved.get(key, ())}
        notebook.cells = list(cells.values())
        for number, cell in enumerate(running(notebook.cells), start=1):
            for counted in (cell, *cell.outputs):
                if counted.get("execution_count"):
                    counted.execution_count = number
        outputs = {key: [cells[cell.id] for cell in running(parts[name])] for name, key in keys.items()}
        self._last_build.write(f"outputs of {self._file}", self._inputs, outputs)
        return notebook
