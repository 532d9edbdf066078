"""What the situations of stores claim: quorums, rings, tables, CRDTs, anti-entropy, chains and Spanner."""

import re
from itertools import combinations, pairwise

from .network_claims import NUMBERS, STATUS

WHY = r"(\w+ is (?:down|paused|offline)|\w+ cannot reach \w+)"
SERVERS = r"n\d+(?:(?:, | and )n\d+)*"
VALUES = rf"(.* at (?:all running replicas|{SERVERS}))"
CHAIN = r"The chain is (?:just )?(\w+(?: → \w+)*)"
PAIR = r"The primary is (\w+), with (?:backup (\w+)|no backup)"


def number(word):
    return 0 if word == "none" else int(word) if word.isdigit() else NUMBERS.index(word)


def named(text):
    return set(re.split(", | and ", text))


def is_so(truth, why):
    first, verb, *_, last = why.split()
    return truth.nodes[first].status == STATUS[last] if verb == "is" else truth.cut(first, last)


def shown(truth, attribute):
    return {name: truth.get(name, attribute) for name in truth.running()}


def past(truth, attribute):
    """Returns (event, value) for each value that a server's attribute has taken so far."""
    if ("past", attribute) not in truth.memory:
        found, values = [], {}
        for event in truth.trace.events:
            for name, *change in event.patch:
                if name == attribute and event.node in truth.servers:
                    value = change[-1]
                    if len(change) == 3:
                        old = values[event.node]
                        value = old[: change[0]] + value + old[change[0] + change[1] :]
                    values[event.node] = value
                    found.append((event, value))
        truth.memory["past", attribute] = found
    return [(event, value) for event, value in truth.memory["past", attribute] if event.id <= truth.event.id]


def spells(text, value):
    """Whether a text has the words and numbers of a value, up to an ellipsis."""
    told, real = (" ".join(re.findall(r"[\w-]+", item)) for item in (text.partition("…")[0], str(value)))
    return real.startswith(told) if "…" in text else real == told


def are_held(text, values):
    """Checks "5 at n1, but 3 at n2 and n3" against the value of each replica."""
    if text == "not the same at all running replicas":
        return len({str(value) for value in values.values()}) > 1
    text = text.replace("all running replicas", ", ".join(values))
    groups = re.findall(rf"(.*?) at ({SERVERS})(?:, but |, and |, |$)", text)
    told = {name: value for value, names in groups for name in named(names)}
    return told.keys() == values.keys() and all(spells(told[name], values[name]) for name in told)


# ---- quorums


def going(truth, attribute, servers):
    return [
        call for name in servers for call in (truth.get(name, attribute) or {}).values() if call["state"] == "going"
    ]


def calls_so_far(truth, attribute):
    return [call for _, calls in past(truth, attribute) for call in calls.values()]


def lacks_quorum(truth, name, need, key, reached):
    calls = going(truth, "reads", [name]) + going(truth, "writes", [name])
    return truth.up(name) and any(
        spells(key, call["key"])
        and call["need"] == number(need) > number(reached)
        and number(reached) == len({*call["asked"]} & {*truth.reach(name)})
        for call in calls
    )


def writes_back(truth, name, value):
    """A student's replica need not list its `repairs`, so a `Write` that it has sent for the read counts too."""
    written = [
        (message.fields["operation"].split()[0], message.fields["value"])
        for message in sent_so_far(truth, name)
        if message.type == "Write"
    ]
    return truth.up(name) and any(
        read["repairs"] or (operation, read["value"]) in written
        for operation, read in truth.get(name, "reads").items()
        if read["state"] == "going" and spells(value, read["value"])
    )


def sent_so_far(truth, name):
    """Returns a node's messages up to now, with those that only wait for a disk write that it has already begun."""

    def step_of(message):
        event = truth.trace.events[message.sent_event]
        return event.cause if event.kind == "write" else event.id

    return [
        message for message in truth.trace.messages if message.source == name and step_of(message) <= truth.event.id
    ]


