"""Decides which files an update writes and removes. Nothing is changed here."""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath

from dslab.common.first_answers import IN_NOTEBOOK, Records, merged, records_in, stored
from dslab.release.answer_helpers import clashing_helpers
from dslab.release.cells import Cell, Notebook, has_name, id_from, is_answered, key, parse, to_bytes
from dslab.release.files import (
    BACKUPS,
    COURSE_FILE,
    RELEASED,
    SOURCES,
    CourseError,
    Files,
    for_students,
    is_notebook,
    names_below,
    omitted_in,
    read,
)
from dslab.release.given import Given, State, file_hash, given_in
from dslab.release.merge import Merge

_PROGRAMS = ("dslab/", "tests/", SOURCES)  # here a file that the course has dropped would still be run


@dataclass
class Plan:
    """An update of a folder.

    Attributes:
        changes: for each path, the content before and after; None stands for no file.
        notes: sentences for the student, by path.
        trusted: new notebooks in which all pictures and HTML are the course's own, or after a return, were here before.
    """

    changes: dict[str, tuple[bytes | None, bytes | None]] = field(default_factory=dict)
    notes: dict[str, list[str]] = field(default_factory=dict)
    trusted: Files = field(default_factory=dict)


def plan_update(folder: Path, files: Files, state: State, given: Given, missed: Given | None = None) -> Plan:
    """The update of a folder to the course in `files`. A folder without sources or without the package stays so."""
    if not (folder / SOURCES).is_dir():
        files = for_students(files, package=(folder / "dslab").is_dir())
        if not (folder / "dslab").is_dir() and not (folder / RELEASED).exists():  # the rest of it is the student's
            files = {name: data for name, data in files.items() if name.startswith("notebooks/")}
    plan = Plan()
    _plan_other_files(plan, folder, files, state.received, given)
    _plan_notebooks(plan, folder, files, state, given, missed)
    spelt = {name.casefold(): folder / name for name in files}
    for name in [name for name in plan.changes if name not in files and name.casefold() in spelt]:
        if spelt[name.casefold()].exists() and spelt[name.casefold()].samefile(folder / name):
            del plan.changes[name]  # this disk ignores case, so the removal would hit the new file
    return plan


def _plan_other_files(plan: Plan, folder: Path, files: Files, received: Given, given: Given) -> None:
    for name, new in files.items():
        if is_notebook(name) or (old := read(folder / name)) == new:
            continue
        if old is not None and (name, file_hash(old)) not in given and name != RELEASED:
            if (name, file_hash(new)) in received:
                continue  # only the student has changed it
            if received or name.startswith("notebooks/"):  # otherwise it is most likely just older
                plan.notes[name] = ["replaced; your version is in the backup"]
        plan.changes[name] = (old, new)
    for part in _PROGRAMS:
        if not any(name.startswith(part) for name in files):
            continue
        for name in names_below(folder, part):
            if name not in files:
                old = (folder / name).read_bytes()
                if not received or (name, file_hash(old)) in given:
                    plan.changes[name] = (old, None)


def _notebooks_in(folder: Path) -> Files:
    return {name: (folder / name).read_bytes() for name in names_below(folder, "notebooks") if is_notebook(name)}


def was_given_out(name: str, notebook: Notebook) -> bool:
    """True if a notebook lies where the course put it, and is not a student's copy."""
    path = PurePosixPath(name)
    return key(notebook, "name") == path.stem and str(path.parent) in ("notebooks", "notebooks/workshops")


def _plan_notebooks(plan: Plan, folder: Path, files: Files, state: State, given: Given, missed: Given | None) -> None:
    new = {name: notebook for name in files if is_notebook(name) and (notebook := parse(files[name]))}
    saved = _notebooks_in(folder) | {name: data for name in new if (data := read(folder / name)) is not None}
    old = {name: notebook for name, data in saved.items() if (notebook := parse(data))}
    for name in new:
        if saved.get(name) and name not in old:
            raise CourseError(
                f"Nothing was changed, because {name} cannot be read as a notebook and may contain your answers: "
                "repair or rename it, and run the command again"
            )
    merge = Merge(new, state.received, given, missed, files)
    ours = [name for name in old if name in new or was_given_out(name, old[name])]
    for name in ours:
        if merge.take(name, old[name]) and name not in new:
            plan.changes[name] = (saved[name], None)
            plan.notes[name] = ["no longer in the course; moved to the backup", *merge.notes[name]]
        elif name not in new and name in omitted_in(files) and COURSE_FILE in plan.changes:
            plan.notes[name] = ["no longer in the course; left in place because it contains your work"]
    for backup in state.unfinished:  # work may have left one notebook without reaching the other
        for name, data in _notebooks_in(folder / BACKUPS / backup).items():
            if notebook := parse(data):
                merge.take(name, notebook, only_missing=True)
    for name in old:
        if name not in ours:
            merge.take_answers(name, old[name])
    for name, notebook in new.items():
        cells = merge.cells(name)
        same = name in old and _texts(cells) == _texts(old[name]["cells"])
        if same and (name, file_hash(files[name])) in state.received:
            continue
        first = _first_answers(old.get(name), [old[place] for place in ours], cells)
        is_plain = cells == notebook["cells"] and not first
        data = files[name] if is_plain else _merged(notebook, old.get(name, notebook), cells, first)
        if data != saved.get(name):
            plan.changes[name] = (saved.get(name), data)
            plan.notes[name] = ["updated" if name in saved else "new", *merge.notes[name]]
        is_new = name in plan.changes or state.unfinished  # a killed update may have written it without signing it
        if is_new and all(_shows_only_text(cell) or cell in notebook["cells"] for cell in cells):
            plan.trusted[name] = data


