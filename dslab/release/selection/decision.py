"""Sorts a course's files into those that students get and those that are held back, each with its reason."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from dslab.common.contents import contents_in, read_outline
from dslab.common.first_answers import records_in, remove_records
from dslab.common.outputs import record_of
from dslab.common.terminal import command_line
from dslab.release.cells import has_name, is_answered, key, parse, to_bytes
from dslab.release.files import COURSE_FILE, SOURCES, CourseError, Files, is_local, omitted_in, read
from dslab.release.front_page import README, has_own_readme
from dslab.release.selection import hand_ins, private_kinds
from dslab.release.selection.named import named_files, paths_in_hints, paths_in_page
from dslab.release.selection.secret_text import Secrets, secrets_in
from dslab.release.selection.unpacking import UnreadableError, members_of

PUBLIC = "source/public.txt"  # the lecturer's list of further files and folders for students
NOT_NAMED = "no cell, page or module for students links to it, opens it or imports it"
PACKAGE_LIST = Path(__file__).with_name("package_files.txt")  # what dslab ships; all else there is a lecturer's
_SEE = 'see "What students get" in dslab/docs/giving-out.md'

# These teach dslab's formats, so they look like sources and projects, and a lecturer's exercise may be made from them.
_EXAMPLES = re.compile(
    r"dslab/(docs/(writing-exercises|writing-exam-questions|grading|final-marks|own-assignments)\.md"
    r"|authoring/new_part(_from_lab)?\.txt|grading/reading/regions\.py|project/skeleton/(claims\.toml|design\.md))"
)
_COURSE_FILES = re.compile(
    r"[^/]+|binder/(postBuild|jupyter_server_config\.py|(apt|runtime|requirements)\.txt)"
    r"|\.devcontainer/(Dockerfile|devcontainer\.json)"
    r"|notebooks/((workshops/|data/projects/)?README\.md|glossary\.md|studying\.md"
    r"|data/(cells|course|notes|outline|problems)\.json|data/(chord|demers-rumours|pbs-table-4|raft-figure-16)\.csv"
    r"|data/projects/(auction\.py|(weak|fair|strong)/((claims|tests)\.toml|(design|marks)\.md|service\.py))"
    r"|data/projects/fair/failing-run\.json|workshops/questions/your_own_protocol\.py)"
)
_COURSE_FOLDERS = re.compile(
    r"[^/]+|notebooks/(workshops|data|data/projects(/(weak|fair|strong))?)|dslab/(docs|project/skeleton)"
)
_PICTURE = re.compile(rb'"(?:iVBOR|<svg )[^"]*(?:(?<=\\)"[^"]*)*')  # most of a notebook's bytes
_WITH_COPIES = ("instructor's notebooks", "students' notebooks", "notes and slides")  # of the course's data


@dataclass
class Selection:
    """What students get, by the paths in a release.

    Attributes:
        public: the paths that the lecturer has listed in PUBLIC.
        own: those of `files` that the lecturer has added.
        held: why each other file or folder stays behind. The sources and hidden files are not listed.
        faults: for each file that the course needs and that can't go out, a sentence with the remedy.
    """

    secrets: Secrets
    public: set[str]
    files: Files = field(default_factory=dict)
    own: list[str] = field(default_factory=list)
    held: dict[str, str] = field(default_factory=dict)
    faults: dict[str, str] = field(default_factory=dict)

    def check(self, below: str = "") -> Selection:
        """Return the selection, or raise CourseError if it has faults in that folder."""
        if faults := [fault for name, fault in self.faults.items() if name.startswith(below)]:
            raise CourseError("\n".join(faults))
        return self

    def check_made(self, pages: Files) -> None:
        """Raise CourseError if one of these pages, which were made from the sources, quotes a secret."""
        for name, data in pages.items():
            if name not in self.public and (reason := self.secrets.quoted(self.secrets.shingles_in(data))):
                raise CourseError(
                    f"{name}: {reason}. Remove that text from its source. If it is not confidential, {_SEE}"
                )

    def keep_to(self, parts: Collection[str]) -> None:
        """Neither report nor refuse what lies outside these folders."""
        self.own = [name for name in self.own if name.split("/")[0] in parts]
        self.held = {name: why for name, why in self.held.items() if name.split("/")[0] in parts}
        self.faults = {name: why for name, why in self.faults.items() if name.split("/")[0] in parts}

    def why(self, name: str) -> str:
        """Say why a file or a folder above it is held back, or return ""."""
        places = (name, *(f"{folder.as_posix()}/" for folder in Path(name).parents))
        return next((self.held[place] for place in places if place in self.held), "")

    def report(self) -> Iterator[str]:
        """Yield the lines that name the lecturer's own files, and what was held back."""
        if self.own:
            yield "Your own files, which students get too:"
            yield from (f"  {_printable(name)}" for name in sorted(self.own))
        if self.held:
            yield "Withheld from students and left in place:"
            yield from (_printable(f"  {name}: {reason}") for name, reason in sorted(self.held.items()))
            yield f"If one of these is meant for students, add its path as a line of notebooks/{PUBLIC}: {_SEE}."


