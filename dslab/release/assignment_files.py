"""Checks the files that go out with a single assignment: the list must be safe, and lack nothing that students need."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from dslab.common.outputs import record_of
from dslab.common.public_list import HIDDEN, files_below, find_listed, is_listed, lines_to_add, list_beside, read_lines
from dslab.release.files import Files
from dslab.release.selection.links import links_in_file
from dslab.release.selection.safety_net import remedy_for, why_refused


def unsafe_files(path: Path, files: Files, by_own_line: set[str]) -> Iterator[str]:
    """Yield a sentence for each listed file of the assignment at `path` that students must not get."""
    hidden = {(path.parent / name).read_bytes(): name for name in files_below(path.parent, path.parent / HIDDEN)}
    for name, data in files.items():
        has_own_line = name in by_own_line
        reason = why_refused(data, has_own_line=has_own_line)
        if not reason and not has_own_line and data.strip() and data in hidden:
            reason = f"a copy of {hidden[data]}"
        if reason:
            yield f'"{name}" is listed, but it is {reason}. {remedy_for(data, list_beside(path).name)}'


def dead_links(path: Path, files: Files) -> Iterator[str]:
    """Yield the lines to add if one of the released `files` links to a file that stays behind."""
    targets = {target for name, data in files.items() for target in links_in_file(name, data)}
    # Other notebooks are released on their own.
    others = sorted(target for target in targets - files.keys() if not target.endswith(".ipynb"))
    if unlisted := [name for name in others if name in find_listed(path.parent, [name]).by_own_line]:
        lines = lines_to_add(str(list_beside(path)), unlisted)
        yield f"its text links to files that students would not get. Remove those links, or {lines}"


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
