"""Tells a recorded cluster. A reason says only what the recording shows, or what always holds in Kafka."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from dslab.lessons.clusters.moments import reaches
from dslab.lessons.clusters.replay import major, minor, tell_cut
from dslab.sim.wording import count, listed
from dslab.view.words import Said

from .moments import MARKS, MOST_ENTRIES, Moment, Partition, Place, label_of

NO_MAJORITY = "The brokers are also the controllers. They lack a majority, so leaders and in-sync sets cannot change."
_OF_CLIENTS = {
    "join": ("starts", ""),
    "restart": ("restarts", "It remembers nothing from its previous run."),
    "return": ("is done", ""),
    "close": ("leaves its group", ""),
    "revoke": ("gives up its partitions", "Its group begins a rebalance."),
    "begin": ("begins a transaction", "What it sends now takes effect only if it commits the transaction."),
    "offer": ("adds its offsets to the transaction", "They are committed only together with the messages."),
    "delay": ("has a slow network", "Its messages and commits reach the brokers late."),
    "no delay": ("has a fast network", ""),
    "commit": ("commits the transaction", "Everything in the transaction now takes effect."),
}


def tell_moment(before: Moment, now: Moment, run: Sequence[Moment]) -> Said | None:
    """Returns the sentence of one moment of a run, if a student should notice it."""
    if now.kind == "end":
        return major("end", *_ending(now, run))
    if now.kind in ("partition", "heal"):
        return tell_cut(now.groups, f"{listed(now.majority)} form a majority." if now.groups and now.majority else "")
    if now.kind == "ship":
        headline = f"Order {_code(now.label(now.shipped[-1]))} is shipped"
        if now.shipped[-1] in before.shipped:
            return major("twice", f"{headline} again", _why_twice(now.shipped[-1], run))
        return minor("ship", headline, "Kafka knows nothing about this work.")
    if now.node in now.brokers:
        return _of_broker(before, now)
    if now.node in now.partitions:
        return _of_partition(now, before.partitions.get(now.node), now.partitions[now.node])
    if now.node not in now.clients:
        return None
    if said := _OF_CLIENTS.get(now.kind):
        return minor(now.kind, f"{now.node} {said[0]}", said[1])
    return _of_reader(before, now) or _of_writer(now)


def tell_situation(now: Moment) -> str:
    """Says what keeps the cluster from working as usual."""
    if not now.majority:
        return NO_MAJORITY
    for name, partition in now.partitions.items():
        if not partition.leader:
            return f"No client can read from or write to {name}."
        if partition.leader not in now.majority:
            return f"{_condition(now, partition.leader)}, but still counts as the leader of {name}."
        for broker in now.brokers:
            if broker != partition.leader and now.brokers[broker] == "up" and now.belief(broker, name).leader == broker:
                return f"{broker} still believes that it is the leader of {name}." if now.groups else ""
    return ""


def _code(label: str) -> str:
    text = label.replace("`", "'").replace("{", "(") or " "
    return f"`{text}`" if len(text) <= 20 else f"`{text[:19]}…`"


def _some(labels: Sequence[str]) -> str:
    return listed(map(_code, labels)) if len(labels) <= 3 else _many(len(labels))


def _many(messages: int) -> str:
    """A log is recorded only up to MOST_ENTRIES."""
    return f"at least {messages} messages" if messages >= MOST_ENTRIES else count(messages, "message")


def _verb(things: Sequence[object], one: str, many: str) -> str:
    return one if len(things) == 1 else many


def _condition(now: Moment, broker: str) -> str:
    """Says why a broker is not part of the majority."""
    words = {"crashed": "down", "paused": "paused"}.get(now.brokers.get(broker, ""), "cut off")
    return f"{broker} is {words}"


def _of_broker(before: Moment, now: Moment) -> Said | None:
    name = now.node
    match now.kind:
        case "crash":
            return major("fault", f"{name} crashes", "The data on its disk survives.")
        case "pause":
            reason = (
                "" if "paused" in before.brokers.values() else "It stops replicating and does not reply to requests."
            )
            return major("fault", f"{name} is paused", reason)
        case "boot":
            return minor("boot", f"{name} is starting")
        case "resume" | "restart":
            return major(
                "fault", f"{name} {'resumes' if now.kind == 'resume' else 'is running again'}", _on_return(now)
            )
    for (owner, partition), old in before.logs.items():
        new = now.logs[owner, partition]
        kept = [entry.epoch for entry in new]
        if removed := [entry.label for at, entry in enumerate(old) if kept[at : at + 1] != [entry.epoch]]:
            return major("truncate", f"{name} removes {_some(removed)} from its log")
    return None


def _on_return(now: Moment) -> str:
    """Says what a broker finds when it is back."""
    own = [partition for partition in now.partitions.values() if now.node in partition.copies]
    for partition in own:
        if not partition.leader:
            return f"It has a replica of {partition.name}, which has no leader."
        if now.brokers.get(partition.leader) != "up":
            return f"It cannot fetch {partition.name}, because {_condition(now, partition.leader)}."
        if not reaches(now.groups, now.node, partition.leader):
            return f"It cannot reach {partition.leader}, the leader of {partition.name}."
    leaders = sorted({partition.leader for partition in own} - {now.node})
    return f"It can fetch from {listed(leaders)}." if leaders else ""


def _of_partition(now: Moment, old: Partition | None, new: Partition) -> Said | None:
    topic, _, number = new.name.rpartition(" ")
    if old is None:
        reason = (
            "Old messages do not move, but a key may now map to a different partition." if now.kind == "grow" else ""
        )
        return minor(now.kind, f"Partition {number} is added to {topic}", reason)
    if now.kind == "save":
        headline = f"{now.detail['client']} commits offset {now.detail['offset']}"
        return minor("save", headline, f"The group's next consumer of {new.name} starts there.")
    if lost := [label_of(*row[1:]) for row in new.lost if row not in old.lost]:
        reason = f"The new leader, {new.leader}, does not have {_verb(lost, 'it', 'them')}." if new.leader else ""
        if new.leader and old.in_sync and new.leader not in old.in_sync:
            reason += f" {new.leader} was not in sync."
        return major("lost", f"{_some(lost)} {_verb(lost, 'is', 'are')} gone", reason)
    if new.leader and new.leader != old.leader:
        return major(
            "leader", f"{new.leader} becomes leader of {new.name}", f"Its log contains {_many(len(new.messages()))}."
        )
    if new.leader != old.leader:
        reason = ""
        if old.in_sync and set(old.in_sync).isdisjoint(now.majority) and now.majority:
            reason = f"{listed(_condition(now, broker) for broker in old.in_sync)}, and no other broker was in sync."
        return major("leader", f"{new.name} has no leader", reason)
    if left := [broker for broker in old.in_sync if broker not in new.in_sync]:
        headline = f"{listed(left)} {_verb(left, 'is', 'are')} no longer in sync"
        return major("in sync", headline, f"The leader of {new.name} no longer waits for {_verb(left, 'it', 'them')}.")
    if back := [broker for broker in new.in_sync if broker not in old.in_sync]:
        headline = f"{listed(back)} {_verb(back, 'is', 'are')} in sync again"
        return major("in sync", headline, f"{_verb(back, 'It has', 'They have')} caught up on {new.name}.")
    if len(new.entries) <= len(old.entries) or new.entries[-1].state in MARKS or not new.leader:
        return None
    added = [entry.label for entry in new.entries[len(old.entries) :] if entry.state not in MARKS]
    headline = f"{new.leader} stores {_some(added)}"
    reason = f"{_verb(added, 'It', 'The last one')} has offset {len(new.entries) - 1} in {new.name}."
    if set(added) <= {entry.label for entry in old.entries} and len(now.majority) < len(now.brokers):
        return major("again", f"{headline} again", reason)
    return minor("store", headline, reason)


def _of_reader(before: Moment, now: Moment) -> Said | None:
    name, client, detail = now.node, now.clients[now.node], now.detail
    match now.kind:
        case "assign":
            own = [now.partitions[partition] for partition in client.partitions if partition in now.partitions]
            if again := [partition for partition in own if now.again(client, partition)]:
                messages = count(sum(now.again(client, partition) for partition in again), "message")
                reason = f"The group has read further, but {name} starts at offset {client.place_in(again[0])}."
                return major("assign", f"{name} will reread {messages}", reason)
            return major("assign", f"{name} is assigned {listed(client.partitions) or 'nothing'}")
        case "fetch":
            got = [now.label(place) for place in now.read[len(before.read) :]]
            reason = f"The client buffers {_verb(got, 'it', 'them')} until its program polls."
            return minor("fetch", f"{name} fetches {_some(got)}", reason)
        case "read":
            partition, offset = detail["partition"], detail["offset"]
            headline = f"{name} reads {_code(now.label((partition, offset)))}"
            if offset < before.furthest.get((client.group, partition), 0):
                headline += " again"
            return minor("read", headline, f"That is offset {offset} of {partition}.")
        case "read_all":
            reason = f"It receives {count(detail['count'], 'message')}."
            return minor("read all", f"{name} reads all of {detail['topic']}", reason)
        case "put":
            values = [f"{_code(entry)} is {value}" for entry, value in detail["entries"].items()]
            return minor("put", f"{name} writes to the database", f"{listed(values[:3])}." if values else "")
        case "crash":
            reason = "Kafka knows only the offsets that this client has committed." if client.group else ""
            return major("fault", f"{name} crashes", reason)
    return None


def _of_writer(now: Moment) -> Said | None:
    name, detail = now.node, now.detail
    label = f"a batch of {detail['count']}" if detail["count"] else _code(detail["label"])
    match now.kind:
        case "send":
            return Said((f"{name} sends {label}", f"It goes to {detail['partition']}."))
        case "confirm":
            headline, holders = f"{name} gets an acknowledgement for {label}", _holders(now)
            if len(holders) == 1 < len(now.partitions[detail["partition"]].copies):
                kind = "alone" if len(now.majority) < len(now.brokers) else "confirm"
                return minor(kind, headline, f"Only {holders[0]} has it.")
            reason = f"{listed(holders)} {_verb(holders, 'has', 'have')} it." if holders else ""
            return minor("confirm", headline, reason)
        case "refuse":
            return minor("refuse", f"{name} gets an error for {label}", "The broker does not acknowledge it.", times=3)
        case "abort":
            headline = f"{name} aborts the {'unfinished ' if detail['earlier'] else ''}transaction"
            return major("abort", headline, "The messages stay in the log but are marked as aborted.")
    return None


def _holders(now: Moment) -> list[str]:
    """The brokers that have the acknowledged message. With two leaders, its offset alone does not tell."""
    detail, holders = now.detail, []
    for (broker, partition), log in now.logs.items():
        if partition == detail["partition"] and detail["offset"] < len(log):
            is_same = not now.groups if detail["count"] else log[detail["offset"]].label == detail["label"]
            if is_same:
                holders.append(broker)
    return sorted(holders)


def _why_twice(place: Place, run: Sequence[Moment]) -> str:
    """Says how a message came to be shipped for the second time."""
    partition, offset = place
    about = [now for now in run if now.detail["partition"] == partition and offset in now.detail["offsets"]]
    first, second = [now.at for now in about if now.kind == "ship"][:2]
    reads = [now for now in about if now.kind in ("read", "fetch") and now.at < second]
    if len({now.clients[now.node].group for now in reads}) > 1:
        return "Several groups have read it, and each group has its own offsets."
    if len(reads) < 2:
        return "Kafka delivered it only once." if reads else ""
    earlier, again = reads[-2].node, reads[-1]
    if again.partitions[partition].saved.get(again.clients[again.node].group, 0) > offset:
        return f"{again.node} rewound to before the committed offset."
    if any(now.kind == "crash" and now.node == earlier and first < now.at < again.at for now in run):
        return f"{earlier} crashed after doing the work but before committing the offset."
    return f"{again.node} received it while its offset was still uncommitted."


def _ending(now: Moment, run: Sequence[Moment]) -> Said:
    if lost := [label_of(*row[1:]) for partition in now.partitions.values() for row in partition.lost]:
        return Said(
            (f"{_some(lost)} {_verb(lost, 'was', 'were')} acknowledged but {_verb(lost, 'is', 'are')} lost", "")
        )
    if twice := [place for place, times in Counter(now.shipped).items() if times > 1]:
        reasons = {_why_twice(place, run) for place in twice}
        headline = f"{_some([now.label(place) for place in twice])} {_verb(twice, 'was', 'were')} shipped twice"
        return Said((headline, reasons.pop() if len(reasons) == 1 else ""))
    if now.shipped and (skipped := [now.label(place) for place in now.skipped]):
        fate = "crashed without doing" if now.skipped == now.skipped_by_crash else "did not do"
        headline = f"{_some(skipped)} {_verb(skipped, 'was', 'were')} never shipped"
        return Said((headline, f"A consumer committed a later offset but {fate} the work."))
    readers = [client.name for client in now.clients.values() if client.places]
    if len(readers) == 1 and 1 < len(now.read) <= 8 and len(set(now.read)) == len(now.read):
        return Said(
            ("The run is over", f"{readers[0]} received {', '.join(_code(now.label(place)) for place in now.read)}.")
        )
    held = sum(len(partition.messages()) for partition in now.partitions.values())
    return Said(("The run is over", f"The partitions hold {_many(held)}." if held else ""))
