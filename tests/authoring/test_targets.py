"""The build reads a step's targets into its notebook, and says what is wrong with those that it cannot use."""

import nbformat
import pytest

from dslab.authoring.cli import main
from dslab.authoring.lint.rules import check_header
from dslab.authoring.targets import read_targets


def test_each_form_is_read_into_its_fields():
    step = "*Cut 6 links*; n1; p1>a2:Accept below promised 1.p2 at a2; n1>c1; n1's lane above timer: print"
    assert read_targets(step) == [
        {"button": "Cut 6 links"},
        {"node": "n1"},
        {"from": "p1", "to": "a2", "label": "Accept", "side": "below", "near": "promised 1.p2", "at": "a2"},
        {"from": "n1", "to": "c1"},
        {"lane": "n1", "side": "above", "near": "timer: print"},
    ]
    assert read_targets("") == []


@pytest.mark.parametrize(
    ("targets", "words"),
    [
        ("n1", "one text of targets per step"),
        ([["n1"], ""], "one text of targets per step"),
        (["n1"], "1 in `targets` but 2 in `done`"),
        (["", "n1; Start over"], 'in step 2 of "lab", "Start over" is not a target'),
        (["n1>n2 under timer", ""], '"n1>n2 under timer" is not a target'),
        (["n1's lane", ""], "is not a target"),
    ],
)
def test_a_wrong_key_is_explained(targets, words):
    assert words in check_header("code", {"name": "lab", "done": ["end", ""], "targets": targets})


@pytest.mark.slow
def test_the_build_stores_targets_and_names_an_unknown_node(tmp_path, capfd):
    (tmp_path / "source").mkdir()
    (tmp_path / "source/01_lab.py").write_text(
        '# %% name="lab-setup"\nimport dslab\n\n'
        '# %% name="lab-play" tags=["play"] done=["end", ""] targets=["n3", "n1>n4"]\n'
        "dslab.Lab(dslab.raft.cluster(3), until=100)\n"
    )
    assert main(["--notebooks", str(tmp_path)]) == 0
    [warning] = capfd.readouterr().err.splitlines()
    assert "step 2" in warning and 'no node "n4"' in warning
    [cell] = [cell for cell in nbformat.read(tmp_path / "01-lab.ipynb", 4).cells if cell.id == "lab-play"]
    assert cell.metadata.dslab.targets == [[{"node": "n3"}], [{"from": "n1", "to": "n4"}]]
