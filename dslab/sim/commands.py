"""Reads a client's command by the forms that its protocol declares as `COMMANDS`.

What is typed into a form is tidied or refused. What a program or a file says runs as it is and gets a warning at
most, so a stored schedule keeps its digest. The declaration is a constant of a module, not an attribute of a class:
there it can neither reach a node's state nor collide with a name in a user's subclass.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Iterable, Sequence
from copy import copy
from itertools import groupby
from typing import TYPE_CHECKING, Any

from .bytecode import is_own
from .client import Client
from .errors import ScheduleError
from .user_warnings import is_called_by_user, warn_user

if TYPE_CHECKING:
    from .system import System

_WORD = r"[\w/]+(?:[.@-]+[\w/]+)*"
_KEY = rf"{_WORD}(?::{_WORD})*"
SLOTS = {
    "word": _WORD,
    "key": _KEY,  # a word that may have colons, as in user:7
    "keys": rf"{_KEY}(?:[ ,]+{_KEY})*",
    "number": r"[0-9]+",
    "numbers": r"[0-9]+(?: [0-9]+)*",
    "value": r"(?![\s=\"'])(?!.*[\s;,]\w+ ?=).+",  # neither quoted, nor followed by a second write
    "expected": r"[^\s=>]*",  # empty if the key must have no value yet
    "writes": rf"{_KEY}=[^\s=;,]+(?:[ ,]+{_KEY}=[^\s=;,]+)*",
    "servers": r"\S.*",
}
_SLOT = re.compile(r"<(\S+) ([^>]*)>")
_KEY_VERBS = {rf"(?:put|set|write) +({_KEY})(?: *= *| +)(.+)": r"\1=\2", rf"(?:get|read) +({_KEY})": r"\1"}
_SPACED_WRITES = {rf" *({_KEY}) +(\+=|\|=|=) *(.+)": r"\1\2\3"}
_KEYLESS_VERBS = {r"get": "read", r"(?:put|set) +(\S+)": r"write \1"}


class Commands:
    """The commands that a protocol understands. A module or its package declares them for its classes.

    Args:
        forms: such as "add <number 5>"; the first is the one that a lab proposes. A slot has a name from `SLOTS` or
            a regular expression, and then an example. Without forms, any text is a command.
        of_system: gives the forms, if they depend on the system.
        stubs: classes that students extend in exercises. Those of a module called `steps` or `..._steps` are stubs too.
    """

    def __init__(
        self, *forms: str, of_system: Callable[[System], Sequence[str]] | None = None, stubs: Sequence[type] = ()
    ) -> None:
        self.forms, self.of_system, self.stubs = forms, of_system, stubs


ANY_TEXT = Commands()
WRITE_AND_READ = ("<key x>=<value 1>", "<key x>")


def declared(system: System) -> Commands | None:
    """Returns the commands of the system's task, or else the declaration that is nearest to its servers' classes."""
    if system._task_commands:
        return system._task_commands
    for cls in dict.fromkeys(system.classes[server] for server in system.servers):
        modules = [base.__module__ for base in cls.__mro__ if base.__module__.startswith("dslab.")]
        # Folder by folder, so that Spanner does not inherit the commands of Multi-Paxos.
        for package, siblings in groupby(modules, lambda module: module.rpartition(".")[0]):
            for home in (*siblings, package):
                if isinstance(commands := getattr(sys.modules.get(home), "COMMANDS", None), Commands):
                    return commands
    return None


def as_task(system: System, commands: Commands | None) -> System:
    """Returns a copy of an exercise's system in which these commands hold, whoever has written its classes."""
    twin = copy(system)
    twin._task_commands = commands
    return twin


def examples(system: System) -> list[str]:
    """Returns one command of each form."""
    return [_SLOT.sub(r"\2", form) for form in _forms(system)]


def own_workload(system: System, usual: Sequence[str]) -> Sequence[str]:
    """Returns the `usual` workload if the system reads it, or else a command of each form that the system declares.

    As in any workload, "{n}" stands for the number of the request, which makes each written value unique.
    """
    forms = _forms(system)
    commands = [command.replace("{n}", "1") for command in usual]
    if not forms or all(_fitted(command, forms, system) == command for command in commands):
        return usual
    return [_SLOT.sub(lambda slot: "{n}" if slot[1] == "value" else slot[2], form) for form in forms]


def _forms(system: System) -> Sequence[str]:
    commands = declared(system) or ANY_TEXT
    return commands.of_system(system) if commands.of_system else commands.forms


def binding_forms(system: System) -> Sequence[str]:
    """Returns the forms that a command must fit: none if a user's own class may read commands in its own way."""
    if system._task_commands is None:
        stubs = (declared(system) or ANY_TEXT).stubs
        for cls in {*system.classes.values(), *map(type, system.options.values())}:
            if any(map(_is_foreign, cls.__mro__)) and not any(_is_stub(base, stubs) for base in cls.__mro__):
                return ()
    return _forms(system)


def _is_foreign(cls: type) -> bool:
    package = cls.__module__.partition(".")[0]
    return is_own(package) or package != "dslab" and package not in sys.stdlib_module_names


