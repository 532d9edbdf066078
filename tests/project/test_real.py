"""Services in real time: on ZooKeeper, on Kafka, and as processes. A busy machine may make them slow, but not wrong."""

from functools import partial

import pytest

from dslab import Harness, System
from dslab.project.briefs import BRIEFS
from dslab.project.faults import PUBLISHED, RUSH, on_a_cluster
from dslab.project.guarantees import broken_in
from dslab.project.hosting import loaded_here
from dslab.project.real import kafka as on_kafka
from dslab.project.real import zookeeper as on_zookeeper
from dslab.project.real.gateway import on_cluster
from dslab.project.real.messages import Call, Called
from dslab.project.real.processes import as_processes
from dslab.project.reference import serving
from dslab.project.team import read_team
from dslab.services.kafka import kafka
from dslab.services.zookeeper import standin, zookeeper
from tests.project.designs import INHERITED
from tests.project.silent_designs import write_project


def check(run, brief):
    assert not broken_in(run, brief).keys() & {"no errors", "true answers", "fresh reads"}
    assert any(one["completed"] for one in run.trace.history)


def test_a_duplicated_reply_from_zookeeper_confirms_no_unwritten_command():
    system = System(serving(on_zookeeper.Reference, BRIEFS["tickets"]), nodes=3, clients=2)
    system.clients.append("zk")
    system.classes["zk"] = system.classes["c1"]
    server = Harness(system)
    [(_, read)] = server.request("buy s1", client="c1").sent
    empty = Called(read.tag, "", {"state": {}, "done": {}}, 0)
    [(_, write)] = server.deliver("zk", empty).sent
    server.request("buy s2", client="c2")
    server.deliver("zk", empty)
    assert [target for target, _ in server.deliver("zk", Called(write.tag, "", None, 1)).sent] == ["c1", "zk"]


@pytest.mark.slow
def test_a_server_reaches_only_its_own_nodes_of_zookeeper():
    with standin(3) as ensemble:
        connect, brief = partial(on_zookeeper.OnZooKeeper, ensemble), BRIEFS["stock"]
        check(on_cluster(connect, serving(on_zookeeper.Reference, brief), brief, RUSH), brief)
        backend = connect()
        calls = [Call(1, "get", "/all"), Call(1, "get", "/../zookeeper"), Call(1, "reconfig", "/a"),
                 Call(1, "create", "/a", [1]), Call(1, "set", "/a", 2, 5), Call(1, "get", "/a")]
        replies = [backend.carry_out("n1", one) for one in calls]
        backend.close()
    assert [one.error for one in replies] == ["NoNode", "Refused", "Refused", "", "BadVersion", ""]
    assert replies[-1].value == [1]


@pytest.mark.parametrize(("start", "backend", "design"), [
    pytest.param(zookeeper, on_zookeeper.OnZooKeeper, on_zookeeper.Reference, marks=pytest.mark.needs("zookeeper")),
    pytest.param(kafka, on_kafka.OnKafka, on_kafka.Reference, marks=pytest.mark.needs("kafka"))], ids=["zk", "kafka"])
def test_the_reference_stays_right_when_the_real_leader_is_killed(start, backend, design):
    brief = BRIEFS["tickets"]
    with start(3) as cluster:
        check(on_cluster(partial(backend, cluster), serving(design, brief), brief, on_a_cluster("1")[0]), brief)


@pytest.mark.slow
def test_a_project_runs_as_processes(tmp_path):
    team = read_team(write_project(tmp_path / "team", INHERITED, "list"))
    check(as_processes(loaded_here(team), team.brief, PUBLISHED[0]), team.brief)
