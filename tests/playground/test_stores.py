"""Does what each store's line says to try, and finds the failure of each broken variant."""

import pytest

from dslab import Lab, at, simulate
from dslab.playground.controller import Controller
from dslab.protocols.offers import offer

pytestmark = pytest.mark.slow
STORES = ("quorum", "dynamo", "chord", "kademlia", "chain", "primary_backup", "crdt")
WRITE, READ = "request:0", "request:1"


def press(controller: Controller, button: str, ms: int) -> None:
    controller.lab.seek(ms)
    controller.press(button)


def shown(lab: Lab, attribute: str, ms: int) -> dict:
    """The attribute of each server that runs at that time."""
    trace = lab.trace()
    state = trace.state_at(max(event.id for event in trace.events if event.time_us <= ms * 1000))
    return {name: state[name].get(attribute) for name in trace.servers if state[name]["status"] == "up"}


def broken(lab: Lab) -> set[str]:
    return {verdict.name for verdict in lab.verdicts() if verdict.status == "violated"}


@pytest.mark.parametrize(("name", "variant"), [
    (name, variant) for name in STORES for variant in offer(name).variants])
def test_a_variant_fails_in_a_run_that_the_right_protocol_survives(name, variant):
    controller = Controller(name, variant=variant)
    controller.press("find_failure")
    trace = controller.lab.trace()
    right = Lab(Controller(name).setups[0].system, seed=trace.seed, schedule=trace.schedule,
                until=trace.until_us / 1000)
    assert broken(controller.lab) and not broken(right)
    assert name != "dynamo" or "nothing_added_is_lost" in broken(controller.lab)


@pytest.mark.parametrize(("nodes", "read", "write"), [(3, 1, 1), (3, 1, 2), (3, 2, 1), (5, 2, 3)])
def test_quorums_that_need_not_overlap_miss_a_write(nodes, read, write):
    controller = Controller("quorum", nodes=nodes, R=read, W=write)
    controller.press("find_failure")
    assert broken(controller.lab) & {"reads_are_fresh", "writes_are_newer"}


@pytest.mark.parametrize(("name", "role", "heir"), [("chain", "tail", "middle"),
                                                    ("primary_backup", "primary", "backup")])
def test_another_server_takes_over_and_answers(name, role, heir):
    controller = Controller(name)
    press(controller, WRITE, 0)
    servers = {held: server for server, held in shown(controller.lab, "role", 1_000).items()}
    controller.lab.crash(servers[role], at=1_000)
    press(controller, READ, 1_001)
    assert controller.lab.trace().history[-1]["result"] == "1"
    assert shown(controller.lab, "role", 3_000)[servers[heir]] == role


def test_chord_closes_its_ring_and_takes_a_server_back():
    lab = Controller("chord").lab
    lab.crash("n4", at=500)
    lab.restart("n4", at=3_000)
    assert [shown(lab, "successors", ms)["n3"][0] for ms in (400, 2_900, 6_000)] == ["n4", "n5", "n4"]
    assert not broken(lab)


@pytest.mark.parametrize(("settings", "result"), [({}, "1"), ({"k": 1}, None)])
def test_kademlia_needs_a_second_replica_to_survive_a_crash(settings, result):
    controller = Controller("kademlia", **settings)
    press(controller, WRITE, 0)
    nearest = min(shown(controller.lab, "position", 500).items(), key=lambda server: server[1] ^ 50)[0]
    assert list(shown(controller.lab, "keys", 500)[nearest]) == [50]
    controller.lab.crash(nearest, at=500)
    press(controller, READ, 600)
    read = controller.lab.trace().history[-1]
    assert read["completed_us"] and read["result"] == result


def test_counters_differ_in_a_partition_and_agree_after_it():
    controller = Controller("crdt")
    controller.lab.partition(["n1"], at=100)
    for ms in (200, 300, 400):
        press(controller, WRITE, ms)
    controller.lab.heal(at=1_000)
    assert len(set(shown(controller.lab, "value", 999).values())) == 2
    assert set(shown(controller.lab, "value", 2_000).values()) == {3}


@pytest.mark.parametrize("name", ["quorum", "chord", "kademlia", "chain", "primary_backup"])
def test_without_faults_a_read_returns_the_last_write_whichever_server_is_asked(name):
    system = offer(name).system(5)
    requests = [(command, f"n{number % 5 + 1}") for number in range(7) for command in (f"x={number}", "x")]
    schedule = [at(300 * place, "request", command=command, to=to) for place, (command, to) in enumerate(requests, 1)]
    history = simulate(system, seed=1, schedule=schedule, until=5_000).history
    assert [read["result"] for read in history[1::2]] == list("0123456")


def test_a_deposed_primary_steps_down_when_the_new_one_sends_its_data():
    schedule = [at(500, "partition", groups=[["n1"]]), at(1_200, "heal"), at(1_200, "cut", source="v", target="n1")]
    lab = Lab(offer("primary_backup").system(2), schedule=schedule, until=2_000)
    assert shown(lab, "role", 2_000) == {"n1": "backup", "n2": "primary", "v": None}


def test_a_lookup_is_not_judged_while_the_last_server_still_names_the_dead():
    schedule = [at(10, "crash", node="n1"), at(10, "crash", node="n3"), at(20, "request", command="#31", to="n2")]
    assert not broken(Lab(offer("chord").system(3), schedule=schedule, until=1_000))
