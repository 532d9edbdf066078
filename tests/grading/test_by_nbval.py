"""The manual's line of plain nbval fails an unanswered or wrong exercise, and passes a right notebook."""

import re
import subprocess
import sys

import nbformat
import pytest

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_name, notebook_place
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.grading import by_nbval
from tests.authoring.support_files import copy_beside
from tests.cases import each_notebook

SOURCES = [source for source in sources_in(NOTEBOOKS) if read_source(source).exercises]
MANUAL = (NOTEBOOKS.parent / "dslab" / "docs" / "own-assignments.md").read_text("utf-8")
(LINE,) = re.findall(rf"^    (pytest --nbval-lax -p {by_nbval.__name__}) \S+\.ipynb$", MANUAL, re.MULTILINE)
pytestmark = pytest.mark.slow


def handout(source, folder, answered):
    """The students' notebook with its saved outputs, and with the model answers typed in but not run."""
    read = read_source(source)
    copy_beside(read, folder)
    notebook = nbformat.read(NOTEBOOKS / notebook_place(source), as_version=4)
    answers = {cell.id: cell.source for cell in instructor_notebook(read).cells}
    for cell in notebook.cells if answered else ():
        if "exercise" in cell.metadata.get("tags", ()):
            cell.source = answers[cell.id]
    return notebook


def failed(notebook, folder):
    """The ids of the cells that fail, and what else does."""
    nbformat.write(notebook, folder / "mine.ipynb")
    done = subprocess.run([sys.executable, "-m", *LINE.split(), "mine.ipynb", "-rf"], cwd=folder, capture_output=True,
                          text=True, errors="replace")
    ids = [cell.id for cell in notebook.cells if cell.cell_type == "code"]
    found = re.findall(r"^FAILED mine.ipynb::(?:Cell (\d+)|(.*))", done.stdout, re.MULTILINE)
    assert done.returncode == bool(found) and (found or " passed" in done.stdout), done.stdout + done.stderr
    return [ids[int(number)] if number else words for number, words in found]


def checks(notebook):
    """The ids of the checks that count. nbval skips an elective's check when it fails."""
    compulsory = [cell for cell in notebook.cells if not cell.metadata.get("dslab", {}).get("elective")]
    return [cell.id for cell in compulsory if "check" in cell.metadata.get("tags", ())]


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("source", each_notebook([source for source in SOURCES if source.name < "06"]))
def test_each_check_of_a_handout_fails_and_a_right_notebook_passes(source, tmp_path):
    untouched = handout(source, tmp_path, answered=False)
    assert failed(untouched, tmp_path) == checks(untouched)
    assert failed(handout(source, tmp_path, answered=True), tmp_path) == []


@pytest.mark.notebook("02-consensus")
def test_only_answers_and_checks_decide_whatever_was_saved(tmp_path):
    (source,) = [one for one in SOURCES if notebook_name(one) == "02-consensus"]
    notebook = handout(source, tmp_path, answered=True)
    notebook.cells = [cell for cell in notebook.cells if not cell.id.startswith(("raft-", "commit-", "paxos-value-c"))]
    cells = {cell.id: cell for cell in notebook.cells}
    cells["byzantine-quorum-exercise"].source = "def quorum(n, f):\n    return n // 2 + 1"
    # These marks must not hide the wrong answer: the check is expected to fail all the same.
    cells["byzantine-quorum-check"].source += "\n# NBVAL_RAISES_EXCEPTION\n# NBVAL_SKIP"
    cells["ring-pass-check"].execution_count = None
    cells["ring-pass-check"].outputs = [nbformat.v4.new_output("stream", text="not answered yet")]
    notebook.cells.insert(0, nbformat.v4.new_code_cell("1 / 0"))
    wrong, missing = failed(notebook, tmp_path)
    assert wrong == "byzantine-quorum-check" and missing.startswith("the checks for paxos-value are missing")


@pytest.mark.parametrize(("answered", "verdict"), [(True, "passes"), (False, "fails")])
def test_the_summary_names_exercises_without_colour_codes(answered, verdict, tmp_path):
    nbformat.write(handout(SOURCES[0], tmp_path, answered), tmp_path / "mine.ipynb")
    report = subprocess.run([sys.executable, "-m", *LINE.split(), "mine.ipynb"], cwd=tmp_path, capture_output=True,
                            text=True).stdout
    assert f"start-echo: {verdict}" in report.splitlines()
    assert ("- exercise start-echo" in report) != answered
    assert "\x1b" not in report


def test_a_cell_that_passes_after_a_timeout_is_no_failure_under_strict_xfail(tmp_path):
    """The course's pyproject.toml sets `xfail_strict`, and nbval expects every cell after a timeout to fail."""
    notebook = handout(SOURCES[0], tmp_path, answered=True)
    answer = next(cell for cell in notebook.cells if cell.id == "start-echo-exercise")
    answer.source += "\nimport time\ntime.sleep(600)"  # a cell that hangs, until nbval interrupts it
    nbformat.write(notebook, tmp_path / "mine.ipynb")
    command = [sys.executable, "-m", *LINE.split(), "mine.ipynb", "-o", "xfail_strict=true", "--nbval-cell-timeout=15"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == pytest.ExitCode.TESTS_FAILED, done.stdout + done.stderr
    assert "\nstart-echo: " in done.stdout and "XPASS(strict)" not in done.stdout
