"""The lecturer's choice of topics: the list to choose from, and the names as they are typed."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterator, Sequence

from dslab.exams.compose import PLANS, plan_for, why_no_exam
from dslab.exams.syllabus import Syllabus, read_syllabus
from dslab.exams.templates import templates_of, topic_of, topics
from dslab.marks.text import visible


def _in_order(names: Collection[str]) -> list[str]:
    return sorted(names, key=lambda topic: (topic_of(topic).part, topic))


def listing(syllabus: Syllabus | None = None) -> Iterator[str]:
    """A line for each topic of the course, by the numbers of the parts; then its exams and its outcomes."""
    syllabus = syllabus or read_syllabus()
    plans = {kind: plan_for(kind, syllabus) for kind in PLANS}
    line = "{:18} {:19} {:8} {:8} {:15} {}".format
    yield line("topic", "part", "skill", "outcome", "drawn for", "title")
    for name in sorted(syllabus.topics, key=syllabus.taught_in):
        topic, kinds = topic_of(name), [kind for kind, plan in plans.items() if name in plan.topics]
        yield line(name, syllabus.taught_in(name), topic.skill, str(syllabus.outcome_of_topic(name) or "-"),
                   ", ".join(kinds) or "-", topic.title)
    yield ""
    for name in _in_order(topics()):
        if not syllabus.why_not_part(topic_of(name).part) and (reason := syllabus.why_not_topic(name)):
            yield f"not asked: {reason}"
    for kind, plan in plans.items():
        yield why_no_exam(kind, syllabus) or (f"{kind}: sections: {', '.join(map(str, plan.sections))}; "
                                              f"questions: {plan.questions}; minutes: {plan.minutes}")
    if syllabus.contents.outcomes:
        yield "\nOutcomes. After the course, a student can:"
        yield from (f"{number}. {text}" for number, text in sorted(syllabus.contents.outcomes.items()))


def _closest(word: str, names: Collection[str]) -> str:
    """The topic whose name or title is most like a word."""
    def likeness(topic: str) -> tuple[float, float]:
        words = [topic, *topic.split("_"), *topic_of(topic).title.lower().split()]
        ratios = [difflib.SequenceMatcher(None, word[:80], one).ratio() for one in words]
        return max(ratios), ratios[0]

    return max(_in_order(names), key=likeness)


def topics_named(texts: Sequence[str], option: str, syllabus: Syllabus | None = None) -> list[str]:
    """The topics that these texts name, each once. A part such as "2.3", or a section, stands for all its topics.

    With a `syllabus`, it stands only for those of that course, and a name that leaves none is refused.

    Raises:
        ValueError: a name is unknown, or there is none; the text begins with the `option` and has the closest one.
    """
    allowed = [topic for topic in topics() if not syllabus or topic in syllabus.topics or topic in syllabus.stored]
    by_workshop = [topic for topic in allowed if syllabus and syllabus.taught_in(topic) != topic_of(topic).part]
    chosen: list[str] = []
    for word in re.findall(r"[^\s,;]+", " ".join(texts)):
        name = word.lower().replace("-", "_")
        named = [topic for topic in topics() if name == topic or word == topic_of(topic).workshop]
        found = named or [
            topic for topic in _in_order(topics()) if word in (part := topic_of(topic).part, part.partition(".")[0])]
        if not found:
            hint = "" if word[0].isdigit() or not allowed else f'the closest is "{_closest(name, allowed)}", and '
            raise ValueError(f'{option}: there is no topic "{visible(word, 60)}"; {hint}`python -m dslab exam topics` '
                             "lists them all")
        usable = [topic for topic in found if topic in allowed and (named or topic not in by_workshop)]
        if syllabus and not usable:
            reason = (syllabus.why_not_topic(found[0])
                      or f"it refers to {syllabus.why_not_part(topic_of(found[0]).part)}")
            raise ValueError(f"{option}: {reason}; leave it out, or change course.toml")
        chosen += usable
    if texts and not chosen:
        raise ValueError(f"{option}: no topic was given; `python -m dslab exam topics` lists them")
    return list(dict.fromkeys(chosen))


def exclusions(texts: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split --without into topics and templates, or raise ValueError. A topic with no template left is excluded too."""
    words = re.findall(r"[^\s,;]+", " ".join(texts)) or texts
    without = topics_named([word for word in words if "/" not in word], "--without")
    templates = [word.lower().replace("-", "_") for word in words if "/" in word]
    for name in templates:
        topic = topics_named([name.partition("/")[0]], "--without")[0]
        if name not in (known := templates_of(topic)):
            raise ValueError(f'--without: there is no template "{visible(name, 60)}"; choose from {", ".join(known)}')
        if set(known) <= set(templates):
            without.append(topic)
    return without, templates


def parts_left_out(allowed: Collection[str], syllabus: Syllabus | None = None) -> list[str]:
    """The parts whose written problems are not drawn if only these topics may be asked.

    A part without a topic is left out unless all topics that its section has in the course are allowed.
    """
    syllabus = syllabus or read_syllabus()
    refused = {syllabus.taught_in(topic).partition(".")[0] for topic in syllabus.topics if topic not in allowed}

    def is_allowed(part: str) -> bool:
        own = [topic for topic in topics() if topic_of(topic).part == part]
        return any(topic in allowed for topic in own) if own else part.partition(".")[0] not in refused

    return [part for part in syllabus.parts if not is_allowed(part)]
