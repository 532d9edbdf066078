"""`python -m dslab release`: the students' version of an assignment, ours or nbgrader's.

Solutions become stubs, hidden tests are cut, cells with hidden checks are left out, and it is made sure that no mark
and no line of any of them is left anywhere. The files in its list go with it.
"""

from __future__ import annotations

import argparse
import copy
import json
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.first_answers import remove_records
from dslab.common.outputs import Output, OutputError
from dslab.common.public_list import how_to_mark, list_beside, read_marked
from dslab.grading.reading import regions
from dslab.grading.reading.assignment import NBGRADER_STUB, assignment_of, read_instructors
from dslab.grading.reading.delimiters import changed_marks, with_usual_marks
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of, json_of, read_bytes, read_notebook
from dslab.grading.reading.support_files import listed_beside, read_beside, read_files
from dslab.grading.reading.unlisted_files import find_unlisted
from dslab.grading.trial import try_assignment
from dslab.release.assignment_files import dead_links, left_from_earlier, unsafe_files
from dslab.release.selection.unpacking import UnreadableError, members_of

_TEXT_STUB = ("YOUR ANSWER HERE",)

# Shorter lines ("return False", "for entry in log:") are nobody's secret, and neither are signatures and imports.
_SECRET = 20  # characters without white space
_NO_SECRET = re.compile(r"\s*(?:###|@|(?:async\s+def|def|class|import|from)\s)")

Cell = dict[str, Any]


class ReleaseError(Exception):
    """An assignment that cannot be released; the text has a line for each cause."""


def _squeezed(text: str) -> str:
    return re.sub(r"\s+", "", text)


def _keys(cell: Cell, name: str) -> dict[str, Any]:
    keys = cell["metadata"].get(name)
    return keys if isinstance(keys, dict) else {}


def _name(cell: Cell, number: int) -> str:
    return str(cell.get("id") or _keys(cell, "nbgrader").get("grade_id") or f"number {number}")


def _is_answer(cell: Cell) -> bool:
    role = _keys(cell, "dslab").get("role")
    return role == "answer" or (role is None and bool(_keys(cell, "nbgrader").get("solution")))


def _is_check(cell: Cell) -> bool:
    role = _keys(cell, "dslab").get("role")
    return role == "check" or (role is None and not _is_answer(cell) and bool(_keys(cell, "nbgrader").get("grade")))


def _is_kept_out(cell: Cell) -> bool:
    """Whether students do not get the cell at all."""
    return bool(_keys(cell, "dslab").get("hidden")) or "solution" in cell["metadata"].get("tags", ())


def _given_out(cell: Cell) -> str:
    """A cell's text as students get it.

    Raises:
        RegionError: a region does not open or close where it must.
    """
    text = regions.without_mark_scheme(regions.without_hidden_tests(cell["source"]))
    if not _is_answer(cell):
        return text
    stub: Sequence[str] = (regions.DEFAULT_STUB,) if _keys(cell, "dslab") else NBGRADER_STUB
    stub = _TEXT_STUB if cell["cell_type"] == "markdown" else stub
    # As nbgrader does: without markers the whole cell is the solution.
    return regions.stub_of(text, stub) if regions.has_solution(text) else "\n".join(stub)


def _run_before_answers(cells: Sequence[Cell]) -> int:
    """Counts the cells at the top whose outputs can owe nothing to a model answer or a hidden check.

    Standing above the answers is not enough, because a cell may have been run again later. Its count tells.
    """
    runs = 0
    for index, cell in enumerate(cells):
        if cell["cell_type"] == "code":
            runs += 1
            is_secret = _is_answer(cell) or _is_check(cell) or _is_kept_out(cell) or regions.has_mark(cell["source"])
            if is_secret or cell.get("execution_count") != runs:
                return index
    return len(cells)


def _shows(text: str, attachment: str) -> bool:
    return bool(re.search(rf"""attachment:{re.escape(unquote(attachment))}(?![^\s)"'>])""", unquote(text)))


