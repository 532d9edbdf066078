"""What the situations claim about Kafka's brokers and consumers."""

import re

BROKERS = r"(b\d(?:(?:, | and )b\d)*)"
PARTITIONS = r"(no partition|partitions? \d(?:(?:, | and )\d)*)"


def brokers(t):
    return [t.nodes[name] for name in t.servers if t.get(name, "logs") is not None]


def names(text):
    return re.findall(r"b\d", text)


def numbers(text):
    return [int(digit) for digit in re.findall(r"\d+", text)]


def up_to_date(t, partition):
    newest = max(broker.epochs[int(partition)] for broker in brokers(t))
    return [broker for broker in brokers(t) if broker.epochs[int(partition)] == newest]


def leader_of(t, partition):
    return next((b.id for b in up_to_date(t, partition) if b.leaders.get(int(partition)) == b.id), None)


def in_sync(t, partition):
    return t.get(leader_of(t, partition), "in_sync")[int(partition)]


def no_majority(t):
    return all(len(names(" ".join(t.reach(broker.id)))) <= len(brokers(t)) // 2 for broker in brokers(t))


def is_deposed(t, name, partition, chosen):
    believes = t.up(name) and t.get(name, "leaders")[int(partition)] == name != chosen
    return believes and any(broker.leaders.get(int(partition)) == chosen for broker in up_to_date(t, partition))


def counts_in_vain(t, leader, silent):
    counted = {name for partition in t.get(leader, "leads") for name in t.get(leader, "in_sync")[partition]}
    return set(names(silent)) <= counted - set(t.reach(leader))


CLAIMS = {
    r"The controllers lack the majority they need to change a leader or the in-sync set\.": no_majority,
    rf"(b\d) leads partition (\d), whose in-sync replicas are {BROKERS}\.": lambda t, name, partition, listed: (
        t.up(name) and leader_of(t, partition) == name and in_sync(t, partition) == names(listed)
    ),
    r"Only the leader (b\d) counts as in sync for partition 0\.": lambda t, name: in_sync(t, 0) == [name],
    r"(b\d) still acts as the leader of partition (\d), although (b\d) was chosen\.": is_deposed,
    r"Partition (\d) is waiting for a leader\.": lambda t, partition: leader_of(t, partition) is None,
    r"(b\d) is (\w+), and partition (\d) has no new leader yet\.": lambda t, name, how, partition: (
        leader_of(t, partition) == name
        and t.nodes[name].status == {"down": "crashed", "offline": "absent"}.get(how, how)
    ),
    rf"(b\d) still counts {BROKERS} as in sync, but cannot replicate to (?:it|them)\.": counts_in_vain,
    r"Partition (\d) has too few replicas in sync, so its high-water mark cannot advance\.": lambda t, partition: (
        len(in_sync(t, partition)) < brokers(t)[0].min_in_sync
    ),
    r"(c\d) is not reading\.": lambda t, name: not t.up(name),
    r"(c\d) is joining the group\.": lambda t, name: t.up(name) and not t.get(name, "assigned"),
    rf"(c\d) is reading {PARTITIONS}\.": lambda t, name, listed: (
        t.up(name) and t.get(name, "assigned") == numbers(listed)
    ),
}
