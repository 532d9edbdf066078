"""The tellers of the storage workshops and of Multi-Paxos say nothing false when a node lacks an attribute.

They attest nothing, so a user's node gets the bare facts from them.
"""

import pytest

from dslab import at
from dslab.protocols import chain, chord, crdt, hash_table, kademlia, multi_paxos, primary_backup, spanner
from dslab.protocols.anti_entropy import delete_steps, merkle_steps, rumour_steps
from dslab.protocols.kv_store import shards
from tests.truth.attested import changed_by_hiding, play


class Telling(rumour_steps.Peer):
    def each_round(self):
        if self.knows and self.useless < self.k:
            self.send(self.random.choice(self.peers), rumour_steps.News())

    def on_news(self, sender, m):
        self.send(sender, rumour_steps.Answer(self.knows))
        self.knows = True

    def on_answer(self, sender, m):
        self.useless = self.useless + 1 if m.knew else 0


def staged(system, case, until=None):
    return play(system, *case.schedule, until=until or case.until)


def writes(ms, command="x=1", to="n1"):
    return at(ms, "request", command=command, to=to)


def with_crash(system, node, until):
    return play(system, writes(200), at(300, "crash", node=node), writes(310, "x=2"), writes(320, "x"), until=until)


RUNS = {
    "multi-paxos": lambda: staged(multi_paxos.cluster(3, clients=3), multi_paxos.cases.HOLE, 500),
    "spanner": lambda: play(
        spanner.database(), *spanner.questions.HASTY_PARTY, *spanner.questions.BOTH_KEYS, until=700
    ),
    "counter": lambda: staged(crdt.steps.counted(2, clients=2), crdt.cases.TWO_COUNT, 400),
    "set": lambda: staged(crdt.steps.or_set(2, clients=2), crdt.cases.ADDED_AGAIN, 400),
    "merkle": lambda: staged(merkle_steps.compared(2, clients=2), merkle_steps.SEVERAL, 700),
    "tombstones": lambda: play(delete_steps.ready(), writes(10), writes(300, "delete x"), until=800),
    "rumour": lambda: play(rumour_steps.peers(Telling, 5), until=600),
    "table": lambda: play(hash_table.cluster(), *(writes(30 * n, f"k{n}=1") for n in range(1, 9)), until=400),
    "chain": lambda: with_crash(chain.cluster(3), "n3", 900),
    "primary and backup": lambda: with_crash(primary_backup.cluster(3), "n2", 900),
    "shards": lambda: play(shards.two_groups(), writes(400, to=None), until=700),
    "lookup": lambda: staged(chord.steps.routed(10, period=500), chord.steps.FAR, 300),
    "join": lambda: play(
        chord.steps.stabilized(6), at(100, "join", node="n6", to="n3"), at(600, "crash", node="n1"), until=1_300
    ),
    "kademlia": lambda: play(kademlia.cluster(6, bits=8), writes(50), writes(200, "x", "n4"), until=400),
}
GENERAL = [r"Now c\d waits for the reply|This is the beginning of the run|c\d asks n\d to run .*"]
MERGES = [r"n\d receives \w+ from \w+|n\d sends n\d its state .*|Not every replica has all updates"]
LOOKUPS = [r"It uses its own table|n\d suggested it|n\d believes that n\d+ owns key \d+"]
TRUE_WITH_LESS = {
    "multi-paxos": [
        r"n\d (becomes leader|starts an election|crashes|is down)|Three servers start",
        r"(n1 is down, and )?n\d is leader( with ballot 1\.n1|, and all running servers know it|, so it handles .*)?",
        r"No other running server is leader|A heartbeat every 75 ms resets each follower's election timer",
        r"The other servers are not told|They simply stop hearing from it|It loses its timers and .*",
        r"n\d has (one promise|two promises) for ballot \d\.n\d|It has started a new ballot and counts its own promise",
        r"(The link|Links) from n1 to .* (is|are) cut",
    ],
    "spanner": [r"eu1's clock is 80 ms ahead"],
    "counter": MERGES,
    "set": MERGES,
    "chain": [
        r"It (puts the updates in order and passes them on|passes the update on to the next server)",
        r"It passes the update down the chain and leaves the reply to the tail",
        r"n\d learns that update \d reached the tail|It never has to send this update again",
    ],
    "primary and backup": [
        r"The view service hears that n\d is alive|It resets its count of how long n\d has been silent",
        r"n\d becomes primary|Each of the other servers has to find this out too",
    ],
    "lookup": [*LOOKUPS, r"The distance to the key falls from \d+ to \d+"],
    "join": [
        *LOOKUPS,
        r"Every running server has the correct successor|n\d updates its successor list|The list is now .*",
        r"In fact, n6 is the first running server at or after position 60",
        r"n5 has notified n6, which had no predecessor|n6 claims the keys after n5's position, up to its own",
    ],
    "kademlia": [
        *LOOKUPS,
        r"Lookup done: n2 owns key 114|Its XOR distance to the key is 47, and no running server is nearer",
        r"Key 114 is available on n2, n3, n4 and n6",
    ],
}


@pytest.mark.slow
@pytest.mark.parametrize("name", RUNS)
def test_a_hidden_attribute_makes_no_sentence_false(name):
    assert changed_by_hiding(RUNS[name](), [*GENERAL, *TRUE_WITH_LESS.get(name, ())]) == []
