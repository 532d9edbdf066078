"""The topics of the parts that the default course makes elective."""

import tomllib
from collections import Counter
from random import Random

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.exams.choice import topics_named
from dslab.exams.compose import FURTHER_TOPICS, PLANS, draw_for_course, plan_for, practice_exam, topics_in
from dslab.exams.practice import overview
from dslab.exams.syllabus import NotInCourseError, Syllabus
from dslab.exams.variants import TemplateError, variant
from dslab.protocols import causal_delivery, mutual_exclusion, total_order
from tests.exams.courses import ELECTIVE, contents_of, course

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("kind", PLANS)
def test_the_algorithms_course_draws_them_and_no_topic_is_rare(kind):
    sections = tomllib.loads((NOTEBOOKS / "source/courses/algorithms.toml").read_text("utf-8"))["section"]
    elective = [course().all_parts[name].number for section in sections for name in section.get("elective", [])]
    syllabus, times = Syllabus(contents_of([], elective)), Counter()
    plan = plan_for(kind, syllabus)
    for seed in range(200):
        drawn = draw_for_course(kind, Random(seed), syllabus)
        assert len(set(drawn)) == len(drawn) == plan.questions
        assert not plan.one_of or set(plan.one_of) & set(drawn)
        times.update(drawn)
    assert min(times[topic] for topic in plan.topics) >= 20
    for topic, exam in FURTHER_TOPICS.items():
        assert times[topic] >= 60 if exam == kind and topic in syllabus.topics else not times[topic], topic


def test_a_course_that_requires_spanner_asks_about_it_in_the_midterm():
    syllabus = Syllabus(contents_of([], set(ELECTIVE) - {"3.6"}))
    draws = [draw_for_course("midterm", Random(seed), syllabus) for seed in range(200)]
    assert sum("commit_wait" in drawn for drawn in draws) >= 60


def test_a_course_without_a_midterm_has_all_in_its_final():
    assert set(FURTHER_TOPICS) <= set(plan_for("final", Syllabus(contents_of(["09-midterm"]))).topics)


@pytest.mark.parametrize(("omitted", "elective"), [((), ELECTIVE), (ELECTIVE, ())])
def test_the_workshop_keeps_its_topics_and_gives_none_to_a_section(omitted, elective):
    syllabus, both = Syllabus(contents_of(omitted, elective)), ["snapshots", "vector_clocks"]
    assert topics_named(["clocks"], "", syllabus) == topics_named(both, "", syllabus) == both
    assert set(topics_in("workshops", syllabus)) & set(FURTHER_TOPICS) == set(both)
    assert set(topics_named(["1 2 4"], "", syllabus)).isdisjoint(FURTHER_TOPICS)
    for word in (*ELECTIVE, "hold_back"):
        with pytest.raises(ValueError, match="which is elective" if elective else "which is not in"):
            topics_named([word], "", syllabus)


@pytest.mark.parametrize("topic", FURTHER_TOPICS)
def test_an_elective_part_can_be_practised_but_not_an_omitted_one(topic):
    syllabus = Syllabus(contents_of(["clocks"], ELECTIVE))
    assert practice_exam(topic, 1, syllabus=syllabus)["questions"]
    assert f'practice("{topic}")' in overview("final", syllabus)
    with pytest.raises(NotInCourseError):
        practice_exam(topic, 1, syllabus=Syllabus(contents_of(["clocks", *ELECTIVE])))


@pytest.mark.parametrize(("template", "server", "method", "bug"), [
    ("hold_back/arrivals", causal_delivery.Peer, "ready", lambda self, stamp, by: stamp[by] == self.clock[by] + 1),
    ("timestamp_order/one_server", total_order.Server, "stable", lambda self: list(self.queue)),
    ("deferred_replies/four_locks", mutual_exclusion.Server, "should_defer", lambda self, state, *_: state == "held")])
def test_a_bug_in_the_protocol_contradicts_the_key(monkeypatch, template, server, method, bug):
    monkeypatch.setattr(server, method, bug)
    with pytest.raises(TemplateError, match="disagree"):
        variant(template, Random(1))
