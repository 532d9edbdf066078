"""Reads the values in a lecturer's TOML files, and says how to correct each mistake.

The course's settings and the semester file name a place differently: by its line, or by its entry, as in `work 2`.
They also raise different errors. A subclass of `Table` decides both, and all other reading is done here.
"""

from __future__ import annotations

import re
import tomllib
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping
from decimal import Decimal
from difflib import get_close_matches
from fractions import Fraction
from typing import Any

from dslab.common.pasted import parse_toml, pasted_hint

LARGEST = 1_000_000  # of any number
MOVE_TO_TOP = "move it above the first header in square brackets"
_MOST_CHOICES = 30  # that a message lists
_HOW_TO_WRITE = {
    str: "a string in quotes",
    int: "a whole number, without quotes",
    float: "a number, without quotes",
    bool: "true or false, without quotes",
    dict: "a table",
    list: "a list in square brackets",
}


class UnreadableError(Exception):
    """A text cannot be read at all. The caller adds the file's name to the `line` and the sentence."""

    def __init__(self, line: int, text: str) -> None:
        super().__init__(text)
        self.line = line


def refuse_merge_conflict(text: str) -> None:
    """Raise UnreadableError if Git has left the markers of a conflict in a text."""
    if conflict := re.search(r"(?m)^<{7} ", text):
        line = text.count("\n", 0, conflict.start()) + 1
        advice = 'keep the correct version and delete the markers, from "<<<<<<<" to ">>>>>>>"'
        raise UnreadableError(line, f"there is a Git merge conflict here: {advice}")


def read_toml(text: str, parse_float: Callable[[str], Any] = float) -> dict[str, Any]:
    """Return the values in a file's text. Raises UnreadableError."""
    try:
        return parse_toml(text, parse_float)
    except tomllib.TOMLDecodeError as error:
        refuse_merge_conflict(text)
        reason, _, place = str(error).partition(" (at ")
        found = re.match(r"line (\d+), (column \d+)", place)
        line = int(found[1]) if found else len(text.splitlines())
        if found:
            reason += f", in {found[2]}"
        advice = pasted_hint(text, error) or (
            '; check its commas and brackets, put strings in straight quotes, and write paths with "/" and numbers '
            "with a decimal point"
        )
        raise UnreadableError(line, f"the file is not valid TOML ({reason}){advice}") from None
    except (ValueError, ArithmeticError, RecursionError):
        raise UnreadableError(1, "the file is not valid TOML: a number is too large, or a list too deep") from None


def _in_quotes(value: object) -> str:
    return f'"{value}"'


def suggestion(name: str, known: Collection[str], quote: Callable[[object], str] = _in_quotes) -> str:
    """Say what to write in place of an unknown name."""
    choices = list(known)
    close = get_close_matches(name, choices, 1) or get_close_matches(name.lower(), choices, 1)
    if close:
        return f"did you mean {quote(close[0])}?"
    if len(choices) < 2:
        return f"the only choice is {quote(choices[0])}" if choices else "remove it"
    listed = ", ".join(map(quote, choices[:_MOST_CHOICES]))
    rest = f" and {len(choices) - _MOST_CHOICES} more" if len(choices) > _MOST_CHOICES else ""
    return f"choose one of {listed}{rest}"


