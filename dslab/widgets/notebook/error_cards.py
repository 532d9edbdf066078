"""Shows a card in place of a traceback, where the course knows what a student should do."""

from __future__ import annotations

from collections.abc import Callable
from types import TracebackType
from typing import Any

from .shell import notebook_shell, request_of_person

# Takes an error, the request that ran its cell, and its traceback.
# Shows a card and returns the line that replaces the traceback, or returns "".
Explainer = Callable[[BaseException, dict[str, Any], TracebackType | None], str]

_explainers: list[Explainer] = []


def explain_errors(kinds: tuple[type[BaseException], ...], explainer: Explainer) -> None:
    """In a notebook, catch these errors too. Each caught error is offered to the explainers, the latest first."""
    if hasattr(shell := notebook_shell(), "custom_exceptions"):
        _explainers.insert(0, explainer)
        _handle_exceptions(shell, kinds)


def _on_exception(
    shell: Any,
    kind: type[BaseException],
    error: BaseException,
    trace: TracebackType | None,
    tb_offset: int | None = None,
) -> None:
    """Show the card or the traceback. The cell still fails, so that *Run all* stops there."""
    if request := request_of_person():
        for explain in _explainers:
            if line := explain(error, request, trace):
                _replace_traceback(error, line)
                break
    shell.showtraceback((kind, error, trace), tb_offset=tb_offset, running_compiled_code=True)


def _replace_traceback(error: BaseException, line: str) -> None:
    original = getattr(error, "_render_traceback_", list)

    def render() -> list[str]:
        original()  # which leads `%debug` into the answer
        return [line]

    error._render_traceback_ = render  # type: ignore[attr-defined]


def _handle_exceptions(shell: Any, kinds: tuple[type[BaseException], ...]) -> None:
    """Become IPython's one handler. An earlier one, such as Colab's for imports, keeps its exceptions."""
    taken, earlier = shell.custom_exceptions, shell.CustomTB

    def handle(
        shell: Any,
        kind: type[BaseException],
        error: BaseException,
        trace: TracebackType | None,
        tb_offset: int | None = None,
    ) -> Any:
        if issubclass(kind, taken):
            return earlier(kind, error, trace, tb_offset=tb_offset)
        return _on_exception(shell, kind, error, trace, tb_offset)

    shell.set_custom_exc((*taken, *kinds), handle)
