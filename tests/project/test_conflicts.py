"""A wrong answer is shown with the answers that it conflicts with, and with the servers that gave them."""

from random import Random
from types import SimpleNamespace

import pytest

from dslab import ClientReply, Node
from dslab.project.briefs import BRIEFS, told
from dslab.project.conflicts import _abbreviate, conflicting_answers, describe_conflict
from dslab.project.faults import Fault, Scenario
from dslab.project.guarantees import broken_in
from dslab.project.runs import Run, simulated
from tests.project.test_judging import history
from tests.project.test_keyed import buy, has_an_order, keyed_service, random_history, swap

SERVICES = BRIEFS | {"keyed": keyed_service(buy)}
OTHER_SEAT, LATE = ("c3", "buy s2", "c3"), (9_000_000, 9_000_001)


def conflict_in(operations, brief, guarantee):
    run = Run(Scenario("", 1), None, SimpleNamespace(history=operations))
    broken = broken_in(run, brief).get(guarantee)
    return conflicting_answers(run, brief, guarantee, broken) if broken else []


@pytest.mark.parametrize(
    ("services", "guarantee", "operations", "expected"),
    [
        ("tickets keyed", "true answers", [("c1", "buy s1", "c1"), OTHER_SEAT, ("c2", "buy s1", "c2")], [0, 2]),
        ("tickets keyed", "true answers", [OTHER_SEAT, ("c1", "buy s1", "c2")], [1]),
        ("tickets keyed", "true answers", [OTHER_SEAT, ("c4", "read", 7)], [1]),
        ("tickets keyed", "session", [OTHER_SEAT, ("c4", "read", {"s2": "c3"}), ("c4", "read", {})], [1, 2]),
        ("tickets keyed", "nothing lost", [OTHER_SEAT, ("c5", "read", {}), ("c4", "read", {}, *LATE)], [0, 2]),
        ("stock", "true answers", [("c1", f"take p{product}", True) for product in "1211"], [0, 2, 3]),
        ("poll", "fresh reads", [("c1", "vote red", "ok")] * 2 + [("c4", "read", {"red": 1})], [0, 1, 2]),
        ("list", "fresh reads", [("c1", "add i1", "ok"), ("c2", "remove i1", "ok"), ("c4", "read", ["i1"])], [1, 2]),
        ("numbers", "true answers", [("c1", "draw", 1), ("c2", "draw", 2), ("c3", "draw", 1)], [0, 2]),
    ],
)
def test_only_the_answers_that_matter_are_named(services, guarantee, operations, expected):
    operations = history(*operations)
    for service in services.split():
        assert conflict_in(operations, SERVICES[service], guarantee) == [operations[place] for place in expected]


@pytest.mark.parametrize("guarantee", ["true answers", "fresh reads"])
def test_no_order_explains_a_keyed_conflict_and_each_answer_is_needed(guarantee):
    def is_explained(operations, answers):
        rest = [other if other in answers else other | {"completed": None} for other in operations]
        return has_an_order(rest, lambda *_: guarantee == "fresh reads")

    dice, found = Random(2), 0
    for operations in (random_history(dice) for _ in range(150)):
        if answers := conflict_in(operations, keyed_service(swap), guarantee):
            found += 1
            assert not is_explained(operations, answers)
            for answer in answers[:-1]:
                assert is_explained(operations, [other for other in answers if other is not answer])
    assert found > 5


@pytest.mark.parametrize("service", SERVICES)
def test_each_line_names_the_server_that_gave_the_answer(service):
    brief = SERVICES[service]

    class Alone(Node):
        durable = {"state": {}}

        def on_client_request(self, sender, m):
            result = brief.run(self.state, sender, m.command)
            self.send(sender, ClientReply(m.number, True, result))

    run = simulated(Alone, brief, Scenario("", 1, [Fault("crash", "n1", 0, 500), Fault("links", "n2", 500, 1500)]))
    wrong = {name: broken for name, broken in broken_in(run, brief).items() if broken.event}
    assert wrong, run.error
    for name, broken in wrong.items():
        lines = describe_conflict(run, brief, name, broken).partition("\nThe ")[0].splitlines()[1:]
        assert len(lines) > 1
        for line, answer in zip(lines[::-1], conflicting_answers(run, brief, name, broken)[::-1]):
            state = next(world for world in run.trace.states() if world.event == answer["completed"])
            assert told(answer) in line and f" from {state.nodes[answer['client']].contact} " in line


def test_a_long_answer_keeps_what_the_verdict_is_about():
    seats = {f"s{number}": "c1" for number in range(99)}
    assert _abbreviate(seats, "lacks s50, which was sold") == "{'s50': 'c1'} and more"
    assert len(_abbreviate([seats], "is not a dict")) < 210
