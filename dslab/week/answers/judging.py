"""Counts a class's answers to one question. The lecturer's key judges each value again, so its corrections apply."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from dslab.authoring.worked import misconceptions
from dslab.check.exercises.feedback import CheckFailed
from dslab.common.first_answers import Answers, read_literal
from dslab.problems import Choice, FalseLine, Problem, Value
from dslab.problems.problem import Blank, quote
from dslab.problems.reading import plain
from dslab.week.answers.catalogue import Entry
from dslab.week.answers.results import FEWEST_ALIKE, FEWEST_ANSWERS, Result, Row, Tally
from dslab.widgets import Prediction

_SURE = "3"  # the highest confidence of a prediction


class _Judged(NamedTuple):
    """An answer's row, and what all spellings of that answer share."""

    meaning: object
    row: Row


def result_of(entry: Entry, answers: Sequence[Answers]) -> Result | None:
    """Tally one set of answers per student. Return None if too few have answered."""
    key = entry.key
    wrong_but_sure = 0
    if isinstance(key, Problem):
        tallies = [_tally_blank(key, name, answers) for name in key.blanks]
    else:
        rows = _option_rows(key, entry.question.options)
        chosen = Counter(own.get("choice") for own in answers)
        tallies = [Tally("", {row: chosen[choice] for choice, row in rows.items()})]
        sure = Counter(own.get("choice") for own in answers if own.get("confidence") == _SURE)
        wrong_but_sure = sum(sure[choice] for choice, row in rows.items() if not row.is_right)
    tallies = [tally for tally in tallies if tally.answered >= FEWEST_ANSWERS]
    return Result(entry.question, tallies, wrong_but_sure) if tallies else None


def _option_rows(key: Prediction | FalseLine, labels: Sequence[str]) -> Mapping[str, Row]:
    """Return the row of each option, by what a notebook stores for it."""
    if isinstance(key, FalseLine):
        return {line.label: Row(label, line is key.first, line.reason) for line, label in zip(key.lines, labels)}
    beliefs = {code: belief for code, (belief, _) in misconceptions().items()}
    return {
        choice: Row(label, choice == key.right, why, beliefs.get("".join(code), ""))
        for choice, label, why, *code in key.options
    }


def _tally_blank(problem: Problem, name: str, answers: Sequence[Answers]) -> Tally:
    blank = problem.blanks[name]
    spellings: dict[object, Counter[Row]] = defaultdict(Counter)
    for stored, count in Counter(_stored(problem, name, own) for own in answers).items():
        if judged := _judge(blank, name, stored):
            spellings[judged.meaning][judged.row] += count
    counts: Counter[Row] = Counter()
    for rows in spellings.values():
        commonest = min(rows, key=lambda row: (-rows[row], row.label))
        is_shown = commonest.is_foreseen or rows.total() >= FEWEST_ALIKE
        counts[commonest if is_shown else Row()] += rows.total()
    order = sorted(counts, key=lambda row: (not row.label, -counts[row], row.label))
    # The right answer is shown even if nobody gave it.
    return Tally(blank.prompt, {row: counts[row] for row in [*order, _right_row(blank)]})


def _stored(problem: Problem, name: str, answers: Answers) -> str | bool | None:
    """Return a student's answer to a blank. Their cell may be from before a true-or-false blank was turned round."""
    former = problem.opposites.get(name)
    if name in answers or former is None or former not in answers:
        return answers.get(name)
    value = plain(read_literal(answers[former]))
    return repr(not value) if isinstance(value, bool) else None


def _right_row(blank: Blank) -> Row:
    if isinstance(blank, Choice):
        return Row("; ".join(_option(blank, option) for option in blank.right) or "none", is_right=True)
    return Row(quote(blank.model()) if blank.is_data else "solved", is_right=True)


def _option(blank: Choice, option: str) -> str:
    return f"{blank.spellings[option]}. {option}" if blank.text else option


def _judge(blank: Blank, name: str, stored: str | bool | None) -> _Judged | None:
    """Return None if the key cannot read the answer."""
    answer = read_literal(stored) if blank.is_data else ...
    verdict = blank.result(name, answer)
    if stored is True or verdict is True:
        row = _right_row(blank)
    elif stored is False:  # a function, a run or a long value, of which only the verdict was saved
        row = Row()
    elif not isinstance(verdict, CheckFailed):
        return None
    elif isinstance(blank, Value):
        meant, is_foreseen = blank.as_meant(answer)
        row = Row(quote(meant), why=verdict.question, is_foreseen=is_foreseen)
        return _Judged(meaning=row if is_foreseen else plain(meant), row=row)
    elif isinstance(blank, Choice):
        chosen = sorted(set(blank.chosen(answer)))
        if len(chosen) == 1:
            row = Row(_option(blank, chosen[0]), why=verdict.question)
        else:
            letters = sorted(blank.spellings[option] for option in chosen)
            row = Row(quote(letters), why=verdict.question, is_foreseen=False)
    else:  # proofs are grouped by their first fault, in the key's words
        first_paragraph, _, _ = str(verdict).partition("\n\n")
        fault = " ".join(first_paragraph.removeprefix(f"{name}: ").split())
        row = Row(fault.removesuffix("."), why=verdict.question)
    return _Judged(meaning=row, row=row)
