"""A `%%program` cell as an answer: in the source, in both notebooks, and for those who look for an answer."""

import ast
import json
from pathlib import Path
from types import SimpleNamespace

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.lint.names import first_breach
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import parse_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running.merge import merge
from dslab.release.answer_helpers import defined_by, missing_helpers
from dslab.release.assignment import student_version
from dslab.widgets.progress.answers import last_run

SOURCE = '''\
# %% name="echo-exercise" tags=["exercise"]
# %%program echo.c
# #include <stdio.h>
#
# int main(void) {
#     // BEGIN SOLUTION
#     int odd = 7
#         %2;
#     // STUB return 0;
#     // END SOLUTION
# }

# %% name="echo-mutant-python" tags=["mutant"] property="x"
# %%program echo.py
# a comment
print(1)

# %% name="echo-mutant-js" tags=["mutant"] property="x"
# %%program echo.js
# !function () {}();

# %% name="echo-check" tags=["check"] points=1
assert echo
'''
STUB = """\
%%program echo.c
// ---- exercise: echo (write your answer in this cell) ----
#include <stdio.h>

int main(void) {
    return 0;
}"""


def parsed(text=SOURCE):
    return parse_source(Path("01_echo.py"), text)


def test_the_source_is_python_and_the_cells_are_programs():
    ast.parse(SOURCE)
    answer, python, script, _ = parsed().cells
    assert "    int odd = 7\n        %2;\n" in answer.text
    assert python.text == "%%program echo.py\n# a comment\nprint(1)"
    assert script.text == "%%program echo.js\n!function () {}();"
    assert first_breach(parsed()) is None


def test_build_and_release_give_the_same_stub():
    assert student_notebook(parsed()).cells[0].source == STUB
    released = student_version(json.loads(json.dumps(instructor_notebook(parsed()))))
    assert "".join(released["cells"][0]["source"]) == STUB


@pytest.mark.parametrize(("old", "new", "said"), [
    ("# int main", "int main", 'line 5: .* begin it with "# "'),
    ("#     // STUB return 0;\n", "", "no stub in its language"),
    ("// STUB", "### STUB", 'use "//" instead of "###"'),
    ("echo.js", "1echo.js", "needs a file name"),
])
def test_mistakes(old, new, said):
    with pytest.raises(BuildError, match=said):
        parsed(SOURCE.replace(old, new))


def test_an_answer_in_another_language_is_found_without_a_flag():
    assignment = assignment_of(hand_in_of(instructor_notebook(parsed())), "echo")
    handout = student_notebook(parsed())
    assert merge(assignment, hand_in_of(handout)).untouched == {"echo"}
    handout.cells[0].source = text = "%%program echo.go\npackage main"
    merged = merge(assignment, hand_in_of(handout))
    assert (merged.answers, merged.flags) == ({"echo": text}, ())
    handout.cells[0] = {"cell_type": "code", "id": "new", "metadata": {}, "source": text}
    assert merge(assignment, hand_in_of(handout)).answers == {"echo": text}


def test_update_adds_no_python_to_a_program():
    cell = {"cell_type": "code", "source": "%%program echo.py\nprint(json)"}
    assert defined_by(cell) == {"echo"}
    assert missing_helpers(cell, set(), [{"cell_type": "code", "source": "import json"}]) == ""


@pytest.mark.parametrize("code", [STUB, "%%program echo.go\npackage main"])
def test_progress_finds_the_cell_that_ran(code):
    shell = SimpleNamespace(history_manager=SimpleNamespace(input_hist_raw=["", code, "echo"], exceptions={}))
    assert last_run(shell, "echo", ["echo"]).code == code
