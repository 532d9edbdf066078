"""The facts that all topics share, and the methods by which a topic's teller is asked for sentences.

A lab explains each event in a sentence, such as "n1 denies n2 its vote", and a teller writes the sentences of one
topic. A lab selects its tellers by the words in a node class's `shown_as`. It never goes by the name of a class or
system, because users may reuse that name for something else. To add a topic:

1. Add a word for it to `WORDS` in sim/shown_as.py, and to the `shown_as` of the class that students extend.
2. Subclass `Teller` in a new file; broadcasts.py is a short example. A headline may have 45 characters and its reason
   75. `say` cuts a longer one without a warning, unless you supply a shorter alternative. If a `Kind` in view/words.py
   fits the headline, pass it to `say`. Other code reads that kind, and never searches a sentence for words.
3. Add the teller to `TOPICS` in topics.py. To override another teller's sentence, put yours before that teller.
4. During playback, a lab tells only a story. Wrap each sentence that belongs in it in `turning(...)`, and describe
   the state between them in `tell_situation`, in at most 110 characters. That description must be true after every
   event, and must not mention later ones. It is asked for often, so measure its cost with tests/benchmarks/click.py.
5. A sentence that is made with `say` is told only of a node that runs the course's code. Of a user's node, the lab
   tells the bare facts instead, unless you make the sentence with `attest`, or the situation with `Attested`. Give
   each such sentence a claim in tests/truth/. If a fact is missing, leave its clause out: never supply 0 or "never".
6. In tests/faults/, check each other reason in a `*_claims.py`, and each other situation in a `*_situations.py`.

The scripts in tests/faults/ try the result. stories.py prints a lab's story, broken.py checks what is said of wrong
nodes, and workshops.py checks the runs that the workshops ask for. sweep.py also shows the exceptions of `tell_turn`
and `tell_situation`, for which a lab omits the sentence.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..captions import Wording
from ..gloss import glossary, message_name, plain_senders
from ..scene import LEADING, NodeScene, Reading, Scene, changed_state, first_scene, scenes_at
from ..words import Attested, Basis, Said, any_of, counted, say, with_pronoun

SILENT = say("", "")     # a teller's answer for an event that needs no sentence
STEPS = ("deliver", "timer")
# What a teller raises if a half-written class has values that it does not expect.
ODD_STATE = (ArithmeticError, AttributeError, LookupError, TypeError, ValueError)
# Changes of these fields are routine: where no teller has a sentence for one, nothing is said.
ROUTINE = frozenset({
    "role", "term", "view", "epoch", "votes", "voted_for", "leader", "log", "commit_index", "last_applied",
    "next_index", "match_index", "store", "number", "lookups", "keys", "successors", "predecessor", "fingers",
    "buckets",
})


class TurningPoint(Said):
    """A headline and a reason that are told while a run plays. `turning` makes one, and explains its attributes."""

    series: str
    news: str
    major: bool
    why: bool
    times: int

    @property
    def told(self) -> Said:
        """The headline, and the reason if the story tells it."""
        return self if self.why else self.with_reason("")

    def retold(self, said: Said) -> TurningPoint:
        """The same turning point in other words, all of which are told."""
        turn = TurningPoint(said)
        vars(turn).update(vars(self), kind=said.kind or self.series, why=True, basis=said.basis)
        return turn


def turning(said: Said, series: str, *news: object, major: bool = False, why: bool = False,
            times: int = 3) -> TurningPoint:
    """Declares a sentence a turning point. All others of a topic are routine, and are told only when one steps.

    Args:
        series: a name for what happens, such as "wins election". A sentence without a kind takes it as its kind.
        news: the values that tell it from others of its series. With the same values, it is told once in a chapter.
        major: play lingers here. A minor turning point may go straight into the list.
        why: the reason is told too, which takes a few seconds to read.
        times: how many of this series are told in a chapter, which each fault and each repair begins.
    """
    turn = TurningPoint(said)
    turn.kind = said.kind or series
    turn.basis = said.basis
    turn.series, turn.news, turn.major, turn.why, turn.times = series, repr(news), major, why, times
    return turn


def with_fact(said: Said, reason: str | tuple[str, ...]) -> Said:
    """Returns the same headline with a reason that is true of any code. It is attested if the headline was."""
    retold = said.with_reason(reason)
    if said.basis is Basis.ATTESTED:
        retold.basis = Basis.ATTESTED
    return retold


def is_majority(count: int, scene: Scene) -> bool:
    """Whether so many servers are more than half, whatever number the servers themselves wait for."""
    return 2 * count > len(scene.voters)


def voters_word(total: int, scene: Scene) -> str:
    """Returns the noun for so many voters. It is "servers", unless the lab also draws servers without a vote."""
    return "voters" if scene.configuration and total < len(scene.servers) else "servers"


def term_words(node: NodeScene) -> str:
    """ "term 2", "view 2" or "epoch 2", as the node's own code calls it."""
    word = next((name for name in ("term", "view", "epoch") if name in node.fields), "term")
    return f"{word} {{term:{node.term}}}"


