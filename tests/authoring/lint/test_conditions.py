"""The build finds the conditions that can never tick a step, and agrees with the browser's reader."""

import json
import subprocess

import pytest

from dslab.authoring.cli import main
from dslab.authoring.lint.conditions import slips_in
from tests.places import ROOT

NODES = ["n1", "n2", "c1"]
GOOD = [
    "did('crash', 'n1') then wait 300 then end",
    "had('request', 'x=1', 'c1' where to == 'n2' and state.log[0].from = 1)",
    "answered(where client == 'c1') && !violated()",
    "count(role == 'leader') ≥ 2 or n1.term > -1.5",
    "not 'n2' in side('n1') and time > 3 and c1.command != none",
    "did('drop' where type == 'Reply')",
]
UNREADABLE = [
    "did('restart', 'n2'",
    "did('restart', 'n2))",
    "dod('crash')",
    "n3.role == 'leader'",
    "role == 'leader'",
    "did('crash') than end",
    "did('crash') then ",
    "wait",
    "'n2' not in side('n1')",
    "1 < n1.term < 3",
    "n1.term + 1 > 2",
    "did(crash)",
]
NEVER_TRUE = ["did('crahs', 'n2')", "had('crash', 'n3')", "did('pause', 'N1')", "side('n7') == []"]
BROWSER = """
import { followStep } from "./dslab/widgets/static/lab/progress.js";
const [conditions, servers] = JSON.parse(process.argv[1]);
const reads = (text) => { try { return Boolean(followStep(text, { servers })); } catch { return false; } };
console.log(JSON.stringify(conditions.filter(reads)));
"""


def test_only_good_conditions_pass():
    assert [text for text in GOOD + UNREADABLE + NEVER_TRUE if not any(slips_in(text, NODES))] == GOOD


def test_the_browser_reads_the_same_conditions():
    command = ["node", "--input-type=module", "-e", BROWSER, json.dumps([GOOD + UNREADABLE, NODES])]
    assert json.loads(subprocess.check_output(command, cwd=ROOT)) == GOOD


def test_without_a_lab_any_node_passes():
    assert not any(slips_in("did('crash', 'n9') then n9.term > 1", []))


@pytest.mark.slow
def test_the_build_warns_and_the_check_refuses(tmp_path, capfd):
    """The nodes are those of the lab that the cell shows."""
    (tmp_path / "source").mkdir()
    (tmp_path / "source/01_lab.py").write_text(
        '# %% name="lab-setup"\nimport dslab\n\n'
        """# %% name="lab-play" tags=["play"] done=["did('crash', 'n3')", "did('crash', 'n4')", "did('crahs')"]\n"""
        "dslab.Lab(dslab.raft.cluster(3), until=100)\n"
    )
    for options, status in (([], 0), (["--check"], 1)):
        assert main(["--notebooks", str(tmp_path), *options]) == status
        node, verb = capfd.readouterr().err.splitlines()
        assert "step 2" in node and '"n4"' in node and "step 3" in verb and '"crash"' in verb
