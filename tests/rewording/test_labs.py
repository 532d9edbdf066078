"""A lab chooses its moments, counts its votes and ticks its steps in the same way if its sentences are reworded."""

import json
import subprocess
from pathlib import Path
from random import Random

import pytest

from dslab.view.keyframes import key_frames
from dslab.view.tallies import tallies_of
from tests.browser.course_labs import course_labs, uniquely_named_sources
from tests.faults.labs import cells, open_labs
from tests.faults.sweep import with_gestures
from tests.rewording.garbling import in_new_process
from tests.widgets.step_cases import CASES
from tests.widgets.test_lesson_steps import PLAYED_US, command, is_ticked

pytestmark = [pytest.mark.slow, pytest.mark.needs("node")]

EVERY_NTH_LAB = 8
EVERY_NTH_TASK = 24
# Whatever the sample, these have key moments: a printer, discarded entries, two leaders, and lookups.
WITH_KEY_MOMENTS = ("/rpc-predict", "/raft-predict-log", "/raft-predict-commit", "/fingers-break", "/churn-own")
TESTS = Path(__file__).parents[1]


def start_node(script):
    return subprocess.Popen(["node", TESTS / script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def ask(node, question):
    print(json.dumps(question), file=node.stdin, flush=True)
    return json.loads(node.stdout.readline())


def observe_run(lab, branch, node):
    run = lab._runs.of(branch)
    run.looked_at = True
    description, chunk = lab._runs.describe(branch, {})
    tallies = {
        event: [(tally.noun, tally.counted, tally.need, tally.status, len(tally.refusals)) for tally in changed]
        for event, changed in tallies_of(run.reading, run.quorums).items()
    }
    return {
        "key frames": key_frames(run.reading, run.survey, run.says),
        "main moments": ask(node, {"spec": lab.spec, "branch": description, "chunk": chunk.decode()}),
        "turning points": [(turn["event"], turn["major"]) for turn in description["story"]["turns"]],
        "tallies": tallies,
        "opening times": lab.spec["start_us"],
        "captioned events": list(run.says),
        "headlines": [headline for headline, _ in run.says.values()],
    }


def observe_runs():
    """Returns what each lab of the sample shows, as it opens and after random faults."""
    sample = [
        cell for place, cell in enumerate(cells()) if place % EVERY_NTH_LAB == 0 or cell.name.endswith(WITH_KEY_MOMENTS)
    ]
    runs = {}
    with start_node("rewording/lab_moments.js") as node:
        for cell in sample:
            for lab, _ in open_labs(cell)[:1]:
                faulty, _ = with_gestures(lab, Random(cell.name))
                runs[cell.name] = observe_run(lab, lab._tree[lab.branch], node)
                runs[f"{cell.name} with faults"] = observe_run(lab, faulty, node)
                lab.close()
    return runs


def observe_ticks():
    """Returns the microsecond at which each attempt at a step ticks, or None if it misses."""
    course_cells = (cell for source in uniquely_named_sources() for cell in source.cells)
    conditions = {cell.name: cell.keys.get("done") for cell in course_cells}
    ticks = []
    with start_node("widgets/judge_steps.js") as node:

        def judge(lab, condition):
            command(lab, "extend", until_us=PLAYED_US)
            chunks = {branch: chunk.decode() for branch, chunk in lab.chunks.items()}
            run = {"spec": lab.spec, "branches": lab.branches, "chunks": chunks, "id": lab.branch}
            ticks.append(ask(node, run | {"condition": condition}))
            return ticks[-1]

        for name, lab in course_labs(*list(CASES)[::EVERY_NTH_TASK]):
            for number, step in enumerate(CASES[name], 1):
                attempts = list(step.ticks) if step else []
                for attempt in attempts[:1] + attempts[-1:]:  # one that ticks, and one that misses
                    is_ticked(judge, name, lab, conditions[name][:number], attempt)
    return ticks


def observe():
    return {"runs": observe_runs(), "ticks": observe_ticks()}


@pytest.fixture(scope="module")
def usual(tmp_path_factory):
    return in_new_process(observe, tmp_path_factory.mktemp("usual"))


@pytest.fixture(scope="module")
def reworded(tmp_path_factory):
    return in_new_process(observe, tmp_path_factory.mktemp("reworded"), ["dslab.view.*"])


def by_run(observed, aspect):
    return {name: run[aspect] for name, run in observed["runs"].items()}


def test_the_headlines_are_really_reworded(usual, reworded):
    before = [headline for run in by_run(usual, "headlines").values() for headline in run]
    after = [headline for run in by_run(reworded, "headlines").values() for headline in run]
    unchanged = [old for old, new in zip(before, after, strict=True) if old == new]
    assert len(before) > 2000
    assert len(unchanged) < len(before) / 50


@pytest.mark.parametrize(
    "aspect", ["key frames", "main moments", "turning points", "tallies", "opening times", "captioned events"]
)
def test_rewording_changes_no_choice(usual, reworded, aspect):
    expected = by_run(usual, aspect)
    assert sum(map(bool, expected.values())) >= 10
    assert by_run(reworded, aspect) == expected


def test_rewording_changes_no_tick(usual, reworded):
    assert None in usual["ticks"]
    assert sum(tick is not None for tick in usual["ticks"]) >= 10
    assert reworded["ticks"] == usual["ticks"]
