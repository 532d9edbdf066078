"""What the situations claim about ZooKeeper's lock. Its owner is worked out from the log, and not from a tree."""

import re

from .general_situations import CLAIMS as GENERAL
from .network_claims import NAMES, majority, named
from .truth import Truth


def committed(t):
    """The transactions that any server has committed so far."""
    if "committed transactions" not in t.memory:
        again, longest = Truth(t.trace), []
        by_event = t.memory["committed transactions"] = []
        for event in again.follow():
            if event.node in t.members and (count := again.get(event.node, "commit_index") or 0) > len(longest):
                longest = list(again.get(event.node, "log"))[:count]
            by_event.append(longest)
    return t.memory["committed transactions"][t.event.id]


def line(t):
    """The ephemeral nodes as (path, session), oldest first."""
    nodes, number = [], 0
    for txn in committed(t):
        if txn.op == "enqueue":
            nodes.append((f"{txn.path}{number:010}", txn.session))
            number += 1
        elif txn.op == "create" and not nodes:
            nodes.append((txn.path, txn.session))
        elif txn.op == "close":
            nodes = [(path, session) for path, session in nodes if session != txn.session]
        elif txn.op == "delete":
            nodes = [(path, session) for path, session in nodes if (path, session[0]) != (txn.path, txn.session[0])]
    return nodes


def has_expired(t, client):
    """Whether the session of the client's latest request is closed."""
    requests = [m for m in t.trace.messages if (m.source, m.type) == (client, "Request") and m.sent_event <= t.event.id]
    return any(txn.op == "close" and list(txn.session) == requests[-1].fields["session"] for txn in committed(t))


def at_work(t, name):
    return t.up(name) and (t.get(name, "role"), t.get(name, "phase")) == ("leader", "broadcast")


def has_lost_touch(t, name, other):
    return other in (t.get(name, "server"), t.get(name, "leader")) and other not in t.reach(name)


def holds_despite(t, client, obstacle):
    claims = [*GENERAL.items(), *CLAIMS.items()]
    return all(
        any((found := re.fullmatch(pattern, sentence)) and holds(t, *found.groups()) for pattern, holds in claims)
        for sentence in (f"{client} {obstacle}.", f"{client} holds the lock.")
    )


CLAIMS = {
    r"(\w+) (.*), but still holds the lock\.": holds_despite,
    r"(\w+) does not know that its session has ended\.": lambda t, c: t.get(c, "holding") and has_expired(t, c),
    r"There is no active leader, so no session can expire\.": lambda t: not any(at_work(t, name) for name in t.servers),
    r"(\w+) still acts as leader, but without a majority\.": lambda t, z: at_work(t, z) and majority(t, z) == {False},
    r"The lock is free\.": lambda t: not line(t),
    r"(\w+) (?:still )?holds the lock\.": lambda t, c: [session[0] for _, session in line(t)[:1]] == [c],
    rf"{NAMES} (?:is|are) waiting for it\.": lambda t, names: all(
        t.get(c, "job") == "waiting" for c in named(t, names)
    ),
    r"(\w+) has no connection\.": lambda t, c: t.get(c, "state") != "CONNECTED",
    r"(?:Its server )?(\w+) has lost contact with (\w+)\.": has_lost_touch,
}
