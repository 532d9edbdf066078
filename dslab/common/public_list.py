"""The list of a lecturer's files that students get: `public.txt` for a course, `NAME.public.txt` for an assignment.

Each line is the path of a file or a folder. Nothing else decides what is given out, because a search of the notebooks'
text for file names both leaked private files and missed needed ones.

Every listed file is searched for secrets. Only the mark in `harmless: PATH` overrules a suspicion. The mark ends in a
colon, which no portable file name contains, and stands first, so that it cannot be taken for a comment.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.common.decoding import decode

HIDDEN = "hidden"  # the folder beside a notebook whose files only the grader gets
COURSE_LIST = "source/public.txt"  # in the folder of notebooks; its lines begin at the course folder
MARK = "harmless:"
_MARKED_LINE = re.compile(r"harmless\s*:\s*(.+)", re.IGNORECASE)
_BACKUP = re.compile(
    r".*~|#.*#|\.#.*"  # Emacs and most other editors
    r"|.*\.(sw[nop]|kate-swp|save(\.\d+)?)|.*___jb_(old|tmp)___"  # Vim, Kate, nano and JetBrains
    r"|~\$.*|~.*\.tmp|.*\.(wbk|xlk)|\.~lock\..*"  # Microsoft Office and LibreOffice
    r"|.*\.(bak|bkp|orig|rej)[-_.\d]*|.*\.bak\.\w+",  # merge tools and others
    re.IGNORECASE,
)
_NOT_IN_A_FOLDER = (HIDDEN, "source", "__pycache__")
# Beside the package and the notebooks, these files are the course's own, and need no line.
COURSE_FILES = re.compile(
    r"[^/]+|binder/(postBuild|jupyter_server_config\.py|(apt|runtime|requirements)\.txt)"
    r"|\.devcontainer/(Dockerfile|devcontainer\.json)|\.readme/lab\.gif"
    r"|notebooks/((workshops/|data/projects/)?README\.md|glossary\.md|studying\.md"
    r"|revision\.md|review\.ipynb|data/review\.json"
    r"|data/(cells|course|notes|outline|problems)\.json|data/(chord|demers-rumours|pbs-table-4|raft-figure-16)\.csv"
    r"|data/projects/(auction\.py|(weak|fair|strong)/((claims|tests)\.toml|(design|marks)\.md|service\.py))"
    r"|data/projects/fair/failing-run\.json|workshops/questions/your_own_protocol\.py)"
)


class Listed(NamedTuple):
    """What the lines of a list name.

    Attributes:
        files: the paths of all listed files, in order.
        missing: the lines that name no file or folder.
    """

    files: list[str]
    missing: list[str]


class _Line(NamedTuple):
    path: str
    is_marked: bool


def list_beside(notebook: Path) -> Path:
    """Return the path of an assignment's list."""
    return notebook.with_suffix(".public.txt")


def read_lines(path: Path) -> list[str]:
    """Return the paths in a list, with forward slashes. A list that does not exist is empty."""
    return [line.path for line in _parse(path)]


def read_marked(path: Path) -> set[str]:
    """Return the paths that a list marks as harmless."""
    return {line.path for line in _parse(path) if line.is_marked}


def _parse(path: Path) -> Iterator[_Line]:
    if not path.is_file():
        return
    text = decode(path.read_bytes()).text
    for line in map(str.strip, text.splitlines()):
        if line and not line.startswith("#"):
            marked = _MARKED_LINE.fullmatch(line)
            entry = marked[1] if marked else line
            place = PurePosixPath(entry.replace("\\", "/"))
            yield _Line(place.as_posix(), is_marked=bool(marked))


def find_listed(root: Path, lines: Iterable[str]) -> Listed:
    """Return the files that these lines name below `root`. A line that leads out of `root` counts as missing."""
    files: set[str] = set()
    missing: list[str] = []
    for line in lines:
        place = PurePosixPath(line)
        is_inside = not place.is_absolute() and ".." not in place.parts and ":" not in line
        if is_inside and (root / place).is_file():
            files.add(line)
        elif is_inside and (root / place).is_dir():
            files.update(files_below(root, root / place))
        elif not is_backup(line):  # editors delete their backups unasked, which must not stop the grading
            missing.append(line)
    return Listed(sorted(files), missing)


def is_backup(name: str) -> bool:
    """Tell whether a path is that of an editor's backup, swap file or lock file."""
    return bool(_BACKUP.fullmatch(PurePosixPath(name).name))


def files_below(root: Path, folder: Path) -> Iterator[str]:
    """Yield the paths, relative to `root`, that the line of this folder includes."""
    for here, folders, names in os.walk(folder):
        folders[:] = filter(_is_in_a_folders_line, folders)
        for name in names:
            if not name.startswith(".") and not leads_to_dot_file(Path(here, name)):
                yield Path(here, name).relative_to(root).as_posix()


def leads_to_dot_file(path: Path) -> bool:
    """Tell whether a path is a link to a dot-file, or into a dot-folder other than those around the link."""
    if not path.is_symlink():
        return False
    steps = set(Path(os.path.realpath(path)).parts) - set(path.parent.resolve().parts)
    return any(step.startswith(".") for step in steps)


def is_listed(name: str, lines: Collection[str]) -> bool:
    """Tell whether a path has a line of its own, or is included by the line of a folder."""
    place = PurePosixPath(name)
    for step in (place, *place.parents):
        if step.as_posix() in lines:
            return True
        if not _is_in_a_folders_line(step.name):
            break
    return False


def _is_in_a_folders_line(name: str) -> bool:
    return not name.startswith(".") and name.casefold() not in _NOT_IN_A_FOLDER


def lines_to_add(list_name: str, names: Iterable[str]) -> str:
    """Return the end of a sentence that asks for these lines, each ready to paste."""
    lines = "".join(f"\n    {name}" for name in names)
    return f"add these lines to {list_name}:{lines}"


def how_to_mark(list_name: str) -> str:
    """Return the end of a sentence that explains the mark. It is not ready to paste, so that it takes a decision."""
    return f'give the file a line of its own in {list_name}, and write "{MARK}" before the path'


def no_such_files(list_name: str, lines: Collection[str]) -> str:
    """Return the sentence that refuses these lines, which name no file or folder."""
    quoted = ", ".join(f'"{line}"' for line in lines)
    sentence = f"{list_name} lists {quoted}, but there is no such file: correct the list"
    if any(re.search(r"[:\s]", line) for line in lines):
        sentence += f'. A line contains nothing but a path, or "{MARK}" and then a path'
    return sentence


def marked_folder(list_name: str, folder: str) -> str:
    """Return the sentence that refuses a mark on a folder's line."""
    return (
        f'{list_name} marks the folder "{folder}" as harmless, but only single files can be marked, because a folder '
        f'may gain files later: remove "{MARK}" from that line'
    )
