"""Finds the corrections that a merge in a student's clone has dropped.

Where student and course have changed the same or neighbouring lines, nbgitpuller keeps the student's. Git then counts
the release as merged. The merge's own commit shows what really arrived, whatever the student has edited since.
"""

from __future__ import annotations

from collections import Counter
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from dslab.release.cells import fingerprint, parse
from dslab.release.files import CourseError, is_notebook, read
from dslab.release.git import ask, git
from dslab.release.given import Given, file_hash


class _Text(NamedTuple):
    """One version of a cell, or of a file that is no notebook."""

    fingerprint: str = ""
    lines: tuple[str | bytes, ...] = ()


def _texts(path: str, data: bytes) -> dict[str, _Text]:
    """Return a notebook's cells by their ids, or any other file by its path."""
    if not is_notebook(path):
        return {path: _Text(file_hash(data), tuple(data.splitlines()))}
    cells = (parse(data) or {"cells": []})["cells"]
    return {cell["id"]: _Text(fingerprint(cell), tuple(cell["source"].splitlines())) for cell in cells}


def _texts_at(folder: Path, commit: str, path: str) -> dict[str, _Text]:
    try:
        return _texts(path, git(folder, "cat-file", "blob", f"{commit}:{path}"))
    except CourseError:  # that commit has no such file
        return {}


def _changed(folder: Path, base: str, commit: str) -> set[str]:
    names = git(folder, "diff-tree", "-r", "-z", "--name-only", base, commit)
    return set(names.decode(errors="replace").split("\0")[:-1])


def _was_merged(text: _Text, old: _Text, new: _Text) -> bool:
    """Tell whether a text has the course's changes. Pairs of neighbours also show removed and moved lines."""
    present, before, after = (Counter(pairwise((None, *version.lines, None))) for version in (text, old, new))
    return all(present[pair] >= after[pair] for pair in after - before)


def _has_new_lines(text: _Text, old: _Text, new: _Text) -> bool:
    """Tell whether a text has the lines that the course added, and lacks those that it removed."""
    added, removed = set(new.lines) - set(old.lines), set(old.lines) - set(new.lines)
    return added <= set(text.lines) and removed.isdisjoint(text.lines)


def missed_corrections(folder: Path, merged: str | None, received: Given) -> Given:
    """Return the fingerprints of the cells and files that were merged without all of the course's changes.

    Args:
        merged: the newest of the course's commits in the clone's branch.
        received: what `update` itself has brought. If that is missing, the student has removed it.
    """
    if not merged:
        return set()
    missed: dict[tuple[str, str], tuple[_Text, _Text]] = {}  # the last version that arrived, and the newest
    for merge in git(folder, "rev-list", "--merges", "--reverse", "--topo-order", f"{merged}..HEAD").decode().split():
        release, base = ask(folder, "merge-base", merge, merged), ask(folder, "merge-base", f"{merge}^", merged)
        if not release or not base:
            continue
        for path in _changed(folder, base, release) & _changed(folder, release, merge):
            before, result = _texts_at(folder, base, path), _texts_at(folder, merge, path)
            today = _texts(path, read(folder / path) or b"")
            for name, new in _texts_at(folder, release, path).items():
                old, _ = missed.pop((path, name), (before.get(name, _Text()), new))
                then, now = result.get(name, _Text()), today.get(name, _Text())
                by_hand = _has_new_lines(now, old, new) and not _has_new_lines(then, old, new)
                arrived = by_hand or _was_merged(then, old, new) or _was_merged(now, old, new)
                if not arrived and (name, new.fingerprint) not in received:
                    missed[path, name] = old, new
    return {(name, new.fingerprint) for (_, name), (_, new) in missed.items()}
