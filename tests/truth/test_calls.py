"""What a lab says of a stub and its calls is true, whatever the stub sends."""

import pytest

from dslab import at, rpc
from dslab.protocols.lost_requests.protocol import Request
from dslab.protocols.rpc.cases import CALLS_AGAIN, LOCAL, PRINT, call, restart
from dslab.protocols.rpc.protocol import ReadyStub
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import (
    OBSTACLE,
    arrived,
    events_so_far,
    false_of_the_courses_nodes,
    is_how_often,
    is_so,
    sent_so_far,
)

TELLERS = ["sentences/calls.py"]
claims = Claims()


def began(truth):
    return events_so_far(truth, "invoke")[-1]


def in_this_call(truth, kind):
    return [m for m in sent_so_far(truth, kind) if m.sent_event >= began(truth).id]


def ids(messages):
    return [str(m.fields["number"]) for m in messages]


def statuses(truth):
    """Return those of the replies that have arrived for the present call's requests."""
    replies = [m for m in received(truth, "stub", "Reply") if m.end_event > began(truth).id]
    return [m.fields["status"] for m in replies if str(m.fields["number"]) in ids(in_this_call(truth, "Request"))]


def is_printed(truth):
    pages = [m.fields["text"] for m in arrived(truth, "Page") if m.end_event > began(truth).id]
    return began(truth).detail["command"].split()[1] in pages


def is_open(truth):
    return "c1" in truth.waiting and not in_this_call(truth, "Return")


def ends_call(truth):
    return "c1" in truth.waiting and sent(truth, "Return")[:1] == in_this_call(truth, "Return")[:1] != []


def caller_only_hears_of_it(truth):
    return truth.event.kind == "complete" and {m.type for m in truth.trace.messages if m.target == "n1"} <= {"Request"}


def starts_deadline(truth):
    return got(truth).type == "Call" and got(truth).copy_of is None


FIXED = {
    "c1 and its stub run on the same machine": lambda truth: "stub" in truth.servers,
    "The network lies between the stub and (?:n1|the server)": lambda truth: "n1" in truth.servers,
    "The call goes to its stub": lambda truth: sent(truth, "Call")[0].target == "stub",
    "Its stub will talk to the server": lambda truth: any(m.type == "Request" for m in truth.trace.messages),
    "The page has been printed": is_printed,
    "But its page has not been printed during this call": lambda truth: not is_printed(truth),
    "The server believes that the page was printed, but it was not": lambda truth: (
        "OK" in statuses(truth) and in_this_call(truth, "Page") and not is_printed(truth)
    ),
    "The (?:stub|caller) stops waiting(?:, but the server does not know that)?": caller_only_hears_of_it,
    "The stub has received no such reply to this call": lambda truth: (
        truth.event.detail["result"] not in statuses(truth)
    ),
    "The stub has received this status in a reply": lambda truth: truth.event.detail["result"] in statuses(truth),
    "The server cannot handle the request at the moment": lambda truth: "UNAVAILABLE" in statuses(truth),
    "The server does not understand the command": lambda truth: "INVALID_ARGUMENT" in statuses(truth),
    "A crash interrupted the request": lambda truth: events_so_far(truth, "crash", "n1"),
    "The server cannot tell if it printed": lambda truth: "UNKNOWN" in statuses(truth),
    "The countdown to the deadline starts now": starts_deadline,
    "The call is still open": is_open,
    "Its timer has expired, and the call is still open": lambda truth: truth.event.kind == "timer" and is_open(truth),
    "But it has ended the call": lambda truth: in_this_call(truth, "Return"),
    "But no call is open": lambda truth: "c1" not in truth.waiting,
    "The stub ends the call": ends_call,
    "The stub ends the call with an old reply": lambda truth: (
        ends_call(truth) and sent(truth, "Return")[0].fields["status"] == got(truth).fields["status"]
    ),
    "The stub sends an extra Return": lambda truth: sent(truth, "Return") and not ends_call(truth),
    "The stub does not pass it on(?: now)?": lambda truth: not sent(truth, "Return"),
    "One of its timers has expired": lambda truth: truth.event.kind == "timer",
    "It does not wait for a reply": lambda truth: not statuses(truth),
}
for pattern, check in FIXED.items():
    claims.of(pattern)(check)


@claims.of(r"c1 calls (.+)")
def calls(truth, command):
    return truth.event.detail["command"] == command


