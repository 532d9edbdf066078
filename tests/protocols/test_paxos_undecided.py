"""The exercise keep-them-undecided accepts only runs in which every message arrives and nothing is chosen."""

from __future__ import annotations

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.protocols.paxos import undecided
from dslab.sim import simulate
from dslab.sim.case import at

PAIRS = [(p, a) for p in ("p1", "p2") for a in ("a1", "a2", "a3")]


@pytest.fixture(scope="module")
def reference():
    source = read_source(NOTEBOOKS / "source" / "workshops" / "paxos_in_depth.py")
    names = {}
    exec(next(cell.text for cell in source.cells if cell.name == "keep-them-undecided-exercise"), names)
    return names["delays"]


@pytest.mark.parametrize("wait", [50, 100, 1000])
def test_in_the_run_of_the_reference_every_message_arrives_and_nothing_is_accepted(reference, wait):
    """The run goes on beyond the check's end, so that the messages that were then on their way are seen to arrive."""
    found = undecided.attempt(reference, wait)
    assert not found.broken
    case = found.case
    trace = simulate(found.system, seed=case.seed, schedule=case.schedule, until=2 * case.until)
    judged = [m for m in trace.messages if m.sent_us <= case.until * 1000]
    assert {m.fate for m in judged} == {"delivered"}
    assert sum(m.type == "Accept" for m in judged) >= 2 * 3 * undecided.ROUNDS
    assert not {"crash", "pause", "drop", "hold"} & {event.kind for event in trace.events}
    end = trace.state_at(len(trace) - 1)
    assert {node["status"] for node in end.values()} == {"up"}
    assert [end[name]["accepted_ballot"] for name in ("a1", "a2", "a3")] == [None] * 3
    assert [end[name]["chosen"] for name in ("p1", "p2")] == [None] * 2


@pytest.mark.parametrize(("action", "told"), [
    (at(75, "drop_next", source="p1", target="a1"), "every message must arrive"),
    (at(75, "drop", message=9), "every message must arrive"),
    (at(75, "cut", source="p1", target="a1"), "every message must arrive"),
    (at(75, "link", source="p1", target="a1", loss=0.01), "every message must arrive"),
    (at(75, "partition", groups=[["a1"]], in_flight="held"), "every message must arrive"),
    (at(75, "hold", message=9), "every message must arrive"),
    (at(75, "delay_next", source="p1", target="a1", latency=201), "must arrive within 200 ms"),
    (at(1150, "link", source="p1", target="a1", latency=10**7), "must arrive within 200 ms"),
    (at(75, "crash", node="a1"), "must keep running"),
    (at(75, "crash_after", node="a1", messages=1), "must keep running"),
    (at(75, "pause", node="a1"), "must keep running"),
    (at(75, "timeout", node="p1"), "more than set a latency"),
])
def test_one_forbidden_action_spoils_a_right_answer(reference, action, told):
    found = undecided.attempt(lambda wait: [*reference(wait), action], 100)
    assert found.broken and told in found.text


@pytest.mark.parametrize("answer", [
    lambda wait: [at(0, "link", source=a, target=p, latency=0.75 * wait) for p, a in PAIRS],
    lambda wait: [at(0, "link", source=p, target=a, latency=wait / 2) for p, a in PAIRS if a != "a3"],
    lambda wait: [at(25 + turn * wait + (p == "p2") * wait / 2, "delay_next", source=p, target=a, latency=wait)
                  for turn in range(12) for p, a in PAIRS],
], ids=["slow-promises", "only-a-majority", "only-the-accepts"])
def test_other_right_answers_pass(answer):
    found = undecided.attempts(answer, (70, 100, 300))
    assert not found.broken, found


def test_a_value_is_chosen_even_if_no_proposer_hears_of_it():
    found = undecided.attempt(lambda wait: [at(25, "link", source=a, target=p, latency=wait) for p, a in PAIRS], 100)
    assert found.broken and "before the proposer learns" in found.text
