"""The source of an answer that is a program, read off the hand-in's text. No line of the student's runs for that.

Such an answer is a `%%program` cell, or Python that assigns to the answer's name either `folder("place")` or the name
of a `%%program` cell of the student's own.
"""

from __future__ import annotations

import ast
import base64
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Any

from dslab.common.magics import plain_python
from dslab.grading.reading.program_cells import program_cell

if TYPE_CHECKING:
    from dslab.programs.source import Source

# The folders that a hand-in names, by those names: each one's source, or a sentence on why there is none.
Folders = Mapping[str, "Source | str"]


def _assigned(text: str, name: str) -> ast.expr | None:
    """What the cell last assigns to the name at its top level."""
    with suppress(SyntaxError, ValueError, RecursionError, MemoryError):
        for one in reversed([] if program_cell(text) else ast.parse(plain_python(text)).body):
            if isinstance(one, ast.Assign) and any(getattr(target, "id", "") == name for target in one.targets):
                return one.value
    return None


def named_folder(text: str, name: str) -> str | None:
    """The place in `name = folder("place")`, if the answer says that."""
    match _assigned(text, name):
        case ast.Call(ast.Name("folder") | ast.Attribute(attr="folder"), [ast.Constant(str(place))], []):
            return place
    return None


def folders_of(programs: Mapping[str, str], answers: Mapping[str, str],
               read: Callable[[PurePosixPath], Source]) -> dict[str, Source | str]:
    """The folders that these answers name.

    Args:
        programs: the answer's name, for each exercise whose answer is a program.
        read: gives the folder at a place below the notebook's own, or raises a BuildError.
    """
    from dslab.programs.source import BuildError

    folders: dict[str, Source | str] = {}
    for exercise, name in programs.items():
        if (named := named_folder(answers.get(exercise, ""), name)) is None or named in folders:
            continue
        place = PurePosixPath(named.replace("\\", "/"))
        try:
            if place.is_absolute() or not place.parts or ".." in place.parts or not named.isprintable():
                raise BuildError(f"The folder {named!r:.80} must be next to the notebook.")
            folders[named] = read(place)
        except BuildError as error:
            folders[named] = str(error)
    return folders


def _followed(text: str, name: str, own: Sequence[str]) -> str:
    """The student's own `%%program` cell if the answer only names it, and else the answer."""
    if isinstance(other := _assigned(text, name), ast.Name):
        return next((one for one in reversed(own) if (cell := program_cell(one)) and cell.name == other.id), text)
    return text


def names_program(text: str, name: str, own: Sequence[str]) -> bool:
    """Whether an answer is meant as a program, even if its folder can't be read off the text."""
    match _assigned(text, name):
        case ast.Call(ast.Name("folder") | ast.Attribute(attr="folder")):
            return True
    return program_cell(_followed(text, name, own)) is not None


def described(text: str, name: str, own: Sequence[str], folders: Folders) -> dict[str, Any]:
    """An answer as plain values, for the merged notebook; `source_of` reads them."""
    text = _followed(text, name, own)
    if cell := program_cell(text):
        return {"cell": f"{cell.file} {cell.options}", "text": cell.body}
    if (named := named_folder(text, name)) is None:
        return {"problem": f'The answer must be a cell that begins with %%program, or {name} = folder("its name").'}
    source = folders.get(named, f"The folder {named!r:.80} was not handed in with the notebook.")
    if isinstance(source, str):
        return {"problem": source}
    return described_source(source)


def described_source(source: Source) -> dict[str, Any]:
    """Returns a source in the form of `described`."""
    return {"folder": source.name, "files": {path: base64.b64encode(data) for path, data in source.files.items()}}


def source_of(answer: Mapping[str, Any]) -> Source:
    """What `described` has described.

    Raises:
        BuildError: the answer is no program.
    """
    from dslab.programs.source import BuildError, Source

    if "problem" in answer:
        raise BuildError(answer["problem"])
    if "cell" in answer:
        return Source.from_cell(answer["cell"], answer["text"])
    return Source(answer["folder"], {path: base64.b64decode(data) for path, data in answer["files"].items()})
