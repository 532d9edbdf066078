"""A plugin of pytest that keeps a plain run of nbval from being taken for a grade.

Every pytest beside the package loads it, so it changes no exit status. It is installed as a copy outside the package,
and imports nothing from it, because a student's folder may hold an older one.

It also fails a cell as soon as the kernel has died, whereas nbval would wait for half an hour first.
"""

from __future__ import annotations

import logging
import math
import shlex
import subprocess
import sys
import time
from collections.abc import Callable, Generator
from pathlib import Path
from pprint import pformat
from queue import Empty
from typing import Any

import pytest

GRADER = "dslab.grading.by_nbval"
MOST_NAMED = 8
STEP_SECONDS = 0.5  # between two looks at whether the kernel is alive


def _is_nbval(config: pytest.Config) -> bool:
    return bool(config.getoption("nbval", False) or config.getoption("nbval_lax", False))


def _is_whole_course(config: pytest.Config) -> bool:
    """Whether pytest runs in the course's folder, and was given no path."""
    return (config.rootpath / "dslab/notebooks.sha256").is_file() and config.args_source is config.ArgsSource.TESTPATHS


def _format_if_logged(message: object) -> str:
    """Formats a kernel's message for nbval's debug log, unless that log is off."""
    return pformat(message) if logging.getLogger("nbval").isEnabledFor(logging.DEBUG) else ""


def _wait_while_alive(get_message: Callable[..., Any], kernel: Any, stream: str, timeout: float | None) -> Any:
    """Returns the kernel's next message.

    Raises:
        Empty: the timeout has expired, as in nbval's own `get_message`.
        RuntimeError: the kernel has died.
    """
    deadline = math.inf if timeout is None else time.monotonic() + timeout
    while True:
        remaining = max(0.0, deadline - time.monotonic())
        try:
            return get_message(kernel, stream, min(STEP_SECONDS, remaining))
        except Empty:
            if not kernel.is_alive():
                raise RuntimeError("The kernel died while this cell was running. Look for code that ends the process, "
                                   "such as os._exit(), or that uses up the memory.") from None
            if remaining <= STEP_SECONDS:
                raise


def pytest_sessionstart(session: pytest.Session) -> None:
    """Has nbval keep the kernel's replies and notice its death, and spares it formatting them for a log that is off."""
    if _is_nbval(session.config):
        import nbval.kernel

        nbval.kernel.pformat = _format_if_logged
        get_message = nbval.kernel.RunningKernel.get_message

        def keep_reply(kernel: Any, stream: str, timeout: float | None = None) -> Any:
            message = _wait_while_alive(get_message, kernel, stream, timeout)
            if stream == "shell":
                kernel.dslab_reply = message["content"]
            return message

        nbval.kernel.RunningKernel.get_message = keep_reply


def _is_unanswered(item: Any) -> bool:
    """Whether the check that has just run found no answer. It says so in the kernel's reply, apart from its output."""
    reply = getattr(item.parent.kernel, "dslab_reply", {})
    return {"source": "dslab.unanswered"} in reply.get("payload", ())


def pytest_configure(config: pytest.Config) -> None:
    """Without a path, nbval takes the course's notebooks, and plain pytest the maintainers' tests."""
    if not _is_whole_course(config):
        return
    if _is_nbval(config):
        config.args = ["notebooks"]
    elif "tests" in config.args:
        config.args = ["tests"]


@pytest.hookimpl(hookwrapper=True)  # the older kind, which a hub's pytest knows too
def pytest_runtest_makereport(item: Any) -> Generator[None, Any, None]:
    """Reports a check that found no answer as skipped. Reports reach the summary from other processes too."""
    report = (yield).get_result()
    if report.when != "call" or type(item).__name__ != "IPyNbCell" or item.config.pluginmanager.has_plugin(GRADER):
        return
    about = item.cell.metadata.get("dslab")
    if isinstance(about, dict):
        report.dslab_notebook = _from_here(item.path)
        if report.passed and about.get("role") == "check" and _is_unanswered(item):
            report.dslab_unanswered = str(about.get("exercise"))
            # The reason names no exercise, so that pytest lists each notebook's skipped checks on one line.
            report.outcome, report.longrepr = "skipped", (str(item.path), None, "not answered yet")


def pytest_terminal_summary(terminalreporter: Any, config: pytest.Config) -> None:
    """Says what a run of nbval has passed over, and names the line that grades."""
    if _is_whole_course(config) and not _is_nbval(config) and "tests" not in config.args:
        terminalreporter.line("This copy of the course has no tests. `pytest --nbval NOTEBOOK` runs a notebook.")
    unanswered = [report for report in terminalreporter.getreports("skipped") if hasattr(report, "dslab_unanswered")]
    failed = [report for report in terminalreporter.getreports("failed") if hasattr(report, "dslab_notebook")]
    if not (unanswered or failed):
        return
    terminalreporter.section("this run does not grade your answers", yellow=True)
    if exercises := list(dict.fromkeys(report.dslab_unanswered for report in unanswered)):
        more = f" and {len(exercises) - MOST_NAMED} more" if len(exercises) > MOST_NAMED else ""
        terminalreporter.line(f"Skipped, because not answered yet: {', '.join(exercises[:MOST_NAMED])}{more}.")
    if failed and config.getoption("nbval"):
        terminalreporter.line("--nbval also fails a cell whose output differs from the saved one, even if it is "
                              "correct.")
    notebooks = sorted({report.dslab_notebook for report in [*unanswered, *failed]})
    terminalreporter.line("To grade, run this command, which fails every exercise that is unanswered or wrong:")
    command = [_from_here(Path(sys.executable)), "-m", "pytest", "--nbval-lax", "-p", GRADER, *notebooks]
    terminalreporter.line(f"    {subprocess.list2cmdline(command) if sys.platform == 'win32' else shlex.join(command)}")


def _from_here(path: Path) -> str:
    return str(path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path)