class Table(ABC):
    """One table of a file, with a reader for each kind of value. A reader raises what `error_at` returns."""

    values: Mapping[str, Any]

    @abstractmethod
    def error_at(self, key: str, text: str, value: str = "") -> Exception:
        """Return an error that names the place of a key, or of one of the values in its list."""

    def quote(self, value: object) -> str:
        """Return something that the file contains, as a message shows it."""
        return _in_quotes(value)

    def _key(self, key: str) -> str:
        """Return a key between backticks. It may be a name that the lecturer has chosen, such as a team's."""
        return f"`{self.quote(key)[1:-1]}`"

    def __contains__(self, key: str) -> bool:
        return key in self.values

    def allow(self, *keys: str, misplaced: Mapping[str, str] | None = None) -> None:
        """Refuse every other key. `misplaced` says what to do with each key that is valid in another table."""
        for key in self.values:
            if key not in keys:
                advice = (misplaced or {}).get(key) or suggestion(key, keys, self.quote)
                raise self.error_at(key, f"{self.quote(key)} is not a valid key here; {advice}")

    def need(self, key: str, example: str) -> None:
        """Refuse a table without this key."""
        if self.values.get(key) in (None, "", []):
            raise self.error_at(key, f"`{key}` is missing; add a line such as {key} = {example}")

    def one_of(self, *keys: str) -> str:
        """Return the only one of these keys that the table has."""
        given = [key for key in keys if key in self]
        if len(given) != 1:
            listed = " and ".join(f"`{key}`" for key in given or keys)
            raise self.error_at(keys[0], f"specify exactly one of {listed}")
        return given[0]

    def get(self, key: str, kind: type, default: Any = None) -> Any:
        """Return a value of a type, or the default if the key is missing. A whole number will do for a float."""
        if key not in self:
            return default
        value = self.values[key]
        if type(value) is not kind and (kind, type(value)) != (float, int):
            raise self.error_at(key, f"`{key}` must be {_HOW_TO_WRITE[kind]}")
        return value

    def text(self, key: str, *choices: str) -> str:
        """Return a string, or "" if the key is missing. With `choices`, it must be one of these."""
        value: str = self.get(key, str, "")
        if choices and key in self and value not in choices:
            raise self.error_at(key, f"`{key}` cannot be {self.quote(value)}; {suggestion(value, choices, self.quote)}")
        return value.strip()

    def texts(self, key: str) -> list[str]:
        """Return the strings of a key that may have one or a list of them."""
        return self.as_texts(key, self.values.get(key, []))

    def as_texts(self, key: str, value: object) -> list[str]:
        """As `texts`. A whole number counts as a string, since an id or a question may be written without quotes."""
        items = value if isinstance(value, list) else [value]
        if not all(type(item) in (str, int) and str(item).strip() for item in items):
            advice = 'write "one" or ["one", "two"]'
            raise self.error_at(key, f"{self._key(key)} must be a non-empty string or a list of them; {advice}")
        return [str(item).strip() for item in items]

    def names(self, key: str, known: Collection[str] | None = None, what: str = "") -> list[str]:
        """Return a list of different strings. Each must be among the `known`, which are called `what`."""
        names = self.values.get(key, [])
        if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
            raise self.error_at(key, f'`{key}` is not a list of names: write them in quotes, as in {key} = ["a", "b"]')
        for place, name in enumerate(names):
            shown = self.quote(name)
            if known is not None and name not in known:
                raise self.error_at(key, f"{shown} is not a known {what}: {suggestion(name, known, self.quote)}", name)
            if name in names[:place]:
                raise self.error_at(key, f"`{key}` lists {shown} twice: remove one", name)
        return list(names)

    def number(self, key: str, least: int = 0, most: int = LARGEST, whole: bool = False) -> Fraction | None:
        """Return a number exactly as it is written. The file must have been read with `Decimal` for its floats."""
        return self.as_number(key, self.values[key], least, most, whole) if key in self else None

    def as_number(self, key: str, value: Any, least: int, most: int, whole: bool = False) -> Fraction:
        """As `number`, for a value in a nested table."""
        is_decimal = isinstance(value, Decimal) and value.is_finite() and abs(value.adjusted()) < 20
        is_number = type(value) is int or (is_decimal and not whole)
        if not is_number or not least <= value <= most:
            noun = "whole number" if whole else "number"
            wanted = least if least == most else f"a {noun} from {least:,} to {most:,}"
            raise self.error_at(key, f"{self._key(key)} cannot be {self.quote(value)}; write {wanted}, without quotes")
        return Fraction(value)

    def entries(self, header: str) -> list[dict[str, Any]]:
        """Return the values of each table that begins with `[[header]]`, such as `[[work.part]]`."""
        key = header.rpartition(".")[2]
        tables = self.values.get(key, [])
        if not isinstance(tables, list) or not all(isinstance(table, dict) for table in tables):
            raise self.error_at(key, f"begin each `{key}` entry with the line [[{header}]], in double brackets")
        return tables