def _released(cell: Cell, text: str, keeps_outputs: bool) -> Cell:
    cell = copy.deepcopy(cell)
    cell["source"] = text
    metadata, keys = cell["metadata"], _keys(cell, "nbgrader")
    if cell["cell_type"] == "code" and not keeps_outputs:
        cell["outputs"], cell["execution_count"] = [], None
    if shown := {name: data for name, data in (cell.pop("attachments", None) or {}).items() if _shows(text, name)}:
        cell["attachments"] = shown
    if _is_answer(cell) or _is_check(cell):
        metadata["deletable"] = False
    if _is_answer(cell) and _keys(cell, "dslab"):
        metadata["dslab"]["stub"] = regions.fingerprint(text)
    if _is_check(cell) and _keys(cell, "dslab"):
        metadata["jupyter"] = {**_keys(cell, "jupyter"), "source_hidden": True}
    if _is_check(cell) or keys.get("locked"):
        metadata["editable"] = False
        if keys:
            keys["locked"] = True
    return cell


def _strings(value: Any) -> Iterator[str]:
    waiting = [value]
    while waiting:
        one = waiting.pop()
        if isinstance(one, str):
            yield one
        elif isinstance(one, dict):
            waiting += [*one, *one.values()]
        elif isinstance(one, list):
            # Jupyter stores a text as its lines; put together it is one text again.
            waiting += ["".join(one)] if all(isinstance(part, str) for part in one) else one


def _secrets(cells: Sequence[Cell], texts: Sequence[str | None]) -> Iterator[tuple[int, str]]:
    """Lines that students must not see, with the index of their cell.

    A line that the author also wrote in the open is no secret, unless it stands between the marks of a solution; what
    the open part of that same cell says (a docstring that names a method) is none either.
    """
    in_the_open = _squeezed("\n".join(text for text in texts if text is not None))
    for index, (cell, text) in enumerate(zip(cells, texts, strict=True)):
        solution = regions.solution_lines(cell["source"]) if _is_answer(cell) else []
        kept = _squeezed(text or "")
        for line in cell["source"].split("\n"):
            bare = _squeezed(line)
            if len(bare) < _SECRET or _NO_SECRET.match(line) or bare in kept:
                continue
            if line in solution or bare not in in_the_open:
                yield index, line


def _leak(
    cells: Sequence[Cell], texts: Sequence[str | None], notebook: dict[str, Any], files: Sequence[tuple[str, bytes]]
) -> str:
    """The first mark or secret line that the students' version or a file beside it has, as one sentence; or nothing."""
    found = [(f'the cell "{_name(cell, number)}"', "\n".join(_strings(cell)))
             for number, cell in enumerate(notebook["cells"], start=1)]  # fmt: skip
    found.append(("the notebook's metadata", "\n".join(_strings(notebook["metadata"]))))
    texts_beside = ((name, data.decode("utf-8", "replace")) for name, data in files if 0 not in data)
    found += [(f'the file "{name}" beside the notebook', text) for name, text in texts_beside]
    for place, text in found:
        if regions.has_mark(text):
            return f"{place} still contains a solution or hidden-test marker: remove the marked region"
    places = [(place, _squeezed(text)) for place, text in found]
    for index, line in _secrets(cells, texts):
        for place, shown in places:
            if _squeezed(line) in shown:
                secret = "solution" if _is_answer(cells[index]) else "hidden check"
                owner = f'the {secret} of "{_name(cells[index], index + 1)}"'
                return (
                    f"{place} reveals a line of {owner}, {line.strip()!r}: remove that line from there or from the "
                    f"{secret}"
                )
    return ""


