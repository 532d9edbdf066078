"""The exercise about the clock: right answers in several styles pass, and wrong ones are told the truth."""

import math
from collections import namedtuple
from dataclasses import dataclass
from fractions import Fraction

import pytest

from dslab import CheckFailed, DslabError, simulate
from dslab.check.exercises.runs import judge_runs
from dslab.protocols import ntp
from dslab.protocols.ntp import Query, steps
from dslab.view import narrate, read

CHECKS = (steps.EXACT, steps.DRIFTING, steps.NARROW)
Ends = namedtuple("Ends", "earliest latest")


class Midpoint(ntp.IntervalClient):
    """NTP's estimate with an error on both sides, from the best sample alone. It asks as seldom as it may."""

    def on_start(self):
        super().on_start()
        self.best = None
        self.set_timer("ask", after=1_000)

    def on_ask_timeout(self):
        self.send("server", Query(self.now))
        self.set_timer("ask", after=1_000)

    def error(self, sample):
        return sample["delay"] / 2 + (self.now - sample["sent"]) * self.drift / (1 - self.drift)

    def on_reply(self, sender, m):
        new = {"offset": (m.t2 - m.t1 + m.t3 - self.now) / 2, "delay": self.now - m.t1 - m.t3 + m.t2, "sent": m.t1}
        self.best = min(self.best or new, new, key=self.error)

    def interval(self):
        if self.best:
            middle = self.now + self.best["offset"]
            return Ends(middle - self.error(self.best), middle + self.error(self.best))


class Running(ntp.IntervalClient):
    """Moves one interval along. It numbers its queries, and asks as often as it may."""

    def on_start(self):
        super().on_start()
        self.earliest, self.latest, self.at, self.sent = -math.inf, math.inf, self.now, []
        self.on_poll_timeout()

    def on_poll_timeout(self):
        self.broadcast(Query(len(self.sent)))
        self.sent.append(self.now)
        self.set_timer("poll", after=100)

    def on_reply(self, sender, m):
        self.interval()
        self.earliest = max(self.earliest, m.t3)
        self.latest = min(self.latest, m.t2 + (self.now - self.sent[m.t1]) / (1 - self.drift))

    def interval(self):
        passed, self.at = self.now - self.at, self.now
        self.earliest += passed * (1 - self.drift)
        self.latest += passed / (1 - self.drift)
        return [self.earliest, self.latest]


@dataclass(frozen=True)
class Sample:
    reply: ntp.Reply
    arrived: float

    def ends(self, now, drift):
        return (Fraction(self.reply.t3 + (now - self.arrived) / (1 + drift)),
                Fraction(self.reply.t2 + (now - self.reply.t1) / (1 - drift)))


class Narrowest(ntp.IntervalClient):
    """Keeps objects, drops the second copy of a reply, and asks at random times."""

    def on_start(self):
        super().on_start()
        self.samples = {}
        self.set_timer("ask", after=0)

    def on_ask_timeout(self):
        self.send("server", Query(t1=self.now))
        self.set_timer("ask", between=(200, 700))

    def on_reply(self, sender, m):
        self.samples.setdefault((m.t1, m.t2), Sample(m, self.now))

    def interval(self):
        return min((one.ends(self.now, self.drift) for one in self.samples.values()),
                   key=lambda ends: ends[1] - ends[0], default=None)


@pytest.mark.parametrize("client", [Midpoint, Running, Narrowest, ntp.theory.Bounding])
def test_right_answers_pass(client):
    for check in CHECKS:
        assert "right" in judge_runs("clock", client, check, seeds=range(1700, 1712) if check is steps.NARROW else ())


def changed(**members):
    return type("Changed", (Narrowest,), members)


def only_in_time(self, sender, m):
    if self.now - m.t1 < 500:
        Narrowest.on_reply(self, sender, m)


def flooding(self):
    self.send("server", Query(self.now))
    self.set_timer("ask", after=50)


def starts_late(self):
    Narrowest.on_start(self)
    self.set_timer("ask", after=500)


def asks_seldom(self):
    self.send("server", Query(self.now))
    self.set_timer("ask", after=2_000)


def silent_display(self):
    Narrowest.on_start(self)
    self.cancel_timer("display")


