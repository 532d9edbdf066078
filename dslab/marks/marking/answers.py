"""Finds the answers that a person marks, and gives each an id without the student's name."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from dslab.marks.assignment import total
from dslab.marks.results import by_hand


class Answer(NamedTuple):
    """One hand-in's answer to one question."""

    id: str                         # OWNER:QUESTION:VERSION, so it changes only when the answer does
    hand_in: str
    question: str
    checks: list[dict[str, Any]]    # one for an exam's problem; otherwise one for each row of the rubric
    weights: list[float]            # the points of each row
    scheme: str                     # the fingerprint of the rows and their points

    @property
    def owner(self) -> str:
        return self.id.partition(":")[0]

    @property
    def title(self) -> str:
        return str(self.checks[0].get("page", self.question))

    @property
    def max_points(self) -> float:
        return total(check["max_points"] for check in self.checks)


def digest(*values: object) -> str:
    """Returns a short fingerprint that is the same on every machine."""
    return hashlib.sha256(ascii(values).encode()).hexdigest()[:12]


def is_oral(hand_in: Mapping[str, Any], check: Mapping[str, Any]) -> bool:
    """Whether this is a project's defence, which is marked apart from its text."""
    return "marking" in hand_in and check["id"] == "defence"


def owner_of(hand_in: Mapping[str, Any]) -> str:
    """Returns what stands for the student in the ids of answers. It stays the same after a new upload."""
    return str(hand_in.get("exam") or digest(hand_in.get("earlier_names", [hand_in["name"]])[0]))


def answers_in(hand_in: Mapping[str, Any]) -> Iterator[Answer]:
    """Yields the answers of a hand-in of results.json."""
    questions: dict[str, list[dict[str, Any]]] = {}
    for check in filter(by_hand, hand_in.get("checks", ())):
        question = check["title"] if is_oral(hand_in, check) else check.get("exercise", check["id"])
        questions.setdefault(question, []).append(check)
    owner = owner_of(hand_in)
    for question, checks in questions.items():
        rows = checks[0].get("scheme") or [(check.get("title"), check["max_points"]) for check in checks]
        weights = [float(points) for _, points in rows]
        yield Answer(f"{owner}:{digest(question)}:{checks[0].get('version', '')}", hand_in["name"], question, checks,
                     weights, digest([words for words, _ in rows], weights))