def is_routine(event: Event, node: NodeScene) -> bool:
    """Whether an event has changed nothing but routine fields."""
    return set(changed_state(event)) <= ROUTINE & node.declared


class Facts:
    """What all tellers know of a run. The narrator keeps it up to date, and tellers only read it.

    Attributes:
        scene: the state after the event that is being told.
        before, state_before: each node's `fields` and `state` before it.
        changed: the names of all attributes that the event has changed, declared or not.
        invoked: when each operation began, us, by client and number.
        first_start: the event with which all nodes have started.
        wording: the nodes' captions, and which of the nodes are a user's.

    Later events change the lists in `scene` and `before`, so a teller that keeps one must copy it.
    """

    def __init__(self, reading: Reading, wording: Wording | None = None) -> None:
        self.reading = reading
        self.wording = wording or Wording({}, {})
        self.scene = first_scene(reading, in_place=True)
        self.before: dict[str, dict[str, Any]] = {}
        self.state_before: dict[str, dict[str, Any]] = {}
        self.changed: list[str] = []
        self.invoked: dict[tuple[str | None, int], int] = {}
        self.first_start = max((event.id for event in reading.events if event.kind == "start"), default=-1)
        self.templates, self.plain_senders = glossary(reading), plain_senders(reading)

    @cached_property
    def sent_in(self) -> dict[int | None, list[MessageRecord]]:
        sent: dict[int | None, list[MessageRecord]] = {}
        for m in self.reading.messages:
            sent.setdefault(m.sent_event, []).append(m)
        return sent

    @cached_property
    def _writes(self) -> list[Event]:
        return [event for event in self.reading.events if event.kind == "write"]

    @cached_property
    def new_leaders(self) -> dict[int, NodeScene]:
        """Each server as it was on becoming leader, by event, in the whole run. Empty if that happens only once.

        A teller may use later events to omit a general rule that the run will break, but never to announce them.
        """
        wins = [event for event in self.reading.events for change in event.patch
                if change[0] == "role" and change[1] in LEADING]
        if len(wins) < 2:
            return {}
        scenes = scenes_at(self.reading, [win.id for win in wins])
        return {win.id: scene.nodes[win.node or ""] for win, scene in zip(wins, scenes, strict=True)}

    def sent_once_saved(self, event: Event) -> list[MessageRecord]:
        """Returns the messages that leave with the disk write which a step has to wait for, if there is one."""
        writes = [write.id for write in self._writes
                  if write.node == event.node and (write.cause or 0) <= event.id < write.id]
        return self.sent_in.get(writes[-1], []) if writes else []

    def sent_by(self, event: Event, kind: str | None = None) -> list[MessageRecord]:
        """Returns what a step sends, at once or after its disk write, without the network's duplicates."""
        sent = self.sent_in.get(event.id) or self.sent_once_saved(event)
        return [m for m in sent if m.copy_of is None and kind in (None, m.type)]

    def is_users(self, node: str | None) -> bool:
        """Whether a node runs a user's code."""
        return node in self.wording.users_nodes

    def unless_stopped(self, source: str, target: Any, does: str, as_it: bool = False) -> str:
        """Ends a sentence with what keeps a message from its receiver. With `as_it`, the sender is called "it"."""
        why = self.scene.obstacle(source, str(target))
        return f"{does}, but {with_pronoun(source, why) if as_it else why}." if why else f"{does}."

    def unreached(self, source: str, targets: Iterable[str]) -> str | None:
        """Says which receivers would not handle a message that is sent now; None if all would."""
        missed = [target for target in dict.fromkeys(targets) if self.scene.obstacle(source, target)]
        if len(missed) < 2:
            return self.scene.obstacle(source, missed[0]) if missed else None
        if len(missed) <= 3 and all(self.scene.nodes[name].status == "crashed" for name in missed):
            return f"{listed(missed)} are down"
        return f"{source} cannot reach {any_of(missed) if len(missed) <= 3 else f'{len(missed)} of them'}"

    def unanswered(self, asker: str, asked: Iterable[str]) -> str | None:
        """Says which of those that are asked now would not be heard to answer; None if all would."""
        silent = [name for name in asked if self.scene.silence(asker, name)]
        if all(self.scene.obstacle(asker, name) for name in silent):
            return self.unreached(asker, silent)
        return f"no reply can arrive from {any_of(silent)}" if silent[1:] else self.scene.silence(asker, silent[0])

    def why_silent(self, asker: str, asked: str, called: str) -> str:
        """Says why a node that has just been named does not answer, as in "which is down". The asker is `called` so."""
        if self.scene.silence(asker, asked) == self.scene.condition(asked):
            return f"which is {self.scene.status_word(asked)}"
        return f"which {called} cannot reach" if self.scene.is_cut(asker, asked) else f"which cannot reach {asker}"

    def sends(self, event: Event, me: str) -> tuple[str, ...]:
        """Says what an event has sent, and who will not get it."""
        sent = self.sent_in.get(event.id)
        if not sent:
            return ()
        name = message_name(sent[0])
        targets = list(dict.fromkeys(record.target for record in sent if message_name(record) == name))
        why = self.unreached(me, targets)
        sends, end = f"It sends `{name}`", f", but {with_pronoun(me, why)}." if why else "."
        return f"{sends} to {listed(targets)}{end}", f"{sends} to {counted(len(targets), 'node')}{end}", sends + end

    def really(self, watcher: str, suspect: Any) -> str:
        """Says what is true of a server that another has not heard from."""
        suspect = str(suspect)
        if why := self.scene.condition(suspect):
            return f"Indeed, {why}." if self.scene.nodes[suspect].status == "crashed" else f"In fact, {why}."
        if self.scene.silence(watcher, suspect):
            return f"{suspect} is running, but a link is cut."
        return f"In fact, {suspect} is running."

    def note_stopped_sender(self, event: Event, said: Said) -> Said:
        """Adds that the sender of a message no longer runs, where a sentence makes the sender act."""
        sender = self.sender(event) if event.kind == "deliver" else None
        if sender is None or not (condition := self.scene.condition(sender)):
            return said
        headline, reason = said
        stopped = self.scene.nodes[sender].status.replace("absent", "left")
        if not any(text.startswith(f"{sender} ") for text in said) or condition in reason or stopped in reason:
            return said
        note = f"The message was sent before {sender} {stopped}."
        since = f"{reason} {sender} has since {stopped}."
        return said.with_reason((f"{reason} {note}".lstrip(), since, f"{reason} {condition} now.",
                                 note if headline.startswith(f"{sender} ") else reason))

    def hurried(self, event: Event) -> bool:
        """Whether an action made this timer run out before its time."""
        return event.cause is not None and self.reading.events[event.cause].kind == "timeout"

    def got(self, event: Event) -> MessageRecord | None:
        """Returns the message that an event delivers, if any."""
        return self.reading.messages[event.message or 0] if event.kind == "deliver" else None

    def sender(self, event: Event) -> str | None:
        return None if event.message is None else self.reading.messages[event.message].source


