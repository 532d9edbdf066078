"""What must hold for a Raft of any design: the clients' results, the five properties, and the rules that keep them.

A broken rule shows long before a client notices, in runs that need far less luck. Durable writes take no time in this
system, so what a server shows is also what it has saved.

Source: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, extended
version, Figures 2 and 3.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dslab.check.consistency.history import VIOLATION, check_history
from dslab.protocols.kv_store import parse
from dslab.protocols.raft.properties import election_safety, leader_append_only, leader_completeness, tell
from dslab.sim import Trace, Violation, World, title, violation
from dslab.sim.wording import listed

RESULTS = {"get": "a string or None", "put": '"ok"', "append": '"ok"', "cas": "True or False"}


def _changed(world: World, *names: str) -> Any:
    """The server of this event, if one of these attributes is not what the calling property saw last."""
    server = world.changed
    if not hasattr(server, "log"):
        return None
    now = [getattr(server, name) for name in names]
    if world.memory.get(("seen", server.id)) == now:
        return None
    world.memory["seen", server.id] = now
    return server


def _last(log: list[Any]) -> tuple[int, int]:
    return log[-1].term if log else 0, len(log)


def _ending(last: tuple[int, int]) -> str:
    return f"ends at index {last[1]} with term {last[0]}" if last[1] else "is empty"


def _majority(world: World) -> int:
    return len(world.servers) // 2 + 1


@title("Log Matching")
def log_matching(world: World) -> Violation | None:
    """If two logs ever have an entry with the same index and term, they are identical up to that entry."""
    if (server := _changed(world, "log")) is None:
        return None
    for index, entry in enumerate(server.log, start=1):
        who, log = world.memory.setdefault((index, entry.term), (server.id, server.log))
        for place in range(max(1, index - 1), index + 1):
            if log[place - 1] != server.log[place - 1]:
                return violation(f"{server.id} has an entry from term {entry.term} at index {index}, as {who} did "
                                 f"earlier, but the two logs differ at index {place}", nodes={who: 0, server.id: 0},
                                 index=place, expected=_told(log, place), found=_told(server.log, place))
    return None


def _told(log: list[Any], index: int) -> str:
    return str(tell(log, index)).replace("`None`", "a no-op")


@title("State Machine Safety")
def state_machine_safety(world: World) -> Violation | None:
    """At each index up to its commit index, every server holds the entry that was first committed at that index."""
    if (server := _changed(world, "log", "commit_index")) is None:
        return None
    if server.commit_index > len(server.log):
        return violation(f"{server.id} has commit index {server.commit_index}, but its log "
                         f"{_ending(_last(server.log))}", nodes=[server.id])
    for index in range(1, server.commit_index + 1):
        who, log = world.memory.setdefault(index, (server.id, server.log))
        if log[index - 1] != server.log[index - 1]:
            return violation(f"{server.id} considers index {index} committed, but {who} committed a different entry "
                             "there",
                             nodes={who: 0, server.id: 0}, index=index, expected=_told(log, index),
                             found=_told(server.log, index))
    return None


@title("Votes")
def counted_votes(world: World) -> Violation | None:
    """A server votes once per term, and a leader has the votes of a majority."""
    if (server := _changed(world, "role", "term", "voted_for")) is None:
        return None
    me, term, choice = server.id, server.term, server.voted_for
    given = world.memory.setdefault(("votes", term), {})
    if choice is not None and choice != world.memory.get(("leader", term)):     # a vote for the winner changes nothing
        if given.setdefault(me, choice) != choice:
            return violation(f"{me} votes for {choice} in term {term}, in which it has already voted for {given[me]}",
                             nodes=[me])
        if given.get(choice) != choice:
            return violation(f"{me} shows a vote for {choice} in term {term}, but {choice} has not voted for itself in "
                             "that term", nodes=[me, choice])
    if server.role == "leader":
        world.memory["leader", term] = me
        if len(voters := [voter for voter in given if given[voter] == me]) < _majority(world):
            return violation(f"{me} is leader in term {term}, but "
                             f"{'only ' + listed(voters) if voters else 'no server'} voted for it in that "
                             "term", nodes=[me])
    return None


@title("Votes")
def votes(world: World) -> Violation | None:
    """A server votes once per term, for a log at least as up to date as its own, and a leader has a majority."""
    server = world.changed
    if (found := counted_votes(world)) or not hasattr(server, "log"):
        return found
    me, term, choice = server.id, server.term, server.voted_for
    if ("cast", me, term) in world.memory:
        if choice is None:
            return violation(f"{me} erases its vote for {world.memory['cast', me, term][0]} while it is still in term "
                             f"{term}, so it could vote again", nodes=[me])
    elif choice not in (None, world.memory.get(("leader", term))):
        world.memory["cast", me, term] = choice, _last(server.log)
        if (last := world.memory["cast", choice, term][1]) < _last(server.log):
            return violation(f"{me} votes for {choice}, whose log {_ending(last)}, although its own log "
                             f"{_ending(_last(server.log))}. With such votes, {choice} can become leader and "
                             "overwrite entries that are already committed", nodes=[me, choice])
    return None


@title("Entries")
def entries(world: World) -> Violation | None:
    """Each entry is first appended by the leader of its term."""
    if (server := _changed(world, "log")) is None:
        return None
    for index, entry in enumerate(server.log, start=1):
        if (index, entry.term) not in world.memory and (server.role, server.term) != ("leader", entry.term):
            return violation(f"{server.id} is a {server.role} in term {server.term} but has an entry from term "
                             f"{entry.term} at index {index} that no leader had", nodes=[server.id])
        world.memory[index, entry.term] = True
    return None


@title("Commits")
def commits(world: World) -> Violation | None:
    """A majority stores each committed entry, and no server that lacks it could win an election."""
    if (server := _changed(world, "log", "commit_index")) is None:
        return None
    who, committed = world.memory.get("committed", (None, []))
    if server.commit_index > len(committed):
        who, committed = world.memory["committed"] = server.id, server.log[:server.commit_index]
    if not (index := len(committed)):
        return None
    logs = {one.id: getattr(one, "log", []) for one in world.servers}
    holders = [name for name, log in logs.items() if log[index - 1:index] == committed[-1:]]
    done = f"{who} has committed index {index} (term {committed[-1].term})"
    if len(holders) < _majority(world):
        return violation(f"{done}, but {'only ' + listed(holders) if holders else 'no server'} "
                         f"store{'s' * (len(holders) < 2)} that entry now", nodes=[server.id])
    for name, log in logs.items():
        if name not in holders and sum(_last(log) >= _last(other) for other in logs.values()) >= _majority(world):
            return violation(f"{done}, but {name} lacks it and could still be elected, because its log "
                             f"{_ending(_last(log))}", nodes=[who, name])
    return None


@title("Saved state")
def saved_state(world: World) -> Violation | None:
    """A server's term never decreases, and its term, vote and log survive a crash."""
    server = world.changed
    if not hasattr(server, "log"):
        return None
    status, term, vote, log = world.memory.get(server.id, ("up", 0, None, []))
    world.memory[server.id] = server.status, server.term, server.voted_for, server.log
    lost = None
    if server.term < term:
        lost = f"term {server.term}, although it had reached term {term}"
    elif status == "crashed" and server.log[:len(log)] != log:
        lost = f"a log that {_ending(_last(server.log))}, although it had stored entries up to index {len(log)}"
    elif status == "crashed" and server.term == term and vote is not None and server.voted_for is None:
        lost = f"no vote in term {term}, although it had voted for {vote}"
    verb = "restarts with" if status == "crashed" else "has"
    return violation(f"{server.id} {verb} {lost}", nodes=[server.id]) if lost else None


