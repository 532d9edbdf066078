"""Finds the imports in a student's cell that the newer course's package cannot satisfy.

The package is read and never imported, because an update runs in the older edition, which still has the old names.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

from dslab.commands.setup.environment import ROOT
from dslab.release.files import Files, read

_DOCSTRING = re.compile(rb'(?s)\A""".*?"""')
_OLD_STEPS = re.compile(r"from dslab\.protocols import (\w+)_steps(?: as (\w+))?")


class Package:
    """The dslab that a course's notebooks will run with: the one among its `files`, or else the installed one."""

    def __init__(self, files: Files) -> None:
        self._files = files

    def _source(self, module: str) -> bytes | None:
        stem = module.replace(".", "/")
        for path in (f"{stem}/__init__.py", f"{stem}.py"):
            data = self._files.get(path) if "dslab/__init__.py" in self._files else read(ROOT / path)
            if data is not None:
                return _DOCSTRING.sub(b"", data)
        return None

    def _has(self, module: str, name: str) -> bool:
        """Tell whether a module may offer a name. Some load names from a table, so a mention is enough."""
        source = self._source(module)
        if source is None:
            return False
        if name == "*" or re.search(rf"\b{name}\b".encode(), source) or self._source(f"{module}.{name}") is not None:
            return True
        offered = [f"{module}.{one.decode()}" for one in re.findall(rb"(?m)^from \.(\w+) import \*", source)]
        return any(self._has(other, name) for other in (["dslab.protocols"] if module == "dslab" else offered))

    def gone_imports(self, tree: ast.AST) -> Iterator[str]:
        """Yield a statement for each name that the code imports from dslab in vain."""
        for node in ast.walk(tree):
            if isinstance(node, ast.Import):
                for alias in node.names:
                    if alias.name.startswith("dslab.") and self._source(alias.name) is None:
                        yield f"import {ast.unparse(alias)}"
            elif isinstance(node, ast.ImportFrom) and node.module and node.module.partition(".")[0] == "dslab":
                for alias in node.names:
                    if not self._has(node.module, alias.name):
                        yield f"from {node.module} import {ast.unparse(alias)}"

    def replacement(self, statement: str) -> str:
        """Return the import that replaces one of the first edition's `X_steps`, and "" for any other statement."""
        old = _OLD_STEPS.fullmatch(statement)
        if not old or self._source(f"dslab.protocols.{old[1]}.steps") is None:
            return ""
        return f"from dslab.protocols.{old[1]} import steps as {old[2] or f'{old[1]}_steps'}"
