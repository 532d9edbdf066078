"""A run as a page that plays. That of a failing run opens on the violation."""

from __future__ import annotations

import argparse
import textwrap
from copy import copy
from html import escape
from pathlib import Path
from typing import Any

from dslab.common.limits import PROGRAM_PAGE_EVENTS
from dslab.common.outputs import OutputError, check_file, marked, write_file

from .flags import command_line
from .report import printable
from .trial import Trial

_MARK = '<meta name="generator" content="dslab maelstrom">'


def _rules(flags: argparse.Namespace) -> dict[str, Any]:
    return {"inputs": [flags.bin, flags.nodes_file], "ours": marked(_MARK.encode())}


def check(flags: argparse.Namespace) -> None:
    """Refuses, before any run, a `--page` that may not be written. Raises OutputError."""
    if flags.page:
        check_file(flags.page, **_rules(flags))


def write(flags: argparse.Namespace, trial: Trial) -> str:
    """Writes the page, and returns its path.

    Raises:
        OutputError: it can't be written, or may not replace the file that is there.
    """
    assert trial.trace is not None
    if len(trial.trace) > PROGRAM_PAGE_EVENTS:
        raise OutputError(f"the run has {len(trial.trace):,} events, but a page can show at most "
                          f"{PROGRAM_PAGE_EVENTS:,}; lower --rate or --time-limit")
    path = flags.page or f"maelstrom-{flags.workload}.html"
    write_file(path, _html(flags, trial), **_rules(flags))
    return str(Path(path).absolute())


def _html(flags: argparse.Namespace, trial: Trial) -> str:
    try:
        from dslab.widgets.export import NOTE
        from dslab.widgets.lab import Lab
    except ImportError:
        raise OutputError("anywidget is not installed in this Python environment; add --page run.html, which sets up "
                          "what a page needs") from None
    assert trial.system is not None and trial.trace is not None
    system = copy(trial.system)
    system.always, system.eventually = (_as_property(trial),) if trial.broken else (), ()
    why = textwrap.shorten((trial.first[1] if trial.broken else trial.why).replace("`", '"'), 240, placeholder=" …")
    lab = Lab.recorded(trial.trace, system=system,
                       title=f"{flags.workload}, seed {trial.inputs.seed}, {trial.verdict}: {why}")
    if trial.broken:
        lab.seek(trial.time_us / 1000)
    again = "It ran in real time, so it cannot be reproduced." if trial.real_time else (
        f"To reproduce it: <code>{escape(printable(command_line(flags, *trial.inputs)))}</code>")
    return (lab.export_html().replace("<title>", f"{_MARK}\n<title>", 1)
            .replace(f'<p class="note">{NOTE}', f'<p class="note">This is a recording. {again}', 1))


def _as_property(trial: Trial) -> Any:
    """The verdict that was found, at its event. Judging the history again after each answer would take long."""
    event, why = trial.first

    def verdict(world: Any) -> str | None:
        """The answers are what the test demands."""
        return why if world.event >= event else None

    verdict.title = trial.broken  # type: ignore[attr-defined]
    return verdict
