"""Chooses what students get: the course's own files, and those of the lecturer's that public.txt lists."""

from __future__ import annotations

import hashlib
import posixpath
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from itertools import accumulate
from pathlib import Path, PurePosixPath

from dslab.common.contents import contents_in, read_outline
from dslab.common.first_answers import records_in, remove_records
from dslab.common.outputs import record_of
from dslab.common.public_list import (
    COURSE_FILES,
    COURSE_LIST,
    HIDDEN,
    how_to_mark,
    is_listed,
    leads_to_dot_file,
    lines_to_add,
    marked_folder,
    no_such_files,
    read_lines,
    read_marked,
)
from dslab.common.review_notebook import REVIEW_NOTEBOOK, review_notebook
from dslab.common.terminal import command_line
from dslab.grading.reading.named_files import named_only_by_checks
from dslab.release.cells import has_name, is_answered, key, parse, to_bytes
from dslab.release.files import COURSE_FILE, SOURCES, CourseError, Files, is_hidden, is_local, omitted_in, read
from dslab.release.front_page import README, has_own_readme
from dslab.release.selection import private_kinds
from dslab.release.selection.links import links_in_file, links_in_text, with_linked_files
from dslab.release.selection.safety_net import ONLY_FOR_CHECKS, remedy_for, remedy_for_checks_file, why_refused
from dslab.release.selection.secret_text import Secrets, checks_and_other_cells, secrets_in
from dslab.release.selection.unpacking import members_of

PUBLIC = f"notebooks/{COURSE_LIST}"
REVIEW = f"notebooks/{REVIEW_NOTEBOOK}"
NOT_LISTED = "not listed"
PACKAGE_LIST = Path(__file__).with_name("package_files.txt")  # what dslab ships; all else there is a lecturer's
_IF_HARMLESS = f"If students may read it, {how_to_mark(PUBLIC)}"

# These teach dslab's formats, so they look like sources and projects, and a lecturer's exercise may be made from them.
_EXAMPLES = re.compile(
    r"dslab/(docs/(writing-exercises|writing-exam-questions|grading|final-marks|own-assignments)\.md"
    r"|authoring/new_part(_from_lab)?\.txt|grading/reading/regions\.py|project/skeleton/(claims\.toml|design\.md))"
)
_PICTURE = re.compile(rb'"(?:iVBOR|<svg )[^"]*(?:(?<=\\)"[^"]*)*')  # most of a notebook's bytes
_WITH_COPIES = ("instructor's notebooks", "students' notebooks", "notes and slides")  # of the course's data


@dataclass
class Selection:
    """What students get, by the paths in a release.

    Attributes:
        public: the paths that the lecturer has listed in PUBLIC.
        marked: those of `public` that the lecturer has marked as harmless.
        own: those of `files` that the lecturer has added.
        held: why each other file stays behind. The sources, `hidden/` and dot-files are not mentioned.
        faults: for each file that can't go out, or that the release would lack, a sentence with the remedy.
    """

    secrets: Secrets
    public: set[str]
    marked: set[str]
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
            if name not in self.marked and (reason := self.secrets.quoted(self.secrets.shingles_in(data))):
                raise CourseError(f"{name}: {reason}. Remove that text from its source. {_IF_HARMLESS}")

    def keep_to(self, parts: Collection[str]) -> None:
        """Neither report nor refuse what lies outside these folders."""
        self.own = [name for name in self.own if name.split("/")[0] in parts]
        self.held = {name: why for name, why in self.held.items() if name.split("/")[0] in parts}
        self.faults = {name: why for name, why in self.faults.items() if name.split("/")[0] in parts}

    def report(self) -> Iterator[str]:
        """Yield the lines that name the lecturer's own files, and what was held back."""
        if self.own:
            yield "Your own files, which students get too:"
            yield from (f"  {_printable(name)}" for name in sorted(self.own))
        if self.held:
            yield "Withheld from students and left in place:"
            yield from (_printable(f"  {name}: {reason}") for name, reason in sorted(self._held_by_folder().items()))
            yield f"If one of these is meant for students, add its path as a line of {PUBLIC}."

    def _held_by_folder(self) -> dict[str, str]:
        """Return `held`, with one entry for each folder of which nothing goes out."""
        used = {folder for name in self.files for folder in PurePosixPath(name).parents}
        held = {}
        for name, reason in self.held.items():
            folders = PurePosixPath(name).parents[:-2]  # innermost first, without "notebooks" or the like, and "."
            unused = [folder for folder in folders if folder not in used]
            entry = f"{unused[-1]}/" if unused and reason == NOT_LISTED else name
            held[entry] = reason
        return held


