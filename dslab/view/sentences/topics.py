"""Chooses the tellers of a run by the words that its classes declare in `shown_as`."""

from .agreement import Agreement, Orders
from .ballots import Ballots
from .broadcasts import Broadcasts
from .brokers import Brokers
from .calls import Calls
from .chains import Chains
from .chats import Chats
from .clients import Clients
from .counters import Counters
from .elections import Elections
from .ensembles import Ensembles
from .graphs import Graphs, Trees
from .groups import Groups
from .health_checks import HealthChecks
from .job_stories import Appends, Tasks
from .jobs import Jobs
from .leaders import Leaders
from .leases import Epochs, Leases
from .local_reads import LocalReads
from .lock_holders import LockHolders
from .log_turns import LogTurns
from .lookups import Lookups
from .merges import Merges
from .pings import Pings
from .programs import Programs
from .queues import Queues
from .quorums import Quorums
from .repairs import Repairs
from .replication import Replication
from .ring_surveys import Placements, Successors
from .rounds import Rounds
from .routes import Routes
from .shards import Shards
from .shops import Shops
from .slot_turns import SlotTurns
from .snapshots import Snapshots
from .tables import Tables
from .takeovers import Detectors, Takeovers
from .teller import Facts, Teller
from .times import Times
from .transactions import Transactions
from .transfers import Transfers
from .two_generals import TwoGenerals
from .vectors import Vectors
from .view_changes import ViewChanges
from .waits import Mutexes, TotalOrders
from .walkthrough import Walkthrough

# The order matters where a run has several topics, because the first answer counts.
TOPICS: dict[type[Teller], set[str]] = {
    Counters: {"counter_client"},
    Calls: {"caller"},
    Shards: {"shard"},
    Leases: {"lease"},
    LockHolders: {"zab"},
    Ensembles: {"zab"},
    Times: {"time_server"},
    Jobs: {"chunks", "job"},
    Appends: {"chunks"},
    Tasks: {"job"},
    Brokers: {"kafka"},
    Clients: {"client"},
    Programs: {"program"},
    Takeovers: {"failover"},
    Detectors: {"detector"},
    Queues: {"queue"},
    HealthChecks: {"health_checks"},
    Repairs: {"anti_entropy"},
    Transfers: {"transfer"},
    Transactions: {"two_phase_commit"},
    Broadcasts: {"broadcast"},
    TwoGenerals: {"two_generals"},
    LocalReads: {"local_reads"},
    Groups: {"sharded_store"},
    Placements: {"hash_ring"},
    Successors: {"hash_ring"},
    Routes: {"routes"},
    Lookups: {"hash_ring"},
    Tables: {"buckets"},
    Trees: {"tree"},
    Pings: {"pings"},
    Chains: {"chain", "primary_backup"},
    Epochs: {"election"},
    Leaders: {"election"},
    LogTurns: {"log"},
    Walkthrough: {"walkthrough"},
    ViewChanges: {"agreement"},
    Elections: {"election", "primary_backup"},
    Shops: {"shop"},
    Replication: {"log"},
    Agreement: {"agreement"},
    Orders: {"agreement"},
    Quorums: {"quorum"},
    Merges: {"crdt"},
    Ballots: {"ballots"},
    SlotTurns: {"ballots"},
    Rounds: {"rounds"},
    Snapshots: {"snapshot"},
    Vectors: {"stamps", "hold_back"},
    Chats: {"chat"},
    TotalOrders: {"total_order"},
    Mutexes: {"mutex"},
}


def tellers_for(facts: Facts) -> list[Teller]:
    """Makes a teller for each topic that a node declares, and a last one for the faults of a topology."""
    trace = facts.reading.trace
    all_declared = {word for declared in trace.shown_as.values() for word in declared}
    if "zab" in all_declared:
        all_declared.discard("log")  # ZAB's log is drawn like Raft's, but follows other rules
    tellers = []
    for topic, words in TOPICS.items():
        if not words.isdisjoint(all_declared):
            nodes = [node for node, declared in trace.shown_as.items() if not words.isdisjoint(declared)]
            tellers.append(topic(facts, nodes))
    if trace.topology:
        tellers.append(Graphs(facts, trace.servers))
    return tellers
