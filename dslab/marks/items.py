"""Finds a hand-in's points for each question, and how each of an exam's templates did in the class."""

import statistics
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from string import ascii_lowercase
from typing import Any, NamedTuple

from dslab.marks.assignment import total
from dslab.marks.marking.answers import is_oral
from dslab.marks.platforms.tables import csv_text, no_formula
from dslab.marks.results import by_hand

Data = Mapping[str, Any]


class Item(NamedTuple):
    """One question or exercise of a hand-in. Points that nobody has decided yet are None."""

    checks: list[Data]
    most: float
    earned: float | None    # by the answer itself
    counted: float | None   # after striking out


def _item(hand_in: Data, checks: list[Data]) -> Item:
    ids, struck = {check["id"] for check in checks}, hand_in.get("struck_points", {})
    is_ungraded = "on_paper" in hand_in or hand_in.get("problem")
    waiting = {check["id"] for check in checks if ("remark" not in check if by_hand(check) else is_ungraded)}
    waiting -= {*hand_in.get("entered", ())}
    changes = [mark["points"] for mark in hand_in.get("added", ()) if "checks" in mark and {*mark["checks"]} <= ids]
    changes += [check.get("other", 0) for check in checks]
    earned = total([*changes, *(check["points"] for check in checks)])
    counted = total([*changes, *(struck.get(check["id"], check["points"]) for check in checks)])
    most = total(check.get("first_weight", check["max_points"]) for check in checks)
    return Item(checks, most, None if waiting else earned, None if waiting - {*struck} else counted)


def items_of(hand_in: Data) -> dict[str, Item]:
    """Returns the questions that count, by name."""
    groups: dict[str, list[Data]] = defaultdict(list)
    for check in hand_in.get("checks", ()):
        if not check.get("elective"):
            groups[check["id"] if is_oral(hand_in, check) else check.get("exercise") or check["id"]].append(check)
    return {name: _item(hand_in, checks) for name, checks in groups.items()}


def mean_of(values: Sequence[float], otherwise: str = "open") -> str:
    """Formats the mean, if there are values."""
    return f"{statistics.fmean(values):.2f}" if values else otherwise


def items_csv(hand_ins: Sequence[Data]) -> str:
    """A row for each template and written problem. It is correlated with the other questions that are all marked."""
    exams = [items_of(hand_in) for hand_in in hand_ins if "problem" not in hand_in]
    unfinished = {name for exam in exams for name, item in exam.items() if item.earned is None}
    answered: dict[str, list[tuple[Item, float]]] = defaultdict(list)  # a question, and the points in the others
    for exam in exams:
        for name, item in exam.items():
            rest = total(exam[other].earned or 0 for other in exam if other != name and other not in unfinished)
            answered[item.checks[0].get("template", name)].append((item, rest))
    rows: list[list[object]] = [
        ["template", "students", "share of points", "predicted", "correlation", "misconceptions", "open"]]
    for template, pairs in sorted(answered.items()):
        shares = [item.earned / (item.most or 1) for item, _ in pairs if item.earned is not None]
        rests = [rest for item, rest in pairs if item.earned is not None]
        try:
            correlation = f"{statistics.correlation(shares, rests):.2f}"
        except statistics.StatisticsError:  # one student, or all got the same
            correlation = ""
        checks = [item.checks[0] for item, _ in pairs]
        shown = Counter(name for check in checks for name in check.get("misconceptions", ()))
        rows.append([no_formula(template), len(pairs), mean_of(shares),
                     mean_of([check["predicted"] for check in checks if "predicted" in check], ""), correlation,
                     ", ".join(f"{name}: {count}" for name, count in sorted(shown.items())), len(pairs) - len(shares)])
    return csv_text(rows)


def parts_csv(hand_ins: Sequence[Data]) -> str:
    """Returns a row per task, with its name for a strike, how the class did, and where each student had it."""
    answered: dict[tuple[str, str, str], dict[str, float]] = defaultdict(dict)
    for hand_in in hand_ins:
        for check in () if "problem" in hand_in else hand_in["checks"]:
            for place, task in enumerate(check.get("tasks", ())):
                points, most = check["parts"][place]
                where = f"{hand_in['name']}: {check['id'].removeprefix('question-')}{ascii_lowercase[place]}"
                answered[f"{check['template']}:{task['letter']}", task["tests"], task["prompt"]][where] = points / most
    rows = [[no_formula(name), len(shares), mean_of(list(shares.values())), no_formula(tests), no_formula(prompt),
             no_formula(", ".join(shares))] for (name, tests, prompt), shares in sorted(answered.items())]
    return csv_text([["task", "students", "share of points", "misconception", "example", "on the papers"], *rows])
