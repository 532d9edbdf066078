"""Counts a class's mistakes by the checks' diagnoses, and keeps an example of each. It runs no answer."""

import re
from collections import Counter
from typing import NamedTuple

from dslab.marks.feedback_text import exercise_title, shown
from dslab.marks.report_pages import TEMPLATES, page_from, playable
from dslab.marks.results import Check, Result
from dslab.sim.feedback import QUESTION

PAGE = "mistakes.html"
MOST_EXAMPLES = 40
_FAILED = ("wrong", "error", "timeout", "memory", "crashed")
_DETAIL = re.compile(r"""(?<!\w)'[^']*'|"[^"]*"|\[.*\]|\{.*\}|-?\b\w*\d[\w.]*""")  # values, times and nodes
_COMMENT = re.compile(r"(?: +# |  #).*")


class Example(NamedTuple):
    """A failed check. The one of the lowest rank is shown."""

    rank: tuple[int, ...]
    heading: str
    check: Check
    run: str


def diagnosis(check: Check) -> tuple[str, str]:
    """Returns what the check has found, and the call that shows it, if there is one."""
    if check["hidden"]:
        return "Only a hidden check fails", ""
    facts, _, question = check.get("message", "").partition(f"\n\n{QUESTION}")
    question = " ".join(question.partition("\n\n")[0].split())
    if "property" in check:
        return f"Violates “{check['property']}”. {question}", ""
    if not question and (error := re.search(r"\b[A-Z]\w*(?:Error|Exception)\b", facts)):
        return f"Raises {error[0]}", ""
    story = " ".join(re.split(r"\n\n|\n +[A-Z][\w ]*:", facts)[0].split()).removeprefix(f"{check['exercise']}: ")
    call = re.search(r"The call: +(.*)", facts)
    return question or check.get("hint") or story or shown(check)["words"], call[1] if call else check.get("call", "")


def without_details(heading: str) -> str:
    """Returns a diagnosis without the values, times and nodes of one answer."""
    return _DETAIL.sub("…", heading)


def mistake_key(check: Check) -> tuple[str, str, str]:
    """Returns what two failed checks have in common if they show the same mistake."""
    heading, call = diagnosis(check)
    return check["id"], _DETAIL.sub("", heading), call


class Mistakes:
    """Counts a hand-in once for each exercise, at its first failed check, since later ones often fail with it."""

    def __init__(self) -> None:
        self.hand_ins = 0
        self.counts: Counter[tuple[str, ...]] = Counter()
        self._examples: dict[tuple[str, ...], Example] = {}

    def add(self, result: Result) -> None:
        """Takes a graded notebook; passes over exams, projects and replaced attempts."""
        hand_in = result["json"]
        if hand_in.keys() & {"problem", "exam", "marking", "replaced_by"}:
            return
        self.hand_ins += 1
        first: dict[str, Check] = {}
        for check in sorted(hand_in["checks"], key=lambda check: check["hidden"]):
            if check["status"] in _FAILED:
                first.setdefault(check["exercise"] or check["id"], check.copy())
        for check in first.values():
            check["message"] = _COMMENT.sub("", check.get("message", ""))  # students sign their code
            check["code"] = _COMMENT.sub("", check.get("code", ""))
            heading, key = diagnosis(check)[0], mistake_key(check)
            run = "" if check["hidden"] else result["runs"].get(check["id"], "")
            is_signed = any(word in str(check).lower() for word in re.findall(r"[^\W_]{3,}", hand_in["name"].lower()))
            rank = is_signed, not run, len(check.get("schedule", ())), len(check["message"])
            self.counts[key] += 1
            if key not in self._examples or rank < self._examples[key].rank:
                self._examples[key] = Example(rank, heading, check, run)

    def page(self, assignment: str) -> str:
        """Renders the page for the lecture, with the commonest mistake first."""
        ranked = [(count, self._examples[key]) for key, count in self.counts.most_common(MOST_EXAMPLES)]
        runs = {str(place): example.run for place, (_, example) in enumerate(ranked, start=1) if example.run}
        return page_from(TEMPLATES, PAGE, assignment=assignment, hand_ins=self.hand_ins, ranked=ranked, shown=shown,
                         exercise_title=exercise_title, left=len(self.counts) - len(ranked), **playable(runs))
