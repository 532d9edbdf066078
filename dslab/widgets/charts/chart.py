"""The widget of all charts. Python runs and draws; the page plays the drawing and says what the student has set."""

from __future__ import annotations

import functools
import os
import threading
from collections.abc import Callable, Sequence
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import traitlets

from dslab.check.exercises.calling import Raised
from dslab.check.exercises.printed import captured, held_back
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.sim import DslabError
from dslab.sim.watchdog import HandlerTimeout, watched
from dslab.view.charts.drawing import BACK_ROW, CLICK_TO_EDIT, USUAL, Caption, Drawing, still, valid_xml
from dslab.view.charts.marks import PATTERNS
from dslab.view.charts.picture import chart_picture, chart_words
from dslab.view.colours import css_for_pictures
from dslab.view.words import UNANSWERED, shorten
from dslab.widgets.bundle import css, program, with_imports
from dslab.widgets.export import Player, widget_page, written
from dslab.widgets.onpage import OnPage
from dslab.widgets.predict import Prediction
from dslab.widgets.saved import Bundle, saved

from .controls import ChartError, Control

MODULES, ENTRY = with_imports(["chartwidget"]), "render: renderChart"
SHEETS = ("lab", "panels", "predict", "scrubber", "story", "chart", "chartpresenter")
STYLE = css(SHEETS) + css_for_pictures(".ds-chart-marks")
NARROWEST, WIDEST = 280, 1400
EXPORTED_WIDTHS = (320, 440, 560, 660, BACK_ROW, USUAL)  # a page without Python takes the one that fits best
EVEN_STEPS = 20
NO_RUN = "There is no run to show"


class Chart(OnPage):
    """A figure with a clock and a few controls.

    Args:
        run: gives the data for the values of the controls, which it takes by name.
        draw: draw(data, width, asking); while `asking`, it leaves out every outcome that is not tied to a time.
        controls: at most three fit into the foot.
        predict: a question that must be answered before anything but the first picture is shown.
        saved: the data for the text and the saved picture, where a run differs each time.
    """

    chart = traitlets.Dict().tag(sync=True)
    wish = traitlets.Dict().tag(sync=True)  # from the page: `values`, `width`, and an `id` to answer with
    prediction = traitlets.Dict().tag(sync=True)
    # A page cannot tell its width while a cell runs, so a live chart takes the last one that any chart was told.
    _page_width = USUAL

    def __init__(self, run: Callable[..., Any], draw: Callable[[Any, int, bool], Drawing],
                 controls: Sequence[Control] = (), *, predict: Prediction | None = None, saved: Any = None) -> None:
        self._run, self._draw, self._predict, self._saved = run, draw, predict, saved
        self._controls = {control.name: control for control in controls}
        self.values: dict[str, Any] = {control.name: control.checked(control.value) for control in controls}
        self._specs = [{**vars(one), "kind": type(one).__name__, "value": self.values[one.name]} for one in controls]
        self._width = USUAL if saved is None else Chart._page_width
        self._live, self._lock = False, threading.RLock()
        with held_back():
            self._compute()
        self._run_in_page(program(MODULES, ENTRY), STYLE)
        super().__init__(chart=self._for_page())
        if predict:
            predict._ask()
        self.observe(self._grant, "wish")
        self.observe(lambda _: self._show(), "prediction")
        self.on_msg(lambda *_: self._catch_up())

    def set(self, **values: Any) -> None:
        """Moves controls, as in chart.set(tries=2)."""
        for name in values.keys() - self._controls.keys():
            raise ChartError(f"this chart has no control {name!r}; it has "
                             f"{', '.join(map(repr, self._controls)) or 'none'}")
        checked = self.values | {name: self._controls[name].checked(value) for name, value in values.items()}
        if checked != self.values:
            self.values = checked
            with captured():
                self._compute()
        self._show()

    def push(self, data: Any, live: bool = True) -> None:
        """Shows new measurements at once. The last call says `live=False`, and the run can then be played again."""
        with self._lock:
            self.data, self.problem, self._live = data, "", live
            self._show()

    def export_html(self, path: str | os.PathLike[str] | None = None) -> str:
        """One HTML page that plays this run without a kernel or a network; also written to `path`, if given.

        The controls stand there as their values. While a prediction is open, the page has the first picture only.
        """
        with self._lock:
            drawn = {width: _read_only(self._drawn(self.data, width)) for width in EXPORTED_WIDTHS}
            drawings = [{**_plain(drawing), "width": width} for width, drawing in drawn.items()]
            chart = {**self.chart, **drawings[-1], "svg": "", "granted": None, "live": False}
        state, usual = {"chart": chart, "drawings": drawings, "prediction": self.prediction}, drawn[USUAL]
        return written(widget_page(Player(MODULES, "renderChart", STYLE), state, "A recorded run",
                                   chart_picture(usual), chart_words(usual)), path)

    @property
    def asking(self) -> bool:
        """Whether its question waits for an answer."""
        return self._predict is not None and "choice" not in self.prediction

    def _compute(self) -> None:
        try:
            self.data, self.problem = self._run(**self.values), ""
        except (Exception, SystemExit, HandlerTimeout) as error:
            self.data, self.problem, self._live = None, valid_xml(_sentence(error)), False

    def _grant(self, _change: Any) -> None:
        try:
            self._width = Chart._page_width = max(NARROWEST, min(WIDEST, round(self.wish.get("width", self._width))))
            self.set(**({} if self.asking else self.wish.get("values", {})))
        finally:  # the page sends its next wish only after an answer
            with self._lock:
                self.chart = {**self.chart, "granted": self.wish.get("id")}

    def _show(self) -> None:
        with self._lock:
            self.chart = self._for_page()

    def _drawn(self, data: Any, width: int) -> Drawing:
        if self.problem:
            return Drawing(0, [], [Caption(NO_RUN, self.problem)], self.problem)
        drawing = self._draw(data, width, self.asking)
        if not self.asking:
            return drawing
        at = drawing.at or 0
        return replace(drawing, marks=[still(drawing, at)], captions=[drawing.caption(at)._replace(chips=())],
                       table=(), until=0, at=at, stops=(), grips=(), boxes=(), listings=())

    def _for_page(self) -> dict[str, Any]:
        self.drawing = self._drawn(self.data, self._width)
        chart = {**_plain(self.drawing), "width": self._width, "controls": self._specs, "values": self.values,
                 "granted": self.wish.get("id"), "live": self._live, "asking": self.asking}
        if self._predict:
            chart["predict"] = self._predict.spec()
            if not self.asking:
                answer = self.prediction
                chart["feedback"] = self._predict.outcome(answer["choice"], answer.get("confidence"), shown=True)
        return chart

    def _for_saving(self) -> Drawing:
        if self._saved is None and self._width == USUAL:
            return self.drawing
        return self._drawn(self.data if self._saved is None else self._saved, USUAL)

    def _repr_mimebundle_(self, **kwargs: Any) -> Bundle:
        """The live widget, and for places without one a picture and a paragraph."""
        made, drawing = super()._repr_mimebundle_(**kwargs), self._for_saving()
        question = self._predict.question if self._predict and self.asking else ""
        return saved(made, chart_words(drawing), chart_picture(drawing, question=question), locked=self.asking)

    def __repr__(self) -> str:
        return chart_words(self._for_saving())


