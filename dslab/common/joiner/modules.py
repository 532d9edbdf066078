"""Reads what one JavaScript module imports, declares and exports."""

from __future__ import annotations

import os
import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

from dslab.common.joiner.scanner import Source, blank_literals, blank_nested

_NAME = r"[\w$]+"
_TOKEN = re.compile(r"\s*+([\w$]+|\"+|\S|\Z)")
_IMPORT = re.compile(r'import\s*(?:\{(?P<names>[^}"]*)\}\s*from\s*)?(?P<path>"++)(?!\s*with\b);?\n?')
_IMPORTED_NAME = re.compile(rf"({_NAME})(?:\s+as\s+({_NAME}))?")
_EXPORT = re.compile(r"export\s+(?=(?:async|function|class|const|let)\b)")
_EXPORT_LIST = re.compile(rf"export\s*\{{((?:\s*{_NAME}\s*,)*\s*(?:{_NAME}\s*)?)\}}(?!\s*from\b);?\n?")
_FUNCTION_OR_CLASS = re.compile(rf"(?:(?:async\s+)?function[\s*]+|class\s+)({_NAME})")
_NEXT_STATEMENT = re.compile(r"\n(?:import|export|const|let|function|async function|class)\s")
_BINDING = re.compile(rf"\s*({_NAME}|\{{ *\}}|\[ *\])")
_FLAT_PATTERN = re.compile(r"[\w$\s,:.]*")
_OWN_ADDRESS = re.compile(r"""import(?<![\w$.]import)(?:\.meta\b|\(\s*["'`]\.)""")
_TYPE_IMPORT = re.compile(r"/\*\* @import [^*]*\*/\n")


class Import(NamedTuple):
    """An import statement. `names` maps each local name to the exported one."""

    path: Path
    names: dict[str, str]
    offset: int


class Module:
    """One file, as the joiner needs it.

    Attributes:
        names: what it declares at its top level, each with its offset.
        variables: those of the names that `let` declares.
        code: its text without imports and exports.
    """

    def __init__(self, source: Source) -> None:
        self.source = source
        self.imports: list[Import] = []
        self.names: dict[str, int] = {}
        self.variables: set[str] = set()
        self.exports: set[str] = set()
        self._cuts: list[tuple[int, int]] = []
        self._bare = blank_literals(source)
        self._top_level = blank_nested(source, self._bare)
        self._refuse_own_address()
        self._read_statements()
        self.code = self._cut_code()

    def _refuse_own_address(self) -> None:
        for found in _OWN_ADDRESS.finditer(self.source.text):
            if self._bare.startswith("import", found.start()):
                problem = "a bundled file has no URL for `import.meta` or `import()`. Use an import statement."
                raise self.source.error(found.start(), problem)

    def _read_statements(self) -> None:
        previous, in_async = ";", False
        for token in _TOKEN.finditer(self._top_level):
            word, start = token[1], token.start(1)
            declared = []
            match word if previous != "." else "":
                case "import" if not self._bare.startswith("import(", start):
                    self._read_import(start)
                case "export":
                    self._read_export(start)
                case "const" | "let":
                    declared = self._read_bindings(word, token.end())
                case "async" | "function" | "class" if previous not in ("async", "new", *"=>?:,|&"):
                    if declaration := _FUNCTION_OR_CLASS.match(self._top_level, start):
                        self.names[declaration[1]] = start
                        declared = [declaration[1]]
                case "var":
                    raise self.source.error(start, "`var` cannot be bundled. Use `const` or `let`.")
                case "await" if not in_async:
                    raise self.source.error(start, "a top-level `await` cannot be bundled. Move it into a function.")
            if previous == "export":
                self.exports.update(declared)
            if word in ("async", "function", ";"):
                in_async = word == "async"
            previous = word

    def _read_import(self, start: int) -> None:
        statement = _IMPORT.match(self._bare, start)
        if not statement:
            raise self.source.error(start, 'this import cannot be bundled. Write `import { name } from "./file.js";`.')
        target = self.source.text[statement.start("path") + 1 : statement.end("path") - 1]
        if not (target.startswith(("./", "../")) and target.endswith(".js")):
            raise self.source.error(start, f'"{target}" cannot be bundled. Use a relative path, such as "./file.js".')
        names = {alias or name: name for name, alias in _IMPORTED_NAME.findall(statement["names"] or "")}
        self.imports.append(Import(_neighbour(self.source.path.parent, target), names, start))
        self._cuts.append(statement.span())

    def _read_export(self, start: int) -> None:
        if statement := _EXPORT_LIST.match(self._bare, start):
            for name in re.findall(_NAME, statement[1]):
                if name not in self.names:
                    raise self.source.error(start, f"`{name}` is not declared above. Export it where it is declared.")
                self.exports.add(name)
        elif not (statement := _EXPORT.match(self._bare, start)):
            raise self.source.error(start, "this export cannot be bundled. Write `export` before a named declaration.")
        self._cuts.append(statement.span())

    def _read_bindings(self, keyword: str, start: int) -> list[str]:
        """Record and return the names of a `const` or `let` whose keyword ends at `start`."""
        end = self._top_level.find(";", start)
        if end < 0 or _NEXT_STATEMENT.search(self._top_level, start, end):
            raise self.source.error(start, "the end of this declaration is unclear. End it with a semicolon.")
        declared: dict[str, int] = {}
        for declarator in self._top_level[start:end].split(","):
            binding = _BINDING.match(self._top_level, start)
            if not binding:
                raise self.source.error(start, "this declaration has no name. Correct its syntax.")
            pattern = self._bare[binding.start(1) : binding.end(1)]
            if not _FLAT_PATTERN.fullmatch(pattern[1:-1]):
                raise self.source.error(
                    start, "a pattern with defaults or nesting cannot be bundled. Split it into separate declarations."
                )
            for name in re.findall(r"[\w$]++(?!\s*:)", pattern):
                declared[name] = binding.start(1)
            start += len(declarator) + 1
        self.names |= declared
        if keyword == "let":
            self.variables.update(declared)
        return list(declared)

    def _cut_code(self) -> str:
        text, position, pieces = self.source.text, 0, []
        comments = [found.span() for found in _TYPE_IMPORT.finditer(text) if self._bare[found.start()] == " "]
        for start, end in sorted(self._cuts + comments):
            pieces.append(text[position:start])
            position = max(position, end)
        code = "".join([*pieces, text[position:]]).rstrip() + "\n"
        if not self._top_level.rstrip().endswith(";"):
            code += ";\n"  # or a bracket that begins the next file would continue the last statement
        return code


@cache
def _neighbour(folder: Path, relative: str) -> Path:
    return Path(os.path.normpath(folder / relative))


@cache
def read_module(path: Path) -> Module:
    """Read a file, once in a process."""
    return Module(Source(path, path.read_text("utf-8-sig")))
