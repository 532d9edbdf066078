"""A caller, its stub, and a server that prints pages. A page is an effect that no write to the disk can include.

The stub is a node of its own, so that a student's class can take its place. `cases.LOCAL` makes the links between
caller and stub, and from the server to its printer, take no time.

Source: Birrell and Nelson, "Implementing Remote Procedure Calls" (1984), with the deadlines and status codes of gRPC.
Left out: finding the server, several calls at once, and telling the server the deadline.
"""

from __future__ import annotations

import re

from dslab.protocols.as_code import copyable
from dslab.protocols.lost_requests.protocol import LATENCY, TIMEOUT, Request
from dslab.sim import Client, Network, Node, System, message, title, violation
from dslab.sim.commands import Commands
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging

CALLER, STUB, SERVER, PRINTER = "c1", "stub", "n1", "printer"
OK, UNAVAILABLE, DEADLINE_EXCEEDED = "OK", "UNAVAILABLE", "DEADLINE_EXCEEDED"
INVALID_ARGUMENT, UNKNOWN = "INVALID_ARGUMENT", "UNKNOWN"
STARTED, DONE = "started", "done"
PATIENCE = 1_000     # ms from a call to its deadline, unless the command ends as in "print A within 400"
STEP = 60            # ms between two steps of the server
BOUNDS = {"requests": ["print A"]}     # of an exploration, unless told otherwise


@message
class Call:
    """{source} calls {command}, and will wait for {timeout} ms."""

    command: str
    timeout: int
    label = "{command}"


@message
class Return:
    """The stub sends this message to the caller when it ends a call with `self.finish(status, result)`.

    Attributes:
        status: the status code of the call, such as "OK" or "DEADLINE_EXCEEDED".
        result: the result of the call, or None if there is none.

    Labs describe it as:
        The call ends with {status}.
    """

    status: object
    result: object = None
    label = ("{status}: {result}", "{status}")


@message
class Reply:
    """{source} replies {status} to request {number}."""

    number: object
    status: str
    result: object = None
    label = "#{number} {status}"
    tint = "{number}"


@message
class Page:
    """{source} prints the page {text}."""

    text: str
    label = "page {text}"
    tint = "{text}"


def page_of(command: object) -> str | None:
    """ "A" for "print A"; None for anything that is not such a command."""
    found = re.fullmatch(r"print (\w+)", str(command))
    return found[1] if found else None


def call_of(command: object) -> Call:
    """The call for a command of a schedule, such as "print A" or "print A within 400"."""
    found = re.fullmatch(r"(.*) within ([0-9]{1,7})", str(command))
    return Call(found[1], int(found[2])) if found else Call(str(command), PATIENCE)


class Caller(Client):
    """The program that makes one call at a time. It knows only its stub."""

    shows = ("number", "command")
    shown_as = ("client", "caller")
    staging = Staging(
        role="caller",
        picture="Lanes",
        order=(CALLER, STUB, SERVER, PRINTER),
        tints={"Request": "{number}"},
        hidden_notes=("gets", "idle", "waits for", "timer: save", "timer: wake"),
    )

    def invoke(self, command: object, to: str | None) -> None:
        super().invoke(command, STUB)

    def _ask(self) -> None:
        self.send(STUB, call_of(self.command))

    def on_return(self, sender: str, m: Return) -> None:
        if self._open:
            self.complete(m.status)


class Stub(Node):
    """The base class for your stub. You write the handlers for `Call` and `Reply`."""

    def finish(self, status: object, result: object = None) -> None:
        """Ends the current call by sending the status code `status` and the `result` to the caller."""
        self.send(CALLER, Return(status, result))


