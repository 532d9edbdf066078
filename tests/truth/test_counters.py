"""What a lab says of a counter's server is true, whatever the server does with a request."""

import pytest

from dslab import at, lost_requests
from dslab.protocols.lost_requests.protocol import Reply
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import (
    OBSTACLE,
    before,
    events_so_far,
    false_of_the_courses_nodes,
    is_how_often,
    is_so,
    now,
    value_after,
)

TELLERS = ["sentences/counters.py"]
claims = Claims()


def arrivals(truth, client, number):
    return [m for m in received(truth, "n1", "Request") if (m.source, str(m.fields["number"])) == (client, number)]


def twins(truth):
    return arrivals(truth, got(truth).source, str(got(truth).fields["number"]))


def replies(truth):
    return any(m.target == got(truth).source for m in sent(truth, "Reply"))


@claims.of(r"The (request from|reply to) (\w+) is lost")
def lost(truth, what, client):
    m = truth.trace.messages[truth.event.message]
    actual = ("request from", m.source) if m.type == "Request" else ("reply to", m.target)
    return truth.event.kind == "drop" and m.type in ("Request", "Reply") and actual == (what, client)


@claims.of(rf"(?:({OBSTACLE}), and \w+ is not told|The network tells neither \w+ nor \w+)")
def nobody_is_told(truth, obstacle):
    return truth.event.kind == "drop" and (obstacle is None or is_so(truth, obstacle))


@claims.of(r"(\w+) sends (.+) to (\w+)")
def sends(truth, client, command, server):
    return (client, command, server) in [(m.source, m.fields["command"], m.target) for m in sent(truth, "Request")]


@claims.of(r"This is request (\d+)")
def number_of_request(truth, number):
    return sent(truth, "Request")[0].fields["number"] == int(number)


@claims.of(r"The client now waits for the reply")
def waits(truth):
    return truth.event.node in truth.waiting


@claims.of(r"\w+'s request returns (.+)")
def returns(truth, result):
    return str(truth.event.detail["result"]) == result


@claims.of(r"It is no longer waiting for a reply to request (\d+)")
def stops_waiting(truth, number):
    return truth.event.kind == "complete" and truth.event.detail["number"] == int(number)


@claims.of(r"n1 receives request (\d+) from (\w+)( again)?")
def receives(truth, number, client, again):
    copies = arrivals(truth, client, number)
    return got(truth) in copies and bool(again) == (len(copies) > 1)


@claims.of(r"The counter (is now|stays at) (\d+)")
def counter(truth, verb, value):
    return now(truth, "counter") == int(value) and (before(truth, "counter") == int(value)) == (verb == "stays at")


@claims.of(r"(After its restart, it|It) runs add (\d+)( as a new request)?")
def runs(truth, opening, amount, as_new):
    restarts = events_so_far(truth, "restart", "n1")
    if opening != "It" and not any(m.end_event < restarts[-1].id for m in twins(truth)):
        return False
    is_asked = got(truth).fields["command"] == f"add {amount}" and bool(as_new) == (len(twins(truth)) > 1)
    return is_asked and now(truth, "counter") == before(truth, "counter") + int(amount)


@claims.of(r"(It has seen this id before, (?:and|so it)|This request is new, yet it) replies without (.+)")
def replies_only(truth, opening, _):
    is_unchanged = now(truth, "counter") == before(truth, "counter")
    return replies(truth) and is_unchanged and opening.startswith("It") == (len(twins(truth)) > 1)


@claims.of(r"Request (\d+) from (\w+) has arrived (once|twice|several times)(?: and (.+))?")
def has_arrived(truth, number, client, times, effect):
    copies = arrivals(truth, client, number)
    counters = [{value_after(truth, m.end_event - back, "n1", "counter") for back in (0, 1)} for m in copies]
    changes = sum(len(values) == 2 for values in counters)
    if effect is None:
        return is_how_often(len(copies), times)
    later = [event for event in events_so_far(truth, "timer", "n1") if "counter" in [c[0] for c in event.patch]]
    is_told = is_how_often(changes, effect.removeprefix("changed the counter ")) if changes else "unchanged" in effect
    return is_how_often(len(copies), times) and is_told and not later


@claims.of(rf"Request (\d+) from (\w+) has not arrived(?:, and ({OBSTACLE}))?")
def has_not_arrived(truth, number, client, obstacle):
    return not arrivals(truth, client, number) and (obstacle is None or is_so(truth, obstacle))


class KeepsRows(lost_requests.Server):
    def on_start(self):
        self.table = []

    def on_request(self, sender, m):
        known = [row for row in self.table if row[:2] == [sender, m.number]]
        if not known:
            known = [[sender, m.number, self.run(m.command)]]
            self.table += known
        self.send(sender, Reply(m.number, known[0][2]))


class RunsLater(lost_requests.Server):
    def on_request(self, sender, m):
        self.command = m.command
        self.send(sender, Reply(m.number, "soon"))
        self.set_timer("expiry", after=20)

    def on_expiry_timeout(self):
        self.run(self.command)


class AddsOne(lost_requests.Server):
    def on_request(self, sender, m):
        self.counter += 1
        self.send(sender, Reply(m.number, self.counter))
        self.send(sender, Reply(m.number, "again"))


class Undoes(KeepsRows):
    def on_request(self, sender, m):
        super().on_request(sender, m)
        counter = self.counter
        self.run(m.command)
        self.counter = counter


class HidesCounter(KeepsRows):
    shows = ("table",)


class Mute(lost_requests.Server):
    def on_request(self, sender, m):
        pass


SERVERS = [lost_requests.Server, KeepsRows, RunsLater, AddsOne, Undoes, HidesCounter, Mute]
RETRY = [*lost_requests.cases.NO_REPLY, at(700, "request", command="add 2")]
RESTART = [*lost_requests.cases.NO_REPLY, at(100, "crash", node="n1"), at(500, "restart", node="n1")]


def test_every_attested_sentence_is_true():
    systems = [lost_requests.cluster(server=server) for server in SERVERS]
    systems.append(lost_requests.cluster(server=KeepsRows).replace(disk=5))
    runs = [play(system, *faults, until=1000) for system in systems for faults in (RETRY, RESTART)]
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.parametrize("faults", [RETRY, RESTART])
def test_a_hidden_attribute_only_drops_its_clause(faults):
    run = play(lost_requests.cluster(), *faults, until=1000)
    assert changed_by_hiding(run, true=[r"Request \d from c1 has arrived (once|twice)"], also=["counter"]) == []
