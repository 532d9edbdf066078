"""The student's and the instructor's notebook of a source; neither is run here."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

import nbformat
from nbformat import NotebookNode

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.folders import FINAL, MIDTERM
from dslab.authoring.folding import fold_label, with_heading
from dslab.authoring.links import anchors_of, without_fragments
from dslab.authoring.pictures import with_drawings
from dslab.authoring.plain_checks import as_run
from dslab.authoring.questions import with_questions
from dslab.authoring.targets import read_targets
from dslab.grading.reading import regions, written_pages
from dslab.grading.reading.program_cells import program_cell
from dslab.grading.reading.required_programs import is_needed
from dslab.marks.assignment import number, total
from dslab.view.glossary import with_definitions

_KERNEL = {"name": "python3", "display_name": "Python 3 (ipykernel)", "language": "python"}
_FRAME = ('<div class="dslab-algorithm" style="box-sizing: border-box; '  # VS Code gives every div the full width
          'border: 2px solid #3b86b8; border-radius: 6px; padding: 12px 16px">')
# The course's extension hides this line. It stays true in editors that lack the extension, such as VS Code.
READERS_NOTE = ('<p class="dslab-readers-note"><em>The labs in this notebook are only pictures until their cells are '
                "run. If you can't run cells here, get a copy of the course and enter "
                "<code>python3 -m dslab lab</code> in its folder.</em></p>")
_TITLE = re.compile(r"^(# .*)\n*", re.MULTILINE)

# nbval does not run a cell with this tag, and neither does the build.
SKIP_TAG = "nbval-skip"
FOLDED = "jp-MarkdownHeadingCollapsed"  # JupyterLab hides the cells under such a heading


def is_prediction(cell: dict[str, Any]) -> bool:
    """Whether a notebook's cell has code whose result students must predict."""
    metadata = cell["metadata"]
    return "predict" in metadata.get("tags", ()) and metadata.get("dslab", {}).get("role") == "demo"


def is_locked(output: dict[str, Any]) -> bool:
    """Whether an output is a lab that waits for a prediction, and so gives nothing away."""
    return bool(output.get("metadata", {}).get("image/svg+xml", {}).get("locked"))


def _role(cell: SourceCell) -> str:
    if "exercise" in cell.tags:
        return "answer"
    if {"check", "hidden"} & set(cell.tags):
        return "check"
    return "demo" if cell.tags else "setup"


def _nbgrader(cell: SourceCell, role: str) -> dict[str, Any]:
    """nbgrader's keys, schema 3: the points of an exercise lie in its checks."""
    keys: dict[str, Any] = {
        "schema_version": 3,
        "grade_id": cell.name,
        "grade": role == "check",
        "solution": role == "answer",
        "locked": role == "check",
        "task": False,
    }
    if role == "check":
        keys["points"] = 0 if cell.elective else cell.keys["points"]
    return keys


def _metadata(cell: SourceCell) -> dict[str, Any]:
    tags = [tag for tag in cell.tags if not tag.startswith("skip-")] + ([SKIP_TAG] if cell.skipped else [])
    metadata: dict[str, Any] = {"tags": tags} if tags else {}
    if cell.kind == "markdown":
        return metadata | ({FOLDED: True} if cell.folds_notes else {})
    role = _role(cell)
    metadata["dslab"] = {"role": role}
    if "done" in cell.keys:
        metadata["dslab"]["done"] = cell.keys["done"]
    if "targets" in cell.keys:
        metadata["dslab"]["targets"] = [read_targets(step) for step in cell.keys["targets"]]
    if role in ("answer", "check"):
        metadata["dslab"]["exercise"] = cell.exercise
        metadata["nbgrader"] = _nbgrader(cell, role)
        metadata["deletable"] = False
        if cell.elective:
            metadata["dslab"]["elective"] = True
    if role == "answer" and (program := program_cell(cell.text)):
        metadata["dslab"]["program"] = program.name
    elif role == "answer" and "program" in cell.keys:
        metadata["dslab"] |= {"program": cell.keys["program"], "or_python": True}
    if is_needed(cell.keys.get("service")):
        metadata["dslab"]["service"] = cell.keys["service"]
    if role == "check":
        metadata["editable"] = False
        if "title" in cell.keys:
            metadata["dslab"]["title"] = cell.keys["title"]
        if "hidden" in cell.tags:
            metadata["dslab"]["hidden"] = True
    return metadata


