"""The designs that lab 6 warns of fail, and right ones in other styles pass, on ZooKeeper and its stand-in alike."""

import pytest

from dslab import judge_lock, judge_lock_service, judge_queue
from dslab.lessons.zookeeper.stage import Stage
from tests.lessons.lab_answers import complaint, edited
from tests.lessons.zookeeper.locks import answers

pytestmark = pytest.mark.slow

IMPORTS = """
import threading, time
from contextlib import suppress
from kazoo.exceptions import *
from dslab.lessons.zookeeper.recipes import wait_for_turn
"""
LOCK = judge_lock, "with_lock", answers()["zk-lock-reference"][1]
QUEUE = judge_queue, "in_line", answers()["zk-queue-reference"][1]
SERVICE = judge_lock_service, "lock_service", answers()["zk-lock-service-reference"][1]

SLEEP, FREE = "time.sleep(0.1)", 'zk.delete("/lock")'
TOKEN, LOOK, LOOP = "int(mine[-10:])", "zk.retry(zk.exists, mine)", "for line in job.lines:"
LEAVE, CHILDREN = "zk.retry(zk.delete, mine)", 'zk.retry(zk.get_children, "/line")'
VERSION = 'zk.retry(zk.exists, "/line").cversion'
OWN_NUMBER = '"/line/n-%010d" % (max([-1] + [int(name[2:]) for name in zk.get_children("/line")]) + 1)'
IN_A_TRANSACTION = """
def with_lock(zk, job):
    while True:
        attempt = zk.transaction()
        attempt.set_data("/", b"")
        attempt.create("/lock", ephemeral=True)
        if attempt.commit()[1] == "/lock":
            break
        time.sleep(0.1)
    job.run()
    with zk.transaction() as leave:
        leave.delete("/lock")
"""
NO_WATCH_NO_WAIT = {"gone.wait()": "gone.wait()\n            else:\n                break"}
NAMED_NODES = {
    '"/line/n-"': 'f"/line/{job.name}-"',
    'f"/line/{one}" < mine': "one[-10:] < mine[-10:]",
    "max(before)": "max(before, key=lambda path: path[-10:])",
}
WAITS_BY_NAME = {
    "wait_for_turn(zk, mine, unique_name=True)": f"""\
while ahead := [name for name in sorted({CHILDREN}) if "/line/" + name < mine]:
        woken = threading.Event()
        if zk.retry(zk.exists, "/line/" + ahead[-1], watch=lambda event, woken=woken: woken.set()):
            woken.wait(5)"""
}
EARLY_TOKEN = {TOKEN: "token", "wait_for_turn(zk": f"token = {VERSION}\n    wait_for_turn(zk"}


def token_once(expression):
    return {TOKEN: "token", LOOP: f"token = {expression}\n    {LOOP}"}


def other_style(name):
    return (*SERVICE[:2], answers()[f"zk-lock-service-right-{name}"][1]), {}, "create delete session pause", ""


