"""Infers a program's timers, which no trace shows, from the messages that it sends by itself."""

from __future__ import annotations

from dslab.sim import Trace
from dslab.sim.records import Records, records_of

SYNC_US = 3_000  # a few syncs of up to 1 ms each


def trigger_of(records: Records, event: int) -> int:
    """Returns the delivery whose handling a wake-up continues after a sync, or else the event itself."""
    wake_up = records.event_at(event)
    for earlier in range(event, -1, -1):
        found = records.event_at(earlier)
        if wake_up.time_us - found.time_us > SYNC_US:
            break
        if (found.kind, found.node) == ("deliver", wake_up.node):
            return earlier
    return event


def periods(trace: Trace) -> dict[str, float]:
    """Returns, for each type of message that servers send unasked, the ms between two that are seldom exceeded."""
    latest: dict[tuple[str, str], int] = {}
    gaps: dict[str, list[int]] = {}
    records = records_of(trace)
    for message in trace.messages:
        if message.sent_event is None:
            continue
        kind = records.event_at(trigger_of(records, message.sent_event)).kind
        gap = message.sent_us - latest.get((message.source, message.type), 0)
        latest[message.source, message.type] = message.sent_us
        if kind == "timer" and message.source in trace.servers and gap > SYNC_US:
            gaps.setdefault(message.type, []).append(gap)
    return {name: round(sorted(found)[len(found) * 9 // 10] / 1000) for name, found in gaps.items()}
