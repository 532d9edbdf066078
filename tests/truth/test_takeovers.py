"""What a lab says of a primary and its backup is true, whichever timeout the backup chooses and whatever it does."""

import pytest

from dslab import ClientReply, System, at, failover
from dslab.lessons.own_code import failover_server
from dslab.protocols.failover import synchronous, theory
from dslab.protocols.failover.cases import CONFIRMED, COPIED, ORDERS, SPLIT_BRAIN
from dslab.protocols.failover.protocol import Backup, Heartbeat, Primary
from tests.lessons.own_code.failover_answers import RIGHT, WRONG, server
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, false_claims, got, play, received, sent
from tests.truth.course_of_run import (
    OBSTACLE,
    STOPPED,
    before,
    events_so_far,
    false_of_the_courses_nodes,
    is_so,
    now,
    sent_so_far,
)

TELLERS = ["sentences/takeovers.py"]
claims = Claims()


def other(truth):
    return "n1" if truth.event.node == "n2" else "n2"


def order(truth):
    return got(truth).fields["command"]


def ordered(truth, reply):
    requests = sent_so_far(truth, "ClientRequest", reply.target)
    return next((m.fields["command"] for m in requests if m.fields["number"] == reply.fields["number"]), "unknown")


def acknowledged(truth, until):
    return {name for m in received(truth, "n1", "Stored") if m.end_event <= until for name in m.fields["orders"]}


def takeover(truth):
    steps = [event for event in truth.trace.events[: truth.event.id + 1] if event.kind in ("timer", "deliver")]
    return next(event for event in steps if ["role", "primary"] in event.patch)


def heard_since_timer_was_set(truth):
    return any(m.end_event > truth.event.cause for m in received(truth, "n2", "Heartbeat"))


def took_over_in_a_pause(truth):
    faults = [event for event in truth.trace.events[: takeover(truth).id] if event.kind in ("pause", "resume", "crash")]
    return faults[-1].kind == "pause"


def both_lead(truth):
    return now(truth, "role", "n1") == now(truth, "role", "n2") == "primary"


FIXED = {
    r"n2 (times out and )?takes over as the primary": lambda truth, by_timer: (
        (truth.event.kind == "timer" or not by_timer) and before(truth, "role") != now(truth, "role") == "primary"
    ),
    r"n\d (acknowledges|does not acknowledge) a copy": lambda truth, verb: (
        got(truth).type == "Copy" and bool(sent(truth, "Stored")) == (verb == "acknowledges")
    ),
    "(?:It|But it) is a primary": lambda truth: now(truth, "role") == "primary",
    "It already has these orders": lambda truth: set(got(truth).fields["orders"]) <= set(before(truth, "orders")),
    "No heartbeat arrived in time": lambda truth: not heard_since_timer_was_set(truth),
    "But a heartbeat has arrived since it set its timer": heard_since_timer_was_set,
    "It cannot tell if the other server crashed": lambda truth: not heard_since_timer_was_set(truth),
    "Its timer was forced to expire early": lambda truth: truth.trace.events[truth.event.cause].kind == "timeout",
    "n2 could not tell a pause from a crash|n2 took over while n1 was paused": took_over_in_a_pause,
    "It sends the backup a copy and waits for an acknowledgement": lambda truth: sent(truth, "Copy"),
    "n1 gets an acknowledgement": lambda truth: got(truth).type == "Stored",
    r"It sends c\d no confirmation": lambda truth: not sent(truth, "ClientReply"),
    "Both act as the primary": both_lead,
    "Both act as the primary, because n2 could not tell a pause from a crash": took_over_in_a_pause,
    "It is the backup, and only a primary takes orders|But it is not the primary": lambda truth: (
        now(truth, "role") == "backup"
    ),
    "No other server is running, so there is no second replica": lambda truth: not truth.up(other(truth)),
    r"\w+ has this order too": lambda truth: order(truth) in now(truth, "orders", other(truth)),
    r"\w+ does not have it yet": lambda truth: order(truth) not in now(truth, "orders", other(truth)),
    r"\w+ also believes it is the primary and does not have this order": lambda truth: (
        both_lead(truth) and order(truth) not in now(truth, "orders", other(truth))
    ),
    "The next heartbeat will carry it": lambda truth: all(
        order(truth) in m.fields["orders"]
        for m in truth.trace.messages
        if (m.type, m.source) == ("Heartbeat", "n1") and m.sent_event > truth.event.id
    ),
    "n1 resumes, unaware that n2 took over": lambda truth: (
        both_lead(truth) and all(m.sent_event < takeover(truth).id for m in sent_so_far(truth, "Heartbeat", "n2"))
    ),
    "n1 is the primary, and its heartbeats can reach the backup n2": lambda truth: (
        truth.delivers("n1", "n2") and now(truth, "role", "n2") == "backup"
    ),
}
for pattern, check in FIXED.items():
    claims.of(pattern)(check)


