"""Carries the work in a browser's notebooks over to a newer site, by the rules of `python -m dslab update`.

A notebook that was saved in the browser hides the site's copy for good. So each one has a stamp that says which edition
it came from, with the fingerprints of that edition's cells: whatever differs from them is the student's work.
"""

from __future__ import annotations

import hashlib
import itertools
import json
import tempfile
from collections.abc import Callable, Iterable
from datetime import date
from pathlib import Path
from typing import Any

from IPython.display import JSON

from dslab.release.cells import Notebook, directives, fingerprint, parse, to_bytes
from dslab.release.files import BACKUPS, Files, names_below
from dslab.release.given import Given, State, given_in
from dslab.release.plan import plan_update, work_in

STAMP = "dslab_site"    # in a notebook's metadata


def stamp_for(notebook: Notebook) -> dict[str, Any]:
    """The stamp of a notebook as it is given out."""
    cells = [[cell["id"], fingerprint(cell)] for cell in notebook["cells"]]
    replies = [[cell["id"], word] for cell in notebook["cells"] for word in directives(cell)]
    return {"edition": hashlib.sha256(json.dumps(cells + replies).encode()).hexdigest()[:12], "cells": dict(cells)}


def _stamp_in(data: bytes | None) -> dict[str, Any]:
    stamp = (parse(data or b"") or {"metadata": {}})["metadata"].get(STAMP)
    return stamp if isinstance(stamp, dict) and isinstance(stamp.get("cells"), dict) else {"cells": {}}


def update(folder: Path, places: Iterable[str], fetch: Callable[[str], bytes]) -> list[str]:
    """Updates the notebooks in a folder, after it has copied each that will change. Returns lines for the student.

    Args:
        places: the paths of the site's notebooks. `fetch` gives the content of each.

    Raises:
        CourseError, OSError: it was not done, or not to its end; no work is lost.
    """
    new = {f"notebooks/{place}": fetch(place) for place in places}
    old = {f"notebooks/{name}": (folder / name).read_bytes() for name in names_below(folder) if name.endswith(".ipynb")}
    changes, notes = _planned(old, new)
    if not changes:
        return ["Your notebooks are up to date."]
    # If this is cut short, an answer that moves must be in its new place before it has left the old one.
    order = sorted(changes, key=lambda name: (changes[name] is None, "came from" not in "".join(notes.get(name, ()))))
    changes = {name: changes[name] for name in order}
    backup = write_with_backup(folder, {name: old[name] for name in changes if name in old}, changes)
    return [*(f"{name.removeprefix('notebooks/')}: {'; '.join(dict.fromkeys(notes.get(name, ['updated'])))}."
              for name in sorted(changes)), f"Your old notebooks are in the folder {backup.relative_to(folder)}."]


def write_with_backup(folder: Path, old: Files, changes: dict[str, bytes | None]) -> Path:
    """Write `old` into a new backup, which is returned, and only then change the folder of notebooks."""
    backup = next(path for number in itertools.count(1)
                  if not (path := folder / BACKUPS / f"{date.today()}-{number}").exists())
    for root, files in ((backup, old), (folder, changes)):
        for name, data in files.items():
            path = root / name.removeprefix("notebooks/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.unlink() if data is None else path.write_bytes(data)
    return backup


def stamped_in(notebooks: Files) -> Given:
    """Return the fingerprints in the stamps of these notebooks."""
    stamps = {name: _stamp_in(data)["cells"] for name, data in notebooks.items()}
    received = {(name, "an earlier edition") for name, cells in stamps.items() if cells}
    return received | {(name, str(value)) for cells in stamps.values() for name, value in cells.items()}


def _planned(old: Files, new: Files) -> tuple[dict[str, bytes | None], dict[str, list[str]]]:
    """The new content of each notebook that changes, or None to remove it, and what there is to say about it."""
    received = stamped_in(old)
    with tempfile.TemporaryDirectory() as copy:
        for name, data in old.items():
            Path(copy, name).parent.mkdir(parents=True, exist_ok=True)
            Path(copy, name).write_bytes(data)
        plan = plan_update(Path(copy), new, State(received), received | given_in(new))
    changes: dict[str, bytes | None] = {}
    for name, (before, after) in plan.changes.items():
        if after is None:
            changes[name] = None
        elif _stamp_in(before) != _stamp_in(new[name]) or work_in(before or b"") != work_in(after):
            notebook: Any = parse(after)
            notebook["metadata"][STAMP] = _stamp_in(new[name])
            changes[name] = to_bytes(notebook)
    return changes, plan.notes


def update_drive(places: str) -> JSON:
    """For the page, which gives the edition of each of the site's notebooks, as JSON."""
    from .browser import fetch
    from .kernel import DRIVE

    editions = json.loads(places)
    return JSON(update(DRIVE, editions, lambda place: fetch(f"files/{place}?{editions[place]}")))
