"""Every template is fair, the exams are made up as the manual says, and the gates find planted faults."""

import os
import subprocess
import sys
from collections import Counter
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest

from dslab.exams import variants
from dslab.exams.audit import audit
from dslab.exams.compose import PLANS, draw_topics, topics_in
from dslab.exams.figures import Table
from dslab.exams.question import Number, One, Question, Replay
from dslab.exams.templates import templates_of, topic_of, topics
from dslab.exams.variants import TemplateError, variant
from tests.exams.many_exams import BOUNDS, measure, summary

CATALOGUE = (Path(variants.__file__).parents[1] / "authoring" / "misconceptions.md").read_text("utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("topic", topics())
def test_templates_pass_their_audit(topic):
    assert [(name, fault) for name in templates_of(topic) for fault in audit(name, 30).faults] == []
    assert all(f"| {one.code} |" in CATALOGUE for one in topic_of(topic).misconceptions.values() if one.code)


@pytest.mark.slow
@pytest.mark.parametrize("kind", PLANS)
def test_simulated_students_get_what_they_deserve(kind):
    assert summary([measure(kind, seed) for seed in range(4)])["points between equally strong students"] == 0


@pytest.mark.parametrize("kind", PLANS)
def test_each_section_draws_from_twice_as_many_templates(kind):
    for section, (_, names) in PLANS[kind].sections.items():
        assert all(len(templates_of(name)) >= 2 and topic_of(name).part.startswith(f"{section}.") for name in names)


@pytest.mark.parametrize(("kind", "questions"), [("midterm", [5, 5, 4]), ("final", [3, 3, 3, 5, 4, 2, 2])])
def test_every_sitting_has_the_stated_size_and_mix_and_no_topic_is_rare(kind, questions):
    sittings = [draw_topics(kind, Random(seed)) for seed in range(200)]
    for names in sittings:
        drawn = list(map(topic_of, names))
        assert names == [name for name in topics_in(kind) if name in names]
        assert list(Counter(one.part[0] for one in drawn).values()) == questions
        assert kind != "final" or {"liars", "placement", "version_vectors"} & set(names)
        assert sum(one.minutes for one in drawn) in BOUNDS[kind][1]
        skills = Counter(one.skill for one in drawn)
        for skill, usual in {"read": 0.25, "compute": 0.30, "break": 0.25, "design": 0.20}.items():
            assert abs(skills[skill] / skills.total() - usual) <= 0.05
    assert [name for name in topics_in(kind) if sum(name in names for names in sittings) < 20] == []


def test_workshops_are_only_for_practice():
    assert topics_in("workshops") == [name for name in topics() if not topic_of(name).part[0].isdecimal()] != []


@pytest.mark.slow
def test_the_order_of_a_set_reaches_no_question():
    program = ("from random import Random; from dslab.exams import templates, variants, compose\n"
               "names = [name for topic in templates.topics() for name in templates.templates_of(topic)]\n"
               "print(*[name + compose.digest(variants.variant(name, Random(1))) for name in names])")
    one, other = (subprocess.run([sys.executable, "-c", program], env=os.environ | {"PYTHONHASHSEED": seed}, check=True,
                                 capture_output=True).stdout.split() for seed in "12")
    assert one == other and len(one) >= 44


def solve(numbers, wrong=()):
    """Doubles."""
    return [2 * one + (name in wrong) for one, name in zip(numbers, ["silence", "retry", ""])]


def ask(numbers, part=lambda one: Number(f"Double {one}.", "Add it to itself.")):
    table = Table(["number"], [[one] for one in numbers])
    return Question([table], list(map(part, numbers)), Replay(table, [(1, "One."), (3, "All.")]))


def toy(monkeypatch, **changed):
    right = {"EVENTS": 3, "WORDS": 6, "draw": lambda random: random.sample(range(100), 3), "solve": solve,
             "confirm": solve, "ask": ask}
    monkeypatch.setattr(variants, "template_of", lambda name: SimpleNamespace(**right | changed))
    monkeypatch.setattr(variants, "MOST_DRAWS", 20)
    return "retries/toy"


def test_the_toy_is_sound(monkeypatch):
    assert audit(toy(monkeypatch), 30).faults == []


@pytest.mark.parametrize(("changed", "said"), [
    ({"confirm": lambda numbers: [one * one for one in numbers]}, "disagree"),
    ({"solve": lambda numbers, wrong=(): solve(numbers)}, "the same answers"),
    ({"solve": lambda numbers, wrong=(): [2 * one + len("".join(wrong)) for one in numbers]}, "costs 6 points"),
    ({"WORDS": 8}, "6 words"), ({"EVENTS": 4}, "3 events"),
    ({"ask": lambda numbers: ask(numbers, lambda one: One("Double it.", {"a": "No.", "b": "No."}))}, "of the options")])
def test_an_unfair_variant_is_refused(monkeypatch, changed, said):
    with pytest.raises(TemplateError, match=said):
        variant(toy(monkeypatch, **changed), Random(1))


def either(numbers, wrong=()):
    """Says whether a number is even."""
    return ["yes" if (one // 2 + one) % 2 else "no" for one in solve(numbers, wrong)]


@pytest.mark.parametrize(("changed", "said"), [
    ({"draw": lambda random: [1, 2, random.randrange(100)]}, "the same answers"),
    ({"draw": lambda random: random.sample(range(3), 3)}, "variants repeat"),
    ({"ask": lambda numbers: ask(numbers, lambda one: Number(f"Double {one}.", ""))}, "explanation is missing"),
    ({"solve": either, "confirm": either, "WORDS": 8,
      "ask": lambda numbers: ask(numbers, lambda one: One("Even? Say.", {"yes": "So.", "no": "So."}))},
     "random answers")])
def test_a_weak_template_is_found(monkeypatch, changed, said):
    assert any(said in fault for fault in audit(toy(monkeypatch, **changed), 30).faults)
