"""A simplified Raft that grows in four steps: election, replication, commitment, restart.

`Skeleton` is what is the same in every answer: names, helpers, and the order in which a server takes its decisions. The
decisions are missing; each step is a class that adds some and inherits the rest from the step before. Messages, names
and section numbers are those of raft/protocol.py. Nothing is durable before the last step, so runs of the first three
have lost messages and partitions, but no restarts.

Left out, beside what raft/protocol.py leaves out: nothing stops a leader from appending a retried request a second
time (R24 of part 2.3). The ready leader also sends missing entries after a success, without waiting for a heartbeat.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import Client, ClientReply, MessageRecord, Network, Node, System
from dslab.sim.assumptions import CRASH_STOP, assumes
from dslab.sim.commands import WRITE_AND_READ, Commands

from ..returned import is_whole, specified_by, yes_or_no
from . import protocol as raft
from . import steps_specifications
from .properties import ALWAYS, election_safety, leader_append_only, log_matching
from .steps_properties import (
    answered_is_committed,
    answers_are_results,
    applied_once,
    commits_what_is_safe,
    committed_is_stored,
    counted_is_there,
    elected_once,
    hears_what_is_committed,
    match_index_grows,
    next_index_advances,
    next_index_in_log,
    nobody_follows_the_past,
    only_leaders_reply,
    runs_once,
    stores_follow_the_log,
    told_what_it_returned,
    who_follows_is_no_candidate,
    who_votes_waits,
)
from .steps_votes import notes_what_it_gives, votes_for_the_up_to_date, watched, withholds_no_vote

COMMANDS = Commands(*WRITE_AND_READ, "log <numbers 1 1 2>")


class Skeleton(Node):
    """The base class for your Raft server. Until you add the rules, it holds no elections and saves nothing to disk."""

    shows = (*raft.Server.shows, "ran", "heard")
    private = ("ran", "heard", "votes")                  # an answer need not note refusals, or clear old votes
    shown_as = ("election", "log")
    election_timeout, heartbeat = raft.ELECTION_TIMEOUT, raft.HEARTBEAT
    alternates_heartbeats = False                        # whether every second one has no entries, as R8 allows
    _beat_is_empty = False

    def on_start(self):
        """Runs at every start and restart, makes this server a follower, and sets the election timer.

        This method resets the server's state, except for the attributes listed in `durable`.
        """
        from_disk = {name: getattr(self, name) for name in self.durable}
        self.term, self.voted_for, self.log = 0, None, []
        self.forget()
        for name, value in from_disk.items():
            setattr(self, name, value)
        self.reset_election_timer()

    def forget(self):
        """Sets all attributes that a server may lose."""
        self.role, self.leader = "follower", None
        self.votes = {}                                  # voter -> granted, while candidate
        self.commit_index = self.last_applied = 0
        self.next_index, self.match_index = {}, {}       # per peer, while leader
        self.store, self.ran = {}, []                    # the state machine; [client, number] of what it has run
        self.heard = None                                # the last append: [term, own term, followed, known committed]

    @property
    def quorum(self):
        """The number of servers that form a majority of the cluster."""
        return (len(self.peers) + 1) // 2 + 1

    @property
    def last_index(self):
        """The index of the last log entry, counted from 1, or 0 if the log is empty."""
        return len(self.log)

    last_term = raft.Server.last_term

    def term_at(self, index):
        """Returns the term of the log entry at `index`, counted from 1, or 0 if there is no such entry."""
        return self.log[index - 1].term if 0 < index <= len(self.log) else 0

    def reset_election_timer(self):
        """Restarts the election timer with a new random timeout."""
        self.set_timer("election", between=self.election_timeout)

    adopt: Callable[..., None] = raft.Server.adopt       # a newer term ends every role (section 5.1)

    # ---- step 1: election. Missing: on_election_timeout, on_request_vote, on_vote, follows(leader, term)

    follows: Callable[..., bool]

    def become_leader(self):
        """Makes this server the leader, resets `next_index` and `match_index`, and sends the first heartbeats."""
        self.role, self.leader, self.votes = "leader", self.id, {}
        self.next_index = {peer: self.last_index + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.cancel_timer("election")
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        self._beat_is_empty = self.alternates_heartbeats and not self._beat_is_empty
        for peer in self.peers:                          # R8; an answer's `replicate` need not send empty messages
            prev = self.next_index[peer] - 1
            entries = [] if self._beat_is_empty else self.log[prev:]
            self.send(peer, raft.AppendEntries(self.term, prev, self.term_at(prev), entries, self.commit_index))
        self.set_timer("heartbeat", after=self.heartbeat)

    def on_append_entries(self, sender, m):
        """Handles the `AppendEntries` message `m` from `sender`, and replies with `Appended`.

        The server calls `follows` and, if that returns True, `append`. If both return True, the server advances its
        commit index and reports success. Otherwise it reports a rejection.
        """
        if m.prev_index < 0:
            raise ValueError(f"{sender} sent prev_index={m.prev_index}: its next_index must not fall below 1")
        followed = yes_or_no("follows", self.follows(sender, m.term))
        self.heard = [m.term, self.term, followed, 0]
        if not followed:                                 # step 1
            self.send(sender, raft.Appended(self.term, False, 0))
        elif not yes_or_no("append", self.append(m)):    # step 2
            self.send(sender, raft.Appended(self.term, False, min(m.prev_index - 1, self.last_index)))
        else:
            self.commit_up_to(self.known_committed(m))   # step 3
            self.heard = [m.term, self.term, followed, min(m.commit_index, m.prev_index + len(m.entries))]
            self.send(sender, raft.Appended(self.term, True, m.prev_index + len(m.entries)))

    # ---- step 2: replication. Until then a leader says yes to every client, and a log is handed to a server

    def on_client_request(self, sender, m):
        """Handles the request `m` from the client `sender`.

        In the skeleton's version, a leader only replies with its own name, and any other server redirects the client.
        The exception is a request such as `log 1 1 2`, which gives any server a log with entries from those terms.
        """
        if re.fullmatch(r"log( \d+)+", str(m.command)):  # "log 1 1 2": three entries, of these terms
            self.log = [raft.Entry(int(term), "x=1") for term in m.command.split()[1:]]
            self.adopt(self.term_at(self.last_index))
            self.send(sender, ClientReply(m.number, True))
        elif self.role == "leader":
            self.send(sender, ClientReply(m.number, True, self.id))
        else:
            self.redirect(sender, m)

    def redirect(self, client, m):
        """Refuses the request `m`, and tells `client` which server is the leader, if this server knows."""
        self.send(client, ClientReply(m.number, False, leader=self.leader))

    def append(self, m):
        """Returns whether this follower accepts the entries of the `AppendEntries` message `m`.

        The skeleton's version always returns True and changes nothing. Yours must also add accepted entries to the log.
        """
        return True

    def on_appended(self, sender, m):
        self.adopt(m.term)

    # ---- step 3: commitment. Until then what a majority has stored counts, and followers apply as far as they can

    def committable(self):
        """Returns the index up to which this leader may commit its log.

        The skeleton's version returns the highest index that a majority holds, but never less than `commit_index`.
        """
        held = sorted([self.last_index, *self.match_index.values()], reverse=True)
        return max(self.commit_index, held[self.quorum - 1])

    def known_committed(self, m):
        return min(m.commit_index, self.last_index)

    def commit_up_to(self, index):
        """Raises `commit_index` to `index`, and calls `run` and `answer` for each newly committed entry in order."""
        if not is_whole(index, 0, self.last_index):
            raise TypeError(f"this {self.role}'s new commit index must be from 0 to {self.last_index}, not {index!r}")
        self.commit_index = max(self.commit_index, int(index))
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.log[self.last_applied - 1]
            self.answer(self.last_applied, entry, self.run(entry))

    def answer(self, index, entry, result):
        if self.role == "leader" and entry.client is not None:
            self.send(entry.client, ClientReply(entry.number, True))      # done; with what result, comes in step 3

    # ---- step 4: restart. Until then nothing is durable, and a request that stands twice in the log runs twice

    def run(self, entry):
        """Runs a committed `entry` and returns its result. The skeleton's version simply calls `execute`."""
        return self.execute(entry)

    def execute(self, entry):
        """Runs the command of `entry` on the state machine and returns its result."""
        self.ran = [*self.ran, [entry.client, entry.number]]
        key, is_write, value = str(entry.command).partition("=")
        if is_write:
            self.store = {**self.store, key: value}
        return self.store.get(key)


