"""What the parts of Raft that students write promise, beside the properties of raft.properties.

Each looks at shown attributes only: role, term, leader, votes, log, next_index, match_index, commit_index,
last_applied, store, ran and what it says of itself, and what a client was told.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Violation, title, violation
from dslab.sim.wording import listed

from .properties import wrong_store


@title("Who votes waits")
def who_votes_waits(world):
    """A server that grants a vote waits for a whole election timeout before it becomes a candidate (Figure 2)."""
    server = world.changed
    if server is None or getattr(server, "hasty_vote", None) is None:
        return None
    candidate, term = server.hasty_vote
    return violation(f"{server.id} votes for {candidate} in term {term}, but its old election timer keeps running",
                     nodes=[server.id], expected="a full timeout, starting now", found="what was left of the old one")


@title("What is safe is committed")
def commits_what_is_safe(world):
    """A leader commits an entry as soon as its match_index proves that the entry is safe."""
    server = world.changed
    if server is None or getattr(server, "role", None) != "leader":
        return None
    held = sorted([len(server.log), *server.match_index.values()], reverse=True)
    index = held[len(held) // 2]
    if index <= server.commit_index or server.log[index - 1].term != server.term:
        return None
    holders = [server.id, *[peer for peer, match in server.match_index.items() if match >= index]]
    return violation(f"{server.id} is leader in term {server.term} and knows that {listed(holders)} hold index {index} "
                     f"from this term, but its commit index is only {server.commit_index}",
                     nodes=holders,
                     expected=f"commit index {index}", found=f"commit index {server.commit_index}")


@title("Nobody follows the past")
def nobody_follows_the_past(world):
    """The leader that a server follows was elected in the server's own term."""
    server = world.changed
    if server is None or not hasattr(server, "leader"):
        return None
    if getattr(server, "heard", None) is not None and server.heard != world.memory.get(server.id):
        world.memory[server.id] = server.heard
        term, own, followed, _ = server.heard
        if followed != (term >= own):
            says = "follows" if followed else "does not follow"
            return violation(f"{server.id}, in term {own}, says that it {says} the leader of term {term}",
                             nodes=[server.id], expected=f"{not followed}", found=f"{followed}")
    if server.role == "leader":
        world.memory[server.term] = server.id
    elif server.leader is not None and world.memory.get(server.term, server.leader) != server.leader:
        return violation(f"{server.id} follows {server.leader} in term {server.term}, but the leader in that term is "
                         f"{world.memory[server.term]}", nodes=[server.id, server.leader],
                         expected=f"{server.id} follows {world.memory[server.term]}", found=server.leader)
    return None


@title("Who follows is no candidate")
def who_follows_is_no_candidate(world):
    """A server that follows the leader of its term is no longer a candidate."""
    server = world.changed
    if server is None or not hasattr(server, "leader"):
        return None
    before = world.memory.get(server.id)
    world.memory[server.id] = server.leader
    if server.role != "candidate" or server.leader in (None, server.id, before):
        return None
    return violation(f"{server.id} follows {server.leader} in term {server.term}, but is still a candidate",
                     nodes=[server.id, server.leader], expected="follower", found="candidate")


@title("Elected once")
def elected_once(world):
    """A leader is not elected a second time in the same term."""
    server = world.changed
    if server is None or getattr(server, "role", None) != "leader":
        return None
    before = world.memory.get((server.id, server.term))
    world.memory[server.id, server.term] = server.votes
    if not before or server.votes:
        return None
    return violation(f"late votes elect {server.id} again, although it is already leader in term {server.term}",
                     nodes=[server.id],
                     expected="late votes change nothing", found=f"votes from {', '.join(before)}, counted again")


@title("What a leader counts is there")
def counted_is_there(world):
    """While a follower is in the leader's term, its log equals the leader's log up to its match_index."""
    server = world.changed
    if server is None or not hasattr(server, "match_index"):
        return None
    for leader in world.servers:
        if getattr(leader, "role", None) != "leader":
            continue
        for peer in world.servers if leader is server else [server]:
            match = leader.match_index.get(peer.id, 0)
            if getattr(peer, "term", None) == leader.term and peer.log[:match] != leader.log[:match]:
                return violation(f"{leader.id} believes that {peer.id} holds its log up to index {match}, but "
                                 f"{peer.id} does not, so {leader.id} counts a copy that does not exist",
                                 nodes=[leader.id, peer.id], index=match,
                                 expected=f"{leader.id}'s log up to that index",
                                 found=f"{peer.id}'s different log, of length {len(peer.log)}")
    return None


