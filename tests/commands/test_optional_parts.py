"""A hub's administrator can turn the manual's server off, and can leave chardet out."""

import os
import re
import shutil
import subprocess
import sys
import tomllib

import pytest

from dslab.commands import main
from dslab.common.decoding import decode
from tests.places import ROOT

IS_ENABLED = """
import sys
from jupyter_server.serverapp import ServerApp

server = ServerApp()
server.find_server_extensions()
print(server.jpserver_extensions[sys.argv[1]])
"""


@pytest.mark.slow
def test_the_hosting_pages_command_turns_the_manuals_server_off(tmp_path):
    """Jupyter reads the folder in alphabetical order, so a file of ours that it does not overwrite could win."""
    hosting = (ROOT / "dslab/docs/hosting.md").read_text("utf-8")
    extension = re.search(r"jupyter server extension disable ([\w.]+)", hosting)[1]
    metadata = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    # This folder stands for the environment's etc/jupyter, which the test must not change.
    for source, target in metadata["tool"]["hatch"]["build"]["targets"]["wheel"]["shared-data"].items():
        installed = tmp_path / target.removeprefix("etc/jupyter/")
        installed.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / source, installed)
    variables = os.environ | {"JUPYTER_CONFIG_DIR": str(tmp_path), "JUPYTER_PREFER_ENV_PATH": "0"}

    def python(*arguments):
        command = [sys.executable, *arguments]
        return subprocess.run(command, cwd=ROOT, env=variables, capture_output=True, text=True, check=True).stdout

    assert python("-c", IS_ENABLED, extension).split()[-1] == "True"
    python("-m", "jupyter_server", "extension", "disable", "--user", extension)
    assert python("-c", IS_ENABLED, extension).split()[-1] == "False"


@pytest.fixture
def without_chardet(monkeypatch):
    """An installed package without the `lab` extra, which has no `.venv` to turn to."""
    monkeypatch.setitem(sys.modules, "chardet", None)
    monkeypatch.setattr(main, "on_hub", lambda: False)
    monkeypatch.setattr(main, "inside", lambda environment: False)
    monkeypatch.setattr(main.Environment, "can_be_made", lambda environment: False)


@pytest.mark.parametrize("command", ["build", "exam", "gradebook", "release", "semester", "week"])
def test_a_lecturers_command_asks_for_chardet_before_it_begins(without_chardet, capsys, command):
    assert main.main([command]) == 1
    assert f"`{command}` needs chardet, which comes with dslab-courseware[lab]" in capsys.readouterr().err


def test_a_practice_exam_needs_no_chardet(without_chardet, tmp_path):
    assert main.main(["exam", "practice", "quorums", "--out", str(tmp_path / "practice.html")]) == 0


@pytest.mark.parametrize(("encoding", "status"), [("utf-8", 0), ("cp1252", 1)])
def test_a_command_for_students_asks_for_chardet_only_if_a_file_needs_it(
    without_chardet, monkeypatch, capsys, encoding, status
):
    def read_a_file(arguments):
        decode("Größe".encode(encoding))
        return 0

    monkeypatch.setattr("dslab.grading.cli.main", read_a_file)
    assert main.main(["grade", "mine.ipynb"]) == status
    advice = "not in UTF-8, `grade` needs chardet, which comes with dslab-courseware[lab]"
    assert (advice in capsys.readouterr().err) == bool(status)
