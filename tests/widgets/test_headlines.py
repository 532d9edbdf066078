"""In every lab of the course, a headline and the line under it come from one event or one situation."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from typing import IO, cast

import pytest

import dslab
from dslab import Lab, show_without
from dslab.sim.proof import Without
from dslab.widgets.live import LiveLab
from tests.browser.course_labs import course_labs, uniquely_named_sources
from tests.widgets.step_cases import CASES
from tests.widgets.test_lesson_steps import PLAYED_US, command, is_ticked

pytestmark = [pytest.mark.slow, pytest.mark.needs("node")]

PACKAGE = Path(dslab.__file__).parent


class Census:
    """Hands runs to headline_census.js, and collects what it finds."""

    def __init__(self, questions: IO[str], answers: IO[str]) -> None:
        self._questions, self._answers = questions, answers
        self.name = ""
        self.moments = 0
        self.faults: list[str] = []

    def read(self, lab: Lab, condition: str = "") -> int | None:
        """Reads the story of a lab's open branch. Returns the microsecond at which the condition ticks."""
        if condition:
            command(lab, "extend", until_us=PLAYED_US)
        chunks = {branch: chunk.decode() for branch, chunk in lab.chunks.items()}
        run = {"spec": lab.spec, "branches": lab.branches, "chunks": chunks, "id": lab.branch, "condition": condition}
        print(json.dumps(run), file=self._questions, flush=True)
        found = json.loads(self._answers.readline())
        self.moments += found["moments"]
        self.faults += [f"{self.name}: {fault}" for fault in found["faults"]]
        return cast("int | None", found["us"])


@pytest.fixture
def census() -> Iterator[Census]:
    script = Path(__file__).with_name("headline_census.js")
    with subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8") as node:
        assert node.stdin
        assert node.stdout
        yield Census(node.stdin, node.stdout)


def test_every_lab_prediction_and_step_tells_one_thing_at_a_time(census: Census) -> None:
    cells = (cell for source in uniquely_named_sources() for cell in source.cells)
    conditions = {cell.name: cell.keys.get("done") for cell in cells}
    for name, lab in course_labs():
        if isinstance(lab, LiveLab):
            continue
        census.name = name
        if lab.spec["predict"]:
            lab.prediction = {"choice": lab._predict.right, "confidence": 1}
        census.read(lab)
        for number, step in enumerate(CASES.get(name, ()), 1):
            if step:
                census.name = f"{name}, step {number}"
                is_ticked(census.read, name, lab, conditions[name][:number], next(iter(step.ticks)))
        lab.close()
    assert census.moments > 1000
    assert not census.faults, "\n".join(census.faults)


def test_every_switch_of_a_proof_tells_one_thing_at_a_time(census: Census) -> None:
    for file in sorted(PACKAGE.rglob("*theory.py")):
        module = ".".join(file.relative_to(PACKAGE.parent).with_suffix("").parts)
        proof = getattr(import_module(module), "PROOF", None)
        labels = [label for label, run in proof.without.items() if isinstance(run, Without)] if proof else []
        for label in labels:
            for keep in False, True:
                census.name = f"{module} {'with' if keep else 'without'} {label}"
                lab = show_without(proof, label, keep=keep)
                census.read(lab)
                lab.close()
    assert census.moments > 1000
    assert not census.faults, "\n".join(census.faults)
