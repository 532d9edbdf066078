"""Gives the lettered tasks of a written problem the points of their rows in the marking scheme."""

from __future__ import annotations

import re
from collections.abc import Sequence

from dslab.exams.written_text import TextError
from dslab.marks.assignment import total

_LETTER = r"(?:<strong>)?\(?([a-z])\)"
_TASK = re.compile(rf"(?s)<p>{_LETTER}.*?(?=</p>)")
_ROW = re.compile(rf"(?:<p>)?{_LETTER}(?!\W*(?:and |or |to )?\(?[a-z]\))")  # not "(a) and (b)"
_STATED = re.compile(r"(?i)[(\[](\d+(?:[.,]\d+)?) ?(?:points?|marks?|pts?|p)\.?[)\]]")


def with_points(html: str, rows: Sequence[tuple[str, float]]) -> str:
    """End each task with its points, if each row begins with the letter of a task and each task has a row.

    Raises:
        TextError: a task states other points than its rows have.
    """
    letters = [found[1] if (found := _ROW.match(text)) else "" for text, _ in rows]
    if sorted(set(letters)) != _TASK.findall(html):
        return html

    def add_points(task: re.Match[str]) -> str:
        points = total(worth for letter, (_, worth) in zip(letters, rows, strict=True) if letter == task[1])
        stated = total(float(amount.replace(",", ".")) for amount in _STATED.findall(task[0]))
        if stated and stated != points:
            raise TextError(f"task ({task[1]}) says {stated:g} points, but its rows add up to {points:g}; correct the "
                            "rows, or leave the task's points out", f"{task[1]}) ")
        return task[0] if stated else f'{task[0]} <b class="worth">[{points:g} point{"s" * (points != 1)}]</b>'

    return _TASK.sub(add_points, html)


def without_points(html: str) -> str:
    """Undo `with_points`."""
    return re.sub(r' <b class="worth">.*?</b>', "", html)


def lacks_points(html: str) -> bool:
    """Return whether there are lettered tasks that show no points."""
    return bool(_TASK.search(html)) and not _STATED.search(html)
