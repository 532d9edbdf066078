"""What a lab says of held-back updates and deferred replies is true, whatever a student's function decides."""

import re

import pytest

from dslab import at
from dslab.protocols import mutual_exclusion, total_order
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.replica_words import NAMES, before, is_obstacle, me, names, sent_so_far, targets

TELLERS = ["sentences/waits.py"]
CLAIMS = Claims()
claim = CLAIMS.of


def unheard(t, name, stamp):
    messages = received(t, name, "Update") + received(t, name, "Ack")
    return {*t.servers} - {name} - {m.source for m in messages if m.fields["stamp"] >= int(stamp)}


def texts(updates):
    return [text for _, _, text in updates]


@claim(r"\w+ (broadcasts|queues) “(.*)” with timestamp (\d+)")
def _(t, verb, text, stamp):
    update = sent(t, "Update")[0] if verb == "broadcasts" else got(t)
    return update.fields == {"stamp": int(stamp), "text": text}


@claim(r"\w+ delivers (.*)")
def _(t, what):
    return texts(t.get(me(t), "delivered"))[len(before(t, me(t), "delivered")) :] == re.findall("“(.*?)”", what)


@claim(r"\w+ receives (\w+) from (\w+)")
def _(t, kind, source):
    return (got(t).type, got(t).source) == (kind, source)


@claim(rf"(?:For .*, it still needs|It has not seen|It does not wait for) a timestamp \D+ (\d+) from {NAMES}")
def _(t, stamp, who):
    return unheard(t, me(t), stamp) == names(who)


@claim(r"(?:It has seen|With .*, it has) a timestamp of at least (\d+) from (?:every other server|all the others)")
def _(t, stamp):
    return not unheard(t, me(t), stamp)


@claim("It is still holding back “(.*)”")
def _(t, text):
    return text in texts(t.get(me(t), "queue"))


@claim(r"It acknowledges the update with timestamp (\d+)|It does not send an ack")
def _(t, stamp):
    return {m.fields["stamp"] for m in sent(t, "Ack")} == ({int(stamp)} if stamp else set())


@claim(r"Two updates have the same timestamp|The (lower|higher) sender ID, (\w+), goes first")
def _(t, rule, first):
    earlier, later = t.get(me(t), "delivered")[-2:]
    return earlier[0] == later[0] and (not rule or (earlier[1] == first and (first < later[1]) == (rule == "lower")))


@claim(r"(?:At (\w+), )?“(.*)” is waiting for a timestamp of at least (\d+) from (\w+)(?:, but (.*))?")
def _(t, name, text, stamp, peer, why):
    holders = [one for one in ([name] if name else t.running()) if text in texts(t.get(one, "queue"))]
    return any(peer in unheard(t, one, stamp) for one in holders) and (not why or is_obstacle(t, why))


@claim("Queued updates are waiting for timestamps from other servers")
def _(t):
    return any(unheard(t, name, update[0]) for name in t.running() for update in t.get(name, "queue"))


@claim(r"All running servers have delivered the same .*|(\w+) and (\w+) have delivered different sequences of updates")
def _(t, first, second):
    if first:
        return any(one != other for one, other in zip(t.get(first, "delivered"), t.get(second, "delivered")))
    return len({repr(t.get(name, "delivered")) for name in t.running()}) == 1


def request(t, name):
    return sent_so_far(t, "Request", name)[-1]


def missing(t, name):
    replies = [m for m in received(t, name, "Reply") if m.end_event > request(t, name).sent_event]
    return {*t.servers} - {name} - {m.source for m in replies}


def holders(t, lock):
    return [name for name in t.servers if t.get(name, "state")[lock] == "held"]


@claim(r"(?:\w+ requests|It now requests) lock (\w)(?: with timestamp (\d+))?")
def _(t, lock, stamp):
    return sent(t, "Request")[0].fields["lock"] == lock and (
        not stamp or request(t, me(t)).fields["time"] == int(stamp)
    )


@claim(rf"It sends (\w+) to {NAMES}(?:, but (.*))?")
def _(t, kind, who, why):
    return targets(t, kind) == names(who) and (not why or is_obstacle(t, why, me(t)))


@claim("It does not send any replies")
def _(t):
    return not sent(t, "Reply")


@claim(r"\w+ (defers its reply|does not reply|replies) to (\w+)(?: immediately)?")
def _(t, does, source):
    return got(t).source == source and (source in targets(t, "Reply")) == (does == "replies")


