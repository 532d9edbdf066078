"""Draws the edits that a student might make on a lab's lanes, and sends them as the page does."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab import Lab

SHOWN_US = 1_500_000  # after the lab's start; later messages are far down the sheet
LANE_VERBS = (["crash"], ["pause"], ["crash", "restart"])


def send(lab: Lab, do: str, **command: Any) -> dict[str, Any]:
    """Sends a command about the current branch, and returns the reply."""
    replies: list[dict[str, Any]] = []
    lab.send = replies.append
    try:
        lab._receive(lab, {"id": 1, "do": do, "branch": lab.branch, **command}, [])
    finally:
        del lab.send
    [reply] = replies
    return reply


def draw_edit(lab: Lab, random: Random) -> dict[str, Any] | None:
    """Returns one edit that the lab allows, or None if there is none."""
    verbs, trace, end_us = set(lab.spec["verbs"]), lab._run(None).trace, lab.spec["start_us"] + SHOWN_US
    offers = []
    if messages := [record for record in trace.messages if record.sent_us <= end_us]:
        offers += _offers_of_arrow(random.choice(messages), verbs, random)
    moment = random.choice([event for event in trace.events if event.time_us <= end_us])
    node, on_lane = random.choice(trace.servers), random.choice(LANE_VERBS)
    if verbs >= set(on_lane) and (lab.spec["reboots"] or "restart" not in on_lane):
        offers.append({"add": [[verb, {"node": node}] for verb in on_lane], "us": moment.time_us + 500})
    faults = [(place, action) for place, action in enumerate(lab.schedule()) if action["do"] in verbs - {"request"}]
    if faults:
        place, fault = random.choice(faults)
        offers.append({"on_time": fault["message"]} if fault["do"] in ("drop", "delay") else {"remove": [place]})
    return random.choice(offers) if offers else None


def _offers_of_arrow(record: Any, verbs: set[str], random: Random) -> list[dict[str, Any]]:
    offers = [
        {"add": [[verb, {"message": record.id}]], "us": record.sent_us}
        for verb in ("drop", "duplicate")
        if verb in verbs
    ]
    if verbs >= {"delay", "deliver"}:
        later = record.due_us + random.choice([500, 15_000, 120_000, 700_000])
        offers += [{"arrive": record.id, "us": us} for us in (later, later, (record.sent_us + record.due_us) // 2)]
    return offers


def with_edits(lab: Lab, random: Random) -> tuple[Any, list[dict[str, Any]]]:
    """Returns the lab's branch after one to three edits, and what they have added. The lab stays as it was."""
    saved, branch, before = lab._tree.save(), lab.branch, lab.schedule()
    for _ in range(random.randint(1, 3)):
        if edit := draw_edit(lab, random):
            send(lab, "edit", **edit)
    edited = lab._tree[lab.branch]
    lab._tree.restore(saved)
    lab._publish(branch, lab.spec["start_us"])
    return edited, [action for action in edited.actions if action not in before]