def _is_stub(cls: type, stubs: Sequence[type]) -> bool:
    return cls in stubs or cls.__module__.startswith("dslab.") and cls.__module__.endswith((".steps", "_steps"))


def tidied(command: Any, system: System) -> Any:
    """Returns a typed command as its protocol spells it.

    Raises:
        ScheduleError: it fits no form; gives examples.
    """
    forms = binding_forms(system)
    return _tidied(command, forms, system) if forms and isinstance(command, str) else command


def _tidied(command: str, forms: Sequence[str], system: System) -> str:
    text = command.strip()
    with_verb = [form for form in forms if re.match(r"[a-z]+(?:[ =]|$)", form)]
    # "get lock" asks for a key, so it must not become the verb "lock".
    for rewritten in _rewritten(text, _KEY_VERBS):
        if not _fitted(rewritten, with_verb, system) and (fitted := _fitted(rewritten, forms, system)):
            return fitted
    for spelling in (text, *_rewritten(text, _KEYLESS_VERBS)):
        if fitted := _fitted(spelling, with_verb, system) or _fitted(text, forms, system):
            return fitted
    *others, last = (f'"{example}"' for example in examples(system))
    listed = f"{', '.join(others)} or {last}" if others else last
    raise ScheduleError(f'"{command:.40}" is not a valid command here. Use a command such as {listed}.')


def _rewritten(text: str, verbs: dict[str, str]) -> list[str]:
    matches = ((re.fullmatch(pattern, text, re.IGNORECASE | re.DOTALL), meant) for pattern, meant in verbs.items())
    return [match.expand(meant) for match, meant in matches if match]


def _fitted(text: str, forms: Sequence[str], system: System) -> str | None:
    """Returns the text in the spelling of the first form that it fits, but for blanks and the case of verbs."""
    for form in forms:
        parts = _SLOT.split(form)
        words, slots = parts[::3], parts[1::3]
        pattern = _loosely(words[0])
        for slot, word in zip(slots, words[1:], strict=True):
            pattern += f"({SLOTS.get(slot, slot)}){_loosely(word)}"
        if match := re.fullmatch(pattern, text, re.DOTALL):
            spelling = words[0]
            for slot, given, word in zip(slots, match.groups(), words[1:], strict=True):
                spelling += (_servers(given, system) if slot == "servers" else given) + word
            return spelling
    return None


def _loosely(words: str) -> str:
    """Returns a pattern for the fixed text between slots, in any case, and with any blanks around its signs."""
    tokens = re.findall(r"\w+| |[^\w ]+", words)
    sign = r"\s*{}(?>\s*)"  # atomic, or the blanks around an empty slot could be split in many ways
    patterns = (
        r"\s+?" if token == " " else token if token.isalpha() else sign.format(re.escape(token)) for token in tokens
    )
    return f"(?i:{''.join(patterns)})"


def _servers(text: str, system: System) -> str:
    names = text.replace(",", " ").split()
    if not names or not set(names) <= set(system.servers):
        raise ScheduleError(f'"{text:.40}" must name servers from {", ".join(system.servers)}.')
    return " ".join(names)


def misread(requests: Iterable[Any], system: System) -> str | None:
    """Returns a sentence about the first command of these actions that a form or the checker would misread."""
    commands = [request["command"] for request in requests if request.get("command") is not None]
    forms = binding_forms(system) if commands else ()
    if not forms and _reaches_checker(system):
        return _misread_by_checker(commands)
    if forms and (others := [command for command in commands if not isinstance(command, str)]):
        return f'{others[0]!r:.40} is sent unchanged, but commands here are strings such as "{examples(system)[0]}".'
    for command in dict.fromkeys(commands) if forms else ():
        try:
            if (meant := _tidied(command, forms, system)) != command:
                return f'"{command:.40}" is sent exactly as written. Did you mean "{meant:.40}"?'
        except ScheduleError as error:
            return f"{error} Your command is sent exactly as written."
    return None


def _reaches_checker(system: System) -> bool:
    """Tells whether a consistency checker reads the commands as they are written."""
    is_checked = any(hasattr(prop, "consistency") for prop in system.always)
    # A client with its own `invoke` may translate a command before the history records it.
    return is_checked and all(getattr(system.classes[name], "invoke", None) is Client.invoke for name in system.clients)


def _misread_by_checker(commands: Sequence[Any]) -> str | None:
    """Returns a sentence about the first command in which `linearizable` would find the wrong key."""
    spellings = _KEY_VERBS | _SPACED_WRITES
    for command in commands:
        if isinstance(command, str) and (meant := _rewritten(command, spellings)):
            return f'The consistency checker would misread the key in "{command:.40}". Did you mean "{meant[0]:.40}"?'
    return None


def warn_of_commands(requests: Iterable[Any], system: System) -> str | None:
    """Warns of what `misread` finds, and returns it, if a user has called the function that calls this one.

    The course's own checks send awkward commands on purpose.
    """
    if not is_called_by_user(or_by_command=True):
        return None
    if sentence := misread(requests, system):
        warn_user(sentence)
    return sentence
