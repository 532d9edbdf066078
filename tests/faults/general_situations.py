"""What the situations of any protocol claim: faults, waiting clients and properties."""

import re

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


def is_split(truth):
    present = [name for name in truth.servers if truth.nodes[name].status != "absent"]
    return any(truth.cut(present[0], name) and truth.cut(name, present[0]) for name in present)


def are_broken(truth, titles):
    verdicts = [truth.verdicts[title] for title in re.findall("“(.*?)”", titles)]
    return all(verdict.status == "violated" and verdict.event <= truth.event.id for verdict in verdicts)


CLAIMS = {
    r"(\w+) is (down|paused|absent)\.": lambda t, name, word: t.nodes[name].status == STATUS[word],
    rf"{NAMES} are (down|stopped)\.": have_stopped,
    r"(\w+) servers are (down|stopped)\.": so_many_have_stopped,
    r"The network is split\.": is_split,
    r"(\w+) still waits for its reply\.": lambda t, client: client in t.waiting,
    rf"{NAMES} still wait for replies\.": lambda t, names: set(re.split(", | and ", names)) <= t.waiting,
    r"(\d+) clients still wait for replies\.": lambda t, count: int(count) <= len(t.waiting),
    r"Broken propert(?:y|ies): (“.*”)\.": are_broken,
}