def has_write_alone(truth, text, holder):
    def has(name, call):
        siblings = (truth.get(name, "siblings") or {}).get(call["key"], [])
        return [call["version"], call["value"]] in [*siblings, (truth.get(name, "versions") or {}).get(call["key"])]

    return any(
        spells(text, [call["key"], call["value"]]) and [n for n in truth.servers if has(n, call)] == [holder]
        for call in going(truth, "writes", truth.running())
    )


def key_is(truth, text, values):
    write = next(call for call in calls_so_far(truth, "writes") if spells(text, call["key"]))
    held = {}
    for name in filter(truth.up, write["asked"]):
        copies = (truth.get(name, "siblings") or {}).get(write["key"])
        copies = copies or [(truth.get(name, "versions") or {}).get(write["key"], [0, None])]
        stored = [copy if isinstance(copy, str) else copy[1] for copy in copies]  # a mutant stores no version
        held[name] = sorted(str(value).replace("'", "") for value in stored if value is not None) or "missing"
    return are_held(values, held)


def quorums_overlap(truth, r, need_not, w):
    read, write = calls_so_far(truth, "reads")[-1], calls_so_far(truth, "writes")[-1]
    meet = all(
        {*readers} & {*writers}
        for readers in combinations(write["asked"], int(r))
        for writers in combinations(write["asked"], int(w))
    )
    return (read["need"], write["need"]) == (int(r), int(w)) and meet != bool(need_not)


# ---- rings


def nearest(truth, key):
    size = 2 ** truth.get(truth.running()[0], "bits")
    if "xor" in shown(truth, "metric").values():
        return min(truth.running(), key=lambda name: truth.get(name, "position") ^ key)
    return min(truth.running(), key=lambda name: (truth.get(name, "position") - key) % size)


def successor(truth, name):
    return [*truth.get(name, "successors"), name][0]


def misled(truth):
    return [name for name, at in shown(truth, "position").items() if successor(truth, name) != nearest(truth, at + 1)]


def fingers_are_wrong(truth):
    fingers = (finger for table in shown(truth, "fingers").values() for finger in table)
    return any(name and name != nearest(truth, at) for at, name in fingers)


def form_rings(truth, count, whole):
    rings = set()
    for name in truth.running():
        walk = [name]
        for _ in range(2 * len(truth.servers)):
            walk.append(successor(truth, walk[-1]))
        rings.add(frozenset(walk[len(truth.servers) :]))
    return len(rings) == int(count) and not (whole and any(truth.reach(n) != truth.running() for n in truth.running()))


def available(truth):
    return {
        name: {*(truth.get(name, "keys") or ()), *(item[0] for item in (truth.get(name, "stored") or {}).values())}
        for name in truth.running()
    }


def is_next_point(truth, key, name, point):
    points = sorted({token for _, tokens in past(truth, "tokens") for token in tokens})
    following = [token for token in points if token >= int(key)] + points
    return int(key) in available(truth)[name] and following[0] == int(point) in truth.get(name, "tokens")


def ever_placed(truth):
    return {key for _, keys in past(truth, "keys") for key in keys} | {
        item[0] for _, stored in past(truth, "stored") for item in stored.values()
    }


def lost(truth):
    return ever_placed(truth).difference(*available(truth).values())


def are_lost(truth, key, count, holders):
    keys = lost(truth)
    last = {event.node: {*held} for event, held in past(truth, "keys")}
    last |= {event.node: {item[0] for item in stored.values()} for event, stored in past(truth, "stored")}
    are_all = not holders or named(holders) == {name for name in last if last[name] & keys}
    return are_all and (keys == {int(key)} if key else len(keys) == int(count))


def are_on_hosts(truth, names, share):
    hosts = {host for event, host in past(truth, "host") if event.node in named(names)}
    return len(hosts) == (1 if share else len(named(names)))


def have_moved(truth, newcomer, count, total, only):
    if "joins" not in truth.memory:
        truth.memory["joins"] = [
            event for event in truth.trace.events if event.kind == "join" and "ignored" not in event.detail
        ]
    joined = max(event.id for event in truth.memory["joins"] if event.node == newcomer and event.id <= truth.event.id)
    held, old, moves = {}, set(), set()
    for event, keys in past(truth, "keys"):
        if event.id < joined:
            old.update(keys)
        else:
            moves.update((key, event.node) for key in keys if key in old and key not in held.get(event.node, ()))
        held[event.node] = keys
    counts = not count or (int(count), int(total)) == (len({key for key, _ in moves}), len(old))
    return bool(moves) and counts and bool(only) == all(name == newcomer for _, name in moves)


