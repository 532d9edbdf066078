"""A restarted client never reuses a request number, so no service takes its new write for a retry."""

from random import Random

import pytest

from dslab import Case, System, at, check_history, check_trace, find_failure, linearizable, simulate
from dslab.protocols import kafka, kv_store, leases, quorum, raft, shop, spanner
from dslab.protocols.offers import offer

STORES = {
    "raft": lambda: raft.cluster(3, clients=2),
    "raft's workshop": lambda: raft.steps.restarted(3, clients=2),
    "key-value store": lambda: kv_store.one_group(clients=2),
    "quorum store": lambda: quorum.steps.restarted(3, clients=2),
}


def with_client(system, make_subclass):
    server, client = system.classes["n1"], make_subclass(system.classes["c1"])
    return System(server, 3, clients=2, client=client, network=system.network, disk=system.disk)


def counting_from_one(client):
    class CountsFromOne(client):
        def on_start(self):
            super().on_start()
            self.number = 0

    return CountsFromOne


def with_own_durable(client):
    class KeepsNotes(client):
        durable = {"notes": []}

    return KeepsNotes


def client_crashes(seed):
    """Returns a case in which clients and servers crash at random, some clients in the middle of a request."""
    random, schedule = Random(seed), []
    for number, time in enumerate(range(500, 4_000, 250), 1):
        client = random.choice(["c1", "c2"])
        schedule.append(at(time, "request", client=client, command=random.choice([f"x={number}", "x"])))
        node = random.choice([client, client, client, "n1", "n2", "n3", None, None])
        if node:
            crash = time + random.choice([0, 5, 25, 150])
            keeps_disk = node != client or random.random() < 0.5
            schedule += [at(crash, "crash", node=node), at(crash + 20, "restart", node=node, disk=keeps_disk)]
    return Case(f"client-crashes-{seed}", "", schedule, until=5_000, clients=2, seed=seed)


def search(system):
    cases = [client_crashes(seed) for seed in range(40)]
    return find_failure(system.expecting(linearizable()), runs=0, cases=cases, shorten=False, progress=False)


@pytest.mark.slow
@pytest.mark.parametrize("store", STORES)
def test_a_search_with_client_crashes_finds_no_lost_write(store):
    assert search(STORES[store]()).passed


@pytest.mark.parametrize("store", STORES)
def test_the_same_search_catches_a_client_that_counts_from_one_again(store):
    found = search(with_client(STORES[store](), counting_from_one))
    assert not found.passed
    assert found.verdict.title == "Linearizable"


@pytest.mark.parametrize("store", STORES)
@pytest.mark.parametrize("keeps_disk", [True, False])
@pytest.mark.parametrize("make_subclass", [lambda client: client, with_own_durable], ids=["plain", "own durable"])
def test_a_write_after_a_restart_is_read_back(store, keeps_disk, make_subclass):
    schedule = [
        at(500, "request", command="x=1"),
        at(900, "crash", node="c1"),
        at(950, "restart", node="c1", disk=keeps_disk),
        at(1_000, "request", command="x=2"),
        at(1_400, "request", command="x"),
    ]
    trace = simulate(with_client(STORES[store](), make_subclass), seed=1, schedule=schedule, until=2_000)
    assert [operation["number"] for operation in trace.history] == [1, 2, 3]
    assert trace.history[-1]["result"] == "2"
    assert check_history(trace).verdict == "ok"


@pytest.mark.parametrize(
    ("make_system", "command"),
    [(kafka.cluster, "ann=4"), (leases.cluster, "a"), (shop.cluster, "buy A1"), (spanner.database, "x")],
    ids=["kafka", "leases", "shop", "spanner"],
)
def test_a_client_that_saves_its_number_does_not_depend_on_its_disk(make_system, command):
    system = make_system()
    client = system.clients[0]
    schedule = [
        at(500, "request", client=client, command=command),
        at(900, "crash", node=client),
        at(950, "restart", node=client, disk=False),
        at(1_000, "request", client=client, command=command),
    ]
    history = simulate(system, seed=1, schedule=schedule, until=1_100).history
    assert [operation["number"] for operation in history if operation["client"] == client] == [1, 2]


@pytest.mark.parametrize(
    "make_system",
    [
        lambda: raft.cluster(3).expecting(raft.properties.answers_are_true),
        lambda: raft.steps.restarted(3),
        lambda: offer("chord").system(offer("chord").sizes[1], clients=1),
    ],
    ids=["raft", "raft's workshop", "chord"],
)
def test_no_property_takes_an_abandoned_write_for_a_confirmed_one(make_system):
    schedule = [
        at(500, "drop_next", source="c1", target="n1"),
        at(500, "request", command="x=1", to="n1"),
        at(510, "crash", node="c1"),
        at(520, "restart", node="c1"),
    ]
    trace = simulate(make_system(), seed=1, schedule=schedule, until=6_000)
    assert trace.history[0]["completed_us"] is None
    assert [verdict.title for verdict in check_trace(trace) if verdict.status == "violated"] == []


def test_a_reply_without_a_commit_is_still_caught_after_a_restart():
    schedule = [at(500, "crash", node="c1"), at(520, "restart", node="c1"), at(600, "request", command="x=1")]
    replies_at_once = raft.steps.replicating(raft.steps.Elected, 3)
    verdicts = check_trace(simulate(replies_at_once, seed=1, schedule=schedule, until=2_000))
    assert "Answered is committed" in [verdict.title for verdict in verdicts if verdict.status == "violated"]
