"""Checks the sentences about Kafka's model against the nodes' states and the messages."""

import re

from .kafka_situations import BROKERS, PARTITIONS, brokers, names, numbers

WEAK = {"Keys and order", "A group shares the work", "Acknowledged orders", "A stale replica"}


def me(t):
    return t.nodes[t.event.node]


def received(t):
    return t.trace.messages[t.event.message]


def before(t):
    return t.trace.state_at(t.event.id - 1)[t.event.node]


def stored_on(t, listed):
    m = received(t)
    order = m.fields["offset"], m.target, m.fields["number"]
    holders = [
        broker.id
        for broker in brokers(t)
        for log in broker.logs.values()
        if order in [(offset, record.producer, record.number) for offset, record in enumerate(log)]
    ]
    return holders == names(listed)


def deletes(t, listed, leader, offset):
    partition = received(t).fields["request"]["partition"]
    gone = before(t)["logs"][str(partition)][int(offset) :]
    theirs = t.trace.state_at(received(t).sent_event)[leader]["logs"][str(partition)][int(offset) :]
    is_named = listed == f"{len(gone)} orders" or all(record["value"] in listed for record in gone)
    return is_named and len(me(t).logs[partition]) == int(offset) and gone[:1] != theirs[:1]


def has_deleted(t, name, listed):
    """Whether an earlier message has made the broker delete these orders."""
    for m in t.trace.messages:
        if m.target == name and m.fate == "delivered" and m.end_event < t.event.id and "request" in m.fields:
            old, new = (t.trace.state_at(event)[name]["logs"] for event in (m.end_event - 1, m.end_event))
            for gone in (old[partition][len(new[partition]) :] for partition in old):
                if gone and (listed == f"{len(gone)} orders" or all(record["value"] in listed for record in gone)):
                    return True
    return False


def has_all_readable(t, name, partition):
    """An earlier unclean election voids the marks of those that it has deposed."""
    partition = int(partition)
    readable = [b.logs[partition][: b.high_water[partition]] for b in brokers(t) if partition in b.logs]
    return t.trace.source.options["unclean"] or all(
        t.get(name, "logs")[partition][: len(log)] == log for log in readable
    )


def ships(t, name, value, again):
    order = t.get(name, "done")[-1]
    count = sum(other == order for server in t.servers for other in t.get(server, "done") or ())
    return order[3] == value and (count > 1) == bool(again)


def was_below_minimum(t):
    sender = t.trace.state_at(received(t).sent_event)[received(t).source]
    return any(len(sender["in_sync"][str(partition)]) < sender["min_in_sync"] for partition in sender["leads"])


CLAIMS = {
    r"(b\d) is chosen to lead partition (\d)": lambda t, name, partition: me(t).leaders[int(partition)] == name,
    r"(b\d) is chosen to lead partition (\d) / (?!The election is unclean)": has_all_readable,
    r"The election is unclean": lambda t: t.trace.source.options["unclean"],
    r"Partition (\d) now has no leader": lambda t, partition: not me(t).leaders[int(partition)],
    r"(b\d) (.*) / The controller lists (.*) as in sync for partition (\d)": lambda t, name, verb, listed, partition: (
        me(t).in_sync[int(partition)] == names(listed) and (name in listed) == ("again" in verb)
    ),
    r"(b\d) (?:is in sync again, as a follower|has deleted .* is now in sync again)": lambda t, name: any(
        name in me(t).in_sync[partition] and name != t.event.node for partition in me(t).leads
    ),
    r"(b\d) remains the leader of partition (\d)": lambda t, name, partition: int(partition) in t.get(name, "leads"),
    r"(b\d) has deleted (.*) / It had to match": has_deleted,
    r"(c\d) fell silent and was removed": lambda t, name: any(
        name not in broker.members for broker in brokers(t) if t.up(broker.id)
    ),
    r"starts leading partitions? (\d).* / It has not copied .* from (b\d)": lambda t, partition, name: (
        len(t.get(name, "logs")[int(partition)]) > len(me(t).logs[int(partition)])
    ),
    r"(c\d) is removed from the group": lambda t, name: name in before(t)["members"] and name not in me(t).members,
    r"committed offset is now (\d+) / A new consumer of partition (\d)": lambda t, offset, partition: (
        me(t).committed[int(partition)] == int(offset)
    ),
    r"(b\d) (becomes|is no longer) the active": lambda t, name, verb: (
        (t.get(name, "controller") == name) == (verb == "becomes")
    ),
    rf"(b\d) (starts|stops) leading {PARTITIONS}": lambda t, name, verb, listed: all(
        (me(t).leaders[partition] == name) == (verb == "starts") for partition in numbers(listed)
    ),
    r"deletes (.*) / Its log differed from (b\d)'s at offset (\d+)": deletes,
    r"(?:stores|copies) orders? (\w+).* at offset (\d+) of partition (\d)": lambda t, value, offset, partition: (
        me(t).logs[int(partition)][int(offset)].value == value
    ),
    r"high-water mark to (\d+) / Consumers may read partition (\d)": lambda t, mark, partition: (
        me(t).high_water[int(partition)] == int(mark)
    ),
    rf"is stored (?:only |in partition \d )?on {BROKERS}": stored_on,
    r"The number of in-sync replicas was below the minimum": was_below_minimum,
    r"(c\d) ships (?:\S+ )?order (\w+)( again)?": ships,
    rf"(c\d) is assigned {PARTITIONS}": lambda t, name, listed: received(t).fields["assigned"] == numbers(listed),
    rf"(c\d) gives up {PARTITIONS}": lambda t, name, listed: (
        before(t)["assigned"] == numbers(listed) and not me(t).assigned
    ),
}


def false_claims(truth, text):
    if "kafka" not in truth.trace.shown_as[truth.servers[0]]:
        return
    for pattern, check in CLAIMS.items():
        if (match := re.search(pattern, text)) and not check(truth, *match.groups()):
            yield f"not so: {match[0]}"