def loads_are(truth, least, most):
    loads = sorted(map(len, available(truth).values()))
    return (loads[0], loads[-1]) == (int(least), int(most))


def table_is(truth, count, some):
    [buckets] = shown(truth, "buckets").values()
    return len(buckets) == number(count) and (sum(map(len, buckets)) > sum(map(bool, buckets))) == (some == "some")


# ---- CRDTs and anti-entropy


def alike(values):
    return all(a == b for a, b in pairwise(values.values()))


def are_missing(truth, text):
    """Whether each command has made an update at its replica that a running replica lacks."""
    missing = [
        (event.node, truth.trace.messages[event.message].fields["command"])
        for event, issued in past(truth, "issued")
        if event.kind == "deliver"
        and any(seen.get(event.node, 0) < len(issued) for seen in shown(truth, "seen").values())
    ]
    return all(
        any(name == origin and spells(told, command) for origin, command in missing)
        for name, told in re.findall(r"(n\d+)'s (.*?)(?:, | and |$)", text)
    )


def tells_rumour(truth, name):
    if not truth.get(name, "knows"):
        return bool(truth.get(name, "hot"))
    rounds = [e.id for e in truth.trace.events[: truth.event.id + 1] if (e.kind, e.node) == ("timer", name)]
    return not rounds or any(message.sent_event == rounds[-1] for message in truth.trace.messages)


def entries(truth, key):
    values = {name: store.get(key, [0, "missing"])[1] for name, store in shown(truth, "store").items()}
    return {name: "a tombstone" if value is None else value for name, value in values.items()}


def disputed(truth):
    return [key for key in set().union(*shown(truth, "store").values()) if not alike(entries(truth, key))]


def unaware(truth):
    return sum(not truth.get(name, "knows") and not truth.get(name, "store") for name in truth.running())


# ---- chains and pairs


def at_master(truth, attribute):
    return next(truth.get(name, attribute) for name in truth.running() if truth.get(name, "silent") is not None)


def chain_is(truth, text):
    return [name for name, _ in at_master(truth, "chain")] == text.split(" → ")


def chain_is_stuck(truth, text, why):
    chain = text.split(" → ")
    passes = truth.up(chain[0]) and all(truth.delivers(*link) for link in pairwise(chain))
    return chain_is(truth, text) and is_so(truth, why) and not passes


def pair_is(truth, primary, backup):
    return at_master(truth, "view")[1:] == [primary, backup]


# ---- Spanner


def timestamps(truth, step):
    """Returns the timestamp of each transaction, in the order in which they have taken a step."""
    return {
        name: entry["timestamp"]
        for _, ledger in past(truth, "ledger")
        for name, entry in ledger.items()
        if entry["step"] == step
    }


def commits_rise(truth, do_not, first, second):
    told = [float(first), float(second)]
    decisions = dict.fromkeys(
        (name, entry["timestamp"])
        for _, ledger in past(truth, "ledger")
        for name, entry in ledger.items()
        if entry["step"] == "decided"
    )
    return [timestamp for _, timestamp in decisions][-2:] == told and (told[0] < told[1]) != bool(do_not)


def commits_too_low(truth, commit, prepare):
    decided = timestamps(truth, "decided")
    return any(
        decided.get(name) == float(commit) < float(prepare) == timestamp
        for name, timestamp in timestamps(truth, "prepared").items()
    )


def is_confirmed_early(truth, timestamp, when):
    return any(
        event.kind == "complete"
        and "wrote" in event.detail["result"]
        and event.detail["result"]["timestamp"] == float(timestamp) > event.time_us / 1000
        and event.time_us // 1000 == int(when)
        for event in truth.trace.events[: truth.event.id + 1]
    )


