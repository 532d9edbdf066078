"""A wrong answer comes with the requests for its key and the lines that changed it, and opens at such a line."""

import re
from types import SimpleNamespace

import pytest

from dslab import ClientReply, Node, System, at, simulate
from dslab.project.briefs import BRIEFS
from dslab.project.conflicts import describe_conflict, offending_key
from dslab.project.diagnosis import diagnose
from dslab.project.faults import Scenario
from dslab.project.guarantees import broken_in
from dslab.project.runs import Run
from tests.project.test_judging import history

STOCK = BRIEFS["stock"]


class CountsRetries(Node):
    durable = {"sold": {}}

    def on_client_request(self, sender, m):
        result = dict(self.sold) if m.command == "read" else self.take(m.command.split()[1])
        self.send(sender, ClientReply(m.number, True, result))

    def take(self, product):
        self.sold[product] = self.sold.get(product, 0) + 1
        return True


class Forgets(CountsRetries):
    durable = {}

    def on_start(self):
        self.sold = {}


class Overwrites(CountsRetries):
    def take(self, product):
        self.sold = {product: 1}
        return True


def explain(server, guarantee, *faults):
    requests = [at(ms, "request", command=text) for ms, text in [(10, "take p1"), (2000, "take p11"), (3000, "read")]]
    system = System(server, 1, clients=1)
    schedule = sorted([*requests, *faults], key=lambda action: action["at"])
    run = Run(Scenario("", 1), system, simulate(system, seed=1, schedule=schedule, until=4000))
    broken = broken_in(run, STOCK)[guarantee]
    lines, hint = diagnose(run, {guarantee: broken}, STOCK)
    return describe_conflict(run, STOCK, guarantee, broken), "\n".join(lines), hint


def test_a_request_that_ran_twice_is_shown_with_its_retry_and_both_changes():
    link = {"source": "n1", "target": "c1"}
    requests, code, hint = explain(CountsRetries, "true answers", at(0, "cut", **link), at(60, "mend", **link))
    assert re.search(r"for p1 up to that point:\n.*It was sent to n1 at 10 ms and n1 at \d+ ms\.$", requests)
    assert re.findall(r"sold(.*), in `CountsRetries.take`", code) == ["['p1']: nothing -> 1", "['p1']: 1 -> 2"]
    assert hint.places[0].function == "CountsRetries.take" and "1 -> 2" in hint.observations[0]


def test_a_crash_that_erases_the_key_is_listed():
    _, code, _ = explain(Forgets, "fresh reads", at(500, "crash", node="n1"), at(600, "restart", node="n1"))
    assert "n1 at 500 ms, a crash erased p1 from sold" in code


def test_a_lost_write_opens_where_it_was_overwritten():
    _, _, hint = explain(Overwrites, "fresh reads")
    assert hint.observations[0] == "n1 changes sold: {'p1': 1} -> nothing."


@pytest.mark.parametrize(
    ("service", "operations", "key"),
    [
        ("tickets", [("c1", "buy s2", "c1"), ("c1", "buy s1", "c2")], "s1"),
        ("stock", [("c1", "take 2", True), ("c1", "take 7", True), ("c4", "read", {"2": 1, "7": 2})], "7"),
        ("list", [("c1", "add i1", "ok"), ("c2", "remove i1", "ok"), ("c4", "read", ["i1"])], "i1"),
        ("tickets", [("c1", "buy s1", "c1"), ("c4", "read", 7)], ""),
        ("numbers", [("c1", "draw", 1), ("c2", "draw", 1)], ""),
    ],
)
def test_the_key_is_the_one_that_the_verdict_is_about(service, operations, key):
    run = Run(Scenario("", 1), None, SimpleNamespace(history=history(*operations)))
    broken, *_ = broken_in(run, BRIEFS[service]).values()
    assert offending_key(run.trace, broken)[0] == key
