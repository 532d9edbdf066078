"""Finds the line of a lecturer's own code in a traceback that a kernel has sent."""

from __future__ import annotations

import re
from collections.abc import Mapping

_COLOUR = re.compile(r"\x1b\[[\d;]*m")
_FRAME = re.compile(r"^(?:Cell In ?\[|File (.+?):\d+\b).*\n(?: .*\n)*?-*> *(\d+) (.*)", re.MULTILINE)
_LIBRARY = re.compile(r"/(?:lib/python[\d.]+t?|Lib|site-packages)/|/dslab/(?:check|grading|sim|view|widgets)/|^<")
_NEXT_ERROR = re.compile(r"^The above exception was the direct cause", re.MULTILINE)


def error_line(traceback: str, cells: Mapping[str, str]) -> tuple[str, int] | None:
    """Return the name of the cell or file in which an error arose, and the line there. Libraries are passed over.

    Args:
        cells: the code of each cell, by its name. Of cells with the same line at the same place, the first counts.
    """
    for error in _NEXT_ERROR.split(_COLOUR.sub("", traceback)):
        for file, number, code in reversed(_FRAME.findall(error)):
            path = file.replace("\\", "/")
            if path and not _LIBRARY.search(path):
                start = path.rfind("dslab/lessons/")
                return path[start:] if start >= 0 else path.rpartition("/")[2], int(number)
            places = [
                (name, at)
                for name, text in cells.items()
                for at, line in enumerate(text.split("\n"), start=1)
                if line.strip() == code.strip()
            ]
            if places and not path:  # the grader adds up to two lines above a cell's own
                return min(places, key=lambda place: max(1, abs(place[1] + 1 - int(number))))
    return None