def student_version(notebook: dict[str, Any], files: Sequence[tuple[str, bytes]] = ()) -> dict[str, Any]:
    """What students get of an assignment.

    Args:
        notebook: the instructor's, as JSON data; it stays as it is.
        files: that are given out with it, by name.

    Raises:
        ReleaseError: it is the students' already, a region does not close, or a line of a solution would be left.
        HandInError: it has no answer cell or no check.
    """
    hand_in = hand_in_of(notebook)
    assignment_of(hand_in, "")
    cells = [{**cell.raw, "source": cell.source, "metadata": cell.raw.get("metadata", {})} for cell in hand_in.cells]
    metadata = copy.deepcopy(hand_in.metadata)
    ours = metadata.get("dslab")
    if isinstance(ours, dict) and ours.get("kind") == "student":
        raise ReleaseError("this is already the student version: pass the instructor version")
    texts: list[str | None] = []
    for number, cell in enumerate(cells, start=1):
        try:
            if not _is_answer(cell) and regions.has_solution(cell["source"]):
                words = "contains a solution but is not an answer cell: make it one, or remove the markers"
                raise ReleaseError(f'the cell "{_name(cell, number)}" {words}')
            texts.append(None if _is_kept_out(cell) else _given_out(cell))
        except regions.RegionError as error:
            raise ReleaseError(f'the cell "{_name(cell, number)}", line {error.line}: {error}') from None
    if isinstance(ours, dict):
        ours["kind"] = "student"
    result = {key: value for key, value in notebook.items() if key not in ("cells", "metadata")}
    metadata.pop("widgets", None)  # the saved state of every widget, including those that show a model answer
    harmless = _run_before_answers(cells)
    kept = [_released(cells[at], text, at < harmless) for at, text in enumerate(texts) if text is not None]
    result |= {"cells": kept, "metadata": metadata}
    remove_records(result)
    leak = _leak(cells, texts, result, files)
    if leak:
        raise ReleaseError(leak)
    return result


def changes(before: dict[str, Any], after: dict[str, Any]) -> list[str]:
    """Which cells differ between two releases, one sentence each."""
    old, new = ({_name(cell, number): cell["source"] for number, cell in enumerate(one["cells"], start=1)}
                for one in (before, after))  # fmt: skip
    found = [f'the cell "{name}" is new' for name in new if name not in old]
    found += [f'the cell "{name}" was removed' for name in old if name not in new]
    found += [f'the cell "{name}" has changed' for name in new if name in old and new[name] != old[name]]
    return found


def _earlier(target: Path, made: dict[str, Any]) -> dict[str, Any] | None:
    """The notebook that stands there, if it is a release of the same assignment: no solution, and some cell alike."""
    try:
        hand_in = read_notebook(target)
    except HandInError:
        return None
    cells = [{**cell.raw, "source": cell.source, "metadata": {}} for cell in hand_in.cells]
    alike = {cell["source"] for cell in cells} & {cell["source"] for cell in made["cells"]}
    return {"cells": cells} if alike and not any(regions.has_mark(cell["source"]) for cell in cells) else None


def _read(path: Path) -> dict[str, Any]:
    """The instructor's notebook as JSON data."""
    read_instructors(path)  # refuses what is too large, or not a notebook
    return with_usual_marks(json.loads(path.read_bytes().decode("utf-8-sig")), changed_marks(path))


def _texts_in(files: dict[str, bytes]) -> Iterator[tuple[str, bytes]]:
    """Yields each file as UTF-8 text, and in place of an archive, its members."""
    for name, data in files.items():
        with suppress(UnreadableError):  # `unsafe_files` refuses such an archive, unless it is marked
            yield from ((name, text) for _, text in members_of(data))


def _refuse(faults: Sequence[str]) -> None:
    if faults:
        raise ReleaseError("\n  ".join(["not released:", *faults]))


def _neighbours(path: Path) -> dict[Path, dict[str, Any]]:
    """Returns the other instructor notebooks in an assignment's folder, as JSON data."""
    found = {}
    for other in sorted(set(path.parent.glob("*.ipynb")) - {path}):
        with suppress(HandInError, ReleaseError):  # it is no instructor's notebook
            notebook = with_usual_marks(json_of(read_bytes(other)), changed_marks(other))
            student_version(notebook)
            found[other] = notebook
    return found


def _listed_files(path: Path) -> dict[str, bytes]:
    return read_files(path.parent, [name for name in listed_beside(path) if name != list_beside(path).name])


def secrets_in_listed_files(path: Path) -> list[str]:
    """Searches the listed files of the assignment at `path`, and returns a sentence for each reason to hold one back.

    Raises:
        HandInError: the notebook, its list or a listed file cannot be read.
    """
    files = _listed_files(path)
    if not files:
        return []
    notebooks = {path: _read(path)} | _neighbours(path)
    assignments = {place: hand_in_of(notebook) for place, notebook in notebooks.items()}
    faults = list(unsafe_files(path, files, assignments))
    marked = read_marked(list_beside(path))
    texts = list(_texts_in({name: data for name, data in files.items() if name not in marked}))
    for place, notebook in notebooks.items():
        try:
            student_version(notebook, texts)
        except ReleaseError as error:
            cause = "" if place == path else f"because of {place.name}, "
            faults.append(f"{cause}{error}. If students may read it, {how_to_mark(list_beside(path).name)}")
    return faults


