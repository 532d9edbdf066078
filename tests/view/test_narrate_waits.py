"""The captions and still pictures of total order and mutual exclusion."""

from dslab.protocols import mutual_exclusion, total_order
from dslab.sim import simulate
from dslab.sim.case import at
from dslab.view.narrate import narrate
from dslab.view.scene import read
from dslab.view.still.storyboard import storyboard

N3_DOWN = [at(5, "crash", node="n3")]


def said(system, schedule=()):
    return list(narrate(read(simulate(system, seed=1, schedule=schedule, until=200))).values())


def test_a_delivery_says_whether_all_were_heard_from():
    assert ("n3 delivers “+50” and “×2”", "It has seen a timestamp of at least 1 from every other server.") in said(
        total_order.cluster())
    hasty = total_order.cluster(server=total_order.variants.MajorityIsEnough)
    reasons = {reason for headline, reason in said(hasty, N3_DOWN) if "delivers" in headline}
    assert reasons == {"It has not seen a timestamp of at least 1 from n3."}


def test_a_lock_is_told_with_the_requests_that_were_compared_and_the_replies_that_are_missing():
    told = said(mutual_exclusion.cluster(2))
    assert ("n1 defers its reply to n2", "Its own request has timestamp 1, and n2's has timestamp 1.") in told
    assert ("n1 releases lock A", "It sends `Reply` to n2.") in told
    hasty = mutual_exclusion.cluster(server=mutual_exclusion.variants.MajorityIsEnough)
    assert ("n1 acquires lock A", "It has not received a reply from n3.") in said(hasty, N3_DOWN)


def test_a_still_picture_has_the_queue():
    trace = simulate(total_order.cluster(), seed=1, schedule=N3_DOWN, until=100)
    assert "queue: +50 ×2" in storyboard(read(trace)).svg
