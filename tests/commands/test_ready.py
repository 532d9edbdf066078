"""The one line that tells people without the set-up command where they stand."""

from types import SimpleNamespace

import pytest

from dslab import ready
from dslab.commands import ready as module
from dslab.common import notebook_host as host


def test_says_that_all_is_here(capsys):
    """In this environment it is."""
    ready()
    assert capsys.readouterr().out == "Ready: this Python has everything that the notebooks need.\n"


def test_names_what_is_missing_and_what_to_do(capsys, monkeypatch):
    """One sentence of each."""
    monkeypatch.setattr(module, "NEEDED", ("no_such_package", "sys"))
    ready()
    said = capsys.readouterr().out
    assert said.startswith("Missing: no_such_package. ") and " -m dslab lab`" in said


def test_is_not_ready_for_newer_notebooks(tmp_path, capsys, monkeypatch):
    (tmp_path / "notebooks").mkdir()
    (tmp_path / module.VERSION).write_text("2999.1")
    monkeypatch.chdir(tmp_path)
    ready()
    (said,) = capsys.readouterr().out.splitlines()
    assert said.startswith("These notebooks need dslab 2999.1")


@pytest.mark.parametrize(
    ("metadata", "name"),
    [
        ({"cellId": "start-ready", "dslab_extension": True}, "JupyterLab with"),
        ({"cellId": "start-ready", "dslab": {"role": "demo"}}, "without the course extension"),
        ({"cellId": "vscode-notebook-cell:/00.ipynb#W1"}, "VS Code"),
        ({"colab": {"cell_id": "a"}}, "Colab"),
    ],
)
def test_names_the_host_to_a_person_only(metadata, name, capsys, monkeypatch):
    monkeypatch.setenv("VSCODE_PID", "1")
    monkeypatch.setenv("TERM_PROGRAM", "vscode")
    request = {"metadata": metadata, "content": {"allow_stdin": True}}
    monkeypatch.setattr(host, "_shell", lambda: SimpleNamespace(parent_header=request))
    ready()
    said = capsys.readouterr().out
    assert name in said
    assert ("toolbar" in said) == ("dslab_extension" in metadata) != ("dslab.restore(" in said)
    request["content"]["allow_stdin"] = False
    ready()
    assert capsys.readouterr().out == "Ready: this Python has everything that the notebooks need.\n"