def _answered(world: World) -> dict[str, Any] | None:
    """The request that this event completes."""
    for kind, client, number, _ in world.recorded:
        if kind == "complete":
            return next(one for one in reversed(world.history) if (one["client"], one["number"]) == (client, number))
    return None


def _got(request: dict[str, Any]) -> str:
    return f"{request['client']} receives {request['result']!r} for `{request['command']}`"


def requests_for(history: list[dict[str, Any]], command: Any) -> list[dict[str, Any]]:
    """The requests for the key of this command."""
    key = parse(str(command)).key
    return [one for one in history if parse(str(one["command"])).key == key]


@title("Linearizable")
def linearizable(world: World) -> Violation | None:
    """The clients' results look as if one server had run each request once, between its start and its reply."""
    if (request := _answered(world)) is None:
        return None
    do, result = parse(str(request["command"])).do, request["result"]
    if not {"get": result is None or isinstance(result, str), "cas": isinstance(result, bool)}.get(do, result == "ok"):
        return violation(f"{_got(request)}, but the result must be {RESULTS[do]}", nodes=[request["client"]])
    requests = requests_for(world.history, request["command"])
    kinds = {parse(str(one["command"])).do for one in requests}
    if do in ("put", "append") or {"cas", "append"} <= kinds:       # the checker has no model with both
        return None
    if check_history(requests, "register" if "cas" in kinds else "key-value", smallest=False).verdict == VIOLATION:
        return violation(f"{_got(request)}, which no ordering of the requests can explain", nodes=[request["client"]])
    return None


