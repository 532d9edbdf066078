"""The words that a node class may list in `shown_as`, and the attributes to which each word gives a meaning.

Sentences and views read an attribute as a term, a replicated log or a ballot only where a word of the node's class
names it here. Every other attribute is just a name with a value.
"""

from __future__ import annotations

from functools import cache
from typing import NamedTuple

from .errors import NodeError


class Word(NamedTuple):
    """One way to show a node.

    Attributes:
        means: what a class says about itself with this word.
        attributes: the names that sentences and views then read, with spaces between them; a class may lack some.
            A word without any leaves the node's drawing as it is.
        view: the module in widgets/static/views/ that a lab then has, if there is one.
    """

    means: str
    attributes: str = ""
    view: str | None = None


WORDS = {
    "election": Word("servers elect a leader, as in Raft or Bully, or around a ring",
                     "role leader term epoch votes voted_for successor"),
    "log": Word("a leader replicates its log to a majority, as in Raft",
                "log commit_index last_applied next_index match_index snapshot_index configuration store", "log"),
    "ballots": Word("proposers send numbered ballots to acceptors, as in Paxos",
                    "ballot phase wish value promises accepts chosen promised accepted_ballot accepted_value slots "
                    "executed store", "insets"),
    "agreement": Word("requests are pre-prepared, prepared and committed in views, as in PBFT",
                      "role view primary slots low_mark high_mark last_executed store", "insets"),
    "rounds": Word("servers exchange values in rounds and then decide, as in Ben-Or or the Byzantine generals",
                   "role round step value reports proposals tossed heard decided decision"),
    "quorum": Word("versioned reads and writes wait for a quorum of replicas, as in Dynamo",
                   "versions siblings hints reads writes", "quorum"),
    "crdt": Word("replicas merge the states of a replicated data type", "crdt state value seen issued", "merge"),
    "chain": Word("updates pass from the head to the tail of a chain configured by a master",
                  "role number chain hist acknowledged since silent store", "chain"),
    "primary_backup": Word("a view service appoints a primary and a backup",
                           "role view run tag ready at_work silent store", "pair"),
    "failover": Word('a backup takes over when its "silence" timer expires, as in `failover`', "role orders"),
    "detector": Word("it receives heartbeats and sets `suspect` when its only timer expires", "suspect timeout"),
    "queue": Word("users send a `Request` through a balancer to a server, as in `balancing`", "load"),
    "buckets": Word("a hash table keeps entries [key, value] in a list of buckets", "buckets size", "buckets"),
    "hash_ring": Word("servers and keys have positions on a ring, as in Chord or Kademlia",
                      "bits position tokens metric host copies members epoch keys lookups predecessor successors "
                      "list_length fingers k buckets stored", "ring"),
    "threads": Word("threads take steps on shared memory, one at a time",
                    "program cells locks waiting threads", "strip"),
    "stamps": Word("its messages carry a `stamp` from a logical clock: a number or a vector", "clock", "stamps"),
    "chat": Word("it shows messages with an `author`, a `text` and a `stamp` in a window", "window clock", "chat"),
    "hold_back": Word("a chat peer holds a message back until it has shown the message's causes", "held clock", "chat"),
    "total_order": Word("updates [stamp, sender, text] wait in a queue until every peer has been heard from",
                        "clock queue heard delivered", "queues"),
    "health_checks": Word("a balancer uses the servers that pass its checks, as in `balancing.website`",
                          "load requests used streaks", "queues"),
    "mutex": Word("a server asks all others for a lock, and they may defer their replies, as in `mutual_exclusion`",
                  "clock state mine awaited deferred", "waiting"),
    "snapshot": Word("banks send each other an `amount`, and record their balances and the money in transit",
                     "balance recorded channels waiting checkpoints", "snapshot"),
    "tree": Word("servers in a topology choose parents; the root is its own parent and is done once the tree is "
                 "complete",
                 "parent done"),
    "pings": Word("servers send `Ping`, `Ack` and `PingRequest`, as in SWIM", "suspects waits_for"),
    "shop": Word("it replies from its own replica, asks a majority, or rejects the request, as in `shop`",
                 "asking replied"),
    "client": Word("it sends numbered requests and retries them, as `Client` does", "number command contact"),
    "counter_client": Word("it asks a server to add to its `counter`, as in `lost_requests`", "number command"),
    "caller": Word("it calls a stub, which asks a server to print, as in `rpc`", "number command"),
    "lease": Word("a lock service issues fencing tokens to writers, which send them to storage, as in `leases`",
                  "holder ticket writing"),
    "time_server": Word("it answers a client's `Query` with readings of its clock, as in `ntp`", "clock", "clocks"),
    "chunks": Word("it takes part in record appends to a chunk, as in `gfs`", "primary"),
    "job": Word("it submits a job of map and reduce tasks to a coordinator, as in `mapreduce`", "finished"),
    "shard": Word("a Paxos group locks keys and assigns timestamps to transactions, as in `spanner`",
                  "role highest ledger proposal", "truetime"),
    "znodes": Word("a server keeps a `tree` of nodes and its clients' `sessions`, as in `zookeeper`",
                   "role epoch zxid tree sessions", "znodes"),
    "session": Word("a client has a session at one `server`, and `watches` nodes, as in `zookeeper`",
                    "server state watches holding wakeups timeout_ms session expires_us"),
    "shared_file": Word("it stores or rejects `lines` [client, text, token, stored], as in `zookeeper`", "lines"),
    "broker": Word("it keeps `logs` of entries [epoch, key, value] by partition, as in `kafka`",
                   "role epoch logs leaders epochs in_sync high_water min_in_sync committed lost", "partitions"),
    "producer": Word("it lists what brokers have `acked` as [partition, offset, key, value], as in `kafka`", "acked"),
    "consumer": Word("it reads the partitions that its `group` has `assigned` to it, as in `kafka`",
                     "group assigned positions done database"),
    "program": Word("it is a program in any language, and logs lines as it handles events", "logged", "output"),
    "messages": Word("its messages matter most, so no values are drawn beside it", "sent_messages sent_bytes"),
    "anti_entropy": Word("replicas repair each other's `store`, or spread a rumour, as in `anti_entropy`"),
    "broadcast": Word("it delivers one piece of `news`, as in `broadcast`"),
    "kafka": Word("it is a broker, a producer or a consumer in the `kafka` model"),
    "local_reads": Word("it has `applied` a log to its `values`, as in `local_reads`"),
    "routes": Word("an observer derives its Chord `lookups`, as in `lessons.own_code.chord`", "wrong_hop"),
    "sharded_store": Word("its group `serves` some shards of a `store`, as in `kv_store.shards`"),
    "transfer": Word("its `state` follows the votes on a transfer of money, as in `transfer`"),
    "two_generals": Word("it bases its `decision` on the messages it receives, as in `two_generals`"),
    "two_phase_commit": Word("it saves its `state` in a transaction with a manager, as in `two_phase_commit`"),
    "walkthrough": Word("a Raft server's routine steps belong in the story too, as in `raft.guides.Narrated`"),
    "zab": Word("it is a server, a client or the file in the `zookeeper` model"),
    "observed": Word("its own attributes begin with `self.`, and the others are derived; see `dslab.sim.observer`"),
    "service": Word("programs can reach it from both sides of a partition, like Maelstrom's lin-kv"),
}


@cache
def attributes_of(words: tuple[str, ...]) -> frozenset[str]:
    """The attributes to which these words give a meaning."""
    return frozenset(name for word in words for name in WORDS[word].attributes.split())


@cache
def drawing_words(words: tuple[str, ...]) -> tuple[str, ...]:
    """Returns the words that change how a node and its messages are drawn."""
    return tuple(word for word in words if WORDS[word].attributes)


def topic_words(words: tuple[str, ...]) -> tuple[str, ...]:
    """Returns the words that leave a node's drawing as it is."""
    return tuple(word for word in words if not WORDS[word].attributes)


def check_words(words: object, owner: str) -> None:
    """Refuses the `shown_as` of the class called `owner` unless it is a tuple of known words.

    Raises:
        NodeError: says what to write instead.
    """
    if not isinstance(words, tuple):
        example = (words,) if isinstance(words, str) else ("election", "log")
        raise NodeError(f"{owner}.shown_as must be a tuple of words, such as {example!r}, not {words!r}")
    for word in words:
        if not isinstance(word, str) or word not in WORDS:
            raise NodeError(f"{owner}.shown_as contains the unknown word {word!r}; remove it or choose from "
                            f"{', '.join(WORDS)}")
