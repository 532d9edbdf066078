"""The input of the layout: what each event shows, in words and without any position."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple


class Lane(NamedTuple):
    """A node, with a `role` such as "coordinator" if its class declares one."""

    node: str
    client: bool = False
    role: str = ""


class Message(NamedTuple):
    """A message, as far as it is known at some event.

    Attributes:
        sent_event: the event at which its arrow begins; a duplicate has that of its original.
        faults: what has happened to it so far: "lie", "duplicate", "held", "delayed", "slow", "early" or "lost".
        faint: it is beside the point, and gets no label.
        expected: it is lost to a fault that has already cost its link a message, so its label is plain.
        unlabelled: its arrow has a label only if a fault hits it; see `Staging.unlabelled`.
    """

    id: int
    source: str
    target: str
    sent_event: int
    sent_us: int
    words: str
    tint: int = 0
    faults: tuple[str, ...] = ()
    faint: bool = False
    expected: bool = False
    unlabelled: bool = False

    @property
    def labelled(self) -> bool:
        return not self.faint and (bool(self.faults) or not self.unlabelled)

    @property
    def label(self) -> str:
        return f"{', '.join(self.faults)}: {self.words}" if self.faults else self.words

    @property
    def lost(self) -> bool:
        return "lost" in self.faults

    @property
    def style(self) -> str:
        """How its line is drawn."""
        if self.lost:
            return "lost"
        if "lie" in self.faults:
            return "forged"
        return "faint" if self.faint else ""

    def with_fault(self, fault: str) -> Message:
        """Returns the message with one more fault. Any of them ends a hold, and an early one is no longer slow."""
        ended = ("held", fault, "slow") if fault == "early" else ("held", fault)
        earlier = [other for other in self.faults if other not in ended]
        return self._replace(faults=(*earlier, fault), faint=False)


class SpanChange(NamedTuple):
    """A stretch of a lane begins or ends. Its `kind` is "down", "paused", "absent", "waits" or "apart"."""

    node: str
    kind: str
    begins: bool
    side: int = 0


@dataclass(slots=True)
class Step:
    """What one event shows. Most show only one or two of these things, and many nothing.

    Attributes:
        node: the lane on which it happens; None for the network.
        link: the two ends, if it happens to one link.
        arrival: the message that arrives or is lost.
        fault: such as "crashes" or "cut n1 → n2". `fault_clause` tells it in the picture's text.
        remark: the note that names the `timer` which has expired. `is_early` says that an action has forced that.
        result: what a client gets, if its operation ends.
        news: the parts of the node's caption that changed. `tint` is its colour.
        drawn_remark, drawn_news: what the picture shows of these two; see notes.py.
        stays_bold: whether `drawn_news` stays bold after the node's next state.
        tallies: notes with the count for a decision, such as "2 votes (n1, n3)".
        refusals: notes on who is against, and why.
        caption: all of it; None if the node's head stays as it is.
        condition: the faults that now affect the node, such as "paused".
        flying: the messages that leave, and those whose labels change on their way.
        reminder: the fault in a few words, for when it has scrolled away.
        continues: it only completes an earlier step of its node, as a write to the disk does.
        omitted: how many messages are left out so far.
    """

    event: int
    time_us: int
    node: str | None = None
    link: tuple[str, str] | None = None
    arrival: Message | None = None
    fault: str = ""
    fault_clause: str = ""
    remark: str = ""
    timer: str = ""
    is_early: bool = False
    result: str = ""
    news: tuple[str, ...] = ()
    drawn_remark: str = ""
    drawn_news: tuple[str, ...] = ()
    stays_bold: bool = False
    tallies: tuple[str, ...] = ()
    refusals: tuple[str, ...] = ()
    caption: tuple[str, ...] | None = None
    condition: str = ""
    tint: int = 0
    flying: list[Message] = field(default_factory=list)
    spans: list[SpanChange] = field(default_factory=list)
    reminder: str = ""
    continues: bool = False
    omitted: int = 0

    @property
    def has_notes(self) -> bool:
        return bool(self.fault or self.drawn_remark or self.drawn_news or self.tallies or self.refusals)

    @property
    def sends(self) -> bool:
        return bool(self.flying) and self.flying[-1].sent_event == self.event
