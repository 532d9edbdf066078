"""In an answer's process: makes the course's solution of one exercise raise, by whatever name it is reached.

The function itself gets other code, so aliases and subclasses have it too, and nothing else becomes slower.

A place is "module:name", or "package:*" for every method of every server class in that package. The second kind
includes a server that was made by executing the package's text. Text that was pasted into a cell, or into a module
that is handed in, is the student's.
"""

from __future__ import annotations

import inspect
import sys
import threading
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import ExitStack
from functools import cache, partial
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType, FrameType, FunctionType, ModuleType
from typing import Any

from dslab.common.places import PACKAGE
from dslab.sim import Client, Node
from dslab.sim.frames import is_cell

from .importer import importer

MARK = b"ready solution: "  # begins a line in a server's log
_SAME_METHODS, _SHORTEST = 3, 100  # a class is the course's text if so many methods of so many bytes are the same
_compile = cache(compile)  # most methods have the same parameters


class ReadySolutionError(Exception):
    """An answer has called the ready solution of its own exercise."""


class Tripwire:
    """Watches some places, as `solution_places.py` names them.

    Args:
        tell: is called with a place that an answer has reached.
        offered: places of functions that may use a watched one.
        thread: the only one that is watched; None watches all.
    """

    def __init__(self, tell: Callable[[str], None], offered: Collection[str] = (), thread: int | None = None) -> None:
        self.tripped = 0  # how often
        self._tell, self._offered, self._thread = tell, offered, thread
        self._packages: list[str] = []
        self._undo = ExitStack()

    def watch(self, places: Sequence[str]) -> None:
        """Watches these in place of the earlier ones, also in a module that is loaded later or once more."""
        self._undo.close()
        self._packages = [place for place in places if place.endswith(":*")]
        if not places:
            return
        load = SourceFileLoader.exec_module

        def exec_module(loader: SourceFileLoader, module: ModuleType) -> None:
            load(loader, module)
            path = Path(loader.path).as_posix()
            for place in places:
                if path.endswith(f"/{place.partition(':')[0].replace('.', '/')}.py"):
                    self._arm(module, place)
            self._arm_servers(module)

        self._put(SourceFileLoader, "exec_module", exec_module)
        for place in places:
            if (module := sys.modules.get(place.partition(":")[0])) is not None:
                self._arm(module, place)
        for name, module in list(sys.modules.items()):
            if name.startswith("dslab.") and module is not None:
                self._arm_servers(module)
        self.look_for_executed_text()

    def look_for_executed_text(self) -> None:
        """Also watches the classes that were made of a watched package's text since `watch`."""
        for kind in {base for one in _below(Node) for base in one.__mro__} if self._packages else ():
            methods = [one for one in vars(kind).values() if type(one) is FunctionType and _is_executed_text(one)]
            for place in self._packages if len(methods) >= _SAME_METHODS else ():
                same = [one for one in methods if one.__code__.co_code in _instructions_in(place[:-2])]
                if len({one.__code__.co_code for one in same}) >= _SAME_METHODS:
                    for method in same:
                        self._arm_function(method, place)
                    break

    def _arm_servers(self, module: ModuleType) -> None:
        for place in self._packages:
            if f"{module.__name__}.".startswith(f"{place[:-2]}."):
                for kind in list(vars(module).values()):
                    is_server = isinstance(kind, type) and issubclass(kind, Node) and not issubclass(kind, Client)
                    for method in vars(kind).values() if is_server and kind.__module__ == module.__name__ else ():
                        self._arm_function(method, place)

    def _put(self, owner: Any, name: str, value: Any) -> None:
        is_own = isinstance(owner, FunctionType) or name in vars(owner)
        self._undo.callback(*((setattr, owner, name, getattr(owner, name)) if is_own else (delattr, owner, name)))
        setattr(owner, name, value)

    def _arm(self, module: ModuleType, place: str) -> None:
        *above, name = place.partition(":")[2].split(".")
        owner: Any = module
        for part in above:
            owner = getattr(owner, part, None)
        if name in getattr(owner, "_fields", ()):
            self._arm_field(owner, name, place)
            return
        self._arm_function(getattr(owner, name, None), place)

    def _arm_function(self, found: Any, place: str) -> None:
        function = inspect.unwrap(getattr(found, "fget", found))
        # From Python 3.14 on, reading a class's annotations calls a function in it, which is no solution.
        if isinstance(function, FunctionType) and function.__code__.co_name != "__annotate__":
            code = function.__code__
            real = FunctionType(code, function.__globals__, closure=function.__closure__)
            self._put(function, "__code__", _calling(partial(self._reached, place, real), code))

    def _arm_field(self, owner: Any, name: str, place: str) -> None:
        """Of a class, every instance is watched; of one named tuple, it and the copies that share the field's value."""
        kind, index = owner if isinstance(owner, type) else type(owner), owner._fields.index(name)

        def guarded(real: Callable[..., Any]) -> Callable[..., Any]:
            def method(one: tuple[Any, ...], *arguments: Any) -> Any:
                is_meant = owner is kind or tuple.__getitem__(one, index) is tuple.__getitem__(owner, index)
                return self._reached(place, real, one, *arguments) if is_meant else real(one, *arguments)
            return method

        self._put(kind, name, property(guarded(getattr(kind, name).__get__)))
        for way in ("__getitem__", "__iter__"):
            self._put(kind, way, guarded(getattr(kind, way)))

    def _reached(self, place: str, real: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
        is_watched = self._thread in (None, threading.get_ident())
        if not is_watched or _is_the_courses_own_call(sys._getframe(1), self._offered):
            return real(*arguments, **named)
        self.tripped += 1
        self._tell(place)
        raise ReadySolutionError(f"{place} is a ready-made solution to this exercise: write your own")


def _below(kind: type[Node]) -> Iterator[type]:
    for one in kind.__subclasses__():
        yield one
        yield from _below(one)


def _is_executed_text(function: FunctionType) -> bool:
    """Whether it comes neither from a cell, nor from an imported module of the course or of the hand-in."""
    file, module = function.__code__.co_filename, sys.modules.get(str(function.__globals__.get("__name__")))
    if getattr(module, "__dict__", None) is function.__globals__ and file == getattr(module, "__file__", None):
        return not function.__globals__["__name__"].startswith("dslab.") and file not in importer.paths
    return file == "<string>" or not is_cell(file)


@cache
def _instructions_in(package: str) -> frozenset[bytes]:
    """The bytecode of a package's longer methods. It holds no names, so it stays the same when they are replaced."""
    files = PACKAGE.joinpath(*package.split(".")[1:]).rglob("*.py") if ".protocols." in package else ()
    codes: list[Any] = [SourceFileLoader(package, str(file)).get_code(package) for file in files]
    for code in codes:
        codes += [one for one in code.co_consts if isinstance(one, CodeType)]
    return frozenset(code.co_code for code in codes if len(code.co_code) >= _SHORTEST)


def _is_the_courses_own_call(frame: FrameType | None, offered: Collection[str]) -> bool:
    """Whether a module of the course is being loaded, or an offered function runs, below the answer's last line."""
    while frame is not None and (module := str(frame.f_globals.get("__name__"))) != "__main__":
        name = frame.f_code.co_qualname
        if f"{module}:{name}" in offered or (name == "<module>" and module.startswith("dslab.")):
            return True
        frame = frame.f_back
    return False


def _calling(hook: Callable[..., Any], like: CodeType) -> CodeType:
    """Code with the parameters, free variables and name of `like`, which hands all its arguments to `hook`."""
    names, rest, named = inspect.getargs(like)
    first, keywords = names[: like.co_argcount], names[like.co_argcount :]
    last = [f"**{named}"] if named else []
    takes = [*first, *([f"*{rest or ''}"] if rest or keywords else []), *keywords, *last]
    gives = [*first, *([f"*{rest}"] if rest else []), *(f"{one}={one}" for one in keywords), *last]
    free = ", ".join(like.co_freevars)
    code = _compile(f"def outer({free}):\n def inner({', '.join(takes)}):\n  {f'nonlocal {free}; ' * bool(free)}"
                    f"return 'hook'.__call__({', '.join(gives)})", "", "exec")
    for _ in ("outer", "inner"):
        code = next(one for one in code.co_consts if isinstance(one, CodeType))
    return code.replace(co_consts=tuple(hook if one == "hook" else one for one in code.co_consts),
                        co_filename=like.co_filename,
                        co_name=like.co_name, co_qualname=like.co_qualname, co_firstlineno=like.co_firstlineno)
