"""The files that an assignment uses and that lie beside it: tables, pictures, modules.

A file is taken if the notebook names it (`open("table.csv")`, `![](map.png)`, `import helpers`) or a folder that it is
in (`Path("data")`), or if a module that is taken does so. Everything else that lies there is nobody's business: other
assignments, hand-ins, reports, an exported gradebook.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.check.exercises.modules import find_modules, module_name, only_imported_by, top_level
from dslab.check.exercises.own_work import BUILDS
from dslab.grading.reading import regions
from dslab.grading.reading.hand_in_file import HandIn, HandInCell, HandInError, read_notebook

MAX_BYTES = 100_000_000  # of all files together
MAX_FILES = 1000

_QUOTED = re.compile(r"""(["'])([^"'\n]{1,200})\1|\]\(([^)\s]{1,200})""")  # a string, or a link in Markdown
_BARE = re.compile(r"(?<![\w./\\-])[\w-][\w./-]*\.\w{1,10}(?![\w/])")  # `%run helpers.py`, `!head table.csv`
_IMPORT = re.compile(r"^[ \t]*(?:from|import)[ \t]+(\w+)((?:[ \t]*,[ \t]*\w+)*)", re.MULTILINE)
# Such a cell names the files that it writes. A lecturer's files of the same names are not part of the assignment.
_TAKE_AWAY = re.compile(r"\s*(?:# )?%%take_away\b")
_SETTINGS = ("nbgrader_config.py", "conftest.py", "pytest.ini")
_REPORTS = ("results.json", "summary.html")


class Beside(NamedTuple):
    """Files by their places relative to the notebook, those first that students may have too.

    Attributes:
        given: number of the files that students may have; only hidden checks and solutions use the others.
        key: a fingerprint of everything; "" if there is no file.
    """

    files: tuple[tuple[str, bytes], ...] = ()
    given: int = 0
    key: str = ""

    def for_answers(self, answers: Iterable[str]) -> Beside:
        """Returns these files as the instructor's own answers see them: with the secret modules that they import.

        Such a module may read any data file. The key differs, so that no hand-in runs among the result.
        """
        secret = dict(self.files[self.given :])
        needed = find_modules(answers, dict(self.files).get).files.keys() & secret.keys()
        if not needed:
            return self
        kept = [(name, data) for name, data in secret.items() if name.endswith(".py") and name not in needed]
        given = [file for file in self.files if file not in kept]
        return Beside((*given, *kept), len(given), " ".join([self.key, *sorted(needed)]))


NOTHING = Beside()


def _is_withheld(cell: HandInCell) -> bool:
    return bool(cell.dslab.get("hidden")) or "solution" in (cell.raw.get("metadata", {}).get("tags") or ())


def _open_text(cell: HandInCell) -> str:
    """What students see of a cell, and its solution: a data file that an answer needs is given to all."""
    if _is_withheld(cell):
        return ""
    try:
        return regions.without_mark_scheme(regions.without_hidden_tests(cell.source))
    except regions.RegionError:
        return ""


def _named(text: str) -> Iterator[str]:
    """What may be the name of a file or, with a slash at its end, of a folder."""
    for match in _QUOTED.finditer(text):
        name = (match[2] or match[3]).replace("\\", "/")
        fixed = re.split(r"[*?{%\[]", name)[0]
        yield from (name, name + "/") if fixed == name else (fixed.rpartition("/")[0] + "/",)  # f"data/{number}.csv"
    yield from _BARE.findall(text)
    for match in _IMPORT.finditer(text):
        for module in re.findall(r"\w+", match[0])[1:]:
            yield from (f"{module}.py", f"{module}/")


def _is_never_taken(place: PurePosixPath) -> bool:
    """Other notebooks, hidden files, and settings of programs that would read them while grading."""
    hidden = any(part.startswith((".", "~")) or part in ("__pycache__", "__MACOSX") for part in place.parts)
    return hidden or place.suffix.lower() in (".ipynb", ".pyc") or place.name in _SETTINGS


def _below(root: Path, folder: PurePosixPath) -> list[PurePosixPath]:
    """The files of a folder; none if it holds notebooks or reports, which are somebody's work, or too much.

    A word in quotes may be the name of a folder by accident.
    """
    found: list[PurePosixPath] = []
    size = 0
    for here, inside, names in os.walk(root / folder):
        inside[:] = sorted(name for name in inside if not name.startswith((".", "__pycache__")))
        if any(name.lower().endswith(".ipynb") for name in names) or set(_REPORTS) <= set(names):
            return []
        found += [PurePosixPath(Path(here, name).relative_to(root).as_posix()) for name in sorted(names)]
        size += sum(Path(here, name).stat().st_size for name in names[:MAX_FILES])
        if len(found) > MAX_FILES or size > MAX_BYTES:
            return []
    return found


def _places(root: Path, names: Iterable[str], present: Collection[str]) -> Iterator[PurePosixPath]:
    for name in dict.fromkeys(names):
        place = PurePosixPath(name)
        if not place.parts or place.is_absolute() or ".." in place.parts or ":" in name:
            continue
        if present and name.isascii() and place.parts[0].lower() not in present:
            continue
        try:
            if name.endswith("/"):
                yield from _below(root, place) if (root / place).is_dir() else ()
            elif (root / place).is_file():
                yield place
        except (OSError, ValueError):  # a text that is no name of a file
            continue


def _suggested_modules(notebook: HandIn) -> set[str]:
    """Returns the modules that only the prose of a build names. A lecturer's `raft.py` would replace every answer."""
    def named(kind: str) -> set[str]:
        return {top_level(name) for cell in notebook.cells if cell.kind == kind
                for name in _named(cell.source) if name.endswith(".py")}

    is_build = any(cell.id == f"{build}-exercise" for cell in notebook.cells for build in BUILDS)
    return named("markdown") - named("code") if is_build else set()


def secret_modules(folder: Path, shown: Sequence[str], hidden: Sequence[str], solutions: Sequence[str]) -> set[str]:
    """Returns the paths of the modules that students must not get, even from a package that they do get.

    A module is secret if only `hidden` cells and `solutions` import it, unless the text `shown` to students names its
    file. A helper of the solutions is also meant for students if that text mentions it, as in "use `helpers.mean`".
    """
    shown = [text for text in shown if not _TAKE_AWAY.match(text)]
    if not (secret := only_imported_by([*hidden, *solutions], shown, folder)):
        return secret
    offered = secret & {name for text in shown for name in _named(text)}
    offered |= {path for path in only_imported_by(solutions, shown, folder) if _is_mentioned(module_name(path), shown)}
    imports = [f"import {module_name(path)}" for path in sorted(offered)]
    return only_imported_by([*hidden, *solutions], [*shown, *imports], folder) - offered


def _is_mentioned(module: str, texts: Sequence[str]) -> bool:
    package, _, name = map(re.escape, module.rpartition("."))
    dotted = re.escape(module)
    spellings = rf"(?:`|\bimport |\bmodule ){dotted}\b|\b{dotted}(?: import| module|\.\w+\()|{package} import {name}\b"
    return any(re.search(spellings, text) for text in texts)


def _secret_modules_of(cells: Sequence[HandInCell], folder: Path) -> set[str]:
    answered = [_open_text(cell) for cell in cells]
    shown = [_without_solutions(cell, text) for cell, text in zip(cells, answered, strict=True)]
    hidden = [cell.source for cell, text in zip(cells, answered, strict=True) if text != cell.source]
    solutions = [text for text, stub in zip(answered, shown, strict=True) if text != stub]
    return secret_modules(folder, shown, hidden, solutions)


def _without_solutions(cell: HandInCell, text: str) -> str:
    nbgrader = cell.raw.get("metadata", {}).get("nbgrader")
    is_answer = not cell.dslab and isinstance(nbgrader, dict) and nbgrader.get("solution")
    try:
        # As in nbgrader, an answer cell without markers is a solution as a whole.
        return "" if is_answer and not regions.has_solution(text) else regions.stub_of(text)
    except regions.RegionError:  # `release` refuses such a cell
        return text


def read_beside(path: Path, notebook: HandIn, without: Collection[str] = (), secrets: Collection[str] = ()) -> Beside:
    """The files beside the notebook file at `path` that the notebook uses, `without` some modules and packages.

    Args:
        secrets: paths of the course's secret modules. Unless this notebook imports one, it is not taken at all.

    Raises:
        HandInError: one cannot be read, or they are too large; the text is one sentence.
    """
    files: dict[str, bytes] = {}
    notebook = replace(notebook, cells=tuple(cell for cell in notebook.cells if not _TAKE_AWAY.match(cell.source)))
    without = {*without, *_suggested_modules(notebook)}
    present = {entry.name.lower() for entry in path.parent.glob("*")}  # in a browser, each look at a file is a request
    searched, tried = set[str](), set[str]()

    def new_names(text: str) -> list[str]:
        names = [] if text in searched else [name for name in _named(text) if name not in tried]
        searched.add(text)
        tried.update(names)
        return names

    def take(texts: list[str], withheld: Collection[str] = ()) -> None:
        while texts:
            for place in _places(path.parent, new_names(texts.pop()), present):
                name = place.as_posix()
                is_left_out = name in withheld or (place.suffix == ".py" and top_level(name) in without)
                if name in files or is_left_out or _is_never_taken(place):
                    continue
                try:
                    size = (path.parent / place).stat().st_size + sum(map(len, files.values()))
                    if size > MAX_BYTES or len(files) >= MAX_FILES:
                        most = f"the limit is {MAX_FILES} files and {MAX_BYTES / 1e6:.0f} MB in total"
                        raise HandInError(f'the notebook refers to "{name}" and other files in its folder, but {most}: '
                                          "use fewer or smaller files")
                    files[name] = (path.parent / place).read_bytes()
                except OSError as error:
                    raise HandInError(f'the file "{name}" beside it cannot be read ({error.strerror})') from None
                if place.suffix == ".py":
                    texts.append(files[name].decode("utf-8", "replace"))

    secret = _secret_modules_of(notebook.cells, path.parent)
    take([_open_text(cell) for cell in notebook.cells], withheld={*secret, *secrets})
    given = len(files)
    tried -= secret
    take([*(f'"{name}"' for name in sorted(secret)), *(cell.source for cell in notebook.cells)],
         withheld=set(secrets) - secret)
    if not files:
        return NOTHING
    digest = hashlib.sha256(str(given).encode())
    for name, data in files.items():
        digest.update(hashlib.sha256(name.encode("utf-8", "replace")).digest() + hashlib.sha256(data).digest())
    return Beside(tuple(files.items()), given, digest.hexdigest())


def read_beside_assignment(path: Path, notebook: HandIn) -> Beside:
    """As `read_beside`, but a package comes without the secret modules of the other notebooks in the same folder."""
    beside = read_beside(path, notebook)
    if not any("/" in name and name.endswith(".py") for name, _ in beside.files):
        return beside
    cells = list(notebook.cells)
    for other in sorted(set(path.parent.glob("*.ipynb")) - {path}):
        with suppress(HandInError):
            theirs = read_notebook(other).cells
            # A hand-in that lies there must not make a secret of a module that its answers import.
            if any(_is_withheld(cell) or regions.has_mark(cell.source) for cell in theirs):
                cells += theirs
    return read_beside(path, notebook, secrets=_secret_modules_of(cells, path.parent))


def write_beside(files: Iterable[tuple[str, bytes]], folder: Path) -> None:
    """Writes files below a folder, for everybody to read and nobody to change.

    Raises:
        OSError: it cannot be done.
    """
    folder.mkdir(exist_ok=True)
    folder.chmod(0o755)  # whatever the umask is
    for name, data in files:
        for above in reversed(PurePosixPath(name).parents[:-1]):
            (folder / above).mkdir(exist_ok=True)
            (folder / above).chmod(0o755)
        (folder / name).write_bytes(data)
        (folder / name).chmod(0o444)
