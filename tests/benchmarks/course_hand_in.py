"""Grades one right hand-in of the exercises on consensus, with the course that PYTHONPATH names.

    python tests/benchmarks/course_hand_in.py write FOLDER [EXERCISE ...]     # the notebooks that hold the exercises
    python tests/benchmarks/course_hand_in.py grade FOLDER                    # prints the results

grading.py measures the second line. It uses only what the commit d98dc54 has too, so that the two can be compared.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Collection
from pathlib import Path

import dslab

EXERCISES = (
    "raft-majority", "ring-pass", "paxos-value", "paxos-acceptor", "paxos-break-it", "raft-vote", "raft-commit",
    "raft-break-it", "steps-election", "steps-replication", "steps-commitment", "steps-restart", "byzantine-quorum",
)  # fmt: skip


def write(folder: Path, exercises: Collection[str]) -> None:
    """Writes the instructor's notebooks that hold these exercises, with nothing but set-up, answers and checks."""
    import nbformat

    from dslab.authoring.notebooks import instructor_notebook
    from dslab.authoring.source import read_source

    folder.mkdir(parents=True, exist_ok=True)
    found = set()
    sources = Path(dslab.__file__).parents[1] / "notebooks" / "source"
    for path in sorted([*sources.glob("[0-9][0-9]_*"), *sources.glob("workshops/*.py")]):
        files = path.glob("*/lesson.py") if path.is_dir() else [path]
        text = "".join(file.read_text("utf-8") for file in files)
        if not any(exercise in text for exercise in exercises):
            continue
        notebook = instructor_notebook(read_source(path))
        cells = [(cell, cell.metadata.get("dslab", {})) for cell in notebook.cells if cell.cell_type == "code"]
        here = {about["exercise"] for _, about in cells if about.get("role") == "answer"} & set(exercises)
        notebook.cells = [
            cell
            for cell, about in cells
            if about.get("role") == "setup" or (about.get("role") in ("answer", "check") and about["exercise"] in here)
        ]
        if here:
            nbformat.write(notebook, folder / f"{path.stem}.ipynb")
        found |= here
    assert found == set(exercises), f"no notebook has {set(exercises) - found}"


def grade(folder: Path) -> None:
    """Grades each notebook as a hand-in of itself, as one worker of the grader does."""
    from dslab.grading.reading.assignment import read_assignment
    from dslab.grading.running import worker
    from dslab.sandbox import confinement

    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    for path in sorted(folder.glob("*.ipynb")):
        graded = worker.grade_task(worker.Task(read_assignment(path), path.stem, path.read_bytes(), 10.0, layers))
        assert graded is not None
        print(json.dumps(graded["json"], sort_keys=True))
        assert {check["status"] for check in graded["json"]["checks"]} == {"passed"}, f"{path.name} fails a check"
    worker.close()


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if sys.argv[1] == "write":
        write(Path(sys.argv[2]), sys.argv[3:] or EXERCISES)
    else:
        grade(Path(sys.argv[2]))
