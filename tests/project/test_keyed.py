"""The search that judges a lecturer's service, against all orders tried one by one and against the judge of tickets."""

from collections import Counter
from itertools import permutations
from random import Random

import pytest

from dslab.project import keyed
from dslab.project.briefs import BRIEFS
from dslab.project.faults import PUBLISHED
from dslab.project.guarantees import broken_in
from dslab.project.keyed import Keyed
from dslab.project.reference import Reference, serving
from dslab.project.runs import simulated
from dslab.sim import ClientReply, DslabError
from tests.project.test_judging import history


def swap(value, client, command):
    """Order matters, and values come again."""
    return command.split()[2], value


def buy(owner, client, command):
    return owner or client, owner or client


def keyed_service(apply):
    service = Keyed(apply)
    service.name, service.command = "trial", BRIEFS["tickets"].command
    return service


def is_last(one):
    return one["client"] == "c4"


def has_an_order(operations, is_held_to):
    """Whether some order explains all answers. `is_held_to(read, earlier)`: the read may not stand before it."""
    def follows(one, earlier):
        return (earlier["completed"] or 999) < one["invoked"] and (one["command"] != "read" or is_held_to(one, earlier))

    def explains(order):
        value = None
        for one in order:
            value, answer = (value, {"k": value} if value else {}) if one["command"] == "read" else swap(
                value, "", one["command"])
            if one["completed"] and answer != one["result"]:
                return False
        return not any(follows(one, later) for at, one in enumerate(order) for later in order[at + 1:])

    return any(map(explains, permutations(operations)))  # an open command may stand last, where it does nothing


def random_history(dice):
    operations = []
    for client, count in {"c1": 2, "c2": 2, "c4": 1}.items():
        times = sorted(dice.sample(range(int(client[1]), 99, 5), 2 * count))
        for start, end in zip(times[::2], times[1::2]):
            seen, is_open = dice.choice([None, "a", "a", "b"]), end == times[-1] and dice.random() < 0.2
            reads = client == "c4" or start != times[0] and dice.random() < 0.7
            operations.append((client, "read", {"k": seen} if seen else {}, start, end) if reads else (
                client, f"swap k {dice.choice('aab')}", None if is_open else seen if client == "c2" else None, start,
                None if is_open else end))
    return history(*sorted(operations, key=lambda one: one[3]))


def test_each_guarantee_breaks_exactly_if_no_order_keeps_it():
    dice, seen = Random(1), Counter()
    for _ in range(400):
        operations = random_history(dice)
        kept = {"fresh reads": has_an_order(operations, lambda read, earlier: True),
                "nothing lost": has_an_order(operations, lambda read, earlier: is_last(read)),
                "session": all(has_an_order(operations, lambda read, one, c=c: read["client"] == one["client"] == c)
                               for c in ("c1", "c2"))} if has_an_order(operations, lambda *_: False) else {
            "true answers": False}
        broken = {name for name, _, _ in keyed_service(swap).unexplained(operations, is_last)}
        assert broken == {name for name, holds in kept.items() if not holds}, operations
        seen[" and ".join(sorted(broken))] += 1
    assert len(seen) == 6 and min(seen.values()) > 1, seen


class ReadsLocally(Reference):
    def on_client_request(self, sender, m):
        if m.command == "read":
            return self.send(sender, ClientReply(m.number, True, self.brief.run(self.store, sender, "read")))
        super().on_client_request(sender, m)


class ReadsNothing(Reference):
    def on_client_request(self, sender, m):
        if m.command == "read":
            return self.send(sender, ClientReply(m.number, True, {}))
        super().on_client_request(sender, m)


@pytest.mark.parametrize(("design", "expected"), [
    (Reference, set()), (ReadsLocally, {"session", "fresh reads"}),
    (ReadsNothing, {"session", "fresh reads", "nothing lost"})])
def test_tickets_as_one_function_get_the_verdicts_of_the_written_judge(design, expected):
    tickets, seen = BRIEFS["tickets"], set()
    for scenario in PUBLISHED:
        run = simulated(serving(design, tickets), tickets, scenario)
        broken = broken_in(run, keyed_service(buy)).keys()
        assert broken == broken_in(run, tickets).keys()
        seen |= broken
    assert seen - {"cut-off reads", "cut-off writes"} == expected


@pytest.mark.parametrize(("result", "said"), [
    (["k"], "is not a dict"), ({"x": "a"}, "contains x, which no command mentions")])
def test_a_read_of_another_form_is_untrue(result, said):
    operations = history(("c1", "swap k a", None), ("c4", "read", result))
    assert said in keyed_service(swap).untrue(operations[1], operations)


def test_a_search_that_does_not_end_gives_no_verdict(monkeypatch):
    monkeypatch.setattr(keyed, "STEPS", 1)
    with pytest.raises(DslabError, match="not enough to decide"):
        list(keyed_service(swap).unexplained(history(("c1", "swap k a", None), ("c2", "swap k b", "a")), is_last))
