"""Reads EDN, the notation of Clojure's data: keywords and symbols become text, vectors and lists become lists.

With the library edn_format, users would lose the line numbers in errors and Jepsen's tagged operations, and `check`
would not run until something was installed.

Source: R. Hickey, "edn: extensible data notation", https://github.com/edn-format/edn. Left out: arbitrary precision of
decimals, and what tags mean: the value behind a tag is read, the tag is not.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from dslab.common.limits import NESTING

from .history import HistoryError, hashable

DEEPEST = NESTING           # collections, tags and the like within each other
LONGEST = 4_000             # digits of a number
OPENING = re.compile(r"[\s,]*(?:(?:;|#!/)[^\n]*[\s,]*)*(#[{_]|.|)")      # what follows the blanks and comments
TOKEN = re.compile(r"""[^\s,;()\[\]{}"]+""")
TEXT = re.compile(r'"([^"\\]*(?:\\.[^"\\]*)*)"', re.DOTALL)
ESCAPE = re.compile(r"\\(u[0-9a-fA-F]{4}|.)", re.DOTALL)
INTEGER = re.compile(r"[+-]?\d+N?")
DECIMAL = re.compile(r"[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?")
# Whole atoms in a row, if any, and the bracket or quote after them, if any. A row is too short to hold a number that
# must be refused.
ROW = re.compile(rf"""([^;()\[\]{{}}"#^]{{0,{LONGEST}}})(?:(?=([()\[\]{{}}"]))|(?<=[\s,]))|""")
ENDS = {"(": ")", "[": "]", "{": "}", "#{": "}"}
WORDS: dict[str, Any] = {"nil": None, "true": True, "false": False}
ESCAPES = {"n": "\n", "t": "\t", "r": "\r"}
CHARACTERS = {"newline": "\n", "space": " ", "tab": "\t", "return": "\r"}


class Edn:
    """A text in EDN, read from the front.

    Args:
        text: what to read.
        line: number of its first line, for errors.
    """

    def __init__(self, text: str, line: int = 1) -> None:
        self.text, self.place, self._line, self._counted = text, 0, line, 0
        self.depth = 0

    @property
    def line(self) -> int:
        """The line of what comes next."""
        self._line += self.text.count("\n", self._counted, self.place)
        self._counted = self.place
        return self._line

    def opens(self) -> str | None:
        """What the next form begins with: "(", "[", "{", "#{", another character, or None at the end."""
        sign = self.text[self.place:self.place + 1]
        if sign and sign not in ",;#" and not sign.isspace():      # there is nothing to pass over
            return sign
        while True:
            found = OPENING.match(self.text, self.place)
            assert found is not None      # it matches nothing too
            self.place = found.start(1)
            if found[1] != "#_":
                return found[1] or None
            self.place = found.end()
            self.value()                  # `#_` discards it

    def forms(self, end: str | None = None) -> Iterator[tuple[int, Any]]:
        """All forms up to the bracket `end`, or to the end of the text: (line, value)."""
        while not self._leaves(end):
            yield self.line, self.value()

    def _leaves(self, end: str | None) -> bool:
        """Passes over the bracket `end` if it comes next, and returns whether it did."""
        opening = self.opens()
        if opening == end:
            self.place += len(end or "")
            return True
        if opening is None:
            raise self.error(f"the input ends before a closing {end}")
        return False

    def enter(self) -> str:
        """Goes into a collection; returns the bracket that ends it."""
        opening = self.opens() or ""
        self.place += len(opening)
        return ENDS[opening]

    def value(self, opening: str | None = None) -> Any:
        """The next value. A caller that is already at its first character can pass what `opens` would return."""
        self.depth += 1
        if self.depth > DEEPEST:
            raise self.error(f"brackets or tags are nested more than {DEEPEST} deep")
        opening = opening or self.opens()
        if opening in ENDS:
            value = self._collection(opening)
        elif opening is None:
            raise self.error("the input ends where a value was expected")
        elif opening == '"':
            value = self._string()
        elif opening in ")]}":
            raise self.error(f"unmatched closing {opening}")
        else:
            value = self._token()
        self.depth -= 1
        return value

    def _string(self) -> str:
        found = TEXT.match(self.text, self.place)
        if found is None:
            raise self.error('a string has no closing "')
        self.place = found.end()
        content = found[1]
        return ESCAPE.sub(_unescaped, content) if "\\" in content else content

    def _collection(self, opening: str) -> Any:
        start = self.place
        self.place += len(opening)
        end = ENDS[opening]
        items: list[Any] = []
        while True:
            # Most of a history is atoms, and `split` separates them several times faster than a match for each.
            row = ROW.match(self.text, self.place)
            assert row is not None        # it matches nothing too
            atoms, sign = row.groups()
            if atoms and self.depth == DEEPEST:                    # `value` must refuse them
                sign = None
            elif atoms:
                items += map(_atom, atoms.replace(",", " ").split())
                self.place = row.end()
            if sign == end:
                self.place += 1
                break
            if sign is None and self._leaves(end):
                break
            items.append(self.value(sign))
        if opening == "#{":
            return frozenset([hashable(item) for item in items])
        if opening != "{":
            return items
        if len(items) % 2:
            line = self.line - self.text.count("\n", start, self.place)
            raise HistoryError(f"line {line}: a map has a key without a value")
        keys, values = items[::2], items[1::2]
        try:
            return dict(zip(keys, values))
        except TypeError:                                          # a key is a collection
            return dict(zip(map(hashable, keys), values))

    def _token(self) -> Any:
        found = TOKEN.match(self.text, self.place)
        assert found is not None          # every other character is a bracket, a quote or blank
        token = found[0]
        self.place = found.end()
        if token[0] == "#":
            if token in ("##Inf", "##-Inf", "##NaN"):
                return float(token[2:].lower())
            return self.value()                                    # a tag
        if token[0] == "^":                                        # metadata
            self.place = found.start() + 1
            self.value()
            return self.value()
        if len(token) > LONGEST and INTEGER.fullmatch(token):
            raise self.error(f"a number has more than {LONGEST} digits")
        return _atom(token)

    def error(self, what: str) -> HistoryError:
        """What is wrong at this place."""
        return HistoryError(f"line {self.line}: invalid EDN: {what}")


@lru_cache(maxsize=1024)    # a history repeats a few keywords and small numbers on every line
def _atom(token: str) -> Any:
    """Returns the value of a number, a keyword, a character or a symbol."""
    if token.isdecimal() or INTEGER.fullmatch(token):      # the first test is faster, and every time or index is new
        return int(token.rstrip("N"))
    if token.startswith(":"):
        return token[1:]
    if token.startswith("\\"):
        return CHARACTERS.get(token[1:], token[1:2] or token)
    if DECIMAL.fullmatch(token):
        return float(token.rstrip("M"))
    return WORDS.get(token, token)


def _unescaped(found: re.Match[str]) -> str:
    sign = found[1]
    return chr(int(sign[1:], 16)) if sign[0] == "u" and len(sign) == 5 else ESCAPES.get(sign, sign)
