"""Records the messages on their way. Their tips move with the present, so whoever draws them places their labels."""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping

from .marks import Flight, FlyingLabel
from .steps import Message
from .text import text_width, truncate, truncate_name

WIDEST_LABEL, WIDEST_TARGET = 190, 70  # px
STRAGGLING = 80  # px below its origin, a line is too steep to point at its target


class Flights:
    """All flights by the ids of their messages, as `items`, and the messages that are still `flying`."""

    def __init__(self, lane_x: Mapping[str, int]) -> None:
        self.items: dict[int, Flight] = {}
        self.flying: dict[int, Message] = {}
        self._lane_x = lane_x
        self._recent: deque[Flight] = deque()

    def update(self, event: int, message: Message, origin: int) -> None:
        """Begins a flight at the y `origin`, or changes its label."""
        self.flying[message.id] = message
        label = _label(event, message, with_target=bool(message.faults))
        if message.id in self.items:
            self.items[message.id].setdefault("changes", []).append(label)
            return
        self.items[message.id] = {
            **label,
            "m": message.id,
            "end": None,
            "x1": self._lane_x[message.source],
            "y1": origin,
            "x2": self._lane_x[message.target],
            "tint": message.tint,
            "style": message.style,
        }
        self._recent.append(self.items[message.id])

    def name_targets(self, event: int, y: int) -> None:
        """Adds the target to the label of each message that the present, at y, has left behind."""
        while self._recent and y - self._recent[0]["y1"] >= STRAGGLING:
            flight = self._recent.popleft()
            if (message := self.flying.get(flight["m"])) and not message.faults:
                flight["changes"] = [_label(event, message, with_target=True)]

    def end(self, event: int, message: Message) -> None:
        if self.flying.pop(message.id, None):
            self.items[message.id]["end"] = event


def _label(event: int, message: Message, with_target: bool) -> FlyingLabel:
    fault = bool(message.faults)
    text = "" if message.faint else truncate(message.label, WIDEST_LABEL, fault)
    if text and with_target:
        text += f" → {truncate_name(message.target, WIDEST_TARGET, fault)}"
    return FlyingLabel(e=event, text=text, w=text_width(text, fault) + 6, fault=fault)
