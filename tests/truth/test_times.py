"""What a lab says of a time client is true, whatever it calls its attributes and whichever interval it shows."""

import pytest

from dslab import at, ntp
from dslab.protocols.ntp.cases import SLOW_QUERIES, UNEVEN_LINK
from dslab.protocols.ntp.protocol import Query
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import events_so_far, is_so, now, sent_so_far, value_after

TELLERS = ["sentences/times.py"]
claims = Claims()


def displays(truth):
    """Return each event in which the client has computed its interval, with that interval."""
    events = [event for event in events_so_far(truth, "timer", "client") if event.detail == "display"]
    return [(event, value_after(truth, event.id, "client", "display")) for event in events]


def holds(event, interval):
    return interval[0] <= event.time_us / 1000 <= interval[1]


def server_error(truth):
    reply = max(received(truth, "client", "Reply"), key=lambda m: m.end_event)
    return round(reply.fields["t3"] - reply.sent_us / 1000)


def query_of_reply(truth):
    (query,) = [m for m in received(truth, "server", "Query") if m.fields["t1"] == got(truth).fields["t1"]]
    return query


@claims.of(r"The client and the time server start|The lab's own time is the true time")
def starts(truth):
    return truth.event.kind == "start"


@claims.of(r"The client asks for the time")
def asks(truth):
    return sent(truth, "Query")


@claims.of(r"The query carries t1 = (\d+)(?:, but the (server is \w+|link is cut))?")
def query_carries(truth, t1, obstacle):
    if obstacle and not (truth.cut("client", "server") if "link" in obstacle else is_so(truth, obstacle)):
        return False
    return round(sent(truth, "Query")[-1].fields["t1"]) == int(t1)


@claims.of(r"The client receives a reply")
def receives(truth):
    return (got(truth).source, got(truth).type) == ("server", "Reply")


@claims.of(r"It carries t1 = (-?\d+), t2 = (-?\d+), t3 = (-?\d+)")
def reply_carries(truth, *readings):
    return [round(value) for value in got(truth).fields.values()] == list(map(int, readings))


@claims.of(r"The query sent at (\d+) ms gets its reply")
def gets_reply(truth, ms):
    return query_of_reply(truth).sent_us // 1000 == int(ms)


@claims.of(r"The query took (\d+) ms and the reply (\d+) ms")
def took(truth, *times):
    return [round((m.end_us - m.sent_us) / 1000) for m in (query_of_reply(truth), got(truth))] == list(map(int, times))


@claims.of(r"The client has no interval")
def no_interval(truth):
    return now(truth, "display") is None


@claims.of(r"It tried to compute one at true time (\d+) ms")
def tried(truth, ms):
    return truth.event.detail == "display" and round(truth.event.time_us / 1000) == int(ms)


@claims.of(r"The interval at (\d+) ms is (.+)")
def interval(truth, ms, ends):
    return tried(truth, ms) and str(now(truth, "display")) == ends


@claims.of(r"The interval is (?:(\d+) ms wide|empty)")
def width(truth, ms):
    earliest, latest = now(truth, "display")
    return latest - earliest == int(ms) if ms else latest < earliest


@claims.of(r"The true time lies (inside|outside) it")
def lies(truth, where):
    return holds(truth.event, now(truth, "display")) == (where == "inside")


@claims.of(r"The interval (widens to|narrows to|keeps its width of) (\d+) ms")
def changes(truth, verb, ms):
    old, new = (ends[1] - ends[0] for _, ends in displays(truth)[-2:])
    return new == int(ms) and {"widens to": new > old, "narrows to": new < old}.get(verb, new == old)


@claims.of(r"(A|No) new reply has arrived(?:, and the clock may have drifted)?")
def news(truth, article):
    previous, _ = displays(truth)[-2]
    return any(m.end_event > previous.id for m in received(truth, "client", "Reply")) == (article == "A")


@claims.of(r"The server's clock was (\d+) ms (ahead|behind)")
def wrong_server(truth, ms, way):
    return server_error(truth) == (int(ms) if way == "ahead" else -int(ms))


@claims.of(r"The interval misses the true time on the same side")
def same_side(truth):
    earliest, latest = now(truth, "display")
    return earliest > truth.event.time_us / 1000 if server_error(truth) > 0 else latest < truth.event.time_us / 1000


@claims.of(r"The client's last interval (contained|missed) the true time")
def last_interval(truth, verb):
    return holds(*[shown for shown in displays(truth) if shown[1]][-1]) == (verb == "contained")


@claims.of(r"The (server is \w+)")
def server_is(truth, status):
    return is_so(truth, status) and sent_so_far(truth, "Query")


class Bounded(ntp.IntervalClient):
    def on_start(self):
        super().on_start()
        self.sample = None
        self.on_ask_timeout()

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=500)

    def on_reply(self, sender, m):
        self.sample = [m.t3 - self.now, m.t2 - m.t1, self.now]

    def interval(self):
        if self.sample is None:
            return None
        least, most, when = self.sample
        slack = (self.now - when) * self.drift
        return self.now + least - slack, self.now + most + slack


class SameNames(Bounded):
    """Its attributes have the names of those of the course's other clients."""

    shows = ("display", "clock", "sample", "estimate", "round_trip", "average", "waiting", "wall", "monotonic")
    clock = estimate = round_trip = average = waiting = wall = monotonic = 0


class SameStamp(Bounded):
    def on_ask_timeout(self):
        self.send("server", Query(0))
        self.send(self.id, Query(0))
        self.set_timer("ask", after=90)

    def on_query(self, sender, m):
        pass


class Backwards(Bounded):
    def interval(self):
        return self.now + 5, self.now - 5


WRONG_SERVER = [*UNEVEN_LINK, at(300, "skew", node="server", offset=-1000), at(900, "crash", node="server")]


def test_every_attested_sentence_is_true():
    systems = [ntp.bounding(client) for client in (Bounded, SameNames, SameStamp, Backwards)]
    runs = [play(system, *faults, until=1300) for system in systems for faults in (UNEVEN_LINK, WRONG_SERVER)]
    runs.append(play(ntp.bounding(Bounded), *ntp.cases.NO_REPLY, until=600))
    check_tellers(TELLERS, runs, claims)


@pytest.mark.parametrize(
    ("system", "faults", "read"),
    [
        (ntp.bounding(Bounded), WRONG_SERVER, ["display"]),
        (ntp.estimating(3), SLOW_QUERIES, ["round_trip", "estimate", "average"]),
        (ntp.timeouts.waiting(), ntp.cases.NO_REPLY, ["waiting", "wall", "monotonic"]),
    ],
)
def test_a_hidden_attribute_only_drops_its_clause(system, faults, read):
    true = ["server is down", "server's clock is 1000 ms behind"]
    assert changed_by_hiding(play(system, *faults, until=1300), true, also=read) == []
