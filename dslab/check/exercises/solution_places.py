"""Where the solution of each exercise ships. An answer that runs the solution of its own exercise earns nothing.

It loses its points when that solution runs during a check, even under another name. Importing it costs nothing, and
neither does a call at the top level of the answer cell, which the grader skips. The detection runs in the answer's
process, so an answer can disable it.

A place is "module:name": a function, method or property, or a field of one named tuple or of all of its class. Name
what does a whole task, and leave out small helpers and whatever the task offers. `build --check` proves each place.
"""

from __future__ import annotations


def _in(module: str, names: str, of: str = "") -> tuple[str, ...]:
    return tuple(f"{module}:{of}{'.' * bool(of)}{name}" for name in names.split())


def _protocol(module: str, names: str, of: str = "") -> tuple[str, ...]:
    return _in(f"dslab.protocols.{module}", names, of)


_KAZOO = _in("kazoo.recipe.lock", "Lock.acquire Semaphore.acquire")
_CHECKER = _in("dslab.check.consistency.history", "check_history")
_METHODS, _OWN_RAFT = "dslab.lessons.raft.raft_methods", "dslab.lessons.raft.own_raft"
_RECIPES, _PUZZLES = "dslab.lessons.zookeeper.recipes", "dslab.lessons.histories.puzzles"

