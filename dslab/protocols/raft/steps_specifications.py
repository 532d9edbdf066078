"""Generated inputs for the four steps of raft/steps.py, whose tasks say exactly what each handler does.

A whole run shows a wrong handler only if the mistake happens to break a property. Here one server, n1, gets a state and
a few events, and must react as the ready-made class does. The grader can reach a student's server only through its
handlers and its plain attributes, so no method is called directly.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from random import Random
from typing import Any, NamedTuple

from dslab.sim import ClientReply, ClientRequest
from dslab.sim.harness import Effects, Harness
from dslab.sim.specification import Specification
from dslab.sim.wording import listed

from .protocol import Appended, AppendEntries, Entry, RequestVote, Vote

Event = tuple[str, Any]  # a sender and its message, or TIMEOUT
Request = tuple[str, int, str]  # a client, its number for the request, and the command

TIMEOUT: Event = ("n1", None)
TERM = 10  # of the leader, from the second step on
COMMANDS = ("y", "x=", "x=0")  # their results are None, "" and "0"


class _LogCase(NamedTuple):
    """n1's state before some events. Its log is given by the terms of the entries."""

    role: str
    size: int
    log: list[int]
    commit_index: int
    events: list[Event]


def compared_with(
    ready: type, draw: Callable[..., Any], through: Callable[..., Any], story: Callable[..., str], draws: int
) -> Specification:
    """Return the specification that an answer produces the same result as the class `ready`."""
    return Specification(draw, partial(through, ready), draws=draws, story=story, through=through)


def _peers(size: int) -> list[str]:
    return [f"n{number}" for number in range(2, size + 1)]


def _play(harness: Harness, events: Sequence[Event]) -> Effects:
    """Run the events, and return the effects of the last one."""
    for sender, m in events:
        effects = harness.timeout("election") if m is None else harness.deliver(sender, m)
    return effects


def _terms(entries: Sequence[Entry]) -> list[int]:
    return [entry.term for entry in entries]


def _describe(m: Any) -> str:
    if isinstance(m, AppendEntries):
        return f"AppendEntries({m.term}, {m.prev_index}, {m.prev_term}, {_terms(m.entries)}, {m.commit_index})"
    return repr(m)


def _events_story(events: Sequence[Event]) -> str:
    return " ".join("Its timer expires." if m is None else f"{sender} sends `{_describe(m)}`." for sender, m in events)


# ---- election


def _draw_election(random: Random) -> tuple[int, int, list[int], list[Event]]:
    size = random.randint(3, 5)
    peers = _peers(size)
    first_term = term = random.choice([2, 9])
    log = sorted(random.choices([1, term - 1], k=random.randint(0, 3)))
    last_terms = {peer: random.choice([0, 1, term - 1]) for peer in peers}
    lengths = {peer: random.choice([1, 2, 3, 10]) if last_terms[peer] else 0 for peer in peers}
    supporters: dict[int, list[str]] = {}  # for each term in which n1 was a candidate
    votes: set[str] = set()
    events: list[Event] = []
    for _ in range(random.randint(1, 7)):
        is_leader = len(votes) >= size // 2
        if not is_leader and random.random() < 0.25:
            term += 1
            supporters[term] = [peer for peer in peers if random.random() < 0.6]
            votes = set()
            events.append(TIMEOUT)
            continue
        sender = random.choice(peers)
        its_term = max(first_term, term + random.choice([-1, 0, 0, 0, 1]))
        rivals = [peer for peer in peers if peer not in supporters.get(its_term, [])]
        if sender not in rivals:
            # A supporter can still refuse a delayed request from an earlier election.
            granted = its_term == min(supporters) or random.random() < 0.8
            events.append((sender, Vote(its_term, granted)))
            if granted and its_term == term:
                votes.add(sender)
        elif sender == rivals[0] and len(rivals) > size // 2 and random.random() < 0.6:
            events.append((sender, AppendEntries(its_term, 0, 0, [], 0)))
        elif supporters and its_term >= min(supporters) and random.random() < 0.4:
            events.append((sender, Vote(its_term, False)))
        else:
            events.append((sender, RequestVote(its_term, lengths[sender], last_terms[sender])))
        if its_term > term:
            term = its_term
            votes = set()
    return size, first_term, log, events


def _after_election(server: type, size: int, term: int, log: list[int], events: list[Event]) -> dict[str, Any]:
    harness = Harness(server, size, state={"term": term, "log": _entries(log)})
    for event in events:
        effects = _play(harness, [event])
        if len(harness.node.log) > len(log):  # a new leader may append an empty entry (section 8)
            harness.node.log = _entries(log)
    result = {name: getattr(harness.node, name) for name in ("role", "term", "voted_for", "leader")}
    result["restarts timer"] = "election" in effects.timers
    sent = [m for _, m in effects.sent if isinstance(m, RequestVote | Vote)]
    result["sends"] = [m for place, m in enumerate(sent) if m not in sent[:place]]
    return result


def _election_story(size: int, term: int, log: list[int], events: list[Event]) -> str:
    return (
        f"n1 is one of {size} servers. It is a follower in term {term} and has not voted, and its log has the terms "
        f"{log}. {_events_story(events)} The check compares n1's state and its reaction to the last event."
    )


