"""Each part of a notebook runs alone and gives its saved outputs, with its service and without."""

from __future__ import annotations

import builtins
import re
import sys
from typing import Any

import nbformat
import pytest

import dslab
from dslab.authoring.beside import files_beside
from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_name, notebook_place
from dslab.authoring.questions import with_questions
from dslab.authoring.source import read_source
from dslab.grading.reading.cell_code import names_in
from tests.authoring.support_files import copy_beside
from tests.cases import each_notebook
from tests.grading.plain import among, run_as_kernel
from tests.notebooks import strict
from tests.sections import shipped

SOURCES = sources_in(NOTEBOOKS)
RESERVED = ("__", "dslab_")  # begin the names that no student takes


@pytest.fixture
def strict_nbval(forks, tmp_path, monkeypatch):
    """Runs some parts of a notebook, each in a kernel of its own. Those of the first start as a user's do."""
    monkeypatch.delenv("DSLAB_GRADING", raising=False)
    (tmp_path / "pytest.ini").write_text("[pytest]\n", encoding="utf-8")

    def run(read, parts):
        notebook = nbformat.read(NOTEBOOKS / notebook_place(read.path), as_version=4)
        cells = {cell.id: cell for cell in notebook.cells}
        pages = {f"{cell.name}-page" for cell in read.cells if "written" in cell.tags}  # the build adds these
        assert cells.keys() - pages <= {cell.name for part in read.parts for cell in part}
        copy_beside(read_source(read.path), tmp_path)
        for part in parts:
            notebook.cells = [cells[cell.name] for cell in part if cell.name in cells]
            if any(cell.cell_type == "code" for cell in notebook.cells):
                nbformat.write(notebook, file := tmp_path / f"{part[0].name}.ipynb")
                forked = sys.platform == "linux" and read.path != SOURCES[0]
                status, said = forks.call(strict.with_a_forked_kernel, file) if forked else strict.as_a_user_does(file)
                assert status == 0, said

    return run


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("source", each_notebook(SOURCES, landing=lambda name: name.startswith(("0", "10-final"))))
def test_each_part_passes_strict_nbval_in_a_kernel_of_its_own(source, strict_nbval):
    """As for a student who goes on the next day: its first cell is enough, and every output is the same again."""
    read = with_questions(read_source(source))
    strict_nbval(read, read.parts)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "part", "service"), [
    pytest.param(name, part, service, marks=pytest.mark.notebook(name))
    for name, parts, service in [("04-fault-tolerance", [4], "HAPROXY"), ("05-security", [5], "BROWSER"),
                                 ("06-lab-zookeeper", [1, 2, 3], "ZOOKEEPER"), ("07-lab-kafka", [1, 2, 3], "KAFKA")]
    for part in parts])
def test_the_cells_that_need_a_service_pass_strict_nbval_without_it(name, part, service, strict_nbval, monkeypatch):
    (read,) = [with_questions(read_source(source)) for source in SOURCES if notebook_name(source) == name]
    monkeypatch.setenv(f"DSLAB_{service}", "none")
    if part not in read.numbered:
        pytest.skip(f"course.toml omits part {part} of {name}")
    strict_nbval(read, [read.numbered[part]])


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="kernels are forked only on Linux")
@pytest.mark.notebook("00-start-here")
def test_a_forked_kernel_is_new_and_its_wrong_output_is_found(forks, tmp_path):
    def status(source, saved):
        cell = nbformat.v4.new_code_cell(source, outputs=[nbformat.v4.new_output("stream", text=saved)])
        cell.execution_count = 1
        kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
        nbformat.write(nbformat.v4.new_notebook(cells=[cell], metadata={"kernelspec": kernel}), tmp_path / "a.ipynb")
        return forks.call(strict.with_a_forked_kernel, tmp_path / "a.ipynb")[0]

    loaded = 'import sys; print("dslab" in sys.modules); import dslab'
    assert [status(loaded, "False\n"), status(loaded, "True\n"), status("1 / 0", "")] == [0, 1, 1]


def of_the_student(*_, **__):
    """Stands for whatever a student has under a name."""
    raise AssertionError("a check called a function of the student's")


@pytest.fixture
def _among_its_files(source):
    with among(files_beside(read_source(source))):
        yield


@pytest.mark.usefixtures("_among_its_files")
@pytest.mark.parametrize("source", each_notebook([source for source in SOURCES if source.name < "06"],
                                                 real_services=False))
def test_a_right_answer_is_right_whatever_else_a_student_has_defined(source, capsys, monkeypatch):
    """Built-in functions, modules, helpers: each name that the answers do not need is taken, and stays as it is.

    The grader has judged these answers with the real ZooKeeper and Kafka, so here they meet the stand-ins.
    """
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    for part in shipped(read_source(source)).parts:
        names: dict[str, Any] = {"__name__": "__main__"}
        needed = {"dslab", "builtins"}
        for cell in part:
            if cell.is_code("exercise"):
                needed |= set.union(*names_in(cell.text))
            if cell.kind == "code" and (cell.is_code("exercise") or not cell.tags):
                run_as_kernel(cell.text, cell.name, names)
            if not (cell.is_code("check") or cell.is_code("hidden")):
                continue
            common = {*dir(builtins), *dslab.__all__, *dir(dslab), "case", "check"}
            taken = {name for name in common | names.keys() if name not in needed and not name.startswith(RESERVED)}
            before = names.copy()
            names |= dict.fromkeys(taken, of_the_student)
            exec(compile(cell.text, cell.name, "exec"), names)
            verdict = "not checked here" if re.search(r'judge_stream.*"(broker|both)"', cell.text) else "right"
            assert re.search(rf"{cell.exercise}: (puzzle \w: )?{verdict}", capsys.readouterr().out), cell.name
            assert {name for name in taken if names[name] is not of_the_student} == set(), cell.name
            names.clear()
            names |= before
