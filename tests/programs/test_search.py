"""`find_failure` on programs: their own workloads, their hidden timers, and the bugs of Raft."""

import sys

import pytest

from dslab import check_trace, find_failure, simulate
from dslab.check.liveness.end_of_faults import repairs
from dslab.check.random_faults import ALL_KINDS
from dslab.programs import cluster, why_not_virtual
from dslab.programs.bodies import SERVICES
from dslab.programs.search.nemesis import reads_after
from dslab.programs.search.runs import ProgramSearch
from tests.programs.cases import RIGHT, Case

pytestmark = pytest.mark.slow

NETWORK = ["request", "partition", "heal", "loss"]
IN_MEMORY = """
import json, sys
store = {}
for line in map(json.loads, sys.stdin):
    body = line["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "write":
        store[body["key"]] = body["value"]
    if body["type"] == "read":
        answer |= {"value": store[body["key"]]} if body["key"] in store else {"type": "error", "code": 20}
    if body["type"] == "init" or "silent" not in sys.argv:
        print(json.dumps({"src": line["dest"], "dest": line["src"], "body": answer}), flush=True)
"""
DEAF_AFTER_RESTART = """
import json, os, sys, time
ready = time.time() + int(sys.argv[1]) * os.path.exists("started")
os.fsync(os.open("started", os.O_CREAT | os.O_WRONLY))
for line in map(json.loads, sys.stdin):
    body = line["body"]
    if body["type"] == "init" or time.time() >= ready:
        answer = body | {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        print(json.dumps({"src": line["dest"], "dest": line["src"], "body": answer}), flush=True)
"""


@pytest.fixture(autouse=True)
def virtual_time():
    if why := why_not_virtual():
        pytest.skip(why)


def in_memory(*arguments, nodes=1):
    return cluster([sys.executable, "-S", "-c", IN_MEMORY, *arguments], "lin-kv", nodes, clients=2, rate=0, cas=False)


def raft(mistake=None):
    return cluster(Case("lin-kv", "raft_kv.py", mistake).command, "lin-kv")


def fails(system, case):
    trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    return any(verdict.status == "violated" for verdict in check_trace(trace))


@pytest.mark.landing
def test_a_lost_write_is_found_with_the_default_arguments():
    found = find_failure(in_memory())
    assert found.verdict.title == "Linearizable" and fails(in_memory(), found.case)
    assert sorted(action["do"] for action in found.case.schedule) == ["crash", "request", "request", "restart"]


@pytest.mark.landing
def test_a_program_that_never_answers_has_not_passed():
    found = find_failure(in_memory("silent"), runs=1)
    assert found.result == "undecided" and "no request was answered" in found.text


@pytest.mark.landing
@pytest.mark.parametrize(("seconds", "result"), [(12, "passed"), (10**6, "undecided")])
def test_a_program_may_recover_slowly_but_not_stay_stuck(seconds, result):
    system = cluster([sys.executable, "-S", "-c", DEAF_AFTER_RESTART, str(seconds)], "echo", 1, rate=0)
    found = find_failure(system, runs=3)
    assert found.result == result
    if not found:
        assert "seems stuck" in found.text
        assert find_failure(system, runs=0, cases=[found.case]).result == result


def test_a_given_workload_replaces_the_requests():
    assert find_failure(in_memory(), runs=3, workload=["read {n}"]).passed


def test_the_keys_of_a_given_workload_are_read_back():
    assert find_failure(in_memory(), runs=4, workload=["write 1 {n}"]).verdict.title == "Linearizable"


@pytest.mark.parametrize(
    ("workload", "sent", "reads"),
    [
        ("lin-kv", ["write 7 1", "cas 2 0 1", "read 7"], ["read 7", "read 2"]),
        ("txn-list-append", ["txn r 3, append 4 1", [["append", 5, 2]]], ["txn r 3, r 4, r 5"]),
        ("txn-rw-register", [], []),
        ("kafka", ["send a 1"], []),
    ],
)
def test_the_last_reads_cover_each_key_once(workload, sent, reads):
    assert reads_after(workload, sent) == reads


def test_faults_spare_clients_and_services_and_all_end():
    kinds = [kind for kind in ALL_KINDS if kind not in ("crash", "reboot")]
    search = ProgramSearch(in_memory(nodes=2), kinds, ["read 1"], 600, None)
    for _, run in zip(range(9), search._random_runs(1)):
        faults = str([action for action in run.case.schedule if action["do"] != "request"])
        assert not any(name in faults for name in (*SERVICES, "c1", "c2", "*"))
        assert not repairs(run.case.schedule, search.system)


def test_each_start_counts_in_the_budget():
    assert find_failure(in_memory(), kinds=["request"], events=2_000).runs == 2


def test_timers_are_inferred_from_messages():
    """A heartbeat comes every 50 ms, and an election at the first tick after 150 to 300 ms."""
    search = ProgramSearch(raft(), None, None, 1_500, None)
    search.find(2, 1, (), lambda _: None)
    heartbeat, election = search.pace.timers
    assert 50 <= heartbeat <= 53 and 200 <= election <= 320
    assert "search again" in search.notes[-1]


def test_a_shortened_run_still_lets_a_right_program_converge():
    found = find_failure(Case("g-set", "gossip.py", "once").system(), kinds=NETWORK, events=60_000)
    assert found.result == "violated" and not repairs(found.case.schedule, found.system)
    assert find_failure(Case("g-set", "gossip.py").system(), runs=0, cases=[found.case]).passed


@pytest.mark.parametrize("case", RIGHT, ids=lambda case: case.name)
def test_a_right_program_passes(case):
    found = find_failure(case.system(), runs=6, kinds=NETWORK, shorten=False)
    assert found.passed, found.text


@pytest.mark.timeout(900)
@pytest.mark.parametrize("mistake", ["forgotten-vote", "longest-log", "figure-8"])
def test_a_bug_of_raft_is_found_by_the_answers_alone(mistake):
    found = find_failure(raft(mistake), shorten=False)
    assert found.result == "violated"
    assert fails(raft(mistake), found.case) and not fails(raft(), found.case)


@pytest.mark.timeout(900)
def test_a_right_raft_passes():
    found = find_failure(raft(), runs=40)
    assert found.passed, found.text