def election(ready: type) -> Specification:
    """Return the specification of the first step."""
    return compared_with(ready, _draw_election, _after_election, _election_story, draws=150)


# ---- replication and commitment


def _entries(terms: Sequence[int]) -> list[Entry]:
    return [Entry(term, COMMANDS[index % 3], "c1", index) for index, term in enumerate(terms, start=1)]


def win_election(harness: Harness) -> None:
    """Make the server the leader of `TERM`, with no reply from any follower yet.

    It goes through a real election, because a right class may set up attributes of its own when it becomes the leader.
    """
    harness.node.term = TERM - 1
    harness.timeout("election")
    peers = harness.node.peers
    votes_needed = (len(peers) + 1) // 2
    for peer in peers[:votes_needed]:
        harness.deliver(peer, Vote(TERM, True))


def _draw_follower(random: Random) -> _LogCase:
    shared = sorted(random.choices([1, 2], k=random.randint(0, 3)))
    # The two logs continue with different terms, because Log Matching must hold.
    own_terms, leader_terms = random.choice([([2, 5], [3, TERM]), ([4, 9], [2, 3, TERM])])
    log = shared + sorted(random.choices(own_terms, k=random.randint(0, 3)))
    leader_log = shared + sorted(random.choices(leader_terms, k=random.randint(0, 3)))
    prev_index = random.randint(0, len(leader_log))
    prev_term = leader_log[prev_index - 1] if prev_index else 0
    last_sent = random.randint(prev_index, len(leader_log))
    entries = _entries(leader_log)[prev_index:last_sent]
    leader_commit = random.randint(0, len(leader_log))
    m = AppendEntries(TERM, prev_index, prev_term, entries, leader_commit)
    commit_index = random.randint(0, len(shared))
    return _LogCase("follower", size=3, log=log, commit_index=commit_index, events=[("n2", m)])


def _draw_leader(random: Random) -> _LogCase:
    size = random.randint(2, 5)
    inherited = sorted(random.choices([1, 2, TERM - 1], k=random.randint(0, 3)))
    log = inherited + [TERM] * random.randint(0, 3)
    hints = {peer: random.randrange(len(inherited) or 1) for peer in _peers(size)}
    events: list[Event] = []
    for sender in random.choices(_peers(size), k=random.randint(1, 5)):
        success = Appended(TERM, True, random.randint(len(inherited), len(log)))
        refusal = Appended(TERM, False, hints[sender])
        outdated = Appended(TERM - 2, random.random() < 0.7, random.randint(0, len(log)))
        newer = Appended(TERM + 1, False, 0)
        [reply] = random.choices([success, refusal, outdated, newer], [12, 4, 2, 1])
        events.append((sender, reply))
    commit_index = random.randint(0, len(inherited))
    return _LogCase("leader", size, log, commit_index, events)


def _draw_commitment(random: Random) -> _LogCase:
    draw = random.choice([_draw_follower, _draw_leader])
    return draw(random)


def _draw_replication(random: Random) -> _LogCase:
    case = _draw_commitment(random)
    while case.role == "leader" and len(case.log) > 3:  # R8 lets a leader split a longer log into several messages
        case = _draw_leader(random)
    if case.role == "leader" and case.size <= 3 and random.random() < 0.5:  # more messages would not fit on the card
        case.events.append(("c2", ClientRequest(7, random.choice(COMMANDS))))
    inherited = sum(term < TERM for term in case.log)
    if any(m == Appended(TERM, True, inherited) for _, m in case.events):
        # The provided `committable` may commit inherited entries here, whereas an answer that follows R17 may not.
        return case._replace(commit_index=inherited)
    return case


def _started(server: type, role: str, size: int, log: list[int], commit_index: int) -> Harness:
    entries = _entries(log)
    applied = {"commit_index": commit_index, "last_applied": commit_index}
    if role == "follower":
        return Harness(server, size, state={"term": TERM, "log": entries} | applied)
    inherited = [entry for entry in entries if entry.term < TERM]
    harness = Harness(server, size, state={"log": list(inherited)} | applied)
    win_election(harness)
    harness.node.log = list(inherited)  # without the empty entry that a new leader may append (section 8)
    harness.node.next_index = dict.fromkeys(_peers(size), len(inherited) + 1)
    for entry in entries[len(inherited) :]:
        harness.request(entry.command, client="c1", number=entry.number)
    return harness


def _may_send_more(events: list[Event]) -> bool:
    """Return whether a leader is free to send missing entries in reaction to the last event."""
    sender, m = events[-1]
    is_first_reply = [name for name, _ in events].count(sender) == 1
    return isinstance(m, Appended) and m.term == TERM and (m.success or not is_first_reply or m.match_index == 0)


