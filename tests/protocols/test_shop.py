"""Two stores under one cut, the shop for seats, and the check of its exercise.

python -m tests.protocols.test_shop tries the right answers on many more random runs.
"""

from __future__ import annotations

from collections import Counter

import pytest

from dslab import CheckFailed, check_history, simulate
from dslab.check.invariants import check_trace
from dslab.lessons.cap.judge import judge_decisions
from dslab.protocols import raft, shop
from dslab.protocols.shop import cases, comparison, steps, stores
from dslab.protocols.shop.record import FRESH, MISSING, OLD, WRONG, Cut
from dslab.view import narrate, read

SEATS = ["A1", "A2", "A3", "A4"]        # an answer may use a global list as a constant


def free(owners):
    return [seat for seat in SEATS if not owners[seat]]


def right(client, action, seat, owners, waited):
    if owner := owners.get(seat):
        return owner if action == "who" else "yours" if owner == client else "taken"
    return "ask" if not waited else free(owners) if action == "list" else "refuse"


def but(when, then):
    """The right answer with one change; both expressions may use its arguments."""
    def decide(client, action, seat, owners, waited):
        names = {"client": client, "action": action, "seat": seat, "owners": owners, "waited": waited, "free": free}
        return eval(then, names) if eval(when, names) else right(client, action, seat, owners, waited)
    return decide


RIGHT = [right, but("waited and not seat", "set(free(owners))"),
         but("not seat and not free(owners)", "()"), but("waited and not seat", "free(owners)[::-1]")]
WRONG_ANSWERS = [
    ("True", "'refuse'", "refused without asking"),
    ("True", "'ask'", "cannot ask again"),
    ("True", "None", "reach a `return`"),
    ("True", "True", "expected results"),
    ("True", "owners[seat]", "KeyError"),
    ("True", "'refuse' if waited else 'ask'", "answered 9 of 10 requests, but it was not available to c3"),
    ("action == 'buy' and not owners[seat]", "'yours'", "sold twice"),
    ("action == 'buy' and waited", "'yours'", "sold twice"),
    ("action == 'buy' and waited", "'taken'", "still free"),
    ("action == 'buy' and owners[seat]", "'taken'", "Who has sent"),
    ("action == 'buy' and not waited", "'ask'", "had to wait"),
    ("action == 'who' and not waited", "'ask'", "had to wait"),
    ("action == 'who'", "owners[seat] or 'nobody'", "tried first"),
    ("action == 'who' and waited", "'nobody'", "other side"),
    ("seat and owners[seat]", "'refuse'", "a seat that is sold"),
    ("seat and owners[seat] == client", "'yours'", "expected results"),
    ("waited and seat", "'refuse'", "shows a sale"),
    ("not seat", "free(owners)", "tried first"),
    ("not seat and waited", "list(owners)", "does not list"),
    ("not seat and waited", "[]", "does not list"),
    ("not seat and waited", "free(owners) or 'refuse'", "not available to c1"),
]


def reply_to(answer):
    with pytest.raises(CheckFailed) as failed:
        judge_decisions("shop", answer, steps)
    return " ".join(str(failed.value).split())


@pytest.mark.parametrize("answer", RIGHT)
def test_right_answers_pass(answer):
    assert judge_decisions("shop", answer, steps, seeds=range(3)).startswith("shop: right.")


@pytest.mark.parametrize(("when", "then", "told"), WRONG_ANSWERS)
def test_wrong_answers_fail_the_visible_check(when, then, told):
    assert told in reply_to(but(when, then))


def test_servers_share_no_memory():
    seen = set()

    def decide(client, action, seat, owners, waited):
        if action == "buy" and seat not in seen:
            seen.add(seat)
            return "yours"
        return right(client, action, seat, owners, waited)

    assert "do not share memory" in reply_to(decide)


