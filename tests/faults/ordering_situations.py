"""What the situations claim about chats, total order, locks, snapshots, clocks, broadcasts and trees."""

import re
from itertools import combinations

import networkx as nx

FAULT = r"(\w+ is (?:down|paused|offline|running)|\w+ cannot reach \w+)"
FEW = r"(\d+ servers|\w+(?:, \w+)*(?: and \w+)?)"
TEXT = "“(.*?)”"


def is_so(t, fault):
    if fault is None:
        return True
    first, verb, *_, last = fault.split()
    if verb == "cannot":
        return t.cut(first, last)
    return t.nodes[first].status == {"down": "crashed", "running": "up", "offline": "absent"}.get(last, last)


def are(few, names):
    if few.endswith(" servers"):
        return int(few.split()[0]) == len(names)
    return set(re.split(", | and ", few)) == set(names)


def reads(shown, value):
    return str(value).startswith(shown[:-1]) if shown.endswith("…") else str(value) == shown


def messages(t):
    if "messages" not in t.memory:
        t.memory["messages"] = list(t.trace.messages)
    return t.memory["messages"]


def sent(t, kind=None):
    return [m for m in messages(t) if kind in (None, m.type) and m.sent_event <= t.event.id]


def ended(t, kind=None, fate="delivered"):
    found = [m for m in messages(t) if kind in (None, m.type) and m.fate == fate and m.end_event <= t.event.id]
    return sorted(found, key=lambda m: m.end_event)


def state_at(t, event):
    states = t.memory.setdefault("states", {})
    if event not in states:
        states[event] = t.trace.state_at(event)
    return states[event]


def changes(t, attribute, name=None):
    """The events so far that have set an attribute."""
    if (key := f"changes of {attribute}") not in t.memory:
        t.memory[key] = [event for event in t.trace.events if any(change[0] == attribute for change in event.patch)]
    return [event for event in t.memory[key] if event.id <= t.event.id and name in (None, event.node)]


def lines(t, peer, attribute="window"):
    return state_at(t, t.event.id)[peer].get(attribute) or []


def texts(t, peer):
    return [line["text"] for line in lines(t, peer)]


def upside_down(t, peer):
    return [(above, below) for above, below in combinations(lines(t, peer), 2) if above["answers"] == below["text"]]


def sees_answer(t, peer, text, where, question, why):
    window = lines(t, peer)
    answer = next((line for line in window if reads(text, line["text"]) and reads(question, line["answers"])), None)
    if answer is None:
        return False
    below = next((asked for above, asked in upside_down(t, peer) if above == answer), None)
    if (where == "above" and below is None) or (where == "without" and answer["answers"] in texts(t, peer)):
        return False
    if why and why.endswith("stamp"):
        return answer["stamp"] < below["stamp"] if "later" in why else answer["stamp"] == below["stamp"]
    copies = [m for m in sent(t, "Line") if (m.target, m.fields["text"]) == (peer, answer["answers"])]
    arrived, lost = ([m for m in ended(t, "Line", fate) if m in copies] for fate in ("delivered", "dropped"))
    return {None: True, "was lost in transit": lost, "is still in transit": len(copies) > len(arrived + lost)}[why]


def orders_differ(t, peer, other, first, second):
    if any(upside_down(t, name) for name in t.servers):
        return False
    return any(
        reads(first, a["text"])
        and reads(second, b["text"])
        and (b, a) in combinations(lines(t, other), 2)
        and a["answers"] != b["text"]
        and b["answers"] != a["text"]
        for a, b in combinations(lines(t, peer), 2)
    )


def needs_crashed_server(t):
    return is_so(t, "Server is down") and all("Server" in (m.source, m.target) for m in sent(t, "Line"))


def can_chat(t, few):
    pairs = list(combinations(t.running(), 2))
    return are(few, t.running()) and all(
        not t.cut(a, b) and not t.cut(b, a) and set(texts(t, a)) == set(texts(t, b)) for a, b in pairs
    )


def windows_agree(t, key=None):
    peers = [name for name in t.servers if t.get(name, "window") is not None]
    if key and any(a["stamp"] > b["stamp"] for a, b in combinations(lines(t, peers[0]), 2)):
        return False
    return len({tuple(texts(t, peer)) for peer in peers}) == 1 and not any(upside_down(t, peer) for peer in peers)