@claim(r"(?:It|But it) (holds|does not want) lock (\w)(?: now)?")
def _(t, verb, lock):
    return t.get(me(t), "state")[lock] == ("held" if verb == "holds" else "released")


@claim(r"Its own request has timestamp (\d+), and \w+'s has timestamp (\d+)")
def _(t, own, theirs):
    return (request(t, me(t)).fields["time"], got(t).fields["time"]) == (int(own), int(theirs))


def priority(t):
    return min((request(t, me(t)).fields["time"], me(t)), (got(t).fields["time"], got(t).source))[1]


@claim(r"(It ignores the fact that |Both requests have timestamp \d+, and the lower ID, )?(\w+),? has priority.*")
def _(t, lead, first):
    keeps_rule = bool(sent(t, "Reply")) == (first != me(t))
    return priority(t) == first and keeps_rule != (lead or "").startswith("It ignores")


@claim("Both want the lock")
def _(t):
    return t.get(me(t), "state")[got(t).fields["lock"]] == "wanted"


@claim(r"(\w+) has already requested the lock, but that request has not reached (\w+)")
def _(t, other, name):
    return request(t, other).fields not in [m.fields for m in received(t, name, "Request") if m.source == other]


@claim(rf"\w+ (acquires|releases) locks? {NAMES}")
def _(t, verb, locks):
    return all((me(t) in holders(t, lock)) == (verb == "acquires") for lock in names(locks))


@claim(rf"It is not waiting for any more replies|It (?:is still waiting for|has not received) a reply from {NAMES}")
def _(t, who):
    return missing(t, me(t)) == (names(who) if who else set())


@claim(rf"{NAMES} (?:(?:is|are) waiting for permission to acquire a lock|are deadlocked, .*)")
def _(t, who):
    return all(missing(t, name) for name in names(who))


@claim(r"(\w+) needs (\w+)'s permission, but (.*)")
def _(t, name, other, why):
    return other in missing(t, name) and is_obstacle(t, why)


@claim(r"Only (\w+) holds lock (\w)")
def _(t, name, lock):
    return holders(t, lock) == [name]


@claim(r"\w+ and \w+ have held lock (\w) at the same time")
def _(t, lock):
    return t.memory.setdefault("overlap", len(holders(t, lock)) > 1)


@claim("All locks are free, and none has ever had two holders at once")
def _(t):
    return all({*t.get(name, "state").values()} == {"released"} for name in t.servers) and "overlap" not in t.memory


def stable(queue, heard):
    return sorted(update for update in queue if update[0] <= min(heard.values()))


def right(state, mine, theirs):
    return state == "held" or (state == "wanted" and mine < theirs)


class Eager(mutual_exclusion.Server):
    """It enters after one reply, and keeps no list of the servers that it waits for."""

    def on_reply(self, sender, m):
        self.awaited = []
        if self.state[m.lock] == "wanted":
            self.try_to_enter(m.lock)


SLOW = total_order.cases.SLOW.schedule
CRASH = at(15, "crash", node="n3")


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    deliverers = (stable, lambda queue, heard: queue, lambda queue, heard: [], lambda *both: stable(*both)[::-1])
    systems = [total_order.steps.delivering(deliverable) for deliverable in deliverers]
    runs = [play(system, *schedule, until=100) for system in systems for schedule in (SLOW, [CRASH])]
    deferrers = (right, lambda *_: True, lambda *_: False, lambda state, mine, theirs: mine < theirs)
    runs += [play(mutual_exclusion.steps.deferring(should_defer), until=700) for should_defer in deferrers]
    runs += [
        play(mutual_exclusion.steps.deferring(right, orders=("AB", "BA"), turns=1), until=400),
        play(mutual_exclusion.steps.deferring(right, orders=("AB",), turns=1), until=400),
        play(mutual_exclusion.steps.deferring(right), CRASH, until=300),
        play(mutual_exclusion.cluster(server=Eager), until=40),
    ]
    check_tellers(TELLERS, runs, CLAIMS)


TRUE_WITH_LESS = [
    r"Queued updates are waiting for timestamps from other servers",
    r"n\d does not reply to n\d",
]


@pytest.mark.parametrize(
    "make",
    [lambda: play(total_order.cluster(), *SLOW, until=100), lambda: play(mutual_exclusion.cluster(turns=2), until=700)],
)
def test_a_hidden_attribute_makes_no_sentence_false(make):
    assert changed_by_hiding(make(), TRUE_WITH_LESS) == []
