"""Runs a built notebook in a clean kernel and keeps the outputs that are the same every time."""

from __future__ import annotations

import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from jupyter_client.manager import AsyncKernelManager
from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionError, CellTimeoutError, DeadKernelError
from nbformat import NotebookNode
from nbval.kernel import CURRENT_ENV_KERNEL_NAME, NbvalKernelspecManager

from dslab.authoring.notebooks import SKIP_TAG, is_locked, is_prediction
from dslab.check.grading_mode import BEING_BUILT
from dslab.grading.reading.required_programs import provide_for_cells
from dslab.grading.running.kernel_environment import clean_environment, kernel_transport

Labs = dict[str, dict[str, Any]]

WIDGET = "application/vnd.jupyter.widget-view+json"
IGNORE_TAG = "nbval-ignore-output"  # nbval runs a cell with this tag and does not compare its output

_ADDRESS = re.compile(r"\bat 0x[0-9a-fA-F]{6,}")


class ExecutionError(Exception):
    """A cell of the handout did not run to its end; `.cell` is its id."""

    def __init__(self, cell: str, text: str, traceback: str = "") -> None:
        super().__init__(text)
        self.cell = cell
        self.traceback = traceback


def _labs_in(notebook: NotebookNode, models: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    for cell in notebook.cells:
        views = [output["data"][WIDGET] for output in cell.get("outputs", ()) if WIDGET in output.get("data", ())]
        if views:
            yield cell.id, models.get(views[0]["model_id"], {}).get("spec", {})


def _strip(notebook: NotebookNode) -> None:
    """Removes what differs from run to run: widget models, timing, the interpreter's version."""
    notebook.metadata.pop("widgets", None)
    notebook.metadata["language_info"] = {"name": "python"}
    for cell in notebook.cells:
        if cell.cell_type != "code":
            continue
        cell.metadata.pop("execution", None)
        for output in cell.outputs:
            if "data" in output:
                output.data.pop(WIDGET, None)
                output.metadata.pop(WIDGET, None)
        cell.outputs = [output for output in cell.outputs if output.get("data", True)]


def _withhold_answers(notebook: NotebookNode) -> None:
    """Removes the outputs of `predict` cells, which answer the question; a lab that waits for a prediction does not."""
    for cell in notebook.cells:
        if not is_prediction(cell):
            continue
        locked = [one for one in cell.outputs if is_locked(one)]
        if locked != cell.outputs:
            cell.outputs = locked
            cell.metadata.tags.append(IGNORE_TAG)
        if not locked:
            cell.execution_count = None  # so that students see that it is theirs to run


def _check_addresses(notebook: NotebookNode) -> None:
    for cell in notebook.cells:
        for output in cell.get("outputs", ()):
            found = _ADDRESS.search(
                str(output.get("text", "")) + str(output.get("data", {}).get("text/plain", ""))
            )
            if found:
                raise ExecutionError(
                    cell.id, f"shows a memory address ({found[0]}), which differs in every run"
                )


def _last_cell(notebook: NotebookNode) -> str:
    """The cell that was at work when the run ended: the last one that started."""
    started = [
        cell.id for cell in notebook.cells if cell.cell_type == "code" and cell.metadata.get("execution")
    ]
    return started[-1] if started else notebook.cells[0].id


def execute(notebook: NotebookNode, folder: Path, timeout: int = 600, labs: Labs | None = None) -> NotebookNode:
    """`notebook` with outputs, changed in place, as a fresh kernel of this interpreter gives them.

    Outputs that would answer a prediction are left out.

    Args:
        folder: the kernel's working directory.
        timeout: seconds for one cell.
        labs: gets the `spec` of each cell's first lab, by the cell's id.

    Raises:
        ExecutionError: a cell raised, took too long, or ended the kernel.
    """
    provide_for_cells(notebook.cells)
    with tempfile.TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as name:
        private = Path(name).resolve()
        manager = AsyncKernelManager(
            kernel_name=CURRENT_ENV_KERNEL_NAME,
            kernel_spec_manager=NbvalKernelspecManager(),
            **kernel_transport(private, "kernel"),
        )
        client = NotebookClient(
            notebook,
            km=manager,
            timeout=timeout,
            store_widget_state=labs is not None,
            coalesce_streams=True,
            skip_cells_with_tag=SKIP_TAG,
        )
        fresh = private / f"{notebook.metadata.get('dslab', {}).get('name')}.ipynb"
        fresh.write_text(json.dumps(notebook), "utf-8")
        try:
            client.execute(env=clean_environment(private, grading=False) | {BEING_BUILT: str(fresh)},
                           cwd=str(folder), cleanup_kc=True)
        except CellExecutionError as error:
            raise ExecutionError(_last_cell(notebook), f"raises {error.ename}: {error.evalue}", str(error)) from None
        except CellTimeoutError:
            raise ExecutionError(_last_cell(notebook), f"takes more than {timeout} seconds") from None
        except DeadKernelError:
            raise ExecutionError(_last_cell(notebook), "kills the kernel") from None
        finally:
            if hasattr(client, "_async_cleanup_kernel_future"):  # nbclient has caught Ctrl-C, and ended the kernel
                raise KeyboardInterrupt
    if labs is not None:
        labs.update(_labs_in(notebook, client.widget_state))
    _strip(notebook)
    _withhold_answers(notebook)
    _check_addresses(notebook)
    return notebook
