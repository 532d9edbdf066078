"""The lab of part 4.4 does what its lesson says, and its oracle notices a wrong balancer."""

import pytest

from dslab import Lab, at
from dslab.protocols.balancing import questions, website
from tests.browser.course_labs import course_labs
from tests.faults.sweep import judge

ALL_FAIL_AND_RETURN = [
    at(250, "crash", node="s2"),
    at(250, "pause", node="s1"),
    at(2_250, "partition", groups=[["s3"]]),
    at(3_250, "heal"),
    at(3_250, "resume", node="s1"),
    at(3_250, "restart", node="s2"),
]


def test_three_requests_are_lost_before_the_prediction_is_revealed():
    lab = dict(course_labs("balance-play"))["balance-play"]
    lost = [m for m in lab._run(None).trace.messages if m.type == "Request" and m.fate == "dropped"]
    assert [m.target for m in lost] == ["s2"] * 3
    assert all(lab.spec["start_us"] < m.sent_us < 1000 * questions.AFTER_A_CRASH["reveal"] for m in lost)


def test_servers_are_marked_down_and_up_in_true_sentences():
    lab = Lab(website.cluster(), schedule=ALL_FAIL_AND_RETURN, until=4_200)
    assert list(judge("test/balancer", lab, lab._tree[lab.branch])) == []
    marks = [headline for headline, _ in lab._run(None).says.values() if "marks" in headline]
    assert marks == ["b1 marks s1 and s2 as down", "b1 marks s3 as down", "b1 marks s1, s2 and s3 as up"]


@pytest.mark.parametrize("setting", ["FALL", "RISE"])
def test_the_oracle_notices_a_balancer_that_decides_after_one_check(monkeypatch, setting):
    monkeypatch.setattr(website, setting, 1)
    lab = Lab(website.cluster(), schedule=ALL_FAIL_AND_RETURN, until=4_200)
    assert any("not so: b1 marks" in text for _, text in judge("test/balancer", lab, lab._tree[lab.branch]))