def showed_early(t, peer, text):
    for m in ended(t, "Line"):
        if m.target == peer and reads(text, m.fields["text"]):
            window = state_at(t, m.end_event)[peer]["window"]
            counts = [sum(line["author"] == name for line in window) for name in t.servers]
            if any(reads(text, line["text"]) for line in window) and any(map(int.__gt__, m.fields["stamp"], counts)):
                return True
    return False


def holds_back(t, peer, text, lacks, *authors):
    held = next((line for line in lines(t, peer, "held") if reads(text, line["text"])), None)
    if held is None or not any(authors):
        return held is not None
    seen = texts(t, held["author"])
    missing = set(seen[: seen.index(held["text"])]) - set(texts(t, peer))
    return held["author"] in authors and (any(reads(lacks, other) for other in missing) if lacks else not missing)


def higher_entries(t, first, second):
    """For each pair of stamps of these texts: whether the first has a higher entry, and whether the second has."""
    written = [line for event in changes(t, "window") for line in state_at(t, event.id)[event.node]["window"]]
    firsts, seconds = ([line["stamp"] for line in written if reads(text, line["text"])] for text in (first, second))
    return {(any(map(int.__gt__, a, b)), any(map(int.__gt__, b, a))) for a in firsts for b in seconds}


def waiting_updates(t):
    return [
        (name, text, stamp, peer)
        for name in t.running()
        for stamp, _, text in t.get(name, "queue") or ()
        for peer, heard in t.get(name, "heard").items()
        if heard < stamp
    ]


def update_waits(t, where, text, stamp, peer, fault):
    return is_so(t, fault) and any(
        where in (None, name) and reads(text, update) and (int(stamp), peer) == (own, other)
        for name, update, own, other in waiting_updates(t)
    )


def holders(state):
    return [
        (lock, name)
        for name, node in state.items()
        if node["status"] in ("up", "paused")
        for lock, now in node.get("state", {}).items()
        if now == "held"
    ]


def overlaps(t):
    return [
        (lock, {a, b})
        for event in changes(t, "state")
        for (lock, a), (other, b) in combinations(holders(state_at(t, event.id)), 2)
        if lock == other
    ]


def is_deadlock(t, few):
    graph = nx.DiGraph(
        [
            (waiter, name)
            for name in t.servers
            for lock, _, waiter in t.get(name, "deferred") or ()
            if t.get(waiter, "state")[lock] == "wanted" and name in t.get(waiter, "awaited")
        ]
    )
    return any(are(few, cycle) for cycle in nx.simple_cycles(graph))


def records(t):
    return [t.get(name, "recorded") for name in t.servers]


def snapshot_has(t, balances, links, error, way):
    if int(balances) + int(links) + int(error or 0) * (-1 if way == "much" else 1) != 100 * len(t.servers):
        return False
    on_links = sum(sum(t.get(name, "channels").values()) for name in t.servers)
    is_complete = not any(t.get(name, "waiting") for name in t.servers)
    return is_complete and (sum(records(t)), on_links) == (int(balances), int(links))


def has_orphan(t, receiver, payer):
    received_by, sent_by = (changes(t, "checkpoints", name)[-1].id for name in (receiver, payer))
    return any(
        (m.source, m.target) == (payer, receiver) and sent_by < m.sent_event and m.end_event <= received_by
        for m in ended(t, "Transfer")
    )


def sample_took(t, there, back, error, way):
    reply = ended(t, "Reply")[-1]
    query = next(m for m in ended(t, "Query") if m.fields["t1"] == reply.fields["t1"])
    t1, t2, t3, t4 = (us / 1000 for us in (query.sent_us, query.end_us, reply.sent_us, reply.end_us))
    claimed = float(error or 0) * (-1 if way == "low" else 1)
    pairs = (int(there), t2 - t1), (int(back), t4 - t3), (claimed, (t2 - t1 + t3 - t4) / 2)
    return all(abs(rounded - exact) <= 0.5 for rounded, exact in pairs)


