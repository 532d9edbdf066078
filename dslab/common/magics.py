"""Reads a notebook cell as plain Python, for everything that asks which names a cell defines, imports or uses.

IPython's own transformer turns the body of `%%time` into a string, in which no name can be seen. It is also slow to
load, and a student's bare Python lacks it.
"""

from __future__ import annotations

import ast
import re
import warnings

_CELL_MAGIC = re.compile(r"\s*%%(\w+).*")
WRAPPERS = ("time", "timeit", "capture", "prun")  # the cell magics that only run the code below them
_LINE_MAGIC = re.compile(
    r"""^(?P<indent>[ \t]*)
    (?P<target>\w[\w., ]*=[ ]*)?
    (?: (?P<timed>%time[ ]+)
      | (?: %[%\w] | !(?!=) | \? ) (?:.*\\\n)* .*  # a magic or shell command, with its continuation lines
      | [\w.]+\?{1,2}[ ]*$                         # a request for help
    )""",
    re.MULTILINE | re.VERBOSE,
)


def plain_python(cell: str) -> str:
    """Return the Python code that a cell runs, with every line in its place. A cell such as `%%bash` has none."""
    while magic := _CELL_MAGIC.match(cell):
        if magic[1] not in WRAPPERS:
            return ""
        blank_lines = "\n" * magic[0].count("\n")
        cell = blank_lines + cell[magic.end() :]
    # A line of a formula or of a string may begin with "%" too.
    if not _LINE_MAGIC.search(cell) or _is_python(cell):
        return cell
    return _LINE_MAGIC.sub(_as_statement, cell)


def _is_python(text: str) -> bool:
    try:
        with warnings.catch_warnings(action="ignore"):
            ast.parse(text)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return False
    return True


def _as_statement(magic: re.Match[str]) -> str:
    start = magic["indent"] + (magic["target"] or "")
    if magic["timed"]:
        return start
    continuation_lines = "\n" * magic[0].count("\n")
    return f"{start}None{continuation_lines}"
