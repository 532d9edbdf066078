"""An answer that imports a package which only its student had is held, whereas a misspelt import is wrong."""

import json

import pytest

from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.scoring.missing_packages import module_only_student_had
from tests.grading.plain import handed_in, result_of
from tests.grading.test_other_edition import holds, source_of, today

ERROR = "No module named 'rare_sets'"
IMPORT = {"cell_type": "code", "source": "import rare_sets", "metadata": {}, "outputs": []}
WORKED = IMPORT | {"execution_count": 1}
FAILED = WORKED | {"outputs": [{"output_type": "error", "ename": "ModuleNotFoundError", "evalue": ERROR}]}


@pytest.mark.parametrize(
    ("cells", "module"),
    [
        ([WORKED], "rare_sets"),
        ([IMPORT | {"source": "%pip install py-rare"}, IMPORT], "rare_sets"),
        ([FAILED, IMPORT | {"source": "%pip install rare_sets"}], "rare_sets"),
        ([IMPORT | {"source": "%pip install rare_set"}, FAILED], ""),
        ([FAILED], ""),
        ([IMPORT], ""),
    ],
    ids=["it ran", "outputs cleared", "installed after an error", "misspelt after installing", "misspelt", "never run"],
)
@pytest.mark.parametrize("error", [ERROR, "name 'rare_sets' is not defined"], ids=["in the answer", "in another cell"])
def test_the_notebook_shows_whether_its_student_had_the_module(error, cells, module):
    assert module_only_student_had(error, hand_in_of({"cells": cells, "metadata": {}, "nbformat": 4})) == module


@pytest.mark.parametrize("module", ["numpy", "json", "mine"])
def test_a_module_that_the_grader_has_is_not_blamed(module):
    cell = WORKED | {"source": f"import {module}\nhelper = 1 / 0"}
    hand_in = hand_in_of({"cells": [cell], "metadata": {}, "nbformat": 4})
    assert not module_only_student_had("name 'helper' is not defined", hand_in, {"mine"})


@pytest.mark.slow
@pytest.mark.parametrize(("cell", "is_held"), [(WORKED, True), (FAILED, False)], ids=["installed", "misspelt"])
def test_the_mark_is_held_only_if_the_import_worked_for_the_student(cell, is_held):
    source = source_of("start-echo")
    notebook = json.loads(handed_in(source, {"start-echo": "def echo_back(command): return rare_sets.same(command)"}))
    notebook["cells"].insert(0, cell)
    result = result_of(today(source), json.dumps(notebook).encode(), "start-echo")
    assert result["points"] == 0
    assert bool(holds(result)) == is_held and all("`rare_sets`" in reason for reason in holds(result))
