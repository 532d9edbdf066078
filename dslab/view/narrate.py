"""One headline and one reason for every event that changes the picture.

A headline says what happened, in at most 45 characters. It never judges and never looks ahead, because a lab shows
it while a prediction is open. The reason, in at most 75, says why, or what follows. No sentence says how many servers
are enough unless the run records that number: a student's servers may count differently.

`{term:4}` is drawn as the term's roundel, text in backticks as code. The `shown_as` of a node's class chooses the
sentences, by the table in sentences/topics.py. A class that declares nothing is told by its messages, its timers and
the values that change. A node that runs a user's code gets only the sentences that are true of any code.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from dslab.sim import Event
from dslab.sim.timers import split_timer

from .captions import Wording
from .interleaving import interleaving
from .scene import LEADING, NodeScene, Reading, changed_state, first_scene, ignored
from .sentences.faults import tell_action, uses_topics_words
from .sentences.plain import tell_plainly
from .sentences.teller import ODD_STATE, SILENT, STEPS, Facts, Teller, TurningPoint, is_routine, overriding, turning
from .sentences.threads import tell_step
from .sentences.topics import tellers_for
from .sentences.witness import changed_caption, tell_bare_facts
from .story.draft import Draft
from .story.general import GENERAL, MOST_CAPTIONS
from .words import HEADLINE, REASON, Basis, Kind, Said, in_words, number_word, say, shorten

Methods = list[tuple[Teller, Callable[..., Said | None]]]  # tellers, each with the method by which it is asked


def narrate(reading: Reading) -> dict[int, Said]:
    """Tells a run.

    Args:
        reading: the trace, read.

    Returns:
        {event id: (headline, reason)}, for the events that change the picture.
    """
    return narrate_with_story(reading)[0]


def narrate_with_story(reading: Reading, wording: Wording | None = None) -> tuple[dict[int, Said], Draft | None]:
    """Returns what `narrate` does, and the draft of the story. Threads have none, because each step counts."""
    if run := interleaving(reading):
        return {moment.event: tell_step(run, step) for step, moment in enumerate(run.moments)}, None
    narrator = Narrator(reading, wording)
    return dict(narrator.tell()), narrator.draft


class Narrator:
    """Follows a run, and asks all tellers of its declared topics. The first answer counts."""

    def __init__(self, reading: Reading, wording: Wording | None = None) -> None:
        self.facts = Facts(reading, wording)
        self.reading, self.scene = reading, self.facts.scene
        self.tellers = tellers_for(self.facts)
        self.draft = Draft(self.facts, self.tellers)
        self._with_events = _methods(self.tellers, "tell_event")
        self._with_lulls = overriding(self.tellers, "tell_lull")
        self._with_changes = _by_server(_methods(self.tellers, "tell_change"), reading)
        self._with_rests = _by_server(_methods(self.tellers, "tell_rest"), reading)

    def tell(self) -> Iterator[tuple[int, Said]]:
        behind = first_scene(self.reading, in_place=True)    # it gets each change of state once that is told
        for event in self.reading.events:
            changed = self.scene.apply(event)
            self.facts.changed = changed_state(event)
            if ignored(event):
                if refusal := tell_action(self.facts, event):
                    yield event.id, refusal
                continue
            if event.kind == "invoke":
                self.facts.invoked[event.node, event.detail["number"]] = event.time_us
            try:
                said = self._event(event, changed)
            except ODD_STATE as error:
                self.draft.error = f"The caption of event {event.id}: {error!r}"
                said = self._without_topics(event)
            if said is SILENT:
                said = None
            if said is not None:
                yield event.id, self.facts.note_stopped_sender(event, said)
            changes_state = bool(self.facts.changed)
            self.draft.follow(event, said, changes_state)
            if changes_state or event.kind == "restart":
                behind.apply(event)
            if changes_state and event.node is not None:
                node = behind.nodes[event.node]
                self.facts.before[node.id], self.facts.state_before[node.id] = node.fields, node.state

    def _event(self, event: Event, changed: list[str]) -> Said | None:
        told = self._ask(self._with_events, None, event)
        if event.kind not in STEPS:
            return told or self._without_topics(event)
        node = self.scene.nodes[event.node or ""]
        if node.id in self.scene.clients:
            return told or tell_plainly(self.facts, event, node)
        step = self._server(told, event, node, changed)
        if node.id in self.facts.wording.own_words and node.shown_as:
            step = self._by_caption(step, event, node)
        is_untold = step is None or (step is SILENT and told is None)
        return self._lull(event) if is_untold else step

    def _by_caption(self, said: Said | None, event: Event, node: NodeScene) -> Said | None:
        """A user's caption that has changed is news, even where the node's topic sees only routine."""
        if isinstance(said, TurningPoint) or not changed_caption(self.facts, node):
            return said
        bare = tell_bare_facts(self.facts, event, said.kind if said and said.basis is Basis.BARE else "")
        return turning(bare, "caption", bare[0], why=True, times=MOST_CAPTIONS)

    def _ask(self, methods: Methods, earlier: Said | None, event: Event, *details: object) -> Said | None:
        """Shows each teller the event, and returns the first answer unless there is an `earlier` one."""
        answer, arguments = earlier, (event, *details)
        for teller, method in methods:
            try:
                told = method(*arguments)
            except ODD_STATE as error:
                if answer is None:
                    self.draft.error = f"The caption of event {event.id}: {error!r}"
                continue
            if told and answer is None:
                answer = told if teller.may_say(told, event) else self._retold(event, told)
        return answer

    def _retold(self, event: Event, withheld: Said) -> Said | None:
        """A step whose sentence may not be told gets words that are true of any code."""
        if event.kind not in STEPS:
            return None
        bare = tell_bare_facts(self.facts, event, withheld.kind)
        return withheld.retold(bare) if isinstance(withheld, TurningPoint) else bare

    def _without_topics(self, event: Event) -> Said | None:
        if event.kind in ("deliver", "timer"):
            return tell_plainly(self.facts, event, self.scene.nodes[event.node or ""])
        if event.kind == "start":
            return self._start() if event.id == self.facts.first_start else None
        if event.kind == "complete":
            return self._complete(event)
        return tell_action(self.facts, event)

    def _server(self, told: Said | None, event: Event, node: NodeScene, changed: list[str]) -> Said | None:
        told_by_fields = "role" in node.fields or "log" in node.fields      # their words beat those for a message
        if told_by_fields and not self.facts.changed:
            return told
        old = self.facts.before.get(node.id, {})
        told = self._ask(self._with_changes[node.id], told, event, node, old, changed)
        told = self._ask(self._with_rests[node.id], told, event, node, old)
        if told or (told_by_fields and is_routine(event, node)):
            return told
        return tell_plainly(self.facts, event, node)

    def _lull(self, event: Event) -> Said | None:
        for teller in self._with_lulls:
            told = teller.tell_lull()
            if told and teller.may_say(told):
                self.draft.lulls.add(event.id)
                return told
        return None

    def _start(self) -> Said:
        absent = {event.node for event in self.reading.events if event.kind == "absent"}
        wording = self.facts.wording
        servers = [self.scene.nodes[n] for n in wording.serving(self.scene.servers) if n not in absent]
        servers = [node for node in servers if {"shared_file", "consumer"}.isdisjoint(node.shown_as)] or servers
        count = number_word(len(servers)).capitalize()
        what = f"{count} servers start" if len(servers) != 1 else "One server starts"
        random = [
            (timers[name][1], node.id, name)
            for node in servers
            for timers in [node.timers]
            for name in timers
            if timers[name][2] < timers[name][3]
        ]
        leading = [node for node in servers if node.role in LEADING]
        if not uses_topics_words(self.facts):
            if leading and (caption := wording.own_caption(leading[0])):
                return say(what, f"{leading[0].id} begins as “{caption}”.")
        elif leading:
            what += f" with {leading[0].id} as {leading[0].role}"
        elif any("election" in node.shown_as and "role" in node.fields for node in servers):
            what += " without a leader"
        if random and (not any(node.shown_as for node in servers) or any("role" in node.fields for node in servers)):
            due_us, first, timer = min(random)
            name = split_timer(timer)[0]
            forced = (event for event in self.reading.events if event.kind == "timeout" and event.node != first)
            if any(event.time_us <= due_us for event in forced):
                return say(what, "The schedule decides which timer expires first.")
            drew = f"{first} drew the shortest {name} timeout"
            # A user's node may reset that timer, or have another that is due sooner.
            expiries = ((event.node, event.time_us) for event in self.reading.events if event.kind == "timer")
            is_first = not wording.users_nodes or next(expiries, None) == (first, due_us)
            return say(what, f"{drew}, so its timer expires first." if is_first else f"{drew}.")
        if self.reading.messages and self.reading.messages[0].sent_event in range(self.facts.first_start + 1):
            return say(what, "The first messages are already in transit.")
        if any("successors" in node.fields for node in servers):
            return say(what, "Each server has a position on the ring.")
        return say(what, "This is the beginning of the run.")

    def _complete(self, event: Event) -> Said:
        detail = event.detail
        asked = self.facts.invoked.get((event.node, detail["number"]))
        took = "" if asked is None else f" after {(event.time_us - asked) / 1000:.0f} ms"
        if detail["result"] is None:
            return say(f"{event.node} receives an empty result{took}",
                       "The operation is complete and returns no value.", Kind.RESULT)
        result = str(detail["result"]) if isinstance(detail["result"], bool) else in_words(detail["result"])
        gets = f"{event.node} receives the result `{result}`"
        timed = gets + took if len(gets + took) <= HEADLINE else f"{event.node}'s result is `{result}`{took}"
        bare = f"{event.node} receives its result{took}"
        gives_up = result == "failed" and event.node not in self.facts.wording.users_nodes
        reason = "It stops waiting." if gives_up else "The operation is complete."
        said = say((timed, gets, bare), reason, Kind.RESULT)
        if said[0] != bare:
            return said
        # The headline has no room for the result, so the story must tell the reason too.
        shown = shorten(result, REASON - len("The result is ."))
        return turning(said.with_reason(f"The result is `{shown}`."), GENERAL, why=True)


def _methods(tellers: list[Teller], name: str) -> Methods:
    return [(teller, getattr(teller, name)) for teller in overriding(tellers, name)]


def _by_server(methods: Methods, reading: Reading) -> dict[str, Methods]:
    return {server: [(teller, method) for teller, method in methods if server in teller.nodes]
            for server in reading.trace.servers}
