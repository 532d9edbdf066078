"""Keeps a kernel's answer up to date with the student's files, and refuses what the grader could not use."""

from __future__ import annotations

import ast
import builtins
import json
import os
import re
import sys
import traceback
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property, lru_cache, partial
from importlib import invalidate_caches
from importlib.util import cache_from_source
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from IPython.utils.capture import capture_output

from dslab.check.exercises.importer import importer
from dslab.check.exercises.modules import (
    NO_MODULES,
    Modules,
    answer_cells,
    as_python,
    changing_line,
    does_not_count,
    find_modules,
    imported_names,
    is_reserved,
    read_file,
    starred,
    syntax_tree,
    top_level,
    written_file,
    written_files,
)
from dslab.check.exercises.own_work import BUILDS
from dslab.check.grading_mode import BEING_BUILT
from dslab.common.contents import Exercise, Notebook, course_folder, read_outline
from dslab.common.magics import plain_python
from dslab.common.notebook_host import cell_id, current_request
from dslab.sim.bytecode import is_own, reached_from
from dslab.sim.identity import parse_by_value
from dslab.sim.wording import listed

from ..notebook.needed import Cell
from .answers import digest
from .libraries import foreign_libraries

_MARKER = re.compile(r"^[ \t]*(?:#|//) -+ (?:exercise|model answer): ([\w-]+)", re.MULTILINE)
_MAY_DEFINE_ANYTHING = re.compile(r"import +\*|%run |%store |\bexec\(|\bglobals\(")


class CodeCell(NamedTuple):
    """A cell's text and id. The id is "" if the editor does not tell it."""

    code: str
    id: str

    @property
    def exercise(self) -> str:
        """The exercise whose answer cell this is, or ""."""
        if self.id.endswith("-exercise"):
            return self.id.removesuffix("-exercise")
        return found[1] if (found := _MARKER.search(self.code)) else ""


class Answer(NamedTuple):
    """An answer in a kernel.

    Attributes:
        cells: its code and that of the cells which it needs, each after those that it needs.
        later: the cells that ran after its own.
        saved: the cells in the notebook's file.
    """

    cell: CodeCell
    cells: list[str]
    modules: Modules
    later: list[CodeCell]
    saved: list[CodeCell]


@lru_cache(maxsize=1024)
def _names(code: str) -> tuple[set[str], set[str]]:
    is_program = code.lstrip().startswith("%%program")  # which defines a name, although it is not Python
    with suppress(RuntimeError):
        return Cell(code if is_program else plain_python(code)).names()
    return set(), set()


def _in_order(cells: Sequence[str]) -> list[str]:
    """Sorts an answer and the cells that it needs, so that each finds its names."""
    waiting = sorted(cells, key=lambda code: (not starred(code), -cells.index(code)))
    ordered = []
    while waiting:
        undefined = {name for code in waiting for name in _names(code)[0]}
        ordered.append(next((code for code in waiting if undefined.isdisjoint(_names(code)[1])), waiting[0]))
        waiting.remove(ordered[-1])
    return ordered


def _depending_on(packages: set[str], cells: Sequence[str]) -> Iterator[str]:
    """Yields the cells that import one of the packages, or use what such a cell defines."""
    names, after_star = set[str](), False
    for code in cells:
        defined, needed = _names(code)
        if packages & {*map(top_level, imported_names(code))} or needed & names or (needed and after_star):
            names |= defined
            after_star |= bool(starred(code))
            yield code


def _saved_cells(notebook: Path, roles: Sequence[str] = ("answer",)) -> list[CodeCell]:
    """Returns the code cells of these roles in a notebook's file. The student's own cells count as answers."""
    with suppress(OSError, ValueError, TypeError, KeyError, AttributeError):
        return [CodeCell("".join(cell["source"]), str(cell.get("id", "")))
                for cell in json.loads(notebook.read_bytes())["cells"] if cell["cell_type"] == "code"
                and cell["metadata"].get("dslab", {}).get("role", "answer") in roles]
    return []


def _given_cells(notebook: Path) -> list[str]:
    """Returns set-up and checks. A build has none that count: it comes without files, so any are the student's."""
    if (fresh := Path(os.environ.get(BEING_BUILT, ""))).name == notebook.name:
        notebook = fresh
    return [] if notebook.stem in BUILDS else [cell.code.strip() for cell in _saved_cells(notebook, ("setup", "check"))]


def _imported_by(cells: list[str], folder: Path) -> set[str]:
    texts = [*cells, *find_modules(cells, partial(read_file, folder)).files.values()]
    return {top_level(name) for text in texts for name in imported_names(text)}


