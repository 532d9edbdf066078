"""Inside a kernel: runs a piece of a part's code, and writes down what it prints and shows."""

from __future__ import annotations

import ast
import html
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from pathlib import Path
from typing import Any

from IPython.core.interactiveshell import InteractiveShell
from IPython.display import display
from IPython.utils.capture import capture_output
from ipywidgets import HTML, widget_serialization

from dslab.grading.reading.cell_code import names_in
from dslab.sim import DslabError
from dslab.view.charts.picture import chart_picture, chart_words
from dslab.view.words import UNANSWERED
from dslab.widgets.charts.chart import Chart
from dslab.widgets.lab import Lab
from dslab.widgets.live import LiveLab
from dslab.widgets.note import WIDGET
from dslab.widgets.predict import Prediction
from dslab.widgets.saved import SVG
from dslab.widgets.without import Switches


class Recording:
    """One run, which begins with no names but those of the set-up. That is the first of the part's code cells."""

    def __init__(self, cells: dict[str, str]) -> None:
        self._cells, self._shell = cells, InteractiveShell.instance()
        self._names = self._shell.user_ns
        self._prediction: dict[str, Any] | None = None
        self._before = set(self._names)
        self._value(next(iter(cells.values()), ""))
        self._names.update(cell=self._cell, Prediction=self._ask)

    def _ask(self, *args: Any, **kwargs: Any) -> None:
        """Takes the place of `Prediction`, which would hold the run back."""
        self._prediction = asdict(Prediction(*args, **kwargs))

    def _cell(self, name: str, changes: Mapping[str, str] = {}) -> Any:
        if name not in self._cells:
            raise DslabError(f'there is no code cell "{name}"; choose from {", ".join(self._cells)}')
        code = self._cells[name]
        for old, new in changes.items():
            if old not in code:
                raise DslabError(f'the cell "{name}" does not contain {old!r}')
            code = code.replace(old, new)
        self._prepare(code, [*self._cells][:[*self._cells].index(name)])
        return self._value(code)

    def _prepare(self, code: str, earlier: list[str]) -> None:
        for name in reversed(earlier):
            if names_in(self._cells[name])[0] & names_in(code)[1] - self._names.keys():
                asked = self._prediction
                with capture_output():
                    self._cell(name)
                self._prediction = asked

    def _value(self, code: str) -> Any:
        code = self._shell.transform_cell(code)
        file, body = self._shell.compile.cache(code), ast.parse(code).body
        last: Any = body.pop() if body and isinstance(body[-1], ast.Expr) else None
        exec(compile(ast.Module(body, []), file, "exec", dont_inherit=True), self._names)
        return last and eval(compile(ast.Expression(last.value), file, "eval"), self._names)

    def write(self, code: str, path: str) -> None:
        """Runs the code, and writes the fields of a `Run` as JSON, with each page's text in place of its path."""
        self._prepare(code, [*self._cells])
        with capture_output() as captured:
            if (value := self._value(code)) is not None:
                display(value)
        printed, notes, shown = captured.stdout, list[str](), list[tuple[str, str, str]]()
        failures = None
        for data in (output.data for output in captured.outputs):
            widget = WIDGET in data and widget_serialization["from_json"](f"IPY_MODEL_{data[WIDGET]['model_id']}", None)
            if isinstance(widget, Switches):
                failures = widget.text.run["failures"]
                widget = widget if hasattr(widget.children[1], "export_html") else None
            else:
                _make_calm(widget)
            if isinstance(widget, HTML):
                notes += [] if "<progress" in widget.value else [_text_of(widget.value)]
            elif widget:
                shown += playing(widget)
            elif SVG in data:
                shown.append(("", data[SVG], data.get("text/plain", "")))
            else:
                printed += data.get("text/plain", "") + "\n"
        Path(path).write_text(json.dumps([printed.strip("\n"), notes, shown, self._prediction, failures]), "utf-8")
        for name in self._names.keys() - self._before:
            del self._names[name]


def _make_calm(widget: Any) -> None:
    """Makes labs calm unless their code says otherwise. In a notebook, their task or prediction would do that."""
    for lab in getattr(widget, "children", [widget]):
        if isinstance(lab, Lab):
            lab.spec = {"details": False, **lab.spec}


def _text_of(markup: str) -> str:
    return html.unescape(re.sub("<[^>]*>", "", re.sub("</t[dh]>", "  ", markup).replace("</tr>", "\n"))).strip()


def playing(widget: Any) -> Iterator[tuple[str, str, str]]:
    """The page, picture and words of a lab or chart, or of each lab in a row. Raises DslabError if it has no run."""
    for one in widget.children[1:] if isinstance(widget, Switches) else getattr(widget, "children", [widget]):
        if isinstance(one, Chart):      # its saved picture may be the one before a live run
            if one.problem:
                raise DslabError(one.problem)
            svg, words = chart_picture(one.drawing), chart_words(one.drawing)
        elif isinstance(one, LiveLab):  # likewise
            svg, words = one._storyboard()
        else:
            data = one._repr_mimebundle_(whole_run=True)[0]
            svg, words = data[SVG], data["text/plain"]
        if "not answered yet" in words or UNANSWERED in words:
            raise DslabError("it needs the answer to an exercise, which is not published")
        yield one.export_html(), svg, words
