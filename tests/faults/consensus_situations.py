"""What the situations of elections, logs, ballots, Byzantine agreement, rounds and two-phase commit claim."""

import re
from collections import defaultdict

from .general_situations import link_does
from .network_claims import NAMES, is_newest, leads, majority, named
from .truth import Truth

AWAY = r"((?:(?:\d+ of|All) \d+ (?:servers|acceptors)|\w+(?: and \w+)?) (?:is|are) (?:down|paused|offline|unreachable))"
OBSTACLE = r"(\w+ is (?:down|paused|offline)|\w+ cannot reach \w+)"


class Past:
    """What has happened up to an event, from a second replay of the trace."""

    def __init__(self, trace):
        self.truth = Truth(trace)
        self.events, self.last = self.truth.follow(), -1
        self.byzantine, self.too_late, self.roles, self.timeouts = set(), set(), {}, 0
        self.accepted, self.executed = defaultdict(set), defaultdict(set)

    def step(self):
        event, t = next(self.events), self.truth
        self.last, name = event.id, event.node
        if name is None:
            return
        if event.kind == "turn_traitor":
            self.byzantine.add(name)
        elif event.kind == "turn_loyal":
            self.byzantine.discard(name)
        self.timeouts += event.kind == "timer" and self.roles.get(name) == "candidate"
        self.roles[name] = t.get(name, "role")
        if leads(t, name):
            self.timeouts = 0
        if t.get(name, "accepted_ballot") is not None:
            self.accepted[str(t.get(name, "accepted_ballot")), str(t.get(name, "accepted_value"))].add(name)
        if event.kind == "deliver" and (promised := t.get(name, "promised")):
            ballot = t.trace.messages[event.message].fields.get("ballot")
            if isinstance(ballot, list) and ballot < list(promised):
                self.too_late.add((ballot[1], promised[1]))
        for number, slot in (t.get(name, "slots") or {}).items():
            if slot.get("state") == "executed" and name not in self.byzantine:
                self.executed[int(number)].add((name, slot["digest"]))


def past(t):
    if "consensus" not in t.memory:
        t.memory["consensus"] = Past(t.trace)
    while t.memory["consensus"].last < t.event.id:
        t.memory["consensus"].step()
    return t.memory["consensus"]


def having(t, attribute):
    return [name for name in t.servers if attribute in vars(t.nodes[name])]


def members(t, name):
    own = t.get(name, "configuration")
    return {*own.voters, *own.outgoing} if own else set(t.servers)


def away(t, clause, asker=None):
    """Whether a clause such as "3 of 5 servers are down" is true of the servers that count."""
    who, how = re.split(" is | are ", clause)
    words = {
        name: t.nodes[name].status.replace("crashed", "down").replace("absent", "offline")
        for name in t.servers
        if not t.up(name)
    }
    words |= {name: "cut off" for name in t.running() if asker and name not in t.reach(asker)}
    fitting = {name for name in words if how in (words[name], "unreachable")}
    noun = who.split()[-1]
    groups = [having(t, "role"), *(members(t, name) for name in t.servers)]
    if noun == "acceptors":
        groups = [having(t, "promised")]
    who = re.sub(r"All (\d+)", r"\1 of \1", who)
    if " of " in who:
        return any(who == f"{len(fitting & set(group))} of {len(group)} {noun}" for group in groups)
    return set(who.split(" and ")) <= fitting


def obstacle(t, clause):
    return t.cut(*named(t, clause)) if "reach" in clause else away(t, clause)


def has_majority(t, name):
    own = t.get(name, "configuration")
    groups = [own.voters, own.outgoing] if own else [t.servers]
    return all(len(set(group) & set(t.reach(name))) > len(group) / 2 for group in groups if group)


def loses_nothing(t, name):
    links = [link for other in members(t, name) - {name} for link in ((name, other), (other, name))]
    return not any(link_does(t, *link, "loses messages") for link in links)


