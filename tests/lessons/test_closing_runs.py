"""Sections 1 to 3 rerun each part's opening failure with its cure, and their texts say what those runs give."""

from __future__ import annotations

from typing import Any

import pytest

from dslab import Lab, check_trace, linearizable, simulate
from dslab.protocols import consistent_hashing, raft
from dslab.sim import NodeError, Trace
from tests.browser.course_labs import course_labs, edited_lab
from tests.sections import shipped_sources

pytestmark = pytest.mark.slow


def lab_of(name: str) -> Lab:
    return dict(course_labs(name))[name]


def says(name: str, *phrases: str) -> bool:
    (cell,) = [cell for source in shipped_sources() for cell in source.cells if cell.name == name]
    text = " ".join(cell.text.split())
    return all(phrase in text for phrase in phrases)


def final_state(trace: Trace) -> dict[str, Any]:
    return trace.state_at(len(trace) - 1)


def violations(trace: Trace, **properties: Any) -> list[Any]:
    return [verdict for verdict in check_trace(trace, **properties) if verdict.status == "violated"]


def operation(trace: Trace, command: str) -> dict[str, Any]:
    (found,) = [entry for entry in trace.history if entry["command"] == command]
    return found


def duration_ms(entry: dict[str, Any]) -> float:
    return (entry["completed_us"] - entry["invoked_us"]) / 1000


def delay_first_message(lab: Lab, source: str, target: str, kind: str) -> None:
    """Delay a message that is in transit when the lab opens by 200 ms, as a step asks."""
    messages = lab.trace().messages
    message = next(m for m in messages if (m.source, m.target, m.type) == (source, target, kind))
    lab.delay(message.id, by=200, at=lab.spec["start_us"] / 1000)


def test_the_chat_survives_both_the_slow_link_and_the_slow_clock() -> None:
    trace = lab_of("chat-own").trace()
    assert {action["do"] for action in trace.schedule} == {"link", "skew"}
    without_skew = edited_lab("chat-own", ", *chat.cases.SLOW_CLOCK", "").trace()
    windows = [state["window"] for state in final_state(trace).values()]
    assert windows == [final_state(without_skew)["Ada"]["window"]] * 3
    assert str(windows[0]).index("Lunch?") < str(windows[0]).index("Yes!")


def test_relaying_reaches_the_servers_that_the_crashed_sender_missed() -> None:
    broken, cured = lab_of("rely-break").trace(), lab_of("rely-again").trace()
    assert cured.schedule == broken.schedule
    assert [name for name, state in final_state(broken).items() if state["news"] is None] == ["n4", "n5"]
    assert [state["news"] for state in final_state(cured).values() if state["status"] == "up"] == ["exam at 9"] * 4
    assert says("rely-again-task", "n4 and n5 never got", 'all four correct servers deliver "exam at 9"')


def test_a_stub_outlasts_a_lost_request_and_gives_up_on_a_silent_server() -> None:
    command = "print A within 550"
    lab = lab_of("rpc-own")
    request = next(m for m in lab.trace().messages if m.target == "n1")
    lab.drop(request.id, at=25)
    assert "OK" in str(operation(lab.trace(), command)["result"])

    lab = lab_of("rpc-own")
    lab.pause("n1", at=25)
    lab.resume("n1", at=700)
    call = operation(lab.trace(), command)
    assert "DEADLINE_EXCEEDED" in str(call["result"])
    assert duration_ms(call) == pytest.approx(550, abs=2)
    assert len(final_state(lab.trace())["printer"]["pages"]) == 1
    assert says("rpc-own-answer", "`OK`", "`DEADLINE_EXCEEDED` after 550 ms")


def test_the_interval_holds_on_the_link_that_misled_the_estimate() -> None:
    lab = lab_of("time-own")
    links = [action for action in lab_of("time-predict").trace().schedule if action["do"] == "link"]
    assert lab.trace().schedule == links
    assert not violations(lab.trace())

    lab.crash("server", at=1500)
    trace = lab.trace()
    last_events = [[event for event in trace.events if event.time_us <= us][-1] for us in (3_100_000, 4_100_000)]
    intervals = [trace.state_at(event.id)["client"]["display"] for event in last_events]
    narrow, wide = [latest - earliest for earliest, latest in intervals]
    assert wide - narrow == pytest.approx(100, abs=5)
    assert not violations(trace)
    assert says("time-own-answer", "always contains the true time", "about 100 ms per second")


def test_a_slow_message_only_postpones_the_rings_election() -> None:
    lab = lab_of("election-own-ring")
    undisturbed_end = lab.trace().events[-1].time_us
    delay_first_message(lab, "n2", "n3", "Election")
    trace = lab.trace()
    assert trace.events[-1].time_us > undisturbed_end
    assert [name for name, state in final_state(trace).items() if state["role"] == "leader"] == ["n2"]
    assert not violations(trace)
    assert says("election-explain-liveness", "n2 is still the only leader")


def test_the_students_votes_keep_the_entry_that_the_longer_log_would_erase() -> None:
    cured = lab_of("raft-again").trace()
    assert cured.schedule == lab_of("raft-predict-log").trace().schedule
    assert final_state(cured)["n3"]["role"] == "leader"
    assert final_state(cured)["n1"]["log"][0]["command"] == "c=3"

    by_length = raft.cluster(3, clients=3, server=raft.variants.LongestLogWins)
    broken = simulate(by_length, seed=cured.seed, schedule=cured.schedule, until=raft.cases.LONG_LOG.until)
    assert final_state(broken)["n1"]["role"] == "leader"
    assert "c=3" not in [entry["command"] for entry in final_state(broken)["n3"]["log"]]
    assert says("raft-again-task", "n1 would erase the committed entry `c=3`")


