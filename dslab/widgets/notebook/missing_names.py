"""Says which cell to run first, when a lesson's cell lacks a name, and when a method of ours lacks its call."""

from __future__ import annotations

from pathlib import Path
from types import FunctionType, TracebackType
from typing import Any

from dslab.common.contents import CELLS, course_folder, read_data, read_outline
from dslab.common.notebook_host import cell_id

from .error_cards import explain_errors
from .needed import Cell
from .unreadable_answers import FORMS, explain_unreadable_answers, is_in_blank


def explain_missing_names() -> None:
    """From now on, show that advice in place of a NameError's traceback, and explain a problem's SyntaxError."""
    explain_unreadable_answers()
    explain_errors((NameError,), _show_advice)
    explain_errors((AttributeError,), _note_missing_call)


def _note_missing_call(error: BaseException, request: dict[str, Any], trace: TracebackType | None) -> str:
    """Adds a line to the traceback of `lab.trace.history` and the like."""
    function = error.obj if isinstance(error, AttributeError) else None  # also of a method
    if isinstance(function, FunctionType) and str(function.__module__).startswith("dslab."):
        error.add_note(f"`{function.__name__}` must be called, so write `{function.__name__}(...)` before the dot.")
    return ""


def _show_advice(error: BaseException, request: dict[str, Any], trace: TracebackType | None) -> str:
    in_a_call = trace and trace.tb_next and trace.tb_next.tb_next  # the first frame is IPython's
    if not isinstance(error, NameError) or not error.name or in_a_call:
        return ""
    code = request["content"].get("code", "")
    if is_in_blank(error.name, code):
        head, advice = f"Python does not know the word `{error.name}`.", FORMS
    else:
        head, advice = f"This cell needs `{error.name}`.", advice_for(error.name, cell_id(request), code)
    if not advice:
        return ""
    from IPython.display import display

    from dslab.widgets.progress.verdicts import stopped_card

    display({"text/plain": f"{head} {advice}", "text/html": stopped_card(head, advice)}, raw=True)
    return f"NameError: {error}"


def advice_for(name: str, running_id: str, code: str) -> str:
    """Say which cell gives the running one this name; "" unless both are the course's."""
    for cell in reversed(_cells_above(running_id, code)):
        if name in Cell(cell["source"]).names()[0]:
            return f"First run {_describe(cell)}. Then run this cell again."
    return ""


def _cells_above(running_id: str, code: str) -> list[dict[str, Any]]:
    """Return the code above a cell of the course. Not every host tells a cell's id, so its text is the second clue."""
    notebooks = [[cell for cell in cells if "source" in cell] for cells in read_data(Path.cwd(), CELLS).values()]
    places = [(cells, index) for cells in notebooks for index in range(len(cells))]
    for key, value in (("id", running_id), ("source", code.strip())):
        found = [cells[:index] for cells, index in places if cells[index][key] == value]
        if len(found) == 1:
            return found[0]
    return []


def _describe(cell: dict[str, Any]) -> str:
    about = cell["metadata"].get("dslab", {})
    if about.get("role") == "answer":
        course = read_outline(course_folder(Path.cwd()))
        titles = {exercise.id: exercise.title for notebook in course for exercise in notebook.exercises}
        return f"your answer to the exercise “{titles.get(about['exercise'], about['exercise'])}”, which must define it"
    if "fold" in about:
        return f"the cell “{about['fold']}” above"
    return f"the cell above that begins with `{cell['source'].splitlines()[0]}`"
