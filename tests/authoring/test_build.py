"""The command: builds, compares, and says in one line what is wrong."""

from __future__ import annotations

import nbformat
import pytest

from dslab.authoring.cli import main
from dslab.authoring.execute import IGNORE_TAG, WIDGET
from tests.notebooks.strict import as_a_user_does

pytestmark = pytest.mark.usefixtures("one_grader")

WIDGET_CELL = f'''
# %% name="sum-widget" tags=["play"]
view = {{"model_id": str(id(object())), "version_major": 2, "version_minor": 0}}
display({{"{WIDGET}": view, "text/plain": "Lab(n=5)"}}, raw=True)
display({{"{WIDGET}": view}}, raw=True)

# %% name="sum-note" tags=["play"]
print("before")
__import__("dslab").show_note(f"This is process {{os.getpid()}}.")
print("after")

# %% name="sum-predict" tags=["predict"]
lesson = __import__("dslab")
asked = lesson.Prediction("Who leads?", [("n1", "n1", "No."), ("n3", "n3", "Yes.")], "n3", 50)
print("The answer is", object())
lesson.Lab(lesson.ring.cluster(3), until=100)

# %% name="sum-predict-locked" tags=["predict"]
lesson.Lab(lesson.ring.cluster(3), until=100, predict=asked)

# %% name="sum-predict-both" tags=["predict"]
print("n3 leads")
lesson.Lab(lesson.ring.cluster(3), until=100, predict=asked)
'''


def build(course, *arguments):
    return main(["build", "--notebooks", str(course), *arguments])


@pytest.mark.slow
def test_a_built_notebook_is_stable_and_passes_strict_nbval(course, capfd):
    """Built twice it is the same, nothing that differs between runs is in it, and nbval agrees."""
    source = course / "source" / "01_small_sum.py"
    source.write_text(source.read_text("utf-8") + WIDGET_CELL, encoding="utf-8")
    assert build(course) == 0
    target = course / "01-small-sum.ipynb"
    first = target.read_bytes()
    notebook = nbformat.reads(first.decode(), as_version=4)
    assert "widgets" not in notebook.metadata and "version" not in notebook.metadata.language_info
    assert not any("execution" in cell.metadata for cell in notebook.cells)
    outputs = {cell.id: cell.get("outputs") for cell in notebook.cells}
    assert WIDGET not in str(outputs)
    assert "not answered yet" in outputs["sum-add-check"][0].text
    assert "image/svg+xml" in outputs["sum-play"][0].data
    assert [output.data for output in outputs["sum-widget"]] == [{"text/plain": "Lab(n=5)"}]
    assert [output.text for output in outputs["sum-note"]] == ["before\nafter\n"]
    assert outputs["sum-predict"] == []
    for name in ("sum-predict-locked", "sum-predict-both"):
        (lab,) = outputs[name]
        assert "Who leads?" in lab.data["image/svg+xml"]
    not_compared = [cell.id for cell in notebook.cells if IGNORE_TAG in cell.metadata.get("tags", ())]
    assert not_compared == ["sum-predict", "sum-predict-both"]
    assert outputs["sum-later"] == []
    target.unlink()
    assert build(course, "01_small_sum") == 0
    assert target.read_bytes() == first
    assert build(course, "--check") == 0
    (course / "pytest.ini").write_text("[pytest]\n")
    status, said = as_a_user_does(target)
    assert status == 0, said
    target.write_text(
        target.read_text("utf-8").replace("**Goal**: add.", "**Goal**: addd."), encoding="utf-8"
    )
    capfd.readouterr()
    assert build(course, "--check") == 1
    said = capfd.readouterr().err
    assert (
        'cell "sum-add-statement" differs in its text' in said
        and " -m dslab build 01-small-sum" in said
    )


