"""Spells the call that opens a run in a lab, so that a team can paste it into a cell."""

from __future__ import annotations

from pathlib import Path


def replay_call(folder: str | Path, run: str, **options: str | Path | None) -> str:
    """Returns a call of `watch_project`. A `Path` is written in full, because the cell may run in any folder."""
    arguments = [_literal(folder), _literal(run)]
    arguments += [f"{name}={_literal(value)}" for name, value in options.items() if value is not None]
    return f"dslab.watch_project({', '.join(arguments)})"


def _literal(value: str | Path) -> str:
    return repr(str(value.resolve()) if isinstance(value, Path) else value)
