"""Serves *Download all my work* and *Bring back my work* in the extension's `all_work.js`, on the site and on servers.

A kernel does this because a server hands out no hidden files. In the zip, records have visible names for repacking.
A zip may be anybody's, so it can write only below the folder of notebooks, and never to hidden files or the package.
"""

from __future__ import annotations

import base64
import io
import json
import os
import posixpath
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import date
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

from IPython.display import JSON

from dslab.commands.trust import pass_on_trust
from dslab.common.contents import contents_in, course_folder
from dslab.common.first_answers import records_in
from dslab.common.notebook_host import current_host, kernel_folder
from dslab.release.cells import fingerprint, parse
from dslab.release.fetch import MAX_FILES, MAX_NOTEBOOK, Refused, from_zip, is_unsafe
from dslab.release.files import BACKUPS, RELEASED, SOURCES, CourseError, Files, is_hidden, is_local, is_notebook, read
from dslab.release.git import last_received
from dslab.release.given import Given, State, file_hash, from_json, given_until, to_json
from dslab.release.plan import plan_return, was_given_out, work_in
from dslab.widgets.progress.mistakes import Mistakes
from dslab.widgets.progress.show import Progress

from .update import stamped_in, write_with_backup

LIMIT_MB = 50  # all_work.js accepts a zip of this size, with room for its listing
MARKER = "NOT-A-HAND-IN.json"  # it holds the course's fingerprints, and the grader recognises the zip by it
OUTSIDE = "notebooks/from-course-folder"  # for the files that lay beside the folder of notebooks
RECORDS = {f".dslab-{name}": name for name in ("review", "practice", "kept-answers", "first-answers", "progress")}
_LOCAL_WORK = {"my-programs", BACKUPS, ".git", *RECORDS}  # no course contains these, but they are a student's
_LITTER = {"__MACOSX", "__pycache__", ".ipynb_checkpoints", ".DS_Store"}


def download(folder: Path, unsaved: Files) -> tuple[bytes, list[str]]:
    """Return the zip of the work in a folder of notebooks, in which `unsaved` replaces files, and lines to show."""
    course = folder.parent
    given = from_json(read(course / RELEASED)) or given_until(course, last_received(course))
    is_own_folder = bool(given)  # otherwise, the folder around the notebooks may be a whole home directory
    given |= State.of(course).received
    paths = dict(_entries(folder, "notebooks/"))
    if is_own_folder:
        paths.update(_entries(course, "", without=folder))
    unsaved = {posixpath.normpath(f"notebooks/{name}"): data for name, data in unsaved.items()}
    files, left_out = _choose(paths, unsaved, given)
    with ZipFile(buffer := io.BytesIO(), "w", ZIP_DEFLATED) as archive:
        for name, data in {MARKER: to_json(given), **files}.items():
            archive.writestr(name, data)
    lines = [f"It contains: {_listed(files) or 'no work yet'}."]
    if left_out:
        lines.append(f"Left out because of size, name or place: {_listed(left_out)}. Copy what you need separately.")
    if not is_own_folder and current_host() != "site":
        lines.append(f"Files that are saved outside the folder {folder.name} are not in it.")
    return buffer.getvalue(), lines


def _entries(folder: Path, prefix: str, without: Path | None = None) -> Iterator[tuple[str, Path]]:
    """Yield all that may be work, by its name in the course. A folder that cannot travel is a single entry."""
    for path in sorted(folder.iterdir()):
        is_dotted = path.name.startswith(".")
        is_generated = is_local(path.name) and path.name not in _LOCAL_WORK
        is_receipt = is_dotted and path.suffix == ".dslab"
        is_setting = is_dotted and not prefix and path.name not in RECORDS  # on Binder, this is the home directory
        if path == without or is_generated or is_receipt or is_setting:
            continue
        can_enter = path.is_dir() and not path.is_symlink() and os.access(path, os.R_OK | os.X_OK)
        if can_enter and not is_dotted and path.name != BACKUPS:
            yield from _entries(path, f"{prefix}{path.name}/")
        else:
            yield prefix + path.name, path


def _choose(paths: dict[str, Path], unsaved: Files, given: Given) -> tuple[Files, list[str]]:
    """Return the work by its names in the zip, and the names of the work that the zip could not bring back."""
    sizes = {name: path.stat().st_size for name, path in paths.items() if path.is_file() and os.access(path, os.R_OK)}
    sizes |= {name: len(data) for name, data in unsaved.items()}
    readable = {name for name in sizes if sizes[name] <= MAX_NOTEBOOK}
    left_out = [name for name in paths | unsaved if name not in readable]
    records = {f"notebooks/{file}": f"records/{name}" for file, name in RECORDS.items()}
    files: Files = {}
    taken = {MARKER}  # in lower case, because some disks ignore case
    room = LIMIT_MB * 10**6
    # Records and notebooks get their room first, and a large file never displaces several small ones.
    for name in sorted(readable, key=lambda name: (name not in records, not is_notebook(name), sizes[name], name)):
        data = unsaved[name] if name in unsaved else paths[name].read_bytes()
        place = name if name.startswith("notebooks/") else f"{OUTSIDE}/{name}"
        is_allowed = name in records or not (is_unsafe(place) or _is_reserved(place))
        if name not in records and not _is_work(name, data, given):
            continue
        if is_allowed and len(data) <= room and len(taken) < MAX_FILES and place.casefold() not in taken:
            files[records.get(name, place)] = data
            taken.add(place.casefold())
            room -= len(data)
        else:
            left_out.append(name)
    return files, left_out


