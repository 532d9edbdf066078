"""Runs a students' notebook here, for two uses in the browser.

A saved lab gets a page that plays while Python starts. And each cell gets its outputs as a file, which the browser's
kernel shows if the cell can't run there.
"""

from __future__ import annotations

import json
import tempfile
import zlib
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from nbformat.v4 import new_code_cell, new_notebook

from dslab.authoring.cells import BuildError, SourceCell
from dslab.authoring.execute import ExecutionError, execute
from dslab.lite import recorded
from dslab.publishing.lab.packages import named_by_content
from dslab.publishing.lab.recording import MARK
from dslab.release.cells import Cell, Notebook, key
from dslab.release.files import Files
from dslab.widgets import export
from dslab.widgets.notebook import needed
from dslab.widgets.png import PNG
from dslab.widgets.saved import SVG

_NOT_RUN = {"skip-needs-answer", "skip-writes-files"}


@dataclass
class Recordings:
    """What the site has of recorded runs.

    Attributes:
        pages: by `key_of` a picture, the pages in recorded/ that play it.
    """

    files: Files = field(default_factory=dict)
    pages: dict[str, list[str]] = field(default_factory=dict)

    def add(self, notebook: Notebook, path: Path, to_run: Collection[str]) -> None:
        """Runs the cells with these ids. Of the others, it takes what the notebook has saved.

        Raises:
            BuildError: a cell has failed.
        """
        cells = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
        with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
            ran = _run([cell for cell in cells if cell["id"] in to_run], path, folder)
            personal = set(_personal(cells))
            for cell in (cell for cell in cells if key(cell, "role") == "demo"):
                made = ran.get(cell["id"])
                outputs = [*(self._recorded(cell, made, Path(folder)) if made else map(_shown, cell["outputs"]))]
                if outputs and cell["id"] not in personal:
                    self.files[recorded.file_of(cell["id"], cell["source"])] = json.dumps(outputs).encode()

    def _recorded(self, cell: Cell, ran: Cell, folder: Path) -> Iterator[recorded.Output]:
        if (asked := folder / f"asked-{ran['execution_count']}").exists():
            yield recorded.question(json.loads(asked.read_bytes()))
        saved = iter([_shown(one) for one in cell["outputs"] if one.get("metadata", {}).get(SVG, {}).get("plays")])
        for output in ran["outputs"]:
            widget = json.loads((folder / output["data"][MARK]).read_bytes()) if MARK in output.get("data", ()) else {}
            before = next(saved, None) if output.get("metadata", {}).get(SVG, {}).get("plays") else None
            if "runs" in widget:
                pages = [self._page(page) for page, _, _ in widget["runs"]]
                if before and not before["metadata"][SVG].get("locked"):
                    self.pages[key_of(cell["id"], before["data"][SVG])] = pages
                for page, (_, svg, words) in zip(pages, widget["runs"]):
                    self.pages[key_of(cell["id"], svg)] = [page]
                    yield _shown({"data": {SVG: svg, "text/plain": words}, "metadata": {SVG: {"plays": True}}})
            elif widget.get("note"):
                yield {"data": {"text/html": widget["note"]}, "metadata": {}}
            elif "note" not in widget:
                yield _shown(output)

    def _page(self, text: str) -> str:
        page, shared = export.apart(text)
        name = named_by_content("{}.html", page.encode())
        self.files |= {f"recorded/{one}": text.encode() for one, text in {name: page, **shared}.items()}
        return name


def key_of(cell: str, svg: str) -> str:
    """Stands for a picture below a cell; `site/recordings.js` works out the same."""
    return f"{cell} {zlib.crc32(svg.encode()):x}"


def cells_to_run(cells: Iterable[SourceCell]) -> set[str]:
    """The ids of those cells of a source that a recording needs. Checks have no answer to judge."""
    return {cell.name for cell in cells if not {"check", *_NOT_RUN} & set(cell.tags)}


def _run(cells: list[Cell], path: Path, folder: str) -> dict[str, Cell]:
    if not cells:
        return {}
    first = new_code_cell(f"from dslab.publishing.lab.recording import Recorder as _R\n_ = _R({folder!r})")
    notebook = new_notebook(cells=[first, *(new_code_cell(cell["source"], id=cell["id"]) for cell in cells)])
    try:
        return {cell.id: cell for cell in execute(notebook, path.parent).cells}
    except ExecutionError as error:
        raise BuildError(path, 1, f'the cell "{error.cell}" {error}; pass --no-lab to publish everything '
                                  "else") from None


def _personal(cells: list[Cell]) -> Iterator[str]:
    """The ids of the cells that need a student's answer, also through other cells. No recording is true of them."""
    own: set[str] = set()
    given: set[str] = set()
    for cell in cells:
        sets, reads = needed.Cell(cell["source"]).names()
        given |= sets if key(cell, "role") == "setup" else set()
        if key(cell, "role") == "answer" or (reads & own and "yours_or" not in reads):
            own |= sets - given
            yield cell["id"]
        else:
            own -= sets


def _shown(output: dict[str, Any]) -> recorded.Output:
    """An output of a notebook, as the arguments of `display`."""
    data = output.get("data", {"text/plain": output.get("text", "").rstrip("\n")})
    data = {kind: value for kind, value in data.items() if kind != MARK and not (kind == PNG and SVG in data)}
    metadata = output.get("metadata", {})
    return {"data": data, "metadata": metadata | ({SVG: metadata[SVG] | {"recorded": True}} if SVG in metadata else {})}
