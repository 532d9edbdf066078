"""Collects the modules of a hand-in: from its `%%writefile` cells, and from its own files on a disk or in a zip."""

from __future__ import annotations

import re
import zipfile
from collections import defaultdict
from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import cache, partial
from itertools import islice
from pathlib import Path, PurePath

from dslab.check.exercises.modules import (
    NO_MODULES,
    ModuleError,
    Modules,
    Read,
    answer_cells,
    find_modules,
    read_file,
    top_level,
    written_files,
)
from dslab.common.limits import MODULE_BYTES
from dslab.grading.reading import archives
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.discovery import Found, without_ending
from dslab.grading.reading.hand_in_file import HandIn, HandInError, notebook_of
from dslab.grading.running.merge import Merged, asked_names, merge
from dslab.marks.assignment import Assignment
from dslab.marks.platforms.origins import split_upload
from dslab.services.confined import MachineError

_MODULE = re.compile(r"(\w+)(?:-[\d-]+| ?\(\d+\))?\.py(?:\.txt)?")   # as a platform or a browser renames a second copy


def modules_of(assignment: Assignment, hand_in: HandIn, merged: Merged, beside: Read | None = None) -> Modules:
    """Returns the modules that the answers use. A cell that writes a file goes before that file, as in *Run all*."""
    written = written_files(cell.source for cell in hand_in.cells if cell.kind == "code")
    if not written and beside is None:
        return NO_MODULES

    def read(path: str) -> bytes | None:
        if path in written:
            return written[path].encode()
        return beside(path) if beside else None

    cells = [cell for exercise in assignment.stubs if exercise in merged.answers
             for cell in answer_cells(merged.answers[exercise], asked_names(assignment, exercise), merged.own,
                                      names_in, read)]
    return find_modules(cells, read)


class ClassFiles:
    """Tells whose the Python files among the hand-ins are.

    Args:
        given: paths of the assignment's own files, which no student's copy replaces.
    """

    def __init__(self, assignment: Assignment, hand_ins: Sequence[Found], given: Collection[str]) -> None:
        self._assignment, self._hand_ins = assignment, hand_ins
        self._given = {top_level(path) for path in given if path.endswith(".py")}
        self._zipped, self._on_disk, self._answered = cache(_zipped), cache(_on_disk), cache(self._with_answers)

    def modules(self, found: Found, data: bytes) -> Modules:
        """Returns the modules of a hand-in; none if there is no file to look at.

        Raises:
            MachineError: the notebook was given as a single file, and its module may be another hand-in's.
        """
        if self._zipped(found.path) if found.entry else self._on_disk(found.path.parent):
            with suppress(HandInError):     # the worker will say so
                hand_in = notebook_of(data)
                merged = merge(self._assignment, hand_in)
                return modules_of(self._assignment, hand_in, merged, partial(self._read, found))
        return NO_MODULES

    def _read(self, found: Found, path: str) -> bytes | None:
        if top_level(path) in self._given:
            return None
        home, upload = found.place.parent, split_upload(found.place.name)[0]
        names = self._zipped(found.path).get(home, ()) if found.entry else self._on_disk(home)
        copies = [name for name in names if path[:-3] in name and _original(name) == (upload, path)]
        name = path if path in copies else max(copies, key=_numbers, default=path)
        if found.entry:
            entry = self._zipped(found.path).get((home / name).parent, {}).get(PurePath(name).name)
            data = _unzip(found.path, entry, path) if entry else None
        else:
            data = read_file(Path(home), name)
        if data is None or (upload and copies):
            return data
        below = [home / folder for folder in PurePath(name).parents[:-1]]
        if found.single:
            for other in (file for folder in (home, *below) for file in self._answered(folder) if file != found.path):
                raise MachineError(f"its answer imports {path}, which may belong to {other}: put the notebook and its "
                                   "files into a folder of their own, and pass that folder")
        elif not self._has_own_folder(found) or any(other.place.parent in below for other in self._others(found)):
            raise ModuleError(f"{path} was not read, because this notebook shares its folder with other hand-ins. Hand "
                              "in one folder containing your notebook and your files.")
        return data

    def _with_answers(self, folder: PurePath) -> list[Path]:
        """Returns up to two notebooks in a folder that answer this assignment."""
        def has_answers(file: Path) -> bool:
            with suppress(HandInError):
                return bool(merge(self._assignment, notebook_of(Found("", file).read())).answers)
            return True

        return [*islice(filter(has_answers, sorted(Path(folder).glob("[!.]*.ipynb*"))), 2)]

    def _others(self, found: Found) -> list[Found]:
        """Returns the hand-ins that may be another student's. All in a folder that a platform has made is one's."""
        if split_upload(found.name.rpartition("/")[0])[0]:
            return []
        return [other for other in self._hand_ins if found.may_be_anothers(other)]

    def _has_own_folder(self, found: Found) -> bool:
        """Other notebooks may lie in a folder that alone gives the student's name."""
        if "/" in found.name and without_ending(found.place).name == self._assignment.name:
            return True
        return not any(found.place.parent in other.place.parents for other in self._others(found))


def _original(name: str) -> tuple[tuple[str, ...], str]:
    upload, rest = split_upload(name)
    module = _MODULE.fullmatch(rest)
    return upload, f"{module[1]}.py" if module else ""


def _numbers(name: str) -> list[int]:
    """Orders the copies of a file from the first upload to the last."""
    return [int(number) for number in re.findall(r"\d{1,20}", name)]


def _on_disk(folder: PurePath) -> list[str]:
    try:
        return sorted(path.name for path in Path(folder).iterdir() if ".py" in path.name or path.is_dir())
    except OSError:
        return []


def _zipped(path: Path) -> dict[PurePath, dict[str, zipfile.ZipInfo]]:
    folders: dict[PurePath, dict[str, zipfile.ZipInfo]] = defaultdict(dict)
    for entry in archives.entries(path):
        if ".py" in (place := path / archives.place_of(entry)).name:
            folders[place.parent][place.name] = entry
    return folders


def _unzip(path: Path, entry: zipfile.ZipInfo, name: str) -> bytes:
    if archives.is_plain(entry):
        with suppress(Exception), zipfile.ZipFile(archives.source_of(path)) as archive, archive.open(entry) as file:
            return file.read(MODULE_BYTES + 1)
    raise ModuleError(f"{name} is a link or cannot be unpacked from the zip. Hand in the file itself.")
