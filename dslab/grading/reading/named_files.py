"""Finds the files in a folder that a notebook's text names, as in `open("table.csv")` or `import helpers`.

This is a guess, so it never gives out a file that no list names; see `common/public_list.py`. It tells a lecturer which
lines a list may lack, keeps the listed files of other notebooks out of one week's list, and finds the given files in a
student's own folder, where nothing is secret.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import islice
from pathlib import Path, PurePosixPath

from dslab.check.exercises.modules import imported_names, is_reserved, top_level
from dslab.common.public_list import HIDDEN, files_below, is_backup

MAX_FILES = 1000
_QUOTED = re.compile(r"""(["'])([^"'\n]{1,200})\1|\]\(([^)\s]{1,200})""")  # a string, or a link in Markdown
_BARE = re.compile(r"(?<![\w./\\-])[\w-][\w./-]*\.\w{1,10}(?![\w/])")  # `%run helpers.py`, `!head table.csv`
_PLACEHOLDERS = re.compile(r"(?:\{[^{}]*\}|%\d*[ds]|\*)+")
_PATTERN = re.compile(r"[\w-]+/.*\*.*|.*\*.*\.\w+")  # with a fixed folder or ending, since "*" alone names nothing
_TAKE_AWAY = re.compile(r"\s*(?:# )?%%take_away\b")  # such a cell names the files that it writes
_SETTINGS = ("nbgrader_config.py", "conftest.py", "pytest.ini")


def is_for_grader(name: str) -> bool:
    """Tell whether answers may run beside a file. A notebook may hold solutions, and pytest would obey settings."""
    place = PurePosixPath(name)
    return place.suffix.lower() not in (".ipynb", ".pyc") and place.name not in _SETTINGS


def named_files(folder: Path, texts: Iterable[str], without: Collection[str] = ()) -> list[str]:
    """Return the files that these texts name, directly or through modules, `without` some modules and packages."""
    entries = {entry.name for entry in folder.glob("[!.~]*")} - {HIDDEN, "source", "__pycache__"}
    found: dict[str, None] = {}
    tried: set[str] = set()
    waiting = [(text, "") for text in texts if not _TAKE_AWAY.match(text)]
    for text, module in waiting:  # the list grows, because each module that is found is searched in turn
        names = [name for name in dict.fromkeys(_names_in(text, module)) if name not in tried]
        tried.update(names)
        for file in (file for name in names for file in _files_called(folder, name, entries)):
            is_module = file.endswith(".py")
            if file in found or not is_for_grader(file) or (is_module and top_level(file) in without):
                continue
            found[file] = None
            if is_module:
                with suppress(OSError):  # whoever reads the file for its use will say so
                    waiting.append(((folder / file).read_text("utf-8", "replace"), file))
    return list(found)


def named_only_by_checks(folder: Path, hidden_checks: Sequence[str], other_texts: Sequence[str]) -> set[str]:
    """Return the files that these hidden checks name, but no other text does. They may hold the expected results."""
    secret_texts = _with_modules(folder, _with_modules(folder / HIDDEN, hidden_checks))
    open_texts = _with_modules(folder, other_texts)
    named_in_secret = named_files(folder, secret_texts)
    named_openly = set(named_files(folder, open_texts))
    secret_names = _file_names_in(secret_texts)
    open_names = _file_names_in(open_texts)
    found = set()
    for file in {*named_in_secret, *named_openly}:
        name = PurePosixPath(file).name
        # Visible code may name only the folder of a file that a hidden check names itself.
        is_singled_out = any(fnmatchcase(name, pattern) for pattern in secret_names - open_names)
        if name not in open_names and (is_singled_out or file not in named_openly):
            found.add(file)
    return found


def _with_modules(folder: Path, texts: Sequence[str]) -> list[str]:
    """Return these texts, and those of the modules in `folder` that they name."""
    extended = list(texts)
    for file in named_files(folder, texts):
        if file.endswith(".py"):
            with suppress(OSError):  # whoever reads the file for its use will say so
                extended.append((folder / file).read_text("utf-8", "replace"))
    return extended


def _file_names_in(texts: Iterable[str]) -> set[str]:
    """Return the last step of each path or pattern in these texts. One such as `*.txt` singles out no file."""
    names = {name for text in texts for name in _names_in(text, "")}
    # A server's name such as f"n{number}" is no pattern for files, although it would match `nodes.csv`.
    steps = {name.rpartition("/")[2] for name in names if "*" not in name or _PATTERN.fullmatch(name)}
    return {step for step in steps if not step.startswith("*")}


def _names_in(text: str, module: str) -> Iterator[str]:
    """Yield what may be a path or a pattern. `module` is the path of the text's file, or "" for a cell."""
    for match in _QUOTED.finditer(text):
        name = _PLACEHOLDERS.sub("*", (match[2] or match[3]).replace("\\", "/"))
        yield name
        if "/" in module:
            yield f"{PurePosixPath(module).parent}/{name}"
    yield from _BARE.findall(text)
    for dotted in imported_names(text, module):
        steps = [] if is_reserved(dotted) else dotted.removesuffix(".*").split(".")
        for end in range(1, len(steps) + 1):
            stem = "/".join(steps[:end])
            yield from (f"{stem}.py", f"{stem}/__init__.py")


def _files_called(folder: Path, name: str, entries: Collection[str]) -> list[str]:
    place = PurePosixPath(name)
    if not place.parts or place.is_absolute() or ":" in name or any(part.startswith(".") for part in place.parts):
        return []
    # In a browser, each look at a file is a request.
    if place.parts[0] not in entries and not ("*" in place.parts[0] and _PATTERN.fullmatch(name)):
        return []
    with suppress(OSError, ValueError):  # a text that is no name of a file
        if "*" in name:
            files = filter(Path.is_file, islice(folder.glob(place.as_posix()), MAX_FILES))
            paths = sorted(file.relative_to(folder).as_posix() for file in files)
            paths = [path for path in paths if not is_backup(path)]
            return [path for path in paths if path.partition("/")[0] in entries and "/." not in path]
        if (folder / place).is_file():
            return [place.as_posix()]
        # A word in quotes may name a folder by accident, such as one with hand-ins or reports.
        paths = list(islice(files_below(folder, folder / place), MAX_FILES + 1))
        is_work = any(path.endswith((".ipynb", "/results.json")) for path in paths)
        return [] if is_work or len(paths) > MAX_FILES else sorted(path for path in paths if not is_backup(path))
    return []
