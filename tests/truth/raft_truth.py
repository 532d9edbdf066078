"""What the claims about Raft read from a trace. Who has voted, asked or passed on is read only from messages."""

import re
from itertools import pairwise

from tests.truth.attested import Claims, got, received, sent

claims = Claims()
NODE, TERM = r"(n\d)", r"(?: (?:in|for) term (\d+))?"


def me(truth):
    return truth.event.node


def before(truth, attribute):
    """Return a value of the event's node before the event."""
    value = None
    for change in changes(truth, me(truth), attribute, truth.event.id - 1):
        value = change[1] if len(change) == 2 else [*value[: change[1]], *change[3], *value[change[1] + change[2] :]]
    return value


def changes(truth, node, attribute, until):
    events = [event for event in truth.trace.events[: until + 1] if event.node == node]
    return [change for event in events for change in event.patch if change[0] == attribute]


def states(truth, node, *attributes):
    """Yield each event of a node so far, and these values after it."""
    values = dict.fromkeys(attributes)
    for event in truth.trace.events[: truth.event.id + 1]:
        if event.node == node:
            values |= {change[0]: change[1] for change in event.patch if change[0] in attributes}
            yield event, *values.values()


def is_term(truth, node, term):
    return term is None or truth.get(node, "term") == int(term)


def leads(truth, node):
    return truth.get(node, "role") == "leader" and truth.nodes[node].status in ("up", "paused")


def leaders(truth):
    return [node for node in truth.servers if leads(truth, node)]


def reaches_majority(truth, node):
    return 2 * len(truth.reach(node)) > len(truth.servers)


def term_of(entry):
    return entry[0] if isinstance(entry, list | tuple) and not hasattr(entry, "term") else field(entry, "term")


def field(entry, name):
    return entry[name] if isinstance(entry, dict) else getattr(entry, name)


def recency(truth, node):
    log = truth.get(node, "log")
    return (term_of(log[-1]), len(log)) if log else (0, 0)


def request_of(truth, vote):
    """Return the latest request that a voter had received from the candidate when it sent a reply."""
    asked = [m for m in received(truth, vote.source, "RequestVote") if m.source == vote.target]
    original = vote if vote.copy_of is None else truth.trace.messages[vote.copy_of]
    return [m for m in sorted(asked, key=lambda m: m.end_event) if m.end_event <= original.sent_event][-1]


def choices(truth, voter, term):
    """Return whom a server has voted for in a term, by what it has sent. To ask is to vote for oneself."""
    own = [m for m in truth.trace.messages if m.source == voter and m.sent_event <= truth.event.id]
    asks = any(m.type == "RequestVote" and m.fields["term"] == term for m in own)
    votes = [m for m in own if m.type == "Vote" and m.fields["granted"]]
    return [voter] * asks + [m.target for m in votes if request_of(truth, m).fields["term"] == term]


def votes_of(truth, term):
    votes = [m for m in received(truth, me(truth), "Vote") if m.fields["granted"]]
    voters = {m.source for m in votes if term in (m.fields["term"], request_of(truth, m).fields["term"])}
    return 1 + len(voters)


def replies(truth):
    return {m.fields["granted"] for m in sent(truth, "Vote") if m.target == got(truth).source}


def won_at(truth, node):
    roles = [(event.id, role) for event, role in states(truth, node, "role")]
    return max((now[0] for was, now in pairwise(roles) if was[1] != "leader" == now[1]), default=None)


def from_to(truth, source, target):
    arrived = [m for m in truth.trace.messages if (m.source, m.target, m.fate) == (source, target, "delivered")]
    return sorted((m for m in arrived if m.end_event <= truth.event.id), key=lambda m: m.end_event)


