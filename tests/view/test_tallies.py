"""Compares the tallies with what the servers' own code has noted at the moment of each decision."""

import random

import pytest

from dslab import at, simulate
from dslab.protocols import paxos, pbft, quorum, raft
from dslab.protocols.paxos.flexible import FlexibleProposer
from dslab.view import read
from dslab.view.captions import wording
from dslab.view.lanes import pack_lanes, still
from dslab.view.scene import changed_state, scenes
from dslab.view.tallies import tallies_of
from dslab.widgets.quorums import quorums_of
from tests.truth import raft_nodes

SEEDS = range(12)


def faults(system, seed, commands=("x=1", "x", "y=2", "x=3")):
    """Returns requests, crashes and a partition, on a network that loses, duplicates and reorders messages."""
    draw = random.Random(seed)
    schedule = [at(0, "link", source="*", target="*", loss=0.1, duplicate=0.1, latency=[2, 60])]
    for client in system.clients:
        schedule += [at(draw.randrange(900), "request", command=command, client=client) for command in commands]
    for server in draw.sample(system.servers, 2):
        start = draw.randrange(200, 900)
        schedule += [at(start, "crash", node=server), at(start + draw.randrange(1, 300), "restart", node=server)]
    side = draw.sample(system.servers, 2)
    groups = [side, [server for server in system.servers if server not in side]]
    schedule += [at(draw.randrange(300, 600), "partition", groups=groups), at(draw.randrange(700, 1000), "heal")]
    return sorted(schedule, key=lambda action: action["at"])


def shown(system, seed, schedule, until=1500):
    """Returns the run, and each of its tallies with the event at which it appears."""
    quorums = quorums_of(system, seed)
    reading = read(simulate(system, seed=seed, schedule=schedule, until=until))
    changes = tallies_of(reading, quorums)
    return reading, [(reading.events[event], tally) for event in changes for tally in changes[event]]


def decisions(tallies):
    return [
        (event.node, tally.noun, sorted(tally.counted), tally.need)
        for event, tally in tallies
        if tally.status == "reached"
    ]


def witness(base):
    """Returns a subclass whose method `note` keeps a fact in the trace, where no tally looks."""

    class Witness(base):
        shows = (*base.shows, "notes")

        def on_start(self):
            self.notes = []
            super().on_start()

        def note(self, *fact):
            self.notes = [*self.notes, list(fact)]

    return Witness


def notes_in(reading):
    """Returns each note with its server, in the order of the run."""
    seen, found = {}, []
    for event, scene, _ in scenes(reading):
        if "notes" in changed_state(event):
            notes = scene.nodes[event.node].state["notes"]
            found += [(event.node, *note) for note in notes[seen.get(event.node, 0) :]]
            seen[event.node] = len(notes)
    return found


def witnessed_decisions(system):
    """Checks the decisions of several runs with faults against their notes, and returns the nouns that occurred."""
    nouns = set()
    for seed in SEEDS:
        reading, tallies = shown(system, seed, faults(system, seed))
        assert decisions(tallies) == notes_in(reading)
        nouns |= {noun for _, noun, _, _ in decisions(tallies)}
    return nouns


def witnessed_raft(base):
    class Witness(witness(base)):
        def become_leader(self):
            self.note("votes", sorted(name for name in self.votes if self.votes[name]), self.quorum)
            super().become_leader()

        def commit_up_to(self, index):
            if self.role == "leader" and index > self.commit_index:
                holders = [peer for peer in self.peers if self.match_index[peer] >= index]
                self.note("copies", sorted([self.id, *holders]), self.quorum)
            super().commit_up_to(index)

        def grants(self, candidate, m):
            granted = super().grants(candidate, m)
            if m.term < self.term:
                reason = f"was in term {self.term}"
            elif self.voted_for not in (None, candidate):
                reason = "voted for " + self.voted_for.replace(self.id, "itself")
            else:
                reason = "had a newer log"
            if not granted:
                self.note("refuses", candidate, f"term {m.term}", f"{self.id} {reason}")
            return granted

    return Witness


