"""Actions that wait for a message: they meet the right one and leave all others as they were."""

import pytest

from dslab.sim import Network, Node, ScheduleError, System, Trace, message, simulate
from dslab.sim.case import at
from dslab.sim.simulation import Simulation
from dslab.view import narrate, read


@message
class Count:
    number: int


class Counter(Node):
    """Sends a number to all others when it starts, and then every 20 ms."""

    def on_start(self):
        self.number, self.got = 0, []
        self.on_count_timeout()

    def on_count_timeout(self):
        self.broadcast(Count(self.number))
        self.number += 1
        self.set_timer("count", after=20)

    def on_count(self, sender, m):
        self.got.append([sender, m.number])


LINK = {"source": "n3", "target": "n2"}


def run(*schedule, **network):
    return simulate(System(Counter, 4, network=Network(**network)), seed=1, schedule=schedule, until=99)


def changed(*schedule):
    """The messages that fare otherwise than without the schedule."""
    pairs = zip(run().messages, run(*schedule).messages, strict=True)
    return [(m.source, m.target, m.fields["number"], m.end_us - m.sent_us if m.fate == "delivered" else m.fate)
            for usual, m in pairs if (usual.fate, usual.end_us) != (m.fate, m.end_us)]


@pytest.mark.parametrize(("ms", "number"), [(0, 0), (1, 1), (20, 1), (20.001, 2)])
def test_only_the_next_message_is_lost_or_late(ms, number):
    assert changed(at(ms, "drop_next", **LINK)) == [("n3", "n2", number, "dropped")]
    assert changed(at(ms, "delay_next", **LINK, latency=40)) == [("n3", "n2", number, 40_000)]


def test_two_actions_take_two_messages_and_outlast_other_changes_of_the_network():
    assert changed(at(1, "delay_next", **LINK, latency=0), at(1, "drop_next", **LINK), at(2, "heal")) == [
        ("n3", "n2", 1, 0), ("n3", "n2", 2, "dropped")]


def test_a_link_that_keeps_the_order_still_does():
    trace = run(at(0, "delay_next", **LINK, latency=50), fifo=True)
    assert [n for sender, n in trace.state_at(len(trace) - 1)["n2"]["got"] if sender == "n3"] == [0, 1, 2, 3, 4]