def _is_reserved(name: str) -> bool:
    """Return whether a path is outside the notebooks, is the lecturer's, is hidden, or would shadow the package."""
    is_lecturers = name.casefold().startswith(SOURCES) or is_hidden(name)
    stems = {part.partition(".")[0] for part in name.casefold().split("/")}
    return not name.startswith("notebooks/") or is_lecturers or "" in stems or "dslab" in stems


def _is_work(name: str, data: bytes, given: Given) -> bool:
    """Return whether a file differs from the course's. What the site gave out of this file is added to `given`."""
    notebook = parse(data) if is_notebook(name) else None
    if notebook and was_given_out(name, notebook):
        given |= stamped_in({name: data})
        cells = {(cell["id"], fingerprint(cell)) for cell in notebook["cells"]}
        return bool(cells - given or records_in(notebook))
    if current_host() == "site":
        from .browser import fetch

        with suppress(OSError):
            original = fetch(name.replace("notebooks/", "files/", 1))
            given.add((name, file_hash(original)))
            return work_in(data) != work_in(original)
    return (name, file_hash(data)) not in given


def _listed(names: Iterable[str]) -> str:
    """Return the names as a list for a sentence, in which a folder with many of them appears once."""
    groups: dict[str, list[str]] = {}
    for name in sorted(names):
        groups.setdefault("/".join(name.split("/")[:2]), []).append(name)
    texts = (f"{len(group)} files in {top}" if len(group) > 10 else ", ".join(group) for top, group in groups.items())
    return ", ".join(texts)


def bring_back(folder: Path, zip_file: Path) -> list[str]:
    """Add a download to a folder of notebooks, and return lines to show. After an error, no work is lost."""
    try:
        files = from_zip(zip_file, skip=_is_litter)
        if MARKER not in files:
            raise Refused("this is a hand-in or some other zip")
        given = from_json(files.pop(MARKER))
        records = {file: files.pop(f"records/{name}", b"") for file, name in RECORDS.items()}
        if reserved := next(filter(_is_reserved, files), None):
            raise Refused(f"the zip contains {reserved}, which is not a place for your own files")
    except Refused as error:
        advice = 'Choose a zip from "Download all my work"'
        raise CourseError(f"Nothing was changed, because {error.reason}. {advice}") from None
    plan = plan_return(folder, files, given)
    for file, brought in records.items():
        here = read(folder / file)
        if united := _united(here or b"", brought):
            plan.changes[file] = (here, united)
            plan.notes.setdefault("Added to your records", []).append(RECORDS[file].replace("-", " "))
    if not plan.notes:
        return ["Nothing was changed, because everything in this download is already here."]
    old = {name: before for name, (before, _) in plan.changes.items() if before is not None}
    new = {name: after for name, (_, after) in plan.changes.items()}
    old["download.zip"] = zip_file.read_bytes()  # the merge refers to the backup for edits that it cannot recognise
    backup = write_with_backup(folder, old, new)
    Mistakes(folder).export()
    if current_host() != "site":  # which signs nothing
        for name in filter(is_notebook, new):
            if name not in plan.trusted or not pass_on_trust(old[name], plan.trusted[name]):
                plan.notes.setdefault(name, []).append("Jupyter may hide some outputs until you run their cells again")
    lines = [f"{name.removeprefix('notebooks/')}: {'; '.join(said)}." for name, said in plan.notes.items()]
    return [*lines, f"The download and everything that it replaced are in {backup.relative_to(folder).as_posix()}."]


def _is_litter(name: str) -> bool:
    """Return whether a system has added this file while the zip was unpacked or packed again."""
    parts = name.split("/")
    return parts[-1].startswith("._") or not _LITTER.isdisjoint(parts)


def _united(here: bytes, brought: bytes) -> bytes:
    """Return a record with the lines of both, or b"" if none is new."""
    ours = [line for line in here.splitlines() if line]
    theirs = [line for line in brought.splitlines() if line]
    unmatched, new = Counter(ours), []
    for line in theirs:  # a line may be repeated, as when a check passes, fails and passes again
        unmatched[line] -= 1
        if unmatched[line] < 0:
            new.append(line)
    # The last lines count most. Among equals, those that this copy has added since the two parted stay last.
    shared = next((index for index, line in enumerate(ours) if [line] != theirs[index : index + 1]), len(ours))
    lines = [*ours[:shared], *new, *ours[shared:]]
    return b"\n".join(sorted(lines, key=_rank)) if new else b""


def _rank(line: bytes) -> int:
    """Return the day of a record's line, or the number of checks that its answer has passed, or else 0."""
    with suppress(ValueError, TypeError, KeyError, OverflowError, RecursionError):
        text = line.decode("utf-8-sig")
        entry = json.loads(text) if text.startswith("{") else {"day": text.partition(" ")[0]}
        return date.fromisoformat(entry["day"]).toordinal() if "day" in entry else int(entry["passed_checks"])
    return 0


def serve(action: str, upload: str) -> JSON:
    """Do an action for the page, which has put the zip, or the unsaved files as JSON, beside this kernel's notebook."""
    folder = course_folder(kernel_folder())
    file = kernel_folder() / Path(upload).name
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
    top = kernel_folder() / ("../" * upload.count("/"))  # the server counts its paths from here
    unsaved = {Path(os.path.relpath(top / path, folder)).as_posix(): text.encode() for path, text in texts.items()}
    data, lines = download(folder, unsaved)
    return JSON({"zip": base64.b64encode(data).decode(), "lines": lines})
