"""Locks as people write them: one that breaks a rule fails, and the check names the real cause."""

from __future__ import annotations

import threading
import time
from pathlib import Path

import pytest
from kazoo.exceptions import NodeExistsError

from dslab import CheckFailed, judge_lock, judge_queue

pytestmark = pytest.mark.slow

INPUTS = Path(__file__).resolve().parents[2] / "inputs" / "answers"
POLLS, KAZOO, ENSURES = ((INPUTS / f"{name}.py").read_text("utf-8")
                         for name in ("k5-watch-with-timeout", "k6-kazoo-lock", "k6-ensure-path-first"))
WATCHES = """
def in_line(zk, job):
    own = zk.create("/line/n-", ephemeral=True, sequence=True)
    zk.exists({}, watch=print)
    threading.Event().wait()
"""
HIDES_AN_ERROR = """
def with_lock(zk, job):
    {}
    while True:
        try:
            zk.create("/lock", "not bytes", ephemeral=True)
        except Exception:
            time.sleep(0.1)  # part of the wrong answer, which retries forever
"""


@pytest.mark.parametrize(("answer", "trial", "words"), [
    (POLLS, "missed", "waits for a node that is gone"),
    (POLLS, "watches", "keeps polling"),
    (KAZOO, "race", "kazoo's ready-made locks"),
    ("def in_line(zk, job):\n    zk.Election('/line').run(job.run)", "missed", "kazoo's ready-made locks"),
    (ENSURES, "race", "c2 itself created it, as a non-ephemeral node"),
    (ENSURES.replace("except NodeExistsError", "except KeyError"), "race", "c2 itself created it"),
    ("def with_lock(zk, job):\n    zk.create('/my-lock')\n    job.run()", "race", "a node with a different path"),
    (WATCHES.format("own"), "watches", "c1 watches its own node, '/line/n-"),
    (WATCHES.format("'/other'"), "watches", "c1 watches '/other'"),
    (HIDES_AN_ERROR.format("pass"), "race", "has sent no request"),
    (HIDES_AN_ERROR.format("zk.exists('/')"), "race", "has not created a node"),
], ids=["missed", "polls", "Lock", "Election", "ensure_path", "ensure_path raises", "another path", "watches itself",
        "watches another node", "no request", "no node"])
def test_the_check_names_the_cause(answer, trial, words, monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    exec(answer, names := {"__name__": "__main__", "time": time, "threading": threading,
                           "NodeExistsError": NodeExistsError})
    judge, function = (judge_queue, names["in_line"]) if "in_line" in names else (judge_lock, names["with_lock"])
    with pytest.raises(CheckFailed) as failed:
        judge("lock", function, trial)
    said = " ".join(str(failed.value).split())
    assert words in said and "nother client" not in said
