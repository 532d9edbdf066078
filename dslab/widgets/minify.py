"""Takes out of a JavaScript text what only its reader needs: comments, indentation, spaces, spare punctuation.

It knows the style of the files in `static/` (every statement ends with its semicolon or brace, spaces stand around a
division, a comment stands on a line of its own or after two spaces) and no more of the language.
"""

from __future__ import annotations

import re

DEPTH = 4  # of template literals and braces within a template literal

COMMENT = re.compile(r"^[ \t]*(?://.*|/\*\*(?:[^*]|\*(?!/))*\*/)\n|[ \t]{2,}// .*$", re.MULTILINE)
INDENT = re.compile(r"^[ \t]+|\n(?=\n)", re.MULTILINE)
SPACE = re.compile(r"\s*(=>|[=!]==|&&|\|\||\?\?=?|[<>]=?|[-+*]=|[=?:,*/%{}()\[\];])\s*")
INLINE_TYPE = re.compile(r"/\*\* @type [^*\0]*\*/")
SIGN = re.compile(r" (?<![-+] )([-+]) (?![-+])")
ONE_PARAMETER = re.compile(r"\((?<!\w\()(\w+)\)(?==>)")

STRING = r"""(?:"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')"""
PATTERN = r"(?<=[ (,=:\[!&|?])/(?![ /*])(?:[^/\\\n\[]|\\.|\[(?:[^\]\\\n]|\\.)*\])+/"


def _template(depth: int) -> str:
    return rf"`(?:[^`\\$]|\\.|\$(?!\{{)|\$\{{{_inside(depth)}\}})*`"


def _inside(depth: int) -> str:
    nested = rf"|\{{{_inside(depth - 1)}\}}|{_template(depth - 1)}" if depth else ""
    return rf"""(?:{PATTERN}|[^{{}}`"']|{STRING}{nested})*"""


LITERAL = re.compile(f"({STRING}|{PATTERN}|{_template(DEPTH)})")


def minify(text: str) -> str:
    """The same program in fewer characters; what stands in strings, templates and patterns stays as it is."""
    parts = LITERAL.split(INDENT.sub("", COMMENT.sub("", text)))
    code = "\0".join(parts[::2])
    code = INLINE_TYPE.sub("", code).replace("\n.", ".")
    for pattern in (SPACE, SIGN, ONE_PARAMETER):
        code = "".join(pattern.split(code))  # leaves the group of each match, several times as fast as `sub`
    for end in (";}", ",}", ",]", ",)"):
        code = code.replace(end, end[1])
    parts[::2] = code.split("\0")
    return "".join(parts)
