"""The hint is true and uses the task's names, and a story comes with the schedule that it tells."""

import pytest

from dslab.check.exercises.answers import verify
from dslab.check.exercises.feedback import CheckFailed
from dslab.protocols import paxos, pbft, quorum, raft, ring


def failure(answer, cluster, like, *cases):
    with pytest.raises(CheckFailed) as caught:
        verify("x", answer, cluster, like=like, cases=cases)
    return " ".join(str(caught.value).split()), caught.value


def test_an_attribute_that_only_the_check_has_is_no_difference():
    text, _ = failure(lambda own, received, marked: received, ring.steps.passing, ring.steps.right, *ring.steps.RING)
    assert "With your answer: n1 sends Election(number=2) to n2. With a correct answer: n1 sends no Election" in text


def test_the_hint_is_left_out_where_the_task_names_no_attribute():
    text, _ = failure(lambda n, f: n, pbft.steps.counting, pbft.cluster, *pbft.steps.QUORUM)
    assert "Requests are answered" in text and "first step" not in text and "leader" not in text


def test_a_message_that_waits_for_the_disk_is_not_called_unsent():
    class Forgetful(quorum.steps.Repaired):
        pass

    text, _ = failure(Forgetful, quorum.steps.restarting, quorum.steps.restarted, *quorum.steps_cases.RESTART)
    assert "sends the same Write, but only after it has written to its disk" in text


def test_a_story_keeps_the_actions_that_it_speaks_about():
    """The read is also stale without the write of 9, about which the question asks."""
    class Last(quorum.steps.Read):
        def newest(self, answers):
            return list(answers.values())[-1] if len(answers) >= self.R else None

    text, failed = failure(Last, quorum.steps.reading, quorum.steps.read, *quorum.steps_cases.READ)
    assert "n3 answers 9" in text and 'request("x=9"' in text and "shortest" not in text
    assert "reads version [1, 'n1']" in text
    assert all(action["at"] <= failed.case.until for action in failed.case.schedule)


def test_a_case_without_a_question_asks_about_the_property():
    text, _ = failure(lambda server: server.commit_index, raft.variants.committing, raft.variants.pipelining,
                      raft.cases.CALM)
    assert "Question: How many servers hold this entry" in text


def test_a_list_from_a_message_is_called_a_list():
    def pick(promises, wish):
        return max(promises)[1] or wish

    text, _ = failure(pick, paxos.steps.proposing, paxos.steps.asked, *paxos.steps_cases.VALUE)
    assert "'list'" in text and "Frozen" not in text


def test_a_long_case_is_listed_in_order_of_time_and_without_its_middle():
    heals = [{"at": ms, "do": "heal"} for ms in range(30, 0, -1)]
    case = raft.cases.CALM._replace(schedule=[*raft.cases.CALM.schedule, *heals])
    text, failed = failure(lambda server: 0, raft.variants.committing, raft.variants.pipelining, case)
    assert " 1. heal(at=1) " in text and "9 more actions" in text and " 31. request(" in text
    assert failed.case.schedule == case.schedule
