"""Reads what a program writes, none of which is trusted: its messages and its log."""

from __future__ import annotations

import json
import re
from collections import deque
from typing import Any

from dslab.sim import NodeError

from . import limits

SHOW = "dslab:"                                           # begins a line of the log that sets shown state
OUR_OWN = "Picked up JAVA_TOOL_OPTIONS"                   # the JVM's remark on a variable that we set
RESERVED = ("id", "random", "logged", "exited", "status")
# The line in which a runtime says why it stops. A long stack may follow.
_CAUSE = re.compile(r"panic: |fatal error: |Exception in thread |[\w.]*(Error|Exception)\b")
_NODE_ITSELF = re.compile(r"\s+at .*\bnode:|Node\.js v")


def _no_constant(name: str) -> None:
    raise ValueError(name)


_decode = json.JSONDecoder(parse_constant=_no_constant).decode


def _parse(text: str) -> Any:
    """JSON that is not nested too deeply. Raises ValueError for what is no JSON."""
    try:
        level = [value := _decode(text)]
    except RecursionError:
        level = [value := None]
    else:
        if text.count("[") + text.count("{") <= limits.DEPTH:
            return value
        for _ in range(limits.DEPTH + 1):
            level = [inner for one in level if isinstance(one, (list, dict))
                     for inner in (one.values() if isinstance(one, dict) else one)]
    if level:
        raise NodeError(f"the program wrote JSON that is nested more than {limits.DEPTH} deep")
    return value


class Reader:
    """Reads the lines of one program's standard output."""

    def __init__(self) -> None:
        self.kinds: set[tuple[Any, ...]] = set()          # each costs a message class

    def message(self, raw: bytes) -> tuple[str | None, str, dict[str, Any]]:
        """The `src`, `dest` and `body` of a line."""
        if len(raw) > limits.LINE_BYTES:
            raise NodeError(f"the program wrote a message of more than {limits.LINE_BYTES // limits.MIB} MiB")
        try:
            line = _parse(raw.decode())
            source, to, body = line.get("src"), line["dest"], line["body"]
        except (ValueError, AttributeError, KeyError):
            raise NodeError(f"the program wrote {raw[:80].decode(errors='replace')!r} to its standard output, where "
                            "each line must be one JSON object with src, dest and body; log to standard error"
                            ) from None
        if type(to) is not str or type(body) is not dict or not (source is None or type(source) is str):
            raise NodeError(f"the program wrote {raw[:80].decode(errors='replace')!r}; src and dest must be strings, "
                            "and body must be an object")
        name = body.get("type")
        if (kind := (name if type(name) is str else "", *body)) not in self.kinds:
            self._admit(kind)
        return source or None, to, body

    def _admit(self, kind: tuple[str, ...]) -> None:
        self.kinds.add(kind)
        if len(kind) - 1 > limits.KEYS or max(map(len, kind)) > limits.KEY_LENGTH:
            raise NodeError(f"a body may have at most {limits.KEYS} keys, and its type and each key at most "
                            f"{limits.KEY_LENGTH} characters; put larger data in the value of a single key")
        if len(self.kinds) > limits.KINDS:
            raise NodeError(f"the program sent bodies with more than {limits.KINDS} different types or lists of keys; "
                            "put data into the values, and use the same keys in every message of a type")


class Log:
    """One program's standard error.

    Args:
        folder: is left out of each line.

    Attributes:
        shown: the state that it has set since the last `take`.
    """

    def __init__(self, folder: str = "") -> None:
        self.folder, self.cause = folder, ""
        self.lines: list[str] = []
        self.last: deque[str] = deque(maxlen=8)
        self.shown: dict[str, Any] = {}
        self.fields: set[str] = set()
        self.left_out, self.room = 0, limits.LOGGED_BYTES

    def add(self, lines: list[bytes]) -> None:
        for raw in lines:
            line = raw[:limits.SHOWN_LENGTH].decode(errors="replace").rstrip().replace(self.folder, "")
            if line.startswith(SHOW):
                self._show(line)
            elif line and not line.startswith(OUR_OWN):
                line = line if len(line) <= limits.LOGGED_LENGTH else line[:limits.LOGGED_LENGTH - 1] + "…"
                self.cause = line if _CAUSE.match(line) else self.cause
                if not _NODE_ITSELF.match(line):
                    self.last.append(line)
                if len(self.lines) < limits.LOGGED_LINES and self.room > 0:
                    self.lines.append(line)
                    self.room -= len(line) + 50           # with what Python needs to hold it
                else:
                    self.left_out += 1

    def _show(self, line: str) -> None:
        try:
            fields = _parse(line[len(SHOW):]).items()
        except (ValueError, AttributeError):
            raise NodeError(f"after {SHOW!r} on standard error, write one JSON object of at most "
                            f"{limits.SHOWN_LENGTH:,} characters, not {line[:80]!r}") from None
        self.shown |= {name: value for name, value in fields if name[:1].isalpha() and name not in RESERVED}
        self.fields.update(self.shown)
        if len(self.fields) > limits.SHOWN_FIELDS:
            raise NodeError(f"the program shows more than {limits.SHOWN_FIELDS} different fields after {SHOW!r}")

    def has_news(self) -> bool:
        return bool(self.lines or self.shown)

    def take(self) -> list[str]:
        """The lines since the last call."""
        lines, self.lines, self.shown = self.lines, [], {}
        if self.left_out:
            lines.append(f"(and {self.left_out:,} more, not kept)")
            self.left_out = 0
        return lines

    def tail(self) -> str:
        """Its last lines, and the last that names an error, to follow a sentence."""
        lines = [self.cause, "…", *self.last] if self.cause and self.cause not in self.last else self.last
        return ". Its standard error ends with:" + "".join(f"\n  {line}" for line in lines) if lines else ""
