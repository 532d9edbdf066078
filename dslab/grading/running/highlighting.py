"""Caches the colours of tracebacks in the grader's kernel. They take IPython longer than most checks take to run."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import cache
from importlib import import_module
from typing import Any

_MOST_KEPT = 500  # pieces of highlighted code


def speed_up_tracebacks(shell: Any) -> None:
    """Sets up the caches at the first error, when IPython loads these libraries. The text stays the same."""
    format_whole = shell.InteractiveTB.structured_traceback

    def format_traceback(*arguments: Any, **named: Any) -> Any:
        _cache_highlighting()
        return format_whole(*arguments, **named)

    shell.InteractiveTB.structured_traceback = format_traceback


@cache
def _cache_highlighting() -> None:
    with suppress(ImportError, AttributeError):  # other versions of these libraries are only slower
        _cache_keyword_patterns(import_module("pygments.lexer"))
        _cache_highlighted_code(import_module("stack_data.core"))


def _cache_keyword_patterns(lexer: Any) -> None:
    """Builds each pattern once. stack_data makes a new lexer class for every frame."""
    build = cache(lexer.regex_opt)

    def pattern(words: Iterable[str], *arguments: Any, **named: Any) -> Any:
        return build(tuple(words), *arguments, **named)

    lexer.regex_opt = pattern


def _cache_highlighted_code(stack_data: Any) -> None:
    """Highlights each frame once. Most are the grader's own, and return in every failure."""
    highlight = stack_data._pygmented_with_ranges
    kept: dict[tuple[object, ...], list[str]] = {}

    def highlighted(formatter: object, code: str, ranges: Sequence[tuple[int, int]]) -> list[str]:
        if len(kept) >= _MOST_KEPT:
            kept.clear()
        if (key := (code, *ranges)) not in kept:
            kept[key] = highlight(formatter, code, ranges)
        return kept[key]

    stack_data._pygmented_with_ranges = highlighted
