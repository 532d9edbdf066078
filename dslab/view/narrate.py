"""One headline and one reason for every event that changes the picture.

A headline says what happened, in at most 45 characters. It never judges and never looks ahead, because a lab shows
it while a prediction is open. The reason, in at most 75, says why, or what follows. No sentence says how many servers
are enough unless the run records that number: a student's servers may count differently.

`{term:4}` is drawn as the term's roundel, text in backticks as code. The `shown_as` of a node's class chooses the
sentences; a class that declares nothing is told by its messages, its timers and the values that change.
"""

from __future__ import annotations

from collections.abc import Iterator

from dslab.sim import Event

from .interleaving import interleaving
from .scene import LEADING, NodeScene, Reading, changed_state, first_scene, ignored, scenes, term_of
from .sentences.agreement import Agreement
from .sentences.ballots import Ballots
from .sentences.calls import Calls
from .sentences.chains import Chains
from .sentences.chats import Chats
from .sentences.counters import Counters
from .sentences.elections import Elections
from .sentences.faults import tell_action
from .sentences.graphs import Graphs
from .sentences.jobs import Jobs
from .sentences.leases import Leases
from .sentences.lookups import Lookups
from .sentences.merges import Merges
from .sentences.outcomes import Outcomes
from .sentences.pings import Pings
from .sentences.programs import Programs
from .sentences.queues import Queues
from .sentences.quorums import Quorums
from .sentences.repairs import Repairs
from .sentences.replication import Replication
from .sentences.rings import bits_of
from .sentences.rounds import Rounds
from .sentences.shards import Shards
from .sentences.shops import Shops
from .sentences.snapshots import Snapshots
from .sentences.tables import Tables
from .sentences.takeovers import Takeovers
from .sentences.threads import tell_step
from .sentences.times import Times
from .sentences.vectors import Vectors
from .sentences.waits import Waits
from .words import Said, in_words, number_word, say, with_pronoun

# Changes of these fields are routine: where no teller has a sentence for one, nothing is said.
ROUTINE = frozenset({
    "role", "term", "view", "epoch", "votes", "voted_for", "leader", "log", "commit_index", "last_applied",
    "next_index", "match_index", "store", "number", "lookups", "keys", "successors", "predecessor", "fingers",
    "buckets",
})


def narrate(reading: Reading) -> dict[int, Said]:
    """Tells a run.

    Args:
        reading: the trace, read.

    Returns:
        {event id: (headline, reason)}, for the events that change the picture.
    """
    if run := interleaving(reading):
        return {moment.event: tell_step(run, step) for step, moment in enumerate(run.moments)}
    return dict(Narrator(reading).tell())


