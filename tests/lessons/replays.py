"""Reads what the lab of a real run tells. tests/inputs/recordings has saved runs, most from an earlier release."""

import json
from pathlib import Path

from dslab import Trace, check_trace, show_recording
from dslab.lessons import kafka

FOLDERS = Path(kafka.__file__).with_name("recorded"), Path(__file__).parents[1] / "inputs" / "recordings"
FILES = {file.stem: file for folder in FOLDERS for file in sorted(folder.glob("*.json"))}


def recording(name, events=None):
    """The trace in a file, or its first events."""
    data = json.loads(FILES[name].read_text("utf-8"))
    data = data.get("trace", data)
    if events:
        del data["event_list"][events:]
        data["until_us"] = data["event_list"][-1][0]
    return Trace.from_json(json.dumps(data))


def said(lab):
    return list(lab._run(None).says.values())


def headlines(lab):
    return [headline for headline, _ in said(lab)]


def situations(lab):
    return [text for _, text in lab.branches[0]["story"]["situations"]]


def broken(lab):
    """The headline at which each broken property breaks."""
    assert {verdict.status for verdict in lab.verdicts()} <= {"held", "violated"}
    says = lab._run(None).says
    return {verdict.title: says[verdict.event][0] for verdict in lab.verdicts() if verdict.status == "violated"}


def broken_by_judge(twin, comparison):
    """What is broken according to the model's lab, the two columns of the table, and the lab of the saved real run."""
    reopened = show_recording(Trace.from_json(comparison.trace.to_json()))
    return {
        "model": {verdict.title for verdict in check_trace(twin.model) if verdict.status == "violated"},
        "table, model": {row for row, answer in comparison.model.items() if answer == "broken"},
        "table, real": {row for row, answer in comparison.real.items() if answer == "broken"},
        "real": set(broken(reopened)),
    }


def faults(trace):
    """Whom each fault of a run hits."""
    kinds = ("crash", "restart", "pause", "resume")
    return [(event.kind, event.node) for event in trace.events if event.kind in kinds] + [
        ("cut", min(map(sorted, event.detail["groups"]), key=len))
        for event in trace.events
        if event.kind == "partition"
    ]


def last_state(lab, headline=None):
    """The nodes at the last sentence, or at the last one with this headline."""
    run = lab._run(None)
    return run.trace.state_at(max(event for event, told in run.says.items() if headline in (None, told[0])))


def sent_to_page(lab):
    return lab.chunks["A"].decode() + json.dumps(lab.branches)
