"""The lecturer's choice of topics: the list to choose from, and the names as they are typed."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterator, Sequence

from dslab.exams.compose import PLANS, topics_in
from dslab.exams.outcomes import OUTCOMES, outcome_of_topic
from dslab.exams.templates import topic_of, topics
from dslab.grading.pages import visible


def _in_order() -> list[str]:
    return sorted(topics(), key=lambda topic: (topic_of(topic).part, topic))


def listing() -> Iterator[str]:
    """A line for each topic, in the order of the course, and then the outcomes."""
    line = "{:18} {:19} {:8} {:8} {:15} {}".format
    yield line("topic", "part", "skill", "outcome", "drawn for", "title")
    for name in _in_order():
        topic, kinds = topic_of(name), [kind for kind in PLANS if name in topics_in(kind)]
        yield line(name, topic.part, topic.skill, str(outcome_of_topic(name) or "-"), ", ".join(kinds) or "-",
                   topic.title)
    yield "\nOutcomes. Afterwards, a student can:"
    yield from (f"{number}. {text}" for number, text in enumerate(OUTCOMES, 1))


def _closest(word: str) -> str:
    """The topic whose name or title is most like a word."""
    def likeness(topic: str) -> tuple[float, float]:
        words = [topic, *topic.split("_"), *topic_of(topic).title.lower().split()]
        ratios = [difflib.SequenceMatcher(None, word[:80], one).ratio() for one in words]
        return max(ratios), ratios[0]

    return max(_in_order(), key=likeness)


def topics_named(texts: Sequence[str], option: str) -> list[str]:
    """The topics that these texts name, each once. A part such as "2.3", or a section, stands for all its topics.

    Raises:
        ValueError: a name is unknown, or there is none; the text begins with the `option` and has the closest one.
    """
    chosen: list[str] = []
    for word in re.findall(r"[^\s,;]+", " ".join(texts)):
        name = word.lower().replace("-", "_")
        found = [name] if name in topics() else [
            topic for topic in _in_order() if word in (part := topic_of(topic).part, part.partition(".")[0])]
        if not found:
            hint = "" if word[0].isdigit() else f'the closest is "{_closest(name)}", and '
            raise ValueError(f'{option}: there is no topic "{visible(word, 60)}"; {hint}'
                             "`python -m dslab exam topics` lists all")
        chosen += found
    if texts and not chosen:
        raise ValueError(f"{option}: it names no topic; `python -m dslab exam topics` lists them")
    return list(dict.fromkeys(chosen))


def parts_left_out(allowed: Collection[str]) -> list[str]:
    """The parts whose written problems are not drawn if only these topics may be asked.

    A part without a topic is left out unless all topics of its section are allowed.
    """
    def is_allowed(part: str) -> bool:
        own = [topic for topic in topics() if topic_of(topic).part == part]
        section = [topic for topic in topics() if topic_of(topic).part.partition(".")[0] == part.partition(".")[0]]
        return any(topic in allowed for topic in own) if own else all(topic in allowed for topic in section)

    return [part for section in PLANS["final"].sections for count in range(10)
            if not is_allowed(part := f"{section}.{count}")]
