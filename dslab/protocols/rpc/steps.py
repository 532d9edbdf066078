"""The exercise: a stub with ids, retries, a deadline and status codes. `judge_runs` takes each `Check`.

Only the stub's messages and their times count, so its attributes, its timers and the form of its ids are free.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Any

from dslab.protocols.lost_requests.protocol import TIMEOUT
from dslab.sim import MessageRecord, Node, System, Trace, simulate
from dslab.sim.case import Case, at
from dslab.sim.errors import DeterminismError
from dslab.sim.feedback import feedback_lines

from . import protocol
from .cases import LOCAL, call, restart, slow
from .protocol import CALLER, DEADLINE_EXCEEDED, OK, SERVER, STUB, UNAVAILABLE

SLACK = 20      # ms by which a stub may be late, so that it may also look at its clock in short intervals
READY_AT = 500  # ms until which a server that is starting replies UNAVAILABLE
MOST_EVENTS = 3_000     # of a short run


class Starting(protocol.SavesFirst):
    """It is not ready at first."""

    def is_busy(self) -> bool:
        return self.now < READY_AT or super().is_busy()


def _case(name: str, story: str, *actions: dict[str, Any], until: int = 1_500) -> Case:
    return Case(name, story, [*LOCAL, *sorted(actions, key=lambda action: action["at"])], until)


def _lost(source: str, target: str, until: int) -> list[dict[str, Any]]:
    return [at(0, "cut", source=source, target=target), at(until, "mend", source=source, target=target)]


_A, _B = call(0, "print A"), call(0, "print B")
_REPLIES = (
    _case("one-call", 'c1 called "print A". No message was lost.', _A),
    _case("error", 'c1 called "paint A", which the server does not understand.', call(0, "paint A")),
    _case("unknown", 'c1 called "print A". The server crashed, restarted, and replied UNKNOWN to the retry.',
          _A, *restart(80, SERVER)),
    _case("two-calls", 'c1 called "print A", and then "print A" again.', _A, _A),
    _case("error-second", 'c1 called "print A", and then "paint A", which the server does not understand.',
          _A, call(0, "paint A")),
    _case("reply-twice", 'c1 called "print A". The network delivered every reply twice.',
          at(0, "link", source=SERVER, target=STUB, duplicate=1), _A),
    _case("long-run", 'c1 called "print A" 70 times. No message was lost.', *[_A] * 70, until=16_000),
)
_RETRIES = (
    _case("lost-replies", 'c1 called "print A". The first two replies were lost.', *_lost(SERVER, STUB, 500), _A),
    _case("silence", 'c1 called "print A" with a timeout of 1000 ms. Every request was lost.',
          *_lost(STUB, SERVER, 2_000), _A, until=2_000),
    _case("short-deadline", 'c1 called "print A" with a timeout of 400 ms. Every request was lost.',
          *_lost(STUB, SERVER, 2_000), call(0, "print A within 400")),
    _case("starting", 'c1 called "print A". The server replied UNAVAILABLE for the first 500 ms.', _A),
    _case("long-outage", 'c1 called "print A" with a timeout of 40,000 ms. Every request was lost for 31,000 ms.',
          *_lost(STUB, SERVER, 31_000), call(0, "print A within 40000"), until=32_000),
)
_LATE = (
    _case("after-the-deadline", 'c1 called "print A" with a timeout of 250 ms. The reply was slow.',
          slow(0, SERVER, STUB, 300), call(0, "print A within 250")),
    _case("during-the-next-call", 'c1 called "print A" with a timeout of 250 ms, and then "print B". The first reply '
          "was slow.", slow(0, SERVER, STUB, 200), call(0, "print A within 250"), _B),
    _case("during-retries", 'c1 called "print A" with a timeout of 250 ms, and then "print B". The first reply was '
          "slow, and the requests for B were lost.", slow(0, SERVER, STUB, 200), call(0, "print A within 250"), _B,
          at(200, "cut", source=STUB, target=SERVER)),
    _case("later-call", 'c1 called "print A" and got its result. At 800 ms it called "print B", and those requests '
          "were lost.", _A, at(700, "cut", source=STUB, target=SERVER), call(800, "print B"), until=2_200),
    _case("restart", 'c1 called "print A" and got its result. The stub crashed and restarted, and c1 called "print B".',
          _A, *restart(500, STUB), call(600, "print B")),
    _case("reply-after-restart", 'c1 called "print A" with a timeout of 250 ms. After the deadline, the stub crashed '
          "and restarted. Then the slow reply arrived.",
          slow(0, SERVER, STUB, 400), call(0, "print A within 250"), *restart(400, STUB)),
)


def random_case(seed: int) -> Case:
    """Six calls over links that lose, copy and reorder messages. The server restarts, and so does the idle stub."""
    random = Random(f"rpc/{seed}")
    actions = [at(0, "link", source=source, target=target, latency=[10, 400], loss=0.25, duplicate=0.25)
               for source, target in ((STUB, SERVER), (SERVER, STUB))]
    for start in (0, 3_000):
        actions += [call(start, f"{random.choice(['print'] * 4 + ['paint'])} {random.choice('ABC')} "
                                f"within {random.choice([250, 450, 700, 950])}") for _ in range(3)]
        actions += restart(start + random.randrange(2_000), SERVER)
    story = ("c1 made six calls. The network lost, duplicated and delayed messages, and the server and the stub "
             "restarted.")
    return _case(f"seed-{seed}", story, *actions, *restart(2_950, STUB), until=6_500)._replace(seed=seed)


@dataclass
class _Open:
    """A call that has not ended. Times are in ms."""

    command: str
    began: float
    deadline: float
    copies: list[MessageRecord] = field(default_factory=list)
    reply: MessageRecord | None = None      # the first that must end it
    disturbed: bool = False                 # whether another reply has come since the last copy

    @property
    def next_copy(self) -> float:
        return self.copies[-1].sent_us / 1000 + TIMEOUT if self.copies else self.began


class _Wrong(Exception):
    """The first thing that the stub does wrong: what was expected, what it did, a question, and any harm."""

    def __init__(self, expected: str, did: str, question: str, harm: str = "") -> None:
        super().__init__(expected, did, question, harm)


class _Watcher:
    """Follows what the stub receives and sends."""

    def __init__(self) -> None:
        self.open: _Open | None = None
        self.used: list[Any] = []           # the ids of the calls that have ended
        self.commands: list[str] = []       # the command that was sent with each of those ids
        self.restarted = False

    def wait_until(self, now: float) -> None:
        """Raises _Wrong if something was due before now."""
        if not (one := self.open):
            return
        if one.reply and (arrived := (one.reply.end_us or 0) / 1000) + SLACK < now:
            status = one.reply.fields["status"]
            raise _Wrong(f"ends the call with {status} at {_ms(arrived)}, when that reply arrives", "keeps waiting",
                         "Which line calls `self.finish` for a reply with the id of the open call?" if status == OK else
                         "Which status code is the only one after which the stub keeps trying?",
                         "The caller is left waiting, although the server has answered.")
        if one.reply is None and one.next_copy + SLACK < min(now, one.deadline):
            raise _Wrong(f"sends {'a retry' if one.copies else 'the request'} at {_ms(one.next_copy)}",
                         "does not send anything at that time", self.why_send(one))
        if one.deadline + SLACK < now:
            raise _Wrong(f"ends the call with {DEADLINE_EXCEEDED} at {_ms(one.deadline)}", "keeps waiting",
                         "The deadline is `m.timeout` ms after the call began, whatever happens in between. "
                         "When does your stub notice it?", "The caller waits longer than its timeout allows.")

    def receive(self, m: MessageRecord, now: float) -> None:
        if m.type == "Call":
            self.open = _Open(m.fields["command"], now, now + m.fields["timeout"])
        elif (one := self.open) and not one.reply:
            if self.is_for(one, m) and m.fields["status"] != UNAVAILABLE:
                one.reply = m
            else:
                one.disturbed = True

    def is_for(self, one: _Open, m: MessageRecord) -> bool:
        return bool(one.copies) and m.fields["number"] == one.copies[0].fields["number"]

    def send(self, m: MessageRecord, now: float, heard: MessageRecord | None) -> None:
        """`heard` is the reply that the stub is handling, if any."""
        if (m.type, m.target) == ("Request", SERVER):
            self.request(m, now, heard)
        elif (m.type, m.target) == ("Return", CALLER):
            self.finish(m.fields["status"], m.fields["result"], now, heard)
        else:
            raise _Wrong("sends only a Request, and only to n1", f"sends a {m.type} to {m.target}",
                         "According to the task, how do you send a request, and how do you end a call?")

    def request(self, m: MessageRecord, now: float, heard: MessageRecord | None) -> None:
        number, command = m.fields["number"], m.fields["command"]
        if not (one := self.open):
            raise _Wrong("sends nothing after the call has ended", f"sends a request at {_ms(now)}",
                         "Which timer is still running when a call has ended?")
        if command != one.command:
            raise _Wrong(f"sends the command {one.command!r}", f"sends the command {command!r:.60}",
                         "A `Request` takes the id first, followed by the call's `m.command`. What does your stub "
                         "pass?")
        if one.copies and number != (first := one.copies[0].fields["number"]):
            raise _Wrong(f"sends the retry with the id {first!r:.30}", f"sends it with the id {number!r:.30}",
                         "How can the server recognise this request as a retry?",
                         "The server cannot tell this retry from a new call, so the command can run twice.")
        if number in self.used:
            raise _Wrong("gives the new call a new id", f"reuses the id {number!r:.30}",
                         "The server still has this id. What does your stub remember after a restart?" if self.restarted
                         else "How can the server tell this call from a retry of the earlier one?",
                         "The server can mistake this call for a retry, and send an old result without running it.")
        if now < one.next_copy - SLACK:
            raise _Wrong(f"does not retry before {_ms(one.next_copy)}", f"retries at {_ms(now)}",
                         "Should a reply ever make your stub send a request?" if heard else
                         f"A retry is due {TIMEOUT} ms after the previous attempt. Which line sent this one?")
        one.copies.append(m)
        one.disturbed = False

    def finish(self, status: Any, result: Any, now: float, heard: MessageRecord | None) -> None:
        did = f"calls finish({status!r:.40}{'' if result is None else f', {result!r:.40}'}) at {_ms(now)}"
        if not (one := self.open):
            raise _Wrong("ends each call only once", f"{did}, when no call is open",
                         "How does your stub know that it no longer waits for this reply?" if heard else
                         "Which timer is still running when a call has ended?",
                         "The caller receives a result that it is not waiting for.")
        timed_out = status == DEADLINE_EXCEEDED and now >= one.deadline - 1
        if one.reply and not timed_out:
            want = one.reply.fields
            if status != want["status"] or (status == OK and result != want["result"]):
                raise _Wrong(f"calls finish({want['status']!r}, {want['result']!r})", did,
                             "Which two fields of the reply does the caller need?",
                             "The caller does not learn what the server answered.")
        elif not timed_out:
            harm = self.harm_of_ending(one, status, result, heard)
            raise _Wrong("keeps waiting", did, self.why_wait(one, heard), harm)
        self.used += [m.fields["number"] for m in one.copies[:1]]
        self.commands += [m.fields["command"] for m in one.copies[:1]]
        self.open = None

    def harm_of_ending(self, one: _Open, status: Any, result: Any, heard: MessageRecord | None) -> str:
        """What it means for the caller that its call ends too early."""
        is_passed_on = heard is not None and (status, result) == (heard.fields["status"], heard.fields["result"])
        if heard and is_passed_on and heard.fields["number"] in self.used:
            earlier = self.commands[self.used.index(heard.fields["number"])]
            return f'{CALLER} called "{one.command}", but receives the result of its earlier call "{earlier}".'
        return f'The call "{one.command}" ends before its deadline, although the server could still have answered it.'

    def why_send(self, one: _Open) -> str:
        if not one.copies:
            return "Which line of `on_call` sends the request to n1?"
        if one.disturbed:
            return "A reply has arrived that must not end this call. What has it done to your timers?"
        if len(one.copies) == 1:
            return f"Which timer makes your stub send the request again after {TIMEOUT} ms?"
        return "A timer expires only once. Where does your stub set it again?"

    def why_wait(self, one: _Open, heard: MessageRecord | None) -> str:
        if heard is None:
            return f"No reply has ended this call, and its deadline is at {_ms(one.deadline)}. Why does it end now?"
        if self.is_for(one, heard):
            return ("UNAVAILABLE means that the server cannot handle requests right now. What could a later retry "
                    "achieve?")
        return f"This reply has the id {heard.fields['number']!r:.30}. Which call does it belong to?"


def _ms(time: float) -> str:
    return f"{time:.0f} ms"


def _ids(trace: Trace) -> list[str]:
    return [repr(m.fields["number"]) for m in trace.messages if m.type == "Request"]


@dataclass(frozen=True)
class Check:
    """Some of the cases, as an exercise for `judge_runs`."""

    CASES: tuple[Case, ...]
    RIGHT: str
    NOUN = "stub"

    def system(self, stub: type[Node], case: Case) -> System:
        """The student's stub between the caller and a server."""
        return protocol.cluster(stub=stub, server=Starting if case.name == "starting" else protocol.SavesFirst)

    random_case = staticmethod(random_case)

    def simulate_case(self, system: System, case: Case) -> Trace:
        """A simulated restart does not erase a counter outside the node. It shows when the run is made again."""
        budget = max(MOST_EVENTS, int(case.until))     # a stub may look at its clock all through a long run
        run = partial(simulate, system, seed=case.seed, schedule=case.schedule, until=case.until, budget=budget)
        trace = run()
        if case.name == "restart" and _ids(trace) != _ids(run()):
            raise DeterminismError("uses different ids when this run is repeated, so they depend on something outside "
                                   "`self`, such as a class attribute or a global counter. A real restart would erase "
                                   "that and keep only what is in `durable`.")
        return trace

    def judge(self, case: Case, trace: Trace) -> list[str]:
        """What was expected, what the stub did, and a question; nothing if the run is right."""
        return self.judge_beginning(trace, len(trace), trace.until_us / 1000)

    def judge_beginning(self, trace: Trace, events: int, until: float = 0) -> list[str]:
        """The same for the first events, and the time until `until`."""
        watcher, sent = _Watcher(), defaultdict(list)
        for m in trace.messages:
            if m.source == STUB and m.copy_of is None:
                sent[m.sent_event].append(m)
        try:
            for event in (event for event in trace.events[:events] if event.node == STUB):
                now = event.time_us / 1000
                watcher.wait_until(now)
                watcher.restarted |= event.kind == "restart"
                heard = trace.messages[event.message or 0] if event.kind == "deliver" else None
                if heard:
                    watcher.receive(heard, now)
                for m in sent[event.id]:
                    watcher.send(m, now, heard if heard and heard.type == "Reply" else None)
            watcher.wait_until(until)
        except _Wrong as wrong:
            expected, did, question, harm = wrong.args
            return feedback_lines(("Expected", expected), ("Your stub", did), harm=harm, question=question)
        return []

    def judge_exception(self, trace: Trace, told: str) -> list[str]:
        """The lines for an exception in the stub."""
        return feedback_lines(("Your stub", told), question="What did your stub expect here?")


REPLIES = Check(_REPLIES, "Each call got its own id and ended once, with the server's status code.")
RETRIES = Check(_RETRIES, "Your stub retried with the same id and gave up at the deadline.")
LATE = Check(_LATE, "No call was affected by an earlier one.")
