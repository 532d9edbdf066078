"""What the situations of any protocol claim: faults, waiting clients, silence and properties."""

import re
from itertools import permutations, product

from .network_claims import NAMES, NUMBERS, STATUS, named


def have_stopped(truth, who, word):
    statuses = {"crashed"} if word == "down" else {"crashed", "paused", "absent"}
    return bool(named(truth, who)) and all(truth.nodes[name].status in statuses for name in named(truth, who))


def so_many_have_stopped(truth, count, word):
    """A server that is absent may be counted or not."""
    count = int(count) if count.isdigit() else NUMBERS.index(count.lower())
    statuses = [truth.nodes[name].status for name in truth.servers]
    if word == "down":
        return count == statuses.count("crashed")
    return statuses.count("crashed") + statuses.count("paused") <= count <= len(statuses) - statuses.count("up")


def link_does(truth, source, target, does):
    if does.endswith("cut"):
        return truth.cut(source, target)
    setting = "loss" if does.startswith("lose") else "latency" if does.endswith("slow") else "duplicate"
    values = [
        link[setting]
        for link in truth.link_settings
        if link["source"] in (source, "*") and link["target"] in (target, "*") and link.get(setting) is not None
    ]
    if values and setting == "latency":
        return (min(values[-1]) if isinstance(values[-1], list) else values[-1]) >= 100
    return bool(values and values[-1])


def links_do(truth, sources, targets, does):
    return all(link_does(truth, *link, does) for link in product(named(truth, sources), named(truth, targets)))


def both_ways(truth, one, others, does):
    return links_do(truth, one, others, does) and links_do(truth, others, one, does)


def so_many_links(truth, count, does):
    least = 2 if count == "Several" else NUMBERS.index(count.lower())
    return sum(link_does(truth, *link, does) for link in permutations(truth.nodes, 2)) >= least


def sent(truth):
    return [message for message in truth.trace.messages if message.sent_us <= truth.event.time_us]


def is_silent(truth):
    return all(message.end_event is not None and message.end_event <= truth.event.id for message in sent(truth))


def is_silent_since_loss(truth, source, name, target):
    if not sent(truth) or not is_silent(truth):
        return False
    last = max(sent(truth), key=lambda message: message.end_event)
    kind = name.removesuffix(" message").strip("“”").replace(" ", "").lower()
    return (last.source, last.type.lower(), last.target, last.fate) == (source, kind, target, "dropped")


DOES = r"((?:is|are) (?:cut|slow)|loses? messages|duplicates? messages)\."
CLAIMS = {
    rf"(?:The link|Links) from {NAMES} to {NAMES} {DOES}": links_do,
    rf"Links between (\w+) and {NAMES} {DOES}": both_ways,
    rf"(\w+)'s links with {NAMES} {DOES}": both_ways,
    rf"(\w+) links {DOES}": so_many_links,
    rf"{NAMES} (?:is|are) faulty\.": lambda t, names: set(named(t, names)) == t.traitors,
    r"(\w+)'s clock is wrong\.": lambda t, name: t.clocks.get(name, (0, 1)) != (0, 1),
    r"(\w+)'s clock is ([\d.]+) ms (ahead|behind)\.": lambda t, name, ms, way: (
        t.clocks.get(name) == (float(ms) if way == "ahead" else -float(ms), 1)
    ),
    r"Nothing has been sent yet\.": lambda t: not sent(t),
    r"Nothing more is being sent\.": is_silent,
    r"Nothing has been sent since (\w+)'s (\w+|“.*” message) to (\w+) was lost\.": is_silent_since_loss,
    r"(\w+) is (down|paused|offline)\.": lambda t, name, word: t.nodes[name].status == STATUS[word],
    rf"{NAMES} are (down|not running)\.": have_stopped,
    r"(\w+) servers are (down|not running)\.": so_many_have_stopped,
    r"The network is partitioned\.": lambda t: len(t.sides()) > 1,
    r"(\w+) still has no result\.": lambda t, client: client in t.waiting,
    rf"{NAMES} still have no result\.": lambda t, names: set(re.split(", | and ", names)) <= t.waiting,
    r"Many clients still have no result\.": lambda t: len(t.waiting) > 3,
}