def release(path: Path, folder: Path) -> list[str]:
    """Writes the students' version of the notebook at `path` into a folder; what to tell, line by line.

    Raises:
        ReleaseError, HandInError: it cannot be released.
        OutputError: it cannot be written, or would replace a file that is not an earlier release.
    """
    notebook = _read(path)
    made = student_version(notebook)
    beside = read_beside(path)
    files = _listed_files(path)
    target = folder / path.name
    if target.resolve() == path.resolve():
        raise ReleaseError("--out is the folder that contains the instructor notebook: choose a different one")
    lines = [cell | {"source": cell["source"].splitlines(keepends=True)} for cell in made["cells"]]
    text = json.dumps(made | {"cells": lines}, indent=1, sort_keys=True, ensure_ascii=False) + "\n"
    everything = files | {path.name: text.encode("utf-8")}
    unlisted = find_unlisted(path.parent, hand_in_of(notebook).cells, dict(beside.files))
    linked = dead_links(path, everything)
    advice = unlisted.including(linked).advice(str(list_beside(path)))
    missing = list(left_from_earlier(path, folder, everything))
    # If there is a list, a name in the code is too weak a sign to stop a release: the model answers will tell.
    lacks_list = not list_beside(path).is_file()
    if advice and (missing or linked or unlisted.secret or lacks_list):
        missing.append(advice)
    _refuse([*secrets_in_listed_files(path), *missing])
    faults, remarks = try_assignment(notebook, beside)
    if faults:
        if advice:
            faults.append(advice)
        raise ReleaseError("\n  ".join(["not released, because it would be graded wrongly:", *faults]))
    for remark in remarks:
        print(f"warning: {path}: {remark}", file=sys.stderr)
    with Output(
        folder, "students' notebooks", inputs=[path, *(path.parent / name for name in files)], wait=True
    ) as out:
        earlier, there = _earlier(target, made), {name for name in files if (folder / name).exists()}
        written = out.renew(everything, known=earlier is not None)
    copied = [f"  with {name}" + ", which has changed" * (name in there) for name in written if name in files]
    if earlier is None:
        return [f"{target}: released", *copied]
    found = changes(earlier, made)
    told = f"{len(found)} cells differ from the earlier release" if len(found) != 1 else "1 cell differs"
    return [f"{target}: released; {told if found else 'no cell differs from the earlier release'}",
            *(f"  {one}" for one in found), *copied]  # fmt: skip


def main(argv: Sequence[str] | None = None) -> int:
    """Releases assignments; returns 0, or 1 if one of them could not be, or 2 after a mistake in the arguments."""
    parser = Parser(
        prog="python -m dslab release", description="Create the student version of a dslab or nbgrader assignment."
    )
    parser.epilog = (
        "To create the student version of the whole course instead of one assignment, use `release "
        "--course FOLDER [--notebooks-only] [--solutions NAME] [--withdraw NAME]`."
    )
    parser.add_argument(
        "notebooks", nargs="+", type=Path, metavar="INSTRUCTOR.ipynb", help="the notebooks with the solutions"
    )
    parser.add_argument("--out", required=True, type=Path, metavar="FOLDER", help="the folder for the student version")
    options: argparse.Namespace = parser.parse_args(sys.argv[1:] if argv is None else list(argv))
    names = [path.name for path in options.notebooks]
    if len(set(names)) < len(names):
        print("two of these notebooks have the same name: rename one, or release them one by one", file=sys.stderr)
        return 2
    good = True
    for path in options.notebooks:
        try:
            print("\n".join(release(path, options.out)), flush=True)
        except (ReleaseError, HandInError) as error:
            print(f"{path}: {error}", file=sys.stderr)
            good = False
        except (OutputError, OSError) as error:
            print(why_no_room(error) or error, file=sys.stderr)
            return 2
    return 0 if good else 1
