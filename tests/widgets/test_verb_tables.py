"""What Python and the browser know about verbs comes from VERB_TABLE."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import get_args

import pytest

from dslab import Lab, at, simulate
from dslab.check.assumptions import PLANNED
from dslab.protocols import raft
from dslab.sim import assumptions
from dslab.sim.plans import PLANS
from dslab.sim.verbs import NODE_VERBS, VERB_TABLE, AssumptionName, Shown
from dslab.view.lanes.phrases import node_fault
from dslab.view.narrate import narrate
from dslab.view.scene import read

STATIC = Path(__file__).parents[2] / "dslab/widgets/static"
SCRIPT = f"""
import {{ pastMessageEntries, takeAwayEntry }} from {json.dumps((STATIC / "lab/pastverbs.js").as_uri())};
import {{ assembleTrace, decodeChunk }} from {json.dumps((STATIC / "shared/trace.js").as_uri())};
import {{ readFileSync }} from "node:fs";
const {{ spec, branch, chunks, crash }} = JSON.parse(readFileSync(0, "utf8"));
const decoded = Object.fromEntries(Object.entries(chunks).map(([id, text]) => [id, decodeChunk(text)]));
const trace = assembleTrace([branch], decoded, branch.id, spec);
const ctx = {{ spec, store: {{ trace, branch }}, editReason: () => null }};
const entries = Array.from({{ length: trace.messages.count }}, (_, k) => pastMessageEntries(ctx, k)).flat();
const offered = [...entries, takeAwayEntry(ctx, crash)].filter(({{ icon, why }}) => icon === "undo" && !why);
console.log(JSON.stringify(offered.map(({{ name }}) => name)));
"""


def test_every_waiting_verb_is_in_the_derived_tables() -> None:
    waits = {name: verb.waits for name, verb in VERB_TABLE.items() if verb.waits}
    in_spec = Lab(raft.cluster(3), until=1).spec["verb_table"]
    assert waits == PLANNED == {name: verb["waits"] for name, verb in in_spec.items() if verb["waits"]}
    assert set(PLANS) == {name for name in waits if "rank" in VERB_TABLE[name].arguments}


@pytest.mark.needs("node")
@pytest.mark.parametrize("case", ["current spec", "old spec", "new verbs"])
def test_menus_take_back_waiting_verbs(case: str) -> None:
    """An old spec lacks `waits`, and renamed verbs stand for new ones that no JavaScript file mentions."""
    schedule = [
        {"at": 0, "do": "drop_next", "source": "n1", "target": "n2"},
        {"at": 0, "do": "delay_next", "source": "n2", "target": "n3", "latency": 30},
        {"at": 0, "do": "duplicate_next", "source": "n3", "target": "n1"},
        {"at": 0, "do": "crash_after", "node": "n1", "messages": 4},
        *({"at": 10, "do": "timeout", "node": node} for node in ("n1", "n2", "n3")),
    ]
    lab = Lab(raft.cluster(3), seed=1, schedule=schedule, until=500)
    spec, branch = json.loads(json.dumps([lab.spec, lab.branches[0]]))
    if case == "old spec":
        for verb in spec["verb_table"].values():
            del verb["waits"]
    elif case == "new verbs":
        for action in branch["actions"]:
            name, action["do"] = action["do"], f"new_{action['do']}"
            spec["verb_table"][action["do"]] = spec["verb_table"][name]
        spec["verbs"] = [action["do"] for action in branch["actions"]]
    given = {
        "spec": spec,
        "branch": branch,
        "chunks": {name: chunk.decode() for name, chunk in lab.chunks.items()},
        "crash": [event.kind for event in lab.trace().events].index("crash"),
    }
    printed = subprocess.check_output(["node", "--input-type=module", "-e", SCRIPT], input=json.dumps(given), text=True)
    assert set(json.loads(printed)) == {"Let it arrive", "On time", "Only once", "Take away"}


@pytest.mark.needs("node")
def test_the_browser_words_a_new_fault_from_the_table() -> None:
    spec = {"verb_table": {"wobble": Lab(raft.cluster(3), until=1).spec["verb_table"]["skew"]}}
    script = f"""
        import {{ eventWords }} from {json.dumps((STATIC / "panels/events.js").as_uri())};
        const trace = {{ spec: {json.dumps(spec)}, says: () => null, message: () => null, kind: () => "wobble",
          node: () => "n2", detail: () => ({{ offset: 5, rate: 2 }}) }};
        console.log(eventWords(trace, 0));
    """
    printed = subprocess.check_output(["node", "--input-type=module", "-e", script], text=True)
    assert printed.strip() == "n2's clock is off by 5 ms and runs at 2 times the true speed"


def test_a_fault_without_words_for_the_views_gets_its_own_sentences(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(NODE_VERBS, "pause", VERB_TABLE["pause"]._replace(shown=Shown()))
    reading = read(simulate(raft.cluster(3), seed=1, schedule=[at(10, "pause", node="n2")], until=20))
    [event] = [event for event in reading.events if event.kind == "pause"]
    assert narrate(reading)[event.id] == ("n2 is paused", "")
    assert node_fault(event) == ("is paused", "was paused", "n2 is paused")


def test_every_assumption_that_a_verb_can_name_exists_and_is_broken_by_one() -> None:
    assert all(getattr(assumptions, name).verbs for name in get_args(AssumptionName))


def test_a_verb_can_name_every_assumption() -> None:
    defined = {name for name, value in vars(assumptions).items() if isinstance(value, assumptions.Assumption)}
    assert defined == set(get_args(AssumptionName))
