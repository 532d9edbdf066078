"""A lab of threads: what its strip holds, what it says, and the orders that it accepts."""

from collections import Counter
from itertools import permutations
from xml.etree import ElementTree

import pytest

from dslab import Lab, Threads
from dslab.protocols import raft, shared_memory
from dslab.sim import ScheduleError
from dslab.sim.threads import in_order
from dslab.view.words import plain_text
from dslab.widgets.predict import Prediction
from tests.fixtures.shared_memory_variants import left_fork_first

ADDERS = shared_memory.two_threads(shared_memory.add)
LOCKED = shared_memory.two_threads(shared_memory.add_with_lock)
TABLE = shared_memory.table(left_fork_first, seats=5)
IN_TURN = in_order(*["t1", "t2"] * 3)


def raise_flag(memory, me):
    memory["wants", me] = True


def spin(memory):
    while memory["x"] < 1:
        pass


def divide(memory):
    memory["x"] = 1 // memory["x"]


def strip_of(lab):
    return next(branch["strip"] for branch in lab.branches if branch["id"] == lab.branch)


def said(lab, step):
    return plain_text(". ".join(strip_of(lab)["moments"][step]["says"]))


def test_in_all_twenty_orders_an_update_is_lost_exactly_where_bars_overlap():
    lab = Lab(ADDERS)
    for order in sorted(set(permutations(["t1", "t2"] * 3))):
        lab.order(*order)
        strip, mixed = strip_of(lab), len(set(order[:3])) > 1
        assert tuple(moment["thread"] for moment in strip["moments"][1:]) == order
        assert strip["moments"][-1]["memory"] == ["1" if mixed else "2"]
        assert [bool(bar["overlaps"]) for bar in strip["bars"]] == [mixed, mixed]
        assert ("wipes out" in said(lab, 6)) == mixed
    assert Counter(branch["strip"]["result"] for branch in lab.branches) == {"`x = 1`": 18, "`x = 2`": 2}


def test_the_lost_update_is_told_in_the_lab_and_in_the_saved_notebook():
    lab = Lab(ADDERS, schedule=IN_TURN)
    assert said(lab, 5).startswith("t2 is about to wipe out t1's addition. It read 0 from x before t1 wrote 1")
    assert lab._storyboard().text.endswith("t2 writes 1 to x. x ends up as 1, not 2. Violated property: “x ends as 2”.")
    assert "should be 2" in lab._storyboard().svg


def test_an_open_prediction_gives_nothing_away():
    question = Prediction("What is x?", [("a", "1", "Yes."), ("b", "2", "No.")], "a", reveal=60)
    lab = Lab(ADDERS, schedule=IN_TURN, start=50, predict=question)
    hints = ["wipe", "'should': '2'", "should be 2", "Step 6", "'overlaps': [["]
    assert [hint for hint in hints if hint in str([lab.branches, lab.chunks, lab._storyboard()])] == []
    lab.answer("b")
    assert [hint for hint in hints if hint in str([lab.branches, lab.chunks, lab._storyboard()])] == hints


@pytest.mark.parametrize(("system", "order", "result", "words"), [
    (TABLE, "p0 p1 p2 p3 p4", "deadlock", "No thread can continue"),
    (shared_memory.lock_users(raise_flag, raise_flag), "t0 t1", "together in `critical`", "t0 and t1 are in critical"),
    (LOCKED, "t2", "`x = 2`", "Now t1 waits for the lock x, which t2 holds"),
    (Threads({"x": 0}, t1=divide), "t1", "t1 failed", "ZeroDivisionError"),
    (Threads({"x": 0}, t1=spin, t2=spin), "t1 t2 " * 4, "not ended", "Memory has not changed since the start"),
])
def test_each_way_of_ending_has_its_words(system, order, result, words):
    lab = Lab(system, schedule=in_order(*order.split()), until=600)
    assert strip_of(lab)["result"] == result
    assert words in said(lab, len(order.split()))
    assert "…" not in str([moment["says"] for moment in strip_of(lab)["moments"]])
    ElementTree.fromstring(lab._storyboard().svg)


@pytest.mark.parametrize(("system", "verbs", "order", "words"), [
    (LOCKED, None, "t1 t2", "t2 cannot take step 2: t2 waits for the lock x, which t1 holds"),
    (ADDERS, None, "t1 t1 t1 t1", "step 4: t1 has finished"),
    (ADDERS, None, "t3", "the threads are t1 and t2"),
    (ADDERS, None, "", "name the thread that takes each one"),
    (ADDERS, [], "t1", "one order only"),
    (raft.cluster(3), None, "n1", "has no threads"),
])
def test_an_impossible_order_is_refused_with_its_reason(system, verbs, order, words):
    lab = Lab(system, verbs=verbs, until=200)
    with pytest.raises(ScheduleError, match=words):
        lab.order(*order.split())
    assert len(lab.branches) == 1
