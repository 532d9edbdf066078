"""What a plain run of nbval says at its end. tests/student_day.py tries the installed copy of the plugin."""

import subprocess
import sys

import nbformat
import pytest

pytestmark = pytest.mark.slow


def test_only_the_courses_unanswered_checks_are_named(tmp_path):
    for name, metadata in ("my work", {"dslab": {"role": "check", "exercise": "votes"}}), ("foreign", {}):
        cell = nbformat.v4.new_code_cell("print('This exercise is not answered yet.')", metadata=metadata)
        nbformat.write(nbformat.v4.new_notebook(cells=[cell]), tmp_path / f"{name}.ipynb")
    plugins = ["--disable-plugin-autoload", "-p", "nbval.plugin", "-p", "dslab.commands.nbval_notice"]
    said = subprocess.check_output([sys.executable, "-m", "pytest", *plugins, "--nbval-lax", "--nbval-current-env"],
                                   cwd=tmp_path, text=True)
    assert "2 passed" in said and "not answered yet: votes." in said
    assert "-p dslab.grading.by_nbval 'my work.ipynb'\n" in said.replace('"', "'")
