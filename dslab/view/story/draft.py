"""Collects every turning point and situation of a run, while the narrator follows it."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from ..sentences.clients import RETRY
from ..sentences.teller import ODD_STATE, SILENT, STEPS, Facts, Teller, TurningPoint, overriding
from ..sentences.witness import tell_bare_facts
from ..words import Said
from .general import FAULTS, STEP, caption_turn, general_turn, lost_message, overtaken
from .requests import tell_retry
from .standing import Faults, Silence, Waits


class Draft:
    """A story with all its repetitions, and without verdicts.

    Attributes:
        turns: the turning points, by event.
        situations: the sentences that hold from an event on, the most important first.
        link_faults: the sentences about faulty links that hold from an event on.
        facts, scene: what is known after the latest event.
        error: the last that a topic has raised. A half-written class costs it a sentence, and the lab goes on.
    """

    def __init__(self, facts: Facts, tellers: list[Teller]) -> None:
        self._wording = facts.wording
        self.turns: dict[int, TurningPoint] = {}
        self.lulls: set[int] = set()  # the events whose caption says how things stand, and not what happens
        self.situations: dict[int, tuple[str, ...]] = {}
        self.link_faults: dict[int, list[str]] = {}
        self.error: str | None = None
        self.facts, self.scene = facts, facts.scene
        self._with_turns = overriding(tellers, "tell_turn")
        self._with_situations = overriding(tellers, "tell_situation")
        declared = {node for teller in tellers if teller.knows_protocol for node in teller.nodes}
        self._with_topic = declared | set(facts.scene.clients)
        self._faults, self._waits = Faults(facts), Waits(facts)
        self._silence = None if declared else Silence(facts)
        self._newest: dict[tuple[str, str], MessageRecord] = {}  # that a link has delivered
        self._retries: dict[tuple[Said, str], TurningPoint] = {}  # by caption and command
        self._losses: dict[tuple[object, ...], TurningPoint] = {}  # by all that their words depend on
        self._unrepaired: tuple[str, ...] = ()
        self._declared = self._waiting = self._silent = ""

    def follow(self, event: Event, said: Said | None, changes_state: bool) -> None:
        """Takes the next event that has had an effect, with its caption."""
        silent = self._silence.follow(event) if self._silence else ""
        waiting, declared = self._waits.follow(event), self._declared
        if turn := self._turn(event, said):
            if event.kind == "deliver" and (noted := self.facts.note_stopped_sender(event, turn.told)) != turn.told:
                turn = turn.retold(noted)
            self.turns[event.id] = turn
        if begins_chapter := event.kind in FAULTS or event.id == self.facts.first_start:
            self._unrepaired = self._faults.follow(event)
            self.link_faults[event.id] = self._faults.on_links
        if event.id < self.facts.first_start:
            return
        if self._with_situations and (said or turn or changes_state or begins_chapter):
            declared = self._situation()
        if begins_chapter or declared != self._declared or waiting != self._waiting or silent != self._silent:
            self._declared, self._waiting, self._silent = declared, waiting, silent
            cause, *others = (declared,) if declared or not self._unrepaired else self._unrepaired
            self.situations[event.id] = cause, silent, waiting, *others

    def _topics_turn(self, event: Event, said: Said | None) -> Said | None:
        """Asks every teller, and returns the first answer that may be told."""
        answer = None
        for teller in self._with_turns:
            try:
                told = teller.tell_turn(event, said)
            except ODD_STATE as error:
                if answer is None:
                    self.error = f"{type(teller).__name__}.tell_turn: {error!r}"
                continue
            if told is None or answer is not None:
                continue
            if told is SILENT:
                answer = told
            elif isinstance(told, TurningPoint):
                answer = told if teller.may_say(told, event) else self._retold(event, told, said)
        return answer

    def _retold(self, event: Event, withheld: TurningPoint, caption: Said | None) -> TurningPoint | None:
        """A step keeps its place in the story, with words that are true of any code."""
        if event.kind not in STEPS:
            return None
        if caption is None or event.id in self.lulls:
            caption = tell_bare_facts(self.facts, event)
        turn = withheld.retold(caption)
        turn.kind = withheld.kind
        return turn

    def _turn(self, event: Event, said: Said | None) -> TurningPoint | None:
        if told := self._topics_turn(event, said):
            return told if isinstance(told, TurningPoint) else None
        if said is None:
            return self._loss(event) if event.kind == "drop" else None
        if isinstance(said, TurningPoint):
            return self._retry(str(event.node), said) if said.series == RETRY else said
        turn = general_turn(self.facts, event, said, event.node in self._with_topic)
        if turn and turn.series == STEP and event.message is not None:
            turn = self._arrival(turn, self.facts.reading.messages[event.message])
        if turn and turn.series == STEP and event.node in self._wording.captions and changed_state(event):
            return caption_turn(self.facts, event, turn, self._wording)
        return turn

    def _retry(self, client: str, said: TurningPoint) -> TurningPoint:
        """A client may try for ever, so equal tries are put into words once."""
        key = said, repr(self.facts.before.get(client, {}).get("command"))
        if key not in self._retries:
            self._retries[key] = said.retold(tell_retry(self.facts, client, said))
        return self._retries[key]

    def _arrival(self, step: TurningPoint, record: MessageRecord) -> TurningPoint:
        if record.copy_of is None:
            newest = self._newest.get((record.source, record.target), record)
            if newest.id > record.id:
                return overtaken(step, record, newest)
            self._newest[record.source, record.target] = record
        return step

    def _loss(self, event: Event) -> TurningPoint | None:
        """A topic knows which losses between its servers matter. Without one, any may, and most of all the last."""
        if not self._silence and event.node not in self.scene.clients:
            return None
        record = self.facts.reading.messages[event.message or 0]
        major = self._silence is not None and self._silence.has_begun
        key = record.source, record.target, record.type, event.detail, self.scene.condition(record.target), major
        if key not in self._losses:
            self._losses[key] = lost_message(self.facts, event, major)
        return self._losses[key]

    def _situation(self) -> str:
        for teller in self._with_situations:
            try:
                told = teller.tell_situation()
                if told and teller.may_say(told):
                    return told
            except ODD_STATE as error:
                self.error = f"{type(teller).__name__}.tell_situation: {error!r}"
        return ""
