"""A lecturer's own service: one Python file with the functions `command` and `apply`. docs/project.md shows one."""

from __future__ import annotations

import hashlib
import inspect
import json
import keyword
import re
import sys
import traceback
from collections.abc import Callable, Iterable
from pathlib import Path
from random import Random
from types import ModuleType
from typing import Any

from dslab.project.briefs import BRIEFS, READ, Brief
from dslab.project.faults import PUBLISHED, RUSH
from dslab.project.files import ProjectError
from dslab.project.guarantees import FLOOR, OPTIONAL, broken_in
from dslab.project.keyed import Keyed
from dslab.project.reference import Reference, serving
from dslab.project.runs import simulated
from dslab.sim import ClientReply, ClientRequest, DeterminismError, Node

_OFFERED = ("client", "number", "now", "random", "seen")  # to `command`, which takes those that it names


class ServiceFileError(ProjectError):
    """A lecturer's file is at fault, and no team. The text begins with the file's name."""


class FromFile(Keyed):
    """The service of a file. All that goes wrong in it names the file and the line.

    Attributes:
        text: of the file, which a new project gets as a helper file.
    """

    def __init__(self, path: Path, text: str | None = None) -> None:
        self.name, self._file = path.stem, str(path)
        if path.suffix != ".py" or not self.name.isidentifier() or keyword.iskeyword(self.name):
            raise self.error("teams import the service by its file name, so use an importable name such as auction.py")
        if self.name in (*BRIEFS, "service", "dslab", "my_raft", *sys.stdlib_module_names):
            raise self.error(f"a service or module called {self.name} already exists; rename the file")
        try:
            self.text = path.read_text("utf-8-sig") if text is None else text
        except OSError as error:
            raise self.error(f"it can't be read ({error.strerror}); pass the path of the service file") from None
        except UnicodeDecodeError:
            raise self.error("it can't be read; save it as UTF-8 text") from None
        self.version = hashlib.sha256(self.text.encode()).hexdigest()
        module = sys.modules[f"service_{self.name}"] = ModuleType(f"service_{self.name}")  # dataclasses look there
        self._call("loading it", lambda: exec(compile(self.text, self._file, "exec", dont_inherit=True), vars(module)))
        self._command, self._their_apply = (self._function(module, name) for name in ("command", "apply"))
        self._wanted = tuple(inspect.signature(self._command).parameters)
        if unknown := [name for name in self._wanted if name not in _OFFERED]:
            raise self.error(f"`command` has an unknown parameter, {unknown[0]}; it may take any of "
                             f"{', '.join(_OFFERED)}", "command")
        try:
            inspect.signature(self._their_apply).bind(None, "", "")
        except TypeError:
            raise self.error("`apply` must take three arguments: value, client and command", "apply") from None
        super().__init__(self._checked_apply)

    def __reduce__(self) -> tuple[type[FromFile], tuple[Path, str]]:
        return FromFile, (Path(self._file), self.text)

    def _function(self, module: ModuleType, name: str) -> Callable[..., Any]:
        if not inspect.isfunction(function := getattr(module, name, None)):
            raise self.error("it needs the functions `command(now, random)` and `apply(value, client, command)`, but "
                             f"`{name}` is missing")
        return function

    def error(self, why: str, function: str = "", line: int | None = None) -> ServiceFileError:
        """About the file, one of its two functions, or a line."""
        if function:
            line = (self._command if function == "command" else self._their_apply).__code__.co_firstlineno
        return ServiceFileError(f"{self._file}{f', line {line}' if line else ''}: {' '.join(why.splitlines())}")

    def raise_own(self, error: str) -> None:
        if own := re.search(rf"{re.escape(self._file)}(, line \d+)?: (`command`|apply\().*", error):
            raise ServiceFileError(own[0])

    def _call(self, what: str, function: Callable[[], Any]) -> Any:
        try:
            return function()
        except (Exception, SystemExit) as error:
            lines = [line for frame, line in traceback.walk_tb(error.__traceback__)
                     if frame.f_code.co_filename == self._file]
            line = lines[-1] if lines else getattr(error, "lineno", None)
            if isinstance(error, DeterminismError):  # its own advice is for a Node
                raise self.error(f"{what} must depend only on its arguments; `command` can take `random` and `now`",
                                 line=line) from None
            why = error.msg if isinstance(error, SyntaxError) else error
            raise self.error(f"{what} raised {type(error).__name__}: {why}", line=line) from None

    def command(self, client: str, number: int, now: float, random: Random, seen: Any) -> str:
        offered = dict(zip(_OFFERED, (client, number, now, random, seen if isinstance(seen, dict) else {})))
        command = self._call("`command`", lambda: self._command(**{name: offered[name] for name in self._wanted}))
        if not isinstance(command, str) or len(command.split()) < 2 or command.split()[0] == READ:
            raise self.error(f'`command` returns {command!r:.100}; return a verb other than "read", a key and any '
                             'further words, as in "bid lot3 40"', "command")
        return command

    def _checked_apply(self, value: Any, client: str, command: str) -> tuple[Any, Any]:
        call = f"apply({value!r:.100}, {client!r}, {command!r})"
        pair = self._call(call, lambda: self._their_apply(value, client, command))
        if not (isinstance(pair, tuple) and len(pair) == 2):
            raise self.error(f"{call} returns {pair!r:.100}; return the key's next value and the answer", "apply")
        if not _is_plain(list(pair)):
            raise self.error(f"{call} returns {pair!r:.100}; use only None, True, False, numbers, strings, lists, and "
                             "dicts with string keys", "apply")
        return pair


def _is_plain(value: Any) -> bool:
    try:
        return bool(json.loads(json.dumps(value, allow_nan=False)) == value)
    except (TypeError, ValueError):
        return False


class _Alone(Node):
    """Answers from its own memory, as the skeleton does."""

    brief: Brief

    def on_start(self) -> None:
        self.state: dict[str, Any] = {}

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        self.send(sender, ClientReply(m.number, True, self.brief.run(self.state, sender, str(m.command))))


def _try(service: FromFile) -> None:
    """The reference design must keep all that it can, and servers that never talk must not."""
    state: dict[str, Any] = {}
    random = Random(1)
    for number in range(1, 31):  # outside a simulation, whose errors would speak of nodes
        client, now = f"c{number % 3 + 1}", 100.0 * number
        service.run(state, client, service.command(client, number, now, random, service.run(state, client, READ)))
    for scenario in (*PUBLISHED, RUSH):
        service.raise_own((run := simulated(serving(Reference, service), service, scenario)).error)
        broken = broken_in(run, service)
        for name in (one for one in (*FLOOR, *OPTIONAL) if one in broken):
            raise service.error(f'the reference design violates "{name}" in the run "{scenario.name}". Both functions '
                                f"must depend only on their arguments. {broken[name].why}")
    if not any(broken_in(simulated(serving(_Alone, service), service, one), service).keys() & set(FLOOR)
               for one in PUBLISHED):
        raise service.error("even servers that never communicate would pass; make commands change a value", "apply")


def services(files: Iterable[str | Path] = ()) -> dict[str, Brief]:
    """The course's services, and those of these files. Their code runs in this process, without a sandbox.

    Raises:
        ServiceFileError: a file is no service, or the reference design does not pass it.
    """
    found = dict(BRIEFS)
    for file in files:
        if (service := FromFile(Path(file))).name in found:
            raise service.error("another file has this name; rename one")
        _try(service)
        found[service.name] = service
    return found
