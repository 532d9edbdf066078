"""ZooKeeper and its stand-in under faults. Each test holds for both, and the real one is the stand-in's oracle."""

import contextlib
import logging
import queue
import random
import re
import socket
import threading
import time

import psutil
import pytest
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.protocol.states import ZnodeStat
from kazoo.security import make_digest_acl

from dslab.common.places import PACKAGE
from dslab.services.zookeeper import ServiceError, standin, zookeeper
from dslab.services.zookeeper.inspector import Inspector

pytestmark = pytest.mark.slow

SECONDS = 60
QUIET = logging.Logger("kazoo", logging.CRITICAL + 1)


@pytest.fixture(scope="module")
def real():
    with zookeeper(3) as ensemble:
        yield ensemble


@pytest.fixture(scope="module")
def model():
    with standin(3) as ensemble:
        yield ensemble


@pytest.fixture(params=["model", pytest.param("real", marks=pytest.mark.needs("zookeeper"))])
def ensemble(request):
    return request.getfixturevalue(request.param)


@pytest.fixture
def connect():
    with contextlib.ExitStack() as stack:
        def client(hosts, session=SECONDS):
            again = {"max_tries": -1, "delay": 0.05, "max_delay": 0.1}
            zk = KazooClient(hosts, session, logger=QUIET, connection_retry=again, command_retry=again)
            stack.callback(zk.close)
            stack.callback(zk.stop)
            zk.start(SECONDS)
            return zk
        yield client


def roles(ensemble):
    return sorted(one.role for one in ensemble.status().values())


def test_sessions_survive_the_leader_and_a_lost_majority(ensemble, connect):
    assert roles(ensemble) == ["follower", "follower", "leader"]
    zk, states = connect(ensemble.hosts), queue.SimpleQueue()
    zk.add_listener(states.put)
    node = zk.create("/survives", ephemeral=True)
    ensemble.crash(first := ensemble.leader())
    assert states.get(timeout=SECONDS) == "SUSPENDED"
    second = ensemble.leader()
    assert second != first and roles(ensemble) == ["down", "follower", "leader"]
    assert zk.retry(zk.exists, node).ephemeralOwner == zk.client_id[0]
    ensemble.crash(second)
    with pytest.raises(ServiceError, match=r"too few members are running \(1 of 3\)"):
        ensemble.leader()
    for member in first, second:
        ensemble.restart(member)
    assert zk.retry(zk.exists, node) and zk.client_id[0] in ensemble.sessions(ensemble.leader())
    assert "LOST" not in [states.get() for _ in range(states.qsize())]


def test_a_paused_leader_is_replaced_and_then_follows(ensemble):
    ensemble.pause(first := ensemble.leader())
    second = ensemble.leader()
    assert second != first and "paused" in repr(ensemble)
    ensemble.resume(first)
    assert ensemble.leader() == second and ensemble.status()[first].role == "follower"


def test_a_slow_follower_gives_an_old_value_until_sync(ensemble, connect):
    leader = ensemble.leader()
    slow = next(one for one in ensemble.members if one != leader)
    writer, reader = connect(ensemble.address(leader)), connect(ensemble.address(slow))
    writer.create("/lags", b"old", ephemeral=True)
    reader.sync("/lags")
    ensemble.delay(slow, 3)
    writer.set("/lags", b"new")
    assert reader.get("/lags")[0] == b"old"
    synced = reader.sync_async("/lags")
    ensemble.delay(slow, 0)
    synced.get(timeout=SECONDS)
    assert reader.get("/lags")[0] == b"new"


def test_the_librarys_recipes_work(ensemble, connect):
    clients, taken = [connect(ensemble.address(member)) for member in ensemble.members], []
    clients[0].create("/sum", b"0")
    clients[0].LockingQueue("/tasks").put_all([b"a", b"b", b"c"])

    def work(zk):
        zk.DoubleBarrier("/start", 3).enter()
        for _ in range(5):
            with zk.Lock("/adding"):
                zk.set("/sum", b"%d" % (int(zk.get("/sum")[0]) + 1))
        tasks = zk.LockingQueue("/tasks")
        taken.append(tasks.get(SECONDS))
        tasks.consume()

    threads = [threading.Thread(target=work, args=[zk]) for zk in clients]
    [one.start() for one in threads]
    [one.join() for one in threads]
    clients[0].sync("/sum")
    assert (clients[0].get("/sum")[0], sorted(taken)) == (b"15", [b"a", b"b", b"c"])


def test_mistakes_are_told_in_a_sentence(ensemble):
    for call, words in [(lambda: ensemble.crash("n1"), "members are z1, z2, z3"),
                        (lambda: ensemble.restart("z1"), "has not crashed"),
                        (lambda: ensemble.delay("z1", 9), "from 0 to 3 seconds"),
                        (lambda: zookeeper(0).__enter__(), "members must be from 1 to 9")]:
        with pytest.raises(ServiceError, match=words):
            call()


def test_the_standin_does_not_pass_for_the_real_one(model, monkeypatch):
    assert repr(model) == "<Stand-in, not ZooKeeper: z1 up, z2 up, z3 up>" and not model.version
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    with pytest.raises(ServiceError, match="switched off"), zookeeper():
        pass


@pytest.mark.needs("zookeeper")
def test_members_listen_on_the_loopback_only(real):
    real.leader()
    listening = [one.laddr.ip for process in psutil.Process().children(recursive=True) if "java" in process.name()
                 for one in process.net_connections() if one.status == "LISTEN"]
    assert len(listening) >= 7 and set(listening) == {"127.0.0.1"}


