"""The stories of consensus protocols tell their lessons, and the oracle catches false situations."""

import pytest

from dslab import Lab, Node, System, at
from dslab.lessons.raft.own_raft import N5_RETURNS
from dslab.protocols import (
    bully,
    generals,
    local_reads,
    multi_paxos,
    paxos,
    pbft,
    raft,
    ring,
    transfer,
    two_generals,
    two_phase_commit,
)

from .situations import false_situations
from .stories import story_lines
from .sweep import judge
from .truth import Truth

TWO_SIDES = [
    at(400, "partition", groups=[["n1", "n2"]]),
    at(900, "request", command="x=1", to="n4", client="c1"),
    at(1_100, "request", command="x=2", to="n1", client="c2"),
    at(1_900, "heal"),
]
# A system, its schedule and its end, what its story says, and situations that are false at the end.
RUNS = {
    "two sides": (
        raft.cluster(5, clients=2),
        TWO_SIDES,
        2_600,
        ["n1 appends x=2, but has no majority", "n1 believes it is still leader", "discards x=2", "commits x=2"],
        ["n1 is leader.", "There is no leader.", "n4 is leader, and x=2 from an earlier term is not committed yet."],
    ),
    "no majority": (
        raft.cluster(5),
        [at(400, "crash", node=name) for name in ("n2", "n3", "n4")],
        500,
        ["3 of 5 servers are down, so n1 cannot reach a majority."],
        [
            "4 of 5 servers are down, so n1 cannot reach a majority.",
            "3 of 5 servers are down, but n1 is leader and can reach a majority.",
        ],
    ),
    "lossy link": (
        raft.cluster(3),
        [at(400, "link", source="n2", target="n1", loss=1)],
        450,
        ["n1 is leader."],
        ["n1 is leader and can reach all the others."],
    ),
    "gap": (
        multi_paxos.cluster(3, clients=3),
        multi_paxos.cases.HOLE.schedule,
        400,
        ["does not execute the command yet"],
        [],
    ),
    "overlapping read": (
        local_reads.cluster(3, latency=10),
        [
            at(0, "link", source="n1", target="*", latency=100),
            at(10, "request", command="x=1", to="n1", client="c1"),
            at(30, "request", command="x", to="n3", client="c2"),
        ],
        100,
        ["Linearizability allows it"],
        [],
    ),
    "deceived replica": (
        pbft.cluster(4, clients=2),
        pbft.cases.HALF_AND_HALF.schedule,
        250,
        ["The primary n1 sent", "for sequence number 1 from only 2 of 4", "n4 has fallen behind"],
        ["n3 has fallen behind, but is the only one asking for a new view."],
    ),
    "stuck change": (
        raft.membership.cluster(5),
        raft.membership_cases.TWO_MAJORITIES.schedule,
        300,
        ["n3 switches to a joint configuration", "n3's membership change lacks a majority of the old members."],
        [
            "n1's membership change lacks a majority of the old members.",
            "n3 and n1 are both leaders, each counting a majority of a different configuration.",
        ],
    ),
    "recognised retry": (
        raft.snapshots.cluster(3, clients=4),
        raft.snapshots_cases.ASKED_TWICE.schedule,
        500,
        ["It loads its snapshot", "n2 recognises c1's retry"],
        [],
    ),
    "late snapshot": (
        raft.snapshots.cluster(3, clients=4),
        raft.practice_cases.LATE_SNAPSHOT.schedule,
        500,
        ["ending at entry 4 / It has already applied the entries up to 5. n3 keeps its log up to y=1."],
        [],
    ),
    "late accept": (paxos.cases.stage(), paxos.cases.LATE_ACCEPT.schedule, 300, ["a2 rejects p1's v"], []),
    "adopted value": (
        paxos.cases.stage(),
        paxos.cases.OWN_MIND.schedule,
        300,
        ["v was accepted by a1 and a2, which form a majority.", "p2 wanted w, but v is chosen", "so p2 proposed v"],
        ["A majority has accepted w."],
    ),
    "ignored report": (
        paxos.cases.stage(proposer=paxos.variants.OwnValueProposer),
        paxos.cases.OWN_MIND.schedule,
        300,
        [
            "a3 receives p2's Accept / p2 proposed w even though a2's promise reported v.",
            "w was accepted by a2 and a3, which form a majority.",
        ],
        ["A majority has accepted v, the only value chosen."],
    ),
    "overtaken accept": (
        paxos.cases.stage(),
        [*paxos.cases.OWN_MIND.schedule, at(25, "link", source="p1", target="a2", latency=85)],
        300,
        ["p2 learns that w is chosen / a2 rejected p1's v because it had already promised ballot 1.p2."],
        ["A majority has accepted v."],
    ),
    "replaced primary": (
        pbft.cluster(5, clients=2),
        pbft.cases.ONE_MORE_NODE.schedule,
        400,
        ["All correct replicas execute", "n1's lie left #1 without a quorum, so n2 took over and made it a no-op."],
        ["No correct replica has executed a request."],
    ),
    "split vote": (
        raft.cluster(3, latency=20, disk=0),
        [at(10, "timeout", node=name, timer="election") for name in ("n1", "n2", "n3")],
        600,
        ["The votes in term 1 were split"],
        ["There is no leader."],
    ),
    "broken ring": (
        ring.cluster(4),
        [at(1, "crash", node="n3")],
        200,
        ["n3 is down, so no message can get round the ring."],
        ["n2 is down, so no message can get round the ring."],
    ),
    "two bullies": (
        bully.cluster(3, starters=("n1", "n3")),
        [at(0, "partition", groups=[["n3"]])],
        500,
        ["no higher-ranked server has replied", "n2 and n3 both believe they are leader."],
        ["n3 is leader, and all running servers know it."],
    ),
    "duel": (
        paxos.cases.stage(),
        paxos.cases.duel(4).schedule,
        100,
        ["p1 and p2 keep outbidding each other"],
        ["A majority has accepted v.", "p1 and a1 keep outbidding each other, so nothing is chosen."],
    ),
    "small quorums": (
        pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2),
        pbft.cases.ONE_MORE_NODE.schedule,
        100,
        ["n1 is Byzantine.", "executed different requests at sequence number 1.", "share only the Byzantine n1."],
        ["Correct replicas agree on what they have executed.", "n2 is Byzantine."],
    ),
    "lying lieutenant": (
        generals.cluster(3),
        generals.cases.THREE_LIEUTENANT.schedule,
        100,
        ["n3 should have sent attack"],
        ["All correct running servers have decided attack."],
    ),
    "blocked transfer": (
        transfer.bank(),
        [at(35, "crash", node="n1")],
        200,
        ["wait for the decision, but n1 is down"],
        ["All participants have aborted.", "n2 has committed, but n3 has aborted."],
    ),
    "silent database": (
        two_phase_commit.cluster(),
        [at(0, "cut", source="rm1", target="tm")],
        2_000,
        ["tm aborts the transaction", "All participants have aborted."],
        ["All participants have committed."],
    ),
    "lost acknowledgement": (
        two_generals.cluster(),
        [at(0, "cut", source="n2", target="n1")],
        500,
        ["have reached different decisions"],
        ["The two generals have reached the same decision."],
    ),
}