def holds_clause(truth, clause):
    """Check a clause such as "n2 and n3 are down". With "unreachable", the asker is the leader or the event's node."""
    if found := re.fullmatch(r"(n\d) cannot reach (.*)", clause):
        return not any(truth.delivers(found[1], node) for node in re.findall(NODE, found[2]))
    who, how = re.fullmatch(r"(.*) (?:is|are) (down|paused|unreachable)", clause).groups()
    status = {"down": "crashed", "paused": "paused"}.get(how)
    reached = truth.reach(leaders(truth)[0]) if leaders(truth) else truth.running()
    fitting = [
        node for node in truth.servers if (truth.nodes[node].status == status if status else node not in reached)
    ]
    names = re.findall(NODE, who)
    return set(names) <= set(fitting) if names else int(re.search(r"\d+", who)[0]) == len(fitting)


SERVERS = r"(?:n\d(?:(?:,| and) n\d)*|\d of \d servers|All \d servers)"
CLAUSE = rf"({SERVERS} (?:is|are) (?:down|paused|unreachable)|n\d cannot reach [^,]*)"


def has_majority(truth):
    return 2 * votes_of(truth, truth.get(me(truth), "term")) > len(truth.servers)


COMMAND = r"(\w=\d+|no-op)"
COMMANDS = r"((?:\w=\d+|no-op)(?:(?:,| and) (?:\w=\d+|no-op))*|\d+ entries)"
SPAN = r"(?:entry (\d+)|entries (\d+) (?:and|to) (\d+))"
COPIES = r"(?:Only )?((?:\w+ of \w+|All \w+|Both) servers|The only server) holds? (?:it|the entry|entry \d+)"
NUMBERS = {"none": 0, "only": 1, "one": 1, "both": 2, "two": 2, "three": 3, "four": 4, "five": 5}


def short(entry):
    """Return an entry as (term, command, client, number)."""
    if not isinstance(entry, dict) and not hasattr(entry, "term"):
        return (*entry, None, 0)
    return term_of(entry), field(entry, "command") or "no-op", field(entry, "client"), field(entry, "number")


def log(truth, node=None):
    return [short(entry) for entry in truth.get(node or me(truth), "log")]


def commands(entries):
    return [entry[1] for entry in entries]


def are_named(entries, names):
    count = re.fullmatch(r"(\d+) entries", names)
    return len(entries) == int(count[1]) if count else commands(entries) == re.findall(COMMAND, names)


def kept(truth):
    """Return the old log, and how many of its entries are still there."""
    old, new = [short(entry) for entry in before(truth, "log")], log(truth)
    return old, max(size for size in range(len(old) + 1) if old[:size] == new[:size])


def lost(truth):
    old, same = kept(truth)
    return list(enumerate(old[same:], same + 1))


def commits(truth):
    """Return (event, server, its term, index, entry) for each entry that a commit index has come to cover."""
    if "commits" not in truth.memory:
        found, seen, nodes = [], set(), {}
        for event in truth.trace.events:
            state = nodes.setdefault(event.node, {"log": [], "commit_index": 0})
            for name, *change in event.patch:
                start, removed, items = change if change[1:] else (0, 0, None)
                state[name] = (
                    change[0] if items is None else state[name][:start] + items + state[name][start + removed :]
                )
            for place in enumerate(map(short, state["log"][: state["commit_index"]]), 1):
                if (event.node, place) not in seen:
                    seen.add((event.node, place))
                    found.append((event.id, event.node, state.get("term"), *place))
        truth.memory["commits"] = found
    return [commit for commit in truth.memory["commits"] if commit[0] <= truth.event.id]


def committed(truth, earlier=False):
    return [commit[3:] for commit in commits(truth) if not earlier or commit[0] < truth.event.id]


def newly_committed(truth):
    return log(truth)[before(truth, "commit_index") : truth.get(me(truth), "commit_index")]


def subject(truth):
    """Return the index of the entry that the headline is about."""
    return len(log(truth)) if " appends " in truth.headline else truth.get(me(truth), "commit_index")


def holders(truth, index, node=None):
    entry = log(truth, node)[index - 1 : index]
    return sum(log(truth, server)[index - 1 : index] == entry for server in truth.servers)


def is_safe(truth, index, node=None):
    return 2 * holders(truth, index, node) > len(truth.servers)


def bounds(only, first, last):
    return int(only or first), int(only or last)
