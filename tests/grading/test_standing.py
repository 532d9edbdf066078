"""A student's own `grade` agrees with the instructor's about cells that the student added."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.common.places import ROOT
from dslab.grading.cli import main
from dslab.release.cells import exercise_of, new_cell, parse, to_bytes

START = Path(__file__).resolve().parents[2] / "notebooks" / "00-start-here.ipynb"


@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_an_answer_may_use_a_cell_that_the_student_added(tmp_path, capsys):
    notebook = parse(START.read_bytes())
    next(filter(exercise_of, notebook["cells"]))["source"] = "def echo_back(command):\n    return same(command)"
    notebook["cells"].insert(1, new_cell("code", "def same(value):\n    return value"))
    (tmp_path / "mine.ipynb").write_bytes(to_bytes(notebook))
    (tmp_path / "data").mkdir()
    assert main([str(tmp_path), "--allow-reduced"]) == 0
    assert "1 of 1 passed" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
@pytest.mark.notebook("any-language", "whole-quorum")
@pytest.mark.parametrize(("workshop", "program"), [("any-language", "ids"), ("whole-quorum", "Store")])
def test_a_program_is_not_blamed_for_a_machine_without_tracing(tmp_path, workshop, program):
    notebook = json.loads((ROOT / f"notebooks/workshops/{workshop}.ipynb").read_bytes())
    answer = next(cell for cell in notebook["cells"] if cell["id"].endswith("-exercise"))
    answer["source"] = f"%%program {program}.py\ninput()"
    (tmp_path / "mine.ipynb").write_text(json.dumps(notebook))
    variables = os.environ | {"DSLAB_NO_TRACING": "1", "DSLAB_BUILDS": str(tmp_path / "builds")}
    said = subprocess.check_output([sys.executable, "-m", "dslab", "grade", tmp_path / "mine.ipynb", "--allow-reduced"],
                                   env=variables, text=True)
    assert "not run, because the program can't run in virtual time: tracing is disabled by DSLAB_NO_TRACING" in said
    assert ": error;" not in said and ": wrong;" not in said