@pytest.mark.parametrize("base", [raft.Server, raft.variants.ForgetfulVoter, raft.variants.CommitsAnyTerm])
def test_raft_tallies_are_what_the_servers_counted(base):
    reasons = set()
    for seed in SEEDS:
        system = raft.cluster(4 + seed % 2, server=witnessed_raft(base), election_timeout=(150, 200))
        reading, tallies = shown(system, seed, faults(system, seed))
        notes = notes_in(reading)
        refused = {note[2:] for note in notes if note[1] == "refuses"}
        assert decisions(tallies) == [note for note in notes if note[1] != "refuses"]
        for event, tally in tallies:
            assert {(event.node, tally.about, " ".join(refusal)) for refusal in tally.refusals} <= refused
            reasons |= {refusal.reason.split()[0] for refusal in tally.refusals}
            if tally.noun == "votes":
                votes = [
                    m
                    for m in reading.messages
                    if (m.type, m.target, m.fate) == ("Vote", event.node, "delivered") and m.end_event <= event.id
                ]
                granted = {m.source for m in votes if m.fields["granted"] and f"term {m.fields['term']}" == tally.about}
                assert set(tally.counted) == {event.node, *granted}
                assert {refusal.server for refusal in tally.refusals} <= {m.source for m in votes} - granted
    assert reasons >= {"voted", "had"}


def test_paxos_tallies_are_what_the_proposers_counted():
    class Proposer(witness(paxos.Proposer)):
        def pick(self, promises):
            self.note("promises", sorted(promises), 3)
            return super().pick(promises)

        def learn(self, value):
            self.note("accepts", sorted(self.accepts), 3)
            super().learn(value)

    assert witnessed_decisions(paxos.cluster(proposers=2, acceptors=5, proposer=Proposer)) == {"promises", "accepts"}


def test_pbft_tallies_are_what_the_replicas_counted():
    class Replica(witness(pbft.Replica)):
        def is_prepared(self, slot):
            return self.noting(slot, "prepares", 2, super().is_prepared(slot))

        def is_committed(self, slot):
            return self.noting(slot, "commits", 3, super().is_committed(slot))

        def noting(self, slot, phase, need, holds):
            if holds:
                self.note(phase, sorted(name for name, got in slot[phase].items() if got == slot["digest"]), need)
            return holds

    assert witnessed_decisions(pbft.cluster(4, server=Replica, checkpoint_every=100)) == {"prepares", "commits"}


def test_quorum_tallies_are_what_the_coordinators_counted():
    class Replica(witness(quorum.Replica)):
        def found(self, name):
            self.note("replies", sorted(self.reads[name]["answers"]), 2)
            super().found(name)

        def finish(self, name):
            if name in self.writes:
                self.note("acks", sorted(self.writes[name]["acks"]), 2)
            super().finish(name)

    assert witnessed_decisions(quorum.cluster(3, server=Replica)) == {"replies", "acks"}


def test_a_replica_that_answers_alone_has_no_tally():
    _, tallies = shown(quorum.sessions.cluster(3, clients=2), 1, quorum.cases.LAGGING_REPLICA, until=400)
    assert tallies == []


def test_the_number_needed_is_left_out_once_a_server_ignores_its_quorum():
    class Hasty(raft.Server):
        def count_votes(self):
            if sum(self.votes.values()) >= 2:
                self.become_leader()

    _, tallies = shown(raft.cluster(5, server=Hasty), 7, [], until=300)
    assert [(len(tally.counted), tally.need) for _, tally in tallies] == [(1, 3), (2, None)]


def test_a_refusal_that_no_rule_explains_gets_no_reason():
    _, tallies = shown(raft.variants.voting(lambda server, candidate, request: False, 3), 7, [], until=400)
    assert sorted([tally for event, tally in tallies if event.node == "n1"][2].refusals) == [
        ("n2", "refused"),
        ("n3", "refused"),
    ]


def test_a_candidate_that_is_refused_from_a_newer_term_has_lost():
    schedule = [at(0, "partition", groups=[["n2"]])]
    schedule += [at(time, "timeout", node="n2", timer="election") for time in (1, 2)]
    schedule += [at(30, "heal"), at(30, "crash", node="n3"), at(40, "timeout", node="n1", timer="election")]
    _, tallies = shown(raft.cluster(3), 1, schedule, until=100)
    event, tally = tallies[-1]
    assert (event.node, tally.status, tally.about, tally.refusals) == (
        "n1",
        "lost",
        "term 1",
        (("n2", "was in term 2"),),
    )


