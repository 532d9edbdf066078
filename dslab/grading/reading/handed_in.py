"""Reads all that grading needs of a hand-in, and turns it into files that the reports can keep."""

from __future__ import annotations

import hashlib
import json
from base64 import b64decode, b64encode
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

from dslab.check.exercises.modules import NO_MODULES, Modules
from dslab.common.first_answers import remove_records
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, json_of, notebook_of
from dslab.grading.reading.module_files import ClassFiles
from dslab.grading.reading.program_answers import Folders
from dslab.marks.assignment import Assignment


class HandedIn(NamedTuple):
    """A notebook, with the programs' folders and the modules that its answers use."""

    data: bytes
    folders: Folders | None = None
    modules: Modules = NO_MODULES


class Reader:
    """Reads the hand-ins of one class.

    Args:
        assignment: None for an exam, which comes without files.
        given: as `ClassFiles` takes them.
    """

    def __init__(self, assignment: Assignment | None, hand_ins: Sequence[Found], given: Collection[str] = ()) -> None:
        self._assignment = assignment
        self._hand_ins = hand_ins
        self._class_files = ClassFiles(assignment, hand_ins, given) if assignment else None

    def read(self, found: Found) -> HandedIn:
        """Return a hand-in's files. Raises HandInError, or MachineError if it is not clear whose a module is."""
        data = found.read()
        if found.is_kept:
            return _with_kept_files(data, found)
        if not self._assignment or not self._class_files:
            return HandedIn(data)
        folders = None
        if self._assignment.programs and b"folder" in data:
            from dslab.grading.reading.program_folders import handed_in_folders  # `dslab.programs` is slow to load

            folders = handed_in_folders(self._assignment, data, found, self._hand_ins)
        return HandedIn(data, folders, self._class_files.modules(found, data))


class Copy(NamedTuple):
    """What is kept of a hand-in.

    Attributes:
        content: a fingerprint that saving or running the notebook again does not change.
        notebook: without its outputs.
        files: the folders and modules as JSON, if there are any.
        problem: why it cannot be read. The fingerprint is then of its bytes, and there is nothing to keep.
    """

    content: str
    notebook: bytes = b""
    files: bytes = b""
    problem: str = ""


def copy_of(found: Found, reader: Reader) -> Copy:
    """Return what to keep of a hand-in. Raises MachineError as `Reader.read` does."""
    try:
        handed_in = reader.read(found)
        hand_in = notebook_of(handed_in.data)
    except HandInError as error:
        return Copy(_digest(_own_bytes(found) or str(error).encode()), problem=str(error))
    notebook = _without_outputs(json_of(handed_in.data))
    files = _as_json(handed_in)
    written = [cell for cell in hand_in.cells if cell.source.strip()]
    cells = [[cell.kind, cell.source, cell.raw.get("attachments") or {}] for cell in written]
    about = hand_in.metadata.get("dslab")
    exam = about.get("exam") if isinstance(about, dict) else None
    content = _digest(json.dumps([cells, exam, files], sort_keys=True).encode())
    return Copy(content, json.dumps(notebook).encode(), json.dumps(files).encode() if files else b"")


def _own_bytes(found: Found) -> bytes:
    """Return what identifies an unreadable hand-in. The class's zip does not, since it changes with each download."""
    if found.others:
        return str(sorted((entry.CRC, entry.file_size) for entry in found.others)).encode()
    with suppress(HandInError):
        return replace(found, problem="").read()  # with a known problem, it would not be opened
    return b""


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]


def _without_outputs(notebook: dict[str, Any]) -> dict[str, Any]:
    remove_records(notebook)
    if isinstance(notebook.get("metadata"), dict):
        notebook["metadata"].pop("widgets", None)
    for cell in notebook.get("cells", ()):
        if isinstance(cell, dict) and "outputs" in cell:
            cell.update(outputs=[], execution_count=None)
    return notebook


def _as_json(handed_in: HandedIn) -> dict[str, Any]:
    files: dict[str, Any] = {"modules": handed_in.modules} if handed_in.modules.packages else {}
    for name, folder in (handed_in.folders or {}).items():
        if isinstance(folder, str):  # it says why the folder cannot be used
            files.setdefault("folders", {})[name] = folder
        else:
            contents = {path: b64encode(data).decode() for path, data in folder.files.items()}
            files.setdefault("folders", {})[name] = [folder.name, contents]
    return files


def _with_kept_files(data: bytes, found: Found) -> HandedIn:
    path = found.path.with_suffix(".json")
    files = json.loads(path.read_bytes()) if path.exists() else {}
    folders = {name: _folder_from(stored) for name, stored in files.get("folders", {}).items()}
    return HandedIn(data, folders or None, Modules(*files.get("modules", NO_MODULES)))


def _folder_from(stored: Any) -> Any:
    from dslab.programs.source import Source

    if isinstance(stored, str):
        return stored
    name, contents = stored
    return Source(name, {path: b64decode(text) for path, text in contents.items()})