def is_left_behind(t, name):
    asking = [other for other in t.running() if t.get(other, "role") == "changing view"]
    return asking == [name] and any(past(t).executed[n] for n in past(t).executed if n > t.get(name, "last_executed"))


def lacks_old_majority(t, name):
    answers = [member in t.reach(name) for member in t.get(name, "configuration").outgoing]
    return leads(t, name) and bool(answers) and answers.count(True) <= answers.count(False)


def nobody_leads(t):
    return not any(leads(t, name) for name in t.servers)


def no_majority(t):
    return all(False in majority(t, name) for name in t.servers)


def is_replaced(t, name, but):
    eras = {other: t.get(other, "term") or t.get(other, "ballot") for other in t.servers if leads(t, other)}
    reasons = {None: True, "is paused": not t.up(name), "has no majority": not has_majority(t, name)}
    return name in eras and eras[name] < max(eras.values()) and reasons[but]


def inherited(t, name, shown):
    """Counts the copies of a leader's first uncommitted entry; 0 unless it has this command and an older term."""
    logs = {n: ["snapshot"] * (t.get(n, "snapshot_index") or 0) + list(t.get(n, "log") or []) for n in t.servers}
    place = t.get(name, "commit_index")
    for entry in logs[name][place : place + 1]:
        fits = not isinstance(entry.command, str) or same(shown, entry.command)
        if fits and leads(t, name) and entry.term < t.get(name, "term"):
            return sum(logs[other][place : place + 1] in ([entry], ["snapshot"]) for other in members(t, name))
    return 0


def has_gap(t, name, gap):
    known = [int(number) for number, slot in t.get(name, "slots").items() if slot["chosen"]]
    return leads(t, name) and int(gap) not in known and int(gap) < max(known, default=0)


def same(shown, value):
    shown, value = (re.sub(r"['()\[\]]", "", str(text)) for text in (shown, value))  # a faulty node may mix up types
    return value.startswith(shown[:-1]) if shown.endswith("…") else shown == value


def chosen(t):
    return {value for (_, value), names in past(t).accepted.items() if len(names) > len(having(t, "promised")) / 2}


def is_chosen(t, shown):
    return any(same(shown, value) for value in chosen(t))


def has_decided(t, name, shown):
    return same(shown, t.get(name, "decided")) or same(shown, t.get(name, "decision"))


def behind(t):
    return [a for a in t.servers if any((t.get(a, "applied") or 0) < (t.get(b, "applied") or 0) for b in t.servers)]


def participants(t):
    return having(t, "balance") or [name for name in t.servers if name not in having(t, "prepared")]