def _printable(text: str) -> str:
    return "".join(sign if sign.isprintable() else "?" for sign in text)


def select(root: Path, parts: Collection[str], notebooks: Path | None = None) -> Selection:
    """Decide on these files and folders of `root`. `notebooks` stands for its folder of that name."""
    selector = _Selector(notebooks or root / "notebooks")
    for part in parts:
        selector.collect(part, selector.notebooks if part == "notebooks" else root / part)
    return selector.decide()


def why_held(data: bytes, secrets: Secrets, *, is_public: bool = False) -> str:
    """Say why students must not get this content, or return "". `is_public` overrules all that is in doubt."""
    try:
        for name, text in members_of(data):
            reason = private_kinds.kind_of_output(text)
            if not reason and not is_public:
                found = secrets.shingles_in(text)
                by_name = next(filter(None, map(private_kinds.kind_by_name, name.split("/"))), "")
                reason = by_name or private_kinds.likely_kind(text) or secrets.quoted(found) or secrets.copied(found)
            if reason:
                return f"{reason} ({name} in the archive)" if name else reason
    except UnreadableError as error:
        return "" if is_public else str(error)
    return ""


def _is_module(name: str, data: bytes) -> bool:
    """Tell the package's code, which may do what an exercise asks for, from a stray script."""
    if not re.fullmatch(r"dslab/[\w/]+\.py", name):
        return False
    return data.startswith((b'"""', b'r"""')) or name.startswith(("dslab/protocols/", "dslab/lessons/"))