# ---- the steps, done: whoever is stuck at one derives the next class from these


class Elected(Skeleton):
    """A ready-made Raft server that can elect a leader, but does not replicate a log yet."""

    at_rest_after = raft.Server.at_rest_after

    on_election_timeout, count_votes = raft.Server.on_election_timeout, raft.Server.count_votes
    on_request_vote, grants, up_to_date = raft.Server.on_request_vote, raft.Server.grants, raft.Server.up_to_date
    on_vote = raft.Server.on_vote

    def follows(self, leader, term):
        self.adopt(term)
        if term == self.term:
            self.role, self.leader, self.votes = "follower", leader, {}
            self.reset_election_timer()
        return term == self.term


class Replicated(Elected):
    """A ready-made Raft server that can elect a leader and replicate its log."""

    _add_entries: Callable[..., None] = raft.Server.append

    @staticmethod
    def optional_in_task(m: MessageRecord, before: Mapping[str, Any]) -> tuple[str, ...]:
        """Returns what a right answer may do in another way when it receives `m` in the state `before`."""
        if m.type == "Appended":                         # what is missing can wait for the next heartbeat
            return ("AppendEntries",)
        logged = [(entry["client"], entry["number"]) for entry in before["log"]]
        is_retry = m.type == "ClientRequest" and (m.source, m.fields["number"]) in logged
        return ("log", "AppendEntries", "ClientReply") if is_retry else ()

    def on_client_request(self, sender, m):
        """Handles the request `m` from the client `sender`.

        A leader appends the command to its log and replicates it. Any other server redirects the client.
        """
        if self.role != "leader":
            return self.redirect(sender, m)
        self.log.append(raft.Entry(self.term, m.command, sender, m.number))
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        """Sends `peer` an `AppendEntries` with the entries from its `next_index` onwards."""
        prev = self.next_index[peer] - 1
        entries = self.log[prev:]
        self.send(peer, raft.AppendEntries(self.term, prev, self.term_at(prev), entries, self.commit_index))

    def append(self, m):
        """Adds the entries of the `AppendEntries` message `m` to the log if they fit, and returns whether they do.

        The entries fit if this server's log matches the leader's log at the position just before them.
        """
        fits = m.prev_index <= self.last_index and self.term_at(m.prev_index) == m.prev_term
        if fits:
            self._add_entries(m)
        return fits

    def on_appended(self, sender, m):
        self.adopt(m.term)
        if self.role != "leader" or m.term < self.term:
            return
        if m.success:
            self.match_index[sender] = max(self.match_index[sender], m.match_index)
            self.commit_up_to(self.committable())
        if m.success or self.next_index[sender] > self.match_index[sender] + 1:      # or the refusal is outdated
            self.next_index[sender] = max(self.match_index[sender], m.match_index) + 1
        if self.next_index[sender] <= self.last_index:
            self.replicate(sender)