def _read_only(drawing: Drawing) -> Drawing:
    return replace(drawing, marks=[mark.replace(CLICK_TO_EDIT, "") for mark in drawing.marks], grips=(), boxes=())


def _plain(drawing: Drawing) -> dict[str, Any]:
    """What static/chart/ reads of a drawing."""
    until = drawing.until
    stops = drawing.stops or [*(one.at for one in drawing.captions),
                              *(round(until * step / EVEN_STEPS) for step in range(EVEN_STEPS))]
    return {
        "svg": valid_xml(PATTERNS + "".join(drawing.marks)), "height": drawing.height, "words": drawing.words,
        "table": [[str(cell) for cell in row] for row in drawing.table],
        "until": until, "at": drawing.opens_at, "seconds": drawing.seconds, "counts_steps": drawing.counts_steps,
        "stops": sorted({0, until, *(stop for stop in stops if 0 < stop < until)}),
        "captions": [{**one._asdict(), "chips": [chip._asdict() for chip in one.chips]} for one in drawing.captions],
        "playheads": [{**one._asdict(), "scale": one.scale._asdict()} for one in drawing.playheads],
        "grips": [{**one._asdict(), "scale": one.scale._asdict()} for one in drawing.grips],
        "boxes": [one._asdict() for one in drawing.boxes],
        "listings": [listing._asdict() for listing in drawing.listings],
    }


def _sentence(error: BaseException) -> str:
    if isinstance(error, NotImplementedError) or isinstance(error.__cause__, NotImplementedError):
        return UNANSWERED
    if isinstance(error, HandlerTimeout):
        return "Your code does not return. Look for an infinite loop."
    if isinstance(error, DslabError):
        return shorten(" ".join(str(error).split("\n\n")[0].split()), 400)
    return f"Your code {outcome_of(Raised(error)).removesuffix('.')}."


def guarded(function: Callable[..., Any]) -> Callable[..., Any]:
    """A student's function for a chart's `run`: a call that does not return is stopped, as in the simulator."""
    @functools.wraps(function)
    def call(*arguments: Any, **named: Any) -> Any:
        with watched(SimpleNamespace(handling=arguments)):
            return function(*arguments, **named)
    return call
