"""The names that `Records` gives to the stored fields agree with those of `Trace.events` and `Trace.messages`."""

from __future__ import annotations

import pytest

from dslab import at
from dslab.protocols import raft
from dslab.sim import Trace, simulate
from dslab.sim.records import RawEvent, RawMessage, records_of


@pytest.fixture(scope="module", params=["simulated", "read from a file"])
def trace(request):
    schedule = [
        at(0, "link", source="n1", target="n2", duplicate=0.5, loss=0.2),
        at(0, "turn_traitor", node="n3", behaviour="corrupt", fields={"term": 7}),
    ]
    trace = simulate(raft.cluster(3), seed=1, schedule=schedule, until=1_000)
    assert any(message.forged for message in trace.messages) and any(message.copy_of for message in trace.messages)
    return trace if request.param == "simulated" else Trace.from_json(trace.to_json())


@pytest.mark.parametrize("field", RawEvent._fields)
def test_a_field_of_an_event_is_the_one_that_the_trace_shows(trace, field):
    records, expected = records_of(trace), [getattr(event, field) for event in trace.events]
    assert list(records.select_events(field)) == expected
    assert list(records.select_events(field, field, start=5)) == [(value, value) for value in expected[5:]]
    assert [getattr(records.event_at(number), field) for number in range(len(trace))] == expected
    assert list(records.select_patches(field)) == [(patch, expected[event]) for event, patch in records.patches.items()]


@pytest.mark.parametrize("field", [field for field in RawMessage._fields if field != "body"])
def test_a_field_of_a_message_is_the_one_that_the_trace_shows(trace, field):
    records, expected = records_of(trace), [getattr(message, field) for message in trace.messages]
    assert list(records.select_messages(field)) == expected
    assert list(records.select_messages(field, start=5)) == expected[5:]
    assert [getattr(records.message_at(number), field) for number in range(len(expected))] == expected


def test_a_body_is_the_message_or_else_its_type_and_fields(trace):
    for body, message in zip(records_of(trace).select_messages("body"), trace.messages, strict=True):
        assert type(body).__name__ == message.type if trace.source else body == (message.type, message.fields)


def test_events_at_the_very_time_do_not_count_as_earlier(trace):
    times = [event.time_us for event in trace.events]
    for time_us in (0, 1, times[20], times[20] + 1, times[-1] + 1):
        assert records_of(trace).count_events_before(time_us) == sum(time < time_us for time in times)
