"""Answers to the three exercises on ZooKeeper, each with the checks that its fault must cost."""

from __future__ import annotations

from functools import partial

from tests.lessons.lab_answers import answers_of
from tests.sections import section, shipped

SOURCE = shipped(section("06-lab-zookeeper"))

# for each mutant of the notebook
FAILS = {
    "zk-lock": {
        "ordinary-node": "crash hidden", "looks-first": "turns", "no-finally": "exception",
        "never-deletes": "turns crash exception hidden", "waits-once": "turns crash exception hidden",
        "gives-up": "turns crash exception hidden", "deletes-in-the-loop": "turns crash exception hidden",
    },
    "zk-queue": {
        "watches-first": "watches", "always-waits": "missed", "looks-once": "crash hidden", "watches-parent": "watches",
        "asks-again": "watches", "ordinary-node": "crash hidden", "unsorted": "watches crash missed hidden",
        "one-event": "crash hidden", "ignores-its-watch": "watches crash hidden",
        "sorted-by-name": "watches crash hidden",
    },
    "zk-lock-service": {
        "creates-again": "requests", "trusts-the-connection": "session pause hidden", "no-ticket": "pause hidden",
        "same-ticket": "session pause hidden", "clock-as-ticket": "requests leader session pause hidden",
        "never-looks": "leader session", "gives-up": "leader", "creates-once": "requests", "deletes-once": "requests",
        "expects-its-node": "requests session", "ordinary-node": "session pause hidden",
        "does-not-wait": "requests leader session pause hidden",
    },
}

# Right answers in another style than the reference's. Their sleeps are a student's polling, which must pass.
RIGHT = {
    "zk-lock": {
        "without-a-break": """
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
        except NodeExistsError:
            continue
        try:
            job.run()
        except Exception:
            pass
        return zk.delete("/lock")
""",
        "looks-and-waits-long": """
def with_lock(zk, job):
    if zk.exists("/lock"):
        time.sleep(1)
        return with_lock(zk, job)
    try:
        zk.create("/lock", ephemeral=True)
    except NodeExistsError:
        return with_lock(zk, job)
    try:
        job.run()
    finally:
        zk.delete("/lock")
""",
    },
    "zk-queue": {
        "get-and-a-timeout": """
from kazoo.exceptions import NoNodeError

def in_line(zk, job):
    own = zk.create("/line/n-", ephemeral=True, sequence=True).split("/")[-1]
    told = threading.Event()
    while place := (names := sorted(zk.get_children("/line"))).index(own):
        told.clear()
        try:
            zk.get("/line/" + names[place - 1], watch=lambda event: told.set())
            told.wait(5)
        except NoNodeError:
            pass
    try:
        job.run()
    finally:
        zk.delete("/line/" + own)
""",
    },
    "zk-lock-service": {
        "deletes-its-second-node": """
def lock_service(zk, job):
    node = zk.retry(zk.create, f"/line/{job.name}-", ephemeral=True, sequence=True)
    wait_for_turn(zk, node, unique_name=True)
    for line in job.lines:
        if not zk.retry(zk.exists, node) or not job.write(line, int(node[-10:])):
            break
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return
""",
        "kazoos-lock": """
def lock_service(zk, job):
    lock = zk.Lock("/line")
    with lock:
        for line in job.lines:
            stat = zk.retry(zk.exists, "/line/" + lock.node)
            if stat is None:
                return
            job.write(line, stat.czxid)
""",
        "listener-and-loops": """
import time

def lock_service(zk, job):
    lost = []
    zk.add_listener(lambda state: lost.append(state) if state == "LOST" else None)
    node = None
    while node is None:
        try:
            node = next((f"/line/{one}" for one in zk.get_children("/line") if job.name + "_" in one), None)
            node = node or zk.create(f"/line/{job.name}_", ephemeral=True, sequence=True)
        except ConnectionLoss:
            time.sleep(0.2)
    wait_for_turn(zk, node)
    for line in job.lines:
        while zk.state == "SUSPENDED":
            time.sleep(0.05)
        if lost or not job.write(line, int(node[-10:]) + 1):
            return
    while True:
        try:
            return zk.delete(node)
        except (ConnectionLoss, SessionExpiredError):
            continue
        except NoNodeError:
            return
""",
    },
}

answers = partial(answers_of, SOURCE, RIGHT, FAILS)
