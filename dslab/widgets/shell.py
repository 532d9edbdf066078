"""Whether this code runs in a notebook, and for whom."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.check.grading_mode import is_grading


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