class Committed(Replicated):
    """A ready-made Raft server that elects a leader and replicates and commits entries, but saves nothing to disk."""

    committable = raft.Server.committable

    def known_committed(self, m):
        return min(m.commit_index, m.prev_index + len(m.entries))

    def answer(self, index, entry, result):
        if self.role == "leader" and entry.client is not None:
            self.send(entry.client, ClientReply(entry.number, True, result))


class Restarted(Committed):
    """A complete ready-made Raft server, which survives restarts and executes each request only once."""

    durable = raft.Server.durable

    def on_start(self):
        self.forget()
        self.sessions = {}                               # client -> (number, result) of the last request that ran
        self.reset_election_timer()

    def run(self, entry):
        """Executes the committed `entry` unless its request has already run, and returns the result for its client.

        For a duplicate, the method returns the saved result of that client's last executed request.
        """
        number, result = self.sessions.get(entry.client, (0, None))
        if entry.number > number:
            result = self.execute(entry)
            self.sessions[entry.client] = (entry.number, result)
        return result


class Customer(Client):
    """A client that shows the number and the result of what it was told last."""

    shows = (*Client.shows, "told")
    private = ("told",)

    def on_start(self):
        super().on_start()
        self.told = [0, None]

    def complete(self, result):
        self.told = [self.number, result]
        super().complete(result)


