"""With DSLAB_STAND_INS=none, a lesson fails where it would otherwise replace a real program."""

import pytest

from dslab.grading.running.kernel_environment import clean_environment
from dslab.lessons.kafka import current as kafka
from dslab.lessons.zookeeper import current as zookeeper
from dslab.services.balancer.balancers import uses_haproxy
from dslab.services.confined import MachineError
from dslab.services.web import browser


@pytest.fixture(autouse=True)
def forbid_stand_ins(monkeypatch):
    monkeypatch.setenv("DSLAB_STAND_INS", "none")


def open_browser():
    with browser.real_browser():
        pass


@pytest.mark.parametrize(
    ("variable", "choose", "title"),
    [
        ("DSLAB_HAPROXY", uses_haproxy, "HAProxy"),
        ("DSLAB_BROWSER", open_browser, "Chromium"),
        ("DSLAB_ZOOKEEPER", zookeeper.why_standin, "ZooKeeper"),
        ("DSLAB_KAFKA", kafka.brokers_here, "Kafka"),
    ],
)
def test_a_missing_program_is_an_error(monkeypatch, variable, choose, title):
    monkeypatch.setenv(variable, "none")
    with pytest.raises(MachineError, match=f"^{title} cannot run here"):
        choose()


@pytest.mark.parametrize("choose", [browser.why_no_room_for_browser, zookeeper.why_standin, kafka.brokers_here])
def test_too_little_memory_is_an_error(monkeypatch, choose):
    for module in (kafka, zookeeper):
        monkeypatch.setattr(module, "why_missing", lambda _: "")
    for module in (browser, zookeeper):
        monkeypatch.setattr(module, "why_no_room", lambda *_: "Too little memory is free")
    monkeypatch.setattr(kafka, "free_bytes", lambda: kafka.BROKER_BYTES)
    # A program that an earlier test has left running would need no more memory.
    monkeypatch.setattr(kafka, "_running", None)
    monkeypatch.setattr(zookeeper, "_running", {})
    monkeypatch.setattr(browser, "_drivers", {})
    with pytest.raises(MachineError, match="memory"):
        choose()


def test_the_kernels_that_record_get_the_setting(tmp_path):
    assert clean_environment(tmp_path, grading=False)["DSLAB_STAND_INS"] == "none"
