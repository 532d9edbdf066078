"""What the protocols offer: the variants fail, the code repeats the run, and the lines to try are true."""

from __future__ import annotations

from typing import Any

import pytest

from dslab import Case, Lab, System, Trace, at, check_trace, linearizable, simulate
from dslab.common.contents import read_contents
from dslab.protocols import multi_paxos
from dslab.protocols.offers import OfferError, names, offer
from dslab.sim.schedule import Action
from dslab.view import narrate, read

pytestmark = pytest.mark.slow
every_offer = pytest.mark.parametrize("name", names())
every_size = pytest.mark.parametrize("size", range(3), ids=["least", "default", "most"])


def unmet(system: System, case: Case) -> set[tuple[str, str]]:
    trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    return {(verdict.name, verdict.status) for verdict in check_trace(trace)
            if verdict.status in ("violated", "not yet")}


def play(name: str, size: int, *schedule: Action, until: int = 3_000) -> Trace:
    return simulate(offer(name).system(offer(name).sizes[size]), seed=1, schedule=schedule, until=until)


def press(name: str, ms: int, button: int = 0, number: int = 1) -> Action:
    return at(ms, "request", command=offer(name).requests[button].command(number))


def final(trace: Trace, field: str) -> set[Any]:
    state = trace.state_at(len(trace) - 1)
    return {state[node][field] for node in trace.servers if state[node]["status"] == "up"}


def results(trace: Trace) -> list[Any]:
    return [call["result"] for call in trace.history]


@every_offer
def test_the_part_exists_and_the_defaults_are_in_range(name: str) -> None:
    contents, offered = read_contents(), offer(name)
    assert offered.part.replace("_", "-") in {place.name for place in (*contents.notebooks, *contents.parts.values())}
    for nodes in range(offered.sizes[0], offered.sizes[2] + 1):
        for least, default, most in [offered.sizes, *(setting.bounds(nodes) for setting in offered.settings)]:
            assert least <= default <= most


@every_offer
def test_a_variant_fails_in_its_case_and_the_protocol_does_not(name: str) -> None:
    offered = offer(name)
    added = [linearizable()] if offered.linearizable else []
    for key, variant in offered.variants.items():
        if case := variant.case:
            assert offered.sizes[0] <= case.nodes <= offered.sizes[2], key
            sound, broken = (unmet(offered.system(case.nodes, which, clients=case.clients).expecting(*added), case)
                             for which in (None, key))
            assert broken - sound, key


@every_offer
def test_copied_code_repeats_the_run(name: str) -> None:
    offered = offer(name)
    nodes = offered.sizes[1]
    settings = {setting.name: setting.bounds(nodes)[2] for setting in offered.settings}
    for variant in (None, *offered.variants):
        system = offered.system(nodes, variant, settings, loss=0.1, delay=7, clients=2)
        lab = Lab(system, seed=3, schedule=[press(name, 10)] if offered.requests else [], until=1_500)
        scope: dict[str, Any] = {}
        exec(lab.code(), scope)
        assert scope["lab"].digest() == lab.digest(), variant
        assert scope["lab"].verdicts() == lab.verdicts(), variant
        assert scope["lab"]._runs.system.classes == system.classes, variant
        scope["lab"].close()
        lab.close()


@pytest.mark.parametrize("name", ["os", "raft.reads", "../raft", "", ["raft"]])
def test_only_listed_protocols_are_imported(name: Any) -> None:
    with pytest.raises(OfferError, match=r"choose from .*raft"):
        offer(name)


@every_size
def test_any_early_crash_stops_the_ring(size: int) -> None:
    calm = play("ring", size)
    assert final(calm, "leader") == {calm.servers[-1]}
    for node in calm.servers:
        assert final(play("ring", size, at(1, "crash", node=node)), "leader") == {None}


@every_size
def test_the_next_highest_bully_takes_over(size: int) -> None:
    *_, second, highest = play("bully", size).servers
    assert results(play("bully", size, at(500, "crash", node=highest), press("bully", 600))) == [second]


@every_size
def test_the_first_value_stays_chosen(size: int) -> None:
    trace = play("paxos", size, press("paxos", 10), at(200, "crash", node="n1"), press("paxos", 300, number=2))
    assert results(trace) == ["v1", "v1"]


@every_size
@pytest.mark.parametrize("name", ["raft", "multi_paxos"])
def test_a_new_leader_keeps_the_value(name: str, size: int) -> None:
    (old,) = final(play(name, size, press(name, 0), until=1_000), "leader")
    trace = play(name, size, press(name, 0), at(1_000, "crash", node=old), press(name, 1_010, button=1))
    (new,) = final(trace, "leader")
    assert new not in (old, None)
    assert results(trace)[1] == "1"


@every_size
def test_the_backups_change_the_view_and_answer(size: int) -> None:
    trace = play("pbft", size, at(10, "crash", node="n1"), press("pbft", 20))
    assert (final(trace, "view"), results(trace)) == ({1}, ["1"])


@every_size
def test_prepared_servers_wait_for_their_manager(size: int) -> None:
    crash, restart = at(10, "crash", node="tm"), at(2_000, "restart", node="tm")
    assert final(play("two_phase_commit", size, crash), "state") == {"prepared"}
    assert final(play("two_phase_commit", size, crash, restart), "state") == {"aborted"}


def told(trace: Trace) -> str:
    return "\n".join(" / ".join(said) for said in narrate(read(trace)).values())


def test_the_bully_algorithm_is_told_without_heartbeats() -> None:
    text = told(play("bully", 0, at(300, "partition", groups=[["n1"]]), press("bully", 400)))
    assert "n1 starts an election / n3 is leader, but" in text and "heartbeat" not in text


def test_a_promise_is_told_with_the_slots_that_it_reports() -> None:
    case = multi_paxos.cases.TAKEOVER
    trace = play("multi_paxos", 1, *case.schedule[:-1], at(500, "partition", groups=[["n5"]]))
    assert any(m.type == "Promise" and m.fields["accepted"] for m in trace.messages)
    assert "reports values" in told(trace) and "None" not in told(trace)


def test_a_transaction_without_faults_reaches_its_goal() -> None:
    trace = play("two_phase_commit", 1)
    assert "not yet" not in {verdict.status for verdict in check_trace(trace)}
    assert "rm1 commits the transaction" in told(trace)