class _Selector:
    """Collects files by their places and names, and then decides by their content."""

    def __init__(self, notebooks: Path) -> None:
        from dslab.authoring.folders import all_sources_in, notebook_place

        self.notebooks = notebooks
        self.built = {f"notebooks/{notebook_place(source).as_posix()}" for source in all_sources_in(notebooks)}
        self.omitted = omitted_in({COURSE_FILE: read(notebooks / "data/course.json") or b""})
        _, listed = next(members_of(read(notebooks / PUBLIC) or b""))
        self.public = {line.strip().replace("\\", "/") for line in listed.decode(errors="replace").splitlines()}
        self.selection = Selection(secrets_in(notebooks), self.public)
        self.candidates: Files = {}
        self.written: dict[str, str] = {}  # what dslab has recorded as its output, by digest
        self.package = set(PACKAGE_LIST.read_text("utf-8").splitlines())
        self._omit_drafts()

    def _omit_drafts(self) -> None:
        """Leave out the sources that course.toml does not list. The course's data must not quote their cells."""
        from dslab.authoring.cells import BuildError
        from dslab.authoring.course import read_course
        from dslab.authoring.folders import notebook_place

        try:
            drafts = read_course(self.notebooks).unlisted
        except BuildError as error:
            raise CourseError(str(error)) from None
        in_contents = {notebook.place for notebook in read_outline(self.notebooks)} if drafts else set()
        for place in (notebook_place(source).as_posix() for source in drafts):
            name = f"notebooks/{place}"
            self.omitted.add(name)
            if (self.notebooks / place).exists():
                self.selection.held[name] = "course.toml does not list it: list it there, rather than in public.txt"
            if place in in_contents:
                self.selection.faults[name] = (
                    f"course.toml does not list {name}, but the course's contents still include it: list it if it is "
                    f"meant for students, and in either case run `{command_line('build --changed')}`"
                )

    def collect(self, name: str, path: Path, reason: str = "") -> None:
        """Take a file or all below a folder, unless there is a reason against it and the lecturer has not listed it."""
        if name in self.omitted or f"{name}/" in (SOURCES, "dslab/notebooks/"):  # the second is a wheel's copy
            return
        if "/" in name and path.is_symlink():
            reason = reason or self._why_not_followed(path)
        if path.is_dir():
            self._collect_folder(name, path, reason)
        elif reason and name not in self.public:
            self.selection.held[name] = reason
        elif path.is_file():
            self.candidates[name] = path.read_bytes()

    def _collect_folder(self, name: str, folder: Path, reason: str) -> None:
        entries = {path.name for path in folder.iterdir()}
        kind = self._note_outputs(folder) or private_kinds.kind_of_folder(entries)
        is_package = name.startswith("dslab/") and "__init__.py" in entries
        if not is_package and not _COURSE_FOLDERS.fullmatch(name):
            reason = reason or kind
        if reason and (folder.is_symlink() or not any(listed.startswith(f"{name}/") for listed in self.public)):
            self.selection.held[f"{name}/"] = reason
            return
        for entry in sorted(entries):
            if not entry.startswith(".") and not is_local(entry):
                self.collect(f"{name}/{entry}", folder / entry, reason or private_kinds.kind_by_name(entry, entries))

    def _note_outputs(self, folder: Path) -> str:
        """Remember what dslab wrote into a folder, to know its copies. Return what the folder is for, or ""."""
        for receipt in filter(Path.is_file, folder.glob(".?*.dslab")):
            self.written |= dict.fromkeys(receipt.read_text("ascii", "replace").split(), private_kinds.MARKS)
        record = record_of(folder)
        if not record or not any((folder / name).exists() for name in record.files):
            return ""
        kind = f"{record.kind} written by dslab"
        for name, digests in record.files.items():
            if record.kind not in _WITH_COPIES:
                self.written |= dict.fromkeys(digests, kind)
            elif name in ("notes.pdf", "index.html", "cluster.html", "playground.html"):
                self.written |= dict.fromkeys(digests, private_kinds.SITE)
        return kind

    def _why_not_followed(self, link: Path) -> str:
        target = Path(os.path.realpath(link))
        if not target.is_file():
            return "a broken link or a link to a folder"
        if target.is_relative_to((self.notebooks / "source").resolve()):
            return "a link to a source file"
        self._note_outputs(target.parent)
        return private_kinds.kind_by_name(target.name)

    def decide(self) -> Selection:
        """Judge all that was collected. The package's code comes first, since a handout may quote it."""
        selection, secrets = self.selection, self.selection.secrets
        for name, data in sorted(self.candidates.items(), key=lambda file: not _is_module(*file)):
            if _EXAMPLES.fullmatch(name):
                continue
            if self._is_built(name, data) or _COURSE_FILES.fullmatch(name):
                self._check_course_file(name, data)
            elif _is_module(name, data) and not (private_kinds.kind_of_output(data) or private_kinds.likely_kind(data)):
                secrets.in_package |= (found := secrets.shingles_in(data))
                self._refuse(name, secrets.copied(found, solutions=False))
                if name not in self.package:
                    selection.own.append(name)
            elif reason := why_held(data, secrets, is_public=name in self.public) or self._as_written(data):
                selection.held[name] = reason
            elif name not in self.package:
                selection.own.append(name)
        self._hold_files_of_hand_ins()
        self._hold_secret_modules()
        self._hold_unnamed()
        for name, reason in secrets.repeated.items():
            self._refuse(name, reason)
        left_out = selection.held.keys() | selection.faults.keys()
        selection.files = {name: data for name, data in self.candidates.items() if name not in left_out}
        selection.own = [name for name in selection.own if name not in left_out]
        for name, data in selection.files.items():  # the course's own notebooks are refused instead, and built again
            if name.endswith(".ipynb") and (notebook := parse(data)) and records_in(notebook):
                remove_records(notebook)
                selection.files[name] = to_bytes(notebook)
        return selection

    def _as_written(self, data: bytes) -> str:
        return self.written.get(hashlib.sha256(data).hexdigest(), "") if data else ""

    def _is_built(self, name: str, data: bytes) -> bool:
        if self.built:
            return name in self.built
        place = re.fullmatch(r"notebooks/(?:workshops/)?([^/]+)\.ipynb", name)
        return bool(place and (notebook := parse(data)) and key(notebook, "name") == place[1])

    def _check_course_file(self, name: str, data: bytes) -> None:
        if name.endswith(".ipynb") and (fault := notebook_fault(name, data)):
            self.selection.faults[name] = fault
        else:
            secrets = self.selection.secrets
            text = b"\n".join(text for _, text in members_of(data))
            self._refuse(name, secrets.quoted(secrets.shingles_in(_PICTURE.sub(b"", text))))

    def _refuse(self, name: str, reason: str) -> None:
        if reason and name not in self.public:
            remedy = "Remove that text"
            if name in self.built:
                remedy = f"Run `{command_line('build')} {Path(name).stem}`, and make sure that no cell shows that text"
            self.selection.faults[name] = f"{name}: {reason}. {remedy}. If it is not confidential, {_SEE}"

    def _hold_unnamed(self) -> None:
        """Hold back each of the lecturer's files that is neither listed nor named by something that students get."""
        own = set(self.selection.own) - self.selection.held.keys()
        if not own:
            return
        files = {name: data for name, data in self.candidates.items() if name not in self.selection.held}
        folders = tuple(line for line in self.public if line.endswith("/"))
        roots = {name for name in own if name in self.public or name.startswith(folders)}
        roots |= files.keys() - own - self.package
        roots.update(paths_in_hints(read_outline(self.notebooks)))
        if not has_own_readme(files):
            roots.discard(README)
            if contents := contents_in(self.notebooks):
                roots.update(paths_in_page(contents.welcome, ""))
        self.selection.held |= dict.fromkeys(own - named_files(files, roots, self.package), NOT_NAMED)

    def _hold_secret_modules(self) -> None:
        """Hold back the lecturer's modules that only hidden checks, mutants and model answers import."""
        if modules := {name for name in self.selection.own if name.endswith(".py")} - self.public:
            from dslab.authoring.secret_modules import secret_modules_of_course

            secret = {f"notebooks/{path}" for path in secret_modules_of_course(self.notebooks)}
            reason = "it is imported only by hidden checks or other cells that students do not get"
            self.selection.held |= dict.fromkeys(modules & secret, reason)

    def _hold_files_of_hand_ins(self) -> None:
        """Hold back what came with a hand-in, unless one of the course's notebooks uses it."""
        held, files = self.selection.held, self.candidates
        notebooks = {name: files[name] for name in files if held.get(name) == private_kinds.HAND_IN}
        others = {name: files[name] for name in self.selection.own if name not in self.public}
        if found := hand_ins.files_of(notebooks, others):
            for name in self.built & files.keys():
                found -= hand_ins.used_by(name, files[name], found, all_cells=True)
            held |= dict.fromkeys(found, "it belongs to a hand-in, or to a notebook with answers")


def notebook_fault(name: str, data: bytes) -> str:
    """Say why one of the course's notebooks can't go out and what to do, or return ""."""
    notebook, build = parse(data), f"`{command_line('build')} {Path(name).stem}`"
    if notebook is None or key(notebook, "kind") != "student":
        return f"{name} is not a student notebook created by `build`: move it elsewhere and run {build}"
    remedy = f"run {build} first, which saves your version in a copy that students do not get"
    if any(map(is_answered, notebook["cells"])):
        return f"{name} contains an answer: {remedy}"
    if records_in(notebook):
        return f"{name} contains your first answers to its questions: run {build} to remove them"
    if any(cell["source"].strip() and not has_name(cell) for cell in notebook["cells"]):
        return f"{name} contains a cell that is not from its source: {remedy}"
    return ""
