"""Parses code in the syntax of a later Python, by rewriting that syntax. The result is only read, never run."""

from __future__ import annotations

import ast
import re
from functools import lru_cache

from dslab.check.exercises.modules import syntax_tree

_QUOTES = ('"""', "'''", '"', "'")
# A text without its end matches too: looking for the end from each quote would take quadratic time.
_TEXT = "|".join(
    rf"{quote}(?>\\.|(?!{quote}).)*+(?:{quote})?" if len(quote) == 3 else rf"{quote}(?>\\.|[^{quote}\n])*+{quote}?"
    for quote in _QUOTES
)
_IN_FIELD = r"""\s\#[^\n]{0,200}|[^{}"']|"(?>\\.|[^"\n]){0,200}+"|'(?>\\.|[^'\n]){0,200}+'"""
_FIELD = rf"\{{(?>{_IN_FIELD}|\{{(?>{_IN_FIELD}){{0,200}}+\}}){{1,500}}+\}}"
_LITERAL = re.compile(
    rf"\b(?P<prefix>r?[ft]r?)(?P<quote>{'|'.join(_QUOTES)})"
    rf"(?P<body>(?>\{{\{{|{_FIELD}|\\[^{{]|(?!(?P=quote))[^{{])*+)(?P<end>(?P=quote))?"
    rf"|\#[^\n]*|{_TEXT}",
    re.DOTALL | re.IGNORECASE,
)
_PARAMETERS = r"\[(?>[^\[\]]|\[(?>[^\[\]]|\[[^\[\]]*+\])*+\])++\]"
_RULES = (  # minor version, name, pattern, and what an older Python accepts in its place
    (13, "a type parameter default", rf"\b((?:def|class|type) +\w+)(?=\[[^\[\]=]*=){_PARAMETERS}", r"\1[T]"),
    (12, "a type parameter", rf"\b((?:def|class) +\w+) *{_PARAMETERS}", r"\1"),
    (12, "the `type` statement", rf"^([ \t]*)type +(\w+) *(?:{_PARAMETERS} *)?=", r"\1\2 ="),
    (14, "`except` without parentheses", r"^([ \t]*except\*? +)([\w.]+(?: *, *[\w.]+)+) *:", r"\1(\2):"),
    (15, "a lazy import", r"^([ \t]*)lazy +(?=import|from)", r"\1"),
    (
        15,
        "unpacking in a comprehension",
        r"([\[({]\s*+)\*\*?(?=(?:[\w.\s]|\([^()]*+\)|\[[^\[\]]*+\]){1,200}?\bfor\b)",
        r"\1",
    ),
)


@lru_cache(maxsize=512)
def parse(text: str) -> tuple[ast.Module, frozenset[tuple[int, str]]]:
    """Returns the tree of a cell or module, and the minor version and name of each new form in it.

    Both are empty if no Python that is known here accepts the text.
    """
    forms = set()

    def emptied(literal: re.Match[str]) -> str:
        if not literal["prefix"]:
            is_unfinished = literal[0][0] != "#" and literal[0][-1] != literal[0][0]
            return literal[0] if is_unfinished else "" if literal[0][0] == "#" else '"" '
        fields = "".join(re.findall(_FIELD, literal["body"].replace("{{", "")))
        if "t" in literal["prefix"].lower():
            forms.add((14, "a template string"))
        elif literal["quote"] in fields or "\\" in fields or (" #" if literal["quote"][1:] else "\n") in fields:
            forms.add((12, "an f-string with reused quotes, a backslash or a line break in a field"))
        else:
            return literal[0]
        return '"" ' if literal["end"] else '"'

    older = _LITERAL.sub(emptied, text)
    for minor, name, pattern, replacement in _RULES:
        older, count = re.subn(pattern, replacement, older, flags=re.MULTILINE)
        if count:
            forms.add((minor, name))
    tree = syntax_tree(text)
    tree = tree if tree.body or not forms else syntax_tree(older)
    return tree, frozenset(forms if tree.body else ())
