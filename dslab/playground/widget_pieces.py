"""Makes the controls and the lines of text of a notebook's playground."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import ipywidgets
import traitlets

from dslab.common.contents import course_folder, read_outline
from dslab.widgets import bundle
from dslab.widgets.onpage import InCell, OnPage

from .controller import Control


class Line(OnPage):
    """Shows a `text`, which may be a `problem`, a link to a `lesson`, or `figures`. A `copy` goes to the clipboard."""

    content: traitlets.Dict[str, Any] = traitlets.Dict().tag(sync=True)

    def __init__(self) -> None:
        program = bundle.program(bundle.with_imports(["playground/notebook"]), "render: renderLine")
        self._run_in_page(program, (bundle.STATIC / "playground.css").read_text("utf-8"))
        super().__init__()


def make_control(control: Control) -> Any:
    """Makes a control's widget. A field takes any number, so that a wrong one is explained and not silently changed."""
    label = f"{control.label} ({control.unit})" if control.unit else control.label
    if control.kind == "button":
        return ipywidgets.Button(description=label, tooltip=control.help)
    tooltip = "tooltip" if hasattr(ipywidgets.DOMWidget, "tooltip") else "description_tooltip"  # in ipywidgets 7
    traits = {"description": label, tooltip: control.help, "value": control.value}
    if control.kind == "choice":
        return ipywidgets.Dropdown(options=[(title, value) for value, title in control.options], **traits)
    if control.kind == "switch":
        return ipywidgets.Checkbox(indent=False, **traits)
    if control.id in ("loss", "nodes", "b:nodes"):
        return ipywidgets.FloatSlider(min=control.least, max=control.most, step=control.step, continuous_update=False,
                                      readout_format=".1%" if control.id == "loss" else "d", **traits)
    return ipywidgets.FloatText(step=control.step, **traits)


def with_contents(widget: Any) -> list[Any]:
    """Lists all widgets that a widget refers to, each before its owner, and then the widget itself."""
    owned = [*getattr(widget, "children", ()), getattr(widget, "layout", None), getattr(widget, "style", None)]
    return [*(inner for child in owned if child is not None for inner in with_contents(child)), widget]


def close_widget(widget: Any) -> None:
    """Closes a widget with its children, layout and style, which ipywidgets leaves open."""
    for inner in with_contents(widget):
        if isinstance(inner, InCell):
            inner._leave()
        else:
            inner.close()


def find_lessons() -> dict[str, dict[str, str]]:
    """Returns a link for each part and workshop around the working directory, by the name that an offer gives it."""
    folder = course_folder(Path.cwd())
    lessons: dict[str, dict[str, str]] = {}
    for notebook in read_outline(folder):
        if (folder / notebook.place).is_file():
            path = Path(os.path.relpath(folder / notebook.place)).as_posix()
            lessons.setdefault(notebook.name.replace("-", "_"), {"title": "Workshop", "path": path, "cell": ""})
            lessons |= {part.name: {"title": f"Part {part.number}", "path": path, "cell": part.cell}
                        for part in notebook.parts if part.number}
    return lessons
