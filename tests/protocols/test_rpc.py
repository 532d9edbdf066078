"""The checks of `write-a-stub` accept right stubs of any style, and say what a wrong one does."""

import itertools
import uuid
from dataclasses import dataclass

import pytest

import dslab
from dslab.check.exercises.feedback import CheckFailed
from dslab.protocols import rpc
from dslab.protocols.rpc import Request, steps
from dslab.sim.user_warnings import deliberately


class Plain(rpc.Stub):
    durable = {"n": 0}
    command = None

    def on_call(self, sender, m):
        self.n += 1
        self.command = m.command
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_retry_timeout(self):
        self.send("n1", Request(self.n, self.command))
        self.set_timer("retry", after=300)

    def on_reply(self, sender, m):
        if self.command and m.number == self.n and m.status != "UNAVAILABLE":
            self.end(m.status, m.result)

    def on_deadline_timeout(self):
        self.end("DEADLINE_EXCEEDED")

    def end(self, *outcome):
        self.command = None
        self.cancel_timer("retry")
        self.cancel_timer("deadline")
        self.finish(*outcome)


@dataclass
class Open:
    request: Request
    until: float
    again: float


class Polls(rpc.Stub):
    """Looks at its clock every 15 ms, and draws its ids."""

    def on_start(self):
        self.call = None

    def on_call(self, sender, m):
        self.call = Open(Request(f"id-{self.random.getrandbits(60)}", m.command), self.now + m.timeout, self.now)
        self.on_tick_timeout()

    def on_tick_timeout(self):
        if self.call and self.now >= self.call.until:
            self.call = self.finish(rpc.DEADLINE_EXCEEDED, "too late")
        elif self.call:
            if self.now >= self.call.again:
                self.send("n1", self.call.request)
                self.call.again += 300.0
            self.set_timer("tick", after=15.0)

    def on_reply(self, sender, m):
        if self.call and m.number == self.call.request.number and m.status != rpc.UNAVAILABLE:
            self.call = self.finish(m.status, m.result if m.status == rpc.OK else None)


class CountsStarts(rpc.Stub):
    """Its ids are pairs, and it never cancels a timer."""

    durable = {"starts": 0}

    def on_start(self):
        self.starts += 1
        self.calls, self.ended = [], set()

    def on_call(self, sender, m):
        self.calls.append(((self.starts, len(self.calls)), m.command))
        self.set_timer("limit", after=m.timeout)
        self.set_timer("again", after=0)

    def on_again_timeout(self):
        if self.calls[-1][0] not in self.ended:
            self.send("n1", Request(*self.calls[-1]))
            self.set_timer("again", after=300)

    def on_limit_timeout(self):
        self.on_reply("", rpc.Reply(self.calls[-1][0], "DEADLINE_EXCEEDED"))

    def on_reply(self, sender, m):
        if self.calls and m.number == self.calls[-1][0] and m.number not in self.ended and m.status != "UNAVAILABLE":
            self.ended.add(m.number)
            self.finish(status=m.status, result=m.result)


class ReadsTheClock(Plain):
    """Its ids come from the clock, so it needs no disk."""

    durable = {}

    def on_call(self, sender, m):
        self.n = self.now
        super().on_call(sender, m)


def judge(stub, seeds=()):
    for check in (steps.REPLIES, steps.RETRIES):
        dslab.judge_runs("stub", stub, check)
    dslab.judge_runs("stub", stub, steps.LATE, seeds=seeds)


@pytest.mark.parametrize("stub", [rpc.ReadyStub, Plain, Polls, CountsStarts, ReadsTheClock])
def test_right_stubs_pass(stub, capsys):
    judge(stub, range(6100, 6103))
    assert capsys.readouterr().out.count("stub: right") == 3


def hurried(self, sender, m):
    return self.on_retry_timeout() if m.status == "UNAVAILABLE" else Plain.on_reply(self, sender, m)


def cancels_first(self, sender, m):
    self.cancel_timer("retry")
    Plain.on_reply(self, sender, m)


def leaves_timers(self, *outcome):
    self.command = None
    self.finish(*outcome)


IDS = itertools.count(step=2)


def counts_in_the_class(self, sender, m):
    self.n = type(self).last = type(self).last + 2
    Plain.on_call(self, sender, m)


def counts_in_the_module(self, sender, m):
    self.n = next(IDS)
    Plain.on_call(self, sender, m)


@pytest.mark.parametrize(("change", "said"), [
    ({"durable": {}, "last": 0, "on_call": counts_in_the_class}, ".last, which all nodes share"),
    ({"durable": {}, "on_call": counts_in_the_module}, "Your stub: uses different ids"),
    ({"on_call": lambda self, sender, m: uuid.uuid4()}, "How can your stub avoid this"),
    ({"on_start": lambda self: self.missing}, "What did your stub expect"),
    ({"on_call": lambda self, sender, m: self.set_timer("retry", 300, 400)}, "Pass one duration"),
    ({"on_call": lambda self, sender, m: None}, "Which line of `on_call`"),
    ({"on_call": lambda self, sender, m: self.send("n1", m)}, "sends a Call to n1"),
    ({"on_call": lambda self, sender, m: self.send("n1", Request(m.command, 1))}, "takes the id first"),
    ({"on_call": lambda self, sender, m: self.missing}, "What did your stub expect"),
    ({"on_call": lambda self, sender, m: Plain.on_call(self, sender, rpc.Call(m.command, 1_000))}, "EXCEEDED at 400"),
    ({"on_call": lambda self, sender, m: Plain.on_call(self, sender, rpc.Call(m.command, 1))}, "Why does it end now"),
    ({"on_retry_timeout": lambda self: self.send("n1", Request(self.n, self.command))}, "Which timer makes"),
    ({"on_reply": lambda self, sender, m: None}, "Which line calls `self.finish`"),
    ({"on_reply": lambda self, sender, m: self.end(m.status)}, "Which two fields"),
    ({"on_reply": lambda self, sender, m: m.status == "UNKNOWN" or Plain.on_reply(self, sender, m)}, "the only one"),
    ({"on_reply": hurried}, "Should a reply ever"),
    ({"on_reply": cancels_first}, "What has it done to your timers"),
    ({"end": leaves_timers}, "Which timer is still running"),
])
def test_wrong_stubs_are_told_why(change, said):
    with pytest.raises(CheckFailed) as failed:
        judge(type("Wrong", (Plain,), change))
    assert said in " ".join(str(failed.value).split())


@deliberately()  # some calls name a procedure that does not exist
def test_the_hidden_runs_end_calls_in_every_way():
    statuses = set()
    for case in map(steps.random_case, range(6100, 6112)):
        trace = dslab.simulate(rpc.cluster(), seed=case.seed, schedule=case.schedule, until=case.until)
        assert len(trace.history) == 6
        statuses |= {call["result"] for call in trace.history}
    assert statuses >= {"OK", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED"} and None not in statuses
