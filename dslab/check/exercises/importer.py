"""Imports a student's modules from their text, in a notebook and in the sandbox. No cached bytecode is used."""

from __future__ import annotations

import io
import linecache
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import ModuleType
from typing import Any

from dslab.sim.identity import HELPER, parse_by_value
from dslab.sim.source_texts import keep_text

from .modules import NO_MODULES, Modules, module_name, top_level


class Importer:
    """A finder and loader for `sys.meta_path`."""

    def __init__(self) -> None:
        self.modules, self.folder = NO_MODULES, Path()
        self.paths: dict[str, str] = {}     # a file's name in tracebacks -> its path below the notebook's folder
        self._by_name: dict[str, str] = {}

    def serve(self, modules: Modules, folder: Path = Path()) -> None:
        """Forgets what was imported of the earlier modules and of these. The next `import` gets these."""
        packages = self.modules.packages | modules.packages
        for name in [name for name in list(sys.modules) if name.partition(".")[0] in packages]:
            del sys.modules[name]
        for file in self.paths:
            linecache.cache.pop(file, None)
        self.modules, self.folder = modules, folder
        self.paths = {str(folder / path): path for path in modules.files}
        self._by_name = {module_name(path): path for path in [*modules.files, *modules.problems]}
        if self not in sys.meta_path:
            sys.meta_path.insert(0, self)

    def loaded(self) -> dict[str, ModuleType]:
        """Returns the modules that have been imported, by path."""
        return {path: sys.modules[name] for name, path in self._by_name.items() if name in sys.modules}

    def owns(self, module: object) -> bool:
        """Whether the module of this name is the student's."""
        return top_level(str(module)) in self.modules.packages

    def find_spec(self, name: str, path: Sequence[str] | None = None, target: Any = None) -> ModuleSpec | None:
        file = self._by_name.get(name, "")
        if file in self.modules.problems:
            raise ImportError(self.modules.problems[file])
        if not file and not any(other.startswith(f"{name}.") for other in self._by_name):
            return None
        loader: Any = self
        spec = ModuleSpec(name, loader, origin=str(self.folder / file) if file else None)
        spec.has_location = bool(file)
        if not file or file.endswith("/__init__.py"):
            spec.submodule_search_locations = [str(self.folder.joinpath(*name.split(".")))]
        return spec

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        if path := self._by_name.get(module.__name__):
            file, text = str(self.folder / path), self.modules.files[path]
            linecache.cache[file] = (len(text), None, io.StringIO(text).readlines(), file)     # as for a cell
            keep_text(file, text)
            vars(module).update(HELPER)
            exec(compile(parse_by_value(text, file), file, "exec", dont_inherit=True), vars(module))


importer = Importer()
