"""Reads the lists in this folder, which say what the quick run holds.

A list names files below tests/, one on a line. Indented lines below a file name its tests, as `test_name` or
`test_name[case]`. A file without such lines counts whole. `*` stands for any text, and `#` begins a comment.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

FOLDER = Path(__file__).parent
QUICK_LISTS = ["quick.txt", "quick_measured.txt"]


class Entry(NamedTuple):
    file: str
    test: str


def read_entries(path: Path) -> Iterator[Entry]:
    """Yield what a list names. The files begin with `tests/`, as in pytest's ids."""
    files: list[tuple[str, list[str]]] = []
    for number, line in enumerate(path.read_text("utf-8").splitlines(), 1):
        name = line.partition("#")[0].strip()
        if not name:
            continue
        if not line[0].isspace():
            files.append((f"tests/{name}", []))
        elif files:
            files[-1][1].append(name)
        else:
            raise ValueError(f"{path}, line {number}: {name} is indented, so name its file on a line above it")
    for file, tests in files:
        for test in tests or ["*"]:
            yield Entry(file, test)


def matches(pattern: str, name: str) -> bool:
    """Compare with `*` as the only wildcard, because the names of cases have brackets."""
    if "*" not in pattern:
        return pattern == name
    return re.fullmatch(re.escape(pattern).replace(r"\*", ".*"), name) is not None


class Selection:
    """The tests that some lists name."""

    def __init__(self, *lists: Path) -> None:
        self.entries = [entry for path in lists for entry in read_entries(path)]
        self._tests_by_file: dict[str, list[str]] = {}

    def tests_in(self, file: str) -> list[str]:
        """Return the patterns of the tests that are chosen from a file."""
        if file not in self._tests_by_file:
            self._tests_by_file[file] = [entry.test for entry in self.entries if matches(entry.file, file)]
        return self._tests_by_file[file]

    def reaches(self, folder: str) -> bool:
        """Return whether a chosen file can lie below a folder."""
        return any(entry.file.startswith(f"{folder}/") or "*" in entry.file for entry in self.entries)

    def __contains__(self, test_id: str) -> bool:
        file, _, case = test_id.partition("::")
        function = case.partition("[")[0]
        return any(matches(pattern, case) or matches(pattern, function) for pattern in self.tests_in(file))


def quick_selection() -> Selection:
    """Read the lists that set the marker `quick`."""
    return Selection(*(FOLDER / name for name in QUICK_LISTS))


def functions_in(file: Path) -> set[str]:
    """Return the names of a file's test functions, without importing it."""
    return set(re.findall(r"def (test_\w+)", file.read_text("utf-8"))) if file.is_file() else set()
