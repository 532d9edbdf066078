"""The stored form of a student's first answers, which the kernel writes and the lecturer's page reads.

An output is the one thing that a kernel can put into a notebook in every editor, so the answers are in the metadata
of the line below a question:

    {"dslab": {"first": {"format": 1, "answers": {"raft-question-old-leader@edfad741": {"term": "2"}}}}}

The course's extension and `update` also gather them, in the same form, under "dslab_first" in the notebook's own
metadata, where they outlast the outputs.

A question is named by its id and a fingerprint of its wording. Each blank of a problem has its value as a Python
literal or, if there is no short one, only whether it was right. A prediction has a "choice" and a "confidence", and a
false line has a "choice". Students can edit all of this, so whatever does not fit the format is skipped.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable
from contextlib import suppress
from hashlib import sha256
from itertools import islice
from typing import Any

FORMAT = 1
IN_NOTEBOOK = "dslab_first"
LONGEST = 200  # characters of an answer or a name
MOST_BLANKS = 30  # of one question
MOST_QUESTIONS = 1000  # of one notebook

Answers = dict[str, str | bool]  # by the names of the blanks
Records = dict[str, Answers]  # by the names that `record_name` gives to the questions


def record_name(question_id: str, *wording: object) -> str:
    """Name a question together with its wording, because a letter may stand for another option after an edit."""
    return f"{question_id}@{sha256(ascii(wording).encode()).hexdigest()[:8]}"


def read_literal(text: object) -> Any:
    """Return the value of a short literal without running anything, or `...` if it is none."""
    if _is_short(text):
        with suppress(ValueError, SyntaxError, TypeError, OverflowError, MemoryError, RecursionError):
            return ast.literal_eval(str(text))
    return ...


def as_literal(answer: Any) -> str:
    """Return an answer's value as a short literal, or "" if it has none."""
    text = repr(answer.tolist() if hasattr(answer, "tolist") else answer)  # NumPy's numbers and arrays
    return "" if read_literal(text) is ... else text


def stored(records: Records) -> dict[str, Any]:
    """Return records in the form in which they are saved."""
    return {"format": FORMAT, "answers": records}


def merged(stored_forms: Iterable[object]) -> Records:
    """Return the records in several results of `stored`. The earliest answer to each blank counts."""
    records: Records = {}
    for form in stored_forms:
        if _at(form, "format") != FORMAT or not isinstance(questions := _at(form, "answers"), dict):
            continue
        for name, blanks in questions.items():
            if _is_short(name) and isinstance(blanks, dict) and (name in records or len(records) < MOST_QUESTIONS):
                answers = records.get(name, {})
                for blank, answer in islice(blanks.items(), MOST_BLANKS):
                    if len(answers) < MOST_BLANKS and _is_short(blank) and (type(answer) is bool or _is_short(answer)):
                        records.setdefault(name, answers).setdefault(blank, answer)
    return records


def records_in(notebook: object) -> Records:
    """Return the first answers in a notebook's parsed JSON, whatever else it contains."""
    outputs = (output for cell in _list_at(notebook, "cells") for output in _list_at(cell, "outputs"))
    return merged([_at(notebook, "metadata", IN_NOTEBOOK), *map(_form_in, outputs)])


def remove_records(notebook: Any) -> None:
    """Remove the first answers from a notebook's parsed JSON, together with the lines that hold them."""
    if _at(notebook, "metadata", IN_NOTEBOOK) is not None:
        del notebook["metadata"][IN_NOTEBOOK]
    for cell in _list_at(notebook, "cells"):
        outputs = _list_at(cell, "outputs")
        outputs[:] = [output for output in outputs if _form_in(output) is None]


def _form_in(output: object) -> object:
    return _at(output, "metadata", "dslab", "first")


def _is_short(text: object) -> bool:
    return isinstance(text, str) and 0 < len(text) <= LONGEST


def _at(data: object, *keys: str) -> object:
    for key in keys:
        data = data.get(key) if isinstance(data, dict) else None
    return data


def _list_at(data: object, key: str) -> list[object]:
    return items if isinstance(items := _at(data, key), list) else []
