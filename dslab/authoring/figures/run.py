"""Chooses the messages of a worked run, and pins notes to its events."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from typing import Any, NamedTuple

from dslab.sim import Event, MessageRecord, Trace
from dslab.view.lanes.phrases import node_fault


class Note(NamedTuple):
    """A box on a lane. Each entry of its `log` is a term and a text."""

    text: str
    rule: str = ""
    step: int | None = None
    colour: str = ""
    log: Sequence[tuple[int, object]] = ()


@dataclass
class WorkedRun:
    """A figure of the events of a trace from `start` to `until`, in ms.

    The figure shows the order of events, but not their times. It marks crashes and lost messages on its own, and omits
    the messages that a node sends to itself. For the clearest figure, give the network a constant latency, use at most
    six lanes, and put the busiest node in the middle. A notebook scales a tall figure down, so split a run whose SVG
    is over 750 units high.

    Args:
        lanes: the heading of each node, from left to right.
        messages: the label of each type that is drawn. It is a format for the message's fields, or a function of its
            record, which returns None to leave the message out.
        colours: of the arrows, by the message's type or by its whole label.
    """

    trace: Trace
    caption: str
    _: KW_ONLY
    lanes: Mapping[str, str]
    messages: Mapping[str, str | Callable[[MessageRecord], str | None]]
    colours: Mapping[str, str] = field(default_factory=dict)
    start: float = 0
    until: float = math.inf

    def __post_init__(self) -> None:
        nodes, types = {*self.trace.servers, *self.trace.clients}, {record.type for record in self.trace.messages}
        for wanted, known in (self.lanes, nodes), (self.messages, types):
            if unknown := sorted(wanted.keys() - known):
                raise ValueError(f"the run has no {unknown[0]}: choose from {', '.join(sorted(known))}")
        self.events = [event for event in self.trace.events if self.start <= event.time_us / 1000 <= self.until]
        if not self.events or not self.lanes:
            raise ValueError("the figure is empty: specify its lanes, and choose `start` and `until` within the run")
        self.labels = {record.id: text for record in self.trace.messages if (text := self._label(record)) is not None}
        self.dividers: dict[int, str] = {}  # like the notes, by the id of the event
        self.notes: dict[int, Note] = {}
        self._pinned: set[int] = set()
        for event in self.events:
            if event.node in self.lanes and (fault := node_fault(event)[0]):
                self.notes[event.id] = Note(fault, colour="" if event.kind in ("restart", "resume", "join") else "red")

    def note(
        self,
        node: str,
        on: str,
        text: str | Callable[[dict[str, Any]], str] = "",
        *,
        rule: str = "",
        step: int | None = None,
        colour: str = "",
        log: Callable[[dict[str, Any]], Sequence[tuple[int, object]]] | None = None,
        sender: str | None = None,
        after: float = 0,
        nth: int = 1,
    ) -> None:
        """Pins a box to the `nth` event of a node that is called `on`, counted from the time `after`.

        An event is called by the type of the message that arrives, by its timer, or by its kind, such as "crash",
        "start", "invoke" or "complete". With `sender`, only messages from that node count. `text` and `log` get the
        node's state after the event, and `log` returns (term, text) pairs. The box also shows `rule` and `step`.
        Raises ValueError if the figure has no such event.
        """
        if node not in self.lanes:
            raise ValueError(f"{node} has no lane: choose from {', '.join(self.lanes)}")
        own = [(event, *self._name_and_sender(event)) for event in self.events if event.node == node]
        found = [event for event, name, source in own if on in (name, event.kind) and sender in (None, source)]
        found = [event for event in found if event.time_us / 1000 >= after]
        if not 1 <= nth <= len(found):
            choices = ", ".join(f"{name} at {event.time_us / 1000:g} ms" for event, name, _ in own)
            raise ValueError(f'{node} has no matching event "{on}": choose from {choices}')
        event = found[nth - 1]
        if event.id in self._pinned:
            raise ValueError(
                f'this "{on}" event at {node} already has a note: merge the two notes, or select another event with '
                "`nth`"
            )
        self._pinned.add(event.id)
        state = self.trace.state_at(event.id)[node]
        if event.kind == "complete":
            state = state | {"result": event.detail["result"]}
        words = text(state) if callable(text) else _fill(text, state)
        fault = self.notes.get(event.id, Note(""))
        self.notes[event.id] = Note(words or fault.text, rule, step, colour or fault.colour, log(state) if log else ())

    def divider(self, time: float, text: str) -> None:
        """Writes a line across all lanes before the events at this time, as for a phase or a partition."""
        later = (event.id for event in self.events if event.time_us / 1000 >= time)
        self.dividers[next(later, self.events[-1].id + 1)] = text

    def _name_and_sender(self, event: Event) -> tuple[str, str | None]:
        if event.kind == "deliver" and event.message is not None:
            record = self.trace.messages[event.message]
            return record.type, record.source
        return str(event.detail) if event.kind == "timer" else event.kind, None

    def _label(self, record: MessageRecord) -> str | None:
        label = self.messages.get(record.type)
        joins_lanes = len({record.source, record.target} & self.lanes.keys()) == 2
        if label is None or not joins_lanes or not self.start <= record.sent_us / 1000 <= self.until:
            return None
        return label(record) if callable(label) else _fill(label, record.fields)


def _fill(text: str, fields: Mapping[str, Any]) -> str:
    try:
        return text.format_map(fields)
    except KeyError as error:
        raise ValueError(f'there is no field {error} for "{text}": choose from {", ".join(fields)}') from None
