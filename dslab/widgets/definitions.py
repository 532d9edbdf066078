"""What "copy as code" needs in a new notebook: an expression for the system, and the definitions of its names."""

from __future__ import annotations

import ast
import builtins
import re
import sys
import warnings
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from typing import NamedTuple

from dslab.check.grading_mode import is_grading
from dslab.sim import System
from dslab.sim.source_code import call_as_code
from dslab.sim.system import MOST_WRITTEN

from .notebook.needed import Cell

_UNWRITTEN = re.compile(r"^system\b")


class Statement(NamedTuple):
    """A statement of a cell; `late` if it is a class or function, which may use names that are defined after it."""

    text: str
    binds: set[str]
    reads: set[str]
    changes: str
    late: bool


def system_as_code(system: System) -> tuple[str, str]:
    """An expression that makes a system again, and the imports that it needs."""
    if not _UNWRITTEN.match(system.code):
        return system.code, system.import_lines
    written = _written_out(system)
    if written:
        return written[0] + ".stepped()" * system.by_hand, written[1]
    # With a lambda in it, for example, only the statement that made it can make it again.
    named = {name: one for name, one in vars(sys.modules["__main__"]).items() if type(one) is System and name[0] != "_"}
    for name, one in named.items():
        if one is system or system.code == f"{one.code}.stepped()" and one.always is system.always \
                and one.classes is system.classes:
            return name + ".stepped()" * (one is not system), ""
    return system.code, system.import_lines


def _written_out(system: System) -> tuple[str, str] | None:
    classes = {node: system.classes[node] for node in system.servers}
    first = classes[system.servers[0]]
    alike = not system.topology and list(classes.items()) == [(f"n{at + 1}", first) for at in range(len(classes))]
    numbered = system.clients == [f"c{at + 1}" for at in range(len(system.clients))]
    if type(system) is not System or not numbered or not (alike or len(classes) <= MOST_WRITTEN):
        return None
    usual = System(first, 1)
    given = {
        "nodes": alike and len(classes), "clients": len(system.clients),
        "client": system.clients and system.classes["c1"],
        "network": system.network != usual.network and system.network, "disk": system.disk, "options": system.options,
        "always": list(system.always), "eventually": list(system.eventually), "absent": list(system.absent),
        "name": system.name != usual.name and system.name, "topology": system.topology,
        "after_faults": list(system.after_faults), "patience": system.patience != usual.patience and system.patience,
    }
    given = {key: value for key, value in given.items() if value}
    return call_as_code(System, first if alike else classes, **given, tolerates=system._tolerates)


def definitions(code: str, warn_of_copies: bool = True) -> str:
    """The statements that have defined the free names of some code in this kernel, in the order in which they ran."""
    wanted = Cell(code).names()[1] - set(vars(builtins))
    shell = sys.modules["IPython"].get_ipython() if wanted and not is_grading() else None
    history = getattr(shell, "history_manager", None)
    ran = [one for cell in (history.input_hist_parsed if history else ()) for one in _statements(cell)]
    missing = sorted(wanted - {name for one in ran for name in one.binds})
    lines = [f"# First define {', '.join(missing)} as in the code that created this lab."] if missing else []
    needed = _needed(ran, wanted)
    for name in sorted(wanted & {name for at in needed if warn_of_copies and ran[at].late for name in ran[at].binds}):
        lines += [f'if "{name}" in globals():',
                  f'    print("This cell replaces {name} with a copy. If you have edited it, run its cell again.")']
    lines += [f"\n{ran[at].text}\n" if ran[at].late else ran[at].text for at in needed]
    return "\n".join(lines).strip()


def _needed(ran: Sequence[Statement], wanted: set[str]) -> list[int]:
    kept: set[int] = set()
    waiting = [(name, len(ran)) for name in wanted]
    while waiting:
        for at in set(_giving(ran, *waiting.pop())) - kept:
            kept.add(at)
            waiting += [(name, end) for name in ran[at].reads for end in (at, len(ran) if ran[at].late else at)]
    return sorted(kept)


def _giving(ran: Sequence[Statement], name: str, end: int) -> Iterator[int]:
    """The last statement before `end` that binds a name, and those after it that change its value."""
    start = next((at for at in reversed(range(end)) if name in ran[at].binds), end)
    return (at for at in range(start, end) if at == start or ran[at].changes == name)


@lru_cache(maxsize=1024)
def _statements(cell: str) -> tuple[Statement, ...]:
    found = []
    with suppress(SyntaxError, ValueError), warnings.catch_warnings(action="ignore"):   # the cell has shown them
        for node in ast.parse(cell).body:
            if program := _program(node):
                found.append(program)
                continue
            decorators = "".join(f"@{ast.unparse(one)}\n" for one in getattr(node, "decorator_list", ()))
            text = decorators + (ast.get_source_segment(cell, node) or "")
            binds, reads = Cell(text).names()
            binds |= _starred(node)
            late = isinstance(node, ast.ClassDef | ast.FunctionDef)
            early = getattr(node, "bases", []) if late else [node] * isinstance(node, ast.Assign | ast.AugAssign)
            reads |= binds & {one.id for part in early for one in ast.walk(part) if isinstance(one, ast.Name)
                              and (isinstance(one.ctx, ast.Load) or isinstance(node, ast.AugAssign))}
            found.append(Statement(text, binds, reads, _changed(node), late))
    return tuple(found)


def _program(node: ast.stmt) -> Statement | None:
    """A cell `%%program gossip.go`, which defines `gossip`, as a statement that can stand among others."""
    match node:
        case ast.Expr(ast.Call(ast.Attribute(attr="run_cell_magic"),
                               [ast.Constant("program"), ast.Constant(str(file)), ast.Constant(str(text))])):
            quote = next((quote for quote in ('"""', "'''") if quote not in text and text.endswith("\n")), "")
            written = f"r{quote}{text}{quote}" if quote else repr(text)
            return Statement(f'get_ipython().run_cell_magic("program", {file!r}, {written})',
                             {file.strip().rpartition(".")[0].replace("-", "_")}, set(), "", True)
    return None


def _starred(node: ast.stmt) -> set[str]:
    """The names that `from module import *` has bound."""
    if not isinstance(node, ast.ImportFrom) or node.names[0].name != "*":
        return set()
    module = sys.modules.get(node.module or "")
    return set(getattr(module, "__all__", (name for name in dir(module) if name[0] != "_")))


def _changed(node: ast.stmt) -> str:
    """`Server` for `Server.wait = 5`, and `waits` for `waits["n1"] = 5`."""
    target = node.targets[0] if isinstance(node, ast.Assign) else None
    return ast.unparse(target.value) if isinstance(target, ast.Attribute | ast.Subscript) else ""