class Narrator(Elections, Replication, Agreement, Ballots, Rounds, Quorums, Merges, Calls, Chains, Chats, Counters,
               Lookups, Graphs, Jobs, Pings, Leases, Queues, Shards, Shops, Snapshots, Tables, Takeovers, Times,
               Vectors, Waits, Outcomes, Repairs, Programs):
    """Follows a run and finds words; keeps what a sentence needs to know about the time before an event."""

    def __init__(self, reading: Reading) -> None:
        super().__init__(reading)
        # The tellers, each with the words of `shown_as` that it serves; the first that has a sentence counts.
        self.tellers = (
            (self._ring, {"hash_ring"}),
            (self._hash_table, {"buckets"}),
            (self._tree, {"tree"}),
            (self._ping, {"pings"}),
            (self._chain, {"chain", "primary_backup"}),
            (self._view, {"agreement"}),
            (self._election, {"election", "agreement", "primary_backup"}),
            (self._shop, {"shop"}),
            (self._replication, {"log"}),
            (self._slots, {"agreement"}),
            (self._quorum, {"quorum"}),
            (self._merge, {"crdt"}),
            (self._ballot, {"ballots"}),
            (self._round, {"rounds"}),
            (self._bank, {"snapshot"}),
            (self._vector, {"stamps", "hold_back"}),
            (self._chat, {"chat"}),
            (self._total_order, {"total_order"}),
            (self._mutex, {"mutex"}),
        )
        self.tellers_of = {own: [tell for tell, words in self.tellers if not words.isdisjoint(own)]
                           for own in dict.fromkeys(reading.trace.shown_as.values())}
        # Words that leave the drawing as it is: a teller, and an attribute that it needs.
        self.own_tellers = (
            ("anti_entropy", self._repair, "store"), ("anti_entropy", self._repair, "useless"),
            ("transfer", self._transfer, "state"), ("broadcast", self._broadcast, "news"),
            ("two_generals", self._dawn, "decision"), ("local_reads", self._applies, "applied"),
            ("sharded_store", self._group, "serves"), ("two_phase_commit", self._transaction, "state"),
        )
        self.sharded = any("shard" in reading.trace.shown_as[client] for client in reading.trace.clients)
        self.first_start = max((e.id for e in reading.events if e.kind == "start"), default=-1)

    def tell(self) -> Iterator[tuple[int, Said]]:
        behind = first_scene(self.reading, in_place=True)    # it gets each event once that is told
        for event, scene, changed in scenes(self.reading, in_place=True):
            self.scene = scene
            if event.kind == "invoke" and not ignored(event):
                self.invoked[event.node, event.detail["number"]] = event.time_us
            said = self._event(event, changed)
            if said is not None:
                yield event.id, self._note_stopped_sender(event, said)
            if (behind.apply(event) or changed_state(event)) and event.node is not None:
                node = behind.nodes[event.node]
                self.before[node.id], self.state_before[node.id] = node.fields, node.state

    def _note_stopped_sender(self, event: Event, said: Said) -> Said:
        """Adds that the sender of a message no longer runs, where a sentence makes the sender act."""
        sender = self._sender(event) if event.kind == "deliver" else None
        if sender is None or not (condition := self.scene.condition(sender)):
            return said
        headline, reason = said
        stopped = self.scene.nodes[sender].status.replace("absent", "left")
        if not any(text.startswith(f"{sender} ") for text in said) or condition in reason or stopped in reason:
            return said
        note = f"{sender} sent this before it {stopped}."
        return say(headline, (f"{reason} {note}", f"{reason} {condition} now.",
                              note if headline.startswith(f"{sender} ") else reason))

    def _event(self, event: Event, changed: list[str]) -> Said | None:
        kind = event.kind
        if ignored(event):
            return tell_action(event, self.scene, self.reading)
        if self.adders and (told := self._counter(event)):
            return told
        if self.callers and kind == "link" and not event.time_us:
            return None     # it only says which nodes share a computer
        if self.callers and (told := self._call(event)):
            return told
        if self.sharded and (kind in ("deliver", "timer", "invoke", "complete") or event.id == self.first_start):
            return self._shards(event)
        if self.sharded and (told := self._group_stops(event)):
            return told
        if told := self._lease(event):
            return told
        if told := self._time(event) or self._job(event):
            return told
        if kind in ("deliver", "timer"):
            if event.node in self.scene.clients:
                return self._client(event, changed)
            words = self.scene.nodes[event.node or ""].shown_as
            if "program" in words:
                return self._program(event)
            if "failover" in words:
                return self._takeover(event)
            if "detector" in words:
                return self._suspicion(event)
            if "queue" in words:
                return self._queue(event)
            matters = changed or changed_state(event) or "hash_ring" in words or not self._conventional(event)
            return (self._server(event, changed) if matters else None) or self._followed()
        if kind == "start":
            return (self._chat_opens() or self._start()) if event.id == self.first_start else None
        if kind == "complete":
            return self._ring_reply(event) or self._complete(event)
        if kind == "write":
            return None
        return self._ring_crash(event) or self._network_change(event) or tell_action(event, self.scene, self.reading)

    def _conventional(self, event: Event) -> bool:
        """Whether the node shows fields for which there are better words than those for a message."""
        fields = self.scene.nodes[event.node or ""].fields
        return "role" in fields or "log" in fields or bits_of(fields) is not None

    def _start(self) -> Said:
        absent = {event.node for event in self.reading.events if event.kind == "absent"}
        servers = [self.scene.nodes[n] for n in self.scene.servers if n not in absent]
        count = number_word(len(servers)).capitalize()
        what = f"{count} servers start" if len(servers) != 1 else "One server starts"
        random = [
            (timers[name][1], node.id, name)
            for node in servers
            for timers in [node.timers]
            for name in timers
            if timers[name][2] < timers[name][3]
        ]
        leading = [node.id for node in servers if node.role in LEADING]
        if leading:
            what += f", {leading[0]} leads"
        elif any("election" in node.shown_as and "role" in node.fields for node in servers):
            what += ", nobody leads yet"
        if random and (not any(node.shown_as for node in servers) or any("role" in node.fields for node in servers)):
            _, first, name = min(random)
            return say(what, f"{first} drew the shortest {name} timer, so it runs out first.")
        if self.reading.messages and self.reading.messages[0].sent_event in range(self.first_start + 1):
            return say(what, "The first messages are already on their way.")
        if any("successors" in node.fields for node in servers):
            return say(what, "Each server has a position on the ring.")
        return say(what, "This is the beginning of the run.")

    # ---- servers

    def _server(self, event: Event, changed: list[str]) -> Said | None:
        node = self.scene.nodes[event.node or ""]
        words = self.reading.trace.shown_as[node.id]
        for word, tell_own, attribute in self.own_tellers:
            if word in words and attribute in node.state:
                return tell_own(event, node)
        old = self.before.get(node.id, {})
        for tell in self.tellers_of[words]:
            if told := tell(event, node, old, changed):
                return told
        if self._is_dht_server(node):
            return None
        if node.term > term_of(old):
            return self._newer(event, node)
        if set(changed_state(event)) <= ROUTINE & node.declared and self._conventional(event):
            return None
        return self._plain(event, node)

    # ---- clients

    def _client(self, event: Event, changed: list[str]) -> Said | None:
        me = event.node or ""
        client, sender = self.scene.nodes[me], self._sender(event)
        if "client" not in client.shown_as or (event.kind == "timer" and event.detail != "retry"):
            return self._plain(event, client)
        if sender in self.plain_senders:            # why it refuses or redirects is not known
            reply = self.reading.messages[event.message or 0]
            if reply.type == "ClientReply" and reply.fields.get("ok") is False:
                return say(f"{me} receives `ClientReply` from {sender}", "It has `ok=False`, so it ends no operation.")
            return None if "command" in changed or "number" in changed else self._plain(event, client)
        if "contact" not in changed and event.kind != "timer":
            if event.message is not None and self.reading.messages[event.message].fields.get("ok") is False:
                return say(f"{sender} cannot help {me}", self._why_not(self.scene.nodes[sender or ""], me))
            return None
        contact, previous = self.scene.nodes[me].fields.get("contact"), self.before.get(me, {}).get("contact")
        if event.kind == "timer":
            if why := self.scene.silence(me, str(previous)):
                does = "sends its request again" if contact == previous else f"asks {contact} instead"
                return say(f"{me} {does}", f"It has no result, and does not know that {with_pronoun(me, why)}.")
            if contact == previous:
                return say(f"{me} sends its request again", "It has no result yet. The request keeps its number.")
            return say(f"{me} asks {contact} instead", f"It has no result from {previous}, so it tries another server.")
        if self.scene.nodes[me].fields.get("command") is None or "number" in changed:
            return None  # the answer itself; `complete` tells it, and `invoke` a queued request that begins now
        does = "is the leader" if "leader" in self.scene.nodes[sender or ""].fields else "handles such requests"
        return say(f"{previous} sends {me} on to {contact}",
                   self._unless_stopped(me, contact, f"{previous} believes that {contact} {does}"))

    def _why_not(self, server: NodeScene, client: str) -> str:
        if "quorum" in server.shown_as:
            return f"Too few replicas answered {server.id} in time."
        if "leader" in server.fields:
            return f"{server.id} knew no leader. {client} will try again when its timer runs out."
        return f"{server.id} could not run the request."

    def _complete(self, event: Event) -> Said:
        detail = event.detail
        asked = self.invoked.get((event.node, detail["number"]))
        took = "" if asked is None else f" after {(event.time_us - asked) / 1000:.0f} ms"
        if detail["result"] is None:
            return say(f"{event.node} gets an empty reply{took}", "The operation is complete, and it returns no value.")
        result = str(detail["result"]) if isinstance(detail["result"], bool) else in_words(detail["result"])
        gets = f"{event.node} gets the reply `{result}`"
        return say((gets + took, gets, f"{event.node} gets its reply{took}"),
                   "It waits no longer." if result == "failed" else "The operation is complete.")