class ReadyStub(Stub):
    """It has one timer, and counts down the time that is `left` until the deadline."""

    durable = {"number": 0}
    shows = ("number", "command")
    caption = ("{command?}waits for #{number}", "idle")
    tint = "{command?}{number}"
    number: int
    command: str | None = None
    left = 0

    def on_call(self, sender: str, m: Call) -> None:
        self.number, self.command, self.left = self.number + 1, m.command, m.timeout
        self.on_wake_timeout()

    def on_wake_timeout(self) -> None:
        if not self.left:
            return self.end(DEADLINE_EXCEEDED)
        wait = min(TIMEOUT, self.left)
        self.left -= wait
        self.send(SERVER, Request(self.number, self.command))
        self.set_timer("wake", after=wait)

    def on_reply(self, sender: str, m: Reply) -> None:
        if self.command is not None and self.is_mine(m) and m.status != UNAVAILABLE:
            self.end(m.status, m.result)

    def is_mine(self, m: Reply) -> bool:
        return m.number == self.number

    def end(self, status: str, result: object = None) -> None:
        self.command = None
        self.cancel_timer("wake")
        self.finish(status, result)


class SavesFirst(Node):
    """A print server that saves a request's id on disk before it prints the page.

    It handles a new request in three steps: it saves the id as started, prints the page, and saves the id as done.
    """

    durable = {"table": {}}
    shows = ("table",)
    caption = (
        "done: #{table:done}, started: #{table:started}",
        "done: #{table:done}",
        "started: #{table:started}",
        "{#table=0?}no id saved",
        "saved {table}",
    )
    tint = "{table.-1}"
    staging = Staging(role="server")
    table: dict[str, str]
    job: tuple[str, Request] | None = None       # who has asked for what it is working on

    def on_request(self, sender: str, m: Request) -> None:
        if page_of(m.command) is None:
            self.send(sender, Reply(m.number, INVALID_ARGUMENT))
        elif self.table.get(str(m.number)) == DONE:
            self.confirm(sender, m)
        elif self.is_busy():
            self.send(sender, Reply(m.number, UNAVAILABLE))
        elif str(m.number) in self.table:        # a crash has interrupted it
            self.send(sender, Reply(m.number, UNKNOWN))
        else:
            self.job = (sender, m)
            self.begin(str(m.number))
            self.set_timer("print", after=STEP)

    def is_busy(self) -> bool:
        return self.job is not None

    def begin(self, request_id: str) -> None:
        self.table[request_id] = STARTED

    def on_print_timeout(self) -> None:
        assert self.job is not None
        self.send(PRINTER, Page(page_of(self.job[1].command) or ""))
        self.set_timer("save", after=STEP)

    def on_save_timeout(self) -> None:
        assert self.job is not None
        (sender, m), self.job = self.job, None
        self.table[str(m.number)] = DONE
        self.confirm(sender, m)

    def confirm(self, sender: str, m: Request) -> None:
        self.send(sender, Reply(m.number, OK, f"{page_of(m.command)} is printed"))


class PrintsFirst(SavesFirst):
    """A print server that saves a request's id only after printing the page, instead of before as `SavesFirst` does."""

    def begin(self, request_id: str) -> None:
        pass


class Printer(Node):
    """The world outside the server. It never replies."""

    durable = {"pages": []}
    pages: list[str]
    caption = ("printed {pages}", "no page")
    tint = "{pages}"

    def on_page(self, sender: str, m: Page) -> None:
        self.pages.append(m.text)


@title("At most once")
def at_most_once(world: World) -> Violation | None:
    """No page is printed more often than the caller has requested it."""
    asked = [page_of(call_of(call["command"]).command) for call in world.history]
    pages = getattr(world.nodes[PRINTER], "pages", [])
    for page in pages:
        if pages.count(page) > asked.count(page):
            return violation(f"page {page} is printed again, without a new call", nodes=[SERVER, PRINTER])
    return None


@copyable()
def cluster(clients: int = 1, *, stub: type[Node] = ReadyStub, server: type[Node] = SavesFirst) -> System:
    """Returns a print service that consists of a caller, its stub, a server and a printer.

    The caller takes commands such as "print A", or "print A within 400" for a deadline of 400 ms.

    Args:
        clients: 1 to include the caller, or 0 to leave it out.
        stub, server: the classes to run.
    """
    return System({STUB: stub, SERVER: server, PRINTER: Printer}, clients=min(clients, 1), client=Caller,
                  network=Network(latency=LATENCY), always=(at_most_once,), name="print service")


COMMANDS = Commands(r"print <\w+ B>", r"print <\w+ B> within <number 400>", stubs=[Stub])
