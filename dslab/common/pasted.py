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
_HYPHENS = "\N{HYPHEN}\N{NON-BREAKING HYPHEN}"  # they look like the keyboard's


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


def pasted_hint(text: str, error: Exception | str) -> str:
    """Name the pasted character that has caused an error, and its line, in words to append; "" if there is none.

    After a syntax error, that is the character at which TOML stopped, or a curly quote before it. After any other
    error, it is a character that cannot be seen, in a name that both the text and the error quote.
    """
    lines = with_plain_spaces(text).split("\n")
    if isinstance(error, tomllib.TOMLDecodeError):
        place = re.search(r"at line (\d+), column (\d+)", str(error))
        line, column = map(int, place.groups()) if place else (len(lines), len(lines[-1]) + 1)
        before, after = lines[line - 1][: column - 1], lines[line - 1][column - 1 :]
        suspects = [(line, sign) for sign in re.findall(r"^[^\w\t\r -~]", after) + re.findall("[“”]", before)[-1:]]
    else:
        suspects = [
            (line, sign)
            for line, row in enumerate(lines, 1)
            for _, name in re.findall(r"""(["'])(.{1,200}?)\1""", row)
            if name in str(error)
            for sign in name
            if not sign.isprintable() or sign in _HYPHENS
        ]
    if not suspects:
        return ""
    line, sign = suspects[0]
    called = unicodedata.name(sign, "a control character").lower()
    return f"; line {line} contains U+{ord(sign):04X} ({called}), so retype the text there"