_IN_PROTOCOLS: dict[str, tuple[str, ...]] = {
    # the sections
    "start-echo": _protocol("echo", "Server.echo"),
    "cut-messages": _in("dslab.lessons.sockets.counter", "split_lines"),
    "remember-replies": _protocol("lost_requests.theory", "Deduplicating.on_request"),
    "number-messages": _protocol("chat.protocol", "after_writing after_receiving", "ByNumber"),
    "pass-it-on": _protocol("broadcast.theory", "Eager.on_news"),
    "write-a-stub": _protocol("rpc.protocol", "on_call on_wake_timeout on_reply", "ReadyStub"),
    "bound-the-clock": _protocol("ntp.theory", "on_reply interval", "Bounding"),
    "ring-pass": _protocol("ring.protocol", "Server.pass_on"),
    "ring-property": _in("dslab.lessons.own_code.ring_property", "has_two_leaders"),
    "ring-server": _protocol("ring.protocol", "on_election win on_elected", "Server"),
    "paxos-value": _protocol("paxos.protocol", "Proposer.pick"),
    "paxos-property": _in("dslab.lessons.own_code.paxos_property", "_has_two_chosen"),
    "paxos-acceptor": _protocol("paxos.protocol", "on_prepare on_accept", "Acceptor"),
    "paxos-proposer": _protocol("paxos.protocol", "on_propose_timeout on_promise on_accepted", "Proposer"),
    "raft-vote": (_in(_METHODS, "grant_vote") + _in(_OWN_RAFT, "ready_vote")
                  + _protocol("raft.protocol", "grants on_request_vote", "Server")),
    "raft-commit": (_in(_METHODS, "new_commit_index") + _in(_OWN_RAFT, "ready_commit")
                    + _protocol("raft.protocol", "Server.committable")
                    + _protocol("raft.membership", "Server.committable")),
    "byzantine-quorum": _protocol("pbft.protocol", "byzantine_quorum"),
    "stable-updates": _protocol("total_order.protocol", "Server.stable"),
    "history-puzzles": _in(_PUZZLES, "answer order bad", "Puzzle") + _CHECKER,
    "defer-a-reply": _protocol("mutual_exclusion.protocol", "Server.should_defer"),
    "quorum-read": _protocol("quorum.protocol", "Replica.newest"),
    "siblings": _protocol("dynamo.protocol", "Replica.merged"),
    "ring-owner": (_protocol("consistent_hashing.placement", "owner first_at after unwrapped")
                   + _protocol("consistent_hashing.placement_steps", "clockwise")),
    "chord-lookup": (_protocol("chord.ring", "find_closer closest_preceding_node", "Ring")
                     + _protocol("chord.lookup", "on_find_successor find_successor give_up_on", "Router")),
    "commit-or-abort": _protocol("transfer.protocol", "on_start on_wait_timeout inquire on_prepare on_decision",
                                 "Patient"),
    "commit-wait": _protocol("spanner.protocol", "choose_timestamp on_decided on_wait_timeout", "Server"),
    "failover-property": _in("dslab.lessons.own_code.failover_property", "lost_order"),
    "failover-server": (_protocol("failover.synchronous", "on_client_request on_stored", "WaitingPrimary")
                        + _protocol("failover.synchronous", "AcknowledgingBackup.on_copy")),
    "refuse-late-writes": _protocol("leases.theory", "Fenced.accepts"),
    "finish-the-job": _protocol("mapreduce.protocol", "on_idle on_done on_missing", "Scheduler"),
    "check-token": _in("dslab.services.tokens.checks", "verify"),
    "token-for-code": _in("dslab.services.oauth.client", "login_address get_tokens", "Server"),
    "protect-the-code": _in("dslab.services.oauth.logins", "login callback logout", "Logins"),
    "zk-lock": _in(_RECIPES, "simple_lock polling_lock library_lock") + _KAZOO,
    "zk-queue": _in(_RECIPES, "wait_for_turn library_lock") + _KAZOO,
    # the workshops
    "pick-a-server": _protocol("balancing.policies", "better_of_two"),
    "bound-the-load": _protocol("balancing.policies", "first_with_room"),
    "keep-serving": _protocol("balancing.health", "fail_open"),
    "raft-majority": (_in(_METHODS, "majority") + _protocol("raft.protocol", "Server.quorum")
                      + _protocol("raft.steps", "Skeleton.quorum")),
    "steps-election": (_protocol("raft.protocol", "on_election_timeout on_request_vote on_vote", "Server")
                       + _protocol("raft.steps", "Elected.follows")),
    "steps-replication": (_protocol("raft.steps", "on_client_request replicate append on_appended", "Replicated")
                          + _protocol("raft.protocol", "on_client_request replicate append on_appended", "Server")),
    "steps-commitment": _protocol("raft.steps", "known_committed answer", "Committed"),
    "steps-restart": _protocol("raft.steps", "on_start run", "Restarted"),
    "repair-the-chain": _protocol("chain.protocol", "Server.again"),
    "choose-the-primary": _protocol("primary_backup.protocol", "ViewService.next_view"),
    "chord-closest": _protocol("chord.ring", "Ring.closest_preceding_node"),
    "chord-stabilize": _protocol("chord.ring", "reconcile notify", "Ring"),
    "find-the-missing-check": _protocol("chord.failures", "on_check_predecessor_timeout on_pong", "FailureDetector"),
    "nearest-nodes": _protocol("kademlia.protocol", "Server.go_on"),
    "vector-clock": _protocol("vector_clocks.protocol", "Peer.ticked earlier"),
    "hold-back": _protocol("causal_delivery.protocol", "Peer.ready"),
    "take-a-snapshot": _protocol("chandy_lamport.protocol", "on_marker on_transfer records_link", "Server"),
    "crdt-counter": _protocol("crdt.counters", "GCounter.inc GCounter.merge GCounter.value largest"),
    "or-set": (_protocol("crdt.sets", "add remove merge value", "ORSet")
               + _protocol("crdt.sets", "add remove merge value", "OptimisedORSet")),
    "share-the-stock": _protocol("crdt.counters", "BoundedCounter.left"),
    "merge-the-text": _protocol("crdt.sequence", "RGA.shown"),
    "phi-timeout": _protocol("phi_accrual.protocol", "timeout crossing"),
    "ask-helpers": _protocol("swim.protocol", "on_ping_timeout on_ping_request on_ack", "Server"),
    "follow-the-majority": _protocol("generals.protocol", "General.majority"),
    "fill-the-gap": _protocol("multi_paxos.protocol", "lead begun", "Server"),
    "quorum-write": _protocol("quorum.protocol", "new_version keep is_stored", "Replica"),
    "quorum-repair": _protocol("quorum.abd", "Server.found"),
    "quorum-restart": (_protocol("quorum.steps", "Restarted.on_start")
                       + _protocol("quorum.protocol", "Replica.on_start")),
    "confirm-the-leader": _protocol("raft.practice", "ready_may_answer"),
    "add-two-servers": (_protocol("raft.practice", "ready_may_decide")
                        + _protocol("raft.configuration", "joint_vote joint_commit")),
    "cut-the-log": _protocol("raft.snapshots", "Server.on_install_snapshot"),
    "merkle-diff": (_protocol("anti_entropy.protocol", "Comparing.descend")
                    + _protocol("anti_entropy.merkle", "differing")),
    "ring-copies": (_protocol("consistent_hashing.placement", "keepers")
                    + _protocol("consistent_hashing.placement_steps", "Spread.place")),
    "fair-shares": _protocol("consistent_hashing.placement", "bounded"),
    "name-the-guarantee": _CHECKER,
    "history-next": _in("dslab.lessons.histories.own_checker", "possible_next"),
    "history-shortcut": _in("dslab.lessons.histories.own_checker", "_reads_only"),
    "key-value": _protocol("kv_store.protocol", "execute run on_client_request", "ReadyService"),
    "move-shards": _protocol("kv_store.shards", "run give take", "ShardServer"),
    # the recorded attacks that break these systems
    "sloppy-break-it": _protocol("quorum.cases", "HOMES_CUT_OFF.schedule"),
    "paxos-break-it": _protocol("paxos.cases", "LATE_ACCEPT.schedule SAME_NUMBER.schedule RESTARTED_ACCEPTOR.schedule"),
    "quorum-break-it": (_protocol("quorum.cases", "HALF_WRITTEN.schedule")
                        + _protocol("quorum.steps_cases", "OLD_VALUE_AGAIN.schedule")),
    "raft-break-it": _protocol("raft.cases", "OLDER_APPEND.schedule"),
}

