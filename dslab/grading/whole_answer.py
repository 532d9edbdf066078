"""All the code of an answer as one text, for people who read it and for `copies`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from dslab.grading.cells import names_in
from dslab.grading.program_answers import Folders, named_folder

LONGEST = 200_000  # characters that are added to an answer
_LIBRARIES = {"vendor", "node_modules"}
_EXTENDS_ITSELF = re.compile(r"^class (\w+)\(\1\)", re.MULTILINE)


def whole_answer(text: str, stub: str, program: str, own: Sequence[str], folders: Folders) -> str:
    """The answer's cell, and below it the student's other cells that it needs and the sources of its folder.

    Args:
        stub: the cell as it was given out; a server of it that the answer lacks is looked for in the other cells.
        program: the name that a folder may have; "" if the exercise takes none.
    """
    asked = {*re.findall(r"^class (\w+)\(Node\)", stub, re.MULTILINE)}
    parts = [f"\n\n# ---- another cell ----\n{cell}" for cell in _cells_for(text, asked, own)]
    source = folders.get(named_folder(text, program) or "", "") if program else ""
    if not isinstance(source, str):
        from dslab.programs.source import SUFFIXES  # few assignments need `dslab.programs`

        parts += [f"\n\n# ---- file: {path} ----\n{data.decode(errors='replace')}"
                  for path, data in source.files.items()
                  if path.endswith(SUFFIXES) and _LIBRARIES.isdisjoint(PurePosixPath(path).parts)]
    return text + "".join(parts)[:LONGEST]


def _cells_for(text: str, asked: set[str], own: Sequence[str]) -> Iterator[str]:
    """For each name that a cell lacks, the last one that defines it, and so on."""
    defines, waiting, found = {cell: names_in(cell)[0] for cell in own}, [(text, asked)], set[str]()
    for cell, more in waiting:
        defined, needed = names_in(cell)
        found = (found | defined) - {*_EXTENDS_ITSELF.findall(cell)}
        for name in sorted(needed | more):
            if name not in found and (other := next((one for one in reversed(own) if name in defines[one]), None)):
                own = [one for one in own if one != other]
                found |= defines[other]
                waiting.append((other, set()))
                yield other
