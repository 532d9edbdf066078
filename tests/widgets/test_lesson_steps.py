"""The steps of the lessons tick only for a reader who does what they say, and no gesture loses a cell's scenario."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from dslab import Lab, raft
from dslab.authoring.lint.conditions import slips_in
from tests.browser.course_labs import course_labs, edited_lab, uniquely_named_sources
from tests.browser.step_gestures import GESTURES, require_gestures
from tests.widgets.attempts import LEAVES_EARLY, PLAY
from tests.widgets.step_cases import CASES

Judge = Callable[[Lab, str], int | None]
PLAYED_US = 10_000_000


def command(lab: Lab, do: str, **more: Any) -> None:
    replies = []
    lab.send = replies.append
    lab._receive(lab, {"id": 1, "do": do, "branch": lab.branch, **more}, [])
    assert replies[-1]["ok"], replies


def arguments_of(lab: Lab, us: int, verb: str, words: list[str]) -> dict[str, Any]:
    match verb, words:
        case "drop" | "delay" | "deliver", [source, target, *by]:
            sent = [m for m in lab.trace().messages if m.sent_us <= us and (m.source, m.target) == (source, target)]
            return {"message": sent[-1].id} | ({"by": int(by[0])} if by else {})
        case "skew", [node, offset]:
            return {"node": node, "offset": int(offset)}
        case "partition", side:
            others = [server for server in lab.spec["servers"] if server not in (*side, "file")]  # it reaches all
            return {"groups": [others, side]}
        case "request", [*text, client, server]:
            return {"command": " ".join(text), "client": client, "to": server}
    return {"node": words[0]} if words else {}


def click(lab: Lab, gesture: str, **named_us: int) -> None:
    when, verb, *words = gesture.split()
    us = named_us[when] if when.isalpha() else 1000 * int(when)
    command(lab, "act", verb=verb, args=arguments_of(lab, us, verb, words), at_us=us, seen_us=us)


@pytest.fixture(scope="module")
def conditions() -> dict[str, list[str]]:
    cells = (cell for source in uniquely_named_sources() for cell in source.cells)
    return {cell.name: cell.keys["done"] for cell in cells if "done" in cell.keys}


@pytest.fixture(scope="module")
def labs() -> dict[str, Lab]:
    return dict(course_labs(*CASES))


@pytest.fixture(scope="module")
def judge() -> Iterator[Judge]:
    """Plays a lab on, and asks its own JavaScript at which microsecond a condition ticks."""
    script = Path(__file__).with_name("judge_steps.js")
    with subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as node:
        def ticks_at(lab: Lab, condition: str) -> int | None:
            command(lab, "extend", until_us=PLAYED_US)
            run = {"spec": lab.spec, "branches": lab.branches, "id": lab.branch, "condition": condition,
                   "chunks": {branch: chunk.decode() for branch, chunk in lab.chunks.items()}}
            print(json.dumps(run), file=node.stdin, flush=True)
            return json.loads(node.stdout.readline())

        yield ticks_at


def is_ticked(judge: Judge, name: str, lab: Lab, conditions: list[str], attempt: str) -> bool:
    """Whether the attempt ticks the last of the conditions."""
    gestures = [] if attempt in (PLAY, LEAVES_EARLY) else re.split(r", (?!\w+=)", attempt)
    if " => " in attempt:
        lab = edited_lab(name, *gestures.pop(0).split(" => "))
    if lab.spec["predict"]:
        lab.prediction = {"choice": lab._predict.right, "confidence": 1}
    command(lab, "start_over")
    start = lab.spec["start_us"]
    times = [event.time_us for event in lab.trace().events]
    named_us = {"start": start}
    for gesture in gestures:
        if gesture.startswith("stop "):
            named_us["stop"] = judge(lab, conditions[-2])
        click(lab, gesture, **named_us)
    us = judge(lab, conditions[-1])
    if us is None:
        return False
    assert gestures or us > start, "the lab opens with this step done"
    return attempt != LEAVES_EARLY or us < times[-1]


def test_every_step_has_a_case(conditions: dict[str, list[str]]) -> None:
    """A new condition needs its attempts in step_cases.py."""
    tested = {name: list(map(bool, steps)) for name, steps in CASES.items()}
    assert tested == {name: list(map(bool, steps)) for name, steps in conditions.items()}


@pytest.mark.slow
def test_the_build_accepts_every_condition(conditions: dict[str, list[str]], labs: dict[str, Lab]) -> None:
    for name, lab in labs.items():
        nodes = [*lab.spec["servers"], *lab.spec["clients"]]
        assert [slip for condition in conditions[name] for slip in slips_in(condition, nodes)] == [], name


def test_every_step_has_gestures(conditions: dict[str, list[str]]) -> None:
    for name, steps in conditions.items():
        require_gestures(name, steps)
    assert set(GESTURES) == set(conditions)


@pytest.mark.slow
@pytest.mark.needs("node")
@pytest.mark.parametrize("name", CASES)
def test_a_step_ticks_for_what_it_asks_and_for_no_near_miss(
        name: str, labs: dict[str, Lab], conditions: dict[str, list[str]], judge: Judge) -> None:
    """Only playing is a miss too, unless the step asks for no more."""
    wrong = [f"step {number} {'must' if ticks else 'must not'} tick for {attempt!r}"
             for number, step in enumerate(CASES[name], 1) if step
             for attempt, ticks in ({PLAY: False} | step.ticks).items()
             if is_ticked(judge, name, labs[name], conditions[name][:number], attempt) != ticks]
    assert not wrong, "\n".join(wrong)


def cell_with_methods() -> Lab:
    lab = Lab(raft.cluster(3), until=700, start=50)
    lab.crash("n3", at=400)
    lab.request("x=1", at=500)
    return lab


def test_a_gesture_keeps_what_the_cell_did_but_not_a_later_gesture() -> None:
    lab = cell_with_methods()
    click(lab, "600 pause n1")
    command(lab, "move", times_us={"0": 450_000})
    click(lab, "100 pause n2")
    assert [(a["at"], a["do"]) for a in lab.schedule()] == [(100, "pause"), (450, "crash"), (500, "request")]


def test_start_over_gives_the_cells_lab_and_can_be_undone() -> None:
    lab = cell_with_methods()
    for gesture in ("600 pause n1", "200 pause n2", "100 crash n2"):
        click(lab, gesture)
    lab.pin("C")
    pinned = lab.digest("C")
    command(lab, "start_over")
    assert (lab.branch, lab.cursor["time_us"], lab.digest()) == ("A", 50_000, cell_with_methods().digest())
    assert [branch["id"] for branch in lab.branches] == ["A", "C"] and lab.digest("C") == pinned
    lab.undo()
    assert len(lab.branches) == 3 and len(lab.schedule("A")) == 3