@pytest.mark.slow
@pytest.mark.parametrize("server", ["n1", "n2", "n3"])
def test_the_old_answers_are_those_that_the_linearizability_checker_rejects(server):
    cut = Cut(server, 1_500, 2_500)
    for system, first in ((stores.never_old(), [cases.ELECT]), (stores.always_answers(), [])):
        history = comparison.run(system, [*first, *stores.REQUESTS], cut).history
        old = [one for one in history if one["completed"] and stores.is_old(one, history)]
        assert bool(old) == (system.name == "quorum")
        for kept in [None, *old]:
            verdict = check_history([one for one in history if one is kept or one not in old])
            assert verdict.verdict == ("ok" if kept is None else "violation")


@pytest.mark.parametrize("acknowledged, stale", [(4, True), (9, False), (None, False)])
def test_only_an_acknowledged_write_makes_a_read_stale(acknowledged, stale):
    """Another client's read of the newer price does not, as Problem 1 of part 3.1 explains."""
    history = [
        {"command": "price=1", "result": "1" if acknowledged else None, "invoked": 1, "completed": acknowledged},
        {"command": "price", "result": "1", "invoked": 2, "completed": 3},
        {"command": "price", "result": None, "invoked": 5, "completed": 6},
    ]
    assert stores.is_old(history[-1], history) == stale


def counted(store, kind, begin=0, end=9_999):
    return Counter(one.client for one in store.outcomes if one.kind == kind and begin <= one.sent < end)


def test_without_a_cut_both_stores_score_the_same_and_raft_takes_longer():
    strict, quick = comparison.two_stores()(None).stores
    assert [one.kind for one in strict.outcomes] == [one.kind for one in quick.outcomes] == [FRESH] * 60
    assert all(a[:3] == b[:3] and a.ended > b.ended for a, b in zip(strict.outcomes, quick.outcomes))


@pytest.mark.parametrize(("server", "client"), [("n1", "c1"), ("n2", "c2"), ("n3", "c3")])
def test_the_larger_side_misses_answers_if_it_needs_an_election(server, client):
    strict, quick = comparison.two_stores()(Cut(server, 1_500, 4_000)).stores
    missed = counted(strict, MISSING, end=4_000)
    assert missed.pop(client) == 10 and not counted(quick, MISSING)
    assert set(missed) == ({"c1", "c3"} if server == "n2" else set())
    assert (strict.elected[-1][0] > 4_000) == bool(counted(strict, MISSING, begin=4_000)) == (server != "n2")
    assert set(counted(quick, OLD)) == ({"c2", "c3"} if server == "n1" else {client})


def test_the_own_shop_refuses_less_than_the_simple_one():
    own, simple = comparison.two_shops(right)(Cut("n3", 1_500, 4_000)).stores
    assert [(one.command, one.kind) for one in own.outcomes if one.kind != FRESH] == [
        ("list", OLD), ("buy A3", MISSING)]
    assert counted(simple, MISSING) == {"c3": 4}
    assert counted(comparison.two_shops(but("True", "None"))(None).stores[0], WRONG).total() == 24


def test_the_shop_keeps_the_properties_of_raft():
    system = shop.cluster(decide=right).expecting(*raft.properties.ALWAYS)
    for case in map(steps.random_case, range(3)):
        trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
        assert not any(verdict.violation for verdict in check_trace(trace, system.always))


def test_the_lab_tells_how_each_reply_was_found():
    trace = simulate(shop.cluster(decide=right), seed=1, schedule=cases.CUT, until=2_500)
    assert [one["result"] for one in trace.history] == ["yours", "yours", "taken", ["A2", "A3", "A4"], "refuse"]
    assert {("n3 replies `taken` to c3", "It did not ask any other server."),
            ("n3 rejects the request from c3", "No majority replied in time.")} <= {*narrate(read(trace)).values()}


if __name__ == "__main__":
    for number, decide in enumerate(RIGHT):
        print(judge_decisions("shop", decide, steps, seeds=range(100 * number, 100 * number + 100)))