def test_the_students_commit_rule_acknowledges_no_write_that_the_crash_loses() -> None:
    labs = lab_of("commit-break"), lab_of("commit-own")
    for lab in labs:
        lab.crash("n1", at=352)
    broken, cured = (lab.trace() for lab in labs)
    assert cured.schedule == broken.schedule
    assert violations(broken)
    assert not violations(cured)

    at_reply = cured.state_at(operation(cured, "x=1")["completed"])
    assert at_reply["n1"]["commit_index"] == 0
    assert (at_reply["n5"]["role"], at_reply["n5"]["commit_index"]) == ("leader", 2)
    assert [entry["command"] for entry in at_reply["n5"]["log"]] == ["y=2", "x=1"]
    assert says("commit-own-answer", "n5 has committed `x=1` at index 2")


def test_both_transfers_finish_if_they_acquire_the_locks_in_one_order() -> None:
    cured = lab_of("mutex-one-order").trace()
    assert {verdict.status for verdict in check_trace(cured)} == {"held", "reached"}
    assert violations(edited_lab("mutex-one-order", '("AB", "AB")', '("AB", "BA")').trace())


def test_an_ordered_read_is_fresh_but_slow() -> None:
    broken = edited_lab("histories-lag", "delay = 10", "delay = 80").trace()
    cured = lab_of("histories-ordered").trace()
    assert cured.schedule == broken.schedule
    reads = [operation(trace, "x") for trace in (broken, cured)]
    assert [(read["result"], duration_ms(read)) for read in reads] == [("0", 20), ("1", 110)]
    assert violations(broken, always=[linearizable()])
    assert not violations(cured, always=[linearizable()])
    assert says("histories-ordered-answer", "c2 gets 1", "110 ms instead of 20 ms")


def replicas_around_the_join(trace: Trace) -> list[set[tuple[str, int]]]:
    join = next(event.id for event in trace.events if event.kind == "join")
    states = trace.state_at(join - 1), final_state(trace)
    return [{(name, key) for name, state in nodes.items() for key in state.get("keys", ())} for nodes in states]


def test_the_students_ring_moves_14_replicas_where_the_remainder_moved_88() -> None:
    broken, cured = lab_of("placement-predict-modulo").trace(), lab_of("placement-again").trace()
    assert cured.schedule == broken.schedule
    before, after = replicas_around_the_join(broken)
    assert (len(before), len(after - before)) == (120, 88)

    before, after = replicas_around_the_join(cured)
    assert (len(before), len(before & after)) == (120, 106)
    assert [name for name, _ in after - before] == ["n6"] * 14
    assert len(final_state(cured)["n6"]["tokens"]) == 16
    assert not violations(cured)
    assert says("placement-again-task", "88 of the 120", "16 points each")
    assert says("placement-again-answer", "14 of the 120", "instead of 88", "other 106")


def run_one_more(system: Any) -> Trace:
    case = consistent_hashing.cases.ONE_MORE
    return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)


def test_an_owner_that_relies_on_256_positions_places_every_replica_as_the_real_ring_does() -> None:
    def owner(points: list[tuple[int, str]], position: int) -> str:
        return min(points, key=lambda point: (point[0] - position) % 256)[1]

    own = run_one_more(consistent_hashing.variants.placing(owner))
    real = run_one_more(consistent_hashing.cases.stage(6, clients=4))
    assert replicas_around_the_join(own) == replicas_around_the_join(real)


def test_an_owner_that_returns_no_server_is_told_what_to_return() -> None:
    def owner(points: list[tuple[int, str]], position: int) -> Any:
        return points[0]

    with pytest.raises(NodeError, match="owner must return the name of a server"):
        run_one_more(consistent_hashing.variants.placing(owner))


def test_the_students_accounts_lose_no_money_to_a_crash_or_a_slow_commit() -> None:
    crashed, delayed, impatient = lab_of("transfer-again"), lab_of("transfer-again"), lab_of("transfer-break")
    crashed.crash("n3", at=44)
    crashed.restart("n3", at=94)
    for lab in delayed, impatient:
        delay_first_message(lab, "n1", "n3", "Decision")
    ends = [final_state(lab.trace()) for lab in (crashed, delayed, impatient)]
    assert [(end["n2"]["balance"], end["n3"]["balance"]) for end in ends] == [(70, 130), (70, 130), (70, 100)]
    assert says("transfer-again-answer", "70 euros for Ada and 130 for Ben", "only 170")


def test_the_students_commit_wait_hides_the_party_from_the_boss() -> None:
    broken, cured = lab_of("spanner-predict").trace(), lab_of("spanner-again").trace()
    assert cured.schedule == broken.schedule
    assert operation(broken, "album photo")["result"]["read"] == {"album": "public", "photo": "party"}
    read = operation(cured, "album photo")
    assert read["result"]["read"] == {"album": "public", "photo": "cat"}
    assert read["completed_us"] < operation(cured, "album=private")["completed_us"]

    writes = "album=private", "photo=party"
    assert [operation(broken, write)["result"]["timestamp"] for write in writes] == [210, 70]
    assert [operation(cured, write)["result"]["timestamp"] for write in writes] == [210, 271]
    assert not violations(cured)
    assert says("spanner-again-answer", "timestamp 210 as before", "about 270 instead of 70")
