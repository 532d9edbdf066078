"""Which names a cell may take: each part starts on its own, and no check needs a name that a student may define."""

from __future__ import annotations

import builtins
from collections.abc import Iterator

from dslab.authoring.cells import Mistake, Source, SourceCell, raw_cells
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.cell_names import import_statements

_GIVEN = {*dir(builtins), "display", "get_ipython", "__name__"}  # to every cell of a notebook
_IN_FULL = {"dslab", "builtins"}  # modules that a check imports: nobody gives their names to something else
_RESERVED = "dslab_"  # begins the names that a check defines, or a set-up cell for checks
_SWITCH_OFF = ('the cell that defines it is switched off, so add "off" to the tags of this cell too, '
               "and revise any text that mentions it")


def parts_start_alone(source: Source) -> Iterator[Mistake]:
    """The first code cell of a part imports and defines what the part needs, so nothing is needed of another one."""
    for part in source.parts:
        cells = [cell for cell in part if cell.kind == "code" and not {"mutant", "check", "hidden"} & set(cell.tags)]
        known = set(_GIVEN)
        for cell in cells:
            first = f'"{cells[0].name}", the first code cell of its part'
            defined, needed = names_in(cell.text)
            for name in sorted(needed - known):
                words = f'the cell "{cell.name}" needs "{name}", which no earlier cell of its part defines'
                remedy = _SWITCH_OFF if name in _switched_off_names(cell) else f"import or define it in {first}"
                yield cell, f"{words}: {remedy}", 0
            sets_up = not cell.tags or ("exercise" not in cell.tags and import_statements(cell.text))
            if sets_up and cell is not cells[0]:
                words = f'the cell "{cell.name}" sets something up in the middle of a part'
                or_tag = "" if cell.tags else 'tag it "play" if it only shows something, or '
                yield cell, f"{words}: {or_tag}move its imports and definitions to {first}", 0
            known |= defined


def _switched_off_names(cell: SourceCell) -> set[str]:
    """Return the names that the switched-off cells in this cell's file define."""
    cells = raw_cells(cell.path) if cell.path and cell.path.is_file() else []
    return {name for tags, text in cells if "off" in tags for name in names_in(text)[0]}


def checks_stand_alone(source: Source) -> Iterator[Mistake]:
    """A check takes the answer, and all else by a name that no student has; it defines no other names."""
    for part in source.parts:
        set_up = {name for cell in part if cell.kind == "code" and not cell.tags for name in names_in(cell.text)[0]}
        reserved = {name for name in set_up if name.startswith(_RESERVED)}
        for cell in (cell for cell in part if cell.exercise and (cell.is_code("check") or cell.is_code("hidden"))):
            answers = {name for one in source.tagged("exercise", cell.exercise) for name in names_in(one.text)[0]}
            defined, needed = names_in(cell.text)
            for name in sorted(name for name in defined - _IN_FULL if not name.startswith(_RESERVED)):
                words = f'the check "{cell.name}" sets "{name}", which a student may have defined'
                yield cell, f'{words}: call it "{_RESERVED}{name}", or write "import dslab" and the full name', 0
            for name in sorted(needed - answers - reserved):
                words = f'the check "{cell.name}" uses "{name}", which a student may have defined'
                yield cell, f"{words}: {_remedy(name)}", 0


def _remedy(name: str) -> str:
    if hasattr(builtins, name):
        return f'write "import builtins" and "builtins.{name}"'
    return ('write "import dslab" and the full name, as in "dslab.raft.cluster", or define it as '
            f'"{_RESERVED}{name.removeprefix(_RESERVED)}" in the first code cell of its part')


def breaches(source: Source) -> list[Mistake]:
    """Return every breach of the two rules."""
    return [*parts_start_alone(source), *checks_stand_alone(source)]


def first_breach(source: Source) -> Mistake | None:
    return next(iter(breaches(source)), None)