# An answer, its changes, the trials, and words of the complaint. A right design has none.
DESIGNS = {
    "takes-by-set": (LOCK, {SLEEP: 'zk.set("/lock", b""); break'}, "race", "another client holds"),
    "takes-over": (LOCK, {SLEEP: f"time.sleep(1); {FREE}"}, "race", "has deleted it"),
    "tries-ten-times": (LOCK, {"while True": "for _ in range(10)"}, "race", "another client holds"),
    "deletes-twice": (LOCK, {FREE: f"{FREE}\n        with suppress(NoNodeError): {FREE}"}, "race", "has deleted it"),
    "looks-before-deleting": (LOCK, {FREE: f'if zk.exists("/lock"): {FREE}; zk.sync("/")'}, "race", ""),
    "in-a-transaction": ((*LOCK[:2], IN_A_TRANSACTION), {}, "race", ""),
    "gone-means-first": (QUEUE, NO_WATCH_NO_WAIT, "crash", "another client holds"),
    "first-lower-name": (QUEUE, {"max(before)": "before[0]"}, "watches", "watches only c3's node"),
    "last-lower-name": (QUEUE, {"max(before)": "before[-1]"}, "watches", "watches only c2's node"),
    "last-digit": (QUEUE, {'f"/line/{one}" < mine': "one[-1] < mine[-1]"}, "watches", "another client holds"),
    "named-but-sorted-by-number": (QUEUE, NAMED_NODES, "watches crash", ""),
    "own-numbers": (QUEUE, {'"/line/n-"': OWN_NUMBER, ", sequence=True": ""}, "missed", "sequential node"),
    "waits-by-name": (SERVICE, WAITS_BY_NAME, "create", "another client holds"),
    "fresh-token": (SERVICE, {TOKEN: VERSION}, "session", "the same token"),
    "token-of-the-first": (SERVICE, {TOKEN: f"min(int(n[-10:]) for n in {CHILDREN})"}, "session", "the same token"),
    "token-of-the-last": (SERVICE, token_once(f"max(int(n[-10:]) for n in {CHILDREN})"), "pause", "both use"),
    "token-on-joining": (SERVICE, EARLY_TOKEN, "pause", "both use"),
    "token-of-one-digit": (SERVICE, {TOKEN: "int(mine[-1])"}, "pause", "token is lower"),
    "token-of-a-missing-node": (SERVICE, token_once(f"{LOOK}.czxid"), "session", "if your node is gone"),
    "token-before-its-look": (SERVICE, token_once(VERSION), "delete session pause", ""),
    "token-from-a-counter": (SERVICE, token_once('zk.retry(zk.set, "/line", b"").version'), "delete session", ""),
    "looks-and-then-syncs": (SERVICE, {LOOK: f'({LOOK} and zk.retry(zk.sync, "/line"))'}, "session", ""),
    "no-look-at-first": (SERVICE, {LOOK: f"(line is job.lines[0] or {LOOK})"}, "session", "its node is gone"),
    "looks-without-retry": (SERVICE, {LOOK: "zk.exists(mine)"}, "delete", "is not repeated"),
    "name-as-a-prefix": (SERVICE, {'startswith(f"{job.name}-")': "startswith(job.name)"}, "create", "c30's node"),
    "skips-equal-lines": (SERVICE, {"job.lines": "dict.fromkeys(job.lines)"}, "create", "2 of its 3 lines"),
    "deletes-the-first": (
        SERVICE,
        {LEAVE: f'for name in sorted({CHILDREN})[:1]: zk.retry(zk.delete, "/line/" + name)'},
        "session",
        "has deleted it",
    ),
    "renews-the-parent": (
        SERVICE,
        {LEAVE: f'{LEAVE}\n        with suppress(NotEmptyError): zk.delete("/line"); zk.create("/line")'},
        "session",
        "token is lower",
    ),
    **{name: other_style(name) for name in ("kazoos-lock", "listener-and-loops", "deletes-its-second-node")},
}


@pytest.fixture(scope="module", params=["stand-in", pytest.param("real", marks=pytest.mark.needs("zookeeper"))])
def servers(request):
    """All designs run on one kind of servers before the other starts."""
    return request.param


@pytest.mark.parametrize("design", DESIGNS)
def test_a_design_gets_its_verdict(design, servers, monkeypatch):
    if servers == "stand-in":
        monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    (judge, function, text), changes, trials, words = DESIGNS[design]
    clients = 4 if trials == "watches" else 3
    said = complaint(judge, IMPORTS + edited(text, changes), function, *trials.split(), clients=clients)
    assert words in said and bool(said) == bool(words), said


@pytest.mark.parametrize("reaction", ["break", "raise RuntimeError"])
def test_a_rejected_line_is_reported_before_the_reaction_to_it(reaction, monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    wait_for = Stage.wait_for

    def wait_too_long(stage, condition, programs, patience):
        """Look only after c2 has reacted to its write, as can happen on a busy machine."""
        second = stage.programs["c2"]
        if second.writes or second._allowed:
            assert wait_for(stage, lambda: second.ended, [second], patience)
        return wait_for(stage, condition, programs, patience)

    monkeypatch.setattr(Stage, "wait_for", wait_too_long)
    judge, function, text = SERVICE
    answer = edited(text, {TOKEN: "int(mine[-1])", "break": reaction})
    assert "token is lower" in complaint(judge, IMPORTS + answer, function, "pause")


@pytest.mark.parametrize("reaction", ["continue", "raise RuntimeError"])
def test_an_accepted_late_line_is_reported_before_the_clients_next_step(reaction, monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    wait_for = Stage.wait_for

    def wait_too_long(stage, condition, programs, patience):
        """Look only after c1 has moved on from its late write, as can happen on a busy machine."""
        holds, first = wait_for(stage, condition, programs, patience), stage.programs["c1"]
        if len(first.writes) == 2:
            assert wait_for(stage, lambda: first.ready or first.ended, [first], patience)
        return holds

    monkeypatch.setattr(Stage, "wait_for", wait_too_long)
    answer = f"""
def lock_service(zk, job):
    mine = zk.create("/line/n-", ephemeral=True, sequence=True)
    wait_for_turn(zk, mine)
    for line in job.lines:
        job.write(line, 1)
        if job.name == "c1" and line == job.lines[1]:
            {reaction}
"""
    assert "it has the same token" in complaint(judge_lock_service, IMPORTS + answer, "lock_service", "pause")
