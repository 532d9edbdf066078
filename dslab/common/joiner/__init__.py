"""Joins JavaScript modules into one script, without Node.js. See dslab/docs/javascript.md.

With a bundler such as esbuild, every student would need an 11 MB program, which the browser site cannot run, and each
lab would repeat the code that all labs share.

A widget is one text, and a page that is opened as a file may not import modules. So the files are put end to end in
one scope, without their imports and exports. What cannot work that way raises `JoinError`, with file and line.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from dslab.common.joiner.modules import Import, Module, read_module
from dslab.common.joiner.scanner import JoinError

__all__ = ["JoinError", "classic_script", "import_order", "join", "join_files"]


def join(*entries: Path) -> str:
    """Return the code of these files and all that they import. Code that follows it can use their top-level names."""
    return join_files(import_order(entries))


def classic_script(code: str) -> str:
    """Wrap joined code for a script element that is no module, so that it is strict and makes no globals."""
    return f'(() => {{"use strict";\n{code}}})();\n'


def import_order(entries: Iterable[Path]) -> list[Path]:
    """Return these files and all that they import, in the order in which a browser would run them."""
    ordered: dict[Path, None] = {}

    def visit(path: Path, importers: tuple[Path, ...]) -> None:
        module = read_module(path)
        for statement in module.imports:
            if statement.path in ordered:
                continue
            if statement.path in importers:
                problem = f"importing {statement.path.name} creates a cycle. Move what both files need into a third."
                raise module.source.error(statement.offset, problem)
            if not statement.path.is_file():
                raise module.source.error(statement.offset, f"there is no file {statement.path}. Correct the import.")
            visit(statement.path, (*importers, path))
        ordered[path] = None

    for entry in entries:
        visit(entry, ())
    return list(ordered)


def join_files(files: Iterable[Path], after: Sequence[Path] = ()) -> str:
    """Return the code of exactly these files, to continue a script that has the files `after` already."""
    scope = _Scope()
    code = {path: scope.add(read_module(path)) for path in dict.fromkeys([*after, *files])}
    return "\n".join(list(code.values())[len(after) :])


class _Scope:
    """The top-level names of one script."""

    def __init__(self) -> None:
        self._declared: dict[str, tuple[Module, int]] = {}
        self._aliases: set[tuple[str, str]] = set()

    def add(self, module: Module) -> str:
        """Declare a module's names, and return its code with a constant for each name that it imports with `as`."""
        constants = []
        for statement in module.imports:
            _check_import(module, statement)
            for local, exported in statement.names.items():
                if local != exported and (local, exported) not in self._aliases:
                    self._declare(local, module, statement.offset)
                    self._aliases.add((local, exported))
                    constants.append(f"const {local} = {exported};\n")
        for name, offset in module.names.items():
            self._declare(name, module, offset)
        return "".join(constants) + module.code

    def _declare(self, name: str, module: Module, offset: int) -> None:
        if name in self._declared:
            other, other_offset = self._declared[name]
            problem = f"`{name}` is also declared at {other.source.place(other_offset)}."
            raise module.source.error(offset, f"{problem} Joined files share one scope, so rename one of the two.")
        self._declared[name] = (module, offset)


def _check_import(module: Module, statement: Import) -> None:
    exporter = read_module(statement.path)
    for local, exported in statement.names.items():
        if exported not in exporter.exports:
            problem = f"{statement.path.name} does not export `{exported}`. Export it, or correct the import."
            raise module.source.error(statement.offset, problem)
        if local != exported and exported in exporter.variables:
            problem = f"`{exported}` can change, but `{local}` would keep its initial value. Import it without `as`."
            raise module.source.error(statement.offset, problem)
