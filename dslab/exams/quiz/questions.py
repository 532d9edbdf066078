"""Draws a student's questions: tables of their own server, and changes of one line with the first row that differs."""

from __future__ import annotations

import json
from contextlib import suppress
from random import Random
from textwrap import shorten
from typing import Any

from dslab.check.grading_mode import is_grading
from dslab.lessons.whole_quorum.system import is_program
from dslab.programs import why_not_virtual

from .parts import PARTS, Load, Part, Survey, choose_parts
from .situations import SITUATIONS, Played, draw_table
from .tables import AT_START, RAFT, RANDOM_NAME, STORE, Input, Output, text_of
from .trials import TRIALS, Trial

QUESTIONS = {RAFT: 3, STORE: 2}
FIRST_LOADS = {RAFT: 90, STORE: 50}  # changes that are surveyed before any part is drawn
ATTEMPTS = 4  # for each table
MOST_LINES = 1_500  # that are not blank
_NO_TABLE = (
    "its servers do not complete the usual steps in a run that fits in a short table and does not depend on timing"
)

Drawn = dict[str, Any]


class _NoSheet(Exception):
    """Says in one sentence why the code yields no questions."""


def draw_questions(build: str, files: dict[str, str], load: Load, seed: str) -> Drawn:
    """Draws the questions on one hand-in. The same files and seed give the same result.

    Args:
        build: "whole-raft" or "whole-quorum".
        files: the student's code by name. A name's suffix gives its language.
        load: a context manager that gives the server class or built program for such files. If it runs them in this
            process, it must register each module in `sys.modules` under the same name every time.
        seed: stays secret from the student's code, which sees only numbers drawn from it.

    Returns:
        JSON data with the `build`, the `questions`, and a `problem` that says why there is no full sheet, or is empty.
        A question has a `situation`, its `server`, the number of `nodes`, the simulator's `seed`, the duration of a row
        as `row_ms`, its `rows`, and three `parts`. A part has the `file`, `line`, `old` and `new` of a change, its
        `key` and `kind`, and the changed server's `rows` up to the key.
    """
    try:
        tables, errors, trials = _prepare(build, files, load, seed)
    except _NoSheet as refusal:
        return {"build": build, "problem": str(refusal), "questions": []}
    survey = Survey(files, load, tables, trials, Random(f"{seed}/parts"))
    chosen = choose_parts(survey, FIRST_LOADS[build])
    source = "\n".join(files.values())
    questions = [_question(played, parts, source) for played, parts in zip(tables, chosen) if len(parts) == PARTS]
    problem = ""
    if len(questions) < QUESTIONS[build]:
        reason = "too few of its lines affect the protocol" if len(tables) == QUESTIONS[build] else _NO_TABLE
        if errors and len(tables) < QUESTIONS[build]:
            reason = f"it fails in some runs: {_summary(errors[0])}"
        problem = f"The code yields only {len(questions)} of {QUESTIONS[build]} questions, because {reason}."
    return {"build": build, "problem": problem, "questions": questions}


def _prepare(
    build: str, files: dict[str, str], load: Load, seed: str
) -> tuple[list[Played], list[Exception], list[Trial]]:
    """Returns the tables, the errors of the runs that failed, and the trials that the unchanged code passes."""
    lines = sum(bool(line.strip()) for text in files.values() for line in text.split("\n"))
    if not lines:
        raise _NoSheet("The answer is empty.")
    if lines > MOST_LINES:
        raise _NoSheet(f"The code has {lines:,} lines, but a sheet can list at most {MOST_LINES:,}.")
    stage = "cannot be loaded"
    try:
        with load(files) as answer:
            if is_program(answer) and not is_grading() and (reason := why_not_virtual()):
                raise _NoSheet(f"Questions on a program need virtual time: {reason.rstrip('.')}.")
            stage = "fails when it runs"
            tables, errors = _draw_tables(build, answer, seed)
            return tables, errors, [trial for trial in TRIALS[build] if _passes(trial, answer)]
    except _NoSheet:
        raise
    except Exception as error:
        if isinstance(error.__cause__ or error, NotImplementedError):
            raise _NoSheet("The build is not answered: its code still raises NotImplementedError.") from None
        raise _NoSheet(f"The code {stage}: {_summary(error)}.") from None


def _summary(error: Exception) -> str:
    return shorten(str(error).strip().split("\n")[0], 240).rstrip(".") or type(error).__name__


def _passes(trial: Trial, answer: Any) -> bool:
    with suppress(Exception):
        return not trial(answer)
    return False


def _draw_tables(build: str, answer: Any, seed: str) -> tuple[list[Played], list[Exception]]:
    """Draws a table for each situation. One that the code does not reach is replaced, or another is repeated."""
    tables, errors = list[Played](), list[Exception]()
    titles = list(SITUATIONS[build])
    for place, title in enumerate(titles * 2):
        for attempt in range(ATTEMPTS // 2 if place >= QUESTIONS[build] else ATTEMPTS):
            if len(tables) == QUESTIONS[build] or len(errors) == 3:  # an endless loop costs seconds each time
                break
            try:
                if played := draw_table(build, title, answer, Random(f"{seed}/{place}/{attempt}")):
                    tables.append(played)
                    break
            except Exception as error:
                errors.append(error)
                break  # the same situation would probably hit the same bug again
    if not tables:
        raise errors[0] if errors else _NoSheet(f"The code yields no questions, because {_NO_TABLE}.")
    return tables, errors


def _question(played: Played, parts: list[Part], source: str) -> dict[str, Any]:
    table = played.table
    rows = _rows(table.inputs, played.outputs)
    changed = [_rows(table.inputs, part.outputs[: part.key or None]) for part in parts]
    rows, *changed = _with_short_names([rows, *changed], source)
    return {
        "situation": played.situation,
        "server": table.server,
        "nodes": table.nodes,
        "seed": table.seed,
        "row_ms": table.row_ms,
        "rows": rows,
        "parts": [
            part.change._asdict() | {"key": part.key, "kind": part.kind, "rows": rows}
            for part, rows in zip(parts, changed)
        ],
    }


def _rows(inputs: tuple[Input, ...], outputs: list[Output]) -> list[dict[str, Any]]:
    return [
        {
            "do": row.do,
            "source": row.source,
            "message": text_of(row.message) if row.do == "gets" else "",
            "sent": new.sent,
            "values": {name: value for name, value in new.values.items() if value != old.values[name]},
        }
        for row, old, new in zip(inputs, [AT_START, *outputs], outputs)
    ]


def _with_short_names(tables: list[Any], source: str) -> list[Any]:
    """Calls the random values of the first table R1, R2, ... in rising order, since their order can break a tie."""
    # An escaped letter with the rest of its word, such as `u00e4tigung`, would pass for a random name.
    text, first = (json.dumps(part, ensure_ascii=False) for part in (tables, tables[0]))
    printed = sorted({name for name in RANDOM_NAME.findall(first) if name not in source})
    if all(map(str.isdigit, printed)):
        printed.sort(key=int)
    names = [name for name in dict.fromkeys(printed + RANDOM_NAME.findall(text)) if name not in source]
    short = {name: f"R{number}" for number, name in enumerate(names, 1)}
    renamed: list[Any] = json.loads(RANDOM_NAME.sub(lambda match: short.get(match[0], match[0]), text))
    return renamed
