"""A client process that is killed and restarted loses no confirmed write."""

import os
import signal

import pytest

from dslab import Client, System, check_history, start
from dslab.protocols import kv_store

pytestmark = pytest.mark.slow

SECONDS = 60  # nothing here takes a second, but a busy machine may need many


class KeepsNotes(Client):
    durable = {"notes": []}


@pytest.mark.parametrize(("client", "keeps_disk"), [(Client, True), (KeepsNotes, False)])
def test_a_write_after_sigkill_is_read_back(client, keeps_disk):
    with start(System(kv_store.Server, 3, clients=1, client=client)) as running:
        for command in "x=1", "y=1", "z=1":
            running.request(command).result(SECONDS)
        for value in "2", "3":
            os.kill(running.pids["c1"], signal.SIGKILL)
            running.crash("c1")  # returns once the process is gone
            running.restart("c1", disk=keeps_disk)
            assert running.request(f"x={value}").result(SECONDS) == "ok"
            assert running.request("x").result(SECONDS) == value
    trace = running.trace()
    assert [operation["number"] for operation in trace.history] == [1, 2, 3, 4, 5, 6, 7]
    assert check_history(trace).verdict == "ok"
