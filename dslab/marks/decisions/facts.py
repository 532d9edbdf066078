"""The facts on which a decision about a mark is made, in a form that a lecturer can read."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Protocol

from dslab.marks.assignment import total
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubt_kinds import RULE
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import Outcome
from dslab.marks.identity.fingerprints import code_for
from dslab.marks.results import Entry, by_hand, is_blank, unmarked
from dslab.marks.text import points_text

Facts = dict[str, str]
NONE = "none"
OPEN = "open"  # written answers that have no marks yet
# The facts on which an amount for the whole work rests, and those for one exercise.
OF_WHOLE = ("files", "counts", "score", "written", "late")
OF_EXERCISE = ("files", "counts", "checks")
# Of these lists, only a new item is a change.
_NEWS = {"files": "there is a new upload", "holds": "there is a new doubt", "notes": "there is a new doubt"}
_NUMBERS = {
    "checks": "the automatic score",
    "score": "the score",
    "written": "the score for written answers",
    "late": "the number of days late",
    "uploads": "the number of uploads of those answers",
}
_FOLDERS = re.compile(r"\S*[/\\]")  # they depend on where a command is run


class Marks(Protocol):
    """The marks of one piece of work: a `Settled`, or those of a table, which has no hand-ins."""

    counted: dict[int, Entry]
    excused: set[int]
    doubts: Doubts

    def mark(self, row: int) -> Outcome | None:
        """As `Settled.mark`."""

    def amend(self, marks: Mapping[int, Sequence[dict[str, Any]]], excused: Collection[int] = ()) -> None:
        """As `Settled.amend`."""


def as_text(facts: Facts) -> str:
    """Return the cell. It begins with a word, so that a spreadsheet leaves it alone."""
    return " | ".join(f"{name} {value}" for name, value in facts.items())


def from_text(text: str) -> Facts:
    """Return the facts in a cell."""
    parts = (part.strip().partition(" ") for part in text.split("|"))
    return {name: value for name, _, value in parts if value}


def listed(items: Iterable[str]) -> str:
    """Return the value of a fact that is a list."""
    return " ".join(sorted(set(items))) or NONE


def automatic_points(hand_in: Mapping[str, Any], ids: Collection[str] | None = None) -> str:
    """Return what the checks give, or those with these ids."""
    struck = hand_in.get("struck_points", {})
    checks = [check for check in hand_in.get("checks", ()) if ids is None or check["id"] in ids]
    return points_text(total(struck.get(check["id"], check["points"]) for check in checks if not by_hand(check)))


def facts_of(marks: Marks, row: int) -> Facts:
    """Return the facts about a student's mark, before the semester file's adjustments."""
    hand_in: Mapping[str, Any] = marks.counted.get(row, {})
    if not isinstance(marks, Settled):
        return {"score": points_text(hand_in["points"]) if hand_in else NONE}
    matching = marks.matching
    name = hand_in.get("name")
    answered = [other for other in matching.claims.get(row, ()) if _is_work(marks.hand_ins[other])]
    counts = matching.codes[name] if name and name in answered and "problem" not in hand_in else NONE
    checks = automatic_points(hand_in)
    for_exercises = [mark["points"] for mark in hand_in.get("added", ()) if "checks" in mark]
    written = [check for check in hand_in.get("checks", ()) if by_hand(check) and check["max_points"]]
    is_open = any(check["id"] in unmarked(hand_in) for check in written)
    facts = {
        "files": listed(matching.codes[other] for other in answered),
        "counts": counts,
        "checks": checks,
        "score": points_text(total([float(checks), *for_exercises])),
        "written": OPEN if is_open else points_text(total(check["points"] for check in written)),
        "late": points_text(hand_in.get("late", {}).get("days", 0)),
    }
    # With this fact, a row that corrects a decided time does not seem to contradict the row that has set it.
    if time := marks.rules.decided.times.get(counts):
        facts["at"] = f"{time:%Y-%m-%d %H:%M}"
    return facts


def uploads_with(settled: Settled, code: str) -> str:
    """Return the fact "uploads": how often the answers with this code have been uploaded, as far as is known."""
    matching = settled.matching
    names = [name for name in matching.codes if matching.codes[name] == code]
    return str(sum(len(matching.listed_times(name)) or 1 for name in names))


def team_of(marks: Marks, row: int) -> list[int]:
    """Return everybody who shares a student's hand-ins."""
    if not isinstance(marks, Settled):
        return [row]
    theirs = marks.matching.claims.get(row, ())
    return sorted({row, *(member for name in theirs for member in marks.matches[name].rows)})


def _is_work(hand_in: Entry) -> bool:
    return "on_paper" not in hand_in and ("problem" in hand_in or not is_blank(hand_in))


def changes_in(hand_in: Mapping[str, Any]) -> str:
    """Return the fact "changes": the amounts that the lecturer has added, taken off or set."""
    amounts = [mark["given"] for mark in hand_in.get("added", ()) if "given" in mark]
    return " ".join(map(points_text, sorted(amounts))) or NONE


def rule_facts(marks: Marks, kind: str, doubts: Iterable[Doubt]) -> Facts:
    """Return the facts about a doubt that concerns the whole class."""
    details = [_FOLDERS.sub("", doubt.detail) for doubt in doubts if doubt.kind == kind and doubt.detail]
    facts = {}
    if isinstance(marks, Settled) and (deadline := marks.rules.deadline) and kind in ("deadline", "zone"):
        facts[RULE] = f"{deadline.due.isoformat(' ', 'minutes')} {deadline.penalty:g}% {deadline.zone.zone}"
        # The other details count people, so they would change with every hand-in.
        details = [detail.partition("`until`")[2] for detail in details if "`until`" in detail]
    return facts | {"notes": listed(map(code_for, details))}


def differences(then: Facts, now: Facts, names: Collection[str]) -> str:
    """Say how these facts have changed, or return ""."""
    return ", and ".join(dict.fromkeys(_differences(then, now, names)))


def _differences(then: Facts, now: Facts, names: Collection[str]) -> Iterator[str]:
    for name in (name for name in names if name in now and then.get(name) != now[name]):
        if name not in then:
            yield "the facts that were noted with it are incomplete"
        elif name == "changes":
            yield from _new_adjustments(then[name], now[name], is_total="holds" in names)  # only a total rests on holds
        elif name in _NUMBERS:
            yield f"{_NUMBERS[name]} has changed from {then[name]} to {now[name]}"
        elif name not in _NEWS:
            yield "the rule has changed" if name == RULE else "another file counts"
        elif set(now[name].split()) - {*then[name].split(), NONE}:
            yield _NEWS[name]


def _new_adjustments(then: str, now: str, is_total: bool) -> Iterator[str]:
    before, after = (Counter(amounts.replace(NONE, "").split()) for amounts in (then, now))
    yield from (f"an adjustment of {amount} has been removed" for amount in before - after)
    effect = ", which is dropped if you keep or decide a total" if is_total else ""
    yield from (f"an adjustment of {amount} has been added{effect}" for amount in after - before)
