"""The `shown_as` of a stored trace whose file does not name it.

Such a file is recognised by the whole `shows` of one of the course's classes, in its order. The tables are part of
schema 1 and need no new rows: `Trace.to_json` writes the words out wherever they would give other ones.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

# What `shows` begins with, since variants add to it; the first row that fits counts.
IMPLIED = {
    "role term voted_for votes log commit_index last_applied next_index match_index leader store": "election log",
    "role leader ballot slots promises accepts executed ran store": "election ballots",
    "role heard leader": "election rounds",
    "role leader": "election",
    "epoch written": "election",
    "number successor marked role leader": "election",
    "ballot phase wish value promises accepts chosen": "ballots",
    "promised accepted_ballot accepted_value": "ballots",
    "chosen": "ballots",
    "role view primary slots low_mark high_mark last_executed store replies": "agreement",
    "round step value reports proposals tossed decided": "rounds",
    "role order heard decision": "rounds",
    "versions reads writes": "quorum",
    "siblings reads writes": "quorum",
    "crdt state value seen issued": "crdt",
    "number chain silent": "chain",
    "role number chain hist acknowledged since store": "chain",
    "view at_work silent": "primary_backup",
    "role view store run tag ready": "primary_backup",
    "position bits metric predecessor successors list_length fingers keys lookups": "hash_ring",
    "position bits metric k buckets keys lookups": "hash_ring",
    "tokens bits metric host copies members epoch keys got": "hash_ring",
    "bits tokens host copies keys table placed": "hash_ring",
    "number command contact": "client",
    "store sent_messages sent_bytes": "messages",
    "store hot sent_rumours": "messages",
    "heard said": "messages",
    "buckets size": "buckets",
    "applied values": "messages",
    "state": "messages",
}
# A system's title: the word of its servers, and what each of its classes shows at least.
IMPLIED_TOPICS = {
    "anti-entropy": ("anti_entropy", ["store"]),
    "deletes": ("anti_entropy", ["store reads newest"]),
    "rumour": ("anti_entropy", ["knows useless"]),
    "broadcast": ("broadcast", ["news"]),
    "fast reads": ("local_reads", ["applied values"]),
    "two groups": ("sharded_store", ["role serves store"]),
    "transfer": ("transfer", ["state", "state balance"]),
    "two generals": ("two_generals", ["missing decision"]),
    "two-phase commit": ("two_phase_commit", ["state", "state prepared"]),
}
SERVICES = ("lin-kv", "seq-kv", "lww-kv", "lin-tso")


def implied_words(shows: Iterable[str]) -> tuple[str, ...]:
    """The words of a node that records these attributes when it starts; none if no class of the course does."""
    names = " ".join(shows) + " "
    return next((tuple(words.split()) for start, words in IMPLIED.items() if names.startswith(start + " ")), ())


def implied_topics(title: str, shows: Mapping[str, list[str]]) -> dict[str, tuple[str, ...]]:
    """Returns the `topic_words` of each server that has any, for a file that does not name them.

    Args:
        title: the system's name. It counts only if the servers have all the classes of that system, and no other.
        shows: what each server records when it starts.
    """
    if title in IMPLIED_TOPICS:
        word, classes = IMPLIED_TOPICS[title]
        if {_closest_class(names, classes) for names in shows.values() if names} == set(classes):
            return dict.fromkeys(shows, (word,))
    return {server: ("service",) for server in shows if server in SERVICES}


def _closest_class(names: list[str], classes: list[str]) -> str | None:
    fitting = [attributes for attributes in classes if set(attributes.split()) <= set(names)]
    return max(fitting, key=len, default=None)