@title("Match index never goes back")
def match_index_grows(world: Any) -> Violation | None:
    """Within a term, a leader's match_index for a follower never decreases (Figure 2)."""
    server = world.changed
    if getattr(server, "role", None) != "leader":
        return None
    before = world.memory.get((server.id, server.term), {})
    world.memory[server.id, server.term] = server.match_index
    for peer, match in server.match_index.items():
        if match < before.get(peer, 0):
            return violation(f"{server.id} had proof that {peer} holds its log up to index {before[peer]}, but lowers "
                             f"its match_index to {match}", nodes=[server.id, peer],
                             expected=f"at least {before[peer]}", found=f"{match}")
    return None


@title("Next index is in the log")
def next_index_in_log(world: Any) -> Violation | None:
    """A leader's next_index is at most one past the last index in its log."""
    server = world.changed
    if getattr(server, "role", None) != "leader":
        return None
    for peer, index in server.next_index.items():
        if index > len(server.log) + 1:
            return violation(f"{server.id} sets next_index for {peer} to {index}, but its log ends at index "
                             f"{len(server.log)}", nodes=[server.id, peer],
                             expected=f"at most {len(server.log) + 1}", found=f"{index}")
    return None


@title("Next index follows a success")
def next_index_advances(world: Any) -> Violation | None:
    """When a leader raises its match_index for a follower, its next_index moves past that index (R16)."""
    server = world.changed
    if getattr(server, "role", None) != "leader":
        return None
    before = world.memory.get((server.id, server.term), {})
    world.memory[server.id, server.term] = server.match_index
    for peer, match in server.match_index.items():
        if match > before.get(peer, 0) and (index := server.next_index.get(peer, 0)) <= match:
            return violation(f"{server.id} learns that {peer} holds its log up to index {match}, but its next_index "
                             f"for {peer} is then {index}", nodes=[server.id, peer],
                             expected=f"{match + 1}", found=f"{index}")
    return None


@title("Only a leader replies")
def only_leaders_reply(world: Any) -> Violation | None:
    """A client gets its result only from a leader (R22)."""
    if getattr(world.changed, "role", None) == "leader":
        world.memory[world.changed.id] = True            # it may have lost its role by the time its reply arrives
    for kind, client, number, _ in world.recorded:
        sender = world.nodes[client].contact             # unless the client has already turned to its next request
        if kind == "complete" and world.nodes[client].command is None and sender not in world.memory:
            return violation(f"{client} gets the result of its request {number} from {sender}, which has never been "
                             "leader",
                             nodes=[client, sender])
    return None


@title("Committed is stored")
def committed_is_stored(world):
    """A leader commits only entries that a majority holds. Other servers commit only what a leader has committed."""
    server = world.changed
    if server is None or not hasattr(server, "commit_index"):
        return None
    before = world.memory.get(server.id, 0)
    world.memory[server.id] = index = server.commit_index
    if index <= before:
        return None
    if server.role != "leader":
        if index <= world.memory.get("leaders", 0):
            return None
        return violation(f"{server.id} commits index {index}, but it is not leader and no leader has committed that "
                         "index",
                         nodes=[server.id], index=index, expected="a leader that has committed it", found="none")
    world.memory["leaders"] = max(world.memory.get("leaders", 0), index)
    holders = [s.id for s in world.servers if hasattr(s, "log") and (
        s.term > server.term or s.log[:index] == server.log[:index])]     # a newer leader may have replaced it since
    if 2 * len(holders) > len(world.servers):
        return None
    return violation(f"the leader {server.id} commits index {index}, which only {listed(holders)} "
                     f"hold{'s' if len(holders) == 1 else ''}", nodes=holders, index=index,
                     expected=f"{len(world.servers) // 2 + 1} servers that hold it", found=f"{len(holders)}")


@title("What is known is applied")
def hears_what_is_committed(world):
    """A follower applies an entry once an append proves that the entry is committed and is in the follower's log."""
    server = world.changed
    heard = getattr(server, "heard", None)
    if heard is None or server.commit_index >= heard[3]:
        return None
    return violation(f"{server.id} holds index {heard[3]} and has learned that it is committed, but its commit index "
                     f"is only {server.commit_index}", nodes=[server.id], index=heard[3],
                     expected=f"commit index {heard[3]}", found=f"commit index {server.commit_index}")


@title("An entry runs once")
def applied_once(world):
    """A server runs every entry of its log at most once."""
    server = world.changed
    ran = getattr(server, "ran", None)
    if not ran or len(ran) <= server.last_applied:
        return None
    client, number = ran[-1]
    return violation(f"{server.id} has applied its log up to index {server.last_applied}, but has run more commands "
                     f"than that. The last was request {number} from "
                     f"{client}", nodes=[server.id], expected=f"{server.last_applied}",
                     found=f"{len(ran)}")