@pytest.mark.needs("zookeeper")
def test_no_access_list_hides_a_node_from_the_course(real, connect):
    zk = connect(real.hosts)
    zk.create("/hidden/below", makepath=True)
    zk.set_acls("/hidden", [make_digest_acl("somebody", "else", all=True)])
    with contextlib.closing(Inspector(real, real.leader(), SECONDS)) as inspector:
        assert [one.path for one in inspector.tree(9, "/hidden")] == ["/hidden/below"]
        inspector.delete_all()
        assert inspector.tree(1) == []


# ---- the same random requests to both

def plain(result):
    """Without times and zxids, which differ."""
    if isinstance(result, ZnodeStat):
        return result.version, result.cversion, result.dataLength, result.numChildren, bool(result.ephemeralOwner)
    if isinstance(result, tuple | list):
        return [plain(one) for one in result]
    return type(result).__name__ if isinstance(result, Exception) else result


def random_history(seed, hosts, connect, top):
    dice, history, told = random.Random(seed), [], queue.SimpleQueue()
    zk = connect(hosts)
    zk.create(top)

    def path():
        return top + "".join(f"/{dice.choice('ab')}" for _ in range(dice.choice([1, 1, 2, 2, 3])))

    def change(by):
        version = dice.choice([-1, -1, 0, 1])
        return dice.choice([
            lambda: by.create(path(), b"x" * dice.randrange(3), ephemeral=dice.random() < 0.3,
                              sequence=dice.random() < 0.1),
            lambda: by.create(path()),
            lambda: by.delete(path(), version),
            lambda: (by.set if by is zk else by.set_data)(path(), b"yy", version),
        ])()

    def transaction():
        together = zk.transaction()
        for _ in range(dice.randint(1, 3)):
            change(together) if dice.random() < 0.8 else together.check(path(), 0)
        return together.commit()

    def read():
        call = dice.choice([zk.exists, zk.get, zk.get_children])
        found = call(path(), watch=told.put if dice.random() < 0.5 else None)
        return sorted(found) if isinstance(found, list) else found

    for _ in range(150):
        try:
            history.append(plain(dice.choice([lambda: change(zk), lambda: change(zk), transaction, read, read])()))
        except KazooException as error:
            history.append(plain(error))
    zk.exists(f"{top}/end", watch=told.put)
    zk.create(f"{top}/end")
    while (event := told.get(timeout=SECONDS)).path != f"{top}/end":
        history.append((event.type, event.path))
    zk.stop()
    return [*history, sorted(connect(hosts).get_children(top))]


@pytest.mark.needs("zookeeper")
@pytest.mark.parametrize("seed", range(6))
def test_the_standin_answers_as_zookeeper_does(seed, real, model, connect):
    top = f"/random{time.monotonic_ns()}"
    expected, found = (random_history(seed, one.address(one.leader()), connect, top) for one in (real, model))
    assert found == expected
    assert {"NoNodeError", "NodeExistsError"} <= {one for one in expected if isinstance(one, str)}


@pytest.mark.needs("zookeeper")
def test_the_example_of_the_manual_runs():
    manual = (PACKAGE / "docs" / "real-services.md").read_text("utf-8")
    exec(re.search(r"```python\n(.*?)```", manual, re.DOTALL)[1], names := {})
    assert "down" in repr(names["ensemble"])


@pytest.mark.needs("zookeeper")
def test_a_member_that_ends_at_its_start_is_reported_with_the_cause():
    with zookeeper(1) as alone:
        alone.crash("z1")
        with socket.create_server(("127.0.0.1", alone.ports["z1"])), pytest.raises(
                ServiceError, match=r"(?s)z1 exited unexpectedly.*BindException"):
            alone.restart("z1")


def wait_for_role(ensemble, member, role):
    ensemble._wait_for(role, lambda: ensemble.status()[member].role == role or None, SECONDS)


def test_a_follower_that_is_cut_off_answers_stale_reads_until_it_gives_up(ensemble, connect):
    leader = ensemble.leader()
    follower = next(member for member in ensemble.members if member != leader)
    near, far = connect(ensemble.address(follower)), connect(ensemble.address(leader))
    near.create("/cut", b"old", ephemeral=True)
    ensemble.partition([[follower]])
    far.set("/cut", b"new")
    assert near.get("/cut")[0] == b"old"
    wait_for_role(ensemble, follower, "looking")
    assert ensemble.leader() == leader
    ensemble.heal()
    assert near.retry(near.get, "/cut")[0] == b"new"


def test_the_majority_replaces_a_leader_that_is_cut_off(ensemble, connect):
    zk = connect(ensemble.address(old := ensemble.leader()))
    ensemble.partition([[old]])
    write = zk.create_async("/minority")
    assert ensemble.leader(SECONDS) != old
    with pytest.raises(KazooException):
        write.get(timeout=SECONDS)
    ensemble.crash(old)
    ensemble.restart(old)  # does not wait for a leader that it can't reach
    ensemble.heal()
    assert not zk.retry(zk.exists, "/minority")


@pytest.mark.needs("zookeeper")
def test_no_connection_between_members_misses_the_relays(real):
    real.leader()
    members = [child for child in psutil.Process().children(recursive=True) if child.name() == "java"]
    ends = {(end.laddr, end.raddr) for member in members for end in member.net_connections() if end.raddr}
    assert ends and not any((remote, local) in ends for local, remote in ends)


def test_a_partition_without_a_majority_or_with_wrong_names_is_explained(model):
    for groups, words in [(["z1"], "list of groups"), ([["z9"]], "no 'z9'"), ([["z1"], ["z1"]], "twice")]:
        with pytest.raises(ServiceError, match=words):
            model.partition(groups)
    model.partition([["z1"], ["z2"]])
    with pytest.raises(ServiceError, match="no side of the partition"):
        model.leader()
    model.heal()
