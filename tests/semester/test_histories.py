"""A few of the histories of `python -m tests.semester.histories`."""

import sys

import pytest

from tests.semester.histories import play

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]


@pytest.mark.parametrize("seed", range(6))
def test_a_history_keeps_the_five_invariants(seed):
    assert play(seed) == {}
