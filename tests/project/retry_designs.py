"""Designs that handle a repeated request correctly, unless a request failed or found nothing.

Each is the reference design with another deduplication table. A design is listed only with the services in which its
mistake can show. For example, running a failed `take` again does no harm, because a product stays sold out.
"""

from dslab import ClientReply
from dslab.project.briefs import BRIEFS, READ
from dslab.project.reference import Reference, serving
from dslab.project.service_file import FromFile
from tests.project.teams import WORKED

# Unlike those of the course's services, its failed commands can succeed later. It also answers with 0 and "".
LOCKS = """
def command(now, random):
    return f"{random.choice(['acquire', 'acquire', 'release', 'break'])} door{int(now // 4000)}"

def apply(holder, client, command):
    verb = command.split()[0]
    if verb == "acquire":
        return (client, True) if holder is None else (holder, False)
    if verb == "release":
        return (None, 1) if holder == client else (holder, 0)
    return None, holder or ""
"""
SERVICES = {
    **BRIEFS,
    "auction": FromFile(WORKED / "auction.py"),
    "locks": FromFile(WORKED / "locks.py", LOCKS),
}


class Deduplicating(Reference):
    """The right design, with one method for each decision."""

    def on_client_request(self, sender, m):
        # Hidden from the reference design, which would answer a retry on arrival, so that `apply` sees every copy.
        sessions, self.sessions = self.sessions, {}
        super().on_client_request(sender, m)
        self.sessions = sessions

    def apply(self, entry):
        number, result = self.sessions.get(entry.client, (0, None))
        if self.is_new(entry, number, result):
            result = self.brief.run(self.store, entry.client, entry.command)
            self.sessions[entry.client] = entry.number, result
            self.answer(entry, result)
        elif entry.number == number:
            self.answer_again(entry, result)

    def is_new(self, entry, number, result):
        return entry.number > number

    def answer(self, entry, result):
        if self.role == "leader":
            self.send(entry.client, ClientReply(entry.number, True, result))

    def answer_again(self, entry, result):
        self.answer(entry, result)


class RunsAFailureAgain(Deduplicating):
    def is_new(self, entry, number, result):
        return entry.number > number or (entry.number == number and not result)


class RunsALateFailureAgain(Deduplicating):
    """Records only the requests that succeed, but answers retries from a table that the next request overwrites."""

    def on_start(self):
        super().on_start()
        self.succeeded = {}

    def is_new(self, entry, number, result):
        if result:
            self.succeeded[entry.client] = number
        return entry.number > self.succeeded.get(entry.client, 0) and entry.number != number


class ForgetsTheClientAfterAFailure(Deduplicating):
    def is_new(self, entry, number, result):
        return entry.number > number or not result


class IgnoresTheRetryOfAnEmptyResult(Deduplicating):
    def answer_again(self, entry, result):
        if result:
            self.answer(entry, result)


class RepeatsAnEmptyResultAsNone(Deduplicating):
    def answer_again(self, entry, result):
        self.answer(entry, result or None)


class AssumesThatItSucceeded(Deduplicating):
    def answer_again(self, entry, result):
        success = entry.client if self.brief.name == "tickets" else True
        self.answer(entry, result if entry.command == READ else success)


HARMS = {
    RunsAFailureAgain: ["locks"],
    RunsALateFailureAgain: ["locks"],
    ForgetsTheClientAfterAFailure: ["stock", "locks"],
    IgnoresTheRetryOfAnEmptyResult: list(SERVICES),
    RepeatsAnEmptyResultAsNone: list(SERVICES),
    AssumesThatItSucceeded: ["tickets", "stock", "auction"],
}
PLANTED = [(design, service) for design, services in HARMS.items() for service in services]


def planted(design, service):
    """Returns a design's server class for the service of this name, and that service."""
    brief = SERVICES[service]
    return serving(design, brief), brief
