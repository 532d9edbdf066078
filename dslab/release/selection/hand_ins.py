"""Finds the other files of an unpacked hand-in, since nothing in a student's module or report says whose it is."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator
from pathlib import PurePosixPath

from dslab.release.cells import has_name, is_answered, parse
from dslab.release.files import Files

_IMPORT = re.compile(r"(?m)^[ \t]*(?:from +(\w+)|import +([\w., ]+))")
_FILE_NAME = re.compile(r"""["'(](?:\./)?([^"'()\n]{1,200}\.\w+)(?=["')])""")
_CANVAS = re.compile(r"[^_]+_(LATE_)?\d+_(?=\d+_)")  # a student's name and number, before each of their files


def files_of(hand_ins: Files, others: Files) -> set[str]:
    """Return those of `others` that came with these notebooks."""
    places = [PurePosixPath(name) for name in hand_ins]
    students_in = Counter(folder.parent for folder in {place.parent for place in places})
    starts, waiting = [], dict(hand_ins)
    for place in places:
        folder = place.parent
        is_one_of_a_class = len(folder.parts) > 2 and students_in[folder.parent] > 1
        if is_one_of_a_class or (len(folder.parts) > 1 and folder.name.startswith(place.stem)):
            starts.append(f"{folder}/")
        elif student := _CANVAS.match(place.name):
            starts.append(f"{folder}/{student[0]}")
    found = _starting_with(tuple(starts), others)
    while waiting:
        used = used_by(*waiting.popitem(), among=others.keys() - found)
        found |= used
        waiting |= {name: others[name] for name in used if name.endswith(".py")}
    return found


def used_by(name: str, data: bytes, among: Collection[str], *, all_cells: bool = False) -> set[str]:
    """Return the files that a module or notebook imports or names. Only typed cells count, unless `all_cells`."""
    if notebook := parse(data):
        cells = [cell for cell in notebook["cells"] if all_cells or is_answered(cell) or not has_name(cell)]
        text = "\n".join(cell["source"] for cell in cells)
    else:
        text = data.decode(errors="replace")
    folder = PurePosixPath(name).parent
    return _starting_with(tuple(f"{folder}/{path}" for path in _paths_in(text)), among)


def _paths_in(text: str) -> Iterator[str]:
    yield from _FILE_NAME.findall(text)
    for package, modules in _IMPORT.findall(text):
        for module in re.findall(r"(?:^|,) *(\w+)", package or modules):
            yield from (f"{module}.py", f"{module}/")


def _starting_with(starts: tuple[str, ...], names: Collection[str]) -> set[str]:
    return {name for name in names if name.startswith(starts)}
