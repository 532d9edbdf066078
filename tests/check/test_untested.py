"""A search does not pass what it never tested."""

import pytest

from dslab import (
    Case,
    ClientReply,
    Node,
    System,
    at,
    check_trace,
    explore,
    find_failure,
    judge_search,
    linearizable,
    raft,
    simulate,
)
from dslab.check.emptiness import take_notes
from dslab.check.exercises.answers import verify
from dslab.check.grading_mode import GRADING
from dslab.check.liveness.expected_replies import in_check
from dslab.commands import explore as explore_command
from dslab.protocols import offers
from dslab.sim.errors import ScheduleError

REQUEST = "System(..., tolerates=1)"
NO_FAULTS = Case("calm", "", [], until=100, nodes=3, clients=0)
LASTING_CRASH = NO_FAULTS._replace(name="lasting", schedule=[at(10, "crash", node="n1")])
BRIEF_CRASH = NO_FAULTS._replace(name="brief", schedule=[*LASTING_CRASH.schedule, at(20, "restart", node="n1")])
WRITE_AND_READ = [{"command": "x=1", "to": "n1"}, {"command": "x", "to": "n1"}]


class Primary(Node):
    shows = ("serving",)

    def on_start(self):
        self.serving = self.id == "n1"


class Standby(Primary):
    """It never takes over."""


def somebody_serves(world):
    running = [server for server in world.servers if server.status == "up"]
    return not running or any(server.serving for server in running)


def failover(standby=Standby, **options):
    return System({"n1": Primary, "n2": standby, "n3": standby}, after_faults=[somebody_serves], **options)


def on_a_ring(**options):
    ring = {"n1": ["n2"], "n2": ["n3"], "n3": ["n1"]}
    return System(Primary, topology=ring, after_faults=[somebody_serves], **options)


SEARCHES = {
    "random runs": lambda system: find_failure(system, runs=20, progress=False),
    "no restarts": lambda system: find_failure(system, runs=20, kinds=["crash"], progress=False),
    "a prepared crash": lambda system: find_failure(system, runs=0, cases=[NO_FAULTS, LASTING_CRASH], progress=False),
    "every order": lambda system: explore(system, crashes=1),
}


@pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
@pytest.mark.parametrize("make_system", [failover, on_a_ring])
def test_a_standby_that_never_takes_over_passes_only_if_no_crash_need_be_tolerated(make_system, search):
    found = search(make_system())
    assert not found and found.case is None
    assert REQUEST in found.text and REQUEST in repr(found)
    assert search(make_system(tolerates=0))
    assert search(make_system().recovering(tolerates=0))
    assert search(make_system(tolerates=1)).verdict.name == "somebody_serves"


def test_a_search_without_tolerates_is_inconclusive_and_says_why():
    for system, reason in [(failover(), "different classes"), (on_a_ring(), "a topology")]:
        found = find_failure(system, runs=5, progress=False)
        assert found.result == "inconclusive" and f"because the servers have {reason}" in found.text
    assert REQUEST in find_failure(failover(), runs=0, cases=[LASTING_CRASH], progress=False).text
    assert REQUEST in explore_command.report(explore(failover(), crashes=1))


def test_tolerates_is_not_needed_unless_a_server_may_stay_down_and_progress_is_a_goal():
    assert find_failure(failover(), runs=10, kinds=["reboot", "slow"], progress=False)
    assert find_failure(failover(), runs=0, cases=[BRIEF_CRASH], progress=False)
    only_safe = System({"n1": Primary, "n2": Standby}, always=[lambda world: None])
    assert find_failure(only_safe, runs=10, progress=False) and explore(only_safe, crashes=1)


def test_a_check_without_tolerates_costs_no_points_but_tells_its_author(monkeypatch):
    monkeypatch.setenv(GRADING, "1")
    take_notes()
    judge_search("standby", Standby, lambda answer: SEARCHES["random runs"](failover(answer)))
    assert any(REQUEST in reason for reason in take_notes()["empty"])
    verify("standby", Standby, lambda answer, nodes, clients: failover(answer), cases=[NO_FAULTS, LASTING_CRASH])
    assert any(REQUEST in reason for reason in take_notes()["empty"])
    assert SEARCHES["random runs"](failover()), "a plain `assert` is a check too"
    assert any(REQUEST in reason for reason in take_notes()["empty"])


@pytest.mark.parametrize("name", offers.names())
def test_every_protocol_that_promises_progress_knows_how_many_crashes_it_tolerates(name):
    offer = offers.offer(name)
    for variant in (None, *offer.variants):
        judged = find_failure(offer.system(offer.sizes[1], variant), runs=0, cases=[NO_FAULTS], events=1).system
        assert judged.knows_tolerance or not judged.after_faults, variant


class Mute(Node):
    def on_client_request(self, sender, m):
        pass


class OnlyWrites(Node):
    def on_client_request(self, sender, m):
        if "=" in m.command:
            self.send(sender, ClientReply(m.number, "ok"))


def store(server, **options):
    return System(server, nodes=1, clients=1, always=[linearizable()], **options)


@pytest.mark.parametrize("replies", ["always", "without faults"])
def test_exploring_a_store_that_never_replies_does_not_pass(replies):
    found = explore(store(Mute, replies=replies), requests=WRITE_AND_READ)
    assert not found and not found.to_json()["passed"]
    for text in (found.text, repr(found), explore_command.report(found)):
        assert "has not passed" in text and "c1's request `x=1`" in text and 'replies="never"' in text


def test_a_store_may_be_silent_by_design():
    found = explore(store(Mute, replies="never"), requests=WRITE_AND_READ)
    assert found and "Warning" not in found.text


def test_bounds_that_allow_no_reply_do_not_pass_either():
    found = explore(raft.cluster(1), requests=WRITE_AND_READ[:1], goals=(), network="any number")
    assert found.result == "exhausted" and not found and "raise `timeouts`" in found.text


def test_a_store_that_answers_some_requests_passes_with_a_warning():
    found = explore(store(OnlyWrites), requests=WRITE_AND_READ)
    assert found and "Warning: No run produced a reply to c1's request `x`" in found.text


@pytest.mark.parametrize("required", [False, True])
def test_a_check_decides_for_itself_whether_an_explored_store_must_reply(required):
    with in_check(required):
        found = explore(store(Mute), requests=WRITE_AND_READ)
    assert found.passed != required and "replies=" not in found.text


@pytest.mark.parametrize(
    "servers", [{"server": {"n1": Primary, "c2": Primary}}, {"server": Primary, "topology": {"n1": ["c2"], "c2": []}}]
)
def test_a_server_may_not_have_the_name_of_a_client(servers):
    with pytest.raises(ScheduleError, match="c2 is the name of a client; give that server another name"):
        System(**servers, clients=2)
    assert sorted(System(**servers, clients=1).nodes) == ["c1", "c2", "n1"]


@pytest.mark.parametrize(
    ("returned", "status"),
    [
        ([False, False], "not evaluable"),
        ((False, "not yet"), "not evaluable"),
        ((x for x in ()), "not evaluable"),
        (["n1"], "reached"),
    ],
)
def test_truth_values_that_a_goal_has_not_combined_do_not_reach_it(returned, status):
    trace = simulate(raft.cluster(3), seed=1, until=10)
    [verdict] = check_trace(trace, eventually=[lambda world: returned])
    assert verdict.status == status
