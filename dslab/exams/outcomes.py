"""The module's learning outcomes, the one that each topic and part mainly serves, and an exam's points for each."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from dslab.exams.question import POINTS
from dslab.exams.templates import topic_of

# Each completes "Afterwards, a student can …". They are numbered from 1, and notebooks/README.md has the same.
OUTCOMES = (
    "state a system model, and specify safety and liveness in the field's terms",
    "prove an invariant, and give a counterexample when an assumption is dropped",
    "explain the two generals, FLP and CAP with their conditions",
    "classify histories, and choose replication and sharding",
    "implement and test a whole protocol",
    "configure and judge load balancing, TLS, OAuth, ZooKeeper and Kafka",
    "read a systems paper, and defend a design",
)
_OF_SECTION = {"1": 1, "2": 2, "3": 4, "4": 6, "5": 6, "6": 6, "7": 6}
_OF_PART = {"1.5": 3, "2.1": 1, "2.2": 3, "3.5": 2, "3.6": 7, "4.1": 1, "4.2": 2, "4.3": 3, "4.6": 7,
            "build-raft": 2, "chord-and-kademlia": 4, "clocks": 1, "crdts": 4}
_OF_TOPIC = {"availability": 4, "crashed_senders": 2, "paxos_values": 2}  # these ask for less than their part teaches


class Asked(NamedTuple):
    """A question of an exam. Its `outcomes` share its points equally; a lecturer's own may have none."""

    question: int
    title: str
    part: str
    outcomes: Sequence[int]
    points: float


class Examined(NamedTuple):
    """What an exam has for one outcome."""

    outcome: str
    text: str
    questions: Sequence[int]
    points: float


def outcome_of_part(part: str) -> int | None:
    """The number of the outcome that a part such as "2.3", a section or a workshop mainly serves, if it is known."""
    return _OF_PART.get(part) or _OF_SECTION.get(part.partition(".")[0])


def outcome_of_topic(topic: str) -> int | None:
    """The same for the questions of a topic."""
    return _OF_TOPIC.get(topic) or outcome_of_part(topic_of(topic).part)


def by_question(exam: Mapping[str, Any]) -> list[Asked]:
    """The short questions, and then the written ones. A lecturer's own problem has only the outcomes that it states."""
    rows = []
    for number, one in enumerate(exam["questions"], 1):
        outcome = _OF_TOPIC.get(one["template"].partition("/")[0]) or outcome_of_part(one["part"])
        rows.append(Asked(number, one["title"], one["part"], [outcome] if outcome else [], POINTS))
    for number, one in enumerate(exam.get("written", []), len(rows) + 1):
        outcome = outcome_of_part(one["id"]) if (is_reserved := ":" not in one["id"]) else None
        part = one["id"] if is_reserved else f"section {one['section']}" * bool(one["section"])
        rows.append(Asked(number, one["title"], part, one["outcomes"] or ([outcome] if outcome else []), one["points"]))
    return rows


def by_outcome(rows: Sequence[Asked]) -> list[Examined]:
    """Every outcome, also one without a question; and last the questions without an outcome, if there are any."""
    sums = [Examined(str(number), text, [row.question for row in rows if number in row.outcomes],
                     sum(row.points / len(row.outcomes) for row in rows if number in row.outcomes))
            for number, text in enumerate(OUTCOMES, 1)]
    if rest := [row for row in rows if not row.outcomes]:
        sums.append(Examined("none", "(not stated)", [row.question for row in rest], sum(row.points for row in rest)))
    return sums
