"""A card tells the step that does the harm, rather than a harmless difference or a neighbouring step."""

import pytest

import dslab
from dslab import CheckFailed, System, failed_lab
from tests.truth.test_cards import Counter, RightCounter, card_of, counts_to_one, quoted
from tests.truth.test_cards import notebook as notebook

pytestmark = pytest.mark.slow
COUNTS_IN_TENS = ("*counters]) + 1", "*counters]) + 10")
FORGETS_ITS_COUNTER = ("[self.counter, *counters]", "[0, *counters]")
SENDS_IN_REVERSE = ("for peer in self.peers:", "for peer in reversed(self.peers):")
KEEPS_A_CONFLICT = ("self.log[place:] = [entry]", "self.log[place + 1:] = [entry]")


def test_a_harmless_difference_in_the_faulty_method_is_not_the_wrong_step(notebook):
    failed = notebook.fail("quorum-write", FORGETS_ITS_COUNTER, COUNTS_IN_TENS)
    assert "correct answer" not in failed.plain_text()
    assert "[0, *counters]" in quoted(failed)
    assert failed_lab().spec["failure"]["event"] == failed.verdict.event


def test_the_faulty_method_is_quoted_although_the_harm_shows_in_another(notebook):
    failed = notebook.fail("steps-replication", SENDS_IN_REVERSE, KEEPS_A_CONFLICT)
    assert KEEPS_A_CONFLICT[1] in quoted(failed) and "match_index" not in quoted(failed)
    assert "a correct `append`" in card_of(failed)
    assert failed_lab().spec["failure"]["event"] == failed.verdict.event


def test_a_step_that_keeps_a_client_waiting_is_the_wrong_step_of_a_stall(notebook):
    failed = notebook.fail("quorum-read", ("< self.R", "<= self.R"))
    assert failed.verdict.kind != "always"
    assert failed.expected.startswith("With a correct answer")


def test_the_sender_of_a_wrong_message_is_quoted_rather_than_the_next_step(notebook):
    failed = notebook.fail("finish-the-job", ("self.written == set(self.reduces)", "self.written"))
    assert "Finished()" in quoted(failed)


def test_among_the_steps_of_one_instant_the_judged_one_is_quoted(notebook):
    failed = notebook.fail("take-a-snapshot", ("self.waiting.remove(sender)", "self.waiting.pop()"))
    step = failed.retry.first.trace().events[failed.pointer.event]
    assert f"At {step.node}:" in card_of(failed)


def test_a_base_of_the_courses_class_fails_like_any_other_answer():
    def stays_at_zero(world):
        """Every server has counted once its timers have expired."""
        return "a server has not counted" if world.time_us >= 20_000 and not world.servers[0].count else None

    def cluster(server, nodes, clients):
        return System(server, nodes, always=[counts_to_one, stays_at_zero])

    case = dslab.Case("count", "The servers count.", [], until=50, nodes=1, progress=False)
    with pytest.raises(CheckFailed, match="has not counted"):
        dslab.verify(
            "count", Counter, cluster, like=lambda nodes, clients: cluster(RightCounter, nodes, 0), cases=[case]
        )
