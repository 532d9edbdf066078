"""Runs a team's Python files from their text, so that the sandbox needs no view of the team's folder."""

from __future__ import annotations

import builtins
import linecache
import marshal
import sys
import warnings
from collections.abc import Mapping
from contextlib import suppress
from importlib.util import find_spec, resolve_name
from types import CodeType, ModuleType
from typing import Any, cast

from dslab.project.inheritance import note_bases
from dslab.sim import DslabError, Node
from dslab.sim.message import Message, message
from dslab.sim.set_order import adopt_reading, read_ahead

_precompiled = marshal.dumps({})


def _is_installed(name: str) -> bool:
    """As in Python, a folder without __init__.py does not hide a module of its name."""
    found = find_spec(name)
    return found is not None and found.origin is not None


def _packages_in(texts: Mapping[str, str]) -> set[str]:
    return {name.rsplit(".", up)[0] for name in texts for up in range(1, name.count(".") + 1)}


def _file_of(name: str, packages: set[str]) -> str:
    path = name.replace(".", "/")
    return f"<{path}/__init__.py>" if name in packages else f"<{path}.py>"


def precompile(texts: Mapping[str, str]) -> bytes:
    """Compiles the modules for `keep_precompiled`, and runs none of them."""
    compiled, packages = {}, _packages_in(texts)
    for name, text in texts.items():
        file = _file_of(name, packages)
        with suppress(SyntaxError), warnings.catch_warnings(action="error"):  # `load` reports both, where they matter
            compiled[text, file] = marshal.dumps((_compiled(text, file), read_ahead(text, file)))
    return marshal.dumps(compiled)


def keep_precompiled(compiled: bytes) -> None:
    """Lets the processes that are forked from this one `load` quickly. Only they open the bytes."""
    global _precompiled
    _precompiled = compiled
    for size in range(10):  # messages with equally many fields share the compiling of their constructors
        message(type("Sample", (), {"__annotations__": {f"field{place}": object for place in range(size)}}))


def _compiled(text: str, file: str) -> CodeType:
    if packed := marshal.loads(_precompiled).get((text, file)):
        code, reading = marshal.loads(packed)
        adopt_reading(text, file, reading)
        return cast(CodeType, code)
    return compile(text, file, "exec", dont_inherit=True)


def load(texts: Mapping[str, str]) -> dict[str, Any]:
    """Imports the module "service"; returns its `Server`, and every message class of the team's by its name.

    A package's text is that of its __init__.py, if it has one. The modules find each other, and nothing
    else finds them.

    Raises:
        DslabError: there is no such server, or two messages have one name.
    """
    modules: dict[str, ModuleType] = {}
    packages = _packages_in(texts)

    def module_of(name: str) -> ModuleType:
        if name not in texts and name not in packages:
            raise ModuleNotFoundError(f"No module named {name!r}")
        above, _, last = name.rpartition(".")
        parent = module_of(above) if above else None
        if name not in modules:
            module = modules[name] = sys.modules[f"team_{name}"] = ModuleType(f"team_{name}")  # dataclasses look there
            vars(module)["__builtins__"] = vars(builtins) | {"__import__": own_import}
            text, file = texts.get(name, ""), _file_of(name, packages)
            linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
            exec(_compiled(text, file), vars(module))
            if parent:
                setattr(parent, last, module)
        return modules[name]

    def own_import(name: str, names: Any = None, _: Any = None, fromlist: Any = (), level: int = 0) -> Any:
        if level:
            here = names["__name__"].removeprefix("team_")
            if not (package := here if here in packages else here.rpartition(".")[0]):
                absolute = f"from {name} import" if name else "import"
                raise ImportError(f"{here}.py is not in a package, so write `{absolute} {', '.join(fromlist)}`")
            name = resolve_name("." * level + name, package)
        top = name.partition(".")[0]
        if top not in texts and (top not in packages or _is_installed(top)):
            return builtins.__import__(name, names, None, fromlist)
        module = module_of(name)
        for one in fromlist or ():
            if not hasattr(module, one) and (f"{name}.{one}" in texts or f"{name}.{one}" in packages):
                setattr(module, one, module_of(f"{name}.{one}"))
        return module if fromlist else modules[top]

    server = getattr(own_import("service"), "Server", None)
    if not (isinstance(server, type) and issubclass(server, Node)):
        raise DslabError("service.py needs a class `Server` that inherits from Node")
    found: dict[str, Any] = {"Server": note_bases(server)}
    for value in (value for module in modules.values() for value in vars(module).values()):
        is_own = isinstance(value, type) and issubclass(value, Message) and value.__module__.startswith("team_")
        if is_own and found.setdefault(value.__name__, value) is not value:
            raise DslabError(f"two classes are called {value.__name__}; rename one")
    return found
