"""The labs of Raft keep their explanations for a user's code, and leave out what they do not know."""

import re

import pytest

from dslab import Lab, System, at, raft
from dslab.protocols import pbft, ring
from dslab.protocols.raft import cases, variants
from dslab.view import read
from dslab.view.captions import node_wording, wording
from dslab.view.lanes import pack_lanes
from dslab.view.narrate import narrate_with_story
from dslab.view.words import plain_text
from tests.browser.course_labs import course_labs
from tests.truth import raft_nodes as nodes
from tests.truth.attested import changed_by_hiding, play
from tests.truth.raft_nodes import case_of, run_of


def told(run):
    """Return each caption and turning point of a run as one line."""
    says, draft = narrate_with_story(read(run.trace), node_wording(run.system))
    assert draft.error is None
    return "\n".join(plain_text(" / ".join(said)) for said in [*says.values(), *draft.turns.values()])


def late_requests(*targets):
    """Return the lab "One election" after its requests to these servers have been delayed."""
    slow = [at(0, "delay_next", source="n1", target=name, latency=100) for name in targets]
    servers = raft.cluster(3, server=raft.guides.Narrated, clients=0, latency=20, disk=0)
    return play(servers, *slow, seed=3951, until=800)


def test_a_vote_for_an_older_log_is_objected_to():
    story = told(case_of(nodes.VotesForAll, cases.SHORT_LOG))
    assert "n2 votes for n3, whose log is behind" in story
    assert "n3 wins term 2 with 2 of 3 votes" in story


def test_a_vote_is_told_although_the_voter_keeps_no_record():
    story = told(play(raft.cluster(3, server=nodes.ForgetsVote), until=400))
    assert "n1 votes for n3 in term 1 / Its reply grants the vote, but voted_for is None" in story
    assert not re.search("has not voted|without voting", story)


def test_a_vote_that_arrives_twice_counts_once():
    story = told(play(raft.cluster(5, server=nodes.RepliesTwice), until=400))
    assert "with 2 of 5 votes / That is not a majority" in story


def test_a_server_with_its_own_messages_only_records_a_vote():
    story = told(play(System(nodes.OwnMessages, 3), at(10, "timeout", node="n3", timer="silence"), until=100))
    assert "records a vote for" in story
    assert "votes for" not in story


def test_a_timeout_despite_heartbeats_is_not_blamed_on_the_leader():
    story = told(play(raft.cluster(3, server=nodes.KeepsItsTimer), until=600))
    assert re.search(r"latest message arrived \d+ ms ago, yet n\d's timer expired", story)


def test_an_expired_timer_has_its_true_length():
    assert "n3 tries again in term 2 / Its timer expired after 170 ms" in told(late_requests("n2", "n3"))


@pytest.mark.parametrize("targets", [("n2",), ("n2", "n3")])
def test_the_first_election_tells_every_refusal(targets):
    run = late_requests(*targets)
    refusals = [m for m in run.trace.messages if m.type == "Vote" and not m.fields["granted"]]
    assert len(refusals) >= 3
    for refusal in refusals:
        assert f"{refusal.source} refuses to vote for {refusal.target} / It has already voted for" in told(run)


def test_a_log_without_a_commit_index_has_no_claim_about_commitment():
    story = told(play(nodes.OVERWRITTEN, until=100))
    assert "n2 discards x=3 / n1 has x=1 instead." in story
    assert "commit" not in story


def test_a_saved_picture_shows_the_command_of_a_pair():
    picture = Lab(nodes.OVERWRITTEN, until=100, start=50, picture="Cluster")._storyboard().svg
    assert ">x=1<" in picture
    assert "[0, x=1]" not in picture
    assert "never committed" not in picture


@pytest.mark.slow
def test_the_first_election_draws_an_arrow_for_each_refusal():
    lab = dict(course_labs("raft-elect"))["raft-elect"]
    lab.delay(0, by=60, at=160)
    trace = lab.trace()
    refusals = {m.id for m in trace.messages if m.type == "Vote" and not m.fields["granted"] and m.fate == "delivered"}
    marks = pack_lanes(trace, wording(trace, trace.source))["marks"]
    assert len(refusals) == 3
    assert refusals <= {mark["m"] for mark in marks if mark["kind"] == "arrow"}


def test_a_primary_has_no_followers_with_election_timers():
    schedule = at(0, "crash", node="n1"), at(10, "request", command="x=1")
    story = told(play(pbft.cluster(4), *schedule, until=1500))
    assert "n2 starts view 1" in story
    assert not re.search("election timer|following it", story)


# What remains of a sentence when a clause is left out, or what takes its place. Each has been read and is true.
TRUE = [
    r"n\d (is leader|becomes leader|moves to|follows n\d)( (in )?term \d)?",
    r"n\d (starts an election|abandons its election|steps down|votes for n\d|wins without \w=\d"
    r"|gives up: n\d is leader)",
    r"n[12] votes for n3 in term 2|n3's log is at least as up to date as n[12]'s",
    r"n\d is a candidate too|No other running server is leader",
    r"n\d and n\d (are both leaders|both believe they are leader)|Each of them believes that it is (the only )?leader",
    r"(n\d is down|n4 and n5 are unreachable), but n\d is leader and can reach a majority",
    r"Each of the other servers has to find this out too"
    r"|The other servers do not know this yet, and n\d cannot reach n\d",
    r"A heartbeat every 75 ms resets each follower's election timer",
    r"Its latest message has reset the election timer of each server it reaches",
    r"A server may vote for only one candidate per term|n\d had voted for itself in term 1",
    r"It has just received a message from n\d|It learns this from n\d|Its timer expired",
    r"n\d's message carries term \d, which is newer than n\d's own",
    r"n\d (appends entry \d of term \d|applies entry \d|discards x=\d|commits x=\d)",
    r"n\d (commits|treats|learns that) (entry \d|entries \d (and|to) \d)( as committed| is committed| are committed)?",
    r"n\d has (sent its commit index|a different entry at that index|\w=\d instead)",
    r"(\w+ of|All) (three|five) servers holds? (it|entry \d)(, and a majority is enough)?|That is (not )?a majority",
    r"A different entry had already been committed at index \d|No server had committed entry \d before",
    r"Its last entry has a newer term than x=1|Unlike n2, it lacks x=1, but its last entry has a newer term",
    r"Its replica holds y=2, unlike n1's",
    r"It (recovers|keeps) its (term|vote)(, vote)? and (vote|log)( from disk|, but not its store or commit index)",
    # These are about faults and clients.
    r"It recovers term \d from its disk|It starts again with term \d|It keeps only what it had saved to disk",
    r"n\d(, the leader,)? crashes|It loses its timers and everything it has not saved to disk"
    r"|n\d( and n\d)? (is|are) down",
    r"The network is partitioned|Messages between the groups are lost until the network heals"
    r"|Several links lose messages",
    r"(Three|Five) servers start|This is the beginning of the run",
    r"Now c\d waits for the reply|n\d is leader, so it handles the request itself",
    r"n\d believes that n\d handles such requests",
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "make",
    [
        lambda: run_of(raft.Server, 2),
        lambda: case_of(variants.CommitsAnyTerm, cases.FIGURE_8),
        lambda: case_of(variants.LongestLogWins, cases.LONG_LOG),
        lambda: play(raft.cluster(3, server=raft.guides.Narrated), at(300, "request", command="x=1"), until=500),
        lambda: late_requests("n2", "n3"),
        lambda: play(ring.cluster(3), until=200),
    ],
)
def test_a_hidden_attribute_only_drops_clauses(make):
    assert changed_by_hiding(make(), true=TRUE) == []
