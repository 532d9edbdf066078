"""Short outputs of a cell. Those that are true on one machine only stay out of a notebook's saved output."""

from __future__ import annotations

import html
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from IPython.display import display
from ipywidgets import HTML

from .notebook.shell import notebook_shell, request_of_person
from .onpage import InCell

WIDGET = "application/vnd.jupyter.widget-view+json"


class Note(InCell, HTML):
    """HTML that leaves the page when its cell runs again."""

    def _leave(self) -> None:
        super()._leave()
        self.style.close()


def show_note(text: str) -> None:
    """Shows `text` as a note below the running cell, or prints it outside a notebook.

    The note is a widget, so its text is not saved with the cell's output when the course's notebooks are built, and
    nbval does not compare it.
    """
    if notebook_shell() is None:
        print(text)
        return
    _show(_paragraph(text))


def print_above_lab(verdict: str, details: Sequence[str]) -> None:
    """Print both. In a notebook the verdict comes last, because only a short output stays in sight with a lab."""
    if details and notebook_shell() is not None:
        print(*details, sep="\n")
        display({"text/plain": verdict}, raw=True)
    else:
        print(verdict, *details, sep="\n")


def print_erasable(text: str) -> Callable[[], None]:
    """Prints text, and returns a function that erases it. It stays if a program, such as the build, ran the cell.

    Use it for text that a widget later replaces, because not every host lets a widget hide printed lines.
    """
    if request_of_person() is None:
        print(text)
        return lambda: None
    handle = display({"text/plain": text}, raw=True, display_id=True)
    return lambda: handle.update({"text/plain": ""}, raw=True)


def changing_note(text: str) -> Callable[[str], None]:
    """As `show_note` in a notebook. Returns a function that replaces the sentence."""
    note = _show(_paragraph(text))

    def replace(new: str) -> None:
        note.value = _paragraph(new)

    return replace


def _paragraph(text: str) -> str:
    style = "margin:0;line-height:1.45;white-space:pre-wrap;overflow-wrap:anywhere"
    return f'<p role="status" style="{style}">{html.escape(str(text))}</p>'


def show_measured(rows: Sequence[Sequence[str]]) -> None:
    """As `show_note`, for a table of measurements. The first row and the first column are its headings."""
    if notebook_shell() is None:
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        for row in rows:
            print(row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:]), sep="  ")
        return

    def cell(row: int, column: int) -> str:
        tag, side = "td" if row and column else "th", "right" if column else "left"
        style = f"text-align:{side};padding:0 10px;white-space:nowrap;border-bottom:1px solid #8886"
        return f'<{tag} style="{style}">{html.escape(rows[row][column])}</{tag}>'

    body = "".join(f"<tr>{''.join(cell(i, j) for j in range(len(row)))}</tr>" for i, row in enumerate(rows))
    _show(f'<div style="overflow-x:auto"><table style="border-collapse:collapse">{body}</table></div>')


@contextmanager
def progress_bar(title: str, total: int) -> Iterator[Callable[[int], object]]:
    """As `show_note`, for a download of `total` bytes. It gives a function that counts the bytes of each piece."""
    note, done = _show(""), 0

    def advance(size: int) -> None:
        nonlocal done
        done = min(total, done + size)
        note.value = (f'<label>{html.escape(title)} <progress max="100" value="{100 * done // total}"></progress> '
                      f"{done / 1e6:.1f} of {total / 1e6:.1f} MB</label>")

    advance(0)
    yield advance


def _show(markup: str) -> Note:
    note = Note(value=markup, _dom_classes=["dslab-remark"])  # for static/host.css
    display({WIDGET: {"version_major": 2, "version_minor": 0, "model_id": note.model_id}}, raw=True)
    return note
