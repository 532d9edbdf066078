"""Widgets that leave the page, and the kernel's list of widgets, when the cell that showed them runs again."""

from __future__ import annotations

from functools import cache
from typing import Any
from weakref import WeakSet

import anywidget
import ipywidgets
import traitlets
from IPython.core.interactiveshell import InteractiveShell

from dslab.common.notebook_host import cell_id

from .bundle import loader, mount_program, packed_style

_shown: WeakSet[InCell] = WeakSet()


class _Common(ipywidgets.Widget):
    """Holds a program or a style sheet that many widgets need, and shows nothing.

    It opens before the first of them and stays, so a page has it without asking a kernel that may be busy or gone,
    and gets it back with all other widgets when it is reloaded.
    """

    program = traitlets.Bytes().tag(sync=True)


@cache
def _holder_of(program: bytes) -> _Common:
    return _Common(program=program)


class InCell(ipywidgets.DOMWidget):
    """A widget that is on the page as long as the latest run of some cell has made or shown it.

    Without a notebook it stays until it is closed. One that has left is as good as before: it comes back,
    as it is then, when it is shown again.
    """

    def __init__(self, **traits: Any) -> None:
        self._cells: dict[str, str] = {}  # id of a cell -> its run that made or showed this widget
        super().__init__(**traits)

    @property
    def model_id(self) -> str:
        """Its name in the page; whoever asks for it while a cell runs is about to show it there."""
        self.open()
        cell, run = _running()
        if cell:
            self._cells[cell] = run
            _shown.add(self)
            InteractiveShell.instance().events.register("post_run_cell", _leave_page)  # once, however often
        return str(super().model_id)

    def _leave(self) -> None:
        """Takes it off the page until it is shown again."""
        self.close()
        self.layout.close()
        self.__dict__.pop("_repr_mimebundle_", None)  # ipywidgets hides it, so that a closed widget is not shown


class OnPage(InCell, anywidget.AnyWidget):
    """Such a widget that a program of `static/` draws."""

    _carries_program = True  # unlike the class in bare.py
    _common = traitlets.List(traitlets.Instance(_Common)).tag(sync=True, **ipywidgets.widget_serialization)
    _common_missed = traitlets.Bool().tag(sync=True)  # set by a page that cannot find `_common`
    _common_copy = traitlets.List(traitlets.Bytes()).tag(sync=True)
    # IPython prefers this method of ipywidgets 7 to `_repr_mimebundle_`, and it shows neither picture nor paragraph.
    _ipython_display_ = None

    def __init__(self, **traits: Any) -> None:
        self._changed: set[str] = set()  # traits that a page with the state of the opening does not know
        super().__init__(**traits)
        self.observe(lambda change: self._changed.add(change["name"]), self.keys)

    def _run_in_page(self, program: bytes, style: str, common: bytes = b"") -> None:
        """Says what draws it, before it opens; `program` continues `common`. A page gets one copy of each."""
        pieces = [piece for piece in (mount_program(), packed_style(style), common, program) if piece]
        self._esm, self._common = loader(b"".join(pieces)), [_holder_of(piece) for piece in pieces]

    @traitlets.observe("_common_missed")
    def _send_common(self, _change: Any) -> None:
        self._common_copy = [holder.program for holder in self._common]

    def open(self) -> None:
        """Puts it on the page; `model_id` does so when it is needed."""
        if self.comm is None:
            self._changed.clear()
            self.layout.open()
            for holder in self._common:
                holder.open()  # `Widget.close_all` may have closed it
            super().open()

    def _catch_up(self) -> None:
        """Sends what has changed since it opened."""
        self.send_state(self._changed)


def _running() -> tuple[str, str]:
    """The cell that runs now and the id of this run, as the host names them; empty texts if it does not."""
    shell = InteractiveShell.instance() if InteractiveShell.initialized() else None
    message = shell.get_parent() if shell and hasattr(shell, "get_parent") else {}
    return cell_id(message), message.get("header", {}).get("msg_id", "")


def _leave_page(_result: Any) -> None:
    """After a cell: what only its earlier runs have shown is not on the page any more."""
    cell, run = _running()
    for widget in list(_shown):
        if widget._cells.get(cell, run) != run:
            del widget._cells[cell]
            if not widget._cells:
                _shown.discard(widget)
                widget._leave()