def plan_return(folder: Path, files: Files, received: Given) -> Plan:
    """Plan to add files from another copy of the course, which has `received` these, to a folder of notebooks."""
    places = [name for name in names_below(folder) if name.endswith(".ipynb")]
    saved = {f"notebooks/{name}": (folder / name).read_bytes() for name in places}
    here = {name: notebook for name in saved if (notebook := parse(saved[name])) and was_given_out(name, notebook)}
    brought = {name: notebook for name in files if is_notebook(name) and (notebook := parse(files[name]))}
    merge = Merge(here, received, received | given_in({name: saved[name] for name in here}), in_use=True)
    plan = Plan()
    for name, data in files.items():
        is_ours = name in brought and was_given_out(name, brought[name])
        if not (is_ours and merge.take(name, brought[name])):
            _plan_own_file(plan, folder, name, data, received)
    for name in merge.doubtful:  # even if nothing is merged, the student must hear of edits that may be missing
        plan.notes[name] = list(merge.notes[name])
    for name in sorted({*merge.parked, *(path for path, _ in merge.instead | merge.below)}):
        notebook = here[name]
        ids = {cell["id"] for cell in notebook["cells"]}
        own = [cell for cell in notebook["cells"] if not has_name(cell) or is_answered(cell)]
        # An earlier return may have added the same cells.
        cells = [cell for cell in merge.cells(name) if cell["id"] in ids or cell["source"].strip() not in _texts(own)]
        added = [cell for cell in cells if cell not in notebook["cells"]]
        forms = (_first_answers(notebook, list(brought.values()), cells), records_in(brought.get(name)))
        first = merged(map(stored, forms))
        if sorted(_texts(cells)) == sorted(_texts(notebook["cells"])) and first == records_in(notebook):
            continue
        data = _merged(notebook, notebook, cells, first)
        plan.changes[name] = (saved[name], data)
        if not any(cell.get("outputs") for cell in added):
            plan.trusted[name] = data
        clashes = [f"two of your cells now define {helper}, so delete one" for helper in clashing_helpers(own, added)]
        plan.notes[name] = ["merged", *merge.notes[name], *clashes]
    return plan


def _plan_own_file(plan: Plan, folder: Path, name: str, data: bytes, received: Given) -> None:
    """Plan to write a file that cannot be merged. If the student has another version here, it goes beside that."""
    path = folder / name.removeprefix("notebooks/")
    if not path.resolve().is_relative_to(folder.resolve()):
        raise CourseError(f"Nothing was changed, because a link leads {name} out of the course. Remove that link")
    old = read(path)
    if old is None or (old != data and (name, file_hash(old)) in received):
        plan.changes[name] = (old, data)
        plan.notes[name] = ["added" if old is None else "your version has replaced the course's"]
    elif work_in(old) != work_in(data):
        other = path.with_stem(f"{path.stem}-from-download-{file_hash(data)[:6]}")
        if not other.exists():
            plan.changes[str(PurePosixPath(name).with_name(other.name))] = (None, data)
            plan.notes[name] = [f"stays as it was, and the download's version is beside it as {other.name}"]


def work_in(data: bytes) -> object:
    """Return what counts when two files are compared. JupyterLite lays out notebooks and other JSON in its own way."""
    with suppress(ValueError, RecursionError):
        return _texts(notebook["cells"]) if (notebook := parse(data)) else json.loads(data)
    return data


def _texts(cells: list[Cell]) -> list[str]:
    return [cell["source"].strip() for cell in cells]


def _shows_only_text(cell: Cell) -> bool:
    return all(set(output.get("data", ())) <= {"text/plain"} for output in cell.get("outputs") or ())


def _first_answers(old: Notebook | None, others: list[Notebook], cells: list[Cell]) -> Records:
    """Return the first answers in a notebook, and in the cells that move into it. Their outputs will be replaced."""
    ids = {cell["id"] for cell in cells}
    arriving = [cell for notebook in others for cell in notebook["cells"] if cell["id"] and cell["id"] in ids]
    return merged([stored(records_in(old)), stored(records_in({"cells": arriving}))])


def _merged(new: Notebook, old: Notebook, cells: list[Cell], first_answers: Records) -> bytes:
    """The file of a new notebook with these cells, and with the student's settings, such as the kernel."""
    settings = {name: value for name, value in old["metadata"].items() if name not in ("dslab", "widgets")}
    if first_answers:
        settings[IN_NOTEBOOK] = stored(first_answers)
    cells = [cell | {"id": cell["id"] or id_from(str(index))} for index, cell in enumerate(cells)]
    return to_bytes(new | {"cells": cells, "metadata": new["metadata"] | settings, "nbformat_minor": 5})