class Teller:
    """Finds the sentences of one topic, and keeps that topic's memory of one run.

    The narrator takes the first answer of the first four methods. Each returns a sentence, `SILENT`, or None to leave
    the event to the next teller. The last two add to the story. A teller is asked about an event even if another has
    told it, so that its memory has no gaps.

    Attributes:
        nodes: those whose class declares a word of this topic.
        knows_protocol: False if it knows nothing of what the servers are for, and so assumes nothing of their code.
    """

    knows_protocol = True

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        self.facts, self.nodes = facts, nodes
        self.reading, self.scene = facts.reading, facts.scene

    def may_say(self, said: Said | str, event: Event | None = None) -> bool:
        """Whether one of its sentences may be told. A situation has no event.

        A message or a timer is about the node that handles it. Any other sentence may be about any node.
        """
        users, with_own_words = self.facts.wording.users_nodes, self.facts.wording.own_words
        if said is SILENT or not (users or with_own_words):
            return True
        if event and event.kind in STEPS:
            is_users, has_own_words = event.node in users, event.node in with_own_words
        else:
            is_users = self.knows_protocol and bool(users)
            has_own_words = not with_own_words.isdisjoint(self.nodes)
        basis = Basis.ATTESTED if isinstance(said, Attested) else getattr(said, "basis", Basis.COURSE)
        if has_own_words and self.knows_protocol:
            return basis is Basis.BARE
        return basis is not Basis.COURSE or not is_users

    def tell_event(self, event: Event) -> Said | None:
        """Tells any event of the run, including faults and the steps of nodes without this topic's word."""
        return None

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        """Tells a message or timer of a server in `nodes`, given its `old` fields and the names of those `changed`."""
        return None

    def tell_rest(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        """Tells such a step if no topic has told its change, in place of the plain sentence."""
        return None

    def tell_lull(self) -> Said | None:
        """Tells how things stand, when a step of any server has no sentence."""
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        """Gives any event a turning point in place of its caption `said`, or declares it routine with `SILENT`."""
        return None

    def tell_situation(self) -> str | None:
        """Tells what holds now, in whole sentences. It is asked after each fault, sentence and change of state."""
        return None


def overriding(tellers: list[Teller], method: str) -> list[Teller]:
    """The tellers that have their own version of a method. To ask the others at each event would only cost time."""
    return [teller for teller in tellers if getattr(type(teller), method) is not getattr(Teller, method)]


class SoleTeller(Teller):
    """Tells all messages and timers of its servers, so that no other topic tells them.

    Attributes:
        needs: attributes of which a server must show at least one; if empty, every server is told.
    """

    needs: tuple[str, ...] = ()

    def tell_event(self, event: Event) -> Said | None:
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes or event.node in self.scene.clients:
            return None
        node = self.scene.nodes[event.node]
        if self.needs and node.state.keys().isdisjoint(self.needs):
            return None
        return self.tell_step(event, node) or SILENT

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        """Tells a server's message or timer; None if it needs no sentence."""
        raise NotImplementedError
