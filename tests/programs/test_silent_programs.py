"""A program that refuses a type of request, or stops serving after a fault, has not passed."""

import sys

import pytest

from dslab import find_failure
from dslab.programs import cluster
from tests.programs import test_maelstrom_runs

pytestmark, dslab = test_maelstrom_runs.pytestmark, test_maelstrom_runs.dslab

STORE = """
import json, os, sys, time
restarted, started = os.path.exists("started"), time.time()
os.fsync(os.open("started", os.O_CREAT | os.O_WRONLY))
log = open("log", "a+")
log.seek(0)
store = dict(map(json.loads, log))
for line in map(json.loads, sys.stdin):
    body = line["body"]
    kind = body["type"]
    answer = {"type": kind + "_ok"}
    if kind != "init" and eval(sys.argv[1]):
        if "silently" in sys.argv:
            continue
        answer = {"type": "error", "code": 11}
    elif kind == "write":
        store[body["key"]] = body["value"]
        print(json.dumps([body["key"], body["value"]]), file=log, flush=True)
        os.fsync(log.fileno())
    elif kind == "read":
        answer |= {"value": store[body["key"]]} if body["key"] in store else {"type": "error", "code": 20}
    elif kind == "cas":
        answer = {"type": "error", "code": 10}
    answer["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": line["dest"], "dest": line["src"], "body": answer}), flush=True)
"""


@pytest.fixture
def refusing(tmp_path):
    """Makes the command of a durable store without cas, which refuses a request if a condition holds."""
    (tmp_path / "store.py").write_text(STORE)
    return lambda *words: [sys.executable, "-S", str(tmp_path / "store.py"), *words]


@pytest.mark.parametrize(
    ("words", "verdict", "why"),
    [
        (["False"], "ok", ""),
        (["restarted and time.time() < started + 4"], "ok", ""),
        (["kind == 'write'"], "unknown", "requests of type write succeeded"),
        (["restarted"], "unknown", "no request has succeeded since"),
        (["restarted", "silently"], "unknown", "no request has succeeded since"),
        (["restarted and kind == 'write'"], "unknown", "no write has succeeded since"),
    ],
)
def test_service_must_resume_after_a_restart(dslab, refusing, words, verdict, why):
    found = dslab("-w lin-kv --node-count 1 --time-limit 20 --no-page --fault kill:n0:4000-4500", refusing(*words))
    assert found["verdict"] == verdict and why in found["why"]


@pytest.mark.parametrize(("allowance", "verdict"), [("", "unknown"), ("--availability 0.2", "ok")])
def test_a_server_must_not_ignore_requests_in_a_run_without_faults(dslab, refusing, allowance, verdict):
    command = refusing("kind == 'read' and body['msg_id'] % 3 == 0", "silently")
    found = dslab(f"-w lin-kv --node-count 1 --time-limit 20 --no-page {allowance}", command)
    assert found["verdict"] == verdict


def test_no_service_is_due_during_a_fault(dslab, refusing):
    found = dslab("-w lin-kv --node-count 1 --time-limit 20 --no-page --fault kill:n0:4000-20000", refusing("False"))
    assert found["verdict"] == "ok"


@pytest.mark.parametrize(("condition", "result"), [("False", "passed"), ("kind == 'write'", "inconclusive")])
def test_a_search_needs_one_success_for_each_type_of_request(dslab, refusing, condition, result):
    found = find_failure(cluster(refusing(condition), "lin-kv", 1), runs=2)
    assert found.result == result and ("type write" in found.silence) == (result == "inconclusive")
