"""What a cell needs that is run in a kernel that does not know its names: the cells above that give them.

JupyterLab asks for it before it runs a cell that shows a saved lab; see `labextensions/dslab/saved.js`.
"""

from __future__ import annotations

import ast
import builtins
import json
import re
from collections.abc import Callable, Iterator
from symtable import SymbolTable, symtable
from typing import Any, NamedTuple

# A cell `%%program gossip.go` defines `gossip`; it is matched as it is typed and as IPython rewrites it.
_PROGRAM = re.compile(r"\s*(?:%%program +|get_ipython\(\)\.run_cell_magic\('program', ')([\w-]+)\.")


class Cell(NamedTuple):
    """A code cell.

    Attributes:
        source: Python.
        trusted: whoever clicks has run it before; of any other cell only the course's imports are taken.
    """

    source: str
    trusted: bool = True

    def names(self) -> tuple[set[str], set[str]]:
        """The names that it binds, and those that it takes from elsewhere; none if it is not Python."""
        if program := _PROGRAM.match(self.source):
            return {program[1].replace("-", "_")}, set()
        try:
            table = symtable(self.source, "cell", "exec")
        except (SyntaxError, ValueError):
            return set(), set()
        bound = {s.get_name() for s in table.get_symbols() if s.is_assigned() or s.is_imported()}
        return bound, set(_read(table)) - bound

    def harmless(self) -> str:
        """What of it may run unasked."""
        if self.trusted:
            return self.source
        return "\n".join(ast.unparse(line) for line in ast.parse(self.source).body if _of_the_course(line))


def _read(table: SymbolTable) -> Iterator[str]:
    """The names that a scope and those inside it look up in the notebook."""
    top = table.get_type() == "module"
    yield from (s.get_name() for s in table.get_symbols() if s.is_referenced() and (top or s.is_global()))
    for inner in table.get_children():
        yield from _read(inner)


def _of_the_course(line: ast.stmt) -> bool:
    names = [line.module or ""] if isinstance(line, ast.ImportFrom) and not line.level else []
    names += [name.name for name in line.names] if isinstance(line, ast.Import) else []
    return bool(names) and all(name.partition(".")[0] == "dslab" for name in names)


def run_needed(cells: list[Cell], known: Callable[[str], bool], run: Callable[[str], Any]) -> None:
    """Runs what the last cell needs of those above it, and what those need, each at most once.

    Args:
        cells: the notebook's code down to the cell that is about to run.
        known: whether the kernel has a name.
        run: runs a cell.
    """
    names, done = [cell.names() for cell in cells], set()

    def supply(here: int) -> None:
        for name in sorted(names[here][1]):
            giving = [i for i in range(here) if name in names[i][0]]
            if giving and giving[-1] not in done and not known(name):
                done.add(giving[-1])
                supply(giving[-1])
                run(cells[giving[-1]].harmless())

    supply(len(cells) - 1)


def before(cells: str) -> None:
    """Does so in this kernel and shows nothing of it; a cell that fails leaves its names unknown.

    Args:
        cells: JSON, a list of [source, trusted].
    """
    from IPython import get_ipython
    from IPython.utils.capture import capture_output

    shell = get_ipython()
    code = [Cell(shell.transform_cell(source), bool(trusted)) for source, trusted in json.loads(cells)]

    def run(source: str) -> None:
        with capture_output():
            shell.run_cell(source, store_history=False, silent=True)

    run_needed(code, lambda name: name in shell.user_ns or hasattr(builtins, name), run)
