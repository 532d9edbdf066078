"""Which topics an exam has, one student's exam, and the versions of a common paper.

The lecturer chooses the topics of a sitting, or the seed draws them. Every student gets these, each from one of its
templates. Each misconception costs the same points in all of them.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from functools import cache
from random import Random
from string import ascii_uppercase
from typing import Any, NamedTuple

from dslab.exams.audit import fingerprint
from dslab.exams.syllabus import EXAM_NOTEBOOKS, NotInCourseError, Syllabus, read_syllabus, section_of
from dslab.exams.templates import templates_of, topic_of, topics
from dslab.exams.variants import variant

Data = dict[str, Any]
SCHEMA = 1
FEW_DRAWS = 5  # are compared for their outcomes; the best of many would be easy to foresee
_TRIES = 20  # to find a variant that nobody else has
_ROUNDS = 200_000  # make each guess at the seed slow
_SKILLS = {"read": 25, "compute": 30, "break": 25, "design": 20}  # per cent of an exam's questions
_SKILLS_BY = 5  # how far each share may differ from that


class Plan(NamedTuple):
    """An exam's title, the minutes of its sitting, and for each section how many questions it draws from which topics.

    A further topic changes neither the number of questions nor the points. Every sitting has a topic of `one_of`, if
    that names any.
    """

    title: str
    minutes: int
    sections: Mapping[int, tuple[int, Sequence[str]]]
    one_of: Sequence[str] = ()

    @property
    def questions(self) -> int:
        return sum(count for count, _ in self.sections.values())

    @property
    def topics(self) -> list[str]:
        return [topic for _, names in self.sections.values() for topic in names]


# These are for the full course, and `plan_for` fits them to another. A change here changes what every seed draws.
PLANS = {
    "midterm": Plan("Midterm exam", 90, {
        1: (5, ["availability", "framing", "retries", "lost_updates", "logical_clocks", "rpc", "clock_offsets"]),
        2: (5, ["elections", "paxos_values", "raft_votes", "raft_commits", "liars"]),
        3: (4, ["histories", "quorums", "version_vectors", "placement", "two_phase_commit"]),
    }),
    "final": Plan("Final exam", 150, {
        1: (3, ["availability", "retries", "logical_clocks", "crashed_senders", "rpc", "clock_offsets"]),
        2: (3, ["paxos_values", "raft_votes", "raft_commits", "liars"]),
        3: (3, ["histories", "quorums", "version_vectors", "placement", "two_phase_commit"]),
        4: (5, ["detectors", "leases", "partitions", "balancers", "retry_storms", "repeated_work"]),
        5: (4, ["certificates", "recordings", "tokens", "oauth"]),
        6: (2, ["sessions", "watches", "ensembles"]),
        7: (2, ["partition_keys", "offsets", "acknowledgements"]),
    }, one_of=["liars", "placement", "version_vectors"]),
}
# These join a plan if the course requires their parts. Most have one template, so only one of the exams draws each.
FURTHER_TOPICS = {"vector_clocks": "midterm", "timestamp_order": "midterm", "commit_wait": "midterm",
                  "hold_back": "final", "deferred_replies": "final", "snapshots": "final"}


def topics_in(kind: str, syllabus: Syllabus | None = None) -> list[str]:
    """All topics that an exam of the full course can draw, in order; for "workshops", those that no exam has."""
    if kind == "workshops":
        course = syllabus or read_syllabus()
        of_parts = [topic for topic in FURTHER_TOPICS if course.taught_in(topic) == topic_of(topic).part]
        return [topic for topic in topics() if not any(topic in topics_in(exam) + of_parts for exam in PLANS)]
    return PLANS[kind].topics


def plan_for(kind: str, syllabus: Syllabus) -> Plan:
    """Fit an exam's plan to a course. It never has more questions than in the full course, and may have none.

    A section that is short of topics also gets those that are usually kept for the other exam.
    """
    usual = PLANS[kind]
    counts: dict[int, int] = {}
    names: dict[int, list[str]] = {}
    for section in syllabus.sections(kind):
        count, names[section] = 0, []
        for plan in (usual, *PLANS.values()):
            planned, listed = plan.sections.get(section, (0, []))
            count = count or planned
            if len(names[section]) < count:
                names[section] += [name for name in listed if name in syllabus.topics and name not in names[section]]
        names[section] += [name for name, exam in FURTHER_TOPICS.items()
                           if name in syllabus.topics and syllabus.taught_in(name).startswith(f"{section}.")
                           and (exam == kind or section not in syllabus.sections(exam))]
        counts[section] = min(count, len(names[section]))
    while sum(counts.values()) > usual.questions:
        largest = max(counts, key=lambda section: counts[section])
        counts[largest] -= 1
    return usual._replace(minutes=minutes_for(kind, sum(counts.values())),
                          sections={section: (count, names[section]) for section, count in counts.items()})


def why_no_exam(kind: str, syllabus: Syllabus) -> str | None:
    """Return the sentence that tells a lecturer why no such exam can be drawn; None if one can."""
    if not syllabus.has_exam(kind):
        return f'this course has no {kind}: to hold one, add a [[section]] "{EXAM_NOTEBOOKS[kind]}" to course.toml'
    if not plan_for(kind, syllabus).questions:
        return (f"the {kind} needs short questions, but none of the required parts that it covers has any: change "
                f'`parts`, `elective` or the `covers` of "{EXAM_NOTEBOOKS[kind]}" in course.toml, or pass --topics')
    return None


def draw_topics(kind: str, random: Random) -> list[str]:
    """The topics of one sitting of the full course, in order: as many as its plan says, with the usual skills."""
    while True:
        drawn = [topic for count, names in PLANS[kind].sections.values()
                 for topic in sorted(random.sample(names, count), key=names.index)]
        if PLANS[kind].one_of and set(drawn).isdisjoint(PLANS[kind].one_of):
            continue
        skills = Counter[str](topic_of(topic).skill for topic in drawn)
        if all(abs(100 * skills[skill] / len(drawn) - usual) <= _SKILLS_BY for skill, usual in _SKILLS.items()):
            return drawn


@cache
def _secret(seed: str) -> bytes:
    return hashlib.pbkdf2_hmac("sha256", seed.encode("utf-8", "replace"), b"dslab exam", _ROUNDS)


def _swap_in_further(drawn: list[str], plan: Plan, random: Random) -> None:
    """Give each further topic of a plan an even chance of a place in its section."""
    for count, names in plan.sections.values():
        for topic in names:
            rivals = [name for name in names if name in drawn and name not in (*FURTHER_TOPICS, *plan.one_of)]
            if topic in FURTHER_TOPICS and rivals and random.random() < count / len(names):
                drawn[drawn.index(random.choice(rivals))] = topic


def draw_for_course(kind: str, random: Random, syllabus: Syllabus, without: Collection[str] = ()) -> list[str]:
    """Draw for the full course, and then replace each topic that this one lacks or that is in `without`.

    Its section gives another, of that skill if it has one. Nothing is drawn again, so this ends for every course.
    """
    drawn, plan = draw_topics(kind, random), plan_for(kind, syllabus)
    _swap_in_further(drawn, plan, random)
    asked = []
    for section, (count, names) in plan.sections.items():
        allowed = [topic for topic in names if topic not in without]
        chosen = [topic for topic in allowed if topic in drawn]
        free = [topic for topic in allowed if topic not in drawn]
        for topic in drawn:
            if free and topic not in allowed and section_of(topic_of(topic).part) == section:
                alike = [other for other in free if topic_of(other).skill == topic_of(topic).skill]
                chosen.append(random.choice(alike or free))
                free.remove(chosen[-1])
        if len(chosen) > count:  # it makes room for a further section
            chosen = random.sample(chosen, count)
        elif len(chosen) < count:
            chosen += random.sample(free, min(len(free), count - len(chosen)))
        asked += sorted(chosen, key=names.index)
    return asked


def topics_for(kind: str, seed: str, without: Collection[str] = (), syllabus: Syllabus | None = None) -> list[str]:
    """The topics that a seed draws for a course, by default the one that came with the package.

    Of a few draws, it is the first with the most learning outcomes. Topics in `without` are replaced afterwards.
    """
    course = syllabus or read_syllabus()

    def count_outcomes(purpose: str) -> int:
        drawn = draw_for_course(kind, sitting_random(kind, seed, purpose), course)
        return len(set(map(course.outcome_of_topic, drawn)) - {None})

    best = max(["", *map(str, range(1, FEW_DRAWS))], key=count_outcomes)
    return draw_for_course(kind, sitting_random(kind, seed, best), course, without)


def minutes_for(kind: str, count: int) -> int:
    """The plan's minutes in proportion to the number of questions, rounded up to five."""
    return 5 * -(-PLANS[kind].minutes * count // (5 * PLANS[kind].questions))


def sitting_random(kind: str, seed: str, purpose: str = "") -> Random:
    """Random numbers for a choice that all students of a sitting share."""
    return Random(_secret(seed) + (kind + purpose).encode())


def student_random(kind: str, seed: str, login: str, topic: str) -> Random:
    """Return the random numbers for one student's question on a topic."""
    return Random(_secret(seed) + json.dumps([kind, login, topic]).encode())


def digest(*data: Any) -> str:
    """Twelve digits that stand for plain data."""
    return hashlib.sha256(json.dumps(data, sort_keys=True).encode()).hexdigest()[:12]


def _allowed_templates(topic: str, excluded: Collection[str]) -> list[str]:
    return [name for name in templates_of(topic) if name not in excluded]


def _question(topic: str, random: Random, taken: set[str], seen: Sequence[str] = (),
              excluded: Collection[str] = ()) -> Data:
    names = _allowed_templates(topic, excluded)
    name = random.choice([one for one in names if one not in seen] or [max(names, key=seen[::-1].index)])
    return _unlike(name, random, taken)


def new_variant(name: str, random: Random, taken: Collection[str]) -> Data:
    """Draw a variant whose digest is not taken, unless the template seems to have no more."""
    for _ in range(_TRIES):
        question = variant(name, random)
        if digest(fingerprint(question)) not in taken:
            break
    return question


def _unlike(name: str, random: Random, taken: set[str]) -> Data:
    question = new_variant(name, random, taken)
    taken.add(digest(fingerprint(question)))
    return question


def _exam(kind: str, title: str, minutes: int, student: str, questions: list[Data]) -> Data:
    shown = [[question["story"], [{name: part[name] for name in ("form", "prompt", "options")}
                                  for part in question["parts"]]] for question in questions]  # the code tells no more
    return {"schema": SCHEMA, "kind": kind, "title": title, "minutes": minutes, "student": student,
            "code": digest(student, shown), "questions": questions}


def exam_for(kind: str, seed: str, login: str, name: str, taken: set[str] | None = None,
             seen: Sequence[str] = (), asked: Sequence[str] = (), excluded: Collection[str] = ()) -> Data:
    """One student's exam, with its solutions.

    Args:
        kind: one of PLANS.
        login: chooses the questions, with the seed.
        name: is written on the exam.
        taken: digests of the variants that other students have; this student's are added.
        seen: the templates that this student has had, from the earliest. If a topic has no other, the earliest returns.
        asked: the topics of the sitting, if they were chosen or others have their exams. Otherwise the seed draws them.
        excluded: templates that nobody gets.
    """
    plan, taken = PLANS[kind], set() if taken is None else taken
    asked = asked or topics_for(kind, seed)
    questions = [_question(topic, student_random(kind, seed, login, topic), taken, seen, excluded) for topic in asked]
    return _exam(kind, plan.title, minutes_for(kind, len(asked)), name, questions)


def versions_for(kind: str, seed: str, count: int, asked: Sequence[str], seen: Mapping[str, int],
                 excluded: Collection[str] = ()) -> list[Data]:
    """The versions of a common paper, as exams for nobody. They share their templates, and differ in the parameters.

    Args:
        seen: how many students have had each template. Of a topic's, the one that the fewest have had is taken.
    """
    def random(*purpose: str) -> Random:
        return Random(_secret(seed) + json.dumps([kind, "versions", *purpose]).encode())

    allowed = {topic: _allowed_templates(topic, excluded) for topic in asked}
    choices = [random(topic).sample(allowed[topic], len(allowed[topic])) for topic in asked]
    names, taken = [min(ones, key=lambda name: seen.get(name, 0)) for ones in choices], set[str]()
    return [_exam(kind, PLANS[kind].title, minutes_for(kind, len(asked)), "",
                  [_unlike(name, random(name, letter), taken) for name in names]) | {"version": letter}
            for letter in ascii_uppercase[:count]]


def practice_question(template: str, seed: object) -> Data:
    """Draw a practice exam that has one question, from the template "TOPIC/FILE"."""
    question = variant(template, Random(f"practice/{template}/{seed}"))
    return _exam(template, question["title"], question["minutes"], "", [question])


def practice_exam(kind: str, seed: object, without: Sequence[str] = (), syllabus: Syllabus | None = None) -> Data:
    """An exam that no student gets for marks, whatever the seed.

    Args:
        kind: one of PLANS, "workshops", or a topic, which gives a question from each of its templates.
        without: topics that are left out of a whole exam.

    Raises:
        ValueError: there is no such kind; a NotInCourseError if only this course has no questions for it.
    """
    syllabus = syllabus or read_syllabus()
    random = Random(f"practice/{kind}/{seed}")
    if kind in PLANS and not syllabus.has_exam(kind):
        raise NotInCourseError(f"this course has no {kind}")
    if kind in (*PLANS, "workshops"):
        asked = draw_for_course(kind, random, syllabus) if kind in PLANS else topics_in(kind, syllabus)
        questions = [_question(topic, random, set()) for topic in asked
                     if topic in syllabus.topics and topic not in without]
    elif kind in topics():
        if kind not in syllabus.practised:
            raise NotInCourseError(f"{syllabus.why_not_topic(kind)}, so it does not appear in any exam")
        questions = [variant(name, random) for name in templates_of(kind)]
    else:
        kinds = ", ".join([*filter(syllabus.has_exam, PLANS), "workshops"])
        raise ValueError(f"there is no exam {kind!r}: try {kinds}, or one of {', '.join(syllabus.practised)}")
    if not questions:
        raise NotInCourseError(f"there are no practice questions for the {kind} of this course")
    minutes = plan_for(kind, syllabus).minutes if kind in PLANS else sum(question["minutes"] for question in questions)
    return _exam(kind, f"Practice: {kind.replace('_', ' ')}", minutes, "", questions)
