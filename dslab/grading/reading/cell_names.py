"""What the text of a cell defines and imports, read off its syntax."""

from __future__ import annotations

import ast
import symtable
import sys
import types
from functools import lru_cache

from dslab.check.exercises.modules import written_file
from dslab.common.magics import plain_python
from dslab.grading.reading.program_cells import program_cell


def _parsed(text: str) -> tuple[str, ast.Module] | None:
    if program := program_cell(text):
        text = f"{program.name} = ..." if program.name.isidentifier() else ""
    elif written_file(text):  # an answer that writes a module stands for what the module defines
        text = text.replace("%%", "#", 1)
    plain = plain_python(text)
    try:
        return plain, ast.parse(plain)
    except (SyntaxError, ValueError, RecursionError):
        return None


@lru_cache(maxsize=1024)
def defined_names(text: str) -> tuple[str, ...]:
    """The names that a cell defines at its top level, other than by importing; in the order of the alphabet."""
    parsed = _parsed(text)
    if parsed is None:
        return ()
    symbols = symtable.symtable(parsed[0], "<cell>", "exec").get_symbols()
    return tuple(sorted(one.get_name() for one in symbols if one.is_assigned() or one.is_namespace()))


@lru_cache(maxsize=1024)
def import_statements(text: str) -> tuple[str, ...]:
    """The import statements at the top level of a cell, each on a line of its own."""
    parsed = _parsed(text)
    found = parsed[1].body if parsed else []
    return tuple(ast.unparse(one) for one in found if isinstance(one, ast.Import | ast.ImportFrom))


@lru_cache(maxsize=1024)
def optional_imports(text: str) -> tuple[str, ...]:
    """The import statements that a cell attempts in a `try` block at its top level."""
    parsed = _parsed(text)
    if parsed is None:
        return ()
    _, module = parsed
    attempted = []
    for statement in module.body:
        if isinstance(statement, ast.Try):
            attempted += statement.body
    imports = [statement for statement in attempted if isinstance(statement, ast.Import | ast.ImportFrom)]
    return tuple(map(ast.unparse, imports))


def imports_no_library(statement: str) -> bool:
    """Whether an import statement names only dslab and modules that come with Python."""
    one = ast.parse(statement).body[0]
    modules = [name.name for name in one.names] if isinstance(one, ast.Import) else [getattr(one, "module", "") or ""]
    return all(module.partition(".")[0] == "dslab" or module in sys.stdlib_module_names for module in modules)


@lru_cache(maxsize=1024)
def defined_classes(text: str) -> tuple[str, ...]:
    """The names that a cell defines at its top level by `class`."""
    parsed = _parsed(text)
    return tuple(one.name for one in (parsed[1].body if parsed else []) if isinstance(one, ast.ClassDef))


@lru_cache(maxsize=1024)
def function_code(text: str, name: str, file: str, method: str = "") -> types.CodeType | None:
    """The code of the function, or of a method of the class, that a cell defines last by this name; None without."""
    parsed = _parsed(text)
    found = next((one for one in reversed(parsed[1].body if parsed else []) if name in _defined_by(one)), None)
    if method and isinstance(found, ast.ClassDef):
        name, found = method, next((one for one in reversed(found.body) if method in _defined_by(one)), None)
    if found is None:
        return None
    try:
        parts = compile(ast.Module([found], []), file, "exec", dont_inherit=True).co_consts
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    codes = [part for part in parts if isinstance(part, types.CodeType) and part.co_name in (name, "<lambda>")]
    return codes[-1] if codes else None


def _defined_by(statement: ast.stmt) -> list[str]:
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return [statement.name]
    if isinstance(statement, ast.Assign) and isinstance(statement.value, ast.Lambda):
        return [target.id for target in statement.targets if isinstance(target, ast.Name)]
    return []
