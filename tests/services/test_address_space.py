"""The Java services start on a hub that limits each process with `ulimit -v`."""

import os
import subprocess
import sys

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces this limit")]

LIMITED = ("sh", "-c", f'ulimit -v {2 * 2**20}; exec "$@"', "sh")  # 2 GiB, in KiB
MANY_CORES = {"MALLOC_ARENA_MAX": "256"}  # glibc's default on a server with 32 cores


def run_limited(program):
    variables = os.environ | MANY_CORES
    done = subprocess.run([*LIMITED, sys.executable, "-c", program], env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.needs("zookeeper")
def test_zookeeper_starts_within_2_gib():
    program = "from dslab.services.zookeeper import zookeeper\nwith zookeeper(3) as ensemble: print(ensemble.status())"
    assert "leader" in run_limited(program)


@pytest.mark.kafka
@pytest.mark.needs("kafka")
def test_kafka_starts_within_2_gib():
    assert "b1 up" in run_limited("from dslab.services.kafka import kafka\nwith kafka(1) as cluster: print(cluster)")