def test_quorums_that_differ_between_phases_are_not_shown_as_one_number():
    system = paxos.cluster(proposers=1, acceptors=5, proposer=FlexibleProposer, promises_needed=4, accepts_needed=2)
    _, tallies = shown(system, 1, [], until=400)
    assert [(len(counted), need) for _, _, counted, need in decisions(tallies)] == [(4, None), (2, None)]


def test_the_lanes_tell_a_split_vote():
    system = raft.cluster(3, clients=0, latency=20, disk=0)
    schedule = [at(10, "timeout", node=server, timer="election") for server in system.servers]
    trace = simulate(system, seed=1, schedule=schedule, until=100)
    declared = wording(trace, system)
    declared.quorums = quorums_of(system, 1)
    marks = pack_lanes(trace, declared)["marks"]
    notes = [" ".join(mark["lines"]) for mark in marks if mark["kind"] == "note" and mark["node"] == "n1"]
    assert notes[-3:] == ["1 vote (n1), needs 2", "no: n2 voted for itself", "no: n3 voted for itself"]
    assert "n1's tally shows “no: n2 voted for itself”" in still(trace, declared).text


def test_a_tally_counts_only_the_votes_that_have_arrived():
    crashes = [at(0, "crash", node=name) for name in ("n3", "n4", "n5")]
    _, tallies = shown(raft.cluster(5, server=raft_nodes.RepliesTwice), 7, crashes, until=300)
    assert [(len(counted), need) for _, _, counted, need in decisions(tallies)] == [(2, None)]

    class CountsRefusals(raft_nodes.RefusesAll):
        def on_vote(self, sender, m):
            super().on_vote(sender, raft.Vote(m.term, True))

    _, tallies = shown(raft.cluster(3, server=CountsRefusals), 7, [], until=300)
    assert decisions(tallies) == [("n1", "votes", ["n1"], None)]


def test_a_refusal_is_not_explained_by_a_vote_that_was_never_sent():
    class BlamesN2(raft.Server):
        def on_request_vote(self, sender, m):
            self.adopt(m.term)
            self.voted_for = "n2"
            self.send(sender, raft.Vote(self.term, False))

    _, tallies = shown(raft.cluster(3, server=BlamesN2), 7, [], until=300)
    assert {refusal.reason for _, tally in tallies for refusal in tally.refusals} == {"refused"}


def test_a_tally_counts_no_copy_that_a_follower_has_never_stored():
    write = [at(300, "request", command="x=1", to="n1")]
    _, tallies = shown(raft.cluster(3, server=raft_nodes.StoresNothing), 7, write, until=400)
    assert decisions(tallies)[1:] == [("n1", "copies", ["n1"], None)]


def test_a_tally_counts_the_promises_that_have_arrived():
    class ListsTheAwaited(paxos.Proposer):
        def ask(self, m):
            self.promises = dict.fromkeys(self.acceptors)
            super().ask(m)

        def on_promise(self, sender, m):
            self.promises.pop(sender, None)

    _, tallies = shown(paxos.cluster(proposers=1, acceptors=3, proposer=ListsTheAwaited), 1, [], until=400)
    assert [len(tally.counted) for _, tally in tallies][:4] == [0, 1, 2, 3]


def test_a_tally_counts_no_prepare_that_has_not_arrived():
    class Presumes(pbft.Replica):
        def is_prepared(self, slot):
            slot["prepares"].update(dict.fromkeys(self.peers, slot["digest"]))
            return super().is_prepared(slot)

    schedule = [at(0, "crash", node="n4"), at(10, "request", command="x=1")]
    _, tallies = shown(pbft.cluster(4, server=Presumes), 1, schedule, until=200)
    assert decisions(tallies)
    assert not any("n4" in tally.counted for _, tally in tallies)


def test_a_tally_counts_no_acknowledgement_that_has_not_arrived():
    class Presumes(quorum.Replica):
        def finish(self, name):
            self.writes[name]["acks"] = [self.id, *self.peers]
            super().finish(name)

    schedule = [at(0, "crash", node="n3"), at(10, "request", command="x=1", to="n1")]
    _, tallies = shown(quorum.cluster(3, server=Presumes), 1, schedule, until=200)
    assert decisions(tallies) == [("n1", "acks", ["n1", "n2"], 2)]
