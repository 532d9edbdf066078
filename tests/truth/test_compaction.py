"""The sentences on Raft's snapshots and membership changes say nothing false when a server lacks an attribute."""

import re

import pytest

from dslab import at, raft
from dslab.protocols.raft import (
    membership,
    membership_cases,
    membership_variants,
    practice,
    practice_cases,
    snapshots,
    snapshots_cases,
    snapshots_variants,
)
from tests.truth.attested import changed_by_hiding, play
from tests.truth.test_raft_words import TRUE, told

TRUE_OF_SNAPSHOTS = [
    r"n\d installs n\d's snapshot up to entry 4|Its log has no entries after the snapshot",
    r"It loads its snapshot of entries 1 to 4",
    r"It (recovers|starts again with) term 1 and (a snapshot|five entries)( from its disk)?",
    r"It recovers its (term|vote for n1|term and vote for n1) from disk",
    r"It has just heard from n\d, which has committed entry \d",
    r"All three servers hold it, so every later leader must keep it",
    r"n1 votes for n2 in term 2|n1 is still leader in term 1, but it cannot reach any other server",
    r"The link from n\d to \w\d is (cut|slow)|All cut links are restored, but n3 is down",
]
TRUE_OF_MEMBERSHIP = [
    r"n1 appends new at index 3|It is safe only once a majority of the five servers hold it",
    r"Committing it takes majorities of both the old and the new servers",
    r"(One of|Two of|All) three voters holds? (it|entry 2)",
    r"Committing this empty entry tells a new leader what is committed",
    r"n3 is still leader in term 1, but it can reach only n4 and n5|But it cannot reach a majority",
    r"n3 has not heard (from n1 since n1 won|of the other leader yet)|n1 wins without the new membership",
]


def staged(cluster, case, **options):
    system = cluster(case.nodes, clients=case.clients, **options)
    return play(system, *case.schedule, seed=case.seed, until=min(case.until, 900))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "case"),
    [
        *((practice.Installed, case) for case in practice_cases.SNAPSHOTS),
        (snapshots.Server, snapshots_cases.ASKED_TWICE),
        (snapshots.Server, snapshots_cases.BETWEEN_TWO_WRITES),
        (snapshots_variants.TrimsAfterwards, snapshots_cases.BETWEEN_TWO_WRITES),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_on_snapshots_false(server, case):
    run = staged(snapshots.cluster, case, server=server)
    assert changed_by_hiding(run, [*TRUE, *TRUE_OF_SNAPSHOTS]) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "case"),
    [
        (membership.Server, membership_cases.GROWS),
        (membership.Server, membership_cases.TWO_MAJORITIES),
        (membership_variants.SwitchesAtOnce, membership_cases.TWO_MAJORITIES),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_on_membership_false(server, case):
    changed = changed_by_hiding(staged(membership.cluster, case, server=server), [*TRUE, *TRUE_OF_MEMBERSHIP])
    # Without `configuration`, every server is a voter, as in plain Raft. No other attribute tells who is a member.
    assert [text for text in changed if not text.startswith("without configuration:")] == []


def test_a_snapshot_without_an_index_is_not_told_as_a_loss_of_entries():
    class HidesIndex(snapshots.Server):
        shows = raft.Server.shows

    story = told(staged(snapshots.cluster, snapshots_cases.BETWEEN_TWO_WRITES, server=HidesIndex))
    assert "n1 commits entry 5" in story
    assert not re.search("discards|violates|mismatch|without its log", story)


def test_a_follower_that_deletes_its_committed_log_is_still_objected_to():
    class Deletes(raft.Server):
        def on_append_entries(self, sender, m):
            super().on_append_entries(sender, m)
            if self.commit_index:
                self.log = []

    run = play(raft.cluster(3, server=Deletes), at(300, "request", command="x=1"), until=600)
    assert "That violates safety: x=1 had been committed" in told(run)
