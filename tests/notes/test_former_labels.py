"""Every label that a release has had still opens its run. released_runs.json was written by that release.

PBFT's runs with a view change were recorded again, because the repairs of R11, R14 and R17 change their traces.
"""

import hashlib
import importlib
import json
from pathlib import Path

import pytest

from dslab import Lab, show_without
from dslab.sim.proof import Proof

RELEASED = json.loads(Path(__file__).with_name("released_runs.json").read_text("utf-8"))
RELEASED_HEADINGS = {"sent per second": "sent a second", "of which timed out": "of these timed out"}


def fingerprint(run):
    """Of the trace of a lab, or of the numbers in a chart under the headings that the release used."""
    if isinstance(run, Lab):
        return run.digest()[:12]
    text = json.dumps(run.chart.get("table") or run.chart["servers"])
    for present, released in RELEASED_HEADINGS.items():
        text = text.replace(present, released)
    return hashlib.sha256(text.encode()).hexdigest()[:12]


@pytest.mark.slow
@pytest.mark.parametrize("keep", [False, True])
@pytest.mark.parametrize("module", RELEASED)
def test_a_released_label_opens_its_run(module, keep, capsys):
    proof = importlib.import_module(module).PROOF
    assert not set(proof.formerly) & set(proof.without)
    assert all(proof.without[former] is proof.without[present] for former, present in proof.formerly.items())
    opened = {label: fingerprint(show_without(proof, label, keep=keep)) for label in RELEASED[module]}
    assert opened == {label: prints[keep] for label, prints in RELEASED[module].items()}
    printed = capsys.readouterr().out
    assert all(f"{former} is now {present}.\n" in printed for former, present in proof.formerly.items())


@pytest.mark.parametrize("label", ["A1", "R1"])
def test_a_plan_may_replace_a_run_by_either_label(label):
    proof = Proof(None, {}, {"R1": "the lesson's"}, formerly={"A1": "R1"})
    proof.without[label] = "the plan's"
    assert dict(proof.without) == {"R1": "the plan's"}
