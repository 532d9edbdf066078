"""Whether this code runs in a notebook, and for whom."""

from __future__ import annotations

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