def _notebook(source: Source, cells: list[NotebookNode], kind: str) -> NotebookNode:
    texts = {cell.name: cell for cell in source.cells if cell.kind == "markdown"}
    anchors = anchors_of(source)
    for made in (made for made in cells if made.id in texts):
        made.source = with_drawings(without_fragments(made.source), (texts[made.id].path or source.path).parent)
        if "algorithm" in texts[made.id].tags:
            heading, _, rules = made.source.partition("\n")
            made.source = f"{heading}\n\n{_FRAME}\n\n{rules.strip()}\n\n</div>"
        if anchors.get(made.id):
            made.source = f"{anchors[made.id]}\n\n{made.source}"
    metadata: dict[str, Any] = {"kernelspec": dict(_KERNEL), "language_info": {"name": "python"}}
    metadata["dslab"] = {"name": source.name, "kind": kind}
    if source.exercises:
        required = replace(source, cells=tuple(cell for cell in source.cells if not cell.elective))
        metadata["dslab"] |= {
            "points": required.points,
            "checks": [cell.name for cell in source.tagged("check")],
        }
    notebook = nbformat.v4.new_notebook(cells=cells, metadata=metadata)
    notebook.nbformat_minor = 5
    return notebook


def _new_cell(cell: SourceCell, text: str, metadata: dict[str, Any]) -> NotebookNode:
    """Make a cell without nbformat's slow validation of single cells; `_notebook` validates them all at once."""
    made = nbformat.from_dict({"id": cell.name, "metadata": metadata})
    if cell.kind == "markdown":
        made.update(cell_type="markdown", source=with_definitions(text))
    else:
        made.update(cell_type="code", execution_count=None, source=text, outputs=[])
    return made


def _page(task: SourceCell) -> NotebookNode:
    """The cell below a task, in which the student writes. For nbgrader, it is an answer that is marked by hand."""
    name, rubric = f"{task.name}-page", written_pages.rubric_in(task.text)
    ours = {"role": "written", "exercise": name, "title": task.keys["title"],
            "stub": regions.fingerprint(written_pages.STUB),
            "rubric": [[words, number(points)] for words, points in rubric]}
    theirs = _nbgrader(task, "answer") | {"grade_id": name, "grade": True, "points": total(row[1] for row in rubric)}
    metadata = {"dslab": ours, "nbgrader": theirs, "deletable": False}
    if task.elective:  # nobody has to mark it
        metadata = {"dslab": ours | {"rubric": [], "elective": True}, "deletable": False}
    return nbformat.v4.new_markdown_cell(written_pages.STUB, id=name, metadata=metadata)


def student_notebook(source: Source) -> NotebookNode:
    """The handout: stubs for solutions; no solution, mutant or hidden cell."""
    source = with_questions(source)
    notebook = _notebook(source, student_cells(source), "student")
    has_labs = any(cell.is_code("play") or cell.is_code("predict") for cell in source.cells)
    if has_labs and source.name not in (MIDTERM, FINAL):  # a practice exam saves no picture
        _add_readers_note(notebook.cells[0])
    return notebook


def _add_readers_note(first: NotebookNode) -> None:
    """Put the note below the notebook's title. A cell of its own would leave a gap where the note is hidden."""
    if first.cell_type == "markdown":
        first.source = _TITLE.sub(lambda title: f"{title[1]}\n\n{READERS_NOTE}\n\n", first.source, count=1).rstrip()


def _folded_cell(cell: SourceCell) -> NotebookNode:
    """Return a cell whose code is hidden behind its heading."""
    label, metadata = fold_label(cell), _metadata(cell)
    metadata["dslab"]["fold"] = label
    metadata["jupyter"] = {"source_hidden": True}
    return _new_cell(cell, with_heading(label, cell.text), metadata)


def student_cells(source: Source) -> list[NotebookNode]:
    """Return the cells of the handout, before drawings are embedded and boxes are framed."""
    cells = []
    for cell in source.cells:
        if {"solution", "mutant", "hidden"} & set(cell.tags):
            continue
        text, metadata = as_run(source, cell).text, _metadata(cell)
        if cell.is_code("exercise"):
            text = regions.with_marker(cell.exercise, regions.stub_of(text))
            metadata["dslab"]["stub"] = regions.fingerprint(text)
        if cell.is_code("check"):
            metadata["jupyter"] = {"source_hidden": True}
        cells.append(_folded_cell(cell) if fold_label(cell) else _new_cell(cell, text, metadata))
        cells += [_page(cell)] if "written" in cell.tags else []
    return cells


def instructor_notebook(source: Source) -> NotebookNode:
    """What `grade --assignment` takes: solutions in their regions, and the hidden checks."""
    source, cells = with_questions(source), []
    for cell in source.cells:
        if "mutant" in cell.tags:
            continue
        text = regions.with_marker(cell.exercise, cell.text) if cell.is_code("exercise") else as_run(source, cell).text
        if "hidden" in cell.tags:  # nbgrader too must know what to cut
            text = "\n".join([regions.HIDDEN_MARKS[0], cell.text, regions.HIDDEN_MARKS[1]])
        cells.append(_folded_cell(cell) if fold_label(cell) else _new_cell(cell, text, _metadata(cell)))
        cells += [_page(cell)] if "written" in cell.tags else []
    return _notebook(source, cells, "instructor")