CLAIMS = {
    r"There is no leader\.": nobody_leads,
    r"(\w+) is leader\.": lambda t, name: leads(t, name) and is_newest(t, name),
    r"(\w+) is leader and can reach all the others\.": lambda t, name: (
        leads(t, name)
        and members(t, name) <= set(t.reach(name))
        and loses_nothing(t, name)
        and not any(t.cut(name, client) for client in t.trace.clients)
    ),
    r"(\w+) is leader, and all running servers know it\.": lambda t, name: (
        leads(t, name) and {t.get(n, "leader") for n in having(t, "role") if t.up(n)} == {name}
    ),
    r"The leader, (\w+), is paused\.": lambda t, name: leads(t, name) and not t.up(name),
    rf"{AWAY}, so (\w+) cannot reach a majority\.": lambda t, why, name: (
        away(t, why, name) and not has_majority(t, name)
    ),
    rf"{AWAY}, but (\w+) is leader and can reach a majority\.": lambda t, why, name: (
        away(t, why, name) and leads(t, name) and has_majority(t, name)
    ),
    rf"{AWAY}, so no server can reach a majority\.": lambda t, why: away(t, why) and no_majority(t),
    rf"{AWAY}, and there is no leader\.": lambda t, why: away(t, why) and nobody_leads(t),
    rf"{AWAY}, and (\w+) is leader\.": lambda t, why, name: away(t, why, name) and leads(t, name),
    r"There is no leader, and no server can reach a majority\.": lambda t: nobody_leads(t) and no_majority(t),
    r"There is no leader, (?:because|and) candidates keep timing out before they win\.": lambda t: (
        nobody_leads(t) and past(t).timeouts > 1
    ),
    r"(\w+) and (\w+) both believe they are leader\.": lambda t, a, b: leads(t, a) and leads(t, b),
    r"(\w+) and (\w+) are both leaders, each counting a majority of a different configuration\.": lambda t, a, b: (
        leads(t, a) and leads(t, b) and members(t, a) != members(t, b) and has_majority(t, a)
    ),
    r"(\w+)'s membership change lacks a majority of the old members\.": lacks_old_majority,
    r"(\w+) believes it is still leader, but (has no majority|is paused)\.": is_replaced,
    r"(\w+) is the new leader, but (\w+) believes it is still leader\.": lambda t, new, old: (
        leads(t, new) and is_newest(t, new) and is_replaced(t, old, None)
    ),
    rf"{OBSTACLE}, so no message can get round the ring\.": lambda t, why: (
        obstacle(t, why) and not all(t.delivers(n, t.get(n, "successor")) for n in t.servers)
    ),
    r"(\w+) is leader in a joint configuration of the old and new members\.": lambda t, name: (
        leads(t, name) and bool(t.get(name, "configuration").outgoing)
    ),
    r"(\w+) is leader, and (.*) from an earlier term is not committed yet\.": lambda t, name, what: (
        inherited(t, name, what) > 0
    ),
    r"(\w+) is leader, and has not committed (.*) from an earlier term yet\.": lambda t, name, what: (
        inherited(t, name, what) > 0
    ),
    r"(\w+) is leader, and has not committed its entry (\d+) yet\.": lambda t, name, index: (
        leads(t, name) and t.get(name, "commit_index") < int(index)
    ),
    r"(\w+) has (.*) from an earlier term, but does not know yet that it is committed\.": lambda t, name, what: (
        inherited(t, name, what) > 0
        and any((t.get(other, "commit_index") or 0) > t.get(name, "commit_index") for other in t.servers)
    ),
    r"A majority holds (.*) from an earlier term, but (\w+) has not committed it yet\.": lambda t, what, name: (
        inherited(t, name, what) > len(members(t, name)) / 2
    ),
    r"(\w+) is leader, but has a gap at slot (\d+) that holds up the chosen slots after it\.": lambda t, name, gap: (
        has_gap(t, name, gap) and max(t.get(name, "executed"), default=0) < int(gap)
    ),
    r"(\w+) is leader, and has executed slot (\d+) despite a gap at slot (\d+)\.": lambda t, name, slot, gap: (
        has_gap(t, name, gap) and int(slot) in t.get(name, "executed")
    ),
    r"No ballot has been accepted by a majority yet\.": lambda t: not chosen(t),
    r"A majority has accepted (.*)(?<!, the only value chosen)\.": is_chosen,
    r"A majority has accepted (.*), the only value chosen\.": lambda t, value: (
        is_chosen(t, value) and len(chosen(t)) == 1
    ),
    r"One majority has accepted (.*), and another has accepted (.*)\.": lambda t, v, w: (
        is_chosen(t, v) and is_chosen(t, w)
    ),
    r"(\w+) treats (.*) as chosen, although no majority has accepted it in any ballot\.": lambda t, name, value: (
        same(value, t.get(name, "chosen")) and not is_chosen(t, value)
    ),
    r"(\w+) and (\w+) keep outbidding each other, so nothing is chosen\.": lambda t, a, b: (
        {(a, b), (b, a)} <= past(t).too_late and t.up(a) and t.up(b) and not chosen(t)
    ),
    rf"{AWAY}, so (\w+) cannot reach a majority of the acceptors\.": lambda t, why, name: (
        away(t, why, name)
        and sum(other in t.reach(name) for other in having(t, "promised")) <= len(having(t, "promised")) / 2
    ),
    r"(\w+) is Byzantine\.": lambda t, name: past(t).byzantine == {name},
    r"(\d+ of \d+) servers are Byzantine\.": lambda t, count: count == f"{len(past(t).byzantine)} of {len(t.servers)}",
    rf"{NAMES} ha(?:s|ve) executed different requests at sequence number (\d+)\.": lambda t, names, number: (
        len({digest for name, digest in past(t).executed[int(number)] if name in named(t, names)}) > 1
    ),
    rf"{AWAY}, so at most two thirds of the replicas are running\.": lambda t, why: (
        away(t, why) and len(t.running()) <= len(t.servers) * 2 / 3
    ),
    r"(\w+) has fallen behind, but is the only one asking for a new view\.": is_left_behind,
    r"(\w+) is stuck: it finds no quorum for (.*) as number (\d+)\.": lambda t, name, request, number: (
        t.get(name, "last_executed") < int(number)
        and t.get(name, "slots")[int(number)]["state"] == "pre-prepared"
        and t.get(name, "slots")[int(number)]["digest"].endswith(request.replace("no-op", "null"))
        and bool(past(t).executed[int(number)])
    ),
    r"Replicas are waiting for a quorum to start a new view\.": lambda t: any(
        t.get(name, "role") == "changing view" for name in t.running()
    ),
    r"Correct replicas agree on what they have executed\.": lambda t: all(
        len({digest for _, digest in runs}) <= 1 for runs in past(t).executed.values()
    ),
    r"No correct replica has executed a request\.": lambda t: (
        not any(t.get(name, "last_executed") for name in set(t.servers) - past(t).byzantine)
    ),
    r"(\w+) has decided (.*), but (\w+) has decided (.*)\.": lambda t, a, v, b, w: (
        has_decided(t, a, v) and has_decided(t, b, w)
    ),
    r"All correct running servers have decided (.*)\.": lambda t, value: all(
        has_decided(t, name, value) for name in set(t.running()) - past(t).byzantine
    ),
    r"The two generals have reached (the same decision|different decisions)\.": lambda t, how: (
        len({t.get(n, "decision") for n in t.servers}) == 1 + (how != "the same decision")
        and all(t.get(n, "decision") for n in t.servers)
    ),
    r"(.*) ha(?:s|ve) not applied the latest command\.": lambda t, who: (
        set(named(t, who)) <= set(behind(t)) if named(t, who) else int(who.split()[0]) <= len(behind(t))
    ),
    r"(\w+)'s group serves (.*)\.": lambda t, name, shards: (
        leads(t, name) and set(t.get(name, "serves").split()) == set(shards.split(" and "))
    ),
    r"(\w+) has committed, but (\w+) has aborted\.": lambda t, a, b: (
        (t.get(a, "state"), t.get(b, "state")) == ("committed", "aborted")
    ),
    r"All participants have (committed|aborted)(?:, so none has to wait for \w+)?\.": lambda t, state: (
        {t.get(name, "state") for name in participants(t)} == {state}
    ),
    rf"{NAMES} voted yes and must wait for the decision, but {OBSTACLE}\.": lambda t, names, why: (
        {t.get(name, "state") for name in named(t, names)} == {"prepared"}
        and obstacle(t, why)
        and named(t, why)[0] not in participants(t)
    ),
    r"Both accounts are blocked\.": lambda t: (
        [t.get(name, "state") for name in participants(t)] == ["prepared"] * 2 and t.running() == participants(t)
    ),
    r"The accounts hold (\S+) \+ (\S+) = (\S+) euros\.": lambda t, first, second, total: (
        [t.get(name, "balance") for name in participants(t)] == [float(first), float(second)]
        and float(first) + float(second) == float(total)
    ),
    r"Participants that voted yes must wait for the decision\.": lambda t: any(
        t.get(name, "state") == "prepared" for name in participants(t)
    ),
}
