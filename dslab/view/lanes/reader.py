"""Turns a trace into steps. A step depends only on its event and on those before it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from dslab.sim import Event, MessageRecord, Trace
from dslab.view.captions import Wording
from dslab.view.colours import ISLANDS, TERMS
from dslab.view.scene import STATUS, Reading, Scene, changed_state, ignored, services_of, term_of
from dslab.view.tallies import Tallies
from dslab.view.tallies.tally import Tally
from dslab.view.tints import Tints

from .latencies import TRIGGER_US, Latencies
from .notes import NoteFilter
from .phrases import message_phrase, network_fault, node_fault, partition_sides, result_phrase
from .states import States
from .steps import Lane, Message, SpanChange, Step
from .text import one_line

NETWORK_CHANGES = ("partition", "heal", "cut", "mend", "link")
MESSAGE_FAULTS = {"hold": "held", "release": "delayed", "delay": "delayed", "deliver_now": "early"}
SPAN_OF_STATUS = {"crashed": "down", "paused": "paused", "absent": "absent"}


class Focus(NamedTuple):
    """The one or two servers of a violation, and its subject, such as the number of a slot."""

    nodes: Sequence[str]
    subject: str

    def may_keep(self, record: MessageRecord, wording: Wording) -> bool:
        """A message without a subject, such as one that begins a new view, may be about every subject."""
        is_wanted = record.target in self.nodes and record.type not in wording.omitted
        return is_wanted and wording.subject(record) in (self.subject, None)


class Description(NamedTuple):
    """What the content of a message says about how to show it."""

    words: str
    is_routine: bool
    tint: int
    subject: str | None


class StepReader:
    """Yields one step for each event of a trace, and reads no further than it is asked to.

    Routine messages and their replies are left out, unless they change a caption or a fault picks them. A reply that
    is forged or carries `entries` is not routine. With a `focus`, everything is left out that its servers do not
    receive about its subject, and what is sent again counts as routine.
    """

    def __init__(
        self,
        run: Trace | Reading,
        wording: Wording,
        lanes: Sequence[Lane],
        focus: Focus | None = None,
        beside: str | None = None,
    ) -> None:
        trace = run.trace if isinstance(run, Reading) else run
        self._events, self._records = run.events, run.messages
        self._wording, self._focus = wording, focus
        self._lanes = {lane.node: lane for lane in lanes}
        self._scene = Scene(trace.servers, trace.clients, trace.shown_as, services=services_of(trace), in_place=True)
        self._states, self._tints = States(wording, beside), Tints(run, wording)
        self._tallies = Tallies(self._records, wording.quorums)
        self._noted_tallies: dict[str, Tally] = {}  # the latest of each node
        self._notes = NoteFilter(wording.hidden_notes, self._states.tallies, wording.bold_notes)
        self._declares_tints = bool(wording.tints or wording.message_tints)
        self._sender_tints = {server: _nth_tint(place) for place, server in enumerate(trace.servers, 1)}
        self._latencies = Latencies(trace)
        self._arrived_tint = 0
        self._conduct: dict[str, str] = {}  # of Byzantine nodes
        self._descriptions: dict[str, Description] = {}
        self._flying: dict[int, Message] = {}
        self._subjects: dict[int | None, str | None] = {}
        self._sent_at: defaultdict[int | None, list[int]] = defaultdict(list)
        self._omitted: set[int] = set()
        self._routine_sender: dict[int | None, str] = {}  # by the event at which its message arrived
        self._already_sent: set[tuple[str, ...]] = set()
        self._losses: dict[tuple[str, str], set[tuple[str, int]]] = {}  # types and tints since a link's last delivery
        self._held_by_partition: set[int] = set()

    def __iter__(self) -> Iterator[Step]:
        records = iter(self._records)
        record = next(records, None)
        for event in self._events:
            is_timer = event.kind == "timer"
            timer = self._scene.nodes[event.node].timers.get(str(event.detail)) if is_timer and event.node else None
            self._scene.apply(event)
            step = Step(event.id, event.time_us, event.node if event.node in self._lanes else None)
            for tally in self._tallies.after(event, self._scene) or ():
                self._note_tally(tally, step)
            if not ignored(event):
                self._read(event, step)
            while record is not None and (record.sent_event or 0) <= event.id:
                self._send(record, event, step)
                record = next(records, None)
            if is_timer and (step.news or step.flying):
                self._name_timer(event, step, timer)
            if event.kind == "deliver" and step.arrival and not changed_state(event) and not self._sent_at[event.id]:
                self._note_rejection(step, step.arrival)
            if step.node is not None:
                self._notes.apply(event, step, self._lanes[step.node].role)
            step.omitted = len(self._omitted)
            yield step

    def _read(self, event: Event, step: Step) -> None:
        detail = event.detail if isinstance(event.detail, dict) else {}
        if event.kind in NETWORK_CHANGES and event.node is None:
            self._change_network(event, step)
        elif event.kind in MESSAGE_FAULTS and "message" in detail:
            if event.kind != "deliver_now" or not self._latencies.waits_for_schedule:
                self._disturb(detail["message"], MESSAGE_FAULTS[event.kind], step)
        elif event.kind == "delay_next":
            self._delay_next(event, step)
        elif step.node is not None:
            self._change_node(event, step, step.node)
        if event.message is not None and (message := self._flying.pop(event.message, None)):
            if event.kind == "drop":
                self._lose(message, event.detail, step)
            else:
                self._deliver(message, step)

    # ---- nodes and links

    def _change_node(self, event: Event, step: Step, name: str) -> None:
        node = self._scene.nodes[name]
        subject = self._focus.subject if self._focus else self._subjects.get(event.message)
        before = self._states.captions[name]
        if not self._focus or name in self._focus.nodes:
            step.news = self._states.news(event, node, self._lanes[name].client, subject)
        has_changed = step.news or before != self._states.captions[name]  # an emptied caption is no news
        if event.kind == "deliver" and not has_changed:  # as most events are
            return
        fault, afterwards, clause = node_fault(event)
        if fault:
            step.fault, step.reminder = one_line(fault), one_line(f"{name} {afterwards}")
            step.fault_clause = clause
        if event.kind in ("turn_traitor", "turn_loyal"):
            self._conduct[name] = one_line(afterwards) if event.kind == "turn_traitor" else ""
        if has_changed or fault or event.kind == "invoke":
            step.condition = node.status if node.status in SPAN_OF_STATUS else self._conduct.get(name, "")
            step.caption = () if node.status in ("crashed", "absent") else self._states.captions[name]
            step.tint = self._tints.of_node(name, node.state, subject)
            if not self._declares_tints:
                step.tint = _nth_tint(term_of(node.fields))
                if step.tint or "term" in node.fields:  # from now on, a colour means a term
                    self._sender_tints.clear()
        if event.kind in STATUS:
            step.spans = [SpanChange(name, kind, node.status == status) for status, kind in SPAN_OF_STATUS.items()]
        if event.kind in ("invoke", "complete", "crash"):
            step.spans.append(SpanChange(name, "waits", event.kind == "invoke"))
        step.continues = event.kind == "write"
        if event.kind == "complete":
            step.result = one_line(result_phrase(event.detail["result"]))
            step.news = step.caption = (one_line(f"gets {step.result}"),)
            step.tint = self._arrived_tint

    def _note_tally(self, tally: Tally, step: Step) -> None:
        """Notes each vote and refusal, but of other quorums only the decision. A store's caption already tells that."""
        node, focus = step.node, self._focus
        if node is None or "quorum" in self._scene.nodes[node].shown_as or not self._notes.wanted([tally.noun]):
            return
        if focus and (node not in focus.nodes or tally.about != f"#{focus.subject}"):
            return
        noted = self._noted_tallies.get(node)
        if noted is None or (noted.noun, noted.about) != (tally.noun, tally.about):
            noted = tally._replace(counted=(), refusals=())
        self._noted_tallies[node] = tally
        shown = tally.without_topics_words() if node in self._wording.own_words else tally
        if tally.status == "reached" or (tally.noun == "votes" and tally.counted != noted.counted):
            step.tallies += (one_line(shown.text),)
        new = [told for told, refusal in zip(shown.refusals, tally.refusals) if refusal not in noted.refusals]
        step.refusals += tuple(one_line(f"no: {server} {reason}") for server, reason in new)

    def _name_timer(self, event: Event, step: Step, timer: list[int] | None) -> None:
        """Names a timer, unless it only sets a node going and the caption and messages show that."""
        set_us, due_us, *_ = timer or (0, 0)
        is_forced = event.cause is not None and self._events[event.cause].kind == "timeout"
        if step.news and step.flying and (is_forced or set_us == 0):
            return
        step.timer = event.detail
        step.is_early = is_forced and set_us > 0 and due_us - event.time_us < TRIGGER_US
        step.remark = one_line(f"{'early timer' if step.is_early else 'timer'}: {event.detail}")

    def _change_network(self, event: Event, step: Step) -> None:
        if event.kind == "link" and not self._latencies.change_link(event):
            return
        step.fault, step.fault_clause = map(one_line, network_fault(event, self._scene))
        if not self._only_slows(event):  # the arrows on such a link say "slow" themselves
            step.reminder = step.fault
        if event.kind in ("partition", "heal"):
            largest, *smaller = sorted(partition_sides(self._scene), key=len, reverse=True)
            sides = {node: number % (len(ISLANDS) - 1) + 1 for number, side in enumerate(smaller) for node in side}
            if smaller and any(node not in sides and node not in largest for node in self._lanes):
                sides |= dict.fromkeys(largest, 0)  # or a lane that reaches every side would seem to be on this one
            step.spans = [SpanChange(node, "apart", node in sides, sides.get(node, 0)) for node in self._lanes]
        elif event.detail["source"] in self._lanes and event.detail["target"] in self._lanes:
            step.link = event.detail["source"], event.detail["target"]
        self._hold_at_partition(event, step)

    def _only_slows(self, event: Event) -> bool:
        if event.kind != "link" or self._wording.to_scale:
            return False
        changes = [name for name in ("latency", "loss", "duplicate", "fifo") if event.detail.get(name) is not None]
        return changes == ["latency"] and self._latencies.is_slow(event.detail["source"], event.detail["target"])

    def _hold_at_partition(self, event: Event, step: Step) -> None:
        """A partition may hold the messages that it cuts off, until their links open again."""
        holds = event.kind == "partition" and event.detail.get("in_flight") == "held"
        if not holds and not self._held_by_partition:
            return
        for message in list(self._flying.values()):
            is_cut = self._scene.is_cut(message.source, message.target)
            if holds and is_cut and message.id not in self._omitted and "held" not in message.faults:
                self._held_by_partition.add(message.id)
                self._disturb(message.id, "held", step)
            elif not is_cut and message.id in self._held_by_partition:
                self._held_by_partition.remove(message.id)
                self._disturb(message.id, "delayed", step)

    # ---- messages

    def _send(self, record: MessageRecord, event: Event, step: Step) -> None:
        has_lanes = record.source in self._lanes and record.target in self._lanes
        if not has_lanes or (self._focus and not self._focus.may_keep(record, self._wording)):
            self._omitted.add(record.id)
            return
        words, is_routine, tint, subject = self._describe(record)
        if not self._declares_tints:
            tint = _nth_tint(term_of(record.fields)) or self._sender_tints.get(record.source, 0)
        faint = False
        if self._focus:
            content = record.source, record.target, record.type, str(record.fields)
            is_routine = (subject is None and not record.forged) or content in self._already_sent
            self._already_sent.add(content)
            faint = subject is not None and record.source in self._focus.nodes
        elif self._routine_sender.get(event.cause if event.kind == "write" else event.id) == record.target:
            is_routine = is_routine or not (record.forged or record.fields.get("entries"))
        message = Message(record.id, record.source, record.target, event.id, record.sent_us, words, tint, faint=faint)
        if record.type in self._wording.unlabelled:
            message = message._replace(unlabelled=True)
        if self._latencies.is_slow(record.source, record.target) and not self._wording.to_scale:
            message = message.with_fault("slow")
        if record.forged:
            message = message.with_fault("lie")
        if record.copy_of is not None and record.copy_of in self._flying:
            message = message._replace(sent_event=self._flying[record.copy_of].sent_event).with_fault("duplicate")
        self._flying[record.id], self._subjects[record.id] = message, subject
        self._sent_at[event.id].append(record.id)
        if is_routine and event.kind != "duplicate":
            self._omitted.add(record.id)
        else:
            step.flying.append(message)

    def _describe(self, record: MessageRecord) -> Description:
        """Equal messages, such as those of a broadcast, are described once."""
        has_log = "log" in self._scene.nodes[record.source].shown_as
        key = f"{record.type}{record.fields}{record.forged}{has_log}"
        if key not in self._descriptions:
            words, is_routine = message_phrase(record, self._wording, has_log)
            is_routine = is_routine or (record.type in self._wording.omitted and not record.forged)
            tint, subject = self._tints.of_message(record), self._wording.subject(record)
            self._descriptions[key] = Description(words, is_routine, tint, subject)
        return self._descriptions[key]

    def _disturb(self, number: int, fault: str, step: Step) -> None:
        if number in self._flying:
            self._flying[number] = self._flying[number].with_fault(fault)
            self._omitted.discard(number)
            step.flying.append(self._flying[number])

    def _delay_next(self, event: Event, step: Step) -> None:
        """Unless the event names its message, that is the first on its link that its cause has sent."""
        for number in self._sent_at[event.cause]:
            message = self._flying.get(number) if event.detail.get("message", number) == number else None
            if message and message.target == event.detail["target"] and "duplicate" not in message.faults:
                self._sent_at[event.cause].remove(number)
                if fault := self._latencies.fault_of(event.detail["latency"]):
                    self._disturb(number, fault, step)
                return

    def _deliver(self, message: Message, step: Step) -> None:
        self._losses.pop((message.source, message.target), None)
        if message.id in self._omitted and not self._notes.wanted(step.news) and not step.tallies:
            self._routine_sender[step.event] = message.source
            return
        self._omitted.discard(message.id)
        step.arrival, self._arrived_tint = message, message.tint
        if message.faults and message.faults[-1] not in ("lie", "slow"):
            step.reminder = _reminder(message)

    def _note_rejection(self, step: Step, message: Message) -> None:
        if self._records[message.id].type in self._wording.rejected:
            step.news, step.tint = ("rejects",), message.tint

    def _lose(self, message: Message, reason: str, step: Step) -> None:
        """Draws a loss. What a link loses in a row is drawn ever more quietly, and of routine only the first."""
        earlier = self._losses.setdefault((message.source, message.target), set())
        if message.id in self._omitted and reason != "action" and (self._focus or earlier):
            return
        look = self._records[message.id].type, message.tint
        self._omitted.discard(message.id)
        step.arrival = message.with_fault("lost")
        if reason in ("action", "loss"):  # any other loss follows from a fault that has its own reminder
            step.reminder = _reminder(step.arrival)
        elif message.unlabelled and not message.faults:
            step.arrival = step.arrival._replace(expected=True, faint=True)
        elif earlier and not message.faults:
            step.arrival = step.arrival._replace(expected=True, faint=look in earlier)
        earlier.add(look)


def _nth_tint(number: int) -> int:
    """Returns the colour of a term, as in the cluster diagram, or of a server by its place. Both count from 1."""
    return (number - 1) % len(TERMS) + 1 if number > 0 else 0


def _reminder(message: Message) -> str:
    return one_line(f"{message.faults[-1]} “{message.words}” {message.source} → {message.target}")
