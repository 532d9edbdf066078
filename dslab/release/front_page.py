"""Writes the README of a release, which tells students about the course that they have."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

from dslab.common.contents import Contents, contents_in
from dslab.release.files import RELEASED, Files, read
from dslab.release.given import file_hash, from_json
from dslab.release.links import without_omitted

README = "README.md"
GENERATED = "<!-- Generated from course.toml. -->"
# A README with one of these is the repository's, even under another title.
_SIGNS_OF_OURS = (b"| section | you break | you build |", b"dslab release --course", GENERATED.encode())

_ON_A_LAPTOP = """You need Python 3.11 or newer. Open a terminal in the folder that contains this README and run:

    python3 -m dslab lab

This installs the dependencies into `.venv` and opens the first notebook. On Windows, use `py` instead of `python3`.
If the command fails, see [Installing](dslab/docs/installing.md), which also describes other ways to start."""
_ON_A_HUB = """Open the first notebook on the JupyterLab server that your lecturer told you to use.
The notebooks need the course package, which is installed there but is not included in this folder."""
_ROUTINE = """## Hand in

Press *Hand in* in a notebook's toolbar and download the file. **Then upload it as instructed by your lecturer.**
If the toolbar has no such button, as in VS Code, run the cell with the progress card: the button appears below it.

## Get corrections

Save your notebooks, then run one of these commands in a terminal in this folder. Both keep your answers.

    python3 -m dslab update         # in a Git clone, instead of `git pull`
    python3 -m dslab update FROM    # FROM is your lecturer's folder, zip file or Git URL"""
_EXAMS = ("midterm", "final")
_PAGES = {
    "notebooks/README.md": "The course plan",
    "notebooks/studying.md": "Help with studying",
    "notebooks/glossary.md": "The glossary",
    "notebooks/revision.md": "The revision sheet",
    "dslab/docs/README.md": "The manual",
    "LICENSE": "The licence",
}


def has_own_readme(files: Files) -> bool:
    """Tell whether the lecturer has written a README for students, which a release keeps."""
    return README in files and not any(sign in files[README] for sign in _SIGNS_OF_OURS)


def with_front_page(files: Files, root: Path, folder: Path, package: bool) -> Files:
    """Return the files for a release of `root` into `folder`, with pages that speak only of what is among them.

    No README is made if the lecturer's own is among the files or, without `package`, lies in `folder`.
    """
    if not (contents := contents_in(root / "notebooks")):
        return files
    own = has_own_readme(files)
    present = read(folder / README)
    written_there = present is not None and (README, file_hash(present)) not in from_json(read(folder / RELEASED))
    if not own and (package or not written_there):
        files = files | {README: front_page(contents, files, package).encode()}
    return without_omitted(files, root)


def front_page_report(files: Files) -> str:
    """Tell the lecturer which README students get."""
    if GENERATED.encode() in files.get(README, b""):
        return (
            "Students get a README.md generated from course.toml, not the one in your repository. To customise it, set "
            "`title` and `welcome` at the top of course.toml."
        )
    return "No README.md was generated: check that yours describes this course."


def front_page(contents: Contents, files: Files, package: bool) -> str:
    """Return the README's Markdown. Its first line is the title, below which a link to Binder may be put."""
    weeks = len(contents.schedule["weeks"])
    blocks = [f"# {_escape(contents.title) or 'Distributed systems'}", contents.welcome.strip()]
    if weeks:
        blocks.append(f"This course takes {weeks} {'week' if weeks == 1 else 'weeks'}.")
    blocks += ["## Start", _ON_A_LAPTOP if package else _ON_A_HUB, "## The notebooks", "\n".join(_notebooks(contents))]
    if work := "\n".join(_marked_work(contents)):
        blocks += ["## Marked work", work]
    pages = "\n".join(f"- [{title}]({page})" for page, title in _PAGES.items() if page in files)
    return "\n\n".join(filter(None, [*blocks, _ROUTINE, "## More", pages, GENERATED])) + "\n"


def _notebooks(contents: Contents) -> Iterator[str]:
    for notebook in contents.notebooks:
        if not notebook.is_workshop:
            yield f"- {_link(contents, notebook.name)}"
    if any(notebook.is_workshop for notebook in contents.notebooks):
        yield "- [Workshops](notebooks/workshops), which are optional unless they are listed as marked work"


def _marked_work(contents: Contents) -> Iterator[str]:
    for kind, weight in contents.schedule["weights"].items():
        pieces = [work for work in contents.schedule["work"] if work["kind"] == kind]
        if kind == "quiz":
            yield f"- **Quiz: {weight:g} %** of your mark{_when('in', pieces[0]['week'])}"
            yield "  - The quiz is supervised and asks about the code that you handed in for the builds."
            continue
        if kind in _EXAMS:
            yield f"- **{kind.capitalize()} exam: {weight:g} %** of your mark{_when('in', pieces[0]['week'])}"
            if least := contents.schedule.get("minimum", {}).get(kind):
                yield f"  - To pass the course, you need at least {least:g} % in this exam."
            continue
        yield f"- **{kind.capitalize()}: {weight:g} %** of your mark{', divided equally' if len(pieces) > 1 else ''}"
        for work in pieces:
            name = f"{_escape(work['name'])}: " if kind == "builds" else ""
            links = ", ".join(_link(contents, notebook) for notebook in work["notebooks"])
            yield f"  - {name}{links}{_when('due at the end of', work['week'])}"


def _when(words: str, week: int | None) -> str:
    return f", {words} week {week}" if week else ""


def _link(contents: Contents, name: str) -> str:
    notebook = next(notebook for notebook in contents.notebooks if notebook.name == name)
    title = notebook.title if notebook.is_workshop else f"{name[:2]} {notebook.title}"
    return f"[{_escape(title)}](notebooks/{quote(notebook.place)})"


def _escape(text: str) -> str:
    return re.sub(r"[\\`*_\[\]<>&$#]", r"\\\g<0>", " ".join(text.split()))
