"""Reads TOML that was pasted from a mail, a web page or a word processor, with the characters that those add."""

from __future__ import annotations

import re
import tomllib
import unicodedata
from collections.abc import Callable
from typing import Any

# A comment, a string of one of the four kinds, or a character outside them that TOML does not allow there.
_TOKEN = re.compile(
    r'''\#[^\n]* | """(?>\\.|[^"]|"(?!""))*+"* | "(?>\\.|[^"\n])*+"?'''
    r"""| '''(?>[^']|'(?!''))*+'* | '[^'\n]*'? | ([^\t\n\r\x20-\x7e])""",
    re.VERBOSE | re.DOTALL,
)


def parse_toml(text: str, parse_float: Callable[[str], Any] = float) -> dict[str, Any]:
    """Parse TOML. Outside its strings, any space counts as a plain one, and characters without width are ignored.

    Raises:
        tomllib.TOMLDecodeError: it has a mistake; `pasted_hint` may know more.
    """
    return tomllib.loads(with_plain_spaces(text), parse_float=parse_float)


def with_plain_spaces(text: str) -> str:
    """Return TOML as `parse_toml` reads it, on the same lines. Valid TOML stays as it is."""

    def plain(token: re.Match[str]) -> str:
        return {"Zs": " ", "Cf": ""}.get(unicodedata.category(token[1]), token[0]) if token[1] else token[0]

    return text if text.isascii() else _TOKEN.sub(plain, text)


def pasted_hint(text: str, error: Exception) -> str:
    """Name a curly quote, a dash or the like in the line of a TOML error, in words to append; "" if there is none."""
    lines = text.split("\n")
    found = re.search(r"\(at line (\d+)", str(error))
    number = int(found[1]) if found else len(lines)
    for token in _TOKEN.finditer(lines[number - 1]):
        quotes = _suspect_quotes(token[0])
        for column, character in enumerate(token[0], token.start() + 1):
            stray = token[1] and with_plain_spaces(character) == character and _is_odd(character)
            if stray or character in quotes:
                return _hint(character, number, column)
    return ""


def name_hint(text: str, name: str) -> str:
    """Name a pasted character inside a name that is quoted in the text, in words to append; "" if there is none."""
    odd = next((at for at, character in enumerate(name) if _is_odd(character)), None)
    if odd is None or not (found := re.search(f"(?<=[\"']){re.escape(name)}[\"']", text)):
        return ""
    at = found.start() + odd
    return _hint(name[odd], text.count("\n", 0, at) + 1, at - text.rfind("\n", 0, at))


def _suspect_quotes(token: str) -> str:
    """Return the curly quotes that may have been meant to end a string. A pair inside it is ordinary text."""
    if token[0] in "\"'" and token[-1] != token[0]:
        return "\u201c\u201d" if token[0] == '"' else "\u2019"
    if token[0] == '"' and len(re.findall("[\u201c\u201d\u201e]", token)) % 2:
        return "\u201c\u201d"
    return ""


def _is_odd(character: str) -> bool:
    if character.isascii():
        return not character.isprintable()  # such as U+000B, a word processor's line break
    return unicodedata.category(character)[0] not in "LMN"


def _hint(character: str, line: int, column: int) -> str:
    called = unicodedata.name(character, "a control character").lower()
    return f"; line {line}, column {column} contains U+{ord(character):04X} ({called}), so retype the text there"
