"""In the course's own problems, what is clearly meant passes, an unclear form gets advice, and nothing wrong passes."""

import re

import pytest

from dslab.authoring.questions import keys_in
from dslab.check.exercises.feedback import CheckFailed
from dslab.problems import Choice, Problem, ProofLines, Value
from dslab.problems.problem import WrongFormError
from dslab.problems.reading import is_list
from tests.problems.test_shipped_keys import PARTS

BLANKS = {
    f"{problem}.{name}": blank
    for part in PARTS.values()
    for problem, key in keys_in(part).items()
    if isinstance(key, Problem)
    for name, blank in key.blanks.items()
}
MEANS = {"4": 0.5, "8": 1.125, "16": 1.75, "32": 2.34, "64": 2.9}

RIGHT = {
    "total-problem-sequencer.order": ["adbc", "A, D, B, C.", "a -> d -> b -> c", "a, d, b and then c", ["adbc"]],
    "siblings-problem-arrivals.after_c": ["BC", "cb", "B and C", "both B and C", {"BC"}],
    "siblings-problem-arrivals.vector": [{"c1": "2", "c2": 2, "c3": 1}, '{"c1": 2, "c2": 2, "c3": 1}'],
    "paxos-question-promise.accept_v": ["only a1", "a1 only", "Just a1."],
    "quorum-question-counter.version": ["v3", 3, (3, "n1"), "[3, n1]", "v3, n1"],
    "quorum-question-counter.if_forgotten": ["v2"],
    "quorum-question-counting.version": ["v2", "version 2"],
    "quorum-problem-sizes.pairs": [(3, 3), [(3, 3)], "(3, 3)", "[(3, 3)]", "3, 3"],
    "quorum-problem-sizes.smallest_r": ["R = 4", [4], "4."],
    "placement-problem-fingers.moved": ["15-18", "15 to 18", "15–18", "15..18", ["15-17", 18], range(15, 19)],
    "placement-problem-measure.means": [MEANS],
    "placement-problem-measure.estimate": ["5 hops"],
    "placement-problem-neighbour.highest_load": ["120%", "120 %", "120 per cent"],
    "balance-problem-rates.utilisations": ["40%, 80% and 100%", ["40%", "80%", "100%"]],
    "balance-problem-rates.wait": ["6 s", "6 seconds"],
    "order-problem-modulo.stay_with_four": ["25%", "1/4"],
    "time-problem-samples.offsets": ["210-245", "210 to 245"],
    "time-problem-samples.delays": ["60 ms, 100 ms"],
    "dead-problem-modes.synchronous": ["70ms"],
    "transfer-problem-restart.prepared_for": ["20 ms", "20 milliseconds."],
    "transfer-problem-restart.messages": ["12 messages"],
    "transfer-problem-restart.second": ["keep commit", "Keep the commit."],
    "transfer-question-silence.change": ["30 euros", "+30", "€30"],
    "nines-problem-scaling.with_cache": ["840/s", "840 requests per second"],
    "bytes-problem-reads.ways": ["65,536"],
    "bytes-problem-silence.merge": ["100 ms, 0 ms", (100, 0)],
    "rely-problem-circle.step": ["step 3"],
    "liars-question-new-view.second": ["no-op", "noop", "null request", None],
    "money-problem-line.roll_back": [BLANKS["money-problem-line.roll_back"].model().upper() + "."],
    "storm-problem-limit.limit": ["50"],
    "rpc-problem-times.codes": [["OK", *["deadline exceeded"] * 2], "ok, Deadline exceeded, deadline_exceeded"],
    "placement-problem-neighbour.running": ["none", "None.", None, "zero", "zero servers"],
    "liars-problem-sizes.overlap": ["one", "only one"],
}
UNCLEAR = {
    "quorum-problem-sizes.returned": ["v4", 4, ["n2", 4]],  # the name that breaks the tie is what the question is about
    "quorum-problem-sizes.pairs": [{3}, 3, [3], "R=3, W=3"],
    "placement-problem-fingers.moved": [15 - 18, "from 15 on"],
    "placement-problem-neighbour.highest_load": ["120 ms", 1.2],
    "placement-problem-measure.estimate": ["5 servers"],
    "transfer-problem-restart.prepared_for": ["20 s", "20%", "20 euros", "not 20", "20 or 30"],
    "transfer-problem-restart.messages": ["12 ms", "12%"],
    "nines-problem-scaling.with_cache": ["840 seconds"],
    "spanner-problem-cheap-clocks.writes": ["2 ms"],
    "paxos-question-promise.accept_v": ["the first acceptor", "not a1", "all", [1]],
    "siblings-problem-arrivals.after_c": ["all", "the last two"],
    "total-problem-sequencer.order": [set("adbc")],
    "many-problem-orders.values": ["123", "1/2"],
    "total-problem-queue.sender": ["server n2", 2],
    "storm-problem-limit.limit": [True, "many"],
    "rpc-problem-times.codes": [["OK", "timed out", "timed out"]],
    "liars-problem-sizes.overlap": ["one or two", "not one", "one hundred"],
    "commit-question-replies.n3": ["none"],
    "storm-problem-measure.goodputs": [{"low": 10}, {10, 20, 30, 0}, 10],
}
WRONG = {
    "total-problem-sequencer.order": ["abcd", "adb"],
    "siblings-problem-arrivals.after_c": ["ABC", "B", "nothing"],
    "paxos-question-promise.accept_v": ["only a2", "a1 and a2", "none"],
    "quorum-problem-sizes.returned": [[4, "n1"], "v4, n1"],
    "quorum-problem-sizes.pairs": [[(3, 3), (2, 4)]],
    "placement-problem-fingers.moved": ["14-18", "15 and 18"],
    "placement-problem-neighbour.highest_load": ["110%"],
    "placement-problem-measure.means": [MEANS | {"8": 3}],
    "transfer-problem-restart.prepared_for": ["30 ms"],
    "transfer-question-silence.change": ["-30 euros"],
    "liars-question-new-view.first": ["no-op"],
    "placement-problem-neighbour.running": ["nine"],
    "transfer-problem-restart.messages": ["none"],
    "job-problem-appends.s1": ["xy_xx"],
}


