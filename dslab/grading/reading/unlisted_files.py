"""Names the files that an assignment seems to use, but that are neither listed nor in `hidden/`.

Without such a file a right answer would lose points, so nothing is released or graded until the lecturer has decided.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from dslab.check.exercises.modules import module_name, top_level, written_files
from dslab.check.exercises.own_work import BUILDS
from dslab.common.public_list import HIDDEN, lines_to_add, list_beside
from dslab.grading.reading import regions
from dslab.grading.reading.hand_in_file import HandIn, HandInCell, HandInError
from dslab.grading.reading.named_files import named_files, named_only_by_checks
from dslab.grading.reading.support_files import Beside, read_beside

_ONLY_TO_LOOK_AT = (".md", ".pdf", ".html", ".png", ".jpg", ".jpeg", ".gif", ".svg")


class Unlisted(NamedTuple):
    """Files that students seem to need, and files that only secret cells seem to use."""

    for_students: list[str]
    secret: list[str]

    def including(self, linked: Collection[str]) -> Unlisted:
        """Return these files together with those that the students' text links to."""
        secret = [name for name in self.secret if name not in linked]
        return Unlisted(sorted({*self.for_students, *linked}), secret)

    def advice(self, list_name: str, prefix: str = "") -> str:
        """Say what to do with them, or return "". `prefix` leads from the list's root to the notebook's folder."""
        steps = []
        if self.for_students:
            lines = lines_to_add(list_name, [prefix + name for name in self.for_students])
            steps.append(
                "it uses or links to files that students would not get. Remove those references or, if the files are "
                f"meant for students, {lines}"
            )
        if self.secret:
            moves = "".join(f"\n    {prefix}{name} -> {prefix}{HIDDEN}/{name}" for name in self.secret)
            steps.append(
                "only its solutions or hidden checks use these files. Move them as shown, and leave the code as it is, "
                f"or add them to {list_name} if students may read them:{moves}"
            )
        return "\n  Also, ".join(steps)


def find_unlisted(folder: Path, cells: Sequence[HandInCell], known: Collection[str]) -> Unlisted:
    """Return the files in `folder` that these cells name, apart from the `known` ones and those that a cell writes."""
    code = [cell for cell in cells if cell.kind == "code"]
    prose = [cell.source for cell in cells if cell.kind != "code" and not _is_withheld(cell)]
    shown = [_without_solutions(cell) for cell in code]
    skipped = {*known, *written_files(cell.source for cell in code)}
    answered = [_without_hidden_tests(cell) for cell in code]
    public = named_files(folder, shown)
    in_prose = named_files(folder, prose, without=_suggested_modules(folder, cells, prose))
    public += [name for name in in_prose if not name.lower().endswith(_ONLY_TO_LOOK_AT)]
    # An answer needs the same data as the model answer, and a module that the task offers by name.
    for name in named_files(folder, answered):
        if not name.endswith(".py") or any(f"`{module_name(name)}" in text for text in prose):
            public.append(name)
    used = named_files(folder, [cell.source for cell in code])
    # Visible code may name only the folder of a file that a hidden test names itself.
    visible = "\n".join([*prose, *answered])
    whole = "\n".join(cell.source for cell in code)
    public = [name for name in public if Path(name).name in visible or Path(name).name not in whole]
    return Unlisted(for_students=sorted(set(public) - skipped), secret=sorted(set(used) - skipped - set(public)))


def used_only_by_checks(folder: Path, cells: Sequence[HandInCell], also_shown: Sequence[HandInCell] = ()) -> set[str]:
    """Return the files that only the hidden checks in `cells` name, apart from those that `also_shown` need."""
    hidden_checks = []
    for cell in cells:
        if cell.kind == "code" and cell.dslab.get("hidden"):
            hidden_checks.append(cell.source)
        elif cell.kind == "code" and not _is_withheld(cell) and _without_hidden_tests(cell) != cell.source:
            hidden_checks.append(cell.source)  # whole, since the hidden lines alone may not be valid Python
    other_texts = [_without_hidden_tests(cell) for cell in (*cells, *also_shown)]
    return named_only_by_checks(folder, hidden_checks, other_texts)


def checked_beside(path: Path, notebook: HandIn, *, trusts_list: bool = True) -> Beside:
    """Return the files that go with the instructor's notebook at `path`.

    Args:
        trusts_list: the model answers will show whether the list lacks a file. Otherwise it must have each named one.

    Raises:
        HandInError: one is missing, or the notebook uses one about which the lecturer has not decided.
    """
    beside = read_beside(path)
    unlisted = find_unlisted(path.parent, notebook.cells, dict(beside.files))
    if trusts_list and list_beside(path).is_file():
        unlisted = unlisted._replace(for_students=[])
    if advice := unlisted.advice(str(list_beside(path))):
        raise HandInError(advice)
    return beside


def _suggested_modules(folder: Path, cells: Sequence[HandInCell], prose: Sequence[str]) -> set[str]:
    """Return the modules that a build's prose names, because it suggests them for the students' own files.

    A lecturer who took our advice to list their own `raft.py` would give it out, and it would replace every student's.
    """
    answer_ids = {f"{build}-exercise" for build in BUILDS}
    if not any(cell.id in answer_ids for cell in cells):
        return set()
    return {top_level(name) for name in named_files(folder, prose) if name.endswith(".py")}


def _is_withheld(cell: HandInCell) -> bool:
    return bool(cell.dslab.get("hidden")) or "solution" in (cell.raw.get("metadata", {}).get("tags") or ())


def _without_hidden_tests(cell: HandInCell) -> str:
    with suppress(regions.RegionError):  # `release` refuses such a cell
        if not _is_withheld(cell):
            return regions.without_mark_scheme(regions.without_hidden_tests(cell.source))
    return ""


def _without_solutions(cell: HandInCell) -> str:
    text = _without_hidden_tests(cell)
    nbgrader = cell.raw.get("metadata", {}).get("nbgrader")
    is_answer = not cell.dslab and isinstance(nbgrader, dict) and nbgrader.get("solution")
    with suppress(regions.RegionError):
        # As in nbgrader, an answer cell without markers is a solution as a whole.
        if regions.has_solution(text) or not is_answer:
            return regions.stub_of(text)
    return ""