def _printable(text: str) -> str:
    return "".join(sign if sign.isprintable() else "?" for sign in text)


def select(root: Path, parts: Collection[str], notebooks: Path | None = None) -> Selection:
    """Decide on these files and folders of `root`. `notebooks` stands for its folder of that name."""
    selector = _Selector(notebooks or root / "notebooks")
    for part in parts:
        selector.collect(part, selector.notebooks if part == "notebooks" else root / part)
    selector.refuse_missing(parts)
    selector.refuse_marked_folders()
    return selector.decide()


def _is_module(name: str, data: bytes) -> bool:
    """Tell the package's code, which may do what an exercise asks for, from a stray script."""
    if not re.fullmatch(r"dslab/[\w/]+\.py", name):
        return False
    return data.startswith((b'"""', b'r"""')) or name.startswith(("dslab/protocols/", "dslab/lessons/"))


class _Selector:
    """Collects the files that go out, and then looks for reasons to refuse the release."""

    def __init__(self, notebooks: Path) -> None:
        from dslab.authoring.folders import all_sources_in, notebook_place

        self.notebooks = notebooks
        self.built = {f"notebooks/{notebook_place(source).as_posix()}" for source in all_sources_in(notebooks)}
        self.omitted = omitted_in({COURSE_FILE: read(notebooks / "data/course.json") or b""})
        try:
            self.public = set(read_lines(notebooks / COURSE_LIST))
        except UnicodeError:
            raise CourseError(f"{PUBLIC} is not a text file: save it again as plain text") from None
        self.marked = read_marked(notebooks / COURSE_LIST)
        self.selection = Selection(secrets_in(notebooks), self.public, self.marked)
        self.candidates: Files = {}
        self.written: dict[str, str] = {}  # what dslab has recorded as its output, by digest
        self.hidden: dict[str, str] = {}  # the paths of the files in `hidden/`, likewise
        self.seen: set[str] = set()
        self.unlisted: dict[str, Path] = {}
        self.folders: set[str] = set()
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

    def collect(self, name: str, path: Path) -> None:
        """Take a file, or all below a folder, if it is the course's own or listed."""
        self.seen.add(name)
        if name in self.omitted or f"{name}/" in (SOURCES, "dslab/notebooks/"):  # the second is a wheel's copy
            return
        is_wanted = name in self.package or bool(COURSE_FILES.fullmatch(name)) or is_listed(name, self.public)
        if "/" in name and path.is_symlink() and (reason := self._why_not_followed(path)):
            self.selection.held[name] = reason
            if is_wanted:
                self.selection.faults[name] = f"{name} is listed, but it is {reason}. Copy what students need instead"
        elif path.is_dir():
            self.folders.add(name)
            self._note_outputs(path)
            for entry in sorted(path.iterdir()):
                inner = f"{name}/{entry.name}"
                is_dot_file = entry.name.startswith(".") or leads_to_dot_file(entry)
                if not is_local(entry.name) and (not is_dot_file or inner in self.public):
                    self.collect(inner, entry)
        elif path.is_file() and is_hidden(name):
            self.hidden[_digest(path.read_bytes())] = name
        elif path.is_file() and name == REVIEW:  # the lecturer's copy may hold the outputs of a sitting
            self.candidates[name] = review_notebook().encode()
        elif path.is_file() and (is_wanted or self._is_built(name, path)):
            self.candidates[name] = path.read_bytes()
        elif path.is_file():
            self.selection.held[name] = NOT_LISTED
            self.unlisted[name] = path

    def refuse_missing(self, parts: Collection[str]) -> None:
        """Refuse each line that gives out nothing, since students would lack what the lecturer has meant."""
        for line in sorted(self.public):
            if re.match(r"[^/]*[:\s]", line):  # such as a misspelt mark before the path
                self.selection.faults[f"{PUBLIC}: {line}"] = no_such_files(PUBLIC, [line])
            # Other lines name a source or a page of the site, and their marks only allow a quotation in it.
            if line.partition("/")[0] not in parts or f"{line}/".startswith(SOURCES):
                continue
            if is_hidden(f"{line}/"):
                self.selection.faults[line] = f"{PUBLIC} lists {line}, but {HIDDEN}/ never goes out: remove that line"
            elif line not in self.seen:
                self.selection.faults[line] = no_such_files(PUBLIC, [line])

    def refuse_marked_folders(self) -> None:
        """Refuse each mark on a folder's line, which would overrule nothing."""
        for folder in sorted(self.marked & self.folders):
            self.selection.faults[folder] = marked_folder(PUBLIC, folder)

    def _note_outputs(self, folder: Path) -> None:
        """Remember what dslab wrote into a folder, to know these files under any name."""
        for receipt in filter(Path.is_file, folder.glob(".?*.dslab")):
            self.written |= dict.fromkeys(receipt.read_text("ascii", "replace").split(), private_kinds.MARKS)
        if not (record := record_of(folder)):
            return
        for name, digests in record.files.items():
            if record.kind not in _WITH_COPIES:
                self.written |= dict.fromkeys(digests, f"{record.kind} written by dslab")
            elif name in ("notes.pdf", "index.html", "cluster.html", "playground.html"):
                self.written |= dict.fromkeys(digests, private_kinds.SITE)

    def _why_not_followed(self, link: Path) -> str:
        if not link.is_file():
            return "a broken link or a link to a folder"
        target = link.resolve()
        notebooks = self.notebooks.resolve()
        if target.is_relative_to(notebooks):
            name = f"notebooks/{target.relative_to(notebooks).as_posix()}"
            if name.startswith(SOURCES) or is_hidden(name):
                return "a link to a secret file"
        self._note_outputs(target.parent)
        return ""

    def decide(self) -> Selection:
        """Judge all that was collected. The package's code comes first, since a handout may quote it."""
        selection, secrets = self.selection, self.selection.secrets
        for name, data in sorted(self.candidates.items(), key=lambda file: not _is_module(*file)):
            if _EXAMPLES.fullmatch(name) or name == REVIEW:
                continue
            if self._is_built(name, self.notebooks / name.removeprefix("notebooks/")) or COURSE_FILES.fullmatch(name):
                self._check_course_file(name, data)
                continue
            if _is_module(name, data) and not (private_kinds.kind_of_output(data) or private_kinds.likely_kind(data)):
                secrets.in_package |= (found := secrets.shingles_in(data))
                self._refuse(name, secrets.copied(found, solutions=False))
            else:
                self._check_listed_file(name, data)
            if name not in self.package:
                selection.own.append(name)
        self._refuse_files_of_checks()
        for name, reason in secrets.repeated.items():
            self._refuse(name, reason)
        selection.files = {name: data for name, data in self.candidates.items() if name not in selection.faults}
        selection.own = [name for name in selection.own if name in selection.files]
        self._refuse_dead_references()
        for name, data in selection.files.items():  # the course's own notebooks are refused instead, and built again
            if name.endswith(".ipynb") and (notebook := parse(data)) and records_in(notebook):
                remove_records(notebook)
                selection.files[name] = to_bytes(notebook)
        return selection

    def _is_built(self, name: str, path: Path) -> bool:
        if self.built:
            return name in self.built
        place = re.fullmatch(r"notebooks/(?:workshops/)?([^/]+)\.ipynb", name)
        return bool(place and (notebook := parse(path.read_bytes())) and key(notebook, "name") == place[1])

    def _check_listed_file(self, name: str, data: bytes) -> None:
        is_marked = name in self.marked
        digest = _digest(data)
        reason = why_refused(name, data, self.selection.secrets, is_marked=is_marked)
        if not reason and data.strip() and not is_marked and digest in self.hidden:
            reason = f"a copy of {self.hidden[digest]}"
        if reason:
            self.selection.faults[name] = _printable(f"{name}: {reason}. {remedy_for(name, data, PUBLIC)}")
        elif data and digest in self.written:
            remedy = f"Move that file elsewhere, or take it out of {PUBLIC}"
            self.selection.faults[name] = _printable(f"{name}: {self.written[digest]}. {remedy}")

    def _refuse_files_of_checks(self) -> None:
        """Refuse the lecturer's files that only hidden checks name, in either folder that has notebooks."""
        unmarked = {name for name in self.selection.own if name.startswith("notebooks/")} - self.marked
        if not unmarked:
            return
        for subfolder in ("", "workshops/"):
            hidden_checks, other_cells = [], []
            for path in sorted(self.notebooks.glob("source/**/*.py")):
                name = path.relative_to(self.notebooks).as_posix()
                is_here = name.startswith("source/workshops/") == bool(subfolder)
                if is_here and not name.startswith("source/kept/") and path.is_file():
                    checks, others = checks_and_other_cells(name, path.read_bytes())
                    hidden_checks += checks
                    other_cells += others
            files = named_only_by_checks(self.notebooks / subfolder, hidden_checks, other_cells)
            for name in sorted(unmarked & {f"notebooks/{subfolder}{file}" for file in files}):
                fault = f"{name}: {ONLY_FOR_CHECKS}. {remedy_for_checks_file(PUBLIC)}"
                self.selection.faults.setdefault(name, _printable(fault))

    def _check_course_file(self, name: str, data: bytes) -> None:
        if name.endswith(".ipynb") and (fault := notebook_fault(name, data)):
            self.selection.faults[name] = fault
        else:
            secrets = self.selection.secrets
            text = b"\n".join(text for _, text in members_of(data))
            self._refuse(name, secrets.quoted(secrets.shingles_in(_PICTURE.sub(b"", text))))

    def _refuse(self, name: str, reason: str) -> None:
        if reason and name not in self.marked:
            remedy = "Remove that text"
            if name in self.built:
                remedy = f"Run `{command_line('build')} {Path(name).stem}`, and make sure that no cell shows that text"
            self.selection.faults[name] = f"{name}: {reason}. {remedy}. {_IF_HARMLESS}"

    def _refuse_dead_references(self) -> None:
        """Refuse a release whose text links to a file that stays behind, or whose code imports such a module."""
        unlisted = set(self.unlisted)
        if not unlisted:
            return
        referenced = unlisted.intersection([*self._linked(), *self._imported(unlisted)])
        needed = with_linked_files(referenced, self.unlisted.get)
        for part in sorted({name.partition("/")[0] for name in needed}):
            names = sorted(name for name in needed if name.startswith(f"{part}/"))
            self.selection.faults[names[0]] = (
                "The students' material links to or imports files that they would not get. Remove those references, "
                f"or {lines_to_add(PUBLIC, names)}"
            )

    def _linked(self) -> Iterator[str]:
        files = self.selection.files
        for name, data in files.items():
            if name not in self.package and (name != README or has_own_readme(files)):
                yield from links_in_file(name, data)
        for notebook in read_outline(self.notebooks):
            hints = [hint for part in notebook.parts for exercise in part.exercises for hint in exercise.hints]
            yield from links_in_text("\n".join(hints), posixpath.dirname(f"notebooks/{notebook.place}"))
        if contents := contents_in(self.notebooks):
            yield from links_in_text(contents.welcome, "")

    def _imported(self, unlisted: Collection[str]) -> Iterator[str]:
        """Yield the paths of the modules that the package's code and the notebooks' cells may import."""
        from dslab.check.exercises.modules import imported_names, module_name, written_files

        stems = {module_name(name).rpartition(".")[2].encode() for name in unlisted if name.endswith(".py")}
        for name, data in self.selection.files.items():
            if not any(stem in data for stem in stems):
                continue
            if name.startswith("dslab/") and name.endswith(".py"):
                imports = imported_names(data.decode(errors="replace"), name)
            elif name in self.built and (notebook := parse(data)):
                cells = [cell["source"] for cell in notebook["cells"] if cell["cell_type"] == "code"]
                written = set(map(module_name, written_files(cells)))
                named = (dotted for cell in cells for dotted in imported_names(cell))
                imports = tuple(dotted for dotted in named if dotted.partition(".")[0] not in written)
            else:
                continue
            for dotted in imports:
                start = "" if dotted.startswith("dslab.") else posixpath.dirname(name)
                for stem in accumulate(dotted.split("."), posixpath.join, initial=start):
                    yield from (f"{stem}.py", f"{stem}/__init__.py")


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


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