def average_is_off(t, slower, way):
    """Applies NTP's formula to the true times, for which the right estimate is 0."""
    queries = {m.fields["t1"]: m for m in reversed(ended(t, "Query"))}
    began = {event.node: event.id for event in t.trace.events[: t.event.id + 1] if event.kind == "restart"}
    samples = [(queries[m.fields["t1"]], m) for m in ended(t, "Reply") if m.end_event > began.get(m.target, 0)]
    error = sum((query.end_us - query.sent_us + reply.sent_us - reply.end_us) / 2 for query, reply in samples)
    return {("queries", "high"): error > 0, ("replies", "low"): error < 0}.get((slower, way))


def last_timer(t, attribute, timer=None):
    """The latest timer after which its node showed an attribute, and that node's state."""
    for number in range(t.event.id, -1, -1):
        event = t.trace.events[number]
        if event.kind == "timer" and timer in (None, event.detail):
            state = state_at(t, number)[event.node]
            if state.get(attribute) is not None:
                return event, state
    raise AssertionError(f"no timer has shown {attribute}")


def interval_did(t, did):
    event, state = last_timer(t, "display", "display")
    earliest, latest = state["display"]
    return (earliest * 1000 <= event.time_us <= latest * 1000) == (did == "contained")


def wall_counted(t, how):
    _, state = last_timer(t, "wall")
    ahead = state["wall"] - state["monotonic"]
    return {"more than": ahead > 0, "less than": ahead < 0, "as much as": abs(ahead) <= 1}[how]


def without(t, attribute):
    return {name for name in t.running() if t.get(name, attribute) is None}


def only_some(t, lost):
    lacking = without(t, "news")
    if lost and not are(lost, lacking & {m.target for m in ended(t, fate="dropped")}):
        return False
    return 0 < len(lacking) < len(t.running())


def no_way(t, few, root):
    graph = nx.DiGraph({a: [b for b in peers if not t.cut(a, b)] for a, peers in t.trace.topology.items()})
    graph.remove_nodes_from([name for name in t.servers if t.nodes[name].status in ("crashed", "absent")])
    return are(few, without(t, "parent") - nx.descendants(graph, root))


