"""Collects a class's failed exercises for the marking page, in groups that fail in the same way."""

from __future__ import annotations

import html
from collections.abc import Mapping
from typing import Any

from dslab.marks.feedback_text import shown
from dslab.marks.marking.answers import digest
from dslab.marks.marking.code_answers import CodeAnswer, code_in
from dslab.marks.mistakes import diagnosis, mistake_key, without_details
from dslab.marks.report_pages import line_in, split_run
from dslab.marks.results import Check, Result
from dslab.marks.text import visible

Data = dict[str, Any]


class FailedCode:
    """The marking page's optional questions and their answers. `solutions` are the model answers, by exercise."""

    def __init__(self, solutions: Mapping[str, str]) -> None:
        self._solutions = solutions
        self._questions: dict[str, Data] = {}
        self._groups: dict[str, dict[tuple[str, ...], dict[str, Data]]] = {name: {} for name in solutions}

    def add(self, result: Result) -> None:
        """Take a graded hand-in, unless another attempt has replaced it."""
        for answer in code_in(result["json"]):
            if answer.code and "replaced_by" not in result["json"]:
                failed = [check for check in answer.checks if check["status"] != "passed"]
                failed.sort(key=lambda check: check["hidden"])
                self._questions[answer.exercise] = _question(answer, self._solutions.get(answer.exercise, ""))
                groups = self._groups.setdefault(answer.exercise, {})
                groups.setdefault(mistake_key(failed[0]), {})[answer.id] = _answer(answer, failed, result)

    def questions(self) -> list[Data]:
        """Return the exercises that somebody has failed, in the notebook's order."""
        return [self._questions[name] for name in self._groups if name in self._questions]

    def answers(self) -> list[Data]:
        """Return the answers exercise by exercise, the largest group first, and shuffled within a group."""
        ordered = []
        for groups in self._groups.values():
            for key in sorted(groups, key=lambda key: (-len(groups[key]), key)):
                members = [groups[key][name] for name in sorted(groups[key], key=digest)]
                headings = {member["group"] for member in members}
                heading = min(headings) if len(headings) == 1 else without_details(min(headings))
                ordered += [member | {"group": heading} for member in members]
        return ordered


def _question(answer: CodeAnswer, solution: str) -> Data:
    return {
        "id": answer.exercise,
        "title": answer.title,
        "max_points": answer.max_points,
        "scheme": "code",
        "task": "",
        "solution": solution and f"<pre>{html.escape(solution)}</pre>",
        "rows": [],
        "optional": True,
    }


def _answer(answer: CodeAnswer, failed: list[Check], result: Result) -> Data:
    source = result["answers"].get(answer.exercise, "")
    entry: Data = dict.fromkeys(("text", "html", "code", "blank", "sketched"), "") | {
        "id": answer.id,
        "question": answer.exercise,
        "version": answer.code,
        "words": 0,
        "sketches": [],
        "source": visible(source, len(source)),
        "automatic": answer.automatic,
        "group": visible(f"{failed[0]['title']}: {diagnosis(failed[0])[0]}", 300),
        "failures": [_failure(check, source) for check in failed],
    }
    if check := next((check for check in failed if not check["hidden"] and check["id"] in result["runs"]), None):
        entry["run"] = {"title": visible(check["title"]), "text": "", "page": split_run(result["runs"][check["id"]])}
    return entry


def _failure(check: Check, source: str) -> Data:
    view = shown(check)
    texts = {name: visible(view.get(name, "")) for name in ("title", "words", "message", "call", "got", "wanted")}
    return texts | {"line": line_in(source, check)}
