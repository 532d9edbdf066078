"""A specification judges an answer on seeded inputs, and a failure shows the shortest one."""

from dataclasses import replace

import pytest

from dslab import CheckFailed, Condition, DslabError, Specification
from dslab.check.emptiness import take_notes
from dslab.check.exercises.generated import judge_generated
from dslab.check.grading_mode import GRADING


def draw_numbers(random):
    return (random.choices(range(10), k=random.randint(1, 6)),)


SORTING = Specification(draw_numbers, sorted)


def failure(answer, specification=SORTING, **options):
    with pytest.raises(CheckFailed) as caught:
        judge_generated("sort", answer, specification, **options)
    return caught.value


def inputs_tried(seed):
    tried = []

    def sort(numbers):
        tried.append(numbers)
        return sorted(numbers)

    assert judge_generated("sort", sort, SORTING, seed=seed).startswith("sort: right.")
    return tried


def test_a_seed_decides_the_inputs_and_the_shortest_come_first():
    tried = inputs_tried(1)
    assert tried == inputs_tried(1) != inputs_tried(2)
    assert [len(numbers) for numbers in tried] == sorted(map(len, tried))


def test_a_failure_shows_the_shortest_wrong_input():
    def sort(numbers):
        return sorted(set(numbers))

    shortest = next(numbers for numbers in inputs_tried(0) if len(set(numbers)) < len(numbers))
    assert failure(sort).observed == f"`sort({shortest})` returns {sort(shortest)}."


def test_the_authors_stories_come_before_the_generated_inputs():
    story = ("The list is reversed.", ([3, 2, 1],), [1, 2, 3])
    assert failure(lambda numbers: numbers, first=[story]).setting == "The list is reversed."


@pytest.mark.parametrize("result", [None, [], 0, "text"])
def test_an_answer_that_does_nothing_fails_a_condition(result):
    def expected(numbers):
        return Condition(lambda found: found[0] == min(numbers), "a list that begins with the smallest number")

    failed = failure(lambda numbers: result, Specification(draw_numbers, expected))
    assert failed.expected == "a list that begins with the smallest number"


def test_neither_side_spoils_the_input_for_the_other():
    specification = Specification(draw_numbers, lambda numbers: numbers.pop())
    assert judge_generated("last", lambda numbers: numbers.pop(), specification).startswith("last: right.")


def test_the_card_says_what_follows_only_from_a_result_of_the_right_form():
    specification = replace(SORTING, harm=lambda numbers, found: f"{len(numbers) - len(found)} is lost.")
    assert ("What follows", "1 is lost.") in failure(lambda numbers: [], specification).facts()
    assert "What follows" not in str(failure(lambda numbers: "", specification))


def test_a_class_is_told_the_story_in_place_of_a_call():
    class Sorter:
        def sort(self, numbers):
            return []

    specification = replace(
        SORTING, story=lambda numbers: f"It sorts {numbers}.", through=lambda sorter, numbers: sorter().sort(numbers)
    )
    failed = failure(Sorter, specification)
    assert (failed.observed, failed.setting) == ("Your code produces [].", "It sorts [0].")
    assert "Sorter(" not in failed.plain_text()


def test_a_stub_is_not_answered_yet():
    def sort(numbers):
        raise NotImplementedError("write your answer here")

    assert "not answered yet" in judge_generated("sort", sort, SORTING)


def test_an_author_who_forgets_the_tuple_is_told():
    with pytest.raises(DslabError, match="must return a tuple"):
        judge_generated("sort", sorted, Specification(lambda random: [1], sorted))


def test_an_author_whose_specification_returns_nothing_is_told(monkeypatch):
    monkeypatch.setenv(GRADING, "1")
    take_notes()
    judge_generated("sort", lambda numbers: None, Specification(draw_numbers, lambda numbers: None))
    assert "always returns it" in take_notes()["empty"][0]
