"""Reads a lecturer's TOML files, and reports each mistake with its file and line."""

from __future__ import annotations

import difflib
import re
import tomllib
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import Any

from dslab.authoring.cells import BuildError
from dslab.common.pasted import parse_toml, pasted_hint, with_plain_spaces

_KINDS = {str: "a quoted string", int: "a whole number", float: "a number", bool: "true or false", dict: "a table",
          list: "a list"}


def read_text(path: Path) -> str:
    """Return the text of a file, or raise a BuildError that says why it cannot be read."""
    try:
        text = path.read_text("utf-8-sig")
    except UnicodeDecodeError as error:
        raise BuildError(path, 1, f"the file is not UTF-8 text (byte {error.start}): save it as UTF-8") from None
    if conflict := re.search(r"(?m)^<{7} ", text):
        raise BuildError(path, text.count("\n", 0, conflict.start()) + 1,
                         "there is a Git merge conflict here: keep the correct version and delete the markers, from "
                         '"<<<<<<<" to ">>>>>>>"')
    return text


def suggestion(name: str, known: Collection[str]) -> str:
    """Say what to write in place of an unknown name."""
    if close := difflib.get_close_matches(name.lower(), list(known), n=1):
        return f'perhaps you meant "{close[0]}"'
    return f"choose from {', '.join(known)}" if known else "remove it"


@dataclass(frozen=True)
class Settings:
    """A table of a TOML file, which begins at the line `start`. Its methods raise BuildError."""

    path: Path
    text: str
    keys: Mapping[str, Any]
    start: int = 1

    def line_of(self, word: str) -> int:
        """Find the line on which this table has a key or a value."""
        pattern = re.compile(rf"[^#]*?(?<![\w.-]){re.escape(word)}(?![\w-])")
        lines = enumerate(self.text.split("\n")[self.start - 1:], self.start)
        return next((at for at, line in lines if pattern.match(line)), self.start)

    def error(self, word: str, text: str, key: str = "") -> BuildError:
        """Make an error at the line that has `word`, looking from `key` on."""
        table = replace(self, start=self.line_of(key)) if key else self
        return BuildError(self.path, table.line_of(word), text + pasted_hint(self.text, text))

    def allow(self, *keys: str) -> None:
        """Refuse every other key."""
        for key in self.keys:
            if key not in keys:
                raise self.error(key, f'unknown key "{key}": {suggestion(key, keys)}')

    def get(self, key: str, kind: type, default: Any = None) -> Any:
        """Return a value of a type, or the default if the key is missing. A whole number will do for a float."""
        if key not in self.keys:
            return default
        value = self.keys[key]
        if type(value) is not kind and (kind, type(value)) != (float, int):
            raise self.error(key, f"`{key}` cannot be {value!r}: expected {_KINDS[kind]}")
        return value

    def names(self, key: str, known: Collection[str] | None = None, what: str = "") -> list[str]:
        """Return a list of different texts. Each must be among the `known`, which are called `what`."""
        names = self.keys.get(key, [])
        if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
            raise self.error(key, f'`{key}` is not a list of names: write them in quotes, as in {key} = ["a", "b"]')
        for at, name in enumerate(names):
            if known is not None and name not in known:
                raise self.error(name, f'"{name}" is not a known {what}: {suggestion(name, known)}', key)
            if name in names[:at]:
                raise self.error(name, f'`{key}` lists "{name}" twice: remove one', key)
        return list(names)

    def table(self, key: str) -> Settings:
        """Return the table `[key]`, which is empty if it is missing."""
        starts = self._headers(key) or [self.start]
        return replace(self, keys=self.get(key, dict, {}), start=starts[0])

    def tables(self, key: str) -> list[Settings]:
        """Return the tables `[[key]]`."""
        tables = self.keys.get(key, [])
        if not isinstance(tables, list) or not all(isinstance(table, dict) for table in tables):
            raise self.error(key, f"`{key}` is not a list of tables: begin each with [[{key}]]")
        starts = self._headers(key)
        if len(starts) != len(tables):  # they are written in braces
            starts = [self.line_of(key)] * len(tables)
        return [replace(self, keys=table, start=start) for table, start in zip(tables, starts, strict=True)]

    def _headers(self, key: str) -> list[int]:
        return [line for name, line in _table_headers(self.text) if name == key]


@lru_cache(maxsize=256)
def _table_headers(text: str) -> tuple[tuple[str, int], ...]:
    """Return the name and the line of each table's header."""
    headers = [re.match(r"[ \t]*\[++([^\]]*)\]", line) for line in with_plain_spaces(text).split("\n")]
    return tuple((header[1].strip(" "), at) for at, header in enumerate(headers, start=1) if header)


def read_settings(path: Path) -> Settings:
    """Read a TOML file. One that is missing has no keys."""
    return _parse(path, read_text(path) if path.is_file() else "")


@lru_cache(maxsize=256)
def _parse(path: Path, text: str) -> Settings:
    try:
        return Settings(path, text, parse_toml(text))
    except tomllib.TOMLDecodeError as error:
        reason, _, place = str(error).partition(" (at ")
        found = re.match(r"line (\d+)", place)
        line = int(found[1]) if found else len(text.splitlines())
        advice = pasted_hint(text, error) or ": check its quotes, commas and brackets"
        raise BuildError(path, line, f"the file is not valid TOML ({reason}){advice}") from None
