"""Gives each contested value of a run its colour. static/stage/tints.js follows the same rule.

The values are what the `tint` of a node or a message says. Those that a `Staging` lists come first. The others are
numbered as they first appear: at each event, that of its node, then those of the messages that it sends. So a colour
depends only on the past.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from dslab.sim import MessageRecord, Trace

from .captions import Wording, fill_in
from .colours import TERMS
from .scene import Reading, Scene, changed_state

RECENT_SUBJECTS = 8


class Tints:
    """The colours of one run: 0 for none, else a place in `colours.TERMS`, from 1. It reads only as far as it must."""

    def __init__(self, run: Trace | Reading, wording: Wording) -> None:
        self._wording = wording
        self._numbers: dict[str, int] = {}
        self._unread = self._appearances(run)

    def of_message(self, record: MessageRecord) -> int:
        return self._number(self._message_value(record))

    def of_node(self, node: str, state: Mapping[str, Any], subject: str | None = None) -> int:
        return self._number(self._node_value(node, state, subject))

    def contested_subject(self, scene: Scene) -> str | None:
        """Returns the first recent number for which running nodes have different values, if there is one."""
        subjects = self._wording.subjects
        nodes = [scene.nodes[node] for node in subjects if scene.is_up(node)]
        own = (fill_in(subjects[node.id], node.state) for node in nodes)
        newest = max((int(subject) for subject in own if subject and subject.isdecimal()), default=0)
        for subject in map(str, range(max(0, newest - RECENT_SUBJECTS), newest + 1)):
            if len({self._node_value(node.id, node.state, subject) for node in nodes} - {None, ""}) > 1:
                return subject
        return None

    def _message_value(self, record: MessageRecord) -> str | None:
        return fill_in(self._wording.message_tints.get(record.type, []), record.fields)

    def _node_value(self, node: str, state: Mapping[str, Any], subject: str | None = None) -> str | None:
        return fill_in(self._wording.tints.get(node, []), self._wording.with_subject(node, state, subject))

    def _number(self, value: str | None) -> int:
        if not value:
            return 0
        if value not in self._numbers:
            for seen in filter(None, self._unread):
                self._numbers.setdefault(seen, len(self._numbers) % len(TERMS) + 1)
                if seen == value:
                    break
        return self._numbers.get(value, 0)

    def _appearances(self, run: Trace | Reading) -> Iterator[str | None]:
        yield from self._wording.values
        trace = run.trace if isinstance(run, Reading) else run
        scene = Scene(trace.servers, trace.clients, trace.shown_as, in_place=True)
        records = iter(run.messages)
        record = next(records, None)
        for event in run.events:
            if event.node and event.node in self._wording.tints and changed_state(event):
                scene.apply(event)
                yield self._node_value(event.node, scene.nodes[event.node].state)
            while record and (record.sent_event or 0) <= event.id:
                yield self._message_value(record)
                record = next(records, None)
