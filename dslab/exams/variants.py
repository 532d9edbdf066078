"""Draws a variant of a template that has the usual size and cost of mistakes, and turns it into plain data.

The data holds the question and, under "solution", all that marks and explains it. So an exam is graded as it was
written, whatever has become of its templates since.
"""

from __future__ import annotations

import inspect
from collections import Counter
from collections.abc import Sequence
from fractions import Fraction
from itertools import combinations
from random import Random
from string import ascii_uppercase
from typing import Any

from dslab.exams.question import COST, POINTS, Number, One, Order, Part, Question, Several, Subset, Topic
from dslab.exams.scoring import share
from dslab.exams.templates import Template, template_of, topic_of

Data = dict[str, Any]
MOST_DRAWS = 20_000
EVENTS_BY, WORDS_BY = 0.10, 0.15  # how far a variant may differ from its template's usual size
# The model of `difficulty`: how many students hold a misconception, and slip in reading one event or a hundred words.
HELD, SLIP_PER_EVENT, SLIP_PER_100_WORDS = 0.4, 0.004, 0.02


class TemplateError(Exception):
    """A template contradicts itself, or has no fair variant; the text is one sentence for its author."""


def variant(name: str, random: Random, refused: Counter[str] | None = None) -> Data:
    """The first fair variant that these random numbers give.

    Args:
        name: the template's, "TOPIC/FILE".
        refused: counts why draws were of no use.

    Raises:
        TemplateError: there is none, or the two ways to its key disagree.
    """
    template, topic = template_of(name), topic_of(name)
    refused = Counter() if refused is None else refused
    for _ in range(MOST_DRAWS):
        setting = template.draw(random)
        found = "draw returned None" if setting is None else _fair(template, topic, setting, random)
        if not isinstance(found, str):
            if [part["key"] for part in found["solution"]["parts"]] != found["solution"]["confirmed"]:
                raise TemplateError(f"{name}: `solve` and `confirm` disagree for {setting!r}; fix one of them")
            return {"template": name} | found
        refused[found] += 1
    raise TemplateError(f"{name}: none of {MOST_DRAWS} draws was fair, mostly because {refused.most_common(1)[0][0]}")


def _fair(template: Template, topic: Topic, setting: Any, random: Random) -> Data | str:
    """The variant, or why it is not fair. What is cheapest to find out comes first."""
    names = list(topic.misconceptions)
    beliefs = [wrong for size in range(len(names) + 1) for wrong in combinations(names, size)]
    solved = [list(template.solve(setting, wrong)) for wrong in beliefs]
    if any(one == other for one, other in combinations(solved, 2)):
        return "two kinds of student give the same answers"
    question = template.ask(setting)
    options = _shuffled(question.parts, random)
    keys, *believed = [_written(question.parts, options, answers) for answers in solved]
    mistakes = []
    for wrong, answers in zip(beliefs[1:], believed):
        shortest = [[one for one in ones if len(one.split()) == len(ones[0].split())] for ones in answers]
        shares = [{share(_form(part), key, one) for one in ones}
                  for part, key, ones in zip(question.parts, keys, shortest)]
        if any(len(one) != 1 for one in shares):
            return f"the points of a student with {' and '.join(wrong)} depend on luck"
        lost = POINTS - POINTS * sum((one.pop() for one in shares), Fraction(0)) / len(keys)
        if lost != COST * len(wrong):
            return f"{' and '.join(wrong)} costs {lost} points instead of {COST * len(wrong)}"
        mistakes.append({"names": list(wrong), "answers": [ones[0] for ones in shortest]})
    asked = _asked(topic, question, options)
    for what, usual, by in (("events", template.EVENTS, EVENTS_BY), ("words", template.WORDS, WORDS_BY)):
        if abs(asked[what] - usual) > by * usual:
            return f"it has {asked[what]} {what} instead of about {usual}"
    return asked | {"solution": {
        "parts": [_explained(*one) for one in zip(question.parts, options, keys)],
        "misconceptions": {name: one._asdict() for name, one in topic.misconceptions.items()},
        "mistakes": mistakes,
        "replay": {"figure": question.replay.figure.block(), "steps": [list(one) for one in question.replay.steps]},
        "ways": [" ".join((inspect.getdoc(way) or "").split()) for way in (template.solve, template.confirm)],
        "confirmed": _written(question.parts, options, template.confirm(setting)),
    }}


def _form(part: Part) -> str:
    return type(part).__name__.lower()


def _shuffled(parts: Sequence[Part], random: Random) -> list[list[str]]:
    """The options of each part as they are shown; parts with the same options have them in the same order."""
    orders: dict[tuple[str, ...], list[str]] = {(): []}
    listed = [() if isinstance(part, Number) else tuple(part.options) for part in parts]
    for part, options in zip(parts, listed):
        if options not in orders and not isinstance(part, Number):
            orders[options] = list(options) if part.in_order else random.sample(options, len(options))
    return [orders[options] for options in listed]


def _written(parts: Sequence[Part], options: Sequence[Sequence[str]], answers: Sequence[Any]) -> list[list[str]]:
    """For each part, all that counts as this answer, in the form of `scoring`; the shortest comes first."""
    written = []
    for part, shown, answer in zip(parts, options, answers, strict=True):
        if isinstance(part, Number):
            written.append([f"{answer:d}"])
            continue
        rows = [[answer]] if isinstance(part, One) else [answer] if isinstance(part, Several) else answer
        if not rows or not all(rows) or not {one for row in rows for one in row} <= set(shown):
            raise TemplateError(f'"{part.prompt}" has the answer {answer!r}; it must be composed of the options '
                                f"{shown}")
        letters = [[ascii_uppercase[shown.index(one)] for one in row] for row in rows]
        texts = {" ".join(row if isinstance(part, Order) else sorted(row)) for row in letters}
        written.append(sorted(texts, key=lambda text: (len(text), text)))
    return written


def _asked(topic: Topic, question: Question, options: Sequence[Sequence[str]]) -> Data:
    """What the student sees, and how much that is."""
    story = [{"text": one} if isinstance(one, str) else one.block() for one in question.story]
    parts = [{"form": _form(part), "prompt": part.prompt, "options": list(shown)}
             | ({"how": part.how} if isinstance(part, Subset) and part.how else {})
             for part, shown in zip(question.parts, options)]
    events = sum(one.events for one in question.story if not isinstance(one, str))
    read = [*(block.get("text", "") for block in story), *(part.prompt for part in question.parts),
            *(one for shown in dict.fromkeys(map(tuple, options)) for one in shown)]
    words = sum(len(text.split()) for text in read)
    return {"title": topic.title, "part": topic.part, "minutes": topic.minutes, "story": story, "parts": parts,
            "events": events, "words": words, "difficulty": difficulty(events, words, len(topic.misconceptions))}


def _explained(part: Part, options: Sequence[str], key: list[str]) -> Data:
    if isinstance(part, One | Several):
        return {"key": key, "why": "", "options": [part.options[one] for one in options]}
    return {"key": key, "why": part.why, "options": []}


def difficulty(events: int, words: int, misconceptions: int) -> float:
    """The share of the points that a class is predicted to get. The model is a guess: no class has calibrated it."""
    careful = 1 - SLIP_PER_EVENT * events - SLIP_PER_100_WORDS * words / 100
    return round((1 - HELD * misconceptions * COST / POINTS) * careful, 3)