# ---- clusters

_ELECTIONS = (election_safety, nobody_follows_the_past, who_follows_is_no_candidate, elected_once)


@specified_by(steps_specifications.election(Elected))
def electing(server, nodes=3, **options):
    """Returns a Raft cluster of `nodes` servers that run your class `server`, and checks their elections.

    `server` must derive from `Skeleton`.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    votes = (votes_for_the_up_to_date, withholds_no_vote, notes_what_it_gives, who_votes_waits)
    return _cluster("electing", watched(server), nodes, (*_ELECTIONS, *votes), options)


@specified_by(steps_specifications.replication(Replicated))
def replicating(server, nodes=3, **options):
    """Returns a Raft cluster of `nodes` servers that run your class `server`, and checks their log replication.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    promises = (election_safety, leader_append_only, log_matching, counted_is_there, committed_is_stored,
                answered_is_committed, match_index_grows, next_index_in_log, next_index_advances)
    return _cluster("replicating", server, nodes, promises, options)


@specified_by(steps_specifications.commitment(Committed))
def committing(server, nodes=3, **options):
    """Returns a Raft cluster of `nodes` servers that run your class `server`, and checks how they commit entries.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    promises = (*ALWAYS, answered_is_committed, told_what_it_returned, hears_what_is_committed, applied_once,
                commits_what_is_safe, only_leaders_reply)
    majority = (committed_is_stored,) if nodes == 4 else ()    # two of four are no quorum, but break no other promise
    return _cluster("committing", server, nodes, (*promises, *majority), options)


@specified_by(steps_specifications.restart(Restarted))
def restarting(server, nodes=3, **options):
    """Returns a Raft cluster of `nodes` servers that run your class `server`, and checks that they survive restarts.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    promises = (*ALWAYS, answered_is_committed, runs_once, stores_follow_the_log, answers_are_results)
    return _cluster("restarting", server, nodes, promises, options)


def elected(nodes=3, **options):
    """Returns a Raft cluster of `nodes` ready-made servers that can only elect a leader.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    return _cluster("elected", Elected, nodes, _ELECTIONS, options)


def replicated(nodes=3, **options):
    """Returns a Raft cluster of `nodes` ready-made servers that elect a leader and replicate its log.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    return replicating(Replicated, nodes, **options)


def committed(nodes=3, **options):
    """Returns a Raft cluster of `nodes` ready-made servers that commit entries, but do not survive a restart.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    return committing(Committed, nodes, **options)


def restarted(nodes=3, **options):
    """Returns a Raft cluster of `nodes` ready-made servers that survive restarts and execute each request once.

    `options` may set `clients`, `latency`, `disk` or attributes of the server class, such as `election_timeout`.
    """
    return restarting(Restarted, nodes, **options)


def _cluster(maker, server, nodes, always, options):
    given, named = keywords(options), "" if maker == "elected" else f"{server.__name__}, "
    clients = options.pop("clients", 1)
    if maker == "committing":                            # a wrong R14 shows only if a message leaves entries out
        options.setdefault("alternates_heartbeats", True)
    network = Network(latency=options.pop("latency", raft.LATENCY))
    system = System(server, nodes, clients=clients, client=Customer, network=network,
                    disk=options.pop("disk", raft.DISK), options=options, always=always, eventually=raft.EVENTUALLY,
                    name="raft", imports="from dslab.protocols import raft",
                    code=f"raft.steps.{maker}({named}{nodes}{given})")
    return system if maker == "restarting" else assumes(CRASH_STOP)(system)