@claims.of(r"n2 (?:learns of|stores) (?:order (\w)|(\d) orders)")
def learns(truth, name, count):
    new = set(now(truth, "orders")) - set(before(truth, "orders"))
    return new <= set(got(truth).fields["orders"]) and (new == {name} if name else len(new) == int(count))


@claims.of(r"It has had no heartbeat for (\d+) ms")
def is_silent_for(truth, ms):
    last_us = max((m.end_us for m in received(truth, "n2", "Heartbeat")), default=0)
    return round((truth.event.time_us - last_us) / 1000) == int(ms)


@claims.of(rf"It sends (\w+) to n1(?:, but ({OBSTACLE}))?")
def sends(truth, kind, obstacle):
    return any(m.target == "n1" for m in sent(truth, kind)) and (not obstacle or is_so(truth, obstacle))


@claims.of(r"n1 confirms (\d) orders")
def confirms_several(truth, count):
    return len({ordered(truth, m) for m in sent(truth, "ClientReply")}) == int(count)


@claims.of(r"The orders arrived with a heartbeat from (\w+)")
def with_heartbeat(truth, source):
    return (got(truth).type, got(truth).source) == ("Heartbeat", source)


@claims.of(r"\w+ (rejects|confirms) order (\w)(?: to \w+)?")
def answers(truth, verb, name):
    return (name, verb == "confirms") in [(ordered(truth, m), m.fields["ok"]) for m in sent(truth, "ClientReply")]


@claims.of(r"\w+ does not confirm order (\w) yet|But it does not confirm order (\w)")
def does_not_confirm(truth, *names):
    return all(ordered(truth, m) not in names for m in sent(truth, "ClientReply"))


@claims.of(r"But no acknowledgement of order (\w) has arrived")
def is_unacknowledged(truth, name):
    return name not in acknowledged(truth, truth.event.id)


@claims.of(r"It now knows that n2 has a copy|The backup has acknowledged a copy")
def is_acknowledged(truth):
    return {ordered(truth, m) for m in sent(truth, "ClientReply")} <= acknowledged(truth, truth.event.id)


@claims.of(r"n1 (waited until n2 had a copy|stopped waiting before n2's acknowledgement arrived)")
def has_waited(truth, what):
    reply = truth.trace.messages[truth.trace.events[truth.event.cause].message]
    return (ordered(truth, reply) in acknowledged(truth, reply.sent_event)) == what.startswith("waited")


@claims.of(r"n1 gives up on order (\w)")
def gives_up(truth, name):
    return all(ordered(truth, m) != name for m in truth.trace.messages if (m.type, m.source) == ("ClientReply", "n1"))


@claims.of(rf"\w+ does not have it and receives no heartbeats while ({OBSTACLE})")
def is_out_of_reach(truth, obstacle):
    return is_so(truth, obstacle) and order(truth) not in now(truth, "orders", other(truth))


@claims.of(r"(\w+)'s order (\w) is confirmed after (\d+) ms")
def is_confirmed(truth, client, name, ms):
    asked = events_so_far(truth, "invoke", client)[-1]
    is_timed = round((truth.event.time_us - asked.time_us) / 1000) == int(ms)
    return is_timed and (asked.detail["command"], truth.event.kind) == (name, "complete")


@claims.of(r"(\w+) answers (\w+), while (\w+) answers (\w+)")
def both_answer(truth, server, client, rival, other_client):
    confirmed = {
        name: [m.target for m in sent_so_far(truth, "ClientReply", name) if m.fields["ok"]] for name in ("n1", "n2")
    }
    return (confirmed[server][-1], confirmed[rival][-1]) == (client, other_client)


@claims.of(rf"The backup ({STOPPED})|({OBSTACLE}), but n2 is still the backup")
def still_backup(truth, stopped, obstacle):
    return is_so(truth, stopped or obstacle) and now(truth, "role", "n2") == "backup"


@claims.of(rf"(\w+) is the primary while ({STOPPED})(?:, but lacks (\w+)'s order (\w))?")
def sole_primary(truth, server, stopped, holder, name):
    if name and name not in set(now(truth, "orders", holder)) - set(now(truth, "orders", server)):
        return False
    return is_so(truth, stopped) and now(truth, "role", server) == "primary"


