"""What captions and turning points claim in the model of ZooKeeper, checked by the messages where possible."""

import re

from .network_claims import NAMES, majority, named
from .zookeeper_situations import at_work, committed, line

WEAK = {  # without fencing, a fault can mix the file
    f"{title} (a model)"
    for title in (
        "A lock in ZooKeeper",
        "The holder crashes",
        "Many clients and one lock",
        "A follower is cut off",
        "The leader is cut off",
    )
}


def received(t):
    return t.trace.messages[t.event.message]


def most_have_answered(t, *kinds, zxid=(0, 0)):
    me = t.event.node
    arrived = [m for m in t.trace.messages if m.target == me and m.fate == "delivered" and m.end_event <= t.event.id]
    answers = [m for m in arrived if m.type in kinds and m.fields["epoch"] == t.get(me, "epoch")]
    return 1 + len({m.source for m in answers if tuple(m.fields["zxid"]) >= tuple(zxid)}) > len(t.members) / 2


def timeouts_restart(t):
    timers = [change for change in t.event.patch if change[0].startswith("@expire") and change[1]]
    return len(timers) == len(t.get(t.event.node, "sessions"))


def file_answers(t, does, number, client):
    answer = next(m for m in t.trace.messages if m.sent_event == t.event.id)
    return (answer.target, answer.fields["number"], answer.fields["stored"]) == (client, int(number), does == "stores")


def has_no_session(t, client):
    opened, closed = (
        {tuple(txn.session) for txn in committed(t) if (txn.op, txn.session[0]) == (op, client)}
        for op in ("open", "close")
    )
    return bool(opened) and opened <= closed


CLAIMS = {
    r"^(\w+) becomes leader in epoch": lambda t, z: at_work(t, z) and most_have_answered(t, "AckNewLeader"),
    r"A majority has accepted": lambda t: most_have_answered(t, "AckEpoch"),
    r"^(\w+) commits": lambda t, z: most_have_answered(t, "Ack", "Pong", "AckNewLeader", zxid=t.get(z, "zxid")),
    r"timeout starts afresh": timeouts_restart,
    r"^\w+ follows (\w+)": lambda t, z: (received(t).type, received(t).source) == ("UpToDate", z),
    r"But (\w+) cannot reach a majority": lambda t, z: majority(t, z) == {False},
    r"No ping arrived": lambda t: t.event.detail == "silence",
    r"Too few followers": lambda t: t.event.detail.startswith("follower"),
    r"ends (\w+)'s session": lambda t, c: any((txn.op, txn.session[0]) == ("close", c) for txn in committed(t)),
    r"ephemeral node (/line\S+) is deleted": lambda t, path: path not in dict(line(t)),
    r"^(\w+) is (SUSPENDED|CONNECTED)": lambda t, c, state: t.get(c, "state") == state,
    r"^(\w+) .*stops writing": lambda t, c: not t.get(c, "holding"),
    r"connection to (\w+) has closed": lambda t, z: (received(t).type, received(t).source) == ("Closed", z),
    r"its session is LOST": lambda t: received(t).fields["result"] == "expired",
    r"^(\w+) (?:overtakes \w+ and )?acquires the lock": lambda t, c: t.get(c, "holding"),
    r"overtakes (\w+)": lambda t, c: t.get(c, "job") == "waiting" and not t.up(c),
    r"^(\w+) .*its node is first in line": lambda t, c: received(t).fields["result"][0] == t.get(c, "node"),
    rf"woken by a watch: {NAMES}": lambda t, names: set(named(t, names)) <= t.memory["woken"],
    r"The file (stores|rejects) line (\d+) from (\w+)": file_answers,
    r"cannot know that (\w+)'s session has expired": has_no_session,
    r"^(\w+) .*The leader got no ping": has_no_session,
    r"before (\w+), which is paused": lambda t, c: t.nodes[c].status == "paused" and not t.get(c, "holding"),
    r"^(\w+) is fenced off.* its token (\d+), having already seen token (\d+)": lambda t, c, own, seen: (
        int(own) < int(seen) and (c, int(own), False) in [(x.client, x.token, x.stored) for x in t.get("file", "lines")]
    ),
    r"Its token is (\d+), and the file has seen (\d+)": lambda t, own, seen: int(own) < int(seen),
}


def false_claims(truth, text):
    if "zab" not in truth.trace.shown_as[truth.servers[0]]:
        return
    truth.memory.setdefault("woken", set()).update(c for c in truth.trace.clients if truth.get(c, "wakeups"))
    for pattern, holds in CLAIMS.items():
        if (found := re.search(pattern, text)) and not holds(truth, *found.groups()):
            yield f"not so: {found[0]}"
