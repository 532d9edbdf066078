"""Free memory is found under each kind of limit, and lessons choose what fits."""

import sys
from types import SimpleNamespace

import psutil
import pytest

from dslab import Node, System, explore
from dslab.common import memory
from dslab.common.limits import MB
from dslab.lessons.kafka import current as kafka
from dslab.lessons.zookeeper import current as zookeeper
from dslab.services.kafka.memory import room_for_brokers
from dslab.services.web import browser

V1, V2 = "cache 500\nrss 1\ntotal_rss 300\ntotal_shmem 100\n", "anon 300\nanon_thp 200\nfile 500\nshmem 100\n"


@pytest.fixture(autouse=True)
def _large_machine(tmp_path, monkeypatch):
    monkeypatch.delenv("MEM_LIMIT", raising=False)
    monkeypatch.setattr(memory, "_OWN_CGROUPS", tmp_path / "own")
    monkeypatch.setattr(memory, "_CGROUP_ROOT", tmp_path)
    monkeypatch.setattr(psutil, "virtual_memory", lambda: SimpleNamespace(available=8000 * MB))


@pytest.fixture
def small_hub(monkeypatch):
    monkeypatch.setenv("MEM_LIMIT", str(512 * MB))
    monkeypatch.setattr(memory, "_used_by_server", lambda: 400 * MB)


@pytest.mark.parametrize(("files", "free"), [
    ({}, 8000 * MB),
    ({"own": "0::/", "memory.max": "max", "memory.stat": V2}, 8000 * MB),
    ({"own": "0::/", "memory.max": "1000\n", "memory.stat": V2}, 600),
    ({"own": "0::/", "memory.max": "max", "memory.high": "100", "memory.stat": V2}, 0),
    ({"own": "0::/hub/ann", "hub/ann/memory.max": "900", "hub/memory.max": "1000", "hub/memory.stat": V2}, 600),
    ({"own": "4:memory:/ann\n0::/", "memory/ann/memory.limit_in_bytes": "1000", "memory/ann/memory.stat": V1}, 600),
    ({"own": "4:cpu,memory:/docker/1f", "memory/memory.limit_in_bytes": "1000", "memory/memory.stat": V1}, 600),
])
def test_the_tightest_cgroup_counts_and_cached_files_do_not(tmp_path, files, free):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert memory.free_bytes() == free


@pytest.mark.parametrize(("limit", "free"), [("536870912", 1 << 29), ("0.5G", 1 << 29), ("512m", 1 << 29),
                                             ("0", memory.UNLIMITED), ("None", memory.UNLIMITED)])
def test_a_hubs_limit_is_read_without_psutil(monkeypatch, limit, free):
    monkeypatch.setitem(sys.modules, "psutil", None)
    monkeypatch.setenv("MEM_LIMIT", limit)
    assert memory.free_bytes() == free


def test_what_runs_already_counts_against_a_hubs_limit(monkeypatch):
    assert room_for_brokers() == 3
    monkeypatch.setenv("MEM_LIMIT", str(512 * MB))
    assert memory.free_bytes() < 500 * MB and room_for_brokers() == 1


def test_on_a_small_hub_lessons_say_why_they_use_a_standin_but_grading_does_not_change(small_hub, monkeypatch):
    for lesson in (kafka, zookeeper):
        monkeypatch.setattr(lesson, "why_missing", lambda _: "")
    count, why = kafka.brokers_here()
    assert count == 0 and "free memory" in why and "free memory" in zookeeper.why_standin()
    browser.close_browsers()
    with browser.real_browser() as real, zookeeper.new_ensemble() as ensemble:
        assert real is None and "free memory" in browser.why_no_room_for_browser() and not ensemble.version
    monkeypatch.setenv("DSLAB_GRADING", "1")
    assert (kafka.brokers_here(), zookeeper.why_standin(), browser.why_no_room_for_browser()) == ((3, ""), "", "")


def test_an_ensemble_is_not_given_up_for_the_memory_that_it_uses_itself(small_hub, monkeypatch):
    monkeypatch.setattr(zookeeper, "why_missing", lambda _: "")
    monkeypatch.setattr(zookeeper, "_running", {False: SimpleNamespace(version="3.9")})
    assert not zookeeper.why_standin() and zookeeper.why_standin(shared=False)


class Hoarder(Node):
    def on_start(self):
        self.texts = []
        self.set_timer("grow", after=1)

    def on_grow_timeout(self):
        self.texts.append("x" * MB)
        self.set_timer("grow", after=1)


def test_only_the_explorers_default_outside_grading_follows_free_memory(small_hub, monkeypatch):
    system = System(Hoarder, nodes=1)
    assert explore(system, timeouts=20).why == "62,500,000 bytes of memory"
    assert explore(system, memory=900 * MB).bounds["memory"] == 900 * MB
    monkeypatch.setenv("DSLAB_GRADING", "1")
    assert explore(system).bounds["memory"] == 2000 * MB