# The specifications of visible checks that compute the right result on their own.
_IN_CHECKS: dict[str, tuple[str, ...]] = {
    "hold-back": _protocol("causal_delivery.steps", "_is_ready"),
    "defer-a-reply": _protocol("mutual_exclusion.steps", "_must_defer"),
    "stable-updates": _protocol("total_order.steps", "_stable_updates"),
    "refuse-late-writes": _protocol("leases.steps", "_right_decisions"),
    "notice-a-crash": _protocol("failover.steps", "_longest_next"),
    "deny-tokens": _in("dslab.lessons.tokens.logout", "_denied_ids"),
    "fill-the-gap": _protocol("multi_paxos.gaps", "_proposals"),
    "choose-the-primary": _protocol("primary_backup.steps", "_next_roles"),
    "follow-the-majority": _protocol("generals.deciding", "_decision"),
    "nearest-nodes": _protocol("kademlia.asking", "_to_ask"),
    "share-the-stock": _protocol("crdt.stock_steps", "_share"),
    "merge-the-text": _protocol("crdt.text_steps", "_text"),
    "after-the-kill": _in("dslab.lessons.quorums.unanswered", "_readable"),
    "ring-copies": _protocol("consistent_hashing.placement_steps", "_allowed_copies"),
    "fair-shares": _protocol("consistent_hashing.shares", "_placed"),
    "name-the-guarantee": _protocol("local_reads.steps", "_violated"),
    "merkle-diff": _protocol("anti_entropy.merkle_steps", "_right_steps"),
}

SOLUTIONS = {exercise: _IN_PROTOCOLS.get(exercise, ()) + _IN_CHECKS.get(exercise, ())
             for exercise in _IN_PROTOCOLS | _IN_CHECKS}

# Functions that a task offers, and that use a solution themselves.
OFFERED = _in(_PUZZLES, "puzzle")