def _after_replication(
    server: type, role: str, size: int, log: list[int], commit_index: int, events: list[Event]
) -> dict[str, Any]:
    harness = _started(server, role, size, log, commit_index)
    effects = _play(harness, events)
    result: dict[str, Any] = {"log": _terms(harness.node.log)}
    if role == "leader":
        result |= {name: getattr(harness.node, name) for name in ("role", "commit_index", "match_index")}
    if _may_send_more(events):
        return result
    # After a refusal, a leader may go back by one entry, as in Figure 2, or as far as the follower suggests.
    refusers = {sender for sender, m in events if _is_refusal(m)}
    result["sends"] = sorted((receiver, _describe(m)) for receiver, m in effects.sent if receiver not in refusers)
    sender, last_message = events[-1]
    if _is_refusal(last_message):
        inherited = sum(term < TERM for term in log)
        retries = [m for receiver, m in effects.sent if receiver == sender]
        if not retries and harness.node.role == "leader":  # waiting for the heartbeat is slower than R15, but as safe
            heartbeats = harness.timeout("heartbeat").sent
            retries = [m for receiver, m in heartbeats if receiver == sender]
        result["retries from an earlier entry"] = any(m.prev_index < inherited for m in retries)
    return result


def _is_refusal(m: Any) -> bool:
    return isinstance(m, Appended) and m.term == TERM and not m.success


def _after_commitment(
    server: type, role: str, size: int, log: list[int], commit_index: int, events: list[Event]
) -> dict[str, Any]:
    harness = _started(server, role, size, log, commit_index)
    effects = _play(harness, events)
    replies = [(client, m.number, m.ok, m.result) for client, m in effects.sent if isinstance(m, ClientReply)]
    return {"commit_index": harness.node.commit_index, "replies (client, number, ok, result)": replies}


def _log_story(role: str, size: int, log: list[int], commit_index: int, events: list[Event]) -> str:
    story = f"n1 is a {role} in term {TERM}, one of {size} servers. With each entry written as its term, its log is "
    story += f"{log}, and its commit index is {commit_index}."
    if role == "leader":
        next_index = sum(term < TERM for term in log) + 1
        story += f" For each follower, `next_index` is {next_index} and `match_index` is 0."
    return f"{story} {_events_story(events)} The check compares n1's state and its reaction to the last message."


def replication(ready: type) -> Specification:
    """Return the specification of the second step."""
    return compared_with(ready, _draw_replication, _after_replication, _log_story, draws=160)


def commitment(ready: type) -> Specification:
    """Return the specification of the third step."""
    return compared_with(ready, _draw_commitment, _after_commitment, _log_story, draws=100)


# ---- duplicates


def draw_requests(random: Random, commands: Sequence[str]) -> tuple[list[Request]]:
    """Draw a log of requests from two clients, with retries and late copies."""
    numbers = {"c1": random.choice([0, 8]), "c2": 0}  # 10 follows 9 as a number, but not as a text
    requests: list[Request] = []
    for _ in range(random.randint(2, 8)):
        if requests and random.random() < 0.4:
            requests.append(random.choice(requests))
        else:
            client = random.choice(["c1", "c2"])
            numbers[client] += 1
            requests.append((client, numbers[client], random.choice(commands)))
    return (requests,)


def commit_requests(server: type, requests: list[Request]) -> tuple[Harness, list[Any]]:
    """Let a leader commit these requests, and return it with the results that its clients would accept."""
    # The leader inherits the entries, because a right class may refuse to append a duplicate itself.
    log = [Entry(TERM - 1, command, client, number) for client, number, command in _earlier_reads(requests) + requests]
    harness = Harness(server, 3, state={"log": log})
    win_election(harness)
    harness.request("y", client="c3")  # older entries are committed only together with one from the current term
    effects = harness.deliver("n2", Appended(TERM, True, len(harness.node.log)))
    drawn = {(client, number) for client, number, _ in requests}
    newest: dict[str, int] = {}
    results = []
    for client, m in effects.sent:
        if isinstance(m, ClientReply) and (client, m.number) in drawn and m.number >= newest.get(client, 0):
            newest[client] = m.number
            results.append(m.result)
    return harness, results


def _earlier_reads(requests: list[Request]) -> list[Request]:
    """Return the requests that c1 has made before these, since a client counts from 1 without gaps."""
    first = min((number for client, number, _ in requests if client == "c1"), default=1)
    return [("c1", number, "y") for number in range(1, first)]


def requests_story(requests: list[Request]) -> str:
    """Describe what `commit_requests` does."""
    entries = listed([f"{client}'s request {number} (`{command}`)" for client, number, command in requests])
    story = f"A leader with an empty store commits {entries}, in this order. "
    if _earlier_reads(requests):
        story += "Before that, c1 has only read. "
    return story + "The results are listed in the same order, except for late copies of a client's earlier requests."


def _after_duplicates(server: type, requests: list[Request]) -> dict[str, Any]:
    harness, results = commit_requests(server, requests)
    drawn = {(client, number) for client, number, _ in requests}
    executed = [(client, number) for client, number in harness.node.ran if (client, number) in drawn]
    return {"results": results, "executed": executed}


def restart(ready: type) -> Specification:
    """Return the specification of `run` in the fourth step. The runs test what survives a restart."""
    draw = partial(draw_requests, commands=("x", "x", "x=", "x=0", "x=1", "y"))
    return compared_with(ready, draw, _after_duplicates, requests_story, draws=50)
