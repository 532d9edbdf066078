"""A caption uses the words and numbers of the system that runs, not those of Raft."""

import re

from dslab import simulate
from dslab.protocols import bully, hash_table, quorum, raft
from dslab.protocols.identifiers import identifier
from dslab.sim.case import at
from dslab.view import narrate, read
from dslab.view.words import number_word, plain_text
from tests.fixtures import bully_cases


def told(system, schedule=(), seed=1, until=600):
    said = narrate(read(simulate(system, seed=seed, schedule=schedule, until=until)))
    return "\n".join(plain_text(" | ".join(caption)) for caption in said.values())


def test_an_epoch_is_not_called_a_term():
    case = bully_cases.SLOW_ANSWER
    text = told(bully.epochs.cluster(5, clients=2), case.schedule, case.seed)
    assert "epoch 2" in text and not re.search("term|configuration|Nothing has happened", text)


def test_a_store_without_a_leader_does_not_miss_one():
    case = quorum.cases.UNKNOWN_WRITE
    text = told(quorum.cluster(3, clients=3, tries=1), case.schedule, case.seed)
    assert "n1 cannot serve c1's request | Too few replicas" in text and "lead" not in text


def test_a_winner_has_the_votes_that_it_counted():
    class Modest(raft.Server):
        quorum = 2

    assert "with 2 of 5 votes | That is not a majority" in told(raft.cluster(5, server=Modest))


def test_a_hash_table_names_buckets_and_counts_the_keys_that_move():
    commands = [*(f"{key}=1" for key in "abcdefghi"), "-a"]
    text = told(hash_table.cluster(), [at(10, "request", command=command) for command in commands])
    hashes = [identifier(key, hash_table.BITS) for key in "abcdefgh"]
    moved = number_word(sum(value % 4 != value % 8 for value in hashes))
    assert f"n1 puts a=1 into bucket {hashes[0] % 4} | The table has one key in four buckets." in text
    assert f"from 4 to 8 buckets | It has to move {moved} keys out of eight" in text
    assert f"n1 deletes a from bucket {hashes[0] % 8}" in text
