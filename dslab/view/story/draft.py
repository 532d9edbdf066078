"""Collects every turning point and situation of a run, while the narrator follows it."""

from __future__ import annotations

from dslab.sim import Event

from ..scene import ignored
from ..sentences.teller import SILENT, Facts, Teller, TurningPoint
from ..words import Said
from .general import FAULTS, LONG_WAIT_US, general_turn, standing_faults, waiting_clients


class Draft:
    """A story with all its repetitions, and without verdicts.

    Attributes:
        turns: the turning points, by event.
        situations: the sentences that hold from an event on, the most important first.
    """

    def __init__(self, facts: Facts, tellers: list[Teller]) -> None:
        self.turns: dict[int, TurningPoint] = {}
        self.situations: dict[int, tuple[str, ...]] = {}
        self._facts, self._tellers = facts, tellers
        self._with_topic = {node for teller in tellers for node in teller.nodes}
        self._waiting_since: dict[str, int] = {}
        self._faults = self._declared = ""
        self._situation: tuple[str, ...] = ("", "")

    def follow(self, event: Event, said: Said | None, changes_state: bool) -> None:
        """Takes the next event, with its caption."""
        if ignored(event):
            return
        if turn := self._turn(event, said):
            self.turns[event.id] = turn
        if event.id < self._facts.first_start:
            return
        if event.kind in FAULTS:
            self._faults = standing_faults(self._facts)
        if said or turn or changes_state or event.kind in FAULTS:
            self._declared = next(filter(None, (teller.tell_situation() for teller in self._tellers)), "")
        situation = self._declared or self._faults, self._waiting(event)
        if situation != self._situation:
            self.situations[event.id] = self._situation = situation

    def _turn(self, event: Event, said: Said | None) -> TurningPoint | None:
        for teller in self._tellers:
            told = teller.tell_turn(event, said)
            if isinstance(told, TurningPoint):
                return told
            if told is SILENT:
                return None
        if said is None or isinstance(said, TurningPoint):
            return said
        return general_turn(self._facts, event, said, event.node in self._with_topic)

    def _waiting(self, event: Event) -> str:
        if event.kind == "invoke":
            self._waiting_since[str(event.node)] = event.time_us
        elif event.kind in ("complete", "crash", "restart", "leave"):
            self._waiting_since.pop(str(event.node), None)
        long_ago = event.time_us - LONG_WAIT_US
        return waiting_clients([client for client, since in self._waiting_since.items() if since <= long_ago])
