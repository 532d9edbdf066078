"""Reads a lecturer's TOML files, and reports each mistake with its file and line."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import Any

from dslab.authoring.cells import BuildError
from dslab.common.pasted import pasted_hint, with_plain_spaces
from dslab.common.toml_tables import MOVE_TO_TOP, Table, UnreadableError, read_toml, refuse_merge_conflict

# TOML takes these keys of course.toml for part of a table if they are added at the end of the file.
_OF_THE_TOP = dict.fromkeys(("workshops", "title", "welcome", "first_answers"), MOVE_TO_TOP)


def read_text(path: Path) -> str:
    """Return the text of a file, or raise a BuildError that says why it cannot be read."""
    try:
        text = path.read_text("utf-8-sig")
        refuse_merge_conflict(text)
    except UnicodeDecodeError as error:
        raise BuildError(path, 1, f"the file is not UTF-8 text (byte {error.start}): save it as UTF-8") from None
    except UnreadableError as error:
        raise BuildError(path, error.line, str(error)) from None
    return text


@dataclass(frozen=True)
class Settings(Table):
    """A table of a TOML file, which begins at the line `start` of its `source`. Its methods raise BuildError."""

    path: Path
    source: str
    values: Mapping[str, Any]
    start: int = 1

    def line_of(self, word: str) -> int:
        """Find the line on which this table has a key or a value."""
        pattern = re.compile(rf"[^#]*?(?<![\w.-]){re.escape(word)}(?![\w-])")
        lines = enumerate(self.source.split("\n")[self.start - 1:], self.start)
        return next((at for at, line in lines if pattern.match(line)), self.start)

    def error(self, word: str, text: str, key: str = "") -> BuildError:
        """Make an error at the line that has `word`, looking from `key` on."""
        table = replace(self, start=self.line_of(key)) if key else self
        return BuildError(self.path, table.line_of(word), text + pasted_hint(self.source, text))

    def error_at(self, key: str, text: str, value: str = "") -> BuildError:
        """Make an error at the line of a key, or of one of its values."""
        return self.error(value, text, key) if value else self.error(key, text)

    def allow_in_course(self, *keys: str) -> None:
        """Refuse every other key in a table of course.toml."""
        self.allow(*keys, misplaced=_OF_THE_TOP)

    def table(self, key: str) -> Settings:
        """Return the table `[key]`, which is empty if it is missing."""
        starts = self._headers(key) or [self.start]
        return replace(self, values=self.get(key, dict, {}), start=starts[0])

    def tables(self, key: str) -> list[Settings]:
        """Return the tables `[[key]]`."""
        tables = self.entries(key)
        starts = self._headers(key)
        if len(starts) != len(tables):  # they are written in braces
            starts = [self.line_of(key)] * len(tables)
        return [replace(self, values=table, start=start) for table, start in zip(tables, starts, strict=True)]

    def _headers(self, key: str) -> list[int]:
        return [line for name, line in _table_headers(self.source) if name == key]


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
        return Settings(path, text, read_toml(text))
    except UnreadableError as error:
        raise BuildError(path, error.line, str(error)) from None