@claims.of(rf"(?:But|It does not know that) ({OBSTACLE})")
def obstacle(truth, clause):
    return is_so(truth, clause)


@claims.of(r"The call ends with (\w+)(?:: (page|nothing) printed)?")
def ends_with(truth, status, printed):
    return truth.event.detail["result"] == status and printed in (None, "page" if is_printed(truth) else "nothing")


@claims.of(r"The stub sends request (\S+)( again)?")
def asks(truth, number, again):
    earlier = [m for m in sent_so_far(truth, "Request") if m.sent_event < truth.event.id]
    return number in ids(sent(truth, "Request")) and bool(again) == (number in ids(earlier))


@claims.of(r"The stub reuses the id (\S+) for a new call|An earlier call had the same id")
def reuses(truth, number):
    request = sent(truth, "Request")[0]
    earlier = [m for m in sent_so_far(truth, "Request") if m.sent_event < began(truth).id]
    is_new = starts_deadline(truth) and request.fields["command"] == got(truth).fields["command"]
    return is_new and number in (None, *ids([request])) and ids([request])[0] in ids(earlier)


@claims.of(r"The stub receives (\w+)")
def receives(truth, status):
    return got(truth).fields["status"] == status


@claims.of(r"Th(?:is is the reply|e reply is) to request (\w+)(, which was not sent for this call)?")
def reply_to(truth, number, is_old):
    return ids([got(truth)]) == [number] and not (is_old and number in ids(in_this_call(truth, "Request")))


@claims.of(r"Page (\w+) has (?:not been printed|been printed (.+?))(?:, and the call has ended with (\w+))?")
def page_stands(truth, page, times, status):
    prints = [m.fields["text"] for m in arrived(truth, "Page")].count(page)
    results = [event.detail["result"] for event in events_so_far(truth, "complete") if event.id > began(truth).id]
    return (is_how_often(prints, times) if times else prints == 0) and results == ([status] if status else [])


class Copied(ReadyStub):
    def is_mine(self, m):
        return m.number == self.number


class AnyReply(rpc.Stub):
    """It gives each call the same id, and never stops retrying."""

    def on_call(self, sender, m):
        self.command = m.command
        self.set_timer("deadline", after=m.timeout)
        self.on_retry_timeout()

    def on_retry_timeout(self):
        self.send("n1", Request(1, self.command))
        self.set_timer("retry", after=300)

    def on_reply(self, sender, m):
        self.finish(m.status)

    def on_deadline_timeout(self):
        self.finish("DEADLINE_EXCEEDED")


class OldReply(ReadyStub):
    def is_mine(self, m):
        return True


class Hopeful(rpc.Stub):
    def on_call(self, sender, m):
        self.finish("OK")
        self.send("n1", Request(m.command[-1], m.command))

    def on_reply(self, sender, m):
        self.finish(m.status)


class PassesLater(Copied):
    def on_reply(self, sender, m):
        self.status = m.status
        self.set_timer("pass", after=1)

    def on_pass_timeout(self):
        self.end(self.status)


class Refuses(rpc.Stub):
    def on_call(self, sender, m):
        self.finish("UNAVAILABLE")


STUBS = [ReadyStub, Copied, AnyReply, OldReply, Hopeful, PassesLater, Refuses]
INTERRUPTED = [*PRINT, *restart(130, "n1")]
FAULTS = [
    INTERRUPTED,
    CALLS_AGAIN,
    [*LOCAL, call(0, "print A within 100"), call(150, "print B"), call(900, "paint C")],
    [*PRINT, at(0, "cut", source="stub", target="n1"), at(400, "crash", node="c1"), at(450, "heal")],
    [*PRINT, at(0, "crash", node="printer"), at(500, "crash", node="stub"), call(600, "print B")],
]


@pytest.mark.filterwarnings("ignore:.paint C. is not a valid command")
def test_every_attested_sentence_is_true():
    runs = [play(rpc.cluster(stub=stub), *faults, until=1300) for stub in STUBS for faults in FAULTS]
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.parametrize("faults", [INTERRUPTED, CALLS_AGAIN])
def test_a_hidden_attribute_only_drops_its_clause(faults):
    true = ["The network lies between the stub and the server", r"It replies (OK|UNKNOWN)"]
    assert changed_by_hiding(play(rpc.cluster(), *faults), true, also=["table", "pages"]) == []
