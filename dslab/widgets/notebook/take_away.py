"""The cell magic `%%take_away`, which saves a student's answer as a program that runs outside the notebook."""

from __future__ import annotations

import ast
import inspect
import re
import shutil
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.util import find_spec
from itertools import chain
from pathlib import Path
from typing import Any

from dslab.common.contents import CELLS, read_data
from dslab.common.disk_space import why_no_room
from dslab.common.notebook_host import current_host
from dslab.common.outputs import EditedFileError, OutputError, UnknownFileError, write_file
from dslab.common.terminal import terminal_commands
from dslab.widgets.definitions import Statement, _needed, _statements
from dslab.widgets.progress.answers import last_run, normalized

_FUTURE = "from __future__ import annotations"  # must come first in a module
_USES_DSLAB = re.compile(r"(?m)^\s*(?:from|import) +(?:dslab\b|\.).*")


class Refusal(Exception):
    """Says why the program was not written, and what the student can do."""


def take_away(shell: Any, line: str, frame: str) -> None:
    """Saves the cell as a program, with the answer beside it in `answer.py`, and prints the commands that run it.

    `line` is `EXERCISE FOLDER/FILE [needs=PROGRAM] [server=NAME] [FILE=VARIABLE]`; magics.py explains it.
    """
    exercise, place, *options = line.split()
    program, settings = Path("my-programs", place), dict(option.split("=") for option in options)
    needs = [name for name in settings.pop("needs", "").split(",") if name]
    server = settings.pop("server", "")
    imported = re.findall(r"\w+", " ".join(re.findall(r"(?m)^from answer import (.*)", frame)))
    try:
        code = _answer_code(shell, exercise, [*imported, *settings.values()])
        files = {name: str(shell.user_ns[variable]) for name, variable in settings.items()}
        _save(program.parent, {program.name: frame} | (files or _modules(code, frame)))
    except Refusal as refusal:
        print(refusal)
        return
    if missing := [name for name in needs if not shutil.which(name) and not find_spec(name)]:
        print(f"These commands need {' and '.join(missing)}, which is not installed or not on your PATH.")
    if server:
        print(f"You need a running {server} server. Replace the address below with your server's.")
    commands = terminal_commands(program.parent, re.findall(r"(?m)^ *\$ (.*)", frame))
    print("\nOpen a terminal for each command, and run the `cd` line in it first:", *commands, sep="\n    ")


def _save(folder: Path, files: dict[str, str]) -> None:
    """Writes the program's files, except those that may hold the student's edits. Stops at the first failure."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except (FileExistsError, NotADirectoryError):
        raise Refusal(f"A file is in the way of the folder {folder}. Rename it, and run this cell again.") from None
    except OSError as error:
        raise _write_refusal(folder, error) from None
    for name, text in files.items():
        path = folder / name
        try:
            write_file(path, text, receipt=True)
            print(f"Wrote {path}")
        except EditedFileError:
            print(f"Kept {path}, which you have edited. Delete it to get a new one.")
        except UnknownFileError:
            print(f"Kept {path}, because there is no record that this cell wrote it. Delete it to get a new one.")
        except OutputError as error:
            cause = error.__context__
            raise (_write_refusal(path, cause) if isinstance(cause, OSError) else Refusal(error)) from None


def _write_refusal(path: Path, error: OSError) -> Refusal:
    """Names the cause, with advice that suits a cell whose user cannot choose where it writes."""
    advice = "Make the folder writable, or copy the course to another place, and run this cell again."
    return Refusal(why_no_room(error, path) or f"{path} cannot be written ({error.strerror}). {advice}")


def _answer_code(shell: Any, exercise: str, names: list[str]) -> str:
    """Returns the answer cell as this kernel last ran it, with the imports and definitions that it needs."""
    if current_host() == "site":
        raise Refusal("This program needs a terminal, so run this cell in a course that is installed on a computer.")
    run, history = last_run(shell, exercise, names), shell.history_manager
    originals = (cell for cells in read_data(Path.cwd(), CELLS).values() for cell in cells)
    stubs = [normalized(cell["source"]) for cell in originals if cell["id"] == f"{exercise}-exercise"]
    if not run or run.error or normalized(run.code) in stubs:
        raise Refusal("Answer the exercise and run its cell, and then run this cell again.")
    place = max(at for at, code in enumerate(history.input_hist_raw) if code == run.code)
    cells = [list(chain(*map(_unguarded, _statements(cell)))) for cell in history.input_hist_parsed]
    # What the answer defines replaces its earlier versions, including the stub.
    replaced = set().union(*(statement.binds - statement.reads for statement in cells[place]))
    before = [statement for statement in chain(*cells[:place]) if not statement.binds or statement.binds - replaced]
    answer = range(len(before), len(before) + len(cells[place]))
    return _extract([*before, *chain(*cells[place:])], set(names), answer)


def _unguarded(statement: Statement) -> Sequence[Statement]:
    """Splits a set-up's `try` around imports into those imports, so that a library's names come without dslab's."""
    if statement.text.startswith("try:") and _USES_DSLAB.search(statement.text):
        match ast.parse(statement.text).body:
            case [ast.Try(body)] if all(isinstance(node, ast.Import | ast.ImportFrom) for node in body):
                return _statements("\n".join(map(ast.unparse, body)))
    return [statement]


