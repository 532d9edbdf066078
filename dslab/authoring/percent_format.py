"""Splits a source into the cells that jupytext finds, and asks jupytext only about unusual ones.

jupytext goes through code character by character, and validates each cell: several seconds for the whole course.
"""

from __future__ import annotations

import re
from typing import Any

import jupytext
from jupytext.cell_metadata import text_to_metadata
from jupytext.stringparser import StringParser

from dslab.authoring.rules import check_header

_HEADER = re.compile(r"# %% (\[markdown\] )?(name=.*)")
_AFTER_CELL = re.compile(r"\n(?=# %% )")
_OTHER_HEADER = re.compile(r"#[^\S\n]*+(?:%%++(?!\S)|<codecell>|In\[)")
_OTHER_LINE_END = re.compile("[\r\v\f\x1c-\x1e\x85\u2028\u2029]")
_FENCE = re.compile(r"\n#? *+(?:```|~~~).*")
_CLOSED_FENCES = re.compile(r"(?:\n# ```\w*\n# ```)*")
# A comment that jupytext may take for an escaped magic, request for help or command of the shell.
_ESCAPED = re.compile(
    r"\n[^\S\n]*+#(?>#|[^\S\n])*+"
    r"(?:[%!?+]|[\w$]++\s*+=\s*+[%!]|\S*\?[^\S\n]*+$|(?:cat|cd|cp|mv|rm|copy|echo|ls|ren|\w+dir)\b)",
    re.MULTILINE,
)


def split_cells(text: str) -> list[Any]:
    """Return the cells of a file in the percent format, each with its "cell_type", "metadata" and "source".

    Raises:
        nbformat.ValidationError: a header has metadata that no notebook may have.
    """
    cells = [_read_cell(piece) for piece in _AFTER_CELL.split(text.removesuffix("\n"))]
    return cells if all(cells) else _ask_jupytext(text)


def _ask_jupytext(text: str) -> list[Any]:
    return list(jupytext.reads(text, fmt="py:percent").cells)


def _read_cell(text: str) -> Any:
    """Read a header and the lines below it. Return None unless they surely are one whole cell."""
    lines = text.split("\n")
    header = _HEADER.fullmatch(lines[0])
    if not header or _OTHER_HEADER.search(text, header.end()) or _OTHER_LINE_END.search(text):
        return None
    kind = "markdown" if header[1] else "code"
    title, keys = text_to_metadata(header[2], allow_title=True)
    tags = keys.get("tags", [])
    if title or check_header(kind, keys) or len(set(tags)) < len(tags) or _ends_in_string(lines):
        return None
    has_quotes = '"""' in text or "'''" in text
    if kind == "markdown" and (has_quotes or not _CLOSED_FENCES.fullmatch("".join(_FENCE.findall(text)))):
        return None
    if _ESCAPED.search(text) or re.search(r"\\\s*\n", text):  # a backslash can continue a magic
        return _ask_jupytext(text + "\n")[0]
    body = _without_gap(lines)[1:]
    if kind == "markdown":
        body = [line[2:] if line.startswith("# ") else line.removeprefix("#") for line in body]
    return {"cell_type": kind, "metadata": keys, "source": "\n".join(body)}


def _ends_in_string(lines: list[str]) -> bool:
    parser = StringParser("python")
    for line in lines:
        if '"""' in line or "'''" in line:
            parser.read_line(line)
    return bool(parser.is_quoted())


def _without_gap(lines: list[str]) -> list[str]:
    """Remove the one or two blank lines that separate a cell from the next."""
    if [bool(line.strip()) for line in lines[-3:]] == [True, False, False]:
        return lines[:-2]
    return lines if lines[-1] else lines[:-1]