@title("Answered is committed")
def answered_is_committed(world):
    """A client gets its reply only after a server has applied its request."""
    node = world.changed
    if node is None:
        return None
    if hasattr(node, "last_applied"):
        for index in range(world.memory.get(node.id, 0) + 1, min(node.last_applied, len(node.log)) + 1):
            world.memory[node.log[index - 1].client, node.log[index - 1].number] = True
        world.memory[node.id] = node.last_applied
    elif hasattr(node, "contact"):
        number, command = world.memory.get(node.id, (0, None))
        # A crash abandons the open request, so its absence after the restart is no sign of a reply.
        world.memory[node.id] = node.number, None if node.status == "crashed" else node.command
        done = command is not None and (number, command) != (node.number, node.command)
        if done and (node.id, number) not in world.memory:
            return violation(f"{node.id} was told by {node.contact} that `{command}` is done, but no server has "
                             "applied it", nodes=[node.id, node.contact])
    return None


@title("Answers are results")
def told_what_it_returned(world):
    """A client gets the result that its request returned when a server applied it."""
    node = world.changed
    if node is None:
        return None
    store, results = world.memory.setdefault("run", ({}, {}))    # by all that is applied; of each request, every time
    if hasattr(node, "last_applied"):
        for index in range(world.memory.get("applied", 0) + 1, min(node.last_applied, len(node.log)) + 1):
            entry = node.log[index - 1]
            key, is_write, value = str(entry.command).partition("=")
            if is_write:
                store[key] = value
            results.setdefault((entry.client, entry.number), []).append(store.get(key))
            world.memory["applied"] = index
    elif hasattr(node, "told"):
        number, result = node.told
        right = results.get((node.id, number), [result])
        if result not in right:
            return violation(f"{node.id} received {result!r} for its request {number}, but that request returned "
                             f"{right[0]!r}",
                             nodes=[node.id, node.contact], expected=repr(right[0]), found=repr(result))
    return None


@title("A request runs once")
def runs_once(world):
    """No state machine runs the same client request twice."""
    server = world.changed
    ran = getattr(server, "ran", None)
    if not ran or ran[-1] not in ran[:-1]:
        return None
    client, number = ran[-1]
    return violation(f"{server.id} has run {client}'s request {number} twice", nodes=[server.id])


@title("Stores follow the log")
def stores_follow_the_log(world):
    """A server's store is the result of running each applied request once, even after a restart."""
    server = world.changed
    if server is None or not hasattr(server, "store"):
        return None
    stores, _ = _applied(world, server)
    highest = world.memory[server.id] = max(world.memory.get(server.id, 0), server.last_applied)
    if server.last_applied < highest or highest >= len(stores) or server.store == stores[highest]:
        return None                                      # until it has caught up a restarted server may hold anything
    right = stores[highest]
    key = next(key for key in [*right, *server.store] if right.get(key) != server.store.get(key))
    applied = server.log[:highest]
    requests = [(entry.client, entry.number) for entry in applied]
    repeated = applied[-1] if requests and requests[-1] in requests[:-1] else None
    return violation(wrong_store(server, key, right, repeated), nodes=[server.id],
                     index=highest, expected=f"{key}={right.get(key)}", found=f"{key}={server.store.get(key)}")


@title("Answers are results")
def answers_are_results(world):
    """A client gets the result of its request's first execution, however often it retries."""
    node = world.changed
    if node is None:
        return None
    if hasattr(node, "last_applied"):
        _applied(world, node)
    elif hasattr(node, "told"):
        number, result = node.told
        right = world.memory.get("applied", ([], {}))[1].get((node.id, number), result)
        if result != right:
            return violation(f"{node.id} was told by {node.contact} that its request {number} returned {result!r}, but "
                             f"it originally returned {right!r}",
                             nodes=[node.id, node.contact], expected=right, found=result)
    return None


def _applied(world, server):
    """What the commands that servers have applied make of an empty store, each once: stores by index, results."""
    stores, results = world.memory.setdefault("applied", ([{}], {}))
    for entry in server.log[len(stores) - 1:server.last_applied]:
        key, is_write, value = str(entry.command).partition("=")
        is_first = (entry.client, entry.number) not in results
        stores.append({**stores[-1], key: value} if is_write and is_first else stores[-1])
        results.setdefault((entry.client, entry.number), stores[-1].get(key))
    return stores, results
