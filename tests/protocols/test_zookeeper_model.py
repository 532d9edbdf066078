"""The model of ZooKeeper: it ends as the real ensemble was measured to, and random faults break only what they may."""

from random import Random

import pytest

from dslab import Network, World, at, check_trace, find_failure, simulate
from dslab.protocols import zookeeper
from dslab.protocols.zookeeper import Server, cases, cluster, outcome, scenes
from dslab.protocols.zookeeper.messages import Proposal
from dslab.protocols.zookeeper.properties import AFTER_FAULTS
from dslab.sim import ScheduleError

CUT = 400
every_lock = pytest.mark.parametrize("lock", zookeeper.LOCKS)


def run(*faults, holder_at="z1", seed=1, until=2_000, **settings):
    system = cluster(**{"lines": None, **settings})
    return simulate(system, seed=seed, schedule=[*cases.queue(2, holder_at), *faults], until=until)


def cut_off(*side, ms=CUT):
    return at(ms, "partition", groups=[list(side), sorted({"z1", "z2", "z3", "c1", "c2"} - set(side))])


def changes(trace, node, field, since=CUT):
    """The values that a field takes, each with the real seconds since the cut."""
    events = [event for event in trace.events if event.node == node and event.time_us >= 1000 * since]
    return [
        (change[1], (event.time_us / 1000 - since) / zookeeper.MS_PER_SECOND)
        for event in events
        for change in event.patch
        if change[0] == field
    ]


def final(trace, node):
    return trace.state_at(len(trace) - 1)[node]


# Measured on ZooKeeper 3.9.6 with kazoo: the seconds until c1 is SUSPENDED, and until c2 holds the lock.
@pytest.mark.parametrize(
    ("holder_at", "side", "settings", "suspended", "passed_on", "two_holders"),
    [
        ("z3", ["z3", "c1"], {}, (5.0, 5.1), 8.75, False),
        ("z1", ["z1", "c1"], {}, (4.9, 5.0), 2.65, True),
        ("z1", ["z1", "c1"], {"session_timeout": 1_000}, (4.9, 4.9), 9.8, False),
        ("z1", ["z1", "c1"], {"sync_limit": 150}, (1.5, 1.5), 2.75, False),
        ("z3", ["c1"], {}, (1.1, 1.2), 2.65, False),
        ("z3", ["z3"], {}, (1.0, 1.7), None, False),
    ],
)
def test_a_cut_ends_as_on_the_real_ensemble(holder_at, side, settings, suspended, passed_on, two_holders):
    between_pings = settings.get("session_timeout", 300) / 3 / zookeeper.MS_PER_SECOND
    for seed, ms in enumerate(range(300, 400, 17)):
        trace = run(cut_off(*side, ms=ms), holder_at=holder_at, seed=seed, **settings)
        state, seconds = changes(trace, "c1", "state", ms)[0]
        assert state == "SUSPENDED" and min(suspended) - 0.5 <= seconds <= max(suspended) + 0.5
        expected = [(True, pytest.approx(passed_on, abs=between_pings))] if passed_on else []
        assert changes(trace, "c2", "holding", ms) == expected
        assert final(trace, "c1")["state"] == ("SUSPENDED" if passed_on else "CONNECTED")
        ended = outcome(trace)
        assert (ended.two_holders, ended.mixed, ended.leader_changed) == (two_holders, two_holders, "z3" in side)


def test_a_write_blocks_the_pings_and_is_truncated_after_the_healing():
    trace = run(cut_off("z3", "c1"), at(CUT + 30, "request", command="x=1"), at(1_500, "heal"), holder_at="z3")
    states, seconds = zip(*changes(trace, "c1", "state"))
    assert states == ("SUSPENDED", "CONNECTED", "SUSPENDED", "LOST", "CONNECTED")
    assert seconds[:3] == pytest.approx((1.9, 4.0, 5.1), abs=0.6)
    assert [state for state, _ in changes(trace, "c2", "state")] == ["SUSPENDED", "CONNECTED"]
    assert [txn["epoch"] for txn in final(trace, "z3")["log"] if txn["op"] == "set"] == [2]


def test_a_cut_off_follower_answers_reads_from_its_own_tree():
    write, read = at(420, "request", command="x=2", client="c2"), at(500, "request", command="x")
    trace = run(at(300, "request", command="x=1"), cut_off("z1", "c1"), write, read)
    assert [call["result"] for call in trace.history] == ["1", "2", "1"]


@pytest.mark.parametrize("fault", ["crash", "pause"])
@pytest.mark.parametrize("server", ["z1", "z3"])
def test_the_holder_keeps_the_lock_when_its_server_stops(fault, server):
    for ms in range(300, 400, 13):
        trace = run(at(ms, fault, node=server), holder_at=server, seed=ms, until=1_400)
        assert final(trace, "c1")["holding"] and final(trace, "z2")["sessions"] == ["c1", "c2"]


def test_no_session_ends_without_a_leader():
    trace = run(
        at(400, "crash", node="z3"), at(1_300, "crash", node="z2"), at(2_500, "restart", node="z3"), until=3_500
    )
    assert outcome(trace).expired == [] and final(trace, "c1")["holding"]


