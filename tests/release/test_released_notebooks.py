"""Work that was begun in the released notebooks arrives in today's, wherever its exercises are now."""

import ast
import json
import re
import shutil

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.check.exercises.modules import syntax_tree
from dslab.grading.reading.assignment import assignment_of, read_assignment
from dslab.grading.reading.hand_in_file import hand_in_of, notebook_of
from dslab.grading.running.merge import merge
from dslab.release import update
from dslab.release.cells import exercise_of, fingerprint, new_cell, parse, to_bytes
from dslab.release.gone_imports import Package
from dslab.release.merge import Merge
from tests.places import INPUTS
from tests.sections import shipped_sources

RELEASED = INPUTS / "released" / "d98dc54"


def answers_in(data: bytes) -> dict[str, str]:
    return {exercise_of(cell): cell["source"] for cell in parse(data)["cells"] if exercise_of(cell)}


@pytest.fixture(scope="module")
def begun():
    """The released notebooks by name, with an answer of the student's own to each exercise."""
    found = {}
    for path in sorted(RELEASED.glob("*.ipynb")):
        notebook = parse(path.read_bytes())
        notebook["cells"] = [cell for cell in notebook["cells"] if not cell["metadata"].get("dslab", {}).get("hidden")]
        for cell in filter(exercise_of, notebook["cells"]):
            cell["source"] += f"\n# my own answer to {exercise_of(cell)}"
        found[path.name] = to_bytes(notebook)
    return found


@pytest.fixture(scope="module")
def updated(begun, tmp_path_factory):
    """The student's folder after an update, and all that the update has said."""
    new, own = tmp_path_factory.mktemp("new"), tmp_path_factory.mktemp("own")
    shutil.copytree(NOTEBOOKS, new / "notebooks", ignore=shutil.ignore_patterns("source", ".*", "__pycache__"))
    (own / "notebooks").mkdir(parents=True)
    for name, data in begun.items():
        (own / "notebooks" / name).write_bytes(data)
    return own, "\n".join(update.update(own, str(new)))


@pytest.mark.slow
def test_an_update_brings_each_answer_to_its_new_home(begun, updated):
    own, _ = updated
    wanted = {name: text for data in begun.values() for name, text in answers_in(data).items()}
    found = [(name, text) for path in (own / "notebooks").rglob("*.ipynb")
             for name, text in answers_in(path.read_bytes()).items() if name in wanted]
    assert len(wanted) == 31 and sorted(found) == sorted(wanted.items())


def imports_in(path):
    """The imports from dslab in a notebook, with a statement for each name."""
    for cell in parse(path.read_bytes())["cells"]:
        for node in ast.walk(syntax_tree(cell["source"])) if cell["cell_type"] == "code" else ():
            if isinstance(node, ast.ImportFrom) and node.module.startswith("dslab"):
                yield from (f"from {node.module} import {ast.unparse(alias)}" for alias in node.names)


def fails(statement):
    try:
        exec(statement, {})
    except ImportError:
        return True
    return False


@pytest.mark.slow
def test_after_an_update_each_import_works_or_is_in_the_notes(updated):
    own, said = updated
    imports = {one for path in (own / "notebooks").rglob("*.ipynb") for one in imports_in(path)}
    assert "from dslab.protocols.crdt import steps as crdt_steps" in imports
    assert set(re.findall(r"`([^`]+)` does not work", said)) == set(filter(fails, imports))


@pytest.mark.slow
def test_reading_the_package_finds_the_imports_that_fail():
    imports = {one for path in (INPUTS / "released").rglob("*.ipynb") for one in imports_in(path)}
    found = set(Package({}).gone_imports(ast.parse("\n".join(imports))))
    assert len(found) > 50 and found == set(filter(fails, imports))


def test_the_notes_name_the_cell_and_judge_by_the_package_that_arrives():
    def notebook(*cells):
        return {"cells": list(cells), "metadata": {}}

    about = {"id": "add-exercise", "metadata": {"dslab": {"role": "answer", "exercise": "add"}}}
    stub = new_cell("code", "...") | about
    work = notebook(new_cell("code", "from dslab import Lab, Node") | about,
                    new_cell("code", "# mine\nimport dslab.sim\nfrom dslab.protocols import raft_steps"))
    files = {"dslab/__init__.py": b"Node = 1", "dslab/protocols/raft/steps.py": b""}
    given = {("a.ipynb", "old"), ("add-exercise", fingerprint(stub))}
    merging = Merge({"a.ipynb": notebook(stub)}, given, given, files=files)
    merging.take("a.ipynb", work)
    assert [cell["source"] for cell in merging.cells("a.ipynb")] == [cell["source"] for cell in work["cells"]]
    delete = "does not work in this edition: delete it, and use the names that the course's cells nearby use"
    assert merging.notes["a.ipynb"] == [
        "your answer to add was kept",
        f"in your answer to add, `from dslab import Lab` {delete}",
        f"in your cell that begins with `# mine`, `import dslab.sim` {delete}",
        "in your cell that begins with `# mine`, `from dslab.protocols import raft_steps` does not work in this "
        "edition: write `from dslab.protocols.raft import steps as raft_steps` instead",
    ]


@pytest.mark.slow
def test_each_released_exercise_has_one_home_with_its_points_where_the_grader_finds_it(begun):
    def points(assignment):
        return {one.exercise: sum(check.points for check in assignment.checks if check.exercise == one.exercise)
                for one in assignment.answers}

    today = [assignment_of(hand_in_of(json.loads(json.dumps(instructor_notebook(source)))), source.name)
             for source in shipped_sources() if source.exercises]
    for name, data in begun.items():
        for exercise, worth in points(read_assignment(RELEASED / name)).items():
            (home,) = [one for one in today if exercise in one.stubs]
            assert points(home)[exercise] == worth
            assert merge(home, notebook_of(data)).answers[exercise].endswith(f"my own answer to {exercise}")