@pytest.mark.slow
def test_a_cell_that_stops_run_all_is_named(course, capfd):
    """A handout must run to completion."""
    source = course / "source" / "01_small_sum.py"
    text = source.read_text("utf-8").replace("import os\n", "import os\n1 / 0\n")
    source.write_text(text, encoding="utf-8")
    assert build(course) == 1
    assert capfd.readouterr().err == (
        '01_small_sum.py, line 5: the handout cannot be built, because the cell "sum-setup" raises'
        " ZeroDivisionError: division by zero (at 01_small_sum.py, line 7)\n"
    )
    assert not (course / "01-small-sum.ipynb").exists()


@pytest.mark.slow
def test_a_memory_address_in_an_output_is_named(course, capfd):
    """It would differ in every run."""
    source = course / "source" / "01_small_sum.py"
    cell = '\n# %% name="sum-object" tags=["play"]\nobject()\n'
    source.write_text(source.read_text("utf-8") + cell, encoding="utf-8")
    assert build(course) == 1
    assert '"sum-object" shows a memory address' in capfd.readouterr().err


def test_instructor_notebooks_go_where_they_are_asked_for(course, tmp_path):
    """Nothing is run and the handout is not touched."""
    out = tmp_path / "secret"
    assert build(course, "--instructor", str(out)) == 0
    assert "sum-add-hidden" in (out / "01-small-sum.ipynb").read_text("utf-8")
    assert not (course / "01-small-sum.ipynb").exists()


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (["09-nothing"], "there is no notebook 09-nothing; available notebooks: 01-small-sum"),
        (["--all-mutants"], "needs --check"),
        (["--wrong"], "unrecognized arguments"),
        (["--check", "--instructor", "x"], "not allowed with"),
    ],
)
def test_a_wrong_argument_ends_with_2_and_one_line(course, capfd, arguments, words):
    """It says what is accepted."""
    try:
        status = build(course, *arguments)
    except SystemExit as end:
        status = end.code
    said = capfd.readouterr().err
    assert status == 2 and words in said and said.count("\n") == 1


def test_a_folder_without_sources_is_named(tmp_path, capfd):
    """Not an empty success."""
    assert main(["build", "--notebooks", str(tmp_path)]) == 2
    assert "there are no sources in" in capfd.readouterr().err


@pytest.mark.slow
def test_one_bad_source_does_not_stop_the_others(course, capfd):
    """Each source is built or named."""
    (course / "source" / "00_bad.py").write_text("# %%\n1\n", encoding="utf-8")
    assert build(course) == 1
    assert "00_bad.py, line 1: the cell has no name" in capfd.readouterr().err
    assert (course / "01-small-sum.ipynb").exists()


OWN_SYSTEM = """\
# %% name="count-setup"
from dslab import Node, System

def at_most_one(world):
    return "it is more" if any(getattr(one, "count", 0) > 1 for one in world.servers) else None

def dslab_counting(answer, nodes, clients=0):
    class Counter(Node):
        def on_start(self):
            self.count = answer(0)
    return System(Counter, nodes, always=[at_most_one])

# %% [markdown] name="count-up-statement" tags=["exercise"]
# Return the next number.

# %% name="count-up-exercise" tags=["exercise"] points=1
def after(number):
    ### BEGIN SOLUTION
    return number + 1
    ### END SOLUTION

# %% name="count-up-mutant-two" tags=["mutant"] property="At most one"
def after(number):
    return number + 2

# %% name="count-up-mutant-ten" tags=["mutant"] property="At most one"
def after(number):
    return 10

# %% name="count-up-check" tags=["check"] points=1
import dslab

dslab.verify("count-up", after, dslab_counting, seeds=[1],
             like=lambda nodes, clients=0: dslab_counting(lambda number: 1, nodes))
"""


@pytest.mark.slow
def test_a_system_from_the_notebooks_own_cell_can_be_an_exercise(tmp_path):
    """The reference passes and the wrong answer fails, in the real grader."""
    (tmp_path / "source").mkdir()
    (tmp_path / "source" / "01_count.py").write_text(OWN_SYSTEM, encoding="utf-8")
    assert build(tmp_path) == 0
    assert build(tmp_path, "--check") == 0
