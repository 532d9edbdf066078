"""Serves *Download all my work* and *Bring back my work* in the extension's `all_work.js`, on the site and on servers.

A kernel does this because a server hands out no hidden files. In the zip, records have visible names for repacking.
"""

from __future__ import annotations

import base64
import io
import json
import os
import re
from collections import Counter
from contextlib import suppress
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

from IPython.display import JSON

from dslab.common.contents import contents_in, course_folder
from dslab.common.first_answers import records_in
from dslab.common.notebook_host import current_host, kernel_folder
from dslab.release.cells import fingerprint, parse
from dslab.release.fetch import MAX_NOTEBOOK, Refused, from_zip, is_unsafe
from dslab.release.files import RELEASED, CourseError, Files, is_notebook, names_below, read
from dslab.release.git import last_received
from dslab.release.given import Given, State, file_hash, from_json, given_until, to_json
from dslab.release.plan import plan_return, work_in
from dslab.widgets.progress.mistakes import Mistakes
from dslab.widgets.progress.show import Progress

from .update import stamped_in, write_with_backup

LIMIT_MB = 50  # all_work.js has the same figure
MARKER = "NOT-A-HAND-IN.json"  # it holds the course's fingerprints, and the grader recognises the zip by it
RECORDS = ("review", "practice", "kept-answers", "first-answers", "progress")
# The last lines of a record count most, so lines are ordered by the day of the answer or by the checks that it passed.
_RANK = re.compile(rb'(?:^|(?<=^\{"day": "))\d{4}-\d\d-\d\d|(?<="passed_checks": )\d+(?=\}$)')
_RESERVED = re.compile(r"^notebooks/(source|(workshops/)?hidden)/|/\.|/dslab(/|\.|$)", re.IGNORECASE)
_LITTER = re.compile(r"(^|/)(__MACOSX/|__pycache__/|\.ipynb_checkpoints/|\.DS_Store$|\._)")


def download(folder: Path, unsaved: Files) -> tuple[bytes, list[str]]:
    """Return the zip of the work in a folder of notebooks, in which `unsaved` replaces files, and lines to show."""
    names = {*names_below(folder), *names_below(folder, "my-programs"), *unsaved}
    sizes = {name: len(unsaved[name]) if name in unsaved else (folder / name).stat().st_size for name in names}
    files = {f"records/{name}": data for name in RECORDS if (data := read(folder / f".dslab-{name}"))}
    course, lines = folder.parent, []
    given = from_json(read(course / RELEASED)) or given_until(course, last_received(course))
    given |= State.of(course).received
    for name in sorted(names, key=lambda name: (not name.endswith(".ipynb"), sizes[name])):
        path = f"notebooks/{name}"
        room = min(MAX_NOTEBOOK, LIMIT_MB * 10**6 - sum(map(len, files.values())))
        if sizes[name] > room or is_unsafe(path):
            lines.append(f"{name} was left out because of its size, name or place, so download it separately.")
        elif not _RESERVED.search(path):
            data = unsaved[name] if name in unsaved else (folder / name).read_bytes()
            if _is_work(path, data, given):
                files[path] = data
    with ZipFile(buffer := io.BytesIO(), "w", ZIP_DEFLATED) as archive:
        for name, data in {MARKER: to_json(given), **files}.items():
            archive.writestr(name, data)
    return buffer.getvalue(), [f"It contains: {', '.join(sorted(files)) or 'no work yet'}.", *lines]


def _is_work(path: str, data: bytes, given: Given) -> bool:
    """Return whether a file differs from the course's. What the site gave out of this file is added to `given`."""
    if is_notebook(path) and (notebook := parse(data)):
        given |= stamped_in({path: data})
        cells = {(cell["id"], fingerprint(cell)) for cell in notebook["cells"]}
        return bool(cells - given or records_in(notebook))
    if current_host() == "site":
        from .browser import fetch

        with suppress(OSError):
            original = fetch(path.replace("notebooks/", "files/", 1))
            given.add((path, file_hash(original)))
            return work_in(data) != work_in(original)
    return (path, file_hash(data)) not in given


def bring_back(folder: Path, zip_file: Path) -> list[str]:
    """Add a download to a folder of notebooks, and return lines to show. After an error, no work is lost."""
    try:
        files = from_zip(zip_file, skip=lambda name: bool(_LITTER.search(name)))
        if MARKER not in files:
            raise Refused("this is a hand-in or some other zip")
        given = from_json(files.pop(MARKER))
        records = {name: files.pop(f"records/{name}", b"") for name in RECORDS}
        for name in files:
            if _RESERVED.search(name) or not name.startswith("notebooks/"):
                raise Refused(f"the zip contains {name}, which is not a place for your own files")
    except Refused as error:
        advice = 'Choose a zip from "Download all my work"'
        raise CourseError(f"Nothing was changed, because {error.reason}. {advice}") from None
    plan = plan_return(folder, files, given)
    for name, brought in records.items():
        here = read(folder / f".dslab-{name}")
        if united := _united(here or b"", brought):
            plan.changes[f".dslab-{name}"] = (here, united)
            plan.notes.setdefault("Added to your records", []).append(name.replace("-", " "))
    if not plan.changes:
        return ["Nothing was changed, because everything in this download is already here."]
    old = {name: before for name, (before, _) in plan.changes.items() if before is not None}
    old["download.zip"] = zip_file.read_bytes()  # the merge refers to the backup for edits that it cannot recognise
    backup = write_with_backup(folder, old, {name: after for name, (_, after) in plan.changes.items()})
    Mistakes(folder).export()
    lines = [f"{name.removeprefix('notebooks/')}: {'; '.join(said)}." for name, said in plan.notes.items()]
    return [*lines, f"The download and everything that it replaced are in {backup.relative_to(folder).as_posix()}."]


def _united(here: bytes, brought: bytes) -> bytes:
    """Return a record with the lines of both, or b"" if none is new. Among equals, this copy's own lines stand last."""
    ours, theirs = (list(filter(None, record.splitlines())) for record in (here, brought))
    if Counter(theirs) <= Counter(ours):
        return b""
    lines = [*theirs, *(Counter(ours) - Counter(theirs)).elements()]
    ranks = {line: found[0].zfill(10) for line in lines if (found := _RANK.search(line))}
    return b"\n".join(sorted(lines, key=lambda line: ranks.get(line, b"")))


def serve(action: str, upload: str) -> JSON:
    """Do an action for the page, which has put the zip, or the unsaved files as JSON, beside this kernel's notebook."""
    folder, file = course_folder(kernel_folder()), kernel_folder() / Path(upload).name
    try:
        if not contents_in(folder):
            raise CourseError("This notebook is outside the course. Open one of the course's notebooks and try again")
        if action == "bring back":
            lines = bring_back(folder, file)
            Progress("")  # which exports the ticks for the side panel
            return JSON({"lines": lines})
        texts = json.loads(file.read_bytes())
    finally:
        file.unlink()
    top = kernel_folder().joinpath(*[".."] * upload.count("/"))  # the server counts its paths from here
    unsaved = {Path(os.path.relpath(top / path, folder)).as_posix(): text.encode() for path, text in texts.items()}
    data, lines = download(folder, unsaved)
    return JSON({"zip": base64.b64encode(data).decode(), "lines": lines})
