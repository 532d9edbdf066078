"""The written half of a sitting: which problems it has, and which short questions make room for them."""

from __future__ import annotations

import html
import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from random import Random

from dslab.exams.compose import FEW_DRAWS, PLANS, Plan, digest, plan_for, sitting_random, topics_for, why_no_exam
from dslab.exams.question import POINTS
from dslab.exams.syllabus import Syllabus, read_syllabus, section_of
from dslab.exams.templates import topic_of
from dslab.exams.written_sources import Problem, ProblemError, read_problems, reserved_problems
from dslab.exams.written_tasks import without_points

_PART = re.compile(r"[0-9]{1,2}\.[0-9]{1,2}")
_TRIES = 100
_NEAR = 3  # points by which a draw may miss the share that was asked for
_WEIGHT = 2  # in a draw, of a section without short questions; another has their number


def _points(problems: Sequence[Problem]) -> float:
    return sum(one["points"] for one in problems)


def _points_by_outcome(problems: Sequence[Problem]) -> Counter[int]:
    points = Counter[int]()
    for problem in problems:
        for outcome in problem["outcomes"]:
            points[outcome] += round(problem["points"] / len(problem["outcomes"]))
    return points


def _split(names: Sequence[str]) -> list[str]:
    """Parts may have commas between them."""
    return [one for name in names for one in (
        re.findall(r"[^, ]+", name) if re.fullmatch(r"[0-9., ]+", name) else [name])]


def files_among(names: Sequence[str]) -> list[Path]:
    """Those of `named` that are no parts."""
    return [Path(name) for name in _split(names) if not _PART.fullmatch(name)]


def named(names: Sequence[str], syllabus: Syllabus | None = None) -> list[Problem]:
    """The problems of these parts and files, in this order.

    Raises:
        ProblemError: the course examines no such part, a file has a mistake, or a problem comes twice.
    """
    names, problems = _split(names), list[Problem]()
    syllabus = syllabus or read_syllabus()
    parts = [name for name in names if _PART.fullmatch(name)]
    for part in parts:
        if part not in syllabus.stored and (reason := syllabus.why_not_part(part)):
            raise ProblemError(f"no problem is reserved in {reason}; change course.toml, or choose one that `python -m "
                               "dslab exam problems` lists")
    reserved = reserved_problems([section_of(part) for part in parts], syllabus) if parts else {}
    for name in names:
        if _PART.fullmatch(name) and name not in reserved:
            raise ProblemError(f"no problem is reserved in part {name}; `python -m dslab exam problems` lists the "
                               "reserved problems")
        for one in [reserved[name]] if name in reserved else read_problems(Path(name), syllabus):
            if one["html"] in [other["html"] for other in problems]:
                raise ProblemError(f'{name}: the problem "{one["title"]}" would be asked twice; list it only once')
            problems.append(one)
    return problems


def _drawn(plan: Plan, given: list[Problem], pool: list[Problem], wanted: float, random: Random) -> list[Problem]:
    """Problems that bring the given ones near the points wanted. No section gets a second before all have one."""
    drawn: list[Problem] = []
    while left := [one for one in pool if one not in drawn]:
        had = Counter(one["section"] for one in given + drawn)
        fewest = min(had[one["section"]] for one in left)
        sections = sorted({one["section"] for one in left if had[one["section"]] == fewest})
        [section] = random.choices(sections, [plan.sections[number][0] or _WEIGHT for number in sections])
        problem = random.choice([one for one in left if one["section"] == section])
        if given + drawn and _points(given + drawn) + problem["points"] / 2 > wanted:
            break
        drawn.append(problem)
    return sorted(drawn, key=pool.index)


