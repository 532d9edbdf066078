"""Whichever process is killed, nothing of a cluster is left. `kills.py` also kills kernels and members."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from kills import left_after_kill


@pytest.mark.needs("zookeeper")
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux ends a paused process with its parent")
@pytest.mark.parametrize("victim", ["launcher", "keeper"])
def test_nothing_of_zookeeper_is_left(victim, tmp_path):
    assert left_after_kill("zookeeper", victim, tmp_path) == []