def _modules(code: str, frame: str) -> dict[str, str]:
    """Returns `answer.py`, and `helpers.py` with copies of the course's functions that the answer calls."""
    if re.search(r"(?m)^\s*raise NotImplementedError", code):
        raise Refusal("Your answer still raises NotImplementedError. Finish it, and then run this cell again.")
    modules = re.findall(r"(?m)^\s*(?:from|import) +(\w+)", code)
    in_files = any(Path(f"{name}.py").is_file() or any(Path(name).glob("*.py")) for name in modules)
    if in_files or "get_ipython()" in code or "from dslab.programs " in code:
        raise Refusal("This cell can copy only an answer that is plain Python in this notebook, without files or `%`.")
    if _USES_DSLAB.search(frame):
        return {"answer.py": code}
    helpers: list[str] = []
    for imported in re.finditer(r"(?m)^from (dslab\S*) import (\w+)", code):
        value = getattr(import_module(imported[1]), imported[2], None)
        if inspect.isfunction(value) or inspect.isclass(value):
            source = _extract(_statements(inspect.getsource(sys.modules[value.__module__])), {imported[2]})
            if not _USES_DSLAB.search(source):
                helpers.append(source.removeprefix(_FUTURE) if helpers else source)
                code = code.replace(imported[0], f"from helpers import {imported[2]}")
    if used := _USES_DSLAB.search(code):
        raise Refusal(f"This program runs without dslab, so rewrite your answer not to need `{used[0].strip()}`.")
    return {"answer.py": code} | ({"helpers.py": "\n\n".join(helpers)} if helpers else {})


def _extract(statements: Sequence[Statement], wanted: set[str], whole: Sequence[int] = ()) -> str:
    """Returns a module with the statements at the places `whole`, and all that they and the `wanted` names need."""
    wanted = wanted.union(*(statements[at].reads for at in whole))
    kept = [statements[at] for at in sorted({*_needed(statements, wanted), *whole})]
    used = wanted.union(*(statement.reads for statement in kept))
    lines = [_FUTURE] if any(statement.text == _FUTURE for statement in statements) else []
    for statement in kept:
        node = ast.parse(statement.text).body[0]
        if isinstance(node, ast.Import | ast.ImportFrom):  # the set-up imports much that the answer does not use
            start = f"from {'.' * node.level}{node.module} " if isinstance(node, ast.ImportFrom) else ""
            aliases = [name for name in node.names if (name.asname or name.name).split(".")[0] in {*used, "*"}]
            lines += [line for name in aliases if (line := f"{start}import {ast.unparse(name)}") not in lines]
        else:
            lines.append(f"\n\n{statement.text}" if statement.late else statement.text)
    return "\n".join(lines).strip() + "\n"
