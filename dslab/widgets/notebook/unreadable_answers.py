"""Says how to write an answer, when Python cannot read the cell of a checked problem.

Such a cell never reaches `problems.check`, and Python's own message often points away from the blank that is at fault.
"""

from __future__ import annotations

import ast
import re
import warnings
from typing import Any

from .shell import notebook_shell, request_of_person

FORMS = (
    'Write a number by itself, as in `75`, and anything else in quotes, as in `"75%"` or `"red"`. '
    'Put a list in brackets, as in `["red", "blue"]`, and keep the comma after each answer.'
)
_CALL = re.compile(r"(?m)^problems\.check\(")
_BLANK = re.compile(r"(?ms)^[ \t]+(\w+) *=.*?(?=^[ \t]+\w+ *=|^\)|\Z)")


def explain_unreadable_answers() -> None:
    """From now on, show a card above such a cell's SyntaxError. The card's style sheet hides the error."""
    if shell := notebook_shell():
        shell.events.register("pre_run_cell", _show_card)


def _show_card(cell: Any) -> None:
    if request_of_person() and _CALL.search(cell.raw_cell) and (advice := syntax_advice(cell.raw_cell)):
        from IPython.display import display

        from dslab.widgets.progress.verdicts import open_card

        data = {"text/plain": " ".join(advice), "text/html": open_card(*advice, stops=True)}
        display(data, metadata={"dslab": {"problem": True}}, raw=True)


def syntax_advice(code: str) -> tuple[str, str] | None:
    """Return the headline and the advice for a problem's cell; None if Python can read it."""
    if not (error := _syntax_error(code)):
        return None
    own_code, call = _CALL.split(code, maxsplit=1)
    if own_error := _syntax_error(own_code):
        return f"Python cannot read line {own_error.lineno}.", _quote(own_error)
    for blank in _BLANK.finditer(call):
        if _syntax_error(f"check({blank[0]}\n next_blank=0)"):
            return f"Python cannot read your answer for `{blank[1]}`.", FORMS
    return f"Python cannot read line {error.lineno}.", _quote(error)


def _quote(error: SyntaxError) -> str:
    return f"In `{(error.text or '').strip()}`, it reports: {error.msg.rstrip('.?')}."


def _syntax_error(code: str) -> SyntaxError | None:
    from IPython.core.inputtransformer2 import TransformerManager

    try:
        with warnings.catch_warnings(action="ignore"):  # the cell shows them itself
            ast.parse(TransformerManager().transform_cell(code))
    except SyntaxError as error:
        return error
    return None


def is_in_blank(name: str, code: str) -> bool:
    """Return whether the call in a problem's cell has this word without quotes, and the code above the call has not."""
    own_code, *call = _CALL.split(re.sub("#.*", "", code), maxsplit=1)
    word = re.compile(rf"\b{re.escape(name)}\b")
    return bool(call and word.search(call[0]) and not word.search(own_code))
