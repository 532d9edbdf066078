"""Tells a script's code from its comments and literals, and its top level from what is nested.

Both steps overwrite with blanks, so an offset in their results is also an offset in the file.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

_LITERAL_START = re.compile(r"""["'`/]""")
_LITERAL_START_OR_BRACE = re.compile(r"""["'`/{}]""")
_COMMENT = re.compile(r"//.*|/\*(?s:.*?)\*/")
_TEMPLATE_TEXT = re.compile(r".(?>[^`\\$]++|\\.|\$(?!\{))*+(?:`|\$\{)", re.DOTALL)
_LITERALS = {
    '"': re.compile(r'"(?>[^"\\\n]++|\\.)*+"', re.DOTALL),
    "'": re.compile(r"'(?>[^'\\\n]++|\\.)*+'", re.DOTALL),
    "/": re.compile(r"/(?>[^/\\\[\n]|\\.|\[(?>[^\]\\\n]|\\.)*+\])++/"),
    "`": _TEMPLATE_TEXT,
    "}": _TEMPLATE_TEXT,
}
_OPERAND_END = re.compile(r'(?:[\w$)\]"]|\+\+|--)$')
_KEYWORD_END = re.compile(r"(?<![\w$.])(?:return|typeof|case|else|in|of|void|yield|await|throw)$")
_BRACKET = re.compile(r"[(\[{}\])]")
_PAIRS = {"(": re.compile(r"[()]"), "[": re.compile(r"[\[\]]"), "{": re.compile(r"[{}]")}
_UNCLOSED = "this {} is unmatched. If the syntax is correct, put the nearby regular expression in parentheses."


class JoinError(ValueError):
    """A script cannot be joined. The message begins with the file and the line."""


class Source(NamedTuple):
    """A file and its text."""

    path: Path
    text: str

    def place(self, offset: int) -> str:
        """Return `file:line` of an offset."""
        line = self.text.count("\n", 0, offset) + 1
        return f"{self.path}:{line}"

    def error(self, offset: int, problem: str) -> JoinError:
        """Return the error for a problem at an offset."""
        return JoinError(f"{self.place(offset)}: {problem}")


def blank_literals(source: Source) -> str:
    """Return the text with blanks for comments, and a row of `"` for each literal. A template's `${…}` keeps `{…}`."""
    text, position = source.text, 0
    pieces: list[str] = []
    braces: list[str] = []  # those that are open inside templates: "${" or "{"
    while found := (_LITERAL_START_OR_BRACE if braces else _LITERAL_START).search(text, position):
        start, sign = found.start(), found[0]
        pieces.append(text[position:start])
        piece = sign
        if sign == "{":
            braces.append(sign)
        elif sign == "}" and braces[-1] == "{":
            braces.pop()
        elif sign == "/" and (comment := _COMMENT.match(text, start)):
            piece = " " * len(comment[0])
        elif sign != "/" or not _ends_in_operand(pieces):
            literal = _LITERALS[sign].match(text, start)
            if not literal:
                raise source.error(start, _UNCLOSED.format(sign))
            piece = '"' * len(literal[0])
            if sign == "}":
                braces.pop()
                piece = "}" + piece[1:]
            if literal[0].endswith("${"):
                braces.append("${")
                piece = piece[:-1] + "{"
        pieces.append(piece)
        position = start + len(piece)
    return "".join(pieces) + text[position:]


def _ends_in_operand(pieces: list[str]) -> bool:
    """Tell whether a slash after this code divides. Otherwise it begins a regular expression."""
    for piece in reversed(pieces):
        if ending := piece.rstrip()[-len(" return") :]:
            return bool(_OPERAND_END.search(ending)) and not _KEYWORD_END.search(ending)
    return False


def blank_nested(source: Source, code: str) -> str:
    """Return the result of `blank_literals` with blanks for all that stands between brackets."""
    pieces, position = [], 0
    while opening := _BRACKET.search(code, position):
        closing = _find_closing(source, code, opening.start())
        pieces += [code[position : opening.end()], " " * (closing - opening.end()), code[closing]]
        position = closing + 1
    return "".join(pieces) + code[position:]


def _find_closing(source: Source, code: str, start: int) -> int:
    opening, depth = code[start], 0
    if opening in _PAIRS:
        for bracket in _PAIRS[opening].finditer(code, start):
            depth += 1 if bracket[0] == opening else -1
            if depth == 0:
                return bracket.start()
    raise source.error(start, _UNCLOSED.format(opening))