@every_lock
@pytest.mark.parametrize("fencing", [False, True])
def test_only_fencing_stops_a_paused_holder(lock, fencing):
    ended = outcome(run(*cases.PAUSED_HOLDER.schedule[2:], lock=lock, fencing=fencing))
    assert (ended.holders, ended.expired, ended.mixed, ended.refused) == (["c1", "c2"], ["c1"], not fencing, fencing)


@pytest.mark.parametrize(("lock", "wakeups"), [("simple", 0), ("herd", 4 + 3 + 2 + 1), ("line", 4)])
@pytest.mark.parametrize("nodes", [1, 3])
def test_wake_ups(lock, wakeups, nodes):
    scene = scenes.herd(lock=lock, nodes=nodes)
    trace = simulate(scene["system"], seed=1, schedule=scene["schedule"], until=scene["until"])
    assert sum(final(trace, client)["wakeups"] for client in trace.clients) == wakeups
    assert sorted(outcome(trace).holders) == trace.clients


@pytest.mark.parametrize("settings", [{"lock": "queue"}, {"lines": 0}, {"session_timeout": 3}, {"nodes": 0}])
def test_wrong_settings_are_refused(settings):
    with pytest.raises(ScheduleError):
        cluster(**settings)


def reordering(system):
    return system.replace(network=Network((1, 9)))


@pytest.mark.slow
@every_lock
def test_clients_may_crash_pause_and_change_their_minds(lock):
    """`find_failure` stops only servers. In the end no node may be left, which would block the lock."""
    for seed in range(12):
        random, schedule = Random(seed), []
        for ms in range(0, 2_000, 40):
            client = random.choice(["c1", "c2", "c3"])
            schedule.append(at(ms, "request", client=client, command=random.choice(["lock", "lock", "unlock"])))
            schedule.append(at(ms, "drop_next", source=random.choice(["z1", "z2", "z3"]), target=client))
            if random.random() < 0.15:
                stop, go = random.choice([("crash", "restart"), ("pause", "resume")])
                schedule += [at(ms + 15, stop, node=client), at(ms + random.choice([16, 500]), go, node=client)]
        system = reordering(cluster(clients=3, lines=3, lock=lock, fencing=True))
        trace = simulate(system, seed=seed, schedule=sorted(schedule, key=lambda action: action["at"]), until=4_500)
        assert {verdict.status for verdict in check_trace(trace)} == {"held"}
        *_, world = trace.replay(World(trace.servers, trace.clients))
        assert [goal(world) for goal in AFTER_FAULTS] == [True, True] and not world.nodes["z3"].tree


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "lock"), [(3, "simple"), (3, "herd"), (5, "line")])
def test_it_is_safe_and_recovers_although_messages_overtake_each_other(nodes, lock):
    found = find_failure(reordering(cluster(nodes, clients=3, lock=lock, fencing=True)), 8, shorten=False)
    assert found.passed, found.text


@pytest.mark.slow
def test_the_search_finds_the_mixed_file_without_fencing():
    found = find_failure(
        cluster(clients=3), 50, kinds=["request", "partition", "heal"], workload=["lock"], shorten=False
    )
    assert found.verdict.name == "jobs_are_not_mixed"
    assert not any("to" in action for action in found.case.schedule)  # a client stays with its session's server


class CommitsAlone(Server):
    def try_to_commit(self):
        self.commit_up_to(self.last_zxid)


class NeverTruncates(Server):
    def take_over(self, m):
        self.log.extend(txn for txn in m.diff if txn not in self.log)


class HighestNameWins(Server):
    def own_vote(self):
        return 0, (0, 0), self.id

    def is_behind(self, m):
        return False


class AcceptsGaps(Server):
    def on_proposal(self, sender, m):
        super().on_proposal(sender, Proposal(m.epoch, min(m.previous, self.last_zxid), m.txn))


class NeedsNoMajority(Server):
    quorum = 1


class NeverGivesUp(Server):
    def on_silence_timeout(self):
        pass


class KeepsWatches(Server):
    def apply(self, txn):
        watches = [(connection, connection.watch) for connection in self.connections.values()]
        for connection, _ in watches:
            connection.watch = None
        super().apply(txn)
        for connection, path in watches:
            connection.watch = path


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "broken"),
    [
        (CommitsAlone, "total_order"),
        (NeverTruncates, "total_order"),
        (HighestNameWins, "total_order"),
        (AcceptsGaps, "total_order"),
        (NeverGivesUp, "ensemble_serves"),
        (KeepsWatches, "every_job_ends"),
    ],
)
def test_planted_bugs_are_found(server, broken):
    assert find_failure(cluster(server=server, fencing=True), 100, shorten=False).verdict.name == broken


def test_two_leaders_of_one_epoch_are_found():
    trace = simulate(cluster(server=NeedsNoMajority), seed=1, schedule=[cut_off("z1", ms=0)], until=200)
    assert [verdict.name for verdict in check_trace(trace) if verdict.status == "violated"] == ["one_leader_per_epoch"]
