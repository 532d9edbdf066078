"""A sentence that is true on one machine only, and so must stay out of a notebook's saved output."""

from __future__ import annotations

import html

from IPython.display import display
from ipywidgets import HTML

from .onpage import InCell
from .shell import notebook_shell

WIDGET = "application/vnd.jupyter.widget-view+json"


class _Note(InCell, HTML):
    def _leave(self) -> None:
        super()._leave()
        self.style.close()


def show_note(text: str) -> None:
    """Shows a sentence such as "Port 1234 is taken" below the running cell; outside a notebook, prints it.

    The output is a widget without a text form, so the build does not save it and nbval does not compare it.
    """
    if notebook_shell() is None:
        print(text)
        return
    style = "margin:0;line-height:1.45;white-space:pre-wrap;overflow-wrap:anywhere"
    note = _Note(value=f'<p role="status" style="{style}">{html.escape(str(text))}</p>')
    display({WIDGET: {"version_major": 2, "version_minor": 0, "model_id": note.model_id}}, raw=True)
