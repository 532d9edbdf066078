"""Tells a student which cell counts when several cells hold an answer. Checks, `grade` and nbval use the same words."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple, Protocol

from .modules import changing_line

_ORDINALS = ("first", "second", "third")


class Cell(Protocol):
    """A notebook's cell, with the `dslab` part of its metadata."""

    @property
    def source(self) -> str: ...
    @property
    def dslab(self) -> dict[str, Any]: ...


class Duplicates(NamedTuple):
    """The cells that compete with an exercise's answer cell, and what to tell the student about them."""

    cells: list[Cell]
    note: str


def defines(cell: Cell, name: str) -> bool:
    """Whether a cell defines a name from scratch, rather than extending an earlier definition."""
    return bool(changing_line(cell.source, name, replacing=True)) and not changing_line(cell.source, name)


def find_duplicates(cells: Sequence[Cell], claims: Sequence[Cell], counted: Cell, names: Iterable[str]) -> Duplicates:
    """Finds the copies and pieces of an answer cell, and the student's other cells that define its names again.

    Args:
        cells: those of the notebook, in order.
        claims: the cells that are marked as this answer, beginning with the original.
        counted: the one of them that the grader runs.
        names: what the exercise's checks use.
    """
    place = {id(cell): index for index, cell in enumerate(cells)}
    exercise = claims[0].dslab.get("exercise")
    # Another exercise's answer may contain a pasted marker line, and must not be deleted for that.
    copies = [cell for cell in claims if cell.dslab.get("exercise", exercise) == exercise]
    copies = [cell for cell in copies if cell is not counted and cell.source.strip()]
    if copies:
        order = sorted(place[id(cell)] for cell in [counted, *copies])
        first = order.index(place[id(claims[0])]) if claims[0] is counted or claims[0] is copies[0] else None
        return Duplicates(copies, _describe_copies(len(order), order.index(place[id(counted)]), first))

    for name in sorted(name for name in names if defines(counted, name)):
        if others := _redefinitions(cells, counted, name):
            where = "below" if place[id(others[-1])] > place[id(counted)] else "above"
            return Duplicates(
                others,
                f"A cell {where} your answer cell also defines `{name}`, but only the answer cell counts. "
                "Move the version that you want graded into the answer cell, and delete the other cell.",
            )
    return Duplicates([], "")


def _redefinitions(cells: Sequence[Cell], counted: Cell, name: str) -> list[Cell]:
    """Returns the student's own cells that define a name again. Of several exercises with it, the nearest is meant."""
    defining = [(index, cell) for index, cell in enumerate(cells) if defines(cell, name)]
    answers = [(index, cell) for index, cell in defining if cell is counted or cell.dslab.get("role") == "answer"]
    original = changing_line(counted.source, name, replacing=True)
    return [
        cell
        for index, cell in defining
        if cell is not counted
        and "role" not in cell.dslab
        and min(answers, key=lambda answer: abs(answer[0] - index))[1] is counted
        and not (original.startswith("from ") and original in cell.source)  # the same import changes nothing
    ]


def _describe_copies(total: int, counted: int, original: int | None) -> str:
    """Says which of `total` cells counts. Positions begin at 0, and an `original` that is empty has none."""
    others = "the other one" if total == 2 else "the others"
    text = f"This exercise has {total} answer cells, but only the {_ordinal(counted)} from the top counts"
    if original is None or original == counted:
        return f"{text}. Put your whole answer into that cell, and delete or empty {others}."
    return (
        f"{text}, because the {_ordinal(original)} is unchanged. "
        f"Move your whole answer into the {_ordinal(original)} cell, and delete or empty {others}."
    )


def _ordinal(index: int) -> str:
    return _ORDINALS[index] if index < len(_ORDINALS) else f"{index + 1}th"
