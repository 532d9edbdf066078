"""What sentences claim about who runs, who reaches whom, who leads and who holds what."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache

from .truth import Truth

WEAK = {        # labs that open green, and whose text asks the student to find the flaw
    "histories-predict-other-client": "its replicas are only sequentially consistent, and a slow reply hides that",
    "transfer-break": "its accounts give up, and a late Commit then loses money",
    "chat-play": "it shows messages in the order of arrival",
    "lost-predict": "the server does not recognise a duplicate",
    "lost-play": "the server does not recognise a retry",
    "siblings-cut": "the last writer wins",
    "restart-break": "nothing is saved",
    "cache-predict": "an invalidation can overtake a reply",
    "swim-own": "its network loses messages by itself",
    "shards-break": "a server checks its shards when a request arrives, not when it is applied",
    "lease-play": "the storage does not check fencing tokens",
    "time-wall": "it times its wait by the wall clock",
    "copy-break": "followers do not check their logs",
    "answer-break": "followers trust any commit index",
    "vector-break": "it compares vectors as lists",
    "chain-break": "the head answers",
    "primary-early": "a backup is promoted before it has the data",
    "list-break": "a removal leaves no trace",
    "versions-break": "versions come from clocks",
    "service-break": "the leader reads alone",
}
NUMBERS = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
STATUS = {"down": "crashed", "running": "up", "alive": "up", "paused": "paused", "offline": "absent"}
NAMES = r"(\w+(?:, \w+)*(?: and \w+)?)"
ANY_OF = r"(\w+(?:, \w+)*(?: (?:and|or) \w+)?)"     # names after a negation


def named(truth: Truth, text: str) -> list[str]:
    return [name for name in re.findall(r"\w+", text) if name in truth.nodes]


def leads(truth: Truth, name: str) -> bool:
    there = truth.nodes[name].status in ("up", "paused")
    return there and truth.get(name, "role") in ("leader", "primary", "coordinator")


def majority(truth: Truth, name: str) -> set[bool]:
    """Whether a server reaches a majority, by each configuration that some server goes by."""
    shown = [found for server in truth.servers if (found := truth.get(server, "configuration"))]
    electorates = [(found.voters, found.outgoing) for found in shown] or [(truth.members,)]
    reached = set(truth.reach(name))
    return {all(len(reached & set(group)) > len(group) / 2 for group in groups if group) for groups in electorates}


def is_newest(truth: Truth, name: str) -> bool:
    term = truth.get(name, "term") or 0
    return not any(leads(truth, other) and (truth.get(other, "term") or 0) > term for other in truth.servers)


def holders(truth: Truth, index: str, count: str) -> bool:
    if any(truth.get(name, "snapshot_index") or truth.get(name, "configuration") for name in truth.servers):
        return True
    entries = {name: list(truth.get(name, "log") or [])[int(index) - 1:int(index)] for name in truth.servers}
    return list(entries.values()).count(entries[truth.event.node]) == NUMBERS.index(count.lower())


def chain_is_whole(truth: Truth) -> bool:
    chain = [name for name, _ in truth.get(truth.event.node, "chain")]
    return all(map(truth.delivers, chain, chain[1:]))


def all_get_it(truth: Truth, names: list[str]) -> bool:
    return all(truth.delivers(truth.event.node, name) for name in names)


def are_the_sides(truth: Truth, text: str) -> bool:
    """Every side is listed. For lack of room, all clients may be left out."""
    told = sorted(sorted(side.split()) for side in text.split(" | "))
    without_clients = [side.intersection(truth.servers) for side in truth.sides()]
    return told in (sorted(map(sorted, truth.sides())), sorted(map(sorted, without_clients)))


def without_servers(truth: Truth) -> set[str]:
    return {name for side in truth.sides() if side.isdisjoint(truth.servers) for name in side}


def request_arrives(truth: Truth) -> bool:
    return truth.event.kind != "invoke" or truth.delivers(truth.event.node, truth.event.detail["to"])


# A pattern, and what must be true of its groups.
CLAIMS = {
    r"(?<!whether )(?<!No )\b(\w+) is (down|paused|offline|running|alive)\b":
        lambda t, name, word: name not in t.nodes or t.nodes[name].status == STATUS[word],
    r"(\w+), which is (down|paused|offline)\b": lambda t, name, word: t.nodes[name].status == STATUS[word],
    r"(\w+), which \w+ cannot reach\.": lambda t, name: not t.delivers(t.event.node, name),
    r"(\w+), which cannot reach (\w+)\.": lambda t, a, b: not t.delivers(a, b),
    r"(\w+) is already running": Truth.up,
    rf"{NAMES} are (?:down|not running)": lambda t, names: not any(map(t.up, named(t, names))),
    rf"(\w+) cannot reach {ANY_OF}":
        lambda t, a, names: a not in t.nodes or not any(t.delivers(a, b) and t.delivers(b, a) for b in named(t, names)),
    r"(\w+) can still reach (?!a majority)(\w+)": Truth.delivers,
    r"^(\w+) can reach (\w+) again": Truth.delivers,
    r"(\w+)'s heartbeats cannot reach (\w+)": lambda t, a, b: t.cut(a, b) and leads(t, a),
    r"All cut links are restored\.": lambda t: all(t.nodes[n].status in ("up", "absent") for n in t.servers),
    r"No server is running": lambda t: not t.running(),
    r"No other server is running": lambda t: t.running() == [t.event.node],
    r"^(?!The)(\w+) servers start":
        lambda t, count: (int(count) if count.isdigit() else NUMBERS.index(count.lower()))
        == sum(event.kind == "start" and event.node in t.members and "consumer" not in t.trace.shown_as[event.node]
               for event in t.trace.events),
    r"(\d+) of (\d+) servers (?:are still )?running":
        lambda t, up, total: int(total) < len(t.servers) or int(up) == len(t.running()),
    r"still running, which is a majority": lambda t: any(True in majority(t, name) for name in t.members),
    r"No side has a majority|(?:No server|none) can reach a majority":
        lambda t: all(False in majority(t, name) for name in t.members),
    rf"Only the side with {NAMES} has": lambda t, names: any(True in majority(t, name) for name in named(t, names)),
    r"(\w+) is leader and can still reach a majority": lambda t, name: leads(t, name) and True in majority(t, name),
    r"(\w+) (?:is still|believes it is) leader, but it can(?:not| no longer) reach a majority":
        lambda t, name: leads(t, name) and False in majority(t, name),
    r"holds it, and \w+ cannot reach one|votes, but it cannot reach a majority|so it cannot get a majority":
        lambda t: False in majority(t, t.event.node),
    r"(\w+) is still leader.*, but it (?:can reach only|cannot reach any) (.*)":
        lambda t, a, others: {a, *named(t, others)} == set(t.reach(a)),
    r"/ It (?:can reach only|cannot reach any) (.*), so it cannot get":
        lambda t, others: {t.event.node, *named(t, others)} == set(t.reach(t.event.node)),
    r"/ It gets (no replies|replies only from .*), so it":
        lambda t, others: {t.event.node, *named(t, others)} == set(t.reach(t.event.node)),
    r"/ It cannot reach any other server":
        lambda t: not any(t.delivers(t.event.node, name) for name in t.servers if name != t.event.node),
    rf"(?:(?:know|yet) that it|(?:others|markers|the message), but it|the reply, but) cannot reach {ANY_OF}":
        lambda t, names: not any(t.delivers(t.event.node, name) for name in named(t, names)),
    r"(\w+) is a candidate.* so the votes may be split":
        lambda t, rival: True in majority(t, rival) & majority(t, t.event.node),
    r"The network splits: (.*) /": are_the_sides,
    r"The network splits into (\w+) parts": lambda t, count: NUMBERS.index(count) == len(t.sides()),
    r"All current servers are in the same group": lambda t: len(t.sides()) < 2,
    r"The partition (?:does not separate the servers|has no effect)":
        lambda t: sum(not side.isdisjoint(t.servers) for side in t.sides()) < 2,
    rf"^{NAMES} (?:is|are) cut off from the servers": lambda t, names: set(named(t, names)) == without_servers(t),
    r"^(\w+) clients are cut off": lambda t, count: int(count) == len(without_servers(t)),
    r"Now c\d+ waits for the reply\.|so it forwards the request to": request_arrives,
    r"redirects (\w+) to (\w+) / .*(?:is the leader|such requests)\.": Truth.delivers,
    r"^\w+ and \w+ (?:are )?both [^/]*/ Its? ": lambda t: False,     # either could be meant
    r"No server is sending heartbeats now|There is no leader,":
        lambda t: not any(leads(t, name) for name in t.running()),
    r"(\w+) is (?:leader|the primary), so it": lambda t, name: (
        leads(t, name) and is_newest(t, name) and t.delivers(t.event.node, name)),
    r"gives up: (\w+) is leader": leads,
    r"(\w+) (?:has|had already) replaced it": leads,
    r"^(\w+) and (\w+) (?:are both leaders|both believe they are )": lambda t, a, b: leads(t, a) and leads(t, b),
    r"(\w+) still believes it is [\w ]+, but \w+ has replaced it in": leads,
    r"^(\w+) is leader.*resets each follower's":
        lambda t, name: all(t.delivers(name, other) for other in t.running()),
    r"The others hear of it with": lambda t: all_get_it(t, t.running()),
    r"The next heartbeat will carry it|so that they can check":
        lambda t: all_get_it(t, t.servers),
    rf"(?:The message goes to|It passes the update on to|^\w+ repairs) {NAMES}":
        lambda t, names: all_get_it(t, named(t, names)),
    r"leaves the reply to the tail": chain_is_whole,
    r"The links between (\w+) and (\w+) may still work": lambda t, a, b: b in t.reach(a),
    r"(?:appends|commits) entry (\d+).* / (\w+) of \w+ servers holds? it": holders,
    r"The page has been printed":
        lambda t: any(m.type == "Page" and m.fate == "delivered" and m.end_event < t.event.id
                      for m in t.trace.messages),
    r"^(\w+) acquires the lock":      # ZooKeeper's lock has no such node, and its own claims
        lambda t, name: "lock" not in t.nodes or t.get("lock", "holder") == name,
}
# Each pattern comes without its leading name too: a search that begins with plain words is many times faster.
PATTERNS = [(re.compile(pattern.removeprefix(r"(\w+)").removeprefix(NAMES)), re.compile(pattern), holds)
            for pattern, holds in CLAIMS.items()]


@lru_cache(20_000)
def claims_in(text: str) -> list:
    return [(found, holds) for words, pattern, holds in PATTERNS if words.search(text)
            for found in pattern.finditer(text)]


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    for found, holds in claims_in(text):
        if not holds(truth, *found.groups()):
            yield f"not so: {found[0]}"
