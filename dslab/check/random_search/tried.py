"""Tells which kinds of action have had an effect in a run. A fault of the network counts only if it met a message."""

from __future__ import annotations

from collections.abc import Iterator

from dslab.check.liveness.end_of_faults import _link_arguments
from dslab.check.shrink import has_reboot
from dslab.sim import System, Trace
from dslab.sim.network import latency_range_us
from dslab.sim.records import records_of
from dslab.sim.topology import covers


def kinds_tried(system: System, trace: Trace) -> set[str]:
    """Returns the kinds of a search that took effect, among the names of other events."""
    happened, drops = set(), set()
    for kind, detail in records_of(trace).select_events("kind", "detail"):
        if isinstance(detail, dict) and "ignored" in detail:
            continue
        if kind == "drop":
            drops.add(detail)
        else:
            happened.add(kind)
    if "cut" not in drops:
        happened -= {"partition", "cut", "heal"}
    if drops & {"loss", "action"}:
        happened.add("loss")
    if any(copy_of is not None for copy_of in records_of(trace).select_messages("copy_of")):
        happened.add("duplicate")
    if any(_slowed(system, trace)):
        happened.add("slow")
    if has_reboot(sorted(trace.schedule, key=lambda action: action["at"])):
        happened.add("reboot")
    return happened


def _slowed(system: System, trace: Trace) -> Iterator[bool]:
    """Yields for each message whether it took longer than usual on a link whose latency the schedule changes."""
    links = {(act["source"], act["target"]) for act in trace.schedule if act["do"] == "link" and "latency" in act}
    usual_us = sum(latency_range_us(_link_arguments(system.network)["latency"], "latency"))
    messages = records_of(trace).select_messages("source", "target", "sent_us", "due_us")
    for source, target, sent_us, due_us in messages if links else ():
        yield due_us - sent_us > usual_us and any(covers(ends, source, target) for ends in links)