def problems_for(kind: str, seed: str, names: Sequence[str], percent: int | None,
                 used: Collection[str] = (), beside: int = 0, syllabus: Syllabus | None = None,
                 stored: Sequence[str] = (), earlier: Sequence[str] = ()) -> list[Problem]:
    """The problems of a sitting, each with its minutes.

    Args:
        names: parts and files, whose problems are all asked.
        percent: of the exam's usual points. The seed draws reserved problems until the written ones have about that.
        used: the ids of problems that are not drawn.
        beside: the number of short questions, if the lecturer has chosen them. `percent` is then of all points.
        stored: the ids of the problems that the sitting has already. A draw that gives these is preferred to all.
        earlier: the ids of earlier sittings' problems, oldest first. They return only once no other is left.

    Raises:
        ProblemError: see `named`; or there is none to draw.
    """
    syllabus = syllabus or read_syllabus()
    plan = plan_for(kind, syllabus)
    problems, usual = named(names, syllabus), POINTS * PLANS[kind].questions
    share = (percent or 0) / 100
    wanted = POINTS * beside * share / (1 - share) if beside else usual * share
    if not beside and plan.questions < PLANS[kind].questions * (1 - share):  # too few to fill the rest of the sitting
        wanted = POINTS * plan.questions * share / (1 - share)
    if percent and (not problems or _points(problems) < wanted - _NEAR):
        taken, random = {*used, *(one["id"] for one in problems)}, sitting_random(kind, seed, "problems")
        allowed = [one for one in reserved_problems(list(plan.sections), syllabus).values() if one["id"] not in taken]
        pool = [problem for problem in allowed if problem["id"] not in earlier]
        draws = [problems + _drawn(plan, problems, pool, wanted, random) for _ in range(_TRIES)]
        draws.sort(key=lambda some: max(_NEAR, abs(_points(some) - wanted)))
        near = draws[:_TRIES // 2]  # the nearest of all could always have the same problem
        same = [draw for draw in near if [problem["id"] for problem in draw] == list(stored)]
        problems = max(same or random.sample(near, FEW_DRAWS), key=lambda draw: len(_points_by_outcome(draw)))
        if all(problem in problems for problem in pool):
            repeats = [problem for problem in allowed if problem not in pool and problem["id"] in (stored or earlier)]
            for problem in sorted(repeats, key=lambda problem: -earlier[::-1].index(problem["id"])):
                if not problems or _points(problems) + problem["points"] / 2 <= wanted:
                    problems.append(problem)
    if percent and not problems:
        raise ProblemError("--written: no reserved problem is left for these topics; specify some with --problems")
    return [one | {"minutes": one["minutes"] or max(1, round(one["points"] * PLANS[kind].minutes / usual))}
            for one in problems]


def topics_beside(kind: str, seed: str, problems: Sequence[Problem], without: Collection[str] = (),
                  syllabus: Syllabus | None = None) -> list[str]:
    """As many of the usual topics as leave the problems their time, with a like mix of sections and skills.

    They serve the outcomes that the problems leave out, and avoid the problems' parts and an outcome with many points.
    """
    syllabus = syllabus or read_syllabus()
    plan, usual = PLANS[kind], topics_for(kind, seed, without, syllabus)
    count = round(plan.questions * (1 - sum(one["minutes"] for one in problems) / plan.minutes))
    count = min(len(usual), max(1, count))
    outcomes = {topic: syllabus.outcome_of_topic(topic) for topic in usual}

    def mix(topics: Sequence[str]) -> Counter[object]:
        asked = [topic_of(topic) for topic in topics]
        return Counter([*(section_of(topic.part) for topic in asked), *(topic.skill for topic in asked)])

    def unlike(topics: Sequence[str]) -> tuple[bool, int, float]:
        own = mix(topics)
        points = _points_by_outcome(problems)
        for topic in topics:
            points[outcomes[topic] or 0] += POINTS  # topics without an outcome must not dominate either
        excess = sum(max(0, share - points.total() / 3) for share in points.values()) / POINTS
        repeats = sum(topic_of(topic).part == problem["id"] for topic in topics for problem in problems)
        distance = sum((own[what] - times * count / len(usual)) ** 2 for what, times in mix(usual).items())
        return (bool(plan.one_of) and set(topics).isdisjoint(plan.one_of), -len(points.keys() - {0}),
                distance + 2 * (excess + repeats))

    random = sitting_random(kind, seed, "fewer")
    best = min((random.sample(usual, count) for _ in range(_TRIES)), key=unlike)
    for place in range(count):
        swaps = [[*best[:place], topic, *best[place + 1:]] for topic in usual if topic not in best]
        best = min([best, *random.sample(swaps, len(swaps))], key=unlike)
    return [topic for topic in usual if topic in best]


def summary(problems: Sequence[Problem], questions: int) -> Iterator[str]:
    """Lines that tell the instructor what the written half is, beside so many short questions."""
    for count, one in enumerate(problems, questions + 1):
        yield f"question {count}: {one['id']}, {one['title']} ({one['points']:g} points, {one['minutes']} minutes)"
    points = _points(problems) + POINTS * questions
    yield f"written: {_points(problems):g} of {points:g} points ({_points(problems) / points:.0%})"


def identity(problem: Problem) -> str:
    """Identify a problem across sittings: by its part, or by its text, because a lecturer may reuse a file name."""
    return digest(without_points(problem["html"])) if ":" in problem["id"] else problem["id"]


def _text(shown: str) -> str:
    shown = re.sub(r"<su([bp])>(.*?)</su\1>", lambda found: f"{'_^'[found[1] == 'p']}({found[2]})", shown)
    return html.unescape(re.sub(r"<.*?>", "", re.sub("<img ", "[a picture]<", shown).replace("<li>", "- ")))


def listing(names: Sequence[str], syllabus: Syllabus | None = None) -> Iterator[str]:
    """A line for each reserved problem of an exam, or of the course; or the problems of parts and files in full."""
    syllabus = syllabus or read_syllabus()
    if not names or (len(names) == 1 and names[0] in PLANS):
        if names and not syllabus.has_exam(names[0]):
            raise ProblemError(why_no_exam(names[0], syllabus))
        reserved = reserved_problems(syllabus.sections(names[0]) if names else list(syllabus.titles), syllabus)
        if not reserved:
            yield "None of the required parts in these sections has a reserved problem."
        for one in reserved.values():
            first = re.split(r"(?<=[.?]) ", " ".join(_text(one["html"]).split()))[0]
            yield f"{one['id']}  {one['points']:2g} points  {one['title']} | {first}"
        return
    for one in named(names, syllabus):
        yield f"{one['id']}: {one['title']} ({one['points']:g} points)\n\nStudents see:\n{_text(one['html'])}\n"
        yield "Marking scheme:"
        yield from (f"{row['points']:4g}  {' '.join(_text(row['html']).split())}" for row in one["scheme"])
        yield f"{_text(one['solution'])}\n" if one["solution"] else ""