@pytest.mark.parametrize(("client", "told"), [
    (changed(interval=lambda self: (-1e9, 1e9) if self.samples else None), "which the best reply allows"),
    (changed(interval=lambda self: (self.now, self.now)), "contains the true time"),
    (changed(interval=lambda self: (0, 1e9), on_start=starts_late), "before its first reply"),
    (changed(interval=lambda self: None), "What has your client kept"),
    (changed(interval=lambda self: self.now), "must return None or two numbers"),
    (changed(interval=lambda self: (math.nan, 1)), "must return None or two numbers"),
    (changed(on_reply=only_in_time), "Even a late reply"),
    (changed(on_reply=lambda self, sender, m: self.samples[m.t1]), "still have this key"),
    (changed(on_ask_timeout=flooding), "sends 12 between"),
    (changed(on_ask_timeout=asks_seldom), "Is your timer too long"),
    (changed(on_ask_timeout=lambda self: self.send("server", Query(self.now))), "What triggers your next query"),
    (changed(on_ask_timeout=lambda self: self.now()), "write () after a value"),
    (changed(on_reply=lambda self, sender, m: setattr(self, "interval", (m.t2, m.t3))), "under a method's name"),
    (changed(on_reply=lambda self, sender, m: m.t4), "A reply has only t1, t2 and t3"),
    (changed(on_reply=lambda self, sender, m: self.best), "initialise this attribute"),
    (changed(interval=lambda self: max(self.samples), on_start=starts_late), "No reply has arrived yet"),
    (changed(on_start=lambda self: None), "super().on_start()"),
    (changed(on_start=silent_display), "five times a second"),
    (ntp.theory.NewestQuery, "Which query does this reply belong to"),
])
def test_wrong_answers_are_told_why(client, told):
    with pytest.raises(CheckFailed) as failed:
        judge_runs("clock", client, steps.EXACT)
    assert told in " ".join(str(failed.value).split()) and "Your server" not in str(failed.value)


class CountsFromZero(Narrowest):
    """Uses no reading of the server, since every run begins at the true time 0."""

    def on_start(self):
        super().on_start()
        self.began = self.now

    def interval(self):
        return (self.now - self.began - 1, self.now - self.began + 1) if self.samples else None


class TrustsLatency(Narrowest):
    """Believes that no message takes less than 4 ms."""

    def interval(self):
        ends = super().interval()
        return ends and (ends[0] + 4, ends[1] - 4)


@pytest.mark.parametrize(("client", "check"), [(CountsFromZero, steps.EXACT), (CountsFromZero, steps.NARROW),
                                               *((TrustsLatency, check) for check in CHECKS)])
def test_an_interval_that_is_right_by_luck_is_refused(client, check):
    with pytest.raises(CheckFailed) as failed:
        judge_runs("clock", client, check)
    assert "only by luck" in " ".join(str(failed.value).split())


def test_the_stub_is_not_answered():
    assert "not answered" in judge_runs("clock", ntp.IntervalClient, steps.EXACT)


def test_a_story_is_true_of_the_first_query_too():
    case = next(one for one in steps.EXACT.CASES if one.name == "slow-queries")
    trace = simulate(steps.EXACT.system(Running, case), seed=1, schedule=case.schedule, until=500)
    assert {(m.type, m.due_us - m.sent_us) for m in trace.messages} == {("Query", 150_000), ("Reply", 5_000)}


def test_a_drift_bound_is_below_one():
    with pytest.raises(DslabError, match="less than 1"):
        ntp.bounding(Running, drift=5)


@pytest.mark.parametrize("system", [ntp.estimating(3), ntp.timeouts.waiting(), ntp.bounding(Running, drift=0.1)])
def test_a_system_is_told_in_its_own_words_and_can_be_copied(system):
    trace = simulate(system, seed=1, schedule=[{"at": 0, "do": "drop_next", "source": "server", "target": "client"}],
                     until=1_200)
    told = narrate(read(trace))
    assert all(told[event.id][0].startswith("Th") and "…" not in str(told[event.id])
               for event in trace.events if event.kind in ("deliver", "timer"))
    assert eval(system.code, {"ntp": ntp, "Running": Running}).options == system.options
