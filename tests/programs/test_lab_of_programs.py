"""What a Lab draws and says when its servers are programs."""

import sys

import pytest

from dslab import Lab, at
from dslab.programs import bodies, cluster, why_not_virtual
from dslab.sim import simulate
from dslab.view import narrate, read, scene
from dslab.widgets import runs
from tests.truth.attested import changed_by_hiding, play

pytestmark = [pytest.mark.slow, pytest.mark.skipif(bool(why_not_virtual()), reason=str(why_not_virtual()))]

PROGRAM = """import json, sys
def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
for message in map(json.loads, sys.stdin):
    if message["body"]["type"] == "init":
        send(message["src"], type="init_ok", in_reply_to=1)
    elif message["body"]["type"] != "ts_ok":
        %s
"""
ASK = [at(10, "request", command="generate")]


@pytest.fixture
def servers(tmp_path):
    """Two servers that do this with each message."""
    def make(step):
        (tmp_path / "node.py").write_text(PROGRAM % step)
        return cluster([sys.executable, "-S", str(tmp_path / "node.py")], "unique-ids", nodes=2, rate=0)
    return make


def test_a_service_is_drawn_once_a_run_uses_it_and_the_run_is_that_of_simulate(servers):
    system = servers('send("lin-tso", type="ts", msg_id=1)')
    lab = Lab(system, until=100)
    assert lab.spec["servers"] == ["n0", "n1"] and "lin-" not in lab._storyboard().svg
    lab.partition([["n0"], ["n1"]], at=5)
    lab.request("generate", at=10)
    assert lab.spec["servers"] == ["n0", "n1", "lin-tso"] and "lin-tso" in lab._storyboard().svg
    assert "The network splits: n0 | n1" in [headline for headline, _ in narrate(read(lab.trace())).values()]
    assert lab.digest() == simulate(system, seed=1, schedule=lab.schedule(), until=100).digest()
    assert Lab.recorded(lab.trace(), system=system).spec["servers"] == ["n0", "n1", "lin-tso"]
    assert tuple(scene.services_of(lab.trace())) == bodies.SERVICES


def test_a_flood_is_stopped_early(servers, monkeypatch):
    monkeypatch.setattr(runs, "MOST_WAITING", 50)
    lab = Lab(servers('send("n0", type="again"), send("n1", type="again")'), schedule=ASK)
    assert lab.branches[0]["truncated"] == runs.FLOOD and len(lab.trace()) < 200


def test_an_error_names_no_handler_that_the_program_does_not_have(servers):
    stopped = Lab(servers('print("hello", flush=True)'), schedule=ASK, until=100).branches[0]["truncated"]
    assert stopped.startswith("n0 at ") and "the program wrote 'hello'" in stopped


def test_a_program_that_ends_is_told_from_one_that_is_crashed(servers):
    later = [at(50, "restart", node="n0"), at(60, "crash", node="n0")]
    reading = read(Lab(servers("1 / 0"), schedule=ASK + later, until=100).trace())
    says = narrate(reading)
    assert [says[e.id][0] for e in reading.events if e.kind == "crash"] == ["n0's program exits", "n0 crashes"]
    assert "exited" not in scene.scene_at(reading, len(reading.events)).nodes["n0"].state


def test_a_client_that_gives_up_is_not_said_to_resend(servers):
    trace = simulate(servers("pass"), seed=1, schedule=ASK, until=6_000)
    headlines = [headline for headline, _ in narrate(read(trace)).values()]
    assert trace.history[0]["result"] == "failed"
    assert not any("resends" in headline for headline in headlines)


def test_hiding_what_a_program_logs_makes_no_sentence_false(servers):
    run = play(servers('print("got it", file=sys.stderr, flush=True), send("lin-tso", type="ts", msg_id=1)'), *ASK,
               until=100)
    assert any("It logs" in reason for _, reason in narrate(read(run.trace)).values())
    assert changed_by_hiding(run, true=["c1 sends Generate to n0: msg id 1"]) == []
