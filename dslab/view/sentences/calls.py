"""A caller, its stub, a server and a printer. The stub may be anybody's, so only what it sends is told."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from ..words import Attested, Kind, Said, as_written, attest, say, shorten, unaware, with_pronoun
from .counters import how_often
from .teller import SILENT, Facts, Teller, TurningPoint, turning, with_fact

_STATUSES = {
    "UNAVAILABLE": "The server cannot handle the request at the moment.",
    "UNKNOWN": "A crash interrupted the request. The server cannot tell if it printed.",
    "INVALID_ARGUMENT": "The server does not understand the command.",
}


@dataclass
class OpenCall:
    """What has happened since a call began."""

    page: str
    requests: set[str] = field(default_factory=set)
    statuses: set[str] = field(default_factory=set)     # of the replies to these requests
    sent_to_printer: bool = False
    printed: bool = False
    returned: bool = False      # the stub has ended it, but the caller may not know yet

    def note(self, heard: MessageRecord | None, sent: list[MessageRecord]) -> None:
        self.requests.update(_number(m) for m in sent if m.type == "Request")
        self.sent_to_printer |= any(m.type == "Page" and m.fields.get("text") == self.page for m in sent)
        self.returned |= any(m.type == "Return" for m in sent)
        if heard and heard.type == "Reply" and _number(heard) in self.requests:
            self.statuses.add(str(heard.fields.get("status")))
        if heard and heard.type == "Page" and heard.fields.get("text") == self.page:
            self.printed = True

    def explain(self, status: str, knows_stub: bool, knows_server: bool) -> str:
        """Says what a status means for this call. It speaks of the stub's or server's mind only if it `knows` them."""
        if status == "OK":
            if self.printed:
                return "The page has been printed."
            if self.sent_to_printer and status in self.statuses and knows_server:
                return "The server believes that the page was printed, but it was not."
            return "But its page has not been printed during this call."
        if status == "DEADLINE_EXCEEDED":
            unknown = ", but the server does not know that" if knows_server else ""
            return f"The {'stub' if knows_stub else 'caller'} stops waiting{unknown}."
        if status not in self.statuses:
            return "The stub has received no such reply to this call."
        return _STATUSES.get(status, "") if knows_server else "The stub has received this status in a reply."


class Calls(Teller):
    """Tells a run whose client has the word "caller"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        # A stub need not have a word. It is the node that a caller calls, or that sends requests and ends calls.
        self.stub_of = {m.source: m.target for m in self.reading.messages if m.source in nodes}
        self.stubs = {m.source for m in self.reading.messages if m.type in ("Request", "Return")}
        self.stubs.update(self.stub_of.values())
        self.open_call: OpenCall | None = None
        self.requests_sent: set[str] = set()
        self._prints: Counter[str] = Counter()
        self._page = self._status = ""      # of the latest call

    def tell_event(self, event: Event) -> Said | None:
        if event.kind == "link" and not event.time_us:
            return SILENT     # it only says which nodes share a computer
        if event.kind == "start" and event.node in self.nodes and not event.time_us:
            servers = [name for name in self.scene.servers if "table" in self.scene.nodes[name].state]
            return attest(f"{event.node} and its stub run on the same machine",
                          f"The network lies between the stub and {servers[-1] if servers else 'the server'}.")
        if event.kind == "crash" and event.node in self.nodes:
            self.open_call = None
        if event.kind == "invoke":
            return self._begin(event)
        if event.kind == "complete":
            return self._end(event)
        if event.kind not in ("deliver", "timer") or event.node in self.nodes:
            return None
        heard = None if event.message is None else self.reading.messages[event.message]
        sent = self.facts.sent_by(event)
        was_open = self._is_open()
        if self.open_call:
            self.open_call.note(heard, sent)
        if heard and heard.type == "Page":
            return say(f"The printer prints page {_code(heard.fields['text'])}", "Nothing can undo this.", Kind.PRINT)
        if event.node not in self.stubs:
            return self._call_server(event, heard, sent[0] if sent else None)
        if requests := [m for m in sent if m.type == "Request"]:
            return self._stub_asks(heard, requests)
        return self._stub_decides(event, heard, self.open_call if was_open else None)

    def _begin(self, event: Event) -> Said:
        self.open_call = OpenCall("".join(str(event.detail["command"]).split()[1:2]))
        self._page, self._status = self.open_call.page, ""
        stub = self.stub_of.get(event.node or "", "")
        reason = "The call goes to its stub." if self.facts.is_users(stub) else "Its stub will talk to the server."
        if why := self.scene.obstacle(event.node or "", stub):
            reason = f"But {why}."
        return attest(f"{event.node} calls {_code(event.detail['command'])}", reason)

    def _end(self, event: Event) -> Said:
        status, call, self.open_call = event.detail["result"], self.open_call, None
        self._status = _code(status)
        headline = f"The call ends with {self._status}"
        if call and status == "UNKNOWN" and status in call.statuses:  # the reader, unlike n1, may see the paper
            headline = f"The call ends with {self._status}: {'page' if call.printed else 'nothing'} printed"
        users = self.facts.wording.users_nodes
        reason = call.explain(str(status), users.isdisjoint(self.stubs), users <= self.stubs) if call else ""
        return turning(attest(headline, reason, Kind.CALL_END), "call ends", event.id, major=True, why=status != "OK")

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or isinstance(said, TurningPoint) or event.kind not in ("deliver", "timer"):
            return None
        heard = None if event.message is None else self.reading.messages[event.message]
        sent = next(iter(self.facts.sent_by(event, "Request") or self.facts.sent_by(event)), None)
        if heard and heard.type == "Page":
            self._prints[str(heard.fields["text"])] += 1
            if self._status == "`DEADLINE_EXCEEDED`" and heard.fields["text"] == self._page:
                said = say(f"Page {_code(self._page)} is printed after the call has failed",
                           "The deadline ended the caller's wait, but it did not cancel the request.")
                return turning(said, "prints", event.id, major=True, why=True)
            return turning(said, "prints", event.id, major=True)
        if heard and heard.type == "Request":
            status, table = sent and sent.fields.get("status"), self.scene.nodes[heard.target].state.get("table")
            if status and isinstance(table, dict) and (saved := table.get(_number(heard))):
                said = said.with_reason(
                    f"It finds this id marked {saved} and replies {_code(status)} without printing.")
            return turning(said, "gets request", _number(heard), status, why=True)
        if heard is None and sent and sent.type in ("Request", "Reply"):
            if sent.type == "Request" and self._is_open() and not self.scene.obstacle(sent.source, sent.target):
                said = with_fact(said, "Its timer has expired, and the call is still open.")
            return turning(said, f"sends {sent.type}", _number(sent), why=sent.type == "Request")
        if heard and heard.type == "Reply" and self.open_call and _number(heard) not in self.open_call.requests:
            return turning(said, "old reply", major=True, why=True)
        return SILENT

    def tell_situation(self) -> str | None:
        prints = self._prints[self._page]
        if not self._page or not (prints or self._status):
            return None
        printed = f"been printed {how_often(prints)}" if prints else "not been printed"
        call = f", and the call has ended with {self._status}" if self._status else ""
        return Attested(f"Page {_code(self._page)} has {printed}{call}.")

    def _is_open(self) -> bool:
        return self.open_call is not None and not self.open_call.returned

    def _stub_asks(self, heard: MessageRecord | None, requests: list[MessageRecord]) -> Said:
        request = requests[0]
        again = " again" if _number(request) in self.requests_sent else ""
        self.requests_sent.update(map(_number, requests))
        call = heard if heard and heard.type == "Call" and heard.copy_of is None else None
        if again and call and call.fields.get("command") == request.fields.get("command"):
            said = attest(f"The stub reuses the id {_id(request)} for a new call", "An earlier call had the same id.")
            return turning(said, "reuses id", major=True, why=True)
        if why := self.scene.obstacle(request.source, request.target):
            is_users = self.facts.is_users(request.source)
            reason = f"But {with_pronoun(request.source, why)}." if is_users else unaware(request.source, why)
        elif not self._is_open():
            reason = "But it has ended the call." if self.open_call else "But no call is open."
        else:
            reason = "The countdown to the deadline starts now." if call else "The call is still open."
        return attest(f"The stub sends request {_id(request)}{again}", reason)

    def _stub_decides(self, event: Event, heard: MessageRecord | None, call: OpenCall | None) -> Said | None:
        """Tells a step in which the stub sends no request. `call` is the one that it had not ended before."""
        returns = self.facts.sent_by(event, "Return")
        if heard and heard.type == "Reply":
            status = heard.fields.get("status")
            if call and returns and returns[0].fields.get("status") == status and _number(heard) not in call.requests:
                return attest("The stub ends the call with an old reply",
                              f"The reply is to request {_id(heard)}, which was not sent for this call.")
            if returns:
                does = "The stub ends the call" if call else "The stub sends an extra `Return`"
            else:  # a user's stub may do so on a timer
                does = f"The stub does not pass it on{' now' if call and self.facts.is_users(event.node) else ''}"
            return attest(f"The stub receives {_code(status)}",
                          f"This is the reply to request {_id(heard)}. {does}.", Kind.ARRIVAL)
        if not (call and returns):
            return None
        if heard is None:
            return attest("The stub ends the call", "One of its timers has expired.")
        return attest("The stub ends the call", "" if call.statuses else "It does not wait for a reply.")

    def _call_server(self, event: Event, heard: MessageRecord | None, sent: MessageRecord | None) -> Said | None:
        if heard and heard.type == "Request":
            reason = f"It replies {_code(sent.fields.get('status'))}." if sent else ""
            if not sent and "table" in self.scene.nodes[heard.target].state:
                reason = ("It records the request as started and will try to print next." if changed_state(event) else
                          "It has no record of this request on disk, so it will try to print.")
            return say(f"{event.node} receives request {_id(heard)}", reason, Kind.ARRIVAL)
        if sent and sent.type == "Reply":
            return say(f"{event.node} records request {_id(sent)} as done", "It replies `OK`.")
        if sent and (why := self.scene.obstacle(sent.source, sent.target)):
            return say(f"{event.node} sends the page to the printer", unaware(sent.source, why))
        return say(f"{event.node} starts the printer", "It does not write to its disk in this step.") if sent else None


def _number(m: MessageRecord) -> str:
    return as_written(m.fields.get("number"))


def _id(m: MessageRecord) -> str:
    return shorten(_number(m), 12)


def _code(value: object) -> str:
    return f"`{shorten(as_written(value), 20)}`"
