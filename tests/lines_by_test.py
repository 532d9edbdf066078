"""A pytest plugin that writes to lines.json what each test function costs, and which lines of dslab it runs.

Costs are CPU seconds, with those of child processes. Importing a file and setting up a fixture that several tests share
are listed apart, under `shared`, because a run pays for them only once.
It needs Python 3.12 or newer, and sees the lines of no other process.
"""

import json
import os
import sys
import time
from collections.abc import Generator
from pathlib import Path
from types import CodeType

import pytest

TOOL = 4
ROOT = f"{Path.cwd()}/"
tests: dict[str, dict] = {}
shared: dict[str, float] = {}


def unshared_seconds() -> float:
    """Return the CPU time so far, without what is already counted as shared."""
    times = os.times()
    return time.process_time() + times.children_user + times.children_system - sum(shared.values())


def count_as_shared(name: str) -> Generator[None, object, object]:
    started = unshared_seconds()
    try:
        return (yield)
    finally:
        shared[name] = shared.get(name, 0) + unshared_seconds() - started


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, object]:
    return (yield from count_as_shared(collector.nodeid))


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, object, object]:
    if request.scope == "function":
        return (yield)
    return (yield from count_as_shared(f"{request.node.nodeid} {request.fixturename}"))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    def note_line(code: CodeType, line: int) -> object:
        if code.co_filename.startswith(f"{ROOT}dslab/"):
            tests[name]["lines"].append((code.co_filename.removeprefix(ROOT), line))
        return sys.monitoring.DISABLE

    name = item.nodeid.partition("[")[0]
    if name not in tests:
        tests[name] = {"seconds": 0, "lines": [], "shared": {}}
        sys.monitoring.restart_events()
    sys.monitoring.register_callback(TOOL, sys.monitoring.events.LINE, note_line)
    started = unshared_seconds()
    result = yield
    tests[name]["seconds"] += unshared_seconds() - started
    for node in item.listchain():
        used = [node.nodeid, *(f"{node.nodeid} {fixture}" for fixture in item.fixturenames)]
        tests[name]["shared"].update({key: shared[key] for key in used if key in shared})
    return result


def pytest_collection_finish() -> None:
    sys.monitoring.use_tool_id(TOOL, __name__)
    sys.monitoring.set_events(TOOL, sys.monitoring.events.LINE)


def pytest_sessionfinish() -> None:
    sys.monitoring.set_events(TOOL, 0)
    Path(ROOT, "lines.json").write_text(json.dumps(tests), "utf-8")