@pytest.mark.parametrize(
    ("name", "answers", "verdict"),
    [
        pytest.param(name, answers, verdict, id=f"{name}-{verdict.__name__}")
        for table, verdict in [(RIGHT, bool), (UNCLEAR, WrongFormError), (WRONG, CheckFailed)]
        for name, answers in table.items()
    ],
)
def test_an_answer_is_judged_by_its_meaning(name, answers, verdict):
    results = [(answer, BLANKS[name].result("x", answer)) for answer in answers]
    assert [(answer, result) for answer, result in results if not result or not isinstance(result, verdict)] == []


@pytest.mark.slow
def test_measurements_may_be_a_dictionary_in_any_order():
    blank = BLANKS["storm-problem-measure.goodputs"]
    goodputs = {80: 0, 70: 0, 60: 0, 50: 0, 40: 0, 30: 30.6, 20: 20.8, 10: 10.2}
    assert blank.result("x", goodputs) is True
    assert "For 40 users" in str(blank.result("x", goodputs | {40: 40}))


def test_every_truth_value_may_be_a_sentence_of_one_word():
    truths = [blank for blank in BLANKS.values() if isinstance(blank, Value) and isinstance(blank.right, bool)]
    assert {(blank.right, blank.result("x", "Yes.") is True, blank.result("x", "No.") is True) for blank in truths} <= {
        (True, True, False),
        (False, False, True),
    }
    assert truths


def test_every_proof_may_be_written_as_a_sentence():
    proofs = [blank for blank in BLANKS.values() if isinstance(blank, ProofLines)]
    assert {proof.result("x", f"{', '.join(proof.right[:-1])} and {proof.right[-1]}.") for proof in proofs} == {True}


def test_no_option_is_taken_for_another():
    for blank in (blank for blank in BLANKS.values() if isinstance(blank, Choice)):
        for option, spelling in blank.spellings.items():
            assert blank.chosen(f"{spelling}.") == blank.chosen(option) == [option]


def test_every_list_shows_an_example_that_is_not_right():
    for name, blank in BLANKS.items():
        if (isinstance(blank, Value) and is_list(blank.right)) or getattr(blank, "is_list", False):
            examples = re.findall(r"\[.*?\]+", blank.prompt)
            assert examples and not any(blank.result("x", example) is True for example in examples), name
