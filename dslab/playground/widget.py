"""The playground in a notebook: ipywidgets around ordinary labs. The controller does all actions."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import asdict, replace
from typing import Any

from ipywidgets import Box, Button, Text, VBox

from dslab.sim import DslabError
from dslab.widgets.lab import Lab
from dslab.widgets.note import WIDGET
from dslab.widgets.onpage import InCell
from dslab.widgets.row import Row
from dslab.widgets.saved import Bundle

from .controller import Control, Controller
from .controls import PLACES, arrange
from .widget_pieces import Line, close_widget, find_lessons, make_control, with_contents


class Playground(InCell, VBox):
    """A widget in which you choose a protocol, its settings, the network and faults, and watch the run in a lab.

    The widget's attribute `lab` is the `Lab` that it currently shows.

    Args:
        protocol: a name such as "paxos", the text of a copied run, or your own System or node class.
        nodes, seed: the number of servers, and the seed of the run.
        variant: the name of a broken variant.
        loss: the share of messages that are lost, such as 0.05.
        delay: the mean latency of a message, in ms.
        load: whether clients send requests automatically.
        beside: a second protocol to run under the same faults, given as a name or a dict of these arguments.
        settings: the protocol's own settings, such as `R=2`.

    Raises:
        DslabError: an argument is invalid.

    Example:
        >>> from dslab import Playground
        >>> playground = Playground("raft", nodes=3, loss=0.05)
        >>> playground.lab.crash("n1", at=500)
        >>> Playground(playground.link()).lab.digest() == playground.lab.digest()
        True
    """

    _ipython_display_ = None  # as in OnPage

    def __init__(self, protocol: Any = "raft", nodes: int | None = None, *, variant: str | None = None,
                 loss: float | None = None, delay: float | None = None, seed: int | None = None,
                 load: bool | None = None, beside: Any = None, **settings: Any) -> None:
        choices: dict[str, Any] = {"site": os.environ.get("DSLAB_PLAYGROUND")} | settings
        self._controller = Controller(protocol, variant=variant, nodes=nodes, loss=loss, delay=delay, seed=seed,
                                      load=load, beside=beside, **choices)
        self._controller.on_change = self._draw_figures
        self._controls: dict[Control, Any] = {}  # by their descriptions, without the values
        self._lessons, self._lines, self._figures = find_lessons(), (Line(), Line()), Line()
        self._text = Text(description="Run", placeholder="Paste a run here")
        copy, paste = Button(description="Copy this run"), Button(description="Open")
        copy.on_click(lambda _: self._do(self._copy, below=True, kind="copy"))
        paste.on_click(lambda _: self._do(lambda: self._controller.open(self._text.value), below=True))
        self._rows = {place: Box(_dom_classes=["dp-row", f"dp-{place}"]) for place in PLACES}
        self._labs = Row(*self.labs).add_class("dp-labs")
        fold = Button(description="Settings", _dom_classes=["dp-fold"])  # the page unfolds them, without the kernel
        bar = Box([self._rows["chooser"], fold], _dom_classes=["dp-row", "dp-bar"])
        settings = VBox([self._rows["settings"], self._rows["second"]], _dom_classes=["dp-folded"])
        share = Box([copy, self._text, paste], _dom_classes=["dp-row"])
        above = VBox([bar, settings, self._lines[0]], _dom_classes=["dp-panel", "dp-above"])
        below = VBox([self._rows["actions"], share, self._lines[1], self._figures],
                     _dom_classes=["dp-panel", "dp-below"])
        self._do(lambda: self._controller.notice, below=False)
        super().__init__(children=(above, self._labs, below), _dom_classes=["dslab-playground"])

    @property
    def lab(self) -> Lab:
        """The `Lab` that is currently shown. Changing a setting replaces it with a new one."""
        return self._controller.lab

    @property
    def labs(self) -> list[Lab]:
        """The present lab, and any beside it."""
        return list(self._controller.labs)

    def link(self) -> str:
        """The run and its moment as a short text, which `Playground(text)` opens."""
        return self._controller.link()

    def _copy(self) -> str:
        self._text.value = text = self.link()
        return text

    def _do(self, action: Callable[[], str], below: bool, kind: str = "text") -> None:
        """Does an action, and tells its outcome near its control. JupyterLab would hide a callback's exception."""
        self._lines[below].content = {"text": "Working…"}
        try:
            outcome: dict[str, Any] = {kind: action()}
        except (Exception, KeyboardInterrupt) as error:
            reason = str(error) if isinstance(error, DslabError) else f"it raised {error!r}"
            outcome = {"text": reason if reason.endswith(".") else f"This did not work: {reason}.", "problem": True}
        self._draw()
        if any(outcome.values()):
            self._lines[below].content = {**self._lines[below].content, **outcome}

    def _widget_for(self, control: Control, below: bool) -> Any:
        """Returns a control's widget with its present value. An unchanged one is used again, and keeps the focus."""
        def changed(change: Any) -> None:
            value = int(change.new) if isinstance(change.new, float) and change.new.is_integer() else change.new
            if value != self._values[control.id]:
                self._do(lambda: self._controller.set(control.id, value), below)

        if (key := replace(control, value=None)) not in self._controls:
            self._controls[key] = make_control(control)
            if control.kind == "button":
                self._controls[key].on_click(lambda _: self._do(lambda: self._controller.press(control.id), below))
            self._controls[key].observe(changed, "value")
        self._controls[key].value = control.value
        return self._controls[key]

    def _draw(self) -> None:
        places = arrange(self._controller.controls())
        controls = [control for placed in places.values() for control in placed]
        self._values = {control.id: control.value for control in controls}
        for place, placed in places.items():
            self._rows[place].children = [self._widget_for(control, below=place == "actions") for control in placed]
        for key in self._controls.keys() - {replace(control, value=None) for control in controls}:
            close_widget(self._controls.pop(key))
        self._labs.children = self.labs
        for widget in (*self._lines, self._figures, self._labs, *self.labs):
            widget._cells["playground"] = ""  # it stays as long as the playground, whichever cells run again
        offer, *beside = self._controller.offers
        advice = f"{offer.title} runs beside {beside[0].title}, under the same faults." if beside else offer.to_try
        self._lines[0].content = {"text": advice, "lesson": self._lessons.get(offer.part)}
        self._lines[1].content = {}
        self._draw_figures()

    def _draw_figures(self) -> None:
        self._figures.content = {"figures": [asdict(figures) for figures in self._controller.figures()]}

    def open(self) -> None:
        """Puts it on the page."""
        for widget in with_contents(self)[:-1]:
            widget.open()
        super().open()

    def close(self) -> None:
        """Takes it off the page, with its labs."""
        if self.comm is not None:
            super().close()
            for widget in (*self.children, self.layout):
                close_widget(widget)

    def __repr__(self) -> str:
        return "Playground of " + " beside ".join(map(repr, self.labs))

    def _repr_mimebundle_(self, **kwargs: Any) -> Bundle:
        """The live widget, and for places without one the pictures and paragraphs of its labs."""
        data, metadata = self._labs._repr_mimebundle_(**kwargs)
        return {**data, WIDGET: {**data[WIDGET], "model_id": self.model_id}}, metadata