def is_in_commit_wait(truth, leader, timestamp):
    return (
        truth.nodes[leader].status != "crashed"
        and truth.get(leader, "role") == "leader"
        and any(
            (entry["step"], entry["timestamp"]) == ("decided", float(timestamp))
            and name not in truth.get(leader, "waited")
            for name, entry in truth.get(leader, "ledger").items()
        )
    )


def group_is_stopped(truth, group):
    members = {name for name in truth.servers if re.fullmatch(rf"{group}\d+", name)}
    return all(len(members & {*truth.reach(name)}) <= len(members) / 2 for name in members)


CLAIMS = {
    r"(\w+ cannot reach \w+)\.": is_so,
    r"(\w+) needs (\w+) replicas? of (.*) for a quorum, but can reach (?:only )?(\w+)\.": lacks_quorum,
    r"Several writes are in progress at the same time\.": lambda t: len(going(t, "writes", t.running())) > 1,
    r"The write of (.*) is not complete\.": lambda t, text: any(
        spells(text, [call["key"], call["value"]]) for call in going(t, "writes", t.running())
    ),
    r"The write of (.*) is not complete: only (\w+) has it\.": has_write_alone,
    rf"(\S+) is {VALUES}\.": key_is,
    r"A write was reported as failed\.": lambda t: any(call["state"] == "failed" for call in calls_so_far(t, "writes")),
    r"A read quorum of (\d+) (?:(can miss a)|overlaps every) write quorum of (\d+)\.": quorums_overlap,
    r"(\w+) is writing (.*) back before it answers a read\.": writes_back,
    r"(?:By (XOR) distance|On the ring), (\w+) \(position (\d+)\) is the \w+ running server "
    r"(?:to|at or after) key (\d+)\.": lambda t, xor, name, at, key: (
        (t.get(name, "metric") == "xor") == bool(xor)
        and nearest(t, int(key)) == name
        and t.get(name, "position") == int(at)
    ),
    r"(?:Every running server has the correct successor|All successors are correct)\.": lambda t: not misled(t),
    r"Some fingers are wrong, which can cost extra hops\.": fingers_are_wrong,
    r"No ring is used\.": lambda t: not any(shown(t, "tokens").values()),
    rf"The ring is broken: (\w+)'s successor is (\w+), but {WHY}\.": lambda t, name, after, why: (
        t.up(name) and successor(t, name) == after not in t.reach(name) and is_so(t, why)
    ),
    rf"(\w+) has no successor and still lists (\w+) as its predecessor, but {WHY}\.": lambda t, name, before, why: (
        successor(t, name) == name and shown(t, "predecessor").get(name) == before and is_so(t, why)
    ),
    rf"The ring is not yet repaired: (\w+) still has (\w+) as its predecessor, "
    rf"but {WHY}\.": lambda t, name, before, why: shown(t, "predecessor").get(name) == before and is_so(t, why),
    r"(\w+) has no successor, so it is not in a ring with the others\.": lambda t, name: (
        name in misled(t) and successor(t, name) == name
    ),
    r"The successors form (\d+) separate rings(, although the network is connected)?\.": form_rings,
    r"Several servers have the wrong successor, so lookups can go wrong\.": lambda t: len(misled(t)) > 1,
    r"(\w+)'s successor is (\w+), so the ring skips (\w+)\.": lambda t, name, after, skipped: (
        successor(t, name) == after and t.up(skipped) and all(successor(t, other) != skipped for other in t.running())
    ),
    r"No running server has (?:key (\d+)|(\d+) keys)(?:, which only (.*) held| any more)\.": are_lost,
    r"(\S+) belongs to (\w+)\.": lambda t, key, name: (
        [holder for holder, table in shown(t, "table").items() if any(spells(key, held) for held in table)] == [name]
    ),
    r"It hashes to (\d+), and the next point on the ring is (\w+)'s, at (\d+)\.": is_next_point,
    r"Key (\d+) is available on (.*)\.": lambda t, key, who: (
        named(who) == {n for n, has in available(t).items() if int(key) in has}
    ),
    rf"Its replicas ({SERVERS}) (?:(share) a host|are on different hosts)\.": are_on_hosts,
    r"Since (\w+) joined, (?:(\d+) of (\d+) )?keys have moved, "
    r"(?:(all) to \1|some to servers that were already there)\.": have_moved,
    r"The running servers hold between (\d+) and (\d+) keys\.": loads_are,
    r"Each has (\w+) points? on the ring\.": lambda t, n: {*map(len, shown(t, "tokens").values())} == {number(n)},
    r"The table has (\w+) buckets?, and (some|no) keys share a bucket\.": table_is,
    r"Not every replica has all updates\.": lambda t: not alike(shown(t, "seen")),
    r"Not every replica has (n\d+'s .*)\.": are_missing,
    r"All running replicas have the same updates and show (.*)\.": lambda t, text: (
        alike(shown(t, "seen")) and all(spells(text, value) for value in shown(t, "value").values())
    ),
    rf"Despite identical updates, the value is {VALUES}\.": lambda t, text: (
        alike(shown(t, "seen")) and not alike(shown(t, "value")) and are_held(text, shown(t, "value"))
    ),
    rf"The entry for (\S+) is {VALUES}\.": lambda t, key, text: are_held(text, entries(t, key)),
    r"The running replicas differ in several keys\.": lambda t: len(disputed(t)) > 1,
    r"The running replicas agree on every key\.": lambda t: not disputed(t),
    r"The rumour has reached every running peer\.": lambda t: not unaware(t),
    r"The rumour has reached most running peers, but not all\.": lambda t: 0 < unaware(t) < len(t.running()) / 2,
    r"The rumour has reached at most half of the running peers\.": lambda t: unaware(t) >= len(t.running()) / 2,
    r"No running peer is spreading the rumour any more, and (\w+) peers? never heard it\.": lambda t, count: (
        not any(tells_rumour(t, name) for name in t.running()) and unaware(t) == number(count)
    ),
    rf"{CHAIN}\.": chain_is,
    rf"{CHAIN}, but {WHY}, so new updates get stuck\.": chain_is_stuck,
    rf"{CHAIN}, but (\w+) still believes that it is the (\w+)\.": lambda t, text, name, role: (
        chain_is(t, text) and name not in text.split() and shown(t, "role")[name] == role
    ),
    rf"{PAIR}(?:, but {WHY})?\.": lambda t, primary, backup, why: (
        pair_is(t, primary, backup) and (not why or is_so(t, why))
    ),
    rf"{PAIR}, but (\w+) still believes that it is the primary\.": lambda t, primary, backup, name: (
        pair_is(t, primary, backup) and shown(t, "role")[name] == "primary"
    ),
    rf"{PAIR}, but {WHY} and {WHY}\.": lambda t, primary, backup, *whys: (
        pair_is(t, primary, backup) and all(is_so(t, why) for why in whys)
    ),
    r"The primary (\w+) and its backup (\w+) are both (\w+)\.": lambda t, primary, backup, how: (
        pair_is(t, primary, backup) and all(is_so(t, f"{name} is {how}") for name in (primary, backup))
    ),
    r"This view is not confirmed\.": lambda t: (
        list(at_master(t, "view")[:2])
        not in [
            [m.fields["number"], m.source]
            for m in t.trace.messages
            if m.type == "Ping" and m.fate == "delivered" and m.end_event <= t.event.id
        ]
    ),
    r"Group (\w+) has no working majority\.": group_is_stopped,
    r"A new election or write cannot succeed there\.": lambda t: group_is_stopped(t, "eu") or group_is_stopped(t, "us"),
    r"(\w+) is in the commit wait for timestamp (\S+) and still holds its locks\.": is_in_commit_wait,
    r"A transaction has committed with timestamp (\S+)\.": lambda t, at: float(at) in timestamps(t, "decided").values(),
    r"The last two commit timestamps are (?:in|(out of)) order: (\S+), then (\S+)\.": commits_rise,
    r"Timestamp (\S+) was confirmed too early, at true time (\d+)\.": is_confirmed_early,
    r"The commit timestamp (\S+) is below the prepare timestamp (\S+)\.": commits_too_low,
}
