"""Checks a notebook for the button *Hand in*: in a fresh kernel for the extension, or as a program for the card."""

import json
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from IPython.display import display

from dslab.common.child_processes import end_with_input
from dslab.grading.running import worker
from dslab.grading.self_grade import CAN_FORK, OwnNotebook


def _tell(**news: object) -> None:
    display({"application/json": {"dslab": news}}, raw=True)


def check(name: str, *endless: str) -> None:
    """Tells the page a notebook's files, each cell that begins, and the points. The `endless` cells are left out."""
    _check(OwnNotebook(Path(name).absolute()), endless, _tell)


def _check(notebook: OwnNotebook, endless: Sequence[str], tell: Callable[..., None]) -> None:
    tell(files=notebook.files(), timed=CAN_FORK, cells=[[cell.id, cell.title] for cell in notebook.assignment.cells])
    try:
        checks = notebook.grade(on_cell=lambda cell: tell(cell=cell), endless=endless)
    finally:
        worker.close()
    tell(rows=notebook.rows(checks), summary=notebook.summary(checks), remark=notebook.remark(),
         partial=bool(notebook.unchecked_points(checks)))


def main(path: str, snapshot: str, journal: str, *endless: str) -> None:
    """As `check`, for a snapshot of the notebook at `path`. Each report is a line of JSON in the file `journal`."""
    def tell(**news: object) -> None:
        with Path(journal).open("a", encoding="utf-8") as file:
            print(json.dumps(news), file=file)

    end_with_input()
    try:
        _check(OwnNotebook(Path(path), Path(snapshot)), endless, tell)
    except Exception as error:
        tell(error=str(error) or type(error).__name__)


if __name__ == "__main__":
    main(*sys.argv[1:])