@claims.of(r"n1 and n2 (have different orders and )?both act as the primary, which is called a split brain")
def split_brain(truth, differ):
    are_different = now(truth, "orders", "n1") != now(truth, "orders", "n2")
    return both_lead(truth) and truth.running() == ["n1", "n2"] and bool(differ) == are_different


class Deaf(Backup):
    def on_heartbeat(self, sender, m):
        self.orders = ["z"]


class Timid(Backup):
    def on_silence_timeout(self):
        self.role = "candidate"


class Announces(Backup):
    def on_silence_timeout(self):
        self.role = "primary"
        self.broadcast(Heartbeat(()))


class Listening(Primary):
    def on_heartbeat(self, sender, m):
        pass


class NeverReplies(synchronous.WaitingPrimary):
    def on_stored(self, sender, m):
        self.waiting.clear()


class Unmoved(synchronous.WaitingPrimary):
    def on_stored(self, sender, m):
        pass


class RepliesLater(synchronous.WaitingPrimary):
    def on_stored(self, sender, m):
        self.due, self.waiting = self.waiting, {}
        self.set_timer("reply", after=5)

    def on_reply_timeout(self):
        for client, (number, _) in self.due.items():
            self.send(client, ClientReply(number, True, "confirmed"))


class Impatient(RepliesLater):
    def on_client_request(self, sender, m):
        super().on_client_request(sender, m)
        self.on_stored(sender, m)


def shop_with(backup, primary=Listening):
    system = failover.cluster()
    system.classes |= {"n1": primary, "n2": backup}
    return system


CRASH = [*ORDERS, at(CONFIRMED, "crash", node="n1")]
CUT = [*ORDERS, at(400, "cut", source="n1", target="n2"), at(450, "request", command="x", to="n2")]
LOST_STORED = [at(0, "drop_next", source="n2", target="n1", type="Stored")]
BACKUP_DOWN = [*ORDERS, at(400, "crash", node="n2"), at(800, "restart", node="n2"), at(1050, "timeout", node="n2")]


def test_every_attested_sentence_is_true():
    systems = [failover.cluster(timeout=lambda gaps: 2 * max(gaps)), *map(shop_with, (Deaf, Timid, Announces))]
    runs = [
        play(system, *faults, until=3600) for system in systems for faults in (SPLIT_BRAIN, CRASH, CUT, BACKUP_DOWN)
    ]
    for primary in (synchronous.WaitingPrimary, NeverReplies, Unmoved, RepliesLater, Impatient):
        runs.append(play(shop_with(synchronous.AcknowledgingBackup, primary), *ORDERS, until=800))
    for edits in ([], WRONG["acknowledges after the takeover"][1:]):
        runs.append(play(failover_server.system(server(*edits)), *LOST_STORED, *SPLIT_BRAIN, until=3600))
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.slow
@pytest.mark.parametrize("design", [*RIGHT, *WRONG])
def test_what_is_said_of_a_students_own_servers_is_true(design):
    system = failover_server.system(server(*(RIGHT[design] if design in RIGHT else WRONG[design][1:])))
    pause = [*ORDERS, at(COPIED, "pause", node="n1"), at(2800, "resume", node="n1")]
    for faults in (pause, [*LOST_STORED, *CRASH], CUT):
        assert false_claims(play(system, *faults, until=3200), claims) == []


PAUSE = [at(350, "pause", node="n1"), at(700, "resume", node="n1")]


@pytest.mark.parametrize(
    ("system", "faults", "read"),
    [
        (failover.cluster(), SPLIT_BRAIN, []),
        (synchronous.cluster(), [*ORDERS, at(1000, "pause", node="n1"), at(1500, "resume", node="n1")], ["waiting"]),
        (System({"n1": Primary, "n2": theory.Detector}), PAUSE, []),
    ],
)
def test_a_hidden_attribute_only_drops_its_clause(system, faults, read):
    true = [
        "Two servers start",
        "n1 is paused",
        r"Now c\d waits for the reply",
        "n2 is the primary while n1 is paused",
        "n1 and n2 (have different orders and )?both act as the primary, which is called a split brain",
        r"n\d does not have it (yet|and receives no heartbeats while n1 is paused)",
        "n2 acknowledges a copy",
        "The backup has acknowledged a copy",
        "No heartbeat arrived in time",
    ]
    assert changed_by_hiding(play(system, *faults, until=3600), true, also=read) == []
