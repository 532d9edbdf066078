"""Whether this code runs in a notebook, for whom, and how the earlier cells have ended."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable
from typing import Any

from dslab.check.grading_mode import is_grading
from dslab.common.notebook_host import current_request

UNKNOWN_END = "?"       # of a cell that ran before `watch_cells`, and may have failed
cell_errors: dict[tuple[int, str], str] = {}    # what has stopped a cell, by its place and text in the history


def notebook_shell() -> Any:
    """IPython's shell if it has a kernel, so that somebody may look; None while grading and in a terminal."""
    if is_grading():
        return None
    try:
        from IPython.core.getipython import get_ipython
    except ImportError:
        return None
    shell = get_ipython()
    return shell if shell is not None and hasattr(shell, "kernel") else None


def request_of_person() -> dict[str, Any] | None:
    """The message with which a person ran this cell; None if a program did, which cannot answer `input()`."""
    request = getattr(notebook_shell(), "parent_header", None) or {}
    return request if request.get("content", {}).get("allow_stdin") else None


def show_after_cell(make: Callable[[], Any]) -> None:
    """Shows something when the cell has ended, so below the text of its exception; outside a notebook, nothing."""
    if (shell := notebook_shell()) is None:
        return
    from IPython.display import display

    shown = make()

    def show(_result: Any) -> None:
        shell.events.unregister("post_run_cell", show)
        display(shown)

    shell.events.register("post_run_cell", show)


def watch_cells() -> None:
    """Fills `cell_errors` from now on. Of earlier cells, IPython 9 knows all errors, and an older one only the last."""
    history = getattr(shell := notebook_shell(), "history_manager", None)
    if history is None or _record_error in shell.events.callbacks["post_run_cell"]:
        return
    shell.events.register("post_run_cell", _record_error)
    last, running = shell.last_execution_result, current_request().get("content", {}).get("code", "")
    for number, code in enumerate(history.input_hist_raw):
        if hasattr(history, "exceptions"):
            if error := history.exceptions.get(number):
                cell_errors[number, code] = _last_line(error["ename"], error["evalue"])
        elif hasattr(sys, "last_value") and code.strip() != running.strip():
            is_last = last and last.info.raw_cell.strip() == code.strip()
            cell_errors[number, code] = _error_of(last) if is_last else UNKNOWN_END


def _record_error(result: Any) -> None:
    if not result or (shell := notebook_shell()) is None:
        return
    cells = shell.history_manager.input_hist_raw
    if len(cells) <= 1:     # `%reset` has emptied the history, whose places will be used again
        cell_errors.clear()
    elif not result.success and result.info.raw_cell.strip() in cells[-1]:  # `%%capture` runs its body as a cell
        cell_errors[len(cells) - 1, cells[-1]] = _error_of(result)


def _error_of(result: Any) -> str:
    error = result.error_before_exec or result.error_in_exec
    return "" if result.success else _last_line(type(error).__name__, str(error))


def _last_line(kind: str, text: str) -> str:
    return re.sub(r"\((?:\d+\.py|<?ipython-input\S+|<\w+>), line", "(line", f"{kind}: {text}".rstrip(": "))
