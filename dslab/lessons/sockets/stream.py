"""Bytes on a TCP connection, with cuts that a student drags. After each move, Python sends the bytes again."""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import Any

import traitlets

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.printed import captured
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.lessons.sockets.framing import Framing, framed
from dslab.lessons.sockets.stream_data import Chart, Step, stream_chart, stream_words
from dslab.lessons.sockets.stream_picture import stream_picture
from dslab.view.words import UNANSWERED
from dslab.widgets.bundle import css, program, with_imports
from dslab.widgets.export import Player, widget_page, written
from dslab.widgets.onpage import OnPage
from dslab.widgets.predict import Prediction
from dslab.widgets.saved import Bundle, saved

from .connections import StreamError, checked_pieces, deliver

MODULES = with_imports(["streamwidget"])
STYLES = ("lab", "panels", "predict", "scrubber", "stream", "chart", "chartpresenter")
MOST_BYTES, MOST_CUTS = 60, 4


class StreamChart(OnPage):
    """What `show_reads` shows. Setting `cuts` moves the cuts."""

    chart = traitlets.Dict().tag(sync=True)
    cuts = traitlets.Any().tag(sync=True)
    prediction = traitlets.Dict().tag(sync=True)

    def __init__(self, messages: Sequence[bytes], cuts: Sequence[int], framing: Framing | None,
                 predict: Prediction | None) -> None:
        self._messages, self._framing, self._predict = checked_pieces(messages, MOST_BYTES), framing, predict
        cuts = self._checked_cuts({"value": cuts})
        self._run_in_page(program(MODULES, "render: renderStream"), css(STYLES))
        super().__init__(cuts=cuts, chart=self._chart(cuts, None))
        if predict:
            predict._ask()
        self.observe(self._draw, ["cuts", "prediction"])
        self.on_msg(lambda *_: self._catch_up())

    def export_html(self, path: str | os.PathLike[str] | None = None) -> str:
        """One HTML page that shows these reads without a kernel or a network; also written to `path`, if given."""
        state = {**self.get_state(["chart", "cuts", "prediction"]), "recorded": True}
        return written(widget_page(Player(MODULES, "renderStream", css(STYLES)), state, "Bytes on a TCP connection",
                                   stream_picture(self.chart), repr(self)), path)

    @traitlets.validate("cuts")
    def _checked_cuts(self, proposal: Any) -> list[int]:
        cuts, size = proposal["value"], sum(map(len, self._messages))
        if not isinstance(cuts, list | tuple) or len(cuts) > MOST_CUTS:
            raise StreamError(f"cuts must be a list of at most {MOST_CUTS} numbers, such as [7], not {cuts!r:.60}")
        for cut in cuts:
            if type(cut) is not int or not 0 < cut < size:
                remedy = f"choose a whole number from 1 to {size - 1}" if size > 1 else "send more than one byte"
                raise StreamError(f"the stream cannot be cut after {cut!r} bytes: {remedy}")
        return list(cuts)

    def _draw(self, _change: Any) -> None:
        self.chart = self._chart(self.cuts, self.prediction.get("choice"))

    def _chart(self, cuts: Sequence[int], choice: str | None) -> Chart:
        about: Chart = {"cuts": cuts, "predict": self._predict.spec() if self._predict else None}
        if self._predict:
            if choice is None:
                return {**stream_chart(self._messages), **about}
            about["feedback"] = self._predict.outcome(choice, self.prediction.get("confidence"), shown=True)
        reads = deliver(self._messages, cuts)
        steps = [] if self._framing is None else _steps(self._framing, reads)
        if steps is None:
            about["reason"] = UNANSWERED
        return {**stream_chart(self._messages, reads, steps or ()), **about}

    def _repr_mimebundle_(self, **kwargs: Any) -> Bundle:
        """The live widget, and for places without one a picture and a paragraph."""
        made = super()._repr_mimebundle_(**kwargs)
        return saved(made, repr(self), stream_picture(self.chart), locked=self.chart["read"] is None)

    def __repr__(self) -> str:
        return stream_words(self.chart)


def _steps(framing: Framing, reads: Sequence[bytes]) -> list[Step] | None:
    """What the function makes of each read, until it fails; None if it is not written yet."""
    steps: list[Step] = []
    kept = b""
    for read in reads:
        with captured():
            found = call_answer(framing, (kept, read))
        if isinstance(found, Raised):
            return None if isinstance(found.error, NotImplementedError) else [*steps, outcome_of(found)]
        if not (result := framed(found)):
            return [*steps, f"cannot use the result {outcome_of(found)}"]
        steps.append(result)
        kept = result[1]
    return steps


def show_reads(messages: Sequence[bytes], *, cuts: Sequence[int] = (), framing: Framing | None = None,
               predict: Prediction | None = None) -> StreamChart:
    """Sends messages such as b"add 100" over TCP, and returns a chart of what a counter server reads and does.

    Args:
        messages: the byte strings to send, each with its own `sendall`, and at most 60 bytes in total.
        cuts: the byte positions in the stream at which a read ends. By default, one read returns everything.
        framing: your `framing(kept, arrived)`, which returns the complete messages and the bytes to keep. A second
            server uses it for comparison.
        predict: a question that must be answered before the reads are shown.

    Raises:
        DslabError: a message is not bytes, or a cut is not inside the stream.
    """
    return StreamChart(messages, cuts, framing, predict)
