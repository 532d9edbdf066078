"""Collects what a marker needs beside a team's text: its form, figures, code and failing runs. It changes no points."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import PurePosixPath
from urllib.parse import unquote

from dslab.common.limits import MB, PROJECT_FILE_BYTES, SHOWN_CODE_BYTES
from dslab.common.places import PACKAGE
from dslab.marks.marking.sketches import Sketches
from dslab.marks.results import DESIGN, Dossier, Entry
from dslab.marks.text import some, visible
from dslab.programs.source import MOST_FILES, SUFFIXES, is_source
from dslab.project.bounds import bounded
from dslab.project.briefs import Brief
from dslab.project.explained_runs import replay_explained
from dslab.project.files import FORM, Place, ProjectError, project_in
from dslab.project.report import MEASURES
from dslab.project.team import design_of, read_team

_TOO_LARGE = f"the limits are {PROJECT_FILE_BYTES // 1000} kB per file and {SHOWN_CODE_BYTES // MB} MB per team"
_TEXTS = (*SUFFIXES, ".h", ".hpp", ".toml", ".md", ".txt")
_DOCUMENT = re.compile(r"\.(pdf|docx?|od[tps]|rtf|pages|tex|typ|rst|pptx?|xlsx?|csv|ipynb|html?|png|jpe?g|svg)$", re.I)
_INSTRUCTIONS = re.compile(r"Replace this text with one run.{0,400}?safe code\.", re.DOTALL)  # in every release


def _walk(top: Place) -> dict[str, Place]:
    """Returns a folder's files by path, outermost first, without links, libraries and build products."""
    files, places = {}, [(PurePosixPath(), top)]
    for path, place in places:  # the list grows
        with suppress(ProjectError):
            if place.is_file and is_source(path):
                files[str(path)] = place
            elif is_source(path / "any") and place.name != "node_modules" and "pyvenv.cfg" not in place.inside:
                places += [(path / name, below) for name, below in place.inside.items()][: MOST_FILES - len(places)]
    return files


def notes_on_documents(hand_in: Place) -> Iterator[str]:
    """Names the documents that markers will not see, and says if design.md is empty or still the skeleton."""
    names, design = set[str](), ""
    with suppress(Exception), bounded():  # the report says why a project cannot be read
        # A document may lie beside the project's folder or zip file, or come without one.
        names |= {file.name for file in _walk(hand_in.opened() if hand_in.is_file else hand_in).values()}
        design, _ = design_of(folder := project_in(hand_in))
        names |= {file.name for file in _walk(folder).values()}
    if not design.strip():
        yield "design.md is missing or empty, or could not be read."
    elif not re.sub(r"(?m)^#.*", "", _INSTRUCTIONS.sub("", design)).strip():
        yield "design.md is still the untouched skeleton."
    names.discard("dslab-report.html" if "dslab-report.html" in names else "report.html")  # the one that we wrote
    pictures: list[str] = []

    def note_picture(address: str) -> bytes:
        pictures.append(PurePosixPath(unquote(address)).name)
        return b""

    Sketches().take(design, note_picture)
    if unread := sorted(filter(_DOCUMENT.search, names.difference(pictures))):
        yield visible(f"The marking page does not show {some(unread)}. The written design belongs in design.md.")


def _read_texts(files: Mapping[str, Place]) -> Iterator[tuple[str, str]]:
    """Yields the name and text of the form, the code and other plain files, or the reason why one is left out."""
    room = SHOWN_CODE_BYTES
    for path in sorted(files, key=lambda path: (path != FORM, path != "service.py", not path.endswith(SUFFIXES))):
        if path == DESIGN or not path.lower().endswith(_TEXTS):
            continue
        try:
            data = files[path].read(PROJECT_FILE_BYTES + 1)
            if len(data) > min(room, PROJECT_FILE_BYTES):
                raise ProjectError(_TOO_LARGE)
        except (ProjectError, OSError) as error:
            data = f"This file is not shown: {getattr(error, 'strerror', error)}.".encode()
        room -= len(data)
        yield visible(path), visible(data.decode("utf-8-sig", "replace").replace("\r\n", "\n"), len(data))


def _figures(entry: Entry) -> Iterator[tuple[str, str]]:
    """Yields the rows of a table with the broken guarantees and the measured figures."""
    if "problem" in entry:  # the reason may name the team
        yield "No figures", "The code could not be judged. The team's report says why."
        return
    broken = [check["id"] for check in entry["checks"] if check["status"] == "wrong"]
    yield "Stated", ", ".join(entry["stated"])
    yield "Broken", ", ".join(name for name in entry["stated"] if name.replace(" ", "-") in broken) or "none"
    messages = {check["title"]: check["message"] for check in entry["checks"]}
    for _, title, _ in MEASURES.values():  # a stored result has the reference's figure only in this sentence
        yield title, re.sub(r"(?s)Yours: (.*?)\. The reference design: (.*?)\.(?!\d).*", r"\1 (\2)", messages[title])


def dossier_of(hand_in: Place, entry: Entry, briefs: Mapping[str, Brief]) -> Dossier:
    """Returns what the marking page shows beside the text of a team, whether or not it could be judged."""
    notes = [*notes_on_documents(hand_in), *(visible(flag["text"]) for flag in entry["flags"])]
    dossier = Dossier(notes=notes, figures=list(_figures(entry)), files=[], runs=[])
    try:
        with bounded():
            files = _walk(folder := project_in(hand_in))
            dossier["files"] = list(_read_texts(files))
            team = read_team(folder, briefs)
            skeleton = (PACKAGE / "project/skeleton/service.py").read_text("utf-8")
            if team.modules.get("service") == skeleton.replace('"tickets"', f'"{team.brief.name}"'):
                notes.append("service.py is still the untouched skeleton.")
            dossier["runs"].extend(replay_explained(team, files))
    except Exception:  # one team's files must not stop the class, and the reason may name the team
        notes.append("Failing runs may be missing here, because the project could not be read or run.")
    return dossier