CLAIMS = {
    rf"(\w+) sees {TEXT} (without|above) (?:its question|the earlier message) {TEXT}(?:, which (.*))?\.": sees_answer,
    rf"(\w+) does not see {TEXT}, which was lost in transit\.": lambda t, peer, text: any(
        m.target == peer and reads(text, m.fields["text"]) and m.fields["text"] not in texts(t, peer)
        for m in ended(t, "Line", "dropped")
    ),
    rf"(\w+) and (\w+) see {TEXT} and {TEXT} in different orders, but no answer is above its question\.": orders_differ,
    r"All windows show the same order\.": windows_agree,
    r"The messages are sorted by (timestamp|position)\.": windows_agree,
    r"No answer is above its question\.": windows_agree,
    r"Nobody can chat\.": needs_crashed_server,
    r"Every message needs the server, which is down\.": needs_crashed_server,
    rf"{FEW} can still chat\.": can_chat,
    r"They send directly to each other\.": lambda t: all(m.source == m.fields["author"] for m in sent(t, "Line")),
    rf"(\w+) did not hold back {TEXT}, whose timestamp covers a message that \1 lacked\.": showed_early,
    rf"(\w+) holds back {TEXT}(?: while waiting for {TEXT}, which (\w+) had seen|, despite "
    rf"having everything that (\w+) had seen)?\.": holds_back,
    rf"{TEXT} and {TEXT} are concurrent: each timestamp is higher in some entry\.": lambda t, a, b: (
        (True, True) in higher_entries(t, a, b)
    ),
    rf"(\w+) wrote {TEXT} after seeing {TEXT}, but their timestamps are concurrent\.": lambda t, _, b, a: (
        (True, True) in higher_entries(t, a, b)
    ),
    rf"{TEXT} happened before {TEXT}: the second timestamp dominates the first\.": lambda t, a, b: (
        (False, True) in higher_entries(t, a, b)
    ),
    r"(\w+) and (\w+) have delivered different sequences of updates\.": lambda t, a, b: any(
        x != y for x, y in zip(t.get(a, "delivered"), t.get(b, "delivered"))
    ),
    rf"(?:At (\w+), )?{TEXT} is waiting for a timestamp of at least (\d+) from (\w+)(?:, but {FAULT})?\.": update_waits,
    r"Queued updates are waiting for timestamps from other servers\.": waiting_updates,
    r"All running servers have delivered the same updates in the same order\.": lambda t: (
        len({repr(t.get(name, "delivered")) for name in t.running()}) == 1
    ),
    r"(\w+) and (\w+) have held lock (\w+) at the same time\.": lambda t, a, b, lock: (lock, {a, b}) in overlaps(t),
    rf"{FEW} are deadlocked, waiting for each other's deferred replies\.": is_deadlock,
    rf"(\w+) needs (\w+)'s permission, but {FAULT}\.": lambda t, name, other, fault: (
        other in t.get(name, "awaited") and is_so(t, fault)
    ),
    r"Only (\w+) holds lock (\w+)\.": lambda t, name, lock: holders(state_at(t, t.event.id)) == [(lock, name)],
    rf"{FEW} (?:is|are) waiting for permission to acquire a lock\.": lambda t, few: are(
        few,
        [
            name
            for name in t.servers
            if t.nodes[name].status in ("up", "paused")
            and t.get(name, "awaited")
            and "wanted" in t.get(name, "state").values()
        ],
    ),
    r"All locks are free, and none has ever had two holders at once\.": lambda t: (
        not holders(state_at(t, t.event.id)) and not overlaps(t)
    ),
    r"The banks started with a total of (\d+)\.": lambda t, total: int(total) == 100 * len(t.servers),
    r"No snapshot has been recorded\.": lambda t: set(records(t)) == {None},
    r"Only some banks have recorded their balances\.": lambda t: set(records(t)) > {None},
    r"The recorded balances add up to (\d+)\.": lambda t, total: sum(records(t)) == int(total),
    r"The snapshot shows (\d+) in balances and (\d+) in transit, which is (?:the correct "
    r"total|(\d+) too (much|little))\.": snapshot_has,
    rf"(\w+) is waiting for (\w+)'s marker, but {FAULT}\.": lambda t, name, other, fault: (
        other in t.get(name, "waiting") and is_so(t, fault)
    ),
    r"(\w+)'s checkpoint contains an orphan message: (\w+) has not taken a checkpoint since paying\.": has_orphan,
    r"The query took (\d+) ms and the reply (\d+) ms, which "
    r"(?:adds no error|makes NTP's estimate ([\d.]+) ms too (low|high))\.": sample_took,
    r"The (\w+) were slower overall, so even the average estimate is too (\w+)\.": average_is_off,
    r"The client has matched a reply to the wrong query\.": lambda t: any(
        state_at(t, m.end_event)[m.target]["sample"][0] in {q.fields["t1"] for q in sent(t, "Query")} - {m.fields["t1"]}
        for m in ended(t, "Reply")
    ),
    r"The (server is \w+)\.": is_so,
    r"The client's last interval (contained|missed) the true time\.": interval_did,
    r"At the last check, the wall clock had advanced (.*) the monotonic clock\.": wall_counted,
    r"No running server has delivered the message\.": lambda t: without(t, "news") == set(t.running()),
    r"Every running server has delivered the message\.": lambda t: not without(t, "news"),
    r"The running servers have delivered different messages\.": lambda t: (
        len({t.get(name, "news") for name in t.running()} - {None}) > 1
    ),
    r"Only some running servers have delivered the message\.": lambda t: only_some(t, None),
    rf"Only some servers have the message(?:: a copy sent to {FEW} was lost)?\.": only_some,
    rf"Only {FEW} ha(?:s|ve) the message\.": lambda t, few: are(few, set(t.running()) - without(t, "news")),
    rf"It has not been sent to {FEW}\.": lambda t, few: are(few, without(t, "news") - {m.target for m in sent(t)}),
    r"Waves have been forwarded by servers that were already in the tree\.": lambda t: any(
        m.sent_event > changes(t, "parent", m.source)[0].id and state_at(t, m.sent_event - 1)[m.source].get("parent")
        for m in sent(t, "Wave")
    ),
    r"The wave has reached every running server, and each has a parent\.": lambda t: not without(t, "parent"),
    rf"{FEW} (?:is|are) unreachable from (\w+), and therefore not in the tree\.": no_way,
    r"Some running servers have not joined the tree rooted at (\w+)\.": lambda t, root: (
        t.get(root, "parent") == root and without(t, "parent")
    ),
}