@pytest.mark.parametrize("name", RUNS)
def test_story_tells_the_lesson_and_planted_situations_are_caught(name):
    system, schedule, until, told, planted = RUNS[name]
    lab = Lab(system, seed=7, schedule=schedule, until=until)
    branch = lab._tree[lab.branch]
    story = "\n".join(story_lines(lab, branch))
    assert [words for words in told if words not in story] == [], story
    assert [text for kind, text in judge(name, lab, branch, weak=True) if kind == "false claim"] == []
    truth = Truth(lab.trace())
    list(truth.follow())
    for sentence in planted:
        assert list(false_situations(truth, sentence)) == [f"untrue: {sentence}"]


@pytest.mark.parametrize(
    "words",
    [
        "election log",
        "election",
        "ballots",
        "agreement",
        "rounds",
        "local_reads",
        "sharded_store",
        "transfer",
        "two_phase_commit",
        "two_generals",
    ],
)
def test_half_written_class_has_a_story(words):
    class Odd(Node):
        shown_as = tuple(words.split())

        def on_start(self):
            self._values = [None, 3, "text", [1], {"key": [2]}]
            self.set_timer("change", after=1)

        def on_change_timeout(self):
            self.role, value = "leader" if self.id == "n1" else "follower", self._values.pop()
            self.log = self.commit_index = self.slots = self.chosen = self.decision = self.heard = value
            self.state = self.applied = self.serves = self.store = self.last_applied = self.last_executed = value
            if self._values:
                self.set_timer("change", after=1)

    lab = Lab(System({"n1": Odd, "n2": Odd}), until=10)
    assert list(story_lines(lab, lab._tree[lab.branch]))


def test_the_first_ballot_is_a_headline_and_not_the_reason_why_nothing_is_chosen():
    lab = Lab(paxos.cases.stage(proposers=1), schedule=paxos.cases.CALM.schedule[:1], until=100)
    [start] = [turn for turn in lab.branches[0]["story"]["turns"] if "starts ballot" in turn["headline"]]
    assert start["major"]


@pytest.mark.parametrize(("server", "waits"), [(raft.Server, True), (raft.variants.CommitsAnyTerm, False)])
def test_only_a_leader_that_follows_the_commit_rule_is_said_to_wait_for_its_own_term(server, waits):
    schedule = [*N5_RETURNS, at(352, "crash", node="n1")]
    lab = Lab(raft.cluster(5, server=server, clients=2), schedule=schedule, start=352, until=600)
    reasons = [turn["reason"] for turn in lab.branches[0]["story"]["turns"]]
    assert any("only counts copies of current-term entries" in reason for reason in reasons) == waits