def _read_own(folder: Path, given: set[str], path: str) -> bytes | None:
    return None if top_level(path) in given else read_file(folder, path)


def with_files(code: str, exercise: Exercise, notebook: Path, ran: Sequence[CodeCell]) -> str:
    """Returns an answer's code and the text of its modules, so that a tick holds only until one of them changes."""
    read, others = partial(read_file, notebook.parent), [cell.code for cell in [*_saved_cells(notebook), *ran]]
    if not find_modules([as_python(code), *others], read).files:
        return code
    read = partial(_read_own, notebook.parent, _imported_by(_given_cells(notebook), notebook.parent))
    files = find_modules(answer_cells(code, exercise.names, others, _names, read), read).files
    return "\n".join([code, *(files[path] for path in sorted(files))])


class Workspace:
    """The cells that a kernel has run, and the files in its notebook's folder."""

    def __init__(self, shell: Any) -> None:
        self.shell, self.folder = shell, Path(getattr(shell, "starting_dir", None) or Path.cwd())
        self.ran = [CodeCell(code, "") for code in shell.history_manager.input_hist_raw]
        self._given: set[str] = set()       # the lecturer's packages, which are neither reloaded nor refused
        self._text_by_id: dict[str, str] = {}   # of two cells with the same text, `ran` has only the later
        self._loaded: tuple[list[str], Modules] | None = None
        self._error = ""        # with which loading that has stopped
        self._packages: set[str] = set()    # that were ever loaded; their files may be gone
        self._imported: dict[tuple[str, ...], list[str]] = {}    # what cells have imported; a file may lose a name
        self._checked: set[str] = set()     # the names of the answer that was checked last
        shell.events.register("pre_run_cell", self._before_cell)

    def _read(self, path: str) -> bytes | None:
        return _read_own(self.folder, self._given, path)

    @cached_property
    def _course_cells(self) -> set[str]:
        """The given cells of all notebooks in the folder, because a kernel does not know which one it serves."""
        return {code for notebook in read_outline(course_folder(self.folder))
                for code in _given_cells(self.folder / Path(notebook.place).name)}

    def _exercises(self) -> dict[str, tuple[Notebook, Exercise]]:
        course = read_outline(course_folder(self.folder))
        return {exercise.id: (notebook, exercise) for notebook in course for exercise in notebook.exercises}

    def has_modules(self) -> bool:
        """Whether any cell has imported or written a module of the student's beside the notebook."""
        cells = [as_python(cell.code) for cell in self.ran]
        if not find_modules(cells, self._read).files:
            return False
        self._given |= _imported_by([code for code in cells if code.strip() in self._course_cells], self.folder)
        return bool(find_modules(cells, self._read).files)

    def _before_cell(self, info: Any) -> None:
        """Reloads an answer before a cell, such as a check or a lab, looks up its name."""
        cell = CodeCell(info.raw_cell, cell_id(current_request()) if info.store_history else "")
        self.ran = [old for old in self.ran if old.code != cell.code and not (cell.id and old.id == cell.id)] + [cell]
        if cell.id:
            self._text_by_id[cell.id] = cell.code.strip()
        if self._loaded and find_modules(self._loaded[0], self._read) != self._loaded[1]:
            self._serve(NO_MODULES)
        if not self.has_modules():
            return
        defined, needed = _names(cell.code)
        exercises = self._exercises().values()
        if cell.exercise or any(defined.intersection(exercise.names) for _, exercise in exercises):
            modules = find_modules([cell.code], self._read)
            if modules.files and not any(map(self._is_taken, modules.packages)):
                self._serve(modules)    # forgets them, so that this cell reads the files
                self._serve(NO_MODULES)
            self._loaded = None
            return
        if any(top_level(value.__name__) in self._packages for name in needed
               if type(value := self.shell.user_ns.get(name)) is ModuleType):
            needed = needed | self._checked     # it reaches the answer through its module
        answers = [(answer, exercise) for notebook, exercise in exercises
                   if needed.intersection(exercise.names) and (answer := self.answer(notebook, exercise))]
        if answers:
            answer, exercise = min(answers, key=lambda pair: (not pair[0].cell.exercise, len(pair[0].later)))
            if (error := self._load(answer)) and f'"{exercise.id}"' not in cell.code:   # a check says so itself
                print(error, "This cell therefore still uses the version of your answer that was last loaded.",
                      sep="\n", file=sys.stderr)

    def answer(self, notebook: Notebook, exercise: Exercise) -> Answer | None:
        """Returns the answer to an exercise, if its cell has run."""
        saved = _saved_cells(self.folder / Path(notebook.place).name)
        ids = dict(saved)
        ran = [cell if cell.id and ":" not in cell.id else CodeCell(cell.code, ids.get(cell.code, cell.id))
               for cell in self.ran]        # VS Code sends an address in place of the id
        own: CodeCell | None = None
        for cell in ran:
            has_its_cell = own and own.exercise and own.id and (not saved or own.id in ids.values())
            is_elsewhere = has_its_cell and cell.id and (
                exercise.id in BUILDS or find_modules([cell.code], self._read).files)
            if cell.exercise == exercise.id or (
                    not cell.exercise and not is_elsewhere and self._defines(cell.code, exercise.names, own)):
                own = cell
        if own is None:
            return None
        others = [cell.code for cell in ran if cell is not own and cell.exercise != exercise.id
                  and _names(cell.code)[1].isdisjoint(exercise.names)]      # no check, and no lab
        needed = answer_cells(own.code, exercise.names, others, _names, self._read)
        cells = _in_order(needed)
        return Answer(own, cells, find_modules(cells, self._read), ran[ran.index(own) + 1:], saved)

    def support_of(self, notebook: Notebook, exercise: Exercise,
                   screen: dict[str, str]) -> tuple[dict[str, str], dict[str, str]]:
        """Returns the student's other cells that an answer uses, by their ids, and its modules, by their paths."""
        answer = self.answer(notebook, exercise)
        if answer is None:
            return {}, {}
        cells = [CodeCell(code, name) for name, code in screen.items()] or answer.saved
        used = {code.strip() for code in answer.cells} - {answer.cell.code.strip()}
        helpers = {cell.id: cell.code for cell in cells if cell.code.strip() in used and not cell.exercise}
        return helpers, answer.modules.files

    def _defines(self, code: str, names: Sequence[str], earlier: CodeCell | None = None) -> bool:
        """Whether a cell gives one of the names a new meaning."""
        if "yours_or(" in code or (earlier and written_file(code)):
            return False
        code = as_python(code)
        texts = [code, *(find_modules([code], self._read).files.values() if starred(code) else ())]
        return any(name in text and name in _names(text)[0] and not changing_line(text, name)
                   for text in texts for name in names)

    def removed_name(self, answer: str, exercise: Exercise, screen: dict[str, str]) -> str:
        """Returns a name that the check or the answer needs, and that only a cell's earlier text defined; else ""."""
        present = {cell.code.strip() for cell in self.ran} | set(self._text_by_id.values())
        if exercise.id in _MARKER.findall(answer):      # the marker tells earlier texts where a host sends no ids
            present = {code for code in present if code == answer.strip() or exercise.id not in _MARKER.findall(code)}
        if screen:      # a cell may have been emptied, or have run before its id could be noted
            earlier = {answer.strip(), *(self._text_by_id.get(cell) for cell, code in screen.items() if not code)}
            if set(exercise.names) <= _names(screen.get(f"{exercise.id}-exercise", ""))[0]:
                earlier.discard(answer.strip())     # the answer is only edited, and the verdict shows what ran
            present -= earlier - set(screen.values())
        for name in sorted({*exercise.names, *_names(answer)[1]} & self.shell.user_ns.keys() - vars(builtins).keys()):
            for code in reversed(self.shell.history_manager.input_hist_raw):
                if _MAY_DEFINE_ANYTHING.search(code) or re.search(rf"(?:\A\s*%%(?s:.*)|global .*)\b{name}\b", code):
                    break
                if name in code and name in _names(code)[0] and "yours_or(" not in code:
                    is_own_code = re.search(rf"^(?:(?:async +)?def|class) +{name}\b|^{name} *[:=]", code, re.MULTILINE)
                    if is_own_code and code.strip() not in present:
                        return name
                    break
        return ""

    def refusal(self, notebook: Notebook, exercise: Exercise) -> str:
        """Reloads an answer if its files have changed. Returns why it must not be judged, or ""."""
        self._given |= _imported_by(_given_cells(self.folder / Path(notebook.place).name), self.folder)
        if (answer := self.answer(notebook, exercise)) is None:
            return ""
        self._checked = set(exercise.names)
        return next(filter(None, self._refusals(answer, notebook, exercise)), "")

    def _refusals(self, answer: Answer, notebook: Notebook, exercise: Exercise) -> Iterator[str]:
        yield from answer.modules.problems.values()
        yield from self._later_cells(answer, notebook, exercise)
        yield from self._unusable_imports(answer)
        yield from self._overwritten_files(answer)
        if exercise.id in BUILDS:       # any other exercise may come with files of the lecturer's
            yield from self._opened_files(answer)
        yield self._load(answer)
        for text in [*(answer.cells if exercise.id in BUILDS else ()), *answer.modules.files.values()]:
            for library in sorted(set(foreign_libraries(text)) - self._given - answer.modules.packages):
                yield (f"Your answer imports `{library}`. The course does not install that library, so the grader does "
                       "not have it. Remove the import and use Python's standard library.")
        for value in (self.shell.user_ns.get(name) for name in exercise.names if exercise.id in BUILDS):
            for part in reached_from(value) if isinstance(value, type) else ():
                module = part.__module__ if isinstance(part, type) else "__main__"
                if module != "__main__" and is_own(module) and top_level(module) not in answer.modules.packages:
                    yield (f"The grader cannot tell that your answer needs the module {module}. Put its file beside "
                           f"the notebook and write `import {module}` in the answer cell.")
                if isinstance(part, FunctionType) and part.__module__ == "__main__":
                    file = Path(part.__code__.co_filename)
                    if file.parent == self.folder and str(file) not in importer.paths:
                        yield (f"The grader does not follow `%run {file.name}`. Write `from {file.stem} import *` in "
                               "the answer cell and run it.")

    def _later_cells(self, answer: Answer, notebook: Notebook, exercise: Exercise) -> Iterator[str]:
        shared = {name for other in notebook.exercises if other is not exercise for name in other.names}
        modules = [name for name, value in self.shell.user_ns.items()
                   if type(value) is ModuleType and top_level(value.__name__) in answer.modules.packages]
        for cell in answer.later:
            if cell.exercise or cell.code in answer.cells or "yours_or(" in cell.code:
                continue
            for line in filter(None, (changing_line(cell.code, name) for name in modules)):
                yield f"{does_not_count(line)} Then run the answer cell again."
            imported = find_modules([cell.code], self._read).files.keys()
            replaces = not imported or not imported <= answer.modules.files.keys()
            for name in sorted(set(exercise.names) - shared):
                line = changing_line(cell.code, name, replaces or "class " in cell.code)
                if not line and replaces and starred(cell.code) and self._defines(cell.code, [name]):
                    line = "import *"
                if line:
                    yield f"{does_not_count(line)} Then run the answer cell again."

    def _is_taken(self, package: str) -> bool:
        file = Path(getattr(sys.modules.get(package), "__file__", None) or "")
        return is_reserved(package) or not (is_own(package) or self.folder in file.parents[:2])

    def _unusable_imports(self, answer: Answer) -> Iterator[str]:
        if written_file(answer.cell.code) and as_python(answer.cell.code) == answer.cell.code:
            yield "Python cannot import the file that your answer writes. Begin the cell with `%%writefile answer.py`."
        if not written_file(answer.cell.code) and re.search("^%%writefile", answer.cell.code, re.MULTILINE):
            yield "`%%writefile` must be the first line of its cell. Move it above the comment and run the cell."
        beside = {file.name for file in self.folder.glob("*.py")}    # `exists` ignores capitals on some systems
        for path, text in [*(("", code) for code in answer.cells), *answer.modules.files.items()]:
            for package in map(top_level, imported_names(text, path)):
                file = getattr(sys.modules.get(package), "__file__", "")
                if path and package == "__main__":
                    yield (f"{path} imports from `__main__`, but the grader does not run all your cells. "
                           "Move what it needs into a file, and import that.")
                elif self._is_taken(package):
                    if f"{package}.py" in beside or package in answer.modules.packages:
                        yield f"Your module {package} has the same name as an installed module. Rename {package}.py."
                elif file and package not in answer.modules.packages | self._given:
                    yield (f"Your answer imports {file}, but the grader looks for `{package}` only beside the "
                           f"notebook. Move it to {self.folder} and check again.")

    def _overwritten_files(self, answer: Answer) -> Iterator[str]:
        saved = [cell.code for cell in answer.saved]
        ran = written_files(cell.code for cell in self.ran)
        is_unsaved = {file.path: cell.code not in saved for cell in self.ran if (file := written_file(cell.code))}
        for path, text in (written_files(saved) if saved else ran).items():
            accepted = [text, ran.get(path, text)] if is_unsaved.get(path) else [text]
            if digest(answer.modules.files.get(path, text)) not in map(digest, accepted):
                then = "save the notebook" if saved else "restart the kernel"
                yield (f"{path} differs from its `%%writefile` cell, and the grader uses the cell. To keep the file, "
                       f"remove that cell's code and {then}. To keep the cell, run it again.")

    def _opened_files(self, answer: Answer) -> Iterator[str]:
        for text in [*answer.cells, *answer.modules.files.values()]:
            files = re.findall(r"^%run +(?:-\w+ +)*(\S+)", text, re.MULTILINE)
            for node in ast.walk(syntax_tree(text)):
                match node:
                    case ast.Call(ast.Name("open") | ast.Attribute(attr="open" | "read_text" | "read_bytes")):
                        words = [str(part.value) for part in ast.walk(node) if isinstance(part, ast.Constant)]
                        if not any(re.fullmatch("[wax][bt+]*", word) for word in words):
                            files += [word for word in words if re.search(r"\w\.\w+$", word)]
            for file in files:
                yield (f"Your answer reads {file}, but the grader collects only the modules that you import. Keep its "
                       "content in a .py file beside the notebook, and use `import`.")

    def _serve(self, modules: Modules) -> None:
        for path in [*importer.modules.files, *modules.files]:  # Python's cache misses an edit within the same second
            with suppress(OSError, NotImplementedError):
                Path(cache_from_source(str(self.folder / path))).unlink()
        importer.serve(modules, self.folder)
        invalidate_caches()
        self._loaded = None

    def _load(self, answer: Answer) -> str:
        """Runs the cells that depend on modules again, unless nothing has changed. Returns what has stopped them."""
        names = self.shell.user_ns
        gone = {top_level(name) for code in answer.cells for name in imported_names(code)} & self._packages
        packages = answer.modules.packages | gone
        if not packages or any(map(self._is_taken, packages)):
            return ""
        if self._loaded == (answer.cells, answer.modules):
            return self._error
        self._serve(answer.modules)
        self._packages |= packages
        self._error = ""
        old = {name: names.pop(name) for name in self._imported.get(tuple(answer.cells), ()) if name in names}
        before = dict(names)
        try:
            with capture_output(), self.shell.builtin_trap:
                for code in map(self.shell.transform_cell, _depending_on(packages, answer.cells)):
                    file = self.shell.compile.cache(code)
                    exec(compile(parse_by_value(code, file), file, "exec", dont_inherit=True), names)
        except (Exception, SystemExit) as error:
            self._error = _describe(error)
            names.update(old)
        self._imported[tuple(answer.cells)] = [
            name for name, value in names.items() if value is not before.get(name)
            and callable(value) and importer.owns(getattr(value, "__module__", ""))]
        self._loaded = answer.cells, answer.modules
        return self._error

    def later_cell_note(self, notebook: Notebook, exercise: Exercise) -> str:
        """Returns a line for a failed check if a saved cell adds to the answer, even one that has not run; else ""."""
        lines = (changing_line(cell.code, name) for cell in _saved_cells(self.folder / Path(notebook.place).name)
                 if not cell.exercise for name in exercise.names)
        return next((f"  Note: {does_not_count(line)}" for line in lines if line), "")

    def hand_in_note(self, answer: Answer) -> str:
        """Returns which files the student must hand in; "" if the answer has none."""
        written = written_files(cell.code for cell in [*answer.saved, *self.ran])
        files = answer.modules.files
        in_cells = sorted(path for path in files if path in written and digest(written[path]) == digest(files[path]))
        notes = []
        if beside := sorted(files.keys() - set(in_cells)):
            notes.append(f"Hand in {listed(beside)} together with this notebook.")
        if any("/" in path for path in beside):
            notes.append("Keep the folder structure. If your platform does not accept folders, use `%%writefile` "
                         "cells.")
        if in_cells:
            notes.append(f"The grader takes {listed(in_cells)} from `%%writefile`, so keep that code in this notebook.")
        return " ".join(notes)


def _describe(error: BaseException) -> str:
    places = [(frame.filename, frame.lineno, frame.line) for frame in traceback.extract_tb(error.__traceback__)]
    text, where = str(error), "Your answer cell"
    if isinstance(error, SyntaxError):
        places.append((str(error.filename), error.lineno, error.text))
        text = error.msg
    for file, number, line in places:
        if file in importer.paths:
            where = f"Line {number} of {importer.paths[file]}, `{(line or '').strip()}`,"
    advice = " Each file needs its own imports." if isinstance(error, NameError) else ""
    return f"{where} raises {type(error).__name__}: {text}.{advice} Fix the error, save, and check again."