@title("Results come from the log")
def results_come_from_the_log(world: World) -> Violation | None:
    """A write is answered only after it is committed, and each result follows from the committed entries in order."""
    node = world.changed
    if hasattr(node, "log") and node.commit_index > len(world.memory.get("committed", ())):
        world.memory["committed"] = node.log[:node.commit_index]
    if (request := _answered(world)) is None:
        return None
    command = str(request["command"])
    asked = [str(one["command"]) for one in requests_for(world.history, command)]
    writes = [text for entry in world.memory.get("committed", ()) for text in entry.writes if text in asked]
    is_get = parse(command).do == "get"
    if not is_get and command not in writes:
        return violation(f"{_got(request)}, but no server has an entry with this command in `log` up to its "
                         "`commit_index`", nodes=[request["client"]])
    if any(asked.count(text) > 1 for text in writes):       # by hand in a lab: a text no longer tells its request
        return None
    values, results = _replayed(dict.fromkeys(writes))
    if request["result"] not in (values if is_get else [results[command]]):
        right = "never set the key to this value" if is_get else f"produce {results[command]!r}"
        return violation(f"{_got(request)}, but the committed commands, applied once each and in order, {right}",
                         nodes=[request["client"]])
    return None


def repeated_write(trace: Trace, event: int) -> str | None:
    """Returns a write that is committed twice, if the result in this event comes from running it twice and not once."""
    request = next((request for request in trace.history if request["completed"] == event), None)
    if request is None:
        return None
    command = str(request["command"])
    asked = [str(other["command"]) for other in requests_for(trace.history, command)]
    states = [state for state in trace.state_at(event).values() if "log" in state]
    prefixes = [state["log"][:state.get("commit_index", 0)] for state in states]
    committed: list[Any] = max(prefixes, key=len, default=[])
    writes = [text for entry in committed for text in entry["writes"] if text in asked]

    def explains(order: list[str]) -> bool:
        values, results = _replayed(order)
        possible = values if parse(command).do == "get" else [results.get(command)]
        return request["result"] in possible

    once = list(dict.fromkeys(writes))
    if any(asked.count(text) > 1 for text in once) or explains(once):
        return None
    for repeated in once:
        with_copies = [text for place, text in enumerate(writes) if text == repeated or text not in writes[:place]]
        if explains(with_copies):
            return repeated
    return None


def _replayed(writes: Iterable[str]) -> tuple[list[str | None], dict[str, Any]]:
    """All values that one key has had, and the result of each write."""
    values: list[str | None] = [None]
    results: dict[str, Any] = {}
    for text in writes:
        do, _, value, expected = parse(text)
        results[text] = values[-1] == expected if do == "cas" else "ok"
        if results[text]:
            values.append(f"{values[-1] or ''}{value}" if do == "append" else value)
    return values, results


ALWAYS = (linearizable, results_come_from_the_log, saved_state, election_safety, leader_append_only, log_matching,
          leader_completeness, state_machine_safety, votes, entries, commits)
WITHOUT_VOTE_RULES = tuple(counted_votes if rule is votes else rule for rule in ALWAYS)
