"""Gives JupyterLite's kernel what the course uses of ipykernel, and a cell that can't run here an end without an error.

The site's package holds a file that IPython runs at its start, and that calls `start`. The page's side of this is
`widgets/labextensions/dslab/site/kernel.js`.
"""

from __future__ import annotations

import ast
import json
import os
import re
import signal
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

from IPython.core.getipython import get_ipython
from IPython.display import clear_output, display

from dslab.sim import watchdog
from dslab.widgets.notebook.magics import register_take_away
from dslab.widgets.notebook.needed import Cell
from dslab.widgets.notebook.shell import cell_errors, watch_cells
from dslab.widgets.notebook.unreadable_answers import explain_unreadable_answers

from . import browser, recorded
from .elsewhere import NotHere, Refusals
from .packages import OnDemand

DRIVE = Path("/drive")      # the files that the page shows
Reply = dict[str, Any]


class Runner:
    """Takes the place of the kernel's `run` and of the shell's `run_cell`."""

    def __init__(self, shell: Any) -> None:
        self._shell, self._run, self._run_cell = shell, shell.kernel.run, shell.run_cell
        self.refusals = Refusals()
        self._lacking: dict[str, str] = {}      # the names that stopped cells would have set, with the reason
        self._not_imported: set[str] = set()    # those of them that are imports, which any answer may use
        self._alive = ""                        # an address that the page takes back when the stop button is pressed

    async def run(self, code: str) -> Reply:
        """Answers an execute_request."""
        shell, request = self._shell, self._shell.kernel.get_parent()
        shell.parent_header, content = request, request["content"]
        told = self.refusals.told = list[str]()
        self._alive = alive if _answers(alive := request["metadata"].get("dslab_alive", "")) else ""
        try:
            if content.get("silent"):       # the kernel itself would count it as a cell, and show its value
                shell.run_cell(code, store_history=False, silent=True)
                reply: Reply = {"status": "ok"}
            else:
                reply = await self._run(code)
                if told:
                    _show_recorded(request["metadata"], code, told[0])
                    reply = {"status": "ok"}
        finally:
            self.refusals.told, self._alive = None, ""
        return reply | {"user_expressions": shell.user_expressions(content.get("user_expressions") or {})}

    def run_cell(self, raw_cell: str, *arguments: Any, **named: Any) -> Any:
        """Also for the cells that `widgets/notebook/needed.py` runs unseen."""
        told = [] if self.refusals.told is None else self.refusals.told
        before, earlier = dict(self._shell.user_ns), len(told)
        result = self._run_cell(raw_cell, *arguments, **named)
        if result.error_in_exec or told[earlier:]:
            cell = Cell(self._shell.transform_cell(raw_cell))
            told += self._lacks(cell, result.error_in_exec)
            if told[earlier:]:
                self._go_on_without(cell, before, told[earlier])
                cell_errors.pop((len(self._shell.history_manager.input_hist_raw) - 1, raw_cell.rstrip("\n")), None)
        return result

    def _lacks(self, cell: Cell, error: BaseException | None) -> list[str]:
        """The reason, if the cell has failed only for want of a stopped cell's name. A check tells that as text."""
        missing = re.findall(r"name\s+'(\w+)'\s+is\s+not\s+defined", str(error))[:1]
        return [self._lacking[name] for name in missing
                if name in self._lacking and name in cell.names()[1] | self._not_imported]

    def _go_on_without(self, cell: Cell, before: dict[str, Any], reason: str) -> None:
        """The cell's imports that work are made. Its other names must not keep values from earlier cells."""
        names = self._shell.user_ns
        for name in cell.names()[0]:
            self._lacking[name] = reason
            if name in before and names.get(name) is before[name]:
                del names[name]
        for line in ast.parse(cell.source).body:
            if isinstance(line, ast.Import | ast.ImportFrom):
                for alias in line.names:
                    line.names = [alias]
                    try:
                        exec(ast.unparse(line), names)
                    except (NotHere, ImportError):
                        self._not_imported |= Cell(ast.unparse(line)).names()[0]

    def tick(self, *_: object) -> None:
        """Once a second, in the middle of whatever runs."""
        if self._alive and not _answers(self._alive):
            self._alive = ""
            raise KeyboardInterrupt
        watchdog.tick()


def _answers(address: str) -> bool:
    with suppress(OSError):
        return bool(address and browser.fetch(address))
    return False


def _show_recorded(cell: dict[str, Any], code: str, reason: str) -> None:
    role, outputs = cell.get("dslab", {}).get("role", ""), []
    with suppress(OSError, ValueError):
        outputs = json.loads(browser.fetch(recorded.file_of(cell.get("cellId", ""), code)))
    clear_output()
    for output in [recorded.notice(reason, role, bool(outputs)), *outputs]:
        display(output["data"], metadata=output["metadata"], raw=True)


def start() -> None:
    """Called once, before the first cell."""
    shell: Any = get_ipython()
    runner = Runner(shell)
    shell.kernel.run, shell.run_cell, shell.get_parent = runner.run, runner.run_cell, shell.kernel.get_parent
    shell.Completer.use_jedi = False    # the site leaves it out
    watch_cells()
    register_take_away()
    explain_unreadable_answers()
    runner.refusals.guard_calls()
    sys.meta_path.insert(0, OnDemand(runner.refusals))
    sys.path[:] = [*filter(None, sys.path), ""]     # each look into the working folder is a question to the page
    os.environ["DSLAB_PLAYGROUND"] = browser.full_address("../playground.html")
    signal.signal(signal.SIGALRM, runner.tick)
    browser.send_every_second(signal.SIGALRM)