@pytest.mark.parametrize("messages", range(8))
def test_a_planned_crash_lets_so_many_messages_leave(messages):
    trace = run(at(0, "crash_after", node="n1", messages=messages))
    assert [m.fate for m in trace.messages if m.source == "n1"] == ["delivered"] * messages
    assert [e.time_us for e in trace.events if e.kind == "crash"] == [max(0, messages - 1) // 3 * 20_000]
    assert [e.kind for e in trace.events[:4]] == ["start"] * 4


def test_nothing_is_handled_between_the_last_send_and_the_crash_and_a_restart_ends_the_plan():
    trace = run(at(20, "crash_after", node="n1", messages=1), at(90, "restart", node="n1"), latency=20)
    assert [e.kind for e in trace.events if e.node == "n1" and e.time_us == 20_000] == ["timer", "crash", *["drop"] * 3]
    assert sum(m.sent_us == 90_000 for m in trace.messages) == 3


def test_such_a_run_is_told_stored_and_the_same_without_a_trace():
    schedule = [at(0, "delay_next", **LINK, latency=40), at(5, "crash_after", node="n1", messages=1)]
    trace = run(*schedule)
    told = dict(narrate(read(Trace.from_json(trace.to_json()))).values())
    assert told["n1 crashes while sending"] == "Its messages to n3 and n4 are never sent."
    assert "n3's message to n2 takes 40 ms" in told
    unrecorded = Simulation(System(Counter, 4), 1, schedule, record=False).run(99)
    assert unrecorded.nodes["n2"].got == trace.state_at(len(trace) - 1)["n2"]["got"]


@pytest.mark.parametrize("messages", [-1, 1.5, True, "2"])
def test_messages_are_counted_in_whole_numbers(messages):
    with pytest.raises(ScheduleError, match="a whole number, 0 or more"):
        run(at(0, "crash_after", node="n1", messages=messages))


@message
class Noise:
    pass


class Noisy(Counter):
    """Sends a `Noise` before each number."""

    def on_count_timeout(self):
        self.broadcast(Noise())
        super().on_count_timeout()

    def on_noise(self, sender, m):
        pass


def noisy(*schedule, **network):
    return simulate(System(Noisy, 4, network=Network(latency=10, **network)), seed=1, schedule=schedule, until=99)


def arrivals(trace):
    """When n2 gets which number from n3."""
    on_link = [m for m in trace.messages if (m.source, m.target, m.type, m.fate) == ("n3", "n2", "Count", "delivered")]
    return sorted((m.end_us // 1000, m.fields["number"]) for m in on_link)


COUNT = {**LINK, "type": "Count"}
USUAL = [(10, 0), (30, 1), (50, 2), (70, 3), (90, 4)]


@pytest.mark.parametrize(("schedule", "gone", "new"), [
    ([at(0, "drop_next", **COUNT)], [0], []),
    ([at(1, "drop_next", **COUNT, rank=2)], [2], []),
    ([at(0, "drop_next", **LINK, rank=4)], [1], []),
    ([at(0, "drop_next", **COUNT)] * 2, [0, 1], []),
    ([at(0, "drop_next", **COUNT, rank=3), at(0, "drop_next", **COUNT, rank=2)], [1, 2], []),
    ([at(0, "drop_next", **COUNT), at(0, "drop_next", **LINK)], [0], []),
    ([at(0, "drop_next", **COUNT, rank=6)], [], []),
    ([at(0, "delay_next", **COUNT, rank=2, latency=35)], [1], [(55, 1)]),
    ([at(0, "duplicate_next", **COUNT, rank=2)], [], [(30, 1)]),
    ([at(0, "duplicate_next", **COUNT, latency=0), at(0, "duplicate_next", **COUNT, latency=5)], [], [(0, 0), (5, 0)]),
    ([at(0, "duplicate_next", **COUNT), at(0, "delay_next", **COUNT, latency=25)], [0], [(25, 0), (25, 0)]),
    ([at(0, "duplicate_next", **COUNT, latency=45), at(0, "drop_next", **COUNT)], [0], [(45, 0)]),
    ([at(1, "duplicate_next", **COUNT), at(15, "cut", **LINK), at(25, "heal")], [1], []),
    ([at(0, "delay_next", **COUNT, latency=25), at(15, "cut", **LINK), at(16, "heal")], [0], []),
    ([at(0, "delay_next", **COUNT, latency=25, hold=True), at(15, "cut", **LINK), at(16, "heal")], [0], [(25, 0)]),
    ([at(0, "duplicate_next", **COUNT, latency=25, hold=True), at(5, "cut", **LINK), at(6, "heal")], [0], [(25, 0)]),
])
def test_a_plan_counts_the_messages_of_its_type_from_its_own_time(schedule, gone, new):
    trace = noisy(*schedule)
    assert arrivals(trace) == sorted([arrival for arrival in USUAL if arrival[1] not in gone] + new)
    assert narrate(read(Trace.from_json(trace.to_json())))


@pytest.mark.parametrize(("hold", "order"), [(False, [0, 1, 2, 3, 4]), (True, [1, 0, 2, 3, 4])])
def test_a_delay_breaks_the_order_of_a_link_only_if_it_holds_the_message(hold, order):
    trace = noisy(at(0, "delay_next", **COUNT, latency=35, hold=hold), fifo=True)
    assert [number for _, number in arrivals(trace)] == order


def test_the_defaults_leave_no_mark_in_the_trace():
    trace = run(at(0, "delay_next", **LINK, latency=40, type=None, rank=1, hold=False))
    assert trace.schedule == [{"at": 0, "do": "delay_next", **LINK, "latency": 40}]
    assert [e.detail for e in trace.events if e.kind == "delay_next"] == [{**LINK, "latency": 40}]


def test_a_misspelt_type_is_pointed_out():
    with pytest.warns(UserWarning, match='no message class is called "Noize". Did you mean "Noise"'):
        noisy(at(0, "drop_next", **LINK, type="Noize"))


@pytest.mark.parametrize("wrong", [{"rank": 0}, {"rank": 1.5}, {"rank": True}, {"type": Count}, {"type": ""}])
def test_a_wrong_type_or_rank_is_refused(wrong):
    with pytest.raises(ScheduleError, match=f"{next(iter(wrong))!r} must be"):
        run(at(0, "drop_next", **LINK, **wrong))


def test_a_message_that_is_duplicated_after_a_long_hold_does_not_arrive_in_the_past():
    trace = run(at(1, "hold", message=0), at(50, "duplicate", message=0))
    assert [m.end_us for m in trace.messages if 0 in (m.id, m.copy_of)] == [50_000, 50_000]
