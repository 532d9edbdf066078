"""Checks the files that go out with a single assignment: the list must be safe, and lack nothing that students need."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path

from dslab.common.outputs import record_of
from dslab.common.public_list import (
    COURSE_FILES,
    HIDDEN,
    files_below,
    find_listed,
    is_listed,
    lines_to_add,
    list_beside,
    marked_folder,
    read_lines,
    read_marked,
)
from dslab.grading.reading.hand_in_file import HandIn
from dslab.grading.reading.unlisted_files import used_only_by_checks
from dslab.release.files import Files
from dslab.release.selection.links import links_in_file, with_linked_files
from dslab.release.selection.safety_net import ONLY_FOR_CHECKS, remedy_for, remedy_for_checks_file, why_refused


def unsafe_files(path: Path, files: Files, assignments: Mapping[Path, HandIn]) -> Iterator[str]:
    """Yield a sentence for each listed file of the assignment at `path` that students must not get.

    `assignments` has all instructor notebooks in its folder, because several weeks may share a listed folder.
    """
    list_name = list_beside(path).name
    marked = read_marked(list_beside(path))
    for name in sorted(marked):
        if (path.parent / name).is_dir():
            yield marked_folder(list_name, name)
    hidden = {(path.parent / name).read_bytes(): name for name in files_below(path.parent, path.parent / HIDDEN)}
    for_checks: set[str] = set()
    for assignment in assignments.values():
        for_checks |= used_only_by_checks(path.parent, assignment.cells, also_shown=assignments[path].cells)
    for name, data in files.items():
        is_marked = name in marked
        reason = why_refused(name, data, is_marked=is_marked)
        if not reason and not is_marked and data.strip() and data in hidden:
            reason = f"a copy of {hidden[data]}"
        if reason:
            yield f'"{name}" is listed, but it is {reason}. {remedy_for(name, data, list_name)}'
        elif name in for_checks and not is_marked:
            yield f'"{name}" is listed, but it is {ONLY_FOR_CHECKS}. {remedy_for_checks_file(list_name)}'


def dead_links(path: Path, files: Files) -> set[str]:
    """Return the files that stay behind, although one of the released `files` links to them."""

    def find_unlisted(name: str) -> Path | None:
        # Other notebooks are released on their own.
        if name in files or name.endswith(".ipynb"):
            return None
        return path.parent / name if name in find_listed(path.parent, [name]).files else None

    targets = []
    for name, data in files.items():
        for target in links_in_file(name, data):
            # The course's pages link to each other, so following them would add all of them to a single assignment.
            if not all(COURSE_FILES.fullmatch(f"notebooks/{page}") for page in (name, target)):
                targets.append(target)
    return with_linked_files(targets, find_unlisted)


def left_from_earlier(path: Path, folder: Path, files: Files) -> Iterator[str]:
    """Yield what to do if an earlier release in `folder` has files of this assignment that no list names."""
    record = record_of(folder)
    released = [name for name in record.files if (folder / name).is_file()] if record else []
    # Several assignments may share both folders.
    lines = [line for other in path.parent.glob("*.public.txt") for line in read_lines(other)]
    listed = {*files, *find_listed(path.parent, lines).files}
    unlisted = [name for name in released if name not in listed and not name.endswith((".ipynb", ".public.txt"))]
    beside = [name for name in unlisted if (path.parent / name).is_file()]
    # The other files may belong to an assignment from another folder.
    has_others = any(name.endswith(".ipynb") and not (path.parent / name).is_file() for name in released)
    gone = [name for name in unlisted if name not in beside]
    if has_others:
        gone = [name for name in gone if is_listed(name, lines) or (path.parent / HIDDEN / name).is_file()]
    if gone:
        yield f"the earlier release has files that you have moved or deleted. Delete from {folder}: {', '.join(gone)}"
    if beside:
        addition = lines_to_add(str(list_beside(path)), beside)
        yield f"the earlier release has files that are not listed. Delete them from {folder}, or {addition}"
